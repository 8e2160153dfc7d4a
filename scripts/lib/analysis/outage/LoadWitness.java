package scripts.lib.analysis.outage;

import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tells when load tests were writing, and estimates stalls for those of earlier releases, which didn't record any. */
final class LoadWitness {
    /** An interval's event is written a little after its end, so its times can be late by this much. */
    private static final long JITTER_MICROS = 500_000;

    /** This many intervals after a time include one of every concurrent load test. */
    private static final int MAX_CONCURRENT_LOADS = 100;

    // Both maps are keyed by the end of the interval.
    private final NavigableMap<Long, LoadInterval> withStalls = new TreeMap<>();
    private final NavigableMap<Long, LoadInterval> withoutStalls = new TreeMap<>();

    private final Set<String> finishedRuns = new HashSet<>();

    /** The stall was shorter by at most the latency before the fault. */
    record Estimate(SendTimes.Wait longest, double precisionMs) {}

    void add(LoadInterval interval) {
        (interval.recordsStalls() ? withStalls : withoutStalls).put(interval.to(), interval);
    }

    void addEnd(String run) {
        finishedRuns.add(run);
    }

    /** Returns the last time at which a load test was recording its stalls. */
    Optional<Long> end() {
        return Optional.ofNullable(withStalls.lastEntry()).map(Map.Entry::getKey);
    }

    boolean wasRecording(long at) {
        return recordingAt(at).findAny().isPresent();
    }

    /** A load test reports a stall only after its end, so one that was killed may have missed it. */
    boolean hasReportedAll(long at) {
        return recordingAt(at).anyMatch(interval -> finishedRuns.contains(interval.run()));
    }

    private Stream<LoadInterval> recordingAt(long at) {
        // The next interval starts where this one ends, whatever the jitter suggests.
        return withStalls.tailMap(at, true).values().stream()
                .limit(MAX_CONCURRENT_LOADS)
                .filter(interval ->
                        interval.from() <= at || (interval.from() - at < JITTER_MICROS && follows(interval)));
    }

    private boolean follows(LoadInterval interval) {
        long from = interval.from();
        return withStalls.subMap(from - JITTER_MICROS, true, from, true).values().stream()
                .anyMatch(earlier -> earlier.run().equals(interval.run()));
    }

    /** Takes the highest latency for the stall, if a record that was sent at the fault would have had that latency. */
    Optional<Estimate> estimate(long faultAt, long nextFaultAt) {
        Map.Entry<Long, LoadInterval> before = withoutStalls.floorEntry(faultAt);
        if (before == null) {
            return Optional.empty();
        }

        double usualMs = before.getValue().maxMs();
        long longestMicros = 0;
        for (LoadInterval interval : withoutStalls.tailMap(faultAt, false).values()) {
            if (interval.from() > nextFaultAt) {
                break;
            }

            long micros = Math.round(interval.maxMs() * 1e3);
            long end = faultAt + micros;
            if (end >= interval.from() - JITTER_MICROS && end <= interval.to() + JITTER_MICROS) {
                longestMicros = Math.max(longestMicros, micros);
            }
        }

        boolean standsOut = longestMicros >= Math.max(Gap.MIN_NOTICEABLE_MICROS, 2 * usualMs * 1e3);
        SendTimes.Wait wait = new SendTimes.Wait(faultAt, faultAt + longestMicros, true, faultAt);
        return standsOut ? Optional.of(new Estimate(wait, usualMs)) : Optional.empty();
    }
}
