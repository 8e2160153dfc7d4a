package scripts.lib.steps.resilientproducer;

import static org.junit.jupiter.api.Assertions.*;

import java.time.*;
import java.time.temporal.ChronoUnit;
import java.util.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.*;

/** Tests the outcomes of sends, and the gaps between acknowledgements, without a cluster. */
class OutcomesAndGapsTest {
    private static void outcome(Outcome wanted, Throwable error, Outcome.Moment moment) {
        assertEquals(wanted, Outcome.of(-1, error, moment), () -> error + " " + moment);
    }

    @Test
    void onlyWhatWasCertainlyNotWrittenHasFailed() {
        assertEquals(Outcome.ACKNOWLEDGED, Outcome.of(0, null, Outcome.Moment.AFTER_RETRY));
        outcome(Outcome.INDETERMINATE, null, Outcome.Moment.FIRST_TRY); // acks=0
        for (Exception e : List.of(
                new TimeoutException(),
                new RecordTooLargeException(),
                new SerializationException(),
                new InvalidTopicException("?"))) {
            outcome(Outcome.FAILED, e, Outcome.Moment.INSIDE_SEND);
            outcome(Outcome.INDETERMINATE, e, Outcome.Moment.FIRST_TRY);
        }
        outcome(Outcome.FAILED, new TopicAuthorizationException("t"), Outcome.Moment.INSIDE_SEND);
        outcome(Outcome.FAILED, new TopicAuthorizationException("t"), Outcome.Moment.FIRST_TRY);
        outcome(Outcome.INDETERMINATE, new TopicAuthorizationException("t"), Outcome.Moment.AFTER_RETRY);
        for (Exception e : List.of(
                new NotLeaderOrFollowerException(),
                new NotEnoughReplicasAfterAppendException(""),
                new DisconnectException(),
                new InvalidProducerEpochException(""))) {
            outcome(Outcome.INDETERMINATE, e, Outcome.Moment.AFTER_RETRY);
            outcome(Outcome.INDETERMINATE, e, Outcome.Moment.INSIDE_SEND);
        }
    }

    private static Gaps.Gap span(int partition, long from, long to) {
        Instant began = Instant.EPOCH.plus(from, ChronoUnit.MICROS);
        return new Gaps.Gap(partition, began, Duration.of(to - from, ChronoUnit.MICROS));
    }

    @Test
    void gapsAreBetweenAcknowledgementsAndForAPartitionWhileAMessageWaits() {
        var gaps = new Gaps();
        gaps.sent(0, 0);
        assertEquals(List.of(), gaps.acknowledged(0, 10), "nothing is known before the first acknowledgement");
        assertEquals(Map.of(), gaps.longest());
        gaps.sent(1, 20);
        assertEquals(List.of(span(-1, 10, 50), span(1, 20, 50)), gaps.acknowledged(1, 50));
        gaps.sent(0, 1000);
        assertEquals(
                List.of(span(-1, 50, 1005), span(0, 1000, 1005)),
                gaps.acknowledged(0, 1005),
                "partition 0 had nothing to acknowledge until 1000");
        assertEquals(Map.of(0, span(0, 1000, 1005), 1, span(1, 20, 50), -1, span(-1, 50, 1005)), gaps.longest());
        assertEquals(List.of(), gaps.end(9999), "no message waits");
    }

    @Test
    void anOutageOfOnePartitionShowsWhileAnotherGoesOn() {
        var gaps = new Gaps();
        gaps.sent(0, 0);
        gaps.acknowledged(0, 1);
        for (int t = 10; t < 100; t += 10) {
            gaps.sent(0, t);
            gaps.sent(1, t);
            gaps.acknowledged(0, t + 1);
        }
        assertEquals(List.of(span(-1, 91, 100), span(1, 10, 100)), gaps.acknowledged(1, 100));
        assertEquals(List.of(span(-1, 100, 300), span(1, 100, 300)), gaps.end(300), "its other messages wait on");
    }

    @Test
    void aSendThatEndedWithoutAcknowledgementLeavesThePartitionWaiting() {
        var gaps = new Gaps();
        gaps.sent(0, 0);
        gaps.acknowledged(0, 1);
        gaps.sent(0, 10);
        gaps.unresolved(0);
        gaps.sent(0, 500);
        assertEquals(List.of(span(-1, 1, 600), span(0, 10, 600)), gaps.acknowledged(0, 600));
    }
}
