package scripts.crashtest.calls;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The start of a request in any version of HTTP.
 *
 * @param headers have lowercase names
 */
record HttpHead(String method, String target, Map<String, String> headers) {
    static final Pattern METHOD = Pattern.compile("[A-Z][A-Z_-]{0,29}");

    /** Any other segment of a path is probably an ID or a token. */
    private static final Pattern PLAIN_SEGMENT = Pattern.compile("_?[a-z]{1,15}([_A-Z-][a-z]{2,15}){0,2}|v\\d{1,2}");

    private static final Pattern GRPC_METHOD = Pattern.compile("/[\\w.]{1,80}/\\w{1,60}");
    private static final Pattern HOST_AND_QUERY = Pattern.compile("(?s)^[^/?]*://[^/?]*|[?;#].*");
    private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");
    private static final int MAX_SEGMENTS = 6;

    String header(String name) {
        return headers.getOrDefault(name, "");
    }

    boolean isGrpc() {
        return header("content-type").startsWith("application/grpc");
    }

    /** Returns 0 if the length is unknown. */
    long bodyBytes() {
        String length = header("content-length");
        return LENGTH.matcher(length).matches() ? Long.parseLong(length) : 0;
    }

    Request toRequest(Request.Role role) {
        String text = target + " " + String.join(" ", headers.values());
        return new Request(role, label(), Words.in(text), text, bodyBytes());
    }

    /** IDs and query strings are left out, because they may be secret. */
    private String label() {
        if (!METHOD.matcher(method).matches()) {
            return Request.UNKNOWN.label();
        }
        if (isGrpc() && GRPC_METHOD.matcher(target).matches()) {
            return method + " " + target;
        }

        return Stream.of(HOST_AND_QUERY.matcher(target).replaceAll("").split("/"))
                .filter(segment -> !segment.isEmpty())
                .limit(MAX_SEGMENTS)
                .map(segment -> PLAIN_SEGMENT.matcher(segment).matches() ? segment : "*")
                .collect(Collectors.joining("/", method + " /", ""));
    }
}
