package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.*;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.parsed.RunEvent.GivenUp;

/**
 * Compares the figures with the SLOs. An objective is met if the highest value that the evidence allows is within the
 * limit, and missed if the lowest one isn't. A record that its producer gives up on waits forever, so it misses every
 * objective about the time of a write.
 */
public final class OutageGate {
    private static final Set<Figure> OF_WRITES =
            EnumSet.of(Figure.STALL, Figure.FIRST_WRITABLE, Figure.ALL_WRITABLE, Figure.SLOWEST_RECORD);

    private final OutageObjective objective;
    private final AbandonedRecords abandoned;
    private final Messages words;

    /** Says whose stall a finding is about. The other figures don't distinguish the clients. */
    public enum Client {
        ANY,
        PRODUCER,
        CONSUMERS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param subject names the fault, and is the same in every run of a pipeline
     * @param givenUp the records that the producer gave up on, if they miss this objective
     * @param parts the findings for each client, of which this one is the worst
     */
    public record Finding(
            OutageObjective objective,
            String subject,
            Optional<Outage> outage,
            Client client,
            Range range,
            Result result,
            String text,
            List<GivenUp> givenUp,
            List<Finding> parts) {
        public long givenUpCount() {
            return AbandonedRecords.count(givenUp);
        }

        /** Returns true if a measured time exceeds the limit, whatever became of the records. */
        public boolean isTooSlow() {
            return range.against(objective.limit().toNanos() / 1000) == Result.FAIL;
        }

        public List<Finding> byClient() {
            return parts.isEmpty() ? List.of(this) : parts;
        }

        private Finding with(List<Finding> ofClients) {
            return new Finding(objective, subject, outage, client, range, result, text, givenUp, ofClients);
        }
    }

    private OutageGate(OutageObjective objective, AbandonedRecords abandoned, Messages words) {
        this.abandoned = abandoned;
        this.objective = objective;
        this.words = words;
    }

    public static List<Finding> judge(OutageFindings findings, List<OutageObjective> objectives) {
        return judge(findings, objectives, Outage.ENGLISH);
    }

    public static List<Finding> judge(OutageFindings findings, List<OutageObjective> objectives, Messages words) {
        return objectives.stream()
                .flatMap(objective -> new OutageGate(objective, findings.abandoned(), words).judge(findings).stream())
                .toList();
    }

    private List<Finding> judge(OutageFindings findings) {
        List<Finding> results = new ArrayList<>();
        boolean isAboutClients = objective.figure() == Figure.STALL || objective.figure() == Figure.SLOWEST_RECORD;
        if (findings.outages().isEmpty() && !(isAboutClients && findings.hasClientFaults())) {
            results.add(unknown("gate.run", words.text("gate.no-faults")));
        }
        if (!findings.doubts().isEmpty()) {
            String reasons = findings.doubts().stream()
                    .map(doubt -> words.text(doubt.key))
                    .collect(Collectors.joining(" "));
            results.add(unknown("gate.events", reasons));
        }

        if (objective.figure() == Figure.SLOWEST_RECORD) {
            results.add(judgeWhole("gate.records", findings.slowestRecord()));
        } else {
            findings.outages().forEach(outage -> results.add(judge(outage)));
        }
        if (objective.figure() == Figure.STALL) {
            boolean hasNodeFaults = !findings.outages().isEmpty() || !findings.hasClientFaults();
            results.add(judgeWhole(hasNodeFaults ? "gate.between-faults" : "gate.run", findings.betweenFaults()));
        }
        return results;
    }

    private Finding judge(Outage outage) {
        Range writes = outage.figure(objective.figure());
        if (objective.figure() != Figure.STALL) {
            return judge(outage, Client.ANY, writes, "");
        }

        List<Finding> parts = new ArrayList<>(List.of(judge(outage, Client.PRODUCER, writes, "")));
        Range consumers = outage.consumerStall();
        if (!outage.consumers().isEmpty() || !consumers.isBounded()) {
            parts.add(judge(outage, Client.CONSUMERS, consumers, locate(outage, -1)));
        }
        return judge(outage, Client.ANY, writes.max(consumers), locate(outage, writes.least()))
                .with(parts);
    }

    private Finding judge(Outage outage, Client client, Range range, String where) {
        return judge(words.text("gate.fault", outage.number()), Optional.of(outage), client, range, where);
    }

    private Finding judgeWhole(String subjectKey, Range range) {
        return judge(words.text(subjectKey), Optional.empty(), Client.ANY, range, "");
    }

    private Finding judge(String subject, Optional<Outage> outage, Client client, Range range, String where) {
        Result result = range.against(objective.limit().toNanos() / 1000);
        String least = seconds(range.least());
        String text = switch (result) {
            case PASS -> words.text("gate.met", objective.text(), subject);
            case FAIL ->
                words.text(
                        "gate.missed",
                        objective.text(),
                        subject,
                        (range.isClose() ? least : words.text("outages.at-least", least)) + where);
            case INCOMPLETE ->
                words.text("gate.unknown", objective.text(), subject, describe(range) + words.text(range.lack().key));
        };

        List<GivenUp> givenUp = client == Client.CONSUMERS ? List.of() : givenUpIn(outage);
        if (!givenUp.isEmpty()) {
            long count = AbandonedRecords.count(givenUp);
            text = result == Result.FAIL
                    ? text + " " + words.text("gate.also-given-up", count)
                    : words.text("gate.given-up", objective.text(), subject, count);
            result = Result.FAIL;
        }
        return new Finding(objective, subject, outage, client, range, result, text, givenUp, List.of());
    }

    private List<GivenUp> givenUpIn(Optional<Outage> outage) {
        if (objective.figure() == Figure.SLOWEST_RECORD) {
            return List.copyOf(abandoned.all());
        }
        return OF_WRITES.contains(objective.figure()) ? abandoned.of(outage) : List.of();
    }

    /** Names the group with the longest stall, if that exceeds the given time. */
    private String locate(Outage outage, long micros) {
        return outage.consumers().stream()
                .filter(group -> group.stall().least() > micros)
                .max(Comparator.comparingLong(group -> group.stall().least()))
                .map(group -> " "
                        + words.text(
                                group.partitions().stream().allMatch(Gap::ended) ? "gate.group" : "gate.group-behind",
                                group.group()))
                .orElse("");
    }

    private String describe(Range range) {
        if (range.isBounded()) {
            return words.text("gate.between", seconds(range.least()), seconds(range.most())) + " ";
        }
        return range.least() > 0 ? words.text("gate.at-least", seconds(range.least())) + " " : "";
    }

    private Finding unknown(String subjectKey, String reason) {
        String subject = words.text(subjectKey);
        return new Finding(
                objective,
                subject,
                Optional.empty(),
                Client.ANY,
                Range.upTo(NEVER, Range.Lack.WHOLE_EVENTS),
                Result.INCOMPLETE,
                words.text("gate.unknown", objective.text(), subject, reason),
                List.of(),
                List.of());
    }

    private String seconds(long micros) {
        return words.text("outages.seconds", micros / 1e6);
    }

    /** Returns the worst result. */
    public static Result resultOf(List<Finding> findings) {
        return Stream.of(Result.FAIL, Result.INCOMPLETE)
                .filter(result -> findings.stream().anyMatch(finding -> finding.result == result))
                .findFirst()
                .orElse(Result.PASS);
    }

    /** Lists the objectives that have a finding with this result. */
    public static String objectivesWith(Result result, List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.result == result)
                .map(finding -> finding.objective.text())
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
