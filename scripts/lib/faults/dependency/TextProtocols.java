package scripts.lib.faults.dependency;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Labels the requests of Redis and HTTP/1.1. Keys, IDs and query strings are left out, because they may be secret. */
final class TextProtocols {
    private static final Pattern REDIS_COMMAND = Pattern.compile("\\*\\d+\\r\\n\\$\\d+\\r\\n([A-Za-z_.]{1,30})\\r\\n");
    private static final Pattern REDIS_KEY_PREFIX = Pattern.compile(REDIS_COMMAND + "\\$\\d+\\r\\n([A-Za-z_-]{1,30}):");
    private static final Set<String> REDIS_HOUSEKEEPING =
            Set.of("AUTH", "HELLO", "CLIENT", "SELECT", "PING", "INFO", "QUIT", "COMMAND");

    private static final Pattern REQUEST_LINE =
            Pattern.compile("([A-Z]{3,10}) (?:https?://[^/ ]*)?([^ ?;]*)\\S* HTTP/1\\.");

    /** Any other segment of a path is probably an ID or a token. */
    private static final Pattern PLAIN_SEGMENT = Pattern.compile("_?[a-z]{1,15}([_A-Z-][a-z]{2,15}){0,2}|v\\d{1,2}");

    private static final int MAX_SEGMENTS = 6;

    private TextProtocols() {}

    static boolean isRedis(String bytes) {
        return REDIS_COMMAND.matcher(bytes).lookingAt();
    }

    /** A pipeline gets the label of its first command that does more than set up the connection. */
    static Optional<String> labelRedis(String bytes) {
        return REDIS_COMMAND
                .matcher(isRedis(bytes) ? bytes : "")
                .results()
                .map(match -> match.group(1).toUpperCase(Locale.ROOT))
                .filter(name -> !REDIS_HOUSEKEEPING.contains(name))
                .findFirst();
    }

    /** Returns "order" for a command on the key "order:17", and an empty string for any other request. */
    static String redisKeyPrefix(String bytes) {
        Matcher command = REDIS_KEY_PREFIX.matcher(bytes);
        return command.lookingAt() ? command.group(2) : "";
    }

    /** The result is empty for the rest of a request, such as its body. */
    static Optional<String> labelHttp(String bytes) {
        Matcher line = REQUEST_LINE.matcher(bytes);
        if (!line.lookingAt()) {
            return Optional.empty();
        }

        String path = Stream.of(line.group(2).split("/"))
                .filter(segment -> !segment.isEmpty())
                .limit(MAX_SEGMENTS)
                .map(segment -> PLAIN_SEGMENT.matcher(segment).matches() ? segment : "*")
                .collect(Collectors.joining("/"));
        return Optional.of(line.group(1) + " /" + path);
    }
}
