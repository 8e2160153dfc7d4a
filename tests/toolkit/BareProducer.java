package toolkit;

import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends one record with each file of client properties. {@link ClientLibrariesTest} copies only this class file, so it
 * must not have nested classes or use any library except Kafka's client.
 */
public final class BareProducer {
    private BareProducer() {}

    /** The arguments are the topic and the files. Each record's value is the name of its file. */
    public static void main(String... args) {
        int exitCode = 0;
        for (int i = 1; i < args.length; i++) {
            try {
                send(args[0], Path.of(args[i]));
            } catch (Exception | LinkageError e) {
                System.err.println("Cannot send with " + args[i] + ":");
                e.printStackTrace();
                exitCode = 1;
            }
        }

        // Kafka's thread that refreshes the provider's keys would keep the JVM running.
        System.exit(exitCode);
    }

    private static void send(String topic, Path file) throws Exception {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        }

        try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, file.getFileName().toString()))
                    .get();
        }
    }
}
