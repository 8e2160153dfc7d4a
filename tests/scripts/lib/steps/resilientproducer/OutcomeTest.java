package scripts.lib.steps.resilientproducer;

import static org.junit.jupiter.api.Assertions.*;

import java.time.*;
import java.util.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.*;

/** Tests the outcomes of sends without a cluster. */
class OutcomeTest {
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
}
