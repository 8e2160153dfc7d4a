///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-streams:4.4.0
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Relays with Kafka Streams. It commits every second instead of every 30, which only shortens a test. */
class StreamsRelay {
    public static void main(String... args) {
        Properties settings = new Properties();
        settings.put("application.id", "relay");
        settings.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        settings.put("state.dir", System.getenv("KAFKA_STREAMS_STATE_DIR"));
        settings.put("commit.interval.ms", 1_000);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);

        StreamsBuilder topology = new StreamsBuilder();
        topology.<String, String>stream("orders").mapValues(order -> order.split("\"")[3]).to("invoices");

        KafkaStreams streams = new KafkaStreams(topology.build(), settings);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
