package bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the IDs from a finished run's topics. It shares no code with crash-test, so that it can confirm a verdict. */
record IndependentCount(String bootstrap) {
    private static final Pattern ID = Pattern.compile("\\d{10}");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A bad record has another value, or no key. */
    Set<String> validOrders() throws IOException {
        Set<String> ids = new HashSet<>();
        read("orders", order -> {
            if (("{\"id\":\"" + order.key() + "\"}").equals(order.value())) {
                ids.add(order.key());
            }
        });
        return ids;
    }

    Set<String> idsIn(String topic) throws IOException {
        Set<String> ids = new HashSet<>();
        read(topic, record -> ids.addAll(idsInText(String.valueOf(record.value()))));
        return ids;
    }

    static Set<String> idsIn(Path file) throws IOException {
        return idsInText(Files.readString(file, ISO_8859_1));
    }

    private static Set<String> idsInText(String text) {
        return ID.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    private void read(String topic, Consumer<ConsumerRecord<String, String>> visitor) throws IOException {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "isolation.level", "read_committed");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);

            Instant deadline = Instant.now().plus(TIMEOUT);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(100)).forEach(visitor);
                if (Instant.now().isAfter(deadline)) {
                    throw new IOException("Cannot read " + topic + " to its end.");
                }
            }
        } catch (KafkaException e) {
            throw new IOException("Cannot read " + topic + ": " + e.getMessage(), e);
        }
    }
}
