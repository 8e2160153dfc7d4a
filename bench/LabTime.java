package bench;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Compares the run time and the outages of the whole lab with and without batched replication. */
final class LabTime {
    private static final String BATCHED = "--batch-replication";
    private static final String WHOLE_COMMAND = "whole command";
    private static final String OWN_TIME = "without waits for Kafka";
    private static final long ARCHIVE_TIMEOUT_NANOS = 120_000_000_000L;
    private static final long ARCHIVE_POLL_INTERVAL_MS = 200;

    private final Commands commands;
    private final String labOptions;

    LabTime(Commands commands, String labOptions) {
        this.commands = commands;
        this.labOptions = labOptions;
    }

    void compare(int rounds) throws Exception {
        warmUp();

        List<Map<String, Double>> batchedRuns = new ArrayList<>();
        List<Map<String, Double>> defaultRuns = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            if (round % 2 == 1) {
                batchedRuns.add(measure("A", BATCHED));
                defaultRuns.add(measure("B", ""));
            } else {
                defaultRuns.add(measure("B", ""));
                batchedRuns.add(measure("A", BATCHED));
            }
        }

        printTable(batchedRuns, defaultRuns);
    }

    /** A first run builds the script and creates the class data sharing archives. */
    void warmUp() throws Exception {
        commands.time(commands.jbang() + " lab --timeouts fast --records 1000 --out " + emptyRunDirectory());

        long deadlineNanos = System.nanoTime() + ARCHIVE_TIMEOUT_NANOS;
        while (!commands.hasBrokerArchive() && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(ARCHIVE_POLL_INTERVAL_MS);
        }
    }

    private Path emptyRunDirectory() throws Exception {
        Path run = commands.home.resolve("run");
        Commands.delete(run);
        return run;
    }

    /** Runs the lab, and returns its figures in seconds. */
    private Map<String, Double> measure(String label, String option) throws Exception {
        Path run = emptyRunDirectory();
        double wallSeconds = commands.time(commands.jbang() + " lab " + labOptions + " " + option + " --out " + run)
                .wall();
        Map<String, Object> verdict =
                JSON.std.mapFrom(run.resolve("verdict.json").toFile());

        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put(WHOLE_COMMAND, wallSeconds);
        figures.put(OWN_TIME, wallSeconds - seconds(verdict.get("waitedForKafkaMs")));
        for (String line : Files.readAllLines(run.resolve("events.jsonl"))) {
            addFigure(JSON.std.mapFrom(line), figures);
        }

        System.out.println(label + ": " + figures);
        return figures;
    }

    private static void addFigure(Map<String, Object> event, Map<String, Double> figures) {
        if ("Load test".equals(event.get("phase")) && "end".equals(event.get("state"))) {
            figures.put("load test step", seconds(event.get("ms")));
        } else if ("outage".equals(event.get("type")) && event.get("gap") instanceof Map<?, ?> stall) {
            figures.put("outage " + event.get("number") + ", first write", seconds(event.get("firstAckMs")));
            figures.put("outage " + event.get("number") + ", longest stall", seconds(stall.get("ms")));
        }
    }

    private static double seconds(Object milliseconds) {
        return ((Number) milliseconds).doubleValue() / 1000;
    }

    private static void printTable(List<Map<String, Double>> current, List<Map<String, Double>> baseline) {
        String row = "%-24s %-26s %-26s %s%n";
        System.out.printf(Locale.ROOT, row, "median (range), s", "A: batched", "B: default", "ratio A/B");

        for (String figure : current.get(0).keySet()) {
            List<Double> currentValues = current.stream()
                    .map(run -> run.getOrDefault(figure, Double.NaN))
                    .toList();
            List<Double> baselineValues = baseline.stream()
                    .map(run -> run.getOrDefault(figure, Double.NaN))
                    .toList();
            List<Double> ratios = new ArrayList<>();
            for (int round = 0; round < currentValues.size(); round++) {
                ratios.add(currentValues.get(round) / baselineValues.get(round));
            }
            System.out.printf(
                    Locale.ROOT,
                    row,
                    figure,
                    Commands.spread(currentValues),
                    Commands.spread(baselineValues),
                    Commands.spread(ratios));
        }
    }
}
