package scripts.lib.cluster.logs;

import java.time.*;

/**
 * Goes with a log from line to line. Whether a log has its newest line first is known only at its end, and without
 * dates, midnight depends on it. So each line has a time for either order.
 */
final class LogClock {
    /** When a line was written, if the log has its oldest line first, and if it has its newest line first. */
    record Moment(Instant inOrder, Instant inReverse) {}

    private static final Duration HALF_A_DAY = Duration.ofHours(12);

    private Moment now = new Moment(Instant.EPOCH, Instant.EPOCH);
    private Moment first;
    private boolean hasDate;
    private int later;
    private int earlier;

    void set(Instant at) {
        hasDate = true;
        count(Duration.between(now.inOrder, at));
        now = new Moment(at, at);
        if (first == null) {
            first = now;
        }
    }

    /**
     * Takes a time without a date: it is of the day of the line before, or of the one that midnight separates. Where
     * other lines have a date, it says nothing.
     */
    void set(LocalTime clock) {
        if (hasDate) {
            return;
        }
        Instant inOrder = clock.atDate(day(now.inOrder)).toInstant(ZoneOffset.UTC);
        Instant inReverse = clock.atDate(day(now.inReverse)).toInstant(ZoneOffset.UTC);
        if (inOrder.isBefore(now.inOrder.minus(HALF_A_DAY))) {
            inOrder = inOrder.plus(Duration.ofDays(1));
        }
        if (inReverse.isAfter(now.inReverse.plus(HALF_A_DAY)) && first != null) {
            inReverse = inReverse.minus(Duration.ofDays(1));
        }
        Duration step = Duration.between(now.inOrder, inOrder);
        count(step.compareTo(HALF_A_DAY) > 0 ? step.negated() : step);
        now = new Moment(inOrder, inReverse);
        if (first == null) {
            first = now;
        }
    }

    private void count(Duration step) {
        if (first == null || step.isZero()) {
            return;
        }
        if (step.isNegative()) {
            earlier++;
        } else {
            later++;
        }
    }

    static LocalDate day(Instant at) {
        return LocalDate.ofInstant(at, ZoneOffset.UTC);
    }

    /** Returns when the last line was written. */
    Moment now() {
        return now;
    }

    /** Returns the time that a line has now that the log was read. @param moment null: before the first time */
    Instant at(Moment moment) {
        if (first == null) {
            return Instant.EPOCH;
        }
        Moment known = moment == null ? first : moment;
        return isNewestFirst() ? known.inReverse : known.inOrder;
    }

    boolean isNewestFirst() {
        return earlier > later;
    }

    /** Returns whether any line had a time. */
    boolean isKnown() {
        return first != null;
    }

    boolean hasDate() {
        return hasDate;
    }
}
