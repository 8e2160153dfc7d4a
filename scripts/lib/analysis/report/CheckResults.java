package scripts.lib.analysis.report;

import static scripts.lib.checks.verdict.Check.DELIVERY;
import static scripts.lib.checks.verdict.Check.LOAD;
import static scripts.lib.checks.verdict.Check.PROCESSING;
import static scripts.lib.checks.verdict.Check.REPLICAS;
import static scripts.lib.checks.verdict.Check.REPORTED;
import static scripts.lib.checks.verdict.Check.TOPIC;
import static scripts.lib.checks.verdict.CheckResult.sum;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.core.cli.Messages;

/**
 * Describes the verdicts of a run in sentences. Each problem is reported once, so the side effects of data loss, such
 * as a different record at a lost record's offset, are omitted.
 */
final class CheckResults {
    private static final int MAX_LISTED_TOPICS = 5;

    final ScenarioResults scenarioResults;

    private final RunResult run;
    private final ReportTranslator translator;
    private final List<CheckResult> deliveryVerdicts;
    private final List<CheckResult> loadVerdicts;
    private final Optional<CheckResult> replicaVerdict;
    private final ConsumerResults consumerResults;
    private final TransactionResults transactionResults;

    CheckResults(RunResult run, ReportTranslator translator) {
        this.run = run;
        this.translator = translator;
        deliveryVerdicts = run.of(DELIVERY);
        loadVerdicts = run.of(LOAD);
        replicaVerdict = run.of(REPLICAS).stream().findFirst();
        transactionResults = new TransactionResults(run, translator);
        scenarioResults = new ScenarioResults(run, translator);
        consumerResults = new ConsumerResults(run, translator);
    }

    boolean isDeliveryChecked() {
        return !deliveryVerdicts.isEmpty() || !loadVerdicts.isEmpty();
    }

    /** Returns the number of acknowledged records that the producers and the load test lost in total. */
    long lostRecords() {
        return lostIn(deliveryVerdicts) + lostIn(loadVerdicts);
    }

    private static long lostIn(List<CheckResult> verdicts) {
        return verdicts.stream().mapToLong(Anomaly::lostIn).sum();
    }

    private long acknowledgedRecords() {
        return sum(deliveryVerdicts, Count.ACKNOWLEDGED) + sum(loadVerdicts, Count.ACKNOWLEDGED);
    }

    private boolean hasDataLoss() {
        return lostRecords() > 0;
    }

    /** A user's pipeline may have written other topics than those that it has checked, so they are named. */
    String describeNoLoss() {
        String sentence = describeAbsenceOfLoss();
        String topics = describeTopics(run.of(DELIVERY, LOAD));
        return run.scenario().isEmpty() ? sentence + " " + translator.translate("check.covers", topics) : sentence;
    }

    private String describeAbsenceOfLoss() {
        if (!run.unchecked().isEmpty()) {
            return translator.translate("check.no-loss-unchecked");
        }

        long deleted = sum(deliveryVerdicts, Count.DELETED);
        return deleted > 0
                ? translator.translate("check.no-loss-deleted", deleted, acknowledgedRecords())
                : translator.translate("check.no-loss", acknowledgedRecords());
    }

    /** Returns a sentence for each failure, starting with the most serious one. */
    List<String> failures() {
        List<String> failures = new ArrayList<>();
        if (hasDataLoss()) {
            failures.add(translator.translate("check.lost", lostRecords()));
        }

        failures.addAll(transactionResults.failures());
        failures.addAll(consumerResults.failures(hasDataLoss()));
        failures.addAll(deliveryFailures());
        for (CheckResult verdict : run.with(Result.FAIL, REPORTED)) {
            failures.add(describeReportedRecordsFailure(verdict));
        }
        for (String topic : topicsWithOutcome(Result.FAIL)) {
            failures.add(translator.translate("check.topic-failed", topic));
        }
        if (hasReplicaOutcome(Result.FAIL)) {
            failures.add(translator.translate("check.replicas-differ", identicalReplicas(), totalReplicas()));
        }
        if (failures.isEmpty() && run.hasFailedCheck()) {
            // A later release may have stored an anomaly that this one doesn't know.
            failures.add(translator.translate("check.failed"));
        }
        return failures;
    }

    /** Returns the causes of the failures, each with advice on how to prevent it. */
    List<String> explainFailures() {
        List<String> sentences = explainDeliveryFailures();
        sentences.addAll(transactionResults.causes());
        if (run.with(Result.FAIL, REPORTED).stream().anyMatch(CheckResults::provesEarlyCommit)) {
            sentences.add(translator.translate("check.commit-later"));
        }
        return sentences;
    }

