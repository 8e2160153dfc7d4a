package bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the table of docs/findings/frameworks.md from the data file. */
final class RelayTable {
    private static final Path PAGE = Path.of("docs/findings/frameworks.md");
    private static final String FIRST_HEADING = "| Framework |";

    /** Each column covers the faults whose titles start in one of these ways, and names the last of them. */
    private enum Column {
        CRASH("Crash", "Crash|Stop|Pause|Backlog", "Backlog"),
        REJECTED_WRITE("Rejected write", "Rejected write", "Rejected write"),
        BROKER_FAILURE("Broker failure", "Death|Isolation|Lost commit", "Death of the group coordinator"),
        BAD_RECORD("Bad record", "Malformed|Tombstone|Empty|Record without|Large|Same event", "Same event"),
        NEW_PARTITIONS("New partitions", "New partitions", "New partitions");

        final String heading;
        private final String titles;
        private final String lastTitle;

        Column(String heading, String titles, String lastTitle) {
            this.heading = heading;
            this.titles = titles;
            this.lastTitle = lastTitle;
        }

        /** A run that ended early proves a loss, but it doesn't prove that the relay is safe. */
        Outcome outcomeOf(RelayResult run) {
            boolean isComplete = run.faults().stream().anyMatch(fault -> hasTitle(fault, lastTitle));
            return Stream.concat(
                            run.faults().stream()
                                    .filter(fault -> hasTitle(fault, titles))
                                    .map(Outcome::of),
                            Stream.of(isComplete ? Outcome.SKIPPED : Outcome.UNKNOWN))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }

        private static boolean hasTitle(Map<?, ?> fault, String starts) {
            return String.valueOf(fault.get("fault")).matches("(" + starts + ").*");
        }
    }

    /** A later constant is worse, and the worst one describes a column. */
    private enum Outcome {
        SKIPPED("Not applicable"),
        SAFE("Safe"),
        UNKNOWN("Unknown"),
        RESTART("Needs a restart"),
        STOPS("Stops"),
        STALLS("**Stalls**"),
        LOSES("**Loses**");

        final String text;

        Outcome(String text) {
            this.text = text;
        }

        static Outcome of(Map<?, ?> fault) {
            String note = String.valueOf(fault.get("note"));
            if (fault.get("lost") instanceof Number lost && lost.longValue() > 0) {
                return LOSES;
            }
            if (note.contains("stopped the application")) {
                return STOPS;
            }
            return switch (String.valueOf(fault.get("result"))) {
                case "fail" -> STALLS;
                case "pass" -> note.contains("needed a restart") ? RESTART : SAFE;
                case "skipped" -> SKIPPED;
                default -> UNKNOWN;
            };
        }
    }

    private RelayTable() {}

    static void update(List<Relay> relays, List<RelayResult> results) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(FIRST_HEADING
                + Stream.of(Column.values())
                        .map(column -> " " + column.heading + " |")
                        .collect(Collectors.joining())
                + " Safe settings | Runs |");
        lines.add("|---".repeat(Column.values().length + 2) + "|--:|");
        relays.stream()
                .filter(relay ->
                        !RelayResult.of(results, relay, Relay.Variant.DEFAULTS).isEmpty())
                .sorted(Comparator.comparing((Relay relay) -> relay.text("language"))
                        .thenComparing(relay -> relay.text("title").toLowerCase(Locale.ROOT)))
                .forEach(relay -> lines.add(row(relay, results)));

        // The page's table of examples has the same first heading, so the second one must match too.
        String start = FIRST_HEADING + " " + Column.CRASH.heading + " |";
        String table = "(?m)^" + start.replace("|", "\\|") + ".*\n(\\|.*\n)*";
        Files.writeString(
                PAGE,
                Files.readString(PAGE).replaceFirst(table, Matcher.quoteReplacement(String.join("\n", lines) + "\n")));
    }

    private static String row(Relay relay, List<RelayResult> results) {
        List<RelayResult> defaults = RelayResult.of(results, relay, Relay.Variant.DEFAULTS);
        List<RelayResult> safe = RelayResult.of(results, relay, Relay.Variant.SAFE);
        List<String> cells = new ArrayList<>();
        cells.add("[" + relay.text("title") + "](../../" + relay.text("source") + ") (" + relay.text("version") + ", "
                + relay.text("language") + ")");
        Stream.of(Column.values()).forEach(column -> cells.add(describe(column, defaults)));
        cells.add(describeSettings(relay, defaults, safe));

        boolean isConfirmed = Stream.concat(defaults.stream(), safe.stream()).allMatch(RelayResult::isConfirmed);
        cells.add(defaults.size()
                + (relay.has(Relay.Variant.SAFE) ? " + " + safe.size() : "")
                + (isConfirmed ? "" : ", unconfirmed"));
        return "| " + String.join(" | ", cells) + " |";
    }

    private static String describe(Column column, List<RelayResult> runs) {
        List<Outcome> outcomes = runs.stream()
                .map(column::outcomeOf)
                .distinct()
                .sorted(Comparator.reverseOrder())
                .toList();
        return outcomes.get(0).text + (outcomes.size() > 1 ? " (varies)" : "");
    }

    private static String describeSettings(Relay relay, List<RelayResult> defaults, List<RelayResult> safe) {
        if (!relay.has(Relay.Variant.SAFE)) {
            return defaults.stream().anyMatch(run -> run.verdict().equals("fail"))
                    ? "None found"
                    : relay.optional("safeSettings").orElse("The defaults");
        }

        String settings = relay.text("safeSettings");
        if (safe.stream().anyMatch(run -> run.verdict().equals("fail"))) {
            return "None found";
        }
        return safe.isEmpty() ? "Not verified: " + settings : settings;
    }
}
