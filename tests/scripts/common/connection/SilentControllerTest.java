package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.observer.ClusterObserver;
import support.TestCluster;

/**
 * Pauses the active controller while several watches run that can reach only the brokers. A broker that forwards a
 * request to that controller is blocked for 30 s, so the watches must leave one broker free.
 */
@Tag("faults")
@Tag("nightly")
class SilentControllerTest {
    /** A watch has chosen its broker by this time. */
    private static final int WARM_UP_POLLS = 10;

    @Test
    void everyWatchLearnsOfTheNewController() throws Exception {
        TestCluster.healthy();
        int paused = TestCluster.controller();
        CountDownLatch started = new CountDownLatch(NodeSpec.IDS.size());

        try (var executor = Executors.newCachedThreadPool()) {
            List<Future<ClusterState>> watches = new ArrayList<>();
            NodeSpec.IDS.forEach(broker -> watches.add(executor.submit(watchThrough(broker, paused, started))));
            started.await();
            TestCluster.killNode("" + paused, "--mode", "pause", "--force").exits(0);

            for (Future<ClusterState> watch : watches) {
                assertTrue(hasOtherLeader(watch.get(), paused), watch.get().toString());
            }
        } finally {
            TestCluster.startNode("" + paused).exits(0);
        }
    }

    private static Callable<ClusterState> watchThrough(int broker, int paused, CountDownLatch started) {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", "localhost:" + NodeSpec.clientPort(broker));
        Clients clients = new Clients(properties, TestCluster.PATIENCE, "the cluster");

        return () -> {
            try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.BROKERS)) {
                observer.followNewCluster();
                for (int poll = 0; poll < WARM_UP_POLLS; poll++) {
                    observer.poll(Duration.ofSeconds(1).toMillis());
                }
                started.countDown();
                return observer.await(state -> hasOtherLeader(state, paused), TestCluster.BELOW_DEFAULT_TIMEOUT);
            } finally {
                started.countDown();
            }
        };
    }

    private static boolean hasOtherLeader(ClusterState state, int paused) {
        return state.activeQuorum().filter(quorum -> quorum.leader() != paused).isPresent();
    }
}
