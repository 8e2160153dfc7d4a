package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.Optional;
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
        "sasl.mechanisms, sasl.mechanism",
        "sasl.username, sasl.jaas.config",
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
                "sasl.jaas.config",
                "config.providers.env.class",
                "schema.registry.url",
                "basic.auth.credentials.source",
                "specific.avro.reader",
                "apicurio.registry.url"
            })
    void aNameThatMayBeRightIsNot(String written) {
        assertEquals(Optional.empty(), ClientHints.correct(written));
    }

    @Test
    void eachWayToGiveItWarnsOnce(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("client.properties"), "linger=50");
        String warning = "The Kafka client has no property linger. Did you mean linger.ms?\n";
        String perf = "--topic t --num-records 1 --throughput 1 --record-size 1 -b localhost:1";
        assertWarns(warning, TestCluster.run(PerfTest::run, (perf + " --command-config " + file).split(" ")));
        assertWarns(warning, TestCluster.run(PerfTest::run, (perf + " --command-property linger=50").split(" ")));
        String[] compared = "--topic t --record-size 9 --setting linger=50 --setting acks=1 -b localhost:1".split(" ");
        assertWarns(warning, TestCluster.run(CompareSettings::run, compared));
    }

    private static void assertWarns(String warning, TestCluster.Run run) {
        assertEquals(10, run.code(), run.toString());
        assertEquals(2, run.err().split(Pattern.quote(warning), -1).length, run.err());
    }

    @Test
    void aMissingLoginIsAnsweredWithTheWayThatWorks(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(
                folder.resolve("client.properties"),
                "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=a\nsasl.password=b\n");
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
