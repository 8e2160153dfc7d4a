package scripts.lib.experiments.crash;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.checks.history.Compare;
import scripts.lib.checks.output.InputFile;
import scripts.lib.checks.output.InputRecords;
import scripts.lib.checks.output.TemplateInput;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.BrokerProperties;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.RegexConverter;
import scripts.lib.core.os.LocalPorts;
import scripts.lib.core.util.Guarantee;
import scripts.lib.experiments.app.AppCommand;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.DeclaredDependency;
import scripts.lib.experiments.app.InputPacing;
import scripts.lib.experiments.app.ServerAddress;
import scripts.lib.experiments.scenario.TypedOptions;

/** The options of crash-test that describe the application, its records and the experiment. */
public final class CrashTestOptions {
    private static final int MAX_RATE = 100_000;
    private static final int MAX_KEYS = 10_000;

    /** Fewer partitions than in the lab mean fewer tasks and state stores on a small machine. */
    private static final String DEFAULT_PARTITIONS = "4";

    /** These options select the faults or the result files of one particular run. */
    private static final Set<String> NOT_REPEATED =
            Set.of("--scenario", "--explore", "--schedules", "--seed", "--out", "--events", "--junit", "--json");

    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..*",
            description =
                    "The application's command, after '--'. It must connect to $$KAFKA_BOOTSTRAP or to {bootstrap}."
                        + " The other placeholders are {input}, {output}, {instance} and {state}, which is a directory"
                        + " that survives the instance's restarts.")
    List<String> command = new ArrayList<>();

    @HelpLayout.Group("Input options")
    @Option(
            names = "--input",
            paramLabel = "TOPIC",
            required = true,
            description = "The topic that the application reads.")
    String input;

    @Option(
            names = "--input-value",
            paramLabel = "TEMPLATE",
            description =
                    "Feed this value, in which {id} is replaced with the record's ID (default: {\"id\":\"{id}\"}). The"
                            + " ID is a number, and is also the key.")
    String inputValue;

    @Option(
            names = "--input-file",
            paramLabel = "FILE",
            description =
                    "Feed the records in this file, which has KEY:VALUE lines or JSON Lines. If they contain {id},"
                            + " they are repeated with new IDs.")
    Path inputFile;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Spread the input over this many keys, find the ID in the output's value, and check the order"
                    + " of the output within each key.")
    Integer keys;

    @Option(names = "--rate", paramLabel = "N", description = "Feed this many records per second (default: 200).")
    double rate = InputPacing.DEFAULT_RATE;

    @HelpLayout.Group("Options for checking the output")
    @Option(
            names = "--output",
            paramLabel = "TOPIC",
            description = "A topic that the application writes. Repeat the option for a dead-letter topic or a router.")
    List<String> outputs = new ArrayList<>();

    @Option(
            names = "--output-command",
            paramLabel = "COMMAND",
            description = "For a database or another sink, a shell command that prints the stored IDs, one per line.")
    String outputCommand;

    @Option(
            names = "--id-in-value",
            paramLabel = "REGEX",
            converter = RegexConverter.class,
            description = "Find the input's ID in the output's value instead of its key. The first capturing group must"
                    + " match the ID, as in '\"id\":\"(\\d+)\"'.")
    Pattern idInValue;

    @Option(
            names = "--id-in-header",
            paramLabel = "NAME",
            description = "Find the input's ID in this header of the output.")
    String idInHeader;

    @Option(
            names = "--compare",
            paramLabel = "ids|records|final-values",
            description =
                    "Compare the output's IDs with the input's (the default), or compare with a run without faults:"
                            + " all records for filters and fan-out, or each key's final value for aggregations. If you"
                            + " pass 'ids', a loss without a fault fails the run too.")
    Compare compare;

    @Option(
            names = "--ignore-field",
            paramLabel = "NAME",
            description =
                    "Leave this JSON field, such as a timestamp, out of the comparison with a run without faults. You"
                            + " can repeat this option.")
    List<String> ignoredFields = new ArrayList<>();

    @Option(
            names = "--guarantee",
            paramLabel = "at-least-once|exactly-once",
            description = "The guarantee that the application claims (default: at-least-once). Duplicates are always"
                    + " counted, but only exactly-once fails on them.")
    Guarantee guarantee = Guarantee.AT_LEAST_ONCE;

    @HelpLayout.Group("Application options")
    @Option(
            names = "--dependency",
            paramLabel = "NAME=HOST:PORT",
            description = "Put a proxy in front of this server, such as a database, and test its failures. In the"
                    + " application's command, {NAME}, {NAME.host} and {NAME.port} give the proxy's address. You can"
                    + " repeat this option.")
    List<String> dependencies = new ArrayList<>();

    @Option(
            names = "--instances",
            paramLabel = "N",
            description =
                    "Run this many instances (default: 1). With two or more, the default scenario also rebalances.")
    int instances = 1;

    @Option(
            names = "--listen",
            paramLabel = "PORT",
            description = "Accept the application's connections on this port of 127.0.0.1, if it has a fixed address.")
    int listenPort;

    @Option(
            names = "--allow-address",
            paramLabel = "HOST:PORT",
            description = "Let the application connect to this address, although it looks like another Kafka cluster."
                    + " Otherwise, the application is killed. You can repeat this option.")
    List<String> allowedAddresses = new ArrayList<>();

    @Option(
            names = "--startup-timeout",
            paramLabel = "DURATION",
            description = "How long the application may take to start reading its input (default: 60s).")
    Duration startupTimeout = Duration.ofSeconds(60);

    @HelpLayout.Group("Experiment options")
    @Option(
            names = "--scenario",
            paramLabel = "FILE|NAME",
            description = "Inject the faults in this file, or in a built-in scenario: dependencies, crash-points,"
                    + " bad-records, all, or none, which only checks that the options fit the application.")
    String scenario;

    @Option(
            names = "--max-stall",
            paramLabel = "DURATION",
            description = "Fail if the application makes no progress for this long after a fault has ended. An instance"
                    + " that stops working without exiting is then no longer restarted.")
    Duration maxStall;

    @Option(
            names = "--timeouts",
            paramLabel = "default|fast",
            description = "With 'fast' (the default), the brokers detect failures sooner, and crash-test ends the group"
                    + " session and the transactions of a dead instance. With 'default', it waits for Kafka's"
                    + " timeouts.")
    Timeouts timeouts;

    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--kafka",
            paramLabel = "VERSION",
            description = "Run this version of Kafka, such as 3.9.1 (default: " + BrokerJars.OWN + ").")
    String kafka;

    @Mixin
    BrokerProperties brokerProperties = new BrokerProperties();

    /** Is set by {@link #validate}. */
    List<DeclaredDependency> declaredDependencies = List.of();

    /** Checks everything that doesn't depend on the scenario, and reads the input file. */
    InputRecords validate() throws IOException, InterruptedException {
        new AppCommand(command).requireProgram();
        validateTopics();
        require(
                instances >= 1 && instances <= AppSession.MAX_INSTANCES,
                "--instances must be between 1 and " + AppSession.MAX_INSTANCES + ".");
        require(rate >= 1 && rate <= MAX_RATE, "--rate must be between 1 and " + MAX_RATE + ".");
        require(!startupTimeout.isZero(), "--startup-timeout must be greater than 0.");
        require(maxStall == null || !maxStall.isZero(), "--max-stall must be greater than 0.");
        require(inputValue == null || inputFile == null, "Use either --input-value or --input-file, not both.");
        validateListenPort();
        allowedAddresses();
        brokerProperties.validate();
        kafka = kafka == null ? null : BrokerJars.fullVersion(kafka);

        RecordId location = idLocation();
        InputRecords records = inputFile == null
                ? TemplateInput.withValue(Objects.requireNonNullElse(inputValue, TemplateInput.DEFAULT_VALUE))
                : InputFile.read(inputFile, location);
        spreadOverKeys(records);
        chooseComparison(records);
        require(
                ignoredFields.isEmpty() || compare != Compare.IDS,
                "--ignore-field has no effect if only IDs are compared. Add --compare records or --compare"
                        + " final-values.");
        require(ignoredFields.stream().noneMatch(String::isBlank), "--ignore-field needs the name of a JSON field.");
        declaredDependencies = DeclaredDependency.parseAll(dependencies);
        return records;
    }

    private void spreadOverKeys(InputRecords records) {
        if (keys == null) {
            return;
        }

        require(keys >= 1 && keys <= MAX_KEYS, "--keys must be between 1 and " + MAX_KEYS + ".");
        require(
                records instanceof TemplateInput,
                "--keys needs generated records. Put {id} into each value in " + inputFile + ".");
        ((TemplateInput) records).spreadOver(keys);
    }

    BrokerProperties effectiveBrokerProperties() {
        BrokerProperties effective = new BrokerProperties();
        effective.values.put("num.partitions", DEFAULT_PARTITIONS);
        effective.values.putAll(brokerProperties.values);
        return effective;
    }

    /** Returns the arguments that test the same application with another scenario. */
    List<String> argumentsWith(Path scenarioFile, Cli.Common common) {
        List<String> typed = TypedOptions.withScenario(scenarioFile, common, name -> !NOT_REPEATED.contains(name));
        return Stream.of(typed, List.of("--"), command).flatMap(List::stream).toList();
    }

    List<ServerAddress> allowedAddresses() {
        return allowedAddresses.stream()
                .map(text -> ServerAddress.parse(text, "--allow-address"))
                .toList();
    }

    RecordId idLocation() {
        return RecordId.of(idInValue, idInHeader);
    }

    private void validateTopics() {
        require(
                !outputs.isEmpty() || outputCommand != null,
                "Specify where the application writes, with --output TOPIC or --output-command COMMAND.");
        require(
                outputCommand == null || !outputCommand.isBlank(),
                "--output-command is empty. Specify a command that prints the stored IDs.");

        Set<String> seen = new HashSet<>();
        require(
                outputs.stream().noneMatch(topic -> topic.contains(",")),
                "--output takes one topic. Repeat the option for each further topic.");
        for (String topic : Stream.concat(Stream.of(input), outputs.stream()).toList()) {
            try {
                Topic.validate(topic);
            } catch (InvalidTopicException e) {
                throw new Cli.Exit(
                        Cli.USAGE,
                        "'" + topic
                                + "' isn't a valid topic name. Use up to 249 letters, digits, dots, dashes and"
                                + " underscores.");
            }
            require(
                    seen.add(topic),
                    "The topic " + topic + " appears twice. --input and each --output must be different topics.");
        }
    }

    private void validateListenPort() {
        if (listenPort == 0) {
            return;
        }

        require(instances == 1, "--listen works only with one instance, because each instance needs its own port.");
        try (ServerSocket socket = new ServerSocket()) {
            LocalPorts.requireUnanswered(listenPort);
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), listenPort));
        } catch (IOException | IllegalArgumentException e) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "Cannot listen on port " + listenPort + ": " + Cli.reason(e)
                            + ". Free the port, or choose another.");
        }
    }

    /** If IDs repeat, a duplicate of one record would hide the loss of another, so whole records are compared. */
    private void chooseComparison(InputRecords records) {
        boolean canRepeatRun = outputCommand == null || outputCommand.contains("{state}");
        Optional<String> repeatedId = records.repeatedId();
        if (compare == null) {
            compare = repeatedId.isPresent() && canRepeatRun ? Compare.RECORDS : Compare.IDS;
        }

        require(
                compare != Compare.IDS || repeatedId.isEmpty(),
                "Several records in " + inputFile + " have the ID '" + repeatedId.orElse("")
                        + "', so a duplicate could hide a loss. Locate a"
                        + " unique ID with --id-in-value or --id-in-header, or use --compare records.");
        require(
                compare == Compare.IDS || canRepeatRun,
                "--compare " + compare
                        + " runs the application again, which needs an empty sink. Keep the sink in {state},"
                        + " and use that placeholder in --output-command.");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new Cli.Exit(Cli.USAGE, problem);
        }
    }
}
