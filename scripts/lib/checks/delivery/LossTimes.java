package scripts.lib.checks.delivery;

/** The acknowledgement times of the first and the last lost record, in epoch milliseconds. */
record LossTimes(long firstMs, long lastMs) {
    static final LossTimes NONE = new LossTimes(-1, -1);

    boolean areKnown() {
        return firstMs >= 0;
    }

    /** Returns this interval, widened to include the given time. */
    LossTimes including(long timeMs) {
        if (!areKnown()) {
            return new LossTimes(timeMs, timeMs);
        }
        return new LossTimes(Math.min(firstMs, timeMs), Math.max(lastMs, timeMs));
    }
}
