///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/Lab.sources.java
// Coursier, which downloads libraries, calls sun.misc.Unsafe, about which the JVM would warn.
//RUNTIME_OPTIONS --sun-misc-unsafe-memory-access=allow
//DESCRIPTION Runs the whole experiment on a real cluster and prints a verdict

package scripts;

import java.io.*;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.*;
import java.util.*;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.*;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.*;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.NamedCluster;
import scripts.lib.core.cli.ReleasablePipe;
import scripts.lib.core.cli.StatusArea;
import scripts.lib.experiments.engine.RecordedRun;
import scripts.lib.experiments.explore.Exploration;
import scripts.lib.experiments.explore.ExploreOptions;
import scripts.lib.experiments.explore.LabTrials;
import scripts.lib.experiments.lab.LabOptions;
import scripts.lib.experiments.lab.LabRun;
import scripts.lib.options.checks.JUnitOption;
import scripts.lib.options.cluster.NodesFolder;
import scripts.lib.steps.killnode.RuntimeKind;

/**
 * Runs the KRaft lab from beginning to end: three nodes, the topics, the load test; then, under a running producer, a
 * scenario; and it compares what was acknowledged with what is in the log. In the classic scenario the active
 * controller is killed, and the next one, so that the quorum is lost, and the nodes are started again until every
 * replica is in sync. Others, or one of your own: docs/guides/scenarios.md.
 *
 * <p>It runs the step scripts in one JVM, and awaits conditions, never a fixed time unless a scenario asks for one.
 */
@Command(
        name = "lab",
        header = {
            "./jbang lab --timeouts fast --records 100000",
            "./jbang lab --scenario rolling-restart --records 10000 --dashboard"
        },
        description = {
            "Runs a complete failure experiment and prints a verdict. It starts a Kafka cluster, runs a load test,"
                    + " injects faults while clients are running, and checks that no acknowledged record was lost.",
            "",
            "The default scenario kills the active controller and then its successor, so that the quorum is lost. It"
                    + " then restarts both nodes."
        })
public class Lab implements Callable<Integer> {
    @Mixin
    public LabOptions choice = new LabOptions();

    @Mixin
    ExploreOptions explore = new ExploreOptions();

    @HelpLayout.Group("Random fault schedules")
    @Option(
            names = "--unsafe",
            description = "Also explore schedules that Kafka doesn't promise to survive, such as a kill combined with a"
                    + " power cut.")
    boolean includesUnsafe;

    @HelpLayout.Group("Output options")
    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Save the run's files in this directory (default: runs/<time>).")
    Path out;

    @Option(
            names = "--lang",
            paramLabel = "en|ru",
            defaultValue = "en",
            description = "Write the output and the generated lab notebook in English or Russian (default:"
                    + " ${DEFAULT-VALUE}).")
    String lang;

    @Option(
            names = "--dashboard",
            paramLabel = "PORT",
            arity = "0..1",
            fallbackValue = "8060",
            description = "Serve a live dashboard of the run on 127.0.0.1, and print its address. The port defaults to"
                    + " ${FALLBACK-VALUE}. Use 0 for any free port.")
    Integer dashboard;

    @HelpLayout.Group("Cluster options")
    @Option(names = "--keep", description = "Leave the cluster running after the experiment.")
    boolean keep;

    @Mixin
    JUnitOption junit = new JUnitOption();

    @Mixin
    NodesFolder home = new NodesFolder();

    @Mixin
    public Cli.Common common = new Cli.Common();

    /** Has the answers to a mystery. */
    public InputStream answers = System.in;

    public static void main(String... args) {
        ReleasablePipe.install();
        System.exit(run(StatusArea.OUT, StatusArea.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Lab script = new Lab();
        return script.junit.around(() -> script.common.run(script, out, err, args), err, args);
    }

    @Override
    public Integer call() throws Exception {
        explore.validate(common.spec.commandLine().getParseResult(), "--unsafe");
        choice.validate(common.spec.commandLine().getParseResult());
        junit.requireUsable();
        if (explore.isRequested()) {
            NamedCluster.warnIfIgnored(common, "--explore");

            Exploration.Setup setup = new Exploration.Setup(explore, choice.mystery.seed(), out, home.dataDir, lang);
            return new Exploration(setup, junit, new LabTrials(Lab::runTrial, common, choice, includesUnsafe)).run();
        }

        requireIntendedCluster();
        return newRun(true).run();
    }

    /** The verdict describes a cluster, so an option must not name another one. A variable may be for other work. */
    private void requireIntendedCluster() {
        boolean isLocalChosen =
                common.isTyped("--data-dir") || (common.isTyped("--runtime") && choice.runtime != RuntimeKind.AUTO);
        Optional<NamedCluster> named = NamedCluster.findOtherThanLab(common);
        if (named.isEmpty()
                || choice.isExternal()
                || (isLocalChosen && named.get().isTyped())) {
            return;
        }

        if (!isLocalChosen) {
            String problem =
                    named.get().describe() + ", but the lab tests a local cluster unless you add --runtime external.";
            Cli.require(!named.get().isTyped(), problem);
            common.say("Warning: %s", problem);
        }

        // The other cluster's credentials would keep the clients from reaching the containers.
        if (!common.isTyped("--command-config")) {
            common.options.commandConfig = null;
        }
    }

    private LabRun newRun(boolean isWholeCommand) {
        LabRun.Output output = new LabRun.Output(out, lang, dashboard);
        RecordedRun.Options options = new RecordedRun.Options(common, junit, keep, isWholeCommand);
        return new LabRun(options, choice, output, home.dataDir, answers);
    }

    /** Runs one schedule of an exploration. */
    private static int runTrial(List<String> args, Path clusterDirectory) throws Exception {
        Lab trial = new Lab();
        trial.common.configure(trial, ExperimentCluster.quiet(), event -> {}, args);
        trial.home.dataDir = clusterDirectory;
        trial.choice.validate(trial.common.spec.commandLine().getParseResult());
        return trial.newRun(false).run();
    }
}
