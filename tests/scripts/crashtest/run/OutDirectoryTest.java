package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;

class OutDirectoryTest {
    @TempDir
    Path temp;

    private Path run(String name) throws IOException {
        Path run = Files.createDirectories(temp.resolve(name));
        OwnFiles.mark(run, "a run", "lab", "it is a test");
        Files.writeString(run.resolve("history.jsonl"), "{}");
        Files.writeString(Files.createDirectory(run.resolve("state-1")).resolve("rows"), "1");
        return run;
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith(".kraft-lab"))
                    .sorted()
                    .toList();
        }
    }

    private static String refusal(Path directory, boolean replaces) throws IOException {
        List<String> before = names(directory);
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> new OutDirectory(directory, replaces, Set.of()).prepare());

        assertEquals(Cli.REFUSED, exit.code);
        assertEquals(before, names(directory));
        return exit.getMessage();
    }

    @Test
    void deletesARunWithoutFollowingItsLinks() throws Exception {
        Path run = run("out");
        Path results = Files.writeString(run.resolve("results.xml"), "<?xml");
        Files.writeString(run.resolve("results.xml.before-1"), "<?xml");
        Path outside =
                Files.writeString(Files.createDirectory(temp.resolve("data")).resolve("mine"), "keep");
        Files.createSymbolicLink(run.resolve("state-1/link"), outside.getParent());
        Files.createSymbolicLink(run.resolve("state-2"), outside.getParent());

        new OutDirectory(run, true, Set.of(results)).prepare();

        assertEquals(List.of("results.xml", "results.xml.before-1"), names(run));
        assertEquals("keep", Files.readString(outside));
    }

    @Test
    void suggestsTheOptionForAnEarlierRun() throws Exception {
        assertTrue(refusal(run("out"), false).contains("add --replace"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"notes.txt", "ledger.jsonl", ".git"})
    void deletesNothingBesideAnotherFile(String name) throws Exception {
        Path run = run("out");
        Files.createFile(run.resolve(name));

        assertTrue(refusal(run, true).contains("contains " + name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"report.html", "failure.txt"})
    void aFamiliarNameDoesNotMakeARun(String name) throws Exception {
        Files.createFile(temp.resolve(name));

        assertTrue(refusal(temp, true).contains("contains " + name));
    }

    @Test
    void keepsAnotherProgramsFileWithTheNameOfTheMarker() throws Exception {
        Files.writeString(temp.resolve(".kraft-lab"), "my settings");

        assertTrue(refusal(temp, true).contains("contains .kraft-lab"));
    }

    @Test
    void leavesWhatAnExplorationCouldNotDelete() throws Exception {
        Path exploration = run("out/schedule-1").getParent();
        run("out/undeletable-42/run");
        Path namesake = Files.createFile(exploration.resolve("schedule-1/undeletable-7"));
        assertTrue(refusal(exploration, true).contains("undeletable-7"));
        Files.delete(namesake);

        new OutDirectory(exploration, true, Set.of()).prepare();

        assertEquals(List.of("undeletable-42"), names(exploration));
    }

    @Test
    void keepsTheScenarioThatTheNewRunNeeds() throws Exception {
        Path scenario = Files.createFile(run("out").resolve("failure.txt"));

        assertThrows(Cli.Exit.class, () -> OutDirectory.requireOutside(scenario.getParent(), List.of(scenario)));
    }

    @Test
    void deletesAnExplorationThatHasReplacedARun() throws Exception {
        Path directory = run("out");
        run("out/schedule-1");

        new OutDirectory(directory, true, Set.of()).prepare();

        assertEquals(List.of(), names(directory));
    }

    @Test
    void deletesAnExploration() throws Exception {
        Path trial = run("out/schedule-2");
        Path exploration = trial.getParent();
        Files.createFile(exploration.resolve("failure.txt"));
        Path notes = Files.createFile(trial.resolve("notes.txt"));
        assertTrue(refusal(exploration, true).contains("notes.txt"));

        Files.delete(notes);
        new OutDirectory(exploration, true, Set.of()).prepare();

        assertEquals(List.of(), names(exploration));
    }

    @Test
    void replacesARunWithoutInputButKeepsItsOptions() throws Exception {
        OutDirectory out = new OutDirectory(temp.resolve("out"), true, Set.of());
        Path run = Discovery.createDirectory(Optional.of(out));
        Files.createFile(run.resolve("app-1.log"));
        Files.createFile(run.resolve("crash-test.args"));

        out.prepare();

        assertEquals(List.of("crash-test.args"), names(run));
    }
}
