package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvictionDetectorTest {
    @ParameterizedTest
    @CsvSource({
        "6, '', true, 1",
        "6, 'consumer poll timeout has expired.', false, 1",
        "6, '', false, 0",
        "2, '', true, 0",
        "6, 'the consumer is being closed', true, 0"
    })
    void onlyALateLeaveIsAnEviction(int seconds, String reason, boolean joinsAgain, int expected) {
        AtomicLong nanos = new AtomicLong();
        List<Long> evictions = new ArrayList<>();
        EvictionDetector detector = new EvictionDetector(nanos::get, evictions::add);

        detector.onJoin(6_000);
        nanos.set(TimeUnit.SECONDS.toNanos(seconds));
        detector.onLeave(reason);
        if (joinsAgain) {
            detector.onJoin(6_000);
        }

        assertEquals(Collections.nCopies(expected, 6_000L), evictions);
    }
}
