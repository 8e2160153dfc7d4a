package scripts.lib.steps.resilientproducer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the threshold with a producer that sends one record a second. */
class StallEventsTest {
    @ParameterizedTest
    @CsvSource({"0, 199, 0", "0, 200, 1", "-1, 1200, 0", "-1, 3000, 1"})
    void aWaitOf200MsIsAStallUnlessTheScheduleExplainsIt(int partition, long ms, int expectedEvents) {
        List<String> types = new ArrayList<>();
        var settings =
                new SendSettings("t", new SendSettings.Pace(1, 10, Duration.ZERO, 1), null, null, Optional.empty());

        new SendEvents(settings, (type, fields) -> types.add(type))
                .onGap(new Gaps.Gap(partition, Instant.EPOCH, Duration.ofMillis(ms)), Stall.Phase.ENDED);

        assertEquals(expectedEvents, types.size());
    }
}
