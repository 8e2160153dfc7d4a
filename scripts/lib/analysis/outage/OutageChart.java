package scripts.lib.analysis.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StatusArea;

/** Draws stalls as bars for a terminal. The charts for writes and for consumers use the same scale. */
public final class OutageChart {
    /** Has one symbol for each of the {@link #LABELED_PHASES}, followed by one symbol for all other phases. */
    public static final String BAR_SYMBOLS = StatusArea.SUPPORTS_UNICODE ? "\u2588\u2593\u2592\u2591" : "#=-.";

    private static final List<String> LABELED_PHASES = List.of("quorum", "elect", "lead");
    private static final String OTHER_PHASES = "other";
    private static final String LEGEND_SEPARATOR = "  ";
    private static final String OMISSION = " ...";

    /** A name is shortened if it would leave less room than this for the duration and the bar. */
    private static final int MIN_DURATION_AND_BAR_COLUMNS = 16;

    /**
     * One phase of a stall.
     *
     * @param phase the lowercase name of a {@link Gap.Phase}
     */
    public record Segment(String phase, double seconds) {}

    /**
     * One stall.
     *
     * @param isOver false if the stall lasted longer than the recording
     */
    public record Bar(String name, List<Segment> segments, boolean isOver) {
        double seconds() {
            return segments.stream().mapToDouble(Segment::seconds).sum();
        }
    }

    private final Messages messages;
    private final int width;
    private final List<Bar> writeBars;
    private final List<Bar> consumerBars;
    private final List<Bar> allBars;

    public OutageChart(Messages messages, int width, List<Bar> writeBars, List<Bar> consumerBars) {
        this.messages = messages;
        this.width = width;
        this.writeBars = writeBars;
        this.consumerBars = consumerBars;
        allBars = Stream.concat(writeBars.stream(), consumerBars.stream()).toList();
    }

    /** Returns the chart of the write stalls, followed by the legend. */
    public List<String> writeLines() {
        List<String> lines = chart("outages.waits", writeBars);

        String legend = legend();
        if (!legend.isEmpty()) {
            lines.add(legend);
        }
        return lines;
    }

    public List<String> consumerLines() {
        return chart("outages.waits-of-consumers", consumerBars);
    }

    /** Explains the symbols of the phases that occurred. */
    private String legend() {
        List<String> occurred = allBars.stream()
                .flatMap(bar -> bar.segments().stream())
                .map(Segment::phase)
                .toList();
        Stream<String> others = Stream.of(OTHER_PHASES).filter(phase -> !LABELED_PHASES.containsAll(occurred));
        return Stream.concat(LABELED_PHASES.stream().filter(occurred::contains), others)
                .map(phase -> symbolFor(phase) + " " + messages.text("phase." + phase))
                .collect(Collectors.joining(LEGEND_SEPARATOR));
    }

    /** Returns a heading and one line per bar, or an empty list if there are no bars. */
    private List<String> chart(String headingKey, List<Bar> bars) {
        List<String> lines = new ArrayList<>();
        if (bars.isEmpty()) {
            return lines;
        }

        double maxSeconds = allBars.stream().mapToDouble(Bar::seconds).max().orElseThrow();
        int nameWidth =
                allBars.stream().mapToInt(bar -> name(bar).length()).max().orElseThrow();

        lines.add(messages.text(headingKey));
        for (Bar bar : bars) {
            String seconds = messages.text("outages.seconds", bar.seconds());
            String duration = bar.isOver() ? seconds : "> " + seconds;
            String label = String.format(Locale.ROOT, "%-" + nameWidth + "s %9s ", name(bar), duration);
            int barColumns = Math.max(1, width - label.length() - 1);
            lines.add(label + draw(bar, barColumns / maxSeconds));
        }
        return lines;
    }

    /** Omits the last words of a name that is too long. */
    private String name(Bar bar) {
        String name = Cli.printable(bar.name());
        int maxColumns = width - MIN_DURATION_AND_BAR_COLUMNS;
        int end = name.lastIndexOf(' ', maxColumns - OMISSION.length());
        return name.length() <= maxColumns || end < 0 ? name : name.substring(0, end) + OMISSION;
    }

    /** Rounds the end position of each phase instead of its length, so that rounding errors don't accumulate. */
    private static String draw(Bar bar, double columnsPerSecond) {
        StringBuilder symbols = new StringBuilder();
        double endColumn = 0;
        for (Segment segment : bar.segments()) {
            char symbol = symbolFor(segment.phase());
            endColumn += segment.seconds() * columnsPerSecond;
            while (symbols.length() < Math.round(endColumn)) {
                symbols.append(symbol);
            }
        }
        return symbols.toString();
    }

    private static char symbolFor(String phase) {
        int index = LABELED_PHASES.indexOf(phase);
        return BAR_SYMBOLS.charAt(index < 0 ? LABELED_PHASES.size() : index);
    }
}
