package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import scripts.lib.analysis.outage.LoadInterval;
import scripts.lib.core.events.Event;

/** Joins the reporting intervals in a run's events into the load tests that wrote them. */
final class LoadWindows {
    /** In an earlier release's events, an interval continues a test that ended within this share of its length. */
    private static final double JITTER_SHARE = 0.3;

    /** A stall leaves at least this share of an interval for its records, so that jitter can't cause a spike. */
    private static final double MIN_ACTIVE_SHARE = 0.1;

    /** An event that is written this late doesn't leave a hole before its interval. */
    private static final long MAX_EVENT_DELAY_US = 1_000_000;

    private static final int MAX_OPEN_TESTS = 100;

    private record Window(LoadInterval interval, LoadChart.Latency latency, boolean isWarmup) {}

    private final List<Window> windows = new ArrayList<>();

    /** The ends of the stalls of all partitions, by load test and start. */
    private final Map<String, NavigableMap<Long, Long>> stalls = new HashMap<>();

    void add(Event event) {
        var latency = new LoadChart.Latency(
                event.number(event.has("p50Ms") ? "p50Ms" : "avgMs"),
                event.number(event.has("p99Ms") ? "p99Ms" : "maxMs"),
                event.number("maxMs"));
        windows.add(new Window(LoadInterval.of(event), latency, event.denies("steady")));
    }

    void addStall(String run, long from, long to) {
        stalls.computeIfAbsent(run, unused -> new TreeMap<>()).put(from, to);
    }

    int warmupIntervals() {
        return (int) windows.stream().filter(Window::isWarmup).distinct().count();
    }

    /** Returns true if a load test has recorded its stalls, so that the run needs no other writer. */
    boolean recordsStalls() {
        return windows.stream().anyMatch(window -> window.interval.recordsStalls());
    }

    /** Returns the steps of each load test. A step starts where the previous one ends, unless events are missing. */
    List<List<LoadChart.Step>> tests() {
        List<List<LoadChart.Step>> tests = new ArrayList<>();
        Map<String, List<LoadChart.Step>> testsByRun = new HashMap<>();
        windows.sort(Comparator.comparingLong((Window window) -> window.interval.to())
                .thenComparingInt(Window::hashCode));

        Window previous = null;
        for (Window window : windows) {
            // A file that is given twice repeats its events.
            if (window.equals(previous)) {
                continue;
            }
            previous = window;

            LoadInterval interval = window.interval;
            List<LoadChart.Step> test = interval.run().isEmpty()
                    ? guessTest(interval, tests).orElseGet(ArrayList::new)
                    : testsByRun.computeIfAbsent(interval.run(), unused -> new ArrayList<>());
            long from = test.isEmpty() || followsMissingEvents(interval, test) ? interval.from() : endOf(test);
            if (from < interval.to()) {
                if (test.isEmpty()) {
                    tests.add(test);
                }
                addSteps(window, from, test);
            }
        }
        return tests;
    }

    private static Optional<List<LoadChart.Step>> guessTest(LoadInterval interval, List<List<LoadChart.Step>> tests) {
        double tolerance =
                interval.records() == 0 ? Double.MAX_VALUE : JITTER_SHARE * (interval.to() - interval.from());
        return tests.subList(Math.max(0, tests.size() - MAX_OPEN_TESTS), tests.size()).stream()
                .filter(test -> Math.abs(endOf(test) - interval.from()) <= tolerance)
                .min(Comparator.comparingLong(test -> Math.abs(endOf(test) - interval.from())));
    }

    private static boolean followsMissingEvents(LoadInterval interval, List<LoadChart.Step> test) {
        long toleratedUs = Math.max(MAX_EVENT_DELAY_US, (interval.to() - interval.from()) / 2);
        return !interval.run().isEmpty() && interval.from() - endOf(test) > toleratedUs;
    }

    private static long endOf(List<LoadChart.Step> test) {
        return test.get(test.size() - 1).to();
    }

    /** An interval can be longer than a stall, so its records are spread over the time outside of stalls. */
    private void addSteps(Window window, long from, List<LoadChart.Step> test) {
        long to = window.interval.to();
        NavigableMap<Long, Long> ofTest = stalls.getOrDefault(window.interval.run(), new TreeMap<>());
        Long earlier = ofTest.floorKey(from);

        List<long[]> pauses = new ArrayList<>();
        long pausedUs = 0;
        long position = from;
        for (var stall : ofTest.subMap(earlier == null ? from : earlier, to).entrySet()) {
            long[] pause = {Math.max(position, stall.getKey()), Math.min(to, stall.getValue())};
            if (pause[0] < pause[1]) {
                pauses.add(pause);
                pausedUs += pause[1] - pause[0];
                position = pause[1];
            }
        }

        // The interval's own length is more precise than the distance between two events.
        double activeUs = Math.max(to - window.interval.from() - pausedUs, MIN_ACTIVE_SHARE * (to - from));
        double rate = window.interval.records() * 1e6 / activeUs;
        position = from;
        for (long[] pause : pauses) {
            if (position < pause[0]) {
                test.add(new LoadChart.Step(position, pause[0], rate, window.latency));
            }
            test.add(new LoadChart.Step(pause[0], pause[1], 0, window.latency));
            position = pause[1];
        }
        if (position < to) {
            test.add(new LoadChart.Step(position, to, rate, window.latency));
        }
    }
}
