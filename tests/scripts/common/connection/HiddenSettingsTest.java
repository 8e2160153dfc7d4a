package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.FindController;
import scripts.PerfTest;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;
import support.TestCluster;

/** A broker doesn't have to report every setting, and a missing one must not crash a command. */
@Tag("slow")
class HiddenSettingsTest {
    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.hidesSettings = true;
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    @Test
    void findControllerSaysThatTheVotersAreUnknown() {
        brokers.isLeaderless = true;

        TestCluster.Run run = TestCluster.run(FindController::run, "-b", brokers.address(), "--timeout", "8s")
                .exits(Cli.NO_CONTROLLER);

        assertTrue(brokers.asked.contains(ApiKeys.DESCRIBE_CONFIGS), brokers.asked.toString());
        assertTrue(run.err().contains("the voters are unknown"), run.err());
    }

    @Test
    void perfReportsAMissingTopic() {
        String args = "--topic missing --num-records 1 --record-size 1 --throughput -1 " + TestCluster.PATIENT
                + " --command-property max.block.ms=1000 -b " + brokers.address();

        TestCluster.Run run = TestCluster.run(PerfTest::run, args.split(" "));

        assertTrue(brokers.asked.contains(ApiKeys.DESCRIBE_CONFIGS), brokers.asked.toString());
        assertTrue(run.err().contains("Topic missing does not exist"), run.err());
    }
}
