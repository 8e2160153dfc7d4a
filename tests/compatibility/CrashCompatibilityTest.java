package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import scripts.ReachTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.Repository;
import support.SampleApp;
import support.TestCluster.Run;

/** Shows the intended differences of crash-test. */
@Tag("releases")
class CrashCompatibilityTest {
    @TempDir
    Path directory;

    /** The history is cut off in its second row. The first has ten records, and two more have reached the output. */
    @Change
    void theRecordsOfAnUnfinishedRowHaveArrived(Version version) throws Exception {
        Path stored = Repository.ROOT.resolve("tests/released/7785764/crash-test-ids/history.jsonl");
        List<String> lines = new ArrayList<>(Files.readAllLines(stored).subList(0, 73));
        lines.set(0, lines.get(0).replace("\"sink\":true", "\"sink\":false"));
        lines.removeIf(line -> line.matches(".*\"op\":\"(sink-|mirrored).*"));
        lines.add("{\"op\":\"end\",\"ending\":\"aborted\",\"inputs\":12,\"log\":[]}");
        Files.write(directory.resolve("history.jsonl"), lines);

        Event records = new CrashInternals(version.release())
                .checkHistory(directory)
                .object("records")
                .orElseThrow();

        assertEquals(version.expects(10L, 12L), records.whole("arrived"));
    }

    @Tag("nightly")
    @Change
    void theFindingsFollowTheTablesAndRepeatMasksAJaasPassword(Version version) throws Exception {
        String jaas = "sasl.jaas.config=a.PlainLoginModule required user_admin=\"made-up-7\";";
        List<String> command = command("--rate 50", scenario("crash app with writes held for 1s"), SampleApp.class);
        command.addAll(List.of("{state}", "commits-first", jaas));

        Run run = version.release().run(command, output -> false).exits(Cli.ANOMALY);

        String out = run.out();
        assertEquals(version.expects(true, false), run.toString().contains("made-up-7"), run.toString());
        assertTrue(out.contains("FAULT") && out.contains("committed"), out);
        assertEquals(version.expects(false, true), out.indexOf("FAULT") < out.indexOf("committed"), out);
    }

    @Tag("nightly")
    @Change
    void aCommitOfTheLastOffsetEndsWithAWarning(Version version) throws Exception {
        assertLastOffsetWarning(version, "records", version.expects(Cli.INCOMPLETE, Cli.OK));
    }

    @Tag("nightly")
    @Change
    void aCommitOfTheLastOffsetGetsAWarningIfIdsAreCompared(Version version) throws Exception {
        assertLastOffsetWarning(version, "ids", Cli.OK);
    }

    /** The application writes before it commits, so no output can be late. */
    private void assertLastOffsetWarning(Version version, String comparison, int exitCode) throws Exception {
        String options = "--rate 20 --timeout 10s --output-delay 1s --compare " + comparison;
        List<String> command = command(options, scenario("crash app"), LastOffsetApp.class);

        Run run = version.release().run(command, output -> false).exits(exitCode);

        String lastLine = run.out().lines().reduce("", (earlier, later) -> later);
        assertEquals(
                version.expects(false, true),
                lastLine.contains("Warning: The application commits the last record's offset"),
                lastLine);
    }

    @Change
    void twoScenariosRebalanceSeveralInstancesDuringAnOutage(Version version) throws Exception {
        var internals = new CrashInternals(version.release());
        try (var api = new ReachTest.Planted(ReachTest.Kind.STRANGE)) {
            String options = " --input in --output out --dependency api=" + api.address() + " -- true {api}";

            for (String scenario : List.of("dependencies", "all")) {
                String several = internals.describeSteps(scenario, "--instances 2" + options);
                String single = internals.describeSteps(scenario, "--instances 1" + options);

                assertTrue(several.contains("down api for"), several);
                assertEquals(version.expects(false, true), several.contains("down api until rebalance"), several);
                assertFalse(single.contains("until rebalance"), single);
            }
        }
    }

    private Path scenario(String step) throws IOException {
        return Files.writeString(directory.resolve("steps.txt"), "set nodes 1\n" + step + "\n");
    }

    private List<String> command(String options, Path scenario, Class<?> application) throws IOException {
        Path script = Files.writeString(
                directory.resolve("app.sh"), "exec " + Inputs.javaCommand() + " " + application.getName() + " \"$@\"");
        List<String> command = new ArrayList<>(Version.words("crash-test --input in --output out " + options));
        command.addAll(Version.words("--scenario", scenario, "--out", directory.resolve("run"), "--", "sh", script));
        return command;
    }
}
