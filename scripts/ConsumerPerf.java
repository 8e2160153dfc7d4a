///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS info.picocli:picocli:4.7.7
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/ConsumerPerf.sources.java
// Compression uses native code, which makes newer JVMs print a warning without this option.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//DESCRIPTION Measures consumer throughput, with the options of kafka-consumer-perf-test

package scripts;

import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.text.SimpleDateFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import scripts.lib.clients.group.GroupSettings;
import scripts.lib.clients.perf.Consumption;
import scripts.lib.clients.perf.TopicRun;
import scripts.lib.core.cli.ByteSize;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.RegexConverter;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Phrases;
import scripts.lib.steps.perftest.Formats;
import scripts.lib.steps.perftest.Latencies;
import scripts.lib.steps.perftest.LatencyKind;
import scripts.lib.steps.perftest.Objective;
import scripts.lib.steps.perftest.ObjectiveParser;

/**
 * Reads topics as a member of a group and measures how fast: a drop-in for {@code kafka-consumer-perf-test}, with its
 * flags and lines.
 *
 * <p>The clock starts when the client is connected and knows its group's coordinator, so that {@code rebalance.time.ms}
 * is the time of the rebalance. Each record is checked: the client verifies the CRC of its batch, and offsets have to
 * ascend. The latency from a record's timestamp to its poll is that of the records written during the run; it is right
 * if the producers have this machine's clock.
 *
 * <pre>consumer-perf --topic test_topic --num-records 1000000</pre>
 */
@Command(
        name = "consumer-perf",
        header = {
            "./jbang consumer-perf --topic test_topic --num-records 100000",
            "./jbang consumer-perf --include 'orders.*' --num-records 1M --slo mb=50"
        },
        customSynopsis = {"consumer-perf (--topic TOPIC | --include REGEX) --num-records N", "       [OPTION...]"},
        description = {
            "Measures how fast a consumer reads records. It accepts the options of kafka-consumer-perf-test and prints"
                    + " the same output. As in that tool, a --timeout value without a unit is interpreted as"
                    + " milliseconds.",
            "",
            "The exit code is 13 if a record is corrupt or out of order, 14 if fewer records arrive than you"
                    + " requested, and 15 if an SLO is missed."
        })
public class ConsumerPerf implements Callable<Integer> {
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

