package bench;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.cli.Cli;

/** Measures the overhead of the {@code witness} proxy by running the same clients with and without it. */
class WitnessCost {
    private static final int WITNESS_PORT = 28_092;
    private static final String WITNESS_ADDRESS = "localhost:" + WITNESS_PORT;
    private static final int POLL_INTERVAL_MS = 50;

    /** Latency is measured at a rate that the brokers sustain easily. */
    private static final int LATENCY_RECORDS_PER_SECOND = 5_000;

    private static final int LATENCY_RUN_SECONDS = 10;

    private final Commands commands;
    private final Loads loads;
    private final int rounds;
    private final int records;

    /** The proxy's CPU time per record in each round, by client. */
    private final Map<String, List<Double>> cpuMicrosPerRecord = new LinkedHashMap<>();

    private Process witness;

    WitnessCost(Commands commands, Loads loads, int rounds, int records) {
        this.commands = commands;
        this.loads = loads;
        this.rounds = rounds;
        this.records = records;
    }

    void compare() throws Exception {
        witness = startWitness();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", (Object) Cli.Common.LAB_NODES))) {
            awaitWitness();

            loads.interleave(
                    "perf through the witness",
                    () -> measureWitnessCpu("perf", () -> loads.load(admin, loads.perf(WITNESS_ADDRESS))),
                    "perf",
                    () -> loads.load(admin, loads.perf(Cli.Common.LAB_NODES)));
            loads.interleave(
                    "consumer-perf through the witness",
                    () -> measureWitnessCpu("consumer-perf", () -> loads.fetch(WITNESS_ADDRESS)),
                    "consumer-perf",
                    () -> loads.fetch(Cli.Common.LAB_NODES));

            compareLatency(admin);
            printResourceUsage();
        } finally {
            witness.destroyForcibly().waitFor();
        }
    }

    private Process startWitness() throws Exception {
        String command = loads.command("witness", "Witness") + " --listen " + WITNESS_PORT + " -b "
                + Cli.Common.LAB_NODES + " --ledger " + commands.home.resolve("witness.jsonl");
        return new ProcessBuilder(command.split(" +"))
                .redirectErrorStream(true)
                .redirectOutput(witnessOutput().toFile())
                .start();
    }

    private Path witnessOutput() {
        return commands.home.resolve("witness.out");
    }

    private void awaitWitness() throws Exception {
        while (true) {
            if (!witness.isAlive()) {
                throw new IOException("The witness ended: " + Files.readString(witnessOutput()));
            }
            try (Socket probe = new Socket("localhost", WITNESS_PORT)) {
                return;
            } catch (IOException notListeningYet) {
                Thread.sleep(POLL_INTERVAL_MS);
            }
        }
    }

    /** Runs a workload and records how much CPU time the proxy used per record. */
    private Loads.Loaded measureWitnessCpu(String client, Callable<Loads.Loaded> workload) throws Exception {
        double startMicros = witnessCpuMicros();
        Loads.Loaded result = workload.call();

        double microsPerRecord = (witnessCpuMicros() - startMicros) / records;
        cpuMicrosPerRecord.computeIfAbsent(client, key -> new ArrayList<>()).add(microsPerRecord);
        return result;
    }

    private double witnessCpuMicros() {
        return witness.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e3;
    }

    /** Compares the median latencies. The two variants take turns to run first. */
    private void compareLatency(Admin admin) throws Exception {
        System.out.printf("A: perf at %d records/s through the witness%nB: perf%n", LATENCY_RECORDS_PER_SECOND);
        System.out.printf("%5s %9s %9s %9s%n", "round", "A p50 ms", "B p50 ms", "A - B ms");

        List<Double> differencesMs = new ArrayList<>();
        for (int round = 0; round <= rounds; round++) {
            double proxiedMs;
            double directMs;
            if (round % 2 == 1) {
                proxiedMs = medianLatencyMs(admin, WITNESS_ADDRESS);
                directMs = medianLatencyMs(admin, Cli.Common.LAB_NODES);
            } else {
                directMs = medianLatencyMs(admin, Cli.Common.LAB_NODES);
                proxiedMs = medianLatencyMs(admin, WITNESS_ADDRESS);
            }

            // Round 0 only warms up the brokers.
            if (round > 0) {
                double differenceMs = proxiedMs - directMs;
                differencesMs.add(differenceMs);
                System.out.printf(Locale.ROOT, "%5d %9.2f %9.2f %9.2f%n", round, proxiedMs, directMs, differenceMs);
            }
        }

        System.out.println("A - B, median (range), ms: " + Commands.spread(differencesMs));
    }

    private void printResourceUsage() throws Exception {
        cpuMicrosPerRecord.forEach((client, samples) -> {
            List<Double> afterWarmUp = samples.subList(1, samples.size());
            System.out.printf(
                    "The witness's CPU a record of %s, median (range), us: %s%n", client, Commands.spread(afterWarmUp));
        });
        System.out.printf(Locale.ROOT, "The witness's peak memory, MB: %.0f%n", Loads.peakMb(witness.pid()));
    }

    private double medianLatencyMs(Admin admin, String servers) throws Exception {
        Path events = commands.home.resolve("latency.jsonl");
        Files.deleteIfExists(events);
        Loads.freshTopic(admin);

        loads.watch(loads.command("perf", "PerfTest")
                + " --topic bench --record-size 1000"
                + " --throughput " + LATENCY_RECORDS_PER_SECOND
                + " --num-records " + LATENCY_RUN_SECONDS * LATENCY_RECORDS_PER_SECOND
                + " --bootstrap-server " + servers
                + " --events " + events);

        for (String line : Files.readAllLines(events)) {
            Map<String, Object> event = JSON.std.mapFrom(line);
            if (event.get("type").equals("perf-summary")) {
                return ((Number) event.get("p50Ms")).doubleValue();
            }
        }
        throw new IOException("perf has written no summary");
    }
}
