package scripts.crashtest.options;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.app.Observation;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.input.TemplateInput;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.cli.ShellWords;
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

    private static final Pattern NUMBER_ERROR = Pattern.compile("(?:Exception|Error).*\\b(Int|Long)(?:eger)?Deseriali");
    private static final Pattern URL_HOSTS = Pattern.compile("(?<=//|@)[^/?;@\\s]++(?!@)");

    private final Observation seen;
    private final List<TypedOptions.Typed> given;
    private final Secrets secrets;
    private final List<String> command;
    private final List<String> lines = new ArrayList<>();
    private final Set<String> names = new HashSet<>();

    /** Takes the summary of the application's log, and the options that the user has given. */
    public FoundOptions(
            Observation seen, List<String> log, List<TypedOptions.Typed> given, List<String> command, Secrets secrets) {
        this.seen = seen;
        this.given = given;
        this.secrets = secrets;
        this.command = new ArrayList<>(command);
        values("--dependency").forEach(dependency -> names.add(dependency.split("=", 2)[0]));

        addInput(log);
        addOutputs();
        seen.otherTopics().forEach(topic -> add("--create-topic", topic));
        servers().forEach(this::addDependency);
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

    private boolean isGiven(String... options) {
        return given.stream().anyMatch(typed -> List.of(options).contains(typed.name()));
    }

    private void add(String... arguments) {
        lines.add(toLine(arguments));
    }

    private void suggest(String reason, String... arguments) {
        lines.add("# " + reason);
        lines.add("# " + toLine(arguments));
    }

    private String toLine(String... arguments) {
        return ProgramSecrets.hideInArguments(secrets, List.of(arguments)).stream()
                .map(ShellWords::quoteForFile)
                .collect(Collectors.joining(" "));
    }

    private void addInput(List<String> log) {
        seen.input().ifPresent(topic -> add(InputSource.TOPIC, topic));
        if (seen.input().isEmpty()) {
            lines.add("# The application read no topic. If it should read one, look for the reason in its log.");
            for (int port : seen.ports()) {
                String reason = "Only if the port " + port + " takes its input, and isn't for administration, add:";
                suggest(reason, InputSource.URL, "http://127.0.0.1:" + port + "/PATH");
            }
        }
        given.forEach(typed -> add(
                Stream.concat(Stream.of(typed.name()), typed.value().stream()).toArray(String[]::new)));

        if (seen.input().isPresent() && !isGiven(InputSource.KEY) && !isComplete()) {
            addKey(NUMBER_ERROR.matcher(String.join("\n", log)));
        }
        if (!isGiven(InputSource.VALUE, InputSource.FILE) && mayHaveInput() && !isComplete()) {
            suggest(
                    "Each record has this value. If the application has logged a missing field, add it here:",
                    InputSource.VALUE,
                    TemplateInput.DEFAULT_VALUE);
        }

        for (String topic : seen.furtherInputs()) {
            String advice = "For a join, add this. Otherwise, test it in another run:";
            suggest("The application also reads " + topic + ". " + advice, InputSource.TOPIC, topic);
        }
    }

    private void addKey(Matcher error) {
        if (error.find() && !isGiven("--keys", InputSource.FILE)) {
            lines.add("# The logged error asks for a binary number. If it concerns the value, use --input-value.");
            add(InputSource.KEY, "{id." + error.group(1).toLowerCase(Locale.ROOT) + "}");
        } else {
            suggest("Each key is an ID, as text. For a binary key, use {id.int} or:", InputSource.KEY, "{id.long}");
        }
    }

    /** Includes the URLs in the command, because an application may connect only once it accepts a record. */
    private List<String> servers() {
        Set<Integer> knownPorts = new HashSet<>(seen.ports());
        Stream.concat(seen.servers().stream(), values("--dependency"))
                .forEach(text -> ServerAddress.findIn(text).forEach(server -> knownPorts.add(server.port())));
        Stream<String> unused = URL_HOSTS
                .matcher(String.join(" ", ProgramSecrets.hideInArguments(secrets, command)))
                .results()
                .flatMap(hosts -> ServerAddress.findIn(hosts.group()).stream())
                .filter(server -> !knownPorts.contains(server.port()))
                .map(ServerAddress::toString);
        return Stream.concat(seen.servers().stream(), unused).distinct().toList();
    }

    private void addOutputs() {
        seen.outputs().forEach(topic -> add("--output", topic));
        if (!seen.outputs().isEmpty() && !seen.hasIds()) {
            lines.add("# The output doesn't contain the records' IDs. For an aggregation, use final-values instead.");
            add("--compare", "records");
        }
        if (mayHaveInput() && seen.outputs().stream().allMatch(OutputRoles::suggestsDeadLetters)) {
            String rows = Stream.concat(values("--dependency").map(text -> text.split("=", 2)[1]), servers().stream())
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
        if (seen.servers().contains(address) && command.stream().anyMatch(inCommand.asPredicate())) {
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
