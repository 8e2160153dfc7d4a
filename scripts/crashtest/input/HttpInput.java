package scripts.crashtest.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalMachine;

/**
 * Describes the requests that carry the input.
 *
 * @param url may contain {instance} and the placeholders of a template
 * @param isOrdered true to send one request at a time
 */
public record HttpInput(String url, String method, boolean isOrdered) {
    private static final String INSTANCE = "{instance}";
    private static final int DEFAULT_PORT = 80;

    /** Throws {@link Cli.Exit} unless requests like this one can be sent to this machine. */
    public void validate(AppRecord sample) {
        try {
            URI uri = uriOf(1, "1", "", 0);
            Cli.require(
                    "http".equals(uri.getScheme()) && uri.getHost() != null,
                    "--input-url needs a URL without TLS, such as http://localhost:8080/orders.");
            Cli.require(
                    LocalMachine.isLocal(address(1)),
                    "--input-url must lead to the application that crash-test starts, but " + uri.getHost()
                            + " isn't this machine. Use localhost.");
            toRequest(1, "1", sample, 0);
        } catch (IllegalArgumentException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot send such a request: " + e.getMessage() + ".");
        }
    }

    public boolean hasAddressForEachInstance() {
        return !address(1).equals(address(2));
    }

    public InetSocketAddress address(int instance) {
        URI uri = uriOf(instance, "1", "", 0);
        return new InetSocketAddress(uri.getHost(), uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort());
    }

    private URI uriOf(int instance, String id, String key, long timeMs) {
        String filled = Template.withId(
                url.replace(INSTANCE, String.valueOf(instance)).replace(Template.KEY, encode(key)), encode(id));
        return URI.create(Template.withTime(filled, timeMs));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    HttpRequest toRequest(int instance, String id, AppRecord record, long timeMs) {
        byte[] body = Objects.requireNonNullElse(record.value(), new byte[0]);
        String key = record.key() == null ? "" : new String(record.key(), UTF_8);
        HttpRequest.Builder request = HttpRequest.newBuilder(uriOf(instance, id, key, timeMs))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        for (Header header : record.headers()) {
            request.header(header.key(), header.value() == null ? "" : new String(header.value(), ISO_8859_1));
        }

        if (Stream.of(record.headers().toArray())
                .noneMatch(header -> header.key().equalsIgnoreCase("Content-Type"))) {
            boolean isJson = body.length > 0 && (body[0] == '{' || body[0] == '[');
            request.header("Content-Type", isJson ? "application/json" : "text/plain");
        }
        return request.build();
    }
}
