package bench;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.Latencies;
import scripts.lib.steps.perftest.LoadListener;
import scripts.lib.steps.perftest.LoadSettings;
import scripts.lib.steps.perftest.LoadSummary;
import scripts.lib.steps.perftest.LoadTest;
import support.KnownServer;

/** Compares reported rates and times with known ones. Tests can't assert these, because they depend on the machine. */
class Accuracy {
    private static final int SERVER_RECORDS_PER_SECOND = 3_000;
    private static final int SERVER_DELAY_MS = 200;
    private static final int TIMEOUT_SECONDS = 2;

    private static final int PAUSED_NODE = 3;
    private static final int PAUSED_RECORDS = 12_000;
    private static final Duration LOAD_BEFORE_PAUSE = Duration.ofSeconds(3);
    private static final Map<String, Object> CLIENT = Map.of("bootstrap.servers", Cli.Common.LAB_NODES);

    private final Commands commands;
    private final int rounds;
    private final Map<String, List<Double>> figures = new LinkedHashMap<>();

    Accuracy(Commands commands, int rounds) {
        this.commands = commands;
        this.rounds = rounds;
    }

    void measureWithoutCluster() throws Exception {
        commands.jbang("find-controller", "--version");
        loadSimulatedServer(1_000); // This loads the classes.

        for (int round = 0; round < rounds; round++) {
            List<ProcessHandle> self = List.of(ProcessHandle.current());
            double cpuSecondsBefore = Commands.cpu(self);
            LoadSummary below = loadSimulatedServer(1_000);
            add("perf at 1000 records/s, % of a core", 100 * (Commands.cpu(self) - cpuSecondsBefore) / below.seconds());
            add("perf at 1000 records/s, rate", rateWithoutDelay(below));
            for (String figure : List.of("p50", "p99", "max")) {
                double measuredMs = Latencies.ms(below.response(), figure);
                add(figure + " for a delay of " + SERVER_DELAY_MS + " ms", measuredMs);
            }

            LoadSummary above = loadSimulatedServer(3_450);
            add("rate for a capacity of " + SERVER_RECORDS_PER_SECOND + " records/s", rateWithoutDelay(above));
            add("find-controller --timeout " + TIMEOUT_SECONDS + "s on a silent port, s", secondsToGiveUp());
        }
        print();
    }

    private static LoadSummary loadSimulatedServer(int recordsPerSecond) throws Exception {
        var connector = new Connector() {
            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                return new KnownServer(SERVER_RECORDS_PER_SECOND, SERVER_DELAY_MS);
            }

            @Override
            public Optional<String> checkTopics(Clients clients, List<String> topics, LoadListener listener) {
                return Optional.empty();
            }
        };
        var pace = new LoadSettings.Pace(recordsPerSecond, Long.MAX_VALUE, Duration.ofSeconds(2), 0, Optional.empty());
        return measure(connector, LoadSettings.Workload.of("t", 10), pace);
    }

    /** A run lasts until its last response, which the server delays. */
    private static double rateWithoutDelay(LoadSummary summary) {
        return summary.records() / (summary.seconds() - SERVER_DELAY_MS / 1e3);
    }

    private double secondsToGiveUp() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            String command = "%s find-controller -b 127.0.0.1:%d --timeout %ds"
                    .formatted(commands.jbang(), silent.getLocalPort(), TIMEOUT_SECONDS);
            return commands.time("sh -c '" + command + "; [ $? = " + Cli.UNREACHABLE + " ]'")
                    .wall();
        }
    }

    /** Few records fit into the buffer, so send() blocks. Apache's tool omits the resulting wait from its latency. */
    void measureThroughPausedBroker() throws Exception {
        commands.jbang("kill-node", "--version");
        String apache = Commands.java() + " -cp " + commands.apacheTools() + " org.apache.kafka.tools.";
        String load = "--bootstrap-server " + Cli.Common.LAB_NODES + " --num-records " + PAUSED_RECORDS
                + " --throughput 1000 --record-size 1000 --command-property acks=1 buffer.memory=262144 --topic ";
        var pace = new LoadSettings.Pace(1_000, PAUSED_RECORDS, LoadSettings.Pace.FOREVER, 0, Optional.empty());
        Path output = commands.home.resolve("apache.txt");

        for (int round = 0; round < rounds; round++) {
            String ours = "perf-" + round;
            compareWithBroker(
                    "perf",
                    ours,
                    () -> measure(new Connector(), LoadSettings.Workload.of(ours, 1_000), pace)
                                    .response()
                                    .getMean()
                            / 1e3);

            String theirs = "apache-" + round;
            compareWithBroker("ProducerPerformance", theirs, () -> {
                commands.time("sh -c '" + apache + "ProducerPerformance " + load + theirs + " > " + output + "'");
                return Double.valueOf(Files.readString(output).replaceAll("(?s).*, ([0-9.]+) ms avg latency.*", "$1"));
            });
        }
        print();
    }

    private void compareWithBroker(String tool, String topic, Callable<Double> loadAndGetMeanMs) throws Exception {
        try (Admin admin = Admin.create(CLIENT)) {
            NewTopic timestamped = new NewTopic(topic, Map.of(0, List.of(PAUSED_NODE)))
                    .configs(Map.of("message.timestamp.type", "LogAppendTime", "min.insync.replicas", "1"));
            admin.createTopics(List.of(timestamped)).all().get();
        }

        FutureTask<Double> reportedMs = new FutureTask<>(loadAndGetMeanMs);
        new Thread(reportedMs).start();
        Thread.sleep(LOAD_BEFORE_PAUSE.toMillis());
        commands.time(commands.jbang() + " kill-node " + PAUSED_NODE + " --mode pause --for 5s --force");

        add(tool + ", reported mean in ms", reportedMs.get());
        add(tool + ", mean by the broker's clock in ms", meanMsUntilAppend(topic));
    }

    /** One record is due every millisecond. The schedule is aligned with the record that was appended soonest. */
    private static double meanMsUntilAppend(String topic) {
        LongSummaryStatistics delaysMs = new LongSummaryStatistics();
        List<TopicPartition> partitions = List.of(new TopicPartition(topic, 0));
        try (var consumer = new KafkaConsumer<>(CLIENT, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long endOffset = consumer.endOffsets(partitions).get(partitions.get(0));
            while (delaysMs.getCount() < endOffset) {
                consumer.poll(Duration.ofSeconds(1)).forEach(each -> delaysMs.accept(each.timestamp() - each.offset()));
            }
        }
        return delaysMs.getAverage() - delaysMs.getMin();
    }

    private static LoadSummary measure(Connector connector, LoadSettings.Workload workload, LoadSettings.Pace pace)
            throws Exception {
        System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
        Properties producer = new Properties();
        producer.putAll(CLIENT);
        producer.putAll(Map.of("acks", "1", "buffer.memory", "262144"));

        var clients = new Clients(producer, Duration.ofSeconds(30), Cli.Common.LAB_NODES);
        var settings = new LoadSettings(workload, pace, LoadSettings.Recording.DEFAULT);
        return new LoadTest(connector, clients, settings, new LoadListener() {})
                .measure()
                .summary();
    }

    private void add(String name, double value) {
        figures.computeIfAbsent(name, unused -> new ArrayList<>()).add(value);
    }

    private void print() {
        System.out.println("Median (range) of " + rounds + " rounds");
        figures.forEach((name, values) -> System.out.printf("%-52s %s%n", name, Commands.spread(values)));
    }
}
