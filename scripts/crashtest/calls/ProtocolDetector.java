package scripts.crashtest.calls;

import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the protocol from the first bytes of a connection, which either side may send. */
final class ProtocolDetector extends Protocol {
    private record Opening(Pattern start, Supplier<Protocol> reader) {
        Opening(String start, Supplier<Protocol> reader) {
            this(Pattern.compile(start, Pattern.DOTALL), reader);
        }
    }

    private static final List<Opening> CLIENT_OPENINGS = List.of(
            new Opening("\\x00\\x00..(\\x00\\x03|\\x04\\xd2)", PostgresProtocol::new),
            new Opening("\\*\\d+\\r\\n\\$", RedisProtocol::new),
            new Opening("\\x16\\x03", TlsProtocol::new),
            new Opening("PRI \\* HTTP/2", Http2Protocol::new),
            new Opening(
                    "((GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) (/|http)|CONNECT )\\S* HTTP/1\\.",
                    ProtocolDetector::http));

    /** These are MySQL's greeting, and the SETTINGS frame that a gRPC server sends without waiting for the client. */
    private static final List<Opening> SERVER_OPENINGS = List.of(
            new Opening("..\\x00\\x00\\x0a", MySqlProtocol::new),
            new Opening("\\x00\\x00.\\x04\\x00{5}", Http2Protocol::new));

    private static final Pattern INLINE_PING = Pattern.compile("(?i)PING\\r\\n");

    private static Protocol http() {
        return new Http1Protocol(ProtocolDetector::new);
    }

    @Override
    boolean readRequest(List<Request> found) {
        // Other protocols can start like these lines too, so their beginning isn't a reason to wait for more.
        String bytes = fromClient.peek(StreamBuffer.MAX_WAITING_BYTES);
        if (Http1Protocol.REQUEST_LINE.matcher(bytes).lookingAt()) {
            switchTo(http());
        } else if (INLINE_PING.matcher(bytes).lookingAt()) {
            switchTo(new RedisProtocol());
        } else {
            choose(CLIENT_OPENINGS, fromClient);
        }
        return false;
    }

    @Override
    boolean readResponse() {
        choose(SERVER_OPENINGS, fromServer);
        return false;
    }

    /** Makes no choice while further bytes could complete an opening. */
    private void choose(List<Opening> openings, StreamBuffer stream) {
        String bytes = stream.peek(StreamBuffer.MAX_WAITING_BYTES);
        boolean needsMore = false;
        for (Opening opening : openings) {
            Matcher start = opening.start().matcher(bytes);
            if (start.lookingAt()) {
                switchTo(opening.reader().get());
                return;
            }
            needsMore |= start.hitEnd();
        }

        boolean haveBothSpoken = fromClient.size() > 0 && fromServer.size() > 0;
        if (!needsMore || haveBothSpoken || bytes.length() == StreamBuffer.MAX_WAITING_BYTES) {
            switchTo(new OpaqueProtocol());
        }
    }
}
