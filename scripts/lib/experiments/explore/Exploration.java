//RESOURCES explore-messages*.properties

package scripts.lib.experiments.explore;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Interrupts;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.LivePrograms;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RunLock;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.steps.killnode.Injector;

/** Runs random schedules until one fails or the time is up. It then shrinks, saves and replays the failing schedule. */
public final class Exploration {
    private static final String MESSAGES = "explore-messages";
    private static final int REPLAYS = 3;
    private static final int RANDOM_SEED_BOUND = 10_000;

    /** Each inconclusive run keeps its files. So many of them point to a problem that further runs won't solve. */
    private static final int MAX_INCOMPLETE_SCHEDULES = 3;

    /**
     * The command's options and output settings.
     *
     * @param out the directory for the results, or null for a new one below runs/
     * @param dataDir the directory of the user's cluster; the exploration uses a directory next to it
     */
    public record Setup(ExploreOptions explore, Optional<Long> seed, Path out, Path dataDir, String language) {}

    private final Setup setup;
    private final Cli.Common common;
    private final Messages messages;
    private final long seed;
    private final Path home;
    private final ScheduleGenerator generator;
    private final ExploreCluster cluster;
    private final Trials trials;
    private final ExploreReport report;
    private Path directory;

    /** The thread's interrupt flag isn't enough, because a run may clear it. */
    private volatile boolean isStopRequested;

    public Exploration(Setup setup, JUnitReport junit, Trials trials) {
        this.setup = setup;
        this.trials = trials;
        common = trials.common;
        messages = Messages.of(setup.language, MESSAGES);
        seed = setup.seed.orElseGet(() -> ThreadLocalRandom.current().nextLong(1, RANDOM_SEED_BOUND));
        home = setup.dataDir.toAbsolutePath().normalize().resolveSibling("explore");

        generator = trials.newGenerator(seed);
        cluster = new ExploreCluster(home.resolve("cluster"), trials.cluster, common);
        report = new ExploreReport(common, messages, trials.texts, junit, seed, trials.cluster.kafka);
    }

    public int run() throws Exception {
        OwnFiles.makeFolders(home);
        OwnFiles.requireAlone(home);
        common.patience = Injector.undoPatience(common.options.timeout);
        try (RunLock lock = RunLock.take(home, "The directory " + home, "another exploration");
                Interrupts interrupts = new Interrupts(this::requestStop, this::abandon)) {
            directory = createDirectory();
            return exploreAndReport();
        }
    }

    private Path createDirectory() throws IOException, InterruptedException {
        if (setup.out == null) {
            return OwnFiles.create(Path.of("runs"), LabFolder.name(Clock.systemDefaultZone()));
        }
        trials.prepareDirectory(setup.out, messages);
        return Files.createDirectories(setup.out);
    }

    private int exploreAndReport() throws Exception {
        try {
            try {
                report.print(trials.texts.opening(), seed);
                search();
            } finally {
                // The interrupt flag would abort the cleanup.
                Thread.interrupted();
                cluster.delete();
            }
        } catch (Exception e) {
            int exitCode = report.finish(directory, true);
            if (isStopRequested || common.exit(e).code == Cli.INTERRUPTED) {
                return exitCode;
            }
            throw e;
        }
        return report.finish(directory, false);
    }

    private void search() throws Exception {
        long deadlineNanos = System.nanoTime() + setup.explore.duration.toNanos();
        int maxSchedules = Objects.requireNonNullElse(setup.explore.maxSchedules, Integer.MAX_VALUE);
        do {
            Schedule schedule = generator.next();
            Path runDirectory = directory.resolve("schedule-" + (report.schedules() + 1));
            TrialResult result = runTrial(schedule, runDirectory);
            Schedule injected = trials.withoutSkippedFaults(schedule, result);
            if (result.verdict().equals(TrialResult.SKIPPED)) {
                discard(runDirectory);
                continue;
            }
            report.addSchedule(injected, result, runDirectory, Duration.ofNanos(deadlineNanos - System.nanoTime()));

            if (result.hasFailed()) {
                // An application can fail without a fault, but a scenario needs at least one.
                shrinkAndReplay(injected.faults().isEmpty() ? schedule : injected, result);
                return;
            }
            if (result.hasPassed()) {
                discard(runDirectory);
            }
        } while ((System.nanoTime() - deadlineNanos < 0 || report.schedules() == 0)
                && report.schedules() < maxSchedules
                && report.incomplete() < MAX_INCOMPLETE_SCHEDULES);
    }

    private void shrinkAndReplay(Schedule schedule, TrialResult result) throws Exception {
        save(schedule);
        if (schedule.faults().size() > 1) {
            report.print("explore.shrinking");
        }
        Predicate<TrialResult> isSameFailure = other -> trials.isSameFailure(result, other);
        Schedule smallest = Shrinker.shrink(schedule, isSameFailure, this::runCandidate, this::save);

        report.print("explore.replaying");
        cluster.delete();
        for (int replay = 0; replay < REPLAYS; replay++) {
            TrialResult replayed = runAndDiscard(smallest);
            report.addReplay(replayed, isSameFailure.test(replayed));
        }
    }

    private TrialResult runCandidate(Schedule candidate) throws Exception {
        TrialResult result = runAndDiscard(candidate);
        report.addCandidate(candidate, result);
        return result;
    }

    /** A container may leave files that belong to another user. Their directory can still be moved out of the way. */
    private void discard(Path runDirectory) throws IOException {
        try {
            OwnFiles.delete(runDirectory);
        } catch (AccessDeniedException e) {
            Files.move(
                    runDirectory,
                    Files.createTempDirectory(directory, "undeletable-").resolve("run"));
        }
    }

    private TrialResult runAndDiscard(Schedule schedule) throws Exception {
        Path runDirectory = directory.resolve("trial");
        try {
            return runTrial(schedule, runDirectory);
        } finally {
            discard(runDirectory);
        }
    }

    private TrialResult runTrial(Schedule schedule, Path runDirectory) throws Exception {
        if (isStopRequested) {
            throw new InterruptedException();
        }
        if (cluster.needsStart()) {
            say("explore.starting");
            cluster.start();
        }

        cluster.electPreferredLeaders();
        TrialResult result = trials.run(schedule, runDirectory, cluster.dataDir());
        if (!result.hasRecovered()) {
            cluster.delete();
        } else if (trials.needsEmptyCluster()) {
            cluster.clear();
        }
        return result;
    }

    private void save(Schedule schedule) {
        Path file = directory.resolve("failure.txt");
        try {
            OwnFiles.replace(file, trials.scenario(schedule));
        } catch (IOException e) {
            throw new Cli.Exit(Cli.FAILED, "Cannot write " + file + ": " + OwnFiles.reason(e) + ".");
        }
        report.onSaved(schedule, file, trials.replayCommand(file));
    }

    private void requestStop() {
        isStopRequested = true;
        say("explore.stopping");
    }

    /** Runs after a second Ctrl-C, just before the JVM halts. */
    private void abandon() {
        LivePrograms.killAll();
        say(
                "explore.abandoned",
                Invocation.command(
                        "cluster",
                        List.of("delete", "--data-dir", cluster.dataDir().toString())));
    }

    private void say(String key, Object... args) {
        common.say("%s", messages.text(key, args));
    }
}
