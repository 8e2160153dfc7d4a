package scripts.crashtest.calls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.cluster.network.ProxyAccess;

/** The proxy notices a client that stops waiting for a held call. */
class AbandonedCallTest implements Interceptor {
    private final CompletableFuture<Call> held = new CompletableFuture<>();
    private final CompletableFuture<Object> abandoned = new CompletableFuture<>();

    @Override
    public Treatment treat(Call call) {
        held.complete(call);
        return new Treatment.Hold(new CompletableFuture<>());
    }

    @Override
    public void onAbandoned(Object connection) {
        abandoned.complete(connection);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClosedOrResetConnectionAbandonsItsCall(boolean resets) throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Dependency api = new Dependency(
                        "api", ProxyAccess.LOOPBACK, new InetSocketAddress(loopback, server.getLocalPort()), this)) {
            try (Socket client = new Socket(loopback, api.proxyPort(1))) {
                client.setSoLinger(resets, 0);
                client.getOutputStream().write("GET /orders HTTP/1.1\r\n\r\n".getBytes(ISO_8859_1));
                held.get(1, TimeUnit.MINUTES);
                assertFalse(abandoned.isDone());
            }

            assertEquals(held.get().connection(), abandoned.get(1, TimeUnit.MINUTES));
        }
    }

    private static String frame(int type, int flags, int stream, String payload) {
        char[] header = {0, 0, (char) payload.length(), (char) type, (char) flags, 0, 0, 0, (char) stream};
        return new String(header) + payload;
    }

    @Test
    void http2CancelsOnlyTheStreamThatItResets() {
        String getRoot = "\u0082\u0084";
        String cancel = "\0\0\0\10";
        CallReader reader = new CallReader(1, "api");
        reader.onRequest("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(1, 5, 1, getRoot));
        BooleanSupplier isCancelled = reader.watchCancellation();

        reader.onRequest(frame(1, 5, 3, getRoot) + frame(3, 0, 3, cancel));
        assertFalse(isCancelled.getAsBoolean());

        reader.onRequest(frame(3, 0, 1, cancel));
        assertTrue(isCancelled.getAsBoolean());
    }
}
