///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.flink:flink-connector-kafka:${version:3.2.0-1.19}
//DEPS org.apache.flink:flink-connector-base:${flink:1.19.3}
//DEPS org.apache.flink:flink-clients:${flink:1.19.3}
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn

import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;

/**
 * An at-least-once Flink job. With flink-connector-kafka 3.2.0, it ignores a failed write (FLINK-35749). After a crash,
 * it resumes from the offsets that it committed at its last checkpoint.
 */
final class FlinkSink {
    private static final long CHECKPOINT_INTERVAL_MS = 1000;

    private FlinkSink() {}

    public static void main(String... args) throws Exception {
        String bootstrap = System.getenv("KAFKA_BOOTSTRAP");
        KafkaSource<String> orders = KafkaSource.<String>builder()
                .setBootstrapServers(bootstrap)
                .setTopics("orders")
                .setGroupId("invoicer")
                .setStartingOffsets(OffsetsInitializer.committedOffsets(OffsetResetStrategy.EARLIEST))
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        KafkaSink<String> invoices = KafkaSink.<String>builder()
                .setBootstrapServers(bootstrap)
                .setRecordSerializer(KafkaRecordSerializationSchema.<String>builder()
                        .setTopic("invoices")
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
                .build();

        // By default, Flink's local cluster accepts jobs from other machines.
        Configuration loopback = Configuration.fromMap(Map.of(
                "rest.bind-address", "127.0.0.1",
                "jobmanager.bind-host", "127.0.0.1",
                "taskmanager.bind-host", "127.0.0.1"));
        StreamExecutionEnvironment job = StreamExecutionEnvironment.getExecutionEnvironment(loopback);
        job.setParallelism(1).enableCheckpointing(CHECKPOINT_INTERVAL_MS);
        job.fromSource(orders, WatermarkStrategy.noWatermarks(), "orders").sinkTo(invoices);
        job.execute("invoicer");
    }
}
