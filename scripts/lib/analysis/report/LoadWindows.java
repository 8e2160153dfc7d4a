package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.Track;
import scripts.lib.analysis.outage.Wait;
import scripts.lib.core.parsed.RunEvent.LoadWindow;

/** Joins the reporting intervals in a run's events into the load tests that wrote them. */
final class LoadWindows {
    /** In an earlier release's events, an interval continues a test that ended within this share of its length. */
    private static final double JITTER_SHARE = 0.3;

    /** An event that is written this late doesn't leave a hole before its interval. */
    private static final long MAX_EVENT_DELAY_US = 1_000_000;

    private static final int MAX_OPEN_TESTS = 100;

    private final List<LoadWindow> windows = new ArrayList<>();

    void add(LoadWindow window) {
        windows.add(window);
    }

    int warmupIntervals() {
        return (int) windows.stream().filter(LoadWindow::isWarmup).distinct().count();
    }

    /** Returns the steps of each load test. A step starts where the previous one ends, unless events are missing. */
    List<List<LoadChart.Step>> tests(Track allPartitions) {
        List<List<LoadChart.Step>> tests = new ArrayList<>();
        Map<String, List<LoadChart.Step>> testsByRun = new HashMap<>();
        windows.sort(Comparator.comparingLong(LoadWindow::to).thenComparingInt(LoadWindow::hashCode));

        Map<String, Double> highestRates =
                windows.stream().collect(Collectors.toMap(LoadWindow::run, LoadWindows::meanRate, Math::max));

        LoadWindow previous = null;
        for (LoadWindow interval : windows) {
            // A file that is given twice repeats its events.
            if (interval.equals(previous)) {
                continue;
            }

            previous = interval;
            List<LoadChart.Step> test = interval.run().isEmpty()
                    ? guessTest(interval, tests).orElseGet(ArrayList::new)
                    : testsByRun.computeIfAbsent(interval.run(), unused -> new ArrayList<>());
            long from = test.isEmpty() || followsMissingEvents(interval, test) ? interval.from() : endOf(test);
            if (from < interval.to()) {
                if (test.isEmpty()) {
                    tests.add(test);
                }
                List<Wait> stalls = interval.recordsStalls() ? allPartitions.after(from) : List.of();
                addSteps(interval, from, stalls, highestRates.get(interval.run()), test);
            }
        }
        return tests;
    }

    private static Optional<List<LoadChart.Step>> guessTest(LoadWindow interval, List<List<LoadChart.Step>> tests) {
        double tolerance =
                interval.records() == 0 ? Double.MAX_VALUE : JITTER_SHARE * (interval.to() - interval.from());
        return tests.subList(Math.max(0, tests.size() - MAX_OPEN_TESTS), tests.size()).stream()
                .filter(test -> Math.abs(endOf(test) - interval.from()) <= tolerance)
                .min(Comparator.comparingLong(test -> Math.abs(endOf(test) - interval.from())));
    }

    private static boolean followsMissingEvents(LoadWindow interval, List<LoadChart.Step> test) {
        long toleratedUs = Math.max(MAX_EVENT_DELAY_US, (interval.to() - interval.from()) / 2);
        return !interval.run().isEmpty() && interval.from() - endOf(test) > toleratedUs;
    }

    private static long endOf(List<LoadChart.Step> test) {
        return test.get(test.size() - 1).to();
    }

    private static double meanRate(LoadWindow window) {
        return window.records() * 1e6 / Math.max(1, window.to() - window.from());
    }

    /**
     * The rate is zero during a stall of all partitions, so the interval's records belong to the rest of its time.
     *
     * @param highestRate keeps the backlog after a stall from being drawn as a spike that no interval has measured
     */
    private static void addSteps(
            LoadWindow window, long from, List<Wait> stalls, double highestRate, List<LoadChart.Step> test) {
        long stalled = stalls.stream()
                .takeWhile(stall -> stall.from() < window.to())
                .mapToLong(stall -> Math.min(window.to(), stall.to()) - Math.max(from, stall.from()))
                .sum();
        long flowing = Math.max(1, window.to() - window.from() - stalled);
        double rate = Math.min(highestRate, window.records() * 1e6 / flowing);

        long position = from;
        for (Wait stall : stalls) {
            if (stall.from() >= window.to()) {
                break;
            }

            if (position < stall.from()) {
                test.add(new LoadChart.Step(position, stall.from(), rate, window.latency()));
            }
            long end = Math.min(window.to(), stall.to());
            test.add(new LoadChart.Step(Math.max(position, stall.from()), end, 0, window.latency()));
            position = end;
        }

        if (position < window.to()) {
            test.add(new LoadChart.Step(position, window.to(), rate, window.latency()));
        }
    }
}
