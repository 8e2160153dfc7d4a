package compatibility;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies "in" to "out", and commits the offset of the last record instead of the next offset. */
public final class LastOffsetApp {
    private LastOffsetApp() {}

    public static void main(String... args) throws Exception {
        String bootstrap = System.getenv("KAFKA_BOOTSTRAP");
        Map<String, Object> reading =
                Map.of("bootstrap.servers", bootstrap, "group.id", "relay", "enable.auto.commit", false);
        Map<String, Object> writing = Map.of("bootstrap.servers", bootstrap, "linger.ms", 0);

        try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
            consumer.subscribe(List.of("in"));
            while (true) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    producer.send(new ProducerRecord<>("out", record.key(), record.value()))
                            .get();
                    var partition = new TopicPartition(record.topic(), record.partition());
                    consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset())));
                }
            }
        }
    }
}
