package scripts.lib.steps.watchisr;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import scripts.lib.core.kafka.PortState;

class RestartedBrokersTest {
    private static final Set<Integer> NODE = Set.of(1);

    private final RestartedBrokers brokers = new RestartedBrokers();

    private Set<Integer> see(PortState port, Set<Integer> running) {
        brokers.update(Map.of(1, port), running);
        return brokers.withoutStarting(running, NODE);
    }

    @Test
    void aRestartedBrokerCountsAsAliveOnlyOnceItResponds() {
        see(PortState.RESPONDS, NODE);
        see(PortState.CLOSED, Set.of());

        assertEquals(Set.of(), see(PortState.SILENT, NODE));
        assertEquals(NODE, see(PortState.RESPONDS, NODE));
        assertEquals(NODE, see(PortState.SILENT, NODE));
    }

    @Test
    void aBrokerThatKeepsFetchingIsOnlyOutOfThisClientsReach() {
        see(PortState.RESPONDS, NODE);

        assertEquals(NODE, see(PortState.CLOSED, NODE));
    }

    @Test
    void aPortThatWasNeverOpenProvesNoDeath() {
        see(PortState.CLOSED, Set.of());

        assertEquals(NODE, see(PortState.CLOSED, NODE));
    }
}
