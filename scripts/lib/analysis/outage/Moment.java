package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.time.Instant;
import scripts.lib.core.events.Event;

/**
 * When something happened in the cluster. A watcher only knows that it was between two of its looks.
 *
 * @param by when it was seen, or {@code NEVER}
 */
record Moment(long notBefore, long by) {
    /** A broker may tell a watcher of a change this long after the clients have felt it. */
    static final long LAG_MICROS = 250_000;

    /** Nothing had to happen, because the fault had no such effect. */
    static final Moment NEEDLESS = new Moment(Long.MIN_VALUE, Long.MIN_VALUE);

    static final Moment UNSEEN = new Moment(Long.MIN_VALUE, NEVER);

    boolean isSeen() {
        return by != NEVER;
    }

    Moment later(Moment other) {
        return new Moment(Math.max(notBefore, other.notBefore), Math.max(by, other.by));
    }

    Range since(long at, Range.Lack lack) {
        return new Range(Math.max(at, Math.min(notBefore, by)) - at, Range.between(at, Math.max(at, by)), lack);
    }

    /** Returns when it was seen, or null. */
    Instant seen() {
        return equals(NEEDLESS) ? null : instant(by);
    }

    /** Returns null for {@code NEVER}. */
    static Instant instant(long micros) {
        return micros == NEVER ? null : Event.instant(micros);
    }
}
