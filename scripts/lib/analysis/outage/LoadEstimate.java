package scripts.lib.analysis.outage;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import scripts.lib.core.parsed.RunEvent.LoadWindow;

/**
 * A stall that is estimated from a load test that didn't measure any.
 *
 * @param precisionMicros the stall was shorter by at most this much, which is the latency before the fault
 */
record LoadEstimate(Wait longest, long precisionMicros) {
    /** An interval's event is written a little after its end, so its times can be late by this much. */
    private static final long JITTER_MICROS = 500_000;

    /** Takes the highest latency for the stall, if a record that was sent at the fault would have had that latency. */
    static Optional<LoadEstimate> of(FaultStep step, NavigableMap<Long, LoadWindow> windowsByEnd) {
        Map.Entry<Long, LoadWindow> before = windowsByEnd.floorEntry(step.at());
        if (before == null) {
            return Optional.empty();
        }

        long usual = slowest(before.getValue());
        return windowsByEnd.tailMap(step.at(), false).values().stream()
                .takeWhile(window -> window.from() <= step.next())
                .filter(window -> step.at() + slowest(window) >= window.from() - JITTER_MICROS)
                .filter(window -> step.at() + slowest(window) <= window.to() + JITTER_MICROS)
                .map(LoadEstimate::slowest)
                .max(Long::compare)
                .filter(longest -> longest >= Math.max(Wait.MIN_STALL_MICROS, 2 * usual))
                .map(longest -> new LoadEstimate(new Wait(step.at(), step.at() + longest, true), usual));
    }

    private static long slowest(LoadWindow window) {
        return Math.round(window.latency().max() * 1e3);
    }

    /** A partition without traffic may have been unwritable for longer. */
    Range range() {
        return new Range(longest.length() - precisionMicros, Long.MAX_VALUE, Range.Lack.WRITER);
    }
}
