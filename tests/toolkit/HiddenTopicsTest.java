package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import scripts.CheckReplicas;
import scripts.WatchIsr;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests the commands that cover all topics, with a principal that can describe "t" but not "secret". */
class HiddenTopicsTest {
    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.clusterId = "planted";
        brokers.settings.put("cleanup.policy", "delete");
        brokers.storedTopic = Optional.of("secret");
        brokers.deniedTopics = Set.of("secret");
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    @Test
    void aHiddenTopicIsInconclusive() {
        assertBothExitWith(14, "DESCRIBE on all topics, or choose some with --topic.");
    }

    @Test
    void namedTopicsPass() {
        assertBothExitWith(0, "3 partitions", "--topic", "t");
    }

    @Test
    void theLeftoversOfADeletedTopicAreNotAHiddenTopic() {
        brokers.deniedTopics = Set.of();

        assertBothExitWith(0, "3 partitions");
    }

    @ParameterizedTest
    @EnumSource(names = {"CLUSTER_AUTHORIZATION_FAILED", "UNSUPPORTED_VERSION"})
    void aServiceThatHidesItsLogDirectoriesPasses(Errors error) {
        brokers.logDirsError = error;

        assertBothExitWith(0, "3 partitions");
    }

    private void assertBothExitWith(int code, String text, String... options) {
        String[] arguments = TestCluster.with(options, "-b", brokers.address());
        TestCluster.Run watch = TestCluster.run(WatchIsr::run, TestCluster.with(arguments, "--until", "in-sync"));
        assertEquals(code, watch.code(), watch.toString());
        assertTrue(watch.err().contains(text), watch.toString());

        TestCluster.Run check = TestCluster.run(CheckReplicas::run, arguments);
        assertEquals(code, check.code(), check.toString());
        assertTrue(check.out().contains(text), check.toString());
    }
}
