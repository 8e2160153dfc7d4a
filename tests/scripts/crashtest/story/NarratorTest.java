package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.story.PlantedTrace.cell;
import static scripts.crashtest.story.PlantedTrace.traffic;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NarratorTest {
    @Test
    void equalAttemptsShareALineAcrossConnections() {
        cell("INSERT", "hit INSERT FAILED, INSERT FAILED#2, fault-end, INSERT FAILED#3, INSERT")
                .assertStory("1 db: INSERT -> failed", "1 db: INSERT -> failed, 2 times", "1 db: INSERT -> done");
    }

    @Test
    void instancesAreNamedIfThereAreSeveral() {
        cell("INSERT", "deliver, hit INSERT DELAYED, thread-waits, give-up, sigterm, stopped, started, deliver@2")
                .assertStory(
                        "Kafka delivered the record to instance 1.",
                        "1 db: INSERT (instance 1) -> held until the application gave up",
                        "Instance 1 gave up on the call after 2.0 s.",
                        "Instance 1 got SIGTERM.",
                        "Instance 1 was stopped. After the restart:",
                        "Kafka delivered the record to instance 2 again.");
    }

    @Test
    void onlyACommitDuringTheHoldIsMarkedAsBeforeTheCrash() {
        cell("INSERT", "hit INSERT DISCARDED, commit, crash, deliver, commit")
                .assertStory(
                        "1 db: INSERT -> held, and never delivered",
                        "Kafka: commit -> done, before the crash",
                        "The application was killed. After the restart:",
                        "Kafka delivered the record.",
                        "Kafka: commit -> done");
    }

    @Test
    void outputsAndResponsesAreRemarks() {
        traffic("fetch-from 11, deliver, tombstone, sink 2, sink -1")
                .assertStory(
                        "The application began to fetch at a later offset.",
                        "Kafka delivered the record.",
                        "A tombstone appeared in out.",
                        "The record appeared in the sink.",
                        "The record appeared in the sink again.",
                        "The record disappeared from the sink.");
        traffic("no-response, reject, accept")
                .assertStory(
                        "The request got no response.",
                        "The application rejected the request.",
                        "The application accepted the request.");
    }

    @Test
    void aWriteShowsHowItWasAcknowledged() {
        Map.of(
                        "UNACKNOWLEDGED",
                        "never acknowledged",
                        "SENT_WITHOUT_ACKS",
                        "sent with acks=0",
                        "ACKNOWLEDGED_IN_TRANSACTION",
                        "done in a transaction",
                        "ACKNOWLEDGED_BY_LEADER",
                        "acknowledged only by the leader")
                .forEach((state, text) -> traffic("write out " + state).assertStory("Kafka: write to out -> " + text));
    }

    @Test
    void theResultOfTheFaultStandsOnlyBesideTheHit() {
        Narrator narrator = new Narrator(cell("POST", "hit POST FAILED, POST").trace(), Optional.of("got 503"));
        assertEquals(
                List.of("got 503", "done"),
                narrator.tell().stream().map(Story.Line::result).toList());
    }

    @Test
    void aLongStoryLosesItsMiddle() {
        List<Story.Line> lines = new Narrator(traffic("sink 25").trace(), Optional.empty()).tell();
        assertEquals(20, lines.size());
        assertEquals("... 6 further lines ...", lines.get(13).text());
    }

    @Test
    void aWaitIsRounded() {
        assertEquals("500 ms", new TraceEvent.GaveUp(1, 497).describeWait());
        assertEquals("990 ms", new TraceEvent.GaveUp(1, 994).describeWait());
        assertEquals("1.0 s", new TraceEvent.GaveUp(1, 995).describeWait());
    }
}
