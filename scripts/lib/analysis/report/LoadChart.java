package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import scripts.lib.core.parsed.RunEvent.Latency;

/** Adds up a run's load tests over time, and reduces the result to a size that a page can draw. */
final class LoadChart {
    private static final int MAX_POINTS = 2_000;
    private static final int MAX_LINES = 4;

    /** Neighbors are combined if their figures differ by at most a factor. Each of these is tried in turn. */
    private static final double[] TOLERANCES = {1.05, 1.2, 1.5, 2, 4};

    /** A time in which one load test had a constant rate. Times are in microseconds. */
    record Step(long from, long to, double rate, Latency latency) {}

    /** The rates are by line. Load tests that don't overlap share a line. */
    private record Point(long from, long to, double[] rates, Latency latency) {
        double rate() {
            return Arrays.stream(rates).sum();
        }

        Point followedBy(Point next) {
            double[] means = new double[rates.length];
            Arrays.setAll(
                    means, i -> (rates[i] * (to - from) + next.rates[i] * (next.to - next.from)) / (next.to - from));
            return new Point(from, next.to, means, latency.worse(next.latency));
        }
    }

    private final List<List<Step>> lines = new ArrayList<>();

    /** The tests are in the order of their starts, and none is empty. */
    LoadChart(List<List<Step>> tests) {
        for (List<Step> test : tests) {
            lines.stream()
                    .filter(line -> line.getLast().to <= test.get(0).from)
                    .findFirst()
                    .ifPresentOrElse(line -> line.addAll(test), () -> lines.add(new ArrayList<>(test)));
        }
    }

    Map<String, Object> forPage(List<ReportTranslator.Text> notes, LongToDoubleFunction seconds) {
        long[] boundaries = lines.stream()
                .flatMap(List::stream)
                .flatMapToLong(step -> LongStream.of(step.from, step.to))
                .sorted()
                .toArray();
        List<Point> points = new ArrayList<>();
        if (sum(boundaries, point -> {}) <= MAX_POINTS) {
            sum(boundaries, points::add);
        } else {
            points.addAll(reduce(boundaries));
            notes.add(ReportTranslator.Text.of("note.combined-intervals"));
        }

        List<double[]> parts = IntStream.range(0, lines.size() > 1 && lines.size() <= MAX_LINES ? lines.size() : 0)
                .mapToObj(line -> column(points, point -> point.rates[line]))
                .toList();
        return Map.of(
                "x", column(points, point -> seconds.applyAsDouble(point.to)),
                "from", column(points, point -> seconds.applyAsDouble(point.from)),
                "rate", column(points, Point::rate),
                "parts", parts,
                "p50", column(points, point -> point.latency.p50()),
                "p99", column(points, point -> point.latency.p99()),
                "max", column(points, point -> point.latency.max()));
    }

    /** Passes on a point for each time between two boundaries in which a load test ran, and returns their number. */
    private int sum(long[] boundaries, Consumer<Point> action) {
        int count = 0;
        int[] positions = new int[lines.size()];
        for (int i = 1; i < boundaries.length; i++) {
            long from = boundaries[i - 1];
            double[] rates = new double[lines.size()];
            Latency latency = null;
            for (int line = 0; line < lines.size(); line++) {
                List<Step> steps = lines.get(line);
                while (positions[line] < steps.size() - 1 && steps.get(positions[line]).to <= from) {
                    positions[line]++;
                }

                Step step = steps.get(positions[line]);
                if (step.from <= from && from < step.to) {
                    rates[line] = step.rate;
                    latency = latency == null ? step.latency : latency.worse(step.latency);
                }
            }
            if (latency != null && from < boundaries[i]) {
                action.accept(new Point(from, boundaries[i], rates, latency));
                count++;
            }
        }
        return count;
    }

    /** Only similar neighbors are combined, so a stall, a dip or a peak keeps its place and its length. */
    private List<Point> reduce(long[] boundaries) {
        List<Point> points = new ArrayList<>();
        for (double tolerance : TOLERANCES) {
            points.clear();
            sum(boundaries, new Combiner(tolerance, points));
            if (points.size() <= MAX_POINTS) {
                break;
            }
        }
        return points;
    }

    /** Extends the last point as long as the next ones resemble the one that it began with. */
    private static final class Combiner implements Consumer<Point> {
        private final double tolerance;
        private final List<Point> points;
        private Point first;

        Combiner(double tolerance, List<Point> points) {
            this.tolerance = tolerance;
            this.points = points;
        }

        @Override
        public void accept(Point next) {
            int last = points.size() - 1;
            if (first != null
                    && points.get(last).to == next.from
                    && isWithin(tolerance, first.rate(), next.rate())
                    && isWithin(tolerance * tolerance, first.latency.max(), next.latency.max())) {
                points.set(last, points.get(last).followedBy(next));
            } else {
                points.add(next);
                first = next;
            }
        }
    }

    private static boolean isWithin(double factor, double one, double other) {
        return Math.max(one, other) <= factor * Math.min(one, other);
    }

    private static double[] column(List<Point> points, ToDoubleFunction<Point> value) {
        return points.stream().mapToDouble(value).map(LoadChart::rounded).toArray();
    }

    /** Rounds to four decimals, which is more than can be seen. */
    static double rounded(double value) {
        return Math.round(value * 1e4) / 1e4;
    }
}
