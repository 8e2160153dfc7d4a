package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.CrashTestOutcome;
import support.SampleApp;
import support.TestCluster;

/** Runs {@code crash-test --explore} on a real cluster. */
@Tag("apps")
@Tag("nightly")
class CrashTestExploreTest {
    @TempDir
    Path directory;

    private CrashTestOutcome explore(String options, String trait) throws Exception {
        List<String> arguments = new ArrayList<>(
                List.of(("--explore 5m --input in --output out --rate 20 " + options + " --").split(" ")));
        arguments.addAll(ChildArchive.java());
        arguments.addAll(List.of(SampleApp.class.getName(), "{state}", trait));
        CrashTestOutcome run = CrashTestOutcome.run(directory.resolve("out"), arguments);

        assertEquals(List.of(), TestCluster.processesOf(TestCluster.HOME.resolve("explore/cluster")));
        return run;
    }

    @Test
    void findsAnEarlyCommitAndShrinksTheScheduleToOneFault() throws Exception {
        Path junit = directory.resolve("results.xml");
        CrashTestOutcome run = explore("--seed 101 --junit " + junit, "commits-first");

        assertEquals(Cli.ANOMALY, run.code(), run.text());
        assertTrue(run.text().contains("Smaller schedule"), run.text());
        assertTrue(run.text().contains("which has 1 fault: ./jbang crash-test --scenario "), run.text());
        assertTrue(run.text().contains("in 3 of 3 replays"), run.text());
        assertTrue(run.lastLine().endsWith("never reached out."), run.text());
        assertTrue(Files.readString(junit).contains("First lost records: "), Files.readString(junit));
    }

    /**
     * This sink doesn't write to Kafka. The seed's first schedule only rejects a write, and its second one also
     * stops the application.
     */
    @Test
    void neitherASkippedFaultNorAScheduleWithoutFaultsIsCounted() throws Exception {
        CrashTestOutcome run = explore("--seed 28137 --schedules 1 --output-command cat\t{state}/rows", "sink");

        assertEquals(Cli.OK, run.code(), run.text());
        assertFalse(run.text().contains("Schedule 1 (reject-write)"), run.text());
        assertTrue(run.text().contains("Faults covered: stop-app (1).\n"), run.text());
    }

    /**
     * Records or offsets that an earlier schedule left in the cluster would make a later one fail. The seed crashes the
     * application, and then kills a node.
     */
    @Test
    void aCorrectApplicationPassesSeveralSchedulesOnOneCluster() throws Exception {
        CrashTestOutcome run = explore("--seed 1992 --schedules 2 --guarantee exactly-once", "transactional");

        assertEquals(Cli.OK, run.code(), run.text());
        assertTrue(run.text().contains("2 passed, 0 failed"), run.text());
        assertEquals(
                1,
                run.text()
                        .lines()
                        .filter(line -> line.startsWith("Starting a new cluster"))
                        .count(),
                run.text());
    }
}
