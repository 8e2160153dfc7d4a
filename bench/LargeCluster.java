package bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.lib.core.cli.Cli;

/** Compares {@code watch-isr --once} with Apache's TopicCommand on 1,000 topics with 5,000 partitions, on Linux. */
class LargeCluster {
    private static final int TOPICS_PER_STEP = 100;
    private static final int STEPS = 10;
    private static final int SAMPLE_INTERVAL_MS = 5;

    private final Commands commands;
    private final int rounds;

    private record Usage(double seconds, double peakMb) {}

    LargeCluster(Commands commands, int rounds) {
        this.commands = commands;
        this.rounds = rounds;
    }

    void compare() throws Exception {
        launch("cluster up --fresh --heap 1g");
        createTopics(0);
        List<Double> smallMb = compareWithApache("100 topics");

        for (int step = 1; step < STEPS; step++) {
            createTopics(step);
        }
        launch("watch-isr --until in-sync --timeout 5m");
        printGrowth(compareWithApache("1,000 topics"), smallMb);

        launch("kill-node 3 --force");
        launch("watch-isr --until under-replicated --timeout 5m");
        printGrowth(compareWithApache("1,000 topics and a dead broker"), smallMb);
    }

    private void createTopics(int step) throws Exception {
        var names = IntStream.range(0, TOPICS_PER_STEP).mapToObj(number -> "topic-" + step + "-" + number);
        launch("create-topic --partitions 5 --timeout 5m " + names.collect(Collectors.joining(" ")));
    }

    private void launch(String arguments) throws Exception {
        commands.time(commands.jbang() + " " + arguments);
    }

    /** Prints the ratio of the times, and returns the peak memory of watch-isr in each round. */
    private List<Double> compareWithApache(String title) throws Exception {
        List<String> ours = List.of(commands.jbang().toString(), "watch-isr", "--once");
        List<String> theirs = List.of(
                Commands.java(),
                "-cp",
                commands.apacheTools(),
                "org.apache.kafka.tools.TopicCommand",
                "--bootstrap-server",
                Cli.Common.LAB_NODES,
                "--describe",
                "--under-min-isr-partitions");

        // The first runs fill the launcher's caches, and warm up the brokers.
        for (List<String> command : List.of(ours, theirs, ours, theirs)) {
            measure(command);
        }

        List<Double> ratios = new ArrayList<>();
        List<Double> peaksMb = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            Map<List<String>, Usage> usage = new HashMap<>();
            for (List<String> command : round % 2 == 0 ? List.of(ours, theirs) : List.of(theirs, ours)) {
                usage.put(command, measure(command));
            }
            ratios.add(usage.get(ours).seconds / usage.get(theirs).seconds);
            peaksMb.add(usage.get(ours).peakMb);
        }
        System.out.printf(
                "%s: time A/B %s, peak of A in MB %s%n", title, Commands.spread(ratios), Commands.spread(peaksMb));
        return peaksMb;
    }

    private void printGrowth(List<Double> largeMb, List<Double> smallMb) {
        var ratios = IntStream.range(0, rounds).mapToObj(round -> largeMb.get(round) / smallMb.get(round));
        System.out.println("  memory compared with 100 topics: " + Commands.spread(ratios.toList()));
    }

    /** The launcher replaces itself with the JVM, so the process that is started is the one to measure. */
    private Usage measure(List<String> command) throws Exception {
        Path log = commands.home.resolve("out");
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("KRAFT_LAB_HOME", commands.home.toString());

        long startNanos = System.nanoTime();
        Process process = builder.start();
        double peakMb = 0;
        while (!process.waitFor(SAMPLE_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
            peakMb = Math.max(peakMb, Loads.peakMb(process.pid()));
        }
        if (process.exitValue() != 0) {
            throw new IOException(command.get(0) + " failed: " + Files.readString(log));
        }
        return new Usage((System.nanoTime() - startNanos) / 1e9, peakMb);
    }
}
