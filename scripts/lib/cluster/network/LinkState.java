package scripts.lib.cluster.network;

/** The current faults of one link. All listeners and connections of the link share one instance. */
final class LinkState {
    private boolean cut;
    private int delayMs;

    void set(boolean cut, int delayMs) {
        this.cut = cut;
        this.delayMs = delayMs;
    }

    boolean isCut() {
        return cut;
    }

    /** Returns the delay for requests. Responses aren't delayed. */
    int delayMs() {
        return delayMs;
    }
}
