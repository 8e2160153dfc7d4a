package scripts.lib.experiments.lab;

import java.util.*;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageGate;
import scripts.lib.analysis.outage.OutageGate.Client;
import scripts.lib.analysis.outage.OutageGate.Finding;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.experiments.engine.LabJournal;

/** Presents what {@link OutageGate} says about a lab run: in the last line, the events and the JUnit report. */
final class SloResult {
    final SloTable table;

    private final List<Finding> findings;
    private final LabJournal journal;
    private final MissAdvice advice;
    private final String stallObjective;

    SloResult(OutageFindings outages, List<OutageObjective> objectives, LabJournal journal) {
        this.journal = journal;
        findings = OutageGate.judge(outages, objectives, journal.words);
        table = new SloTable(findings, journal);
        advice = new MissAdvice(outages, journal);
        stallObjective = objectives.stream()
                .filter(objective -> objective.figure() == OutageObjective.Figure.STALL)
                .map(OutageObjective::text)
                .collect(Collectors.joining(", "));
    }

    Result result() {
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
    String message() {
        return Stream.concat(Stream.of(journal.text("slo.verdict." + result().word(), names())), details().stream())
                .collect(Collectors.joining("\n"));
    }

    /** Returns what to change for each miss, and which evidence is missing for each open question. */
    List<String> details() {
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
    void emitObjectives() {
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

    void addTo(JUnitReport junit) {
        missedRecovery()
                .ifPresent(text -> junit.addResult(
                        new JUnitReport.TestCase("outages.the run", stallObjective + ", recovery"), text));
        for (Finding finding : findings) {
            finding.byClient().forEach(part -> addTo(junit, part));
        }
    }

    private void addTo(JUnitReport junit, Finding part) {
        String name = part.objective().text()
                + (part.client() == Client.ANY ? "" : ", " + part.client())
                + part.outage()
                        .map(outage -> " (" + SloTable.titleOf(outage, journal) + ")")
                        .orElse("");
        var testCase = new JUnitReport.TestCase("outages." + part.subject(), name);

        switch (part.result()) {
            case PASS -> junit.addResult(testCase, null);
            case INCOMPLETE -> junit.addError(testCase, part.text());
            case FAIL -> junit.addResult(testCase, part.text() + " " + String.join(" ", advice.explain(List.of(part))));
        }
    }
}
