///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
// Compression is native code, of which newer JVMs warn.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Sends numbered records through failures and logs the outcome of each one

package scripts;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.lang.annotation.Annotation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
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
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import java.util.regex.*;
import java.util.stream.*;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * Sends numbered messages while the cluster fails and recovers, and keeps a ledger with the outcome of each attempt.
 *
 * <p>In resilient mode the idempotent client retries and no number is sent twice: an outage shorter than
 * {@code delivery.timeout.ms} (120 s) is a gap between acknowledgements, not an error. Messages are sent on schedule
 * while earlier ones wait; a producer that paused as well would hide the gap. Naive mode is the loop often written:
 * wait two seconds, call it an error, send the number again. The first attempt may be written all the same, and is then
 * a duplicate; the ledger gets its true outcome.
 *
 * <p>The code below "Common to the six steps" is copied from scripts/lib/core/cli, so that this file runs alone.
 *
 * <pre>resilient-producer --ledger run.jsonl --duration 2m &amp;
 * kill-node $(find-controller); wait; check-delivery run.jsonl</pre>
 */
@Command(
        name = "resilient-producer",
        header = {
            "./jbang resilient-producer",
            "./jbang resilient-producer --rate 20 --duration 60s \\",
            "    --ledger ledger.jsonl"
        },
        description = {
            "Sends numbered records at a steady rate, and keeps sending while nodes fail. It "
                    + "prints \"Sent: N\" for each acknowledged record. At the end, it reports the longest "
                    + "gap between acknowledgements."
        })
public class ResilientProducer implements Callable<Integer> {
    enum Mode {
        resilient,
        naive
    }