    /** The consumer has left its group by then, and a longer close would only wait for the last fetch. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(50);

    private static final Duration MIN_LEADER_WAIT = Duration.ofSeconds(2);

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Read this topic.")
    String topic;

    @Option(
            names = "--include",
            converter = RegexConverter.class,
            paramLabel = "REGEX",
            description = "Read all topics whose names match this regular expression.")
    Pattern include;

    @Option(
            names = "--num-records",
            paramLabel = "N",
            description = "Stop after the poll that reaches this many records.")
    Long numRecords;

    @Option(
            names = "--slo",
            split = ",",
            paramLabel = "OBJECTIVE",
            converter = ObjectiveParser.class,
            description = "Exit with code 15 if the run misses any of these comma-separated SLOs. Set a minimum rate"
                    + " with throughput=9000 (records/s) or mb=9 (MB/s). Set a maximum latency with p99=50ms, avg=10ms"
                    + " or max=1s. Latency is the time from a record's timestamp until poll() returns the record. It is"
                    + " measured only for records that are written during the run.")
    List<Objective> objectives = List.of();

    @Mixin
    Cli.Common common = new Cli.Common() {
        @Override
        protected Runner runner(Object script, PrintWriter stdout, PrintWriter stderr) {
            Runner runner = super.runner(script, stdout, stderr);
            var usualHandler = runner.commandLine.getParameterExceptionHandler();
            runner.commandLine.setParameterExceptionHandler((problem, arguments) -> {
                int exitCode = usualHandler.handleParseException(problem, arguments);
                runner.commandLine.getUnmatchedArguments().stream()
                        .map(InputParser::optionName)
                        .filter(REMOVED_OPTIONS::containsKey)
                        .forEach(name -> say(REMOVED_OPTIONS.get(name)));
                return exitCode;
            });
            return runner;
        }
    };

    @Mixin
    ConsumerOptions options = new ConsumerOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    static class ConsumerOptions {
        @HelpLayout.Group("Consumer options")
        @Option(
                names = "--group",
                paramLabel = "GROUP",
                description =
                        "Join this consumer group, resume at its offsets, and commit new ones (default: a new group).")
        String group;

        @Option(
                names = "--from-latest",
                description = "If the group has no committed offsets, start at the end of the topic instead of the"
                        + " beginning.")
        boolean fromLatest;

        @Option(
                names = "--command-property",
                arity = "1..*",
                paramLabel = "NAME=VALUE",
                description = "Set consumer properties. They override the properties in the --command-config file.")
        List<String> commandProperties = List.of();

        @Option(
                names = "--fetch-size",
                paramLabel = "BYTES",
                converter = ByteSize.IntConverter.class,
                description = "Fetch at most this many bytes per partition in each request (default: 1048576).")
        Integer fetchSize;

        @Option(
                names = "--socket-buffer-size",
                paramLabel = "BYTES",
                converter = ByteSize.IntConverter.class,
                description = "Set the size of the TCP receive buffer (default: 2097152).")
        Integer socketBufferSize;

        @Option(names = "--messages", paramLabel = "N", description = "This option is deprecated. Use --num-records.")
        Long messages;

        @Option(
                names = "--consumer.config",
                paramLabel = "FILE",
                description = "This option is deprecated. Use --command-config.")
        Path consumerConfig;
    }

    static class OutputOptions {
        @HelpLayout.Group("Output options")
        @Option(
                names = "--show-detailed-stats",
                description = "Print a line for each reporting interval instead of one line for the whole run.")
        boolean detailed;

        @Option(
                names = "--reporting-interval",
                paramLabel = "MS",
                description = "Set the reporting interval in milliseconds (default: 5000).")
        long intervalMs = 5000;

        @Option(names = "--hide-header", description = "Don't print the column names.")
        boolean hideHeader;

        @Option(
                names = "--date-format",
                paramLabel = "FORMAT",
                description = "Format times with this SimpleDateFormat pattern (default: yyyy-MM-dd HH:mm:ss:SSS).")
        String dateFormat = "yyyy-MM-dd HH:mm:ss:SSS";

        @Option(names = "--print-metrics", description = "Print the consumer's metrics at the end.")
        boolean printMetrics;
    }

    /** Kafka 4 removed these options from Apache's tool. Hidden options would make abbreviations ambiguous. */
    private static final Map<String, String> REMOVED_OPTIONS = Map.of(
            "--broker-list", "Use --bootstrap-server instead of --broker-list.",
            "--threads", "Remove --threads. For more consumers, run this command several times with the same --group.",
            "--num-fetch-threads", "Remove --num-fetch-threads, because Kafka's consumer has no fetcher threads.");

    private static final String TIMES = ", rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec";
    private static final String AMOUNTS = "data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec";

    private Terminal terminal = Terminal.none();
    private SimpleDateFormat dates;
    private TopicRun run;
    private Consumption reported = Consumption.NONE;

    /** Parses as Apache's tools do: the last of two wins, and names may be abbreviated. */
    @Spec
    void parser(CommandSpec spec) {
        spec.parser().overwrittenOptionsAllowed(true).abbreviatedOptionsAllowed(true);
    }

    public static void main(String... args) {
        Runner.startJmxEarly();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process and returns the exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        ConsumerPerf script = new ConsumerPerf();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        check();
        Properties properties = properties();
        common.nameCluster(properties); // where a group commits
        Contact.withBroker(common.options.clientsFor(properties)).close();
        Consumer<ByteBuffer, ByteBuffer> consumer = consumer(properties);
        try {
            connect(consumer);
            return measure(consumer);
        } finally {
            terminal.close();
            close(
                    consumer,
                    Boolean.parseBoolean(
                            properties.getProperty("enable.auto.commit", "true").strip()));
        }
    }

