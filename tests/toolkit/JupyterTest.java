package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Grade;
import scripts.lib.core.cli.Cli;
import support.Browser;
import support.Repository;
import support.TestCluster;
import support.TestOrder;

/** Runs the English notebooks in a new kernel with a small load, and checks that translations share their code. */
@Tag("shell")
@Tag("nightly")
@Order(TestOrder.STOPS_SHARED_CLUSTER)
class JupyterTest {
    private static final String ENGLISH = "examples/lab.ipynb";
    private static final String RUSSIAN = "examples/lab-ru.ipynb";
    private static final String MYSTERY = "examples/mystery.ipynb";
    private static final String MYSTERY_RUSSIAN = "examples/mystery-ru.ipynb";

    /** This pause comes while the quorum is lost, and outlasts the producer's delivery.timeout.ms. */
    private static final String THINKING = "sleep 130; ";

    private static final String ANSWER = "This is my own answer.";
    private static final String COUNT_QUOTED = "return [...document.querySelectorAll('blockquote')].filter(q =>"
            + " q.innerText.includes(arguments[0])).length";
    private static final int EXPORT_WIDTH_PX = 1_000;
    private static final int EXPORT_HEIGHT_PX = 800;
    private static final int MIN_CHART_HEIGHT_PX = 300;

    @TempDir
    Path directory;

    /**
     * Finds a Python with Jupyter. Debian's packages install it for the system Python, which may not be first on the
     * PATH.
     */
    private static String findPython() throws Exception {
        for (String python : List.of("python3", "/usr/bin/python3")) {
            Process importCheck = new ProcessBuilder(python, "-c", "import nbconvert, ipykernel")
                    .redirectErrorStream(true)
                    .start();
            importCheck.getInputStream().readAllBytes();
            if (importCheck.waitFor() == 0) {
                return python;
            }
        }
        return Assumptions.abort("Jupyter is not installed: install python3-nbconvert and python3-ipykernel.");
    }

    /** The Russian notebook has the same code, as {@link #bothLanguagesHaveTheSameCode} checks. */
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void runsEveryCellAtAStudentsPace() throws Exception {
        Browser.required();
        String text = withSmallLoad(Files.readString(Repository.ROOT.resolve(ENGLISH)))
                .replace("\"./jbang start-node all", "\"" + THINKING + "./jbang start-node all")
                .replaceAll("(Your reason[^\"]*\\):)\"", "$1\\\\n\\\\n" + ANSWER + "\"");

        String executed = execute(ENGLISH, text);

        for (String expected :
                List.of("in-sync replicas 48 of 48", "http://127.0.0.1:", "exit code 11", "Noted: ", "PASS: ")) {
            assertTrue(executed.contains(expected), expected + " expected in " + executed);
        }
        assertFalse(executed.contains("[jbang]"), executed);
        assertFalse(
                Files.exists(directory.resolve("runs/notebook/home/cluster/kafka01")),
                "the last cell deletes the data");
        assertGradeAcceptsTheSubmission();
        assertExportIsReadable();
    }

    private void assertGradeAcceptsTheSubmission() throws Exception {
        Path submission = Files.createDirectories(directory.resolve("submissions/ann"));
        for (String file : List.of(ENGLISH, "runs/notebook/events.jsonl", "runs/notebook/ledger.jsonl")) {
            Files.copy(directory.resolve(file), submission.resolve(Path.of(file).getFileName()));
        }
        String events = Files.readString(submission.resolve("events.jsonl"));
        assertTrue(Pattern.compile("\"indeterminate\":[1-9]").matcher(events).find(), "The producer never gave up.");

        Path page = directory.resolve("grades.html");
        TestCluster.run(Grade::run, submission.getParent().toString(), "--out", page.toString())
                .exits(Cli.OK);
        assertTrue(Files.readString(page).contains("4 of 4 reasons written"));
    }

    private void assertExportIsReadable() throws Exception {
        nbconvert("--to", "html", ENGLISH);

        // The export loads scripts for formulas and widgets from other hosts, and needs none of them.
        Path export = directory.resolve(ENGLISH.replace(".ipynb", ".html"));
        Files.writeString(export, Files.readString(export).replaceAll("(?s)<script.*?</script>", ""));
        try (Browser browser = new Browser()) {
            browser.viewport(EXPORT_WIDTH_PX, EXPORT_HEIGHT_PX, false);
            browser.load(export.toUri().toString());

            assertTrue(browser.number("return document.querySelector('img').height") >= MIN_CHART_HEIGHT_PX);
            assertEquals(3, browser.number("return document.querySelectorAll('details:not([open])').length"));
            String visible = browser.js("return document.body.innerText").toString();
            assertFalse(visible.contains("Exit code 11 means"), "A model answer isn't folded.");
            assertEquals(4, browser.number(COUNT_QUOTED, ANSWER));
            assertEquals(0, browser.number(COUNT_QUOTED, "click here"));
        }
    }

    /** Seed 8 kills a node other than the active controller. The test answers only one of the questions. */
    @Test
    void mysteryNotebookAcceptsAnswersInCells() throws Exception {
        String text = Files.readString(Repository.ROOT.resolve(MYSTERY))
                .replace("OPTIONS = []", "OPTIONS = ['--seed', '8']")
                .replaceFirst("answer\\(....\\)\"", "answer(1)\"");

        String executed = execute(MYSTERY, text);

        for (String expected : List.of(
                "is dead",
                "was fenced",
                "FAIL: the mystery wasn't solved, with 1 of 5 answers correct",
                "exit code 15")) {
            assertTrue(executed.contains(expected), expected + " expected in " + executed);
        }
    }

