package scripts.crashtest.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.network.ProxyAccess;
import support.Examples;
import support.TestCluster;
import support.TestDownloads;

/** Sends the requests of the JDK's client through the proxy. It asks for HTTP/2 by default, and WireMock grants it. */
@Tag("nightly")
class Http2ClientTest {
    private static final Pattern PORT = Pattern.compile("(?m)^port: +(\\d+)");

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<String> labels = new CopyOnWriteArrayList<>();

    private HttpResponse<String> send(int port, String method, String path, String body) throws Exception {
        var content = body.isEmpty() ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, content)
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void wireMockGetsNoRequestWithoutALabelledCall(@TempDir Path directory) throws Exception {
        String jar = Examples.run("./jbang", "info", "classpath", TestDownloads.WIREMOCK)
                .strip();
        Path log = directory.resolve("server.log");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process server = new ProcessBuilder(java, "-jar", jar, "--bind-address", "127.0.0.1", "--port", "0")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            TestCluster.await(
                    "WireMock", () -> PORT.matcher(Files.readString(log)).find());
            MatchResult port =
                    PORT.matcher(Files.readString(log)).results().findFirst().orElseThrow();
            compareWithJournal(Integer.parseInt(port.group(1)));
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private void compareWithJournal(int port) throws Exception {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (Dependency api = new Dependency("api", ProxyAccess.LOOPBACK, address, call -> {
            labels.add(call.label().orElse("?"));
            return call.content().contains("blocked") ? Treatment.Plain.DISCARD : Treatment.Plain.FORWARD;
        })) {
            int proxy = api.proxyPort(1);
            List<String> expected = new ArrayList<>(List.of("GET /customers"));
            assertEquals(
                    HttpClient.Version.HTTP_2,
                    send(proxy, "GET", "/customers", "").version());

            // This many paths overflow the client's table of headers.
            for (int order = 0; order < 150; order++) {
                send(proxy, "PUT", "/orders/" + order + "?token=Secret_" + "z".repeat(order), "");
                send(proxy, "POST", "/v1/lineItems", "x".repeat(order * 300 + 1));
                expected.addAll(List.of("PUT /orders/*", "POST /v1/lineItems"));
            }
            assertEquals(expected, labels);
            assertThrows(IOException.class, () -> send(proxy, "POST", "/blocked", "{}"));

            String count = send(port, "POST", "/__admin/requests/count", "{}").body();
            assertEquals(String.valueOf(expected.size()), count.replaceAll("\\D", ""));
        }
    }
}
