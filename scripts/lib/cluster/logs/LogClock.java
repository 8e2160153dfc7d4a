package scripts.lib.cluster.logs;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;

/**
 * Tracks the current time while a log is read line by line.
 *
 * <p>A log may list its newest line first, and its order is known only after the last line. If the timestamps have no
 * date, the order determines whether crossing midnight leads to the next day or to the previous one. The clock
 * therefore calculates each line's time for both orders.
 */
final class LogClock {
    /** The time of a line under each of the two possible orders of the log. */
    record Moment(Instant ifOldestFirst, Instant ifNewestFirst) {}

    /** A larger jump between two timestamps without a date means that the log has crossed midnight. */
    private static final Duration HALF_DAY = Duration.ofHours(12);

    private Moment current = new Moment(Instant.EPOCH, Instant.EPOCH);
    private Moment first;
    private boolean hasDate;
    private int forwardSteps;
    private int backwardSteps;

    void set(Instant time) {
        hasDate = true;
        advance(new Moment(time, time), Duration.between(current.ifOldestFirst, time));
    }

    /**
     * Sets a time without a date. It belongs to the same day as the previous line, unless the log has crossed midnight.
     * Once a line with a date has been read, times without a date are ignored.
     */
    void set(LocalTime timeOfDay) {
        if (hasDate) {
            return;
        }

        Instant ifOldestFirst = onSameDay(current.ifOldestFirst, timeOfDay);
        if (ifOldestFirst.isBefore(current.ifOldestFirst.minus(HALF_DAY))) {
            ifOldestFirst = ifOldestFirst.plus(Duration.ofDays(1));
        }

        Instant ifNewestFirst = onSameDay(current.ifNewestFirst, timeOfDay);
        if (first != null && ifNewestFirst.isAfter(current.ifNewestFirst.plus(HALF_DAY))) {
            ifNewestFirst = ifNewestFirst.minus(Duration.ofDays(1));
        }

        Duration step = Duration.between(current.ifOldestFirst, ifOldestFirst);
        boolean crossedMidnightBackward = step.compareTo(HALF_DAY) > 0;
        advance(new Moment(ifOldestFirst, ifNewestFirst), crossedMidnightBackward ? step.negated() : step);
    }

    /** Only the sign of {@code step} matters. It counts as evidence for the order of the log. */
    private void advance(Moment next, Duration step) {
        if (first == null) {
            first = next;
        } else if (step.isNegative()) {
            backwardSteps++;
        } else if (!step.isZero()) {
            forwardSteps++;
        }
        current = next;
    }

    private static Instant onSameDay(Instant reference, LocalTime timeOfDay) {
        return timeOfDay.atDate(utcDate(reference)).toInstant(ZoneOffset.UTC);
    }

    static LocalDate utcDate(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }

    /** Returns the time of the line that was read last. */
    Moment current() {
        return current;
    }

    /**
     * Returns the time that matches the log's order. Call this after the last line has been read.
     *
     * @param moment null for a line that precedes the first timestamp; such a line gets that timestamp
     */
    Instant resolve(Moment moment) {
        if (first == null) {
            return Instant.EPOCH;
        }

        Moment known = moment == null ? first : moment;
        return isNewestFirst() ? known.ifNewestFirst : known.ifOldestFirst;
    }

    boolean isNewestFirst() {
        return backwardSteps > forwardSteps;
    }

    boolean hasTimestamps() {
        return first != null;
    }

    boolean hasDate() {
        return hasDate;
    }
}
