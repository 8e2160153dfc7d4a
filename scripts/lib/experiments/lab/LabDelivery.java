package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.ResilientProducer;
import scripts.lib.analysis.report.RunAdvice;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabJournal;

/**
 * The result of checking the records that one client wrote. The built-in producer writes to one topic, but the user's
 * programs may write to several.
 *
 * @param verdicts one verdict per topic; {@link #worst} requires the worst verdict to be first
 */
record LabDelivery(List<DeliveryVerdict> verdicts) {
    /** Limits the length of the lab's final line. */
    private static final int MAX_LISTED_TOPICS = 5;

    /** A partition's stall is reported separately if it exceeds the topic's stall by more than this margin. */
    private static final Duration PARTITION_STALL_MARGIN = Duration.ofSeconds(1);

    DeliveryVerdict worst() {
        return verdicts.get(0);
    }

    boolean hasFailed() {
        return worst().verdict().equals("fail");
    }

    long count(Anomaly anomaly) {
        return verdicts.stream().mapToLong(verdict -> verdict.count(anomaly)).sum();
    }

    long acknowledged() {
        return verdicts.stream().mapToLong(DeliveryVerdict::acknowledged).sum();
    }

    /** Returns the anomalies that failed the check in any topic. */
    Set<Anomaly> failedAnomalies() {
        return verdicts.stream()
                .flatMap(verdict -> verdict.outcome().failed().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the reasons why the check is inconclusive, each prefixed with its topic. */
    List<String> incompleteReasons() {
        return verdicts.stream()
                .flatMap(verdict -> verdict.incomplete().stream().map(reason -> verdict.topic() + ": " + reason))
                .toList();
    }

    RunAdvice advice() {
        return new RunAdvice(
                verdicts.stream().flatMap(verdict -> verdict.reasons().stream()).toList());
    }

    /** Explains why records were lost or duplicated, with advice. Returns an empty string if no cause is known. */
    String describeCauses(Messages messages) {
        return joinSentences(verdict -> verdict.reasons().stream().map(reason -> advice().describe(reason, messages)));
    }

    /** Explains only the anomalies that failed the check. */
    String describeFailureCauses(Messages messages) {
        return joinSentences(
                verdict -> verdict.reasonsOfFailure().stream().map(reason -> advice().describe(reason, messages)));
    }

    /** Describes risks that don't fail the check. Returns an empty string if the check found none. */
    String describeWarnings(Messages messages) {
        return joinSentences(verdict -> verdict.warnings(messages).stream());
    }

    private String joinSentences(Function<DeliveryVerdict, Stream<String>> toSentences) {
        return verdicts.stream()
                .limit(MAX_LISTED_TOPICS)
                .flatMap(verdict -> toSentences.apply(verdict).map(sentence -> topicPrefix(verdict) + sentence))
                .collect(Collectors.joining(" "));
    }

    private String topicPrefix(DeliveryVerdict verdict) {
        return verdicts.size() == 1 ? "" : verdict.topic() + ": ";
    }

    /**
     * Formats each topic's counts for the lab's final line.
     *
     * @param labTopic the topic that the lab assigned to the producer; write stalls are measured only for this topic
     */
    String describeCounts(Messages messages, String labTopic, Optional<ResilientProducer.Summary> sent) {
        List<String> parts = new ArrayList<>();
        for (DeliveryVerdict verdict : verdicts.subList(0, Math.min(MAX_LISTED_TOPICS, verdicts.size()))) {
            boolean showsStall = verdicts.size() == 1 || verdict.topic().equals(labTopic);
            String stall = sent.filter(summary -> showsStall)
                    .map(summary -> describeLongestStall(messages, summary))
                    .orElse("");
            boolean showsTopicName = verdicts.size() > 1 || !verdict.topic().equals(labTopic);
            parts.add(describeTopic(messages, verdict, showsTopicName)
                    + stall
                    + describeIrregularWrites(messages, verdict));
        }

        if (verdicts.size() > MAX_LISTED_TOPICS) {
            parts.add(messages.text("verdict.more-topics", verdicts.size() - MAX_LISTED_TOPICS));
        }
        return String.join("; ", parts);
    }

    private static String describeLongestStall(Messages messages, ResilientProducer.Summary summary) {
        Duration topicStall = summary.longestGap().length();
        Duration partitionStall = summary.partitionGaps().stream()
                .map(ResilientProducer.Gap::length)
                .max(Comparator.naturalOrder())
                .orElse(topicStall);

        String text = messages.text("verdict.gap", LabJournal.seconds(topicStall));
        if (partitionStall.minus(topicStall).compareTo(PARTITION_STALL_MARGIN) > 0) {
            return text + " " + messages.text("verdict.partition-gap", LabJournal.seconds(partitionStall));
        }
        return text;
    }

    private static String describeTopic(Messages messages, DeliveryVerdict verdict, boolean showsTopicName) {
        return messages.text(
                "verdict.counts",
                verdict.acknowledged(),
                verdict.count(Anomaly.LOST),
                verdict.count(Anomaly.DUPLICATE),
                showsTopicName ? " (" + verdict.topic() + ")" : "");
    }

    /**
     * Counts the records that the user's producer repeated, and those that were neither acknowledged nor stored. The
     * built-in producer does neither, and its verdict has no observed acks setting.
     */
    private static String describeIrregularWrites(Messages messages, DeliveryVerdict verdict) {
        boolean hasUnacknowledged = verdict.acks().isPresent() && verdict.inVain() > 0;
        long equal = verdict.log().equal();
        return (equal > 0 ? messages.text("verdict.equal", equal) : "")
                + (hasUnacknowledged ? messages.text("verdict.in-vain", verdict.inVain()) : "");
    }

    /** Formats the counts of a topic that the user's consumers wrote to. */
    static String describeOutput(Messages messages, DeliveryVerdict verdict) {
        return describeTopic(messages, verdict, true) + describeIrregularWrites(messages, verdict);
    }

    /**
     * Adds the result to verdict.json. The top-level fields describe the worst topic, and "topics" lists all of them.
     *
     * @param builtInAcks the built-in producer's acks setting; used if a verdict has no observed setting
     */
    void addTo(EventFields json, String builtInAcks, Messages messages) {
        addCounts(json, worst(), builtInAcks);

        List<EventFields> topics = verdicts.stream()
                .map(verdict -> topicFields(verdict, builtInAcks, messages))
                .toList();
        json.with("topics", topics);
    }

    private EventFields topicFields(DeliveryVerdict verdict, String builtInAcks, Messages messages) {
        EventFields fields = new EventFields().with("verdict", verdict.verdict());
        return addCounts(fields, verdict, builtInAcks)
                .with("reasons", advice().fields(verdict.reasons(), messages))
                .with("incomplete", verdict.incomplete());
    }

    private static EventFields addCounts(EventFields json, DeliveryVerdict verdict, String builtInAcks) {
        return json.with("topic", verdict.topic())
                .with("acks", verdict.acks().orElse(builtInAcks))
                .with("acknowledged", verdict.acknowledged())
                .withCounts(verdict.outcome().findings().counts(), Anomaly::field);
    }
}
