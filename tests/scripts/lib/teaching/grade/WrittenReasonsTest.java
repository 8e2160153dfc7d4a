package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.teaching.grade.TestArchives.bytes;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.experiments.lab.PlantedSubmission;
import support.Repository;

/** Fills in the lab's real notebooks, and checks that exactly the student's text is found. */
class WrittenReasonsTest {
    /** A student can write a line with fewer letters and digits by chance, so it counts only within its paragraph. */
    private static final int MIN_LINE_LENGTH = 20;

    @TempDir
    Path run;

    private static String template(String name) throws IOException {
        return Files.readString(Repository.ROOT
                .resolve(name.endsWith(".md") ? "docs/guides" : "examples")
                .resolve(name));
    }

    private static List<String> texts(String name, String content) throws IOException {
        return WrittenReasons.read(name, new ByteArrayInputStream(bytes(content))).stream()
                .map(WrittenReason::text)
                .toList();
    }

    /** In that release, students wrote into a copy of the tutorial, in which an explanation follows each prompt. */
    @ParameterizedTest
    @ValueSource(strings = {"docs/guides/exercise.md", "tests/released/2b2f54e/reasons.md"})
    void separatesReasonsFromTheLabsExplanations(String page) throws Exception {
        String markdown = Files.readString(Repository.ROOT.resolve(page));
        String filled = markdown.replaceFirst("Your reason:\n", "Your reason: First line.\n> Second line.\n")
                .replaceFirst("Your reason:\n", "Your reason:\n\nA paragraph.\n")
                .replace("\n", "\r\n");

        assertEquals(List.of("", ""), texts("reasons.md", markdown));
        assertEquals(List.of("First line.\nSecond line.", "A paragraph."), texts("reasons.md", filled));
    }

    @Test
    void knowsEveryPageThatAsksForReasons() throws Exception {
        List<Path> pages;
        try (Stream<Path> files = Files.walk(Repository.ROOT.resolve("docs"))) {
            pages = files.filter(file -> file.toString().endsWith(".md")).toList();
        }

        int templates = 0;
        for (Path page : pages) {
            String markdown = Files.readString(page);
            if (texts("reasons.md", markdown).isEmpty()) {
                continue;
            }

            templates++;
            List<String> missing = missingChecksums(markdown);
            assertTrue(
                    missing.isEmpty(),
                    page + " has changed, so grade would take its text for a student's. Append these checksums to"
                            + " scripts/lib/teaching/grade/" + TemplateText.RESOURCE_NAME + ":\n"
                            + String.join(" ", missing));
        }
        assertTrue(templates > 0, "No page in docs has a prompt that WrittenReasons recognizes.");
    }

    @Test
    void recognizesExplanationOfEarlierRelease() throws Exception {
        String filled = """
            > Why is nothing written now, though a broker lives? Your reason:
            There is no majority.
            One voter of three is no majority. `find-controller` exits with 11 and names the missing voters.
            What the survivor still reports about the cluster is *frozen* metadata: it shows the dead in the ISR,
            since nobody is left who may remove them. Nothing is written with `acks=all`, and that is what keeps
            the data safe. Without `--force`, `kill-node` would have refused (exit 12).

            > Is this another question? Your reason: Yes.
            """;

        assertEquals(List.of("There is no majority.", "Yes."), texts("reasons.md", filled));
    }

    @ParameterizedTest
    @ValueSource(strings = {"examples/lab.ipynb", "examples/lab-ru.ipynb", "tests/released/cfab036/lab.ipynb"})
    void readsReasonsFromJupyter(String name) throws Exception {
        String insertedCell = "{\"cell_type\":\"markdown\",\"id\":\"8f3a\",\"source\":\"Inserted.\"},";
        String filled = Files.readString(Repository.ROOT.resolve(name))
                .replaceFirst("(?s)(\"cell-15\".*?\\):)\"", "$1 In the cell.\"")
                .replaceFirst("\\{[^{}]*\"cell-20\"", insertedCell + "$0");

        assertEquals(List.of("In the cell.", "Inserted.", "", ""), texts(name, filled));
    }

    @Test
    void showsReasonsEscapedAndCountsThem() throws Exception {
        new PlantedSubmission(1, "student-a", "en").write(run);
        String reason = "Your reason: <script>alert(1)</script> & $STYLE";
        Files.writeString(
                run.resolve("reasons.md"),
                template("exercise.md").replaceFirst("Your reason:", Matcher.quoteReplacement(reason)));
        Files.writeString(run.resolve("unused.ipynb"), template("lab.ipynb"));

        String html = new GradePage(Graded.read(List.of(run)), Grades.messages("en")).html();

        assertTrue(html.contains("<blockquote>&lt;script&gt;alert(1)&lt;/script&gt; &amp; $STYLE</blockquote>"), html);
        assertTrue(html.contains("fine; 1 of 2 reasons written"), html);
        assertFalse(html.contains("<script"), html);
    }

    @Test
    void findsTextAddedToTheGeneratedNotebooks() throws Exception {
        new PlantedSubmission(1, "student-a", "en").write(run);
        Files.writeString(run.resolve("notebook.md"), "\nThe broker was fenced late.\n", StandardOpenOption.APPEND);
        Path jupyter = run.resolve("notebook.ipynb");
        String cell = "{\"cell_type\":\"markdown\",\"source\":\"No majority was left.\"},";
        Files.writeString(jupyter, Files.readString(jupyter).replaceFirst("\\[", "[" + cell));

        List<WrittenReason> reasons = Graded.read(List.of(run)).students.get(0).reasons();

        assertEquals(
                List.of("The broker was fenced late.", "No majority was left."),
                reasons.stream().map(WrittenReason::text).toList());
    }

    /** Returns the checksums that the resource lacks for a version of the template. */
    private static List<String> missingChecksums(String template) {
        Set<String> checksums = new LinkedHashSet<>();
        for (String paragraph : template.split("\\n\\s*\\n", -1)) {
            Stream<String> longLines =
                    paragraph.lines().map(StoredText::normalize).filter(line -> line.length() >= MIN_LINE_LENGTH);
            Stream.concat(Stream.of(StoredText.normalize(paragraph)), longLines)
                    .filter(text -> !text.isEmpty())
                    .forEach(text -> checksums.add(TemplateText.checksum(text)));
        }

        checksums.removeAll(TemplateText.KNOWN_CHECKSUMS);
        return List.copyOf(checksums);
    }
}
