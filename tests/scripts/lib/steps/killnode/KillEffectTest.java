package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumStatus;

/** Tests which differences between two states of a cluster show that a kill has affected node 3. */
class KillEffectTest {
    private static final int TARGET = 3;

    /** The voters are numbered from 1, and each has one letter: L leads, f fetches, and x has stopped fetching. */
    private static ClusterState state(QuorumStatus status, String voters, int epoch, PortState port, Node... brokers) {
        List<QuorumSample.Replica> replicas = new ArrayList<>();
        for (char voter : voters.toCharArray()) {
            long fetchMs = voter == 'x' ? 0 : 60_000;
            replicas.add(new QuorumSample.Replica(replicas.size() + 1, Uuid.ZERO_UUID, 0, fetchMs, fetchMs));
        }

        var sample = new QuorumSample(voters.indexOf('L') + 1, epoch, 0, replicas, List.of(), List.of());
        return new ClusterState(
                status,
                0,
                Optional.of(sample),
                List.of(brokers),
                List.of(),
                Map.of(TARGET, port),
                Set.of(),
                Set.of(),
                Set.of(),
                List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "RESPONDS, false, CLOSED, false, true",
        "RESPONDS, false, RESPONDS, true, true",
        "RESPONDS, false, RESPONDS, false, false",
        "RESPONDS, false, REJECTS, false, false",
        "CLOSED, false, CLOSED, true, false",
        "CLOSED, true, CLOSED, true, false"
    })
    void onlyANewFailureOfABrokerCounts(
            PortState earlierPort, boolean wasFenced, PortState port, boolean isFenced, boolean expected) {
        ClusterState before = state(QuorumStatus.DENIED, "", 1, earlierPort, new Node(TARGET, "", 0, null, wasFenced));
        ClusterState now = state(QuorumStatus.DENIED, "", 1, port, new Node(TARGET, "", 0, null, isFenced));

        assertEquals(expected, EffectWatch.showsEffectOn(TARGET, before, now));
    }

    @ParameterizedTest
    @CsvSource({
        "Lff, Lfx, 1, true",
        "ffL, Lff, 2, true",
        "ffL, ffL, 1, false",
        "Lfx, Lfx, 1, false",
        "Lff, fLx, 2, false"
    })
    void anElectionCountsOnlyForTheFormerLeader(String earlierVoters, String voters, int epoch, boolean expected) {
        ClusterState before = state(QuorumStatus.ACTIVE, earlierVoters, 1, PortState.NO_ROUTE);
        ClusterState now = state(QuorumStatus.ACTIVE, voters, epoch, PortState.NO_ROUTE);

        assertEquals(expected, EffectWatch.showsEffectOn(TARGET, before, now));
    }

    @ParameterizedTest
    @CsvSource({
        "Lxf, NO_ROUTE, LOST, true",
        "Lxff, NO_ROUTE, NO_LEADER, true",
        "Lff, NO_ROUTE, LOST, false",
        "Lxf, RESPONDS, LOST, false",
        "Lxf, NO_ROUTE, FAILED, false"
    })
    void aLostQuorumCountsOnlyForAHiddenVoterThatTheMajorityNeeded(
            String voters, PortState port, QuorumStatus status, boolean expected) {
        ClusterState before = state(QuorumStatus.ACTIVE, voters, 1, port);

        assertEquals(expected, EffectWatch.showsEffectOn(TARGET, before, state(status, voters, 1, port)));
    }
}
