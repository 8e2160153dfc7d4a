package scripts.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Cluster;
import scripts.FailoverMatrix;
import scripts.KillNode;
import scripts.Lab;
import scripts.PowerOff;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import support.ChildArchive;
import support.MarkedPassword;
import support.TestCluster;

/** Runs the lab and the matrix with the user's own kill and start commands. */
@Tag("faults")
class ExternalDrillTest {
    private static final String WITH_PASSWORD = "PASSWORD=" + MarkedPassword.IN_SHELL + " ";

    @TempDir
    Path results;

    @BeforeEach
    @AfterEach
    void restoreCluster() throws Exception {
        TestCluster.healthy();
    }

    private TestCluster.Run drill(TestCluster.Script command, String... options) {
        String[] common = {"--runtime=external", "-b", Cli.Common.LAB_NODES, "--out=" + results.resolve("run")};
        return TestCluster.run(command, TestCluster.with(common, options));
    }

    private TestCluster.Run lab(String... options) throws Exception {
        Path scenario = Files.writeString(results.resolve("scenario.txt"), "kill 3\nstart 3\n");
        String[] common = {"--records=100", "--scenario=" + scenario, "--junit=" + results.resolve("junit.xml")};
        return drill(Lab::run, TestCluster.with(common, options));
    }

    private static String killNode(String arguments) throws Exception {
        return Stream.concat(
                                ChildArchive.java().stream(),
                                Stream.of(KillNode.class.getName(), "--data-dir", TestCluster.DATA))
                        .map(Invocation::quote)
                        .collect(Collectors.joining(" "))
                + " " + arguments;
    }

    @Test
    void aKillCommandWithoutAnEffectIsIncompleteAndItsPasswordStaysSecret() throws Exception {
        TestCluster.Run run = lab(
                "--kill-command", WITH_PASSWORD + "true", "--start-command", WITH_PASSWORD + "true", "--timeout=5s");

        List<String> lines = run.exits(Cli.INCOMPLETE).out().lines().toList();
        assertTrue(
                lines.get(lines.size() - 1).startsWith("INCOMPLETE: the kill command had no visible effect"),
                run.out());
        assertTrue(run.out().contains("recovered the cluster and ran the checks"), run.out());
        assertFalse(Files.readString(results.resolve("run/events.jsonl")).contains("\"type\":\"fault\""));

        assertTrue(Files.readString(results.resolve("run/notebook.md")).contains("***"));
        MarkedPassword.assertAbsent(run.toString(), "The output");
        MarkedPassword.assertAbsentBelow(results);
    }

    @Test
    void aFailedProgramsLogAndLastLineAreMasked() throws Exception {
        String program = WITH_PASSWORD + "sh -c 'printenv PASSWORD; exit 1' {topic}";
        TestCluster.Run run = lab("--kill-command=true", "--start-command=true", "--producer-command", program);

        assertEquals("***\n", Files.readString(results.resolve("run/producer.log")), run.toString());
        MarkedPassword.assertAbsent(run.toString(), "The output");
        MarkedPassword.assertAbsentBelow(results);
    }

    @Tag("nightly")
    @Test
    void theFailoverDrillClaimsOnlyTheFaultsThatTheKillCommandCanInject() throws Exception {
        TestCluster.Run run = drill(
                Lab::run,
                "--scenario=failover",
                "--slo=stall=60s",
                "--kill-command=" + killNode("{id}"),
                "--start-command=" + killNode("{id} --restore"),
                "--timeout=3m");

        assertTrue(
                run.exits(Cli.OK).out().contains("{mode}: stop, pause. The verdict covers only crashes."), run.out());
        assertEquals(
                3,
                run.out()
                        .lines()
                        .filter(line -> line.matches("\\d +Kill .* met"))
                        .count(),
                run.out());
        assertFalse(run.out().contains("Pause the"), run.out());
    }

    @Tag("nightly")
    @Test
    void aSlowKillCountsEvenIfTheNodeIsBackBeforeTheCommandReturns() throws Exception {
        String kill = "sleep 31; " + killNode("{id} --for 1ms --timeout 2m");
        TestCluster.Run run = lab("--kill-command", kill, "--start-command=true", "--timeout=3m", "--json");

        assertEquals(true, run.exits(Cli.OK).event("fault").get("confirmed"));
    }

    @Tag("nightly")
    @Test
    void theMatrixRepeatsARunWhoseKillCommandHadNoEffect() throws Exception {
        TestCluster.Run run = drill(
                FailoverMatrix::run,
                "--kill-command",
                WITH_PASSWORD + "true",
                "--start-command=true",
                "--acks=all",
                "--rate=50",
                "--timeout=10s",
                "--json");

        assertEquals("incomplete", run.exits(Cli.INCOMPLETE).event("matrix-run").get("verdict"));
        assertTrue(run.err().contains("nothing showed that it had affected kafka0"), run.err());
        MarkedPassword.assertAbsentBelow(results);
    }

    @Test
    void aLocalClusterIsNotChangedInPlaceOfANamedOne() throws Exception {
        String[] other = {"-b", "localhost:1", "--data-dir", TestCluster.DATA};

        TestCluster.run(PowerOff::run, TestCluster.with(other, "1")).exits(Cli.REFUSED);
        TestCluster.run(Cluster::run, TestCluster.with(other, "delete")).exits(Cli.REFUSED);
        assertTrue(TestCluster.runs(1));
    }
}
