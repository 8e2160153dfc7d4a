package scripts.lib.steps.resilientproducer;

import static scripts.lib.core.util.ExitCodes.USAGE;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.StringSerializer;
import scripts.lib.core.cli.Output;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.kafka.Acks;
import scripts.lib.core.util.ExitCodes.Exit;

/** Where the numbered records go, how fast they are sent, and how failed sends are retried. */
public record SendSettings(String topic, Pace pace, Delivery delivery, Identity identity, Optional<Path> ledger) {

    /** The rate and the count are totals across the producers. */
    public record Pace(double recordsPerSecond, long count, Duration duration, int producers) {
        public static final Duration FOREVER = Duration.ofDays(36_500);
    }

    /** @param overrides the properties that the options set, which replace those in the user's file */
    public record Delivery(Mode mode, Duration sendTimeout, Map<String, String> overrides) {
        /** Unless idempotence is set explicitly, Kafka enables it if the other settings allow it. */
        public EffectiveSettings resolve(Clients clients) {
            Properties properties = clients.propertiesWith(Map.of());
            // Kafka would reject the file's idempotence beside an option that chooses weaker acks.
            if (mode == Mode.NAIVE
                    || !Acks.nameOf(overrides.getOrDefault("acks", "all")).equals("all")) {
                properties.put("enable.idempotence", "false");
            }
            properties.putAll(overrides);

            requireNoTransactions(properties);
            properties.put("key.serializer", StringSerializer.class.getName());
            properties.put("value.serializer", StringSerializer.class.getName());

            ProducerConfig parsed = new ProducerConfig(properties);
            long offerTimeoutMs = properties.containsKey("max.block.ms")
                    ? parsed.getLong("max.block.ms")
                    : parsed.getInt("delivery.timeout.ms");
            return new EffectiveSettings(
                    properties,
                    Acks.nameOf(parsed.getString("acks")),
                    parsed.getBoolean("enable.idempotence"),
                    offerTimeoutMs);
        }
    }

    /** In a transaction, the commit would decide which records count as written. */
    public static void requireNoTransactions(Properties properties) {
        if (properties.containsKey("transactional.id")) {
            throw new Exit(
                    USAGE, "This producer doesn't use transactions. Remove transactional.id from its properties.");
        }
    }

    public enum Mode {
        RESILIENT,
        NAIVE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The producer's settings, as Kafka's own parser reads them. The client, the ledger and the messages all use these.
     *
     * @param offerTimeoutMs how long a record may wait until the client accepts it
     */
    public record EffectiveSettings(Properties properties, String acks, boolean isIdempotent, long offerTimeoutMs) {}

    /** The first two parts of each record's key. */
    public record Identity(String runId, String producerId) {
        public static String newRunId() {
            return Output.timestamp(Instant.now()).replaceAll("[^0-9T]", "");
        }

        public static String newProducerId() {
            return "p" + Long.toHexString(ThreadLocalRandom.current().nextLong(0x100000, 0x1000000));
        }
    }
}
