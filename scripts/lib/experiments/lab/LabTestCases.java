package scripts.lib.experiments.lab;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.DeliveryTestCases;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.experiments.engine.ScenarioExpectations;

/** Writes a lab run's results as JUnit test cases. */
final class LabTestCases {
    private final LabResults run;

    LabTestCases(LabResults run) {
        this.run = run;
    }

    /** Adds a question for each thing that is checked, also if the run broke off, and whether it came to its end. */
    void addTo(JUnitReport junit, String ended) {
        junit.expect(this::questions);
        if (run.delivery != null) run.delivery.verdicts().forEach(verdict -> junit.add("producer", verdict));
        if (run.word != null) junit.add("producer", run.word);
        if (run.readers != null) run.readers.verdicts().forEach(verdict -> junit.add("group", verdict));
        if (run.group != null) run.group.verdicts().forEach(verdict -> addOfGroup(junit, verdict));
        run.transactions.forEach(result -> junit.add("lab", result));
        for (ScenarioExpectations.Result result : run.expectations) {
            junit.addResult(
                    new JUnitReport.TestCase("lab.expect", result.condition()),
                    result.isMet() ? null : result.describe());
        }
        if (run.load != null) junit.add("load", run.load);
        if (run.replicas != null) run.replicas.addTo(junit);
        run.slo.ifPresentOrElse(
                result -> result.addTo(junit),
                () -> run.objectives.forEach(objective -> junit.addError("outages.the run", objective.text(), ended)));
        run.skippedFaults.forEach(fault ->
                junit.addSkipped(new JUnitReport.TestCase("lab.fault", fault), "The kill command has no {mode}."));
        JUnitReport.TestCase question = new JUnitReport.TestCase("lab", "the run completed");
        if (run.isAborted() || (run.result() == Result.INCOMPLETE && !run.isDecidedBySlo())) {
            junit.addError(question, ended);
        } else {
            junit.addResult(question, run.failures.isEmpty() ? null : String.join(" ", run.failures));
        }
        junit.markRemainingAsErrors(ended);
    }

    private List<JUnitReport.TestCase> questions() {
        List<JUnitReport.TestCase> questions =
                new ArrayList<>(DeliveryTestCases.forProducer("producer", LabProducer.TOPIC));
        questions.addAll(JUnitReport.testCases(
                subjectOfGroup(),
                run.isGroupOwn ? EnumSet.allOf(ConsumerAnomaly.class) : EnumSet.allOf(ProcessingAnomaly.class)));
        if (run.hasLoadTest) {
            questions.addAll(DeliveryTestCases.forLoad("load", LabLoadTest.TOPIC));
        }
        questions.add(ReplicaVerdict.QUESTION);
        return questions;
    }

    /** Returns what the group's questions are asked of: it has another name on a cluster where a lab has run before. */
    private String subjectOfGroup() {
        return JUnitReport.classNameFor("group", LabProducer.TOPIC) + "." + LabConsumers.GROUP;
    }

    private void addOfGroup(JUnitReport junit, Verdict<?> verdict) {
        if (verdict instanceof DeliveryVerdict written) junit.add("group", written);
        else if (verdict instanceof ReportedVerdict said) junit.add("group", said);
        else junit.addAs(subjectOfGroup(), verdict);
    }
}
