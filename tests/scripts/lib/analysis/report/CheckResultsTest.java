package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.PlantedRun;

/** Uses synthetic verdicts to check that the headline doesn't claim more than the checks established. */
class CheckResultsTest {
    private final PlantedRun run = new PlantedRun();

    private PlantedRun addDeliveryVerdict(String verdict, String topic, int acknowledged, int lost) {
        return run.delivery(verdict, acknowledged, lost).with("topic", topic, "producers", List.of("run/of-" + topic));
    }

    private static RunSummary summarize(ReportRun report) {
        return report.forPage(ReportTranslator.ENGLISH).summary();
    }

    private void assertHeadline(Severity severity, String sentence, String details) {
        ReportRun report = run.toLiveRun();
        Headline headline = summarize(report).headline();
        Stream<String> statusLines = headline.statusLines().stream().map(StatusLine::text);
        String actualDetails =
                Stream.concat(headline.explanation().stream(), statusLines).collect(Collectors.joining(" "));

        assertEquals(sentence, headline.sentence());
        assertEquals(details, actualDetails);
        assertEquals(severity, headline.severity());
        assertEquals(0, report.damage().lines());
    }

    @Test
    void doesNotCountDeletedRecordsAsFound() {
        addDeliveryVerdict("pass", "a", 100, 0).with("deleted", 30);

        assertHeadline(
                Severity.PASS,
                "Nothing was lost. A client deleted 30 of 100 acknowledged records. The check covered a.",
                "70 of 100 records found in a (a client deleted 30)");
    }

    @Test
    void failsForAnAnomalyThatOnlyALaterReleaseKnows() {
        run.event(0, "lab", "transaction-verdict", "verdict", "fail", "transactions", 5, "newAnomaly", 1);

        assertEquals(Severity.FAIL, summarize(run.toLiveRun()).headline().severity());
    }

    @ParameterizedTest
    @CsvSource({"fail, 1, FAIL", "incomplete, 0, INCOMPLETE"})
    void doesNotDropAProblemAfterHundredsOfPassedTopics(String verdict, int lost, Severity expected) {
        for (int i = 0; i < 600; i++) {
            addDeliveryVerdict("pass", "topic-" + i, 100, 0);
        }
        addDeliveryVerdict(verdict, "last", 100, lost);

        assertEquals(expected, summarize(run.toLiveRun()).headline().severity());
    }

    @Test
    void doesNotCountCompactedRecordsAsFound() {
        run.event(0, "check-delivery", "load-verdict", "verdict", "incomplete", "topic", "a", "acknowledged", 100)
                .with("found", 70, "lost", 0, "gaps", 30, "incomplete", List.of("it is compacted"));

        assertHeadline(
                Severity.INCOMPLETE,
                "30 of 100 acknowledged records could not be checked.",
                "Topic a: it is compacted. No lost records were found. Load test: 70 of 100 records found in a");
    }

    @Test
    void doesNotBlamePermittedDuplicates() {
        addDeliveryVerdict("fail", "a", 100, 0)
                .with("phantoms", 1, "duplicates", 2, "permitted", List.of("duplicates"))
                .with("reasons", List.of(Map.of("cause", "sent-again", "records", 2)));

        assertHeadline(
                Severity.FAIL,
                "The log contains 1 record that no known producer sent.",
                "100 of 100 records found in a The log contains 2 duplicate records, which the producer's settings"
                        + " permit.");
    }

    @Test
    void namesTopicWithoutAcknowledgements() {
        addDeliveryVerdict("pass", "a", 100, 0);
        addDeliveryVerdict("incomplete", "b", 0, 0);

        assertHeadline(
                Severity.INCOMPLETE,
                "Some clients received no acknowledgements for records in b, so the check is inconclusive for them.",
                "No lost records were found. 0 of 0 records found in b 100 of 100 records found in a");
    }

