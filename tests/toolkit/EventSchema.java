package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.util.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import support.Repository;

/** The tables of docs/events.md and docs/event-results.md. Integration tests validate emitted events with them. */
public final class EventSchema {
    private record Spec(String name, List<String> types, boolean optional, List<String> values) {}

    private static Map<String, List<Spec>> types;

    private static final String TYPE = "(?:string|number|integer|boolean|list|object)";
    private static final Pattern FIELD =
            Pattern.compile("`(\\w+)` (" + TYPE + "(?: or " + TYPE + ")*)(\\?)?(?: \\(([^)]*)\\))?");

    static synchronized Map<String, List<Spec>> types() throws IOException {
        if (types != null) {
            return types;
        }
        Map<String, List<Spec>> read = new TreeMap<>();
        String tables = Files.readString(Repository.ROOT.resolve("docs/events.md"))
                + Files.readString(Repository.ROOT.resolve("docs/event-results.md"));
        for (String row : tables.lines().toList()) {
            String[] cell = row.split("\\s*\\|\\s*");
            if (cell.length != 4 || !cell[1].matches("`[a-z-]+`") || cell[2].equals("string")) {
                continue; // ts, source, type: see problems()
            }
            Matcher like = Pattern.compile("as `([a-z-]+)`, and (.*)").matcher(cell[2]);
            List<Spec> fields = new ArrayList<>(like.matches() ? read.get(like.group(1)) : List.of());
            for (String text : (like.matches() ? like.group(2) : cell[2]).split(", (?![^(]*\\))")) {
                Matcher m = FIELD.matcher(text);
                assertTrue(
                        m.matches(),
                        () -> "'" + text + "' of " + cell[1]
                                + " is not `name` type, with ? if optional, and (`value`, ...)");
                List<String> values = Pattern.compile("`([^`]+)`")
                        .matcher(Objects.requireNonNullElse(m.group(4), ""))
                        .results()
                        .map(r -> r.group(1))
                        .toList();
                fields.add(new Spec(m.group(1), List.of(m.group(2).split(" or ")), m.group(3) != null, values));
            }
            read.put(cell[1].replace("`", ""), fields);
        }
        return types = read;
    }

    /** Fails with every problem of an event, read from JSON or received by a script's listener. */
    public static void validate(Map<String, Object> event) throws Exception {
        Map<String, Object> json = JSON.std.mapFrom(JSON.std.asString(event));
        List<String> problems = problems(json);
        if (!problems.isEmpty()) {
            fail(problems + " in " + json);
        }
    }

    static List<String> problems(Map<String, Object> event) throws Exception {
        List<String> problems = new ArrayList<>();
        if (!(event.get("ts") instanceof String ts)
                || !ts.matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z")) {
            problems.add("ts is not UTC with microseconds");
        }
        if (ContractTest.aliases().stream().noneMatch(a -> a.name().equals(event.get("source")))) {
            problems.add("source is no alias");
        }
        if (!(event.get("type") instanceof String type) || !types().containsKey(type)) {
            problems.add("type is none of " + types().keySet());
            return problems;
        }
        for (Spec f : types().get(type)) {
            Object value = event.get(f.name);
            if (value == null ? !f.optional : f.types.stream().noneMatch(t -> is(t, value))) {
                problems.add(f.name + " is not " + String.join(" or ", f.types));
            } else if (value != null && !f.values.isEmpty() && !f.values.contains(value)) {
                problems.add(f.name + " is none of " + f.values);
            }
        }
        return problems;
    }

    private static boolean is(String type, Object value) {
        return switch (type) {
            case "string" -> value instanceof String;
            case "number" -> value instanceof Number;
            case "integer" ->
                value instanceof Integer || value instanceof Long || value instanceof java.math.BigInteger;
            case "boolean" -> value instanceof Boolean;
            case "list" -> value instanceof List;
            default -> value instanceof Map;
        };
    }
}
