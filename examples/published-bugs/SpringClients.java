import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;

/** The client factories of the Spring examples. Spring Boot would create them, but it also fixes the versions. */
final class SpringClients {
    private static final String BOOTSTRAP = System.getenv("KAFKA_BOOTSTRAP");

    private SpringClients() {}

    static DefaultKafkaConsumerFactory<String, String> consumers() {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", BOOTSTRAP,
                "group.id", "invoicer",
                "auto.offset.reset", "earliest",
                "isolation.level", "read_committed");
        return new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    static DefaultKafkaProducerFactory<String, String> producers() {
        Map<String, Object> settings = Map.of("bootstrap.servers", BOOTSTRAP, "linger.ms", 100);
        return new DefaultKafkaProducerFactory<>(settings, new StringSerializer(), new StringSerializer());
    }
}
