package scripts.lib.teaching.mystery;

import java.util.Locale;

/** A change that would shorten an outage or prevent data loss. The constants are the choices of the last question. */
enum Remedy {
    /** Reduce {@code broker.session.timeout.ms}. */
    SESSION,
    /** Reduce the producer's {@code request.timeout.ms}. */
    CLIENT,
    /** Reduce {@code replica.lag.time.max.ms}. */
    LAG,
    /** Run five controllers instead of three. */
    VOTERS,
    /** Use a faster network, because no setting helps. */
    LINK,
    /** Produce with {@code acks=all}. */
    ACKS;

    /** Returns the suffix of the message keys for this remedy. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
