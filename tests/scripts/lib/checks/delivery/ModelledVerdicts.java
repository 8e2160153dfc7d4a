package scripts.lib.checks.delivery;

import java.io.File;
import java.util.*;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Verdict;

/** What the judges say of a ledger and of topics whose contents are known. */
public final class ModelledVerdicts {
    /**
     * A verdict.
     *
     * @param what the topic, or the group and the topic
     * @param isGone whether it is of a topic that was deleted since
     * @param counts by the names of anomalies, if there are any
     */
    public record Said(String what, boolean isGone, String verdict, Map<String, Long> counts, List<String> incomplete) {
        public long count(String anomaly) {
            return counts.getOrDefault(anomaly, 0L);
        }
    }

    private ModelledVerdicts() {}

    /** @param topics by name */
    public static List<Said> of(File ledger, Map<String, ModelledTopic> topics) throws Exception {
        List<Said> said = new ArrayList<>();
        Map<List<String>, DeliveryChecker> checkers = new LinkedHashMap<>();
        for (ProducerLedger producer : LedgerReader.read(ledger)) {
            checkers.computeIfAbsent(List.of(producer.topic, "" + producer.topicId), topic -> new DeliveryChecker())
                    .add(producer);
        }
        for (DeliveryChecker checker : checkers.values()) {
            read(checker, topics);
            said.add(said(checker.topic, isGone(checker, topics), checker.verdict()));
        }
        ConsumerLedger consumers = ConsumerLedger.read(List.of(ledger));
        for (ConsumerLedger.Committed committed : consumers.committed()) {
            CommitChecker check = new CommitChecker(committed, consumers);
            if (check.isEmpty()) {
                continue;
            }
            if (check.isToBeRead()) {
                read(check, topics);
            }
            said.add(said(committed.group + " " + check.topic, isGone(check, topics), check.verdict()));
        }
        return said;
    }

    private static boolean isGone(LogCheck check, Map<String, ModelledTopic> topics) {
        ModelledTopic topic = topics.get(check.topic);
        return topic == null || check.topicId != null && !check.topicId.equals(topic.id());
    }

    private static void read(LogCheck check, Map<String, ModelledTopic> topics) throws Exception {
        if (isGone(check, topics)) {
            check.incomplete.add("the topic was deleted and made again since");
        } else {
            TopicReader.read(topics.get(check.topic), check);
        }
    }

    private static <K extends Enum<K> & Findings.Kind> Said said(String what, boolean isGone, Verdict<K> verdict) {
        Map<String, Long> found = new TreeMap<>();
        verdict.outcome().findings().counts().forEach((kind, n) -> {
            if (n > 0) {
                found.put(kind.name(), n);
            }
        });
        return new Said(what, isGone, verdict.verdict(), found, verdict.incomplete());
    }
}
