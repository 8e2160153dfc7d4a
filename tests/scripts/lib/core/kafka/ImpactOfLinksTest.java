package scripts.lib.core.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import scripts.lib.core.kafka.ImpactModel.Link;
import scripts.lib.core.kafka.ImpactModel.LinkFaults;

/** Tests which link faults affect a forecast. */
class ImpactOfLinksTest {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    /** The first voter is the active controller. */
    private static ImpactModel cluster(List<Integer> voters, String... rules) {
        return new ImpactModel(voters, voters, voters.get(0), Set.of(), Set.of(), LinkFaults.parse(List.of(rules)));
    }

    @Test
    void aDelayOfUpTo200MillisecondsIsHarmless() {
        LinkFaults links = LinkFaults.parse(List.of("slow 1 2 200", "slow 1 3 201"));

        assertEquals(Set.of(new Link(1, 3)), links.slow());
    }

    @Test
    void anIsolatedNodeStillReachesItself() {
        LinkFaults links = LinkFaults.parse(List.of("node 1 1 2", "node 2 3 4", "alone 2"));

        assertEquals(Set.of(new Link(1, 2), new Link(2, 1)), links.cut());
    }

    @Test
    void aLinkToAStandbyMattersOnlyAfterTheActiveControllerIsLost() {
        ImpactModel cluster = cluster(List.of(0, 11, 12), "cut 2 11");

        assertEquals(3, cluster.inSyncReplicas(1, BROKERS, BROKERS));
        assertEquals(2, cluster.without(List.of(0)).inSyncReplicas(1, BROKERS, BROKERS));
    }

    @Test
    void aLinkToAVoterThatCannotWinTheElectionDoesNotMatter() {
        ImpactModel cluster = cluster(List.of(10, 11, 12, 13, 14), "cut 2 11", "cut 11 12", "cut 11 13");

        assertEquals(3, cluster.without(List.of(10)).inSyncReplicas(1, BROKERS, BROKERS));
    }
}
