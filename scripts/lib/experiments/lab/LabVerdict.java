package scripts.lib.experiments.lab;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.analysis.report.Headline;
import scripts.lib.analysis.report.RunAdvice;
import scripts.lib.analysis.report.Severity;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.DeliveryTestCases;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.LoadVerdict;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.RunVerdict;
import scripts.lib.experiments.engine.ScenarioExpectations;
import scripts.lib.experiments.engine.ScenarioFailure;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.steps.resilientproducer.SendSummary;
import scripts.lib.teaching.mystery.MysteryAnswers;

/** What the checks of an experiment come to: the exit code, the last line, and verdict.json. */
public final class LabVerdict extends RunVerdict {
    /** What has not been checked, or sent, is null. */
    public SendSummary sent;
    /** The user's own producer, if it was one. */
    public Optional<ProgramReport> program = Optional.empty();
    /** Why programs of the user's own did not get through. */
    public final List<String> failures = new ArrayList<>();

    /** Sentences about the traffic of the user's programs that no check covers. */
    final Set<String> unchecked = new LinkedHashSet<>();

    String scenarioName = "";

    boolean hasLoadTest = true;

    /** The keywords of the scenario's faults that the user's commands can't inject. */
    List<String> skippedFaults = List.of();

    List<OutageObjective> objectives = List.of();

    /** This is empty if there are no objectives, or if the run ended before they were checked. */
    Optional<SloResult> slo = Optional.empty();

    /** The names of the nodes on which the user's kill command had no visible effect. */
    Optional<String> unaffectedNodes = Optional.empty();

    public CheckAdvice checkAdvice = CheckAdvice.SHOWN;

    /** Whether the group is a program of the user's own. */
    public boolean isGroupOwn;

    /** Of the lab's own producer; those of a program are in its verdicts. */
    String acks = "all";

    String loadAcks = LabLoadTest.DEFAULT_ACKS;

    LabDelivery delivery;
    /** Whether what a program of the user's own says to be stored is there; null: it was not asked. */
    ReportedVerdict word;

    LabGroupResult group;
    /** The groups of a program of the user's own that reads as well; null: there are none. */
    LabGroupResult readers;

    /** One verdict for each ledger that contains transactions. */
    final List<TransactionVerdict> transactions = new ArrayList<>();

    LoadVerdict load;
    /** Null also where the nodes' disks cannot be read. */
    ReplicaVerdict replicas;

    /** What was answered about a mystery; empty if there was none. */
    List<MysteryAnswers.GradedAnswer> answers = List.of();

    /** The exit code, the last line, the notebook and verdict.json all present this result. */
    RunResult runResult() {
        List<CheckResult> checks = new ArrayList<>();
        verdicts().forEach(verdict -> checks.add(0, verdict.checkResult()));
        if (replicas != null) {
            checks.add(0, replicas.checkResult());
        }

        Map<String, Boolean> conditions = new LinkedHashMap<>();
        expectations.forEach(result -> conditions.merge(result.condition(), result.isMet(), Boolean::logicalAnd));

        boolean isUnfinished = isAborted() || !isAnswered() || sloResult() == Result.INCOMPLETE;
        boolean isMet = failures.isEmpty() && rightAnswers() == answers.size() && sloResult() != Result.FAIL;
        int otherExitCode = isMet ? Cli.OK : Cli.MISSED;
        return new RunResult(
                scenarioName, checks, Set.of(), conditions, List.copyOf(unchecked), isUnfinished, otherExitCode);
    }

    @Override
    public Result result() {
        return runResult().result();
    }

    @Override
    public int exitCode() {
        return runResult().exitCode();
    }

    private Result sloResult() {
        return slo.map(SloResult::result).orElse(objectives.isEmpty() ? Result.PASS : Result.INCOMPLETE);
    }

    /** Returns true if the checks and the user's programs have passed, so that the SLOs decide the verdict. */
    boolean isDecidedBySlo() {
        RunResult run = runResult();
        return slo.isPresent()
                && !isAborted()
                && isAnswered()
                && failures.isEmpty()
                && !run.hasFailed()
                && run.checks().stream().allMatch(check -> check.result() == Result.PASS);
    }

    private boolean isAborted() {
        return hasBrokenOff || scenarioFailure.isPresent();
    }

    /** Returns whether the run is as it should be, and only answers about it are wrong or missing. */
    public boolean isOnlyMisread() {
        return exitCode() == Cli.MISSED && failures.isEmpty() && rightAnswers() < answers.size();
    }

    @Override
    protected boolean needsClusterData(int exitCode) {
        return super.needsClusterData(exitCode) && !isOnlyMisread() && !isDecidedBySlo();
    }

    long rightAnswers() {
        return answers.stream().filter(MysteryAnswers.GradedAnswer::isRight).count();
    }

