package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import scripts.KillNode;
import scripts.lib.checks.reported.ProcessedOption;
import scripts.lib.checks.reported.StoredOptions;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.teaching.mystery.MysteryOptions;

/** The options that choose the experiment: its scenario, its load, its clients and its cluster. */
public final class LabOptions {
    @Option(
            names = "--scenario",
            paramLabel = "NAME|FILE",
            defaultValue = "classic",
            description = "Faults to inject: classic, rolling-restart, flapping, pause-leader, lost-majority,"
                + " slow-follower, coordinator-lost, rebalance-storm, zombie, replace-controller, rolling-upgrade,"
                + " power-cut-one, power-cut-all, power-cut-rack, torn-write, isolated-leader, half-open, slow-link,"
                + " or a file (docs/scenarios.md; default: ${DEFAULT-VALUE}).")
    public String scenarioName;

    @Mixin
    public MysteryOptions mystery = new MysteryOptions();

    @Option(
            names = "--records",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Number of records in the load test, 1000 bytes each (default: ${DEFAULT-VALUE}).")
    public long records;

    @Option(
            names = "--timeouts",
            paramLabel = "default|fast",
            description = "Kafka's default timeouts, or fast ones, with outages a third as long (default: default).")
    public Timeouts timeouts;

    @Option(
            names = "--runtime",
            paramLabel = "auto|embedded|docker|external",
            defaultValue = "EMBEDDED",
            description =
                    "Where the nodes run: as processes, as the containers of compose/compose.yaml, or in a cluster of"
                            + " your own, at -b (default: embedded; auto: what runs).")
    public KillNode.RuntimeKind where;

    @Option(
            names = "--kill-command",
            paramLabel = "COMMAND",
            description = "Command that breaks a node; {id}, {name}, {host} and {mode} are replaced.")
    public String killCommand;

    @Option(
            names = "--start-command",
            paramLabel = "COMMAND",
            description = "Command that starts a node again; {id}, {name} and {host} are replaced.")
    public String startCommand;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "20",
            description = "Messages per second of the producer; gaps are measured to one send interval"
                    + " (default: ${DEFAULT-VALUE}).")
    public double rate;

    @Option(
            names = "--producer-command",
            paramLabel = "COMMAND",
            description = "Your own producer in place of the lab's: {topic} and {bootstrap} are replaced, the latter is"
                    + " in $$KAFKA_BOOTSTRAP as well (docs/your-client.md).")
    public String producerCommand;

    @Mixin
    public StoredOptions word = new StoredOptions();

    @Option(
            names = "--consumer-command",
            paramLabel = "COMMAND",
            description = "Your own consumers in place of the lab's group; {group} is replaced as well.")
    public String consumerCommand;

    @Mixin
    ProcessedOption processed = new ProcessedOption();

    @Option(
            names = "--wait-duration",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Duration of a wait step without one, such as after the loss of the quorum"
                    + " (default: ${DEFAULT-VALUE}).")
    private Duration waitDuration;

    @Option(names = "--observe", hidden = true, description = "Deprecated: use --wait-duration.")
    private Duration observe;

    public Duration waitDuration() {
        return observe == null ? waitDuration : observe;
    }

    /** Returns whether the cluster is the user's own. */
    public boolean isExternal() {
        return where == KillNode.RuntimeKind.EXTERNAL;
    }

    /** Returns the command of the user's own producer; null: the lab's. */
    public ProgramCommand ownProducer() throws Exception {
        return ProgramCommand.of("--producer-command", producerCommand);
    }

    /** Returns the command of the user's own consumers; null: the lab's group. */
    public ProgramCommand ownGroup() throws Exception {
        return ProgramCommand.of("--consumer-command", consumerCommand);
    }

    /** Refuses what excludes each other, and numbers that cannot be. @param typed the command line */
    public void requirePossible(ParseResult typed) {
        List<String> unusable = isExternal()
                ? List.of("--timeouts", "--data-dir", "--keep")
                : List.of("-b", "--command-config", "--kill-command", "--start-command");
        String use = isExternal()
                ? " applies only to a cluster of the lab's own: drop it, or --runtime external."
                : " applies only to a cluster of your own: drop it, or add --runtime external.";
        for (String option : unusable) {
            require(!typed.hasMatchedOption(option), option + use);
        }
        require(
                producerCommand == null || !typed.hasMatchedOption("--rate"),
                "--rate is for the lab's producer: drop it, or --producer-command.");
        mystery.requirePossible(typed);
        records = mystery.records(typed, records);
        word.requireUsable(word.stored != null || processed.isGiven());
        processed.said(); // or it says that the expression has no group
        require(
                !processed.isGiven() || consumerCommand != null,
                "--processed finds what your own consumers say: add --consumer-command.");
        require(
                word.stored == null || producerCommand != null,
                "--stored finds what your own producer says: add --producer-command.");
        require(records >= 1 && rate > 0, "--records and --rate must be above 0.");
    }

    private static void require(boolean isPossible, String sentence) {
        if (!isPossible) {
            throw new Cli.Exit(Cli.USAGE, sentence);
        }
    }

    /** What the notebook's command repeats as it was typed; the others are there in any case, or change no result. */
    private static final Set<String> REPEATED = Set.of(
            "--producer-command",
            "--stored",
            "--id-in-value",
            "--processed",
            "--consumer-command",
            "--rate",
            "--wait-duration",
            "--bootstrap-server",
            "--command-config",
            "--kill-command",
            "--start-command");

    /**
     * Returns what one types for the same experiment.
     *
     * @param typed the command line
     * @param timeouts empty where the cluster ran before
     */
    public String command(ParseResult typed, LabScenario scenario, String timeouts, String lang) {
        String scenarioOption = scenario.name.equals("classic") ? "" : " --scenario " + scenario.name;
        if (mystery.isOn) {
            scenarioOption = mystery.command();
        }
        String timeoutsOption = timeouts.isEmpty() ? "" : " --timeouts " + timeouts;
        String languageOption = lang.equals("en") ? "" : " --lang " + lang;
        String repeated = typed.matchedOptions().stream()
                .filter(option -> REPEATED.contains(option.longestName()))
                .map(option -> " " + option.longestName() + " "
                        + quoted(option.stringValues().get(0)))
                .collect(Collectors.joining());
        String runtime = where == KillNode.RuntimeKind.EMBEDDED
                ? ""
                : " --runtime " + where.name().toLowerCase(Locale.ROOT);
        return "lab" + repeated + scenarioOption + runtime + timeoutsOption + " --records " + records + languageOption;
    }

    private static String quoted(String text) {
        boolean isPlain = text.matches("[A-Za-z0-9_./:,@=+-]+");
        return isPlain ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
