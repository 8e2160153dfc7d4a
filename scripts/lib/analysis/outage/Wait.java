package scripts.lib.analysis.outage;

import scripts.lib.core.writes.Stall;

/**
 * A time in which a record waited, in microseconds.
 *
 * @param ended false if it lasted longer than it was measured
 */
public record Wait(long from, long to, boolean ended) {
    static final long MIN_STALL_MICROS = Stall.MIN_MS * 1_000;

    public long length() {
        return to - from;
    }

    boolean isStall() {
        return length() >= MIN_STALL_MICROS;
    }
}
