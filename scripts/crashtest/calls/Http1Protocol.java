package scripts.crashtest.calls;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows the requests of HTTP/1.1 to their ends, and hands the connection on after an upgrade or a CONNECT. */
final class Http1Protocol extends Protocol {
    static final Pattern REQUEST_LINE = Pattern.compile("(" + HttpHead.METHOD + ") (\\S+) HTTP/1\\.\\d\\r?\\n");

    private static final Pattern END_OF_HEAD = Pattern.compile("\\n\\r?\\n");
    private static final Pattern CHUNK_SIZE = Pattern.compile("(\\p{XDigit}{1,15})\\s*(;.*)?");
    private static final Pattern INTERIM_STATUS = Pattern.compile("HTTP/1\\.\\d (1\\d\\d)");
    private static final Pattern TUNNEL_STATUS = Pattern.compile("HTTP/1\\.\\d (1\\d\\d|2\\d\\d)");
    private static final Pattern UPGRADE_TO_HTTP2 = Pattern.compile("(?i)\\nUpgrade:\\s*h2c");

    private enum Expected {
        HEAD,
        CHUNK,
        TRAILER
    }

    private final Supplier<Protocol> tunnelReader;
    private Expected expected = Expected.HEAD;
    private HttpHead head = new HttpHead("", "", Map.of());
    private long missingBodyBytes;
    private int unansweredRequests;
    private boolean awaitsPermissionForBody;

    Http1Protocol(Supplier<Protocol> tunnelReader) {
        this.tunnelReader = tunnelReader;
    }

    @Override
    boolean readRequest(List<Request> found) {
        awaitsPermissionForBody = false;
        if (missingBodyBytes > 0) {
            String piece = fromClient.take(missingBodyBytes);
            missingBodyBytes -= piece.length();
            found.add(Request.body(piece));
            return true;
        }
        if (expected == Expected.HEAD) {
            return readHead(found);
        }

        Optional<String> line = fromClient.takeLine();
        line.ifPresent(text -> readChunkLine(text, found));
        if (line.isEmpty() && fromClient.size() > StreamBuffer.MAX_WAITING_BYTES) {
            reportUnknown(found);
        }
        return line.isPresent();
    }

    @Override
    boolean isBetweenRequests() {
        return expected == Expected.HEAD && missingBodyBytes == 0;
    }

    /** In a pipeline, the proxy's own response could overtake those of the server. */
    @Override
    Optional<Refusal> planRefusal(String bytes) {
        return unansweredRequests == 1
                ? Optional.of(new HttpRefusal(!head.header("expect").isEmpty(), this::isBetweenRequests))
                : Optional.empty();
    }

    private boolean readHead(List<Request> found) {
        // Servers ignore empty lines between requests.
        if (fromClient.peek(1).equals("\r") || fromClient.peek(1).equals("\n")) {
            fromClient.take(1);
            return true;
        }

        String bytes = fromClient.peek(StreamBuffer.MAX_WAITING_BYTES);
        Matcher line = REQUEST_LINE.matcher(bytes);
        Matcher end = END_OF_HEAD.matcher(bytes);
        boolean isRequest = line.lookingAt();
        if (!isRequest || !end.find()) {
            if (!(isRequest || line.hitEnd()) || bytes.length() == StreamBuffer.MAX_WAITING_BYTES) {
                reportUnknown(found);
            }
            return false;
        }

        head = new HttpHead(line.group(1), line.group(2), headersOf(fromClient.take(end.end())));
        boolean isChunked = !head.header("transfer-encoding").isEmpty();
        expected = isChunked ? Expected.CHUNK : Expected.HEAD;
        missingBodyBytes = isChunked ? 0 : head.bodyBytes();
        unansweredRequests++;
        awaitsPermissionForBody = !head.header("expect").isEmpty();
        found.add(head.toRequest(Request.Role.PIPELINED));
        return true;
    }

    private static Map<String, String> headersOf(String head) {
        Map<String, String> headers = new LinkedHashMap<>();
        head.lines()
                .skip(1)
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1].strip()));
        return headers;
    }

    private void readChunkLine(String line, List<Request> found) {
        Matcher size = CHUNK_SIZE.matcher(line);
        if (expected == Expected.TRAILER) {
            expected = line.isEmpty() ? Expected.HEAD : Expected.TRAILER;
        } else if (size.matches()) {
            missingBodyBytes = Long.parseLong(size.group(1), 16);
            if (missingBodyBytes == 0) {
                expected = Expected.TRAILER;
            } else if (unansweredRequests == 0) {
                // The client streams further messages after the response has begun.
                found.add(head.toRequest(Request.Role.PIPELINED));
            }
        } else if (!line.isEmpty()) {
            reportUnknown(found);
        }
    }

    private void reportUnknown(List<Request> found) {
        fromClient.takeAll();
        expected = Expected.HEAD;
        found.add(Request.UNKNOWN);
    }

    @Override
    boolean readResponse() {
        while (unansweredRequests > 0) {
            String bytes = fromServer.peek(StreamBuffer.MAX_WAITING_BYTES);
            Matcher status = (head.method().equals("CONNECT") ? TUNNEL_STATUS : INTERIM_STATUS).matcher(bytes);
            Matcher end = END_OF_HEAD.matcher(bytes);
            boolean isInterim = status.lookingAt();
            if (isInterim && end.find()) {
                String response = fromServer.take(end.end());
                awaitsPermissionForBody = false;
                if (status.group(1).equals("101") || status.group(1).startsWith("2")) {
                    return leaveHttp(response);
                }
            } else if ((isInterim || status.hitEnd()) && bytes.length() < StreamBuffer.MAX_WAITING_BYTES) {
                return false;
            } else {
                unansweredRequests = 0;
            }
        }

        if (awaitsPermissionForBody) {
            // The server has rejected the request, so the client may go on without sending the body.
            missingBodyBytes = 0;
            expected = Expected.HEAD;
        }
        return super.readResponse();
    }

    /** After an upgrade to HTTP/2, the response is still to come. */
    private boolean leaveHttp(String response) {
        if (UPGRADE_TO_HTTP2.matcher(response).find()) {
            switchTo(new Http2Protocol());
            return false;
        }

        switchTo(head.method().equals("CONNECT") ? tunnelReader.get() : new OpaqueProtocol());
        return true;
    }
}
