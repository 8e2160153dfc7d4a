package scripts.lib.analysis.outage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;

/** Formats outages for a terminal. The bars come first, followed by the phases and remarks for each fault. */
public final class OutageSummary {
    private static final Messages MESSAGES = Outage.ENGLISH;
    private static final double MS_PER_SECOND = 1e3;
    private static final String INDENT = "  ";

    private final OutageFindings findings;
    private final int width;

    public OutageSummary(OutageFindings findings, int width) {
        this.findings = findings;
        this.width = width;
    }

    public String text() {
        OutageChart chart = new OutageChart(MESSAGES, width, writeBars(), consumerBars());
        List<List<String>> paragraphs = new ArrayList<>(List.of(chart.writeLines(), chart.consumerLines()));
        findings.outages().forEach(outage -> paragraphs.add(wrap(describe(outage))));

        List<String> closing = new ArrayList<>(new OutageTable(findings, OutageTable.Gaps.LONGEST).generalRemarks());
        if (!findings.outages().isEmpty()) {
            closing.add("Use --long to see the full tables.");
        }
        paragraphs.add(wrap(closing));

        return paragraphs.stream()
                .filter(lines -> !lines.isEmpty())
                .map(lines -> String.join("\n", lines) + "\n")
                .collect(Collectors.joining("\n"));
    }

    private List<OutageChart.Bar> writeBars() {
        List<OutageChart.Bar> bars = new ArrayList<>();
        for (Outage outage : findings.outages()) {
            longest(outage.partitions()).ifPresent(stall -> bars.add(bar(name(outage), stall)));
        }
        return bars;
    }

    private List<OutageChart.Bar> consumerBars() {
        List<OutageChart.Bar> bars = new ArrayList<>();
        for (Outage outage : findings.outages()) {
            for (GroupOutage group : outage.consumers()) {
                String name = name(outage) + " (" + group.group() + ")";
                longest(group.partitions()).ifPresent(stall -> bars.add(bar(name, stall)));
            }
        }
        return bars;
    }

    private static String name(Outage outage) {
        return outage.number() + " " + outage.fault().in(MESSAGES);
    }

    private static Optional<Gap> longest(List<Gap> stalls) {
        return stalls.stream().filter(stall -> stall.ms() > 0).max(Comparator.comparing(Gap::ms));
    }

    private static OutageChart.Bar bar(String name, Gap stall) {
        return new OutageChart.Bar(name, segments(stall), stall.ended());
    }

    /** The phases add up to the stall, so a stall with a length has at least one segment. */
    private static List<OutageChart.Segment> segments(Gap stall) {
        return stall.phases().ms().entrySet().stream()
                .filter(phase -> phase.getValue() > 0)
                .map(phase -> new OutageChart.Segment(phase.getKey().toString(), phase.getValue() / MS_PER_SECOND))
                .toList();
    }

    private static List<String> describe(Outage outage) {
        List<String> lines = new ArrayList<>();
        lines.add(
                MESSAGES.text("outages.remark", outage.number(), outage.fault().in(MESSAGES)));

        longest(outage.partitions()).ifPresent(stall -> lines.add(describePhases("Writes", stall)));
        Range range = outage.figure(OutageObjective.Figure.STALL);
        if (range.isBounded() && !range.isClose()) {
            lines.add(INDENT + MESSAGES.text("outages.stall-range", range.least() / 1e6, range.most() / 1e6));
        }

        for (GroupOutage group : outage.consumers()) {
            longest(group.partitions()).ifPresent(stall -> lines.add(describePhases("Group " + group.group(), stall)));
            if (group.lags().values().stream().anyMatch(lag -> lag.behind() && lag.drained() == null)) {
                lines.add(INDENT + "Group " + group.group() + " never caught up with its backlog.");
            }
        }

        outage.notes().forEach(note -> lines.add(INDENT + note));
        return lines;
    }

    private static String describePhases(String subject, Gap stall) {
        String phases = segments(stall).stream()
                .map(segment -> MESSAGES.text("phase." + segment.phase()) + " "
                        + MESSAGES.text("outages.seconds", segment.seconds()))
                .collect(Collectors.joining("; "));
        return INDENT + subject + ": " + phases;
    }

    private List<String> wrap(List<String> lines) {
        return lines.stream()
                .map(line -> TerminalWidth.wrap(Cli.printable(line), width))
                .toList();
    }
}
