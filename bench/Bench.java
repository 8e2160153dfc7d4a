///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//SOURCES Accuracy.java Loads.java Commands.java LabTime.java ProducerComparison.java StubBroker.java WitnessCost.java
//SOURCES CrashTestCost.java CrashTestSpeed.java ProxyLatency.java ScenarioTimes.java ../scripts/CrashTest.java
//SOURCES CatalogStart.java EventDelay.java LargeCluster.java LargeInputs.java MaskingCost.java
//SOURCES PlainBroker.java Workload.java WorkloadComparison.java
//SOURCES ../scripts/Cluster.java ../tests/support/KnownServer.java
//SOURCES ../scripts/sources/LoadTest.sources.java ../scripts/sources/Watcher.sources.java
//DESCRIPTION Side by side with what people use today: starting three brokers, asking for the controller, loading a topic

package bench;

import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.Properties;
import java.util.concurrent.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.storage.Formatter;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.connection.Clients;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.steps.watchisr.WatchSettings;
import scripts.lib.steps.watchisr.Watcher;

/**
 * Each round runs ours and theirs in turn (A B, B A, ...) and gives a ratio; the result is the median of the ratios
 * with their range.
 *
 * <p>{@code start}: the whole command {@code ./jbang cluster up --fresh}, storage format and the script's own JVM
 * included, against three {@code java -cp ... kafka.Kafka} on storage that was formatted before the clock started:
 * until three brokers are registered and unfenced.
 *
 * <p>{@code command}: the first answer of each step, as a whole command, against {@code java -cp ...} with Apache's
 * tool of that purpose, and {@code kcat -L}. It starts each step through the launcher and through the catalog, and
 * needs kcat.
 *
 * <p>{@code workloads}: see {@link WorkloadComparison}. Peak memory is known only on Linux.
 *
 * <p>{@code librdkafka}: {@code perf} against a small C program on librdkafka, the client of most other languages.
 * It needs a C compiler, and either librdkafka-dev or {@code --librdkafka}.
 *
 * <p>{@code stub}: those two producers and Apache's ProducerPerformance against {@link StubBroker}, which shows the
 * limit of each client.
 *
 * <p>{@code coverage}: {@code perf --events} on that stub, against {@code perf} without events or that of --baseline.
 *
 * <p>{@code lab}: the whole command {@code ./jbang lab}, with and without {@code --batch-replication}.
 *
 * <p>{@code crash-test}: the time of its default scenario, and its memory with ten times as many records (Linux only).
 * {@code crash-scenarios}: the times of its other scenarios, with PostgreSQL. {@code dependency-proxy}: the latency
 * that its proxy adds to a call.
 *
 * <p>{@code ledger}: the JVM of {@code resilient-producer} with and without --ledger, at --rate: records/s over the
 * time that it prints, and CPU of the process.
 *
 * <p>{@code consumer-ledger}: the JVM of {@code resilient-consumer} with and without --ledger, as fast as three members
 * can process a topic: records/s from the first to the last record, and CPU of the process.
 *
 * <p>{@code check}: the JVM of {@code check-delivery} against that of Apache's ConsumerPerformance, on one topic that
 * resilient-producer has filled: whole processes, from start to exit, both {@code java <the same options> -cp ...} with
 * the same kafka-clients; A reads the ledger as well.
 *
 * <p>{@code witness}: {@code perf} and {@code consumer-perf} through a {@code witness} against the same directly: the
 * records/s that they print, the median latency at 5,000 records/s, and what the witness uses.
 *
 * <p>{@code scale}: on 10,000 partitions with three replicas each, {@code ./jbang watch-isr --once} and {@code
 * ./jbang kill-node controller --dry-run} against {@code java -cp ... TopicCommand --describe}, whole commands; and how
 * long watch-isr takes to look again while it runs.
 *
 * <p>{@code topics}: see {@link LargeCluster}. {@code large}: see {@link LargeInputs}. {@code events}: see {@link
 * EventDelay}.
 *
 * <p>{@code accuracy}: the rate and latencies that {@code perf} reports for a simulated server, its CPU share, and how
 * soon commands exit after their timeout. It needs no cluster.
 *
 * <p>{@code paused-broker}: the mean latency that {@code perf} and Apache's ProducerPerformance report while a broker
 * is paused for five seconds, against the broker's own timestamps.
 *
 * <p>{@code soak}: no comparison. Repeats {@code ./jbang test --soak}: the tests with many repetitions or very
 * large inputs. Exit 1 if any round failed.
 *
 * <pre>./jbang bench/Bench.java start --rounds 7</pre>
 */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = "Ratios of kraft-lab to what people use today; below 1 is better.")
