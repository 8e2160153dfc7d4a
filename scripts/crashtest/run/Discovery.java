package scripts.crashtest.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import scripts.crashtest.app.Observation;
import scripts.crashtest.app.live.AppDirectories;
import scripts.crashtest.app.live.AppProbe;
import scripts.crashtest.app.live.AppSession;
import scripts.crashtest.app.live.AppSetup;
import scripts.crashtest.checks.Clues;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.options.CrashTestOptions;
import scripts.crashtest.options.FoundOptions;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.PrivateCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Session;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RunLock;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.scenario.ScenarioSettings;

/** Watches an application on a new cluster, and prints the options that fit it. It gives no verdict. */
public record Discovery(CrashTestOptions options, Cli.Common common, Optional<OutDirectory> out) {
    private static final String OPTIONS_FILE = "crash-test.args";

    /** Returns the exit code, which is 0 only if the options are enough for a test. */
    public int run() throws Exception {
        options.validate();
        Timeouts timeouts = Objects.requireNonNullElse(options.timeouts, Timeouts.FAST);
        AppSetup setup = options.toSetup(timeouts, true, common);
        Path directory = createDirectory(out);

        PrivateCluster cluster = PrivateCluster.in(
                CrashTestRun.clustersDirectory(),
                timeouts,
                directory.toAbsolutePath(),
                common,
                LabJournal.messages("en"));
        try (RunLock lock = cluster.reserve();
                RunLock directoryLock = RunLock.take(directory, "The directory " + directory, "a crash-test");
                AutoCloseable nodes = cluster::discard;
                HistoryFile history = new HistoryFile(directory, Families.CODEC, common.secrets)) {
            common.say("Without --input, crash-test only looks for the options. Starting a Kafka cluster ...");
            cluster.require(new ScenarioSettings().clusterRequest(options.kafka));
            cluster.brokerProperties = options.effectiveBrokerProperties();
            cluster.up(line -> {});

            history.accept(setup.run().header());
            Session connection = cluster.session.forStep("crash-test", ExperimentCluster.quiet(), event -> {});
            var directories = new AppDirectories(directory, cluster.dataDir().orElseThrow());
            AppSession session = new AppSession(setup, connection, directories, history);
            try (AutoCloseable logs = common.logs::close;
                    AutoCloseable application = session::close) {
                common.say("Starting the application ...");
                Observation seen = new AppProbe(session).run(line -> common.say("%s", Cli.printable(line)));
                var found = new FoundOptions(
                        seen,
                        session.describeLog(),
                        options.repeatedOptions(),
                        options.command(),
                        setup.run().secrets());
                explain(seen, found, session);
                return present(found, directory.resolve(OPTIONS_FILE));
            }
        }
    }

    static Path createDirectory(Optional<OutDirectory> out) throws IOException, InterruptedException {
        if (out.isEmpty()) {
            return OwnFiles.create(Path.of("runs"), LabFolder.name(Clock.systemDefaultZone()));
        }
        out.get().prepare();
        LabFolder.markAsRun(Files.createDirectories(out.get().path()), "crash-test");
        return out.get().path();
    }

    /** An application that rejects the records may still write them to a dead-letter topic. */
    private void explain(Observation seen, FoundOptions found, AppSession session) throws InterruptedException {
        List<String> lines = new ArrayList<>(seen.problem().stream().toList());
        Optional<Evidence.Symptoms> signs = session.describeSymptoms();
        if (!found.isComplete()) {
            signs.ifPresent(symptoms -> {
                lines.addAll(Clues.aboutPorts(symptoms));
                symptoms.unusedDependencies().forEach(name -> lines.add(Clues.aboutUnused(name)));
            });
        }
        if (!found.isComplete() || signs.filter(Evidence.Symptoms::loggedErrors).isPresent()) {
            lines.addAll(session.describeLog());
        }
        lines.forEach(line -> common.say("%s", Cli.printable(line)));
    }

    private int present(FoundOptions found, Path file) throws IOException {
        EarlierResult.keep(file).ifPresent(earlier -> common.say("%s", Cli.printable(earlier.describe())));
        Files.write(file, found.lines());
        common.emit(
                "crash-test-options", "complete", found.isComplete(), "file", file.toString(), "lines", found.lines());
        if (!common.json) {
            found.lines().forEach(line -> common.out.println(Cli.printable(line)));
            common.out.flush();
        }

        String next = Invocation.adaptCommand(Invocation.command("crash-test", List.of("@" + file)));
        String advice = found.isComplete()
                ? "The options are in %s. To run the test"
                : "Complete the options in %s, and then run";
        common.say("Nothing has been tested yet. " + advice + ": %s", Cli.printable(file), Cli.printable(next));
        return found.isComplete() ? Cli.OK : Cli.INCOMPLETE;
    }
}
