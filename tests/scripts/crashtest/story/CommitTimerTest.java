package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.story.PlantedTrace.traffic;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.crashtest.history.Entry;

class CommitTimerTest {
    private static final Optional<Duration> SECOND = Optional.of(Duration.ofSeconds(1));

    @Test
    void aTimerNeedsTwoLongAndEvenGaps() {
        assertEquals(Optional.of(Duration.ofMillis(900)), interval(0, 900, 1800));
        assertEquals(Optional.empty(), interval(0, 899, 1798));
        assertEquals(Optional.empty(), interval(0, 1000));
        assertEquals(SECOND, interval(0, 1000, 2100));
        assertEquals(Optional.empty(), interval(0, 1000, 2101));
    }

    @Test
    void halfOfTheGapsMustBeEven() {
        assertEquals(SECOND, interval(0, 1000, 2000, 5000, 12_000));
        assertEquals(Optional.empty(), interval(0, 1000, 2000, 5000, 12_000, 12_200));
    }

    @Test
    void aFewShortGapsArePartsOfOneCommit() {
        assertEquals(SECOND, interval(0, 10, 1010, 1020, 2020));
        assertEquals(Optional.empty(), interval(0, 10, 1010, 1020, 2020, 2030));
        assertEquals(SECOND, interval(0, 10, 1010, 1020, 2020, 2030, 2230));
    }

    @Test
    void gapsAreMeasuredWithinOneProcess() {
        PlantedTrace interleaved = traffic("deliver")
                .withBaselineCommits(1, 0)
                .withBaselineCommits(2, 300, 1300)
                .withBaselineCommits(1, 1000);
        assertEquals(SECOND, CommitTimer.find(interleaved.history()));
        PlantedTrace restarted = traffic("deliver")
                .withBaselineCommits(1, 0, 1000)
                .inBaseline(new Entry.Instance(1, "started", Optional.empty(), Instant.EPOCH))
                .withBaselineCommits(1, 2000);
        assertEquals(Optional.empty(), CommitTimer.find(restarted.history()));
    }

    private static Optional<Duration> interval(long... timesMs) {
        return CommitTimer.find(
                traffic("deliver").withBaselineCommits(1, timesMs).history());
    }
}