    @Test
    void explainsTheTopicsThatLostMost() {
        for (int lost = 1; lost <= 6; lost++) {
            addDeliveryVerdict("fail", "t" + lost, 100, lost)
                    .with("reasons", List.of(Map.of("cause", "leader-alone", "records", lost)));
        }

        List<String> causes = summarize(run.toLiveRun()).headline().explanation();

        assertEquals(
                List.of("t6", "t5", "t4", "t3", "t2"),
                causes.stream().map(cause -> cause.split(":")[0]).toList());
    }

    @Test
    void reportsFailuresOfAllTopics() {
        addDeliveryVerdict("fail", "a", 100, 40);
        addDeliveryVerdict("fail", "b", 100, 0).with("duplicates", 1);

        assertHeadline(
                Severity.FAIL,
                "40 acknowledged records were lost.",
                "The log contains 1 duplicate record. 40 of 100 records lost in a 100 of 100 records found in b");
    }

    /** The producer that lost records can have different settings from the run's other producers. */
    @Test
    void takesCauseOfLossFromVerdict() {
        run.producer(0, "start", "p").with("topic", "orders", "acks", "all");
        addDeliveryVerdict("pass", "orders", 100, 0);
        Map<String, Object> reason = Map.of("cause", "leader-alone", "of", "lost", "records", 40);
        addDeliveryVerdict("fail", "audit", 100, 40).with("reasons", List.of(reason));

        assertHeadline(
                Severity.FAIL,
                "40 acknowledged records were lost.",
                "audit: The producer used acks=1, so the leader acknowledged each record without waiting for it to be"
                        + " replicated. Set acks=all. 40 of 100 records lost in audit"
                        + " 100 of 100 records found in orders");
    }

    @Test
    void anIncompleteTransactionCheckPreventsAPass() {
        addDeliveryVerdict("pass", "a", 100, 0);
        run.event(9, "witness", "transaction-verdict")
                .with("verdict", "incomplete", "transactions", 3, "incomplete", List.of("partition a-0 has no leader"));

        Headline headline = summarize(run.toLiveRun()).headline();

        assertEquals(Severity.INCOMPLETE, headline.severity());
        assertEquals("Some transactions couldn't be checked.", headline.sentence());
        assertTrue(headline.explanation().toString().contains("a-0 has no leader"), "" + headline.explanation());
    }

    @Test
    void givesNoAdviceOnCommitsIfOnlyTheRepeatsMayHaveFailed() {
        run.event(0, "witness", "said-verdict", "verdict", "fail", "group", "g", "said", 9)
                .with("committedNotProcessed", 2, "saidProcessedTwice", 3, "incomplete", List.of("output is buffered"));

        String unreported =
                "The consumer group committed offsets for 2 records that the program didn't report as processed.";
        String caveat = "Some of the records that the program reported couldn't be compared with the log. Group g:"
                + " output is buffered.";
        assertHeadline(
                Severity.FAIL, unreported + " The program reported 3 records as processed more than once.", caveat);

        run.with("onlyDuplicates", true);
        assertHeadline(Severity.FAIL, "The consumers processed 3 records more than once despite exactly-once.", caveat);

        run.with("onlyDuplicates", false);
        assertHeadline(Severity.FAIL, unreported, "Commit a record only after processing it. " + caveat);
    }

    @Test
    void explainsDuplicatesAndCountsWritesThatWereNeverStored() {
        Map<String, Object> reason = Map.of("cause", "sent-again", "records", 2);
        addDeliveryVerdict("fail", "a", 100, 0)
                .with("duplicates", 2, "reasons", List.of(reason), "rejected", 1, "failed", 1);

        Headline headline = summarize(run.toLiveRun()).headline();

        assertTrue(headline.toMessage().contains("idempoten"), headline.toMessage());
        assertEquals(
                List.of("100 of 100 records found in a", "1 other record was sent but neither acknowledged nor stored"),
                headline.linesAbove(headline.sentence()));
    }

