package scripts.lib.experiments.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.lib.analysis.report.Incident;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StatusArea;

/** How a run ended, as a terminal shows it: the verdict first, a line for each check, and a bar for each fault. */
final class LabSummary {
    /** What bars are made of: without a quorum, an election, until there are leaders, and all else. */
    static final String FILLINGS = StatusArea.UNICODE ? "\u2588\u2593\u2592\u2591" : "#=-.";

    private static final List<String> FILLED = List.of("quorum", "elect", "lead");
    private static final String INDENT = "  ";

    private final Messages words;
    private final int width;
    /** Those that have a bar. */
    private final List<Incident> waits;

    LabSummary(Messages words, int width, List<Incident> incidents) {
        this.words = words;
        this.width = width;
        waits = Incident.worst(incidents).stream()
                .filter(incident -> incident.seconds() > 0)
                .toList();
    }

    /** @param checks what each of them found */
    String text(String verdict, List<String> checks) {
        List<String> parts = new ArrayList<>(List.of(verdict));
        for (List<String> lines : List.of(checks, ofWrites(), ofConsumers())) {
            if (!lines.isEmpty()) {
                parts.add(INDENT + String.join("\n" + INDENT, lines));
            }
        }
        return String.join("\n\n", parts);
    }

    private List<String> ofWrites() {
        List<String> lines = lines(
                "ended.waits",
                waits.stream().filter(wait -> !wait.isOfConsumers()).toList());
        String meanings = IntStream.range(0, FILLED.size())
                .filter(i -> waits.stream().anyMatch(wait -> wait.has(FILLED.get(i))))
                .mapToObj(i -> FILLINGS.charAt(i) + " " + words.text("phase." + FILLED.get(i)))
                .collect(Collectors.joining(INDENT));
        if (!meanings.isEmpty()) {
            lines.add(meanings);
        }
        return lines;
    }

    private List<String> ofConsumers() {
        return lines(
                "ended.waits-of-consumers",
                waits.stream().filter(Incident::isOfConsumers).toList());
    }

    /** Returns a heading and a bar for each, on the scale of all; nothing if there are none. */
    private List<String> lines(String heading, List<Incident> some) {
        List<String> lines = new ArrayList<>();
        if (some.isEmpty()) {
            return lines;
        }
        double longest = waits.stream().mapToDouble(Incident::seconds).max().orElseThrow();
        int room = waits.stream().mapToInt(wait -> name(wait).length()).max().orElseThrow();
        lines.add(words.text(heading));
        for (Incident wait : some) {
            String seconds = words.text("outages.seconds", wait.seconds());
            String time = wait.isOver() ? seconds : "> " + seconds;
            String label = String.format(Locale.ROOT, "%-" + room + "s %9s ", name(wait), time);
            int columns = Math.max(1, width - INDENT.length() - label.length() - 1);
            lines.add(label + bar(wait, columns / longest));
        }
        return lines;
    }

    private static String name(Incident wait) {
        return (wait.isFault() ? "" + wait.number() : "?") + " " + Cli.printable(wait.what());
    }

    /** Returns a bar whose parts end where they would in one that is drawn exactly. */
    private static String bar(Incident wait, double columnsPerSecond) {
        StringBuilder bar = new StringBuilder();
        double end = 0;
        for (Incident.Phase phase : wait.phases()) {
            int place = FILLED.indexOf(phase.kind());
            end += phase.seconds() * columnsPerSecond;
            while (bar.length() < Math.round(end)) {
                bar.append(FILLINGS.charAt(place < 0 ? FILLED.size() : place));
            }
        }
        return bar.toString();
    }
}