    @HelpLayout.Group("Load")
    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "The topic to send to (default: ${DEFAULT-VALUE}). The topic must already exist.")
    public String topic = "critical_data";

    @Option(names = "--rate", paramLabel = "N", description = "The number of records to send per second (default: 2).")
    public double rate = 2;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Stop after N records. Without --count or --duration, the command runs until you "
                    + "press Ctrl-C.")
    long count = Long.MAX_VALUE;

    @Option(names = "--duration", paramLabel = "DURATION", description = "How long to send records, such as 30s or 5m.")
    Duration duration = Duration.ofDays(36_500);

    @Option(
            names = "--producers",
            paramLabel = "N",
            description = "The number of producers (default: 1). The --rate and --count values are totals across all"
                    + " producers.")
    int producers = 1;

    @HelpLayout.Group("Producer settings")
    @Option(names = "--acks", paramLabel = "0|1|all", description = "The acks setting of the producer (default: all).")
    public String acks = "all";

    @Option(
            names = "--mode",
            paramLabel = "resilient|naive",
            description = "How to retry failed sends (default: resilient). In resilient mode, the Kafka client handles"
                    + " retries, and idempotence is enabled if acks=all. In naive mode, the command itself resends a"
                    + " record after an error or a timeout, which can create duplicates.")
    Mode mode = Mode.resilient;

    @Option(
            names = "--send-timeout",
            paramLabel = "DURATION",
            description = "How long to wait for an acknowledgement (default: 2s). When this timeout expires in naive"
                    + " mode, the command resends the record. In resilient mode, it reports that the partition is"
                    + " stalled.")
    public Duration sendTimeout = Duration.ofSeconds(2);

    @HelpLayout.Group("Ledger")
    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "Record the outcome of every send in this file, called the ledger, so that check-delivery can"
                    + " check for lost records. If the file contains a ledger from a finished run, it is overwritten. A"
                    + " ledger from an unfinished run is renamed so that it isn't lost.")
    public File ledgerFile;

    @HelpLayout.Group("Producer settings")
    @Option(
            names = "--command-property",
            arity = "1..*",
            paramLabel = "NAME=VALUE",
            description = "Set producer properties, such as linger.ms=5. They override the properties set by"
                    + " --command-config, --acks and --mode.")
    public List<String> commandProperties = List.of();

    @HelpLayout.Group("Ledger")
    @Option(
            names = "--run-id",
            paramLabel = "ID",
            description = "The run ID to use in the record keys (default: a timestamp). Each key has the form"
                    + " RUN/PRODUCER/NUMBER.")
    public String runId = timestamp().replaceAll("[^0-9T]", "");

    @Option(names = "--run", hidden = true, description = "A deprecated alias for --run-id.")
    void run(String id) {
        runId = id;
    }

    @Option(
            names = "--producer-id",
            paramLabel = "ID",
            description = "The producer ID to use in the record keys (default: a random ID).")
    String producerId = "p" + Long.toHexString(ThreadLocalRandom.current().nextLong(0x100000, 0x1000000));

    @Mixin
    public Common common = new Common();

    // Shared by all threads, guarded by this, which is notified of each outcome.
    private final Set<Attempt> pending = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Long> lastAcks = new HashMap<>(); // by partition, when their messages were sent
    public final Gaps gaps = new Gaps();
    private final WaitNotices notices = new WaitNotices(gaps);
    private long messages, errors;
    private Throwable problem;
    private Exception lastError;

    private final List<Client> clients = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopping = new CountDownLatch(1), ended = new CountDownLatch(1);
    private final long clock = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()) - System.nanoTime();
    private final Consumer<Map<String, Object>> nobody = common.listener;
    /** Writes the events: the common pool may start a thread for each. */
    private final Executor writers = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

    private volatile CompletableFuture<?> written = CompletableFuture.completedFuture(null); // the last event
    private long began;
    private LedgerWriter ledger;
    private String topicId; // of a topic that is made again, it is another
    private volatile int partitions;
    private long patienceMs;

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        ResilientProducer script = new ResilientProducer();
        PrintWriter errors = new Printer(err, null).writer;
        return script.common.run(script, new Printer(out, errors).writer, errors, args);
    }

    @Override
    public Integer call() throws Exception {
        Summary summary = produce();
        render(summary);
        return exitCode(summary);
    }

    /** Sends until count, duration, {@link #stop()}, an interrupt or a closed stdout; then awaits the outcomes. */
    public Summary produce() throws Exception {
        common.writer = event -> written = written.thenRunAsync(event, writers);
        Thread writer = new Thread(this::writeAndReport, "ledger-writer");
        Summary summary;
        try {
            prepare();
            writer.start();
            emit(new ProducerEvent("start", producerId, topic, null, null, null));
            began = now();
            try {
                sendOnSchedule();
                for (Client client : clients) client.end();
            } catch (InterruptedException | InterruptException e) {
                Thread.interrupted(); // The summary and the ledger's last lines still have to be written.
                for (Client client : clients) client.end(Duration.ofMillis(3000 / producers));
            }
            summary = finish();
        } finally {
            clients.forEach(client -> client.end(Duration.ZERO));
            synchronized (this) {
                ended.countDown();
                notifyAll();
            }
            writer.join();
            if (ledger != null) ledger.close();
        }
        written.get(); // or what --events failed with
        if (problem instanceof Error e) throw e;
        if (problem != null) throw (Exception) problem;
        return summary;
    }

    // ---- Connect ----

    private void prepare() throws Exception {
        checkOptions();
        Properties properties = properties();
        common.nameCluster(properties);
        List<Long> startOffsets = startOffsets();
        partitions = startOffsets.size();
        for (int number = 1; number <= producers; number++) {
            String id = producers == 1 ? producerId : producerId + "-" + number;
            var producer = Common.create(
                    p -> new KafkaProducer<>(p, new StringSerializer(), new StringSerializer()), properties);
            clients.add(new Client(number, id, producer));
        }
        if (ledgerFile != null) openLedger(startOffsets, properties);
        if (acks.equals("0")) {
            common.say("With acks=0, the brokers don't acknowledge records, so every record counts as indeterminate.");
        }
    }

    private Properties properties() throws Exception {
        boolean idempotent = mode == Mode.resilient && acks.equals("all");
        Properties properties = common.client("acks", acks, "enable.idempotence", idempotent);
        ClientHints.add(properties, commandProperties, common);
        // While no broker is known or the buffer is full, send() blocks; it is called again until a message is too old.
        String given = properties.getProperty("max.block.ms", properties.getProperty("delivery.timeout.ms", "120000"));
        if (given.strip().matches("\\d{1,15}")) patienceMs = Long.parseLong(given.strip()); // or the client refuses it
        properties.putIfAbsent("max.block.ms", "" + (mode == Mode.resilient ? 1000 : sendTimeout.toMillis()));
        properties.remove("transactional.id"); // A transaction would decide what counts as written.
        return properties;
    }

    /** Returns the end of each partition, or 0 if one has no leader: a check then reads more than it must. */
    private List<Long> startOffsets() throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new LinkedHashMap<>();
        try (Admin admin = common.admin()) {
            var all = admin.describeTopics(List.of(topic)).allTopicNames().get();
            topicId = all.get(topic).topicId().toString();
            for (var p : all.get(topic).partitions())
                latest.put(new TopicPartition(topic, p.partition()), OffsetSpec.latest());
            var ends = admin.listOffsets(latest).all().get();
            var partitions = latest.keySet().stream();
            return partitions.map(partition -> ends.get(partition).offset()).toList();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthorizationException denied) {
                throw new Exit(FAILED, "Cannot write to topic " + topic + ": " + reason(denied));
            }
            // A broker may create it at the first send, but with its own defaults: one partition, one replica.
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                String advice = "Create it with './jbang create-topic " + topic + "'.";
                throw new Exit(FAILED, "Topic " + topic + " does not exist. " + advice);
            }
            if (latest.isEmpty() || !(e.getCause() instanceof RetriableException)) throw e;
            return Collections.nCopies(latest.size(), 0L);
        }
    }

    // ---- Send ----

    /** Sends in turn by each client. After a wait, of 1 ms at least, all that is due by then is sent. */
    private void sendOnSchedule() throws InterruptedException {
        long start = System.nanoTime();
        for (long n = 0; n < count; n++) {
            long due = (long) (n * 1e9 / rate);
            long now = System.nanoTime() - start;
            long wait = Math.min(due, duration.toNanos()) - now;
            if (wait > 0) stopping.await(Math.max(wait, 1_000_000), TimeUnit.NANOSECONDS);
            if (stopping.getCount() == 0 || Math.max(due, now) >= duration.toNanos()) return;
            Client client = clients.get((int) (n % producers));
            while (mode == Mode.resilient && !client.room.tryAcquire(100, TimeUnit.MILLISECONDS))
                if (stopping.getCount() == 0 || System.nanoTime() - start >= duration.toNanos()) return;
            messages++;
            if (mode == Mode.resilient) new Attempt(client, n / producers + 1, 1).enqueue();
            else sendUntilAcknowledged(client, n / producers + 1, start + duration.toNanos());
        }
    }

    /** Sends a number again whenever no acknowledgement came in time, though the attempt before may be written. */
    private void sendUntilAcknowledged(Client client, long seq, long end) throws InterruptedException {
        for (int number = 1; ; number++) {
            Attempt attempt = new Attempt(client, seq, number);
            attempt.begin();
            try {
                attempt.send().get(sendTimeout.toNanos(), TimeUnit.NANOSECONDS);
                return;
            } catch (ExecutionException e) {
                // is reported
            } catch (java.util.concurrent.TimeoutException e) {
                String late = "no acknowledgement within " + sendTimeout.toMillis() + " ms";
                var timeout = new org.apache.kafka.common.errors.TimeoutException(late);
                attempt.report(Outcome.indeterminate, -1, timeout, now());
            }
            if (System.nanoTime() - end > 0 || stopping.await((long) (1e9 / rate), TimeUnit.NANOSECONDS)) return;
        }
    }

    /** One try to send one number. Partitions take turns; a number that is sent again goes to the same one. */
    private final class Attempt {
        final Client by;
        final long seq, sent = now();
        final int number, partition;
        private volatile Thread sender; // null: it was never sent
        private boolean isRefused;

        Attempt(Client by, long seq, int number) {
            this.by = by;
            this.seq = seq;
            this.number = number;
            partition = (int) ((seq + by.number - 2) % partitions);
        }

        Future<RecordMetadata> send() {
            sender = Thread.currentThread();
            String text = "Message " + seq + ", sent " + Instant.EPOCH.plus(sent, ChronoUnit.MICROS);
            var record = new ProducerRecord<>(topic, partition, runId + "/" + by.id + "/" + seq, text);
            if (number > 1) record.headers().add("attempt", ("" + number).getBytes(UTF_8));
            try {
                Future<RecordMetadata> sending;
                do {
                    isRefused = false;
                    sending = by.producer.send(record, (at, error) -> answered(at == null ? -1 : at.offset(), error));
                } while (isRefused);
                return sending;
            } catch (KafkaException | IllegalStateException e) {
                resolve(-1, e);
                if (e instanceof InterruptException) throw e;
                return CompletableFuture.failedFuture(e);
            }
        }

        /** Takes an outcome; in resilient mode, a message that the client could not take yet is offered again. */
        private void answered(long offset, Exception error) {
            boolean isYoung = mode == Mode.resilient && (now() - sent) / 1000 < patienceMs;
            isRefused = isYoung && isUnanswered(error) && moment() == Moment.INSIDE_SEND;
            if (!isRefused) resolve(offset, error);
        }

        /** Takes the true outcome, perhaps long after the naive loop gave up on it. */
        void resolve(long offset, Exception error) {
            long now = now();
            Outcome outcome = Outcome.of(offset, error, error == null ? null : moment());
            List<Gap> ended = List.of();
            try {
                synchronized (ResilientProducer.this) {
                    if (!pending.remove(this)) return;
                    by.outcomes[outcome.ordinal()]++;
                    if (ledger != null) ledger.add(line(outcome, offset, error, now));
                    if (error != null) {
                        errors++;
                        lastError = error;
                    }
                    if (outcome == Outcome.acknowledged) {
                        lastAcks.put(partition, sent * 1000 - clock);
                        notices.endWait(partition, now);
                        ended = gaps.acknowledged(partition, now);
                    } else {
                        gaps.unresolved(partition);
                    }
                    ResilientProducer.this.notifyAll();
                }
                report(outcome, offset, error, now);
                emitStalls(ended, true);
            } catch (Exception e) { // The client would swallow it: end the run, which throws it.
                fail(e);
            }
        }

        /** Returns when an error came: in the thread that sends, a callback comes from inside send(). */
        private Moment moment() {
            if (sender == null || Thread.currentThread() == sender) return Moment.INSIDE_SEND;
            boolean hasRetried = by.producer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("record-retry-total"))
                    .anyMatch(metric -> (Double) metric.metricValue() > 0);
            return hasRetried ? Moment.AFTER_RETRY : Moment.FIRST_TRY;
        }

        /** Has a message wait from now on. */
        void begin() {
            synchronized (ResilientProducer.this) {
                pending.add(this);
                gaps.sent(partition, sent);
            }
        }

        void enqueue() {
            begin();
            by.queue.execute(() -> {
                try {
                    send();
                } catch (InterruptException e) {
                    // it has its outcome
                } catch (Throwable e) { // such as too little memory
                    fail(e);
                } finally {
                    by.room.release();
                }
            });
        }

        /** Returns the ledger's line; nearly all are of acknowledged first attempts, and cheap to make. */
        private String line(Outcome outcome, long offset, Exception error, long now) throws IOException {
            if (outcome == Outcome.acknowledged && number == 1)
                return "{\"seq\":" + seq + ",\"partition\":" + partition + ",\"offset\":" + offset + ",\"at\":" + now
                        + ",\"latencyUs\":" + (now - sent) + (by.number == 1 ? "}" : ",\"by\":" + by.number + "}");
            Long known = offset < 0 ? null : offset;
            String why = error == null ? null : error.getClass().getSimpleName() + ": " + error.getMessage();
            var line = ordered("seq", seq, "attempt", number, "outcome", outcome, "partition", partition);
            line.putAll(ordered("offset", known, "at", now, "latencyUs", now - sent, "by", by.number, "error", why));
            return JSON.std.asString(line);
        }

        /** Reports how it ended; to the naive loop, no answer in time is an error. */
        void report(Outcome outcome, long offset, Exception error, long now) {
            Long known = offset < 0 ? null : offset;
            long latencyUs = now - sent;
            if (error != null) {
                String type = error.getClass().getSimpleName();
                String why = "" + error.getMessage();
                emit(new SendErrorEvent(
                        seq, number, outcome.name(), topic, partition, known, latencyUs, by.id, type, why));
            } else if (known != null) {
                emit(new AckEvent(seq, number, outcome.name(), topic, partition, offset, latencyUs, by.id));
            }
            if (common.json || rate > 1000) return; // stdout gets events, or a line a second
            String id = producers == 1 ? "" + seq : seq + " of " + by.id;
            common.out.println(error == null ? "Sent: " + id : "Error sending " + id + ": " + printable(reason(error)));
        }
    }

    /** How an attempt ended, in the ledger's words; docs/reference/checks.md defines them. */
    enum Outcome {
        acknowledged,
        failed,
        indeterminate;

        /**
         * Certainly not written is what send() refused before it took the message, and what a broker did not authorize
         * at the first try. send() can also throw after it took the message: InvalidProducerEpochException.
         */
        static Outcome of(long offset, Throwable error, Moment moment) {
            if (error == null) return offset < 0 ? indeterminate : acknowledged; // acks=0 gives no offset.
            boolean refused = error instanceof org.apache.kafka.common.errors.TimeoutException
                    || error instanceof RecordTooLargeException
                    || error instanceof SerializationException
                    || error instanceof AuthenticationException
                    || error instanceof InvalidTopicException
                    || error instanceof InterruptException;
            if (error instanceof AuthorizationException) return moment == Moment.AFTER_RETRY ? indeterminate : failed;
            return refused && moment == Moment.INSIDE_SEND ? failed : indeterminate;
        }
    }

    enum Moment {
        INSIDE_SEND,
        FIRST_TRY,
        AFTER_RETRY
    }

    /** One client with its number in the ledger, and how many attempts had which outcome. */
    private static final class Client {
        final int number;
        final String id;
        final KafkaProducer<String, String> producer;
        final long[] outcomes = new long[Outcome.values().length];
        /** Sends what is due: a client that knows no broker any more blocks, and the schedule has to go on. */
        final ExecutorService queue = Executors.newSingleThreadExecutor();

        final Semaphore room = new Semaphore(10_000);

        Client(int number, String id, KafkaProducer<String, String> producer) {
            this.number = number;
            this.id = id;
            this.producer = producer;
        }

        /** Waits until each attempt has its outcome. */
        void end() throws InterruptedException {
            queue.shutdown();
            queue.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
            producer.close();
        }

        /** Gives up after a while: what was not sent by then never will be. */
        void end(Duration patience) {
            queue.shutdown();
            try {
                queue.awaitTermination(patience.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            queue.shutdownNow();
            producer.close(patience);
        }
    }

    // ---- Options, results and output ----

    private void checkOptions() {
        if (rate <= 0 || producers < 1) {
            throw new Exit(USAGE, "--rate and --producers must be greater than 0.");
        }
        if ((runId + producerId).contains("/") || runId.isEmpty() || producerId.isEmpty()) {
            throw new Exit(USAGE, "--run-id and --producer-id must not be empty or contain a slash.");
        }
    }

    private void openLedger(List<Long> starts, Properties properties) throws IOException {
        ledger = new LedgerWriter();
        Object idempotent = Boolean.parseBoolean(properties.getProperty("enable.idempotence"));
        for (Client client : clients) {
            var head = ordered("ledger", 2, "run", runId, "producer", client.id, "topic", topic, "topicId", topicId);
            head.putAll(ordered("acks", acks, "idempotent", idempotent, "mode", mode, "startOffsets", starts));
            head.put("ts", timestamp());
            ledger.add(JSON.std.asString(head));
        }
        try {
            Path kept = ledger.open(ledgerFile.toPath(), runId);
            if (kept == null) return;
            common.say(
                    "The existing ledger %s is incomplete, because its producer was killed or is still running. The"
                            + " file was renamed to %s.",
                    ledgerFile, kept);
        } catch (IOException e) {
            throw new Exit(USAGE, Common.notWritten("--ledger " + ledgerFile, e));
        }
    }

    private int exitCode(Summary summary) {
        if (summary.sent() == 0 || summary.errors < summary.sent()) {
            return OK;
        }

        String silent = isUnanswered(lastError) ? ". " + ClientHints.silent(common) : "";
        throw new Exit(ALL_FAILED, "Every send failed: " + reason(lastError) + silent);
    }

    /** Prints the summary to stderr: stdout has the messages. */
    private void render(Summary s) {
        String attempts = s.sent() == s.messages ? "" : " (" + countOf(s.sent(), "attempt") + ")";
        String what = s.acknowledged + " acknowledged, " + s.failed + " failed, " + s.indeterminate + " indeterminate";
        common.say("Sent %s%s in %.1f s: %s.", countOf(s.messages, "record"), attempts, (now() - began) / 1e6, what);
        if (s.gaps.isEmpty()) return;
        common.say(
                "The longest gap between acknowledgements was %s, starting at %s.",
                seconds(s.longestGap()), s.longestGap().from);
        var waits = s.partitionGaps().stream().map(gap -> gap.partition + ": " + seconds(gap));
        common.say(
                "Longest stall per partition (excluding the wait for the producer's first acknowledgement): %s.",
                waits.collect(joining(", ")));
    }

    /** Returns a count with its noun, such as "1 record" or "3 records". */
    private static String countOf(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static String seconds(Gap gap) {
        return seconds(gap.length);
    }

    private static String seconds(Duration length) {
        return String.format(Locale.ROOT, "%.2f s", length.toMillis() / 1e3);
    }

    /** A time without acknowledgements; partition -1 is the topic as a whole. */
    public record Gap(int partition, Instant from, Duration length) {}

    // These events use a subset of the fields of the records of the same names in scripts/lib/core/events.
    record ProducerEvent(
            String state, String producer, String topic, Long acknowledged, Long failed, Long indeterminate) {}

    record AckEvent(
            long seq,
            int attempt,
            String outcome,
            String topic,
            int partition,
            long offset,
            long latencyUs,
            String producer) {}

    record SendErrorEvent(
            long seq,
            int attempt,
            String outcome,
            String topic,
            int partition,
            Long offset,
            long latencyUs,
            String producer,
            String error,
            String message) {}

    record StallEvent(String topic, int partition, Instant from, long ms, boolean ended) {}

    /** The end of a run, with the longest gap of each partition and of the topic, -1. */
    public record Summary(
            long messages, long acknowledged, long failed, long indeterminate, long errors, Map<Integer, Gap> gaps) {
        /** Returns the number of attempts: a message may be sent again. */
        public long sent() {
            return acknowledged + failed + indeterminate;
        }

        public Gap longestGap() {
            return gaps.get(-1);
        }

        public List<Gap> partitionGaps() {
            return gaps.values().stream().filter(gap -> gap.partition >= 0).toList();
        }
    }

    private synchronized void fail(Throwable e) {
        problem = e;
        stop();
    }

    private long[] outcomes() {
        long[] all = new long[Outcome.values().length];
        for (Client client : clients) Arrays.setAll(all, i -> all[i] + client.outcomes[i]);
        return all;
    }

    /** Ends the run after close(): an attempt without an outcome never gets one. */
    private Summary finish() throws Exception {
        for (Attempt attempt : pending) {
            String end = "unresolved at exit";
            boolean isKnown = attempt.sender == null; // not to be written
            attempt.resolve(
                    -1, isKnown ? new org.apache.kafka.common.errors.TimeoutException(end) : new KafkaException(end));
        }
        emitStalls(gaps.end(now()), false);
        for (Client client : clients) {
            long[] n = client.outcomes;
            var end = ordered("end", true, "by", client.number, "sent", n[0] + n[1] + n[2], "acknowledged", n[0]);
            end.putAll(ordered("failed", n[1], "indeterminate", n[2], "ts", timestamp()));
            if (ledger != null) ledger.add(JSON.std.asString(end));
        }
        long[] n = outcomes();
        emit(new ProducerEvent("end", producerId, topic, n[0], n[1], n[2]));
        return new Summary(messages, n[0], n[1], n[2], errors, gaps.longest);
    }

    /** Emits an event if anyone gets it: at high rates, one for each message would cost more than the message. */
    private void emit(Record event) {
        if (!common.json && common.events == null && common.listener == nobody) return;
        common.emit(event);
    }

    private static Map<String, Object> ordered(Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2)
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]); // JSON leaves out what is null
        return fields;
    }

    /** Reports gaps that are longer than the schedule explains. @param ended false: they still last at the end */
    private void emitStalls(List<Gap> gaps, boolean ended) {
        for (Gap gap : gaps) {
            long ms = gap.length.toMillis();
            if (ms < Math.max(1000, 3000 / rate)) continue;
            emit(new StallEvent(topic, gap.partition, gap.from, ms, ended));
        }
    }

    /** Writes the ledger every 50 ms and reports progress, in a thread of its own, away from the network threads. */
    private void writeAndReport() {
        long printed = 0, printedAt = now();
        try {
            for (boolean last = false; !last; ) {
                last = ended.await(50, TimeUnit.MILLISECONDS);
                if (ledger != null) ledger.write();
                if (mode == Mode.resilient && !acks.equals("0")) {
                    reportWaits();
                }
                if (common.out.checkError() || written.isCompletedExceptionally()) stop();
                double seconds = (now() - printedAt) / 1e6;
                long sent = acknowledged();
                if (common.json || rate <= 1000 || sent == printed || seconds < 1 && !last) continue;
                common.out.printf(Locale.ROOT, "Sent: %d (%.0f a second)%n", sent, (sent - printed) / seconds);
                printed = sent;
                printedAt = now();
            }
        } catch (IOException e) {
            fail(new Exit(FAILED, Common.notWritten("--ledger " + ledgerFile, e)));
        } catch (InterruptedException e) {
            fail(e);
        }
    }

    /** Reports a partition once when it acknowledges nothing while a message waits, and once when that is over. */
    private synchronized void reportWaits() {
        boolean isRunning = ended.getCount() > 0;
        if (isRunning && notices.findOverdue(now(), sendTimeout)) {
            ClientHints.explainSilence(common);
        }
        notices.take().forEach(line -> common.say("%s", line));
    }

    /** Returns the microseconds since 1970; setting the computer's clock does not change them. */
    private long now() {
        return (clock + System.nanoTime()) / 1000;
    }

    private static boolean isUnanswered(Throwable error) {
        return error instanceof org.apache.kafka.common.errors.TimeoutException; // or a full buffer, which is one
    }

    /** Returns why a send failed, or which permission it lacks; brokers name neither that nor always the topic. */
    private synchronized String reason(Throwable error) {
        String none = "no acknowledgement for %.1f s";
        if (isUnanswered(error)) return String.format(Locale.ROOT, none, (now() - Math.max(began, gaps.last)) / 1e6);
        boolean denied = error instanceof AuthorizationException || error.getCause() instanceof AuthorizationException;
        return denied ? "the principal needs WRITE on topic " + topic + "." : error.getMessage();
    }

    /** Makes lines into a ledger. Adding one is quick; one thread writes what was added since. */
    static final class LedgerWriter implements Closeable {
        private StringBuilder lines = new StringBuilder();
        private OutputStream out;

        synchronized void add(String line) {
            lines.append(line).append('\n');
        }

        void write() throws IOException {
            StringBuilder batch;
            synchronized (this) {
                batch = lines;
                lines = new StringBuilder(batch.length() * 5 / 4);
            }
            out.write(batch.toString().getBytes(UTF_8));
        }

        /**
         * Names the file only when the heads are in it: a killed producer leaves a readable ledger, or none. A ledger
         * there that lacks its last line is all that is left of its run: it is renamed. @return its new name, or null
         */
        Path open(Path file, String runId) throws IOException {
            boolean isPipe = Files.exists(file) && !Files.isRegularFile(file);
            boolean isUnended = !isPipe && isUnended(file);
            Path begun = isPipe ? file : Files.createFile(Path.of(file + ".new-" + runId));
            // Unlike a FileOutputStream, this stream lets Windows rename the file while it is open.
            out = Files.newOutputStream(begun);
            try {
                write();
            } catch (IOException e) {
                if (!isPipe) Files.delete(begun);
                throw new Exit(FAILED, Common.notWritten("--ledger " + file, e));
            }
            if (isPipe) return null;
            Path kept = isUnended ? Files.move(file, Path.of(file + ".before-" + runId)) : null;
            Files.move(begun, file, StandardCopyOption.ATOMIC_MOVE);
            return kept;
        }

        static boolean isUnended(Path file) throws IOException {
            if (!Files.exists(file) || Files.size(file) == 0) return false;
            try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
                byte[] head = new byte["{\"ledger\":".length()]; // and not {"level":, as of many logs
                in.read(head);
                if (!new String(head, UTF_8).equals("{\"ledger\":"))
                    throw new IOException("the existing file isn't a producer ledger");
                in.seek(Math.max(0, in.length() - 1000));
                byte[] tail = new byte[(int) (in.length() - in.getFilePointer())];
                in.readFully(tail);
                return !new String(tail, UTF_8).contains("\n{\"end\":true");
            }
        }

        @Override
        public void close() throws IOException {
            if (out != null) out.close();
        }
    }

    /**
     * Measures times without acknowledgements, from the first one on, in microseconds since 1970: for the topic from
     * one to the next, for a partition only while a message waits. Having nothing to acknowledge is no outage.
     */
    public static final class Gaps {
        /** Since when a message waits, by partition. */
        final SortedMap<Integer, Long> waiting = new TreeMap<>();
        /** The longest gap of each partition that had one, and of the topic, -1. */
        public final SortedMap<Integer, Gap> longest = new TreeMap<>();

        private final Map<Integer, Integer> unresolved = new HashMap<>();
        private long first, last;

        public void sent(int partition, long now) {
            unresolved.merge(partition, 1, Integer::sum);
            waiting.putIfAbsent(partition, now);
        }

        /** Takes an end without acknowledgement: the partition goes on waiting. */
        public void unresolved(int partition) {
            unresolved.merge(partition, -1, Integer::sum);
        }

        /** Returns the gaps that an acknowledgement ends: the topic's, and its partition's. */
        public List<Gap> acknowledged(int partition, long now) {
            List<Gap> ended = until(now, Set.of(partition));
            if (last == 0) first = now;
            last = now;
            if (unresolved.merge(partition, -1, Integer::sum) > 0) waiting.put(partition, now);
            else waiting.remove(partition);
            return ended;
        }

        /** Returns what still lasts at the end: nothing if no message waits. */
        List<Gap> end(long now) {
            return waiting.isEmpty() ? List.of() : until(now, waiting.keySet());
        }

        private List<Gap> until(long now, Set<Integer> partitions) {
            if (last == 0) return List.of();
            List<Gap> gaps = new ArrayList<>(List.of(gap(-1, last, now)));
            for (int p : partitions) gaps.add(gap(p, Math.max(waiting.get(p), first), now));
            return gaps;
        }

        private Gap gap(int partition, long from, long now) {
            Instant begin = Instant.EPOCH.plus(from, ChronoUnit.MICROS);
            Gap gap = new Gap(partition, begin, Duration.of(now - from, ChronoUnit.MICROS));
            longest.merge(partition, gap, (a, b) -> b.length.compareTo(a.length) > 0 ? b : a);
            return gap;
        }
    }

    /**
     * Announces each long wait of a partition once when it becomes overdue, and once when it ends. The durations come
     * from the same clock readings as those in {@link Gaps}, so they match the summary.
     */
    static final class WaitNotices {
        private final Gaps gaps;
        private final Set<Integer> overdue = new HashSet<>();
        private final List<String> unprinted = new ArrayList<>();

        WaitNotices(Gaps gaps) {
            this.gaps = gaps;
        }

        /** Announces the waits that exceed the limit. Returns true if it found some and no other wait was overdue. */
        boolean findOverdue(long nowUs, Duration limit) {
            boolean wasQuiet = overdue.isEmpty();
            gaps.waiting.forEach((partition, sinceUs) -> {
                Duration waited = Duration.of(nowUs - sinceUs, ChronoUnit.MICROS);
                if (waited.compareTo(limit) > 0 && overdue.add(partition)) {
                    add(
                            "Partition %d hasn't acknowledged a record for %s. The client is still trying.",
                            partition, seconds(waited));
                }
            });
            return wasQuiet && !overdue.isEmpty();
        }

        /** Call this before {@link Gaps#acknowledged}, which forgets when the wait began. */
        void endWait(int partition, long nowUs) {
            if (!overdue.remove(partition)) {
                return;
            }

            long sinceUs = gaps.waiting.get(partition);
            String waited = seconds(Duration.of(nowUs - sinceUs, ChronoUnit.MICROS));
            long firstAckUs = gaps.last == 0 ? nowUs : gaps.first;
            if (sinceUs >= firstAckUs) {
                add("Partition %d is acknowledging records again after %s.", partition, waited);
                return;
            }

            String text = "Partition %d acknowledged its first record after %s. The summary excludes the %s before"
                    + " the producer's first acknowledgement.";
            add(text, partition, waited, seconds(Duration.of(firstAckUs - sinceUs, ChronoUnit.MICROS)));
        }

        private void add(String format, Object... args) {
            unprinted.add(String.format(Locale.ROOT, format, args));
        }

        /** Returns the announcements since the previous call. */
        List<String> take() {
            List<String> lines = List.copyOf(unprinted);
            unprinted.clear();
            return lines;
        }
    }

    // ---- For scripts that are composed of this one ----

    /** The number of messages that have no outcome yet, and the age of the oldest one. */
    public record Backlog(int messages, Duration oldest) {
        public static final Backlog NONE = new Backlog(0, Duration.ZERO);
    }

    /** Returns the current backlog. It takes no lock, so an event listener may call it. */
    public Backlog backlog() {
        LongSummaryStatistics sentUs =
                pending.stream().mapToLong(attempt -> attempt.sent).summaryStatistics();
        if (sentUs.getCount() == 0) {
            return Backlog.NONE;
        }
        return new Backlog((int) sentUs.getCount(), Duration.of(now() - sentUs.getMin(), ChronoUnit.MICROS));
    }

    /** Ends {@link #produce()} from another thread. */
    public void stop() {
        stopping.countDown();
    }

    public int partitions() {
        return partitions;
    }

    public synchronized long acknowledged() {
        return outcomes()[0];
    }

    /** Waits for an acknowledgement of a message <em>sent</em> after a System.nanoTime(), which no set clock moves. */
    public synchronized boolean awaitAckAfter(int partition, long nanos, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            boolean isThere = isLater(lastAcks.get(partition), nanos);
            long left = deadline - System.nanoTime();
            if (isThere || ended.getCount() == 0 || left <= 0) return isThere;
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    public static boolean isLater(Long sent, long nanos) {
        return sent != null && sent - nanos > 0; // the difference, since a System.nanoTime() may overflow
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

    // ---- Common to the steps that measure. Edit in scripts/lib/core/cli. ----

    /**
     * Prints in a thread of its own: a pipe that nobody reads holds up whoever writes to it, and a script that measures
     * would take that for an outage. Lines that wait beyond the first 10,000 are dropped, events are not.
     */
    public static final class Printer extends Writer {
        private static final int MOST = 10_000;
        private static final long PATIENCE_MS = 2_000;

        /** What a script prints to. */
        public final PrintWriter writer = new QueueingWriter();

        private final Queue<String> lines = new ArrayDeque<>();
        private final StringBuilder begun = new StringBuilder();
        private final PrintWriter stream, complaints;
        private long dropped;
        private volatile boolean isClosed;

        /** @param complaints is told how many lines nobody has read; null for the stream of complaints itself */
        public Printer(PrintWriter stream, PrintWriter complaints) {
            this.stream = stream;
            this.complaints = complaints;
            Thread thread = new Thread(this::print, "printer");
            thread.setDaemon(true);
            thread.start();
        }

        /** Like a {@link StandardStream}, this writer reports whether its destination is a terminal. */
        private final class QueueingWriter extends PrintWriter implements BooleanSupplier {
            QueueingWriter() {
                super(Printer.this);
            }

            @Override
            public boolean checkError() {
                return isClosed; // This doesn't call flush(), which would wait.
            }

            @Override
            public boolean getAsBoolean() {
                return StandardStream.isTerminal(stream);
            }
        }

        private void print() {
            try {
                while (true) {
                    stream.print(next());
                    isClosed = stream.checkError();
                    printed();
                }
            } catch (InterruptedException e) {
                // nobody interrupts it
            }
        }

        private synchronized String next() throws InterruptedException {
            while (lines.isEmpty()) wait();
            return lines.element();
        }

        private synchronized void printed() {
            lines.remove();
            notifyAll();
        }

        @Override
        public synchronized void write(char[] text, int from, int length) {
            begun.append(text, from, length);
            if (begun.charAt(begun.length() - 1) != '\n') return;
            if (lines.size() < MOST || begun.charAt(0) == '{') lines.add(begun.toString());
            else dropped++;
            begun.setLength(0);
            notifyAll();
        }

        /** Waits until all is printed, but not for long. */
        @Override
        public synchronized void flush() {
            long end = System.nanoTime() + PATIENCE_MS * 1_000_000;
            try {
                for (long left = PATIENCE_MS;
                        !lines.isEmpty() && left > 0;
                        left = (end - System.nanoTime()) / 1_000_000) wait(left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            long unread = dropped + lines.size();
            if (unread > 0 && complaints != null) {
                String count = unread == 1 ? "1 line was" : unread + " lines were";
                complaints.println(count + " dropped because the output wasn't read fast enough.");
            }
        }

        @Override
        public void close() {
            flush();
        }
    }
    // ---- End of Printer. ----
}
