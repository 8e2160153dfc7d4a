package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.regex.*;
import java.util.stream.Collectors;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import support.Repository;
import support.TestCluster;

/** Runs the notebooks from top to bottom in a kernel of their own, with a small load. Only their texts differ. */
@Order(96)
@Tag("shell")
class JupyterTest {
    private static final String ENGLISH = "docs/lab.ipynb";
    private static final String RUSSIAN = "docs/lab-ru.ipynb";
    private static final String MYSTERY = "docs/mystery.ipynb";
    private static final String MYSTERY_IN_RUSSIAN = "docs/mystery-ru.ipynb";

    @TempDir
    Path folder;

    /** Debian has them for its own Python, which need not be the first on the path. */
    private static String python() throws Exception {
        for (String python : List.of("python3", "/usr/bin/python3")) {
            Process asked = new ProcessBuilder(python, "-c", "import nbconvert, ipykernel")
                    .redirectErrorStream(true)
                    .start();
            asked.getInputStream().readAllBytes();
            if (asked.waitFor() == 0) {
                return python;
            }
        }
        return Assumptions.abort("There is no Jupyter: install python3-nbconvert and python3-ipykernel.");
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {ENGLISH, RUSSIAN})
    void everyCellRuns(String name) throws Exception {
        String ran = run(name, withSmallLoad(Files.readString(Repository.ROOT.resolve(name))));
        for (String expected : List.of("in-sync replicas 48 of 48", "exit code 11", "PASS: ", "image/svg+xml")) {
            assertTrue(ran.contains(expected), expected + " expected in " + ran);
        }
        assertFalse(
                Files.exists(folder.resolve("runs/notebook/home/cluster/kafka01")), "the last cell deletes the data");
    }

    /** Seed 8 kills a node that is not the active controller; the other questions stay open. */
    @Tag("soak")
    @Test
    void aMysteryIsAnsweredInCells() throws Exception {
        String text = Files.readString(Repository.ROOT.resolve(MYSTERY))
                .replace("OPTIONS = []", "OPTIONS = ['--seed', '8']")
                .replaceFirst("answer\\(....\\)\"", "answer(1)\"");
        String ran = run(MYSTERY, text);
        for (String expected : List.of("is dead", "was fenced", "1 of 5 answers about the mystery", "exit code 15")) {
            assertTrue(ran.contains(expected), expected + " expected in " + ran);
        }
    }

    /** Returns a notebook with what its cells have printed. */
    private String run(String name, String text) throws Exception {
        String python = python();
        TestCluster.down(); // frees its ports
        for (String needed : List.of("jbang", "jbang-catalog.json", "scripts", "compose")) {
            Files.createSymbolicLink(folder.resolve(needed), Repository.ROOT.resolve(needed));
        }
        Files.createDirectory(folder.resolve("docs"));
        Path notebook = Files.writeString(folder.resolve(name), text);
        ProcessBuilder convert = new ProcessBuilder(
                        python, "-m", "nbconvert", "--to", "notebook", "--execute", "--inplace", name)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("said").toFile());
        Process process = convert.start();
        try {
            assertTrue(process.waitFor(8, TimeUnit.MINUTES), "not done in 8 minutes");
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
        }
        assertEquals(0, process.exitValue(), Files.readString(folder.resolve("said")));
        return Files.readString(notebook);
    }

    /** Returns a notebook, or its first cell, as somebody with a slow machine edits it. */
    private static String withSmallLoad(String text) {
        assertTrue(text.contains("1000000"), text);
        return text.replace("1000000", "20000");
    }

    @Test
    void theLoadCanBeChangedAfterTheFirstCellHasRun() throws Exception {
        String cell = sources(ENGLISH, "code").get(0);
        String both = cell + "\n" + withSmallLoad(cell) + "\nprint(os.environ['RECORDS'])";
        Process ran = new ProcessBuilder(python(), "-c", both)
                .directory(Repository.ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        assertEquals("20000", new String(ran.getInputStream().readAllBytes(), UTF_8).strip());
    }

    @Test
    void bothLanguagesHaveTheSameCode() throws Exception {
        assertEquals(sources(ENGLISH, "code"), sources(RUSSIAN, "code"));
        assertEquals(headings(ENGLISH), headings(RUSSIAN), "the numbers of the sections");
        String code = "" + sources(MYSTERY, "code");
        assertEquals(code.replace("\"en\"", "\"ru\""), "" + sources(MYSTERY_IN_RUSSIAN, "code"));
    }

    private static List<String> headings(String name) throws Exception {
        return Pattern.compile("(?m)^#+ (\\d+\\.)?")
                .matcher(String.join("\n", sources(name, "markdown")))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {ENGLISH, RUSSIAN, MYSTERY, MYSTERY_IN_RUSSIAN})
    void linksResolve(String name) throws Exception {
        String text = String.join("\n", sources(name, "markdown"));
        List<String> links = Pattern.compile("\\]\\(([^)]+)\\)")
                .matcher(text)
                .results()
                .map(link -> link.group(1))
                .toList();
        assertFalse(links.isEmpty(), text);
        for (String link : links) {
            assertTrue(Files.exists(Repository.ROOT.resolve("docs/" + link)), link);
        }
    }

    /** What it printed belongs to whoever ran it. */
    @ParameterizedTest
    @ValueSource(strings = {ENGLISH, RUSSIAN, MYSTERY, MYSTERY_IN_RUSSIAN})
    void itHasNoOutput(String name) throws Exception {
        for (Map<?, ?> cell : cells(name)) {
            Object outputs = cell.get("outputs"); // none of a cell with text
            assertTrue(outputs == null || outputs.equals(List.of()), "" + cell);
        }
    }

    /** Returns the texts of the cells of a type. */
    private static List<String> sources(String name, String type) throws Exception {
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