    /** Each cause appears once, unless the producers wrote to several topics, whose settings may differ. */
    private List<String> explainDeliveryFailures() {
        Map<String, List<Diagnosis>> causesByPrefix = new LinkedHashMap<>();
        addCauses(causesByPrefix, DELIVERY);
        addCauses(causesByPrefix, LOAD);

        Messages messages = Messages.of(translator.language, Diagnosis.MESSAGES);
        RunAdvice advice = new RunAdvice(
                causesByPrefix.values().stream().flatMap(List::stream).toList());
        List<String> sentences = new ArrayList<>();
        var explained = causesByPrefix.entrySet().stream()
                .filter(causes -> !causes.getValue().isEmpty());
        explained.limit(MAX_LISTED_TOPICS).forEach(causes -> {
            for (Diagnosis cause : Diagnosis.sum(causes.getValue().stream())) {
                boolean explainsAll = cause.explainsLoss() && cause.records() == lostRecords();
                String text = explainsAll ? cause.describeWithoutCount(messages) : advice.describe(cause, messages);
                sentences.add(causes.getKey() + text);
            }
        });
        return sentences;
    }

    private void addCauses(Map<String, List<Diagnosis>> causesByPrefix, Check check) {
        List<CheckResult> worstFirst = run.with(Result.FAIL, check).stream()
                .sorted(Comparator.comparingLong(Anomaly::lostIn).reversed())
                .toList();
        for (CheckResult verdict : worstFirst) {
            String topic = verdict.subject().topic();
            String prefix = deliveryVerdicts.size() > 1 && !topic.isEmpty() ? topic + ": " : "";
            List<Diagnosis> causes = causesByPrefix.computeIfAbsent(prefix, key -> new ArrayList<>());
            Diagnosis.of(verdict).stream()
                    .filter(cause -> cause.explainsLoss() || verdict.failed().contains(Anomaly.DUPLICATE))
                    .forEach(causes::add);
        }
    }

    private List<String> deliveryFailures() {
        List<CheckResult> failedVerdicts = run.with(Result.FAIL, DELIVERY);
        List<String> failures = new ArrayList<>();
        for (Anomaly anomaly : Anomaly.values()) {
            long count = failedVerdicts.stream()
                    .filter(verdict -> verdict.failed().contains(anomaly))
                    .mapToLong(verdict -> countUnlessCausedByLoss(verdict, anomaly))
                    .sum();
            if (count > 0) {
                describeAnomaly(anomaly, count).ifPresent(failures::add);
            }
        }

        boolean hasFailed =
                !failedVerdicts.isEmpty() || !run.with(Result.FAIL, LOAD).isEmpty();
        if (hasFailed && failures.isEmpty() && !hasDataLoss()) {
            failures.add(translator.translate("check.delivery-failed"));
        }
        return failures;
    }

    /** Describes anomalies of records that are in the log. Lost and unchecked records have their own sentences. */
    private Optional<String> describeAnomaly(Anomaly anomaly, long count) {
        return switch (anomaly) {
            case DUPLICATE -> Optional.of(translator.translate("check.duplicates", count));
            case REORDERED -> Optional.of(translator.translate("check.reordered", count));
            case INCONSISTENT -> Optional.of(translator.translate("check.inconsistent", count));
            case ABORTED_READ -> Optional.of(translator.translate("check.aborted-reads", count));
            case PHANTOM -> Optional.of(translator.translate("check.phantoms", count));
            case LOST, UNSEEN, EXPIRED, ABORTED -> Optional.empty();
        };
    }

    /** Returns the anomaly's count, or 0 for inconsistent offsets if the lost records can account for all of them. */
    private static long countUnlessCausedByLoss(CheckResult verdict, Anomaly anomaly) {
        long count = verdict.count(anomaly);
        boolean isCausedByLoss = anomaly == Anomaly.INCONSISTENT && count <= verdict.count(Anomaly.LOST);
        return isCausedByLoss ? 0 : count;
    }

