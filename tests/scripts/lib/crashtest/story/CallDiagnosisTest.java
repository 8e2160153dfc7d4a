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
    @Test
    void aCommitDuringAHoldMayFollowAnInvisibleTimeout() {
        cell("POST", "deliver, hit POST DISCARDED, commit, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("before call 1", "Either it didn't wait", "treat a timeout as a failure");
        cell("POST", "deliver, hit POST DISCARDED, no-thread-waits, commit, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("before call 1", "Either it didn't wait", "treat a timeout as a failure");
        cell("POST", "deliver, hit POST DELAYED, commit, give-up, fault-end")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("before call 1", "Either it didn't wait", "treat a timeout as a failure");
    }

    @Test
    void aWaitingThreadOrAnEarlierCommitRulesOutATimeout() {
        cell("POST", "deliver, hit POST DISCARDED, thread-waits, commit, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("Wait for call 1");
        cell("POST", "deliver, commit, hit POST DISCARDED, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("Wait for call 1");
        cell("POST", "deliver, commit, hit POST FAILED, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("Wait for call 1");
    }

    @Test
    void aCommitBetweenRetriesIsEarly() {
        cell("POST", "deliver, hit POST FAILED, commit, POST FAILED")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("Wait for call 1");
    }

    @Test
    void anEarlyCommitNamesTheUnfinishedCall() {
        cell("OFFSETS POST", "deliver, hit OFFSETS RESPONSE_LOST, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("Wait for call 2");
        cell("INSERT POST", "deliver, commit, hit INSERT DONE, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("Wait for call 2");
        cell("SELECT POST", "deliver, commit, hit SELECT DISCARDED, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("Wait for call 1");
        cell("BEGIN INSERT COMMIT", "deliver, commit, hit BEGIN DONE, crash")
                .assertCauses(EARLY_COMMIT)
                .assertAdvises("Wait for call 1");
    }

    @Test
    void aWriteBeforeTheCommitMayHaveHandedTheRecordOver() {
        cell("INSERT POST", "deliver, INSERT, commit, hit POST DISCARDED, crash")
                .assertCauses(EARLY_COMMIT, LEFT_IN_BACKGROUND, SKIPPED_REPETITION)
                .assertOnlyStates("before call 2");
        cell("SELECT POST", "deliver, SELECT, commit, hit POST DISCARDED, crash")
                .assertCauses(EARLY_COMMIT);
    }

    @Test
    void aCommitAfterGivingUpIgnoresTheTimeout() {
        cell("POST", "deliver, hit POST DELAYED, give-up, commit")
                .assertCauses(IGNORED_TIMEOUT)
                .assertAdvises(
                        "gave up on call 1 after 2.0 s", "committed the record", "Commit the offset only after call 1");
        cell("POST", "hit POST DELAYED, give-up, accept")
                .assertCauses(IGNORED_TIMEOUT)
                .assertAdvises(
                        "gave up on call 1 after 2.0 s",
                        "accepted the request",
                        "Accept the request only after call 1");
    }

    @Test
    void anErrorWithoutARetryWasIgnored() {
        cell("POST", "deliver, hit POST FAILED, commit")
                .assertCauses(IGNORED_FAILURE)
                .assertAdvises("call 1 never succeeded", "stop without committing");
        cell("POST", "deliver, hit POST FAILED, commit, SELECT")
                .assertCauses(IGNORED_FAILURE)
                .assertAdvises("call 1 never succeeded", "stop without committing");
        cell("SEND", "deliver, hit SEND REJECTED, commit")
                .assertCauses(IGNORED_REJECTION)
                .assertAdvises("call 1 never succeeded", "stop without committing");
        cell("INSERT POST", "deliver, hit INSERT RESPONSE_LOST")
                .assertCauses(IGNORED_FAILURE)
                .assertAdvises("went on", "call 1 got no response", "Retry");
        cell("POST", "hit POST FAILED, accept")
                .assertCauses(IGNORED_FAILURE)
                .assertAdvises("accepted the request", "call 1 never succeeded", "respond with an error");
    }

    @Test
    void anIgnoredErrorCanLookLikeAnEarlyCommit() {
        for (String steps : List.of(
                "hit POST FAILED, POST FAILED, commit", "commit, hit POST FAILED", "hit POST FAILED, commit, crash")) {
            cell("POST", "deliver, " + steps)
                    .assertCauses(IGNORED_FAILURE, EARLY_COMMIT)
                    .assertAdvises("call 1 never succeeded", "unfinished record.");
        }
    }

    @Test
    void onlyAShutdownBeforeTheCommitChangesTheAdvice() {
        cell("POST", "deliver, hit POST FAILED, sigterm, commit")
                .assertCauses(IGNORED_FAILURE)
                .assertAdvises("call 1 never succeeded", "during a shutdown");
        cell("POST", "deliver, hit POST FAILED, commit, sigterm")
                .assertCauses(IGNORED_FAILURE)
                .assertAdvises("call 1 never succeeded", "stop without committing");
    }

    @Test
    void aSkipIsBlamedOnAMarkOnlyAfterAnEarlierWrite() {
        cell("SELECT POST", "deliver, SELECT, hit POST DISCARDED, crash, deliver, commit")
                .assertCauses(SKIPPED_REPETITION)
                .assertOnlyStates("application left out call 2");
        cell("INSERT POST", "deliver, INSERT, hit POST DISCARDED, crash, deliver, commit")
                .assertCauses(SKIPPED_REPETITION)
                .assertAdvises("application left out call 2", "done only after call 2");
    }

    @Test
    void theAdviceForASkipDependsOnTheTransactions() {
        cell("BEGIN INSERT COMMIT POST", "BEGIN, INSERT, COMMIT, hit POST FAILED, BEGIN, INSERT, crash")
                .assertCauses(SKIPPED_REPETITION)
                .assertAdvises("repeated call 2", "left out call 4", "call 4 in the transaction of call 2", "outbox");
        cell("BEGIN INSERT COMMIT UPDATE", "BEGIN, INSERT, COMMIT, hit UPDATE FAILED, BEGIN, INSERT")
                .assertCauses(SKIPPED_REPETITION)
                .assertAdvises("repeated call 2", "left out call 4", "calls 2 and 4 in one transaction");
        cell("SELECT INSERT UPDATE POST", "SELECT, INSERT, UPDATE, hit POST FAILED, INSERT")
                .assertCauses(SKIPPED_REPETITION)
                .assertAdvises("repeated call 2", "left out call 4", "done only after call 4");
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
                .assertCauses(HALF_DONE)
                .assertAdvises("Call 2 took effect", "call 4 in the transaction of call 2", "outbox");
        cell("POST", "hit POST FAILED, reject").assertUnexplained();
        cell("BEGIN INSERT COMMIT", "BEGIN, INSERT, hit COMMIT FAILED, reject").assertUnexplained();
    }

    @Test
    void aHalfDoneRequestNamesTheWriteAndNotAnEarlierRead() {
        cell("SELECT INSERT POST", "SELECT, INSERT, hit POST FAILED, reject")
                .assertCauses(HALF_DONE)
                .assertOnlyStates("Call 2 took effect", "call 3");
        cell("INSERT UPDATE POST", "UPDATE, hit POST FAILED, reject")
                .assertCauses(HALF_DONE)
                .assertOnlyStates("Call 2 took effect", "call 3");
    }

    @Test
    void anUncommittedRecordMustBeFetchedAgain() {
        cell("POST", "fetch-from 0, deliver, hit POST FAILED, crash, fetch-from 11")
                .assertCauses(NOT_DELIVERED_AGAIN);
    }

    @Test
    void aBackgroundCallIsLeftToItsThread() {
        cell("INSERT RELAY", "deliver, INSERT, commit, hit RELAY DISCARDED, crash")
                .assertCauses(LEFT_IN_BACKGROUND)
                .assertOnlyStates("thread never completed call 2");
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
