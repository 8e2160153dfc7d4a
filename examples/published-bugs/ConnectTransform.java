///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:connect-runtime:${version:3.8.1}
//DEPS org.apache.kafka:connect-file:${version:3.8.1}
//DEPS org.apache.kafka:connect-api:${version:3.8.1}
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn
//FILES META-INF/services/org.apache.kafka.connect.transforms.Transformation=connect-transformation.txt

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.connect.cli.ConnectStandalone;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.transforms.Transformation;

/**
 * A file sink with a transformation that depends on another system, here an audit topic. Kafka Connect 3.8.1 skips a
 * record whose transformation throws a retriable exception, although errors.tolerance is none (KAFKA-18073).
 */
public class ConnectTransform implements Transformation<SinkRecord> {
    private KafkaProducer<String, String> audit;

    public static void main(String... args) throws IOException {
        Path sink = Path.of(System.getenv("STATE"), "sink.properties");
        String transform = "transforms=audit\ntransforms.audit.type=" + ConnectTransform.class.getName();
        Files.writeString(sink, Files.readString(Path.of("examples/frameworks/connect/sink.properties")) + transform);

        ConnectStandalone.main(new String[] {"examples/frameworks/connect/worker.properties", sink.toString()});
    }

    @Override
    public SinkRecord apply(SinkRecord order) {
        if (audit == null) {
            Map<String, Object> settings = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
            audit = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        }

        try {
            audit.send(new ProducerRecord<>("audit", String.valueOf(order.key()))).get();
            return order;
        } catch (ExecutionException | InterruptedException e) {
            throw new RetriableException(e);
        }
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef();
    }

    @Override
    public void configure(Map<String, ?> settings) {
        // The transformation has no settings.
    }

    @Override
    public void close() {
        if (audit != null) {
            audit.close();
        }
    }
}
