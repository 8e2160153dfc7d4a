package scripts.lib.analysis.report;

import static scripts.lib.analysis.report.Verdicts.Check.*;
import static scripts.lib.analysis.report.Verdicts.count;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;

/**
 * What the checks of a run found, in sentences, each thing once: what follows from the loss of a record, such as
 * another one at its offset, is not said beside it.
 */
final class CheckResults {
    private static final int NAMED_TOPICS = 5;

    private final RunModel run;
    private final ReportTranslator words;
    private final List<Event> producers;
    private final List<Event> loads;
    private final Optional<Event> replicas;
    private final ConsumerResults consumers;

    CheckResults(RunModel run, ReportTranslator words) {
        this.run = run;
        this.words = words;
        producers = run.verdicts.of(DELIVERY);
        loads = run.verdicts.of(LOAD);
        replicas = run.verdicts.of(REPLICAS).stream().findFirst();
        consumers = new ConsumerResults(run.verdicts, words);
    }

    // ---- The sum that matters ----

    boolean isDeliveryChecked() {
        return !producers.isEmpty() || !loads.isEmpty();
    }

    /** Returns how many acknowledged records there are, of the producers and of the load. */
    long acknowledged() {
        return count(producers, "acknowledged") + count(loads, "acknowledged");
    }

    long lostOfProducers() {
        return count(producers, "lost");
    }

    /** Records of a load have no identity: one is lost as well if its offset has another now. */
    private long lostOfLoad() {
        return count(loads, "lost", "inconsistent");
    }

    /** Returns how many acknowledged records are lost, of the producers and of the load. */
    long lost() {
        return lostOfProducers() + lostOfLoad();
    }

    boolean isLossFound() {
        return lost() > 0;
    }

    String nothingLost() {
        return words.say("Nothing was lost. All {0} acknowledged records are in the log.", acknowledged());
    }

    // ---- What failed, the worst first ----

    List<String> failures() {
        List<String> failures = new ArrayList<>();
        if (isLossFound()) {
            failures.add(words.say("{0} acknowledged {0|record is|records are} lost.", lost()));
        }
        failures.addAll(consumers.failures(isLossFound()));
        failures.addAll(ofDelivery());
        failures.addAll(ofWord());
        ofTopics("fail")
                .forEach(topic -> failures.add(words.say("Topic {0} failed its check: see check-topic.", topic)));
        if (isOfReplicas("fail")) {
            failures.add(words.say(
                    "Replicas differ: only {0} of {1} are known to be the same.", sameReplicas(), replicas()));
        }
        return failures;
    }

    /**
     * Returns why records are lost, as their checks say; of those of earlier releases, it is decided here.
     *
     * @param end what the run's verdict says, if it has one
     */
    List<String> whyLost(Optional<VerdictFile> end) {
        String acks =
                run.producers.acks().isEmpty() ? end.map(VerdictFile::acks).orElse("") : run.producers.acks();
        String acksOfLoad = end.map(VerdictFile::acksOfLoad).orElse("");
        Stream<Diagnosis> reasons = Stream.concat(
                reasonsOf(producers, lostOfProducers(), acks), reasonsOf(loads, lostOfLoad(), acksOfLoad));
        Messages texts = Messages.of(words.language, Diagnosis.MESSAGES);
        return Diagnosis.sum(reasons).stream()
                .map(reason -> reason.records() == lost() ? reason.sentencesOfThose(texts) : reason.sentences(texts))
                .toList();
    }

    private Stream<Diagnosis> reasonsOf(List<Event> verdicts, long lost, String acks) {
        return verdicts.stream().anyMatch(verdict -> verdict.has("reasons"))
                ? verdicts.stream()
                        .flatMap(verdict -> verdict.objects("reasons").stream())
                        .flatMap(fields -> Diagnosis.of(fields).stream())
                        .filter(Diagnosis::isOfLoss)
                : Diagnosis.ofLoss(lost, acks, run.powerCuts.mayAllHaveLostPower()).stream();
    }

