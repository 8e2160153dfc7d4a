package scripts.lib.cluster.leaders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.FindController;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Session;
import scripts.lib.core.kafka.ClusterState;
import support.PlantedBrokers;
import support.Ports;
import support.TestCluster;

/** Tests that watch-leaders names the same controller as the other commands, if only the brokers can be reached. */
class WatchLeadersTest {
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final ExecutorService background = Executors.newSingleThreadExecutor();
    private final StringWriter messages = new StringWriter();
    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        List<Integer> closed = Ports.reserve(3);
        brokers.voters.forEach(id -> brokers.controllerPorts.put(id, closed.get(id - 1)));
    }

    @AfterEach
    void stop() throws Exception {
        background.shutdownNow();
        background.close();
        brokers.close();
    }

    private void watch() throws Exception {
        Session session = Connection.of(
                "watch-leaders",
                new PrintWriter(messages),
                event -> {
                    if (event.get("type").equals("controller")) {
                        seen.add(event.get("controller") + "@" + event.get("epoch"));
                    }
                },
                List.of("-b", brokers.address()));
        background.submit(new LeaderWatch(session, session, Set.of(), false)::watch);
    }

    private void awaitChanges(String... expected) throws Exception {
        TestCluster.await("the changes " + List.of(expected), () -> seen.size() >= expected.length);
        assertEquals(List.of(expected), seen);
    }

    @Test
    void reportsEachElectionAndTheTimeWithoutAController() throws Exception {
        watch();
        awaitChanges("2@7");

        brokers.isLeaderless = true;
        awaitChanges("2@7", "-1@7");

        brokers.leaderEpoch = 8;
        brokers.isLeaderless = false;
        awaitChanges("2@7", "-1@7", "2@8");
    }

    /** The last surviving voter describes itself as the leader for some seconds. */
    @Test
    void aLeaderThatNoMajorityFollowsIsNotTheActiveController() throws Exception {
        brokers.lastFetchMs.put(1, 0L);
        brokers.lastFetchMs.put(3, 0L);

        watch();
        awaitChanges("-1@-1");

        brokers.lastFetchMs.clear();
        awaitChanges("-1@-1", "2@7");
    }

    @Test
    @Tag("slow")
    void aControllerThatNoBrokerNamesIsNotAVacancy() throws Exception {
        brokers.isMetadataAdvancing = true;
        watch();
        awaitChanges("2@7");

        brokers.ignoredQuorumRequests.set(Integer.MAX_VALUE);
        TestCluster.run(FindController::run, "-b", brokers.address(), "--timeout=5s")
                .exits(Cli.INCOMPLETE);
        TestCluster.await("the explanation", () -> messages.toString().contains(ClusterState.HIDDEN_LEADER));

        brokers.leaderEpoch = 8;
        brokers.ignoredQuorumRequests.set(0);
        awaitChanges("2@7", "2@8");
    }
}
