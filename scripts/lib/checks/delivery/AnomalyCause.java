package scripts.lib.checks.delivery;

import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Why records are lost, or there twice, as far as the evidence decides it. This is the only place that decides it: who
 * shows a verdict shows its reasons.
 *
 * <p>The order is the policy: a cause explains what those before it leave unexplained. To add one, add it here, what it
 * is decided by to {@link Evidence}, and its texts {@code reason.NAME} and {@code advice.NAME}, of a loss also
 * {@code those.NAME}, to both delivery-messages files.
 */
public enum AnomalyCause {
    /** An idempotent client must number its batches: the broker takes the second of one number for the first again. */
    REUSED_NUMBER("reused-number", Anomaly.LOST, Evidence::withReusedNumber),
    POWER_CUT("power-cut", Anomaly.LOST, all(Evidence::mayAllHaveLostPower)),
    LEADER_ALONE("leader-alone", Anomaly.LOST, all(evidence -> evidence.writesWith("1"))),
    /** For records of which nothing else is known. */
    NOT_THE_CLIENT("not-the-client", Anomaly.LOST, all(evidence -> evidence.writesWith("all"))),
    SENT_AGAIN("sent-again", Anomaly.DUPLICATE, all(evidence -> evidence.isIdempotent(false))),
    DESPITE_IDEMPOTENCE("despite-idempotence", Anomaly.DUPLICATE, all(evidence -> evidence.isIdempotent(true)));

    final String name;
    /** What it explains. */
    final Anomaly of;

    private final ToLongFunction<Evidence> explained;

    /** @param explained how many records of a producer it explains; those that are explained already do not count */
    AnomalyCause(String name, Anomaly of, ToLongFunction<Evidence> explained) {
        this.name = name;
        this.of = of;
        this.explained = explained;
    }

    /** Returns that a cause explains all records of a producer, or none. */
    private static ToLongFunction<Evidence> all(Predicate<Evidence> holds) {
        return evidence -> holds.test(evidence) ? Long.MAX_VALUE : 0;
    }

    /** Returns how many of a producer's records it explains; this may be more than there are. */
    long explained(Evidence producer) {
        return explained.applyAsLong(producer);
    }
}
