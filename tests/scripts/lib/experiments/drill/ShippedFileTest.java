package scripts.lib.experiments.drill;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.drill.ShippedFile.Kind;
import scripts.lib.experiments.lab.LabRun;
import support.MarkedPassword;

class ShippedFileTest {
    private static final String OF_PRODUCTION = """
        bootstrap.servers=kafka.example:9093
        security.protocol=SASL_SSL
        sasl.mechanism=SCRAM-SHA-512
        sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
            username="orders" password="${file:/run/secrets/kafka:password}";
        sasl.login.connect.timeout.ms=5000
        ssl.truststore.location=/etc/orders/truststore.jks
        config.providers=file
        config.providers.file.class=com.example.MissingProvider
        client.id=orders
        key.serializer=io.confluent.kafka.serializers.KafkaAvroSerializer
        value.deserializer=io.confluent.kafka.serializers.KafkaAvroDeserializer
        interceptor.classes=com.example.Tracing
        metric.reporters=com.example.Reporter
        schema.registry.url=https://schemas.example
        basic.auth.user.info=orders:secret
        specific.avro.reader=true
        auto.register.schemas=false
        """;

    @TempDir
    Path directory;

    private ShippedFile read(Kind kind, String text) throws IOException {
        return read(kind, text.getBytes(UTF_8));
    }

    private ShippedFile read(Kind kind, byte[] bytes) throws IOException {
        return ShippedFileReader.read(kind, Files.write(directory.resolve("file.properties"), bytes));
    }

    @Test
    void aProducerGetsOnlyItsTuning() throws IOException {
        ShippedFile file = read(Kind.PRODUCER, OF_PRODUCTION + """
            partitioner.class=com.example.ByCustomer
            acks=1
            linger.ms=20
            compression.type=zstd
            request.timeout.ms=1500
            """);

        assertEquals(
                List.of("acks=1", "compression.type=zstd", "linger.ms=20", "request.timeout.ms=1500"), file.pairs());
        assertTrue(file.setAside().containsAll(List.of("bootstrap.servers", "key.serializer", "partitioner.class")));
    }

    @Test
    void aConsumerKeepsItsGroupSettingsButNotItsGroup() throws IOException {
        String assignor = "partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor";
        ShippedFile file = read(Kind.CONSUMER, OF_PRODUCTION + """
            group.id=orders
            group.instance.id=${HOSTNAME}
            auto.offset.reset=latest
            enable.auto.commit=true
            session.timeout.ms=12000
            """ + assignor);

        assertEquals(
                List.of("enable.auto.commit=true", "group.instance.id=lab", assignor, "session.timeout.ms=12000"),
                file.pairs());
    }

    @Test
    void theNodesKeepTheirOwnIdentityAddressesAndDisks() throws IOException {
        ShippedFile file = read(Kind.BROKER, """
            node.id=7
            process.roles=broker
            listeners=SASL_SSL://kafka.example:9093
            controller.quorum.voters=1@kafka.example:9094
            log.dirs=/var/lib/kafka
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            listener.name.sasl_ssl.plain.sasl.jaas.config=secret
            offsets.topic.replication.factor=5
            remote.log.storage.system.enable=true
            log.cleaner.dedupe.buffer.size=2000000000
            max.connections.per.ip=0
            min.insync.replicas=2
            broker.session.timeout.ms=4000
            controller.quorum.fetch.timeout.ms=1500
            """);

        assertEquals(
                List.of(
                        "broker.session.timeout.ms=4000",
                        "controller.quorum.fetch.timeout.ms=1500",
                        "min.insync.replicas=2",
                        "offsets.topic.replication.factor=5"),
                file.pairs());
    }

    @Test
    void theWayInWhichAFileWasSavedDoesNotMatter() throws IOException {
        String text = "# Für die Produktion\nrequest.timeout.ms = 1500 \nacks: all\n";
        List<byte[]> variants = List.of(
                ("\ufeff" + text).getBytes(UTF_8), text.replace("\n", "\r\n").getBytes(UTF_8), text.getBytes(UTF_16));

        for (byte[] bytes : variants) {
            assertEquals(
                    List.of("acks=all", "request.timeout.ms=1500"),
                    read(Kind.PRODUCER, bytes).pairs());
        }
    }

