package scripts.crashtest.logs;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns an event of a JSON log into the lines that a plain log would have. */
final class JsonLogLine {
    private static final List<String> LEVELS = List.of("level", "log.level", "levelname", "severity");
    private static final List<String> MESSAGES = List.of("message", "msg", "event");
    private static final List<String> REASONS = List.of("error", "err", "error.message", "err.message", "err.msg");
    private static final List<String> TRACES = List.of(
            "stack_trace",
            "stackTrace",
            "stacktrace",
            "stack",
            "exception",
            "exc_info",
            "error.stack_trace",
            "err.stack");

    /** Pino and Bunyan use numbers for their levels. */
    private static final Pattern ERROR = Pattern.compile("(?i)(err|fatal|severe|crit|panic).*|[56]0");

    private static final Pattern WARNING = Pattern.compile("(?i)warn.*|40");

    private JsonLogLine() {}

    /** Returns any other line as it is, but without its colors. */
    static Stream<String> toPlainLines(String line) {
        if (!line.startsWith("{") || !line.stripTrailing().endsWith("}")) {
            return Stream.of(Colors.remove(line));
        }
        try {
            return toPlainLines(JSON.std.mapFrom(line));
        } catch (IOException notJson) {
            return Stream.of(line);
        }
    }

    private static Stream<String> toPlainLines(Map<String, Object> event) {
        String level = find(event, LEVELS).orElse("");
        boolean isError = ERROR.matcher(level).matches();
        if (!isError && !WARNING.matcher(level).matches()) {
            return Stream.of("INFO");
        }

        String heading = (isError ? "ERROR " : "WARN ")
                + find(event, MESSAGES).orElse("")
                + find(event, REASONS).map(reason -> ": " + reason).orElse("");
        return Stream.concat(heading.lines(), find(event, TRACES).orElse("").lines());
    }

    private static Optional<String> find(Map<?, ?> event, List<String> names) {
        return names.stream()
                .map(name -> valueAt(event, name))
                .filter(value -> value instanceof String || value instanceof Number)
                .map(String::valueOf)
                .findFirst();
    }

    /** A dot is either a part of the name, or leads into an object. Returns null if the field is missing. */
    private static Object valueAt(Map<?, ?> event, String name) {
        String[] path = name.split("\\.", 2);
        return path.length == 2 && event.get(path[0]) instanceof Map<?, ?> inner ? inner.get(path[1]) : event.get(name);
    }
}
