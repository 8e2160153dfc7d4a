///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS io.vertx:vertx-kafka-client:5.2.5
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.kafka.client.consumer.KafkaConsumer;
import io.vertx.kafka.client.consumer.KafkaConsumerRecord;
import io.vertx.kafka.client.producer.KafkaProducer;
import io.vertx.kafka.client.producer.KafkaProducerRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Relays with the Vert.x client. With the argument "safe", it polls, and commits each batch after its writes. */
class VertxRelay {
    private final KafkaConsumer<String, String> consumer;
    private final KafkaProducer<String, String> producer;

    private VertxRelay(boolean isSafe) {
        Map<String, String> shared = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        Map<String, String> reading = new HashMap<>(shared);
        reading.put("group.id", "relay");
        if (isSafe) {
            reading.putAll(Map.of("enable.auto.commit", "false", "auto.offset.reset", "earliest"));
        }

        Vertx vertx = Vertx.vertx();
        consumer = KafkaConsumer.create(vertx, reading, String.class, String.class);
        producer = KafkaProducer.create(vertx, shared, String.class, String.class);
    }

    public static void main(String... args) {
        boolean isSafe = List.of(args).contains("safe");
        VertxRelay relay = new VertxRelay(isSafe);
        if (isSafe) {
            relay.consumer.subscribe("orders").onSuccess(subscribed -> relay.poll());
        } else {
            relay.consumer.handler(relay::write).subscribe("orders");
        }
    }

    private Future<Void> write(KafkaConsumerRecord<String, String> order) {
        return producer.write(KafkaProducerRecord.create("invoices", order.key(), order.value().split("\"")[3]));
    }

    private void poll() {
        consumer.poll(Duration.ofMillis(100))
                .compose(orders -> orders.isEmpty()
                        ? Future.<Void>succeededFuture()
                        : Future.all(IntStream.range(0, orders.size())
                                        .mapToObj(index -> write(orders.recordAt(index)))
                                        .toList())
                                .compose(written -> consumer.commit()))
                .onSuccess(committed -> poll())
                .onFailure(error -> {
                    error.printStackTrace();
                    System.exit(1);
                });
    }
}