    private List<String> ofDelivery() {
        List<Event> failed = run.verdicts.with("fail", DELIVERY);
        List<String> found = new ArrayList<>();
        for (Anomaly anomaly : Anomaly.values()) {
            long count = failed.stream()
                    .mapToLong(verdict -> besidesLost(verdict, anomaly))
                    .sum();
            if (count > 0) {
                inWords(anomaly, count).ifPresent(found::add);
            }
        }
        boolean isFailed = !failed.isEmpty() || !run.verdicts.with("fail", LOAD).isEmpty();
        if (isFailed && found.isEmpty() && !isLossFound()) {
            found.add(words.say("The delivery failed its check: see check-delivery."));
        }
        return found;
    }

    /** Returns what is wrong with records that are there; of others, other sentences speak. */
    private Optional<String> inWords(Anomaly anomaly, long count) {
        return switch (anomaly) {
            case DUPLICATE ->
                Optional.of(words.say("{0} extra {0|copy of a record is|copies of records are} in the log.", count));
            case REORDERED -> Optional.of(words.say("{0} {0|record is|records are} out of order.", count));
            case INCONSISTENT ->
                Optional.of(words.say(
                        "{0} {0|record is not at its acknowledged offset|records are not at their acknowledged"
                                + " offsets}.",
                        count));
            case ABORTED_READ -> Optional.of(words.say("{0} failed {0|record is|records are} in the log.", count));
            case PHANTOM -> Optional.of(words.say("{0} {0|record was|records were} sent by nobody.", count));
            default -> Optional.empty();
        };
    }

    /** Returns how often an anomaly was found, without the lost records at whose offsets others are. */
    private static long besidesLost(Event verdict, Anomaly anomaly) {
        long count = count(List.of(verdict), anomaly.field());
        return anomaly == Anomaly.INCONSISTENT && count <= count(List.of(verdict), "lost") ? 0 : count;
    }

    /** Returns what a program says of its records that is not so. */
    private List<String> ofWord() {
        List<String> found = new ArrayList<>();
        for (Event word : run.verdicts.with("fail", WORD)) {
            long missing = word.whole(word.has("group") ? "committedNotProcessed" : "saidNotStored", 0);
            found.add(
                    word.has("group")
                            ? words.say(
                                    "The group committed {0} {0|record|records} that the program does not say to be"
                                            + " processed.",
                                    missing)
                            : words.say(
                                    "{0} {0|record|records} that the program says to be stored {0|is|are} not in the"
                                            + " log.",
                                    missing));
        }
        return found;
    }

    private boolean isOfReplicas(String verdict) {
        return replicas.filter(compared -> compared.text("verdict").equals(verdict))
                .isPresent();
    }

    private long replicas() {
        return replicas.orElseThrow().whole("replicas");
    }

    private long sameReplicas() {
        return replicas.orElseThrow().whole("same");
    }

    /** Returns the topics of which check-topic says so. */
    private Stream<String> ofTopics(String verdict) {
        return run.verdicts.with(verdict, TOPIC).stream().map(topic -> topic.text("topic", ""));
    }

    // ---- What is not proved ----

    List<String> doubts() {
        List<String> doubts = new ArrayList<>();
        if (producers.isEmpty() && run.acks.count() > 0) {
            doubts.add(words.say("The delivery was not checked."));
        }
        if (isDeliveryChecked()) {
            doubts.addAll(ofUnproved());
        }
        if (run.verdicts.of(PROCESSING, CONSUMERS).isEmpty() && run.consumers.hasGroups()) {
            doubts.add(words.say("The processing was not checked."));
        }
        doubts.addAll(consumers.doubts());
        ofTopics("incomplete")
                .forEach(topic -> doubts.add(words.say("Not all of topic {0} is proved: see check-topic.", topic)));
        if (isOfReplicas("incomplete")) {
            doubts.add(ofReplicas());
        }
        for (Event word : run.verdicts.with("incomplete", WORD)) {
            doubts.add(words.say("Not everything that the program says could be compared with the log."));
            doubts.addAll(ReportTranslator.reasons(word.list("incomplete").stream()));
        }
        return doubts;
    }

