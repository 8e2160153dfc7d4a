package scripts.lib.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.lib.crashtest.story.Mechanism.EARLY_COMMIT;
import static scripts.lib.crashtest.story.Mechanism.HALF_DONE;
import static scripts.lib.crashtest.story.Mechanism.IGNORED_FAILURE;
import static scripts.lib.crashtest.story.Mechanism.IGNORED_REJECTION;
import static scripts.lib.crashtest.story.Mechanism.IGNORED_TIMEOUT;
import static scripts.lib.crashtest.story.Mechanism.LEFT_IN_BACKGROUND;
import static scripts.lib.crashtest.story.Mechanism.NOT_DELIVERED_AGAIN;
import static scripts.lib.crashtest.story.Mechanism.SKIPPED_REPETITION;
import static scripts.lib.crashtest.story.PlantedTrace.cell;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the cause and the advice for a cell's record that lacks a call. */
class CallDiagnosisTest {
    private static final String EARLY = "The application committed the record before call 1 was done. ";
    private static final String WAIT = EARLY + "Wait for call 1 before you commit the offset.";
    private static final String ON_SUCCESS = " only after call 1 has succeeded, and treat a timeout as a failure.";
    private static final String IGNORED = "The application committed the record, although call 1 never succeeded. ";
    private static final String RETRY = "Retry the call, or stop without committing the record.";
    private static final String MARKED = " It treats the record as done too early. ";
    private static final String OUTBOX =
            "Store the work for call 4 in the transaction of call 2, and do it from there (an outbox).";

    @Test
    void aCommitDuringAHoldMayFollowAnInvisibleTimeout() {
        String text =
                EARLY + "Either it didn't wait for the call, or it stopped waiting after a timeout. Commit the offset"
                        + ON_SUCCESS;
        cell("POST", "deliver, hit POST DISCARDED, commit, crash").assertLoss(text, EARLY_COMMIT);
        cell("POST", "deliver, hit POST DISCARDED, no-thread-waits, commit, crash")
                .assertLoss(text, EARLY_COMMIT);
        cell("POST", "deliver, hit POST DELAYED, commit, give-up, fault-end").assertLoss(text, EARLY_COMMIT);
    }

    @Test
    void aWaitingThreadOrAnEarlierCommitRulesOutATimeout() {
        cell("POST", "deliver, hit POST DISCARDED, thread-waits, commit, crash").assertLoss(WAIT, EARLY_COMMIT);
        cell("POST", "deliver, commit, hit POST DISCARDED, crash").assertLoss(WAIT, EARLY_COMMIT);
        cell("POST", "deliver, commit, hit POST FAILED, crash").assertLoss(WAIT, EARLY_COMMIT);
    }

    @Test
    void aCommitBetweenRetriesIsEarly() {
        cell("POST", "deliver, hit POST FAILED, commit, POST FAILED").assertLoss(WAIT, EARLY_COMMIT);
    }

    @Test
    void anEarlyCommitNamesTheUnfinishedCall() {
        String second =
                "The application committed the record before call 2 was done. Wait for call 2 before you commit the"
                        + " offset.";
        cell("OFFSETS POST", "deliver, hit OFFSETS RESPONSE_LOST, crash").assertLoss(second, EARLY_COMMIT);
        cell("INSERT POST", "deliver, commit, hit INSERT DONE, crash").assertLoss(second, EARLY_COMMIT);
        cell("SELECT POST", "deliver, commit, hit SELECT DISCARDED, crash").assertLoss(WAIT, EARLY_COMMIT);
        cell("BEGIN INSERT COMMIT", "deliver, commit, hit BEGIN DONE, crash").assertLoss(WAIT, EARLY_COMMIT);
    }

    @Test
    void aWriteBeforeTheCommitMayHaveHandedTheRecordOver() {
        cell("INSERT POST", "deliver, INSERT, commit, hit POST DISCARDED, crash")
                .assertLoss(
                        "The application committed the record before call 2 was done.",
                        EARLY_COMMIT,
                        LEFT_IN_BACKGROUND,
                        SKIPPED_REPETITION);
        cell("SELECT POST", "deliver, SELECT, commit, hit POST DISCARDED, crash")
                .assertCauses(EARLY_COMMIT);
    }

    @Test
    void aCommitAfterGivingUpIgnoresTheTimeout() {
        String gaveUp = "The application gave up on call 1 after 2.0 s, and ";
        cell("POST", "deliver, hit POST DELAYED, give-up, commit")
                .assertLoss(gaveUp + "committed the record anyway. Commit the offset" + ON_SUCCESS, IGNORED_TIMEOUT);
        cell("POST", "hit POST DELAYED, give-up, accept")
                .assertLoss(gaveUp + "accepted the request anyway. Accept the request" + ON_SUCCESS, IGNORED_TIMEOUT);
    }

    @Test
    void anErrorWithoutARetryWasIgnored() {
        cell("POST", "deliver, hit POST FAILED, commit").assertLoss(IGNORED + RETRY, IGNORED_FAILURE);
        cell("POST", "deliver, hit POST FAILED, commit, SELECT").assertLoss(IGNORED + RETRY, IGNORED_FAILURE);
        cell("SEND", "deliver, hit SEND REJECTED, commit").assertLoss(IGNORED + RETRY, IGNORED_REJECTION);
        cell("INSERT POST", "deliver, hit INSERT RESPONSE_LOST")
                .assertLoss("The application went on, although call 1 got no response. " + RETRY, IGNORED_FAILURE);
        cell("POST", "hit POST FAILED, accept")
                .assertLoss(
                        "The application accepted the request, although call 1 never succeeded. Retry the call, or"
                                + " respond with an error.",
                        IGNORED_FAILURE);
    }

