package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Health;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;
import support.Ports;
import support.TestCluster;

/** Tests health against mock brokers that behave like different Kafka versions. */
class HealthVersionsTest {
    private static TestCluster.Run runHealth(PlantedBrokers brokers, String... options) {
        return TestCluster.run(Health::run, TestCluster.with(options, "-b", brokers.address()));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PART_LISTENER")
    void reportsHealthyClusterForEveryVersion(PlantedBrokers.Kind kind) throws Exception {
        boolean hasQuorum = kind != PlantedBrokers.Kind.ZOOKEEPER;
        try (PlantedBrokers brokers = new PlantedBrokers(kind, 0)) {
            TestCluster.Run run = runHealth(brokers);

            String voters = hasQuorum ? " The quorum has 3 voters and can survive 1 voter failure." : "";
            String expected = "The cluster is healthy. It has 3 partitions in 1 topic on 3 brokers." + voters + "\n";
            assertEquals(Cli.OK + " " + expected, run.code() + " " + run.out(), run.toString());

            assertEquals(Cli.OK, runHealth(brokers, "--restart", "kafka02").code());
            assertEquals(Cli.USAGE, runHealth(brokers, "--restart", "4").code());
            assertEquals(Cli.USAGE, runHealth(brokers, "--restart", "broker").code());
        }
    }

    /** A broker that is out of sync, or that leads alone, would otherwise look as if it were starting. */
    @ParameterizedTest
    @ValueSource(strings = {"123", "12", "3"})
    void namesABrokerWithoutTheClientsListener(String isr) throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.PART_LISTENER, 0)) {
            brokers.isr = isr.chars().mapToObj(Character::getNumericValue).toList();

            String output = runHealth(brokers).exits(Cli.MISSED).out();

            assertTrue(output.contains("Broker 3 is running, but has no address for this client."), output);
            assertFalse(output.contains("start") || output.contains("election"), output);
            runHealth(brokers, "--restart=1").exits(Cli.REFUSED);
        }
    }

    @Test
    void aBrokerWithoutTheClientsListenerCanRestartAndCountsAsInSync() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.PART_LISTENER, 0)) {
            runHealth(brokers, "--restart=3").exits(Cli.OK);
            TestCluster.run(WatchIsr::run, "--until=in-sync", "-b", brokers.address())
                    .exits(Cli.OK);
        }
    }

    @Test
    void aBrokerWithoutTheClientsListenerDoesNotConcealAHiddenTopic() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.PART_LISTENER, 0)) {
            brokers.storedTopic = Optional.of("hidden");
            brokers.deniedTopics = Set.of("hidden");

            TestCluster.run(WatchIsr::run, "--until=in-sync", "-b", brokers.address())
                    .exits(Cli.INCOMPLETE);
        }
    }

    /** The mock quorum reports that every node still fetches metadata, so broker 3 must be alive. */
    @Test
    void reportsWrongAddressForUnreachableLiveBroker() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.portOfThird = OptionalInt.of(Ports.reserve());

            TestCluster.Run run = runHealth(brokers);

            String firstLine = "Broker 3 advertises an address that cannot be reached from here.\n";
            assertEquals(Cli.MISSED, run.code(), run.toString());
            assertTrue(run.out().startsWith(firstLine), run.toString());
        }
    }
}