    long gradedAnswers() {
        return answers.stream().filter(MysteryAnswers.GradedAnswer::isGraded).count();
    }

    /** Returns whether a check has come to its end. */
    @Override
    public boolean hasAnswer() {
        return !verdicts().isEmpty();
    }

    /** Returns whether something is proved wrong, also where other questions have no answer. */
    @Override
    public boolean hasFailed() {
        return runResult().hasFailed();
    }

    private Optional<ScenarioExpectations.Result> firstUnmetExpectation() {
        return expectations.stream().filter(result -> !result.isMet()).findFirst();
    }

    /** The readers are checked before the group. The report lists their reasons in the same order. */
    private List<Verdict<?>> verdicts() {
        List<Verdict<?>> all = new ArrayList<>(transactions);
        if (delivery != null) all.addAll(delivery.verdicts());
        if (word != null) all.add(word);
        if (load != null) all.add(load);
        if (readers != null) all.addAll(readers.verdicts());
        if (group != null) all.addAll(group.verdicts());
        return all;
    }

    private boolean isAnswered() {
        return delivery != null && group != null && (load != null || !hasLoadTest);
    }

    @Override
    public String sentence(Messages words, LabFolder folder) {
        String text = isDecidedBySlo() ? slo.orElseThrow().message() : describeRun(words, folder);
        if (!isDecidedBySlo() && slo.isPresent()) {
            text += "\n" + String.join("\n", slo.get().details());
        }
        return (text + "\n" + String.join(" ", unchecked)).strip();
    }

    private String describeRun(Messages words, LabFolder folder) {
        if (scenarioFailure.isEmpty()) {
            return describeChecks(words, folder);
        }

        ScenarioFailure failure = scenarioFailure.get();
        if (hasFailed()) {
            return describeChecks(words, folder) + "\n"
                    + words.text("ended.scenario-failed", failure.step(), failure.reason());
        }

        String lastLine = unaffectedNodes
                .map(nodes -> words.text("ended.unaffected", nodes))
                .orElseGet(() -> words.text("ended.incomplete", failure.step(), failure.title()));
        String incomplete = lastLine + "\n" + failure.reason();
        return hasAnswer() ? incomplete + " " + words.text("ended.checked") : incomplete;
    }

    private String describeChecks(Messages words, LabFolder folder) {
        if (isOnlyMisread()) {
            return words.text("verdict.unsolved", rightAnswers(), answers.size());
        }
        if (exitCode() == Cli.OK && !answers.isEmpty()) {
            return words.text("verdict.solved", answers.size());
        }
        if (exitCode() == Cli.MISSED) {
            return words.text("verdict.gave-up") + "\n" + String.join(" ", failures);
        }

        Headline headline = headline(words);
        if (hasFailed()) {
            String solved =
                    answers.isEmpty() ? "" : "\n" + words.text("mystery.means", rightAnswers(), gradedAnswers());
            return withDetails(headline.toMessage(), words, folder) + solved;
        }

        // The headline knows only the checks that ran, so it can't tell that one is missing.
        boolean lacksCheck = exitCode() != Cli.OK && headline.severity() != Severity.INCOMPLETE;
        return lacksCheck ? words.text("verdict.incomplete") : headline.toMessage();
    }

    /** Returns the results of the checks so far, as the HTML report shows them. */
    Headline headline(Messages words) {
        return Headline.of(runResult(), words.language);
    }

    /** Appends the explanation of an unmet expectation, and the command that shows the details of each failure. */
    private String withDetails(String failure, Messages words, LabFolder folder) {
        String text = failure;
        if (firstUnmetExpectation().isPresent()) {
            ScenarioExpectations.Result unmet = firstUnmetExpectation().get();
            String opening =
                    runResult().hasFailedCheck() ? words.text("verdict.also-unmet", unmet.condition()) + " " : "";
            text += "\n" + opening + unmet.describe();
        }

        // One command checks both the records that the producer wrote and the groups in which it read.
        if (delivery != null && delivery.hasFailed()) {
            text = checkAdvice.appendTo(text, words, "verdict.see-offsets", folder.file("ledger.jsonl"));
        } else if (readers != null && readers.hasFailed()) {
            text = readers.withAdvice(text, words, folder.file("ledger.jsonl"), checkAdvice);
        }
        if (load != null && load.exitCode() == Cli.ANOMALY) {
            text = checkAdvice.appendTo(text, words, "verdict.see-offsets", folder.file("load-ledger.jsonl"));
        }
        if (group != null && group.hasFailed()) {
            text = group.withAdvice(text, words, folder.file("consumers.jsonl"), checkAdvice);
        }
        if (replicas != null && replicas.exitCode() == Cli.ANOMALY) {
            text = checkAdvice.appendTo(text, words, "verdict.see-replicas");
        }
        return text;
    }

