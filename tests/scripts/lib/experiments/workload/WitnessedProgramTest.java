package scripts.lib.experiments.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Messages;
import scripts.lib.steps.killnode.RuntimeKind;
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
            FoundCluster cluster = clusterOf(brokers, directory);
            WitnessedProgram program = start(cluster, directory, "sleep " + SLEEP_SECONDS);
            try {
                assertFalse(assertTimeoutPreemptively(
                        Duration.ofMinutes(1), () -> program.awaitWhileRunning(Duration.ofMillis(200), () -> false)));
            } finally {
                program.stop();
                cluster.session.logs().close();
            }

            assertEquals(Optional.empty(), program.running().unexpectedExit());
            assertFalse(TestCluster.isRunning(SLEEP_SECONDS));
        }
    }

    @Test
    void aProducerThatNeverWritesMakesTheRunIncomplete() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            var command = new ProgramCommand("--producer-command", "sleep 600");
            FoundCluster cluster = clusterOf(brokers, directory);
            var producer =
                    new UserProducer(cluster, command, "orders", directory.resolve("ledger"), directory.resolve("log"));
            try {
                Cli.Exit exit = assertThrows(Cli.Exit.class, () -> producer.startWithin(Duration.ZERO));

                assertEquals(Cli.INCOMPLETE, exit.code);
                String expected = "'sleep 600' is running, but it made no acknowledged writes to orders";
                assertTrue(exit.getMessage().contains(expected), exit.getMessage());
            } finally {
                producer.abort();
                cluster.session.logs().close();
            }
        }
    }

    @Tag("slow")
    @Test
    void theProgramDoesNotGetTheFileOfAnotherCluster() throws Exception {
        Path file = Files.writeString(directory.resolve("other.properties"), "bootstrap.servers=localhost:1");

        TestCluster.Child lab = TestCluster.child(
                Map.of("KAFKA_COMMAND_CONFIG", file.toString()), PrintingLab.class, directory.toString());

        assertEquals(Cli.OK, lab.awaitExit(), lab.text());
        String output = Files.readString(directory.resolve("log"));
        assertTrue(output.startsWith("unset localhost:"), output);
    }

    /** Runs a program that prints its variables. Only a new JVM can have another environment. */
    static final class PrintingLab {
        private PrintingLab() {}

        public static void main(String... args) throws Exception {
            Path directory = Path.of(args[0]);
            String line = "echo ${KAFKA_COMMAND_CONFIG-unset} $KAFKA_BOOTSTRAP";
            try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
                FoundCluster cluster = clusterOf(brokers, directory);
                WitnessedProgram program = start(cluster, directory, line);
                program.awaitWhileRunning(Duration.ofMinutes(1), () -> false);
                program.stop();
                cluster.session.logs().close();
            }
        }
    }

    private static FoundCluster clusterOf(PlantedBrokers brokers, Path directory) throws Exception {
        Cli.Common common =
                Connection.of("lab", ExperimentCluster.quiet(), event -> {}, List.of("-b", brokers.address()));
        var settings = new ExperimentCluster.Settings(
                RuntimeKind.EXTERNAL, Optional.empty(), directory, null, null, directory);
        return new FoundCluster(settings, common, Messages.of("en", ExperimentCluster.MESSAGES));
    }

    private static WitnessedProgram start(FoundCluster cluster, Path directory, String line) throws Exception {
        var command = new ProgramCommand("--producer-command", line);
        var program = new WitnessedProgram(cluster, command, directory.resolve("ledger"), directory.resolve("log"));
        program.start(Map.of(), event -> {}, () -> {});
        return program;
    }
}