    private void close(Consumer<?, ?> consumer, boolean commits) {
        try {
            if (commits && run != null) {
                consumer.commitSync(COMMIT_TIMEOUT);
            }
            consumer.unsubscribe();
        } catch (KafkaException e) {
            common.say("The group's last offsets weren't committed: %s", Cli.reason(e));
        } finally {
            consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
        }
    }

    // ---- Options ----

    private void check() {
        refuse((topic == null) == (include == null), "Specify either --topic or --include.");
        refuse((numRecords == null) == (options.messages == null), "Specify the number of records with --num-records.");
        if (numRecords == null) {
            numRecords = options.messages;
            common.say("--messages is deprecated. Use --num-records instead.");
        }
        refuse(numRecords <= 0, "--num-records must be greater than zero.");
        refuse(output.intervalMs <= 0, "--reporting-interval must be greater than zero.");
        for (Objective objective : objectives) {
            boolean isOfProducer = objective.kind() != null && objective.kind() != LatencyKind.E2E;
            boolean isUnknown = isOfProducer || objective.figure().equals("failed");
            refuse(isUnknown, "--slo " + objective.text() + " applies only to producers. Use it with './jbang perf'.");
        }
        try {
            dates = new SimpleDateFormat(output.dateFormat, Locale.ROOT);
        } catch (IllegalArgumentException e) {
            refuse(true, "--date-format is not a valid format: " + e.getMessage() + ".");
        }
        useMilliseconds();
        refuse(common.options.timeout.isZero(), "--timeout must be greater than zero.");
    }

    private static void refuse(boolean wrong, String sentence) {
        if (wrong) throw new Cli.Exit(2, sentence);
    }

    /** Reads a --timeout without a unit as Apache's tool does; elsewhere in this toolkit it is in seconds. */
    private void useMilliseconds() {
        var given = common.spec.commandLine().getParseResult().matchedOption("--timeout");
        if (given == null) return;
        String last =
                given.originalStringValues().get(given.originalStringValues().size() - 1);
        if (last.matches("\\d+")) common.options.timeout = Duration.ofMillis(Long.parseLong(last));
    }

    private Properties properties() throws Exception {
        if (options.consumerConfig != null) {
            boolean isTwice = common.spec.commandLine().getParseResult().hasMatchedOption("--command-config");
            refuse(isTwice, "--consumer.config is the deprecated name of --command-config. Use only one of them.");
            common.options.commandConfig = options.consumerConfig;
            common.say("--consumer.config is deprecated. Use --command-config instead.");
        }
        Map<String, String> overrides = ClientHints.parse(options.commandProperties);
        common.options.connectWith(overrides);
        Properties properties = common.client();
        if (options.group == null && !overrides.containsKey("group.id")) {
            GroupSettings.requireNoGroupIn(properties);
        }
        boolean given = common.spec.commandLine().getParseResult().hasMatchedOption("--bootstrap-server");
        properties.putAll(overrides);
        ClientHints.checkSpelling(properties, common::sayOnce);
        if (given) properties.put("bootstrap.servers", common.options.bootstrapServer);
        common.options.bootstrapServer = properties.getProperty("bootstrap.servers");
        set(properties, "group.id", options.group, "perf-consumer-" + new SplittableRandom().nextInt(100_000));
        set(properties, "max.partition.fetch.bytes", options.fetchSize, 1 << 20);
        set(properties, "receive.buffer.bytes", options.socketBufferSize, 2 << 20);
        set(properties, "auto.offset.reset", options.fromLatest ? "latest" : null, "earliest");
        properties.putIfAbsent("client.id", "perf-consumer-client");
        properties.putIfAbsent("allow.auto.create.topics", "false");
        return properties;
    }

    /** Sets what an option says; else a property that was given stays. */
    private static void set(Properties properties, String name, Object option, Object otherwise) {
        if (option != null) {
            properties.put(name, option.toString());
        } else {
            properties.putIfAbsent(name, otherwise.toString());
        }
    }

