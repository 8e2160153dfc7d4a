//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS org.slf4j:slf4j-simple:1.7.36

package scripts.lib.core.cli;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.cli.ExitCodes.*;

import java.time.*;
import java.util.*;
import java.util.function.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.KafkaException;

/**
 * Creates the Kafka clients for one cluster.
 *
 * @param clusterName how an error message refers to the cluster
 */
public record Clients(Properties properties, Duration timeout, String clusterName) {
    private static final int PROBE_TIMEOUT_MS = 1_500;

    public String addresses() {
        return properties.getProperty("bootstrap.servers");
    }

    public String protocol() {
        return properties.getProperty("security.protocol", "PLAINTEXT");
    }

    /** Returns a copy of the client properties with the overrides applied. */
    public Properties propertiesWith(Map<String, ?> overrides) {
        Properties copy = (Properties) properties.clone();
        overrides.forEach((name, value) -> copy.put(name, String.valueOf(value)));
        return copy;
    }

    /** Prefers the addresses that respond, because a client keeps waiting for a paused broker. */
    public Admin admin(Map<String, ?> overrides) {
        Properties config = propertiesWith(overrides);
        config.put("bootstrap.servers", usableAddresses(Endpoint.SILENT));

        // The client rejects a request timeout that exceeds the timeout of the whole call.
        int requestTimeoutMs = new AdminClientConfig(config).getInt("request.timeout.ms");
        config.put("request.timeout.ms", String.valueOf(Math.min(requestTimeoutMs, timeout.toMillis())));
        config.putIfAbsent("default.api.timeout.ms", String.valueOf(timeout.toMillis()));
        return create(Admin::create, config);
    }

    /** Connects without a probe. The property is bootstrap.servers, or bootstrap.controllers (KIP-919). */
    public Admin adminAt(String property, String addresses, int timeoutMs) {
        var config = propertiesWith(Map.of("request.timeout.ms", timeoutMs, "default.api.timeout.ms", timeoutMs));
        config.remove("bootstrap.servers");
        config.put(property, addresses);
        return create(Admin::create, config);
    }

    /** Returns the usable bootstrap addresses, or else those in a tolerated state. Fails if there are neither. */
    public String usableAddresses(Endpoint.State... tolerated) {
        var found = Endpoint.probeAll(Endpoint.parse(addresses()), PROBE_TIMEOUT_MS, protocol());
        if (found.containsKey(Endpoint.USABLE)) {
            return found.get(Endpoint.USABLE);
        }
        for (Endpoint.State state : tolerated) {
            if (found.containsKey(state)) {
                return found.get(state);
            }
        }

        var problems = found.keySet().stream().map(Endpoint.State::problem).sorted();
        throw Failures.unreachable(clusterName, problems.collect(joining(". At another address, ")));
    }

    /** Calls a client's constructor, and reports rejected properties as a usage error. */
    public static <T> T create(Function<Properties, T> constructor, Properties config) {
        try {
            return constructor.apply(config);
        } catch (KafkaException e) {
            boolean usesSasl = config.getProperty("security.protocol", "").startsWith("SASL");
            if (usesSasl && !config.containsKey("sasl.jaas.config")) {
                throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
            }
            throw Failures.invalidProperties(e);
        }
    }
}
