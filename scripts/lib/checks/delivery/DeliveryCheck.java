package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.*;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.transactions.TransactionCheck;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;

/** Compares topics with the ledgers of those who wrote them. */
public final class DeliveryCheck {
    private DeliveryCheck() {}

    /**
     * Reads ledgers of resilient-producer and their topic, and returns the verdict.
     *
     * @param eventsFrom the run's events, with its faults; null: unknown
     * @param powerLoss the run's power cuts, which may explain a loss
     */
    public static DeliveryVerdict check(CheckContext context, List<File> ledgers, File eventsFrom, PowerLoss powerLoss)
            throws Exception {
        DeliveryChecker checker = checker(context, eventsFrom);
        checker.load(ledgers);
        TopicReader.read(context, checker);
        return judge(context, checker, powerLoss);
    }

    /** Reads ledgers of resilient-producer, which may be of several topics, and returns a verdict for each topic. */
    public static List<DeliveryVerdict> checkEachTopic(
            CheckContext context, List<File> ledgers, File eventsFrom, TopicFilter topics) throws Exception {
        Map<String, List<File>> byTopic = new LinkedHashMap<>();
        for (File ledger : ledgers)
            byTopic.computeIfAbsent(LedgerReader.headOf(ledger).topic, topic -> new ArrayList<>())
                    .add(ledger);
        topics.requireKnown(byTopic.keySet());
        byTopic.keySet().removeIf(topic -> !topics.includes(topic));
        PowerLoss powerLoss = PowerCuts.read(ledgers.get(0), eventsFrom);
        if (byTopic.size() == 1)
            return List.of(check(context, byTopic.values().iterator().next(), eventsFrom, powerLoss));
        List<DeliveryVerdict> verdicts = new ArrayList<>();
        for (List<File> ofTopic : byTopic.values()) {
            DeliveryChecker checker = checker(context, eventsFrom);
            checker.load(ofTopic);
            TopicReader.readTolerantly(context, checker);
            verdicts.add(judge(context, checker, powerLoss));
            if (checker.interrupted) break;
        }
        return verdicts;
    }

    /** Returns whether a ledger is a witness's, who may have seen clients write to several topics. */
    public static boolean isWitnessed(File ledger) throws IOException {
        return LedgerReader.isWitnessed(LedgerReader.firstLine(ledger));
    }

