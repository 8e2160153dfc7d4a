package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Checks the recovery times of partitions that stall more than once. All expected times count from the fault. */
class RecoveryTest extends OutageEvents {
    /** Kills node 2 at 1000 ms. Both partitions have a leader and a healthy ISR again at 5000 ms. */
    private OutageEvents killNode() {
        return healthy().fault(1000, 2, "kill").led(5000, 0, 1, 3, 1, 3).led(5000, 1, 3, 4, 1, 3);
    }

    private void stallBrieflyAndThenUntilFailover() {
        killNode().ack(0, 1010, 1300).ack(1, 1020, 1400);
        ack(0, 1500, 5100).ack(1, 1600, 5200);
    }

    private static void assertRecovery(Double firstAckMs, Double lastAckMs, Outage outage) {
        Outage.Moments moments = outage.moments();
        assertEquals(
                Arrays.asList(firstAckMs, lastAckMs),
                Arrays.asList(outage.since(moments.firstAck()), outage.since(moments.lastAck())));
    }

    @Test
    void briefStallBeforeTheMainStallIsNotTheRecovery() throws Exception {
        stallBrieflyAndThenUntilFailover();

        assertRecovery(4100.0, 4200.0, only());
    }

    @Test
    void briefStallAfterTheLongestStallDelaysTheRecovery() throws Exception {
        killNode().ack(0, 1010, 4000).ack(1, 1020, 4010);
        ack(0, 4100, 5100).ack(1, 4200, 5200);

        assertRecovery(4100.0, 4200.0, only());
    }

    @Test
    void partitionThatStallsOnlyAfterTheFailoverCounts() throws Exception {
        killNode().ack(0, 1010, 5100).ack(1, 6000, 9000).flow(0, 5200, 9100, 100);

        assertRecovery(4100.0, 8000.0, only());
    }

    @Test
    void ackBeforeTheFailoverDoesNotShowThatWritesResumed() throws Exception {
        killNode().ack(0, 1010, 1300).ack(1, 1020, 1400);
        ack(0, 6000, 9000).ack(1, 6010, 9100);

        assertRecovery(8000.0, 8100.0, only());
        assertFalse(only().isWorstALaterWait());
    }

    @Test
    void stallAfterWritesResumedDoesNotExtendTheOutage() throws Exception {
        killNode().ack(0, 1010, 5300).ack(1, 1020, 5400);
        ack(0, 5500, 15_000).ack(1, 5600, 15_100);

        assertRecovery(4300.0, 4400.0, only());
        assertTrue(only().isWorstALaterWait());
    }

    @Test
    void stallBetweenTheRestartAndTheFailoverCounts() throws Exception {
        killNode().restored(4100, 2).ack(0, 1010, 4200).ack(1, 1020, 4210);
        ack(0, 4300, 9000).ack(1, 4310, 9100);

        assertRecovery(8000.0, 8100.0, only());
    }

    @Test
    void unfinishedStallAfterABriefOneMeansNoRecovery() throws Exception {
        healthy().fault(1000, 2, "kill").ack(0, 1010, 1300).ack(1, 1020, 1400);
        expired(0, 1500, 9000).expired(1, 1600, 9000);

        assertRecovery(null, null, only());
    }

    @Test
    void secondStallCountsEvenIfItContinuesPastTheNextFault() throws Exception {
        killNode().ack(0, 1010, 1300).ack(1, 1020, 1400).fault(5050, 3, "pause");
        ack(0, 1500, 9000).ack(1, 1600, 9100);

        assertRecovery(8000.0, 8100.0, seen().outages().get(0));
    }

    @Test
    void stepRecoversAfterTheStallsOfAllItsNodes() throws Exception {
        event(990, "lab", "phase", "phase", "Kill two nodes", "state", "start");
        killNode().ack(0, 1010, 5100).ack(1, 1020, 5200);
        flow(0, 5300, 7000, 100).flow(1, 5350, 7000, 100);
        fault(7000, 3, "kill").led(9000, 0, 1, 3, 1).led(9000, 1, 1, 5, 1);
        ack(0, 7010, 9100).ack(1, 7020, 9200);

        assertRecovery(8100.0, 8200.0, only());
    }
}
