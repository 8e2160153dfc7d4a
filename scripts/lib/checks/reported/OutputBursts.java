package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;

/**
 * Recognizes a program that prints the lines of a whole batch at once, and flushes them itself.
 *
 * <p>A full buffer is flushed in large blocks, and a timer flushes at moments that are unrelated to the program's
 * commits. So neither explains small bursts of whole lines that keep arriving just before a commit.
 */
final class OutputBursts {
    private static final int MAX_BURSTS = 1000;
    private static final int MIN_BURSTS = 4;

    /** Reads that follow each other this closely belong to one burst. */
    private static final long MAX_GAP_MS = 30;

    /** A burst comes just before a commit if it arrives in this last part of the time since the previous commit. */
    private static final double JUST_BEFORE = 0.2;

    private static final double MIN_SHARE_JUST_BEFORE = 0.75;

    private record Burst(long endMs, int bytes, boolean endsWithLine) {}

    private final List<Burst> bursts = new ArrayList<>();

    void addRead(long nowMs, int bytes, boolean endsWithLine) {
        int last = bursts.size() - 1;
        if (last >= 0 && nowMs - bursts.get(last).endMs <= MAX_GAP_MS) {
            bursts.set(last, new Burst(nowMs, saturatedSum(bursts.get(last).bytes, bytes), endsWithLine));
        } else if (bursts.size() < MAX_BURSTS) {
            bursts.add(new Burst(nowMs, bytes, endsWithLine));
        }
    }

    private static int saturatedSum(int first, int second) {
        return (int) Math.min(Integer.MAX_VALUE, (long) first + second);
    }

    /** @param minBlockBytes the size of the smallest buffer that libraries use */
    boolean areInStepWith(NavigableSet<Long> commitTimesMs, int minBlockBytes) {
        int betweenCommits = 0;
        int justBeforeCommit = 0;
        for (Burst burst : bursts) {
            if (burst.bytes >= minBlockBytes || !burst.endsWithLine) {
                return false;
            }

            // The proxy may see the commit a moment before the reader sees the lines.
            Long nextMs = commitTimesMs.ceiling(burst.endMs - MAX_GAP_MS / 10);
            Long previousMs = nextMs == null ? null : commitTimesMs.lower(nextMs);
            if (previousMs != null) {
                betweenCommits++;
                justBeforeCommit += nextMs - burst.endMs < JUST_BEFORE * (nextMs - previousMs) ? 1 : 0;
            }
        }
        return justBeforeCommit >= MIN_BURSTS && justBeforeCommit > MIN_SHARE_JUST_BEFORE * betweenCommits;
    }
}
