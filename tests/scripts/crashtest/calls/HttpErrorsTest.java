package scripts.crashtest.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.cluster.network.ProxyAccess;
import support.TestCluster;

/** Sends requests with Java's HTTP client through a proxy that refuses or holds one of them. */
class HttpErrorsTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Integer> receivedSizes = new CopyOnWriteArrayList<>();
    private final Set<Integer> clientPorts = ConcurrentHashMap.newKeySet();
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            receivedSizes.add(exchange.getRequestBody().readAllBytes().length);
            clientPorts.add(exchange.getRemoteAddress().getPort());
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    private static HttpRequest.Builder post(int port, int size, boolean isChunked) {
        byte[] body = new byte[size];
        return HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/orders"))
                .POST(
                        isChunked
                                ? BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body))
                                : BodyPublishers.ofByteArray(body));
    }

    private int send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), BodyHandlers.discarding()).statusCode();
    }

    @ParameterizedTest
    @CsvSource({"0, false, false", "10, false, false", "900000, false, false", "900000, true, false", "10, false, true"
    })
    void aRefusedRequestNeverReachesTheServerAndItsConnectionStaysOpen(int size, boolean isChunked, boolean asksFirst)
            throws Exception {
        try (FailingProxy proxy = new FailingProxy(server.getAddress())) {
            assertEquals(204, send(post(proxy.port(), 1, false)));

            proxy.failNext("POST /orders");
            assertEquals(503, send(post(proxy.port(), size, isChunked).expectContinue(asksFirst)));

            assertEquals(204, send(post(proxy.port(), 2, false)));
            assertEquals(List.of(1, 2), receivedSizes);
            assertEquals(1, clientPorts.size());
        }
    }

    @Test
    void aHeldRequestArrivesWholeAfterALaterOne() throws Exception {
        CompletableFuture<Void> release = new CompletableFuture<>();
        AtomicBoolean isHolding = new AtomicBoolean();
        Interceptor holdsFirst =
                call -> isHolding.getAndSet(true) ? Treatment.Plain.FORWARD : new Treatment.Hold(release);
        try (Dependency api = new Dependency("api", ProxyAccess.LOOPBACK, server.getAddress(), holdsFirst)) {
            var held = client.sendAsync(post(api.proxyPort(1), 900_000, false).build(), BodyHandlers.discarding());
            TestCluster.await("the hold", isHolding::get);

            assertEquals(204, send(post(api.proxyPort(1), 2, false)));
            assertFalse(held.isDone());

            release.complete(null);
            assertEquals(204, held.get().statusCode());
            assertEquals(List.of(2, 900_000), receivedSizes);
        }
    }

    @Test
    void aCallBelongsToTheInstanceWhosePortItUses() throws Exception {
        List<Integer> callers = new CopyOnWriteArrayList<>();
        try (Dependency api = new Dependency("api", ProxyAccess.LOOPBACK, server.getAddress(), call -> {
            callers.add(call.instance());
            return Treatment.Plain.FORWARD;
        })) {
            send(post(api.proxyPort(2), 1, false));
            send(post(api.proxyPort(1), 1, false));
        }

        assertEquals(List.of(2, 1), callers);
    }
}
