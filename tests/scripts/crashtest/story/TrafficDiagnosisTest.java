package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.crashtest.story.Mechanism.DIVERTED;
import static scripts.crashtest.story.Mechanism.DROPPED_BATCH;
import static scripts.crashtest.story.Mechanism.EARLY_COMMIT;
import static scripts.crashtest.story.Mechanism.HALF_DONE;
import static scripts.crashtest.story.Mechanism.IGNORED_FAILURE;
import static scripts.crashtest.story.Mechanism.IGNORED_REJECTION;
import static scripts.crashtest.story.Mechanism.IGNORED_TIMEOUT;
import static scripts.crashtest.story.Mechanism.LEFT_IN_BACKGROUND;
import static scripts.crashtest.story.Mechanism.NEVER_DELIVERED;
import static scripts.crashtest.story.Mechanism.NOT_DELIVERED_AGAIN;
import static scripts.crashtest.story.Mechanism.REMOVED_FROM_SINK;
import static scripts.crashtest.story.Mechanism.SKIPPED_REPETITION;
import static scripts.crashtest.story.Mechanism.TOMBSTONE;
import static scripts.crashtest.story.Mechanism.UNCOMMITTED_TRANSACTION;
import static scripts.crashtest.story.Mechanism.UNSEEN;
import static scripts.crashtest.story.Mechanism.WEAK_ACKS;
import static scripts.crashtest.story.PlantedTrace.cell;
import static scripts.crashtest.story.PlantedTrace.traffic;

import org.junit.jupiter.api.Test;

/** Checks the conclusions that follow from the traffic to Kafka and from the outputs. */
class TrafficDiagnosisTest {
    private static final String COMMITTED = "The application committed the record";
    private static final String EARLY = " before Kafka had acknowledged its output.";
    private static final String WAIT = " Wait for the writes before you commit the offset.";

    @Test
    void outputCanBeRemovedAgain() {
        traffic("deliver, sink 1, sink -1").assertCauses(REMOVED_FROM_SINK);
        traffic("deliver, tombstone").assertCauses(TOMBSTONE);
        traffic("deliver, arrive, tombstone, commit").assertLoss("", UNSEEN, DIVERTED);
    }

    @Test
    void weakAcksExplainOnlyOutputThatNeverArrived() {
        traffic("deliver, write out SENT_WITHOUT_ACKS").assertCauses(WEAK_ACKS);
        traffic("deliver, sink 1, write out ACKNOWLEDGED_BY_LEADER, write out REJECTED")
                .assertLoss(
                        "Only the leader acknowledged the output, because the application uses acks=1. Use acks=all.",
                        WEAK_ACKS);
        traffic("deliver, write out ACKNOWLEDGED_BY_LEADER, arrive").assertLoss("", UNSEEN, DIVERTED);
    }

    @Test
    void anOpenTransactionGetsAdviceOnlyIfTheOffsetWasCommitted() {
        String write = "write out ACKNOWLEDGED_IN_TRANSACTION";
        String fact = "The application wrote the output in a transaction that it never committed.";
        traffic(write).assertLoss(fact, UNCOMMITTED_TRANSACTION);
        traffic(write + ", accept").assertLoss(fact, UNCOMMITTED_TRANSACTION);
        traffic(write + ", commit")
                .assertLoss(
                        fact + " Commit the offsets in the same transaction, and seek back after an abort.",
                        UNCOMMITTED_TRANSACTION);
    }

    @Test
    void aDiversionNamesTheLastTopicThatStoredTheRecord() {
        traffic("write retry ACKNOWLEDGED, write dlq ACKNOWLEDGED_BY_LEADER, write other REJECTED")
                .assertLoss(
                        "The application wrote the record to dlq, and not to its output. If that is intended, add"
                                + " --output dlq.",
                        DIVERTED);
        traffic("reads retry, write retry ACKNOWLEDGED")
                .assertLoss(
                        "The application wrote the record to retry, which it also reads. From there, the record never"
                                + " reached the sink or out.",
                        DIVERTED);
        traffic("deliver, write out ACKNOWLEDGED").assertLoss("", UNSEEN, DIVERTED);
    }

