package scripts.crashtest.app.live;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.RunClock;

/** Notices that the test itself hasn't run for a while. The application probably hasn't either. */
record SuspensionWatch(RunClock clock, Consumer<Entry> history) {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** A busy machine or a garbage collection delays a thread by less than this. */
    private static final Duration MIN_SUSPENSION = Duration.ofSeconds(2);

    /** Runs until it is interrupted. It uses the wall clock, because the monotonic one stops while a laptop sleeps. */
    Void run() throws InterruptedException {
        Instant previous = clock.now();
        while (true) {
            clock.sleep(INTERVAL);
            Instant now = clock.now();
            Duration gap = Duration.between(previous, now);
            if (gap.compareTo(MIN_SUSPENSION) > 0) {
                history.accept(new Entry.Suspended(gap.toMillis()));
            }
            previous = now;
        }
    }
}
