package scripts.lib.steps.resilientproducer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that the waits that resilient-producer announces while it runs agree with its summary. */
class StallDetectorTest {
    private static final long START_US = 1_800_000_000_000_000L;
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private final Gaps gaps = new Gaps();
    private final StallDetector stalls = new StallDetector(gaps, LIMIT);

    private static long at(long ms) {
        return START_US + ms * 1000;
    }

    private void acknowledge(int partition, long ms) {
        stalls.acknowledged(partition, at(ms));
        gaps.acknowledged(partition, at(ms));
    }

    @Test
    void measuresUntilTheAcknowledgementEvenIfItIsPrintedLate() {
        gaps.sent(0, at(0));
        acknowledge(0, 10);
        gaps.sent(0, at(1_000));

        assertEquals(stall(Stall.Phase.ONGOING, 2_100, 0, 0), stalls.poll(at(3_100)));
        assertEquals(Optional.empty(), stalls.poll(at(3_200)));
        acknowledge(0, 3_380);

        assertEquals(stall(Stall.Phase.ENDED, 2_380, 0, 0), stalls.poll(at(9_000)));
        assertEquals(Duration.ofMillis(2_380), gaps.longest().get(0).length());
        assertEquals(Optional.empty(), stalls.poll(at(9_100)));
    }

    @Test
    void explainsThePartOfAWaitThatTheSummaryLeavesOut() {
        gaps.sent(0, at(0));
        gaps.sent(1, at(100));
        stalls.poll(at(2_500));

        acknowledge(0, 3_020);
        acknowledge(1, 3_400);

        assertEquals(stall(Stall.Phase.ENDED, 3_300, 2_920, 0, 1), stalls.poll(at(3_450)));
        assertEquals(Duration.ofMillis(380), gaps.longest().get(1).length());
    }

    /** Partition 1 becomes overdue only after partition 0 has recovered. */
    @Test
    void joinsOverlappingWaitsIntoOneStall() {
        gaps.sent(2, at(0));
        acknowledge(2, 10);
        gaps.sent(0, at(1_000));
        assertEquals(stall(Stall.Phase.ONGOING, 2_100, 0, 0), stalls.poll(at(3_100)));

        gaps.sent(1, at(4_000));
        acknowledge(0, 5_000);
        assertEquals(Optional.empty(), stalls.poll(at(5_050)));
        assertEquals(stall(Stall.Phase.ONGOING, 2_500, 0, 0, 1), stalls.poll(at(6_500)));

        acknowledge(1, 7_000);
        gaps.sent(2, at(7_040));
        assertEquals(stall(Stall.Phase.ENDED, 4_000, 0, 0, 1), stalls.poll(at(7_050)));

        assertEquals(stall(Stall.Phase.ONGOING, 2_060, 0, 2), stalls.poll(at(9_100)), "A later outage is a new stall.");
    }

    private static Optional<Stall> stall(Stall.Phase phase, long waitMs, long excludedMs, Integer... partitions) {
        return Optional.of(
                new Stall(phase, Duration.ofMillis(waitMs), Duration.ofMillis(excludedMs), List.of(partitions)));
    }
}
