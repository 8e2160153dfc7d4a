package scripts.lib.teaching.notebook;

import java.awt.geom.Path2D;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import scripts.lib.teaching.notebook.PngCanvas.Alignment;

/**
 * A line chart of the acknowledgement rate over time, with a vertical mark for each fault.
 *
 * @param secondsPerPoint the interval that each data point covers
 * @param rates the acknowledged records per second at each data point
 * @param maxRate the top of the y-axis; higher rates are clipped to this value
 */
public record RateChart(Names names, long secondsPerPoint, double[] rates, long maxRate, List<Mark> marks)
        implements Chart {
    public record Names(String title, String xAxis, String yAxis) {}

    /** The number of a fault and its position on the x-axis. */
    public record Mark(int number, double second) {}

    /** Mermaid's default blue is barely visible on a white background. */
    private static final String CURVE_COLOR = "#3f68c8";

    private static final String MARK_COLOR = "#d98c7c";
    private static final String GRID_COLOR = "#dddddd";

    private static final int MAX_TICK_INTERVALS = 5;

    private static final int PLOT_LEFT_PX = 50;
    private static final int PLOT_RIGHT_PX = PngCanvas.WIDTH_PX - 20;
    private static final int PLOT_TOP_PX = 44;
    private static final int PLOT_BOTTOM_PX = 200;
    private static final int HEIGHT_PX = PLOT_BOTTOM_PX + 50;

    private static final int TITLE_BASELINE_PX = 20;
    private static final int MARK_LABEL_BASELINE_PX = PLOT_TOP_PX - 4;
    private static final int TICK_LABEL_BASELINE_PX = PLOT_BOTTOM_PX + 18;
    private static final int AXIS_LABEL_BASELINE_PX = PLOT_BOTTOM_PX + 38;
    private static final int RATE_LABEL_RIGHT_PX = PLOT_LEFT_PX - 6;
    private static final int RATE_LABEL_OFFSET_PX = 4;

    @Override
    public String mermaid() {
        List<String> lines = new ArrayList<>();
        lines.add("title " + Chart.quote(names.title));
        lines.add("x-axis " + Chart.quote(names.xAxis) + " 0 --> " + durationSeconds());
        lines.add("y-axis " + Chart.quote(names.yAxis) + " 0 --> " + maxRate);
        if (!marks.isEmpty()) {
            lines.add("bar " + Chart.formatSeries(markBars()));
        }
        lines.add("line " + Chart.formatSeries(clippedRates()));

        String palette = marks.isEmpty() ? CURVE_COLOR : MARK_COLOR + ", " + CURVE_COLOR;
        String config = "{'themeVariables': {'xyChart': {'plotColorPalette': '" + palette + "'}}}";
        return Chart.diagram(config, "xychart-beta", lines);
    }

    /** Mermaid can't draw a vertical line, so each fault becomes a full-height bar at the nearest data point. */
    private DoubleStream markBars() {
        Set<Long> markedPoints = marks.stream()
                .map(mark -> Math.round(mark.second / secondsPerPoint))
                .collect(Collectors.toSet());
        return LongStream.range(0, rates.length).mapToDouble(point -> markedPoints.contains(point) ? maxRate : 0);
    }

    @Override
    public byte[] png() throws IOException {
        PngCanvas canvas = new PngCanvas(HEIGHT_PX);
        canvas.drawText(PLOT_LEFT_PX, TITLE_BASELINE_PX, Alignment.LEFT, Chart.sanitize(names.title));
        drawRateAxis(canvas);
        drawTimeAxis(canvas);
        drawMarks(canvas);
        drawRates(canvas);
        return canvas.toPng();
    }

    private void drawRateAxis(PngCanvas canvas) {
        for (double rate : new double[] {0, 0.5 * maxRate, maxRate}) {
            double y = toY(rate);
            canvas.drawLine(PLOT_LEFT_PX, y, PLOT_RIGHT_PX, y, GRID_COLOR);
            canvas.drawText(
                    RATE_LABEL_RIGHT_PX, y + RATE_LABEL_OFFSET_PX, Alignment.RIGHT, String.valueOf(Math.round(rate)));
        }
    }

    private void drawTimeAxis(PngCanvas canvas) {
        long tickSeconds = (durationSeconds() + MAX_TICK_INTERVALS - 1) / MAX_TICK_INTERVALS;
        for (long second = 0; second <= durationSeconds(); second += tickSeconds) {
            canvas.drawText(toX(second), TICK_LABEL_BASELINE_PX, Alignment.CENTER, String.valueOf(second));
        }

        double center = (PLOT_LEFT_PX + PLOT_RIGHT_PX) / 2.0;
        canvas.drawText(center, AXIS_LABEL_BASELINE_PX, Alignment.CENTER, Chart.sanitize(names.xAxis));
    }

    private void drawMarks(PngCanvas canvas) {
        for (Mark mark : marks) {
            double x = toX(mark.second);
            canvas.drawLine(x, PLOT_TOP_PX, x, PLOT_BOTTOM_PX, MARK_COLOR);
            canvas.drawText(x, MARK_LABEL_BASELINE_PX, Alignment.CENTER, String.valueOf(mark.number));
        }
    }

    private void drawRates(PngCanvas canvas) {
        double[] clipped = clippedRates().toArray();
        Path2D curve = new Path2D.Double();
        curve.moveTo(toX(0), toY(clipped[0]));
        for (int point = 1; point < clipped.length; point++) {
            curve.lineTo(toX((double) point * secondsPerPoint), toY(clipped[point]));
        }
        canvas.drawCurve(curve, CURVE_COLOR);
    }

    private long durationSeconds() {
        return secondsPerPoint * (rates.length - 1);
    }

    private DoubleStream clippedRates() {
        return Arrays.stream(rates).map(rate -> Math.min(rate, maxRate));
    }

    private double toX(double second) {
        return PLOT_LEFT_PX + (PLOT_RIGHT_PX - PLOT_LEFT_PX) * second / durationSeconds();
    }

    private double toY(double rate) {
        return PLOT_BOTTOM_PX - (PLOT_BOTTOM_PX - PLOT_TOP_PX) * rate / maxRate;
    }
}