    // ---- The run ----

    /** Makes a consumer, which copies neither keys nor values; tests replace it by one of known delays. */
    Consumer<ByteBuffer, ByteBuffer> consumer(Properties properties) {
        return Clients.create(
                p -> new KafkaConsumer<>(p, new ByteBufferDeserializer(), new ByteBufferDeserializer()), properties);
    }

    /** Connects to the group's coordinator and to the leaders, so that neither counts as rebalancing or fetching. */
    private void connect(Consumer<?, ?> consumer) {
        long startNanos = System.nanoTime();
        List<PartitionInfo> partitions = new ArrayList<>();
        if (topic != null) {
            partitions.addAll(consumer.partitionsFor(topic, common.options.timeout));
        } else {
            consumer.listTopics(common.options.timeout).forEach((name, infos) -> {
                if (include.matcher(name).matches()) partitions.addAll(infos);
            });
        }
        if (partitions.isEmpty()) {
            String missing = topic == null
                    ? "No topic matches --include " + include
                    : "Topic " + Cli.printable(topic) + " does not exist";
            throw new Cli.Exit(Cli.INCOMPLETE, missing + " at " + common.options.bootstrapServer + ".");
        }
        PartitionInfo any = partitions.get(0);
        consumer.committed(Set.of(new TopicPartition(any.topic(), any.partition())), common.options.timeout);

        // The steps above have needed two connections, so a leader that takes longer than them is unreachable.
        Duration patience = Collections.max(List.of(MIN_LEADER_WAIT, Duration.ofNanos(System.nanoTime() - startNanos)));
        List<TopicPartition> available = partitions.stream()
                .filter(partition -> partition.leader() != null)
                .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                .toList();
        try {
            consumer.beginningOffsets(available, patience);
        } catch (TimeoutException e) {
            common.say("A leader doesn't respond, so the measurement starts without it.");
        }
    }

    private int measure(Consumer<?, ?> consumer) {
        terminal = Terminal.on(common.err);
        common.out = terminal.above(common.out);
        common.err = terminal.above(common.err);
        if (!output.hideHeader) {
            print((output.detailed ? "time, threadId, " : "start.time, end.time, ") + AMOUNTS + TIMES);
        }
        run = new TopicRun();
        if (topic == null) {
            consumer.subscribe(include, run);
        } else {
            consumer.subscribe(List.of(topic), run);
        }
        TopicRun.End end = run.read(consumer, numRecords, common.options.timeout, this::polled);
        terminal.close();
        return report(consumer, end);
    }

    private void polled(long now) {
        Consumption whole = run.until(now);
        if (whole.nanos() - reported.nanos() >= output.intervalMs * 1_000_000) {
            Consumption interval = emitInterval(whole);
            if (output.detailed) print(time(whole) + ", 0, " + interval.amounts(whole) + ", " + interval.times());
        }
        if (terminal.isOn()) {
            double share = (double) whole.records() / numRecords;
            String left = Terminal.left(share, whole.nanos() / 1e9);
            terminal.bar(share, String.format(Locale.ROOT, "%.0f records/s, %s", whole.recordsPerSec(), left));
        }
    }

    // ---- Results ----

    private Consumption emitInterval(Consumption whole) {
        Consumption interval = whole.since(reported);
        reported = whole;
        common.emit(
                "consumer-window", fields(interval, run.records.takeLatencies()).toArray());
        return interval;
    }

    private int report(Consumer<?, ?> consumer, TopicRun.End end) {
        Consumption whole = run.whole();
        if (whole.records() > reported.records()) {
            emitInterval(whole); // without a line, as with Apache's
        }
        Histogram latencies = run.records.allLatencies();
        if (!output.detailed) {
            String times = dates.format(new Date(run.startMs)) + ", " + time(whole);
            print(times + ", " + whole.amounts(whole) + ", " + whole.times());
        }
        common.emit(
                "consumer-summary",
                fields(whole, latencies)
                        .with("wanted", numRecords)
                        .with("partitions", run.partitions())
                        .with("outOfOrder", run.records.outOfOrder())
                        .with("corrupt", end == TopicRun.End.CORRUPT)
                        .toArray());
        if (output.printMetrics) {
            Formats.printMetrics(common.json ? common.err : common.out, Map.copyOf(consumer.metrics()));
        }
        sayLatencies(latencies);
        List<String> missed = missedObjectives(whole, latencies);
        missed.forEach(common::say);
        return exitCode(end, missed);
    }

