package scripts.lib.teaching.notebook;

import java.awt.geom.Path2D;
import java.io.IOException;
import java.util.*;
import java.util.stream.*;

/**
 * Acknowledgements over time, with the faults as marks on the curve.
 *
 * @param names of the chart and its axes
 * @param width of a point, in seconds
 * @param rate by point, a second
 * @param top where the y-axis ends, and what is above it is cut off
 */
public record RateChart(Names names, long width, double[] rate, long top, List<Mark> marks) implements Chart {
    public record Names(String title, String x, String y) {}

    /** A fault. */
    public record Mark(int number, double second) {}

    private static final String CURVE = "#3f68c8";
    private static final String MARK = "#d98c7c";
    private static final int LEFT = 50, RIGHT = 20, UPPER = 44, LOWER = 200;

    /** Returns where the x-axis ends. */
    private long seconds() {
        return width * (rate.length - 1);
    }

    private DoubleStream drawn() {
        return Arrays.stream(rate).map(r -> Math.min(r, top));
    }

    @Override
    public String mermaid() {
        List<String> lines = new ArrayList<>(List.of(
                "title " + Chart.quoted(names.title),
                "x-axis " + Chart.quoted(names.x) + " 0 --> " + seconds(),
                "y-axis " + Chart.quoted(names.y) + " 0 --> " + top));
        if (!marks.isEmpty()) {
            lines.add("bar " + Chart.numbers(bars())); // Mermaid has no other way to mark a moment
        }
        lines.add("line " + Chart.numbers(drawn()));
        // Its own blue can hardly be seen on white.
        String colours = marks.isEmpty() ? CURVE : MARK + ", " + CURVE;
        return Chart.diagram(
                "{'themeVariables': {'xyChart': {'plotColorPalette': '" + colours + "'}}}", "xychart-beta", lines);
    }

    private DoubleStream bars() {
        Set<Long> marked = marks.stream().map(m -> Math.round(m.second / width)).collect(Collectors.toSet());
        return IntStream.range(0, rate.length).mapToDouble(point -> marked.contains((long) point) ? top : 0);
    }

    // ---- The picture ----

    @Override
    public byte[] png() throws IOException {
        PngCanvas picture = new PngCanvas();
        picture.text(LEFT, 20, 0, Chart.plain(names.title));
        for (double part : new double[] {0, 0.5, 1}) {
            picture.line(LEFT, y(part * top), PngCanvas.WIDTH - RIGHT, y(part * top), "#dddddd");
            picture.text(LEFT - 6, y(part * top) + 4, 1, "" + Math.round(part * top));
        }
        long step = (seconds() + 4) / 5;
        for (long tick = 0; tick <= seconds(); tick += step) {
            picture.text(x(tick), LOWER + 18, 0.5, "" + tick);
        }
        picture.text((LEFT + PngCanvas.WIDTH - RIGHT) / 2.0, LOWER + 38, 0.5, Chart.plain(names.x));
        for (Mark mark : marks) {
            picture.line(x(mark.second), UPPER, x(mark.second), LOWER, MARK);
            picture.text(x(mark.second), UPPER - 4, 0.5, "" + mark.number);
        }
        double[] drawn = drawn().toArray();
        Path2D curve = new Path2D.Double();
        curve.moveTo(x(0), y(drawn[0]));
        for (int i = 1; i < drawn.length; i++) {
            curve.lineTo(x((double) i * width), y(drawn[i]));
        }
        picture.curve(curve, CURVE);
        return picture.png(LOWER + 50);
    }

    private double x(double second) {
        return LEFT + (PngCanvas.WIDTH - LEFT - RIGHT) * second / seconds();
    }

    private double y(double value) {
        return LOWER - (LOWER - UPPER) * value / top;
    }
}
