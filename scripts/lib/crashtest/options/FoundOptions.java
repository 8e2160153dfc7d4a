package scripts.lib.crashtest.options;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.util.Secrets;
import scripts.lib.crashtest.app.Observation;
import scripts.lib.crashtest.calls.ServerAddress;
import scripts.lib.crashtest.history.OutputRoles;
import scripts.lib.crashtest.input.TemplateInput;
import scripts.lib.experiments.scenario.TypedOptions;

/** Writes the options that fit an observed application, as the text of an @FILE. */
public final class FoundOptions {
    /** @param rows is an output command that the user can adapt, or empty */
    private record ServerKind(String name, String rows) {}

    private static final ServerKind UNKNOWN_SERVER = new ServerKind("server", "");
    private static final Map<Integer, ServerKind> KINDS_BY_PORT = Map.of(
            5432, new ServerKind("db", "psql -h %s -p %s -At -c \"SELECT id FROM TABLE\""),
            3306, new ServerKind("db", "mysql -h %s -P %s -N -e \"SELECT id FROM TABLE\""),
            6379, new ServerKind("redis", "redis-cli -h %s -p %s --scan"),
            27017, new ServerKind("db", ""));

    private final Observation seen;
    private final List<TypedOptions.Typed> given;
    private final Secrets secrets;
    private final List<String> command;
    private final List<String> lines = new ArrayList<>();
    private final Set<String> names = new HashSet<>();

    /** @param given the options that the user has passed */
    public FoundOptions(Observation seen, List<TypedOptions.Typed> given, List<String> command, Secrets secrets) {
        this.seen = seen;
        this.given = given;
        this.secrets = secrets;
        this.command = new ArrayList<>(command);
        values("--dependency").forEach(dependency -> names.add(dependency.split("=", 2)[0]));

        addInput();
        addOutputs();
        seen.otherTopics().forEach(topic -> add("--create-topic", topic));
        seen.servers().forEach(this::addDependency);
        add(Stream.concat(Stream.of("--"), this.command.stream()).toArray(String[]::new));
        if (lines.stream().anyMatch(line -> line.contains(Secrets.MASK))) {
            lines.add(0, "# Put your secrets back in place of " + Secrets.MASK + ".");
        }
    }

    /** Returns true if the options are enough for a test. */
    public boolean isComplete() {
        return seen.input().isPresent()
                && !seen.outputs().stream().allMatch(OutputRoles::suggestsDeadLetters)
                && seen.problem().isEmpty();
    }

    public List<String> lines() {
        return lines;
    }

    private boolean mayHaveInput() {
        return seen.input().isPresent() || !seen.ports().isEmpty();
    }

    private Stream<String> values(String option) {
        return given.stream().filter(typed -> typed.name().equals(option)).flatMap(typed -> typed.value().stream());
    }

    private void add(String... arguments) {
        lines.add(toLine(arguments));
    }

    private void suggest(String reason, String... arguments) {
        lines.add("# " + reason);
        lines.add("# " + toLine(arguments));
    }

    private String toLine(String... arguments) {
        return secrets.hide(List.of(arguments)).stream()
                .map(ArgumentFiles::quote)
                .collect(Collectors.joining(" "));
    }

    private void addInput() {
        seen.input().ifPresent(topic -> add(InputSource.TOPIC, topic));
        if (seen.input().isEmpty()) {
            seen.ports()
                    .forEach(port -> suggest(
                            "The application listens on the port " + port
                                    + ". If requests drive it, fill in their path:",
                            InputSource.URL,
                            "http://127.0.0.1:" + port + "/PATH"));
        }
        given.forEach(typed -> add(
                Stream.concat(Stream.of(typed.name()), typed.value().stream()).toArray(String[]::new)));

        seen.furtherInputs()
                .forEach(topic -> suggest(
                        "The application also reads " + topic
                                + ". For a join, add this. Otherwise, test it in another run:",
                        InputSource.TOPIC,
                        topic));

        boolean hasOwnValue = Stream.concat(values(InputSource.VALUE), values(InputSource.FILE))
                .findAny()
                .isPresent();
        if (seen.input().isPresent() && values(InputSource.KEY).findAny().isEmpty() && !isComplete()) {
            suggest(
                    "The key of each record is its ID, as text. For a LongDeserializer, use this:",
                    InputSource.KEY,
                    "{id.long}");
        }
        if (!hasOwnValue && mayHaveInput() && !isComplete()) {
            suggest(
                    "Each record has this value. If the application has logged a missing field, add it here:",
                    InputSource.VALUE,
                    TemplateInput.DEFAULT_VALUE);
        }
    }

    private void addOutputs() {
        seen.outputs().forEach(topic -> add("--output", topic));
        if (!seen.outputs().isEmpty() && !seen.hasIds()) {
            lines.add("# The output doesn't contain the records' IDs. For an aggregation, use final-values instead.");
            add("--compare", "records");
        }
        if (mayHaveInput() && seen.outputs().stream().allMatch(OutputRoles::suggestsDeadLetters)) {
            String rows = Stream.concat(
                            values("--dependency").map(text -> text.split("=", 2)[1]), seen.servers().stream())
                    .map(address -> ServerAddress.parse(address, "--dependency"))
                    .map(server -> String.format(Locale.ROOT, kindOf(server).rows, server.host(), server.port()))
                    .filter(text -> !text.isEmpty())
                    .findFirst()
                    .orElse("psql -At -c \"SELECT id FROM TABLE\"");
            suggest(
                    "These records caused no result in Kafka. If accepted ones go to a topic, name that:",
                    "--output",
                    "TOPIC");
            suggest(
                    "If they go to a database or a file, print the stored IDs, one per line:",
                    "--output-command",
                    rows);
        }
    }

    private static ServerKind kindOf(ServerAddress server) {
        return KINDS_BY_PORT.getOrDefault(server.port(), UNKNOWN_SERVER);
    }

    /** The proxy can stand in for a server only if the command gives the application its address. */
    private void addDependency(String address) {
        ServerAddress server = ServerAddress.parse(address, "--dependency");
        String name = kindOf(server).name;
        for (int number = 2; !names.add(name); number++) {
            name = kindOf(server).name + number;
        }

        String placeholder = "{" + name + "}";
        String hosts = server.host().matches("127\\.0\\.0\\.1|[0:]+1")
                ? "localhost|127\\.0\\.0\\.1"
                : Pattern.quote(server.host());
        Pattern inCommand = Pattern.compile("(?<![\\w.])(" + hosts + "):" + server.port() + "(?!\\d)");
        if (command.stream().anyMatch(inCommand.asPredicate())) {
            command.replaceAll(word -> inCommand.matcher(word).replaceAll(placeholder));
            add("--dependency", name + "=" + address);
        } else {
            suggest(
                    "To test the failures of " + address + ", give the application " + placeholder
                            + " as that HOST:PORT, as in '-- URL=" + placeholder + " COMMAND', and add:",
                    "--dependency",
                    name + "=" + address);
        }
    }
}
