///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
//DEPS org.hdrhistogram:HdrHistogram:2.2.2
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Measures throughput and latency, with the options of kafka-producer-perf-test

package scripts;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.*;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.lang.annotation.Annotation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.management.*;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.*;
import java.security.NoSuchAlgorithmException;
import java.time.*;
import java.time.format.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.*;
import java.util.regex.*;
import java.util.stream.*;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.HdrHistogram.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * Measures throughput and latency: a drop-in for {@code kafka-producer-perf-test}, with its flags and output lines.
 *
 * <p>A {@link Sender} for each producer sends records when {@link Schedule} says, and with {@code --e2e} a
 * {@link Reader} reads them back. Each thread records latencies in a {@link Tally}, and {@link Reporter} adds them up.
 * Every record counts, in microseconds of the monotonic clock. At a limited rate there are two latencies: service time,
 * from {@code send()}, and response time, from when the record was due: it shows stalls that delayed the load.
 *
 * <p>The code below "Common to the six steps" is copied from scripts/lib/core/cli, so that this file runs alone.
 *
 * <pre>perf --topic t --num-records 1000000 --throughput -1 --record-size 1000 --command-property acks=1</pre>
 */
@Command(
        name = "perf",
        header = {
            "./jbang perf --topic test_topic --num-records 100000 \\",
            "    --throughput -1 --record-size 1000",
            "./jbang perf --topic test_topic --duration 30s --throughput 2000 \\",
            "    --record-size 1000 --slo p99=50ms"
        },
        description = {
            "Sends records to a topic, and measures throughput and latency. It accepts the "
                    + "options of kafka-producer-perf-test and prints the same result lines.",
            "",
            "Latency is reported as service time, which is the time from the send() call to the acknowledgement. If you"
                    + " limit the rate, perf also reports response time. Response time is measured from when a record"
                    + " was scheduled to be sent, so it includes any time that the producer was stalled."
        },
        customSynopsis = {
            "perf --topic TOPIC (--num-records N | --duration DURATION)",
            "            (--record-size BYTES | --payload-file FILE | --payload-monotonic)",
            "            --throughput RATE [OPTION...]"
        })
public class PerfTest implements Callable<Integer> {
    private static final long HIGHEST_US = TimeUnit.HOURS.toMicros(1);
    /** How long records in flight may still take after Ctrl-C, also when no broker answers. */
    private static final Duration CLOSE = Duration.ofSeconds(5);

    private static final String IDENTITY = "perf", UNANSWERED = "an acknowledgement timeout";
    private static final long SAMPLE = 20_000_000;

