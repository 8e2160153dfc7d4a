package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/** Runs {@code crash-test --explore} on a real cluster. ExploreTest shrinks and replays a real failure. */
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

    /**
     * Records or offsets that an earlier schedule left in the cluster would make a later one fail. The seed crashes the
     * application, and then kills a node.
     */
    @Test
    void aCorrectApplicationPassesSeveralSchedulesOnOneCluster() throws Exception {
        CrashTestOutcome run = explore("--seed 5434 --schedules 2 --guarantee exactly-once", "transactional");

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
