package scripts.lib.core.cli;

import static scripts.lib.core.util.ExitCodes.*;

import java.time.*;
import java.util.*;
import java.util.function.*;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/** Parses client properties, and points out what a client keeps to itself. */
public final class ClientHints {
    /** Clients in other languages use librdkafka, which has its own names. */
    private static final Map<String, String> LIBRDKAFKA_NAMES = Map.of(
            "sasl.username", "sasl.jaas.config",
            "sasl.password", "sasl.jaas.config",
            "ssl.ca.location", "ssl.truststore.location");

    /** A less similar name, such as schema.registry.url, probably belongs to a plug-in. */
    private static final double MIN_SIMILARITY = 0.65;

    /** Parses NAME=VALUE pairs. A value may contain further equals signs. */
    public static Map<String, String> parse(List<String> pairs) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new Exit(
                        USAGE, "The property '" + InputParser.optionName(pair) + "' must have the form NAME=VALUE.");
            }
            properties.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return properties;
    }

    /** A client silently ignores a property that it doesn't know. */
    public static void checkSpelling(Properties properties, Consumer<String> warnings) {
        for (String name : properties.stringPropertyNames()) {
            String unknown = "The Kafka client has no property " + name + ".";
            correct(name).ifPresent(correction -> warnings.accept(unknown + " Did you mean " + correction + "?"));
        }
    }

    /** A producer remembers the brokers' throttling for about a minute. */
    public static Optional<String> findThrottling(Map<MetricName, ? extends Metric> metrics) {
        return metrics.entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("produce-throttle-time-max"))
                .map(metric -> ((Number) metric.getValue().metricValue()).longValue())
                .filter(delayMs -> delayMs > 0)
                .max(Comparator.naturalOrder())
                .map(delayMs -> "A quota limits this client. The brokers throttled it for up to " + delayMs + " ms.");
    }

    /**
     * A producer that never gets its ID from the controller never expires a record, so its caller has to give up.
     */
    public static Duration maxDeliveryTime(Properties properties) {
        Map<Object, Object> settings = new HashMap<>(ProducerConfig.configDef().defaultValues());
        settings.putAll(properties);
        return Duration.ofMillis(Stream.of("delivery.timeout.ms", "request.timeout.ms", "linger.ms")
                .mapToLong(name -> Long.parseLong(settings.get(name).toString().strip()))
                .sum());
    }

    static Optional<String> correct(String name) {
        // Most names belong to the producer, and the other clients' names take time to load.
        if (ProducerConfig.configNames().contains(name)) {
            return Optional.empty();
        }

        Set<String> known = new TreeSet<>(ProducerConfig.configNames());
        known.addAll(ConsumerConfig.configNames());
        known.addAll(AdminClientConfig.configNames());
        String closest = Collections.max(known, Comparator.comparing(other -> similarity(name, other)));
        boolean isTypo = !known.contains(name) && similarity(name, closest) > MIN_SIMILARITY;
        return Optional.ofNullable(LIBRDKAFKA_NAMES.getOrDefault(name, isTypo ? closest : null));
    }

    /** Returns the share of the name's letter pairs that occur in the other name. A shorter name wins a tie. */
    private static double similarity(String name, String other) {
        String written = name.toLowerCase(Locale.ROOT).replace('_', '.');
        long shared = IntStream.range(1, written.length())
                .filter(i -> other.contains(written.substring(i - 1, i + 1)))
                .count();
        return shared / (written.length() - 1.0) - other.length() / 10_000.0;
    }
}
