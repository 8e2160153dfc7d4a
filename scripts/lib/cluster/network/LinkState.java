package scripts.lib.cluster.network;

/** What happens to a link now. */
final class LinkState {
    private boolean isCut;
    private int delayMs;

    void set(boolean nowCut, int nowDelayMs) {
        isCut = nowCut;
        delayMs = nowDelayMs;
    }

    boolean isCut() {
        return isCut;
    }

    /** Returns by how much requests are late. */
    int delayMs() {
        return delayMs;
    }
}
