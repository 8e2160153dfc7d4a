package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.util.*;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import scripts.ResilientProducer;
import scripts.lib.analysis.report.RunAdvice;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.DeliveryTestCases;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.LoadVerdict;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.RunVerdict;
import scripts.lib.experiments.engine.ScenarioExpectations;
import scripts.lib.experiments.engine.ScenarioFailure;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.teaching.mystery.MysteryAnswers;

/** What the checks of an experiment come to: the exit code, the last line, and verdict.json. */
public final class LabVerdict extends RunVerdict {
    private final String topic;
    private final String loadTopic;
    /** What has not been checked, or sent, is null. */
    public ResilientProducer.Summary sent;
    /** The user's own producer, if it was one. */
    public Optional<ProgramReport> program = Optional.empty();
    /** Why programs of the user's own did not get through. */
    public final List<String> failures = new ArrayList<>();

    /** Sentences about the traffic of the user's programs that no check covers. */
    final Set<String> unchecked = new LinkedHashSet<>();

    public CheckAdvice checkAdvice = CheckAdvice.SHOWN;

    /** Whether the group is a program of the user's own. */
    public boolean isGroupOwn;

    /** Of the lab's own producer; those of a program are in its verdicts. */
    String acks = "all";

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

    /** @param topic that the producer writes to; a program of the user's own may have lost records of another */
    public LabVerdict(String topic, String loadTopic) {
        this.topic = topic;
        this.loadTopic = loadTopic;
    }

    /** What is proved wrong fails, whichever it is; what was not checked to the end proves nothing of all. */
    @Override
    public int exitCode() {
        return new VerdictRule()
                .addAll(verdicts())
                .failIf(hasFailed())
                .doubtIf(isAborted() || !isAnswered() || (replicas != null && replicas.exitCode() != Cli.OK))
                .otherwiseExitWith(failures.isEmpty() && rightAnswers() == answers.size() ? Cli.OK : Cli.MISSED)
                .exitCode();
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
        return super.needsClusterData(exitCode) && !isOnlyMisread();
    }

    private long rightAnswers() {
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
        boolean areDifferent = replicas != null && replicas.exitCode() == Cli.ANOMALY;
        return areDifferent
                || firstUnmetExpectation().isPresent()
                || verdicts().stream().anyMatch(verdict -> verdict.verdict().equals("fail"));
    }

    private Optional<ScenarioExpectations.Result> firstUnmetExpectation() {
        return expectations.stream().filter(result -> !result.isMet()).findFirst();
    }

    private List<Verdict<?>> verdicts() {
        List<Verdict<?>> all = new ArrayList<>(transactions);
        if (delivery != null) all.addAll(delivery.verdicts());
        if (word != null) all.add(word);
        if (load != null) all.add(load);
        if (group != null) all.addAll(group.verdicts());
        if (readers != null) all.addAll(readers.verdicts());
        return all;
    }

    private boolean isAnswered() {
        return delivery != null && group != null && load != null;
    }

    @Override
    public String sentence(Messages words, LabFolder folder) {
        return (describeRun(words, folder) + "\n" + String.join(" ", unchecked)).strip();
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

        String incomplete = words.text("ended.incomplete", failure.step(), failure.title()) + "\n" + failure.reason();
        return hasAnswer() ? incomplete + " " + words.text("ended.checked") : incomplete;
    }

    private String describeChecks(Messages words, LabFolder folder) {
        if (isOnlyMisread()) {
            return words.text("verdict.unsolved", rightAnswers(), answers.size());
        }
        if (exitCode() == Cli.OK && !answers.isEmpty()) {
            return words.text("verdict.solved", answers.size());
        }
        if (exitCode() == Cli.OK) {
            return words.text(unchecked.isEmpty() ? "verdict.pass" : "verdict.pass-unchecked");
        }
        if (hasFailed()) {
            return describeFailure(words, folder);
        }
        if (exitCode() == Cli.MISSED) {
            return words.text("verdict.gave-up") + "\n" + String.join(" ", failures);
        }
        return delivery.acknowledged() == 0
                ? words.text("verdict.nothing")
                : words.text("verdict.incomplete") + "\n" + unproved().strip();
    }

