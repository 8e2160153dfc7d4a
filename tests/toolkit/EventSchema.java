package toolkit;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import support.Repository;

/**
 * Validates events against docs/reference/events.md. The page declares a type either in a table row, or in a section
 * that is named after the type and has a paragraph which starts with "Fields:".
 */
public final class EventSchema {
    static final Path PAGE = Repository.ROOT.resolve("docs/reference/events.md");

    /** One documented field. If {@code values} is empty, any value of the right type is allowed. */
    private record Field(String name, List<String> types, boolean optional, List<String> values) {
        Field withPrefix(String prefix) {
            String prefixedName = prefix + Character.toUpperCase(name.charAt(0)) + name.substring(1);
            return new Field(prefixedName, types, optional, values);
        }

        Field asOptional() {
            return new Field(name, types, true, values);
        }
    }

    private static final String TYPE = "(?:string|number|integer|boolean|list|object)";
    private static final Pattern FIELD =
            Pattern.compile("`(\\w+)` (" + TYPE + "(?: or " + TYPE + ")*)(\\?)?(?: \\(([^)]*)\\))?");
    private static final Pattern GROUP_NAME = Pattern.compile("\\*[a-z]+\\*");
    private static final Pattern GROUP_REFERENCE =
            Pattern.compile("(?:`(?<prefix>\\w+)` )?(?<group>" + GROUP_NAME + ")(?<optional>\\?)?");
    private static final Pattern EXTENDS_OTHER_TYPE = Pattern.compile("as `([a-z-]+)`, and (.*)");
    private static final Pattern QUOTED_VALUE = Pattern.compile("`([^`]+)`");
    private static final Pattern TYPE_HEADING = Pattern.compile("### `([a-z-]+)`");
    private static final String FIELDS_LABEL = "Fields: ";
    private static final String COMMA_OUTSIDE_PARENTHESES = ", (?![^(]*\\))";
    private static final Pattern TIMESTAMP = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z");

    /** Splitting a row with three columns gives an empty cell first. */
    private static final int CELLS_PER_ROW = 4;

    private static Map<String, List<Field>> fieldsByType;

    /** Returns the documented fields of each event type. */
    static synchronized Map<String, List<Field>> types() throws IOException {
        if (fieldsByType == null) {
            fieldsByType = parsePage(Files.readString(PAGE));
        }
        return fieldsByType;
    }

    private static Map<String, List<Field>> parsePage(String markdown) {
        Map<String, List<Field>> types = new TreeMap<>();
        Map<String, List<Field>> groups = new TreeMap<>();
        String heading = "";
        for (String paragraph : markdown.strip().split("(\\r?\\n){2,}")) {
            if (paragraph.startsWith("#")) {
                heading = paragraph;
            } else if (paragraph.startsWith(FIELDS_LABEL)) {
                Matcher type = TYPE_HEADING.matcher(heading);
                assertTrue(type.matches(), heading + " lists fields, so it must name an event type");

                String declarations = paragraph.substring(FIELDS_LABEL.length()).replaceAll("\\R", " ");
                types.put(type.group(1), parseFields(heading, declarations, types, groups));
            } else {
                parseTable(paragraph, types, groups);
            }
        }
        return types;
    }

    private static void parseTable(String table, Map<String, List<Field>> types, Map<String, List<Field>> groups) {
        for (String row : table.lines().toList()) {
            String[] cells = row.split("\\s*\\|\\s*");
            // The rows whose second column is just "string" describe ts, source and type, which problems() checks.
            if (cells.length != CELLS_PER_ROW || cells[2].equals("string")) {
                continue;
            }

            String name = cells[1];
            if (GROUP_NAME.matcher(name).matches()) {
                groups.put(name, parseFields(name, cells[2], types, groups));
            } else if (name.matches("`[a-z-]+`")) {
                types.put(name.replace("`", ""), parseFields(name, cells[2], types, groups));
            }
        }
    }

    /** A declaration may refer only to the types and groups that the page defines above it. */
    private static List<Field> parseFields(
            String rowName, String declarations, Map<String, List<Field>> types, Map<String, List<Field>> groups) {
        List<Field> fields = new ArrayList<>();
        Matcher extension = EXTENDS_OTHER_TYPE.matcher(declarations);
        if (extension.matches()) {
            fields.addAll(types.get(extension.group(1)));
            declarations = extension.group(2);
        }

        for (String declaration : declarations.split(COMMA_OUTSIDE_PARENTHESES)) {
            Matcher reference = GROUP_REFERENCE.matcher(declaration);
            if (reference.matches()) {
                fields.addAll(expandGroup(rowName, reference, groups));
            } else {
                fields.add(parseField(rowName, declaration));
            }
        }
        return fields;
    }

    private static List<Field> expandGroup(String rowName, Matcher reference, Map<String, List<Field>> groups) {
        String group = reference.group("group");
        assertTrue(groups.containsKey(group), () -> group + " in " + rowName + " must be one of " + groups.keySet());

        String prefix = reference.group("prefix");
        boolean isOptional = reference.group("optional") != null;
        return groups.get(group).stream()
                .map(field -> prefix == null ? field : field.withPrefix(prefix))
                .map(field -> isOptional ? field.asOptional() : field)
                .toList();
    }

    private static Field parseField(String rowName, String declaration) {
        Matcher field = FIELD.matcher(declaration);
        assertTrue(
                field.matches(),
                () -> "'" + declaration + "' in " + rowName + " must have the form `name` type[?] [(`value`, ...)]");

        List<String> values = QUOTED_VALUE
                .matcher(Objects.requireNonNullElse(field.group(4), ""))
                .results()
                .map(value -> value.group(1))
                .toList();
        return new Field(field.group(1), List.of(field.group(2).split(" or ")), field.group(3) != null, values);
    }

    /** Fails if the event differs from the documentation. The event may come from JSON or from a script's listener. */
    public static void validate(Map<String, Object> event) throws Exception {
        Map<String, Object> json = JSON.std.mapFrom(JSON.std.asString(event));
        List<String> problems = problems(json);
        if (!problems.isEmpty()) {
            fail(problems + " in " + json);
        }
    }

    static List<String> problems(Map<String, Object> event) throws Exception {
        List<String> problems = new ArrayList<>();
        if (!(event.get("ts") instanceof String ts) || !TIMESTAMP.matcher(ts).matches()) {
            problems.add("ts is not UTC with microseconds");
        }
        if (ContractTest.aliases().stream().noneMatch(alias -> alias.name().equals(event.get("source")))) {
            problems.add("source is not a command");
        }
        if (!(event.get("type") instanceof String type) || !types().containsKey(type)) {
            problems.add("type is not one of " + types().keySet());
            return problems;
        }

        for (Field field : types().get(type)) {
            Object value = event.get(field.name);
            if (value == null ? !field.optional : field.types.stream().noneMatch(allowed -> hasType(allowed, value))) {
                problems.add(field.name + " is not " + String.join(" or ", field.types));
            } else if (value != null && !field.values.isEmpty() && !field.values.contains(value)) {
                problems.add(field.name + " is not one of " + field.values);
            }
        }
        return problems;
    }

    private static boolean hasType(String type, Object value) {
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
