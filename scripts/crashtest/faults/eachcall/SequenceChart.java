package scripts.crashtest.faults.eachcall;

import java.util.List;
import scripts.crashtest.report.Svg;
import scripts.lib.analysis.report.Html;
import scripts.lib.analysis.report.Severity;

/** Draws the calls for one record as a sequence diagram, with the result of a crash before each call. */
final class SequenceChart {
    private static final int WIDTH = 960;
    private static final int APP_X = 200;
    private static final int FIRST_TARGET_X = 520;
    private static final int LAST_TARGET_X = WIDTH - 80;
    private static final int MAX_TARGET_GAP = 200;
    private static final int TOP = 26;
    private static final int ROW_HEIGHT = 46;
    private static final int PADDING = 12;
    private static final int RADIUS = 5;

    record Point(String target, String call, String result, boolean isFailing) {}

    private final List<Point> points;
    private final List<String> targets;
    private final Html svg = Html.of("svg");

    SequenceChart(List<Point> points) {
        this.points = points;
        targets = points.stream().map(Point::target).distinct().toList();
    }

    Html draw() {
        int bottom = TOP + ROW_HEIGHT * points.size() + PADDING;
        svg.with("viewBox", "0 0 " + WIDTH + " " + bottom)
                .with("class", "sequence")
                .with("role", "img")
                .with("aria-label", "The calls for one record, and the result of a crash before each");

        drawLifeline("Application", APP_X, bottom);
        targets.forEach(target -> drawLifeline(target, x(target), bottom));
        for (int row = 0; row < points.size(); row++) {
            drawPoint(points.get(row), TOP + ROW_HEIGHT * row);
        }
        return svg;
    }

    private int x(String target) {
        int gap = Math.min(MAX_TARGET_GAP, (LAST_TARGET_X - FIRST_TARGET_X) / Math.max(1, targets.size() - 1));
        return FIRST_TARGET_X + gap * targets.indexOf(target);
    }

    private void drawLifeline(String name, int x, int bottom) {
        svg.add(Svg.text(name, x, TOP - PADDING, "middle")).add(Svg.line("fault", x, TOP, x, bottom));
    }

    private void drawPoint(Point point, int top) {
        String style = (point.isFailing() ? Severity.FAIL : Severity.PASS).toString();
        int crashY = top + PADDING;
        svg.add(Html.of("circle")
                        .with("class", style)
                        .with("cx", APP_X)
                        .with("cy", crashY)
                        .with("r", RADIUS))
                .add(Svg.text(point.result(), APP_X - PADDING, crashY + RADIUS, "end")
                        .with("class", style));

        int callY = top + ROW_HEIGHT - PADDING / 2;
        int tip = x(point.target());
        String head = (tip - 2 * RADIUS) + "," + (callY - RADIUS) + " " + tip + "," + callY + " " + (tip - 2 * RADIUS)
                + "," + (callY + RADIUS);
        svg.add(Svg.line("call", APP_X, callY, tip, callY))
                .add(Html.of("polygon").with("points", head))
                .add(Svg.text(point.call(), APP_X + PADDING, callY - RADIUS, "start"));
    }
}
