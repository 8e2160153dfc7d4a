package bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.cli.Cli;

/** Compares perf with librdkafka on the lab's cluster. On a stub, Apache's ProducerPerformance takes part too. */
final class ProducerComparison {
    private final Commands commands;
    private final Loads loads;
    private final int records;
    private final Optional<Path> librdkafkaPrefix;

    private interface Target {
        Loads.Loaded send(String command) throws Exception;
    }

    /** @param librdkafkaPrefix the directory that contains lib and include; empty for the system's library */
    ProducerComparison(Commands commands, Loads loads, int records, Optional<Path> librdkafkaPrefix) {
        this.commands = commands;
        this.loads = loads;
        this.records = records;
        this.librdkafkaPrefix = librdkafkaPrefix;
    }

    void withLibrdkafkaOnCluster() throws Exception {
        String servers = Cli.Common.LAB_NODES;
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", (Object) servers))) {
            compare(servers, command -> loads.load(admin, command), "librdkafka", librdkafka(servers));
        }
    }

    void withBothOnStub() throws Exception {
        try (StubBroker stub = new StubBroker()) {
            String servers = stub.bootstrapServers();
            Target target = command -> sendToStub(stub, command);
            String librdkafka = librdkafka(servers);

            compare(servers, target, "ProducerPerformance", apache(servers));
            compare(servers, target, "librdkafka", librdkafka);
        }
    }

    /**
     * The stub leaves the client as the only limit, so the cost of measuring stalls and coverage shows in full.
     *
     * @param baseline another checkout's launcher, whose perf also writes events
     */
    void withEventsOnStub(Optional<Path> baseline) throws Exception {
        try (StubBroker stub = new StubBroker()) {
            String perf = " perf" + loads.perfOptions(stub.bootstrapServers());
            String events = " --events " + commands.home.resolve("events.jsonl");
            String ours = commands.jbang() + perf + events;
            String other = baseline.map(launcher -> launcher + perf + events).orElse(commands.jbang() + perf);

            String otherName = baseline.isPresent() ? "the baseline" : "perf";
            loads.interleave("perf --events", () -> sendToStub(stub, ours), otherName, () -> sendToStub(stub, other));
        }
    }

    private void compare(String servers, Target target, String baselineName, String baseline) throws Exception {
        String perf = commands.jbang() + " perf" + loads.perfOptions(servers);

        // The first run of a script creates its start cache.
        target.send(perf);
        Commands.awaitCaches();
        loads.interleave("perf", () -> target.send(perf), baselineName, () -> target.send(baseline));
    }

    private Loads.Loaded sendToStub(StubBroker stub, String command) throws Exception {
        long before = stub.receivedRecords();
        Loads.Loaded result = loads.send(command);

        long received = stub.receivedRecords() - before;
        if (received != records) {
            throw new IOException("The stub received " + received + " of " + records + " records from " + command);
        }
        return result;
    }

    private String apache(String servers) throws Exception {
        return loads.apacheTool("ProducerPerformance") + loads.perfOptions(servers);
    }

    /** Compiles the C program, and returns its command line. */
    private String librdkafka(String servers) throws Exception {
        Path program = commands.home.resolve("load");
        String searchPaths = librdkafkaPrefix
                .map(prefix -> String.format(" -I%1$s/include -L%1$s/lib -Wl,-rpath,%1$s/lib", prefix.toAbsolutePath()))
                .orElse("");
        loads.watch("cc -O2 -o " + program + " " + commands.repository.resolve("bench/librdkafka.c") + searchPaths
                + " -lrdkafka");

        return program + " " + StubBroker.TOPIC + " " + records + " 1000 bootstrap.servers=" + servers
                + Loads.PRODUCER_PROPERTIES;
    }
}