    @Test
    void sumsRecordsOfAllTopics() {
        addDeliveryVerdict("pass", "a", 100, 0);
        addDeliveryVerdict("pass", "b", 900, 0);

        assertHeadline(
                Severity.PASS,
                "Nothing was lost. All 1,000 acknowledged records are in the log. The check covered a and b.",
                "1,000 of 1,000 records found in a and b");
    }

    /** The second check covers an additional producer, and its count includes the first producer's records. */
    @Test
    void countsRecheckedRecordsOnce() {
        run.delivery("fail", 5, 1).with("topic", "t", "producers", List.of("r/a"));
        run.delivery("pass", 15, 0).with("topic", "t", "producers", List.of("r/a", "r/b"));

        assertHeadline(
                Severity.PASS,
                "Nothing was lost. All 15 acknowledged records are in the log. The check covered t.",
                "15 of 15 records found in t");
    }

    @Test
    void reportsUnseenRecordsEvenIfCheckFailed() {
        addDeliveryVerdict("fail", "a", 100, 0).with("duplicates", 1, "unseen", 60);

        assertHeadline(
                Severity.FAIL,
                "The log contains 1 duplicate record.",
                "60 of 100 acknowledged records could not be checked. 40 of 100 records found in a");
    }

    @Test
    void failsIfLoadCheckFailedWithoutDataLoss() {
        run.load("fail", 1_000, 0).with("phantoms", 3);

        assertEquals(Severity.FAIL, summarize(run.toLiveRun()).headline().severity());
    }

    @Test
    void doesNotClaimDeliveryAfterTopicCheck() {
        Object[] counts = {"read", 1_000, "gaps", 0, "incomplete", List.of()};
        run.event(0, "check-topic", "verdict", "verdict", "pass", "topic", "a").with(counts);

        assertHeadline(Severity.PASS, "The check of topic a found no problems.", "");
    }

    @Test
    void usesProcessingCheckAsHeadlineIfItIsTheOnlyCheck() {
        run.processing("pass", "at-least-once", "processedTwice", 2);

        assertHeadline(
                Severity.PASS,
                "The consumers skipped no records and processed 2 twice, as at-least-once mode permits.",
                "");
    }

    @Test
    void describesWitnessVerdictAsDeliveryRatherThanProcessing() {
        run.event(0, "witness", "consumer-verdict", "verdict", "pass", "group", "g", "topic", "t");
        run.with("committed", 100, "deliveredTwice", 50);

        assertHeadline(
                Severity.PASS,
                "50 records were delivered to the consumers more than once, and they committed offsets only for"
                        + " records that they had received.",
                "");
    }

    @Test
    void isIncompleteIfSomeReplicasWereNotCompared() {
        addDeliveryVerdict("pass", "a", 100, 0);
        run.replicas("incomplete", 9, 6);

        assertHeadline(
                Severity.INCOMPLETE,
                "Some replicas couldn't be compared, so only 6 of 9 are known to match.",
                "No lost records were found. 100 of 100 records found in a");
    }

    @Test
    void usesReplicaCheckAsHeadlineIfItIsTheOnlyCheck() {
        run.replicas("fail", 9, 8);

        assertHeadline(Severity.FAIL, "Some replicas differ. Only 8 of 9 are known to match.", "");
    }

    /** Node 3 can't fetch from node 1, but node 1 remains the leader. */
    @Test
    void attributesStallAfterLinkCutToIsrShrink() {
        run.controller(0, 2, 7).led(1, 0, 1, 3, 1, 2, 3).producer(2, "start", "p");
        run.ack(0, 3, 3).with("producer", "p").links(4, "cut", 0, "3->1").led(12, 0, 1, 3, 1, 2);
        run.stall(0, 4, 13.5).ack(0, 14, 14).with("producer", "p");

        Incident incident = summarize(run.toLiveRun()).incidents().get(0);
        List<String> phases =
                incident.phases().stream().map(Incident.Phase::description).toList();

        assertTrue(phases.contains("until the unreachable replicas left the ISRs"), phases.toString());
    }
}
