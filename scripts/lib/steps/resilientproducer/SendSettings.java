package scripts.lib.steps.resilientproducer;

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

/** Where the numbered records go, how fast they are sent, and how failed sends are retried. */
public record SendSettings(String topic, Pace pace, Delivery delivery, Identity identity, Optional<Path> ledger) {

    /** The rate and the count are totals across the producers. */
    public record Pace(double recordsPerSecond, long count, Duration duration, int producers) {
        public static final Duration FOREVER = Duration.ofDays(36_500);
    }

    public record Delivery(Mode mode, String acks, Duration sendTimeout, Map<String, String> overrides) {
        /** Unless idempotence is set explicitly, Kafka enables it if the other settings allow it. */
        public EffectiveSettings resolve(Clients clients) {
            Properties properties = clients.propertiesWith(Map.of("acks", acks));
            if (mode == Mode.RESILIENT) {
                properties.remove("enable.idempotence");
            } else {
                properties.put("enable.idempotence", "false");
            }
            properties.putAll(overrides);

            // In a transaction, the commit would decide which records count as written.
            properties.remove("transactional.id");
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
