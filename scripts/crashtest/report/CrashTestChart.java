package scripts.crashtest.report;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import scripts.lib.analysis.report.Html;
import scripts.lib.checks.verdict.Quantity;

/** Draws a crash test's input, output, lag and instances on one time axis, as SVG. */
final class CrashTestChart {
    private static final int WIDTH = 960;
    private static final int LEFT = 84;
    private static final int RIGHT = WIDTH - 10;
    private static final int TOP = 26;
    private static final int COUNTS_BOTTOM = 200;
    private static final int LAG_TOP = 226;
    private static final int LAG_BOTTOM = 310;
    private static final int LANES_TOP = 326;
    private static final int LANE_HEIGHT = 24;
    private static final int BAR_HEIGHT = 12;
    private static final int TEXT_HEIGHT = 14;
    private static final int MAX_TICKS = 10;
    private static final List<Integer> TICK_SECONDS = List.of(1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600);

    private final Timeline timeline;
    private final long from;
    private final long to;
    private final int bottom;
    private final Html svg = Html.of("svg");

    /** The timeline must have at least one sample. */
    CrashTestChart(Timeline timeline) {
        this.timeline = timeline;
        from = timeline.samples.get(0).time();
        to = Math.max(from + 1, timeline.samples.getLast().time());
        bottom = LANES_TOP + LANE_HEIGHT * timeline.instances.size();
    }

    Html draw(List<CrashResult.Row> faults) {
        svg.with("viewBox", "0 0 " + WIDTH + " " + (bottom + 2 * TEXT_HEIGHT))
                .with("role", "img")
                .with("aria-label", "The input, the output, the lag and the instances over time");
        for (int row = 0; row < faults.size(); row++) {
            if (faults.get(row).times().isPresent()) {
                drawFault(row, faults.get(row));
            }
        }

        long most = maximum(sample -> Math.max(sample.input(), sample.output()));
        drawScale("Records", most, TOP, COUNTS_BOTTOM);
        drawLine("input", Timeline.Sample::input, most, TOP, COUNTS_BOTTOM);
        drawLine("output", Timeline.Sample::output, most, TOP, COUNTS_BOTTOM);
        drawScale("Lag", maximum(Timeline.Sample::lag), LAG_TOP, LAG_BOTTOM);
        drawLine("lag", Timeline.Sample::lag, maximum(Timeline.Sample::lag), LAG_TOP, LAG_BOTTOM);

        int y = LANES_TOP;
        for (var instance : timeline.instances.entrySet()) {
            drawInstance(instance.getKey(), instance.getValue(), y);
            y += LANE_HEIGHT;
        }
        drawTimeAxis();
        return svg;
    }

    private long maximum(ToLongFunction<Timeline.Sample> value) {
        return Math.max(1, timeline.samples.stream().mapToLong(value).max().orElse(0));
    }

    private long x(Instant time) {
        return x(ChronoUnit.MICROS.between(Instant.EPOCH, time));
    }

    private long x(long time) {
        return LEFT + Math.round((RIGHT - LEFT) * Math.clamp((double) (time - from) / (to - from), 0, 1));
    }

    /** The label is the fault's row in the table. */
    private void drawFault(int row, CrashResult.Row fault) {
        CrashResult.Times times = fault.times().orElseThrow();
        long left = x(times.from());
        long right = times.to().map(this::x).orElse((long) RIGHT);
        svg.add(rectangle("period " + fault.result(), left, right - 1, 0, bottom)
                .add(Html.of("title", fault.title())));
        svg.add(Svg.text(String.valueOf(row), (left + right) / 2, TEXT_HEIGHT, "middle"));
        for (Instant moment : times.injections()) {
            long at = x(moment);
            svg.add(Svg.line("fault", at, TOP, at, bottom));
        }
    }

    private void drawScale(String name, long most, int top, int base) {
        svg.add(Svg.line("axis", LEFT, base, RIGHT, base))
                .add(Svg.text(Quantity.of(most), LEFT - 6, top + TEXT_HEIGHT / 2, "end"))
                .add(Svg.text(name, LEFT - 6, (top + base + TEXT_HEIGHT) / 2, "end"))
                .add(Svg.text("0", LEFT - 6, base, "end"));
    }

    private void drawLine(String name, ToLongFunction<Timeline.Sample> value, long most, int top, int base) {
        String points = timeline.samples.stream()
                .map(sample -> x(sample.time()) + "," + (base - value.applyAsLong(sample) * (base - top) / most))
                .collect(Collectors.joining(" "));
        svg.add(Html.of("polyline").with("class", name).with("points", points));
    }

    private void drawInstance(int number, List<Timeline.InstanceChange> changes, int y) {
        svg.add(Svg.text("Instance " + number, LEFT - 6, y + BAR_HEIGHT - 1, "end"));
        for (int i = 0; i < changes.size(); i++) {
            String state = changes.get(i).state();
            long left = x(changes.get(i).time());
            long right = i + 1 < changes.size() ? x(changes.get(i + 1).time()) : RIGHT;
            Html shape = switch (state) {
                case "started", "resumed" -> rectangle("running", left, right, y, BAR_HEIGHT);
                case "paused" -> rectangle("paused", left, right, y, BAR_HEIGHT);
                default ->
                    rectangle(state.equals("stopped") ? "stopped" : "died", left - 3, left + 1, y - 4, BAR_HEIGHT + 8);
            };
            svg.add(shape.add(Html.of("title", "Instance " + number + ": " + state)));
        }
    }

    private void drawTimeAxis() {
        long seconds = (to - from) / 1_000_000;
        long step = TICK_SECONDS.stream()
                .filter(candidate -> seconds / candidate < MAX_TICKS)
                .findFirst()
                .map(Long::valueOf)
                .orElse(seconds / MAX_TICKS);
        for (long second = 0; second <= seconds; second += step) {
            svg.add(Svg.text(second + " s", x(from + second * 1_000_000), bottom + TEXT_HEIGHT + 2, "middle"));
        }
    }

    private static Html rectangle(String style, long left, long right, int y, int height) {
        return Html.of("rect")
                .with("class", style)
                .with("x", left)
                .with("y", y)
                .with("width", Math.max(1, right - left))
                .with("height", height);
    }
}
