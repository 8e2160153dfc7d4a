///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
//SOURCES ../scripts/Lab.java
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1

package bench;

import java.io.File;
import java.io.FileWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.lab.LabFolder;
import scripts.lib.experiments.lab.LabJournal;
import scripts.lib.experiments.lab.LabNotebook;
import scripts.lib.experiments.lab.LabReport;
import scripts.lib.experiments.lab.LabVerdict;

/**
 * Measures how long the lab takes from its last check until the HTML report is written, and compares the result with
 * another revision. The revisions run alternately. Each measurement uses a new JVM, because a real lab hasn't loaded
 * the reporting classes at that point either.
 *
 * <pre>git worktree add /tmp/before REVISION; cp bench/LabEnd.java /tmp/before/bench
 * ./jbang bench/LabEnd.java runs/big /tmp/before 5</pre>
 */
class LabEnd {
    /** Matches the events that the lab appends when it finishes. They are removed before each measurement. */
    private static final String FINAL_EVENTS = ".*\"type\":\"(outage|availability|wait|busy)\".*";

    private LabEnd() {}

    /**
     * The arguments are a run directory, a checkout of the baseline revision, and the number of rounds. The child JVMs
     * receive only a run directory and take one measurement.
     */
    public static void main(String... args) throws Exception {
        Path run = Path.of(args[0]);
        if (args.length == 1) {
            System.out.println(measure(run));
            return;
        }

        String currentClassPath = System.getProperty("java.class.path");
        String baselineClassPath = buildAndGetClassPath(new File(args[1]));
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < Integer.parseInt(args[2]); round++) {
            double baselineSeconds;
            double currentSeconds;
            if (round % 2 == 0) {
                baselineSeconds = measureInNewJvm(baselineClassPath, run);
                currentSeconds = measureInNewJvm(currentClassPath, run);
            } else {
                currentSeconds = measureInNewJvm(currentClassPath, run);
                baselineSeconds = measureInNewJvm(baselineClassPath, run);
            }
            ratios.add(currentSeconds / baselineSeconds);
            System.out.printf(
                    "%.2f s, before %.2f s: %.2f%n", currentSeconds, baselineSeconds, currentSeconds / baselineSeconds);
        }

        Collections.sort(ratios);
        double median = ratios.get(ratios.size() / 2);
        System.out.printf("%.2f (%.2f to %.2f)%n", median, ratios.get(0), ratios.get(ratios.size() - 1));
    }

    private static String buildAndGetClassPath(File checkout) throws IOException {
        jbang(checkout, "build", "bench/LabEnd.java");
        return jbang(checkout, "info", "classpath", "bench/LabEnd.java");
    }

    private static String jbang(File checkout, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("./jbang"));
        command.addAll(List.of(arguments));
        Process jbang = new ProcessBuilder(command)
                .directory(checkout)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return new String(jbang.getInputStream().readAllBytes()).strip();
    }

    /** Takes one measurement in a new JVM, on a temporary copy of the run. Returns seconds. */
    private static double measureInNewJvm(String classPath, Path run) throws Exception {
        Path copy = Files.createTempDirectory("lab-end");
        try (Stream<String> events = Files.lines(run.resolve("events.jsonl"))) {
            Files.write(copy.resolve("events.jsonl"), (Iterable<String>)
                    events.filter(line -> !line.matches(FINAL_EVENTS))::iterator);
        }
        for (String name : List.of("perf.hlog", "consumers.jsonl")) {
            if (Files.exists(run.resolve(name))) {
                Files.copy(run.resolve(name), copy.resolve(name));
            }
        }

        Process child = new ProcessBuilder(
                        "java", "-XX:TieredStopAtLevel=1", "-cp", classPath, LabEnd.class.getName(), copy.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(child.getInputStream().readAllBytes()).strip();

        try (Stream<Path> files = Files.list(copy)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(copy);
        return Double.parseDouble(output);
    }

    /** Writes the final outputs of a run without any check results, and returns the elapsed seconds. */
    private static double measure(Path run) throws Exception {
        Cli.Common common = new Cli.Common();
        common.out = new PrintWriter(Writer.nullWriter());
        common.err = new PrintWriter(System.err, true);
        Writer events = new FileWriter(run.resolve("events.jsonl").toFile(), true);

        long startNanos = System.nanoTime();
        try (LabJournal journal = new LabJournal(common, LabJournal.messages("en"), events, event -> {})) {
            LabNotebook.Run description = new LabNotebook.Run("A run", "lab", false, 3);
            LabReport report = new LabReport(common, journal, new LabFolder(run), description, Integer.MAX_VALUE);
            LabVerdict verdict = new LabVerdict("critical_data", "test_topic");
            report.write(verdict, new LabVerdict.End("classic", "INCOMPLETE: a measurement", Duration.ofSeconds(1)));
            report.writePage();
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
