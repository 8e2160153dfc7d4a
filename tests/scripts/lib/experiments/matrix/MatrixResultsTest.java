package scripts.lib.experiments.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import support.Repository;

/** Resumes both kinds of matrix from results that earlier releases stored. */
class MatrixResultsTest {
    private static final ListedProgram JAVA =
            new ListedProgram("Java 4.4.0, defaults", "./jbang docs/clients/JavaClient.java {topic}");

    private static final String PROGRAM_LINE = """
        {"name":"Java 4.4.0, defaults","command":"./jbang docs/clients/JavaClient.java {topic}",\
        "fault":"isolate-leader","run":1,"holdMs":60000,"saidBefore":181,"said":4254,"saidNotStored":0,\
        "storedMoreOften":0,"reordered":0,"silenceMs":30115,"back":true,"verdict":"pass","notes":[],"examples":[],\
        "log":"program-isolate-leader-1-Java-4.4.0-defaults-b3cc.log"}
        """;

    @TempDir
    Path directory;

    private static void open(MatrixResults<?> results, long faultSeconds) throws Exception {
        MatrixChoice options = new MatrixChoice();
        options.rate = 2000;
        options.faultDuration = Duration.ofSeconds(faultSeconds);
        results.open(options, new Cli.Common());
    }

    private ProgramDirectory programs(String lines, String encoding) throws Exception {
        ProgramDirectory results = new ProgramDirectory(directory, List.of(JAVA));
        results.claim();
        Files.writeString(results.lines, lines, Charset.forName(encoding));
        return results;
    }

    @Test
    void runsOnOneClusterDoNotCountForAnother() throws Exception {
        ProgramDirectory results = programs(PROGRAM_LINE, "UTF-8");
        open(results, 60);
        results.requireSame("cluster", "A");
        results.requireSame("cluster", "A");

        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> results.requireSame("cluster", "B"));
        assertTrue(refusal.getMessage().contains("used cluster A"), refusal.getMessage());
    }

    @ParameterizedTest
    @CsvSource({"829ca37, PRODUCERS", "dab7af2, PRODUCERS", "dab7af2, CONSUMERS"})
    void resumesAReleasedMatrix(String release, MatrixKind kind) throws Exception {
        Path released = Repository.ROOT.resolve("tests/released/" + release + "/matrix");
        for (String name : released.toFile().list()) {
            Files.copy(released.resolve(name), directory.resolve(name));
        }
        MatrixFolder folder = new MatrixFolder(directory, kind);
        open(folder, 2);

        MatrixRun first = folder.runs().get(0);
        MatrixRun.Plan second = new MatrixRun.Plan(first.cell(), 2, 2000, 2000);
        assertEquals(List.of(second), folder.missing(List.of(first.cell()), 2, 2000, 2000));

        folder.add(new MatrixRun(second, first.measures(), first.result()));
        open(folder, 2);
        assertEquals(List.of(), folder.missing(List.of(first.cell()), 2, 2000, 2000));
        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, () -> open(folder, 3)).code);
    }

    @Test
    void resumesAListOfPrograms() throws Exception {
        ProgramDirectory results = programs(PROGRAM_LINE, "UTF-8");
        open(results, 60);
        ProgramResult passed = results.runs().get(0);
        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, () -> open(results, 3)).code);

        String interrupted = PROGRAM_LINE.replace("pass", "incomplete") + "{\"name\":\"Ja";
        Files.writeString(results.lines, interrupted);
        assertEquals(1, results.readRuns());
        assertFalse(results.hasFinished(passed.key()));

        results.add(passed);
        assertEquals(interrupted + "\n" + PROGRAM_LINE, Files.readString(results.lines));
        assertEquals(1, results.readRuns());
        assertEquals(List.of(passed), results.runs());
        assertTrue(results.hasFinished(passed.key()));
    }

    @Test
    void opensAResultThatQuotesBinaryOutput() throws Exception {
        ProgramDirectory results = programs(PROGRAM_LINE.replace("[]", "[\"\ufffd\"]"), "UTF-8");
        open(results, 60);

        assertEquals(List.of("\ufffd"), results.runs().get(0).notes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
    void refusesAnotherEncoding(String encoding) throws Exception {
        ProgramDirectory results = programs(PROGRAM_LINE, encoding);

        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, results::readRuns).code);
    }
}
