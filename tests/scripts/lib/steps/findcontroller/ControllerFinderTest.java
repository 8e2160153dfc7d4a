package scripts.lib.steps.findcontroller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scripts.FindController;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.ClusterNodes;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests the engine of find-controller. Node 2 leads the quorum of the mock brokers in epoch 7. */
class ControllerFinderTest {

    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private Finder finder(Finder.Listener listener) throws Exception {
        return new Finder(brokers.clients(), listener);
    }

    @Test
    void findsTheLeaderOfTheQuorum() throws Exception {
        ControllerResult result = finder(new Finder.Listener() {}).find();

        var elected = assertInstanceOf(ControllerResult.Elected.class, result);
        assertEquals(2, elected.quorum().leader());
        assertEquals(List.of(1, 2, 3), ClusterNodes.ids(elected.brokers()));
    }

    @Test
    void namesTheMissingVotersAndHowManyOfThemMustStart() throws Exception {
        brokers.isLeaderless = true;
        brokers.settings.put(
                "controller.quorum.voters", "1@localhost:1,4@localhost:1,5@localhost:1,6@localhost:1,7@localhost:1");

        ControllerResult result = finder(new Finder.Listener() {}).find();

        var none = assertInstanceOf(ControllerResult.NoController.class, result);
        assertEquals(List.of(1), ClusterNodes.ids(none.responding()));
        assertEquals(List.of(4, 5, 6, 7), ClusterNodes.ids(none.silent()));
        assertTrue(none.explain().contains("Start 2 of these voters"), none.explain());
    }

    @Test
    void aLeaderWithoutAMajorityIsNotActive() throws Exception {
        List<Finder.Term> terms = new ArrayList<>();
        var listener = new Finder.Listener() {
            @Override
            public void onChange(Finder.Term term) {
                terms.add(term);
                brokers.lastFetchMs.putAll(Map.of(1, 1L, 3, 1L));
            }
        };

        finder(listener).watchUntil(() -> terms.size() == 2);

        assertEquals(List.of(new Finder.Term(2, 7), Finder.Term.NONE), terms);
    }

    @Test
    void theLagOfAVoterThatNeverFetchedIsUnknown() throws Exception {
        brokers.lastFetchMs.put(1, -1L);

        TestCluster.Run table = TestCluster.run(FindController::run, "--long", "-b", brokers.address());
        TestCluster.Run json = TestCluster.run(FindController::run, "--json", "-b", brokers.address());

        assertTrue(table.exits(Cli.OK).out().contains("\n1     follower   unknown  not responding "), table.out());
        assertEquals("Node 1 is not responding to the active controller.\n", table.err());
        assertTrue(
                json.out().matches("(?s).*\"id\":1,[^}]*\"lag\":\\d+,\"lagKnown\":false,\"responding\":false.*"),
                json.out());
        assertTrue(json.out().contains("\"id\":3,\"role\":\"follower\",\"lag\":0,\"lagKnown\":true"), json.out());
    }
}
