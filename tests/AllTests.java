///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.junit.jupiter:junit-jupiter:6.1.3
//DEPS org.junit.platform:junit-platform-launcher:6.1.3
//SOURCES scripts/**.java support/*.java toolkit/*.java compatibility/*.java
//SOURCES ../scripts/all/AllCommands.java
//FILES hang-messages.properties=resources/hang-messages.properties
//FILES junit-platform.properties=resources/junit-platform.properties
//FILES META-INF/services/org.junit.platform.launcher.LauncherSessionListener=resources/META-INF/services/org.junit.platform.launcher.LauncherSessionListener
// A JVM links each string concatenation when it first runs it, and most of those in a test run only once.
//COMPILE_OPTIONS -XDstringConcat=inline
// The runner mostly waits for its lanes, so the optimizing compiler would only take their CPU time.
//RUNTIME_OPTIONS -XX:CompilationMode=quick-only
//DESCRIPTION Runs the tests of kraft-lab

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.Timer;
import java.util.TimerTask;
import support.Repository;
import support.TestExecution;
import support.TestLane;
import support.TestOptions;
import support.TestReport;
import support.TestScheduler;
import support.TestSelection;

/** The entry point of {@code ./jbang test}. It exits with 0 only if at least one test passed and none failed. */
class AllTests {
    private static final long PROGRESS_INTERVAL_MS = 20_000;
    private static final int EXIT_USAGE = 2;

    public static void main(String... args) throws Exception {
        TestOptions options = parseOrExit(List.of(args));
        if (options.lane() != null) {
            TestExecution.run(options, outcome -> {
                System.out.println((options.failsOnSkip() ? outcome.withSkipAsFailure() : outcome).toLine());
            });
            System.out.println(TestLane.FINISHED);
            System.exit(0);
        }

        Set<String> methods = TestSelection.findMethods(options);
        if (methods.isEmpty()) {
            System.err.println(
                    "No test matches '" + String.join(" ", args) + "'. '--help' explains how to select tests.");
            System.exit(1);
        }

        TestReport report = new TestReport(System.out, options.verbose(), methods.size());
        report.println("Running " + methods.size() + " test methods. '--help' lists the options.");
        Timer progress = printProgressRegularly(report);

        new TestScheduler(options, List.of(args), report).run();

        progress.cancel();
        report.requireOutcomes(methods);
        report.writeDurations(Repository.ROOT.resolve(
                "target/durations/" + options.tier().name().toLowerCase(Locale.ROOT) + ".tsv"));
        report.printSummary();
        System.exit(report.isSuccess() ? 0 : 1);
    }

    private static TestOptions parseOrExit(List<String> args) throws IOException {
        if (args.contains("--help") || args.contains("-h")) {
            System.out.print(Files.readString(Repository.ROOT.resolve("tests/help/test.txt")));
            System.exit(0);
        }

        try {
            return TestOptions.parse(args);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + " (see --help)");
            System.exit(EXIT_USAGE);
            throw e;
        }
    }

    private static Timer printProgressRegularly(TestReport report) {
        TimerTask task = new TimerTask() {
            @Override
            public void run() {
                report.printProgress();
            }
        };
        Timer timer = new Timer("progress", true);
        timer.schedule(task, PROGRESS_INTERVAL_MS, PROGRESS_INTERVAL_MS);
        return timer;
    }
}
