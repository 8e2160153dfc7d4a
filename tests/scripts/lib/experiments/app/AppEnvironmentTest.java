package scripts.lib.experiments.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppEnvironmentTest {
    @TempDir
    Path directory;

    @Test
    void aSecondClusterKeepsOnlyTheProducers() {
        AppEnvironment environment = new AppEnvironment(new AppCommand(List.of("app")));

        Map<String, String> usual = environment.variables("proxy:1", Optional.empty(), directory, false);
        assertEquals("proxy:1", usual.get("SPRING_KAFKA_CONSUMER_BOOTSTRAP_SERVERS"));
        assertEquals("proxy:1", usual.get("SPRING_KAFKA_PRODUCER_BOOTSTRAP_SERVERS"));

        Map<String, String> withSink = environment.variables("proxy:1", Optional.empty(), directory, true);
        assertEquals("proxy:1", withSink.get("SPRING_KAFKA_CONSUMER_BOOTSTRAP_SERVERS"));
        assertFalse(withSink.containsKey("SPRING_KAFKA_PRODUCER_BOOTSTRAP_SERVERS"));
    }

    @Test
    void findsQuarkusChannelsInFilesJarsAndVariables() throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("config")).resolve("application.yaml"), """
            mp:
              messaging:
                outgoing:
                  invoices:
                    bootstrap:
                      servers: real:9092
                  audit:
                    topic: audit
            """);
        Path jar = Files.createDirectories(directory.resolve("target/app")).resolve("shop.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry("application.properties"));
            zip.write("%prod.mp.messaging.incoming.new-orders.bootstrap.servers=real:9092".getBytes(UTF_8));
        }

        assertEquals(
                Set.of(
                        "MP_MESSAGING_OUTGOING_INVOICES_BOOTSTRAP_SERVERS",
                        "MP_MESSAGING_INCOMING_NEW_ORDERS_BOOTSTRAP_SERVERS",
                        "MP_MESSAGING_INCOMING_PRICES_BOOTSTRAP_SERVERS"),
                QuarkusChannels.bootstrapVariables(
                        directory,
                        List.of("java -jar target/quarkus-run.jar"),
                        Map.of("MP_MESSAGING_INCOMING_PRICES_BOOTSTRAP_SERVERS", "real:9092", "OTHER", "x")));
    }
}
