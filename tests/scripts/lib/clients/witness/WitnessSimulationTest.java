package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the witness ledger and the delivery checks against randomly generated scenarios. */
class WitnessSimulationTest {
    private static final long SEEDS = Long.parseLong(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "2500"));

    @TempDir
    Path tempDirectory;

    @Test
    void verdictsMatchTheSimulation() throws Exception {
        Path ramDisk = Path.of("/dev/shm");
        Path directory = Files.isDirectory(ramDisk) ? Files.createTempDirectory(ramDisk, "trial") : tempDirectory;

        try {
            assertNull(new WitnessSimulation(directory).findFirstFailure(1, SEEDS));
        } finally {
            Files.deleteIfExists(directory.resolve("ledger.jsonl"));
            Files.deleteIfExists(directory);
        }
    }
}
