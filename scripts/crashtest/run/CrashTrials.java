package scripts.crashtest.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.faults.Family;
import scripts.crashtest.options.CrashTestOptions;
import scripts.crashtest.report.ResultJson;
import scripts.lib.checks.stored.ResultReader;
import scripts.lib.checks.verdict.Result;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ClusterRequest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.explore.ScheduleGenerator;
import scripts.lib.experiments.explore.TrialResult;
import scripts.lib.experiments.explore.Trials;

/** The runs of {@code crash-test --explore}. */
public final class CrashTrials extends Trials {
    private final CrashTestOptions options;
    private final Optional<OutDirectory> out;

    /** Throws {@link Cli.Exit} if the options are invalid. */
    public CrashTrials(Runner crashTest, Cli.Common common, CrashTestOptions options, Optional<OutDirectory> out)
            throws Exception {
        super(
                crashTest,
                common,
                clusterFor(options),
                new Texts("explore.app", "explore.app-result", "explore.app-summary", "explore.app-pass"));
        this.options = options;
        this.out = out;
    }

    @Override
    protected void prepareDirectory(Path directory, Messages messages) throws IOException, InterruptedException {
        if (out.filter(OutDirectory::replaces).isPresent()) {
            out.orElseThrow().prepare();
        } else {
            super.prepareDirectory(directory, messages);
        }
    }

    private static ClusterSettings clusterFor(CrashTestOptions options) throws Exception {
        options.validate();
        ClusterSettings cluster = new ClusterRequest(null, null, null, options.kafka).toOptions();
        cluster.timeouts = Objects.requireNonNullElse(options.timeouts, Timeouts.FAST);
        cluster.brokerProperties = options.effectiveBrokerProperties();
        return cluster;
    }

    @Override
    protected ScheduleGenerator newGenerator(long seed) {
        return ScheduleGenerator.forApplication(
                seed,
                cluster.timeouts,
                Families.randomFaults(new Family.RandomScope(
                        !options.outputs.isEmpty(),
                        options.instances > 1 && options.instances < RunPlan.MAX_INSTANCES,
                        options.services.toServers().dependencies())));
    }

    @Override
    protected List<String> arguments(Path scenarioFile) {
        return options.argumentsWith(scenarioFile);
    }

    /** crash-test needs an empty directory, and saves its own copy of the scenario there. */
    @Override
    protected Path scenarioFileFor(Path runDirectory) {
        return runDirectory.resolveSibling("schedule.txt");
    }

    @Override
    protected TrialResult read(Event verdict, int exitCode, Duration took) {
        // Every further schedule would let the application reach that server again.
        if (verdict.has("foreignCluster")) {
            throw new Cli.Exit(Cli.REFUSED, String.valueOf(verdict.value("sentence")));
        }
        return toResult(verdict, exitCode, took);
    }

    /** The reason is the worst kind of difference, because a loss often comes with harmless duplicates. */
    static TrialResult toResult(Event verdict, int exitCode, Duration took) {
        Set<String> reasons = Stream.of("lost", "wrong", "reordered", "stall", "duplicated")
                .filter(kind -> kind.equals("stall") ? verdict.has(kind) : verdict.whole(kind, 0) > 0)
                .limit(1)
                .collect(Collectors.toSet());
        List<Event> faults = verdict.objects("faults");
        List<String> rows = faults.stream().map(row -> row.text("result")).toList();
        Set<Long> skippedLines = faults.stream()
                .filter(row -> row.text("result").equals("skipped"))
                .map(row -> row.whole("line"))
                .collect(Collectors.toSet());

        // Only the row of a fault that was injected has a recovery time.
        boolean isSkipped = !skippedLines.isEmpty()
                && Set.of(Result.PASS.word(), "skipped").containsAll(rows)
                && faults.stream().noneMatch(row -> row.has("recoveryMs"));
        Result result = ResultReader.verdictOf(verdict).orElseThrow();
        boolean hasRecovered = isSkipped
                || (result != Result.INCOMPLETE && !rows.contains(Result.INCOMPLETE.word()) && !verdict.has("stall"));
        return new TrialResult(
                isSkipped ? Optional.empty() : Optional.of(result),
                exitCode,
                verdict.text("text"),
                ResultJson.evidence(verdict),
                verdict.whole("input", 0),
                verdict.whole("lost", 0),
                reasons,
                skippedLines,
                hasRecovered,
                took);
    }

    /** The size of a loss says nothing here, because it depends on how much the application had buffered. */
    @Override
    protected boolean isSameFailure(TrialResult original, TrialResult other) {
        return other.hasFailed() && other.reasons().equals(original.reasons());
    }

    @Override
    protected boolean needsEmptyCluster() {
        return true;
    }
}
