package scripts.crashtest.report;

import scripts.lib.analysis.report.Html;

/** The shapes that the charts have in common. */
public final class Svg {
    private Svg() {}

    public static Html line(String style, long x1, int y1, long x2, int y2) {
        return Html.of("line")
                .with("class", style)
                .with("x1", x1)
                .with("y1", y1)
                .with("x2", x2)
                .with("y2", y2);
    }

    public static Html text(String content, long x, int y, String anchor) {
        return Html.of("text", content).with("x", x).with("y", y).with("text-anchor", anchor);
    }
}