    @HelpLayout.Group("Load")
    @Option(names = "--num-records", paramLabel = "N", description = "The number of records to send.")
    public Long numRecords;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "How long to send records, such as 30s or 5m. Use this option instead of --num-records.")
    Duration duration;

    @Option(
            names = "--throughput",
            required = true,
            paramLabel = "RATE",
            description = "The target rate in records per second. Use -1 to send as fast as possible.")
    public double throughput;

    @Mixin
    public Load load = new Load();

    @HelpLayout.Group("Measurement")
    @Option(
            names = "--slo",
            split = ",",
            paramLabel = "OBJECTIVE",
            converter = Objective.Reader.class,
            description = "Exit with code 15 if the run misses any of these comma-separated SLOs. You can set an upper"
                    + " limit on latency (p99=50ms, avg=10ms, max=1s), end-to-end latency (e2e-p99.9=1s) or the number"
                    + " of failed sends (failed=0). You can also require a minimum rate in records or MB per second"
                    + " (throughput=9000, mb=9).")
    List<Objective> objectives = List.of();

    @Mixin
    public Common common = new Common();

    @Option(
            names = "--reporting-interval",
            paramLabel = "MS",
            description = "The time between progress lines, in milliseconds (default: 5000).")
    long intervalMs = 5000;

    @Option(
            names = "--warmup-records",
            paramLabel = "N",
            description = "Treat the first N records as a warm-up. These records are excluded from the latency table,"
                    + " the --slo checks and the --hdr-log file.")
    long warmupRecords;

    @Option(names = "--print-metrics", description = "Print the producers' metrics at the end.")
    boolean printMetrics;

    @Option(
            names = "--hdr-log",
            paramLabel = "FILE",
            description = "Write the latencies for each reporting interval to an HdrHistogram log (.hlog), which"
                    + " merge-latency can read.")
    public Path hdrLog;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "Write the offsets of the acknowledged records to this file, so that check-delivery can check"
                    + " for lost records.")
    public File ledgerFile;

    @HelpLayout.Group("Load")
    @Option(
            names = "--start-at",
            paramLabel = "TIME",
            converter = StartTime.class,
            description = "Wait until this time before sending, so that several machines can start together. Specify"
                    + " the time in the form 14:05 or 2026-01-01T14:05Z.")
    Instant startAt;

    // Of earlier releases; --json, --print-metrics and merge-latency do more.
    @Option(names = "--csv", hidden = true, description = "Print the intervals and the summary as CSV.")
    boolean csv;

    @Option(names = "--explain", hidden = true, description = "Print the producers' metrics to stderr.")
    boolean explain;

    @Option(
            names = "--percentiles",
            hidden = true,
            description = "Write the latency percentiles in milliseconds to an .hgrm file for plotting.")
    Path percentiles;

    /** What is sent, and how: the same options in find-max-rate and compare-settings. */
    public static class Load {
        @HelpLayout.Group("Load")
        @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "The topic to send to.")
        public String topic;

        @HelpLayout.Group("Record contents")
        @Option(
                names = "--record-size",
                paramLabel = "BYTES",
                converter = Sizes.class,
                description = "The size of each record, such as 1000 or 16KiB. You can also specify a range (100-2000)"
                        + " or a list of SIZE:WEIGHT pairs (200:9,10KiB:1).")
        public Sizes recordSize;

        @Option(
                names = "--payload-file",
                paramLabel = "FILE",
                description = "Use randomly chosen lines from this file as record values, instead of generated data.")
        Path payloadFile;

        @Option(names = "--payload-monotonic", description = "Use the numbers 0, 1, 2 and so on as record values.")
        boolean monotonic;

        @HelpLayout.Group("Producer settings")
        @Option(
                names = "--command-property",
                arity = "1..*",
                paramLabel = "NAME=VALUE",
                description = "Set producer properties, such as acks=1. They override the properties in the"
                        + " --command-config file.")
        public List<String> commandProperties = List.of();

        @HelpLayout.Group("Load")
        @Option(
                names = "--producers",
                paramLabel = "N",
                description = "The number of producers that share the load (default: 1).")
        int producers = 1;

        @HelpLayout.Group("Record contents")
        @Option(
                names = "--keys",
                paramLabel = "N",
                description = "Give each record a key, chosen at random from N different keys (default: no keys).")
        int keys;

        @HelpLayout.Group("Measurement")
        @Option(names = "--e2e", description = "Also consume the records, and measure the end-to-end latency.")
        boolean e2e;

        @HelpLayout.Group("Record contents")
        @Option(
                names = "--payload-delimiter",
                paramLabel = "REGEX",
                description = "The regular expression that separates the values in --payload-file (default: a line "
                        + "break).")
        String delimiter = "\\r?\\n";

        @Option(
                names = "--key-distribution",
                paramLabel = "none|range|random",
                description = "How to generate numeric record keys (default: none). 'range' uses the numbers in order,"
                        + " and 'random' picks them at random. Both require --record-key-range.")
        KeyDistribution keyDistribution = KeyDistribution.NONE;

        @Option(
                names = "--record-key-range",
                paramLabel = "N",
                description = "The number of distinct keys for --key-distribution. The keys range from 0 to N-1.")
        Integer keyRange;

        @Option(
                names = "--random-seed",
                paramLabel = "N",
                description = "The seed for random keys and values (default: 0).")
        long seed;

        @HelpLayout.Group("Producer settings")
        @Option(
                names = "--transactional-id",
                paramLabel = "ID",
                description = "Send the records in transactions, using this transactional ID.")
        String transactionalId;

        @Option(
                names = "--transaction-duration-ms",
                paramLabel = "MS",
                description = "Send the records in transactions, and commit each transaction after this many"
                        + " milliseconds (default: 3000 if --transactional-id is set).")
        Long transactionMs;

        @Option(
                names = "--producer-props",
                arity = "1..*",
                paramLabel = "NAME=VALUE",
                description = "A deprecated alias for --command-property.")
        List<String> producerProps = List.of();

        @Option(
                names = "--producer.config",
                paramLabel = "FILE",
                description = "A deprecated alias for --command-config.")
        Path producerConfig;

        // Of earlier releases.
        @Option(
                names = "--key-choice",
                hidden = true,
                description = "The distribution from which --keys draws the keys.")
        KeyChoice keyChoice = KeyChoice.UNIFORM;

        @Option(
                names = "--headers",
                arity = "1..*",
                hidden = true,
                description = "Add these NAME=VALUE headers to each record.")
        List<String> headers = List.of();

        @Option(names = "--consumers", hidden = true, description = "The number of consumers that --e2e uses.")
        int consumers = 1;
        /** Properties of a composed script, which override all others. */
        final Map<String, String> overrides = new LinkedHashMap<>();
    }

    enum KeyDistribution {
        NONE,
        RANGE,
        RANDOM
    }

    enum KeyChoice {
        UNIFORM,
        ZIPFIAN
    }

    /** For composed scripts: prints no lines and emits no events. */
    boolean quiet;
    /** For composed scripts: gets, each {@link #SAMPLE}, the seconds since the start and how many records are late. */
    BiConsumer<Double, Double> backlog;

    private Terminal terminal = Terminal.none();
    private Run run;
    private List<String> csvColumns;
    private String topicId; // of a topic that is made again, it is another; null: unknown

    /** Parses as Apache's tools do: the last of two wins, and names may be abbreviated. */
    @Spec
    void parser(CommandLine.Model.CommandSpec spec) {
        spec.parser().overwrittenOptionsAllowed(true).abbreviatedOptionsAllowed(true);
    }

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process and returns the exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        PerfTest script = new PerfTest();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        terminal = Terminal.on(common.err);
        common.out = terminal.above(common.out);
        common.err = terminal.above(common.err);
        try {
            return report(measure());
        } finally {
            terminal.close();
        }
    }

    /** Sends the load and emits its events. After an interrupt, it returns what was done. */
    public Summary measure() throws Exception {
        check();
        common.nameCluster(properties());
        requireTopic(properties());
        run = new Run();
        run.connect();
        if (startAt != null) awaitStart();
        Summary summary = run.measure();
        emitSummary(summary);
        return summary;
    }

    // ---- Produce and consume ----

    /** Makes a producer; tests replace it by one of known delays. */
    public Producer<byte[], byte[]> producer(Properties properties) {
        return Common.create(
                p -> new KafkaProducer<>(p, new ByteArraySerializer(), new ByteArraySerializer()), properties);
    }

    org.apache.kafka.clients.consumer.Consumer<byte[], byte[]> consumer(Properties producer) {
        Properties own = (Properties) producer.clone();
        own.keySet().removeAll(List.of("client.id", "transactional.id", "interceptor.classes", "group.id"));
        own.put("enable.auto.commit", "false");
        own.put("isolation.level", producer.containsKey("transactional.id") ? "read_committed" : "read_uncommitted");
        return Common.create(
                p -> new KafkaConsumer<>(p, new ByteArrayDeserializer(), new ByteArrayDeserializer()), own);
    }

    /** One producer with its thread: sends each n-th record when it is due, and commits. */
    final class Sender implements Worker {
        final Producer<byte[], byte[]> producer;
        /** With --e2e, the indices of what was acknowledged. */
        private final BitSet acknowledged = new BitSet();

        private final LongFunction<Tally> tallies =
                throughput > 0 ? run.reporter.tallies(Kind.SERVICE, Kind.RESPONSE) : run.reporter.tallies(Kind.SERVICE);
        private final LongFunction<Tally> commits = run.isTransactional ? run.reporter.tallies(Kind.COMMIT) : null;
        private final Ledger.Part ledgerPart = run.ledger == null ? null : run.ledger.part();
        private final SplittableRandom random;
        private long next;

        Sender(Producer<byte[], byte[]> producer, int index) {
            this.producer = producer;
            next = index;
            random = new SplittableRandom(load.seed + index);
        }

        @Override
        public void run() throws InterruptedException {
            Schedule schedule = run.schedule;
            long transactionMs = Objects.requireNonNullElse(load.transactionMs, 3000L);
            long transaction = 0, end = schedule.dueWithin(schedule.nanos);
            while (next < end) {
                byte[] key = key(), value = value();
                long due = schedule.due(next), now = await(due);
                if (schedule.isOver(now)) break;
                if (run.isTransactional && transaction == 0) {
                    producer.beginTransaction();
                    now = transaction = System.nanoTime();
                }
                Sent record = new Sent(key, value, next, throughput > 0 ? due : now, now);
                producer.send(record, record);
                next += load.producers;
                if (transaction != 0 && now - transaction >= transactionMs * 1_000_000) {
                    commit();
                    transaction = 0;
                }
            }
            if (transaction != 0) commit();
            producer.flush();
        }

        private void commit() {
            long began = System.nanoTime();
            producer.commitTransaction();
            if (ledgerPart != null) ledgerPart.committed();
            commits.apply(next - load.producers).record(Kind.COMMIT, System.nanoTime() - began, 1);
        }

        /** A record and its callback in one object, so that recording its latency allocates nothing. */
        final class Sent extends ProducerRecord<byte[], byte[]> implements Callback {
            private final Tally tally;
            private final long index, due, began;

            Sent(byte[] key, byte[] value, long index, long due, long began) {
                super(run.topics[(int) (index % run.topics.length)], null, null, key, value, withIdentity(index, due));
                tally = tallies.apply(index);
                this.index = index;
                this.due = due;
                this.began = began;
                if (tally.first == Long.MAX_VALUE) tally.first = began;
            }

            @Override
            public void onCompletion(RecordMetadata metadata, Exception e) {
                long now = System.nanoTime();
                if (e != null) {
                    run.failed(e, this, now);
                    return;
                }
                tally.acknowledged(now, began, due, value().length);
                if (load.e2e) acknowledged.set((int) index);
                boolean hasOffset = metadata != null && metadata.hasOffset();
                if (ledgerPart != null && hasOffset) ledgerPart.acknowledged(metadata.partition(), metadata.offset());
            }
        }

        /** Returns the headers; with --e2e, one says which record of which run it is and since when it waits. */
        private List<Header> withIdentity(long index, long since) {
            if (!load.e2e) return run.headers;
            ByteBuffer identity =
                    ByteBuffer.allocate(24).putLong(run.id).putLong(index).putLong(since);
            List<Header> headers = new ArrayList<>(run.headers);
            headers.add(new RecordHeader(IDENTITY, identity.array()));
            return headers;
        }

        private byte[] key() {
            if (load.keyDistribution == KeyDistribution.RANGE) return Utils.utf8("" + next % load.keyRange);
            if (load.keyDistribution == KeyDistribution.RANDOM) return Utils.utf8("" + random.nextInt(load.keyRange));
            if (load.keys == 0) return null;
            if (load.keyChoice == KeyChoice.UNIFORM) return Utils.utf8("key-" + random.nextInt(load.keys));
            int found = Arrays.binarySearch(run.zipfian, random.nextDouble() * run.zipfian[load.keys - 1]);
            return Utils.utf8("key-" + (found < 0 ? -1 - found : found));
        }

        private byte[] value() {
            if (load.monotonic) return Utils.utf8(Long.toString(next));
            boolean isFromFile = load.payloadFile != null;
            return run.values[isFromFile ? random.nextInt(run.values.length) : (int) (next % run.values.length)];
        }

        /** Waits until then, not at all if it has passed, and returns the time. */
        private static long await(long until) throws InterruptedException {
            while (true) {
                if (Thread.interrupted()) throw new InterruptedException();
                long now = System.nanoTime();
                if (now >= until) return now;
                LockSupport.parkNanos(until - now);
            }
        }

        /** Closes the producer, and then counts what was due and never given to it. */
        @Override
        public void close() {
            Thread.interrupted(); // an interrupted close would not wait
            run.metrics.putAll(producer.metrics()); // it forgets them
            producer.close(CLOSE);
            run.ended = System.nanoTime();
            if (throughput > 0) recordUnsent(run.schedule);
            run.sending.countDown();
        }

        /** Records the wait so far of what was due, in a thousand steps at most, as there may be millions. */
        private void recordUnsent(Schedule schedule) {
            long end = schedule.dueWithin(schedule.nanos), now = System.nanoTime();
            long step = Math.max(1, (end - next) / load.producers / 1000);
            while (next < end) {
                long phaseEnd = next < warmupRecords ? Math.min(warmupRecords, end) : end;
                long n = Math.min(step, (phaseEnd - next - 1) / load.producers + 1);
                tallies.apply(next).record(Kind.RESPONSE, now - schedule.due(next + n / 2 * load.producers), n);
                next += n * load.producers;
            }
        }
    }

    /** A consumer of --e2e with its thread: reads back what is sent, from where its partitions ended before. */
    final class Reader implements Worker {
        private final org.apache.kafka.clients.consumer.Consumer<byte[], byte[]> consumer;
        private final LongFunction<Tally> tallies = run.reporter.tallies(Kind.E2E);
        private final BitSet seen = new BitSet();
        private volatile long records, bytes, twice, last;

        Reader(org.apache.kafka.clients.consumer.Consumer<byte[], byte[]> consumer) {
            this.consumer = consumer;
        }

        void assign() {
            int own = run.readers.size();
            run.readers.add(this);
            List<TopicPartition> all = Stream.of(run.topics)
                    .flatMap(topic -> consumer.partitionsFor(topic).stream())
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList();
            boolean isTooMany = load.consumers > Math.max(1, all.size());
            refuse(isTooMany, "--consumers can't exceed the number of partitions, which is " + all.size() + ".");
            IntStream partitions = IntStream.range(0, all.size()).filter(i -> i % load.consumers == own);
            consumer.assign(partitions.mapToObj(all::get).toList());
            consumer.seekToEnd(consumer.assignment());
            consumer.assignment().forEach(consumer::position);
        }

        /** Reads until all that was acknowledged has come, or nothing more comes for --timeout. */
        @Override
        public void run() {
            long moved = System.nanoTime();
            while (isSending() || run.missing() > 0 && System.nanoTime() - moved < common.timeout.toNanos()) {
                long before = records;
                consumer.poll(Duration.ofMillis(100)).forEach(this::read);
                if (records > before || isSending()) moved = System.nanoTime();
            }
        }

        private boolean isSending() {
            return run.sending.getCount() > 0;
        }

        @Override
        public void close() {
            consumer.close();
        }

        private synchronized void removeRead(BitSet records) {
            records.andNot(seen);
        }

        private synchronized void read(ConsumerRecord<byte[], byte[]> record) {
            long now = System.nanoTime();
            Header header = record.headers().lastHeader(IDENTITY);
            if (header == null || header.value() == null || header.value().length != 24) return;
            ByteBuffer identity = ByteBuffer.wrap(header.value());
            if (identity.getLong() != run.id) return;
            int index = (int) identity.getLong();
            if (seen.get(index)) {
                twice++;
                return;
            }
            seen.set(index);
            tallies.apply(index).record(Kind.E2E, now - identity.getLong(), 1);
            bytes += record.value().length;
            records = records + 1;
            last = now;
        }
    }

    /** A client with a thread of its own. */
    interface Worker extends AutoCloseable {
        void run() throws Exception;
    }

    /** One run: connects, starts a thread for each client, and reports until they have ended. */
    final class Run {
        final Properties properties = properties();
        final boolean isTransactional = properties.containsKey("transactional.id");
        final long id = new SplittableRandom().nextLong();
        /** Made beforehand, so that making a record takes no time. */
        final byte[][] values = load.payloadFile == null ? letters() : entries(load.payloadFile);

        final String[] topics = load.topic.split(",");
        final double[] zipfian = zipfian();
        final List<Header> headers = new ArrayList<>();

        final Reporter reporter = new Reporter();
        final Ledger ledger =
                ledgerFile == null ? null : new Ledger(ledgerFile.toPath(), id, load.topic, topicId, properties);
        final Map<MetricName, Metric> metrics = new ConcurrentHashMap<>();
        final Map<String, Long> errors = new ConcurrentSkipListMap<>();
        final CountDownLatch sending = new CountDownLatch(load.producers);
        volatile Schedule schedule;
        /** When the last producer had sent and committed all and was closed: as Apache's tool counts. */
        volatile long ended;

        long collections, collectionsMs;
        /** Which outputs are not complete, and why. */
        final Map<String, String> notWritten = new TreeMap<>();

        private final List<Sender> senders = new ArrayList<>();
        private final List<Reader> readers = new ArrayList<>();
        private final LongFunction<Tally> failures = reporter.tallies(Kind.FAILED, Kind.UNANSWERED);
        private final ExecutorService threads = Executors.newCachedThreadPool();
        private volatile boolean interrupted;
        private volatile Throwable problem;

        Run() throws IOException { // of the properties, the payload and the outputs
            for (String header : load.headers) {
                int equals = header.indexOf('=');
                refuse(equals < 1, "The header '" + header + "' must have the form NAME=VALUE.");
                headers.add(new RecordHeader(header.substring(0, equals), Utils.utf8(header.substring(equals + 1))));
            }
        }

        /** Gets what the first record would wait for: metadata, transaction coordinator, ends of partitions. */
        void connect() {
            try {
                for (int k = 1; k <= load.producers; k++) {
                    Properties own = (Properties) properties.clone();
                    String suffix = k == 1 ? "" : "-" + k;
                    for (String name : List.of("client.id", "transactional.id"))
                        own.computeIfPresent(name, (n, value) -> value + suffix);
                    Producer<byte[], byte[]> producer = producer(own);
                    senders.add(new Sender(producer, k - 1));
                    for (String topic : topics) producer.partitionsFor(topic);
                    if (isTransactional) producer.initTransactions();
                }
                while (load.e2e && readers.size() < load.consumers) new Reader(consumer(properties)).assign();
            } catch (RuntimeException e) { // find-max-rate goes on without them
                senders.forEach(sender -> sender.producer.close(Duration.ZERO));
                readers.forEach(Reader::close);
                throw e;
            }
        }

        Summary measure() throws Exception {
            if (ledger != null) ledger.write(null); // fails now rather than at the end
            // Until the threads have started, which is nobody's latency.
            long threadStartMs = throughput > 0 ? 50 : 10;
            long lead = startAt == null ? threadStartMs : Math.max(0, untilStart());
            long start = System.nanoTime() + lead * 1_000_000, startMs = System.currentTimeMillis() + lead;
            long count = Objects.requireNonNullElse(numRecords, load.e2e ? Integer.MAX_VALUE : Long.MAX_VALUE);
            long nanos = duration == null ? Long.MAX_VALUE / 2 : duration.toNanos();
            schedule = new Schedule(start, throughput, count, nanos);
            reporter.begin(start, startMs);
            countCollections(-1);
            senders.forEach(this::start);
            readers.forEach(this::start);
            threads.shutdown(); // when these have ended
            try {
                reportIntervals();
            } catch (InterruptedException e) {
                stop();
            } finally {
                threads.shutdownNow();
            }
            countCollections(1);
            reporter.report(true);
            Summary s = reporter.summary(ended, load.e2e ? readBack() : null, interrupted);
            Map<String, Object> end = ordered("failed", s.failed(), "unresolved", s.latencies.count(Kind.UNANSWERED));
            // The latest time of a record is the wall clock's, which may have been set back meanwhile.
            end.put("untilMs", Math.max(System.currentTimeMillis(), startMs + (ended - start) / 1_000_000 + 1));
            writeLedger(threads.isTerminated() ? end : null);
            if (problem != null) throw new ExecutionException(problem);
            return s;
        }

        /** Starts a thread. A problem of one ends all. */
        private void start(Worker worker) {
            threads.execute(() -> {
                try (worker) {
                    worker.run();
                } catch (InterruptedException | InterruptException e) {
                    // Ctrl-C, or another's problem
                } catch (Throwable e) {
                    problem = e;
                    threads.shutdownNow();
                }
            });
        }

        private void reportIntervals() throws IOException, InterruptedException {
            long interval = TimeUnit.MILLISECONDS.toNanos(intervalMs);
            while (!threads.awaitTermination(SAMPLE, TimeUnit.NANOSECONDS)) {
                long now = System.nanoTime();
                if (now > schedule.start) showProgress(now - schedule.start);
                if (ledger != null) ledger.collect();
                if (now - reporter.from < interval) continue;
                reporter.report(false);
                writeLedger(null);
                if (!quiet && common.out.checkError()) throw new InterruptedException(); // nobody reads on
            }
        }

        private final Silence silence = new Silence();

        /** Draws the progress bar, and samples how many records were due and have no outcome or were not yet read. */
        private void showProgress(long nanosSoFar) {
            double seconds = nanosSoFar / 1e9;
            double failed = errors.values().stream().mapToLong(n -> n).sum();
            double ended = reporter.sum(tally -> tally.records.get()) + failed;
            silence.look(ended, schedule.dueWithin(nanosSoFar), common);
            double share = duration == null ? ended / schedule.count : (double) nanosSoFar / schedule.nanos;
            String left = Terminal.left(ended == 0 ? 0 : share, seconds);
            terminal.bar(share, String.format(Locale.ROOT, "%.0f records/s, %s", ended / seconds, left));
            if (backlog == null || nanosSoFar >= schedule.nanos) return;
            if (load.e2e) ended = Math.min(ended, sumOfReaders(reader -> reader.records) + failed);
            backlog.accept(seconds, schedule.dueWithin(nanosSoFar) - ended);
        }

        private void writeLedger(Map<String, Object> end) throws IOException {
            try {
                if (ledger != null) ledger.write(end);
                notWritten.remove("ledger"); // where there is room again
            } catch (Exit e) {
                notWritten.put("ledger", e.getMessage());
            }
        }

        /** Ends all threads. What was due until now and was not sent counts as well, with its wait so far. */
        private void stop() throws InterruptedException {
            ended = System.nanoTime();
            schedule = new Schedule(schedule.start, throughput, schedule.count, ended - schedule.start);
            interrupted = true;
            threads.shutdownNow();
            threads.awaitTermination(CLOSE.toSeconds() + 2, TimeUnit.SECONDS);
        }

        private long sumOfReaders(ToLongFunction<Reader> figure) {
            return readers.stream().mapToLong(figure).sum();
        }

        /** Returns how many acknowledged records no consumer has read yet. */
        private int missing() {
            BitSet missing = new BitSet();
            senders.forEach(sender -> missing.or(sender.acknowledged));
            readers.forEach(reader -> reader.removeRead(missing));
            return missing.cardinality();
        }

        private ReadBack readBack() {
            long last = readers.stream().mapToLong(reader -> reader.last).max().getAsLong();
            double seconds = Math.max(last - schedule.start, 1) / 1e9;
            long records = sumOfReaders(reader -> reader.records), twice = sumOfReaders(reader -> reader.twice);
            double mb = sumOfReaders(reader -> reader.bytes) / 1048576.0;
            return new ReadBack(records, records / seconds, mb / seconds, missing(), twice);
        }

        /** Counts this JVM's garbage collections. Concurrent cycles pause nothing. */
        private void countCollections(int sign) {
            for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
                if (collector.getName().matches(".*(Cycles|Concurrent).*")) continue;
                collections += sign * collector.getCollectionCount();
                collectionsMs += sign * collector.getCollectionTime();
            }
        }

        /** Records a failure. Some come on the sending thread and others do not, hence synchronized. */
        synchronized void failed(Exception e, Sender.Sent record, long now) {
            if (interrupted) {
                // Given up by our own close. Without the wait so far, the longest would be missing just where the run
                // was stopped for it.
                record.tally.ended(now, record.began, record.due);
                failures.apply(record.index).record(Kind.UNANSWERED, now - record.began, 1);
                return;
            }
            failures.apply(record.index).record(Kind.FAILED, now - record.began, 1);
            boolean isUnanswered = e instanceof org.apache.kafka.common.errors.TimeoutException;
            String name = isUnanswered ? UNANSWERED : e.getClass().getSimpleName();
            if (errors.merge(name, 1L, Long::sum) > 1 || quiet) return;
            if (!isUnanswered) common.say("%s occurred for the first time: %s", name, e.getMessage());
            else common.say("The first timeout occurred after a send had waited %.1f s.", (now - record.began) / 1e9);
        }
    }

    /** Returns the producer's properties. --bootstrap-server wins over those given, these over the file's. */
    private Properties properties() throws IOException {
        boolean isTyped = common.spec.commandLine().getParseResult().hasMatchedOption("--command-config");
        if (!isTyped && load.producerConfig != null) common.commandConfig = load.producerConfig;
        Properties properties = common.client();
        List<String> pairs = load.producerProps.isEmpty() ? load.commandProperties : load.producerProps;
        ClientHints.add(properties, pairs, common);
        if (common.hasExplicitAddress()) {
            properties.put("bootstrap.servers", common.bootstrapServer);
        }
        common.bootstrapServer = properties.getProperty("bootstrap.servers");
        properties.putIfAbsent("client.id", "perf-producer-client");
        if (load.transactionalId != null) properties.put("transactional.id", load.transactionalId);
        else if (load.transactionMs != null)
            properties.putIfAbsent("transactional.id", "performance-producer-" + UUID.randomUUID());
        properties.putAll(load.overrides);
        ClientHints.add(properties, List.of(), common);
        return properties;
    }

    /** Reports up front that the topic is missing, which the producer would only say after max.block.ms. */
    public void requireTopic(Properties producer) throws Exception {
        int ms = (int) Math.min(common.timeout.toMillis(), 30_000);
        common.usable(producer);
        Properties properties = (Properties) producer.clone();
        properties.putAll(Map.of("default.api.timeout.ms", ms, "request.timeout.ms", ms, "retries", Integer.MAX_VALUE));
        Admin admin = Common.create(Admin::create, properties);
        try {
            for (String topic : load.topic.split(",")) requireTopic(admin, topic);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private void requireTopic(Admin admin, String topic) throws Exception {
        try {
            var topics = admin.describeTopics(List.of(topic)).allTopicNames().get();
            topicId = topics.get(topic).topicId().toString();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof AuthorizationException) return; // may still be allowed to write
            refuse(cause instanceof InvalidTopicException, "'" + topic + "' is not a valid topic name.");
            if (!(cause instanceof UnknownTopicOrPartitionException)) throw e;
            if (!brokersCreateTopics(admin)) {
                String advice = "Create it with './jbang create-topic " + topic + "'.";
                throw new Exit(ALL_FAILED, "Topic " + topic + " does not exist. " + advice);
            }
            String undo = common.commandConfig == null ? "" : " --command-config " + common.commandConfig;
            undo = "kafka-topics.sh --bootstrap-server " + common.bootstrapServer + undo + " --delete --topic " + topic;
            common.say(
                    "Topic %s does not exist, so the brokers will create it with their default settings. To delete it"
                            + " later, use the tool from an Apache Kafka installation: %s",
                    topic, undo);
        }
    }

    private static boolean brokersCreateTopics(Admin admin) throws InterruptedException {
        try {
            Node any = admin.describeCluster().nodes().get().iterator().next();
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, any.idString());
            var config = admin.describeConfigs(List.of(broker)).all().get().get(broker);
            var setting = config.get("auto.create.topics.enable");
            return setting == null || !"false".equals(setting.value());
        } catch (ExecutionException notAllowed) {
            return true;
        }
    }

    /** Waits until all machines begin. One that is late would be missing in the load, and nothing would show it. */
    private void awaitStart() throws InterruptedException {
        long ms = untilStart();
        refuse(ms < 0, "--start-at " + startAt + " passed while perf was connecting. Choose a later time.");
        common.say("Connected. The load test will start at %s.", startAt);
        Thread.sleep(Math.max(0, ms - 1000)); // a busy machine needs some time to wake up
    }

    private long untilStart() {
        return Duration.between(Instant.now(), startAt).toMillis();
    }

    // ---- What is sent, and when ----

    /** Record sizes: {@code 1000}, {@code 16KiB}, a range {@code 100-2000}, a weighted mix {@code 200:9,10KiB:1}. */
    public static class Sizes implements ITypeConverter<Sizes> {
        private static final String SIZE = "([\\w ]+)";
        private static final Pattern RANGE = Pattern.compile(SIZE + "(?:-" + SIZE + ")?(?::(\\d+(?:\\.\\d+)?))?");
        /** Smallest and largest size, by the weights up to and including their own. */
        private final NavigableMap<Double, int[]> ranges = new TreeMap<>();

        /** Returns the same size for every record. */
        public static Sizes of(int bytes) {
            Sizes sizes = new Sizes();
            sizes.ranges.put(1.0, new int[] {bytes, bytes});
            return sizes;
        }

        @Override
        public Sizes convert(String text) {
            Sizes sizes = new Sizes();
            double weights = 0;
            for (String part : text.replaceAll(",(?=000\\b)", "").split(",", -1)) {
                Matcher range = RANGE.matcher(part.trim());
                String wrong = "'" + text + "' is not a positive size such as 1000, 16KiB, 100-2000 or 200:9,10KiB:1";
                if (!range.matches()) throw new TypeConversionException(wrong);
                long from = ByteSize.parseBytes(range.group(1));
                long to = range.group(2) == null ? from : ByteSize.parseBytes(range.group(2));
                double weight = range.group(3) == null ? 1 : Double.parseDouble(range.group(3));
                if (from < 1 || to < from || to > 1 << 30 || weight == 0) throw new TypeConversionException(wrong);
                sizes.ranges.put(weights += weight, new int[] {(int) from, (int) to});
            }
            return sizes;
        }

        boolean isConstant() {
            return ranges.size() == 1
                    && ranges.firstEntry().getValue()[0] == ranges.firstEntry().getValue()[1];
        }

        int pick(SplittableRandom random) {
            int[] range =
                    ranges.higherEntry(random.nextDouble() * ranges.lastKey()).getValue();
            return range[0] + random.nextInt(range[1] - range[0] + 1);
        }
    }

    /** Makes A to Z as Apache's tool does, so many that none comes twice in a batch and compresses too well. */
    private byte[][] letters() {
        if (load.recordSize == null) return new byte[1][1];
        SplittableRandom sizes = new SplittableRandom(load.seed), random = new SplittableRandom(load.seed);
        long bytes = load.recordSize.isConstant() ? 4 << 20 : 64 << 20; // of a mix, enough for its rare sizes
        long most = numRecords == null ? 65_536 : Math.min(65_536, numRecords);
        List<byte[]> values = new ArrayList<>();
        while (values.size() < most && (bytes > 0 || values.size() < 2)) {
            byte[] value = new byte[load.recordSize.pick(sizes)];
            for (int k = 0; k < value.length; k++) value[k] = (byte) ('A' + random.nextInt(26));
            values.add(value);
            bytes -= value.length;
        }
        return values.toArray(byte[][]::new);
    }

    /** Returns how often the keys up to each one come together, by Zipf's law with the exponent of YCSB. */
    private double[] zipfian() {
        double[] shares = new double[load.keyChoice == KeyChoice.ZIPFIAN ? load.keys : 0];
        Arrays.setAll(shares, i -> Math.pow(i + 1, -0.99));
        Arrays.parallelPrefix(shares, Double::sum);
        return shares;
    }

    private byte[][] entries(Path file) {
        refuse(!Files.isReadable(file), "Cannot read --payload-file " + file + ".");
        byte[][] entries;
        try {
            entries = entries(file, load.delimiter);
        } catch (IOException e) {
            throw new Exit(USAGE, "Cannot read --payload-file " + file + ": " + e.getMessage() + ".");
        }
        refuse(entries.length == 0, "--payload-file " + file + " is empty.");
        print("Reading payloads from: " + printable(file.toAbsolutePath()));
        print("Number of records read: " + entries.length);
        return entries;
    }

    /** What pipes had, as a shell's {@code <(...)}, which can be read once: find-max-rate needs it for each load. */
    private static final Map<Path, byte[]> PIPES = new ConcurrentHashMap<>();

    /** Returns the parts of a text as bytes: in UTF-8, or as they are if it is in another encoding. */
    public static byte[][] entries(Path file, String delimiter) throws IOException {
        byte[] bytes = PIPES.containsKey(file) ? PIPES.get(file) : read(file);
        if (!Files.isRegularFile(file)) PIPES.put(file, bytes);
        String text = new String(bytes, UTF_8);
        if (text.startsWith("\ufffd\ufffd")) text = new String(bytes, UTF_16); // whose mark is no UTF-8
        Charset charset = text.contains("\ufffd") ? ISO_8859_1 : UTF_8;
        if (charset == ISO_8859_1) text = new String(bytes, charset);
        if (text.startsWith("\ufeff")) text = text.substring(1);
        Stream<String> parts =
                text.isEmpty() ? Stream.of() : Pattern.compile(delimiter).splitAsStream(text);
        return parts.map(part -> part.getBytes(charset)).toArray(byte[][]::new);
    }

    private static byte[] read(Path file) throws IOException {
        long quarter = Runtime.getRuntime().maxMemory() / 4; // as text and as entries it takes more
        int most = (int) Math.min(quarter, Integer.MAX_VALUE - 8);
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = Files.size(file) > most ? new byte[0] : in.readNBytes(most);
            if (in.read() >= 0) throw new IOException("the file is larger than " + (most >> 20) + " MB");
            return bytes;
        }
    }

    /** When each record is due: one by one at a limited rate, where a stall is caught up with, else all at once. */
    record Schedule(long start, double rate, long count, long nanos) {
        long due(long i) {
            return rate > 0 ? start + (long) (i * 1e9 / rate) : start;
        }

        /** Returns how many records are due within a time from the start. */
        long dueWithin(long nanosSoFar) {
            return rate > 0 ? (long) Math.min(count, Math.ceil(nanosSoFar * rate / 1e9)) : count;
        }

        /** What was due within --duration is sent even if a stall delayed it, but not for ever. */
        boolean isOver(long now) {
            return now - start >= (rate > 0 ? 2 * nanos : nanos);
        }
    }

    // ---- Recording ----

    /**
     * Latencies: from send() to the acknowledgement; from when a record was due, at a limited rate; until it was read;
     * of a transaction's commit; of sends that failed, and of those without an outcome when the run was interrupted.
     */
    public enum Kind {
        SERVICE,
        RESPONSE,
        E2E,
        COMMIT,
        FAILED,
        UNANSWERED;
        final String tag = name().toLowerCase(Locale.ROOT);

        /** Returns the event's field: {@code p999Ms}, {@code responseP999Ms}. */
        String field(String figure) {
            String name = figure.replace(".", "") + "Ms";
            return this == SERVICE ? name : tag + name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
        }
    }

    /** What one thread records, without a lock or an allocation; {@link Reporter} takes it away. */
    public static final class Tally {
        private final Map<Kind, SingleWriterRecorder> recorders = new EnumMap<>(Kind.class);
        private final AtomicLong bytes = new AtomicLong(), records = new AtomicLong();
        private volatile long first = Long.MAX_VALUE;

        public Tally(Kind... kinds) {
            for (Kind kind : kinds) recorders.put(kind, new SingleWriterRecorder(1, HIGHEST_US, 3));
        }

        void record(Kind kind, long nanos, long count) {
            recorders.get(kind).recordValueWithCount(Math.min(Math.max(nanos, 0) / 1000, HIGHEST_US), count);
        }

        /** Records a service time and, at a limited rate, a response time. */
        void ended(long now, long start, long due) {
            record(Kind.SERVICE, now - start, 1);
            if (recorders.containsKey(Kind.RESPONSE)) record(Kind.RESPONSE, now - due, 1);
        }

        public void acknowledged(long now, long start, long due, int size) {
            ended(now, start, due);
            bytes.lazySet(bytes.getPlain() + size); // one writer: no need of an atomic addition
            records.lazySet(records.getPlain() + 1);
        }
    }

    /** A histogram for each kind that was measured, in microseconds; always one for the service time. */
    public static final class Latencies extends EnumMap<Kind, Histogram> {
        private static final List<String> FIGURES = List.of("avg", "p50", "p95", "p99", "p99.9", "p99.99", "max");
        private static final int WIDE_TABLE_COLUMNS = 102;

        Latencies() {
            super(Kind.class);
            put(Kind.SERVICE, new Histogram(1, HIGHEST_US, 3));
        }

        void add(Kind kind, Histogram h) {
            if (h.getTotalCount() == 0) return;
            computeIfAbsent(kind, k -> new Histogram(1, HIGHEST_US, 3)).add(h);
        }

        long count(Kind kind) {
            return containsKey(kind) ? get(kind).getTotalCount() : 0;
        }

        boolean hasValues() {
            return size() > 1 || count(Kind.SERVICE) > 0;
        }

        /** Returns {@code avg}, {@code max} or a percentile such as {@code p99.9}, in milliseconds. */
        public static double ms(Histogram us, String figure) {
            if (figure.equals("avg")) return us.getMean() / 1000;
            if (figure.equals("max")) return us.getMaxValue() / 1000.0;
            return us.getValueAtPercentile(Double.parseDouble(figure.substring(1))) / 1000.0;
        }

        Map<String, Object> fields() {
            Map<String, Object> fields = new LinkedHashMap<>();
            forEach((kind, h) -> {
                if (kind == Kind.UNANSWERED) return;
                FIGURES.forEach(figure -> fields.put(kind.field(figure), ms(h, figure)));
            });
            return fields;
        }

        void print(Common common) {
            boolean isNarrow = common.errorWidth() < WIDE_TABLE_COLUMNS;
            String start = isNarrow ? "%-11s %8s%s" : "%-14s %10s%s";
            String cell = isNarrow ? " %7" : " %10";

            Stream<String> names = FIGURES.stream().map(f -> String.format(Locale.ROOT, cell + "s", f));
            common.say(start, "latency, ms", "count", names.collect(joining()));
            forEach((kind, h) -> {
                Stream<String> figures = FIGURES.stream().map(f -> String.format(Locale.ROOT, cell + ".2f", ms(h, f)));
                common.say(start, kind.tag, h.getTotalCount(), figures.collect(joining()));
            });
        }
    }

    // ---- What was acknowledged ----

    /**
     * The ledger that check-delivery reads (docs/reference/file-formats.md): for each partition, the ranges of
     * acknowledged offsets. It does not know which record is at which offset, and so costs a record little more than a
     * comparison.
     */
    public static final class Ledger {
        public static final String BEGINNING = "{\"ranges\":";
        private static final int MOST_DURING_RUN = 10_000;
        private final Path file;
        private final String topic, head;
        private final boolean transactional;
        private final List<Part> parts = new ArrayList<>();
        /** Ranges that neither overlap nor adjoin. */
        private final NavigableSet<Range> acknowledged =
                new TreeSet<>(Comparator.<Range>comparingInt(r -> r.partition).thenComparingLong(r -> r.first));
        /** Acknowledged once more: the log was truncated in between, and what was acknowledged first is lost. */
        private final List<Range> twice = new ArrayList<>();

        public Ledger(Path file, long run, String topic, String topicId, Properties producer) throws IOException {
            this.file = file;
            this.topic = topic;
            transactional = producer.containsKey("transactional.id");
            Map<String, Object> fields = ordered("ranges", 1, "run", Long.toHexString(run), "topics", List.of(topic));
            fields.putAll(ordered("acks", producer.getOrDefault("acks", "all"), "transactional", transactional));
            fields.putAll(ordered("topicId", topicId, "ts", timestamp()));
            head = JSON.std.asString(fields) + "\n";
        }

        public Part part() {
            Part part = new Part();
            parts.add(part);
            return part;
        }

        /** Takes from the producers what was acknowledged since the last time. */
        void collect() {
            parts.forEach(part -> part.take().forEach(this::add));
        }

        /** Adds a range, joined with those that it overlaps or adjoins. */
        private void add(Range range) {
            Range near = acknowledged.floor(new Range(range.partition, range.last + 1, 0));
            while (near != null && near.partition == range.partition && near.last >= range.first - 1) {
                long first = Math.max(range.first, near.first), last = Math.min(range.last, near.last);
                if (first <= last) twice.add(new Range(range.partition, first, last));
                acknowledged.remove(near);
                range.first = Math.min(range.first, near.first);
                range.last = Math.max(range.last, near.last);
                near = acknowledged.floor(new Range(range.partition, range.last + 1, 0));
            }
            acknowledged.add(range);
        }

        /** Writes the ledger. While the run goes on, {@code end} is null: then not to a pipe, nor if it takes long. */
        public void write(Map<String, Object> end) throws IOException {
            collect();
            boolean isFile = Files.isRegularFile(file) || !Files.exists(file);
            if (end == null && (!isFile || acknowledged.size() > MOST_DURING_RUN)) return;
            List<Range> all = new ArrayList<>(acknowledged);
            all.addAll(twice);
            replace("--ledger", file, fresh -> writeTo(fresh, all, end));
        }

        private void writeTo(Path fresh, List<Range> all, Map<String, Object> end) throws IOException {
            try (OutputStream file = Files.newOutputStream(fresh); // which a writer leaves open if it cannot flush
                    Writer out = new BufferedWriter(new OutputStreamWriter(file, UTF_8))) {
                out.write(head);
                for (Range range : all) {
                    Map<String, Object> line = ordered("topic", topic, "partition", range.partition);
                    line.putAll(ordered("first", range.first, "last", range.last, "count", range.count()));
                    out.write(JSON.std.asString(line) + "\n");
                }
                if (end == null) return;
                Map<String, Object> last = ordered("end", true, "acknowledged", count(all), "twice", count(twice));
                last.putAll(end);
                last.put("ts", timestamp());
                out.write(JSON.std.asString(last) + "\n");
            }
        }

        private static long count(List<Range> ranges) {
            return ranges.stream().mapToLong(Range::count).sum();
        }

        /** Offsets in a row. */
        private static final class Range {
            private final int partition;
            private long first, last;

            Range(int partition, long first, long last) {
                this.partition = partition;
                this.first = first;
                this.last = last;
            }

            long count() {
                return last - first + 1;
            }
        }

        /** The acknowledgements of one producer. In a transaction nothing is acknowledged before the commit. */
        public final class Part {
            private final List<Range> uncommitted = new ArrayList<>(), committed = new ArrayList<>();
            /** By partition, the range that the next offset mostly continues. */
            private Range[] open = {};

            public synchronized void acknowledged(int partition, long offset) {
                if (partition >= open.length) open = Arrays.copyOf(open, 2 * partition + 1);
                if (open[partition] == null || open[partition].last + 1 != offset) {
                    open[partition] = new Range(partition, offset, offset);
                    uncommitted.add(open[partition]);
                }
                open[partition].last = offset;
            }

            public synchronized void committed() {
                committed.addAll(uncommitted);
                uncommitted.clear();
                Arrays.fill(open, null);
            }

            private synchronized List<Range> take() {
                if (!transactional) committed();
                List<Range> taken = List.copyOf(committed);
                committed.clear();
                return taken;
            }
        }
    }

    // ---- Results ----

    /** What the threads of a run record, reported by interval and summed up at the end. */
    final class Reporter {
        private final List<Tally> warmup = new ArrayList<>(), steady = new ArrayList<>();
        private final Latencies all = new Latencies(), ofSteady = new Latencies();
        private PrintStream file;
        private HistogramLogWriter log;
        /** When the run and the interval began, and how many bytes were acknowledged by then. */
        private long start, from, bytesBefore;

        private boolean isSteady;

        /** Returns what a thread records into: at first the warm-up's, then that of the rest. */
        LongFunction<Tally> tallies(Kind... kinds) {
            Tally ofWarmup = new Tally(kinds), ofRest = new Tally(kinds);
            warmup.add(ofWarmup);
            steady.add(ofRest);
            return index -> index < warmupRecords ? ofWarmup : ofRest;
        }

        long sum(ToLongFunction<Tally> figure) {
            var all = Stream.of(warmup, steady).flatMap(List::stream);
            return all.mapToLong(figure).sum();
        }

        /** Takes what was recorded since the last time. */
        private static Latencies take(List<Tally> tallies) {
            Latencies taken = new Latencies();
            for (Tally tally : tallies)
                tally.recorders.forEach((kind, recorder) -> taken.add(kind, recorder.getIntervalHistogram()));
            return taken;
        }

        void begin(long start, long startMs) throws IOException {
            this.start = from = start;
            String then = " records. Steady state results will print after the complete test summary.";
            if (warmupRecords > 0) print("Warmup first " + warmupRecords + then);
            if (hdrLog != null) replace("--hdr-log", hdrLog, fresh -> beginLog(fresh, startMs));
        }

        private void beginLog(Path fresh, long startMs) throws IOException {
            // Unlike a FileOutputStream, this stream lets Windows rename the file while it is open.
            file = new PrintStream(Files.newOutputStream(fresh), false, UTF_8);
            log = new HistogramLogWriter(file);
            log.outputComment("[kraft-lab perf: values in microseconds, Interval_Max in milliseconds]");
            log.outputLogFormatVersion();
            log.outputStartTime(startMs);
            log.outputLegend();
            if (file.checkError()) throw notLogged();
        }

        /** Reports what was recorded since the last time. */
        void report(boolean isLast) {
            long to = System.nanoTime(), bytes = sum(tally -> tally.bytes.get());
            Latencies now = take(steady), cold = take(warmup);
            if (file != null) log(now, (from - start) / 1e9, (to - start) / 1e9);
            if (file != null && isLast) file.close();
            now.forEach(ofSteady::add);
            cold.forEach(now::add);
            now.forEach(all::add);
            if (isLast && !now.hasValues()) return;
            Summary interval = new Summary((to - from) / 1e9, bytes - bytesBefore, now, null, false, null);
            from = to;
            bytesBefore = bytes;
            boolean isSteadyNow = ofSteady.hasValues() && !cold.hasValues();
            Map<String, Object> fields = interval.fields();
            if (warmupRecords > 0) fields.put("steady", isSteadyNow);
            emit("perf-window", fields);
            if (isLast) return; // no line for the rest, as with Apache's
            if (warmupRecords > 0 && isSteadyNow && !isSteady) print("In steady state.");
            isSteady |= isSteadyNow;
            print(interval.intervalLine());
        }

        /** Writes an interval's histograms, without the warm-up's. */
        private void log(Latencies interval, double begin, double end) {
            interval.forEach((kind, h) -> {
                h.setTag(kind == Kind.SERVICE ? null : kind.tag);
                log.outputIntervalHistogram(begin, end, h, 1000);
            });
            if (file.checkError()) run.notWritten.put("log", Common.notWritten("--hdr-log " + hdrLog, notLogged()));
        }

        /** Ends the log, without what follows: a gap would be seen by nobody. */
        private IOException notLogged() {
            file.close();
            file = null;
            return new IOException("the disk may be full");
        }

        Summary summary(long end, ReadBack read, boolean interrupted) {
            Summary rest = null;
            if (warmupRecords > 0) {
                LongStream first = steady.stream().mapToLong(tally -> tally.first);
                LongStream bytes = steady.stream().mapToLong(tally -> tally.bytes.get());
                double seconds = Math.max(0, end - first.min().getAsLong()) / 1e9; // 0 without a record
                rest = new Summary(seconds, bytes.sum(), ofSteady, null, interrupted, null);
            }
            return new Summary((end - start) / 1e9, sum(tally -> tally.bytes.get()), all, read, interrupted, rest);
        }
    }

    /** Notices when records wait and none had an outcome for five seconds. */
    public static final class Silence {
        private double ended = -1; // the first look begins the wait
        public long since;

        public void look(double endedNow, double due, Common common) {
            long now = System.nanoTime();
            if (endedNow > ended || due <= endedNow) since = now;
            ended = endedNow;
            if (now - since < 5_000_000_000L) return;
            since = now + TimeUnit.DAYS.toNanos(1000); // said, until an outcome comes
            ClientHints.explainSilence(common);
        }
    }

    /** What --e2e has read, and how much that was acknowledged it has not read within --timeout. */
    record ReadBack(long records, double perSec, double mbPerSec, long missing, long twice) {}

    /** A run, its steady state or an interval; {@code read}, or {@code steady}, without its warm-up, may be null. */
    public record Summary(
            double seconds, long bytes, Latencies latencies, ReadBack read, boolean interrupted, Summary steady) {
        public Summary {
            seconds = Math.max(seconds, 1e-9);
        }

        Histogram service() {
            return latencies.get(Kind.SERVICE);
        }

        /** From when a record was due; at unlimited throughput, when each is due at once, from {@code send()}. */
        public Histogram response() {
            return latencies.getOrDefault(Kind.RESPONSE, service());
        }

        public long failed() {
            return latencies.count(Kind.FAILED);
        }

        public long records() {
            return service().getTotalCount() - latencies.count(Kind.UNANSWERED);
        }

        /** Returns what objectives and plots are of: the run without its warm-up, if it has one. */
        Summary judged() {
            return steady == null ? this : steady;
        }

        public double recordsPerSec() {
            return records() / seconds;
        }

        public double mbPerSec() {
            return bytes / 1048576.0 / seconds;
        }

        /** Returns records per second. A late answer that delays no other record is no lack of speed. */
        double reached() {
            return records() / Math.max(1e-9, seconds - Latencies.ms(service(), "p10") / 1000);
        }

        /** Allows 2 %, or, in a short run, the fifth of a second that one late answer and the closing may take. */
        boolean reached(double rate) {
            double wanted = records() / rate;
            return records() / reached() <= Math.max(1.02 * wanted, wanted + 0.2);
        }

        public Map<String, Object> fields() {
            Map<String, Object> fields = ordered("records", records(), "recordsPerSec", recordsPerSec());
            fields.putAll(ordered("mbPerSec", mbPerSec(), "failed", failed()));
            fields.putAll(latencies.fields());
            if (latencies.containsKey(Kind.COMMIT)) fields.put("commits", latencies.count(Kind.COMMIT));
            if (latencies.containsKey(Kind.UNANSWERED)) fields.put("outstanding", latencies.count(Kind.UNANSWERED));
            if (read == null) return fields;
            fields.putAll(ordered("read", read.records, "readPerSec", read.perSec, "readMbPerSec", read.mbPerSec));
            fields.putAll(ordered("missing", read.missing, "readTwice", read.twice));
            return fields;
        }

        /** Returns the line that kafka-producer-perf-test prints at the end. */
        public String line(String state) {
            return format("%d" + state + " records sent, %f records/sec (%.2f MB/sec), %.2f ms avg latency,"
                    + " %.2f ms max latency, %.0f ms 50th, %.0f ms 95th, %.0f ms 99th, %.0f ms 99.9th.");
        }

        /** Returns the line that kafka-producer-perf-test prints for an interval. */
        String intervalLine() {
            return format("%d records sent, %.1f records/sec (%.2f MB/sec), %.1f ms avg latency, %.1f ms max latency.");
        }

        private String format(String line) {
            List<Object> figures = new ArrayList<>(List.of(records(), recordsPerSec(), mbPerSec()));
            for (String figure : List.of("avg", "max", "p50", "p95", "p99", "p99.9"))
                figures.add(Latencies.ms(service(), figure));
            return String.format(Locale.ROOT, line, figures.toArray());
        }
    }

    /**
     * What a run should keep to: {@code p99=50ms} of the response time (at unlimited throughput the service time),
     * {@code e2e-p99.9=1s}, {@code throughput=9000}.
     */
    record Objective(String text, Kind kind, String figure, double limit) {
        static class Reader implements ITypeConverter<Objective> {
            private static final String NUMBER = "(\\d+(?:\\.\\d+)?)";
            private static final Pattern RATE = Pattern.compile("(throughput|mb|failed)=" + NUMBER);
            private static final Pattern LATENCY = Pattern.compile(
                    "(?:(service|response|e2e|commit)-)?(avg|max|p\\d\\d?(?:\\.\\d+)?)=" + NUMBER + "(us|ms|s)");

            @Override
            public Objective convert(String given) {
                String text = given.trim();
                Matcher rate = RATE.matcher(text), latency = LATENCY.matcher(text);
                if (rate.matches()) return new Objective(text, null, rate.group(1), Double.parseDouble(rate.group(2)));
                String wrong = "' is not an objective such as p99=50ms, e2e-max=1s or throughput=9000";
                if (!latency.matches()) throw new TypeConversionException("'" + given + wrong);
                String name = latency.group(1);
                Kind kind = name == null ? null : Kind.valueOf(name.toUpperCase(Locale.ROOT));
                double unit = Map.of("us", 1e-3, "ms", 1.0, "s", 1e3).get(latency.group(4));
                return new Objective(text, kind, latency.group(2), Double.parseDouble(latency.group(3)) * unit);
            }
        }

        /** Returns milliseconds, or what else is compared; NaN if there is no such latency. */
        double value(Summary s) {
            return switch (figure) {
                case "throughput" -> s.recordsPerSec();
                case "mb" -> s.mbPerSec();
                case "failed" -> s.failed();
                default -> latency(s);
            };
        }

        private double latency(Summary s) {
            Histogram h = kind == null ? s.response() : s.latencies.get(kind);
            if (h == null || h.getTotalCount() == 0) return Double.NaN;
            if (s.failed() == 0 || kind == Kind.E2E || kind == Kind.COMMIT) return Latencies.ms(h, figure);
            // Sends that failed had no answer in time: they are the slowest of all sends.
            double percent = figure.startsWith("p") ? Double.parseDouble(figure.substring(1)) : 100;
            double percentOfAnswered = percent * (h.getTotalCount() + s.failed()) / h.getTotalCount();
            if (percentOfAnswered > 100 + 1e-9) return Double.POSITIVE_INFINITY;
            return Latencies.ms(h, "p" + Math.min(percentOfAnswered, 100));
        }

        boolean atLeast() {
            return figure.equals("throughput") || figure.equals("mb");
        }

        /** Returns how it was missed; null if it was kept. */
        String missed(Summary s) {
            double value = value(s);
            if (atLeast() ? value >= limit : value <= limit) return null;
            String unit = atLeast() || figure.equals("failed") ? "." : " ms.";
            String reason = String.format(Locale.ROOT, "The measured value was %.2f%s", value, unit);
            if (Double.isNaN(value)) reason = "The run didn't measure this latency.";
            if (Double.isInfinite(value)) reason = countOf(s.failed(), "send") + " failed.";
            return "The SLO " + text + " was missed. " + reason;
        }
    }

    // ---- Options ----

    private void check() throws IOException {
        requirePositive("--num-records", numRecords);
        requirePositive("--timeout", common.timeout.toMillis());
        requirePositive("--producers", load.producers);
        requirePositive("--consumers", load.consumers);
        requirePositive("--record-key-range", load.keyRange);
        requirePositive("--reporting-interval", intervalMs);
        requirePositive("--transaction-duration-ms", load.transactionMs);
        refuse((numRecords == null) == (duration == null), "Specify either --num-records or --duration.");
        refuse(throughput == 0, "--throughput can't be 0. Specify a rate in records per second, or -1 for no limit.");
        long most = numRecords == null ? Long.MAX_VALUE : numRecords, warmup = warmupRecords;
        refuse(warmup < 0 || warmup >= most, "--warmup-records must be less than --num-records.");
        int payloads =
                Collections.frequency(List.of(load.recordSize != null, load.payloadFile != null, load.monotonic), true);
        refuse(payloads != 1, "Specify exactly one of --record-size, --payload-file and --payload-monotonic.");
        checkKeys();
        String size = String.join("", common.spec.findOption("--record-size").stringValues());
        String mix = "--record-size " + size + " is read as a list of sizes. For a single size, omit the comma.";
        if (size.matches("\\d{1,3}(,\\d{3})+") && !load.recordSize.isConstant()) common.sayOnce(mix);
        refuse(load.topic.matches(",*"), "--topic is empty.");
        refuse(csv && common.json, "--json and --csv both print to stdout. Use only one of them.");
        refuse(startAt != null && startAt.isBefore(Instant.now()), "--start-at " + startAt + " is in the past.");
        refuse(
                ledgerFile != null && load.topic.contains(","),
                "--ledger supports only one topic. Specify a single topic with --topic.");
        for (Objective o : objectives) {
            refuse(o.kind == Kind.E2E && !load.e2e, "--slo " + o.text + " needs --e2e.");
            refuse(
                    o.kind == Kind.RESPONSE && throughput < 0,
                    "--slo " + o.text + " requires a fixed rate. Set one with --throughput.");
        }
        boolean hasOld = !load.producerProps.isEmpty();
        refuse(hasOld && !load.commandProperties.isEmpty(), "Use --producer-props or --command-property, not both.");
        if (hasOld && !quiet) common.say("--producer-props is deprecated. Use --command-property instead.");
        if (hdrLog != null) requireReplaceable(hdrLog, "#[kraft-lab perf", "--hdr-log");
        if (ledgerFile != null) requireReplaceable(ledgerFile.toPath(), Ledger.BEGINNING, "--ledger");
        if (percentiles == null) return;
        for (Kind kind : Kind.values()) requireReplaceable(percentilesOf(kind), "       Value", "--percentiles");
    }

    private void checkKeys() {
        boolean isByRange = load.keyDistribution != KeyDistribution.NONE;
        refuse(isByRange != (load.keyRange != null), "Use --key-distribution and --record-key-range together.");
        refuse(load.keys < 0, "--keys must not be negative.");
        refuse(isByRange && load.keys > 0, "Use --keys or --key-distribution, not both.");
        refuse(load.keyChoice == KeyChoice.ZIPFIAN && load.keys == 0, "--key-choice needs --keys.");
    }

    /** Reads 14:05, 14:05:30 or 2026-11-23T14:05:00Z. */
    static class StartTime implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            try {
                if (text.contains("T")) return OffsetDateTime.parse(text).toInstant();
                return ZonedDateTime.of(LocalDate.now(), LocalTime.parse(text), ZoneId.systemDefault())
                        .toInstant();
            } catch (DateTimeParseException e) {
                throw new TypeConversionException("'" + text + "' is not a time such as 14:05 or 2026-01-01T14:05Z");
            }
        }
    }

    private static void requirePositive(String option, Number value) {
        refuse(value != null && value.longValue() <= 0, option + " must be greater than zero.");
    }

    private static void refuse(boolean wrong, String sentence) {
        if (wrong) throw new Exit(USAGE, sentence);
    }

    /** Refuses to replace a file of another kind: it is somebody else's, or the name is a typing error. */
    public static void requireReplaceable(Path file, String beginning, String option) throws IOException {
        String advice = " Choose another file with " + option + ".";
        refuse(Files.isDirectory(file), file + " is a directory." + advice);
        refuse(
                !Files.isDirectory(file.toAbsolutePath().getParent()),
                "The parent directory of " + file + " doesn't exist." + advice);
        if (!Files.isRegularFile(file) || Files.size(file) == 0) return; // a new one, a pipe or a device
        try (InputStream in = Files.newInputStream(file)) {
            String head = new String(in.readNBytes(100), UTF_8);
            boolean isOurs = head.lines().limit(2).anyMatch(line -> line.startsWith(beginning));
            refuse(!isOurs, file + " wasn't written by " + option + ", so it won't be overwritten." + advice);
        }
    }

    /** Writes a file, under a name. */
    private interface Content {
        void writeTo(Path file) throws IOException;
    }

    /** Writes a file beside the old one and then puts it in its place: a full disk leaves the old one whole. */
    private static void replace(String option, Path file, Content content) throws IOException {
        // And neither a pipe nor a device, nor a link, which the user has named.
        boolean isFile = !Files.exists(file, NOFOLLOW_LINKS) || Files.isRegularFile(file, NOFOLLOW_LINKS);
        Path fresh = isFile ? Path.of(file + ".new-" + UUID.randomUUID()) : file;
        try {
            content.writeTo(fresh);
            if (isFile) Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (isFile) Files.deleteIfExists(fresh);
            throw new Exit(FAILED, Common.notWritten(option + " " + file, e));
        }
    }

    // ---- Output ----

    private int report(Summary s) {
        print(s.line(""));
        if (s.steady != null) print(s.steady.line(" steady state"));
        if (printMetrics) printMetrics(common.json || csv ? common.err : common.out, run.metrics);
        if (explain) printMetrics(common.err, run.metrics);
        if (percentiles != null) s.latencies.forEach(this::writePercentiles);
        sayHowSendsEnded(s);
        if (s.steady != null) {
            common.say(
                    "The figures below and the SLO checks exclude the warm-up of %s.",
                    countOf(warmupRecords, "record"));
        }
        s.judged().latencies.print(common);
        sayWhatTheClientAdds(s);
        run.notWritten.values().forEach(common::say);
        List<String> missed = missedObjectives(s.judged());
        missed.forEach(common::say);
        return exitCode(s, missed);
    }

    private void emitSummary(Summary summary) {
        Map<String, Object> fields = summary.fields();
        fields.putAll(ordered("collections", run.collections, "collectionsMs", run.collectionsMs));
        emit("perf-summary", fields);
        if (summary.steady != null) {
            fields = summary.steady.fields();
            fields.put("steady", true);
            emit("perf-summary", fields);
        }
    }

    /** Returns how many sends failed with which exception. */
    String errors() {
        return run.errors.entrySet().stream()
                .map(error -> error.getValue() + " with " + error.getKey())
                .collect(joining(", "));
    }

    /** Returns a count with its noun, such as "1 record" or "3 records". */
    static String countOf(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private void sayHowSendsEnded(Summary s) {
        long sends = s.records() + s.failed();
        String unknown = "Interrupted after %s, with %d more still in flight. The latencies include the time that"
                + " in-flight records had waited so far.";
        if (s.interrupted) common.say(unknown, countOf(sends, "record"), s.latencies.count(Kind.UNANSWERED));
        String failed = s.records() == 0 ? "Every send failed" : s.failed() + " of " + sends + " sends failed";
        String silent = run.errors.containsKey(UNANSWERED) ? " " + ClientHints.silent(common) : "";
        if (s.failed() > 0) common.say("%s (%s).%s", failed, errors(), silent);
        if (s.read != null) {
            common.say(
                    "Read back %s, with %s missing and %s.",
                    countOf(s.read.records, "record"),
                    countOf(s.read.missing, "acknowledged record"),
                    countOf(s.read.twice, "duplicate"));
        }
    }

    /** Names what is not the brokers' part of the latency, where that is much. */
    private void sayWhatTheClientAdds(Summary s) {
        String queue = "With --throughput -1, the latency is mostly time spent in the producer's buffer. It doesn't"
                + " show how fast the brokers respond.";
        if (throughput < 0) common.say(queue);
        else if (!s.judged().reached(throughput))
            common.say(
                    "The load test reached only %.1f of the requested %.0f records/s.",
                    s.judged().recordsPerSec(), throughput);
        double percent = run.collectionsMs / 10.0 / s.seconds;
        String pauses = "The client paused for %s (%.1f%% of the run time). The latencies include this time.";
        if (percent >= 1) common.say(pauses, countOf(run.collections, "garbage collection"), percent);
    }

    private List<String> missedObjectives(Summary judged) {
        List<String> missed = new ArrayList<>();
        for (Objective objective : objectives) {
            // The wait for the last answer makes a rate lower than the one that was asked for and reached.
            boolean isSetRate = objective.figure.equals("throughput") && objective.limit <= throughput;
            String reason = isSetRate && judged.reached(throughput) ? null : objective.missed(judged);
            if (reason != null) missed.add(reason);
        }
        return missed;
    }

    private int exitCode(Summary s, List<String> missed) {
        if (s.interrupted) return common.out.checkError() ? OK : INTERRUPTED;
        if (s.records() == 0) return ALL_FAILED;
        if (s.read != null && s.read.missing > 0) return INCOMPLETE;
        if (!missed.isEmpty()) return MISSED;
        return run.notWritten.isEmpty() ? OK : FAILED;
    }

    private void emit(String type, Map<String, Object> fields) {
        if (quiet) return;
        common.emit(type, fields);
        if (csv)
            printCsv(fields.containsKey("steady") && type.equals("perf-summary") ? type + "-steady" : type, fields);
    }

    private void printCsv(String type, Map<String, Object> fields) {
        Map<String, Object> row = ordered("type", type);
        row.putAll(fields);
        if (csvColumns == null) {
            csvColumns = List.copyOf(row.keySet());
            common.out.println(String.join(",", csvColumns));
        }
        common.out.println(csvColumns.stream()
                .map(name -> row.getOrDefault(name, ""))
                .map(value -> value instanceof Double number ? String.format(Locale.ROOT, "%.3f", number) : "" + value)
                .collect(joining(",")));
    }

    private void print(String line) {
        if (!csv && !quiet) {
            common.print(line);
        }
    }

    /** Writes the service time's percentiles into the file, those of others beside it: x.hgrm, x.response.hgrm. */
    private void writePercentiles(Kind kind, Histogram h) {
        try {
            replace("--percentiles", percentilesOf(kind), fresh -> {
                try (PrintStream out = new PrintStream(fresh.toFile(), UTF_8)) {
                    h.outputPercentileDistribution(out, 5, 1000.0);
                    if (out.checkError()) throw new IOException("the disk may be full");
                }
            });
        } catch (IOException | Exit e) {
            run.notWritten.put("percentiles", e.getMessage());
        }
    }

    private Path percentilesOf(Kind kind) {
        String name = percentiles.getFileName().toString();
        String ofKind = kind == Kind.SERVICE ? name : name.replaceFirst("(\\.\\w+)?$", "." + kind.tag + "$1");
        return percentiles.resolveSibling(ofKind);
    }

    /** Prints metrics in the layout of Apache's tools. */
    static void printMetrics(PrintWriter out, Map<MetricName, Metric> metrics) {
        Map<String, Object> values = new TreeMap<>();
        metrics.forEach((of, metric) ->
                values.put(printable(of.group() + ":" + of.name() + ":" + of.tags()), metric.metricValue()));
        int width = values.keySet().stream().mapToInt(String::length).max().orElse(1);
        String name = "%-" + width + "s";
        out.printf(Locale.ROOT, "%n" + name + "   %s%n", "Metric Name", "Value");
        values.forEach((metric, value) ->
                out.printf(Locale.ROOT, name + (value instanceof Double ? " : %.3f%n" : " : %s%n"), metric, value));
    }

    private static Map<String, Object> ordered(Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2)
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
        return fields;
    }

    // ---- Common to the six steps: exit codes, options, output, the cluster. Edit in scripts/lib/core/cli. ----
    public static final int OK = 0, FAILED = 1, USAGE = 2, UNREACHABLE = 10, NO_CONTROLLER = 11, REFUSED = 12;
    public static final int INCOMPLETE = 14, MISSED = 15, ALL_FAILED = 16, INTERRUPTED = 130;

    public static final String VERSION = "0.2.0";

    /** Ends a script with an exit code and one sentence: what was wrong, and what to do. */
    public static class Exit extends RuntimeException implements CommandLine.IExitCodeGenerator {
        public final int code;

        public Exit(int code, String sentence) {
            super(sentence);
            this.code = code;
        }

        @Override
        public int getExitCode() {
            return code;
        }
    }

    /** The options of every script, what it prints, and how it reaches the cluster. */
    @Command(mixinStandardHelpOptions = true, sortOptions = false, version = "kraft-lab " + VERSION)
    public static class Common {
        public static final String LAB_NODES = "localhost:29192,localhost:29292,localhost:29392";
        /** What cluster up writes for clients. */
        static final Path LAB_CLIENT = Path.of(
                System.getenv().getOrDefault("KRAFT_LAB_HOME", System.getProperty("user.home") + "/.kraft-lab"),
                "cluster/client.properties");

        /** Matches the error for the host names of compose.yaml. Group 1 is the list of addresses. */
        private static final String UNKNOWN_DOCKER_HOSTS =
                "Cannot connect to Kafka at ((?:kafka0\\d:\\d+[, ]*)+?)(?: with .*)?: the host name is unknown\\.";

        private static final int LAB_PROBE_TIMEOUT_MS = 1_000;

        /** Matches a client property with a secret, which must not be copied into a log. Group 1 is its name. */
        private static final String SECRET_PROPERTY = "(?s)((?:password|secret|jaas\\.config|\\.key))=.*";

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(names = "--json", description = "Print the results as JSON, one object per line.")
        public boolean json;

        @Option(
                names = "--events",
                paramLabel = "FILE",
                description = "Append the command's events to this file in JSON Lines format.")
        public File events;

        @Option(
                names = {"-v", "--verbose"},
                description = "Show stack traces and the Kafka client's log messages.")
        public boolean verbose;

        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT,...",
                description = "The brokers to connect to (default: $$KAFKA_BOOTSTRAP if it is set, otherwise the "
                        + "lab's cluster).",
                defaultValue = "${KAFKA_BOOTSTRAP:-" + LAB_NODES + "}")
        public String bootstrapServer;

        @Option(
                names = "--command-config",
                paramLabel = "FILE",
                description = "Read client properties, such as TLS and SASL settings, from this file (default: "
                        + "$$KAFKA_COMMAND_CONFIG).",
                defaultValue = "${KAFKA_COMMAND_CONFIG:-" + Option.NULL_VALUE + "}")
        public Path commandConfig;

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description = "How long to wait before giving up (default: 30s). Specify a duration such as 500ms"
                        + " or 2m.")
        public Duration timeout = Duration.ofSeconds(30);

        @Spec(Spec.Target.MIXEE)
        public CommandLine.Model.CommandSpec spec;

        public PrintWriter out, err;
        public Consumer<Map<String, Object>> listener = event -> {};
        public Executor writer = Runnable::run; // of events: a thread of its own where a disk may be slow
        public Duration patience = Duration.ofSeconds(10); // of Ctrl-C with a script that cleans up
        // A script may replace out and err with writers that draw a progress bar.
        private PrintWriter originalOut, originalErr;
        private volatile int errorColumns;
        private boolean isClusterFixed;
        private boolean isAddressFromCaller;
        private final Set<String> said = ConcurrentHashMap.newKeySet();

        /** Runs a script. Ctrl-C interrupts it, so that it can clean up before the JVM exits with 130. */
        public int run(Callable<Integer> script, PrintWriter out, PrintWriter err, String... args) {
            Thread worker = Thread.currentThread();
            CompletableFuture<Void> end = new CompletableFuture<>();
            Thread hook = new Thread(() -> {
                worker.interrupt();
                end.completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            });
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                int code = commandLine(script, out, err).execute(args);
                // ./jbang replaces the CDS archive of a run that ended before it used most classes.
                String archive = System.getProperty("kl_archive");
                if (archive != null && (code == USAGE || code == UNREACHABLE)) new File(archive + ".few").mkdir();
                out.flush(); // of a Printer, checkError() does not
                boolean isLost = out.checkError() && StandardStream.isStdoutOnDisk();
                String lost = "The output couldn't be written. Check whether the disk is full.";
                // After Ctrl-C, another nonzero code would race with the JVM's own exit code.
                if (code != OK && hook.getState() != Thread.State.NEW) {
                    return INTERRUPTED;
                }
                return isLost && code == OK ? explain(new Exit(FAILED, lost)) : code;
            } catch (OutOfMemoryError e) {
                String advice = "Increase the heap size, for example with JAVA_TOOL_OPTIONS=-Xmx8g.";
                return explain(new Exit(FAILED, "The command ran out of memory. " + advice));
            } finally {
                err.flush();
                if (hook.getState() == Thread.State.NEW) Runtime.getRuntime().removeShutdownHook(hook);
                end.complete(null);
            }
        }

        /**
         * Prepares a script to be called from Java, with the default value of each option. Set its fields afterwards.
         * Events go to the listener, stdout is discarded, and $KAFKA_COMMAND_CONFIG is ignored.
         */
        public void embed(Object script, PrintWriter err, Consumer<Map<String, Object>> listener) {
            CommandLine line = embeddedCommandLine(script, err, listener);
            // The caller sets the required options later, so their absence isn't an error.
            line.getCommandSpec().parser().collectErrors(true);
            line.parseArgs();
        }

        /** Like {@link #embed}, but takes the options from a command line. */
        public <T> T configure(T script, PrintWriter err, Consumer<Map<String, Object>> listener, List<String> args) {
            embeddedCommandLine(script, err, listener).parseArgs(args.toArray(String[]::new));
            return script;
        }

        private CommandLine embeddedCommandLine(
                Object script, PrintWriter err, Consumer<Map<String, Object>> listener) {
            this.listener = listener;
            return commandLine(script, new PrintWriter(Writer.nullWriter()), err)
                    .setDefaultValueProvider(o -> o == spec.findOption("--command-config") ? Option.NULL_VALUE : null);
        }

        /** Has the same effect as --bootstrap-server and --command-config. Pass null to leave one of them out. */
        public void connectTo(String bootstrapServer, Path commandConfig) {
            this.commandConfig = commandConfig;
            if (bootstrapServer != null) {
                this.bootstrapServer = bootstrapServer;
                isAddressFromCaller = true;
            }
        }

        /** Returns true if the user or the caller chose the brokers. That choice overrides files and variables. */
        public boolean hasExplicitAddress() {
            return isAddressFromCaller || spec.commandLine().getParseResult().hasMatchedOption("-b");
        }

        protected CommandLine commandLine(Object script, PrintWriter out, PrintWriter err) {
            System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
            this.out = out;
            this.err = err;
            originalOut = out;
            originalErr = err;
            CommandLine line = new CommandLine(script).registerConverter(Duration.class, InputParser::parseDuration);
            Numbers.registerConverters(line);
            HelpLayout.install(line);
            return line.setOut(out)
                    .setErr(err)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setParameterExceptionHandler((e, a) -> explain(usageError(e.getMessage())))
                    .setExecutionExceptionHandler((e, cli, parsed) -> explain(e));
        }

        /** picocli lists an enum constant twice if its Java name differs from the name that users type. */
        private static Exit usageError(String message) {
            return new Exit(
                    USAGE, message.replaceAll("\\b[A-Z_]+, (?=[a-z-]+[,\\]].*insensitive)", "") + " (see --help)");
        }

        private int explain(Exception problem) {
            if (verbose) Utils.stackTrace(problem).lines().forEach(line -> err.println(printable(line)));
            Exit exit = exit(problem);
            say("%s", exit.getMessage());

            var dockerHosts = Pattern.compile(UNKNOWN_DOCKER_HOSTS).matcher("" + exit.getMessage());
            if (dockerHosts.matches() && isLabRunning()) {
                suggestLabAddresses(dockerHosts.group(1));
            }
            return exit.code;
        }

        /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
        private static boolean isLabRunning() {
            if (hasRunningNode()) {
                return true;
            }
            return System.getenv("KRAFT_LAB_HOME") == null
                    && Endpoint.obstacles(nodes(LAB_NODES), LAB_PROBE_TIMEOUT_MS, Endpoint.ANY)
                            .containsKey("");
        }

        /** Prints the user's command again, with the addresses at which this machine reaches the lab's cluster. */
        private void suggestLabAddresses(String dockerAddresses) {
            String labAddresses = labAddresses();
            List<String> typed = spec.commandLine().getParseResult().originalArgs();
            List<String> corrected = new ArrayList<>(typed);
            corrected.replaceAll(argument -> argument.replace(dockerAddresses, labAddresses));
            if (corrected.equals(typed)) {
                // The addresses came from a file or a variable. The option overrides both.
                corrected.addAll(0, List.of("--bootstrap-server", labAddresses));
            }
            corrected.replaceAll(argument -> argument.replaceFirst(SECRET_PROPERTY, "$1=..."));

            say("These host names work only inside Docker. The lab's cluster is running on this");
            say("machine. To connect to it, run:");
            say("  %s", Invocation.command(spec.name(), corrected));
        }

        private static String labAddresses() {
            try {
                return InputParser.readProperties(LAB_CLIENT).getProperty("bootstrap.servers", LAB_NODES);
            } catch (IOException e) {
                // A cluster with the default ports doesn't need this file.
                return LAB_NODES;
            }
        }

        /** Returns how a script ends that an exception has ended. */
        public Exit exit(Throwable e) {
            if (e instanceof CommandLine.IExitCodeGenerator exit) return new Exit(exit.getExitCode(), e.getMessage());
            if (e instanceof InterruptedException) return new Exit(INTERRUPTED, "Interrupted.");
            if (e instanceof AuthenticationException) {
                return unreachable(reason(e));
            }
            if (e instanceof AuthorizationException) {
                return new Exit(FAILED, "The cluster denied the request: " + e.getMessage());
            }
            if (e instanceof org.apache.kafka.common.errors.TimeoutException) return unreachable(Endpoint.MUTE);
            if (e instanceof ConfigException) return refused(e);
            if (e.getCause() != null) return exit(e.getCause());
            String problem = e.getClass().getSimpleName() + ": " + e.getMessage();
            return new Exit(FAILED, problem + " (use -v to see the stack trace)");
        }

        /** Returns in words what went wrong. The first cause knows most, but of some only the class says it. */
        public static String reason(Throwable e) {
            if (e.getCause() != null) return reason(e.getCause());
            String why = e instanceof FileSystemException file ? file.getReason() : e.getMessage();
            if (why != null) return why;
            String kind = e.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
            return kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        }

        public static String notWritten(String file, IOException e) {
            return "Cannot write " + file + ": " + reason(e) + ". Choose another file.";
        }

        /** Prints a sentence to stdout, unless --json is set. On a terminal, it is wrapped between words. */
        public void print(String sentence) {
            if (!json) {
                out.println(TerminalWidth.wrap(sentence, TerminalWidth.of(originalOut)));
            }
        }

        /** Prints a line of progress or a warning to stderr. */
        public void say(String format, Object... args) {
            String message = args.length == 0 ? format : String.format(Locale.ROOT, format, args);
            err.println(TerminalWidth.wrap(Invocation.adapt(printable(message)), errorWidth()));
        }

        /** The width is measured only once, because that starts a process and a client's callback may be waiting. */
        int errorWidth() {
            if (errorColumns == 0) {
                errorColumns = TerminalWidth.of(originalErr);
            }
            return errorColumns;
        }

        void sayOnce(String warning) {
            if (said.add(warning)) say("%s", warning);
        }

        public void emit(String type, Object... pairs) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (int i = 0; i < pairs.length; i += 2) fields.put((String) pairs[i], pairs[i + 1]);
            emit(type, fields);
        }

        /** Emits an event that is defined by a record. See {@link EventRecords}. */
        public void emit(Record event) {
            emit(EventRecords.type(event), EventRecords.fields(event));
        }

        /** Writes an event to --events, to the listener, and with --json to stdout. */
        public synchronized void emit(String type, Map<String, ?> fields) {
            Map<String, Object> event = newEvent(spec.name(), type, fields);
            writer.execute(() -> write(event));
        }

        private void write(Map<String, Object> event) {
            listener.accept(event);
            try {
                if (json || events != null) {
                    publish(jsonLine(event));
                }
            } catch (IOException e) {
                throw new Exit(FAILED, notWritten("--events " + events, e));
            }
        }

        /** Prints the JSON line of an event if --json is set, and appends it to the --events file if there is one. */
        public void publish(String line) throws IOException {
            if (json) {
                out.println(line);
            }
            if (events != null) {
                Files.writeString(events.toPath(), line + "\n", CREATE, APPEND);
            }
        }

        /** Returns an Admin of the addresses that answer, else of those that may: it stays with a paused broker. */
        public Admin admin(Object... pairs) {
            Properties properties = client(pairs);
            properties.put("bootstrap.servers", usable(properties, Endpoint.MUTE));
            int ms = new AdminClientConfig(properties).getInt("request.timeout.ms"); // may be above --timeout
            properties.put("request.timeout.ms", "" + Math.min(ms, timeout.toMillis()));
            properties.putIfAbsent("default.api.timeout.ms", "" + timeout.toMillis());
            return create(Admin::create, properties);
        }

        /**
         * Makes all clients connect to this cluster. Otherwise, the default ports would lead to the cluster in
         * the user's home, which may have other ports.
         *
         * @param settings the file with the client properties, or null
         */
        public void useOnly(String addresses, Path settings) {
            bootstrapServer = addresses;
            commandConfig = settings;
            isClusterFixed = true;
        }

        /** Returns client properties: --command-config (else what cluster up wrote), --bootstrap-server, the pairs. */
        public Properties client(Object... pairs) {
            if (verbose) System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "info");
            boolean isTyped = hasExplicitAddress();
            if (bootstrapServer.isEmpty() && !isTyped) bootstrapServer = LAB_NODES; // KAFKA_BOOTSTRAP= ./jbang ...
            if (("" + commandConfig).isEmpty()) commandConfig = null;
            boolean isLab = bootstrapServer.equals(LAB_NODES);
            if (commandConfig == null && isLab && !isClusterFixed && Files.exists(LAB_CLIENT)) {
                commandConfig = LAB_CLIENT;
            }
            if (isLab && !isTyped && !isClusterFixed && isHomeDown()) {
                sayOnce("The cluster in KRAFT_LAB_HOME isn't running, so the default ports may belong to another"
                        + " cluster. Run './jbang cluster status' to find out.");
            }
            Properties properties = new Properties();
            try { // AbstractConfig replaces ${env:NAME} and the like
                properties.putAll(new AbstractConfig(new ConfigDef(), InputParser.readProperties(commandConfig), false)
                        .originals());
            } catch (IOException | IllegalArgumentException e) {
                throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + reason(e) + ".");
            }
            if (!isTyped) bootstrapServer = properties.getProperty("bootstrap.servers", bootstrapServer);
            bootstrapServer = bootstrapServer.replaceAll("\\h", " "); // a web page has other blanks as well
            properties.put("bootstrap.servers", bootstrapServer);
            for (int i = 0; i < pairs.length; i += 2) properties.put("" + pairs[i], "" + pairs[i + 1]);
            return properties;
        }

        /** Returns the clients' security.protocol. */
        public String protocol() {
            return client().getProperty("security.protocol", "PLAINTEXT");
        }

        /** Returns whether somebody has chosen a home of which no node runs: another one may have its ports. */
        private static boolean isHomeDown() {
            return System.getenv("KRAFT_LAB_HOME") != null && !hasRunningNode();
        }

        private static boolean hasRunningNode() {
            File[] nodes = LAB_CLIENT.getParent().toFile().listFiles();
            return nodes != null && Arrays.stream(nodes).anyMatch(Common::runs);
        }

        private static boolean runs(File node) {
            try {
                Object pid = JSON.std.mapFrom(new File(node, "node.json")).get("pid");
                return ProcessHandle.of(((Number) pid).longValue()).isPresent();
            } catch (IOException | RuntimeException e) {
                return false; // it is no node, or has never run
            }
        }

        /** Returns the bootstrap addresses without an obstacle, else those with a tolerated one, or ends with 10. */
        public String usable(Properties properties, String... tolerated) {
            String protocol = properties.getProperty("security.protocol", "PLAINTEXT");
            Map<String, String> found = Endpoint.obstacles(nodes(bootstrapServer), 1_500, protocol);
            if (found.containsKey("")) return found.get("");
            for (String obstacle : tolerated) if (found.containsKey(obstacle)) return found.get(obstacle);
            throw unreachable(String.join(". At another address, ", found.keySet()));
        }

        public Exit unreachable(String why) {
            String settings = commandConfig == null ? "" : " with the settings in " + commandConfig;
            String problem = why.replace("NotAfter:", "the certificate expired on");
            String target = bootstrapServer + settings;
            return new Exit(UNREACHABLE, "Cannot connect to Kafka at " + target + ": " + problem + ".");
        }

        /** Parses HOST:PORT,... into nodes with the ids -1, -2, ... */
        public static List<Node> nodes(String addresses) {
            List<Node> nodes = new ArrayList<>();
            for (String address : addresses.strip().split("\\s*,\\s*")) {
                Integer port = Utils.getPort(address);
                String wrong = "'" + address + "' is not a broker address. Use HOST:PORT, as in localhost:9092.";
                if (port == null || port > 65_535) throw new Exit(USAGE, wrong);
                nodes.add(new Node(-1 - nodes.size(), Utils.getHost(address), port));
            }
            return nodes;
        }

        /** Makes a client, or ends with 2 and what it has against its properties. */
        public static <T> T create(Function<Properties, T> constructor, Properties properties) {
            try {
                return constructor.apply(properties);
            } catch (KafkaException e) {
                boolean isSasl = properties.getProperty("security.protocol", "").startsWith("SASL");
                if (!isSasl || properties.containsKey("sasl.jaas.config")) throw refused(e);
                throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
            }
        }

        private static Exit refused(Throwable e) {
            if (e.getCause() != null) return refused(e.getCause());
            String why = e.getClass().getSimpleName() + ": " + e.getMessage();
            return new Exit(USAGE, "The Kafka client rejected its properties: " + why + ".");
        }

        /** Names the cluster that is about to be changed, unless it was typed: a variable may be forgotten. */
        public void nameCluster(Properties client) {
            String at = client.getProperty("bootstrap.servers");
            if (!hasExplicitAddress() && !isLab(at)) {
                sayOnce("Using the cluster at " + at + ".");
            }
        }

        /** Whether addresses are those of the lab's own nodes. */
        static boolean isLab(String addresses) {
            String node = "(localhost|127\\.0\\.0\\.1|\\[::1]|\\Q" + System.getenv("LAB_HOST") + "\\E):29\\d92";
            return addresses.matches(node + "(\\s*,\\s*" + node + ")*");
        }
    }

    /** Returns a text from a cluster, record or file with everything escaped that could forge a line or a colour. */
    public static String printable(Object value) {
        var control = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]").matcher("" + value);
        IntFunction<String> escape = half -> String.format(Locale.ROOT, "\\\\u%04x", half);
        return control.replaceAll(c -> c.group().chars().mapToObj(escape).collect(joining()));
    }

    /** Returns an event with the current time. The source is the name of the command that observed it. */
    public static Map<String, Object> newEvent(String source, String type, Map<String, ?> fields) {
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("ts", timestamp());
        event.put("source", source);
        event.put("type", type);
        event.putAll(fields);
        return event;
    }

    public static String jsonLine(Map<String, Object> event) throws IOException {
        return printable(JSON.std.asString(event));
    }

    public static String timestamp() {
        return new DateTimeFormatterBuilder().appendInstant(6).toFormatter().format(Instant.now());
    }

    /** Parses durations and client property files. */
    public static final class InputParser {
        private static final String DURATION_PART = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
        private static final Map<String, Integer> MILLIS_PER_UNIT =
                Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);

        /** A decoder substitutes this character for invalid bytes. */
        private static final String REPLACEMENT_CHARACTER = "\ufffd";

        private static final String BYTE_ORDER_MARK = "\ufeff";

        /** Real Latin-1 text contains neither C1 control characters nor four non-ASCII characters in a row. */
        private static final String IMPLAUSIBLE_LATIN_1 = "(?s).*([\u0080-\u009f]|[\u00a0-\u00ff]{4}).*";

        /** A pipe, such as one from a shell's process substitution, can be read only once, so its content is cached. */
        private static final Map<Path, byte[]> PIPE_CONTENTS = new ConcurrentHashMap<>();

        /** Parses a duration such as 500ms, 30s, 2 min or 1h30m. A number without a unit means seconds. */
        public static Duration parseDuration(String text) {
            String normalized = text.strip().toLowerCase(Locale.ROOT);
            if (normalized.matches("[\\d.]+")) {
                normalized += "s";
            }
            if (!normalized.matches("(" + DURATION_PART + ")+")) {
                throw new TypeConversionException("'" + text + "' is not a duration such as 500ms or 2m");
            }

            double totalMs = 0;
            var parts = Pattern.compile(DURATION_PART).matcher(normalized);
            while (parts.find()) {
                totalMs += Double.parseDouble(parts.group(1)) * MILLIS_PER_UNIT.get(parts.group(2));
            }
            return Duration.ofMillis(Math.round(totalMs));
        }

        /**
         * Reads client properties in UTF-8, Latin-1, or UTF-16 with a byte order mark.
         *
         * @param file the file to read, or null for empty properties
         */
        public static Properties readProperties(Path file) throws IOException {
            Properties properties = new Properties();
            if (file == null) {
                return properties;
            }

            byte[] bytes = readBytes(file);
            String text = new String(bytes, UTF_8);
            // Both bytes of a UTF-16 byte order mark are invalid in UTF-8.
            if (text.startsWith(REPLACEMENT_CHARACTER + REPLACEMENT_CHARACTER)) {
                text = new String(bytes, UTF_16);
            }
            boolean isLatin1 = text.contains(REPLACEMENT_CHARACTER);
            if (isLatin1) {
                text = new String(bytes, ISO_8859_1);
            }
            properties.load(new StringReader(text.replaceFirst("^" + BYTE_ORDER_MARK, "")));

            // Reject other encodings here. Otherwise, the only symptom would be an authentication failure.
            if (text.contains("\0") || (isLatin1 && properties.toString().matches(IMPLAUSIBLE_LATIN_1))) {
                throw new IOException("the file's encoding isn't supported. Save the file as UTF-8");
            }
            return properties;
        }

        private static byte[] readBytes(Path file) throws IOException {
            byte[] bytes = PIPE_CONTENTS.containsKey(file) ? PIPE_CONTENTS.get(file) : Files.readAllBytes(file);
            if (!Files.isRegularFile(file)) {
                PIPE_CONTENTS.put(file, bytes);
            }
            return bytes;
        }
    }

    /** Finds out why a client cannot use a node: clients do not say that, they only time out. */
    public static final class Endpoint {
        static final String CONTROLLER = "the port belongs to a controller. Specify a broker's port instead";
        public static final String MUTE =
                "there is no response. Run './jbang find-controller' to see which nodes are down";
        static final String NOBODY = "nothing is listening there. Start a cluster with './jbang cluster up', or"
                + " specify your own with --bootstrap-server";
        static final String ANY = "any"; // security.protocol: the question is only whether Kafka answers

        /** The first version of the DescribeCluster request that can include fenced brokers. */
        private static final short LISTS_FENCED_BROKERS = 2;

        private static final int TLS_ALERT = 0x15;
        private static final int TLS_HANDSHAKE = 0x16;

        /** A broker may take this many times as long to respond as the bootstrap server did. */
        private static final int SLOWDOWN_TOLERATED = 4;

        /** Whether the Kafka process behind a port is alive: a stopped one still accepts connections. */
        public static boolean answers(String host, int port, int timeoutMs) {
            return obstacle(new Node(-1, host, port), timeoutMs, ANY).isEmpty();
        }

        /** Like the other overload, but also recognizes a TLS proxy if the client's security.protocol uses TLS. */
        public static boolean answers(String host, int port, int timeoutMs, String protocol) {
            return answersAs(new Node(-1, host, port), timeoutMs, protocol);
        }

        /** Returns true if Kafka responds on the node's port and, as far as can be determined, is that node. */
        public static boolean answersAs(Node node, int timeoutMs, String protocol) {
            try {
                return !isAnotherNode(node, timeoutMs, protocol);
            } catch (IOException | RuntimeException e) {
                return e instanceof SSLException;
            }
        }

        /**
         * Returns true if the Kafka on the node's port doesn't list the node's ID among its brokers. Only a
         * plaintext broker listener can be queried without a client, so any other listener counts as the node.
         *
         * @throws IOException if Kafka doesn't respond at all; an SSLException if the listener uses TLS
         */
        public static boolean isAnotherNode(Node node, int timeoutMs, String protocol) throws IOException {
            ApiVersionsResponse apis = askVersions(node, timeoutMs, protocol);
            if (node.id() < 0 || !protocol.equals("PLAINTEXT") || apis.apiVersion(ApiKeys.METADATA.id) == null) {
                return false;
            }

            try {
                // A fenced broker is missing from its own metadata. Since Kafka 4.0, DescribeCluster can list it.
                var describeCluster = apis.apiVersion(ApiKeys.DESCRIBE_CLUSTER.id);
                Map<Integer, Node> brokers;
                if (describeCluster != null && describeCluster.maxVersion() >= LISTS_FENCED_BROKERS) {
                    var withFenced = new DescribeClusterRequestData().setIncludeFencedBrokers(true);
                    var request = new DescribeClusterRequest.Builder(withFenced).build(LISTS_FENCED_BROKERS);
                    brokers = ((DescribeClusterResponse) ask(node, request, timeoutMs)).nodes();
                } else {
                    var request = new MetadataRequest.Builder(List.of(), true).build((short) 1);
                    brokers = ((MetadataResponse) ask(node, request, timeoutMs)).brokersById();
                }
                return !brokers.isEmpty() && !brokers.containsKey(node.id());
            } catch (IOException | RuntimeException e) {
                // Kafka has responded once, and nothing proves that it is another node.
                return false;
            }
        }

        /** Returns addresses by obstacle. Each has a thread: one that waits for a dead host delays no other. */
        static Map<String, String> obstacles(Collection<Node> nodes, int timeoutMs, String protocol) {
            Map<String, CompletableFuture<String>> why = new LinkedHashMap<>();
            for (Node node : nodes)
                why.computeIfAbsent(
                        Utils.formatAddress(node.host(), node.port()),
                        at -> supplyAsync(() -> obstacle(node, timeoutMs, protocol), task -> new Thread(task).start()));
            return why.keySet().stream().collect(groupingBy(at -> why.get(at).join(), TreeMap::new, joining(",")));
        }

        /** Returns why a client of this security.protocol cannot use a node, or "". */
        private static String obstacle(Node node, int timeoutMs, String protocol) {
            boolean isPlain = protocol.equals("PLAINTEXT");
            String hangUp = MUTE;
            try {
                long startNanos = System.nanoTime();
                ApiVersionsResponse api = askVersions(node, timeoutMs, protocol);
                long responseMs = (System.nanoTime() - startNanos) / 1_000_000;
                if (protocol.endsWith("SSL")) return "security.protocol requires TLS, but the listener doesn't use it";
                if (!isPlain) return "";
                if (api.apiVersion(ApiKeys.METADATA.id) == null) return CONTROLLER;
                hangUp = "the broker requires authentication. Set security.protocol=SASL_PLAINTEXT in the"
                        + " --command-config file";
                var all = new MetadataRequest.Builder(List.of(), true).build((short) 1);
                Collection<Node> brokers = ((MetadataResponse) ask(node, all, timeoutMs)).brokers();
                // Clients go on to the addresses that it names.
                int brokerTimeoutMs = (int) Math.max(timeoutMs, SLOWDOWN_TOLERATED * responseMs);
                if (brokers.isEmpty()
                        || obstacles(brokers, brokerTimeoutMs, ANY).containsKey("")) return "";
                Node broker = brokers.iterator().next();
                return "the cluster advertises the address " + broker.host() + ":" + broker.port()
                        + ", which is unreachable. Check advertised.listeners on the brokers";
            } catch (SSLException e) {
                String advice = "Set security.protocol=SSL in the --command-config file";
                return isPlain ? "the listener requires TLS. " + advice : "";
            } catch (UnknownHostException e) {
                return "the host name is unknown";
            } catch (ConnectException | NoRouteToHostException e) {
                return NOBODY;
            } catch (ProtocolException e) {
                return "the server on that port isn't Kafka";
            } catch (IOException | RuntimeException e) {
                return e instanceof SocketTimeoutException ? MUTE : hangUp;
            }
        }

        /**
         * Sends a plaintext ApiVersions request. Kafka's TLS listener responds with an alert, but a TLS proxy ignores
         * the request or closes the connection. So if the client uses TLS, this also tries the start of a handshake.
         *
         * @throws SSLException if the listener uses TLS
         */
        private static ApiVersionsResponse askVersions(Node node, int timeoutMs, String protocol) throws IOException {
            try {
                return (ApiVersionsResponse) ask(node, new ApiVersionsRequest.Builder().build((short) 0), timeoutMs);
            } catch (ConnectException | NoRouteToHostException e) {
                throw e;
            } catch (SocketTimeoutException | SocketException | EOFException e) {
                if (protocol.endsWith("SSL") && respondsToTlsHello(node, timeoutMs)) {
                    throw new SSLException("the listener uses TLS");
                }
                throw e;
            }
        }

        private static boolean respondsToTlsHello(Node node, int timeoutMs) {
            try (Socket socket = connect(node, timeoutMs)) {
                // The hello includes the host name, by which a proxy may choose the broker.
                SSLEngine engine = SSLContext.getDefault().createSSLEngine(node.host(), node.port());
                engine.setUseClientMode(true);
                ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
                engine.wrap(ByteBuffer.allocate(0), hello);
                socket.getOutputStream().write(hello.array(), 0, hello.position());

                int recordType = socket.getInputStream().read();
                return recordType == TLS_HANDSHAKE || recordType == TLS_ALERT;
            } catch (IOException | NoSuchAlgorithmException e) {
                return false;
            }
        }

        /** Returns a node's answer, without a client. Throws SSLException if it speaks TLS. */
        static AbstractResponse ask(Node node, AbstractRequest request, int timeoutMs) throws IOException {
            RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "", 1);
            ByteBuffer question = request.serializeWithHeader(header);
            try (Socket socket = connect(node, timeoutMs)) {
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeInt(question.remaining());
                out.write(question.array(), 0, question.remaining());
                DataInputStream in = new DataInputStream(socket.getInputStream());
                int size = in.readInt();
                if (size >>> 24 == TLS_ALERT) throw new SSLException("the listener uses TLS");
                if (size >>> 24 != 0) throw new ProtocolException("the server on that port isn't Kafka");
                return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(size)), header);
            }
        }

        /** Connects to the first address of a node's name that accepts it, as clients do. */
        public static Socket connect(Node node, int timeoutMs) throws IOException {
            IOException refusal = null;
            for (InetAddress address : InetAddress.getAllByName(node.host())) {
                Socket socket = new Socket();
                try {
                    socket.connect(new InetSocketAddress(address, node.port()), timeoutMs);
                    socket.setSoTimeout(timeoutMs);
                    return socket;
                } catch (IOException e) {
                    socket.close();
                    refusal = e instanceof ConnectException ? e : new NoRouteToHostException(e.getMessage());
                }
            }
            throw refusal;
        }
    }

    /** Converts a record into an event. Its name gives the type, and its components are the fields, in order. */
    public static final class EventRecords {
        private record Layout(String type, List<RecordComponent> components) {}

        /** Reflection looks at each class only once, because a run can have millions of events. */
        private static final Map<Class<?>, Layout> LAYOUTS = new ConcurrentHashMap<>();

        private EventRecords() {}

        /** Returns the type of the event. For a {@code SendErrorEvent}, that is {@code send-error}. */
        public static String type(Record event) {
            return layout(event).type();
        }

        /** Returns the components that aren't null. An instant becomes ISO-8601 text. */
        public static Map<String, Object> fields(Record event) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (RecordComponent component : layout(event).components()) {
                try {
                    Object value = component.getAccessor().invoke(event);
                    if (value != null) {
                        fields.put(component.getName(), value instanceof Instant ? value.toString() : value);
                    }
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException("Cannot read " + component, e);
                }
            }
            return fields;
        }

        private static Layout layout(Record event) {
            return LAYOUTS.computeIfAbsent(event.getClass(), type -> {
                String name = type.getSimpleName().replaceFirst("Event$", "").replaceAll("(?<=.)(?=[A-Z])", "-");
                return new Layout(name.toLowerCase(Locale.ROOT), List.of(type.getRecordComponents()));
            });
        }
    }

    /**
     * Lays out {@code --help} in 80 columns: the examples, the description, the usage and the groups of options. The
     * examples are the {@code header} of the {@code @Command}. Picocli's own layout would split names such as
     * min.insync.replicas at their dots.
     */
    public static final class HelpLayout implements CommandLine.IHelpSectionRenderer {
        /** Starts a group of options. It continues until the next group in the same class. Equal titles are merged. */
        @Retention(RetentionPolicy.RUNTIME)
        public @interface Group {
            String value();
        }

        static final String COMMON_GROUP = "Common options";

        private static final String DEFAULT_GROUP = "Options";
        private static final int WIDTH = 80;
        private static final int DESCRIPTION_COLUMN = 26;
        private static final String USAGE_PREFIX = "Usage: ";
        private static final String CONTINUATION = " \\";

        /** Matches the indentation of a paragraph, and its first cell if it is a table row. */
        private static final String HANGING_INDENT = " *(\\S+( \\S+)? {2,}(?=\\S))?";

        /** Matches as much of a command as possible, up to an option that is outside quotes and comments. */
        private static final String BEFORE_LAST_OPTION = " *\\S(?:[^'\"#]|'[^']*'|\"[^\"]*\")*(?= -)";

        static void install(CommandLine line) {
            line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
            line.setHelpSectionKeys(List.of("all")).setHelpSectionMap(Map.of("all", new HelpLayout()));
        }

        @Override
        public String render(CommandLine.Help help) {
            CommandLine.Model.CommandSpec command = help.commandSpec();
            CommandLine.Model.UsageMessageSpec texts = command.usageMessage();

            StringBuilder page = new StringBuilder();
            if (texts.header().length > 0) {
                page.append("Examples:\n");
                expand(String.join("\n", texts.header())).lines().forEach(line -> page.append(fold("  " + line)));
                page.append('\n');
            }

            page.append(wrap(0, texts.description())).append('\n').append(usage(help));
            rowsByGroup(command).forEach((title, rows) -> page.append('\n' + title + ":\n" + rows));
            if (texts.footer().length > 0) {
                page.append('\n').append(wrap(0, texts.footer()));
            }
            return page.toString().replace("\n", System.lineSeparator());
        }

        /** An example can outgrow the line when it is adapted to the catalog. Its last options then move down. */
        private static String fold(String example) {
            if (example.length() <= WIDTH) {
                return example.stripTrailing() + "\n";
            }

            var start = Pattern.compile(BEFORE_LAST_OPTION).matcher(example).region(0, WIDTH);
            if (!start.lookingAt()) {
                return example + "\n";
            }
            return start.group() + CONTINUATION + "\n" + fold("     " + example.substring(start.end()));
        }

        /** Adds the required options to picocli's abbreviated synopsis. */
        private static String usage(CommandLine.Help help) {
            if (help.commandSpec().usageMessage().customSynopsis().length > 0) {
                return USAGE_PREFIX + Invocation.adapt(help.customSynopsis()).replace(System.lineSeparator(), "\n");
            }

            String required = help.commandSpec().options().stream()
                    .filter(option -> option.required())
                    .map(option -> label(option) + " ")
                    .collect(joining());
            String synopsis = help.abbreviatedSynopsis().strip().replace("[OPTIONS]", required + "[OPTION...]");
            return USAGE_PREFIX + wrap(USAGE_PREFIX.length(), synopsis).stripLeading();
        }

        private static Map<String, String> rowsByGroup(CommandLine.Model.CommandSpec command) {
            Map<String, String> rows = new LinkedHashMap<>();
            for (var parameter : command.positionalParameters()) {
                if (!parameter.hidden()) {
                    rows.merge("Arguments", row(parameter.paramLabel(), parameter.description()), String::concat);
                }
            }

            Map<Class<?>, String> titles = new HashMap<>();
            for (var option : command.options()) {
                String title = DEFAULT_GROUP;
                if (option.usageHelp() || option.versionHelp()) {
                    title = COMMON_GROUP;
                } else if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
                    groupTitle(element).ifPresent(group -> titles.put(member.getDeclaringClass(), group));
                    title = titles.getOrDefault(member.getDeclaringClass(), DEFAULT_GROUP);
                }

                if (!option.hidden()) {
                    rows.merge(title, row(label(option), option.description()), String::concat);
                }
            }

            // The common options come last, wherever the command declares them.
            Optional.ofNullable(rows.remove(COMMON_GROUP)).ifPresent(common -> rows.put(COMMON_GROUP, common));
            return rows;
        }

        /** Each standalone script has its own copy of {@link Group}, and commands share their options. */
        private static Optional<String> groupTitle(AnnotatedElement option) {
            for (Annotation annotation : option.getAnnotations()) {
                Class<?> type = annotation.annotationType();
                if (type.getName().endsWith("HelpLayout$Group")) {
                    try {
                        return Optional.of((String) type.getMethod("value").invoke(annotation));
                    } catch (ReflectiveOperationException e) {
                        throw new IllegalStateException("Cannot read " + annotation, e);
                    }
                }
            }
            return Optional.empty();
        }

        private static String label(CommandLine.Model.OptionSpec option) {
            String names = String.join(", ", option.names());
            if (option.arity().max() == 0) {
                return names;
            }
            return option.arity().min() == 0
                    ? names + "[=" + option.paramLabel() + "]"
                    : names + " " + option.paramLabel();
        }

        /** The description starts on the next line if the label is too long. */
        private static String row(String label, String[] description) {
            String start = "  " + label;
            String text = wrap(DESCRIPTION_COLUMN, description);
            boolean fits = start.length() + 2 <= DESCRIPTION_COLUMN && text.length() > DESCRIPTION_COLUMN;
            return fits ? start + text.substring(start.length()) : start + "\n" + text;
        }

        private static String wrap(int indent, String... paragraphs) {
            StringBuilder text = new StringBuilder();
            for (String paragraph : expand(String.join("\n", paragraphs)).split("\n", -1)) {
                String line = (" ".repeat(indent) + paragraph).stripTrailing();
                var hanging = Pattern.compile(HANGING_INDENT).matcher(line);
                boolean isTooLong = line.length() > WIDTH && hanging.lookingAt();
                text.append(isTooLong ? TerminalWidth.wrapFrom(line, hanging.end(), hanging.end(), WIDTH) : line);
                text.append('\n');
            }
            return text.toString();
        }

        /** The texts in picocli's annotations are format strings. */
        private static String expand(String text) {
            return Invocation.adapt(text.replace("%n", "\n").replace("%%", "%"));
        }
    }

    /**
     * Words advice so that it works from the user's directory. Messages are written for the root of a clone, as in
     * {@code ./jbang cluster up}. Elsewhere, the user types the launcher's path. With JBang's catalog, they type
     * {@code jbang cluster@kraft-lab up}, and with the release JAR {@code java -jar kraft-lab.jar cluster up}.
     */
    public static final class Invocation {
        /** If the user started the release JAR, this system property holds the path that they typed. */
        public static final String JAR_PROPERTY = "kraft-lab.jar";

        private static final String LAUNCHER = "./jbang";

        /** Matches the launcher and a command name, but not a longer path or a file name. Group 1 is the command. */
        private static final String LAUNCHER_COMMAND = "(?<![\\w./-])\\./jbang ([a-z][a-z0-9-]*)(?![\\w@/-]|\\.\\w)";

        /** Matches the files of the repository that messages refer to. */
        private static final Pattern OWN_FILE =
                Pattern.compile("(?<![\\w./-])(docs/(guides|reference|results)/[a-z-]+\\.md"
                        + "|examples/lab(-ru)?\\.ipynb|compose/compose\\.yaml)");

        private static final String NEEDS_NO_QUOTES = "[A-Za-z0-9_./:,@=+-]+";

        private Invocation() {}

        /** Adapts the commands and paths in a message for the screen. Don't use it for JSON or for stored text. */
        public static String adapt(String message) {
            // Messages must quote the user's own arguments unchanged.
            String javaCommand = System.getProperty("sun.java.command", "");
            String adapted = javaCommand.contains(LAUNCHER) ? message : adaptCommands(message);
            return OWN_FILE.matcher(adapted)
                    .replaceAll(file ->
                            javaCommand.contains(file.group()) ? "$0" : Matcher.quoteReplacement(locate(file.group())));
        }

        /** Adapts the result of {@link #command}, but none of its arguments. */
        public static String adaptCommand(String command) {
            int end = (command + " ").indexOf(' ', LAUNCHER.length() + 1);
            return end < 0 ? command : adaptCommands(command.substring(0, end)) + command.substring(end);
        }

        private static String adaptCommands(String message) {
            String jar = System.getProperty(JAR_PROPERTY);
            if (jar != null) {
                return startWith("java -jar " + quote(jar), message);
            }
            if (isFromCatalog(System.getenv(), System.getProperty("sun.java.command", ""))) {
                return forCatalog(message);
            }
            return findLauncher()
                    .filter(launcher -> !isInClone())
                    .map(launcher -> startWith(quote(launcher.toString()), message))
                    .orElse(message);
        }

        private static String locate(String file) {
            if (isInClone()) {
                return file;
            }

            Optional<Path> launcher = findLauncher();
            if (launcher.isPresent()) {
                return quote(launcher.get().resolveSibling(file).toString());
            }
            return file.startsWith("compose/") ? "KRAFT_LAB_CLONE/" + file : file + " in kraft-lab's repository";
        }

        private static Optional<Path> findLauncher() {
            return Optional.ofNullable(System.getenv("KRAFT_LAB_LAUNCHER"))
                    .map(Path::of)
                    .filter(Path::isAbsolute);
        }

        private static boolean isInClone() {
            return Files.exists(Path.of("scripts/launcher/commands.sh"));
        }

        /** Returns the launcher's command line for a script, with the arguments quoted for a shell. */
        public static String command(String name, List<String> arguments) {
            StringJoiner command = new StringJoiner(" ").add(LAUNCHER).add(name);
            for (String argument : arguments) {
                command.add(quote(argument));
            }
            return command.toString();
        }

        /** Quotes an argument for this system's shell, if necessary. */
        public static String quote(String argument) {
            return quote(argument, File.separatorChar == '\\');
        }

        /** The Command Prompt of Windows understands only double quotes. */
        static String quote(String argument, boolean isWindows) {
            if (argument.matches(NEEDS_NO_QUOTES)) {
                return argument;
            }
            return isWindows ? '"' + argument.replace("\"", "\\\"") + '"' : "'" + argument.replace("'", "'\\''") + "'";
        }

        /**
         * JBang's start scripts set JBANG_RUNTIME_SHELL, and only the launcher sets KRAFT_LAB_LAUNCHER.
         *
         * @param javaCommand the main class of this JVM, followed by its arguments
         */
        static boolean isFromCatalog(Map<String, String> environment, String javaCommand) {
            boolean isPlainJBang =
                    environment.containsKey("JBANG_RUNTIME_SHELL") && !environment.containsKey("KRAFT_LAB_LAUNCHER");
            return isPlainJBang && javaCommand.startsWith("scripts.");
        }

        static String forCatalog(String message) {
            return message.replaceAll(LAUNCHER_COMMAND, "jbang $1@kraft-lab");
        }

        static String startWith(String start, String message) {
            return message.replaceAll(LAUNCHER_COMMAND, Matcher.quoteReplacement(start) + " $1");
        }
    }

    /**
     * The stdout or stderr of this process. Only these writers can be recognized as terminals, because the destination
     * of a writer that another script supplies is unknown.
     *
     * <p>Each standalone script has its own copy of this class. The copies recognize each other by a JDK interface.
     */
    public static final class StandardStream extends PrintWriter implements BooleanSupplier {
        public static final PrintWriter OUT = new StandardStream(System.out, UTF_8);
        public static final PrintWriter ERR = new StandardStream(System.err, UTF_8);

        private static final int FILE_TYPE_MASK = 0170000;
        private static final int PIPE_FILE_TYPE = 0010000;
        private static final int SOCKET_FILE_TYPE = 0140000;

        private final String fileDescriptor;

        /** This is null until it is first needed, because finding it out starts a process. */
        private Boolean isTty;

        StandardStream(PrintStream stream, Charset charset) {
            super(stream, true, charset);
            fileDescriptor = stream == System.out ? "1" : "2";
        }

        /** Returns true if the stream is a terminal that supports cursor movement. */
        public static boolean isTerminal(PrintWriter stream) {
            // A Jupyter notebook cell claims to be a terminal, but it can't redraw lines.
            boolean isNotebookCell = System.getenv("JPY_PARENT_PID") != null;
            boolean isDumb = List.of("", "dumb").contains(System.getenv().getOrDefault("TERM", ""));
            return !isNotebookCell && !isDumb && stream instanceof BooleanSupplier tty && tty.getAsBoolean();
        }

        /** Returns true if a failed write to stdout may indicate a full disk instead of a closed pipe. */
        static boolean isStdoutOnDisk() {
            File stdout = new File("/dev/stdout");
            try {
                // The size alone doesn't tell, because a pipe can report the size of the file system that names it.
                int type = (Integer) Files.getAttribute(stdout.toPath(), "unix:mode") & FILE_TYPE_MASK;
                return type != PIPE_FILE_TYPE && type != SOCKET_FILE_TYPE && stdout.getTotalSpace() > 0;
            } catch (IOException | UnsupportedOperationException unknown) {
                return false;
            }
        }

        /** Returns true if this stream is connected to a terminal. */
        @Override
        public synchronized boolean getAsBoolean() {
            if (isTty == null) {
                isTty = isTty(fileDescriptor);
            }
            return isTty;
        }

        /** Returns false on Windows, where "test" would start any test.exe in the current directory. */
        static boolean hasUnixTools() {
            return File.separatorChar == '/';
        }

        /**
         * Runs test(1), because System.console() can't check a single stream. It requires both stdin and stdout to be
         * terminals or, in newer Java versions, neither of them.
         */
        static boolean isTty(String fileDescriptor) {
            if (!hasUnixTools()) {
                return false;
            }

            ProcessBuilder test = new ProcessBuilder("test", "-t", fileDescriptor).inheritIO();
            try {
                return test.start().onExit().join().exitValue() == 0;
            } catch (IOException e) {
                return false;
            }
        }
    }

    /** Measures the terminal's width, and wraps lines that exceed it. */
    public static final class TerminalWidth {
        /** The width of a file, a pipe, or a writer supplied by another script. */
        public static final int NO_LIMIT = Integer.MAX_VALUE;

        static final Size DEFAULT_SIZE = new Size(24, 80);

        private static final int HANGING_INDENT_COLUMNS = 2;

        /** A table cell would be hard to read if it were wrapped into fewer columns. */
        private static final int MIN_WRAPPED_CELL_COLUMNS = 20;

        /** Matches a table row up to the start of its last cell. At least two spaces separate the cells. */
        private static final Pattern BEFORE_LAST_CELL = Pattern.compile(" *\\S.*\\S {2,}(?=\\S)");

        private static final String PASTED_PROGRAM = "(?:(?:\\./)?jbang|kafka-[a-z-]+\\.sh)";
        private static final String PROGRAM = "(?:" + PASTED_PROGRAM + "|docker|sudo|ss|kill)";

        /**
         * Matches a word. A command counts as one word, so that users can copy it. It stands in backticks or quotes, or
         * it follows a colon at the end of the line.
         */
        private static final Pattern WORD =
                Pattern.compile("(?:`[^`]*+`|'" + PROGRAM + " [^']*+'|(?<=^|: )" + PASTED_PROGRAM + " .*+|[^ ])++");

        record Size(int rows, int columns) {}

        private TerminalWidth() {}

        /** Returns a stream's usable width. It excludes the last column, because terminals wrap differently there. */
        public static int of(PrintWriter stream) {
            return StandardStream.isTerminal(stream) ? readSize(DEFAULT_SIZE).columns - 1 : NO_LIMIT;
        }

        /**
         * Wraps a line at word boundaries without dropping any text. A shell command that starts with "$ " is continued
         * with backslashes, so it can still be copied.
         *
         * <p>In a table row, only the last cell wraps, and it stays in its column. If that column is too narrow, the
         * row is returned unchanged for the caller to truncate.
         */
        public static String wrap(String line, int width) {
            if (length(line) <= width) {
                return line;
            }

            Matcher leadingCells = BEFORE_LAST_CELL.matcher(line);
            if (leadingCells.lookingAt()) {
                int cellStart = leadingCells.end();
                return width - cellStart < MIN_WRAPPED_CELL_COLUMNS
                        ? line
                        : wrapFrom(line, cellStart, cellStart, width);
            }

            int textStart = line.length() - line.stripLeading().length();
            return wrapFrom(line, textStart, textStart + HANGING_INDENT_COLUMNS, width);
        }

        /** Wraps the part of the line that begins at {@code start}, and indents the continuation lines. */
        static String wrapFrom(String line, int start, int indentColumns, int width) {
            String text = line.substring(start);
            String continuation = text.startsWith("$ ") ? " \\" : "";

            StringBuilder wrapped = new StringBuilder();
            StringBuilder current = new StringBuilder(line.substring(0, start));
            boolean isFirstWord = true;
            for (String word :
                    WORD.matcher(text).results().map(MatchResult::group).toList()) {
                if (isFirstWord) {
                    current.append(word);
                    isFirstWord = false;
                } else if (length(current + " " + word) + continuation.length() > width) {
                    wrapped.append(current).append(continuation).append('\n');
                    current = new StringBuilder(" ".repeat(indentColumns)).append(word);
                } else {
                    current.append(' ').append(word);
                }
            }
            return wrapped.append(current).toString();
        }

        /** Returns the fallback if the terminal doesn't report its size. */
        static Size readSize(Size fallback) {
            ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"));
            try (Scanner output = new Scanner(stty.start().getInputStream(), UTF_8)) {
                int rows = output.nextInt();
                int columns = output.nextInt();
                return new Size(rows > 0 ? rows : fallback.rows, columns > 0 ? columns : fallback.columns);
            } catch (IOException | NoSuchElementException e) {
                return fallback;
            }
        }

        private static int length(String text) {
            return text.codePointCount(0, text.length());
        }
    }
    // ---- End of what is common. ----

    // ---- Common to the steps that take numbers. Edit in scripts/lib/core/cli. ----

    /** Parses numbers in common notations, such as 1,000,000, 1_000_000, 1e6 or 100k, and rejects ambiguous ones. */
    public static final class Numbers {
        /** Makes all numeric options of the command line accept these notations. */
        public static void registerConverters(CommandLine commandLine) {
            for (var type : List.of(long.class, Long.class)) {
                commandLine.registerConverter(type, Numbers::parseLong);
            }
            for (var type : List.of(int.class, Integer.class)) {
                commandLine.registerConverter(type, Numbers::parseInt);
            }
            for (var type : List.of(double.class, Double.class)) {
                commandLine.registerConverter(type, Numbers::parseDouble);
            }
        }

        public static long parseLong(String text) {
            // Depending on the user's locale, 100.000 means either one hundred or one hundred thousand.
            if (text.matches("\\d{1,3}(\\.\\d{3})+")) {
                throw new TypeConversionException("'" + text + "' is ambiguous. Write the number without a period");
            }

            try {
                return new BigDecimal(normalize(text)).longValueExact();
            } catch (ArithmeticException | NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not a whole number");
            }
        }

        private static int parseInt(String text) {
            long value = parseLong(text);
            if (value != (int) value) {
                throw new TypeConversionException("'" + text + "' is too large");
            }
            return (int) value;
        }

        private static double parseDouble(String text) {
            try {
                return Double.parseDouble(normalize(text));
            } catch (NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not a number");
            }
        }

        /** Removes thousands separators, and replaces the suffixes k and M with exponents. */
        private static String normalize(String text) {
            boolean hasSeparators = text.matches("[1-9]\\d{0,2}([,_' ]\\d{3})+");
            String number = hasSeparators ? text.replaceAll("\\D", "") : text.strip();
            return number.replaceFirst("(?i)(?<=\\d) ?k$", "e3").replaceFirst("(?i)(?<=\\d) ?m$", "e6");
        }
    }
    // ---- End of Numbers. ----

    // ---- Common to the steps that take sizes. Edit in scripts/lib/core/cli. ----

    /** Parses options that specify a size in bytes. As a size, 16k means 16,384; as a count, it means 16,000. */
    public static final class ByteSize implements ITypeConverter<Integer> {
        private static final Pattern SIZE = Pattern.compile("(.*\\d) *([KMG]?)(i?B)?", Pattern.CASE_INSENSITIVE);

        @Override
        public Integer convert(String text) {
            long bytes = parseBytes(text);
            if (bytes > Integer.MAX_VALUE) {
                throw new TypeConversionException("'" + text + "' is too large");
            }
            return (int) bytes;
        }

        /** Parses a size such as 1000, 16k, 16 KiB or 1GB. As in JVM options, all units are powers of 1024. */
        public static long parseBytes(String text) {
            var size = SIZE.matcher(text.strip());
            if (!size.matches()) {
                throw invalidSize(text);
            }

            try {
                return Math.multiplyExact(Numbers.parseLong(size.group(1)), bytesPerUnit(size.group(2)));
            } catch (ArithmeticException | TypeConversionException e) {
                throw invalidSize(text);
            }
        }

        private static long bytesPerUnit(String unit) {
            return switch (unit.toUpperCase(Locale.ROOT)) {
                case "K" -> 1L << 10;
                case "M" -> 1L << 20;
                case "G" -> 1L << 30;
                default -> 1;
            };
        }

        private static TypeConversionException invalidSize(String text) {
            return new TypeConversionException("'" + text + "' is not a size such as 1000, 16KiB or 1GB");
        }
    }
    // ---- End of ByteSize. ----

    // ---- Common to the steps that show progress. Edit in scripts/lib/core/cli. ----

    /**
     * A progress bar in the last line of a terminal; printed lines scroll by above it. Where stderr is no terminal (a
     * pipe, a file, TERM=dumb, a script that another one calls), nothing is drawn and no control character is written.
     */
    public static final class Terminal {
        private static final long INTERVAL_NANOS = 200_000_000;

        private PrintWriter stream;
        private boolean isDrawn;
        private long drawnAt = System.nanoTime() - INTERVAL_NANOS;

        private Terminal(PrintWriter stream) {
            this.stream = stream;
        }

        public static Terminal none() {
            return new Terminal(null);
        }

        public static Terminal on(PrintWriter stream) {
            return new Terminal(stream == StandardStream.ERR && StandardStream.isTerminal(stream) ? stream : null);
        }

        public boolean isOn() {
            return stream != null;
        }

        /** Returns whether stdin is a terminal, on which nobody types events. */
        public static boolean isTyped() {
            return StandardStream.isTty("0");
        }

        /** Draws the bar, at most five times a second. It is made for 60 columns; narrower terminals cut it. */
        public synchronized void bar(double share, String text) {
            if (stream == null || System.nanoTime() - drawnAt < INTERVAL_NANOS) return;
            drawnAt = System.nanoTime();
            isDrawn = true;
            double done = Math.min(1, share);
            int length = Math.max(5, Math.min(30, 50 - text.length()));
            String bar = "#".repeat((int) (done * length));
            String line = String.format(Locale.ROOT, "[%-" + length + "s] %.0f%%  %s", bar, done * 100, text);
            stream.print("\033[?7l\r\033[K" + printable(line) + "\r\033[?7h"); // meanwhile, no line wraps
            stream.flush();
        }

        /** Returns the time left when this share took so many seconds. */
        public static String left(double share, double seconds) {
            if (!(share > 0)) return "? s left";
            double left = Math.max(0, seconds / share - seconds);
            return left < 100 ? Math.round(left) + " s left" : (int) Math.ceil(left / 60) + " min left";
        }

        /** Erases the bar. */
        public synchronized void clear() {
            if (isDrawn) stream.print("\r\033[K");
            if (isDrawn) stream.flush();
            isDrawn = false;
        }

        /** Erases the bar, for good. */
        public synchronized void close() {
            clear();
            stream = null;
        }

        /** Returns a writer whose lines go above the bar. */
        public PrintWriter above(PrintWriter lines) {
            if (stream == null) return lines;
            return new PrintWriter(lines, true) {
                @Override
                public void println(String line) {
                    synchronized (Terminal.this) {
                        clear();
                        super.println(line);
                    }
                }
            };
        }
    }
    // ---- End of Terminal. ----

    // ---- Common to the steps that take properties. Edit in scripts/lib/core/cli. ----

    /** Says what clients do not: that a property is misspelt, and why nothing is acknowledged. */
    public static final class ClientHints {
        /** Of librdkafka, which clients in other languages use. */
        private static final Map<String, String> FOREIGN = Map.of(
                "sasl.username", "sasl.jaas.config",
                "sasl.password", "sasl.jaas.config",
                "ssl.ca.location", "ssl.truststore.location");

        /** Adds NAME=VALUE pairs to client properties, and warns of all that are misspelt: clients ignore them. */
        public static void add(Properties properties, List<String> pairs, Common common) {
            for (String pair : pairs) {
                int equals = pair.indexOf('='); // the first: values may have more of them
                if (equals < 1) throw new Exit(2, "The property '" + pair + "' must have the form NAME=VALUE.");
                properties.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
            for (String name : properties.stringPropertyNames()) {
                String unknown = "The Kafka client has no property " + name + ".";
                meant(name).ifPresent(meant -> common.sayOnce(unknown + " Did you mean " + meant + "?"));
            }
        }

        /** Returns the name that was probably meant: no client knows the given one, and it is much like this one. */
        static Optional<String> meant(String name) {
            if (ProducerConfig.configNames().contains(name)) return Optional.empty(); // most; others take time to load
            Set<String> known = new TreeSet<>(ProducerConfig.configNames());
            known.addAll(ConsumerConfig.configNames());
            known.addAll(AdminClientConfig.configNames());
            if (known.contains(name)) return Optional.empty();
            String similar = Collections.max(known, Comparator.comparing(other -> likeness(name, other)));
            boolean isAlike = likeness(name, similar) > 0.65; // less is a plug-in's: schema.registry.url
            return Optional.ofNullable(FOREIGN.getOrDefault(name, isAlike ? similar : null));
        }

        /** Returns which part of a name's pairs of letters is in the other; of several, the shortest wins. */
        private static double likeness(String name, String other) {
            String written = name.toLowerCase(Locale.ROOT).replace('_', '.');
            IntStream pairs = IntStream.range(1, written.length());
            long shared = pairs.filter(i -> other.contains(written.substring(i - 1, i + 1)))
                    .count();
            return shared / (written.length() - 1.0) - other.length() / 10_000.0;
        }

        /** Says why acknowledgements are missing, as soon as that is found out. */
        static void explainSilence(Common common) {
            new Thread(() -> common.say("Records aren't being acknowledged. %s", silent(common))).start();
        }

        /** Returns which brokers do not answer: a client only says that it got no acknowledgement in time. */
        static String silent(Common common) {
            List<Node> nodes = Common.nodes(common.bootstrapServer);
            try (Admin admin = common.admin("default.api.timeout.ms", 3000, "request.timeout.ms", 3000)) {
                nodes.addAll(admin.describeCluster().nodes().get()); // at the addresses that they advertise
            } catch (Exception e) {
                // what is known of the bootstrap addresses has to do
            }
            String protocol = common.protocol().endsWith("SSL") ? common.protocol() : Endpoint.ANY;
            Map<String, String> found = Endpoint.obstacles(nodes, 1000, protocol);
            found.remove("");
            String silent = String.join(",", found.values());
            return silent.isEmpty()
                    ? "Run './jbang watch-isr' to see which partitions are affected."
                    : "There is no response from " + silent + ".";
        }
    }
    // ---- End of ClientHints. ----
}
