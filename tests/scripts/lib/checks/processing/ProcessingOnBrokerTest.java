package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CheckProcessing;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.Cli;
import support.PlantedLogs;
import support.TestCluster;
import support.TestCluster.Run;

/** Runs check-processing on a mock broker, to show that each piece of the broker's evidence reaches the verdict. */
class ProcessingOnBrokerTest {
    @TempDir
    Path directory;

    private PlantedLogs broker;

    @BeforeEach
    void startBroker() throws Exception {
        broker = new PlantedLogs();
    }

    @AfterEach
    void stopBroker() throws Exception {
        broker.close();
    }

    private PlantedGroup groupOfTheBrokersTopic(ProcessingMode mode) {
        PlantedGroup group = new PlantedGroup(mode);
        group.clear();
        group.head(0, broker.topic("t").id.toString());
        group.assigned("m-1");
        return group;
    }

    private Run check(PlantedGroup group) throws Exception {
        Path ledger = directory.resolve("ledger.jsonl");
        group.write(ledger);
        return TestCluster.run(CheckProcessing::run, ledger.toString(), "--json", "-b", broker.address());
    }

    private Run storeAndCheck(PlantedGroup group) throws Exception {
        group.storeIn(broker);
        return check(group);
    }

    @ParameterizedTest
    @CsvSource({"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void aGroupThatProcessedEveryRecordPasses(ProcessingMode mode) throws Exception {
        PlantedGroup group = groupOfTheBrokersTopic(mode);
        group.work(0, 29);

        Run run = storeAndCheck(group).exits(Cli.OK);

        assertEquals("pass", run.event("processing-verdict").get("verdict"));
    }

    @Test
    void aSkippedRecordFails() throws Exception {
        PlantedGroup group = groupOfTheBrokersTopic(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 9);
        group.work(11, 29);

        Run run = storeAndCheck(group).exits(Cli.ANOMALY);

        assertTrue(run.out().contains("key-10"), run.out());
    }

    @Test
    void aSecondOutputFailsExactlyOnce() throws Exception {
        PlantedGroup group = groupOfTheBrokersTopic(ProcessingMode.EXACTLY_ONCE);
        group.work(0, 29);
        group.output("m-1", 29, 29);

        Run run = storeAndCheck(group).exits(Cli.ANOMALY);

        assertEquals(1, run.event("processing-verdict").get("outputTwice"), run.out());
    }

    /** Without the committed epoch, the ten records that replace the lost ones would count as skipped. */
    @Test
    void theCommittedEpochShowsThatNewerRecordsAreStillToCome() throws Exception {
        PlantedGroup group = groupOfTheBrokersTopic(ProcessingMode.AT_LEAST_ONCE);
        group.epoch = 3;
        group.work(0, 29);
        group.committedEpoch = Map.of(new TopicPartition("t", 0), 3);
        group.lose(20);

        Run run = storeAndCheck(group).exits(Cli.INCOMPLETE);

        assertTrue(run.out().contains("still has to commit 10 records"), run.out());
    }

    /** An empty policy stands for settings that the client may not read. */
    @ParameterizedTest
    @CsvSource({"delete, fail", "compact, incomplete", ", incomplete"})
    void missingRecordsFailOnlyIfTheTopicIsKnownNotToBeCompacted(String policy, String verdict) throws Exception {
        broker.topic("t").cleanupPolicy = Optional.ofNullable(policy);
        PlantedGroup group = groupOfTheBrokersTopic(ProcessingMode.AT_LEAST_ONCE);
        long hashOfOtherRecords = 1;
        group.processed("m-1", 0, 29, hashOfOtherRecords);
        group.committed("m-1", 30);

        assertEquals(verdict, storeAndCheck(group).event("processing-verdict").get("verdict"));
    }

    @Test
    void aLedgerOfAnEarlierTopicWithTheSameNameIsInconclusive() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);

        Run run = storeAndCheck(group).exits(Cli.INCOMPLETE);

        assertTrue(run.toString().contains("recreated"), run.toString());
    }

    @Test
    void aMissingTopicIsInconclusive() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);

        Run run = check(group).exits(Cli.INCOMPLETE);

        assertTrue(run.toString().contains("Topic t does not exist"), run.toString());
    }
}
