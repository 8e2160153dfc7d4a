package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.FindController;
import scripts.KillNode;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests that no script mistakes a slow connection for a failure. Node 2 leads the quorum of the mock brokers. */
@Tag("slow")
class SlowBrokersTest {
    /** A busy machine slows only the clients' handshakes. A busy or distant broker delays every response. */
    @Tag("nightly")
    @ParameterizedTest
    @CsvSource({"2200, 0", "0, 1600"})
    void slowIsNotDead(long handshakeDelayMs, long responseDelayMs) throws Exception {
        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.handshakeDelayMs = handshakeDelayMs;
            brokers.responseDelayMs = responseDelayMs;
            brokers.isMetadataAdvancing = true;
            String[] connection = {"-b", brokers.address(), TestCluster.PATIENT};

            TestCluster.concurrently(
                    () -> {
                        String out = TestCluster.run(WatchIsr::run, TestCluster.with(connection, "--once"))
                                .exits(Cli.OK)
                                .out();
                        assertTrue(out.startsWith("controller 2 epoch 7\nbrokers 1,2,3\n"), out);
                    },
                    () -> assertEquals(
                            "2\n",
                            TestCluster.run(FindController::run, connection)
                                    .exits(Cli.OK)
                                    .out()));
        }
    }

    @Test
    void aSlowHandshakeDoesNotCostTheForecastItsQuorum() throws Exception {
        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.handshakeDelayMs = 1_100;

            var run = TestCluster.run(
                    KillNode::run,
                    "1",
                    "--runtime=external",
                    "--dry-run",
                    "-b",
                    brokers.address(),
                    TestCluster.PATIENT);

            assertTrue(run.exits(Cli.OK).err().contains("so the quorum holds"), run.err());
        }
    }

    @Test
    void aTimeoutDuringTheHandshakeIsNotALostQuorum() throws Exception {
        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.handshakeDelayMs = 60_000;

            TestCluster.run(FindController::run, "-b", brokers.address(), "--timeout=1s")
                    .exits(Cli.UNREACHABLE);
        }
    }

    /** The command skips only a last probe that would be too short. */
    @Tag("nightly")
    @Test
    void findControllerWaitsForASilentCluster() throws Exception {
        try (var silent = new ReachTest.Planted(ReachTest.Kind.MUTE)) {
            long startNanos = System.nanoTime();

            TestCluster.run(FindController::run, "-b", silent.address(), "--timeout=30s")
                    .exits(Cli.UNREACHABLE);

            Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
            assertTrue(waited.compareTo(Duration.ofSeconds(25)) > 0, waited.toString());
        }
    }
}
