package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import support.PlantedRun;

/** Plants verdicts, and tests that the page says no more of them than is true. */
class CheckResultsTest {
    private final PlantedRun run = new PlantedRun();

    private PlantedRun delivery(String verdict, String topic, int acknowledged, int lost) {
        return run.delivery(verdict, acknowledged, lost).with("topic", topic, "producers", List.of("run/of-" + topic));
    }

    private void assertSays(Severity tone, String sentence, String details) {
        ReportRun read = run.live();
        Headline headline = read.forPage(ReportTranslator.ENGLISH).summary().headline();
        assertEquals(sentence, headline.sentence());
        Stream<String> checks = headline.checks().stream().map(StatusLine::words);
        assertEquals(details, Stream.concat(headline.lead().stream(), checks).collect(Collectors.joining(" ")));
        assertEquals(tone, headline.tone());
        assertEquals(0, read.damage().lines());
    }

    @Test
    void whatOneTopicLostIsNotHiddenByAnother() {
        delivery("fail", "a", 100, 40);
        delivery("fail", "b", 100, 0).with("duplicates", 1);
        assertSays(
                Severity.FAIL,
                "40 acknowledged records are lost.",
                "1 extra copy of a record is in the log. 40 of 200 records lost in a and b");
    }

    /** The clients of a run may have other settings than the one that lost records. */
    @Test
    void whyRecordsAreLostIsWhatTheirCheckSays() {
        run.producer(0, "start", "p").with("topic", "orders", "acks", "all");
        delivery("pass", "orders", 100, 0);
        Map<String, Object> reason = Map.of("cause", "leader-alone", "of", "lost", "records", 40);
        delivery("fail", "audit", 100, 40).with("reasons", List.of(reason));
        assertSays(
                Severity.FAIL,
                "40 acknowledged records are lost.",
                "With acks=1, only the leader had to have them. Set acks=all."
                        + " 40 of 200 records lost in audit and orders");
    }

    @Test
    void theRecordsOfAllTopicsCount() {
        delivery("pass", "a", 100, 0);
        delivery("pass", "b", 900, 0);
        assertSays(
                Severity.PASS,
                "Nothing was lost. All 1,000 acknowledged records are in the log.",
                "1,000 of 1,000 records found in a and b");
    }

    /** A later check with the ledgers of more producers counts the records of the first one again. */
    @Test
    void recordsThatWereCheckedTwiceCountOnce() {
        run.delivery("fail", 5, 1).with("topic", "t", "producers", List.of("r/a"));
        run.delivery("pass", 15, 0).with("topic", "t", "producers", List.of("r/a", "r/b"));
        assertSays(
                Severity.PASS,
                "Nothing was lost. All 15 acknowledged records are in the log.",
                "15 of 15 records found in t");
    }

    @Test
    void whatCouldNotBeSeenIsOpenAlsoIfTheCheckFailed() {
        delivery("fail", "a", 100, 0).with("duplicates", 1, "unseen", 60);
        assertSays(
                Severity.FAIL,
                "1 extra copy of a record is in the log.",
                "60 of 100 acknowledged records could not be checked. 40 of 100 records found in a");
    }

    @Test
    void aLoadThatFailedWithoutALossIsNotGood() {
        run.load("fail", 1_000, 0).with("phantoms", 3);
        assertEquals(
                Severity.FAIL,
                run.live()
                        .forPage(ReportTranslator.ENGLISH)
                        .summary()
                        .headline()
                        .tone());
    }

    @Test
    void aTopicCheckProvesNoDelivery() {
        Object[] counts = {"read", 1_000, "gaps", 0, "incomplete", List.of()};
        run.event(0, "check-topic", "verdict", "verdict", "pass", "topic", "a").with(counts);
        assertSays(Severity.PASS, "check-topic found nothing wrong in topic a.", "");
    }

    @Test
    void aGroupThatIsCheckedAloneIsTheMainThing() {
        run.processing("pass", "at-least-once", "processedTwice", 2);
        assertSays(Severity.PASS, "The consumers skipped none, and processed 2 twice, as at-least-once permits.", "");
    }

    @Test
    void aWitnessKnowsWhatWasDeliveredOnly() {
        run.event(0, "witness", "consumer-verdict", "verdict", "pass", "group", "g", "topic", "t");
        run.with("committed", 100, "deliveredTwice", 50);
        assertSays(
                Severity.PASS,
                "50 records were delivered to the consumers more than once, and they committed none that was not"
                        + " delivered.",
                "");
    }

    @Test
    void replicasThatCouldNotBeComparedAreADoubt() {
        delivery("pass", "a", 100, 0);
        run.replicas("incomplete", 9, 6);
        assertSays(
                Severity.INCOMPLETE,
                "Not all replicas could be compared: 6 of 9 are known to be the same.",
                "No record was found lost. 100 of 100 records found in a");
    }

    @Test
    void replicasThatAreComparedAloneAreChecked() {
        run.replicas("fail", 9, 8);
        assertSays(Severity.FAIL, "Replicas differ: only 8 of 9 are known to be the same.", "");
    }

    /** Node 3 cannot fetch from node 1, which goes on to lead. */
    @Test
    void aCutLinkNeedsNoOtherLeader() {
        run.controller(0, 2, 7).led(1, 0, 1, 3, 1, 2, 3).producer(2, "start", "p");
        run.ack(0, 3, 3).with("producer", "p").links(4, "cut", 0, "3->1").led(12, 0, 1, 3, 1, 2);
        run.stall(0, 4, 13.5).ack(0, 14, 14).with("producer", "p");
        List<String> phases =
                run.live().forPage(ReportTranslator.ENGLISH).summary().incidents().get(0).phases().stream()
                        .map(Incident.Phase::words)
                        .toList();
        assertTrue(phases.contains("until the replicas behind the cut had left the ISRs"), "" + phases);
    }
}
