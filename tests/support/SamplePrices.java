package support;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The second input of {@link SampleApp}. It commits "prices" in its own group, so a crash loses the unused ones. */
final class SamplePrices {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final KafkaConsumer<String, String> consumer;
    private final Set<String> keys = new HashSet<>();

    SamplePrices(Map<String, Object> shared) {
        Map<String, Object> settings = new HashMap<>(shared);
        settings.putAll(Map.of("group.id", "prices", "enable.auto.commit", false, "auto.offset.reset", "earliest"));
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("prices"));
    }

    void poll() {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(10));
        records.forEach(record -> keys.add(record.key()));
        if (!records.isEmpty()) {
            consumer.commitSync();
        }
    }

    /** Returns false if the price doesn't arrive. */
    boolean awaitPrice(String key) {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!keys.contains(key) && System.nanoTime() - deadlineNanos < 0) {
            poll();
        }
        return keys.contains(key);
    }
}
