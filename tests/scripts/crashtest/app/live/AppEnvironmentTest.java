package scripts.crashtest.app.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

        Map<String, String> inherited = Map.of("MP_MESSAGING_INCOMING_PRICES_BOOTSTRAP_SERVERS", "real:9092", "A", "x");
        assertEquals(
                Map.of(
                        "MP_MESSAGING_OUTGOING_INVOICES_BOOTSTRAP_SERVERS", "proxy:1",
                        "MP_MESSAGING_INCOMING_NEW_ORDERS_BOOTSTRAP_SERVERS", "proxy:1",
                        "MP_MESSAGING_INCOMING_PRICES_BOOTSTRAP_SERVERS", "proxy:1"),
                addedVariables("java -jar target/quarkus-run.jar", inherited));
    }

    @Test
    void overridesEveryDeclaredAddressAndStateDirectory() throws Exception {
        Files.writeString(directory.resolve("application.yml"), """
            version: @project.version@
            shared: &own {schema.registry.url: "http://own.example"}
            mp.messaging: {outgoing: {invoices: {<<: *own, topic: invoices}}}
            ---
            spring.cloud.stream.kafka.streams.binder.configuration:
              "[state.dir]": own
            kafka:
              streams:
                default:
                  bootstrap.servers: [own:9092]
                new-orders.bootstrap.servers: own:9092
            """);

        assertEquals(
                Map.of(
                        "SHARED_SCHEMA_REGISTRY_URL", "http://registry.example",
                        "MP_MESSAGING_OUTGOING_INVOICES_SCHEMA_REGISTRY_URL", "http://registry.example",
                        "SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_CONFIGURATION_STATE_DIR", "state",
                        "KAFKA_STREAMS_DEFAULT_BOOTSTRAP_SERVERS", "proxy:1",
                        "kafka.streams.new-orders.bootstrap.servers", "proxy:1"),
                addedVariables("app", Map.of()));
    }

    @Test
    void aChannelOfAnInactiveProfileIsOverriddenOnlyInThatProfile() throws Exception {
        String setting = "mp.messaging.incoming.orders-in.bootstrap.servers=own:9092";
        String variable = "MP_MESSAGING_INCOMING_ORDERS_IN_BOOTSTRAP_SERVERS";
        Files.writeString(directory.resolve("application.properties"), "%dev." + setting + "\n#" + setting);
        Files.writeString(directory.resolve("application-test.properties"), setting);

        assertEquals(
                Set.of("_DEV_" + variable, "_TEST_" + variable),
                addedVariables("app", Map.of()).keySet());
        assertEquals(
                Set.of(variable, "_TEST_" + variable),
                addedVariables("mvn quarkus:dev", Map.of()).keySet());
    }

    @Test
    void aStreamThatOnlyAProfileDeclaresIsNotCreated() throws Exception {
        Files.writeString(directory.resolve("application.properties"), "kafka.streams.main.application.id=shop");
        Files.writeString(
                directory.resolve("application-prod.properties"),
                "kafka.streams.main.state.dir=own\nkafka.streams.audit.state.dir=own");

        assertEquals(
                Set.of("KAFKA_STREAMS_MAIN_STATE_DIR"),
                addedVariables("app", Map.of()).keySet());
    }

    @Test
    void micronautGetsItsStateDirectoryWithoutASecondStream() throws Exception {
        assertEquals("state", variables("app", Map.of()).get("KAFKA_STREAMS_STATE_DIR"));

        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(directory.resolve("shop-all.jar")))) {
            zip.putNextEntry(new ZipEntry("io/micronaut/runtime/Micronaut.class"));
        }
        Map<String, String> variables = variables("java -jar shop-all.jar", Map.of());

        assertFalse(variables.containsKey("KAFKA_STREAMS_STATE_DIR"));
        assertEquals("state", variables.get("KAFKA_STATE_DIR"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"password: hunter2: [", "password: *hunter2", "endless: &a {password: hunter2, again: *a}"})
    void anUnreadableFileIsReportedWithoutItsText(String text) throws Exception {
        Files.writeString(directory.resolve("application.yaml"), text);

        List<String> warnings = new AppConfiguration(directory, List.of("app"), Map.of()).warnings;

        assertEquals(1, warnings.size());
        assertTrue(
                warnings.get(0).contains("application.yaml") && !warnings.get(0).contains("hunter2"));
    }

    private Map<String, String> variables(String command, Map<String, String> inherited) {
        return variablesIn(directory, command, inherited);
    }

    private static Map<String, String> variablesIn(Path place, String command, Map<String, String> inherited) {
        return new AppEnvironment(new AppConfiguration(place, List.of(command), inherited))
                .variables("proxy:1", Optional.of("http://registry.example"), Path.of("state"), false);
    }

    /** Leaves out the variables that every application gets. */
    private Map<String, String> addedVariables(String command, Map<String, String> inherited) {
        Map<String, String> variables = variables(command, inherited);
        variables
                .keySet()
                .removeAll(
                        variablesIn(directory.resolve("empty"), "app", Map.of()).keySet());
        return variables;
    }
}
