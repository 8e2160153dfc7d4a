package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CheckDelivery;
import scripts.lib.core.cli.Cli;
import support.PlantedLogs;
import support.TestCluster;
import support.TestCluster.Run;

/** Runs check-delivery on a mock broker, to show that each kind of ledger is compared with the broker's records. */
class DeliveryOnBrokerTest extends LedgerFixture {
    private PlantedLogs broker;

    @BeforeEach
    void startBroker() throws Exception {
        broker = new PlantedLogs();
    }

    @AfterEach
    void stopBroker() throws Exception {
        broker.close();
    }

    private void store(String topic, String... keys) {
        for (String key : keys) {
            broker.topic(topic).append(0, new SimpleRecord(0, key.getBytes(UTF_8), "value".getBytes(UTF_8)));
        }
    }

    private Run check(File... ledgers) {
        Stream<String> options = Stream.of("--json", "-b", broker.address());
        return TestCluster.run(
                CheckDelivery::run,
                Stream.concat(Stream.of(ledgers).map(File::toString), options).toArray(String[]::new));
    }

    private static List<String> verdicts(Run run, String eventType) throws Exception {
        return TestCluster.ofType(run.events(), eventType).stream()
                .map(event -> event.get("topic") + " " + event.get("verdict"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"run/p/1, t pass", "other, t fail"})
    void aProducersRecordMustBeInTheLog(String storedKey, String verdict) throws Exception {
        store("t", storedKey);

        assertEquals(List.of(verdict), verdicts(check(ledger(HEAD, ACK, end(1, 1))), "verdict"));
    }

    @Test
    void aLossInTheSecondTopicFailsTheCheck() throws Exception {
        store("t", "run/p/1");
        store("u", "other");

        Run run = check(ledger(HEAD, ACK, end(1, 1)), ledger(HEAD.replace("'t'", "'u'"), ACK, end(1, 1)));

        assertEquals(List.of("t pass", "u fail"), verdicts(run.exits(Cli.ANOMALY), "verdict"));
    }

    @Test
    void aWitnessedRecordMustBeInItsTopic() throws Exception {
        store("t", "a");
        store("u", "other");

        Run run = check(ledger(
                client(1, "t", "all"),
                client(2, "u", "all"),
                batch(1, 1, "'offset':0", "a"),
                batch(2, 1, "'offset':0", "b"),
                end(1, 1),
                end(2, 1)));

        assertEquals(List.of("t pass", "u fail"), verdicts(run.exits(Cli.ANOMALY), "verdict"));
    }

    @Test
    void theRecordsOfALoadTestAreReadFromEachTopic() throws Exception {
        store("t", "a", "b");
        store("u", "a", "b", "c");
        File first = ledger(loadRun("r", "t", 0, 2));
        File second = ledger(loadRun("r", "u", 0, 3));

        assertEquals(List.of("t pass"), verdicts(check(first), "load-verdict"));
        assertEquals(List.of("t pass", "u pass"), verdicts(check(first, second), "load-verdict"));
    }

    @ParameterizedTest
    @CsvSource({"run/p/1, PASS:, 1", "other, FAIL:, 13"})
    void aFullDiskForTheJUnitFileHidesNoVerdict(String storedKey, String verdict, int exitCode) throws Exception {
        assumeTrue(new File("/dev/full").exists(), "This system has no /dev/full.");
        store("t", storedKey);
        String ledger = ledger(HEAD, ACK, end(1, 1)).toString();

        Run run = TestCluster.run(CheckDelivery::run, ledger, "-b", broker.address(), "--junit=/dev/full");

        assertTrue(run.out().lines().reduce("", (earlier, later) -> later).startsWith(verdict), run.toString());
        assertTrue(run.exits(exitCode).err().contains("Cannot write --junit /dev/full: "), run.toString());
    }
}
