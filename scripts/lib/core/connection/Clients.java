//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1
//DEPS org.bitbucket.b_c:jose4j:0.9.7
// This replaces Kafka's older API, which wouldn't find the logger.
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20

package scripts.lib.core.connection;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.util.ExitCodes.*;

import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.KafkaException;

/**
 * The settings of the Kafka clients for one cluster.
 *
 * @param clusterName how an error message refers to the cluster
 * @param isHomeDefault true if the user has named no cluster, and so means the one in their own home
 */
public record Clients(Properties properties, Duration timeout, String clusterName, boolean isHomeDefault) {
    public Clients(Properties properties, Duration timeout, String clusterName) {
        this(properties, timeout, clusterName, false);
    }

    public String addresses() {
        return properties.getProperty("bootstrap.servers");
    }

    public String protocol() {
        return properties.getProperty("security.protocol", "PLAINTEXT");
    }

    public int timeoutMs() {
        return (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
    }

    /** Returns a copy of the client properties with the overrides applied. */
    public Properties propertiesWith(Map<String, ?> overrides) {
        Properties copy = (Properties) properties.clone();
        overrides.forEach((name, value) -> copy.put(name, String.valueOf(value)));
        return copy;
    }

    public Clients with(Map<String, ?> overrides) {
        return new Clients(propertiesWith(overrides), timeout, clusterName, isHomeDefault);
    }

    public Clients withTimeout(Duration other) {
        return new Clients(properties, other, clusterName, isHomeDefault);
    }

    /** Calls a client's constructor, and reports rejected properties as a usage error. */
    public static <T> T create(Function<Properties, T> constructor, Properties config) {
        try {
            return constructor.apply(config);
        } catch (KafkaException | IllegalArgumentException | SecurityException e) {
            boolean usesSasl = config.getProperty("security.protocol", "").startsWith("SASL");
            if (usesSasl && !config.containsKey("sasl.jaas.config")) {
                throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
            }
            throw Failures.invalidProperties(e);
        }
    }
}