    /** Executes a notebook, and returns its JSON including the cell outputs. */
    private String execute(String name, String text) throws Exception {
        findPython();
        TestCluster.down(); // The notebook must work on the ports that a new user gets.
        for (String linkName : List.of("jbang", "jbang-catalog.json", "scripts", "compose")) {
            Files.createSymbolicLink(directory.resolve(linkName), Repository.ROOT.resolve(linkName));
        }
        // With the shared class archive, the nodes start faster, and the notebook needn't create another archive.
        for (String home : List.of("runs/notebook/home", "runs/mystery/home")) {
            Files.createSymbolicLink(
                    Files.createDirectories(directory.resolve(home)).resolve("cache"),
                    TestCluster.HOME.resolve("cache").toRealPath());
        }
        Files.createDirectory(directory.resolve("examples"));
        Path notebook = Files.writeString(directory.resolve(name), text);

        nbconvert("--to", "notebook", "--execute", "--inplace", name);
        return Files.readString(notebook);
    }

    private void nbconvert(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(findPython(), "-m", "nbconvert"));
        command.addAll(List.of(arguments));
        ProcessBuilder nbconvert = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("nbconvert.log").toFile());
        Process process = nbconvert.start();
        try {
            assertTrue(process.waitFor(15, TimeUnit.MINUTES), "not done in 15 minutes");
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
        }

        assertEquals(0, process.exitValue(), Files.readString(directory.resolve("nbconvert.log")));
    }

    /** Reduces the record count in a notebook or a cell, as a student with a slow machine would. */
    private static String withSmallLoad(String text) {
        assertTrue(text.contains("1000000"), text);
        return text.replace("1000000", "20000");
    }

    @Test
    void rerunningFirstCellUpdatesRecordCount() throws Exception {
        String cell = cellSources(ENGLISH, "code").get(0);
        String script = cell + "\n" + withSmallLoad(cell) + "\nprint(os.environ['RECORDS'])";

        Process process = new ProcessBuilder(findPython(), "-c", script)
                .directory(Repository.ROOT.toFile())
                .redirectErrorStream(true)
                .start();

        assertEquals("20000", new String(process.getInputStream().readAllBytes(), UTF_8).strip());
    }

    @Test
    void bothLanguagesHaveTheSameCode() throws Exception {
        assertEquals(withoutTranslatedText(ENGLISH, "en"), withoutTranslatedText(RUSSIAN, "ru"));
        assertEquals(headings(ENGLISH), headings(RUSSIAN), "section numbers must match");

        String code = "" + cellSources(MYSTERY, "code");
        assertEquals(code.replace("\"en\"", "\"ru\""), "" + cellSources(MYSTERY_RUSSIAN, "code"));
    }

    private static List<String> withoutTranslatedText(String name, String language) throws Exception {
        return cellSources(name, "code").stream()
                .map(cell -> cell.replace("--lang " + language, "--lang").replaceFirst("^LABELS = .*", "LABELS"))
                .toList();
    }

    private static List<String> headings(String name) throws Exception {
        return Pattern.compile("(?m)^#+ (\\d+\\.)?")
                .matcher(String.join("\n", cellSources(name, "markdown")))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {ENGLISH, RUSSIAN, MYSTERY, MYSTERY_RUSSIAN})
    void linksResolve(String name) throws Exception {
        String text = String.join("\n", cellSources(name, "markdown"));
        List<String> links = Pattern.compile("\\]\\(([^)]+)\\)")
                .matcher(text)
                .results()
                .map(link -> link.group(1))
                .toList();

        assertFalse(links.isEmpty(), text);
        for (String link : links) {
            assertTrue(Files.exists(Repository.ROOT.resolve("examples/" + link)), link);
        }
    }

    /** Outputs depend on who ran the notebook, so they must not be committed. */
    @ParameterizedTest
    @ValueSource(strings = {ENGLISH, RUSSIAN, MYSTERY, MYSTERY_RUSSIAN})
    void containsNoStoredOutput(String name) throws Exception {
        for (Map<?, ?> cell : cells(name)) {
            Object outputs = cell.get("outputs"); // Markdown cells lack this field.
            assertTrue(outputs == null || outputs.equals(List.of()), "" + cell);
        }
    }

    /** Returns the source of each cell with the given type. */
    private static List<String> cellSources(String name, String type) throws Exception {
        List<String> sources = new ArrayList<>();
        for (Map<?, ?> cell : cells(name)) {
            List<?> lines = (List<?>) cell.get("source");
            if (cell.get("cell_type").equals(type)) {
                sources.add(lines.stream().map(String::valueOf).collect(Collectors.joining()));
            }
        }
        return sources;
    }

    private static List<Map<?, ?>> cells(String name) throws Exception {
        Map<String, Object> notebook =
                JSON.std.mapFrom(Repository.ROOT.resolve(name).toFile());
        List<Map<?, ?>> cells = new ArrayList<>();
        for (Object cell : (List<?>) notebook.get("cells")) {
            cells.add((Map<?, ?>) cell);
        }
        return cells;
    }
}