class Bench implements Callable<Integer> {
    private static final String BENCHMARKS =
            "lab, start, command, workloads, librdkafka, stub, ledger, consumer-ledger, check, witness, scale, topics,"
                    + " large, events, coverage, accuracy, paused-broker, crash-test, crash-speed, crash-scenarios,"
                    + " dependency-proxy, masking or soak";

    @Parameters(paramLabel = "BENCHMARK", description = "One of " + BENCHMARKS + ".")
    String what;

    @Option(names = "--rounds", defaultValue = "7", description = "Pairs of runs (default: ${DEFAULT-VALUE}).")
    int rounds;

    @Option(
            names = "--records",
            defaultValue = "1000000",
            description = "Records per run of librdkafka, stub, the ledgers, check, large and witness (default:"
                    + " ${DEFAULT-VALUE}).")
    int records;

    @Option(
            names = "--rate",
            defaultValue = "20000",
            description = "Records per second of ledger (default: ${DEFAULT-VALUE}).")
    int rate;

    @Option(
            names = "--java-options",
            defaultValue = "",
            description = "JVM options of both JVMs of check, such as those in the catalog for check-delivery.")
    String javaOptions;

    @Option(
            names = "--librdkafka",
            paramLabel = "DIR",
            description = "The directory in which librdkafka is installed, such as a conda environment.")
    Path librdkafka;

    @Option(
            names = "--workload",
            split = ",",
            paramLabel = "NAME",
            description = "Run only these rows of the workloads benchmark, such as tls,small.")
    List<String> workloadNames = new ArrayList<>();

    @Option(names = "--lab-options", defaultValue = "", description = "The options of both labs in the lab benchmark.")
    String labOptions;

