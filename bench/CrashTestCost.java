package bench;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures the time and the memory of crash-test's default scenario, at the default rate and at ten times that. */
final class CrashTestCost {
    private static final int DEFAULT_RATE = 200;
    private static final int RATE_FACTOR = 10;
    private static final long POLL_INTERVAL_MS = 200;

    /** The memory is the peak resident size of crash-test's own JVM, without the brokers and the application. */
    private record Cost(double seconds, double megabytes, double records) {}

    private final Commands commands;
    private final String application;

    /** @param application a shell command that copies the topic "orders" to the topic "invoices" */
    CrashTestCost(Commands commands, String application) {
        this.commands = commands;
        this.application = application;
    }

    void compare(int rounds) throws Exception {
        new LabTime(commands, "").warmUp();
        System.out.println("The first run doesn't count, because it may have to build the application.");
        measure(DEFAULT_RATE);

        List<Cost> usual = new ArrayList<>();
        List<Cost> tenfold = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            usual.add(measure(DEFAULT_RATE));
            tenfold.add(measure(RATE_FACTOR * DEFAULT_RATE));
        }

        List<Double> memoryRatios = new ArrayList<>();
        List<Double> recordRatios = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            memoryRatios.add(tenfold.get(round).megabytes / usual.get(round).megabytes);
            recordRatios.add(tenfold.get(round).records / usual.get(round).records);
        }
        System.out.println("Default rate, seconds: "
                + Commands.spread(usual.stream().map(Cost::seconds).toList()));
        System.out.println("Ratio of the records: " + Commands.spread(recordRatios));
        System.out.println("Ratio of the memory: " + Commands.spread(memoryRatios));
    }

    private Cost measure(int rate) throws Exception {
        Path run = commands.home.resolve("run");
        Commands.delete(run);
        Path log = commands.home.resolve("crash-test.log");
        ProcessBuilder builder = new ProcessBuilder(
                        commands.jbang().toString(),
                        "crash-test",
                        "--input",
                        "orders",
                        "--output",
                        "invoices",
                        "--rate",
                        String.valueOf(rate),
                        "--out",
                        run.toString(),
                        "--",
                        application)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("KRAFT_LAB_HOME", commands.home.toString());

        long startNanos = System.nanoTime();
        Process process = builder.start();
        double megabytes = 0;
        while (!process.waitFor(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
            megabytes = Math.max(megabytes, peakMegabytes(process.pid()));
        }
        if (process.exitValue() != 0) {
            throw new IOException("crash-test didn't pass: " + Files.readString(log));
        }

        Number records =
                (Number) JSON.std.mapFrom(run.resolve("verdict.json").toFile()).get("input");
        Cost cost = new Cost((System.nanoTime() - startNanos) / 1e9, megabytes, records.doubleValue());
        System.out.println("--rate " + rate + ": " + cost);
        return cost;
    }

    /** The launcher replaces itself with the JVM, so both have the same process ID. */
    private static double peakMegabytes(long pid) {
        try {
            return Files.readAllLines(Path.of("/proc", String.valueOf(pid), "status")).stream()
                    .filter(line -> line.startsWith("VmHWM:"))
                    .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")) / 1024)
                    .sum();
        } catch (IOException exited) {
            return 0;
        }
    }
}
