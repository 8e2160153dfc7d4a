package bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures how long the built-in scenarios of crash-test take for a Python sink that writes to PostgreSQL. */
final class ScenarioTimes {
    private static final List<String> SCENARIOS = List.of("none", "calls", "all");

    private final Commands commands;

    ScenarioTimes(Commands commands) {
        this.commands = commands;
    }

    void measure(int rounds) throws Exception {
        commands.jbang("crash-test", "--version");
        new LabTime(commands, "").warmUp();

        Map<String, List<Double>> seconds = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (String scenario : SCENARIOS) {
                seconds.computeIfAbsent(scenario, unused -> new ArrayList<>()).add(time(scenario));
            }
        }
        seconds.forEach((scenario, times) -> System.out.println(scenario + ", seconds: " + Commands.spread(times)));
    }

    /** The variables PGPORT and PGUSER select a test database on this machine. */
    private double time(String scenario) throws Exception {
        Path run = commands.home.resolve("run");
        Commands.delete(run);
        Path log = commands.home.resolve("crash-test.log");
        String database = "db=127.0.0.1:" + System.getenv().getOrDefault("PGPORT", "5432");
        List<String> command =
                new ArrayList<>(List.of(commands.jbang().toString(), "crash-test", "--out", run.toString()));
        command.addAll(List.of("--scenario", scenario, "--input", "orders", "--dependency", database));
        command.addAll(List.of("--output-command", "psql -h {db.host} -At -c 'SELECT id FROM orders'", "--"));
        command.addAll(
                List.of("PGHOST={db.host}", "PGPORT={db.port}", "python3", "examples/frameworks/postgres_sink.py"));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("KRAFT_LAB_HOME", commands.home.toString());

        long startNanos = System.nanoTime();
        if (builder.start().waitFor() != 0) {
            throw new IOException("crash-test didn't pass: " + Files.readString(log));
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
