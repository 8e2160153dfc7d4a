package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.clients.witness.SimulatedCluster.Action;
import scripts.lib.clients.witness.SimulatedCluster.Setup;
import scripts.lib.clients.witness.SimulatedCluster.Step;

/**
 * Tests the verdicts for scenarios in which a response is delayed, lost, or overtaken by another response. Each client
 * has at most one outstanding request.
 */
class DelayedResponsesTest {
    // These are client indexes in SimulatedCluster. Both members belong to group "g".
    private static final int ACKS_1_PRODUCER = 1;
    private static final int TXN_PRODUCER_1 = 6;
    private static final int TXN_PRODUCER_2 = 7;
    private static final int MEMBER_1 = 8;
    private static final int MEMBER_2 = 9;

    /** With this roll, the request succeeds. */
    private static final int SUCCESS = 1;

    /** With this roll, the request takes effect, but the response contains an error. */
    private static final int INDETERMINATE = 7;

    /** With this roll, the follower doesn't replicate the write. */
    private static final int UNREPLICATED = 4;

    @TempDir
    Path directory;

    private SimulatedCluster cluster;

    private void createCluster(boolean resetsToLatest) throws Exception {
        cluster = new SimulatedCluster(
                directory.resolve("ledger"), new Setup(false, resetsToLatest, false, false), SimulatedCluster.NO_TRACE);
    }

    @BeforeEach
    void createCluster() throws Exception {
        createCluster(false);
    }

    private void step(Action action, int client, int roll) {
        cluster.run(new Step(action, client, 0, roll));
    }

    /** Sends a request, lets the node handle it, and delivers the response. */
    private void complete(Action action, int client) {
        step(action, client, SUCCESS);
        step(Action.HANDLE_REQUEST, client, SUCCESS);
        step(Action.DELIVER_RESPONSE, client, 0);
    }

    /** Sends a request and lets the node handle it, but doesn't deliver the response. */
    private void sendWithoutResponse(Action action, int client, int roll) {
        step(action, client, SUCCESS);
        step(Action.HANDLE_REQUEST, client, roll);
    }

    /** Finishes the scenario, and returns each verdict with its anomaly counts. */
    private List<String> verdicts() throws Exception {
        return cluster.finishAndCheck().stream()
                .map(result -> result.subject() + " " + result.verdict() + " " + result.counts())
                .toList();
    }

    @Test
    void takeoverBeforeCommitResponseDoesNotAbortTransaction() throws Exception {
        complete(Action.INIT_TRANSACTIONS, TXN_PRODUCER_1);
        complete(Action.SEND, TXN_PRODUCER_1);
        sendWithoutResponse(Action.END_TRANSACTION, TXN_PRODUCER_1, SUCCESS);
        complete(Action.INIT_TRANSACTIONS, TXN_PRODUCER_2);
        step(Action.DELIVER_RESPONSE, TXN_PRODUCER_1, 0);

        assertEquals(List.of("a pass {}"), verdicts());
    }

    @Test
    void lateInitResponseDoesNotAbortNewerTransaction() throws Exception {
        sendWithoutResponse(Action.INIT_TRANSACTIONS, TXN_PRODUCER_1, SUCCESS);
        complete(Action.INIT_TRANSACTIONS, TXN_PRODUCER_2);
        complete(Action.SEND, TXN_PRODUCER_2);
        step(Action.DELIVER_RESPONSE, TXN_PRODUCER_1, 0);
        complete(Action.END_TRANSACTION, TXN_PRODUCER_2);

        assertEquals(List.of("a pass {}"), verdicts());
    }

    /** Another member fetches the offset while the commit response is either outstanding or indeterminate. */
    @Test
    void fetchedOffsetConfirmsIndeterminateCommit() throws Exception {
        for (int roll : new int[] {SUCCESS, INDETERMINATE}) {
            createCluster();
            complete(Action.ASSIGN, MEMBER_1);
            complete(Action.FETCH, MEMBER_1);
            step(Action.SKIP, MEMBER_1, 0);
            sendWithoutResponse(Action.COMMIT, MEMBER_1, roll);
            if (roll == INDETERMINATE) {
                step(Action.DELIVER_RESPONSE, MEMBER_1, 0);
            }
            complete(Action.ASSIGN, MEMBER_2);

            assertEquals(List.of("g a fail {SKIPPED=1}"), verdicts());
        }
    }

    @Test
    void isIncompleteIfOnlyCommitHasNoResponse() throws Exception {
        complete(Action.ASSIGN, MEMBER_1);
        complete(Action.FETCH, MEMBER_1);
        step(Action.SKIP, MEMBER_1, 0);
        sendWithoutResponse(Action.COMMIT, MEMBER_1, SUCCESS);

        assertEquals(List.of("g a incomplete {}"), verdicts());
    }

    /**
     * A member and an operator both request the offset that the group later resumes from. Neither gets a definite
     * response.
     */
    @Test
    void isIncompleteIfMemberOrOperatorMayHaveSetOffset() throws Exception {
        createCluster(true);
        complete(Action.FETCH, MEMBER_1);
        step(Action.COMMIT, MEMBER_1, SUCCESS);
        step(Action.RESET_OFFSETS, MEMBER_1, 0);
        step(Action.RESET_OFFSETS, MEMBER_1, 16 + INDETERMINATE);
        step(Action.FETCH, MEMBER_1, SUCCESS);
        complete(Action.FETCH, MEMBER_2);

        assertEquals(List.of("g a incomplete {}"), verdicts());
    }

