package scripts.lib.clients.witness;

import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.apache.kafka.common.protocol.ApiKeys.HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.METADATA;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFaultParser;
import support.TestCluster;

/** Tests how each wire fault affects the client and the broker. */
@Timeout(60)
class WireFaultsTest {
    private static final short LAST_PRODUCE_VERSION_WITH_NAMES = 12;

    private final WireFixture wire;

    WireFaultsTest() throws Exception {
        wire = new WireFixture();
    }

    @AfterEach
    void close() throws Exception {
        wire.close();
    }

    private ActiveWireFault inject(String fault) {
        return wire.proxy.apply(WireFaultParser.parse(fault));
    }

    private static void sendHeartbeats(WireClient client, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            client.sendRequest(HEARTBEAT);
        }
    }

    private void assertReceived(ApiKeys... requests) throws InterruptedException {
        List<ApiKeys> received = new ArrayList<>();
        for (int i = 0; i < requests.length; i++) {
            received.add(wire.broker.received.poll(60, TimeUnit.SECONDS));
        }

        assertEquals(List.of(requests), received);
        assertNull(wire.broker.received.poll(), "the broker received extra requests");
    }

    @Test
    void refuseReturnsErrorInOrderWithoutForwardingRequest() throws Exception {
        ActiveWireFault fault = inject("refuse heartbeat with REBALANCE_IN_PROGRESS each 2nd");

        try (var client = wire.client("app")) {
            sendHeartbeats(client, 5);
            assertEquals("1 NONE", client.readHeartbeat());
            assertEquals("2 REBALANCE_IN_PROGRESS", client.readHeartbeat());
            assertEquals("3 NONE", client.readHeartbeat());
            assertEquals("4 REBALANCE_IN_PROGRESS", client.readHeartbeat());
            assertEquals("5 NONE", client.readHeartbeat());
        }

        assertReceived(HEARTBEAT, API_VERSIONS, HEARTBEAT, API_VERSIONS, HEARTBEAT);
        assertEquals(2, fault.hits());
    }

    /** The outcome depends only on the error, because the client can't know that the broker never saw the records. */
    @ParameterizedTest
    @CsvSource({"MESSAGE_TOO_LARGE, failed", "NOT_LEADER_OR_FOLLOWER, indeterminate"})
    void injectedErrorDeterminesOutcome(String error, String outcome) throws Exception {
        inject("refuse produce with " + error);

        try (var client = wire.client("app")) {
            client.sendRequest(
                    PRODUCE,
                    WireClient.produceRequest(-1, new SimpleRecord("refused".getBytes(StandardCharsets.UTF_8))));
            client.readResponse();
        }

        assertReceived(API_VERSIONS);
        Map<String, Object> sendError = wire.events.stream()
                .filter(event -> event.get("type").equals("send-error"))
                .findFirst()
                .orElseThrow();
        assertEquals(List.of(outcome, error), List.of(sendError.get("outcome"), sendError.get("error")));
    }

    @Test
    void dropDiscardsRequestButDeliversEarlierResponses() throws Exception {
        inject("drop heartbeat each 3rd");

        try (var client = wire.client("app")) {
            sendHeartbeats(client, 4);
            assertEquals("1 NONE", client.readHeartbeat());
            assertEquals("2 NONE", client.readHeartbeat());
            assertNull(client.readHeartbeat());
        }

        assertReceived(HEARTBEAT, HEARTBEAT, API_VERSIONS);
    }

    /** With acks=0, the request has no response that could trigger the disconnect. */
    @Test
    void dropClosesConnectionWithAcksZero() throws Exception {
        inject("drop produce");

        try (var client = wire.client("app")) {
            client.sendRequest(PRODUCE, WireClient.produceRequest(0, new SimpleRecord(new byte[1])));
            assertNull(client.readHeartbeat());
        }

        assertReceived(API_VERSIONS);
    }

    @Tag("slow")
    @Test
    void aTopicRestrictsAFaultToTheRequestsThatIncludeIt() throws Exception {
        ActiveWireFault fault = inject("drop produce topic orders");

        try (var client = wire.client("app")) {
            sendProduce(client, "other");
            client.sendRequest(HEARTBEAT);
            assertEquals("2 NONE", client.readHeartbeat());
            assertEquals(0, fault.hits());

            sendProduce(client, "orders");
            assertNull(client.readHeartbeat());
        }

        assertEquals(1, fault.hits());
    }

    private static void sendProduce(WireClient client, String topic) throws IOException {
        var request = WireClient.produceRequest(0, new SimpleRecord(new byte[1]));
        request.topicData().iterator().next().setName(topic);
        client.sendRequest(PRODUCE, LAST_PRODUCE_VERSION_WITH_NAMES, request);
    }

    @Test
    void dropAfterResponseForwardsRequest() throws Exception {
        inject("drop heartbeat after it is answered");

        try (var client = wire.client("app")) {
            sendHeartbeats(client, 1);
            assertNull(client.readHeartbeat());
        }

        assertReceived(HEARTBEAT);
    }

    @Test
    void swallowStallsOnlyAffectedConnection() throws Exception {
        inject("swallow heartbeat once");

        try (var client = wire.client("app");
                var other = wire.client("app")) {
            sendHeartbeats(client, 2);
            assertTrue(client.receivesNothing());
            assertReceived(HEARTBEAT);

            sendHeartbeats(other, 1);
            assertEquals("1 NONE", other.readHeartbeat());
        }
    }

    /**
     * The delays of pipelined requests overlap, so a delay adds latency without limiting throughput. Consecutive delays
     * would add up to five minutes, which exceeds the test's timeout.
     */
    @Test
    void delaysPipelinedRequestsConcurrently() throws Exception {
        int requestCount = 600;
        inject("delay heartbeat by 500ms");

        try (var client = wire.client("app")) {
            long startNanos = System.nanoTime();
            sendHeartbeats(client, requestCount);
            for (int correlationId = 1; correlationId <= requestCount; correlationId++) {
                assertEquals(correlationId + " NONE", client.readHeartbeat());
                assertTrue(System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(500));
            }
        }
    }

    @Test
    void delayTakesEffectOnlyWhenTheBrokerGetsTheRequest() throws Exception {
        ActiveWireFault held = inject("delay heartbeat by 55s client slow");
        ActiveWireFault released = inject("delay heartbeat by 300ms client gone");

        try (var slow = wire.client("slow")) {
            sendHeartbeats(slow, 1);
            try (var gone = wire.client("gone")) {
                sendHeartbeats(gone, 1);
            }

            TestCluster.await("the short delay to end", released::hasTakenEffect);
            TestCluster.await(
                    "the long delay to begin", () -> held.delayedRequests().pending() == 1);
            assertReceived(HEARTBEAT);
            assertFalse(held.hasTakenEffect());
        }
    }

    @Test
    void silencedClientReceivesResponsesAfterFaultStops() throws Exception {
        ActiveWireFault fault = inject("silence client app");

        try (var client = wire.client("app");
                var other = wire.client("other")) {
            sendHeartbeats(client, 1);
            assertTrue(client.receivesNothing());

            sendHeartbeats(other, 1);
            assertEquals("1 NONE", other.readHeartbeat());
            fault.stop();
            assertEquals("1 NONE", client.readHeartbeat());
        }

        assertReceived(HEARTBEAT, HEARTBEAT);
    }

    @Test
    void faultStopsAfterItsDuration() throws Exception {
        inject("silence for 400ms");

        try (var client = wire.client("app")) {
            sendHeartbeats(client, 1);
            assertEquals("1 NONE", client.readHeartbeat());
        }
    }

    @Test
    void matchesNodeIdAfterMetadataResponse() throws Exception {
        inject("refuse heartbeat node 8 with NOT_COORDINATOR");
        inject("refuse heartbeat node " + WireBroker.NODE_ID + " with REBALANCE_IN_PROGRESS");

        try (var client = wire.client("app")) {
            sendHeartbeats(client, 1);
            assertEquals("1 NONE", client.readHeartbeat(), "the proxy doesn't know the broker's node ID yet");
            client.sendRequest(METADATA);
            client.readResponse();
        }

        try (var client = wire.client("app")) {
            sendHeartbeats(client, 1);
            assertEquals("1 REBALANCE_IN_PROGRESS", client.readHeartbeat());
        }
    }

    @Test
    void appliesFirstMatchingFaultDeterministically() throws Exception {
        Set<List<String>> runs = new HashSet<>();
        for (int run = 0; run < 2; run++) {
            List<ActiveWireFault> faults = Stream.of(
                            "refuse heartbeat with NOT_COORDINATOR each 3rd 2 times",
                            "refuse heartbeat with REBALANCE_IN_PROGRESS each 2nd")
                    .map(this::inject)
                    .toList();
            List<String> responses = new ArrayList<>();

            try (var client = wire.client("app")) {
                sendHeartbeats(client, 9);
                for (int i = 0; i < 9; i++) {
                    responses.add(client.readHeartbeat());
                }
            }

            faults.forEach(ActiveWireFault::stop);
            runs.add(responses);
        }

        String errors = "NONE REBALANCE_IN_PROGRESS NOT_COORDINATOR NONE REBALANCE_IN_PROGRESS NOT_COORDINATOR"
                + " NONE REBALANCE_IN_PROGRESS NONE";
        String[] expected = errors.split(" ");
        assertEquals(
                Set.of(IntStream.range(0, 9)
                        .mapToObj(i -> i + 1 + " " + expected[i])
                        .toList()),
                runs);
    }

    @Test
    void emitsEventsWhenFaultHitsAndStops() throws Exception {
        ActiveWireFault fault = inject("refuse heartbeat with NOT_COORDINATOR");

        try (var client = wire.client("app")) {
            sendHeartbeats(client, 1);
            client.readHeartbeat();
        }
        fault.stop();

        Map<String, Object> firstEvent = wire.events.get(0);
        assertEquals(
                List.of("wire-fault", fault.fault().text(), 1L, "app", "Heartbeat"),
                Stream.of("type", "fault", "hits", "client", "request")
                        .map(firstEvent::get)
                        .toList());
        assertEquals(true, wire.events.get(1).get("ended"));
    }
}
