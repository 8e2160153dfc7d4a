package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.story.Advice.FAIL_ON_TIMEOUT;
import static scripts.crashtest.story.Advice.KEEP_UNCOMMITTED;
import static scripts.crashtest.story.Advice.MARK_LATER;
import static scripts.crashtest.story.Advice.MIND_SHUTDOWN;
import static scripts.crashtest.story.Advice.ONE_TRANSACTION;
import static scripts.crashtest.story.Advice.OUTBOX;
import static scripts.crashtest.story.Advice.RESPOND_WITH_ERROR;
import static scripts.crashtest.story.Advice.RETRY;
import static scripts.crashtest.story.Advice.WAIT_FOR_CALL;
import static scripts.crashtest.story.Mechanism.EARLY_COMMIT;
import static scripts.crashtest.story.Mechanism.HALF_DONE;
import static scripts.crashtest.story.Mechanism.IGNORED_FAILURE;
import static scripts.crashtest.story.Mechanism.IGNORED_REJECTION;
import static scripts.crashtest.story.Mechanism.IGNORED_TIMEOUT;
import static scripts.crashtest.story.Mechanism.LEFT_IN_BACKGROUND;
import static scripts.crashtest.story.Mechanism.NOT_DELIVERED_AGAIN;
import static scripts.crashtest.story.Mechanism.SKIPPED_REPETITION;
import static scripts.crashtest.story.PlantedTrace.cell;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the cause and the advice for a cell's record that lacks a call. */
class CallDiagnosisTest {
    @Test
    void aCommitDuringAHoldMayFollowAnInvisibleTimeout() {
        cell("POST", "deliver, hit POST DISCARDED, commit, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(FAIL_ON_TIMEOUT);
        cell("POST", "deliver, hit POST DISCARDED, no-thread-waits, commit, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(FAIL_ON_TIMEOUT);
        cell("POST", "deliver, hit POST DELAYED, commit, give-up, fault-end")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(FAIL_ON_TIMEOUT);
    }

    @Test
    void aWaitingThreadOrAnEarlierCommitRulesOutATimeout() {
        cell("POST", "deliver, hit POST DISCARDED, thread-waits, commit, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(WAIT_FOR_CALL);
        cell("POST", "deliver, commit, hit POST DISCARDED, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(WAIT_FOR_CALL);
        cell("POST", "deliver, commit, hit POST FAILED, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(WAIT_FOR_CALL);
    }

    @Test
    void aCommitBetweenRetriesIsEarly() {
        cell("POST", "deliver, hit POST FAILED, commit, POST FAILED")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(WAIT_FOR_CALL);
    }

    @Test
    void anEarlyCommitNamesTheUnfinishedCall() {
        cell("OFFSETS POST", "deliver, hit OFFSETS RESPONSE_LOST, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(2, 2)
                .assertAdvises(WAIT_FOR_CALL);
        cell("INSERT POST", "deliver, commit, hit INSERT DONE, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(2, 2)
                .assertAdvises(WAIT_FOR_CALL);
        cell("SELECT POST", "deliver, commit, hit SELECT DISCARDED, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(WAIT_FOR_CALL);
        cell("BEGIN INSERT COMMIT", "deliver, commit, hit BEGIN DONE, crash")
                .assertCauses(EARLY_COMMIT)
                .assertNamesCalls(1, 1)
                .assertAdvises(WAIT_FOR_CALL);
    }

    @Test
    void aWriteBeforeTheCommitMayHaveHandedTheRecordOver() {
        cell("INSERT POST", "deliver, INSERT, commit, hit POST DISCARDED, crash")
                .assertCauses(EARLY_COMMIT, LEFT_IN_BACKGROUND, SKIPPED_REPETITION)
                .assertNamesCalls(2)
                .assertGivesNoAdvice();
        cell("SELECT POST", "deliver, SELECT, commit, hit POST DISCARDED, crash")
                .assertCauses(EARLY_COMMIT);
    }

    @Test
    void aCommitAfterGivingUpIgnoresTheTimeout() {
        cell("POST", "deliver, hit POST DELAYED, give-up, commit")
                .assertCauses(IGNORED_TIMEOUT)
                .assertNamesCalls(1, 1)
                .assertMentions("2.0 s")
                .assertMentions("offset")
                .assertAdvises(FAIL_ON_TIMEOUT);
        cell("POST", "hit POST DELAYED, give-up, accept")
                .assertCauses(IGNORED_TIMEOUT)
                .assertNamesCalls(1, 1)
                .assertMentions("2.0 s")
                .assertMentions("Accept the request")
                .assertAdvises(FAIL_ON_TIMEOUT);
    }

    @Test
    void anErrorWithoutARetryWasIgnored() {
        cell("POST", "deliver, hit POST FAILED, commit")
                .assertCauses(IGNORED_FAILURE)
                .assertNamesCalls(1)
                .assertMentions("never succeeded")
                .assertAdvises(RETRY, KEEP_UNCOMMITTED);
        cell("POST", "deliver, hit POST FAILED, commit, SELECT")
                .assertCauses(IGNORED_FAILURE)
                .assertNamesCalls(1)
                .assertMentions("never succeeded")
                .assertAdvises(RETRY, KEEP_UNCOMMITTED);
        cell("SEND", "deliver, hit SEND REJECTED, commit")
                .assertCauses(IGNORED_REJECTION)
                .assertNamesCalls(1)
                .assertMentions("never succeeded")
                .assertAdvises(RETRY, KEEP_UNCOMMITTED);
        cell("INSERT POST", "deliver, hit INSERT RESPONSE_LOST")
                .assertCauses(IGNORED_FAILURE)
                .assertNamesCalls(1)
                .assertMentions("went on")
                .assertMentions("no response")
                .assertAdvises(RETRY, KEEP_UNCOMMITTED);
        cell("POST", "hit POST FAILED, accept")
                .assertCauses(IGNORED_FAILURE)
                .assertNamesCalls(1)
                .assertMentions("request")
                .assertAdvises(RETRY, RESPOND_WITH_ERROR);
    }

    @Test
    void anIgnoredErrorCanLookLikeAnEarlyCommit() {
        for (String steps : List.of(
                "hit POST FAILED, POST FAILED, commit", "commit, hit POST FAILED", "hit POST FAILED, commit, crash")) {
            cell("POST", "deliver, " + steps)
                    .assertCauses(IGNORED_FAILURE, EARLY_COMMIT)
                    .assertNamesCalls(1)
                    .assertAdvises(KEEP_UNCOMMITTED);
        }
    }

    @Test
    void onlyAShutdownBeforeTheCommitChangesTheAdvice() {
        cell("POST", "deliver, hit POST FAILED, sigterm, commit")
                .assertCauses(IGNORED_FAILURE)
                .assertNamesCalls(1)
                .assertAdvises(KEEP_UNCOMMITTED, MIND_SHUTDOWN);
        cell("POST", "deliver, hit POST FAILED, commit, sigterm")
                .assertCauses(IGNORED_FAILURE)
                .assertNamesCalls(1)
                .assertMentions("never succeeded")
                .assertAdvises(RETRY, KEEP_UNCOMMITTED);
    }

    @Test
    void aSkipIsBlamedOnAMarkOnlyAfterAnEarlierWrite() {
        cell("SELECT POST", "deliver, SELECT, hit POST DISCARDED, crash, deliver, commit")
                .assertCauses(SKIPPED_REPETITION)
                .assertNamesCalls(2)
                .assertGivesNoAdvice();
        cell("INSERT POST", "deliver, INSERT, hit POST DISCARDED, crash, deliver, commit")
                .assertCauses(SKIPPED_REPETITION)
                .assertNamesCalls(2, 2)
                .assertAdvises(MARK_LATER);
    }

    @Test
    void theAdviceForASkipDependsOnTheTransactions() {
        cell("BEGIN INSERT COMMIT POST", "BEGIN, INSERT, COMMIT, hit POST FAILED, BEGIN, INSERT, crash")
                .assertCauses(SKIPPED_REPETITION)
                .assertNamesCalls(2, 4, 4, 2)
                .assertAdvises(OUTBOX);
        cell("BEGIN INSERT COMMIT UPDATE", "BEGIN, INSERT, COMMIT, hit UPDATE FAILED, BEGIN, INSERT")
                .assertCauses(SKIPPED_REPETITION)
                .assertNamesCalls(2, 4, 2, 4)
                .assertAdvises(ONE_TRANSACTION);
        cell("SELECT INSERT UPDATE POST", "SELECT, INSERT, UPDATE, hit POST FAILED, INSERT")
                .assertCauses(SKIPPED_REPETITION)
                .assertNamesCalls(2, 4, 4)
                .assertAdvises(MARK_LATER);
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
                .assertNamesCalls(2, 4, 4, 2)
                .assertAdvises(OUTBOX);
        cell("POST", "hit POST FAILED, reject").assertUnexplained();
        cell("BEGIN INSERT COMMIT", "BEGIN, INSERT, hit COMMIT FAILED, reject").assertUnexplained();
    }

    @Test
    void aHalfDoneRequestNamesTheWriteAndNotAnEarlierRead() {
        cell("SELECT INSERT POST", "SELECT, INSERT, hit POST FAILED, reject")
                .assertCauses(HALF_DONE)
                .assertNamesCalls(2, 3)
                .assertGivesNoAdvice();
        cell("INSERT UPDATE POST", "UPDATE, hit POST FAILED, reject")
                .assertCauses(HALF_DONE)
                .assertNamesCalls(2, 3)
                .assertGivesNoAdvice();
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
                .assertNamesCalls(2)
                .assertMentions("thread")
                .assertGivesNoAdvice();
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
