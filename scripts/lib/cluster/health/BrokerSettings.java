package scripts.lib.cluster.health;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/** The few settings that a broker is asked for. There are none if the principal isn't allowed to read them. */
record BrokerSettings(Map<String, String> values) {
    static final BrokerSettings UNKNOWN = new BrokerSettings(Map.of());

    static final String FOLLOWER_THROTTLE = "follower.replication.throttled.rate";
    static final String LEADER_THROTTLE = "leader.replication.throttled.rate";

    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED_LISTENERS = "advertised.listeners";
    private static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";
    private static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";

    static final List<String> NAMES = List.of(
            "broker.id",
            LISTENERS,
            ADVERTISED_LISTENERS,
            INTER_BROKER_LISTENER,
            INTER_BROKER_PROTOCOL,
            FOLLOWER_THROTTLE,
            LEADER_THROTTLE);

    private static final Pattern LISTENER =
            Pattern.compile("(?<name>[^:]+)://\\[?(?<host>[^\\[\\]]*)]?:(?<port>\\d{1,5})");

    /** Some versions hide the value of a throttle, so a dynamic setting without a value is kept as an empty one. */
    static BrokerSettings of(List<DescribeConfigsResponseData.DescribeConfigsResult> results) {
        Map<String, String> values = new HashMap<>();
        for (var result : results) {
            for (var setting : result.configs()) {
                boolean isDefault = setting.configSource() == DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG.id();
                if (setting.value() != null || !isDefault) {
                    values.put(setting.name(), Objects.toString(setting.value(), ""));
                }
            }
        }
        return new BrokerSettings(values);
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
        for (String entry : firstOf(ADVERTISED_LISTENERS, LISTENERS).split(",", -1)) {
            Matcher listener = LISTENER.matcher(entry.strip());
            if (listener.matches() && listener.group("name").equalsIgnoreCase(name)) {
                // Without a host, a broker advertises its machine's name, which only the client's own listener shows.
                int port = Integer.parseInt(listener.group("port"));
                return listener.group("host").isEmpty()
                        ? Optional.of(broker).filter(own -> own.port() == port)
                        : Optional.of(new Node(broker.id(), listener.group("host"), port))
                                .filter(any -> port > 0);
            }
        }
        return Optional.empty();
    }

    private String firstOf(String preferred, String fallback) {
        String value = values.getOrDefault(preferred, "");
        return value.isBlank() ? values.getOrDefault(fallback, "").strip() : value.strip();
    }
}