    @Option(
            names = "--application",
            paramLabel = "COMMAND",
            defaultValue = "./jbang examples/your-application/Invoicer.java",
            description = "The application in the crash-test benchmark, which must copy orders to invoices.")
    String application;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "The checkout that crash-speed, events or coverage compares with.")
    Path baseline;

    @Option(
            names = "--crash-option",
            paramLabel = "OPTION",
            description = "A further option for the runs of crash-speed.")
    List<String> crashOptions = new ArrayList<>();

    /** Plain nodes have a static quorum, which needs no directory ids. */
    private static final String VOTERS = "1@127.0.0.1:29193,2@127.0.0.1:29293,3@127.0.0.1:29393";

    private final Commands commands = new Commands();

    interface Run {
        Commands.Cost run() throws Exception;
    }

    public static void main(String... args) {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        System.exit(new CommandLine(new Bench()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        try {
            switch (what) {
                case "start" -> compareStart();
                case "command" -> compareCommand();
                case "lab" -> new LabTime(commands, labOptions).compare(rounds);
                case "crash-test" -> new CrashTestCost(commands, application).compare(rounds);
                case "crash-speed" -> {
                    if (baseline == null) {
                        System.err.println("crash-speed needs --baseline DIR, with a checkout of another version.");
                        return 2;
                    }
                    new CrashTestSpeed(commands, baseline, crashOptions, application).compare(rounds);
                }
                case "crash-scenarios" -> new ScenarioTimes(commands).measure(rounds);
                case "dependency-proxy" -> ProxyLatency.compare(rounds);
                case "masking" -> MaskingCost.compare(commands.home.resolve("app.log"), rounds);
                case "workloads" -> {
                    return compareWorkloads();
                }
                case "librdkafka" -> producers(loads("perf")).withLibrdkafkaOnCluster();
                case "stub" ->
                    producers(new Loads(commands, rounds, records, javaOptions)).withBothOnStub();
                case "coverage" ->
                    producers(new Loads(commands, rounds, records, javaOptions))
                            .withEventsOnStub(Optional.ofNullable(baseline).map(checkout -> checkout.resolve("jbang")));
                case "ledger" -> loads("resilient-producer").compareLedger(rate);
                case "consumer-ledger" ->
                    loads("resilient-producer", "resilient-consumer").compareConsumerLedger();
                case "check" -> loads("resilient-producer", "check-delivery").compareCheck();
                case "witness" ->
                    new WitnessCost(commands, loads("perf", "consumer-perf", "witness"), rounds, records).compare();
                case "scale" -> compareScale();
                case "topics" -> new LargeCluster(commands, rounds).compare();
                case "large" -> new LargeInputs(commands, rounds, records).measure();
                case "events" -> {
                    startOurs();
                    var others = Stream.ofNullable(baseline).map(checkout -> checkout.resolve("jbang"));
                    new EventDelay(commands)
                            .measure(
                                    Stream.concat(Stream.of(commands.jbang()), others)
                                            .toList(),
                                    rounds);
                }
                case "accuracy" -> new Accuracy(commands, rounds).measureWithoutCluster();
                case "paused-broker" -> {
                    startOurs();
                    new Accuracy(commands, rounds).measureThroughPausedBroker();
                }
                case "soak" -> {
                    return soak();
                }
                default -> {
                    System.err.println("Unknown benchmark '" + what + "'. Choose " + BENCHMARKS + ".");
                    return 2;
                }
            }
        } finally {
            endOurs();
            Commands.delete(commands.home);
        }
        return 0;
    }

    private int compareWorkloads() throws Exception {
        List<String> known = Workload.ALL.stream().map(Workload::name).toList();
        if (!known.containsAll(workloadNames)) {
            System.err.println("Unknown workload. Choose from " + String.join(", ", known) + ".");
            return 2;
        }

        new WorkloadComparison(commands, rounds)
                .compare(Workload.ALL.stream()
                        .filter(workload -> workloadNames.isEmpty() || workloadNames.contains(workload.name()))
                        .toList());
        return 0;
    }

    /** Builds the scripts and starts the cluster that they load. */
    private Loads loads(String... scripts) throws Exception {
        for (String script : scripts) commands.jbang(script, "--version");
        startOurs();
        return new Loads(commands, rounds, records, javaOptions);
    }

    private ProducerComparison producers(Loads loads) {
        return new ProducerComparison(commands, loads, records, Optional.ofNullable(librdkafka));
    }

    private void compareStart() throws Exception {
        createArchive();
        compare("cluster up --fresh", this::startOurs, "three plain JVMs", this::startPlain);
    }

    /** Compares the first answer of each step with that of the tool which people ask the same. */
    private void compareCommand() throws Exception {
        String apache = Commands.java() + " -cp " + commands.apacheTools() + " org.apache.kafka.tools.";
        String lab = " --bootstrap-server " + Cli.Common.LAB_NODES;
        String quorum = apache + "MetadataQuorumCommand" + lab + " describe --status";
        String topics = apache + "TopicCommand" + lab;
        String load = apache + "ProducerPerformance --topic bench --num-records 1 --record-size 100 --throughput -1"
                + " --producer-props bootstrap.servers=" + Cli.Common.LAB_NODES;
        String kcat = "kcat -L -b " + Cli.Common.LAB_NODES;
        var baselines = List.of(
                Map.entry("find-controller", quorum),
                Map.entry("create-topic bench --if-not-exists", topics + " --create --if-not-exists --topic bench"),
                Map.entry("watch-isr --once", topics + " --describe"),
                Map.entry("kill-node controller --dry-run", topics + " --describe"),
                Map.entry("perf --topic bench --num-records 1 --record-size 100 --throughput -1", load),
                Map.entry("resilient-producer --topic bench --count 1", load));

        CatalogStart catalog = new CatalogStart(commands);
        startOurs();
        for (var pair : baselines) {
            compare(pair.getKey(), pair.getValue());
            compare(
                    pair.getKey() + ", through the catalog",
                    () -> commands.time(catalog.lineFor(pair.getKey())),
                    "the same tool",
                    () -> commands.time(pair.getValue()));
        }
        compare("find-controller", kcat);
    }

    private void compare(String ours, String theirs) throws Exception {
        Run step = () -> commands.time(commands.jbang() + " " + ours);
        compare("./jbang " + ours, step, theirs.replaceAll("-cp \\S+ ", ""), () -> commands.time(theirs));
    }

    private void compareScale() throws Exception {
        commands.time(commands.jbang() + " cluster up --fresh --heap 2g");
        for (int i = 1; i <= 5; i++) {
            commands.time(commands.jbang() + " create-topic scale" + i + " --partitions 2000 --timeout 5m");
        }
        String theirs = Commands.java() + " -cp " + commands.apacheTools()
                + " org.apache.kafka.tools.TopicCommand --bootstrap-server " + Cli.Common.LAB_NODES + " --describe";
        compare("watch-isr --once", theirs);
        compare("kill-node controller --dry-run", theirs);
        List<Double> looks = looks();
        System.out.println("watch-isr looks again within, s: " + Commands.spread(looks));
    }

    /** Returns the seconds from one answer on all topics to the next while watch-isr runs. */
    private List<Double> looks() throws Exception {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", Cli.Common.LAB_NODES);
        var clients = new Clients(properties, ConnectionOptions.DEFAULT_TIMEOUT, Cli.Common.LAB_NODES);
        var settings = new WatchSettings(Set.of(), false, Duration.ofMillis(10), false);
        var watcher = new Watcher(() -> clients, settings);
        Map<Object, Long> seen = new IdentityHashMap<>();
        watcher.watchUntil(() -> seen.size() > 3 * rounds, new Watcher.Listener() {
            @Override
            public void onSnapshot(Snapshot snapshot) {
                seen.putIfAbsent(snapshot.topics(), System.nanoTime());
            }
        });
        List<Long> answers = seen.values().stream().sorted().toList();
        List<Double> seconds = new ArrayList<>();
        for (int i = rounds; i < answers.size(); i++) { // the first ones warm it up
            seconds.add((answers.get(i) - answers.get(i - 1)) / 1e9);
        }
        return seconds;
    }

    private int soak() throws Exception {
        int failed = 0;
        for (int round = 1; round <= rounds; round++) {
            System.out.printf("Round %d of %d%n", round, rounds);
            if (new ProcessBuilder(commands.jbang().toString(), "test", "--soak")
                            .inheritIO()
                            .start()
                            .waitFor()
                    != 0) failed++;
        }
        System.out.printf("%d of %d rounds failed%n", failed, rounds);
        return failed == 0 ? 0 : 1;
    }

    private void compare(String a, Run ours, String b, Run theirs) throws Exception {
        // What is created only once isn't compared. A script's first run may only prepare for its start cache.
        ours.run();
        ours.run();
        Commands.awaitCaches();
        theirs.run();
        List<Double> walls = new ArrayList<>(), cpus = new ArrayList<>();
        System.out.printf(
                "A: %s%nB: %s%n%5s %9s %9s %9s %9s %7s %7s%n",
                a, b, "round", "A wall s", "B wall s", "A CPU s", "B CPU s", "wall", "CPU");
        for (int i = 1; i <= rounds; i++) {
            Commands.Cost x, y;
            if (i % 2 == 1) {
                x = ours.run();
                y = theirs.run();
            } else {
                y = theirs.run();
                x = ours.run();
            }
            walls.add(x.wall() / y.wall());
            cpus.add(x.cpu() / y.cpu());
            System.out.printf(
                    Locale.ROOT,
                    "%5d %9.2f %9.2f %9.2f %9.2f %7.2f %7.2f%n",
                    i,
                    x.wall(),
                    y.wall(),
                    x.cpu(),
                    y.cpu(),
                    x.wall() / y.wall(),
                    x.cpu() / y.cpu());
        }
        System.out.printf(
                "Ratio A/B, median (range): wall %s, CPU %s%n", Commands.spread(walls), Commands.spread(cpus));
    }

    // ---- Starting three brokers ----

    private Commands.Cost startOurs() throws Exception {
        endOurs();
        Commands.Cost up = commands.time(commands.jbang() + " cluster up --fresh");
        return new Commands.Cost(up.wall(), up.cpu() + Commands.cpu(ours().toList()));
    }

    /** Lets the background create the CDS archive, as after the first run on a machine. */
    private void createArchive() throws Exception {
        startOurs();
        commands.time(commands.jbang() + " cluster down");
        for (int i = 0; i < 600 && !commands.hasBrokerArchive(); i++) {
            Thread.sleep(100);
        }
    }

    private Stream<ProcessHandle> ours() {
        String mark = "-Dkraft-lab.node=" + commands.home;
        return ProcessHandle.allProcesses()
                .filter(p ->
                        p.info().commandLine().map(line -> line.contains(mark)).orElse(false));
    }

    private void endOurs() throws Exception {
        for (ProcessHandle p : ours().toList()) {
            p.destroyForcibly();
            p.onExit().get(20, TimeUnit.SECONDS);
        }
    }

    /** Formats storage for three plain nodes. */
    private void format(Path folder) throws Exception {
        Commands.delete(folder);
        String cluster = Uuid.randomUuid().toString();
        for (int id : NodeSpec.IDS) {
            Path node = Files.createDirectories(folder.resolve("" + id)),
                    data = Files.createDirectories(node.resolve("data"));
            new Formatter()
                    .setPrintStream(new PrintStream(OutputStream.nullOutputStream()))
                    .setClusterId(cluster)
                    .setNodeId(id)
                    .setControllerListenerName("CONTROLLER")
                    .setMetadataLogDirectory(data.toString())
                    .addDirectory(data.toString())
                    .run();
            // The settings of our nodes, except those that make the start faster.
            Files.writeString(
                    node.resolve("server.properties"),
                    Files.readString(commands.home.resolve("cluster/" + NodeSpec.name(id) + "/server.properties"))
                            .replaceAll("(?m)^log.dirs=.*", "log.dirs=" + data)
                            .replaceAll(
                                    "(?m)^controller.quorum.bootstrap.servers=.*", "controller.quorum.voters=" + VOTERS)
                            .replaceAll("(?s)# For a small machine.*", ""));
        }
    }

    private Commands.Cost startPlain() throws Exception {
        endOurs();
        Path folder = commands.home.resolve("plain");
        format(folder);
        List<Process> nodes = new ArrayList<>();
        try {
            long began = System.nanoTime();
            for (int id : NodeSpec.IDS)
                nodes.add(new ProcessBuilder(
                                Commands.java(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                "kafka.Kafka",
                                folder.resolve(id + "/server.properties").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve(id + "/log").toFile())
                        .start());
            while (!NodeSpec.IDS.stream().allMatch(id -> LocalNode.isOpen(NodeSpec.clientPort(id)))) {
                if (!nodes.stream().allMatch(Process::isAlive)) throw new IOException("A plain node ended: " + folder);
                Thread.sleep(20);
            }
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", (Object) Cli.Common.LAB_NODES))) {
                while (admin.describeCluster().nodes().get().size() < 3) Thread.sleep(50);
            }
            return new Commands.Cost(
                    (System.nanoTime() - began) / 1e9,
                    Commands.cpu(nodes.stream().map(Process::toHandle).toList()));
        } finally {
            for (Process p : nodes) p.destroyForcibly().waitFor();
        }
    }
}
