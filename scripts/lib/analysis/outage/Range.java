package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * The lowest and the highest value of a figure that the evidence allows, in microseconds.
 *
 * @param most {@code NEVER} if nothing limits the figure
 * @param lack the evidence that would lower the highest value
 */
public record Range(long least, long most, Lack lack) {
    static final Range ZERO = exactly(0);

    private static final long CLOSE_MICROS = 250_000;
    private static final double CLOSE_SHARE = 0.1;
    private static final double MICROS_PER_SECOND = 1e6;

    /** Each constant has advice in the messages on outages. */
    public enum Lack {
        WRITER("lack.writer"),
        PARTITIONS("lack.partitions"),
        END_OF_STALL("lack.end-of-stall"),
        CONSUMERS("lack.consumers"),
        PROCESSING("lack.processing"),
        WATCHER("lack.watcher"),
        CONTROLLER_WATCHER("lack.controller-watcher"),
        EFFECT("lack.effect"),
        ONE_CLOCK("lack.one-clock"),
        WHOLE_EVENTS("lack.whole-events");

        final String key;

        Lack(String key) {
            this.key = key;
        }
    }

    public Range {
        least = Math.max(0, least);
        most = Math.max(least, most);
    }

    static Range exactly(long micros) {
        return new Range(micros, micros, Lack.WRITER);
    }

    static Range upTo(long most, Lack lack) {
        return new Range(0, most, lack);
    }

    /** Returns the time from one moment to another, which may be {@code NEVER}. */
    static long between(long from, long to) {
        return to == NEVER ? NEVER : to - from;
    }

    /** Returns the range of the higher of two values. */
    public Range max(Range other) {
        return new Range(
                Math.max(least, other.least), Math.max(most, other.most), other.most > most ? other.lack : lack);
    }

    /** Returns the range of the lower of two values. */
    Range min(Range other) {
        return new Range(
                Math.min(least, other.least), Math.min(most, other.most), other.most < most ? other.lack : lack);
    }

    public boolean isBounded() {
        return most != NEVER;
    }

    /** Returns true if one number describes the figure well enough. */
    public boolean isClose() {
        return isBounded() && most - least <= Math.max(CLOSE_MICROS, CLOSE_SHARE * most);
    }

    /** Returns "A to B", or "at least A" if there is no upper bound. The key's message formats the seconds. */
    public String describeBounds(Messages words, String key) {
        String lowest = words.text(key, least / MICROS_PER_SECOND);
        return isBounded()
                ? words.text("outages.range", lowest, words.text(key, most / MICROS_PER_SECOND))
                : words.text("outages.at-least", lowest);
    }

    public boolean isUnknown() {
        return least == 0 && !isBounded();
    }

    public Result against(long limitMicros) {
        if (most <= limitMicros) {
            return Result.PASS;
        }

        return least > limitMicros ? Result.FAIL : Result.INCOMPLETE;
    }

    public EventFields fields() {
        return new EventFields().with("leastMs", least / 1e3).with("mostMs", isBounded() ? most / 1e3 : null);
    }
}
