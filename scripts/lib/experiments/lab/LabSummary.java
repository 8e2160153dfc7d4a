package scripts.lib.experiments.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import scripts.lib.analysis.report.Incident;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StatusArea;

/**
 * Formats the summary that a terminal shows at the end of a run. It has the verdict, one line per check, and a bar
 * chart of the longest stalls.
 */
final class LabSummary {
    /** Has one symbol for each of the {@link #LABELED_PHASES}, followed by one symbol for all other phases. */
    static final String BAR_SYMBOLS = StatusArea.SUPPORTS_UNICODE ? "\u2588\u2593\u2592\u2591" : "#=-.";

    private static final List<String> LABELED_PHASES = List.of("quorum", "elect", "lead");
    private static final String INDENT = "  ";

    private final Messages messages;
    private final int width;

    /** Each of these incidents is drawn as a bar. */
    private final List<Incident> stalls;

    LabSummary(Messages messages, int width, List<Incident> incidents) {
        this.messages = messages;
        this.width = width;
        stalls = Incident.worst(incidents).stream()
                .filter(incident -> incident.seconds() > 0)
                .toList();
    }

    String text(String verdict, List<String> checkResults) {
        List<String> paragraphs = new ArrayList<>(List.of(verdict));
        for (List<String> lines : List.of(checkResults, producerChart(), consumerChart())) {
            if (!lines.isEmpty()) {
                paragraphs.add(INDENT + String.join("\n" + INDENT, lines));
            }
        }
        return String.join("\n\n", paragraphs);
    }

    private List<String> producerChart() {
        List<Incident> writeStalls =
                stalls.stream().filter(stall -> !stall.isConsumerStall()).toList();
        List<String> lines = chart("ended.waits", writeStalls);

        String legend = legend();
        if (!legend.isEmpty()) {
            lines.add(legend);
        }
        return lines;
    }

    private List<String> consumerChart() {
        List<Incident> consumerStalls =
                stalls.stream().filter(Incident::isConsumerStall).toList();
        return chart("ended.waits-of-consumers", consumerStalls);
    }

    /** Explains the symbols of the phases that occurred in this run. */
    private String legend() {
        return LABELED_PHASES.stream()
                .filter(phase -> stalls.stream().anyMatch(stall -> stall.hasPhase(phase)))
                .map(phase -> symbolFor(phase) + " " + messages.text("phase." + phase))
                .collect(Collectors.joining(INDENT));
    }

    /** Returns a heading and one bar per row, or an empty list if there are no rows. Both charts use the same scale. */
    private List<String> chart(String headingKey, List<Incident> rows) {
        List<String> lines = new ArrayList<>();
        if (rows.isEmpty()) {
            return lines;
        }

        double maxSeconds = stalls.stream().mapToDouble(Incident::seconds).max().orElseThrow();
        int nameWidth =
                stalls.stream().mapToInt(stall -> name(stall).length()).max().orElseThrow();

        lines.add(messages.text(headingKey));
        for (Incident stall : rows) {
            String seconds = messages.text("outages.seconds", stall.seconds());
            String duration = stall.isOver() ? seconds : "> " + seconds;
            String label = String.format(Locale.ROOT, "%-" + nameWidth + "s %9s ", name(stall), duration);
            int barColumns = Math.max(1, width - INDENT.length() - label.length() - 1);
            lines.add(label + bar(stall, barColumns / maxSeconds));
        }
        return lines;
    }

    private static String name(Incident stall) {
        String faultNumber = stall.isFault() ? String.valueOf(stall.number()) : "?";
        return faultNumber + " " + Cli.printable(stall.title());
    }

    /** Rounds the end position of each phase instead of its length, so that rounding errors don't accumulate. */
    private static String bar(Incident stall, double columnsPerSecond) {
        StringBuilder bar = new StringBuilder();
        double endColumn = 0;
        for (Incident.Phase phase : stall.phases()) {
            char symbol = symbolFor(phase.kind());
            endColumn += phase.seconds() * columnsPerSecond;
            while (bar.length() < Math.round(endColumn)) {
                bar.append(symbol);
            }
        }
        return bar.toString();
    }

    private static char symbolFor(String phase) {
        int index = LABELED_PHASES.indexOf(phase);
        return BAR_SYMBOLS.charAt(index < 0 ? LABELED_PHASES.size() : index);
    }
}