    @Test
    void aFetchPastTheRecordExplainsItsLoss() {
        String steps = "fetch-from 0, deliver, crash, fetch-from 11";
        String fact = "After a restart, the application didn't fetch the record";
        traffic(steps)
                .assertLoss(
                        fact + ", although its group hadn't committed it. Make it resume from its committed offsets.",
                        NOT_DELIVERED_AGAIN);
        traffic(steps)
                .withoutCommits()
                .assertLoss(
                        fact
                                + ". It commits no offsets to Kafka. Make it store its position after its work, and"
                                + " resume there.",
                        NOT_DELIVERED_AGAIN);
        traffic("fetch-from 11").assertCauses(NEVER_DELIVERED);
        traffic("fetch-from 11, deliver").assertCauses(UNSEEN, DIVERTED);
    }

    @Test
    void aRejectionWasIgnoredUnlessACrashCameFirst() {
        String steps = "deliver, write out REJECTED";
        String text =
                ", although Kafka rejected its output. Check the result of each write before you commit the offset.";
        traffic(steps).assertLoss("The application went on" + text, IGNORED_REJECTION);
        traffic(steps + ", commit, crash").assertLoss(COMMITTED + text, IGNORED_REJECTION);
        traffic(steps + ", crash").assertLoss("", UNSEEN, DIVERTED);
        traffic(steps).withPoller().assertCauses(IGNORED_REJECTION, SKIPPED_REPETITION, LEFT_IN_BACKGROUND);
    }

    @Test
    void aCommitWithoutAcknowledgedOutputIsEarly() {
        traffic("fault crash-app APP, deliver, commit, crash")
                .withServers()
                .assertLoss(COMMITTED + EARLY + WAIT, EARLY_COMMIT);
        traffic("deliver, write out UNACKNOWLEDGED, commit").assertLoss(COMMITTED + EARLY + WAIT, EARLY_COMMIT);
    }

    @Test
    void anotherServerMayBeAnOutboxUnlessItIsTheOnlyOutput() {
        PlantedTrace planted = traffic("deliver, commit, crash").withServers("db:5432");
        planted.assertLoss(COMMITTED + EARLY, EARLY_COMMIT, LEFT_IN_BACKGROUND, SKIPPED_REPETITION);
        planted.withOutputs().assertLoss(COMMITTED + " before it had stored it." + WAIT, EARLY_COMMIT);
    }

    @Test
    void automaticCommitsAreBlamedOnlyForInputFromKafka() {
        String text = traffic("deliver, commit, crash")
                .withBaselineCommits(2, 0, 4900, 9800)
                .diagnosis()
                .ofLoss()
                .text();
        assertTrue(text.contains("about every 5 s") && text.contains("enable.auto.commit=false"), text);
        traffic("write out UNACKNOWLEDGED, accept")
                .withBaselineCommits(2, 0, 4900, 9800)
                .assertLoss(
                        "The application accepted the request" + EARLY + " Wait for the writes before you respond.",
                        EARLY_COMMIT);
    }

    @Test
    void aBadRecordExplainsOnlyACommittedNeighbor() {
        traffic("deliver, commit, crash")
                .withSkipReason("after a bad record.")
                .assertLoss(COMMITTED + " without any output, after a bad record.", DROPPED_BATCH);
        traffic("deliver").withSkipReason("after a bad record.").assertLoss("", UNSEEN, DIVERTED);
    }

    @Test
    void theFaultsLimitTheHiddenCauses() {
        traffic("deliver, commit").assertLoss(COMMITTED + " without any output.", UNSEEN, DIVERTED);
        traffic("fault cut CLUSTER, deliver, commit, crash").assertCauses(UNSEEN, DIVERTED, EARLY_COMMIT);
        traffic("deliver, commit, crash@2").assertCauses(UNSEEN, DIVERTED, EARLY_COMMIT);
        traffic("deliver, deliver").assertCauses(UNSEEN, DIVERTED, SKIPPED_REPETITION);
        traffic("fault fail-dependency DEPENDENCY, deliver")
                .assertCauses(UNSEEN, DIVERTED, SKIPPED_REPETITION, IGNORED_FAILURE);
        traffic("fault hang-dependency DEPENDENCY, deliver")
                .assertCauses(UNSEEN, DIVERTED, SKIPPED_REPETITION, IGNORED_FAILURE, IGNORED_TIMEOUT);
        cell("POST", "deliver, commit, crash")
                .assertCauses(UNSEEN, DIVERTED, EARLY_COMMIT, SKIPPED_REPETITION, IGNORED_FAILURE, IGNORED_TIMEOUT);
        traffic("deliver").withPoller().assertCauses(UNSEEN, DIVERTED, LEFT_IN_BACKGROUND);
        traffic("accept, crash").assertCauses(UNSEEN, DIVERTED, EARLY_COMMIT, SKIPPED_REPETITION, HALF_DONE);
    }
}