    @Test
    void anIgnoredErrorCanLookLikeAnEarlyCommit() {
        for (String steps : List.of(
                "hit POST FAILED, POST FAILED, commit", "commit, hit POST FAILED", "hit POST FAILED, commit, crash")) {
            cell("POST", "deliver, " + steps)
                    .assertLoss(IGNORED + "Don't commit an unfinished record.", IGNORED_FAILURE, EARLY_COMMIT);
        }
    }

    @Test
    void onlyAShutdownBeforeTheCommitChangesTheAdvice() {
        cell("POST", "deliver, hit POST FAILED, sigterm, commit")
                .assertLoss(IGNORED + "Don't commit an unfinished record, even during a shutdown.", IGNORED_FAILURE);
        cell("POST", "deliver, hit POST FAILED, commit, sigterm").assertLoss(IGNORED + RETRY, IGNORED_FAILURE);
    }

    @Test
    void aSkipIsBlamedOnAMarkOnlyAfterAnEarlierWrite() {
        String fact = "On its next attempt, the application left out call 2.";
        cell("SELECT POST", "deliver, SELECT, hit POST DISCARDED, crash, deliver, commit")
                .assertLoss(fact, SKIPPED_REPETITION);
        cell("INSERT POST", "deliver, INSERT, hit POST DISCARDED, crash, deliver, commit")
                .assertLoss(fact + MARKED + "Mark the record as done only after call 2.", SKIPPED_REPETITION);
    }

    @Test
    void theAdviceForASkipDependsOnTheTransactions() {
        String fact = "On its next attempt, the application repeated call 2, but left out call 4." + MARKED;
        cell("BEGIN INSERT COMMIT POST", "BEGIN, INSERT, COMMIT, hit POST FAILED, BEGIN, INSERT, crash")
                .assertLoss(fact + OUTBOX, SKIPPED_REPETITION);
        cell("BEGIN INSERT COMMIT UPDATE", "BEGIN, INSERT, COMMIT, hit UPDATE FAILED, BEGIN, INSERT")
                .assertLoss(fact + "Make calls 2 and 4 in one transaction.", SKIPPED_REPETITION);
        cell("SELECT INSERT UPDATE POST", "SELECT, INSERT, UPDATE, hit POST FAILED, INSERT")
                .assertLoss(fact + "Mark the record as done only after call 4.", SKIPPED_REPETITION);
    }

    @Test
    void anInterruptedOrFailedRepetitionIsNotASkip() {
        cell("POST", "deliver, hit POST DISCARDED, crash, deliver, crash").assertUnexplained();
        cell("POST", "deliver, hit POST DISCARDED, crash, deliver, POST HELD").assertUnexplained();
        cell("POST", "deliver, hit POST DISCARDED, crash, deliver, POST FAILED").assertUnexplained();
        cell("BEGIN INSERT COMMIT", "deliver, BEGIN, hit INSERT FAILED, deliver, BEGIN, INSERT")
                .assertUnexplained();
    }

    @Test
    void anUnacceptedRequestIsHalfDoneOnlyIfACallTookEffect() {
        cell("BEGIN INSERT COMMIT POST", "BEGIN, INSERT, COMMIT, hit POST DISCARDED, no-response, crash")
                .assertLoss("Call 2 took effect, but nothing made up for call 4. " + OUTBOX, HALF_DONE);
        cell("POST", "hit POST FAILED, reject").assertUnexplained();
        cell("BEGIN INSERT COMMIT", "BEGIN, INSERT, hit COMMIT FAILED, reject").assertUnexplained();
    }

    @Test
    void aHalfDoneRequestNamesTheWriteAndNotAnEarlierRead() {
        cell("SELECT INSERT POST", "SELECT, INSERT, hit POST FAILED, reject")
                .assertLoss("Call 2 took effect, but nothing made up for call 3.", HALF_DONE);
        cell("INSERT UPDATE POST", "UPDATE, hit POST FAILED, reject")
                .assertLoss("Call 2 took effect, but nothing made up for call 3.", HALF_DONE);
    }

    @Test
    void anUncommittedRecordMustBeFetchedAgain() {
        cell("POST", "fetch-from 0, deliver, hit POST FAILED, crash, fetch-from 11")
                .assertCauses(NOT_DELIVERED_AGAIN);
    }

    @Test
    void aBackgroundCallIsLeftToItsThread() {
        cell("INSERT RELAY", "deliver, INSERT, commit, hit RELAY DISCARDED, crash")
                .assertLoss(
                        "The record was stored for the thread that polls for such records, but that thread never"
                                + " completed call 2 for it.",
                        LEFT_IN_BACKGROUND);
    }

    @Test
    void ambiguousOrCompleteCallsGetNoAdvice() {
        cell("POST", "deliver, hit POST FAILED, INSERT AMBIGUOUS, commit").assertUnexplained();
        cell("POST", "deliver, hit POST FAILED, POST, commit").assertUnexplained();
    }

    @Test
    void theLastMissingCallIsAWriteIfPossible() {
        assertEquals("api: POST /pay", lastMissing("INSERT POST SELECT OFFSETS", "hit INSERT FAILED"));
        assertEquals("db: INSERT", lastMissing("INSERT POST", "hit INSERT FAILED, POST AMBIGUOUS"));
        assertEquals("db: SELECT ... FROM orders", lastMissing("INSERT SELECT OFFSETS", "hit SELECT FAILED"));
        assertEquals("db: INSERT", lastMissing("BEGIN INSERT COMMIT", "BEGIN, INSERT, hit COMMIT FAILED"));
    }

    private static String lastMissing(String calls, String steps) {
        return cell(calls, steps).diagnosis().lastMissingCall().orElseThrow().toString();
    }
}
