///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/CrashTest.sources.java
// The compression codecs load native code, and newer JVMs print a warning unless that is enabled.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
// Coursier, which downloads libraries, calls sun.misc.Unsafe, about which the JVM would warn.
//RUNTIME_OPTIONS --sun-misc-unsafe-memory-access=allow
//DESCRIPTION Crashes your application, and checks whether it loses or repeats records

package scripts;

import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import scripts.crashtest.options.ArgumentFiles;
import scripts.crashtest.options.CrashTestOptions;
import scripts.crashtest.run.CrashTestRun;
import scripts.crashtest.run.CrashTrials;
import scripts.crashtest.run.Discovery;
import scripts.crashtest.run.OutDirectory;
import scripts.lib.cluster.embedded.DataDirs;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.NamedCluster;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.ReleasablePipe;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StatusArea;
import scripts.lib.core.cli.WithoutConnection;
import scripts.lib.experiments.engine.RecordedRun;
import scripts.lib.experiments.explore.Exploration;
import scripts.lib.experiments.explore.ExploreOptions;
import scripts.lib.options.checks.JUnitOption;

/** Tests an unmodified application. See docs/guides/test-your-application.md. */
@Command(
        name = "crash-test",
        modelTransformer = WithoutConnection.OwnCluster.class,
        customSynopsis = "crash-test [--input TOPIC] [OPTION...] -- COMMAND...",
        header = {
            "./jbang crash-test -- python3 relay.py",
            "./jbang crash-test --input orders --output invoices -- docker run shop:latest"
        },
        description = {
            "Checks whether your application loses or repeats records. It starts a Kafka cluster, feeds records to the"
                    + " input topic, and runs the application behind a proxy. It then crashes the application at the"
                    + " worst moments, injects Kafka faults, and compares the output with the input. Without --input,"
                    + " it only watches the application, and prints the options that fit it.",
            "",
            "@FILE reads further options from a file, in which # starts a comment. The command line"
                    + " overrides that file, and {env.NAME} stands for an environment variable. The exit code is 0"
                    + " for PASS, 13 for FAIL, 14 for INCOMPLETE, and 12 if the application uses a remote server"
                    + " that you haven't named."
        })
public class CrashTest implements Callable<Integer> {
    @Mixin
    CrashTestOptions options = new CrashTestOptions();

    @Mixin
    ExploreOptions explore = new ExploreOptions();

    @HelpLayout.Group("Random fault schedules")
    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "The seed that selects the schedules for --explore (default: a random seed).")
    Long seed;

    @HelpLayout.Group("Cluster options")
    @Option(names = "--keep", description = "Leave the cluster running, so that you can inspect the topics.")
    boolean keep;

    @HelpLayout.Group("Output options")
    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Save the run's files in this new or empty directory (default: runs/<time>).")
    Path out;

    @Option(
            names = "--replace",
            description = "Delete an earlier run in the --out directory. If it has other files, nothing is deleted.")
    boolean replaces;

    @Mixin
    JUnitOption junit = new JUnitOption();

    @Mixin
    Cli.Common common = new Cli.Common() {
        @Override
        protected Runner runner(Object script, PrintWriter stdout, PrintWriter stderr) {
            // An argument such as @args.txt belongs to the application, and so does everything after its name.
            Runner runner = super.runner(script, stdout, stderr);
            runner.commandLine.setExpandAtFiles(false).setStopAtPositional(true);
            return runner;
        }
    };

    public static void main(String... args) {
        ReleasablePipe.install();
        System.exit(run(StatusArea.OUT, StatusArea.ERR, args));
    }

    /** Runs the command in this process, and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        CrashTest script = new CrashTest();
        return script.junit.around(() -> expandAndRun(script, out, err, args), err, args);
    }

    private static int expandAndRun(CrashTest script, PrintWriter out, PrintWriter err, String... args) {
        List<String> arguments = InputParser.unprotect(args);
        try {
            if (arguments.stream().anyMatch(argument -> argument.startsWith("@"))) {
                arguments = ArgumentFiles.expand(arguments, CommandSpec.forAnnotatedObject(new CrashTest()));
            }
            arguments = script.options.placeholders.expand(arguments, System.getenv());
        } catch (Cli.Exit e) {
            err.println(Cli.printable(ProgramSecrets.in(arguments, Map.of()).hide(e.getMessage())));
            err.flush();
            return e.code;
        }

        return script.common.run(script, out, err, arguments.toArray(String[]::new));
    }

    @Override
    public Integer call() throws Exception {
        for (String option : WithoutConnection.OwnCluster.REJECTED_OPTIONS) {
            if (common.spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new Cli.Exit(Cli.USAGE, "crash-test always starts its own cluster. Remove " + option + ".");
            }
        }

        explore.validate(common.spec.commandLine().getParseResult(), "--seed");
        if (replaces) {
            Cli.require(out != null, "--replace needs --out DIR.");
            OutDirectory.requireOutside(out, options.sourceFiles());
        }
        junit.requireUsable();
        NamedCluster.warnIfIgnored(common, "crash-test");
        options.rejectUnused();
        if (options.isDiscovery()) {
            return new Discovery(options, common, outDirectory()).run();
        }
        if (explore.isRequested()) {
            Cli.require(
                    !options.nodeFiles.hasAny(),
                    "--explore can't use the files of the nodes. Pass their settings with --broker-property.");
            var setup = new Exploration.Setup(explore, Optional.ofNullable(seed), out, DataDirs.defaultDataDir(), "en");
            var trials = new CrashTrials(CrashTest::runTrial, common, options, outDirectory());
            return new Exploration(setup, junit, trials).run();
        }
        return runOnce(Optional.empty());
    }

    private Optional<OutDirectory> outDirectory() {
        Set<Path> ownFiles = Stream.concat(
                        junit.file().stream(), Stream.ofNullable(common.events).map(File::toPath))
                .collect(Collectors.toSet());
        return Optional.ofNullable(out).map(path -> new OutDirectory(path, replaces, ownFiles));
    }

    private int runOnce(Optional<Path> runningCluster) throws Exception {
        var runOptions = new RecordedRun.Options(common, junit, keep, runningCluster.isEmpty());
        return new CrashTestRun(runOptions, options, outDirectory(), runningCluster).runToVerdict();
    }

    /** Runs one schedule of an exploration. */
    private static int runTrial(List<String> args, Path clusterDirectory) throws Exception {
        CrashTest trial = new CrashTest();
        trial.common.configure(
                trial,
                ExperimentCluster.quiet(),
                event -> {},
                trial.options.placeholders.expand(args, System.getenv()));
        return trial.runOnce(Optional.of(clusterDirectory));
    }
}
