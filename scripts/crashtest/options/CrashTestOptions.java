package scripts.crashtest.options;

import static scripts.lib.core.cli.Cli.require;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import scripts.crashtest.app.InputPacing;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.app.live.AppSetup;
import scripts.crashtest.app.live.Launcher;
import scripts.crashtest.app.live.ServiceSetup;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.HttpInput;
import scripts.crashtest.input.InputPlan;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.output.IdFinder;
import scripts.crashtest.output.IgnoredFields;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.BrokerProperties;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.RegexConverter;
import scripts.lib.core.os.LocalPorts;
import scripts.lib.core.util.Guarantee;
import scripts.lib.experiments.scenario.TypedOptions;
import scripts.lib.options.cluster.BrokerPropertyOption;

/** The options of crash-test that describe the application, its records and the experiment. */
public final class CrashTestOptions {
    private static final int MAX_RATE = 100_000;

    /**
     * The cluster shares a small machine with its only application. Fewer partitions than in the lab mean fewer tasks
     * and state stores, and the other settings save the brokers' CPU time.
     */
    private static final Map<String, String> BROKER_DEFAULTS = Map.of(
            "num.partitions", "4",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "num.network.threads", "1",
            "num.io.threads", "2");

    private static final String STAND_IN_OUTPUT = "output";

    private static final List<String> TEST_OPTIONS = List.of(
            InputSource.TOPIC,
            InputSource.URL,
            "--output",
            "--output-command",
            "--scenario",
            "--explore",
            "--junit",
            "--compare",
            "--keyed-table",
            "--guarantee",
            "--max-stall",
            "--broker-config",
            "--controller-config",
            "--allow-rescue",
            "--fail-fast",
            "--replace",
            "--keep");

