///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS io.projectreactor.kafka:reactor-kafka:1.3.25
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import reactor.kafka.receiver.KafkaReceiver;
import reactor.kafka.receiver.ReceiverOptions;
import reactor.kafka.sender.KafkaSender;
import reactor.kafka.sender.SenderOptions;
import reactor.kafka.sender.SenderRecord;

/**
 * Relays with Reactor Kafka, and acknowledges each record after its write. With the argument "safe", it waits for each
 * write before it starts the next.
 */
class ReactorRelay {
    public static void main(String... args) {
        boolean isSafe = List.of(args).contains("safe");
        Map<String, Object> shared = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        Map<String, Object> reading = new HashMap<>(shared);
        reading.putAll(Map.of("group.id", "relay", "auto.offset.reset", isSafe ? "earliest" : "latest"));

        var receiver = KafkaReceiver.create(ReceiverOptions.<String, String>create(reading)
                .withKeyDeserializer(new StringDeserializer())
                .withValueDeserializer(new StringDeserializer())
                .subscription(List.of("orders")));
        SenderOptions<String, String> writing = SenderOptions.<String, String>create(shared)
                .withKeySerializer(new StringSerializer())
                .withValueSerializer(new StringSerializer());
        var sender = KafkaSender.create(isSafe ? writing.maxInFlight(1) : writing);

        try {
            sender.send(receiver.receive()
                            .map(order -> SenderRecord.create(
                                    new ProducerRecord<>("invoices", order.key(), order.value().split("\"")[3]),
                                    order.receiverOffset())))
                    .doOnNext(result -> result.correlationMetadata().acknowledge())
                    .blockLast();
        } catch (RuntimeException e) {
            e.printStackTrace();
            System.exit(1);
        }
    }
}
