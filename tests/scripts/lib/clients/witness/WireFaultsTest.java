package scripts.lib.clients.witness;

import static org.apache.kafka.common.protocol.ApiKeys.*;
import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.stream.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFaultParser;

/** Tests what client and broker notice of each fault. */
@Timeout(60)
class WireFaultsTest {
    private final WireFixture wire;

    WireFaultsTest() throws Exception {
        wire = new WireFixture();
    }

    @AfterEach
    void close() throws Exception {
        wire.close();
    }

    private ActiveWireFault apply(String fault) {
        return wire.proxy.apply(WireFaultParser.parse(fault));
    }

    private static void ask(WireClient client, int times) throws IOException {
        for (int i = 0; i < times; i++) {
            client.ask(HEARTBEAT);
        }
    }

    private void assertReceived(ApiKeys... requests) throws InterruptedException {
        List<ApiKeys> received = new ArrayList<>();
        for (int i = 0; i < requests.length; i++) {
            received.add(wire.broker.received.poll(30, TimeUnit.SECONDS));
        }
        assertEquals(List.of(requests), received);
        assertNull(wire.broker.received.poll(), "the broker got more");
    }

    @Test
    void aRefusalComesInItsTurnAndTheBrokerNeverHasTheRequest() throws Exception {
        ActiveWireFault effect = apply("refuse heartbeat with REBALANCE_IN_PROGRESS each 2nd");
        try (var client = wire.client("app")) {
            ask(client, 5);
            assertEquals("1 NONE", client.heartbeat());
            assertEquals("2 REBALANCE_IN_PROGRESS", client.heartbeat());
            assertEquals("3 NONE", client.heartbeat());
            assertEquals("4 REBALANCE_IN_PROGRESS", client.heartbeat());
            assertEquals("5 NONE", client.heartbeat());
        }
        assertReceived(HEARTBEAT, API_VERSIONS, HEARTBEAT, API_VERSIONS, HEARTBEAT);
        assertEquals(2, effect.hits());
    }

    /** What the client is told decides: it cannot know that the broker never had the records. */
    @ParameterizedTest
    @CsvSource({"MESSAGE_TOO_LARGE, failed", "NOT_LEADER_OR_FOLLOWER, indeterminate"})
    void refusedRecordsHaveTheOutcomeThatTheErrorMeans(String error, String outcome) throws Exception {
        apply("refuse produce with " + error);
        try (var client = wire.client("app")) {
            client.ask(PRODUCE, WireClient.produce(-1, new SimpleRecord("refused".getBytes(StandardCharsets.UTF_8))));
            client.answer();
        }
        assertReceived(API_VERSIONS);
        Map<String, Object> told = wire.events.stream()
                .filter(event -> event.get("type").equals("send-error"))
                .findFirst()
                .orElseThrow();
        assertEquals(List.of(outcome, error), List.of(told.get("outcome"), told.get("error")));
    }

    @Test
    void aDroppedRequestNeverReachesTheBrokerButThoseBeforeItAreAnswered() throws Exception {
        apply("drop heartbeat each 3rd");
        try (var client = wire.client("app")) {
            ask(client, 4);
            assertEquals("1 NONE", client.heartbeat());
            assertEquals("2 NONE", client.heartbeat());
            assertNull(client.heartbeat());
        }
        assertReceived(HEARTBEAT, HEARTBEAT, API_VERSIONS);
    }

    /** A producer with acks=0 waits for no answer, which could break the connection. */
    @Test
    void aDroppedRequestWithoutAnAnswerBreaksTheConnection() throws Exception {
        apply("drop produce");
        try (var client = wire.client("app")) {
            client.ask(PRODUCE, WireClient.produce(0, new SimpleRecord(new byte[1])));
            assertNull(client.heartbeat());
        }
        assertReceived(API_VERSIONS);
    }

    @Test
    void theBrokerHasWhatIsDroppedAfterIt() throws Exception {
        apply("drop heartbeat after it is answered");
        try (var client = wire.client("app")) {
            ask(client, 1);
            assertNull(client.heartbeat());
        }
        assertReceived(HEARTBEAT);
    }

