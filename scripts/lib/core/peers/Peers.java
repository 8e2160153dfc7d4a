package scripts.lib.core.peers;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.kafka.PortState;

/**
 * Compares what each node needs with what its peers offer. Both health and kill-node use these rules.
 *
 * @param controller the active controller's ID, or a negative number if there is none
 * @param reported the voters at the controller ports that the quorum reports
 * @param settings the settings of the running brokers
 */
public record Peers(
        int controller,
        boolean isDynamic,
        Collection<Integer> voters,
        Collection<Integer> liveVoters,
        List<Node> reported,
        Map<Integer, BrokerSettings> settings) {

    /** Returns the addresses whose ports the rules need. */
    public List<Node> addresses() {
        Stream<Node> configured = settings.values().stream()
                .flatMap(own -> (isStatic(own) ? own.staticVoters() : own.bootstrapControllers()).stream());
        return Stream.concat(quorumAddresses().stream(), configured).distinct().toList();
    }

    /** The quorum learns a restarted voter's new address only after seconds, but an election uses it at once. */
    public List<Node> quorumAddresses() {
        Stream<Node> advertised = liveVoters.stream()
                .filter(voter -> voter != controller && !isStatic(settingsOf(voter)))
                .flatMap(voter -> settingsOf(voter).advertisedControllerAddress(voter).stream());
        return Stream.concat(advertised, reported.stream()).distinct().toList();
    }

    public BrokerSettings settingsOf(int node) {
        return settings.getOrDefault(node, BrokerSettings.UNKNOWN);
    }

    /**
     * Any running broker may become a leader. Unless a topic has its own min ISR, each leader applies its own default,
     * which even overrides a cluster-wide dynamic value. The result is 0 if no default is known.
     */
    public int highestMinIsr() {
        return settings.values().stream()
                .map(own -> own.values().getOrDefault("min.insync.replicas", ""))
                .filter(value -> value.matches("\\d{1,9}"))
                .mapToInt(Integer::parseInt)
                .reduce(0, Math::max);
    }

    private boolean isStatic(BrokerSettings own) {
        return !isDynamic && !own.staticVoters().isEmpty();
    }

    public VoterPorts portsOf(List<Node> addresses, Map<Node, PortState> ports) {
        Map<Node, PortState> selected = new LinkedHashMap<>();
        addresses.forEach(address -> selected.put(address, ports.getOrDefault(address, PortState.NO_ROUTE)));
        return new VoterPorts(controller, voters, selected);
    }

    /** A broker's listener accepts the connection, but not a request for a vote, so its port counts as closed. */
    public static Map<Node, PortState> withoutBrokers(Map<Node, PortState> ports, List<Node> brokers) {
        Map<Node, PortState> result = new LinkedHashMap<>(ports);
        result.replaceAll((address, port) -> brokers.stream()
                        .anyMatch(broker -> LabCluster.leadsTo(Endpoint.address(broker), Endpoint.address(address)))
                ? PortState.CLOSED
                : port);
        return result;
    }

    /** @param ports how the {@link #addresses} reacted to a connection. A missing one proves nothing. */
    public List<Mismatch> findMismatches(Map<Node, PortState> ports) {
        Set<Integer> nodes = new TreeSet<>(settings.keySet());
        nodes.addAll(liveVoters);

        List<Mismatch> found = new ArrayList<>();
        for (int node : nodes) {
            for (int peer : nodes) {
                if (peer != node) {
                    whyNotAsLeader(node, peer).ifPresent(why -> found.add(new Mismatch(node, peer, false, why)));
                }
                if (peer != node && peer != controller && controller >= 0 && liveVoters.contains(peer)) {
                    whyNotFound(node, peer, ports)
                            .or(() -> whyNotAsController(node, peer))
                            .ifPresent(why -> found.add(new Mismatch(node, peer, true, why)));
                }
            }
        }
        return found;
    }

    /** A broker always offers the listener that it uses, unless a hosted service reports made-up settings. */
    private Optional<String> whyNotAsLeader(int node, int peer) {
        BrokerSettings own = settingsOf(node);
        BrokerSettings.Need need = own.needForReplication();
        return own.hasListener(need.listener()) ? whyNotOffered(need, peer) : Optional.empty();
    }

    /**
     * A broker of a static quorum needs only the voters' addresses. The voters themselves exchange their listeners by
     * name, and since Kafka 4.1, one exits during an election if its name is missing.
     */
    private Optional<String> whyNotAsController(int node, int peer) {
        BrokerSettings own = settingsOf(node);
        BrokerSettings.Need need = own.needForControllers();
        boolean isComparable =
                !isStatic(own) || voters.contains(node) || settingsOf(peer).hasListener(need.listener());
        return isComparable && !need.listener().isEmpty() ? whyNotOffered(need, peer) : Optional.empty();
    }

    private Optional<String> whyNotOffered(BrokerSettings.Need need, int peer) {
        return settingsOf(peer).lacks(need).map(part -> "uses " + part + ", which node " + peer + " doesn't offer");
    }

    /** Each node of a static quorum has its own list of the voters. Otherwise, all use the quorum's list. */
    private Optional<String> whyNotFound(int node, int voter, Map<Node, PortState> ports) {
        List<Node> listed = isStatic(settingsOf(node)) ? settingsOf(node).staticVoters() : List.of();
        VoterPorts common = portsOf(quorumAddresses(), ports);
        VoterPorts own = listed.isEmpty() ? common : portsOf(listed, ports);
        if (!listed.isEmpty() && own.addressesOf(voter).isEmpty()) {
            return Optional.of("lacks voter " + voter + " in controller.quorum.voters");
        } else if (listed.isEmpty() && !voters.contains(node) && !knowsAnotherVoter(node, common, ports)) {
            return Optional.of("can find no voter but node " + controller + " in controller.quorum.bootstrap.servers");
        }

        return own.wrongAddressOf(voter)
                .or(() -> own.addressesOf(voter).stream()
                        .filter(address -> isFormer(address, own, common))
                        .findAny())
                .map(address -> "has the wrong address " + Endpoint.address(address) + " for voter " + voter);
    }

    /** Even behind a firewall, an address is wrong if it deviates although the node has the same one for the leader. */
    private boolean isFormer(Node address, VoterPorts own, VoterPorts common) {
        List<Node> current = common.addressesOf(address.id());
        List<Integer> reached = common.votersAt(address);
        boolean hasOtherPort = current.stream().noneMatch(known -> known.port() == address.port())
                && !settingsOf(address.id()).staticVoters().contains(address);
        boolean isGone = !own.accepts(address.id()) && (hasOtherPort || common.accepts(address.id()));
        return own.addressesOf(controller).equals(common.addressesOf(controller))
                && !current.isEmpty()
                && (reached.isEmpty() ? isGone : !reached.contains(address.id()));
    }

    /** A broker asks only its bootstrap servers for a new leader. An unknown one may be a load balancer. */
    private boolean knowsAnotherVoter(int node, VoterPorts common, Map<Node, PortState> ports) {
        List<Node> servers = settingsOf(node).bootstrapControllers();
        return servers.isEmpty()
                || servers.stream().anyMatch(server -> {
                    List<Integer> reached = common.votersAt(server);
                    return reached.isEmpty()
                            ? !common.accepts(controller) || mayLeadElsewhere(server, ports.get(server), common)
                            : reached.stream().anyMatch(voter -> voter != controller && liveVoters.contains(voter));
                });
    }

    private boolean mayLeadElsewhere(Node server, PortState port, VoterPorts common) {
        boolean isLeadersAlias = port == PortState.OPEN
                && common.addressesOf(controller).stream()
                        .anyMatch(leader -> leader.port() == server.port()
                                && LoopbackNames.resolve(leader.host()).equals(LoopbackNames.resolve(server.host())));
        return port != PortState.CLOSED && !isLeadersAlias;
    }
}
