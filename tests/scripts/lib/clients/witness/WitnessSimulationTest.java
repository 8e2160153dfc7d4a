package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the witness ledger and the delivery checks against randomly generated scenarios. */
@Tag("slow")
@Tag("simulation")
class WitnessSimulationTest {
    private static final long SEEDS = Long.parseLong(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "2500"));

    @TempDir
    Path tempDirectory;

    @Test
    void verdictsMatchTheSimulation() throws Exception {
        Path ramDisk = Path.of("/dev/shm");
        Path directory = Files.isDirectory(ramDisk) ? Files.createTempDirectory(ramDisk, "trial") : tempDirectory;

        try {
            WitnessSimulation simulation = new WitnessSimulation(directory);
            assertNull(simulation.findFirstFailure(1, SEEDS));

            Set<String> required = Set.of("producers pass", "producers fail", "group pass", "group fail");
            assertTrue(
                    simulation.verdictCounts.keySet().containsAll(required),
                    "the scenarios lack a verdict: " + simulation.verdictCounts);
        } finally {
            Files.deleteIfExists(directory.resolve("ledger.jsonl"));
            Files.deleteIfExists(directory);
        }
    }
}
