package scripts.lib.analysis.report;

import static scripts.lib.analysis.report.Verdicts.Check.DELIVERY;
import static scripts.lib.analysis.report.Verdicts.Check.LOAD;
import static scripts.lib.analysis.report.Verdicts.Check.REPLICAS;
import static scripts.lib.analysis.report.Verdicts.Check.TOPIC;
import static scripts.lib.analysis.report.Verdicts.Check.WORD;
import static scripts.lib.analysis.report.Verdicts.count;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;

/**
 * Describes the verdicts of a run in sentences. Each problem is reported once, so the side effects of data loss, such
 * as a different record at a lost record's offset, are omitted.
 */
final class CheckResults {
    private static final int MAX_LISTED_TOPICS = 5;

    final ScenarioResults scenarioResults;

    private final RunModel run;
    private final ReportTranslator translator;
    private final List<Event> deliveryVerdicts;
    private final List<Event> loadVerdicts;
    private final Optional<Event> replicaVerdict;
    private final ConsumerResults consumerResults;
    private final TransactionResults transactionResults;

    CheckResults(RunModel run, ReportTranslator translator) {
        this.run = run;
        this.translator = translator;
        deliveryVerdicts = run.verdicts.of(DELIVERY);
        loadVerdicts = run.verdicts.of(LOAD);
        replicaVerdict = run.verdicts.of(REPLICAS).stream().findFirst();
        transactionResults = new TransactionResults(run.verdicts, translator);
        scenarioResults = new ScenarioResults(run, translator);
        consumerResults = new ConsumerResults(run.verdicts, translator);
    }

    boolean isDeliveryChecked() {
        return !deliveryVerdicts.isEmpty() || !loadVerdicts.isEmpty();
    }

    /** Returns the number of acknowledged records that the producers and the load test lost in total. */
    long lostRecords() {
        return lostProducerRecords() + lostLoadRecords();
    }

    long lostProducerRecords() {
        return count(deliveryVerdicts, "lost");
    }

    /** Load test records have no IDs, so a record also counts as lost if its offset was acknowledged again. */
    private long lostLoadRecords() {
        return count(loadVerdicts, "lost", "inconsistent");
    }

    private long acknowledgedRecords() {
        return count(deliveryVerdicts, "acknowledged") + count(loadVerdicts, "acknowledged");
    }

    private boolean hasDataLoss() {
        return lostRecords() > 0;
    }

    String describeNoLoss() {
        if (!run.unchecked.isEmpty()) {
            return translator.translate("check.no-loss-unchecked");
        }

        long deleted = count(deliveryVerdicts, "deleted");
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
        for (Event verdict : run.verdicts.with("fail", WORD)) {
            failures.add(describeReportedRecordsFailure(verdict));
        }
        for (String topic : topicsWithOutcome("fail")) {
            failures.add(translator.translate("check.topic-failed", topic));
        }
        if (hasReplicaOutcome("fail")) {
            failures.add(translator.translate("check.replicas-differ", identicalReplicas(), totalReplicas()));
        }
        return failures;
    }

    /** Returns the causes of the failures, each with advice on how to prevent it. */
    List<String> explainFailures(Optional<VerdictFile> verdictFile) {
        List<String> sentences = explainDeliveryFailures(verdictFile);
        sentences.addAll(transactionResults.causes());
        if (run.verdicts.with("fail", WORD).stream().anyMatch(CheckResults::provesEarlyCommit)) {
            sentences.add(translator.translate("check.commit-later"));
        }
        return sentences;
    }

