package scripts.lib.experiments.explore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ClusterRequest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.lab.LabOptions;
import scripts.lib.experiments.scenario.TypedOptions;

/** The runs of {@code lab --explore}. */
public final class LabTrials extends Trials {
    /** The exploration passes these options on to every run, and shows them in the command that replays a failure. */
    private static final Set<String> FORWARDED_OPTIONS = LabOptions.workloadOptionsAnd(
            "--flush", "--broker-property", "--records", "--lang", "--student", "--timeout");

    /** The rate is higher than the lab's default, so that a short fault still affects many records. */
    private static final List<String> SCENARIO_SETTINGS = List.of("set records 1000", "set rate 100");

    private final boolean includesUnsafe;

    public LabTrials(Runner lab, Cli.Common common, LabOptions options, boolean includesUnsafe) throws Exception {
        super(
                lab,
                common,
                clusterFor(options),
                new Texts(
                        includesUnsafe ? "explore.unsafe" : "explore.safe",
                        "explore.result",
                        "explore.summary",
                        "explore.pass"));
        this.includesUnsafe = includesUnsafe;

        // These calls reject a misspelled program before the cluster starts.
        options.userProducer();
        options.userGroup();
    }

    private static ClusterSettings clusterFor(LabOptions lab) {
        ClusterSettings options = new ClusterRequest(null, null, null, lab.settings.kafka).toOptions();
        options.timeouts = Objects.requireNonNullElse(lab.timeouts, Timeouts.FAST);
        options.brokerProperties = lab.settings.brokerProperties.properties();
        return options;
    }

    @Override
    protected ScheduleGenerator newGenerator(long seed) {
        return ScheduleGenerator.forCluster(seed, cluster.timeouts, includesUnsafe);
    }

    @Override
    protected List<String> arguments(Path scenarioFile) {
        List<TypedOptions.Typed> forwarded = TypedOptions.inOrder(
                        common.spec.commandLine().getParseResult())
                .stream()
                .filter(option -> FORWARDED_OPTIONS.contains(option.name()))
                .toList();
        return TypedOptions.withScenario(scenarioFile, forwarded);
    }

    @Override
    protected List<String> settings() {
        return Stream.concat(super.settings().stream(), SCENARIO_SETTINGS.stream())
                .toList();
    }

    @Override
    protected Path scenarioFileFor(Path runDirectory) {
        return runDirectory.resolve("scenario.txt");
    }

    @Override
    protected TrialResult read(Event verdict, int exitCode, Duration took) {
        return TrialResult.ofLab(verdict, exitCode, took);
    }

    @Override
    protected boolean isSameFailure(TrialResult original, TrialResult other) {
        return other.reproduces(original);
    }

    @Override
    protected boolean needsEmptyCluster() {
        return false;
    }
}
