package scripts.lib.steps.resilientproducer;

import static java.time.temporal.ChronoUnit.MICROS;
import static java.util.concurrent.TimeUnit.MICROSECONDS;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Joins overlapping waits into one stall. It shares the gaps' clock readings, so it agrees with the summary. */
final class StallDetector {
    private final Gaps gaps;
    private final long limitUs;
    private final Set<Integer> stalledPartitions = new TreeSet<>();
    private boolean isStalled;
    private long lastRecoveryUs;
    private long longestFromUs;
    private long longestUs;

    StallDetector(Gaps gaps, Duration limit) {
        this.gaps = gaps;
        limitUs = MICROSECONDS.convert(limit);
    }

    /** Call this before {@link Gaps#acknowledged}, which forgets when the wait began. */
    void acknowledged(int partition, long nowUs) {
        long waitedUs = isStalled ? nowUs - gaps.waitingSinceUs.get(partition) : 0;
        if (waitedUs > limitUs) {
            lastRecoveryUs = nowUs;
            stalledPartitions.add(partition);
        }
        if (waitedUs > longestUs) {
            longestUs = waitedUs;
            longestFromUs = nowUs - waitedUs;
        }
    }

    /** Returns a stall when it begins, when it spreads, and when every wait that overlaps it has ended. */
    Optional<Stall> poll(long nowUs) {
        long oldestUs = gaps.waitingSinceUs.values().stream().reduce(nowUs, Math::min);
        boolean hasSpread = false;
        for (var waiting : gaps.waitingSinceUs.entrySet()) {
            hasSpread |= nowUs - waiting.getValue() > limitUs && stalledPartitions.add(waiting.getKey());
        }
        List<Integer> partitions = List.copyOf(stalledPartitions);

        if (!isStalled && nowUs - oldestUs > limitUs) {
            isStalled = true;
            lastRecoveryUs = oldestUs + 1;
            longestUs = 0;

        } else if (isStalled && oldestUs >= lastRecoveryUs) {
            isStalled = false;
            stalledPartitions.clear();
            Duration excluded = Duration.of(Math.max(0, gaps.firstAckUs - longestFromUs), MICROS);
            return Optional.of(new Stall(Stall.Phase.ENDED, Duration.of(longestUs, MICROS), excluded, partitions));
        }

        Duration wait = Duration.of(nowUs - oldestUs, MICROS);
        return hasSpread
                ? Optional.of(new Stall(Stall.Phase.ONGOING, wait, Duration.ZERO, partitions))
                : Optional.empty();
    }
}
