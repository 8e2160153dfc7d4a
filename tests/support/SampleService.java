package support;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * An HTTP service for the tests of crash-test. It appends the ID in the path to the file "rows", and then writes the
 * body to "out". Its arguments are its state directory, its port, and the traits that select its behavior.
 */
public final class SampleService {
    private final Path rows;
    private final List<String> traits;
    private final KafkaProducer<String, byte[]> producer = new KafkaProducer<>(
            Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"), "linger.ms", 0),
            new StringSerializer(),
            new ByteArraySerializer());

    private SampleService(Path state, List<String> traits) {
        rows = state.resolve("rows");
        this.traits = traits;
    }

    public static void main(String... args) throws IOException {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        System.setProperty("sun.net.httpserver.nodelay", "true");
        SampleService service = new SampleService(Path.of(args[0]), List.of(args));
        service.producer.partitionsFor("out");

        // In a container, requests don't come through the loopback interface.
        String host = service.traits.contains("in-container") ? "0.0.0.0" : "127.0.0.1";
        HttpServer server = HttpServer.create(new InetSocketAddress(host, Integer.parseInt(args[1])), 0);
        server.createContext("/", service::handle);
        server.start();
    }

    private void handle(HttpExchange request) throws IOException {
        try (request) {
            String id = request.getRequestURI().getPath().substring(1);
            Files.writeString(rows, id + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);

            Future<RecordMetadata> write = producer.send(
                    new ProducerRecord<>("out", id, request.getRequestBody().readAllBytes()));
            if (!traits.contains("responds-first")) {
                write.get();
            }
            request.sendResponseHeaders(204, -1);
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException(e);
        }
    }
}
