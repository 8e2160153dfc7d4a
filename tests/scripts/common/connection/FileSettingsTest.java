package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.ConsumerPerf;
import scripts.FailoverMatrix;
import scripts.Lab;
import scripts.ResilientConsumer;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;
import support.TestCluster;

/** A command uses the settings in the user's file, or refuses them. */
class FileSettingsTest {
    @TempDir
    Path directory;

    private String[] withFile(String line, String options) throws IOException {
        Path file = Files.writeString(directory.resolve("client.properties"), line);
        return TestCluster.with(options.split(" "), "--command-config=" + file);
    }

    @Test
    void noConsumerJoinsOrIgnoresTheApplicationsGroup() throws IOException {
        for (TestCluster.Run run : List.of(
                TestCluster.run(
                        ConsumerPerf::run, withFile("group.id=shop", "-b localhost:1 --topic t --num-records 1")),
                TestCluster.run(ResilientConsumer::run, withFile("group.id=shop", "-b localhost:1")))) {
            assertTrue(run.exits(Cli.USAGE).err().contains("with --group"), run.err());
        }
    }

    @ParameterizedTest
    @CsvSource({"acks=0, acks=0", "transactional.id=a, transactional.id"})
    void theLabRefusesBeforeItStarts(String line, String name) throws Exception {
        Path out = directory.resolve("run");
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            String[] options = withFile(line, "--runtime external --kill-command false --start-command false");

            TestCluster.Run run =
                    TestCluster.run(Lab::run, TestCluster.with(options, "-b", brokers.address(), "--out=" + out));

            assertTrue(run.exits(Cli.USAGE).err().contains("emove " + name), run.err());
            assertFalse(Files.exists(out));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        acks=1                   | --fault kill-leader                      | --acks 1
        enable.idempotence=false | --fault kill-leader                      | --idempotence false
        retries=0                | --fault kill-leader                      | --idempotence false
        acks=1                   | --fault kill-leader --acks all           | --idempotence true
        acks=1                   | --fault kill-leader --idempotence true   | --acks all
        group.protocol=consumer  | --consumers copy --fault kill-member     | --protocol consumer
        """)
    void theMatrixTakesItsDefaultsFromTheFile(String line, String options, String meaning) throws IOException {
        String expected = list(("--list " + options + " " + meaning).split(" "));

        assertEquals(expected, list(withFile(line, "--list " + options)));
    }

    @Test
    void theUsualRowsOfTheMatrixFitTheFile() throws IOException {
        List<String> rows = list(withFile("acks=1", "--list")).lines().toList();

        assertEquals(
                list("--list").lines().filter(row -> row.contains("acks=1")).toList(), rows);
        assertFalse(rows.isEmpty());
    }

    private static String list(String... options) {
        return TestCluster.run(FailoverMatrix::run, options).exits(Cli.OK).out();
    }
}
