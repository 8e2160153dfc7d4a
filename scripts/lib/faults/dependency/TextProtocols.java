package scripts.lib.faults.dependency;

import java.util.List;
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
    private static final Set<String> REDIS_HOUSEKEEPING =
            Set.of("AUTH", "HELLO", "CLIENT", "SELECT", "PING", "INFO", "QUIT", "COMMAND");

    private static final Pattern REQUEST_LINE =
            Pattern.compile("([A-Z]{3,10}) (?:https?://[^/ ]*)?([^ ?;]*)\\S* HTTP/1\\.");

    /** Any other segment of a path is probably an ID or a token. */
    private static final Pattern PLAIN_SEGMENT = Pattern.compile("_?[a-z]{1,15}([_-][a-z]{1,15})?|v\\d{1,2}");

    private static final int MAX_SEGMENTS = 3;

    private TextProtocols() {}

    static boolean isRedis(String bytes) {
        return REDIS_COMMAND.matcher(bytes).lookingAt();
    }

    static Optional<String> labelRedis(String bytes) {
        Matcher command = REDIS_COMMAND.matcher(bytes);
        return Optional.of(command)
                .filter(Matcher::lookingAt)
                .map(match -> match.group(1).toUpperCase(Locale.ROOT))
                .filter(name -> !REDIS_HOUSEKEEPING.contains(name));
    }

    /** The result is empty for the rest of a request, such as its body. */
    static Optional<String> labelHttp(String bytes) {
        Matcher line = REQUEST_LINE.matcher(bytes);
        if (!line.lookingAt()) {
            return Optional.empty();
        }

        List<String> segments = Stream.of(line.group(2).split("/"))
                .filter(segment -> !segment.isEmpty())
                .toList();
        List<String> shown = segments.stream()
                .limit(MAX_SEGMENTS)
                .takeWhile(PLAIN_SEGMENT.asMatchPredicate())
                .toList();
        Stream<String> rest = shown.size() < segments.size() ? Stream.of("...") : Stream.empty();
        return Optional.of(
                line.group(1) + " /" + Stream.concat(shown.stream(), rest).collect(Collectors.joining("/")));
    }
}
