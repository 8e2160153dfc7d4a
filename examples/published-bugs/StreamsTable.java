///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-streams:${version:2.7.0}
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;

/** Forwards the updates of a table. Kafka Streams 2.7.0 drops updates that it replays after an error (KAFKA-12508). */
final class StreamsTable {
    private StreamsTable() {}

    public static void main(String... args) {
        Properties settings = new Properties();
        settings.put("application.id", "invoicer");
        settings.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        settings.put("state.dir", System.getenv("KAFKA_STREAMS_STATE_DIR"));
        settings.put("commit.interval.ms", 1000);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);

        StreamsBuilder topology = new StreamsBuilder();
        topology.table("orders", Materialized.as("latest-orders")).toStream().to("invoices");

        KafkaStreams streams = new KafkaStreams(topology.build(), settings);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