    /** These options select the faults or the result files of one particular run. */
    private static final Set<String> NOT_REPEATED = Set.of(
            "--scenario", "--explore", "--schedules", "--seed", "--out", "--replace", "--events", "--junit", "--json");

    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..*",
            description =
                    "The application's command, after '--'. It may be 'docker run [OPTION...] IMAGE'. The application"
                        + " must connect to $$KAFKA_BOOTSTRAP or to {bootstrap}. The other placeholders are {input},"
                        + " {output}, {instance} and {state}, which is a directory that survives the instance's"
                        + " restarts.")
    List<String> command = new ArrayList<>();

    @Mixin
    public InputOptions input = new InputOptions();

    @HelpLayout.Group(InputOptions.FIRST_RUN)
    @Option(
            names = "--output",
            paramLabel = "TOPIC",
            description = "A topic that the application writes. Repeat the option for a dead-letter topic or a router.")
    public List<String> outputs = new ArrayList<>();

    @Option(
            names = "--output-command",
            paramLabel = "COMMAND",
            description = "For a database or another sink, a shell command that prints the stored IDs, one per line.")
    String outputCommand;

    @Option(
            names = "--scenario",
            paramLabel = "FILE|NAME",
            description = "Inject the faults in this file, or in a built-in scenario: failover, calls, dependencies,"
                    + " crash-points, bad-records, all, or none, which only checks that the options fit the"
                    + " application.")
    public String scenario;

    @HelpLayout.Group("Input options")
    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Feed this many records per second, even if the application falls behind (default: up to"
                    + " 200, adapted to its speed).")
    public double rate = InputPacing.DEFAULT_RATE;

    @HelpLayout.Group("Options for checking the output")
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
    public Compare compare;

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

    @Option(
            names = "--output-delay",
            paramLabel = "DURATION",
            description = "How long the output may follow its commit, as with an outbox that is polled (default: 6s).")
    Duration outputDelay = Duration.ofSeconds(6);

    @Mixin
    ServiceOptions serviceOptions = new ServiceOptions();

    @HelpLayout.Group("Application options")
    @Option(
            names = "--instances",
            paramLabel = "N",
            description =
                    "Run this many instances (default: 1). With two or more, the default scenario also rebalances.")
    public int instances = 1;

    @Option(
            names = "--listen",
            paramLabel = "PORT",
            description = "Accept the application's connections on this port of 127.0.0.1, if it has a fixed address.")
    int listenPort;

    @Option(
            names = "--startup-timeout",
            paramLabel = "DURATION",
            description = "How long the application may take to start, and --setup to finish (default: 60s).")
    Duration startupTimeout = Duration.ofSeconds(60);

    @HelpLayout.Group("Experiment options")
    @Option(
            names = "--fail-fast",
            description = "End the run at the first proved failure. A comparison with a run without faults is only"
                    + " possible at the end.")
    boolean failsFast;

    @Option(
            names = "--max-stall",
            paramLabel = "DURATION",
            description =
                    "Fail if a partition stalls for this long. For the failure of one node, the time counts from the"
                            + " start of the fault, and otherwise from its end. An instance that stops working without"
                            + " exiting is then no longer restarted.")
    Duration maxStall;

    @Option(
            names = "--allow-rescue",
            description = "Let the run pass although crash-test had to restart a hung instance, as a liveness probe"
                    + " would, or move it past a bad record, as an operator would. Otherwise, that is INCOMPLETE.")
    boolean allowsRescue;

    @Option(
            names = "--timeouts",
            paramLabel = "default|fast",
            description =
                    "With 'fast' (the default, except in the failover drill), the brokers detect failures sooner, and"
                        + " crash-test ends the group session and the transactions of a dead instance. With 'default',"
                        + " it waits for Kafka's timeouts.")
    public Timeouts timeouts;

    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--kafka",
            paramLabel = "VERSION",
            description = "Run this version of Kafka, such as 3.9.1 (default: " + BrokerJars.OWN + ").")
    public String kafka;

    @Mixin
    public BrokerPropertyOption brokerProperties = new BrokerPropertyOption();

    @Mixin
    public NodeFiles nodeFiles = new NodeFiles();

    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    public final EnvironmentPlaceholders placeholders = new EnvironmentPlaceholders();

    // validate() sets these.
    Launcher launcher;
    InputPlan plan;
    public ServiceSetup services;

    /**
     * Returns true if the user wants to find the options. An option that only a test has shows that --input is missing
     * by mistake, and such a run must not look like a success.
     */
    public boolean isDiscovery() {
        return TEST_OPTIONS.stream().noneMatch(spec.commandLine().getParseResult()::hasMatchedOption);
    }

    /** Checks everything that doesn't depend on the scenario, and reads the input files. */
    public void validate() throws IOException, InterruptedException {
        launcher = new Launcher(command);
        require(
                instances >= 1 && instances <= RunPlan.MAX_INSTANCES,
                "--instances must be between 1 and " + RunPlan.MAX_INSTANCES + ".");
        require(rate >= 1 && rate <= MAX_RATE, "--rate must be between 1 and " + MAX_RATE + ".");
        require(!startupTimeout.isZero(), "--startup-timeout must be greater than 0.");
        require(!outputDelay.isZero(), "--output-delay must be greater than 0.");
        require(maxStall == null || !maxStall.isZero(), "--max-stall must be greater than 0.");
        if (allowsRescue && maxStall != null) {
            throw Cli.unusedOption("--allow-rescue", "crash-test rescues no instance with --max-stall");
        }
        validateListenPort();
        brokerProperties.properties().validate();
        kafka = kafka == null ? null : BrokerJars.fullVersion(kafka);

        if (isDiscovery()) {
            input.useStandIn();
            outputs = launcher.command.mentions("{output}") ? List.of(STAND_IN_OUTPUT) : List.of();
        }
        plan = input.toPlan(spec.commandLine().getParseResult(), idLocation());
        validateTopics();
        plan.http().ifPresent(this::validateHttp);
        chooseComparison(plan.records());
        require(
                !input.isKeyedTable || (outputCommand != null && compare == Compare.IDS),
                "--keyed-table needs an --output-command that prints the ID in each row, and no other comparison.");
        require(
                ignoredFields.isEmpty() || compare != Compare.IDS,
                "--ignore-field has no effect if only IDs are compared. Add --compare records or --compare"
                        + " final-values.");
        require(ignoredFields.stream().noneMatch(String::isBlank), "--ignore-field needs the name of a JSON field.");
        services = serviceOptions.toSetup(plan, launcher);
    }

    /**
     * Call this after {@link #validate}.
     *
     * @param isFaultless true if the run only checks whether the options fit the application
     */
    public AppSetup toSetup(Timeouts actualTimeouts, boolean isFaultless, Cli.Common common) {
        ParseResult commandLine = spec.commandLine().getParseResult();
        var header = new Entry.Header(
                Entry.Header.FORMAT,
                compare,
                commandLine.hasMatchedOption("--compare"),
                guarantee,
                outputs,
                outputCommand != null,
                plan.records().repeatedId().isPresent(),
                actualTimeouts == Timeouts.FAST,
                Optional.ofNullable(input.keys),
                isFaultless,
                !allowsRescue);
        var limits = new RunPlan.Limits(
                common.options.timeout, startupTimeout, Optional.ofNullable(maxStall), outputDelay, failsFast);
        var run =
                new RunPlan(header, plan, input.isKeyedTable, instances, limits, services.toServers(), common.secrets);

        return new AppSetup(
                run,
                launcher,
                Optional.ofNullable(outputCommand),
                new IdFinder(plan.records(), idLocation()),
                new IgnoredFields(ignoredFields),
                listenPort,
                services);
    }

    public void rejectUnused() {
        nodeFiles.rejectLabOptions();
        boolean hasOnlySink = outputs.isEmpty() && outputCommand != null;
        if (hasOnlySink && idInHeader != null && input.files.isEmpty()) {
            throw Cli.unusedOption("--id-in-header", "the lines of --output-command have no headers");
        }
        if (hasOnlySink && serviceOptions.outputSchema != null) {
            throw Cli.unusedOption("--output-schema", "there is no --output topic");
        } else if (serviceOptions.outputSchema != null && serviceOptions.hasOwnRegistry()) {
            throw Cli.unusedOption("--output-schema", "the output's schemas come from your own --registry");
        }
    }

    /** An older JBang expands @FILE in place, so the options after such a file end up in its command. */
    public Optional<String> findMisplacedOption() {
        return command.stream()
                .filter(word -> word.matches(
                        "--(scenario|guarantee|compare|explore|dependency|max-stall|broker-config|instances|junit)"))
                .findFirst()
                .map(option -> "Warning: " + option + " comes after '--', so it went to the application. If it is meant"
                        + " for crash-test, put it before '--', and write @@FILE instead of any @FILE.");
    }

    /** Made-up requests must not reach a server that was already running. */
    private void validateHttp(HttpInput http) {
        require(instances == 1 || http.hasAddressForEachInstance(), InputOptions.NEEDS_PORT_FOR_EACH_INSTANCE);
        require(
                compare != Compare.FINAL_VALUES,
                "--compare final-values doesn't work with --input-url, because a request without a response may or may"
                        + " not count. Use --compare ids or --compare records.");
        require(
                launcher.sharesHostNetwork()
                        || launcher.container
                                .get()
                                .command
                                .value("-p", "--publish")
                                .isPresent(),
                "--input-url can't reach the container. Publish its port, as in 'docker run -p 127.0.0.1:"
                        + http.address(1).getPort() + ":8080'.");

        for (int instance = 1; instance <= instances; instance++) {
            InetSocketAddress address = http.address(instance);
            require(
                    !LocalPorts.answers(address),
                    "A server is already running on port " + address.getPort() + ", and would get the requests of"
                            + " --input-url. Stop it, because crash-test starts the application itself.");
        }
    }

    public BrokerProperties effectiveBrokerProperties() {
        BrokerProperties effective = new BrokerProperties();
        effective.values.putAll(new TreeMap<>(BROKER_DEFAULTS));
        effective.values.putAll(brokerProperties.values);
        return effective;
    }

    /** Returns the arguments that test the same application with another scenario. */
    public List<String> argumentsWith(Path scenarioFile) {
        return Stream.of(TypedOptions.withScenario(scenarioFile, repeatedOptions()), List.of("--"), command())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the user's own options as they were written, without those that apply only to this run. */
    public List<TypedOptions.Typed> repeatedOptions() {
        List<TypedOptions.Typed> typed = TypedOptions.inOrder(spec.commandLine().getParseResult());
        return placeholders.restoreOptions(typed).stream()
                .filter(option -> !NOT_REPEATED.contains(option.name()))
                .toList();
    }

    /** Returns the files that the run reads, as far as they could be the results of an earlier run. */
    public List<Path> sourceFiles() {
        Stream<Path> scenarioFile = Stream.ofNullable(scenario).map(Path::of);
        return Stream.of(scenarioFile, input.files.stream(), nodeFiles.paths())
                .flatMap(files -> files)
                .filter(Files::exists)
                .toList();
    }

    /** Returns the application's command as the user wrote it. */
    public List<String> command() {
        return placeholders.restoreCommand(command);
    }

    RecordId idLocation() {
        return RecordId.of(idInValue, idInHeader);
    }

    private void validateTopics() {
        require(
                !outputs.isEmpty() || outputCommand != null || isDiscovery(),
                "Specify where the application writes, with --output TOPIC or --output-command COMMAND.");
        require(
                outputCommand == null || !outputCommand.isBlank(),
                "--output-command is empty. Specify a command that prints the stored IDs.");

        Set<String> seen = new HashSet<>();
        require(
                outputs.stream().noneMatch(topic -> topic.contains(",")),
                "--output takes one topic. Repeat the option for each further topic.");
        require(
                plan.topicNames().stream().noneMatch(topic -> topic.contains(",")),
                "--input takes one topic. Repeat the option for each further topic.");

        for (String topic : plan.topicsWith(outputs)) {
            try {
                Topic.validate(topic);
            } catch (InvalidTopicException e) {
                throw new Cli.Exit(
                        Cli.USAGE,
                        "'" + topic
                                + "' isn't a valid topic name. Use up to 249 letters, digits, dots, dashes and"
                                + " underscores.");
            }
            require(seen.add(topic), "The topic " + topic + " appears twice. Name each topic in only one option.");
        }
    }

    private void validateListenPort() {
        if (listenPort == 0) {
            return;
        }

        require(instances == 1, "--listen works only with one instance, because each instance needs its own port.");
        require(
                launcher.sharesHostNetwork(),
                "Inside a container, localhost is the container itself. For --listen, add '--network host'.");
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
        boolean canRepeatRun = outputCommand == null
                || outputCommand.contains("{state}")
                || serviceOptions.setupCommand != null
                || !serviceOptions.companions.isEmpty();
        Optional<String> repeatedId = records.repeatedId();
        if (compare == null) {
            compare = repeatedId.isPresent() && canRepeatRun ? Compare.RECORDS : Compare.IDS;
        }

        require(
                compare != Compare.IDS || repeatedId.isEmpty(),
                "Several records in " + input.firstFile() + " have the ID '" + repeatedId.orElse("")
                        + "', so a duplicate could hide a loss. Locate a"
                        + " unique ID with --id-in-value or --id-in-header, or use --compare records.");
        require(
                compare == Compare.IDS || canRepeatRun,
                "--compare " + compare
                        + " runs the application again, which needs an empty sink. Empty it with --setup, or"
                        + " keep it in {state} and use that placeholder in --output-command.");
    }
}