    /**
     * Judges all clients in ledgers of witnesses: a verdict for each topic that they wrote to, and for each group and
     * topic that they read from.
     */
    public static List<Verdict<?>> checkClients(
            CheckContext context, List<File> ledgers, File eventsFrom, TopicFilter topics) throws Exception {
        ConsumerLedger consumers = ConsumerLedger.read(ledgers);
        Map<List<String>, DeliveryChecker> written = written(context, ledgers, eventsFrom);
        RelayCheck relay = relayCheck(context, ledgers, written.values());
        Set<String> known = new TreeSet<>();
        written.values().forEach(checker -> known.add(checker.topic));
        consumers.commits().forEach(committed -> known.add(committed.topic));
        topics.requireKnown(known);
        written.values().removeIf(checker -> !topics.includes(checker.topic));
        consumers.commits().removeIf(committed -> !topics.includes(committed.topic));
        PowerLoss powerLoss = PowerCuts.read(ledgers.get(0), eventsFrom);
        List<Verdict<?>> verdicts = new ArrayList<>(judge(context, written.values(), relay, powerLoss));
        boolean isInterrupted =
                verdicts.stream().anyMatch(verdict -> verdict.outcome().interrupted());
        if (!isInterrupted) verdicts.addAll(CommitChecker.check(context, consumers));
        if (verdicts.stream().noneMatch(verdict -> verdict.outcome().interrupted())) {
            TransactionCheck.run(context, ledgers, topics::includes).ifPresent(verdicts::add);
        }
        if (verdicts.isEmpty()) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "No client sent a record and no group committed an offset, so there is nothing to check.");
        }
        if (verdicts.stream().noneMatch(verdict -> verdict.outcome().interrupted())) {
            // A consumer that never commits promises nothing, so the checked writes decide.
            UncheckedTraffic.verdict(consumers, topic -> written.isEmpty() && topics.includes(topic))
                    .map(context::conclude)
                    .ifPresent(verdicts::add);
        }
        return verdicts;
    }

    /**
     * Returns an inconclusive verdict if the witness ledgers have traffic that no check covers.
     *
     * @param topic the experiment's topic; the program may read others, such as a lookup table, without committing
     */
    public static Optional<ConsumerVerdict> checkCoverage(CheckContext context, List<File> ledgers, String topic)
            throws IOException {
        return UncheckedTraffic.verdict(ConsumerLedger.read(ledgers), topic::equals)
                .map(context::conclude);
    }

    /** Returns the topics without those that a Kafka Streams application in the ledger uses internally. */
    public static Set<String> withoutInternalTopics(Set<String> topics, File ledger) throws IOException {
        Set<String> remaining = new TreeSet<>(topics);
        remaining.removeIf(ConsumerLedger.read(List.of(ledger))::isInternal);
        return remaining;
    }

    /** Returns a verdict for each group and topic that clients of witnesses read from, and committed. */
    public static List<ConsumerVerdict> checkGroups(CheckContext context, List<File> ledgers) throws Exception {
        return CommitChecker.check(context, ConsumerLedger.read(ledgers));
    }

    /**
     * Reads ledgers of witnesses and the topics that clients wrote to, and returns a verdict for each topic.
     *
     * @param powerLoss the run's power cuts, which may explain a loss
     */
    public static List<DeliveryVerdict> checkWitnessed(CheckContext context, List<File> ledgers, PowerLoss powerLoss)
            throws Exception {
        Collection<DeliveryChecker> checkers = written(context, ledgers, null).values();
        return judge(context, checkers, relayCheck(context, ledgers, checkers), powerLoss);
    }

    private static RelayCheck relayCheck(CheckContext context, List<File> ledgers, Collection<DeliveryChecker> topics) {
        List<ProducerLedger> producers = topics.stream()
                .flatMap(topic -> topic.producers.stream())
                .map(producer -> producer.ledger)
                .toList();
        return new RelayCheck(ledgers, producers, input -> TopicReader.readTolerantly(context, input));
    }

    /** Returns the topics that clients wrote to, by name and id: one may have been deleted and made again meanwhile. */
    private static Map<List<String>, DeliveryChecker> written(CheckContext context, List<File> ledgers, File eventsFrom)
            throws Exception {
        Map<List<String>, DeliveryChecker> checkers = new LinkedHashMap<>();
        for (File ledger : ledgers) {
            for (ProducerLedger producer : LedgerReader.read(ledger)) {
                List<String> topic = List.of(producer.topic, "" + producer.topicId);
                if (!checkers.containsKey(topic)) checkers.put(topic, checker(context, eventsFrom));
                checkers.get(topic).add(producer);
            }
        }

        if (checkers.values().stream().anyMatch(checker -> checker.forbidsDuplicates)) {
            ConsumerLedger consumers = ConsumerLedger.read(ledgers);
            boolean hasRedeliveries = CommitChecker.hasRedeliveries(consumers);
            for (DeliveryChecker checker : checkers.values()) {
                checker.forbidsDuplicates &= !consumers.isInternal(checker.topic);
                checker.hasRedeliveredInput = hasRedeliveries;
            }
        }
        return checkers;
    }

    private static List<DeliveryVerdict> judge(
            CheckContext context, Collection<DeliveryChecker> checkers, RelayCheck relay, PowerLoss powerLoss)
            throws Exception {
        List<DeliveryVerdict> verdicts = new ArrayList<>();
        for (DeliveryChecker checker : checkers) {
            TopicReader.readTolerantly(context, checker);
            relay.check(checker);
            verdicts.add(judge(context, checker, powerLoss));
            if (checker.interrupted) break;
        }
        return verdicts;
    }

    private static DeliveryChecker checker(CheckContext context, File eventsFrom) throws Exception {
        DeliveryChecker checker = new DeliveryChecker();
        if (eventsFrom != null) {
            checker.faults.addAll(FaultWindow.Reader.read(
                    eventsFrom,
                    lines -> context.notices()
                            .say(
                                    "The check skipped %s in %s, so it may have missed a fault.",
                                    Quantity.plain(lines, "unreadable line"), eventsFrom)));
        }
        return checker;
    }

    private static DeliveryVerdict judge(CheckContext context, DeliveryChecker checker, PowerLoss powerLoss)
            throws Exception {
        checker.awaitLedgers();
        checker.powerLoss = powerLoss;
        DeliveryVerdict verdict = checker.verdict();
        return context.conclude(verdict);
    }

    /**
     * Reads ledgers of perf and their topics, and returns a verdict for each topic.
     *
     * @param powerLoss the run's power cuts, which may explain a loss
     */
    public static List<LoadVerdict> checkLoad(
            CheckContext context, List<File> ledgers, TopicFilter topics, PowerLoss powerLoss) throws Exception {
        Map<String, LoadChecker> checkers = new LinkedHashMap<>();
        for (File ledger : ledgers) LoadLedger.read(ledger, checkers);
        topics.requireKnown(checkers.keySet());
        checkers.keySet().removeIf(topic -> !topics.includes(topic));
        List<LoadVerdict> verdicts = new ArrayList<>();
        for (LoadChecker checker : checkers.values()) {
            if (checkers.size() == 1) TopicReader.read(context, checker);
            else TopicReader.readTolerantly(context, checker);
            checker.powerLoss = powerLoss;
            LoadVerdict verdict = checker.verdict();
            context.conclude(verdict);
            verdicts.add(verdict);
            if (checker.interrupted) break;
        }
        return verdicts;
    }
}
