package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import scripts.Grade;
import scripts.Report;
import scripts.lib.experiments.lab.PlantedSubmission;
import scripts.lib.teaching.mystery.MysteryAnswers;
import support.TestCluster;

/** Tests where the page of a class is written, and how it counts answers. */
class GradePageTest {
    private static final String BEGINNING = "<!DOCTYPE html>\n<!-- kraft-lab grade -->";

    @TempDir
    Path folder;

    private Path run;

    @BeforeEach
    void handIn() throws Exception {
        run = new PlantedSubmission(1, "Ann", "en").write(folder.resolve("run"));
    }

    private void gradeTo(Path page) {
        TestCluster.run(Grade::run, "" + run, "--out", "" + page).exits(0);
    }

    /** The default is such a name, too. */
    @Test
    void intoTheFolderInWhichItIsCalled() throws Exception {
        Path page = Path.of("grades-" + UUID.randomUUID() + ".html");
        try {
            gradeTo(page);
            assertTrue(Files.readString(page).startsWith(BEGINNING));
        } finally {
            Files.deleteIfExists(page);
        }
    }

    /** Root could replace a device that everybody uses. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aPipeIsGivenThePageAndStaysAPipe() throws Exception {
        Path pipe = folder.resolve("pipe"), copy = folder.resolve("copy");
        assertEquals(0, new ProcessBuilder("mkfifo", "" + pipe).start().waitFor());
        Process reader = new ProcessBuilder("cat", "" + pipe)
                .redirectOutput(copy.toFile())
                .start();
        try {
            gradeTo(pipe);
            assertFalse(Files.isRegularFile(pipe));
            assertTrue(reader.waitFor(30, TimeUnit.SECONDS));
        } finally {
            reader.destroy();
        }
        assertTrue(Files.readString(copy).startsWith(BEGINNING));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aLinkLeadsToThePageAndStaysALink() throws Exception {
        Path page = folder.resolve("page.html");
        Path link = Files.createSymbolicLink(folder.resolve("link.html"), page);
        for (int time = 1; time <= 2; time++) {
            gradeTo(link);
        }
        assertTrue(Files.isSymbolicLink(link));
        assertTrue(Files.readString(page).startsWith(BEGINNING));
    }

    @Test
    void aQuestionIsOneInBothLanguages() throws Exception {
        Path russian = new PlantedSubmission(2, "Boris", "ru").write(folder.resolve("russian"));
        answer(run, "en", true);
        answer(russian, "ru", false);
        Path page = folder.resolve("grades.html");
        TestCluster.run(Grade::run, "" + run, "" + russian, "--out", "" + page);
        String html = Files.readString(page);
        assertTrue(html.matches("(?s).*<h3>[^<]+\\? 1 \\S+ 2</h3>.*"), html);
    }

    private static void answer(Path run, String language, boolean isRight) throws Exception {
        String question = Grades.messages(language).text("ask.what");
        Map<String, Object> verdict =
                JSON.std.mapFrom(run.resolve("verdict.json").toFile());
        verdict.put(
                "answers", List.of(new MysteryAnswers.GradedAnswer(question, "this", isRight, "that", "").fields()));
        JSON.std.write(verdict, run.resolve("verdict.json").toFile());
    }

    @Test
    void reportLeavesItAsItIs() throws Exception {
        Path page = folder.resolve("grades.html");
        gradeTo(page);
        TestCluster.run(Report::run, "" + run, "--out", "" + page).exits(12);
        assertTrue(Files.readString(page).startsWith(BEGINNING));
    }
}
