package scripts.lib.checks.delivery;

import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Verdict;

/** Runs the delivery and commit checks on a witness ledger, reading from in-memory topics instead of a cluster. */
public final class ModelledVerdicts {
    /**
     * The parts of a verdict that tests compare with a simulation.
     *
     * @param subject the topic, preceded by the group in a verdict about commits
     * @param isTopicDeleted whether the topic was deleted before the check
     * @param counts the nonzero counts, by the name of the anomaly's enum constant
     */
    public record VerdictSummary(
            String subject, boolean isTopicDeleted, String verdict, Map<String, Long> counts, List<String> incomplete) {
        public long count(String anomaly) {
            return counts.getOrDefault(anomaly, 0L);
        }
    }

    private ModelledVerdicts() {}

    /** Returns the verdicts for all producers, followed by the verdicts for all groups. */
    public static List<VerdictSummary> check(File ledger, Map<String, ModelledTopic> topicsByName) throws Exception {
        return check(ledger, topicsByName, List.of());
    }

    /** Also checks whether the program committed the input of a failed write. */
    public static List<VerdictSummary> checkAsRelay(File ledger, Map<String, ModelledTopic> topicsByName)
            throws Exception {
        RelayCheck relay =
                new RelayCheck(List.of(ledger), LedgerReader.read(ledger), input -> read(input, topicsByName));
        return check(ledger, topicsByName, List.of(relay));
    }

    private static List<VerdictSummary> check(
            File ledger, Map<String, ModelledTopic> topicsByName, List<RelayCheck> relays) throws Exception {
        List<VerdictSummary> summaries = new ArrayList<>();

        Map<List<String>, DeliveryChecker> checkers = new LinkedHashMap<>();
        for (ProducerLedger producer : LedgerReader.read(ledger)) {
            checkers.computeIfAbsent(List.of(producer.topic, "" + producer.topicId), topic -> new DeliveryChecker())
                    .add(producer);
        }
        for (DeliveryChecker checker : checkers.values()) {
            read(checker, topicsByName);
            for (RelayCheck relay : relays) {
                relay.check(checker);
            }
            summaries.add(summarize(checker.topic, wasTopicDeleted(checker, topicsByName), checker.verdict()));
        }

        ConsumerLedger consumers = ConsumerLedger.read(List.of(ledger));
        for (ConsumerLedger.GroupCommits commits : consumers.commits()) {
            CommitChecker checker = new CommitChecker(commits, consumers);
            if (checker.hasNothingToCheck()) {
                continue;
            }
            checker.readLog(check -> read(check, topicsByName));
            summaries.add(summarize(
                    commits.group + " " + checker.topic, wasTopicDeleted(checker, topicsByName), checker.verdict()));
        }
        return summaries;
    }

    private static boolean wasTopicDeleted(LogCheck check, Map<String, ModelledTopic> topicsByName) {
        ModelledTopic topic = topicsByName.get(check.topic);
        return topic == null || (check.topicId != null && !check.topicId.equals(topic.id()));
    }

    private static void read(LogCheck check, Map<String, ModelledTopic> topicsByName) throws Exception {
        if (wasTopicDeleted(check, topicsByName)) {
            check.incomplete.add("the topic was deleted and made again since");
        } else {
            TopicReader.read(topicsByName.get(check.topic), check);
        }
    }

    private static <K extends Enum<K> & Findings.Kind> VerdictSummary summarize(
            String subject, boolean isDeleted, Verdict<K> verdict) {
        Map<String, Long> counts = new TreeMap<>();
        verdict.outcome().findings().counts().forEach((kind, count) -> {
            if (count > 0) {
                counts.put(kind.name(), count);
            }
        });
        return new VerdictSummary(subject, isDeleted, verdict.verdict(), counts, verdict.incomplete());
    }
}
