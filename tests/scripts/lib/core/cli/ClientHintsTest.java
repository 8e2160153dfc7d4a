package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.*;
import scripts.CompareSettings;
import scripts.FindController;
import scripts.PerfTest;
import scripts.common.connection.ReachTest;
import support.TestCluster;

/** Proves that a property that clients would ignore is named, with the one that was probably meant. */
class ClientHintsTest {
    @ParameterizedTest
    @CsvSource({
        "linger, linger.ms",
        "LINGER_MS, linger.ms",
        "compresion.type, compression.type",
        "idempotence, enable.idempotence",
        "max.inflight.requests, max.in.flight.requests.per.connection",
        "ack, acks",
        "max.in.flight, max.in.flight.requests.per.connection",
        "acsk, acks",
        "batchSize, batch.size",
        "batch.size.bytes, batch.size",
        "compression, compression.type",
        "compression.codec, compression.type",
        "fetch.wait.max.ms, fetch.max.wait.ms",
        "sasl.mechanisms, sasl.mechanism",
        "sasl.username, sasl.jaas.config",
        "producer.acks, acks",
        "spring.kafka.consumer.properties.session.timeout.ms, session.timeout.ms",
        "ssl.ca.location, ssl.truststore.location"
    })
    void aMisspeltNameIsRecognised(String written, String meant) {
        assertEquals(Optional.of(meant), ClientHints.correct(written));
    }

    /** They are read by clients, or by what is plugged into them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "linger.ms",
                "group.id",
                "producer.value.serializer",
                "sasl.jaas.config",
                "config.providers.env.class",
                "schema.registry.url",
                "basic.auth.credentials.source",
                "specific.avro.reader",
                "schema.registry.ssl.truststore.location",
                "auto.register.schemas",
                "topic",
                "partitioner",
                "ssl.enabled",
                "password",
                "apicurio.registry.url"
            })
    void aNameThatMayBeRightIsNot(String written) {
        assertEquals(Optional.empty(), ClientHints.correct(written));
    }

    @Test
    void eachWayToGiveItIsRefused(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("client.properties"), "linger=50");
        String warning = "The Kafka client has no property linger. Did you mean linger.ms?"
                + " If a plug-in reads it, also set kraft-lab.unchecked=linger.\n";
        String perf = "--topic t --num-records 1 --throughput 1 --record-size 1 -b localhost:1";
        assertRefuses(warning, TestCluster.run(PerfTest::run, (perf + " --command-config " + file).split(" ")));
        assertRefuses(warning, TestCluster.run(PerfTest::run, (perf + " --command-property linger=50").split(" ")));
        String[] compared = "--topic t --record-size 9 --setting linger=50 --setting acks=1 -b localhost:1".split(" ");
        assertRefuses(warning, TestCluster.run(CompareSettings::run, compared));
    }

    @Test
    void aFileThatLibrdkafkaSharesIsAccepted() {
        Properties shared = new Properties();
        shared.putAll(Map.of("sasl.mechanism", "PLAIN", "sasl.mechanisms", "PLAIN", "sasl.username", "shop"));
        List<String> warnings = new ArrayList<>();

        ClientHints.checkSpelling(shared, warnings::add);

        assertEquals(
                List.of("The Kafka client has no property sasl.username. Did you mean sasl.jaas.config?"), warnings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        compression=ZLIB dataFormat=AVRO                    | true
        compression=NONE compression.type=lz4               | true
        compression=zstd                                    | false
        compression=GZIP                                    | false
        linger=5 clientId=a kraft-lab.unchecked=linger,clientId | true
        linger=5 clientId=a kraft-lab.unchecked=clientId    | false
        """)
    void acceptsThePropertiesOfAPlugIn(String pairs, boolean isAccepted) {
        Properties properties = new Properties();
        properties.putAll(ClientHints.parse(List.of(pairs.split(" "))));

        if (isAccepted) {
            ClientHints.checkSpelling(properties, warning -> fail(warning));
        } else {
            assertThrows(Cli.Exit.class, () -> ClientHints.checkSpelling(properties, warning -> {}));
        }
    }

    private static void assertRefuses(String warning, TestCluster.Run run) {
        assertEquals(Cli.USAGE, run.code(), run.toString());
        assertEquals(2, run.err().split(Pattern.quote(warning), -1).length, run.err());
    }

    @Test
    void aMissingLoginIsAnsweredWithTheWayThatWorks(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(
                folder.resolve("client.properties"), "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n");
        try (ReachTest.Planted port = new ReachTest.Planted(ReachTest.Kind.SASL)) {
            TestCluster.Run run =
                    TestCluster.run(FindController::run, "-b", port.address(), "--command-config", "" + file);
            assertEquals(2, run.code(), run.toString());
            assertTrue(
                    run.err().contains("SASL requires sasl.jaas.config. Add it to the --command-config file"),
                    run.err());
        }
    }
}
