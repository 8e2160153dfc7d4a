package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.Invocation;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioSettings;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.options.checks.GuaranteeOption;
import scripts.lib.options.checks.ProcessedOption;
import scripts.lib.options.checks.StoredOptions;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.teaching.mystery.MysteryOptions;

/** The command-line options that select an experiment's scenario, load, clients and cluster. */
public final class LabOptions {
    private static final List<String> LAB_CLUSTER_OPTIONS = List.of("--timeouts", "--data-dir", "--keep");
    private static final List<String> EXTERNAL_CLUSTER_OPTIONS =
            List.of("-b", "--command-config", "--kill-command", "--start-command");

    /**
     * The notebook's command copies these options from the command line. The remaining options are either formatted
     * separately or don't affect the result.
     */
    private static final Set<String> COPIED_OPTIONS = workloadOptionsAnd(
            "--producer-config",
            "--consumer-config",
            "--broker-config",
            "--controller-config",
            "--wait-duration",
            "--timeout",
            "--bootstrap-server",
            "--command-config",
            "--kill-command",
            "--start-command");

    @HelpLayout.Group("Experiment options")
    @Option(
            names = "--scenario",
            paramLabel = "NAME|FILE",
            defaultValue = "classic",
            description = "Run a built-in scenario or your own scenario file (default: ${DEFAULT-VALUE}). The built-in"
                    + " scenarios are classic, failover, rolling-restart, flapping, pause-leader, lost-majority,"
                    + " slow-follower, coordinator-lost, rebalance-storm, zombie, replace-controller, rolling-upgrade,"
                    + " power-cut-one, power-cut-all, power-cut-rack, torn-write, isolated-leader, half-open and"
                    + " slow-link. See docs/guides/scenarios.md. These scenarios reproduce known Kafka failures:"
                    + " last-replica-standing, late-abort, late-commit, hanging-transaction, disruptive-voter,"
                    + " stale-controller and kill-and-power-cut. See docs/findings/known-failures.md.")
    public String scenarioName;

    @Mixin
    public LabSettings settings = new LabSettings();

    @Mixin
    ShippedOptions shipped = new ShippedOptions();

    @HelpLayout.Group("Your settings and objectives")
    @Option(
            names = "--slo",
            split = ",",
            paramLabel = "OBJECTIVE",
            converter = OutageObjective.Parser.class,
            description = "Exit with code 15 if any fault misses one of these comma-separated SLOs, such as stall=5s,"
                    + " and name the setting to change. The objectives are those of the command outages.")
    List<OutageObjective> objectives = List.of();

    @Mixin
    public MysteryOptions mystery = new MysteryOptions();

    @HelpLayout.Group("Experiment options")
    @Option(
            names = "--records",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Send this many 1000-byte records in the load test (default: ${DEFAULT-VALUE}, or 10000 with"
                    + " --mystery). With 0, the default of the scenario failover, the lab skips the load test.")
    public long records;

    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--timeouts",
            paramLabel = "default|fast",
            description = "Choose between Kafka's default timeouts and shorter ones. With 'fast', outages end sooner."
                    + " If you omit this option, Kafka's defaults apply.")
    public Timeouts timeouts;

    @Option(
            names = "--runtime",
            paramLabel = "auto|embedded|docker|external",
            defaultValue = "EMBEDDED",
            description = "Choose where the nodes run (default: embedded). 'embedded' uses local processes, 'docker'"
                    + " uses the containers in compose/compose.yaml, and 'external' uses the cluster that you specify"
                    + " with --bootstrap-server. 'auto' uses the containers if they are running, and local processes"
                    + " otherwise.")
    public RuntimeKind runtime;

    @Option(
            names = "--kill-command",
            paramLabel = "COMMAND",
            description = "The shell command that kraft-lab runs to inject a fault into a node of an external cluster."
                    + " The command can contain the placeholders {id}, {name}, {host} and {mode}.")
    public String killCommand;

    @Option(
            names = "--start-command",
            paramLabel = "COMMAND",
            description = "The shell command that kraft-lab runs to restore a node of an external cluster. The command"
                    + " can contain the placeholders {id}, {name} and {host}.")
    public String startCommand;