    private String describeFailure(Messages words, LabFolder folder) {
        if (isMostlyOfLoad() || (delivery != null && delivery.hasFailed())) {
            Path ledger = folder.file(isMostlyOfLoad() ? "load-ledger.jsonl" : "ledger.jsonl");
            String failure = ("FAIL: " + found(words) + ".\n" + reasons(words)).strip();
            String solved =
                    answers.isEmpty() ? "" : "\n" + words.text("mystery.means", rightAnswers(), gradedAnswers());
            return checkAdvice.appendTo(failure, words, "verdict.see-offsets", ledger) + solved;
        }
        for (TransactionVerdict result : transactions) {
            if (result.exitCode() == Cli.ANOMALY) {
                return words.text("verdict.fail-transactions", result.describeFailure(words)) + "\n"
                        + result.describeCauses(words);
            }
        }

        if (word != null && word.hasOnlyDuplicates()) {
            return words.text("verdict.fail-stored-twice", word.count(ReportedAnomaly.MORE_OFTEN));
        }
        if (word != null && word.exitCode() == Cli.ANOMALY) {
            return words.text("verdict.fail-word", word.count(ReportedAnomaly.NOT_STORED));
        }
        if (readers != null && readers.hasFailed()) {
            return readers.failureMessage(words, folder.file("ledger.jsonl"), checkAdvice);
        }
        if (group != null && group.hasFailed()) {
            return group.failureMessage(words, folder.file("consumers.jsonl"), checkAdvice);
        }

        Optional<ScenarioExpectations.Result> unmet = firstUnmetExpectation();
        if (unmet.isPresent()) {
            return words.text("verdict.fail-expectation", unmet.get().condition()) + "\n"
                    + unmet.get().describe();
        }
        String failure = words.text("verdict.replicas", replicas.same(), replicas.replicas());
        return checkAdvice.appendTo(failure, words, "verdict.see-replicas");
    }

    /** Returns why records are lost, of the producer and of the load: each reason once, where both have one topic. */
    private String reasons(Messages words) {
        List<Diagnosis> ofLoad = load == null ? List.of() : load.reasons();
        if (delivery == null) return Diagnosis.describe(ofLoad, words);
        if (delivery.verdicts().size() > 1) {
            String reasons = ofLoad.isEmpty() ? "" : " " + loadTopic + ": " + describeCauses(ofLoad, words);
            return delivery.describeFailureCauses(words) + reasons;
        }
        Stream<Diagnosis> ofProducer = delivery.worst().reasonsOfFailure().stream();
        List<Diagnosis> causes = Diagnosis.sum(Stream.concat(ofProducer, ofLoad.stream()));

        // The last line already has the number.
        boolean explainsAll = causes.size() == 1
                && causes.get(0).explainsLoss()
                && causes.get(0).records() == totalLost();
        return explainsAll ? causes.get(0).describeWithoutCount(words) : describeCauses(causes, words);
    }

    /** Describes causes with their advice, but doesn't recommend acks=all if this run lost records despite it. */
    String describeCauses(List<Diagnosis> causes, Messages words) {
        return advice().describe(causes, words);
    }

    /** The load test uses acks=1, so only the producer's losses can contradict advice. */
    private RunAdvice advice() {
        return delivery == null ? new RunAdvice(List.of()) : delivery.advice();
    }

    /** Returns whether the load lost more than the producer; what a program of the user's own lost comes first. */
    private boolean isMostlyOfLoad() {
        if (load == null) return false;
        long lost = delivery == null ? 0 : delivery.count(Anomaly.LOST);
        boolean isOfProgram = program.isPresent() && lost > 0;
        return !isOfProgram && load.lost() > lost;
    }

    /** Returns the main thing that is proved wrong with what was written. */
    private String found(Messages words) {
        long lost = totalLost();
        if (lost > 0) return lost == 1 ? words.text("verdict.lost-one") : words.text("verdict.lost", lost);
        boolean areCopies = delivery.failedAnomalies().equals(Set.of(Anomaly.DUPLICATE));
        return areCopies
                ? words.text("verdict.duplicated", delivery.count(Anomaly.DUPLICATE))
                : words.text("verdict.different");
    }

    long totalLost() {
        return (delivery == null ? 0 : delivery.count(Anomaly.LOST)) + (load == null ? 0 : load.lost());
    }

    /**
     * Returns a line for each check.
     *
     * @param showsStall false if a chart shows the stalls
     */
    List<String> checks(Messages words, boolean showsStall) {
        List<String> checks = ofClients(words, showsStall);
        if (replicas != null) checks.add(words.text("verdict.same", replicas.same(), replicas.replicas()));
        return checks;
    }

