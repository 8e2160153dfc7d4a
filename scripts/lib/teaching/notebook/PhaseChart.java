package scripts.lib.teaching.notebook;

import java.io.IOException;
import java.time.*;
import java.time.format.DateTimeFormatter;
import java.util.*;

/** The phases of the longest gap of each fault, as bars in time. */
public record PhaseChart(String title, List<Row> rows) implements Chart {
    public record Row(String name, List<Bar> bars) {}

    /** A phase. */
    public record Bar(Kind kind, String name, Instant from, Instant to) {}

    /** Says what writes waited for. @param mermaid how a gantt colours its task */
    public enum Kind {
        BROKEN("crit, ", "#c0392b"),
        ELECTION("active, ", "#e08e2b"),
        WAIT("", "#8a9bb5"),
        LAST("done, ", "#5b8c5a");

        private final String mermaid;
        private final String colour;

        Kind(String mermaid, String colour) {
            this.mermaid = mermaid;
            this.colour = colour;
        }
    }

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS").withZone(ZoneOffset.UTC);
    private static final int UPPER = 34, ROW = 44, MARGIN = 20;

    @Override
    public String mermaid() {
        List<String> lines = new ArrayList<>(
                List.of("title " + Chart.plain(title), "dateFormat YYYY-MM-DD HH:mm:ss.SSS", "axisFormat %H:%M:%S"));
        for (Row row : rows) {
            lines.add("section " + Chart.plain(row.name));
            row.bars.forEach(bar -> lines.add("    " + Chart.plain(bar.name) + " :" + bar.kind.mermaid + task(bar)));
        }
        return Chart.diagram("{'gantt': {'leftPadding': 220}}", "gantt", lines); // sections have long names
    }

    /** Returns the times of a task. One of no length would be a milestone's, and is not drawn. */
    private static String task(Bar bar) {
        Instant end = Collections.max(List.of(bar.to, bar.from.plusMillis(1)));
        return TIME.format(bar.from) + ", " + TIME.format(end);
    }

    // ---- The picture ----

    /** Draws each row from its own beginning, all on one scale. */
    @Override
    public byte[] png() throws IOException {
        long longest = rows.stream()
                .mapToLong(row -> until(row, row.bars.get(row.bars.size() - 1).to))
                .max()
                .orElse(1);
        double perMs = (PngCanvas.WIDTH - 2.0 * MARGIN) / Math.max(1, longest);
        PngCanvas picture = new PngCanvas();
        picture.text(MARGIN, 20, 0, Chart.plain(title));
        int y = UPPER;
        for (Row row : rows) {
            List<String> names =
                    row.bars.stream().map(bar -> Chart.plain(bar.name)).toList();
            picture.text(MARGIN, y + 12, 0, Chart.plain(row.name) + " - " + String.join(", ", names));
            for (Bar bar : row.bars) {
                double from = MARGIN + until(row, bar.from) * perMs;
                picture.box(
                        from, y + 18, Math.max(1, (until(row, bar.to) * perMs) + MARGIN - from), 14, bar.kind.colour);
            }
            y += ROW;
        }
        return picture.png(y + 6);
    }

    private static long until(Row row, Instant moment) {
        return Duration.between(row.bars.get(0).from, moment).toMillis();
    }
}