    /** Each cause appears once, unless the producers wrote to several topics, whose settings may differ. */
    private List<String> explainDeliveryFailures(Optional<VerdictFile> verdictFile) {
        String producerAcks = RunSetting.producerAcks(run, verdictFile);
        String loadAcks = verdictFile.map(VerdictFile::loadAcks).orElse("");
        Map<String, List<Diagnosis>> causesByPrefix = new LinkedHashMap<>();
        addCauses(causesByPrefix, DELIVERY, producerAcks, "lost");
        addCauses(causesByPrefix, LOAD, loadAcks, "lost", "inconsistent");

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

    /** Verdicts from earlier releases contain no diagnosis, so it is derived from the acks setting and power cuts. */
    private void addCauses(
            Map<String, List<Diagnosis>> causesByPrefix, Verdicts.Check check, String acks, String... lostFields) {
        boolean isDiagnosed = run.verdicts.of(check).stream().anyMatch(verdict -> verdict.has("reasons"));
        List<Event> worstFirst = run.verdicts.with("fail", check).stream()
                .sorted(Comparator.comparingLong(verdict -> -count(List.of(verdict), lostFields)))
                .toList();
        for (Event verdict : worstFirst) {
            String prefix = deliveryVerdicts.size() > 1 && verdict.has("topic") ? verdict.text("topic") + ": " : "";
            List<Diagnosis> causes = causesByPrefix.computeIfAbsent(prefix, key -> new ArrayList<>());
            verdict.objects("reasons").stream()
                    .flatMap(fields -> Diagnosis.parse(fields).stream())
                    .filter(cause -> cause.explainsLoss() || !permits(verdict, Anomaly.DUPLICATE))
                    .forEach(causes::add);
            if (!isDiagnosed) {
                causes.addAll(Diagnosis.diagnoseLoss(count(List.of(verdict), lostFields), acks, run.powerCuts.worst()));
            }
        }
    }

    /** A failed verdict from an earlier release doesn't list what it permits, so all of its anomalies count. */
    private static boolean permits(Event verdict, Anomaly anomaly) {
        return !verdict.text("verdict").equals("fail")
                || verdict.list("permitted").contains(anomaly.field());
    }

    private List<String> deliveryFailures() {
        List<Event> failedVerdicts = run.verdicts.with("fail", DELIVERY);
        List<String> failures = new ArrayList<>();
        for (Anomaly anomaly : Anomaly.values()) {
            long count = failedVerdicts.stream()
                    .filter(verdict -> !permits(verdict, anomaly))
                    .mapToLong(verdict -> countUnlessCausedByLoss(verdict, anomaly))
                    .sum();
            if (count > 0) {
                describeAnomaly(anomaly, count).ifPresent(failures::add);
            }
        }

        boolean hasFailed =
                !failedVerdicts.isEmpty() || !run.verdicts.with("fail", LOAD).isEmpty();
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
    private static long countUnlessCausedByLoss(Event verdict, Anomaly anomaly) {
        long count = count(List.of(verdict), anomaly.field());
        boolean isCausedByLoss = anomaly == Anomaly.INCONSISTENT && count <= count(List.of(verdict), "lost");
        return isCausedByLoss ? 0 : count;
    }

    /** Describes a mismatch between the log and the records that the user's program reported. */
    private String describeReportedRecordsFailure(Event verdict) {
        long unprocessed = verdict.whole("committedNotProcessed", 0);
        long repeated = verdict.whole("saidProcessedTwice", 0);
        if (unprocessed > 0 && !Boolean.TRUE.equals(verdict.value("onlyDuplicates"))) {
            String repeats =
                    provesEarlyCommit(verdict) ? "" : " " + translator.translate("check.processed-again", repeated);
            return translator.translate("check.reported-unprocessed", unprocessed) + repeats;
        }
        if (repeated > 0) {
            return translator.translate("check.processed-twice", repeated);
        }
        if (verdict.whole("saidNotStored", 0) == 0 && verdict.whole("storedMoreOften", 0) > 0) {
            return translator.translate("check.stored-twice", verdict.whole("storedMoreOften"));
        }
        return translator.translate("check.reported-missing", verdict.whole("saidNotStored", 0));
    }

    /** A verdict from an earlier release doesn't say whether it failed only because of the repeats. */
    private static boolean provesEarlyCommit(Event failed) {
        boolean mayBeOnlyRepeats = failed.value("onlyDuplicates") instanceof Boolean known
                ? known
                : !failed.list("incomplete").isEmpty() && failed.whole("saidProcessedTwice", 0) > 0;
        return failed.whole("committedNotProcessed", 0) > 0 && !mayBeOnlyRepeats;
    }

    /** Returns sentences about the checks that were skipped or inconclusive. */
    List<String> caveats(RunProgress progress) {
        boolean isRunning = progress == RunProgress.RUNNING;
        List<String> caveats = new ArrayList<>();
        if (run.lacksDeliveryCheck()) {
            caveats.add(
                    isRunning
                            ? translator.translate("pending.delivery")
                            : translator.translate("check.delivery-skipped"));
        }
        if (isDeliveryChecked()) {
            caveats.addAll(deliveryCaveats());
        }

        if (run.lacksProcessingCheck()) {
            caveats.add(
                    isRunning
                            ? translator.translate("pending.processing")
                            : translator.translate("check.processing-skipped"));
        }
        caveats.addAll(consumerResults.caveats());
        caveats.addAll(transactionResults.caveats());

        for (String topic : topicsWithOutcome("incomplete")) {
            caveats.add(translator.translate("check.topic-incomplete", topic));
        }
        if (hasReplicaOutcome("incomplete")) {
            caveats.add(describeIncompleteReplicaCheck());
        }
        List<Event> partlyCompared = run.verdicts.of(WORD).stream()
                .filter(CheckResults::isInconclusive)
                .toList();
        caveats.addAll(Verdicts.caveat(translator.translate("check.reported-incomplete"), partlyCompared));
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

        List<Event> inconclusive = Stream.concat(deliveryVerdicts.stream(), loadVerdicts.stream())
                .filter(CheckResults::isInconclusive)
                .toList();
        if (inconclusive.isEmpty()) {
            return List.of();
        }

        long unchecked = uncheckedRecords(inconclusive);
        if (unchecked > 0) {
            return Verdicts.caveat(
                    translator.translate("check.unchecked-count", unchecked, acknowledgedRecords()), inconclusive);
        }
        return count(inconclusive, "acknowledged") > 0
                ? Verdicts.caveat(translator.translate("check.unchecked"), inconclusive)
                : List.of(translator.translate("check.clients-without-acks", describeTopics(inconclusive)));
    }

    private static boolean isInconclusive(Event verdict) {
        return uncheckedRecords(List.of(verdict)) > 0
                || !verdict.list("incomplete").isEmpty()
                || verdict.text("verdict").equals("incomplete");
    }

    private static long uncheckedRecords(List<Event> verdicts) {
        return count(verdicts, "unseen", "expired", "aborted", "gaps");
    }

    /** Returns the record counts and topics of the delivery checks, followed by the other checks that passed. */
    List<StatusLine> statusLines() {
        List<StatusLine> lines = new ArrayList<>(scenarioResults.statusLines());
        transactionResults.describePass().ifPresent(text -> lines.add(new StatusLine(Severity.PASS, text)));
        lines.addAll(recordCountLines("", deliveryVerdicts, "lost"));
        String loadPrefix = translator.translate("web.load.title") + ": ";
        lines.addAll(recordCountLines(loadPrefix, loadVerdicts, "lost", "inconsistent"));
        for (String sentence : passedChecks()) {
            lines.add(new StatusLine(Severity.PASS, sentence));
        }

        // Only a verdict on the user's own program has the field "rejected".
        List<Event> witnessed = deliveryVerdicts.stream()
                .filter(verdict -> verdict.has("rejected"))
                .toList();
        long sentInVain = count(witnessed, "failed", "indeterminateAbsent");
        if (sentInVain > 0) {
            lines.add(new StatusLine(Severity.NONE, translator.translate("check.in-vain", sentInVain)));
        }
        return lines;
    }

    /** Returns one line for each severity, so that a line about a problem names only the affected topics. */
    private List<StatusLine> recordCountLines(String prefix, List<Event> verdicts, String... lostFields) {
        Map<Severity, List<Event>> bySeverity = new TreeMap<>();
        for (Event verdict : verdicts) {
            StatusLine own = recordCountLine(prefix, List.of(verdict), lostFields);
            bySeverity.computeIfAbsent(own.severity(), key -> new ArrayList<>()).add(verdict);
        }
        return bySeverity.values().stream()
                .map(alike -> recordCountLine(prefix, alike, lostFields))
                .toList();
    }

    private StatusLine recordCountLine(String prefix, List<Event> verdicts, String... lostFields) {
        long lost = count(verdicts, lostFields);
        long acknowledged = count(verdicts, "acknowledged");
        String topics = describeTopics(verdicts);
        if (lost > 0) {
            String text = translator.translate("check.lost-in", lost, acknowledged, topics);
            return new StatusLine(Severity.FAIL, prefix + text);
        }

        long unchecked = uncheckedRecords(verdicts);
        Severity severity = unchecked > 0 || acknowledged == 0 ? Severity.INCOMPLETE : Severity.PASS;
        long deleted = count(verdicts, "deleted");
        String text = translator.translate("check.found-in", acknowledged - unchecked - deleted, acknowledged, topics);
        String suffix = deleted > 0 ? " " + translator.translate("check.deleted", deleted) : "";
        return new StatusLine(severity, prefix + text + suffix);
    }

    private List<String> passedChecks() {
        List<String> sentences = new ArrayList<>(consumerResults.passedChecks());

        long permittedDuplicates = deliveryVerdicts.stream()
                .filter(verdict -> permits(verdict, Anomaly.DUPLICATE))
                .mapToLong(verdict -> count(List.of(verdict), Anomaly.DUPLICATE.field()))
                .sum();
        if (permittedDuplicates > 0) {
            sentences.add(translator.translate("check.permitted-duplicates", permittedDuplicates));
        }

        for (String topic : topicsWithOutcome("pass")) {
            sentences.add(translator.translate("check.topic-passed", topic));
        }
        if (!run.verdicts.with("pass", WORD).isEmpty()) {
            sentences.add(translator.translate("check.reported-match"));
        }
        long processedTwice = count(run.verdicts.with("pass", WORD), "saidProcessedTwice");
        if (processedTwice > 0) {
            sentences.add(translator.translate("check.processed-again", processedTwice));
        }
        if (count(deliveryVerdicts, "equal") > 0) {
            sentences.add(translator.translate("check.written-again", count(deliveryVerdicts, "equal")));
        }
        if (hasReplicaOutcome("pass")) {
            sentences.add(translator.translate("check.replicas-match", totalReplicas()));
        }
        return sentences;
    }

    private String describeTopics(List<Event> verdicts) {
        List<String> topics = verdicts.stream()
                .filter(verdict -> verdict.has("topic"))
                .map(verdict -> verdict.text("topic"))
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
    private List<String> topicsWithOutcome(String outcome) {
        return run.verdicts.with(outcome, TOPIC).stream()
                .map(verdict -> verdict.text("topic", ""))
                .toList();
    }

    private boolean hasReplicaOutcome(String outcome) {
        return replicaVerdict.isPresent()
                && replicaVerdict.get().text("verdict").equals(outcome);
    }

    private long totalReplicas() {
        return replicaVerdict.orElseThrow().whole("replicas");
    }

    private long identicalReplicas() {
        return replicaVerdict.orElseThrow().whole("same");
    }
}
