package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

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

    /** The proxy can see a commit this long before the reader sees the lines that preceded it. */
    private static final long MAX_READER_DELAY_MS = 20;

    /** If commits follow each other more closely, every burst comes just before one of them. */
    private static final long MIN_COMMIT_INTERVAL_MS = 10 * MAX_READER_DELAY_MS;

    private record Burst(long startMs, long bytes, boolean endsWithLine) {}

    private final List<Burst> bursts = new ArrayList<>();
    private long lastEndMs;

    /** Adds a read that returned at {@code startMs}, and whose lines had been searched at {@code endMs}. */
    void addRead(long startMs, long endMs, int bytes, boolean endsWithLine) {
        if (bursts.size() == MAX_BURSTS) {
            return;
        }

        if (!bursts.isEmpty() && startMs - lastEndMs <= MAX_GAP_MS) {
            Burst open = bursts.removeLast();
            bursts.add(new Burst(open.startMs, open.bytes + bytes, endsWithLine));
        } else {
            bursts.add(new Burst(startMs, bytes, endsWithLine));
        }
        lastEndMs = endMs;
    }

    /** @param minBlockBytes the size of the smallest buffer that libraries use */
    boolean areInStepWith(NavigableSet<Long> commitTimesMs, int minBlockBytes) {
        int betweenCommits = 0;
        NavigableSet<Long> commitsAfterBurst = new TreeSet<>();
        for (Burst burst : bursts) {
            if (burst.bytes >= minBlockBytes || !burst.endsWithLine) {
                return false;
            }

            Long nextMs = commitTimesMs.ceiling(burst.startMs - MAX_READER_DELAY_MS);
            Long previousMs = nextMs == null ? null : commitTimesMs.lower(nextMs);
            if (previousMs != null && nextMs - previousMs >= MIN_COMMIT_INTERVAL_MS) {
                betweenCommits++;
                if (nextMs - burst.startMs < JUST_BEFORE * (nextMs - previousMs)) {
                    commitsAfterBurst.add(nextMs);
                }
            }
        }
        if (commitsAfterBurst.size() < MIN_BURSTS) {
            return false;
        }

        // A small buffer also overflows just before a commit, but at most before every second one.
        int commits = commitTimesMs
                .subSet(commitsAfterBurst.first(), true, commitsAfterBurst.last(), true)
                .size();
        return commitsAfterBurst.size() > MIN_SHARE_JUST_BEFORE * betweenCommits
                && 2 * commitsAfterBurst.size() > commits + 1;
    }
}
