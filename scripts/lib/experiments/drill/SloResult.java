package scripts.lib.experiments.drill;

import java.time.Instant;
import java.util.*;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageGate;
import scripts.lib.analysis.outage.OutageGate.Client;
import scripts.lib.analysis.outage.OutageGate.Finding;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.analysis.outage.SloCell;
import scripts.lib.analysis.outage.SloTable;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.experiments.engine.LabJournal;

/** Presents what {@link OutageGate} says about a lab run: in the last line, the events and the JUnit report. */
public final class SloResult {
    public final SloTable table;

    private final List<Finding> findings;
    private final LabJournal journal;
    private final MissAdvice advice;
    private final String stallObjective;

    public SloResult(OutageFindings outages, List<OutageObjective> objectives, LabJournal journal) {
        this.journal = journal;
        findings = OutageGate.judge(outages, objectives, journal.words);
        boolean hasFaults =
                findings.stream().anyMatch(finding -> finding.outage().isPresent());
        List<SloCell> cells = findings.stream()
                .filter(finding -> !hasFaults || !isQuietTime(finding))
                .flatMap(finding -> finding.byClient().stream())
                .map(this::toCell)
                .toList();
        table = new SloTable(cells, journal.words);
        advice = new MissAdvice(outages, journal);
        stallObjective = objectives.stream()
                .filter(objective -> objective.figure() == OutageObjective.Figure.STALL)
                .map(OutageObjective::text)
                .collect(Collectors.joining(", "));
    }

    /** The time between the faults gets a row only if something happened in it. */
    private static boolean isQuietTime(Finding finding) {
        return finding.outage().isEmpty()
                && finding.objective().figure() == OutageObjective.Figure.STALL
                && finding.result() == Result.PASS;
    }

    private SloCell toCell(Finding part) {
        SloCell.Row row = part.outage()
                .map(outage -> new SloCell.Row(
                        part.subject(),
                        Optional.of(outage.number()),
                        titleOf(outage),
                        outage.fault().nodes()))
                .orElse(new SloCell.Row(part.subject(), Optional.empty(), part.subject(), List.of()));
        boolean isOfAny = part.client() == Client.ANY;
        long givenUp = part.givenUpCount();
        return new SloCell(
                row,
                isOfAny ? part.objective().figure().toString() : journal.text("slo.column." + part.client()),
                part.objective().text() + (isOfAny ? "" : ", " + part.client()),
                part.range(),
                part.result(),
                givenUp == 0 ? Map.of() : Map.of(journal.text("slo.column.given-up"), givenUp),
                part.text());
    }

    /** Returns the title of the step that injected the fault, which names the node's role. */
    private String titleOf(Outage outage) {
        Instant applied = outage.fault().applied();
        return journal.steps.reversed().stream()
                .filter(step -> !step.startedAt.isAfter(applied))
                .map(step -> step.title)
                .findFirst()
                .orElse(outage.fault().in(journal.words));
    }

    public Result result() {
        return missedRecovery().isPresent() ? Result.FAIL : OutageGate.resultOf(findings);
    }

    /**
     * Consumers that commit automatically keep reading without their coordinator, so no stall shows that it is gone.
     */
    private Optional<String> missedRecovery() {
        if (!journal.hasAbandonedWait || OutageGate.resultOf(findings) == Result.FAIL) {
            return Optional.empty();
        }

        ReplicaShortage shortage = ReplicaShortage.of(journal);
        String advice = journal.text(shortage.ofTopics().isPresent() ? "change.replicas" : "change.offset-replicas");
        return Optional.of(
                journal.text("slo.not-recovered", stallObjective, String.join(" ", shortage.sentences()), advice));
    }

    /** Returns the last line of a run whose checks have passed, followed by a line for each explanation. */
    public String message() {
        return Stream.concat(Stream.of(journal.text("slo.verdict." + result().word(), names())), details().stream())
                .collect(Collectors.joining("\n"));
    }

    /** Returns what to change for each miss, and which evidence is missing for each open question. */
    public List<String> details() {
        List<String> details = new ArrayList<>(advice.explain(partsWith(Result.FAIL)));
        missedRecovery().ifPresent(details::add);
        partsWith(Result.INCOMPLETE).forEach(part -> details.add(part.text()));
        return details;
    }

    private List<Finding> partsWith(Result result) {
        return findings.stream()
                .flatMap(finding -> finding.byClient().stream())
                .filter(part -> part.result() == result)
                .toList();
    }

    private String names() {
        return missedRecovery().isPresent() ? stallObjective : OutageGate.objectivesWith(result(), findings);
    }

    /** A missed objective becomes the report's headline, so call this only if it is also the run's verdict. */
    public void emitObjectives() {
        if (result() == Result.PASS) {
            journal.emit("objective", "met", true, "text", journal.text("gate.all-met", names()));
        }
        missedRecovery().ifPresent(text -> journal.emit("objective", "met", false, "text", text));
        for (Finding finding : findings) {
            if (finding.result() != Result.PASS) {
                journal.emit(
                        "objective", "met", finding.result() == Result.FAIL ? false : null, "text", finding.text());
            }
        }
    }

    public void addTo(JUnitReport junit) {
        missedRecovery()
                .ifPresent(text -> junit.addResult(
                        new JUnitReport.TestCase("outages.the run", stallObjective + ", recovery"), text));
        for (Finding finding : findings) {
            for (Finding part : finding.byClient()) {
                List<String> paragraphs = part.result() == Result.FAIL ? advice.explain(List.of(part)) : List.of();
                toCell(part).addTo(junit, String.join(" ", paragraphs));
            }
        }
    }
}
