///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=error

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes an invoice for each order. With --bug, it commits the orders without waiting for the invoices. See
 * docs/guides/test-your-application.md.
 */
final class Invoicer {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    private Invoicer() {}

    public static void main(String... args) throws Exception {
        boolean hasBug = List.of(args).contains("--bug");
        String bootstrap = System.getenv("KAFKA_BOOTSTRAP");
        Map<String, Object> consumerSettings = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", "invoicer",
                "auto.offset.reset", "earliest",
                "enable.auto.commit", false);
        Map<String, Object> producerSettings = Map.of("bootstrap.servers", bootstrap);

        try (var consumer = new KafkaConsumer<>(consumerSettings, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer())) {
            consumer.subscribe(List.of("orders"));
            while (true) {
                List<Future<RecordMetadata>> writes = new ArrayList<>();
                for (var order : consumer.poll(POLL_TIMEOUT)) {
                    String invoice = "{\"order\":" + order.value() + "}";
                    writes.add(producer.send(new ProducerRecord<>("invoices", order.key(), invoice)));
                }

                if (!hasBug) {
                    for (Future<RecordMetadata> write : writes) {
                        write.get(); // A failed write ends the program before it commits.
                    }
                }
                if (!writes.isEmpty()) {
                    commit(consumer);
                }
            }
        }
    }

    private static void commit(KafkaConsumer<String, String> consumer) {
        try {
            consumer.commitSync();
        } catch (CommitFailedException | RebalanceInProgressException e) {
            // The partitions are being reassigned, and their next owner reads these orders again.
            System.err.println("The commit failed: " + e.getMessage());
        }
    }
}
