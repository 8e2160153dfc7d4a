package scripts.lib.experiments.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

            assertEquals(Optional.empty(), program.running().unexpectedExit());
            assertFalse(TestCluster.isRunning(SLEEP_SECONDS));
        }
    }

    @Test
    void aProducerThatNeverWritesMakesTheRunIncomplete() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            var command = new ProgramCommand("--producer-command", "sleep 600");
            var producer = new UserProducer(
                    clusterOf(brokers), command, "orders", directory.resolve("ledger"), directory.resolve("log"));
            try {
                Cli.Exit exit = assertThrows(Cli.Exit.class, () -> producer.startWithin(Duration.ZERO));

                assertEquals(Cli.INCOMPLETE, exit.code);
                String expected = "'sleep 600' is running, but it made no acknowledged writes to orders";
                assertTrue(exit.getMessage().contains(expected), exit.getMessage());
            } finally {
                producer.abort();
            }
        }
    }

    private FoundCluster clusterOf(PlantedBrokers brokers) throws Exception {
        Cli.Common common = Connection.of("lab", TestCluster.quiet(), event -> {}, List.of("-b", brokers.address()));
        var settings = new ExperimentCluster.Settings(
                KillNode.RuntimeKind.EXTERNAL, Optional.empty(), directory, null, null, directory);
        return new FoundCluster(settings, common, Messages.of("en", ExperimentCluster.MESSAGES));
    }

    private WitnessedProgram start(PlantedBrokers brokers) throws Exception {
        FoundCluster cluster = clusterOf(brokers);

        var command = new ProgramCommand("--producer-command", "sleep " + SLEEP_SECONDS);
        var program = new WitnessedProgram(cluster, command, directory.resolve("ledger"), directory.resolve("log"));
        program.start(Map.of(), event -> {}, () -> {});
        return program;
    }
}
