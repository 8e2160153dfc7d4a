package scripts.lib.checks.delivery;

/** When the first and the last lost record were acknowledged, in milliseconds. */
record LossTimes(long from, long to) {
    static final LossTimes NONE = new LossTimes(-1, -1);

    boolean areKnown() {
        return from >= 0;
    }

    LossTimes and(long time) {
        return areKnown() ? new LossTimes(Math.min(from, time), Math.max(to, time)) : new LossTimes(time, time);
    }
}