    /** The group skips a record, and its commit is indeterminate. An operator then resets to the same offset. */
    @Test
    void offsetResetDoesNotHideIndeterminateCommit() throws Exception {
        complete(Action.ASSIGN, MEMBER_1);
        complete(Action.FETCH, MEMBER_1);
        step(Action.SKIP, MEMBER_1, 0);
        sendWithoutResponse(Action.COMMIT, MEMBER_1, INDETERMINATE);
        step(Action.DELIVER_RESPONSE, MEMBER_1, 0);
        step(Action.RESET_OFFSETS, MEMBER_1, 4);

        assertEquals(List.of("g a incomplete {}"), verdicts());
    }

    @Test
    void isIncompleteIfTransactionWithOffsetsHasUnknownResult() throws Exception {
        complete(Action.ASSIGN, MEMBER_1);
        complete(Action.FETCH, MEMBER_1);
        step(Action.SKIP, MEMBER_1, 0);
        complete(Action.INIT_TRANSACTIONS, TXN_PRODUCER_1);
        complete(Action.SEND, TXN_PRODUCER_1);
        cluster.run(new Step(Action.COMMIT_IN_TRANSACTION, TXN_PRODUCER_1, 0, 0)); // Roll 0 selects MEMBER_1.
        step(Action.HANDLE_REQUEST, TXN_PRODUCER_1, SUCCESS);
        step(Action.DELIVER_RESPONSE, TXN_PRODUCER_1, 0);
        sendWithoutResponse(Action.END_TRANSACTION, TXN_PRODUCER_1, SUCCESS);

        assertEquals(List.of("a incomplete {}", "g a incomplete {}"), verdicts());
    }

    @Test
    void reportsNoSkippedRecordsAfterTopicIsRecreated() throws Exception {
        createCluster(true);
        complete(Action.ASSIGN, MEMBER_1);
        complete(Action.FETCH, MEMBER_1);
        complete(Action.COMMIT, MEMBER_1);
        step(Action.RECREATE_TOPIC, MEMBER_1, 0);
        complete(Action.SEND, ACKS_1_PRODUCER);
        complete(Action.ASSIGN, MEMBER_1);
        complete(Action.FETCH, MEMBER_1);
        complete(Action.SEND, ACKS_1_PRODUCER);
        complete(Action.FETCH, MEMBER_1);
        complete(Action.COMMIT, MEMBER_1);

        assertEquals(List.of("a pass {}", "g a pass {}"), verdicts());
    }

    /** The first attempt is stored. The retry is acknowledged, but its copy is lost in a failover. */
    @Test
    void passesIfOneOfTwoCopiesSurvives() throws Exception {
        for (boolean isNoticedAtOnce : new boolean[] {true, false}) {
            createCluster();
            sendWithoutResponse(Action.SEND, ACKS_1_PRODUCER, SUCCESS);
            step(Action.DISCONNECT, ACKS_1_PRODUCER, isNoticedAtOnce ? 0 : 1);
            step(Action.RETRY, ACKS_1_PRODUCER, 0);
            step(Action.HANDLE_REQUEST, ACKS_1_PRODUCER, UNREPLICATED);
            step(Action.DELIVER_RESPONSE, ACKS_1_PRODUCER, 0);
            step(Action.FAIL_OVER, ACKS_1_PRODUCER, 0);

            assertEquals(List.of("a pass {}"), verdicts());
        }
    }

    @Test
    void reportsRecordsSkippedAtStartOfAddedPartition() throws Exception {
        createCluster(true);
        complete(Action.ASSIGN, MEMBER_1);
        complete(Action.FETCH, MEMBER_1);
        step(Action.ADD_PARTITION, MEMBER_1, 0);
        for (int client : new int[] {ACKS_1_PRODUCER, MEMBER_1}) {
            cluster.run(new Step(client == ACKS_1_PRODUCER ? Action.SEND : Action.ASSIGN, client, 4, SUCCESS));
            step(Action.HANDLE_REQUEST, client, SUCCESS);
            step(Action.DELIVER_RESPONSE, client, 0);
        }
        cluster.run(new Step(Action.FETCH, MEMBER_1, 4, SUCCESS));

        assertEquals(List.of("a pass {}", "g a fail {SKIPPED=2}"), verdicts());
    }

    /** The first attempt gets no response, and its copy is deleted. The copy from the retry is lost in a failover. */
    @Test
    void isIncompleteIfSurvivingCopyMayHaveBeenDeleted() throws Exception {
        sendWithoutResponse(Action.SEND, ACKS_1_PRODUCER, SUCCESS);
        step(Action.DISCONNECT, ACKS_1_PRODUCER, 0);
        step(Action.DELETE_RECORDS, ACKS_1_PRODUCER, 4);
        step(Action.RETRY, ACKS_1_PRODUCER, 0);
        step(Action.HANDLE_REQUEST, ACKS_1_PRODUCER, UNREPLICATED);
        step(Action.DELIVER_RESPONSE, ACKS_1_PRODUCER, 0);
        step(Action.FAIL_OVER, ACKS_1_PRODUCER, 0);

        assertEquals(List.of("a incomplete {EXPIRED=1}"), verdicts());
    }

    @Test
    void doesNotReportDeliberatelyDeletedRecordsAsExpired() throws Exception {
        complete(Action.SEND, ACKS_1_PRODUCER);
        step(Action.DELETE_RECORDS, ACKS_1_PRODUCER, 4);

        assertEquals(List.of("a pass {}"), verdicts());
    }
}
