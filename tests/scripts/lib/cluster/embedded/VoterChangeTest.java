package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.os.LocalProcess;

class VoterChangeTest {
    /** The test is repeated because the process sometimes exits before the wait begins. */
    @RepeatedTest(10)
    void ctrlCOutlastsTheWaitForAKilledVoter(@TempDir Path dataDir) throws Exception {
        LocalNode node = new LocalCluster(dataDir).node(1);
        node.prepare("");
        ProcessHandle process = node.start(List.of("sh", "-c", "while sleep 1; do :; done"), Timeouts.FAST);
        try {
            Thread.currentThread().interrupt();
            VoterChange.end(node);

            assertTrue(Thread.interrupted());
            assertFalse(LocalProcess.isAlive(process));
            assertFalse(Files.exists(node.folder));
        } finally {
            Thread.interrupted();
            process.destroyForcibly();
        }
    }
}
