package bench;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.cli.Cli;

/** Compares clients that connect through a witness with the same ones that connect directly. */
class WitnessCost {
    private static final int PORT = 28_092;
    private static final String THROUGH = "localhost:" + PORT;
    private static final int SLOW_RATE = 5_000;

    private final Commands commands;
    private final Loads loads;
    private final int rounds;
    private final int records;
    private final Map<String, List<Double>> cpu = new LinkedHashMap<>();

    private Process witness;

    WitnessCost(Commands commands, Loads loads, int rounds, int records) {
        this.commands = commands;
        this.loads = loads;
        this.rounds = rounds;
        this.records = records;
    }

    void compare() throws Exception {
        witness = new ProcessBuilder((loads.command("witness", "Witness") + " --listen " + PORT + " -b "
                                + Cli.Common.LAB_NODES + " --ledger " + commands.home.resolve("witness.jsonl"))
                        .split(" +"))
                .redirectErrorStream(true)
                .redirectOutput(commands.home.resolve("witness.out").toFile())
                .start();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", (Object) Cli.Common.LAB_NODES))) {
            awaitWitness();
            loads.interleave(
                    "perf through the witness",
                    () -> watched("perf", () -> loads.load(admin, loads.perf(THROUGH))),
                    "perf",
                    () -> loads.load(admin, loads.perf(Cli.Common.LAB_NODES)));
            loads.interleave(
                    "consumer-perf through the witness",
                    () -> watched("consumer-perf", () -> loads.fetch(THROUGH)),
                    "consumer-perf",
                    () -> loads.fetch(Cli.Common.LAB_NODES));
            compareLatency(admin);
        } finally {
            witness.destroyForcibly().waitFor();
        }
    }

    private void awaitWitness() throws Exception {
        while (true) {
            if (!witness.isAlive()) {
                throw new IOException("The witness ended: " + Files.readString(commands.home.resolve("witness.out")));
            }
            try (Socket open = new Socket("localhost", PORT)) {
                return;
            } catch (IOException notYet) {
                Thread.sleep(50);
            }
        }
    }

    /** Runs a client through the witness, whose CPU a record it notes. */
    private Loads.Loaded watched(String client, Callable<Loads.Loaded> run) throws Exception {
        double before = cpuUs();
        Loads.Loaded result = run.call();
        cpu.computeIfAbsent(client, c -> new ArrayList<>()).add((cpuUs() - before) / records);
        return result;
    }

    private double cpuUs() {
        return witness.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e3;
    }

    /** Compares the median latency at a rate that the brokers reach easily, and prints what the witness has used. */
    private void compareLatency(Admin admin) throws Exception {
        List<Double> differences = new ArrayList<>();
        System.out.printf("A: perf at %d records/s through the witness%nB: perf%n", SLOW_RATE);
        System.out.printf("%5s %9s %9s %9s%n", "round", "A p50 ms", "B p50 ms", "A - B ms");
        for (int i = 0; i <= rounds; i++) { // round 0 warms the brokers
            double a = i % 2 == 1 ? median(admin, THROUGH) : 0;
            double b = median(admin, Cli.Common.LAB_NODES);
            if (i % 2 == 0) {
                a = median(admin, THROUGH);
            }
            if (i == 0) {
                continue;
            }
            differences.add(a - b);
            System.out.printf(Locale.ROOT, "%5d %9.2f %9.2f %9.2f%n", i, a, b, a - b);
        }
        System.out.println("A - B, median (range), ms: " + Commands.spread(differences));
        cpu.forEach((client, us) -> System.out.printf(
                "The witness's CPU a record of %s, median (range), us: %s%n",
                client, Commands.spread(us.subList(1, us.size())))); // without round 0
        System.out.printf(Locale.ROOT, "The witness's peak memory, MB: %.0f%n", Loads.peakMb(witness.pid()));
    }

    private double median(Admin admin, String servers) throws Exception {
        Path events = commands.home.resolve("latency.jsonl");
        Files.deleteIfExists(events);
        Loads.freshTopic(admin);
        loads.watch(loads.command("perf", "PerfTest") + " --topic bench --record-size 1000 --throughput " + SLOW_RATE
                + " --num-records " + 10 * SLOW_RATE + " --bootstrap-server " + servers + " --events " + events);
        for (String line : Files.readAllLines(events)) {
            Map<String, Object> event = JSON.std.mapFrom(line);
            if (event.get("type").equals("perf-summary")) {
                return ((Number) event.get("p50Ms")).doubleValue();
            }
        }
        throw new IOException("perf has written no summary");
    }
}
