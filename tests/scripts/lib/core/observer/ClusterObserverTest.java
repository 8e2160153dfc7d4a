package scripts.lib.core.observer;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import support.PlantedBrokers;
import support.TestCluster;

class ClusterObserverTest {
    /** This is longer than one poll waits for a response. */
    private static final int RESPONSE_DELAY_MS = 300;

    @Test
    void aResponseBetweenTwoPollsEndsTheWaitWithoutAnotherRequest() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
                ClusterObserver observer = ClusterObserver.open(brokers.clients(), ClusterObserver.Scope.QUORUM)) {
            brokers.responseDelayMs = RESPONSE_DELAY_MS;

            observer.await(
                    state -> {
                        assertDoesNotThrow(() -> awaitResponse(observer));
                        return state.isConclusive();
                    },
                    TestCluster.PATIENCE);

            assertEquals(1, Collections.frequency(List.copyOf(brokers.asked), ApiKeys.DESCRIBE_QUORUM));
        }
    }

    private static void awaitResponse(ClusterObserver observer) throws Exception {
        TestCluster.await("the quorum's response", () -> observer.judge().isConclusive());
    }
}