    @HelpLayout.Group("Experiment options")
    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "20",
            description = "Send this many records per second during the scenario (default: ${DEFAULT-VALUE}). At a"
                    + " higher rate, the lab can measure write stalls more precisely.")
    public double rate;

    @HelpLayout.Group("Your own clients")
    @Option(
            names = "--producer-command",
            paramLabel = "COMMAND",
            description = "The command that starts your own producer, which replaces the built-in producer. The command"
                    + " can contain the placeholders {topic} and {bootstrap}. Your producer can also read the bootstrap"
                    + " address from $$KAFKA_BOOTSTRAP. See docs/guides/test-your-client.md.")
    public String producerCommand;

    @Mixin
    public StoredOptions storedOptions = new StoredOptions();

    @Option(
            names = "--consumer-command",
            paramLabel = "COMMAND",
            description = "The command that starts your own consumers, which replace the built-in consumer group. The"
                    + " command can contain the placeholders {topic}, {group} and {bootstrap}.")
    public String consumerCommand;

    @Mixin
    public GuaranteeOption guarantee = new GuaranteeOption();

    @Mixin
    ProcessedOption processedOption = new ProcessedOption();

    @HelpLayout.Group("Experiment options")
    @Option(
            names = "--wait-duration",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "How long a scenario's 'wait' step lasts if the step doesn't specify a duration (default:"
                    + " ${DEFAULT-VALUE}). In the classic scenario, this option sets how long the lab waits after the"
                    + " quorum is lost.")
    private Duration waitDuration;

    public Duration waitDuration() {
        return waitDuration;
    }

    /** Returns true if the lab runs against the user's cluster. */
    public boolean isExternal() {
        return runtime == RuntimeKind.EXTERNAL;
    }

    /** Returns the command that starts the user's producer, or null if the built-in producer is used. */
    public ProgramCommand userProducer() throws Exception {
        return ProgramCommand.of("--producer-command", producerCommand, guarantee.value);
    }

    /** Returns the command that starts the user's consumers, or null if the built-in group is used. */
    public ProgramCommand userGroup() throws Exception {
        return ProgramCommand.of("--consumer-command", consumerCommand, guarantee.value);
    }

    /** Rejects conflicting options and invalid values. For a mystery, it also adjusts the default record count. */
    public void validate(ParseResult commandLine) {
        validateClusterOptions(commandLine);
        Cli.require(
                producerCommand == null || !commandLine.hasMatchedOption("--rate"),
                "--rate applies only to the built-in producer. Remove either --rate or --producer-command.");

        validateSettings();
        mystery.validate(commandLine);
        records = mystery.loadTestRecords(commandLine, records);

        validateReportedRecordOptions();
        Cli.require(records >= 0, "--records must be 0 or more.");
        Cli.require(rate > 0, "--rate must be greater than 0.");
        validateDrillOptions(commandLine);
    }

    private void validateDrillOptions(ParseResult commandLine) {
        for (String option :
                List.of("--slo", "--producer-config", "--consumer-config", "--broker-config", "--controller-config")) {
            Cli.require(
                    !mystery.isEnabled || !commandLine.hasMatchedOption(option),
                    "A mystery has its own settings and its own verdict. Remove either --mystery or " + option + ".");
        }
        Cli.require(
                producerCommand == null || !commandLine.hasMatchedOption("--producer-config"),
                "--producer-config applies only to the built-in producer. Remove either it or --producer-command.");
        Cli.require(
                consumerCommand == null || !commandLine.hasMatchedOption("--consumer-config"),
                "--consumer-config applies only to the built-in consumers. Remove either it or --consumer-command.");
        for (String option : List.of("--broker-config", "--controller-config")) {
            Cli.require(
                    runtime == RuntimeKind.EMBEDDED || !commandLine.hasMatchedOption(option),
                    option + " works only with embedded nodes. Remove either " + option + " or --runtime.");
        }
    }

    boolean isDrill() {
        return scenarioName.equals(LabScenario.FAILOVER);
    }

    /** Returns true if the verdict will speak of the user's own system. Call this once the files have been read. */
    boolean testsSettings() {
        return isDrill() || !objectives.isEmpty() || shipped.hasAnyFile();
    }

    /** Takes the settings that a scenario declares, unless the command line specifies them. */
    public void applyDefaults(ScenarioSettings declared, ParseResult commandLine) {
        if (!commandLine.hasMatchedOption("--records")) {
            records = declared.get("records").map(Long::valueOf).orElse(records);
        }
        if (!commandLine.hasMatchedOption("--rate")) {
            rate = declared.get("rate").map(Double::valueOf).orElse(rate);
        }
        if (timeouts == null && !isExternal()) {
            timeouts = declared.get("timeouts")
                    .map(name -> Timeouts.valueOf(name.toUpperCase(Locale.ROOT)))
                    .orElse(null);
        }
        if (settings.acks == null && producerCommand == null) {
            settings.acks = declared.get("acks").orElse(null);
        }
    }

    private void validateClusterOptions(ParseResult commandLine) {
        List<String> inapplicable = isExternal() ? LAB_CLUSTER_OPTIONS : EXTERNAL_CLUSTER_OPTIONS;
        String explanation = isExternal()
                ? " applies only to a cluster that the lab manages. Remove this option, or omit --runtime external."
                : " applies only to an external cluster. Remove this option, or add --runtime external.";

        for (String option : inapplicable) {
            Cli.require(!commandLine.hasMatchedOption(option), option + explanation);
        }
    }

    private void validateSettings() {
        if (settings.acks != null) {
            Cli.require(settings.acks.matches("1|all"), "--acks must be 1 or all.");
            Cli.require(
                    producerCommand == null,
                    "--acks applies only to the built-in producer. Remove either --acks or --producer-command.");
            Cli.require(
                    !mystery.isEnabled, "--mystery chooses its own acks setting. Remove either --mystery or --acks.");
        }

        Cli.require(
                !settings.batchReplication || runtime == RuntimeKind.EMBEDDED,
                "--batch-replication works only with embedded nodes. Remove either --batch-replication or --runtime.");
        if (settings.kafka != null) {
            Cli.require(
                    runtime == RuntimeKind.EMBEDDED,
                    "--kafka works only with embedded nodes. Remove either --kafka or --runtime.");
            settings.kafka = BrokerJars.fullVersion(settings.kafka);
        }

        settings.brokerProperties.properties().validate();
        Cli.require(
                settings.brokerProperties.values.isEmpty() || runtime == RuntimeKind.EMBEDDED,
                "--broker-property works only with embedded nodes. Remove either --broker-property or --runtime.");
    }

    private void validateReportedRecordOptions() {
        storedOptions.requireUsable(storedOptions.stored != null || processedOption.isGiven());

        // This call throws if the regular expression has no capturing group.
        processedOption.newCollector(guarantee.value);

        Cli.require(
                !guarantee.value.forbidsDuplicates() || producerCommand != null || consumerCommand != null,
                "--guarantee applies only to your own programs. Add --producer-command or --consumer-command.");
        Cli.require(
                !processedOption.isGiven() || consumerCommand != null,
                "--processed applies only to your own consumers. Add --consumer-command.");
        Cli.require(
                storedOptions.stored == null || producerCommand != null,
                "--stored applies only to your own producer. Add --producer-command.");
    }

    /** Returns the options that every command that repeats a run needs, together with the given ones. */
    public static Set<String> workloadOptionsAnd(String... others) {
        Stream<String> workload = Stream.of(
                "--producer-command",
                "--consumer-command",
                "--stored",
                "--id-in-value",
                "--id-in-header",
                "--processed",
                "--processed-group",
                "--guarantee",
                "--rate",
                "--kafka",
                "--acks");
        return Stream.concat(workload, Stream.of(others)).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the command that repeats this experiment.
     *
     * @param timeoutsName the value of --timeouts, or an empty string if the cluster was already running
     */
    public String command(ParseResult commandLine, LabScenario scenario, String timeoutsName, String language) {
        StringBuilder command = new StringBuilder("lab");
        for (OptionSpec option : commandLine.matchedOptions()) {
            if (COPIED_OPTIONS.contains(option.longestName())) {
                String value = Invocation.quoteForNotebook(option.stringValues().get(0));
                command.append(' ').append(option.longestName()).append(' ').append(value);
            }
        }

        if (!objectives.isEmpty()) {
            command.append(" --slo ")
                    .append(objectives.stream().map(OutageObjective::text).collect(Collectors.joining(",")));
        }
        if (settings.flush) {
            command.append(" --flush");
        }
        if (settings.batchReplication) {
            command.append(" --batch-replication");
        }
        settings.brokerProperties
                .properties()
                .toArguments()
                .forEach(argument -> command.append(' ').append(Invocation.quoteForNotebook(argument)));
        if (mystery.isEnabled) {
            command.append(mystery.reproductionArguments());
        } else if (!scenario.name.equals("classic")) {
            command.append(" --scenario ").append(Invocation.quoteForNotebook(scenario.name));
        }
        if (runtime != RuntimeKind.EMBEDDED) {
            command.append(" --runtime ").append(runtime.name().toLowerCase(Locale.ROOT));
        }
        if (!timeoutsName.isEmpty()) {
            command.append(" --timeouts ").append(timeoutsName);
        }
        command.append(" --records ").append(records);
        if (!language.equals("en")) {
            command.append(" --lang ").append(language);
        }
        return command.toString();
    }
}
