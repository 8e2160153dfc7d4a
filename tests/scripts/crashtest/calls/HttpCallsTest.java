package scripts.crashtest.calls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.network.Tap;

class HttpCallsTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final String SETTINGS = frame(4, 0, 0, "");
    private static final String PING = frame(6, 0, 0, "12345678");

    private final CallReader reader = new CallReader(1, "api");

    private List<String> send(String... pieces) {
        return Stream.of(pieces)
                .flatMap(piece -> reader.onRequest(piece).stream())
                .map(call -> call.label().orElse("?"))
                .toList();
    }

    private boolean respond(String response) {
        return reader.onResponse(response);
    }

    private List<String> exchange(String... pieces) {
        List<String> labels = send(pieces);
        assertTrue(respond(OK));
        return labels;
    }

    private static String frame(int type, int flags, int stream, String payload) {
        return "\0\0" + (char) payload.length() + (char) type + (char) flags + "\0\0\0" + (char) stream + payload;
    }

    private static String post(String body) {
        return "POST /rpc HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n";
    }

    @Test
    void aRequestIsFoundHoweverItArrives() {
        String lookalike = "GET /secret HTTP/1.1\r\n\r\n";
        String chunked = "PUT /files HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n18;a=b\r\n" + lookalike
                + "\r\n0\r\nDigest: 1\r\n\r\n";

        assertEquals(List.of("POST /rpc"), exchange((post(lookalike) + lookalike).split("")));
        assertEquals(List.of("PUT /files"), exchange(chunked.split("")));
        assertEquals(List.of("VERSION-CONTROL /a"), exchange("\r\nVERSION-", "CONTROL /a HTTP/1.1\r\n\r\n"));
        assertEquals(
                List.of("GET /a"),
                exchange("GET http://user:secret@localhost/a?" + "x".repeat(9_000), " HTTP/1.1\r\n\r\n"));
    }

    @Test
    void bytesOutsideARequestAreACall() {
        exchange("GET / HTTP/1.1\r\n\r\n");

        assertEquals(List.of("?"), exchange("delete /secret"));
        assertEquals(List.of("?"), exchange("GET /" + "x".repeat(70_000)));
        assertEquals(List.of("GET /a"), exchange("GET /a HTTP/1.1\r\n\r\n"));
    }

    @Test
    void aBodyThatWasRejectedInAdvanceDoesNotHideTheNextRequest() {
        String head = "POST /a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 999\r\n\r\n";
        send(head);
        assertTrue(respond("HTTP/1.1 401 Unauthorized\r\n\r\n"));

        assertEquals(List.of("POST /a"), send(head));
        assertFalse(respond("HTTP/1.1 1"));
        assertFalse(respond("00 Continue\r\n\r\n"));
        assertEquals(List.of(), send("x".repeat(999)));
        assertTrue(respond("HTTP/1.1 103 Early Hints\r\n\r\n" + OK));
    }

    @Test
    void theMessagesOfAWebSocketAreNumbered() {
        send("GET /feed HTTP/1.1\r\nUpgrade: websocket\r\n\r\n");
        assertTrue(respond("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n"));

        assertEquals(List.of("?"), exchange("\201\205maskhello"));
        assertEquals(List.of("?"), exchange("\r\n"));
    }

    @Test
    void theCallsInATunnelAreFound() {
        exchange("CONNECT secret:443 HTTP/1.1\r\n\r\n");

        assertEquals(List.of(), exchange("\26\3\1\0\5hello"));
        assertEquals(List.of("?"), exchange("\27\3\3\0\4data"));
    }

    @Test
    void anUpgradeToHttp2IsNotTheResponse() {
        assertEquals(List.of("GET /a"), send("GET /a HTTP/1.1\r\nUpgrade: h2c\r\n\r\n"));

        assertFalse(respond("HTTP/1.1 101 Switching Protocols\r\nUpgrade: h2c\r\n\r\n" + SETTINGS));
        assertEquals(List.of(), send(PREFACE + SETTINGS));
        assertTrue(respond(frame(1, 5, 1, "\210")));
        assertEquals(List.of("POST /b"), send((PING + frame(1, 1, 3, "\203") + frame(9, 4, 3, "\4\2/b")).split("")));
    }

    @Test
    void eachGrpcStreamAndEachLaterMessageIsACall() {
        assertFalse(respond(SETTINGS));
        assertEquals(List.of(), send(PREFACE, SETTINGS, PING));

        List<String> ship = List.of("POST /shop.Orders/Ship");
        assertEquals(ship, send(frame(1, 4, 1, "\203\104\21/shop.Orders/Ship\137\20application/grpc")));
        assertEquals(ship, send(frame(1, 4, 3, "\203\277\276") + frame(0, 0, 3, "first")));
        assertFalse(respond(PING + frame(8, 0, 3, "\0\0\0\5") + frame(1, 4, 1, "\210")));
        assertTrue(respond(frame(1, 4, 3, "\210")));
        assertEquals(List.of(), send(frame(8, 0, 3, "\0\0\0\5")));
        assertEquals(ship, send(frame(0, 0, 3, "second")));
    }

    @Test
    void aGrpcCallBehindAHeldOneIsHeldTooAndReported() {
        List<String> waiting = new ArrayList<>();
        DependencyConnection connection = new DependencyConnection(reader, new TrafficRule() {}, new Interceptor() {
            @Override
            public Treatment treat(Call call) {
                return new Treatment.Hold(new CompletableFuture<>());
            }

            @Override
            public void onJoined(Object shared, String label) {
                waiting.add(label);
            }
        });
        String first = PREFACE + frame(1, 4, 1, "\203\104\21/shop.Orders/Ship\137\20application/grpc");

        assertEquals(Tap.Action.WITHHOLD, connection.onRequest(ISO_8859_1.encode(first)));
        connection.onRequest(ISO_8859_1.encode(PING));
        assertEquals(List.of(), waiting);

        assertEquals(Tap.Action.WITHHOLD, connection.onRequest(ISO_8859_1.encode(frame(1, 4, 3, "\203\277\276"))));
        assertEquals(List.of("POST /shop.Orders/Ship"), waiting);
    }

    @Test
    void malformedHeadersAndUnknownFramesAreNumbered() {
        assertEquals(List.of("?"), send(PREFACE + frame(1, 5, 1, "\377\177")));
        respond(frame(1, 5, 1, "\210"));

        assertEquals(List.of("?"), send(frame(99, 0, 0, "")));
    }

    /** The block is the third request in appendix C.4 of RFC 7541, without its reference to an earlier one. */
    @Test
    void huffmanCodesAreDecoded() {
        byte[] block = HexFormat.of().parseHex("8285408825a849e95ba97d7f8925a849e95bb8e8b4bf");

        assertEquals(
                Map.of(":method", "GET", ":path", "/index.html", "custom-key", "custom-value"),
                new HeaderDecoder().decode(new String(block, ISO_8859_1)));
    }

    private String kindAtStart(String request, String rest) {
        String kind = reader.onRequest(request).orElseThrow().kind();
        exchange(rest);
        return kind;
    }

    @Test
    void theBodyOrItsLengthTellsCallsToOnePathApart() {
        assertEquals(kindAtStart(post("get 1") + "get 1", ""), kindAtStart(post("get 22") + "get 22", ""));
        assertNotEquals(kindAtStart(post("get") + "get", ""), kindAtStart(post("put") + "put", ""));
        assertNotEquals(kindAtStart(post("poll"), "poll"), kindAtStart(post("charge"), "charge"));
        assertTrue(reader.takeEndedCall().orElseThrow().words().contains("charge"));
    }
}