    /** Describes a mismatch between the log and the records that the user's program reported. */
    private String describeReportedRecordsFailure(CheckResult verdict) {
        long unprocessed = verdict.count(ReportedAnomaly.NOT_PROCESSED);
        long repeated = verdict.count(ReportedAnomaly.PROCESSED_TWICE);
        boolean hasOnlyRepeatsFailed = !Collections.disjoint(verdict.failed(), ReportedAnomaly.REPEATED);
        if (unprocessed > 0 && !hasOnlyRepeatsFailed) {
            String repeats =
                    provesEarlyCommit(verdict) ? "" : " " + translator.translate("check.processed-again", repeated);
            return translator.translate("check.reported-unprocessed", unprocessed) + repeats;
        }
        if (repeated > 0) {
            return translator.translate("check.processed-twice", repeated);
        }

        long missing = verdict.count(ReportedAnomaly.NOT_STORED);
        if (missing == 0 && verdict.count(ReportedAnomaly.MORE_OFTEN) > 0) {
            return translator.translate("check.stored-twice", verdict.count(ReportedAnomaly.MORE_OFTEN));
        }
        return translator.translate("check.reported-missing", missing);
    }

    private static boolean provesEarlyCommit(CheckResult verdict) {
        return verdict.failed().contains(ReportedAnomaly.NOT_PROCESSED);
    }

    /** Returns sentences about the checks that were skipped or inconclusive. */
    List<String> caveats(RunProgress progress) {
        boolean isRunning = progress == RunProgress.RUNNING;
        List<String> caveats = new ArrayList<>();
        if (run.missing().contains(DELIVERY)) {
            caveats.add(
                    isRunning
                            ? translator.translate("pending.delivery")
                            : translator.translate("check.delivery-skipped"));
        }
        if (isDeliveryChecked()) {
            caveats.addAll(deliveryCaveats());
        }

        if (run.missing().contains(PROCESSING)) {
            caveats.add(
                    isRunning
                            ? translator.translate("pending.processing")
                            : translator.translate("check.processing-skipped"));
        }
        caveats.addAll(consumerResults.caveats());
        caveats.addAll(transactionResults.caveats());

        for (String topic : topicsWithOutcome(Result.INCOMPLETE)) {
            caveats.add(translator.translate("check.topic-incomplete", topic));
        }
        if (hasReplicaOutcome(Result.INCOMPLETE)) {
            caveats.add(describeIncompleteReplicaCheck());
        }
        List<CheckResult> partlyCompared =
                run.of(REPORTED).stream().filter(CheckResults::isInconclusive).toList();
        caveats.addAll(Caveats.describe(translator.translate("check.reported-incomplete"), partlyCompared));

        // The sentences must never be better than the result, even for a check that has none of its own.
        if (caveats.isEmpty() && !run.with(Result.INCOMPLETE, Check.values()).isEmpty()) {
            caveats.add(translator.translate("check.inconclusive"));
        }
        return caveats;
    }

    private String describeIncompleteReplicaCheck() {
        long identical = identicalReplicas();
        if (identical == 0) {
            return translator.translate("check.no-replicas-compared");
        }
        return translator.translate("check.replicas-incomplete", identical, totalReplicas());
    }

    /** Unchecked records are reported even if the check failed for a different reason. */
    private List<String> deliveryCaveats() {
        if (acknowledgedRecords() == 0) {
            return List.of(translator.translate("check.no-acks"));
        }

        List<CheckResult> inconclusive = Stream.concat(deliveryVerdicts.stream(), loadVerdicts.stream())
                .filter(CheckResults::isInconclusive)
                .toList();
        if (inconclusive.isEmpty()) {
            return List.of();
        }

        long unchecked = uncheckedRecords(inconclusive);
        if (unchecked > 0) {
            return Caveats.describe(
                    translator.translate("check.unchecked-count", unchecked, acknowledgedRecords()), inconclusive);
        }
        return sum(inconclusive, Count.ACKNOWLEDGED) > 0
                ? Caveats.describe(translator.translate("check.unchecked"), inconclusive)
                : List.of(translator.translate("check.clients-without-acks", describeTopics(inconclusive)));
    }

    private static boolean isInconclusive(CheckResult verdict) {
        return uncheckedRecords(List.of(verdict)) > 0 || verdict.hasDoubt();
    }

    private static long uncheckedRecords(List<CheckResult> verdicts) {
        return sum(verdicts, Anomaly.UNSEEN, Anomaly.EXPIRED, Anomaly.ABORTED) + sum(verdicts, Count.GAPS);
    }

    /** Returns the record counts and topics of the delivery checks, followed by the other checks that passed. */
    List<StatusLine> statusLines() {
        List<StatusLine> lines = new ArrayList<>(scenarioResults.statusLines());
        transactionResults.describePass().ifPresent(text -> lines.add(new StatusLine(Severity.PASS, text)));
        lines.addAll(recordCountLines("", deliveryVerdicts));
        String loadPrefix = translator.translate("web.load.title") + ": ";
        lines.addAll(recordCountLines(loadPrefix, loadVerdicts));
        for (String sentence : passedChecks()) {
            lines.add(new StatusLine(Severity.PASS, sentence));
        }

        // Only a verdict on the user's own program counts the rejected writes.
        List<CheckResult> witnessed = deliveryVerdicts.stream()
                .filter(verdict -> verdict.counts().containsKey(Count.REJECTED))
                .toList();
        long sentInVain = sum(witnessed, Count.FAILED, Count.INDETERMINATE_ABSENT);
        if (sentInVain > 0) {
            lines.add(new StatusLine(Severity.NONE, translator.translate("check.in-vain", sentInVain)));
        }
        return lines;
    }

