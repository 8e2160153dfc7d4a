package scripts.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.KillNode;
import support.Terminal;
import support.TestCluster;

/** Tests what kill-node and start-node show on a terminal with 80 columns. */
@Tag("faults")
@Tag("nightly")
class KillNodeScreenTest {
    private static final String IMPACT = " With this fault, 2 of 3 voters remain, so the quorum holds\\. Of \\d+ .*\\.";

    @Test
    void saysWhatItWouldDoAndWhatItDid() throws Exception {
        TestCluster.healthy();
        int id = TestCluster.controller();
        String node = "node " + id + " \\(kafka0" + id + "\\)";

        String dryRun = screen("controller", "--dry-run");
        String subject = node + ", the active controller\\.";
        assertTrue(dryRun.matches("Would kill " + subject + IMPACT + " Nothing was done\\. EXIT 0"), dryRun);
        assertTrue(TestCluster.runs(id));

        assertEquals("Couldn't find 'leader:missing-0'. The topic doesn't exist. EXIT 2", screen("leader:missing-0"));

        String kill = screen("controller", "--force");
        assertTrue(kill.matches("Killed " + subject + IMPACT + " EXIT 0"), kill);

        String wrongNode = screen("--restore", "" + (id % 3 + 1));
        assertTrue(
                wrongNode.matches("There is nothing to restore.* However, " + node + " is down\\. EXIT 0"), wrongNode);

        assertEquals(
                "Restored node " + id + " (kafka0" + id + "). EXIT 0",
                screen("--restore", "" + id, TestCluster.PATIENT));
    }

    /** Returns the output as one line. */
    private static String screen(String... args) throws Exception {
        try (Terminal terminal = Terminal.of(80, "NO_COLOR=", "", KillNode.class, args)) {
            terminal.await("the exit code", TestCluster.PATIENCE, text -> text.contains("EXIT "));
            return terminal.lines().strip().replaceAll("\\s+", " ");
        }
    }
}
