package scripts.crashtest.story;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Recognizes automatic commits, which come at a fixed interval instead of following the application's work. */
final class CommitTimer {
    /** An application that commits after each poll also has short, even gaps if its input is steady. */
    private static final long MIN_INTERVAL_MS = 900;

    /** Commits that are closer together are the parts of one. */
    private static final long SAME_COMMIT_MS = 200;

    private static final double TOLERANCE = 0.1;
    private static final int MIN_EVEN_GAPS = 2;

    private CommitTimer() {}

    /** Returns the interval if at least half of the gaps between a process's commits have that length. */
    static Optional<Duration> find(History history) {
        List<Long> gapsMs = new ArrayList<>();
        Map<Integer, Instant> previousByInstance = new HashMap<>();
        history.replay((entry, period) -> {
            if (entry instanceof Entry.Instance change) {
                previousByInstance.remove(change.instance());
            } else if (entry instanceof Entry.Commit commit) {
                Optional.ofNullable(previousByInstance.put(commit.instance(), commit.at()))
                        .ifPresent(previous -> gapsMs.add(
                                Duration.between(previous, commit.at()).toMillis()));
            }
        });

        // A process that commits after each record has many short gaps, and a few long ones while it waits.
        long shortGaps = gapsMs.stream().filter(gap -> gap < SAME_COMMIT_MS).count();
        List<Long> sorted =
                gapsMs.stream().filter(gap -> gap >= SAME_COMMIT_MS).sorted().toList();
        if (sorted.size() < MIN_EVEN_GAPS || shortGaps > sorted.size()) {
            return Optional.empty();
        }

        long medianMs = sorted.get((sorted.size() - 1) / 2);
        long evenGaps = sorted.stream()
                .filter(gap -> Math.abs(gap - medianMs) <= TOLERANCE * medianMs)
                .count();
        boolean isTimer = medianMs >= MIN_INTERVAL_MS && evenGaps >= MIN_EVEN_GAPS && 2 * evenGaps >= sorted.size();
        return isTimer ? Optional.of(Duration.ofMillis(medianMs)) : Optional.empty();
    }
}