    /** Returns one line for each severity, so that a line about a problem names only the affected topics. */
    private List<StatusLine> recordCountLines(String prefix, List<CheckResult> verdicts) {
        Map<Severity, List<CheckResult>> bySeverity = new TreeMap<>();
        for (CheckResult verdict : verdicts) {
            StatusLine own = recordCountLine(prefix, List.of(verdict));
            bySeverity.computeIfAbsent(own.severity(), key -> new ArrayList<>()).add(verdict);
        }
        return bySeverity.values().stream()
                .map(alike -> recordCountLine(prefix, alike))
                .toList();
    }

    private StatusLine recordCountLine(String prefix, List<CheckResult> verdicts) {
        long lost = lostIn(verdicts);
        long acknowledged = sum(verdicts, Count.ACKNOWLEDGED);
        String topics = describeTopics(verdicts);
        if (lost > 0) {
            String text = translator.translate("check.lost-in", lost, acknowledged, topics);
            return new StatusLine(Severity.FAIL, prefix + text);
        }

        long unchecked = uncheckedRecords(verdicts);
        Severity severity = unchecked > 0 || acknowledged == 0 ? Severity.INCOMPLETE : Severity.PASS;
        long deleted = sum(verdicts, Count.DELETED);
        String text = translator.translate("check.found-in", acknowledged - unchecked - deleted, acknowledged, topics);
        String suffix = deleted > 0 ? " " + translator.translate("check.deleted", deleted) : "";
        return new StatusLine(severity, prefix + text + suffix);
    }

    private List<String> passedChecks() {
        List<String> sentences = new ArrayList<>(consumerResults.passedChecks());

        long permittedDuplicates = deliveryVerdicts.stream()
                .filter(verdict -> !verdict.failed().contains(Anomaly.DUPLICATE))
                .mapToLong(verdict -> verdict.count(Anomaly.DUPLICATE))
                .sum();
        if (permittedDuplicates > 0) {
            sentences.add(translator.translate("check.permitted-duplicates", permittedDuplicates));
        }

        for (String topic : topicsWithOutcome(Result.PASS)) {
            sentences.add(translator.translate("check.topic-passed", topic));
        }
        if (!run.with(Result.PASS, REPORTED).isEmpty()) {
            sentences.add(translator.translate("check.reported-match"));
        }
        long processedTwice = sum(run.with(Result.PASS, REPORTED), ReportedAnomaly.PROCESSED_TWICE);
        if (processedTwice > 0) {
            sentences.add(translator.translate("check.processed-again", processedTwice));
        }
        if (sum(deliveryVerdicts, Count.EQUAL) > 0) {
            sentences.add(translator.translate("check.written-again", sum(deliveryVerdicts, Count.EQUAL)));
        }
        if (hasReplicaOutcome(Result.PASS)) {
            sentences.add(translator.translate("check.replicas-match", totalReplicas()));
        }
        return sentences;
    }

    private String describeTopics(List<CheckResult> verdicts) {
        List<String> topics = verdicts.stream()
                .map(verdict -> verdict.subject().topic())
                .filter(topic -> !topic.isEmpty())
                .distinct()
                .sorted()
                .toList();
        if (topics.isEmpty()) {
            return translator.translate("check.the-log");
        }
        return topics.size() > MAX_LISTED_TOPICS
                ? translator.translate("check.topics", topics.size())
                : translator.list(topics);
    }

    /** Returns the topics for which {@code check-topic} reported the given outcome. */
    private List<String> topicsWithOutcome(Result outcome) {
        return run.with(outcome, TOPIC).stream()
                .map(verdict -> verdict.subject().topic())
                .toList();
    }

    private boolean hasReplicaOutcome(Result outcome) {
        return replicaVerdict.isPresent() && replicaVerdict.get().result() == outcome;
    }

    private long totalReplicas() {
        return replicaVerdict.orElseThrow().count(Count.REPLICAS);
    }

    private long identicalReplicas() {
        return replicaVerdict.orElseThrow().count(Count.SAME);
    }
}