    private List<String> ofClients(Messages words, boolean showsStall) {
        List<String> counts = new ArrayList<>();
        for (TransactionVerdict result : transactions) {
            String failure = result.exitCode() == Cli.ANOMALY ? "; " + result.describeFailure(words) : "";
            counts.add(words.text("verdict.transactions", result.transactions(), result.committed()) + failure);
        }
        if (delivery != null) {
            String line =
                    delivery.describeCounts(words, topic, Optional.of(sent).filter(summary -> showsStall));
            boolean isSecondProducer = !transactions.isEmpty() && program.isEmpty() && !isGroupOwn;
            counts.add(isSecondProducer ? words.text("verdict.ordinary", line) : line);
        }
        if (readers != null) counts.add(readers.describeCounts(words));
        if (group != null) counts.add(group.describeCounts(words));
        if (load != null) {
            counts.add(words.text(
                    "verdict.load", load.counts().found(), load.counts().acknowledged()));
        }
        return counts;
    }

    /** Returns why not all of it is proved, as the checks say, and of what. */
    private String unproved() {
        StringBuilder reasons = new StringBuilder();
        delivery.incompleteReasons().forEach(why -> reasons.append(" Topic " + why + "."));
        transactions.forEach(
                result -> result.incomplete().forEach(why -> reasons.append(" Transactions: " + why + ".")));
        if (word != null) word.incomplete().forEach(why -> reasons.append(" Producer: " + why + "."));
        if (readers != null)
            readers.incompleteReasons().forEach(why -> reasons.append(" Group " + readers.group() + ": " + why + "."));
        group.incompleteReasons().forEach(why -> reasons.append(" Group " + group.group() + ": " + why + "."));
        load.incomplete().forEach(why -> reasons.append(" Topic " + loadTopic + ": " + why + "."));
        if (replicas != null && replicas.exitCode() == Cli.INCOMPLETE) {
            reasons.append(" The replica check is incomplete, with " + replicas.same() + " of " + replicas.replicas()
                    + " replicas confirmed as identical.");
        }
        return reasons.toString();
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
        JUnitReport.TestCase question = new JUnitReport.TestCase("lab", "the run completed");
        if (isAborted() || name().equals("incomplete")) {
            junit.addError(question, ended);
        } else {
            junit.addResult(question, failures.isEmpty() ? null : String.join(" ", failures));
        }
        junit.markRemainingAsErrors(ended);
    }

    private List<JUnitReport.TestCase> questions() {
        List<JUnitReport.TestCase> questions = new ArrayList<>(DeliveryTestCases.forProducer("producer", topic));
        questions.addAll(JUnitReport.testCases(
                subjectOfGroup(),
                isGroupOwn ? EnumSet.allOf(ConsumerAnomaly.class) : EnumSet.allOf(ProcessingAnomaly.class)));
        questions.addAll(DeliveryTestCases.forLoad("load", loadTopic));
        questions.add(ReplicaVerdict.QUESTION);
        return questions;
    }

    /** Returns what the group's questions are asked of: it has another name on a cluster where a lab has run before. */
    private String subjectOfGroup() {
        return JUnitReport.classNameFor("group", topic) + "." + LabConsumers.GROUP;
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
        if (word != null) json.with("word", word.fields());
        if (readers != null)
            json.with(
                    "readers", readers.verdicts().stream().map(Verdict::fields).toList());
        if (group != null) group.addTo(json);
        if (!transactions.isEmpty()) {
            json.with("transactions", transactions.stream().map(Verdict::fields).toList());
        }
        if (!unchecked.isEmpty()) {
            json.with("unchecked", List.copyOf(unchecked));
        }
        if (load != null) json.with("load", loadFields(words));
        if (delivery != null && load != null) json.with("totalLost", totalLost());
        if (!answers.isEmpty())
            json.with(
                    "answers",
                    answers.stream().map(MysteryAnswers.GradedAnswer::fields).toList());
        if (replicas != null) json.with("replicas", replicas.replicas()).with("sameReplicas", replicas.same());
    }

    private Map<String, Object> loadFields(Messages words) {
        EventFields fields = new EventFields()
                .with("topic", loadTopic)
                .with("acks", "1")
                .with("verdict", load.verdict())
                .with("acknowledged", load.counts().acknowledged())
                .with("found", load.counts().found());
        load.outcome().findings().counts().forEach((anomaly, n) -> {
            if (n > 0 || anomaly == Anomaly.LOST) fields.with(anomaly.field(), n);
        });
        return fields.with("reasons", advice().fields(load.reasons(), words)).asMap();
    }
}
