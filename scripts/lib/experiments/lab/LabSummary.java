package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.OutageChart;
import scripts.lib.analysis.report.Incident;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.writes.Stall;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.steps.resilientproducer.SendSummary;

/**
 * Formats the summary that a terminal shows at the end of a run. It has one line per check, and a bar chart of the
 * longest stalls.
 */
final class LabSummary {
    private static final String INDENT = "  ";

    /**
     * A partition's stall is reported separately if it exceeds the topic's stall by more than the printed precision.
     */
    private static final Duration PARTITION_STALL_MARGIN = Duration.ofMillis(10);

    private final OutageChart chart;

    LabSummary(Messages messages, int width, List<Incident> incidents) {
        chart = new OutageChart(
                messages,
                width - INDENT.length(),
                bars(incidents, stall -> !stall.isConsumerStall()),
                bars(incidents, Incident::isConsumerStall));
    }

    /** Each paragraph ends with an empty line. */
    String text(List<String> checkResults) {
        return Stream.of(checkResults, chart.writeLines(), chart.consumerLines())
                .filter(lines -> !lines.isEmpty())
                .map(lines -> INDENT + String.join("\n" + INDENT, lines) + "\n\n")
                .collect(Collectors.joining());
    }

    /** Returns the line that replaces the chart if the output isn't a terminal. */
    static String describeLongestStall(Messages messages, SendSummary summary) {
        Duration topicStall = summary.longestGap().length();
        Duration partitionStall = summary.partitionGaps().stream()
                .map(Stall::length)
                .max(Comparator.naturalOrder())
                .orElse(topicStall);

        String text = messages.text("verdict.gap", LabJournal.seconds(topicStall));
        if (partitionStall.minus(topicStall).compareTo(PARTITION_STALL_MARGIN) > 0) {
            return text + " " + messages.text("verdict.partition-gap", LabJournal.seconds(partitionStall));
        }
        return text;
    }

    private static List<OutageChart.Bar> bars(List<Incident> incidents, Predicate<Incident> isIncluded) {
        return Incident.worst(incidents).stream()
                .filter(incident -> incident.seconds() > 0)
                .filter(isIncluded)
                .map(LabSummary::bar)
                .toList();
    }

    private static OutageChart.Bar bar(Incident stall) {
        String faultNumber = stall.isFault() ? String.valueOf(stall.number()) : "?";
        List<OutageChart.Segment> segments = stall.phases().stream()
                .map(phase -> new OutageChart.Segment(phase.kind().toString(), phase.seconds()))
                .toList();
        return new OutageChart.Bar(faultNumber + " " + stall.title(), segments, stall.isOver());
    }
}
