package scripts.lib.teaching.notebook;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A Gantt chart with one row per fault, which shows the phases of that fault's longest write stall. */
public record PhaseChart(String title, List<Row> rows) implements Chart {
    /** The phases of one stall in chronological order. A row must have at least one bar. */
    public record Row(String name, List<Bar> bars) {
        private long millisUntil(Instant time) {
            return Duration.between(bars.get(0).from, time).toMillis();
        }

        private long durationMs() {
            return millisUntil(bars.getLast().to);
        }
    }

    /** One phase of a stall. */
    public record Bar(Kind kind, String name, Instant from, Instant to) {}

    /** The reason why writes were blocked during a phase. It determines the color of the bar. */
    public enum Kind {
        UNAVAILABLE("crit, ", "#c0392b"),
        ELECTION("active, ", "#e08e2b"),
        WAIT("", "#8a9bb5"),
        ACKNOWLEDGEMENT("done, ", "#5b8c5a");

        private final String mermaidTag;
        private final String pngColor;

        Kind(String mermaidTag, String pngColor) {
            this.mermaidTag = mermaidTag;
            this.pngColor = pngColor;
        }
    }

    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS").withZone(ZoneOffset.UTC);

    /** The extra padding leaves room for long section names. */
    private static final String MERMAID_CONFIG = "{'gantt': {'leftPadding': 220}}";

    private static final int SIDE_MARGIN_PX = 20;
    private static final int BOTTOM_MARGIN_PX = 6;
    private static final int TITLE_BASELINE_PX = 20;
    private static final int FIRST_ROW_TOP_PX = 34;
    private static final int ROW_HEIGHT_PX = 44;
    private static final int LABEL_OFFSET_PX = 12;
    private static final int BAR_OFFSET_PX = 18;
    private static final int BAR_HEIGHT_PX = 14;

    @Override
    public String mermaid() {
        List<String> lines = new ArrayList<>();
        lines.add("title " + Chart.sanitize(title));
        lines.add("dateFormat YYYY-MM-DD HH:mm:ss.SSS");
        lines.add("axisFormat %H:%M:%S");

        for (Row row : rows) {
            lines.add("section " + Chart.sanitize(row.name));
            lines.addAll(formatTasks(row));
        }
        return Chart.diagram(MERMAID_CONFIG, "gantt", lines);
    }

    /** Mermaid doesn't draw a task without a duration, so each task lasts at least 1 ms, and may delay the next. */
    private static List<String> formatTasks(Row row) {
        List<String> tasks = new ArrayList<>();
        Instant end = Instant.MIN;
        for (Bar bar : row.bars) {
            Instant start = Collections.max(List.of(bar.from, end));
            end = Collections.max(List.of(bar.to, start.plusMillis(1)));

            String times = TIME_FORMAT.format(start) + ", " + TIME_FORMAT.format(end);
            tasks.add("    " + Chart.sanitize(bar.name) + " :" + bar.kind.mermaidTag + times);
        }
        return tasks;
    }

    /** All rows start at the left margin and use the same time scale. */
    @Override
    public byte[] png() throws IOException {
        long longestMs = rows.stream().mapToLong(Row::durationMs).max().orElse(1);
        double pixelsPerMs = (PngCanvas.WIDTH_PX - 2.0 * SIDE_MARGIN_PX) / Math.max(1, longestMs);

        PngCanvas canvas = new PngCanvas(FIRST_ROW_TOP_PX + rows.size() * ROW_HEIGHT_PX + BOTTOM_MARGIN_PX);
        canvas.drawText(SIDE_MARGIN_PX, TITLE_BASELINE_PX, PngCanvas.Alignment.LEFT, Chart.sanitize(title));

        int rowTop = FIRST_ROW_TOP_PX;
        for (Row row : rows) {
            drawRow(canvas, row, rowTop, pixelsPerMs);
            rowTop += ROW_HEIGHT_PX;
        }
        return canvas.toPng();
    }

    private static void drawRow(PngCanvas canvas, Row row, int rowTop, double pixelsPerMs) {
        List<String> phaseNames =
                row.bars.stream().map(bar -> Chart.sanitize(bar.name)).toList();
        String label = Chart.sanitize(row.name) + " - " + String.join(", ", phaseNames);
        canvas.drawText(SIDE_MARGIN_PX, rowTop + LABEL_OFFSET_PX, PngCanvas.Alignment.LEFT, label);

        for (Bar bar : row.bars) {
            double left = SIDE_MARGIN_PX + row.millisUntil(bar.from) * pixelsPerMs;
            double right = SIDE_MARGIN_PX + row.millisUntil(bar.to) * pixelsPerMs;
            canvas.fillRectangle(
                    left, rowTop + BAR_OFFSET_PX, Math.max(1, right - left), BAR_HEIGHT_PX, bar.kind.pngColor);
        }
    }
}