    private String ofReplicas() {
        long same = sameReplicas();
        return same == 0
                ? words.say("No replicas could be compared.")
                : words.say(
                        "Not all replicas could be compared: {0} of {1} are known to be the same.", same, replicas());
    }

    /** What a check could not see is open, also when it has failed for another reason. */
    private List<String> ofUnproved() {
        if (acknowledged() == 0) {
            return List.of(words.say("Nothing was acknowledged, so nothing is proved."));
        }
        List<Event> unproved = Stream.concat(producers.stream(), loads.stream())
                .filter(verdict -> open(verdict) > 0
                        || !verdict.list("incomplete").isEmpty()
                        || verdict.text("verdict").equals("incomplete"))
                .toList();
        if (unproved.isEmpty()) {
            return List.of();
        }
        List<String> doubts = new ArrayList<>();
        long open = unproved.stream().mapToLong(CheckResults::open).sum();
        if (open > 0) {
            doubts.add(words.say("{0} of {1} acknowledged records could not be checked.", open, acknowledged()));
        } else if (count(unproved, "acknowledged") > 0) {
            doubts.add(words.say("Not every acknowledged record could be checked."));
        } else {
            doubts.add(words.say("Some clients had nothing acknowledged: of them, nothing is proved."));
            return doubts;
        }
        doubts.addAll(
                ReportTranslator.reasons(unproved.stream().flatMap(verdict -> verdict.list("incomplete").stream())));
        return doubts;
    }

    private static long open(Event verdict) {
        return count(List.of(verdict), "unseen", "expired", "aborted");
    }

    // ---- What else there is to say ----

    /** Returns how many records each check covered, and where, and what else is as it should be, or permitted. */
    List<StatusLine> checks() {
        List<StatusLine> checks = new ArrayList<>();
        if (!producers.isEmpty()) {
            checks.add(ofRecords("", producers, lostOfProducers()));
        }
        if (!loads.isEmpty()) {
            checks.add(ofRecords(words.say("load") + ": ", loads, lostOfLoad()));
        }
        remarks().forEach(remark -> checks.add(new StatusLine(Severity.PASS, remark)));
        return checks;
    }

    private StatusLine ofRecords(String whose, List<Event> verdicts, long lost) {
        long all = Verdicts.count(verdicts, "acknowledged");
        long open = verdicts.stream().mapToLong(CheckResults::open).sum();
        String topics = topics(verdicts);
        if (lost > 0) {
            return new StatusLine(
                    Severity.FAIL, whose + words.say("{0} of {1} records lost in {2}", lost, all, topics));
        }
        return new StatusLine(
                open > 0 || all == 0 ? Severity.INCOMPLETE : Severity.PASS,
                whose + words.say("{0} of {1} records found in {2}", all - open, all, topics));
    }

    private List<String> remarks() {
        List<String> remarks = new ArrayList<>(consumers.remarks());
        long twice = count(producers, Anomaly.DUPLICATE.field())
                - count(run.verdicts.with("fail", DELIVERY), Anomaly.DUPLICATE.field());
        if (twice > 0) {
            remarks.add(words.say(
                    "{0} extra {0|copy of a record is|copies of records are} in the log, as the producer permits.",
                    twice));
        }
        ofTopics("pass")
                .forEach(topic -> remarks.add(words.say("check-topic found nothing wrong in topic {0}.", topic)));
        if (!run.verdicts.with("pass", WORD).isEmpty()) {
            remarks.add(words.say("What the program says of its records is so."));
        }
        if (isOfReplicas("pass")) {
            remarks.add(words.say("All {0} compared replicas are the same.", replicas()));
        }
        return remarks;
    }

    private String topics(List<Event> verdicts) {
        List<String> topics = verdicts.stream()
                .filter(verdict -> verdict.has("topic"))
                .map(verdict -> verdict.text("topic"))
                .distinct()
                .sorted()
                .toList();
        if (topics.isEmpty()) {
            return words.say("the log");
        }
        return topics.size() > NAMED_TOPICS ? words.say("{0} topics", topics.size()) : words.list(topics);
    }
}
