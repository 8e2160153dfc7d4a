package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.Witness;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Tests that witness introduces the verdict about the program's output. */
@Tag("records")
class SeparateCheckNoticeTest {
    private static final String NOTICE = "The next verdict comes from a separate check";

    @Test
    void witnessAnnouncesStoredVerdictOnStderr() throws Exception {
        TestCluster.healthy();

        TestCluster.Run run = TestCluster.run(Witness::run, "--stored", "order (\\S+) stored", "--", "true");

        run.exits(Cli.INCOMPLETE);
        assertTrue(run.out().contains("the program reported 0 distinct IDs as stored"), run.toString());
        assertTrue(
                run.out().endsWith("INCOMPLETE: the check of the program's output is inconclusive.\n"), run.toString());
        assertTrue(run.err().contains(NOTICE), run.toString());
        assertFalse(run.out().contains(NOTICE), run.toString());
    }
}
