package scripts.lib.steps.killnode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.peers.BrokerSettings;
import scripts.lib.core.peers.Mismatch;
import scripts.lib.core.peers.Peers;
import scripts.lib.core.peers.PortKnocks;
import scripts.lib.core.peers.SettingsResponse;
import scripts.lib.core.util.Daemons;

/** Reads the brokers' settings. The voters' addresses are tried only if the active controller is about to fail. */
final class BrokerEvidence {
    private final List<Node> brokers;
    private final QuorumSample quorum;
    private final PortKnocks knocks = new PortKnocks();
    private final Map<Integer, CompletableFuture<SettingsResponse>> responses = new TreeMap<>();

    /** The requests start at once, so that they run while the admin client connects. */
    BrokerEvidence(Clients clients, ClusterState state, List<Node> brokers, List<Integer> failing) {
        this.brokers = brokers;
        quorum = state.activeQuorum()
                .filter(sample -> failing.contains(sample.leader()))
                .orElse(new QuorumSample(-1, 0, 0, List.of(), List.of(), List.of()));
        knocks.start(quorum.endpoints());
        for (Node broker : brokers) {
            responses.put(broker.id(), CompletableFuture.supplyAsync(() -> ask(clients, broker), Daemons.NEW_THREAD));
        }
    }

    private static SettingsResponse ask(Clients clients, Node broker) {
        try (NodeClient client = new NodeClient(clients, broker)) {
            return SettingsResponse.ask(client, clients.timeoutMs());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    Peers peers() throws ExecutionException, InterruptedException {
        Map<Integer, BrokerSettings> settings = new TreeMap<>();
        for (var response : responses.entrySet()) {
            settings.put(response.getKey(), response.getValue().get().settings());
        }

        // Before version 3.9, only a broker's settings have the voters' addresses.
        List<Node> reported = quorum.endpoints().isEmpty()
                ? settings.values().stream()
                        .map(BrokerSettings::staticVoters)
                        .findFirst()
                        .orElse(List.of())
                : quorum.endpoints();
        return new Peers(quorum.leader(), quorum.isDynamic(), quorum.voterIds(), quorum.caughtUp(), reported, settings);
    }

    List<Mismatch> findMismatches(Peers peers) {
        Map<Node, PortState> ports = new HashMap<>();
        if (quorum.leader() >= 0) {
            knocks.start(peers.addresses());
            peers.addresses().forEach(address -> ports.put(address, knocks.stateOf(address)));
        }
        return peers.findMismatches(Peers.withoutBrokers(ports, brokers));
    }

    /** Call this after {@link #peers}, which waits for the responses. */
    Map<Integer, SettingsResponse.Outcome> outcomes() {
        Map<Integer, SettingsResponse.Outcome> outcomes = new TreeMap<>();
        responses.forEach((id, response) -> outcomes.put(id, response.join().outcome()));
        return outcomes;
    }
}
