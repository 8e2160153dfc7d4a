package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.observer.ClusterObserver;
import support.TestCluster;

/** Pauses the active controller during a watch that can reach only the brokers, which keep forwarding to it. */
@Tag("faults")
@Tag("nightly")
class SilentControllerTest {
    @Test
    void aWatchLearnsOfTheNewControllerWhileTheOldOneIsPaused() throws Exception {
        TestCluster.healthy();
        int paused = TestCluster.controller();
        Properties properties = new Properties();
        properties.put("bootstrap.servers", "localhost:" + NodeSpec.clientPort(paused));
        Clients clients = new Clients(properties, TestCluster.PATIENCE, "the cluster");

        try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.BROKERS)) {
            observer.await(state -> state.isConclusive() && state.hasTriedAllPorts(), TestCluster.PATIENCE);
            TestCluster.killNode("" + paused, "--mode", "pause", "--force").exits(0);

            ClusterState hidden = observer.await(ClusterState::isLeaderHidden, TestCluster.PATIENCE);
            assertTrue(hidden.isLeaderHidden(), hidden.toString());

            ClusterState named = observer.await(state -> state.activeQuorum().isPresent(), TestCluster.PATIENCE);
            assertNotEquals(paused, named.activeQuorum().orElseThrow().leader());
        } finally {
            TestCluster.startNode("" + paused).exits(0);
        }
    }
}
