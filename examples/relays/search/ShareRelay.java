///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Relays as a member of a share group. Each poll acknowledges the previous batch, whose writes have all succeeded. */
class ShareRelay {
    public static void main(String... args) throws Exception {
        Map<String, Object> shared = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        Map<String, Object> reading = new HashMap<>(shared);
        reading.put("group.id", "relay");

        var consumer = new KafkaShareConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(shared, new StringSerializer(), new StringSerializer());
        consumer.subscribe(List.of("orders"));
        while (true) {
            List<Future<RecordMetadata>> writes = new ArrayList<>();
            for (var order : consumer.poll(Duration.ofMillis(100))) {
                writes.add(producer.send(new ProducerRecord<>("invoices", order.key(), order.value())));
            }
            for (Future<RecordMetadata> write : writes) {
                write.get();
            }
        }
    }
}
