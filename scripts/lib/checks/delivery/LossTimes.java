package scripts.lib.checks.delivery;

/** The acknowledgement times of the first and the last lost record, in epoch milliseconds. */
record LossTimes(long from, long to) {
    static final LossTimes NONE = new LossTimes(-1, -1);

    boolean areKnown() {
        return from >= 0;
    }

    /** Returns this interval, widened to include the given time. */
    LossTimes and(long timeMs) {
        if (!areKnown()) {
            return new LossTimes(timeMs, timeMs);
        }
        return new LossTimes(Math.min(from, timeMs), Math.max(to, timeMs));
    }
}
