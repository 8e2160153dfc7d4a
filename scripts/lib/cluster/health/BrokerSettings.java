package scripts.lib.cluster.health;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/**
 * The few settings that a broker is asked for. There are none if the principal isn't allowed to read them.
 *
 * @param clusterWide the settings whose values are dynamic defaults for all brokers
 */
record BrokerSettings(Map<String, String> values, Set<String> clusterWide) {
    static final BrokerSettings UNKNOWN = new BrokerSettings(Map.of(), Set.of());

    static final String FOLLOWER_THROTTLE = "follower.replication.throttled.rate";
    static final String LEADER_THROTTLE = "leader.replication.throttled.rate";

    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED_LISTENERS = "advertised.listeners";
    private static final String CONTROLLER_LISTENERS = "controller.listener.names";
    private static final String STATIC_VOTERS = "controller.quorum.voters";
    private static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";
    private static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";

    static final List<String> NAMES = List.of(
            "broker.id",
            LISTENERS,
            ADVERTISED_LISTENERS,
            CONTROLLER_LISTENERS,
            STATIC_VOTERS,
            INTER_BROKER_LISTENER,
            INTER_BROKER_PROTOCOL,
            FOLLOWER_THROTTLE,
            LEADER_THROTTLE);

    private static final Pattern LISTENER =
            Pattern.compile("(?<name>[^:]+)://\\[?(?<host>[^\\[\\]]*)]?:(?<port>\\d{1,5})");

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

    boolean hasThrottle(String name) {
        return values.containsKey(name) && !values.get(name).equals(String.valueOf(Long.MAX_VALUE));
    }

    /**
     * Returns the address from which the other brokers fetch, if the settings reveal it.
     *
     * @param broker the broker at the address that this client was given
     */
    Optional<Node> interBrokerAddress(Node broker) {
        String name = firstOf(INTER_BROKER_LISTENER, INTER_BROKER_PROTOCOL);
        Optional<Node> address = find(broker.id(), firstOf(ADVERTISED_LISTENERS, LISTENERS), name);

        // Without a host, a broker advertises its machine's name, which only the client's own listener shows.
        return address.flatMap(found ->
                found.host().isEmpty() ? Optional.of(broker).filter(own -> own.port() == found.port()) : address);
    }

    /** Returns the address that a combined node would announce as the active controller, if it has set one. */
    Optional<Node> advertisedControllerAddress(int node) {
        // The voters of a static quorum use the addresses in their own settings instead.
        if (!values.getOrDefault(STATIC_VOTERS, "").isBlank()) {
            return Optional.empty();
        }

        String name =
                values.getOrDefault(CONTROLLER_LISTENERS, "").split(",", -1)[0].strip();
        return find(node, values.getOrDefault(ADVERTISED_LISTENERS, ""), name)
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
        String value = values.getOrDefault(preferred, "");
        return value.isBlank() ? values.getOrDefault(fallback, "").strip() : value.strip();
    }
}
