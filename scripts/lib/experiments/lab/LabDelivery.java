package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.*;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.ResilientProducer;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * What the check of the producer came to. The lab's own writes to one topic, a program of the user's own to any.
 *
 * @param verdicts one for each topic, the worst first
 */
record LabDelivery(List<DeliveryVerdict> verdicts) {
    /** Topics that the last line names. */
    private static final int NAMED = 5;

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

    /** Returns the kinds that fail it. */
    Set<Anomaly> failed() {
        return verdicts.stream()
                .flatMap(verdict -> verdict.outcome().failed().stream())
                .collect(Collectors.toSet());
    }

    /** Returns why not everything is known, and of which topic. */
    List<String> incomplete() {
        return verdicts.stream()
                .flatMap(verdict -> verdict.incomplete().stream().map(why -> verdict.topic() + ": " + why))
                .toList();
    }

    // ---- In words ----

    /** Returns why records are lost, or there twice, and what helps; empty if that is not known. */
    String reasons(Messages words) {
        return ofEach(verdict -> verdict.reasons().stream().map(reason -> reason.sentences(words)));
    }

    /** Returns the same for what fails the check alone. */
    String reasonsOfFailure(Messages words) {
        return ofEach(verdict -> verdict.reasonsOfFailure().stream().map(reason -> reason.sentences(words)));
    }

    /** Returns what fails nothing, and a team should know; empty if there is nothing. */
    String warnings(Messages words) {
        return ofEach(verdict -> verdict.warnings(words).stream());
    }

    /** Returns sentences on each topic, which they name if there are several. */
    private String ofEach(Function<DeliveryVerdict, Stream<String>> sentences) {
        return verdicts.stream()
                .limit(NAMED)
                .flatMap(verdict -> sentences.apply(verdict).map(sentence -> ofTopic(verdict) + sentence))
                .collect(Collectors.joining(" "));
    }

    private String ofTopic(DeliveryVerdict verdict) {
        return verdicts.size() == 1 ? "" : verdict.topic() + ": ";
    }

    /**
     * Returns the counts of each topic as a part of the last line.
     *
     * @param measured the topic of which it is known for how long nothing was acknowledged
     */
    String counts(Messages words, String measured, ResilientProducer.Summary sent) {
        List<String> counts = new ArrayList<>();
        for (DeliveryVerdict verdict : verdicts.subList(0, Math.min(NAMED, verdicts.size()))) {
            boolean isMeasured = verdicts.size() == 1 || verdict.topic().equals(measured);
            String gap = isMeasured ? gap(words, sent) : "";
            counts.add(counts(words, verdict, measured) + gap + inVain(words, verdict));
        }
        if (verdicts.size() > NAMED) {
            counts.add(words.text("verdict.more-topics", verdicts.size() - NAMED));
        }
        return String.join("; ", counts);
    }

    /** Returns how long nothing was acknowledged; also of the partition that waited longest, if that is more. */
    private static String gap(Messages words, ResilientProducer.Summary sent) {
        Duration all = sent.longestGap().length();
        Duration worst = sent.partitionGaps().stream()
                .map(ResilientProducer.Gap::length)
                .max(Comparator.naturalOrder())
                .orElse(all);
        boolean isMore = worst.minus(all).compareTo(Duration.ofSeconds(1)) > 0;
        String text = words.text("verdict.gap", LabJournal.seconds(all));
        return isMore ? text + " " + words.text("verdict.partition-gap", LabJournal.seconds(worst)) : text;
    }

    private String counts(Messages words, DeliveryVerdict verdict, String usual) {
        boolean isNamed = verdicts.size() > 1 || !verdict.topic().equals(usual);
        return words.text(
                "verdict.counts",
                verdict.acknowledged(),
                verdict.count(Anomaly.LOST),
                verdict.count(Anomaly.DUPLICATE),
                isNamed ? " (" + verdict.topic() + ")" : "");
    }

    /** Returns what a program sent in vain: the lab's own producer, of which no settings are seen, never does. */
    private static String inVain(Messages words, DeliveryVerdict verdict) {
        boolean isInVain = verdict.acks().isPresent() && verdict.inVain() > 0;
        return isInVain ? words.text("verdict.in-vain", verdict.inVain()) : "";
    }

    // ---- verdict.json ----

    /**
     * Adds what was found of the worst topic, and then the verdict on each, with its reasons.
     *
     * @param acks of the lab's own producer
     */
    void addTo(EventFields json, String acks, Messages words) {
        addTo(json, worst(), acks);
        json.with(
                "topics",
                verdicts.stream()
                        .map(verdict -> addTo(new EventFields().with("verdict", verdict.verdict()), verdict, acks)
                                .with("reasons", Diagnosis.fields(verdict.reasons(), words))
                                .with("incomplete", verdict.incomplete()))
                        .toList());
    }

    private static EventFields addTo(EventFields json, DeliveryVerdict verdict, String acks) {
        return json.with("topic", verdict.topic())
                .with("acks", verdict.acks().orElse(acks))
                .with("acknowledged", verdict.acknowledged())
                .withCounts(verdict.outcome().findings().counts(), Anomaly::field);
    }
}
