package scripts.lib.experiments.lab;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.report.RunAdvice;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * The result of checking the records that one client wrote. The built-in producer writes to one topic, but the user's
 * programs may write to several.
 *
 * @param verdicts one verdict per topic; {@link #worst} requires the worst verdict to be first
 */
record LabDelivery(List<DeliveryVerdict> verdicts) {
    /** Limits the length of a step's explanation. */
    private static final int MAX_LISTED_TOPICS = 5;

    DeliveryVerdict worst() {
        return verdicts.get(0);
    }

    boolean hasFailed() {
        return worst().hasFailed();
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

    String topicPrefix(DeliveryVerdict verdict) {
        return verdicts.size() == 1 ? "" : verdict.topic() + ": ";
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
