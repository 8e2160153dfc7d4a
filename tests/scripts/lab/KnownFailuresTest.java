package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Lab;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.Cli;
import support.AvoidsDefaultPorts;
import support.TestCluster;
import support.TestOrder;

/** Runs the commands of docs/findings/known-failures.md, both where the failure occurs and where it is fixed. */
@Tag("lab")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class KnownFailuresTest {
    @TempDir
    Path directory;

    private Path dataDir;

    @BeforeEach
    void chooseDataDir() {
        dataDir = TestCluster.HOME.resolve("known-" + directory.getFileName());
    }

    @AfterEach
    void deleteCluster() {
        TestCluster.cluster(dataDir, "delete", "--force").exits(Cli.OK);
    }

    @Tag("nightly")
    @Test
    void lastReplicaStandingLosesRecordsUntilKip966() throws Exception {
        String verdict =
                assertFailsAndIsFixed("last-replica-standing", "--kafka 3.9.1", "", "last in-sync replica lost power");

        assertTrue(report("affected").contains("<tr class=\"anomaly\">"));
        assertTrue(report("affected").contains("t use Eligible Leader Replicas."));
        assertFalse(report("fixed").contains("<tr class=\"anomaly\">"));
        assertTrue(report("fixed").contains("This cluster uses Eligible Leader Replicas."));
        assertFalse(report("affected").contains("when 0 of 3 nodes"));
        assertFalse(verdict.contains("Set acks=all") || verdict.contains("unclean.leader.election"), verdict);
    }

    @Tag("nightly")
    @Test
    void lateAbortLosesACommittedWriteUntilKip890() throws Exception {
        assertFailsAndIsFixed("late-abort", "--kafka 3.9.1", "", "1 committed transaction lost records");

        assertTrue(report("affected").contains("<h1>1 committed transaction lost records.</h1>"));
        assertEquals(1, report("affected").split("<tr class=\"anomaly\">").length - 1);
        assertFalse(report("fixed").contains("<tr class=\"anomaly\">"));
        assertTrue(report("fixed").contains("<h1>The late abort had no effect on the next transaction.</h1>"));
        assertTrue(report("fixed").contains("The delayed request reaches the broker."));
        assertTrue(Files.readString(directory.resolve("affected.xml")).contains("1 transaction is torn"));
        assertTrue(Files.readString(directory.resolve("fixed/notebook.md")).contains("have now copied these records"));
    }

    @Tag("nightly")
    @Test
    void aTransactionScenarioIsIncompleteIfItsRequestIsStillDelayed() throws Exception {
        Path scenario = Files.writeString(directory.resolve("held.txt"), """
            set nodes 1
            set records 1000
            delay EndTxn by 55s once
            transaction write 0
            transaction abort
            means It was late.
            """);

        String verdict = runLab(scenario.toString(), "", "held", Cli.INCOMPLETE);

        assertTrue(verdict.startsWith("INCOMPLETE: ") && verdict.contains("await late-request"), verdict);
        assertFalse(Files.readString(directory.resolve("held/notebook.md")).contains("\nIt was late."));
    }

    @Tag("nightly")
    @Test
    void theReportExplainsOnlyTheStepsThatEndedAsPlanned() throws Exception {
        Path scenario = Files.writeString(directory.resolve("broken.txt"), """
            set nodes 1
            set records 1000
            transaction write 0
            transaction commit
            means This step was completed.
            step Expect an election without a fault
            means This step ended differently.
            expect epoch changed
            step Wait for a request that isn't delayed
            await late-request
            means This step failed.
            delay EndTxn by 9s once
            """);

        runLab(scenario.toString(), "", "broken", Cli.ANOMALY);

        assertTrue(report("broken").contains(": This step was completed."));
        assertFalse(report("broken").contains("This step ended differently."));
        assertFalse(report("broken").contains("This step failed."));
        assertFalse(report("broken").contains("transaction.version=2"));
    }

    @Tag("soak")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "late-commit | --kafka 3.9.1 | '' | consumers can read records from 1 transaction",
                "hanging-transaction | --kafka 3.5.2 | --kafka 3.9.1 | 1 transaction is hanging",
                "disruptive-voter | --kafka 3.9.1 | '' | The controller epoch rose",
                "stale-controller | --kafka 3.5.2 | '' | KAFKA-15489",
                "isolated-leader | --timeouts fast --records 1000 --acks 1 | --timeouts fast --records 1000 | Set"
                        + " acks=all.",
                "kill-and-power-cut | '' | --flush | node was killed and another lost power"
            })
    void otherKnownFailuresOccurUntilTheyAreFixed(String scenario, String affected, String fixed, String cause)
            throws Exception {
        assertFailsAndIsFixed(scenario, affected, fixed, cause);

        assertTrue(report("affected").contains("<tr class=\"anomaly\">"));
        assertFalse(report("fixed").contains("<tr class=\"anomaly\">"));
        assertEquals(fixed.equals("--flush"), report("fixed").contains("the topic had flush.messages=1"));
    }

    private String report(String run) throws Exception {
        return Files.readString(directory.resolve(run).resolve("report.html"));
    }

    /** Returns the verdict of the affected run. */
    private String assertFailsAndIsFixed(String scenario, String affectedOptions, String fixedOptions, String cause)
            throws Exception {
        String verdict = runLab(scenario, affectedOptions, "affected", Cli.ANOMALY);
        assertTrue(verdict.startsWith("FAIL: ") && verdict.contains(cause), verdict);

        assertTrue(runLab(scenario, fixedOptions, "fixed", Cli.OK).startsWith("PASS: "));
        return verdict;
    }

    private String runLab(String scenario, String options, String name, int expectedExitCode) throws Exception {
        List<String> args = new ArrayList<>(options.isEmpty() ? List.of() : List.of(options.split(" ")));
        if (args.contains("--kafka")) {
            assumeDownloaded(args.get(args.indexOf("--kafka") + 1));
        }

        Path out = directory.resolve(name);
        args.addAll(List.of(
                "--scenario",
                scenario,
                "--out",
                out.toString(),
                "--junit",
                out + ".xml",
                "--data-dir",
                dataDir.toString()));
        TestCluster.run(Lab::run, args.toArray(String[]::new)).exits(expectedExitCode);
        return (String) JSON.std.mapFrom(out.resolve("verdict.json").toFile()).get("text");
    }

    private static void assumeDownloaded(String version) {
        try {
            BrokerJars.classPath(version);
        } catch (Cli.Exit e) {
            Assumptions.abort(e.getMessage());
        }
    }
}