    private void print(String line) {
        if (!common.json) common.out.println(line);
    }

    private String time(Consumption whole) {
        return dates.format(new Date(run.startMs + whole.nanos() / 1_000_000));
    }

    private boolean hasLatencies(Histogram latencies) {
        return latencies.getTotalCount() > 0 && run.records.aheadMs() == 0;
    }

    private Latencies byKind(Histogram latencies) {
        Latencies byKind = new Latencies();
        byKind.add(LatencyKind.E2E, latencies);
        return byKind;
    }

    private EventFields fields(Consumption consumption, Histogram latencies) {
        EventFields fields = consumption.fields();
        if (hasLatencies(latencies)) {
            Formats.fields(byKind(latencies)).forEach(fields::with);
        }
        return fields;
    }

    private void sayLatencies(Histogram latencies) {
        long aheadMs = run.records.aheadMs();
        if (aheadMs > 0) {
            common.say(
                    "Latency can't be measured, because a producer's clock is at least %d ms ahead of this machine's.",
                    aheadMs);
        } else if (latencies.getTotalCount() > 0) {
            Formats.table(byKind(latencies)).forEach(common.err::println);
        }
    }

    private List<String> missedObjectives(Consumption whole, Histogram latencies) {
        List<String> missed = new ArrayList<>();
        for (Objective objective : objectives) {
            double value = switch (objective.figure()) {
                case "throughput" -> whole.recordsPerSec();
                case "mb" -> whole.mbPerSec();
                default -> hasLatencies(latencies) ? Latencies.ms(latencies, objective.figure()) : Double.NaN;
            };
            if (Double.isNaN(value)) {
                missed.add(missed(
                        objective, "According to this machine's clock, no records were written during the run."));
            } else if (objective.atLeast() ? value < objective.limit() : value > objective.limit()) {
                String unit = objective.atLeast() ? "." : " ms.";
                missed.add(missed(objective, String.format(Locale.ROOT, "The measured value was %.2f%s", value, unit)));
            }
        }
        return missed;
    }

    private static String missed(Objective objective, String reason) {
        return "The SLO " + objective.text() + " was missed. " + reason;
    }

    private int exitCode(TopicRun.End end, List<String> missed) {
        if (end == TopicRun.End.CORRUPT) {
            common.say("A record is corrupt: %s", run.corruption());
            return Cli.ANOMALY;
        }
        if (run.records.outOfOrder() > 0) {
            String first = run.records.firstOutOfOrder().orElseThrow();
            String count = Phrases.countOf(run.records.outOfOrder(), "record");
            common.say("The consumer received %s out of order. The problem first occurred when %s.", count, first);
            return Cli.ANOMALY;
        }
        if (end == TopicRun.End.INTERRUPTED) {
            common.say("Interrupted after %s.", Phrases.countOf(run.records.records(), "record"));
            return 130;
        }
        if (run.partitions() == 0) {
            common.say("The group assigned no partition to this consumer within %s.", seconds(common.options.timeout));
            return Cli.INCOMPLETE;
        }
        if (end == TopicRun.End.NOTHING_MORE) {
            String sentence = "The consumer received only %d of %s. It stopped after waiting %s for more (--timeout).";
            String wanted = Phrases.countOf(numRecords, "record");
            common.say(sentence, run.records.records(), wanted, seconds(common.options.timeout));
            return Cli.INCOMPLETE;
        }
        return missed.isEmpty() ? 0 : Cli.MISSED;
    }

    private static String seconds(Duration duration) {
        return duration.toMillis() / 1000.0 + " s";
    }
}
