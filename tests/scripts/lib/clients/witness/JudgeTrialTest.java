package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the witness and its judges are right about conversations of which a model knows the truth. */
class JudgeTrialTest {
    private static final long SEEDS = Long.parseLong(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "2500"));

    @TempDir
    Path folder;

    @Test
    void theJudgesSayWhatIsTrue() throws Exception {
        Path memory = Path.of("/dev/shm");
        Path own = Files.isDirectory(memory) ? Files.createTempDirectory(memory, "trial") : folder;
        try {
            assertNull(new JudgeTrial(own).firstFault(1, SEEDS));
        } finally {
            Files.deleteIfExists(own.resolve("ledger.jsonl"));
            Files.deleteIfExists(own);
        }
    }
}
