package scripts.lib.cluster.health;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Node;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.forecast.StopEvidence;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.peers.SettingsResponse;
import support.Inconclusive;
import support.TestCluster;

/**
 * One run of health, with its observation in the form in which kill-node would have received it.
 *
 * @param settings the result of asking each serving broker for its settings
 */
public record RecordedCheck(ClusterHealth health, ClusterState state, Map<Integer, SettingsResponse.Outcome> settings) {
    /** @throws Inconclusive if the quorum responded too slowly to be watched */
    public static RecordedCheck of(String address, Set<Integer> restarting) throws Exception {
        Cli.Common common = Connection.of("health", TestCluster.quiet(), _ -> {}, List.of("-b", address));
        AtomicReference<HealthSnapshot> recorded = new AtomicReference<>();
        ClusterHealth health = HealthQuery.observe(common, restarting, TestCluster.HOME, (snapshot, tools) -> {
            recorded.set(snapshot);
            return HealthRules.judge(snapshot, restarting, tools);
        });

        HealthSnapshot snapshot = recorded.get();
        if (snapshot.observation().isEmpty()
                && snapshot.quorum().isKnown()
                && !snapshot.quorum().isLost()) {
            throw new Inconclusive("the quorum couldn't be watched");
        }
        return new RecordedCheck(
                health,
                stateOf(snapshot),
                snapshot.peers().settings().entrySet().stream()
                        .collect(toMap(
                                Map.Entry::getKey,
                                broker -> broker.getValue().isKnown()
                                        ? SettingsResponse.Outcome.READ
                                        : SettingsResponse.Outcome.DENIED)));
    }

    private static ClusterState stateOf(HealthSnapshot snapshot) {
        Optional<QuorumSample> sample = snapshot.observation().map(QuorumObservation::last);
        List<Node> brokers = snapshot.brokers().stream().map(BrokerStatus::node).toList();
        Set<Integer> unfenced = brokers.stream()
                .filter(broker -> !broker.isFenced() && !snapshot.quorum().isLost())
                .map(Node::id)
                .collect(toSet());
        Set<Integer> seenFetching = brokers.stream()
                .map(Node::id)
                .filter(id -> QuorumObservation.brokerProgress(snapshot.observation(), id)
                        .provesAlive())
                .collect(toSet());

        return new ClusterState(
                statusOf(snapshot),
                0,
                sample,
                brokers,
                snapshot.quorum().voters().stream()
                        .map(id -> new Node(id, "", -1))
                        .toList(),
                snapshot.brokers().stream().collect(toMap(BrokerStatus::id, BrokerStatus::response)),
                Set.of(),
                sample.map(QuorumSample::runningNodes).orElse(unfenced),
                seenFetching,
                List.of());
    }

    private static QuorumStatus statusOf(HealthSnapshot snapshot) {
        if (snapshot.quorum().isLost()) {
            return QuorumStatus.LOST;
        } else if (snapshot.quorum().isKnown()) {
            return QuorumStatus.ACTIVE;
        }
        boolean isUnchecked =
                snapshot.unanswered().stream().anyMatch(part -> part.subject().equals(Unchecked.QUORUM));
        return isUnchecked ? QuorumStatus.DENIED : QuorumStatus.UNSUPPORTED;
    }

    public StopEvidence evidence() {
        return health.toEvidence();
    }
}
