package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.crashtest.story.PlantedTrace.cell;
import static scripts.crashtest.story.PlantedTrace.traffic;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the facts that the table of calls derives from a trace. */
class RecordTraceTest {
    @Test
    void aLaterFaultEndsTheTraceAtItsRedelivery() {
        String own = "deliver, deliver, next-period, arrive";
        assertEquals(
                traffic(own).trace(), traffic(own + ", deliver, arrive").trace().withoutLaterFaults());
        assertEquals(traffic(own).trace(), traffic(own).trace().withoutLaterFaults());
    }

    @Test
    void givingUpIsFinalWithoutARetryDuringTheFault() {
        assertTrue(afterHit("DELAYED, give-up, POST, fault-end, INSERT").hasGivenUpForGood());
        assertFalse(afterHit("DELAYED, give-up, INSERT").hasGivenUpForGood());
        assertFalse(afterHit("DELAYED").hasGivenUpForGood());
    }

    @Test
    void aTimeoutIsIgnoredOnlyIfTheSameProcessCommitsAfterIt() {
        assertTrue(afterHit("DELAYED, give-up, commit").isCommittedAfterTimeout());
        assertFalse(afterHit("DELAYED, commit, give-up").isCommittedAfterTimeout());
        assertFalse(afterHit("DELAYED, give-up, INSERT, commit").isCommittedAfterTimeout());
        assertFalse(afterHit("DELAYED, give-up, crash, commit").isCommittedAfterTimeout());
    }

    @Test
    void aFaultIsEvadedIfTheSameProcessGetsTheCallThrough() {
        assertTrue(afterHit("FAILED, INSERT").hasEvadedFault());
        for (String steps : List.of("INSERT FAILED", "INSERT@2", "fault-end, INSERT", "crash, INSERT", "POST")) {
            assertFalse(afterHit("FAILED, " + steps).hasEvadedFault(), steps);
        }
    }

    @Test
    void anUnusualWriteToTheSameServerMayEvadeTheFault() {
        assertTrue(afterHit("FAILED, UPDATE, sink 1").hasEvadedFault());
        assertFalse(afterHit("FAILED, UPDATE").hasEvadedFault());
        for (String steps : List.of("SELECT", "POST", "UPDATE FAILED", "deliver, UPDATE", "UPDATE, INSERT FAILED")) {
            assertFalse(afterHit("FAILED, " + steps + ", sink 1").hasEvadedFault(), steps);
        }
        assertFalse(cell("SEND", "hit SEND REJECTED, AUDIT, arrive").trace().hasEvadedFault());
    }

    @Test
    void anotherInstanceTakesOverOnlyDuringTheFault() {
        assertTrue(afterHit("DELAYED, deliver@2").wasTakenOver());
        assertFalse(afterHit("DELAYED, deliver, arrive, fault-end, deliver@2").wasTakenOver());
    }

    @Test
    void aRepetitionMayBeVisibleReplacedOrAmbiguous() {
        for (String steps : List.of("INSERT", "UPDATE", "deliver, INSERT AMBIGUOUS")) {
            RecordTrace trace = afterHit("RESPONSE_LOST, " + steps);
            assertTrue(trace.mayHaveRepeated(trace.usualCalls().get(0)), steps);
        }
        for (String steps : List.of("INSERT FAILED", "deliver", "INSERT AMBIGUOUS")) {
            RecordTrace trace = afterHit("RESPONSE_LOST, " + steps);
            assertFalse(trace.mayHaveRepeated(trace.usualCalls().get(0)), steps);
        }
    }

    @Test
    void aStatementTakesEffectOnlyWithTheCommitOnItsConnection() {
        for (String steps :
                List.of("COMMIT", "UPDATE, COMMIT", "crash@2, ROLLBACK@2, ROLLBACK#2, POST FAILED, COMMIT")) {
            assertEquals(1, effectsOfInsert(steps), steps);
        }
        for (String steps : List.of(
                "ROLLBACK, COMMIT",
                "COMMIT FAILED",
                "COMMIT#2",
                "COMMIT@2",
                "crash, COMMIT",
                "UPDATE FAILED, COMMIT",
                "UPDATE HELD, COMMIT")) {
            assertEquals(0, effectsOfInsert(steps), steps);
        }
    }

    @Test
    void aHeldCommitDoesNotCommitTheRecord() {
        assertFalse(cell("OFFSETS", "hit OFFSETS DELAYED").trace().isCommitted());
    }

    @Test
    void aTopicOfAUsualCallIsNotUnusual() {
        RecordTrace trace = cell("AUDIT", "hit AUDIT DONE, write audit ACKNOWLEDGED, write dlq ACKNOWLEDGED")
                .trace();
        assertEquals(List.of("dlq"), trace.unusualTopics().toList());
    }

    @Test
    void aDuplicateNeedsTwoArrivalsInOneOutput() {
        assertTrue(traffic("arrive, arrive").trace().hasArrivedTwice());
        assertFalse(traffic("arrive, sink 1, tombstone").trace().hasArrivedTwice());
    }

    private static RecordTrace afterHit(String outcomeAndSteps) {
        return cell("INSERT", "deliver, hit INSERT " + outcomeAndSteps).trace();
    }

    private static long effectsOfInsert(String steps) {
        RecordTrace trace = cell("BEGIN INSERT COMMIT", "deliver@2, BEGIN, hit INSERT DONE, " + steps)
                .trace();
        return trace.countEffects(trace.usualCalls().get(1));
    }
}
