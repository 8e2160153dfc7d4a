package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.checks.verdict.Result;

/**
 * Compares the figures with the SLOs. An objective is met if the highest value that the evidence allows is within the
 * limit, and missed if the lowest one isn't.
 */
public final class OutageGate {
    /** @param subject names the fault, and is the same in every run of a pipeline */
    public record Finding(OutageObjective objective, String subject, Range range, Result result, String text) {}

    private OutageGate() {}

    public static List<Finding> judge(OutageFindings findings, List<OutageObjective> objectives) {
        List<Finding> results = new ArrayList<>();
        for (OutageObjective objective : objectives) {
            if (findings.outages().isEmpty()) {
                results.add(unknown(objective, "the run", "The events don't include any faults."));
            }
            if (!findings.doubts().isEmpty()) {
                String reasons = findings.doubts().stream()
                        .map(doubt -> doubt.key)
                        .map(Outage.ENGLISH::text)
                        .collect(Collectors.joining(" "));
                results.add(unknown(objective, "the whole of the events", reasons));
            }

            if (objective.figure() == Figure.SLOWEST_RECORD) {
                results.add(judge(objective, "the records", findings.slowestRecord(), ""));
            } else {
                findings.outages().forEach(outage -> results.add(judge(objective, outage)));
            }
            if (objective.figure() == Figure.STALL) {
                results.add(judge(objective, "the time between faults", findings.betweenFaults(), ""));
            }
        }

        return results;
    }

    private static Finding judge(OutageObjective objective, Outage outage) {
        Range writes = outage.figure(objective.figure());
        List<GroupOutage> groups = objective.figure() == Figure.STALL ? outage.consumers() : List.of();
        String where = groups.stream()
                .filter(group -> group.stall().least() > writes.least())
                .max(Comparator.comparingLong(group -> group.stall().least()))
                .map(OutageGate::locate)
                .orElse("");

        Range range = objective.figure() == Figure.STALL ? writes.max(outage.consumerStall()) : writes;
        return judge(objective, "fault " + outage.number(), range, where);
    }

    private static Finding judge(OutageObjective objective, String subject, Range range, String where) {
        Result result = range.against(objective.limit().toNanos() / 1000);
        String outcome = switch (result) {
            case PASS -> "was met for " + subject + ".";
            case FAIL ->
                "was missed for " + subject + ", with " + (range.isClose() ? "" : "at least ") + seconds(range.least())
                        + where + ".";
            case INCOMPLETE ->
                "can't be checked for " + subject + ". " + describe(range) + Outage.ENGLISH.text(range.lack().key);
        };
        return new Finding(objective, subject, range, result, "The SLO " + objective.text() + " " + outcome);
    }

    private static String locate(GroupOutage group) {
        boolean isOver = group.partitions().stream().allMatch(Gap::ended);
        return " in the consumer group " + group.group() + (isOver ? "" : ", whose events end before it caught up");
    }

    private static String describe(Range range) {
        if (range.isBounded()) {
            return "The figure is between " + seconds(range.least()) + " and " + seconds(range.most()) + ". ";
        }

        return range.least() > 0 ? "The figure is at least " + seconds(range.least()) + ". " : "";
    }

    private static Finding unknown(OutageObjective objective, String subject, String reason) {
        String text = "The SLO " + objective.text() + " can't be checked for " + subject + ". " + reason;
        return new Finding(objective, subject, Range.upTo(NEVER, Range.Lack.WHOLE_EVENTS), Result.INCOMPLETE, text);
    }

    private static String seconds(long micros) {
        return String.format(Locale.ROOT, "%.2f s", micros / 1e6);
    }

    /** Returns the worst result. */
    public static Result resultOf(List<Finding> findings) {
        return Stream.of(Result.FAIL, Result.INCOMPLETE)
                .filter(result -> findings.stream().anyMatch(finding -> finding.result == result))
                .findFirst()
                .orElse(Result.PASS);
    }
}
