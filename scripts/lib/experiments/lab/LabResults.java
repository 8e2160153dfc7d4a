package scripts.lib.experiments.lab;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.analysis.report.Headline;
import scripts.lib.analysis.report.RunAdvice;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.LoadVerdict;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.drill.SloResult;
import scripts.lib.experiments.engine.RunVerdict;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.steps.resilientproducer.SendSummary;
import scripts.lib.teaching.mystery.MysteryAnswers;

/** Holds the results of a lab run's checks, and derives the verdict and the exit code from them. */
public abstract class LabResults extends RunVerdict {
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

    /** Sentences about the topics that have too few replicas to survive the loss of a broker. */
    List<String> shortages = List.of();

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

    Result sloResult() {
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

    boolean isAborted() {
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

    /** Returns the results of the checks so far, as the HTML report shows them. */
    Headline headline(Messages words) {
        return Headline.of(runResult(), words.language);
    }

    /** Describes causes with their advice, but doesn't recommend acks=all if this run lost records despite it. */
    String describeCauses(List<Diagnosis> causes, Messages words) {
        return advice().describe(causes, words);
    }

    /** By default, the load test uses acks=1, so only the producer's losses can contradict advice. */
    RunAdvice advice() {
        return delivery == null ? new RunAdvice(List.of()) : delivery.advice();
    }

    /** Includes the records that the user's consumers wrote, as the last line does. */
    long totalLost() {
        long lost = verdicts().stream()
                .mapToLong(verdict -> verdict instanceof DeliveryVerdict written ? written.count(Anomaly.LOST) : 0)
                .sum();
        return lost + (load == null ? 0 : load.lost());
    }
}