    /** Describes causes with their advice, but doesn't recommend acks=all if this run lost records despite it. */
    String describeCauses(List<Diagnosis> causes, Messages words) {
        return advice().describe(causes, words);
    }

    /** By default, the load test uses acks=1, so only the producer's losses can contradict advice. */
    private RunAdvice advice() {
        return delivery == null ? new RunAdvice(List.of()) : delivery.advice();
    }

    /** Includes the records that the user's consumers wrote, as the last line does. */
    long totalLost() {
        long lost = verdicts().stream()
                .mapToLong(verdict -> verdict instanceof DeliveryVerdict written ? written.count(Anomaly.LOST) : 0)
                .sum();
        return lost + (load == null ? 0 : load.lost());
    }

    // ---- For a build server ----

    /** Adds a question for each thing that is checked, also if the run broke off, and whether it came to its end. */
    @Override
    public void addTo(JUnitReport junit, String ended) {
        junit.expect(this::questions);
        if (delivery != null) delivery.verdicts().forEach(verdict -> junit.add("producer", verdict));
        if (word != null) junit.add("producer", word);
        if (readers != null) readers.verdicts().forEach(verdict -> junit.add("group", verdict));
        if (group != null) group.verdicts().forEach(verdict -> addOfGroup(junit, verdict));
        transactions.forEach(result -> junit.add("lab", result));
        for (ScenarioExpectations.Result result : expectations) {
            junit.addResult(
                    new JUnitReport.TestCase("lab.expect", result.condition()),
                    result.isMet() ? null : result.describe());
        }
        if (load != null) junit.add("load", load);
        if (replicas != null) replicas.addTo(junit);
        slo.ifPresentOrElse(
                result -> result.addTo(junit),
                () -> objectives.forEach(objective -> junit.addError("outages.the run", objective.text(), ended)));
        skippedFaults.forEach(fault ->
                junit.addSkipped(new JUnitReport.TestCase("lab.fault", fault), "The kill command has no {mode}."));
        JUnitReport.TestCase question = new JUnitReport.TestCase("lab", "the run completed");
        if (isAborted() || (result() == Result.INCOMPLETE && !isDecidedBySlo())) {
            junit.addError(question, ended);
        } else {
            junit.addResult(question, failures.isEmpty() ? null : String.join(" ", failures));
        }
        junit.markRemainingAsErrors(ended);
    }

    private List<JUnitReport.TestCase> questions() {
        List<JUnitReport.TestCase> questions =
                new ArrayList<>(DeliveryTestCases.forProducer("producer", LabProducer.TOPIC));
        questions.addAll(JUnitReport.testCases(
                subjectOfGroup(),
                isGroupOwn ? EnumSet.allOf(ConsumerAnomaly.class) : EnumSet.allOf(ProcessingAnomaly.class)));
        if (hasLoadTest) {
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

    // ---- verdict.json ----

    @Override
    protected void addResults(EventFields json, Messages words) {
        if (sent != null) {
            json.with("sent", sent.sent()).with("indeterminate", sent.indeterminate());
            json.with("longestGapMs", sent.longestGap().length().toMillis());
        }
        if (delivery != null) delivery.addTo(json, acks, words);
        program.ifPresent(own -> json.with("program", own.fields()));
        if (word != null) json.with("word", word.storedFields());
        if (readers != null)
            json.with(
                    "readers",
                    readers.verdicts().stream().map(Verdict::storedFields).toList());
        if (group != null) group.addTo(json);
        if (!transactions.isEmpty()) {
            json.with(
                    "transactions",
                    transactions.stream().map(Verdict::storedFields).toList());
        }
        slo.ifPresent(result -> json.with("slo", result.result().word()));
        if (!unchecked.isEmpty()) {
            json.with("unchecked", List.copyOf(unchecked));
        }
        if (load != null) json.with("load", loadFields(words));
        if (delivery != null && (load != null || !hasLoadTest)) json.with("totalLost", totalLost());
        if (!answers.isEmpty())
            json.with(
                    "answers",
                    answers.stream().map(MysteryAnswers.GradedAnswer::fields).toList());
        if (replicas != null) json.with("replicas", replicas.replicas()).with("sameReplicas", replicas.same());
    }

    private EventFields loadFields(Messages words) {
        EventFields fields = new EventFields()
                .with("topic", LabLoadTest.TOPIC)
                .with("acks", loadAcks)
                .with("verdict", load.verdict())
                .with("acknowledged", load.counts().acknowledged())
                .with("found", load.counts().found());
        load.outcome().findings().counts().forEach((anomaly, n) -> {
            if (n > 0 || anomaly == Anomaly.LOST) fields.with(anomaly.field(), n);
        });
        return fields.with("reasons", advice().fields(load.reasons(), words));
    }
}
