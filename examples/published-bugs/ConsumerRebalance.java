///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:${version:3.2.1}
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A plain consumer with automatic commits, which finishes its writes before each poll. In kafka-clients 3.2.1, it
 * repeats records in an orderly rebalance (KAFKA-14196).
 */
final class ConsumerRebalance {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static volatile boolean isStopping;

    private ConsumerRebalance() {}

    public static void main(String... args) throws Exception {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isStopping = true;
            closed.join();
        }));

        try {
            relay(System.getenv("KAFKA_BOOTSTRAP"));
        } finally {
            closed.complete(null);
        }
    }

    private static void relay(String bootstrap) throws Exception {
        Map<String, Object> consumerSettings = Map.of("bootstrap.servers", bootstrap, "group.id", "invoicer");
        Map<String, Object> producerSettings = Map.of("bootstrap.servers", bootstrap);
        var consumer = new KafkaConsumer<>(consumerSettings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"));

        try (var producer = new KafkaProducer<>(producerSettings, new StringSerializer(), new StringSerializer())) {
            while (!isStopping) {
                List<Future<RecordMetadata>> writes = new ArrayList<>();
                for (var order : consumer.poll(POLL_TIMEOUT)) {
                    writes.add(producer.send(new ProducerRecord<>("invoices", order.key(), order.value())));
                }
                for (Future<RecordMetadata> write : writes) {
                    write.get();
                }
            }
        }

        // Closing commits the offsets, so a failed write must skip it.
        consumer.close();
    }
}
