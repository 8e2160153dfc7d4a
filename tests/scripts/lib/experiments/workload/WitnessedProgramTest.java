package scripts.lib.experiments.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.KillNode;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Messages;
import support.PlantedBrokers;
import support.TestCluster;

class WitnessedProgramTest {
    /** This argument identifies the process. */
    private static final String SLEEP_SECONDS = "999999993";

    @TempDir
    Path directory;

    @Test
    void givesUpOnASilentProgramAndStopsIt() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            WitnessedProgram program = start(brokers);
            try {
                assertFalse(assertTimeoutPreemptively(
                        Duration.ofMinutes(1), () -> program.awaitWhileRunning(Duration.ofMillis(200), () -> false)));
            } finally {
                program.stop();
            }

            assertEquals(Optional.empty(), program.unexpectedExit());
            assertFalse(TestCluster.isRunning(SLEEP_SECONDS));
        }
    }

    private WitnessedProgram start(PlantedBrokers brokers) throws Exception {
        Cli.Common common = Connection.of("lab", TestCluster.quiet(), event -> {}, List.of("-b", brokers.address()));
        var settings = new ExperimentCluster.Settings(
                KillNode.RuntimeKind.EXTERNAL, Optional.empty(), directory, null, null, directory);
        var cluster = new FoundCluster(settings, common, Messages.of("en", ExperimentCluster.MESSAGES));

        var command = new ProgramCommand("--producer-command", "sleep " + SLEEP_SECONDS);
        var program = new WitnessedProgram(cluster, command, directory.resolve("ledger"), directory.resolve("log"));
        program.start(Map.of(), event -> {}, () -> {});
        return program;
    }
}
