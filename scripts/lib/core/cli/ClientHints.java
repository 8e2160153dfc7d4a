package scripts.lib.core.cli;

import static scripts.lib.core.util.ExitCodes.*;

import java.time.*;
import java.util.*;
import java.util.Arrays;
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
            "ssl.ca.location", "ssl.truststore.location",
            "compression.codec", "compression.type",
            "max.in.flight", "max.in.flight.requests.per.connection",
            "queue.buffering.max.ms", "linger.ms",
            "request.required.acks", "acks");

    /** A name with more mistakes than this, such as schema.registry.url, probably belongs to a plug-in. */
    private static final int MAX_TYPOS = 3;

    private static final int LETTERS_PER_TYPO = 5;

    /** These names are close to Kafka's, but belong to librdkafka or to applications that share the file. */
    private static final String OTHER_PROGRAMS_NAMES = "partitioner|ssl\\.enabled|bootstrap\\.servers\\..+";

    /** Connect, Streams and Spring remove such a prefix, but the client doesn't. No command uses a serializer. */
    private static final String FRAMEWORK_PREFIX = "^(.+\\.)?(producer|consumer)\\.(properties\\.)?(?!.*serializer$)";

    /** Only the value tells this property of AWS Glue's serializer from a slip such as compression=zstd. */
    private static final String PLUG_IN_SETTINGS = "(?i)compression=(zlib|none)\\s*";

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

    /**
     * A client silently ignores a property that it doesn't know, which could change a result unnoticed. That is
     * harmless if the right one has the same value, or if the file has the settings of both Java and librdkafka.
     */
    public static void checkSpelling(Properties properties, Consumer<String> warnings) {
        Set<String> names = new TreeSet<>(properties.stringPropertyNames());
        names.removeAll(ClientFile.uncheckedNames(properties));
        names.removeIf(name -> (name + "=" + properties.get(name)).matches(PLUG_IN_SETTINGS));

        for (String name : names) {
            String meant = correct(name).orElse(name);
            if (!properties.get(name).equals(properties.get(meant))) {
                String message = "The Kafka client has no property " + name + ". Did you mean " + meant + "?";
                boolean isCovered = properties.containsKey(meant) || meant.matches("(ssl|sasl)\\..*");
                if (!(LIBRDKAFKA_NAMES.containsKey(name) && isCovered)) {
                    throw new Exit(
                            USAGE,
                            message + " If a plug-in reads it, also set " + ClientFile.UNCHECKED + "=" + name + ".");
                }
                warnings.accept(message);
            }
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
        if (ProducerConfig.configNames().contains(name) || name.matches(OTHER_PROGRAMS_NAMES)) {
            return Optional.empty();
        }

        Set<String> known = new TreeSet<>(ProducerConfig.configNames());
        known.addAll(ConsumerConfig.configNames());
        known.addAll(AdminClientConfig.configNames());
        String written = ClientFile.letters(name);
        return Optional.ofNullable(LIBRDKAFKA_NAMES.get(name))
                .or(() -> Optional.of(name.replaceFirst(FRAMEWORK_PREFIX, ""))
                        .filter(rest -> !rest.equals(name) && known.contains(rest)))
                .or(() -> known.stream()
                        .filter(other -> !known.contains(name) && isNearMiss(written, ClientFile.letters(other)))
                        .min(Comparator.comparing(other -> typos(written, ClientFile.letters(other)))));
    }

    /** Also recognizes a missing ending or "enable", an extra unit, and letters or words in the wrong order. */
    private static boolean isNearMiss(String written, String known) {
        return typos(written, known) <= Math.min(MAX_TYPOS, Math.max(1, known.length() / LETTERS_PER_TYPO))
                || known.startsWith(written) && 2 * written.length() > known.length()
                || written.matches(known.replaceFirst("^enable", "") + "(ms|bytes|kb|mb)?")
                || Arrays.equals(
                        written.chars().sorted().toArray(),
                        known.chars().sorted().toArray());
    }

    /** Returns the number of letters that must be added, removed or replaced. */
    private static int typos(String written, String known) {
        int[] row = IntStream.rangeClosed(0, known.length()).toArray();
        for (char letter : written.toCharArray()) {
            int[] above = row.clone();
            row[0]++;
            for (int i = 1; i < row.length; i++) {
                int replaced = above[i - 1] + (letter == known.charAt(i - 1) ? 0 : 1);
                row[i] = Math.min(replaced, Math.min(above[i], row[i - 1]) + 1);
            }
        }
        return row[known.length()];
    }
}
