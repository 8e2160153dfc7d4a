package scripts.lib.core.peers;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.ClusterNodes;

/**
 * A broker's settings. There are none if the principal isn't allowed to read them.
 *
 * @param clusterWide the settings whose values are dynamic defaults for all brokers
 */
public record BrokerSettings(Map<String, String> values, Set<String> clusterWide) {
    public static final BrokerSettings UNKNOWN = new BrokerSettings(Map.of(), Set.of());

    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED_LISTENERS = "advertised.listeners";

    private static final Pattern LISTENER =
            Pattern.compile("(?<name>[^:]+)://\\[?(?<host>[^\\[\\]]*)]?:(?<port>\\d{1,5})");

    /** How a node connects to its peers. The mechanism matters only with SASL. */
    public record Need(String listener, String protocol, String mechanism) {}

    /** A broker may withhold the value of a setting, so one that has been set is then kept with an empty value. */
    static BrokerSettings of(List<DescribeConfigsResponseData.DescribeConfigsResult> results) {
        Map<String, String> values = new HashMap<>();
        Set<String> clusterWide = new HashSet<>();
        for (var result : results) {
            for (var setting : result.configs()) {
                boolean isDefault = setting.configSource() == DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG.id();
                if (setting.value() != null || !isDefault) {
                    values.put(setting.name(), Objects.toString(setting.value(), ""));
                }
                if (setting.configSource() == DescribeConfigsResponse.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id()) {
                    clusterWide.add(setting.name());
                }
            }
        }
        return new BrokerSettings(values, clusterWide);
    }

    public boolean isKnown() {
        return !get(LISTENERS).isEmpty();
    }

    public Need needForReplication() {
        String listener = firstOf("inter.broker.listener.name", "security.inter.broker.protocol");
        return need(listener, "sasl.mechanism.inter.broker.protocol");
    }

    Need needForControllers() {
        return need(entriesOf("controller.listener.names").get(0), "sasl.mechanism.controller.protocol");
    }

    private Need need(String listener, String mechanismSetting) {
        String name = listener.toUpperCase(Locale.ROOT);
        return new Need(name, protocolOf(name), get(mechanismSetting).toUpperCase(Locale.ROOT));
    }

    /** Names the part that this node provably doesn't offer, such as "the listener B". */
    Optional<String> lacks(Need need) {
        String listener = "the listener " + need.listener;
        String override = "listener.name." + need.listener.toLowerCase(Locale.ROOT) + ".sasl.enabled.mechanisms";
        List<String> mechanisms = entriesOf(values.containsKey(override) ? override : "sasl.enabled.mechanisms");
        boolean isMechanismKnown = !need.mechanism.isEmpty() && !mechanisms.contains("");

        if (!hasListener(need.listener)) {
            return Optional.of(listener).filter(unused -> isKnown());
        } else if (!protocolOf(need.listener).equals(need.protocol)) {
            return Optional.of(need.protocol + " on " + listener);
        } else if (need.protocol.startsWith("SASL") && isMechanismKnown && !mechanisms.contains(need.mechanism)) {
            return Optional.of("the mechanism " + need.mechanism + " on " + listener);
        }
        return Optional.empty();
    }

    /** The other brokers can use only an advertised listener. A controller needn't advertise its own. */
    boolean hasListener(String name) {
        boolean usesAll = get(ADVERTISED_LISTENERS).isEmpty()
                || entriesOf("controller.listener.names").contains(name);
        return entriesOf(usesAll ? LISTENERS : ADVERTISED_LISTENERS).stream()
                .anyMatch(entry -> entry.startsWith(name + ":"));
    }

    private String protocolOf(String listener) {
        return entriesOf("listener.security.protocol.map").stream()
                .map(entry -> entry.split("\\s*:\\s*", 2))
                .filter(pair -> pair.length == 2 && pair[0].equals(listener))
                .map(pair -> pair[1])
                .findFirst()
                .orElse("PLAINTEXT");
    }

    public List<Node> staticVoters() {
        return ClusterNodes.parseVoters(get("controller.quorum.voters"));
    }

    List<Node> bootstrapControllers() {
        String servers = get("controller.quorum.bootstrap.servers");
        return servers.isEmpty() ? staticVoters() : Endpoint.parse(servers);
    }

    /**
     * Returns the address that the other brokers are given for a listener, if the settings reveal it.
     *
     * @param broker the broker at the address that this client was given
     */
    public Optional<Node> advertisedAddress(Node broker, String name) {
        Optional<Node> address = find(broker.id(), firstOf(ADVERTISED_LISTENERS, LISTENERS), name);

        // Without a host, a broker advertises its machine's name, which only the client's own listener shows.
        return address.flatMap(found ->
                found.host().isEmpty() ? Optional.of(broker).filter(own -> own.port() == found.port()) : address);
    }

    /** Returns the address that a combined node would announce as the active controller, if it has set one. */
    Optional<Node> advertisedControllerAddress(int node) {
        return find(node, get(ADVERTISED_LISTENERS), needForControllers().listener)
                .filter(found -> !found.host().isEmpty());
    }

    private static Optional<Node> find(int node, String listeners, String name) {
        return Stream.of(listeners.split(","))
                .map(entry -> LISTENER.matcher(entry.strip()))
                .filter(listener -> listener.matches() && listener.group("name").equalsIgnoreCase(name))
                .map(listener -> new Node(node, listener.group("host"), Integer.parseInt(listener.group("port"))))
                .filter(address -> address.port() > 0)
                .findFirst();
    }

    private String firstOf(String preferred, String fallback) {
        return get(preferred).isEmpty() ? get(fallback) : get(preferred);
    }

    /** Kafka ignores the case of these names. A missing value gives one empty entry. */
    private List<String> entriesOf(String name) {
        return List.of(get(name).toUpperCase(Locale.ROOT).split("\\s*,\\s*", -1));
    }

    private String get(String name) {
        return values.getOrDefault(name, "").strip();
    }
}
