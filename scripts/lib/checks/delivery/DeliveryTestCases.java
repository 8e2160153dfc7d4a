package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.*;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.JUnitReport.TestCase;

/** What a check of ledgers answers: a build server has these cases even if the check breaks off. */
public final class DeliveryTestCases {
    /** What a check of a load can find: its records have no identity. */
    private static final Set<Anomaly> OF_LOAD =
            EnumSet.of(Anomaly.LOST, Anomaly.UNSEEN, Anomaly.EXPIRED, Anomaly.INCONSISTENT);

    private DeliveryTestCases() {}

    /** Returns what is asked of the topics and groups in these ledgers that count. */
    public static List<TestCase> of(String check, List<File> ledgers, TopicFilter topics) throws IOException {
        Set<TestCase> questions = new LinkedHashSet<>();
        for (File ledger : ledgers) {
            if (LoadLedger.isLoadLedger(ledger)) {
                Map<String, LoadChecker> loads = new LinkedHashMap<>();
                LoadLedger.read(ledger, loads);
                loads.keySet().stream()
                        .filter(topics::include)
                        .forEach(topic -> questions.addAll(ofLoad(check, topic)));
            } else if (DeliveryCheck.isWitnessed(ledger)) {
                for (ProducerLedger producer : LedgerReader.read(ledger)) {
                    if (topics.include(producer.topic)) {
                        questions.addAll(ofProducer(check, producer.topic));
                    }
                }
            } else {
                String topic = LedgerReader.headOf(ledger).topic;
                if (topics.include(topic)) {
                    questions.addAll(ofProducer(check, topic));
                }
            }
        }
        if (DeliveryCheck.isWitnessed(ledgers.get(0))) {
            ConsumerLedger consumers = ConsumerLedger.read(ledgers);
            consumers.committed().stream()
                    .filter(committed -> topics.include(committed.topic))
                    .filter(committed -> !new CommitChecker(committed, consumers).isEmpty())
                    .forEach(committed -> questions.addAll(ofGroup(check, committed.topic, committed.group)));
        }
        return List.copyOf(questions);
    }

    /** Returns what is asked of what producers wrote to a topic. */
    public static List<TestCase> ofProducer(String check, String topic) {
        return JUnitReport.questions(JUnitReport.subject(check, topic), EnumSet.allOf(Anomaly.class));
    }

    /** Returns what is asked of the load of a topic. */
    public static List<TestCase> ofLoad(String check, String topic) {
        return JUnitReport.questions(JUnitReport.subject(check, topic), OF_LOAD);
    }

    /** Returns what is asked of what a group has committed in a topic. */
    public static List<TestCase> ofGroup(String check, String topic, String group) {
        String subject = JUnitReport.subject(check, topic) + "." + group;
        return JUnitReport.questions(subject, EnumSet.allOf(ConsumerAnomaly.class));
    }
}
