package scripts.lib.steps.killnode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.peers.BrokerSettings;
import scripts.lib.core.peers.Mismatch;
import scripts.lib.core.peers.Peers;
import scripts.lib.core.peers.PortKnocks;

/** Collects the evidence for {@link Peers}. The voters' addresses matter only if the active controller fails. */
final class PeerQuery {
    private final ClusterState state;
    private final QuorumSample quorum;
    private final PortKnocks knocks = new PortKnocks();
    private final Map<Integer, BrokerSettings> settings = new HashMap<>();

    /** The attempts start at once, so that a firewall's silence passes while the admin client connects. */
    PeerQuery(ClusterState state, List<Integer> failing) {
        this.state = state;
        quorum = state.activeQuorum()
                .filter(active -> failing.contains(active.leader()))
                .orElse(new QuorumSample(-1, 0, 0, List.of(), List.of(), List.of()));
        knocks.start(quorum.endpoints());
    }

    List<Mismatch> findMismatches(Admin admin, List<Integer> liveBrokers, int timeoutMs) throws InterruptedException {
        List<Node> brokers = state.brokers().stream()
                .filter(broker -> !broker.isFenced() && liveBrokers.contains(broker.id()))
                .toList();
        ClusterNodes.settings(admin, ConfigResource.Type.BROKER, ClusterNodes.ids(brokers), timeoutMs)
                .forEach((id, values) -> settings.put(id, new BrokerSettings(values, Set.of())));

        // Before version 3.9, only a broker's settings have the voters' addresses.
        List<Node> reported = quorum.endpoints().isEmpty()
                ? settings.values().stream()
                        .map(BrokerSettings::staticVoters)
                        .findFirst()
                        .orElse(List.of())
                : quorum.endpoints();
        Peers peers = new Peers(
                quorum.leader(), quorum.isDynamic(), quorum.voterIds(), quorum.caughtUp(), reported, settings);

        Map<Node, PortState> ports = new HashMap<>();
        if (quorum.leader() >= 0) {
            knocks.start(peers.addresses());
            peers.addresses().forEach(address -> ports.put(address, knocks.stateOf(address)));
        }
        return peers.findMismatches(Peers.withoutBrokers(ports, brokers));
    }

    /** If only some brokers have described their settings, the address of another leads elsewhere or rejects us. */
    boolean hasFailedToRespond(int broker) {
        return settings.containsKey(broker)
                && !settings.get(broker).isKnown()
                && settings.values().stream().anyMatch(BrokerSettings::isKnown);
    }
}