    /** Each of these files would otherwise test Kafka's defaults. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PRODUCER | spring.kafka.producer.properties.request.timeout.ms=1500 | Spring
        PRODUCER | reqeust.timeout.ms=1500                                  | Did you mean request.timeout.ms?
        PRODUCER | request.required.acks=1                                  | librdkafka (request.required.acks)
        CONSUMER | {"session.timeout.ms": 6000}                             | JSON
        CONSUMER | session.timeout.ms=${SESSION}                            | session.timeout.ms
        PRODUCER | kafka.request.timeout.ms=1500                            | without a prefix
        PRODUCER | acks=2                                                   | acks
        PRODUCER | transactional.id=orders-1                                | crash-test --scenario failover
        PRODUCER | message.timeout.ms=60000                                 | crash-test --scenario failover
        CONSUMER | sasl.mechanisms=PLAIN                                    | librdkafka
        CONSUMER | partition.assignment.strategy=cooperative-sticky         | librdkafka
        CONSUMER | partition.assignment.strategy=com.example.Own            | only Kafka's own classes
        CONSUMER | %prod.mp.messaging.incoming.orders.topic=orders          | Quarkus
        BROKER   | zookeeper.connect=localhost:2181                         | only KRaft
        BROKER   | log.dirs=C:\\users\\me                                    | in line 1, a backslash
        BROKER   | KAFKA_BROKER_SESSION_TIMEOUT_MS=3000                     | environment variables
        BROKER   | broker.session.timeout.ms=3s                             | broker.session.timeout.ms
        """)
    void aFileThatCannotBeHonoredIsRefused(Kind kind, String text, String cause) {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> read(kind, text));

        assertEquals(Cli.USAGE, exit.code);
        assertTrue(exit.getMessage().contains(cause), exit.getMessage());
    }

    @Test
    void everyRefusedLineIsReportedAtOnce() {
        String text = "lingr.ms=5\nreqeust.timeout.ms=1500\nretries=many\ntransactional.id=a\nacks=all\n";

        String message =
                assertThrows(Cli.Exit.class, () -> read(Kind.PRODUCER, text)).getMessage();

        for (String name : List.of("lingr.ms", "reqeust.timeout.ms", "retries", "transactional.id")) {
            assertTrue(message.contains(name), message);
        }
    }

    @Test
    void aLineThatWasPastedWithNoBreakSpacesIsRefused() {
        String text = "node.id=1\n\u00a0\u00a0broker.session.timeout.ms=2000\n";

        String message =
                assertThrows(Cli.Exit.class, () -> read(Kind.BROKER, text)).getMessage();

        assertTrue(message.contains("broker.session.timeout.ms has an invisible character"), message);
    }

    @Test
    void aPasswordOnItsOwnLineIsNotListedAsAName() throws IOException {
        ShippedFile file = read(
                Kind.PRODUCER, "ssl.key.password=\n" + MarkedPassword.VALUE + "\neyJhbGci.eyJzdWIi.c2ln\nacks=all\n");
        String description = String.join("\n", file.describe(LabRun.messages("en")));

        assertTrue(description.contains("ssl.key.password"), description);
        assertTrue(description.contains("line 2, line 3"), description);
        assertFalse(description.contains("eyJ"), description);
        MarkedPassword.assertAbsent(description, "The list");
    }

    @Test
    void theRecordedSettingsHaveNeitherSecretsNorDefaults() {
        Properties effective = new Properties();
        effective.putAll(Map.of("ssl.key.password", "secret", "acks", "all", "request.timeout.ms", "30000"));
        effective.put("linger.ms", "20");

        assertEquals(Map.of("linger.ms", "20"), ShippedFileReader.tuningIn(Kind.PRODUCER, effective));
    }

    @ParameterizedTest
    @EnumSource
    void theAdviceKnowsKafkasDefaults(GoverningSetting setting) {
        Properties properties = new Properties();
        properties.put(setting.key, String.valueOf(setting.defaultMs));
        assertEquals(Map.of(), ShippedFileReader.tuningIn(setting.owner, properties));

        properties.put(setting.key, "7777");
        assertEquals(Map.of(setting.key, "7777"), ShippedFileReader.tuningIn(setting.owner, properties));
    }
}
