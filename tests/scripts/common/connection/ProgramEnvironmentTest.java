package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Witness;
import support.PlantedBrokers;
import support.Repository;
import support.TestCluster;

/** KAFKA_COMMAND_CONFIG must not lead the user's programs to a cluster that the run ignores. */
@Tag("processes")
class ProgramEnvironmentTest {
    @TempDir
    Path directory;

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        bootstrap.servers=localhost:1            | -b TESTED                                | false
        bootstrap.servers=localhost:1            | --command-config OTHER_FILE              | false
        metadata.broker.list=localhost:1         | --command-config OTHER_FILE              | false
        client.id=no-address                     | --command-config OTHER_FILE              | true
        security.protocol=plaintext              | --command-config OTHER_FILE              | true
        producer.bootstrap.servers=localhost:1   | --command-config OTHER_FILE              | false
        producer.security.protocol=SSL           | --command-config OTHER_FILE              | false
        security.protocol=SSL                    | --command-config OTHER_FILE              | false
        ssl.key.password=for-another-cluster     | --command-config OTHER_FILE              | false
        ssl.key.password=for-the-tested-cluster  | -b TESTED                                | true
        client.id=no-address                     | -b TESTED                                | true
        bootstrap.servers=TESTED                 | --timeout 1m                             | true
        bootstrap.servers=TESTED                 | --command-config OTHER_FILE              | true
        bootstrap.servers=TESTED,127.0.0.2:1     | -b TESTED                                | true
        """)
    void theWitnessWithholdsOnlyAFileForAnotherCluster(String content, String options, boolean isPassedOn)
            throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            Path file = Files.writeString(directory.resolve("variable"), content.replace("TESTED", brokers.address()));
            Path otherFile = Files.writeString(directory.resolve("option"), "bootstrap.servers=" + brokers.address());
            List<String> arguments = new ArrayList<>();
            for (String word : options.split(" ")) {
                arguments.add(word.replace("TESTED", brokers.address()).replace("OTHER_FILE", otherFile.toString()));
            }
            arguments.addAll(List.of("--", "sh", "-c", "echo \"[${KAFKA_COMMAND_CONFIG-unset}] $KAFKA_BOOTSTRAP\""));

            TestCluster.Child witness = TestCluster.child(
                    Map.of("KAFKA_COMMAND_CONFIG", file.toString()), Witness.class, arguments.toArray(String[]::new));
            witness.awaitExit();

            String expected = "[" + (isPassedOn ? file : "unset") + "] localhost:";
            assertTrue(witness.text().contains(expected), witness.text());
            assertEquals(!isPassedOn, witness.text().contains("doesn't get KAFKA_COMMAND_CONFIG"), witness.text());
        }
    }

    /** A plain ProcessBuilder would inherit the variable. The codec for Protobuf starts only protoc. */
    @Test
    void theExperimentsStartEveryProcessThroughProgramEnvironment() throws Exception {
        List<Path> offenders = new ArrayList<>();
        for (String area : List.of("scripts/crashtest", "scripts/lib/experiments")) {
            try (Stream<Path> files = Files.walk(Repository.ROOT.resolve(area))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    if (Files.readString(file).contains("new ProcessBuilder(")) {
                        offenders.add(file.getFileName());
                    }
                }
            }
        }

        assertEquals(List.of(Path.of("ProtobufCodec.java")), offenders);
    }
}
