package bench;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Compares the time and the CPU time of crash-test with those of another checkout, such as an earlier release. */
final class CrashTestSpeed {
    private static final long POLL_INTERVAL_MS = 250;

    /** The CPU time is that of the brokers and of crash-test, without the application. */
    private record Cost(double seconds, double cpuSeconds, long records) {}

    private final Commands commands;
    private final Path baseline;
    private final List<String> options;
    private final String application;

    /** @param application a shell command that copies the topic "orders" to the topic "invoices" */
    CrashTestSpeed(Commands commands, Path baseline, List<String> options, String application) {
        this.commands = commands;
        this.baseline = baseline.resolve("jbang");
        this.options = options;
        this.application = application;
    }

    void compare(int rounds) throws Exception {
        // The first run of a checkout builds it, and creates its class data archives.
        measure(commands.jbang(), List.of("--scenario", "none"));
        measure(baseline, List.of("--scenario", "none"));

        List<Double> timeRatios = new ArrayList<>();
        List<Double> cpuRatios = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            Map<Path, Cost> costs = new HashMap<>();
            for (Path launcher :
                    round % 2 == 0 ? List.of(commands.jbang(), baseline) : List.of(baseline, commands.jbang())) {
                costs.put(launcher, measure(launcher, List.of()));
                System.out.println(launcher + ": " + costs.get(launcher));
            }
            timeRatios.add(costs.get(commands.jbang()).seconds / costs.get(baseline).seconds);
            cpuRatios.add(costs.get(commands.jbang()).cpuSeconds / costs.get(baseline).cpuSeconds);
        }

        System.out.println("Ratio of the time: " + Commands.spread(timeRatios));
        System.out.println("Ratio of the CPU time: " + Commands.spread(cpuRatios));
    }

    private Cost measure(Path launcher, List<String> scenario) throws Exception {
        Path run = commands.home.resolve("run");
        Commands.delete(run);
        Path log = commands.home.resolve("crash-test.log");
        Path home = commands.home.resolve(launcher.equals(baseline) ? "baseline" : "candidate");

        List<String> command = new ArrayList<>(List.of(launcher.toString(), "crash-test", "--out", run.toString()));
        command.addAll(List.of("--input", "orders", "--output", "invoices"));
        options.stream()
                .filter(option -> scenario.isEmpty() || !option.startsWith("--scenario="))
                .forEach(command::add);
        command.addAll(scenario);
        command.addAll(List.of("--", application));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("KRAFT_LAB_HOME", home.toString());

        long startNanos = System.nanoTime();
        Process process = builder.start();
        Map<Long, Duration> cpuTimes = new HashMap<>();
        while (!process.waitFor(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
            // The launcher replaces itself with the JVM, so both have the same process ID.
            ProcessHandle.allProcesses()
                    .filter(other -> other.pid() == process.pid() || isBrokerIn(home, other))
                    .forEach(other ->
                            other.info().totalCpuDuration().ifPresent(time -> cpuTimes.put(other.pid(), time)));
        }
        if (process.exitValue() != 0) {
            throw new IOException("crash-test didn't pass: " + Files.readString(log));
        }

        double seconds = (System.nanoTime() - startNanos) / 1e9;
        Number records =
                (Number) JSON.std.mapFrom(run.resolve("verdict.json").toFile()).get("input");
        return new Cost(
                seconds,
                cpuTimes.values().stream().mapToLong(Duration::toMillis).sum() / 1e3,
                records.longValue());
    }

    /** The brokers leave the process tree, and the JDK cuts their long command lines short. */
    private static boolean isBrokerIn(Path home, ProcessHandle process) {
        try {
            String line = Files.readString(
                    Path.of("/proc", String.valueOf(process.pid()), "cmdline"), StandardCharsets.ISO_8859_1);
            return line.contains("kafka.Kafka") && line.contains(home.toString());
        } catch (IOException exited) {
            return false;
        }
    }
}