    @Test
    void aSwallowedAnswerSilencesItsConnectionAlone() throws Exception {
        apply("swallow heartbeat once");
        try (var client = wire.client("app");
                var other = wire.client("app")) {
            ask(client, 2);
            assertTrue(client.hearsNothing());
            assertReceived(HEARTBEAT);
            ask(other, 1);
            assertEquals("1 NONE", other.heartbeat());
        }
    }

    /** A delay is not a limit on how many requests pass: they are on their way together. */
    @Test
    void delayedRequestsWaitTogether() throws Exception {
        apply("delay heartbeat by 500ms");
        try (var client = wire.client("app")) {
            long begin = System.nanoTime();
            ask(client, 40);
            for (int n = 1; n <= 40; n++) {
                assertEquals(n + " NONE", client.heartbeat());
                assertTrue(System.nanoTime() - begin >= TimeUnit.MILLISECONDS.toNanos(500));
            }
            assertTrue(System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(20));
        }
    }

    @Test
    void aSilencedClientGetsItsAnswersWhenTheFaultEnds() throws Exception {
        ActiveWireFault effect = apply("silence client app");
        try (var client = wire.client("app");
                var other = wire.client("other")) {
            ask(client, 1);
            assertTrue(client.hearsNothing());
            ask(other, 1);
            assertEquals("1 NONE", other.heartbeat());
            effect.end();
            assertEquals("1 NONE", client.heartbeat());
        }
        assertReceived(HEARTBEAT, HEARTBEAT);
    }

    @Test
    void aFaultEndsByItsOwnSchedule() throws Exception {
        apply("silence for 400ms");
        try (var client = wire.client("app")) {
            ask(client, 1);
            assertEquals("1 NONE", client.heartbeat());
        }
    }

    @Test
    void aNodeIsKnownFromMetadata() throws Exception {
        apply("refuse heartbeat node 8 with NOT_COORDINATOR");
        apply("refuse heartbeat node " + WireBroker.NODE + " with REBALANCE_IN_PROGRESS");
        try (var client = wire.client("app")) {
            ask(client, 1);
            assertEquals("1 NONE", client.heartbeat(), "nothing has named the broker yet");
            client.ask(METADATA);
            client.answer();
        }
        try (var client = wire.client("app")) {
            ask(client, 1);
            assertEquals("1 REBALANCE_IN_PROGRESS", client.heartbeat());
        }
    }

    @Test
    void theFirstFaultThatFitsARequestHitsItAndTheSameHappensAgain() throws Exception {
        Set<List<String>> runs = new HashSet<>();
        for (int run = 0; run < 2; run++) {
            List<ActiveWireFault> effects = Stream.of(
                            "refuse heartbeat with NOT_COORDINATOR each 3rd 2 times",
                            "refuse heartbeat with REBALANCE_IN_PROGRESS each 2nd")
                    .map(this::apply)
                    .toList();
            List<String> answers = new ArrayList<>();
            try (var client = wire.client("app")) {
                ask(client, 9);
                for (int n = 0; n < 9; n++) {
                    answers.add(client.heartbeat());
                }
            }
            effects.forEach(ActiveWireFault::end);
            runs.add(answers);
        }
        String errors = "NONE REBALANCE_IN_PROGRESS NOT_COORDINATOR NONE REBALANCE_IN_PROGRESS NOT_COORDINATOR"
                + " NONE REBALANCE_IN_PROGRESS NONE";
        String[] expected = errors.split(" ");
        assertEquals(
                Set.of(IntStream.range(0, 9)
                        .mapToObj(n -> n + 1 + " " + expected[n])
                        .toList()),
                runs);
    }

    @Test
    void whatWasHitIsAnEvent() throws Exception {
        ActiveWireFault effect = apply("refuse heartbeat with NOT_COORDINATOR");
        try (var client = wire.client("app")) {
            ask(client, 1);
            client.heartbeat();
        }
        effect.end();
        Map<String, Object> first = wire.events.get(0);
        assertEquals(
                List.of("wire-fault", effect.fault().text(), 1L, "app", "Heartbeat"),
                Stream.of("type", "fault", "hits", "client", "request")
                        .map(first::get)
                        .toList());
        assertEquals(true, wire.events.get(1).get("ended"));
    }
}
