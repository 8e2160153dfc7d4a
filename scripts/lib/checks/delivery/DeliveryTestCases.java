package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.JUnitReport.TestCase;

/** Lists the JUnit test cases of a delivery check, so that the report contains them even if the check aborts. */
public final class DeliveryTestCases {
    private DeliveryTestCases() {}

    /** Returns the test cases for all producers and groups in the ledgers whose topics match the filter. */
    public static List<TestCase> forLedgers(String check, List<File> ledgers, TopicFilter topics) throws IOException {
        Set<TestCase> testCases = new LinkedHashSet<>();
        for (File ledger : ledgers) {
            boolean isLoad = LedgerKind.of(ledger) == LedgerKind.LOAD;
            for (String topic : isLoad ? loadTopics(ledger) : producerTopics(ledger)) {
                if (topics.includes(topic)) {
                    testCases.addAll(isLoad ? forLoad(check, topic) : forProducer(check, topic));
                }
            }
        }

        if (DeliveryCheck.isWitnessed(ledgers.get(0))) {
            ConsumerLedger consumers = ConsumerLedger.read(ledgers);
            consumers.commits().stream()
                    .filter(commits -> topics.includes(commits.topic))
                    .filter(commits -> !new CommitChecker(commits, consumers).hasNothingToCheck())
                    .forEach(commits -> testCases.addAll(forGroup(check, commits.topic, commits.group)));
        }
        return List.copyOf(testCases);
    }

    /** Returns the test cases for the records that producers wrote to a topic. */
    public static List<TestCase> forProducer(String check, String topic) {
        return JUnitReport.testCases(JUnitReport.classNameFor(check, topic), EnumSet.allOf(Anomaly.class));
    }

    /** Returns the test cases for the records that a load test wrote to a topic. */
    public static List<TestCase> forLoad(String check, String topic) {
        return JUnitReport.testCases(JUnitReport.classNameFor(check, topic), LoadChecker.ANOMALIES);
    }

    /** Returns the test cases for a group's commits in a topic. */
    public static List<TestCase> forGroup(String check, String topic, String group) {
        String className = JUnitReport.classNameFor(check, topic) + "." + group;
        return JUnitReport.testCases(className, EnumSet.allOf(ConsumerAnomaly.class));
    }

    static Set<String> loadTopics(File ledger) throws IOException {
        Map<String, LoadChecker> checkersByTopic = new LinkedHashMap<>();
        LoadLedger.read(ledger, checkersByTopic);
        return checkersByTopic.keySet();
    }

    /** Only a witness ledger can cover several topics. For other ledgers, reading the header is enough. */
    static List<String> producerTopics(File ledger) throws IOException {
        if (DeliveryCheck.isWitnessed(ledger)) {
            return LedgerReader.read(ledger).stream()
                    .map(producer -> producer.topic)
                    .toList();
        }
        return Collections.singletonList(LedgerReader.headOf(ledger).topic);
    }
}
