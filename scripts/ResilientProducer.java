///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
// This file is yours to copy and change. It runs alone in any directory.
// A contribution belongs in scripts/lib/steps/resilientproducer, from which './jbang format' assembles it.
// The formatter notices an edit by this checksum: 7efe6c7b
//DEPS info.picocli:picocli:4.7.7
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1
//DEPS org.bitbucket.b_c:jose4j:0.9.7
// This replaces Kafka's older API, which wouldn't find the logger.
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
// Compression uses native code, which makes newer JVMs print a warning without this option.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
// These are the options of the catalog's alias. generators/Catalog.java gives their reasons.
//RUNTIME_OPTIONS -XX:+IgnoreUnrecognizedVMOptions -XX:-PrintWarnings -XX:+AlwaysActAsServerClassMachine
//RUNTIME_OPTIONS -XX:+UnlockDiagnosticVMOptions -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0
//RUNTIME_OPTIONS -XX:MaxTenuringThreshold=0 -XX:InitialRAMPercentage=0.2 -XX:MaxRAMPercentage=65
//RUNTIME_OPTIONS -XX:ErgoHeapSizeLimit=31g -XX:CompileCommand=quiet
//RUNTIME_OPTIONS -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::*,0.002
//RUNTIME_OPTIONS -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GCTR::*,0.002
//RUNTIME_OPTIONS -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GHASH::*,0.002
//RUNTIME_OPTIONS -XX:Tier3InvocationThreshold=1000 -XX:Tier3MinInvocationThreshold=500 -XX:Tier3CompileThreshold=10000
//RUNTIME_OPTIONS -XX:Tier4InvocationThreshold=30000 -XX:Tier4MinInvocationThreshold=4000
//RUNTIME_OPTIONS -XX:Tier4CompileThreshold=90000 -XX:Tier4BackEdgeThreshold=200000 -XX:+UseTransparentHugePages
//RUNTIME_OPTIONS -XX:NewSize=192m -Xlog:disable -XX:+DisplayVMOutputToStderr
// Later runs start from a cache of classes, which the class StartCache creates.
//RUNTIME_OPTIONS "-Dkraft-lab.cache=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:resilient-producer}.aot"
//RUNTIME_OPTIONS -XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive
//RUNTIME_OPTIONS "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:resilient-producer}.aot"
//RUNTIME_OPTIONS "-XX:DumpLoadedClassList=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:resilient-producer}.aot.list"
//DESCRIPTION Sends numbered records through failures and logs the outcome of each one

package scripts;

import module java.base;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.time.temporal.ChronoUnit.MICROS;
import static java.util.concurrent.TimeUnit.*;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.net.Proxy;
import org.apache.kafka.clients.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.clients.producer.internals.ProducerMetadata;
import org.apache.kafka.clients.producer.internals.TransactionManager;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * Sends numbered records while the cluster fails and recovers, and writes the outcome of each attempt to a ledger.
 *
 * <p>The essential call is {@code producer.send(record, callback)}, with acks=all and idempotence. The client retries
 * without creating duplicates, so an outage shorter than delivery.timeout.ms (120 s) causes only a stall.
 * Records are sent on schedule while earlier ones wait, because pausing would hide that stall.
 *
 * <p>Naive mode shows a common mistake: it waits for two seconds, and then sends the record again. The first attempt
 * may still be written, which makes the second one a duplicate.
 *
 * <p>After the script's own code come the Kafka rules and requests that it uses. You can stop reading at
 * "Shared code", which connects to the cluster and lets this file run alone.
 */
@Command(
        name = "resilient-producer",
        header = {
            "./jbang resilient-producer",
            "./jbang resilient-producer --rate 20 --duration 60s \\",
            "    --ledger ledger.jsonl"
        },
        description = "Sends numbered records at a steady rate, and keeps sending while nodes fail. It prints"
                + " \"Sent: N\" for each acknowledged record. At the end, it reports the longest stall.")
public class ResilientProducer implements Callable<Integer> {
    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "The topic to send to (default: ${DEFAULT-VALUE}). The topic must already exist.")
    String topic = "critical_data";

    @Option(names = "--rate", paramLabel = "N", description = "The number of records to send per second (default: 2).")
    double rate = 2;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Stop after N records. Without --count or --duration, the command runs until you "
                    + "press Ctrl-C.")
    long count = Long.MAX_VALUE;

    @Option(names = "--duration", paramLabel = "DURATION", description = "How long to send records, such as 30s or 5m.")
    Duration duration = SendSettings.Pace.FOREVER;

    @Option(
            names = "--producers",
            paramLabel = "N",
            description = "The number of producers (default: 1). The --rate and --count values are totals across all"
                    + " producers.")
    int producers = 1;

    @Mixin
    ProducerOptions producer = new ProducerOptions();

    static class ProducerOptions {
        @HelpLayout.Group("Producer settings")
        @Option(
                names = "--acks",
                paramLabel = "0|1|all",
                description = "The acks setting of the producer (default: the value in --command-config, or else all)."
                        + " As in Kafka, -1 means all.")
        String acks;

        @Option(
                names = "--mode",
                paramLabel = "resilient|naive",
                description =
                        "How to retry failed sends (default: resilient). In resilient mode, the Kafka client handles"
                                + " retries, with idempotence unless its properties prevent that. In naive mode, the"
                                + " command itself resends a record after an error or a timeout, which can create"
                                + " duplicates.")
        SendSettings.Mode mode = SendSettings.Mode.RESILIENT;

        @Option(
                names = "--send-timeout",
                paramLabel = "DURATION",
                description =
                        "How long to wait for an acknowledgement (default: 2s). When this timeout expires in naive"
                                + " mode, the command resends the record. In resilient mode, it reports a stall.")
        Duration sendTimeout = Duration.ofSeconds(2);

        @Option(
                names = "--command-property",
                arity = "1..*",
                paramLabel = "NAME=VALUE",
                description = "Set producer properties, such as linger.ms=5. They override the properties set by"
                        + " --command-config, --acks and --mode.")
        List<String> commandProperties = List.of();
    }

    @Mixin
    LedgerOptions ledger = new LedgerOptions();

    static class LedgerOptions {
        @HelpLayout.Group("Ledger")
        @Option(
                names = "--ledger",
                paramLabel = "FILE",
                description =
                        "Record the outcome of every send in this file, called the ledger, so that check-delivery can"
                                + " check for lost records. An earlier ledger is kept as FILE.before-N.")
        File file;

        @Option(
                names = "--run-id",
                paramLabel = "ID",
                description = "The run ID to use in the record keys (default: a timestamp). Each key has the form"
                        + " RUN/PRODUCER/NUMBER.")
        String runId = SendSettings.Identity.newRunId();

        @Option(
                names = "--producer-id",
                paramLabel = "ID",
                description = "The producer ID to use in the record keys (default: a random ID).")
        String producerId = SendSettings.Identity.newProducerId();
    }

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    public static void main(String... args) {
        Runner.startJmxEarly();
        ReleasablePipe.install();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new ResilientProducer().runner().run(out, err, args);
    }

    Runner runner() {
        Runner runner = new Runner(this, output, connection);
        Numbers.registerConverters(runner.commandLine);
        return runner;
    }

    @Override
    public Integer call() throws Exception {
        SendSettings settings = settings();
        Clients clients = connect(settings.delivery());

        SendReport report = new SendReport(output, clients, settings);
        SendSummary summary = new Sender(clients, settings, report).produce();
        report.conclude(summary);
        return OK;
    }

    // ---- The engine ----

    /** Performs one run. Other threads may observe it and stop it. Its lock guards the counts. */
    public static class Sender {
        private static final long NO_OFFSET = -1;

        private static final long TICK_MS = 50;
        private static final long MIN_SLEEP_NANOS = 1_000_000;
        private static final long MAX_BLOCK_MS = 1_000;
        private static final long PARTITION_CHECK_INTERVAL_MS = 500;
        private static final Duration INTERRUPT_GRACE = Duration.ofSeconds(3);

        private final Clients clients;
        private final SendSettings settings;
        private final SendSettings.EffectiveSettings effective;
        private final SendSettings.Pace pace;
        private final Duration maxDeliveryTime;
        private final boolean isResilient;
        private final SendListener listener;

        private final List<Lane> lanes = new CopyOnWriteArrayList<>();
        private final LedgerWriter ledger = new LedgerWriter();
        private final CountDownLatch stopping = new CountDownLatch(1);
        private final CountDownLatch ended = new CountDownLatch(1);
        private final long epochNanos =
                Duration.between(Instant.EPOCH, Instant.now()).toNanos() - System.nanoTime();
        private volatile int partitions;
        private volatile boolean isAbandoned;
        private volatile Throwable failure;

        private final Set<Attempt> pending = ConcurrentHashMap.newKeySet();
        private final Map<Integer, Long> lastAcknowledgedSendNanos = new HashMap<>();
        private volatile StallMeter stalls = StallMeter.live();
        private final Object coverageLock = new Object();
        private boolean isCovered;
        private long records;
        private long errors;
        private long duplicates;

        public Sender(Clients clients, SendSettings settings, SendListener listener) {
            this.clients = clients;
            this.settings = settings;
            this.listener = listener;
            effective = settings.delivery().resolve(clients);
            maxDeliveryTime = ClientHints.maxDeliveryTime(effective.properties());
            pace = settings.pace();
            isResilient = settings.delivery().mode() == SendSettings.Mode.RESILIENT;
        }

        /** Sends until the count, the duration, {@link #stop()} or an interrupt. It then waits for the outcomes. */
        public SendSummary produce() throws Exception {
            Thread monitor = new Thread(this::monitor, "ledger-writer");
            SendSummary summary;
            try {
                TopicStart start = TopicStart.fetch(clients, settings.topic());
                connect(start);
                stalls = StallMeter.live();
                listener.onStart(effective, start.clusterId());
                monitor.start();
                Daemons.start("client-watch", this::watchClients);
                sendAndClose();
                summary = finish();
            } finally {
                lanes.forEach(lane -> lane.abandonAfter(Duration.ZERO));
                synchronized (this) {
                    ended.countDown();
                    notifyAll();
                }
                monitor.join();
                ledger.close();
            }

            listener.onEnd(summary);
            if (failure instanceof Error error) {
                throw error;
            } else if (failure instanceof Exception exception) {
                throw exception;
            }
            return summary;
        }

        /** One attempt to send a record. The partitions take turns, and a resent record keeps its partition. */
        private final class Attempt {
            final Lane lane;
            final long seq;
            final int number;
            final int partition;
            final long sentUs = nowUs();

            /** The first attempt remembers whether any attempt of the same record was acknowledged. */
            final Attempt first;

            StallMeter.Cohort cohort;
            boolean isStored;
            boolean mustOfferAgain;
            volatile Thread sendingThread;

            Attempt(Lane lane, long seq, Attempt previous) {
                this.lane = lane;
                this.seq = seq;
                number = previous == null ? 1 : previous.number + 1;
                first = previous == null ? this : previous.first;
                partition = previous == null ? (int) ((seq - 1 + lane.number - 1) % partitions) : previous.partition;
            }

            Future<RecordMetadata> send() {
                String key = settings.identity().runId() + "/" + lane.id + "/" + seq;
                String value = "Message " + seq + ", sent " + Instant.EPOCH.plus(sentUs, MICROS);
                var record = new ProducerRecord<>(settings.topic(), partition, key, value);
                if (number > 1) {
                    record.headers().add("attempt", String.valueOf(number).getBytes(UTF_8));
                }

                sendingThread = Thread.currentThread();
                try {
                    Future<RecordMetadata> response;
                    do {
                        mustOfferAgain = false;
                        response = lane.producer.send(record, this::onCompletion);
                    } while (mustOfferAgain);
                    return response;
                } catch (KafkaException | IllegalStateException e) {
                    resolve(NO_OFFSET, e);
                    if (e instanceof InterruptException) {
                        throw e;
                    }
                    return CompletableFuture.failedFuture(e);
                }
            }

            /** If no broker is known or the buffer is full, send() times out before it has accepted the record. */
            private void onCompletion(RecordMetadata metadata, Exception error) {
                boolean wasTurnedAway = error instanceof TimeoutException && moment() == Outcome.Moment.INSIDE_SEND;
                if (isResilient
                        && !isAbandoned
                        && wasTurnedAway
                        && MICROSECONDS.toMillis(nowUs() - sentUs) < effective.offerTimeoutMs()) {
                    mustOfferAgain = true;
                } else {
                    resolve(metadata == null ? NO_OFFSET : metadata.offset(), error);
                }
            }

            /** Records the true outcome, which may arrive long after the naive loop has given up. */
            void resolve(long offset, Exception error) {
                try {
                    settle(this, result(Outcome.of(offset, error, error == null ? null : moment()), offset, error));
                } catch (IOException | RuntimeException e) {
                    // The client would swallow an exception from its callback.
                    fail(e);
                }
            }

            SendResult result(Outcome outcome, long offset, Exception error) {
                return new SendResult(lane.id, seq, number, outcome, partition, offset, nowUs() - sentUs, error);
            }

            /** A callback runs on the sending thread only if it comes from inside send(). */
            private Outcome.Moment moment() {
                if (sendingThread == null || sendingThread == Thread.currentThread()) {
                    return Outcome.Moment.INSIDE_SEND;
                }
                boolean hasRetried = lane.producer.metrics().values().stream()
                        .filter(metric -> metric.metricName().name().equals("record-retry-total"))
                        .anyMatch(metric -> (Double) metric.metricValue() > 0);
                return hasRetried ? Outcome.Moment.AFTER_RETRY : Outcome.Moment.FIRST_TRY;
            }
        }

        private void sendAndClose() {
            try {
                sendOnSchedule();
                for (Lane lane : lanes) {
                    lane.awaitQueue();
                }

                long deadlineNanos =
                        System.nanoTime() + maxDeliveryTime.plusMillis(TICK_MS).toNanos();
                for (Lane lane : lanes) {
                    long remainingNanos = isAbandoned ? 0 : Math.max(0, deadlineNanos - System.nanoTime());
                    lane.producer.close(Duration.ofNanos(remainingNanos));
                }
            } catch (InterruptedException | InterruptException e) {
                // The flag is cleared, because the summary and the end of the ledger still have to be written.
                Thread.interrupted();
                lanes.forEach(lane -> lane.abandonAfter(INTERRUPT_GRACE.dividedBy(pace.producers())));
            }
        }

        /** The producers take turns. After each sleep, all records that have become due are sent. */
        private void sendOnSchedule() throws InterruptedException {
            long startNanos = System.nanoTime();
            long limitNanos = pace.duration().toNanos();
            BooleanSupplier isOver = () -> stopping.getCount() == 0 || System.nanoTime() - startNanos >= limitNanos;

            // A pause shifts the schedule, because a burst after it would look like a slow cluster.
            long pausedNanos = 0;
            while (records < pace.count()) {
                pausedNanos += awaitListener(isOver);
                long dueNanos = pausedNanos + (long) (records * 1e9 / pace.recordsPerSecond());
                long elapsedNanos = System.nanoTime() - startNanos;
                long sleepNanos = Math.min(dueNanos, limitNanos) - elapsedNanos;
                if (sleepNanos > 0) {
                    stopping.await(Math.max(sleepNanos, MIN_SLEEP_NANOS), NANOSECONDS);
                }

                Lane lane = lanes.get((int) (records % pace.producers()));
                boolean isLate = Math.max(dueNanos, elapsedNanos) >= limitNanos;
                if (isLate || stopping.getCount() == 0 || isResilient && !lane.awaitRoom(isOver)) {
                    return;
                }

                Attempt attempt = begin(new Attempt(lane, records / pace.producers() + 1, null));
                records++;
                if (isResilient) {
                    lane.queue.execute(() -> sendOnce(attempt));
                } else {
                    resendUntilAcknowledged(attempt, () -> isOver.getAsBoolean() || isGivenUp(attempt));
                }
            }
        }

        /** A run with a count has to end, even if no attempt ever succeeds. */
        private boolean isGivenUp(Attempt first) {
            Duration limit = Collections.max(List.of(maxDeliveryTime, clients.timeout()));
            return pace.count() < Long.MAX_VALUE && nowUs() - first.sentUs > MICROSECONDS.convert(limit);
        }

        /** Pauses while the output is behind, and returns the nanoseconds that this took. */
        private long awaitListener(BooleanSupplier isOver) throws InterruptedException {
            // The listener's notice can block too, if stderr shares the pipe.
            long startNanos = System.nanoTime();
            if (listener.isKeepingUp()) {
                return 0;
            }

            while (!isOver.getAsBoolean() && !listener.isKeepingUp()) {
                stopping.await(TICK_MS, MILLISECONDS);
            }
            return System.nanoTime() - startNanos;
        }

        private void sendOnce(Attempt attempt) {
            try {
                if (!isAbandoned) {
                    attempt.send();
                }
            } catch (InterruptException e) {
                // The attempt already has its outcome.
            } catch (RuntimeException | Error e) {
                fail(e);
            } finally {
                attempt.lane.room.release();
            }
        }

        /** This is the naive loop. Don't copy it: a timeout doesn't cancel the send, so it creates duplicates. */
        private void resendUntilAcknowledged(Attempt first, BooleanSupplier isOver) throws InterruptedException {
            long timeoutMs = settings.delivery().sendTimeout().toMillis();
            for (Attempt attempt = first; ; attempt = begin(new Attempt(first.lane, first.seq, attempt))) {
                try {
                    attempt.send().get(timeoutMs, MILLISECONDS);
                    return;
                } catch (ExecutionException e) {
                    // The callback has reported the error.
                } catch (java.util.concurrent.TimeoutException e) {
                    var timeout = new TimeoutException("no acknowledgement within " + timeoutMs + " ms");
                    listener.onResult(attempt.result(Outcome.INDETERMINATE, NO_OFFSET, timeout));
                }

                if (isOver.getAsBoolean() || stopping.await((long) (1e9 / pace.recordsPerSecond()), NANOSECONDS)) {
                    return;
                }
            }
        }

        private synchronized Attempt begin(Attempt attempt) {
            pending.add(attempt);
            attempt.cohort = stalls.sent(attempt.partition, toNanos(attempt.sentUs));
            return attempt;
        }

        private void settle(Attempt attempt, SendResult result) throws IOException {
            long atUs = attempt.sentUs + result.latencyUs();
            synchronized (this) {
                if (!pending.remove(attempt)) {
                    return;
                }
                attempt.cohort.leave();
                attempt.lane.outcomes[result.outcome().ordinal()]++;
                errors += result.error() == null ? 0 : 1;
                if (settings.ledger().isPresent()) {
                    ledger.addResult(attempt.lane.number, result, atUs);
                }

                if (result.outcome() == Outcome.ACKNOWLEDGED) {
                    duplicates += attempt.first.isStored ? 1 : 0;
                    attempt.first.isStored = true;
                    lastAcknowledgedSendNanos.put(result.partition(), toNanos(attempt.sentUs));
                    stalls.acknowledged(result.partition(), toNanos(attempt.sentUs), toNanos(atUs));
                } else {
                    stalls.failed(result.partition(), toNanos(attempt.sentUs), toNanos(atUs));
                }
                notifyAll();
            }

            listener.onResult(result);
        }

        private void connect(TopicStart start) throws Exception {
            partitions = start.offsets().size();

            // Each send() blocks only briefly, and is repeated until the record is too old.
            Properties config = (Properties) effective.properties().clone();
            long blockMs = isResilient
                    ? MAX_BLOCK_MS
                    : settings.delivery().sendTimeout().toMillis();
            config.putIfAbsent("max.block.ms", String.valueOf(blockMs));

            List<LeaderConnections> connections = new ArrayList<>();
            for (int number = 1; number <= pace.producers(); number++) {
                String id = settings.identity().producerId() + (pace.producers() == 1 ? "" : "-" + number);
                lanes.add(new Lane(number, id, Clients.create(this::newProducer, config)));
                connections.add(new LeaderConnections(lanes.get(number - 1).producer, List.of(settings.topic())));
            }
            for (LeaderConnections leaders : connections) {
                leaders.await();
            }

            if (settings.ledger().isPresent()) {
                ledger.addHeaders(lanes, settings, effective, start);
                ledger.open(settings.ledger().get(), settings.identity().runId())
                        .ifPresent(listener::onLedgerKept);
            }
        }

        Producer<String, String> newProducer(Properties config) {
            return new KafkaProducer<>(config);
        }

        /** A client learns of new partitions within metadata.max.age.ms. Asking it can block during an outage. */
        private void watchClients() {
            try {
                while (!ended.await(PARTITION_CHECK_INTERVAL_MS, MILLISECONDS)) {
                    int known = lanes.stream()
                            .mapToInt(lane -> lane.knownPartitions(settings.topic()))
                            .min()
                            .orElse(0);
                    if (known > partitions) {
                        partitions = known;
                        listener.onNewPartitions(known);
                    }
                    listener.onClientFinding(findInClients(known));
                    abandonIfHopeless();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /** Without a producer ID, the buffer stays full, and each further record would wait for room in vain. */
        private synchronized void abandonIfHopeless() {
            boolean hasOnlyErrors =
                    acknowledged() == 0 && errors == count(Outcome.FAILED) + count(Outcome.INDETERMINATE);
            if (pace.count() < Long.MAX_VALUE
                    && hasOnlyErrors
                    && backlog().oldest.compareTo(maxDeliveryTime) > 0) {
                isAbandoned = true;
                stop();
            }
        }

        /** Kafka never removes a partition, so a topic with fewer of them is a new one. */
        private Optional<String> findInClients(int knownPartitions) {
            if (knownPartitions > 0 && knownPartitions < partitions) {
                return Optional.of("Topic " + settings.topic() + " has " + Phrases.countOf(knownPartitions, "partition")
                        + " instead of " + partitions + ", so it was probably deleted and created again.");
            }
            return lanes.stream()
                    .flatMap(lane -> ClientHints.findThrottling(lane.producer.metrics()).stream())
                    .findFirst();
        }

        /** Writes the ledger and reports progress on its own thread, so that the network threads never wait. */
        private void monitor() {
            try {
                boolean isLast;
                do {
                    isLast = ended.await(TICK_MS, MILLISECONDS);
                    if (settings.ledger().isPresent()) {
                        ledger.write();
                    }
                    reportCoverage(false);
                    if (!listener.onProgress(acknowledged())) {
                        stop();
                    }
                } while (!isLast);
            } catch (InterruptedException | RuntimeException e) {
                fail(e);
            }
        }

        /** Without acknowledgements, a client can't tell that a broker has stopped. */
        private void reportCoverage(boolean isLast) {
            synchronized (coverageLock) {
                long nowNanos = System.nanoTime();
                if (!isCovered && !effective.acks().equals("0") && (isLast || stalls.isDue(nowNanos))) {
                    isCovered = isLast;
                    listener.onCoverage(isLast ? stalls.finish(nowNanos) : stalls.report(nowNanos), partitions);
                }
            }
        }

        /** The producers are closed, so a pending attempt gets no response. One that was never sent has failed. */
        private SendSummary finish() throws IOException {
            String reason = "unresolved at exit";
            for (Attempt attempt : pending) {
                boolean wasSent = attempt.sendingThread != null;
                attempt.resolve(NO_OFFSET, wasSent ? new KafkaException(reason) : new TimeoutException(reason));
            }
            reportCoverage(true);
            if (settings.ledger().isPresent()) {
                ledger.addEnds(lanes);
            }

            long failed = count(Outcome.FAILED);
            long indeterminate = count(Outcome.INDETERMINATE);
            return new SendSummary(
                    records, acknowledged(), failed, indeterminate, errors, duplicates, stalls.longest());
        }

        private void fail(Throwable e) {
            failure = e;
            stop();
        }

        /** Returns the microseconds since 1970. Setting the computer's clock doesn't affect them. */
        private long nowUs() {
            return (epochNanos + System.nanoTime()) / 1000;
        }

        /** Converts a result of {@link #nowUs} into one of System.nanoTime(). */
        private long toNanos(long us) {
            return us * 1000 - epochNanos;
        }

        private synchronized long count(Outcome outcome) {
            return lanes.stream().mapToLong(lane -> lane.count(outcome)).sum();
        }

        public void stop() {
            stopping.countDown();
        }

        public int partitions() {
            return partitions;
        }

        public long acknowledged() {
            return count(Outcome.ACKNOWLEDGED);
        }

        public Optional<Stall> longestGap() {
            return Optional.ofNullable(stalls.longest().get(Stall.ALL_PARTITIONS));
        }

        /** This takes no lock, so a listener may call it. */
        public Backlog backlog() {
            var sentUs = pending.stream().mapToLong(attempt -> attempt.sentUs).summaryStatistics();
            int size = (int) sentUs.getCount();
            return size == 0 ? Backlog.NONE : new Backlog(size, Duration.of(nowUs() - sentUs.getMin(), MICROS));
        }

        /** The number of records that have no outcome yet, and the age of the oldest one. */
        public record Backlog(int messages, Duration oldest) {
            public static final Backlog NONE = new Backlog(0, Duration.ZERO);
        }
    }

    /** Where the numbered records go, how fast they are sent, and how failed sends are retried. */
    public record SendSettings(String topic, Pace pace, Delivery delivery, Identity identity, Optional<Path> ledger) {
        /** The rate and the count are totals across the producers. */
        public record Pace(double recordsPerSecond, long count, Duration duration, int producers) {
            public static final Duration FOREVER = Duration.ofDays(36_500);
        }

        /** @param overrides the properties that the options set, which replace those in the user's file */
        public record Delivery(Mode mode, Duration sendTimeout, Map<String, String> overrides) {
            /** Unless idempotence is set explicitly, Kafka enables it if the other settings allow it. */
            public EffectiveSettings resolve(Clients clients) {
                Properties properties = clients.propertiesWith(Map.of());
                // Kafka would reject the file's idempotence beside an option that chooses weaker acks.
                if (mode == Mode.NAIVE
                        || !Acks.nameOf(overrides.getOrDefault("acks", "all")).equals("all")) {
                    properties.put("enable.idempotence", "false");
                }
                properties.putAll(overrides);

                requireNoTransactions(properties);
                properties.put("key.serializer", StringSerializer.class.getName());
                properties.put("value.serializer", StringSerializer.class.getName());

                ProducerConfig parsed = new ProducerConfig(properties);
                long offerTimeoutMs = properties.containsKey("max.block.ms")
                        ? parsed.getLong("max.block.ms")
                        : parsed.getInt("delivery.timeout.ms");
                return new EffectiveSettings(
                        properties,
                        Acks.nameOf(parsed.getString("acks")),
                        parsed.getBoolean("enable.idempotence"),
                        offerTimeoutMs);
            }
        }

        /** In a transaction, the commit would decide which records count as written. */
        public static void requireNoTransactions(Properties properties) {
            if (properties.containsKey("transactional.id")) {
                throw new Exit(
                        USAGE, "This producer doesn't use transactions. Remove transactional.id from its properties.");
            }
        }

        public enum Mode {
            RESILIENT,
            NAIVE;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        /**
         * The producer's settings, as Kafka's own parser reads them. The client, the ledger and the messages all use
         * these.
         *
         * @param offerTimeoutMs how long a record may wait until the client accepts it
         */
        public record EffectiveSettings(
                Properties properties, String acks, boolean isIdempotent, long offerTimeoutMs) {}

        /** The first two parts of each record's key. */
        public record Identity(String runId, String producerId) {
            public static String newRunId() {
                return Output.timestamp(Instant.now()).replaceAll("[^0-9T]", "");
            }

            public static String newProducerId() {
                return "p" + Long.toHexString(ThreadLocalRandom.current().nextLong(0x100000, 0x1000000));
            }
        }
    }

    /** One producer with its own thread. If it knows no broker, send() blocks, but the schedule must continue. */
    static final class Lane {
        private static final int MAX_QUEUED_RECORDS = 10_000;
        private static final long POLL_INTERVAL_MS = 100;

        final int number;
        final String id;
        final Producer<String, String> producer;
        final long[] outcomes = new long[Outcome.values().length];
        final ExecutorService queue = Executors.newSingleThreadExecutor();
        final Semaphore room = new Semaphore(MAX_QUEUED_RECORDS);

        Lane(int number, String id, Producer<String, String> producer) {
            this.number = number;
            this.id = id;
            this.producer = producer;
        }

        long count(Outcome outcome) {
            return outcomes[outcome.ordinal()];
        }

        int knownPartitions(String topic) {
            try {
                return producer.partitionsFor(topic).size();
            } catch (KafkaException | IllegalStateException noMetadata) {
                return 0;
            }
        }

        boolean awaitRoom(BooleanSupplier isOver) throws InterruptedException {
            while (!room.tryAcquire(POLL_INTERVAL_MS, MILLISECONDS)) {
                if (isOver.getAsBoolean()) {
                    return false;
                }
            }
            return true;
        }

        /** Waits until each attempt has been handed to the client. */
        void awaitQueue() throws InterruptedException {
            queue.shutdown();
            queue.awaitTermination(Long.MAX_VALUE, NANOSECONDS);
        }

        /** Records that are still queued after the grace period are never sent. */
        void abandonAfter(Duration grace) {
            queue.shutdown();
            try {
                queue.awaitTermination(grace.toMillis(), MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            queue.shutdownNow();
            producer.close(grace);
        }
    }

    /** Tells a check where to start reading. The ID reveals whether the topic has been recreated since. */
    record TopicStart(String id, List<Long> offsets, String clusterId) {
        /** An offline partition must not keep the producer from starting for all of --timeout. */
        private static final int OFFSETS_TIMEOUT_MS = 5_000;

        static TopicStart fetch(Clients clients, String topic) throws Exception {
            List<TopicPartition> partitions = new ArrayList<>();

            try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
                var found = client.admin()
                        .describeTopics(List.of(topic))
                        .allTopicNames()
                        .get();
                String id = found.get(topic).topicId().toString();
                found.get(topic).partitions().forEach(p -> partitions.add(new TopicPartition(topic, p.partition())));

                var latest = partitions.stream().collect(toMap(p -> p, p -> OffsetSpec.latest()));
                int timeoutMs = Math.min(client.contact().extend(OFFSETS_TIMEOUT_MS), clients.timeoutMs());
                var ends = client.admin().listOffsets(latest, new ListOffsetsOptions().timeoutMs(timeoutMs));
                List<Long> offsets = new ArrayList<>();
                for (TopicPartition partition : partitions) {
                    offsets.add(endOffset(ends, partition));
                }
                return new TopicStart(id, offsets, client.contact().view().clusterId());
            } catch (ExecutionException e) {
                if (e.getCause() instanceof AuthorizationException) {
                    throw new Exit(FAILED, "Cannot write to topic " + topic + ": " + missingPermission(topic));
                } else if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                    // A broker might create it at the first send, but by default with one partition and one replica.
                    String advice = "Create it with './jbang create-topic " + topic + "'.";
                    throw new Exit(FAILED, "Topic " + topic + " does not exist. " + advice);
                }
                throw e;
            }
        }

        /** If a partition has no leader, starting at 0 only makes the check read more than it needs. */
        private static long endOffset(ListOffsetsResult ends, TopicPartition partition)
                throws ExecutionException, InterruptedException {
            try {
                return ends.partitionResult(partition).get().offset();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RetriableException) {
                    return 0;
                }
                throw e;
            }
        }

        /** A broker's own message doesn't name the permission, and doesn't always name the topic. */
        static String missingPermission(String topic) {
            return "the principal needs WRITE on topic " + topic + ".";
        }
    }

    /**
     * Receives the progress of a run. Results arrive on the producers' network threads, so their method must not block.
     */
    public interface SendListener {
        default void onLedgerKept(EarlierResult earlier) {}

        default void onStart(SendSettings.EffectiveSettings effective, String clusterId) {}

        /** If the naive loop gives up on an attempt, this receives its timeout first, and its true outcome later. */
        default void onResult(SendResult result) {}

        /** Receives the stalls and the acknowledgements about once a second, unless acks is 0. */
        default void onCoverage(Coverage coverage, int partitions) {}

        default void onNewPartitions(int total) {}

        /** Regularly reports whether the producers themselves know of something that holds them back. */
        default void onClientFinding(Optional<String> finding) {}

        /** While this returns false, no further record is sent. */
        default boolean isKeepingUp() {
            return true;
        }

        /** Returns false to stop the run. */
        default boolean onProgress(long acknowledged) {
            return true;
        }

        default void onEnd(SendSummary summary) throws Exception {}
    }

    // ---- The engine: results ----

    /**
     * What is known about an attempt to send a record. A failed record certainly wasn't written, but an indeterminate
     * one
     * may have been.
     */
    public enum Outcome {
        ACKNOWLEDGED,
        FAILED,
        INDETERMINATE;

        /** The ledger stores this value. See docs/reference/checks.md. */
        final String label = name().toLowerCase(Locale.ROOT);

        static Outcome of(long offset, Throwable error, Moment moment) {
            if (error == null) {
                // With acks=0, the client reports success without an offset.
                return offset < 0 ? INDETERMINATE : ACKNOWLEDGED;
            } else if (error instanceof AuthorizationException) {
                // A denied first try wasn't written. After a retry, an earlier try may have been.
                return moment == Moment.AFTER_RETRY ? INDETERMINATE : FAILED;
            }

            // Other errors, such as InvalidProducerEpochException, can come after send() has accepted the record.
            boolean isRejection = error instanceof TimeoutException
                    || error instanceof RecordTooLargeException
                    || error instanceof SerializationException
                    || error instanceof AuthenticationException
                    || error instanceof InvalidTopicException
                    || error instanceof InterruptException;
            return isRejection && moment == Moment.INSIDE_SEND ? FAILED : INDETERMINATE;
        }

        /** When the client reported an error. */
        enum Moment {
            INSIDE_SEND,
            FIRST_TRY,
            AFTER_RETRY
        }
    }

    /** The end of one attempt. The error is null if the client reported success. */
    public record SendResult(
            String producer,
            long seq,
            int attempt,
            Outcome outcome,
            int partition,
            long offset,
            long latencyUs,
            Exception error) {
        Long offsetOrNull() {
            return offset < 0 ? null : offset;
        }
    }

    /**
     * The totals of a run. A duplicate is a further acknowledged attempt of one record. The gaps are the longest ones,
     * by
     * partition.
     */
    public record SendSummary(
            long messages,
            long acknowledged,
            long failed,
            long indeterminate,
            long errors,
            long duplicates,
            Map<Integer, Stall> gaps) {
        /** Returns the number of attempts. */
        public long sent() {
            return acknowledged + failed + indeterminate;
        }

        public Stall longestGap() {
            return gaps.get(Stall.ALL_PARTITIONS);
        }

        public List<Stall> partitionGaps() {
            return gaps.values().stream().filter(gap -> gap.partition() >= 0).toList();
        }
    }

    /** Collects the ledger's lines in memory, for one thread to write. See docs/reference/file-formats.md. */
    public static final class LedgerWriter implements Closeable {
        /** The whole name is compared, because many logs begin with {"level":. */
        private static final String BEGINNING = "{\"ledger\":";

        private static final int FORMAT_VERSION = 2;

        private StringBuilder lines = new StringBuilder();
        private OutputStream out = OutputStream.nullOutputStream();
        private Path file;

        void addHeaders(
                List<Lane> lanes, SendSettings settings, SendSettings.EffectiveSettings effective, TopicStart start)
                throws IOException {
            for (Lane lane : lanes) {
                add(JSON.std
                        .composeString()
                        .startObject()
                        .put("ledger", FORMAT_VERSION)
                        .put("run", settings.identity().runId())
                        .put("producer", lane.id)
                        .put("topic", settings.topic())
                        .put("topicId", start.id())
                        .put("acks", effective.acks())
                        .put("idempotent", effective.isIdempotent())
                        .put("mode", settings.delivery().mode().toString())
                        .putObject("startOffsets", start.offsets())
                        .put("ts", Output.timestamp(Instant.now()))
                        .end()
                        .finish());
            }
        }

        /** Nearly every line is an acknowledged first attempt, which has a short form that is cheap to build. */
        void addResult(int by, SendResult result, long atUs) throws IOException {
            if (result.outcome() == Outcome.ACKNOWLEDGED && result.attempt() == 1) {
                add("{\"seq\":" + result.seq() + ",\"partition\":" + result.partition() + ",\"offset\":"
                        + result.offset()
                        + ",\"at\":" + atUs + ",\"latencyUs\":" + result.latencyUs()
                        + (by == 1 ? "}" : ",\"by\":" + by + "}"));
                return;
            }

            Exception error = result.error();
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("seq", result.seq());
            line.put("attempt", result.attempt());
            line.put("outcome", result.outcome().label);
            line.put("partition", result.partition());
            line.put("offset", result.offsetOrNull());
            line.put("at", atUs);
            line.put("latencyUs", result.latencyUs());
            line.put("by", by);
            line.put("error", error == null ? null : error.getClass().getSimpleName() + ": " + error.getMessage());
            add(JSON.std.asString(line));
        }

        void addEnds(List<Lane> lanes) throws IOException {
            for (Lane lane : lanes) {
                var line = JSON.std.composeString().startObject().put("end", true);
                line.put("by", lane.number)
                        .put("sent", LongStream.of(lane.outcomes).sum());
                for (Outcome outcome : Outcome.values()) {
                    line.put(outcome.label, lane.count(outcome));
                }
                add(line.put("ts", Output.timestamp(Instant.now())).end().finish());
            }
        }

        synchronized void add(String line) {
            lines.append(line).append('\n');
        }

        void write() {
            StringBuilder batch;
            synchronized (this) {
                batch = lines;
                lines = new StringBuilder(batch.length() * 5 / 4);
            }

            try {
                out.write(batch.toString().getBytes(UTF_8));
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--ledger " + file, e));
            }
        }

        /** Returns the ledger that had this name before, if there was one. */
        Optional<EarlierResult> open(Path file, String runId) {
            this.file = file;
            try {
                if (Files.isSymbolicLink(file) && Files.isRegularFile(file)) {
                    this.file = file.toRealPath();
                }
                if (!Files.exists(file) || Files.isRegularFile(file)) {
                    return replaceFile(runId);
                }
                out = Files.newOutputStream(file);
                write();
                return Optional.empty();
            } catch (IOException e) {
                throw new Exit(USAGE, Failures.notWritten("--ledger " + file, e));
            }
        }

        /** The file gets its name only after its headers, so a killed producer leaves a readable ledger or none. */
        private Optional<EarlierResult> replaceFile(String runId) throws IOException {
            requireLedgerOrNothing();
            Path draft = Files.createFile(Path.of(file + ".new-" + runId));
            try {
                // Unlike a FileOutputStream, this stream lets Windows rename the file while it is open.
                out = Files.newOutputStream(draft);
                write();
                Optional<EarlierResult> earlier = EarlierResult.keep(file);
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
                return earlier;
            } finally {
                Files.deleteIfExists(draft);
            }
        }

        private void requireLedgerOrNothing() throws IOException {
            if (!Files.exists(file) || Files.size(file) == 0) {
                return;
            }

            try (InputStream in = Files.newInputStream(file)) {
                if (!new String(in.readNBytes(BEGINNING.length()), UTF_8).equals(BEGINNING)) {
                    throw new IOException("the existing file isn't a producer ledger");
                }
            }
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }

    // ---- From the options to the settings ----

    SendSettings settings() {
        if (rate <= 0 || producers < 1) {
            throw new Exit(USAGE, "--rate and --producers must be greater than 0.");
        }
        if (count < 0) {
            throw new Exit(USAGE, "--count must not be negative. To send without a limit, leave it out.");
        }
        if (Stream.of(ledger.runId, ledger.producerId).anyMatch(id -> id.isEmpty() || id.contains("/"))) {
            throw new Exit(USAGE, "--run-id and --producer-id must not be empty or contain a slash.");
        }

        var pace = new SendSettings.Pace(rate, count, duration, producers);
        var overrides = ClientHints.parse(producer.commandProperties);
        if (producer.acks != null) {
            overrides.putIfAbsent("acks", producer.acks);
        }

        var delivery = new SendSettings.Delivery(producer.mode, producer.sendTimeout, overrides);
        var identity = new SendSettings.Identity(ledger.runId, ledger.producerId);
        var ledgerFile = Optional.ofNullable(ledger.file).map(File::toPath);
        return new SendSettings(topic, pace, delivery, identity, ledgerFile);
    }

    private Clients connect(SendSettings.Delivery delivery) {
        Consumer<String> warnings = output::say;
        connection.connectWith(delivery.overrides());
        Clients clients = connection.resolve();
        ClientHints.checkSpelling(clients.propertiesWith(delivery.overrides()), warnings);

        warnIfIdempotenceIsOff(delivery.resolve(clients));

        // The admin client must reach the same cluster as the producer.
        Map<String, String> reach = new HashMap<>(delivery.overrides());
        reach.keySet().removeIf(name -> !name.matches(ConnectionOptions.CONNECTION_PROPERTIES));
        Clients effective = connection.clientsFor(clients.propertiesWith(reach));
        if (connection.hasExplicitAddress() && !effective.addresses().equals(clients.addresses())) {
            output.say("The producer uses bootstrap.servers=%s instead of --bootstrap-server.", effective.addresses());
        }
        connection.announceCluster(warnings);
        return effective;
    }

    private void warnIfIdempotenceIsOff(SendSettings.EffectiveSettings effective) {
        boolean isChosen = effective.properties().containsKey("enable.idempotence");
        if (!isChosen && !effective.isIdempotent() && effective.acks().equals("all")) {
            output.say("Kafka has turned idempotence off, because the producer's other properties don't allow it.");
        }
    }

    // ---- The output ----

    /** Turns a run into events. The sink should pass its writes to {@link #writeLater}, because they can block. */
    public static class SendEvents implements SendListener {
        private final SendSettings settings;
        private final EventSink sink;
        private final OutputQueue queue = new OutputQueue();

        /** Several runs may be given the same IDs, so the writer's name is always a new one. */
        private final String writer = SendSettings.Identity.newProducerId();

        public SendEvents(SendSettings settings, EventSink sink) {
            this.settings = settings;
            this.sink = sink;
        }

        /** A write that fails ends the run. */
        public void writeLater(Runnable write) {
            queue.execute(write);
        }

        /** The schedule waits instead of the callbacks, because a blocked callback would distort the latencies. */
        @Override
        public boolean isKeepingUp() {
            return !queue.isFull();
        }

        @Override
        public void onStart(SendSettings.EffectiveSettings effective, String clusterId) {
            String id = settings.identity().producerId();
            sink.emit("producer", new ProducerEvent("start", id, settings.topic(), null, null, null, clusterId));
        }

        @Override
        public void onResult(SendResult r) {
            String topic = settings.topic();
            String outcome = r.outcome().label;
            if (r.error() != null) {
                String type = r.error().getClass().getSimpleName();
                String text = String.valueOf(r.error().getMessage());
                Long offset = r.offsetOrNull();
                var event = new SendErrorEvent(
                        r.seq(),
                        r.attempt(),
                        outcome,
                        topic,
                        r.partition(),
                        offset,
                        r.latencyUs(),
                        r.producer(),
                        type,
                        text,
                        writer);
                sink.emit("send-error", event);
            } else if (r.outcome() == Outcome.ACKNOWLEDGED) {
                var ack = new AckEvent(
                        r.seq(),
                        r.attempt(),
                        outcome,
                        topic,
                        r.partition(),
                        r.offset(),
                        r.latencyUs(),
                        r.producer(),
                        writer);
                sink.emit("ack", ack);
            }
        }

        @Override
        public void onCoverage(Coverage coverage, int partitions) {
            coverage.emit(new Coverage.Writer(writer, settings.topic(), partitions, null), sink);
        }

        @Override
        public boolean onProgress(long acknowledged) {
            return !queue.hasFailed();
        }

        @Override
        public void onEnd(SendSummary s) throws Exception {
            String id = settings.identity().producerId();
            sink.emit(
                    "producer",
                    new ProducerEvent(
                            "end", id, settings.topic(), s.acknowledged(), s.failed(), s.indeterminate(), null));

            queue.awaitWritten();
        }

        // These events use a subset of the fields of the records of the same names in scripts/lib/core/events.
        record ProducerEvent(
                String state,
                String producer,
                String topic,
                Long acknowledged,
                Long failed,
                Long indeterminate,
                String clusterId) {}

        record AckEvent(
                long seq,
                int attempt,
                String outcome,
                String topic,
                int partition,
                long offset,
                long latencyUs,
                String producer,
                String writer) {}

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
                String message,
                String writer) {}
    }

    /** Prints the records to stdout, and the notices and the summary to stderr. */
    static final class SendReport extends SendEvents {
        /** Above this rate, one line per second replaces the lines for the records. */
        private static final int MAX_LINES_PER_SECOND = 1_000;

        private final Output output;
        private final SendSettings settings;
        private final String topic;
        private final boolean printsEachRecord;

        /** Without its partition, a late record looks reordered. Programs rely on the piped lines, though. */
        private final boolean showsPartition;

        private final StallNotices stallNotices;
        private Clients clients;
        private volatile Optional<String> clientFinding = Optional.empty();
        private volatile boolean isPipeClosed;
        private boolean hasReportedSlowEvents;
        private volatile SendResult lastError;
        private volatile boolean hasOverdueRecord;
        private Reading start;
        private Reading printed;
        private double sendingSeconds;
        private long maxDeliveryUs = Long.MAX_VALUE;

        private record Reading(long acknowledged, long nanos) {
            double ageSeconds() {
                return (System.nanoTime() - nanos) / 1e9;
            }
        }

        /** If no event is wanted, the records don't pay for the output's lock. */
        SendReport(Output output, Clients clients, SendSettings settings) {
            super(settings, output.json || output.events != null ? output::emit : (type, event) -> {});
            this.output = output;
            this.clients = clients;
            this.settings = settings;
            topic = settings.topic();
            printsEachRecord = !output.json && settings.pace().recordsPerSecond() <= MAX_LINES_PER_SECOND;
            showsPartition = printsEachRecord && StandardStream.isTerminal(output.out);
            stallNotices = new StallNotices(output, topic, settings.delivery().sendTimeout(), this::findCause);
            output.writer = this::writeLater;
        }

        /** Only the writing thread may check the stream, because that waits for a blocked write. */
        @Override
        public void writeLater(Runnable write) {
            super.writeLater(() -> {
                write.run();
                isPipeClosed = output.out.checkError();
            });
        }

        @Override
        public void onEnd(SendSummary summary) throws Exception {
            sendingSeconds = start.ageSeconds();
            printTotal(summary.acknowledged());
            super.onEnd(summary);
        }

        @Override
        public void onLedgerKept(EarlierResult earlier) {
            output.say(earlier.describe());
        }

        @Override
        public void onStart(SendSettings.EffectiveSettings effective, String clusterId) {
            super.onStart(effective, clusterId);
            clients = new Clients(effective.properties(), clients.timeout(), clients.clusterName());
            maxDeliveryUs = MICROSECONDS.convert(ClientHints.maxDeliveryTime(effective.properties()));
            start = new Reading(0, System.nanoTime());

            printed = start;
            if (effective.acks().equals("0")) {
                output.say(
                        "With acks=0, the brokers don't acknowledge records, so every record counts as indeterminate.");
            }
        }

        @Override
        public void onResult(SendResult result) {
            super.onResult(result);
            if (result.error() != null) {
                lastError = result;
                if (result.latencyUs() >= maxDeliveryUs) {
                    hasOverdueRecord = true;
                }
            }

            if (printsEachRecord) {
                String id = result.seq()
                        + (settings.pace().producers() == 1 ? "" : " of " + result.producer())
                        + (showsPartition ? " (partition " + result.partition() + ")" : "");
                String error = result.error() == null ? null : Output.printable(explain(result));
                writeLater(
                        () -> output.out.println(error == null ? "Sent: " + id : "Error sending " + id + ": " + error));
            }
        }

        @Override
        public void onNewPartitions(int total) {
            output.say("Topic %s now has %d partitions. The new partitions get records too.", topic, total);
        }

        @Override
        public void onClientFinding(Optional<String> finding) {
            if (clientFinding.isEmpty()) {
                finding.ifPresent(output::say);
            }
            clientFinding = finding;
        }

        @Override
        public boolean isKeepingUp() {
            boolean isKeepingUp = super.isKeepingUp();
            if (!isKeepingUp && !hasReportedSlowEvents) {
                hasReportedSlowEvents = true;
                output.say("The output can't be written fast enough, so the producer is sending below --rate.");
            }
            return isKeepingUp;
        }

        @Override
        public void onCoverage(Coverage coverage, int partitions) {
            super.onCoverage(coverage, partitions);
            if (settings.delivery().mode() == SendSettings.Mode.RESILIENT) {
                stallNotices.accept(coverage);
            }
        }

        private String findCause() {
            return StallDiagnosis.explain(clients, List.of(topic), clientFinding);
        }

        @Override
        public boolean onProgress(long acknowledged) {
            if (printed.ageSeconds() >= 1) {
                printTotal(acknowledged);
            }
            return super.onProgress(acknowledged) && !isPipeClosed;
        }

        private void printTotal(long total) {
            if (!printsEachRecord && total > printed.acknowledged) {
                long perSecond = Math.round((total - printed.acknowledged) / printed.ageSeconds());
                writeLater(() -> output.print("Sent: " + total + " (" + perSecond + " a second)"));
                printed = new Reading(total, System.nanoTime());
            }
        }

        /** Prints the summary, and fails if every send has failed. */
        void conclude(SendSummary summary) {
            stallNotices.flush();

            boolean hasResent = summary.sent() > summary.messages();
            String attempts = hasResent ? " (" + Phrases.countOf(summary.sent(), "attempt") + ")" : "";
            String sent = Phrases.countOf(summary.messages(), "record") + attempts;
            String counts = "Sent %s in %.1f s: %d acknowledged, %d failed, %d indeterminate.";
            output.say(counts, sent, sendingSeconds, summary.acknowledged(), summary.failed(), summary.indeterminate());
            if (hasResent && summary.failed() < summary.sent()) {
                output.say("The acknowledged attempts include " + Phrases.countOf(summary.duplicates(), "duplicate")
                        + " from resending. Indeterminate attempts and the client's own retries can also create"
                        + " duplicates. With a ledger, check-delivery counts them all.");
            }

            if (summary.acknowledged() > 0) {
                reportLongestStalls(summary);
            }

            if (summary.sent() > 0 && summary.errors() == summary.sent()) {
                String cause = isTimeout(lastError) ? ". " + findCause() : "";
                throw new Exit(ALL_FAILED, "Every send failed: " + explain(lastError) + cause);
            }
        }

        private void reportLongestStalls(SendSummary summary) {
            List<Stall> gaps = new ArrayList<>(summary.partitionGaps());
            if (gaps.size() > StallNotices.MAX_LISTED_PARTITIONS) {
                gaps.sort(Comparator.comparing(Stall::length).reversed());
            }
            List<String> stalls = gaps.stream()
                    .map(gap -> gap.partition() + ": " + StallNotices.seconds(gap.length()))
                    .toList();

            Stall whole = summary.longestGap();
            output.say(
                    "The longest wait in which no partition acknowledged a record was %s, starting at %s. The longest"
                            + " wait of each partition was %s.",
                    StallNotices.seconds(whole.length()),
                    Output.timestamp(whole.from()),
                    Phrases.firstOf(stalls, StallNotices.MAX_LISTED_PARTITIONS));
        }

        /** A full buffer is a TimeoutException too. A record that outlasts every timeout is aborted instead. */
        private boolean isTimeout(SendResult result) {
            return result.error() instanceof TimeoutException
                    || (hasOverdueRecord && result.error().getClass() == KafkaException.class);
        }

        private String explain(SendResult result) {
            Exception error = result.error();
            if (isTimeout(result)) {
                return String.format(Locale.ROOT, "no acknowledgement for %.1f s", result.latencyUs() / 1e6);
            }
            boolean isDenied =
                    error instanceof AuthorizationException || error.getCause() instanceof AuthorizationException;
            return isDenied ? TopicStart.missingPermission(topic) : error.getMessage();
        }
    }

    /** Announces a long stall and its end. Stalls of several partitions that overlap share their notices. */
    static final class StallNotices {
        static final int MAX_LISTED_PARTITIONS = 16;
        private static final long NOTICE_DELAY_MS = 1_500;

        /** By default, the metadata shows the effect of a dead broker only after nine seconds. */
        private static final long SECOND_LOOK_DELAY_MS = 11_000;

        private final Output output;
        private final String topic;
        private final Duration limit;
        private final Supplier<String> findCause;
        private final Set<Integer> partitions = new ConcurrentSkipListSet<>();
        private Duration longest = Duration.ZERO;
        private Instant latestEnd = Instant.MIN;
        private volatile String reportedState;
        private CompletableFuture<String> secondLook = new CompletableFuture<>();
        private CompletableFuture<String> cause = CompletableFuture.completedFuture("");
        private CompletableFuture<Void> delay = CompletableFuture.completedFuture(null);
        private CompletableFuture<?> notice = cause;

        /** @param limit a shorter stall isn't announced */
        StallNotices(Output output, String topic, Duration limit, Supplier<String> findCause) {
            this.output = output;
            this.topic = topic;
            this.limit = limit;
            this.findCause = findCause;
        }

        void accept(Coverage coverage) {
            List<Stall> stalls = Stream.concat(coverage.stalls().stream(), coverage.waiting().stream())
                    .filter(stall -> stall.partition() >= 0)
                    .sorted(Comparator.comparing(Stall::from))
                    .toList();
            stalls.stream().filter(stall -> stall.length().compareTo(limit) > 0).forEach(this::add);

            boolean continues = stalls.stream()
                    .anyMatch(stall -> !stall.hasEnded() && stall.from().isBefore(latestEnd));
            if (!partitions.isEmpty() && !continues) {
                flush();
                output.say("The stall has ended. The longest wait was %s. It affected %s.", seconds(longest), names());
                partitions.clear();
                longest = Duration.ZERO;
            }
        }

        private void add(Stall stall) {
            boolean isFirst = partitions.isEmpty();
            partitions.add(stall.partition());
            if (stall.length().compareTo(longest) > 0) {
                longest = stall.length();
            }

            Instant end = stall.from().plus(stall.length());
            latestEnd = end.isAfter(latestEnd) ? end : latestEnd;
            if (isFirst) {
                prepareNotice(stall);
            }
        }

        /**
         * The search for the cause has its own thread, because it would delay the ledger for seconds. The partitions
         * take turns, so the notice also waits a moment for others that are about to stall.
         */
        private void prepareNotice(Stall first) {
            Executor newThread = task -> Daemons.start("stall-cause", task);
            cause = CompletableFuture.supplyAsync(() -> " " + findCause.get(), newThread)
                    .exceptionally(e -> "");
            delay = new CompletableFuture<Void>().completeOnTimeout(null, NOTICE_DELAY_MS, MILLISECONDS);
            notice = cause.thenAcceptBoth(delay, (found, elapsed) -> {
                String names = names();
                reportedState = names + "." + found;
                output.say(
                        "Writes stalled: %s acknowledged no record for at least %s, starting at %s.%s",
                        names, seconds(first.length()), Output.timestamp(first.from()), found);
            });

            Executor later = CompletableFuture.delayedExecutor(SECOND_LOOK_DELAY_MS, MILLISECONDS, newThread);
            secondLook = CompletableFuture.supplyAsync(findCause, later);
            secondLook.thenAcceptBoth(notice, (found, printed) -> reportChange(found));
        }

        private void reportChange(String found) {
            if (!partitions.isEmpty() && !reportedState.equals(names() + ". " + found)) {
                output.say("The stall continues in %s. %s", names(), found);
            }
        }

        /** If the cause hasn't been found yet, this prints the notice without it. */
        void flush() {
            secondLook.cancel(false);
            cause.complete("");
            delay.complete(null);
            notice.join();
        }

        private String names() {
            String numbers = Phrases.firstOf(List.copyOf(partitions), MAX_LISTED_PARTITIONS);
            return (partitions.size() == 1 ? "partition " : "partitions ") + numbers + " of " + topic;
        }

        static String seconds(Duration length) {
            return String.format(Locale.ROOT, "%.2f s", length.toMillis() / 1e3);
        }
    }

    // ---- Requests to the nodes and the quorum, from scripts/lib/core/observer ----

    /** Asks the cluster why a producer gets no acknowledgements. The Kafka client would only report a timeout. */
    public static final class StallDiagnosis {
        /** A notice about the stall is waiting, so the search gets less time than other steps. */
        private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(6);

        private static final int LOOKUP_MS = 3_000;
        private static final int PROBE_TIMEOUT_MS = 1_000;
        private static final int QUORUM_TIMEOUT_MS = 1_500;
        private static final int MAX_NAMES = 8;

        private final Clients clients;
        private final List<String> topics;
        private final List<Node> brokers = new ArrayList<>();
        private final List<PartitionReplicas> partitions = new ArrayList<>();
        private int probeTimeoutMs = PROBE_TIMEOUT_MS;
        private boolean isMinIsrDenied;
        private boolean isTopicMissing;
        private boolean isQuorumSilent;

        private StallDiagnosis(Clients clients, List<String> topics) {
            this.clients = clients;
            this.topics = topics;
        }

        /** This can take several seconds, so a thread that sends must not call it. The clients are the producer's. */
        public static String explain(Clients clients, List<String> topics, Optional<String> clientFinding) {
            StallDiagnosis diagnosis = new StallDiagnosis(clients, topics);
            try {
                diagnosis.readMetadata();
                return diagnosis.describeCause(diagnosis.checkBrokers(), clientFinding);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return "The search for the cause was interrupted.";
            }
        }

        private void readMetadata() throws InterruptedException {
            try (ConnectedAdmin client = ConnectedAdmin.open(clients.withTimeout(CONNECT_TIMEOUT))) {
                int timeoutMs = client.contact().extend(LOOKUP_MS);
                probeTimeoutMs = client.contact().extend(PROBE_TIMEOUT_MS);
                Admin admin = client.admin();
                brokers.addAll(ClusterNodes.brokers(admin, timeoutMs));
                for (TopicDescription topic :
                        admin.describeTopics(topics).allTopicNames().get().values()) {
                    topic.partitions()
                            .forEach(partition -> partitions.add(PartitionReplicas.of(topic.name(), partition)));
                }

                MinIsrs minIsrs = MinIsrs.query(admin, topics, timeoutMs);
                isMinIsrDenied = minIsrs.hasFailure(AuthorizationException.class);
                MinIsrCap cap = minIsrs.queryCap(admin, partitions, timeoutMs);
                partitions.replaceAll(partition -> minIsrs.applyTo(partition, cap));
                isQuorumSilent = isQuorumSilent(client);
            } catch (ExecutionException | RuntimeException e) {
                // The bootstrap addresses can still be probed.
                isTopicMissing = e.getCause() instanceof UnknownTopicOrPartitionException;
            }
        }

        /**
         * A request that is denied or unsupported says nothing about the quorum. A leader without a majority still
         * responds for some seconds. That only delays one hint, so the voters' fetch times aren't judged here.
         */
        private static boolean isQuorumSilent(ConnectedAdmin client) throws InterruptedException {
            try {
                return QuorumRequests.describe(client.admin(), client.contact().extend(QUORUM_TIMEOUT_MS))
                                .leaderId()
                        < 0;
            } catch (ExecutionException e) {
                return e.getCause() instanceof RetriableException;
            }
        }

        /** A broker without a replica of the topics can't be the cause, so it is left out if the replicas are known. */
        private Map<Node, PortState> checkBrokers() {
            List<Node> nodes = new ArrayList<>(brokers);
            if (partitions.isEmpty()) {
                nodes.addAll(0, Endpoint.parse(clients.addresses()));
            } else {
                nodes.removeIf(node -> partitions.stream()
                        .noneMatch(partition -> partition.replicas().contains(node.id())));
            }

            return NodeClient.checkAll(clients, nodes, probeTimeoutMs);
        }

        private static List<String> addressesWith(Map<Node, PortState> ports, Predicate<PortState> condition) {
            return ports.keySet().stream()
                    .filter(node -> condition.test(ports.get(node)))
                    .map(Endpoint::address)
                    .distinct()
                    .toList();
        }

        /** A silent broker may only be out of this client's reach, so the states come from the metadata alone. */
        private String describeCause(Map<Node, PortState> ports, Optional<String> clientFinding) {
            List<AffectedPartition> affected = AffectedPartition.worstFirst(partitions, Set.of(), true);
            List<String> sentences = new ArrayList<>();
            describeState(affected, PartitionState.NO_LEADER).ifPresent(sentences::add);
            if (Acks.nameOf(clients.properties().getProperty("acks", "all")).equals("all")) {
                describeState(affected, PartitionState.UNDER_MIN_ISR).ifPresent(sentences::add);
                if (affected.stream().anyMatch(StallDiagnosis::mayBeUnderMinIsr)) {
                    sentences.add("Replicas are missing, and the min ISR is unknown."
                            + (isMinIsrDenied ? " Reading it needs DESCRIBE_CONFIGS." : ""));
                }
            }

            List<String> silent = addressesWith(ports, PortState::hasFailed);
            if (!silent.isEmpty()) {
                sentences.add("There is no response from " + Phrases.firstOf(silent, MAX_NAMES) + ".");
            }
            List<String> rejecting = addressesWith(ports, PortState.REJECTS::equals);
            if (!rejecting.isEmpty()) {
                sentences.add("The credentials or the TLS handshake are rejected at "
                        + Phrases.firstOf(rejecting, MAX_NAMES) + ".");
            }
            clientFinding.ifPresent(sentences::add);
            if (isTopicMissing) {
                sentences.add(
                        (topics.size() == 1 ? "Topic " + topics.get(0) : "One of the topics") + " no longer exists.");
            }
            if (isQuorumSilent) {
                sentences.add("No active controller responded, so an election is running or the quorum may be lost.");
            }
            if (sentences.isEmpty()) {
                String outcome = partitions.isEmpty() ? "The partitions couldn't be described." : "No cause was found.";
                sentences.add(outcome + " Run './jbang health' to check the cluster.");
            }
            return String.join(" ", sentences);
        }

        private static boolean mayBeUnderMinIsr(AffectedPartition partition) {
            return !partition.state().blocksWrites()
                    && partition.replicas().minIsr() == PartitionReplicas.UNKNOWN_MIN_ISR;
        }

        private static Optional<String> describeState(List<AffectedPartition> affected, PartitionState state) {
            List<AffectedPartition> found = affected.stream()
                    .filter(partition -> partition.state() == state)
                    .toList();
            if (found.isEmpty()) {
                return Optional.empty();
            }

            Set<Integer> missing = new TreeSet<>();
            found.forEach(partition -> missing.addAll(partition.missing()));
            String names =
                    Phrases.firstOf(found.stream().map(AffectedPartition::name).toList(), MAX_NAMES);
            String condition = state == PartitionState.NO_LEADER ? "offline" : "under min ISR, which blocks acks=all";
            String nodes = (missing.size() == 1 ? "node " : "nodes ") + Phrases.firstOf(missing, MAX_NAMES);
            return Optional.of(names + (found.size() == 1 ? " is " : " are ") + condition + "."
                    + (missing.isEmpty() ? "" : " The ISR lacks " + nodes + "."));
        }
    }

    // ---- Kafka's rules, from scripts/lib/core/kafka ----

    /** Gives each value of the producer's acks setting one spelling. In Kafka, -1 means the same as "all". */
    public static final class Acks implements CommandLine.ITypeConverter<String> {
        public static String nameOf(String value) {
            return value.strip().equals("-1") ? "all" : value.strip();
        }

        @Override
        public String convert(String value) {
            return nameOf(value);
        }
    }

    /**
     * A partition that isn't healthy.
     *
     * @param liveIsr the in-sync replicas on live brokers
     * @param missing the replicas that are out of sync or down
     */
    public record AffectedPartition(
            PartitionReplicas replicas, PartitionState state, List<Integer> liveIsr, List<Integer> missing) {
        /**
         * Returns the unhealthy partitions, with the most severe first. One with only a leader has no known state.
         *
         * @param canElectLeader whether an active controller is available to replace a dead leader
         */
        public static List<AffectedPartition> worstFirst(
                List<PartitionReplicas> partitions, Set<Integer> downBrokers, boolean canElectLeader) {
            List<AffectedPartition> affected = new ArrayList<>();
            for (PartitionReplicas partition : partitions) {
                PartitionState state = partition.state(downBrokers, canElectLeader);
                if (state != PartitionState.HEALTHY && !(partition.replicas().isEmpty() && partition.isOnline())) {
                    affected.add(new AffectedPartition(
                            partition, state, partition.liveIsr(downBrokers), partition.missing(downBrokers)));
                }
            }

            affected.sort(Comparator.comparing(AffectedPartition::state)
                    .thenComparing(AffectedPartition::topic)
                    .thenComparing(AffectedPartition::partition));
            return affected;
        }

        public String topic() {
            return replicas.topic();
        }

        public int partition() {
            return replicas.partition().partition();
        }

        /** Returns Kafka's name for the partition, such as orders-0. */
        public String name() {
            return replicas.partition().toString();
        }
    }

    /** Lists the brokers of a cluster, and reads their settings. */
    public static final class ClusterNodes {
        /** Returns the registered brokers, sorted by ID. The list includes fenced brokers if the server supports it. */
        public static List<Node> brokers(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
            try {
                return describe(
                        admin, new DescribeClusterOptions().timeoutMs(timeoutMs).includeFencedBrokers(true));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RetriableException) {
                    throw e;
                }
                // Controllers, and brokers older than Kafka 4.0, can't list fenced brokers.
                return describe(admin, new DescribeClusterOptions().timeoutMs(timeoutMs));
            }
        }

        /** Returns a broker's configuration, which needs no quorum. It is empty if the request fails or is denied. */
        public static Map<String, String> settings(Admin admin, int broker, int timeoutMs) throws InterruptedException {
            return settings(admin, ConfigResource.Type.BROKER, List.of(broker), timeoutMs)
                    .get(broker);
        }

        /** Returns the configurations of several brokers or topics. One that can't be read is empty. */
        public static <T> Map<T, Map<String, String>> settings(
                Admin admin, ConfigResource.Type type, List<T> names, int timeoutMs) throws InterruptedException {
            Map<ConfigResource, T> resources = names.stream()
                    .distinct()
                    .collect(toMap(name -> new ConfigResource(type, name.toString()), name -> name));
            var responses =
                    admin.describeConfigs(resources.keySet(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

            Map<T, Map<String, String>> settings = new HashMap<>();
            for (var response : responses.values().entrySet()) {
                Map<String, String> values;
                try {
                    values = response.getValue().get().entries().stream()
                            .filter(entry -> entry.value() != null)
                            .collect(toMap(ConfigEntry::name, ConfigEntry::value));
                } catch (ExecutionException e) {
                    values = Map.of();
                }
                settings.put(resources.get(response.getKey()), values);
            }
            return settings;
        }

        public static List<Integer> ids(Collection<Node> nodes) {
            return nodes.stream().map(Node::id).toList();
        }

        private static List<Node> describe(Admin admin, DescribeClusterOptions options)
                throws ExecutionException, InterruptedException {
            Collection<Node> nodes = admin.describeCluster(options).nodes().get();
            return nodes.stream().sorted(Comparator.comparing(Node::id)).toList();
        }
    }

    /**
     * How a broker treats a min ISR above the number of replicas. Since Kafka 3.7, it caps the value at that number.
     * Earlier versions reject every write with acks=all to such a partition.
     */
    public enum MinIsrCap {
        CAPPED,
        UNCAPPED,
        UNKNOWN;

        private static final short FIRST_METADATA_VERSION_OF_3_7 = 15;
        private static final String SETTING_SINCE_3_7 = "telemetry.max.bytes";

        /** Infers the rule from the brokers' version. If the cluster uses ZooKeeper, this asks the given broker. */
        public static MinIsrCap query(Admin admin, int brokerId, int timeoutMs) throws InterruptedException {
            try {
                var options = new DescribeFeaturesOptions().timeoutMs(timeoutMs);
                var features = admin.describeFeatures(options).featureMetadata().get();
                SupportedVersionRange versions = features.supportedFeatures().get("metadata.version");
                if (versions == null) {
                    return fromSettings(ClusterNodes.settings(admin, brokerId, timeoutMs));
                }
                return versions.maxVersion() >= FIRST_METADATA_VERSION_OF_3_7 ? CAPPED : UNCAPPED;
            } catch (ExecutionException e) {
                return UNKNOWN;
            }
        }

        private static MinIsrCap fromSettings(Map<String, String> settings) {
            if (settings.isEmpty()) {
                return UNKNOWN;
            }
            return settings.containsKey(SETTING_SINCE_3_7) ? CAPPED : UNCAPPED;
        }

        /** Returns how many in-sync replicas a write with acks=all needs. An unknown version counts as recent. */
        public int effectiveMinIsr(int configuredMinIsr, int replicaCount) {
            return this == UNCAPPED ? configuredMinIsr : Math.min(configuredMinIsr, replicaCount);
        }
    }

    /**
     * The topics' values of min.insync.replicas. A topic that was deleted in the meantime isn't listed anywhere.
     *
     * @param inherited the topics that have no value of their own
     * @param unreported the topics for which the broker omits the setting
     * @param failures the topics whose settings couldn't be read
     * @param policies the further settings in the same response that matter after a fault
     */
    public record MinIsrs(
            Map<String, Integer> byTopic,
            Set<String> inherited,
            Set<String> unreported,
            Map<String, ExecutionException> failures,
            Map<String, Policy> policies) {
        public record Policy(boolean allowsUncleanElection, boolean isCompacted) {
            static Policy of(Function<String, ConfigEntry> settings) {
                return new Policy(
                        contains(settings.apply("unclean.leader.election.enable"), "true"),
                        contains(settings.apply("cleanup.policy"), "compact"));
            }

            private static boolean contains(ConfigEntry setting, String word) {
                return setting != null && String.valueOf(setting.value()).contains(word);
            }
        }

        private static final String NAME = "min.insync.replicas";

        /** Reads the settings of all the topics with one request. */
        public static MinIsrs query(Admin admin, Collection<String> topics, int timeoutMs) throws InterruptedException {
            var resources = topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic));
            var responses =
                    admin.describeConfigs(resources.toList(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

            MinIsrs found =
                    new MinIsrs(new HashMap<>(), new HashSet<>(), new HashSet<>(), new TreeMap<>(), new HashMap<>());
            for (var response : responses.values().entrySet()) {
                String topic = response.getKey().name();
                try {
                    var settings = response.getValue().get();
                    found.addTopic(topic, settings.get(NAME));
                    found.policies.put(topic, Policy.of(settings::get));
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                        found.failures.put(topic, e);
                    }
                }
            }
            return found;
        }

        private void addTopic(String topic, ConfigEntry setting) {
            OptionalInt value = valueIn(setting);
            if (value.isEmpty()) {
                unreported.add(topic);
                return;
            }

            byTopic.put(topic, value.getAsInt());
            if (setting.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                inherited.add(topic);
            }
        }

        public boolean hasFailure(Class<? extends Exception> type) {
            return failures.values().stream().anyMatch(failure -> type.isInstance(failure.getCause()));
        }

        /** Returns true if the result for this partition depends on the brokers' {@link MinIsrCap}. */
        public boolean exceedsReplicasOf(PartitionReplicas partition) {
            return configuredFor(partition) > partition.replicas().size();
        }

        /** Queries the brokers' version only if one of the partitions depends on it. */
        public MinIsrCap queryCap(Admin admin, List<PartitionReplicas> partitions, int timeoutMs)
                throws InterruptedException {
            for (PartitionReplicas partition : partitions) {
                if (exceedsReplicasOf(partition) && partition.leader() >= 0) {
                    return MinIsrCap.query(admin, partition.leader(), timeoutMs);
                }
            }
            return MinIsrCap.UNKNOWN;
        }

        /** Returns the partition with its effective min ISR. */
        public PartitionReplicas applyTo(PartitionReplicas partition, MinIsrCap cap) {
            return partition.withMinIsr(configuredFor(partition), cap);
        }

        private int configuredFor(PartitionReplicas partition) {
            return byTopic.getOrDefault(partition.topic(), PartitionReplicas.UNKNOWN_MIN_ISR);
        }

        private static OptionalInt valueIn(ConfigEntry entry) {
            boolean isNumber =
                    entry != null && entry.value() != null && entry.value().matches("\\d{1,9}");
            return isNumber ? OptionalInt.of(Integer.parseInt(entry.value())) : OptionalInt.empty();
        }
    }

    /**
     * One node's own view of its cluster, which it can give without a quorum.
     *
     * @param offset the node's position in the metadata log, or -1 if it reports none
     * @param nodes the brokers in the order of their IDs. A controller's port lists the controllers instead.
     * @param isApacheKafka whether the node knows a request that belongs to KRaft or to Kafka with ZooKeeper
     * @param listsFenced whether the nodes include the fenced brokers, as they do since Kafka 4.0
     */
    public record NodeView(
            String clusterId,
            long offset,
            List<Node> nodes,
            boolean isController,
            boolean isApacheKafka,
            boolean listsFenced) {
        /** A server that reports no ID may belong to any cluster. */
        public boolean isOtherCluster(NodeView other) {
            return !clusterId.isEmpty() && !other.clusterId.isEmpty() && !clusterId.equals(other.clusterId);
        }

        /** A broker that doesn't list this ID is another node. A controller may not have registered yet. */
        public boolean mayComeFrom(int id) {
            return isController || nodes.isEmpty() || nodes.stream().anyMatch(node -> node.id() == id);
        }
    }

    /**
     * A partition's leader and replicas, according to the cluster metadata. All commands derive a partition's state
     * from the rules in this record.
     *
     * @param leader the leader's ID, or {@link #NO_LEADER_ID} if the metadata doesn't name a leader
     * @param replicas the replicas in the order of their assignment
     * @param eligibleLeaders the replicas that can become leader without data loss. These are the in-sync replicas or,
     *     if the ISR is empty, the eligible leader replicas (ELR) that Kafka tracks since version 4.0.
     * @param minIsr the number of in-sync replicas that a write with acks=all needs, or {@link #UNKNOWN_MIN_ISR}
     * @param adding the replicas that a reassignment is adding. They are also in {@code replicas}.
     * @param removing the replicas that a reassignment will remove once it is complete
     */
    public record PartitionReplicas(
            TopicPartition partition,
            int leader,
            List<Integer> isr,
            List<Integer> replicas,
            List<Integer> eligibleLeaders,
            int minIsr,
            List<Integer> adding,
            List<Integer> removing) {
        public static final int NO_LEADER_ID = -1;

        /** The min ISR wasn't fetched, or the principal isn't allowed to read it. */
        public static final int UNKNOWN_MIN_ISR = 0;

        /** The metadata includes neither the min ISR nor the reassignments, so the caller adds them. */
        public static PartitionReplicas of(String topic, TopicPartitionInfo partition) {
            boolean isLeaderNamed =
                    partition.leader() != null && !partition.leader().isEmpty();
            List<Integer> isr = sortedIds(partition.isr());

            return new PartitionReplicas(
                    new TopicPartition(topic, partition.partition()),
                    isLeaderNamed ? partition.leader().id() : NO_LEADER_ID,
                    isr,
                    ClusterNodes.ids(partition.replicas()),
                    isr.isEmpty() ? sortedIds(partition.elr()) : isr,
                    UNKNOWN_MIN_ISR,
                    List.of(),
                    List.of());
        }

        private static List<Integer> sortedIds(List<Node> nodes) {
            List<Integer> ids = new ArrayList<>();
            if (nodes != null) {
                nodes.forEach(node -> ids.add(node.id()));
            }
            ids.sort(null);
            return List.copyOf(ids);
        }

        public String topic() {
            return partition.topic();
        }

        public PartitionReplicas withMinIsr(int configuredMinIsr, MinIsrCap cap) {
            int effectiveMinIsr = cap.effectiveMinIsr(configuredMinIsr, replicas.size());
            return new PartitionReplicas(
                    partition, leader, isr, replicas, eligibleLeaders, effectiveMinIsr, adding, removing);
        }

        /**
         * An ISR with several members has a leader. The metadata omits that leader if it lacks the client's listener.
         */
        public boolean isOnline() {
            return leader >= 0 || isr.size() > 1;
        }

        /** Returns the in-sync replicas on live brokers. A dead broker stays in the ISR until it is fenced. */
        public List<Integer> liveIsr(Set<Integer> downBrokers) {
            return downBrokers.isEmpty()
                    ? isr
                    : isr.stream().filter(id -> !downBrokers.contains(id)).toList();
        }

        /**
         * Returns the replicas that are out of sync or down. A new replica that is still being filled isn't missing.
         */
        public List<Integer> missing(Set<Integer> downBrokers) {
            List<Integer> liveIsr = liveIsr(downBrokers);
            return replicas.stream()
                    .filter(id -> !liveIsr.contains(id))
                    .filter(id -> !adding.contains(id) || downBrokers.contains(id))
                    .sorted()
                    .toList();
        }

        /**
         * Returns the partition's state while the given brokers are down.
         *
         * @param canElectLeader whether an active controller is available to replace a dead leader
         */
        public PartitionState state(Set<Integer> downBrokers, boolean canElectLeader) {
            if (!hasLeader(downBrokers, canElectLeader)) {
                return PartitionState.NO_LEADER;
            }

            int liveCount = liveIsr(downBrokers).size();
            if (liveCount < minIsr) {
                return PartitionState.UNDER_MIN_ISR;
            }
            if (liveCount == replicas.size() || missing(downBrokers).isEmpty()) {
                return PartitionState.HEALTHY;
            }
            if (liveCount == 1) {
                return PartitionState.ONE_COPY_LEFT;
            }
            return liveCount == minIsr ? PartitionState.AT_MIN_ISR : PartitionState.UNDER_REPLICATED;
        }

        private boolean hasLeader(Set<Integer> downBrokers, boolean canElectLeader) {
            if (!canElectLeader) {
                return leader >= 0 && !downBrokers.contains(leader);
            }
            return isOnline() && !liveIsr(downBrokers).isEmpty();
        }
    }

    /**
     * The replication states of a partition, with the most severe first. Their names appear in the output and events.
     */
    public enum PartitionState {
        NO_LEADER,
        UNDER_MIN_ISR,
        ONE_COPY_LEFT,
        AT_MIN_ISR,
        UNDER_REPLICATED,
        HEALTHY;

        /** Returns true if writes with acks=all fail. In the other unhealthy states, they are only at risk. */
        public boolean blocksWrites() {
            return this == NO_LEADER || this == UNDER_MIN_ISR;
        }

        /** Returns the name used in events, such as "no-leader". */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** How a node's port reacts to this client. */
    public enum PortState {
        UNKNOWN,
        /** Kafka has responded. A connection or a TLS handshake isn't enough, because a proxy may provide those. */
        RESPONDS,
        /** The port accepts connections, and no request has been sent. */
        OPEN,
        /** The port accepts connections, but doesn't respond. The process may be paused or starting. */
        SILENT,
        /** The listener needs another protocol or other credentials, or the client rejects its certificate. */
        REJECTS,
        /** The port refuses connections, or a program other than Kafka has taken it. */
        CLOSED,
        /** The host neither accepts nor refuses connections, or its name is unknown. */
        NO_ROUTE;

        public boolean hasFailed() {
            return this == SILENT || this == CLOSED || this == NO_ROUTE;
        }

        public boolean acceptsConnections() {
            return this != UNKNOWN && this != CLOSED && this != NO_ROUTE;
        }
    }

    // ---- Shared code, from the rest of scripts/lib/core ----

    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 10;
    public static final int REFUSED = 12;
    public static final int ALL_FAILED = 16;
    public static final int INTERRUPTED = 130;

    /** An expected failure. Its message states the problem and the fix. */
    public static class Exit extends RuntimeException {
        public final int code;

        public Exit(int code, String message) {
            super(message);
            this.code = code;
        }
    }

    /** Replaces each @FILE with the arguments in it. Picocli's own syntax differs from a shell's. */
    public static class ArgumentExpander {
        List<String> expand(List<String> arguments) {
            List<String> words = new ArrayList<>();
            for (String argument : arguments) {
                // Before version 0.139, JBang turns @@FILE into @FILE. Later versions pass it on.
                boolean isEscapedFile = argument.startsWith("@@") && new File(argument.substring(2)).canRead();
                add(isEscapedFile ? argument.substring(1) : argument, words, new HashSet<>());
            }
            return words;
        }

        void add(String argument, List<String> words, Set<String> filesRead) {
            if (!argument.matches("@[^@].*") || !new File(argument.substring(1)).canRead()) {
                words.add(argument.replaceFirst("^@@", "@"));
            } else if (filesRead.add(argument)) {
                read(argument).forEach(stored -> add(stored, words, filesRead));
            }
        }

        protected List<String> read(String argument) {
            return readFile(Path.of(argument.substring(1)), UnaryOperator.identity());
        }

        /** @param converter changes the text before it is split */
        public static List<String> readFile(Path file, UnaryOperator<String> converter) {
            try {
                String text = converter.apply(TextDecoder.decode(TextDecoder.readSmallFile(file)));
                return ShellWords.splitFile(text, File.separatorChar == '\\');
            } catch (IOException e) {
                throw new Exit(USAGE, "Cannot read " + file + ": " + Failures.reason(e) + ".");
            } catch (IllegalArgumentException e) {
                throw new Exit(USAGE, file + ", " + e.getMessage() + ".");
            }
        }
    }

    /** A clock that doesn't advance while this process is suspended, so that such a pause isn't a node's silence. */
    public static final class AwakeClock {
        private static final long TICK_NANOS = 100_000_000;
        private static final long MAX_STEP_NANOS = 2 * TICK_NANOS;

        /** A busy machine or a garbage collection can delay a tick, but hardly for this long. */
        private static final long MIN_SUSPENSION_NANOS = 2_000_000_000L;

        private static long resumedNanos = Long.MIN_VALUE;
        private static long readNanos = System.nanoTime();
        private static long awakeNanos;

        static {
            Executors.newSingleThreadScheduledExecutor(Daemons.named("awake-clock"))
                    .scheduleWithFixedDelay(AwakeClock::nanoTime, TICK_NANOS, TICK_NANOS, TimeUnit.NANOSECONDS);
        }

        public static synchronized long nanoTime() {
            long nowNanos = System.nanoTime();
            awakeNanos += Math.min(nowNanos - readNanos, MAX_STEP_NANOS);
            if (nowNanos - readNanos > MIN_SUSPENSION_NANOS) {
                resumedNanos = nowNanos;
            }

            readNanos = nowNanos;
            return awakeNanos;
        }

        /** Returns the System.nanoTime() at which the latest suspension has ended, or Long.MIN_VALUE. */
        public static synchronized long resumedNanos() {
            nanoTime();
            return resumedNanos;
        }
    }

    /**
     * Finds the reason why a client would ignore a file's settings. Java reads any text as properties, and Kafka skips
     * the
     * names that it doesn't know, so a command would act on the local cluster instead.
     */
    public static final class ClientFile {
        /** This property lists the names that aren't mistakes, however much they resemble Kafka's. */
        public static final String UNCHECKED = "kraft-lab.unchecked";

        /** @param line matches the start of a line that reveals the format */
        private record Format(String name, String line) {}

        /** These formats are refused even if some line happens to be a property. */
        private static final List<Format> OTHER_SYNTAXES = List.of(
                new Format("JSON", "(\\[\\s*)?\\{|\"[^\"]+\"\\h*:"),
                new Format("YAML", "[\\w.-]+:\\h*(#.*)?\\R(\\h*(#.*)?\\R)*+(\\h+\\S|- )"),
                new Format("INI or TOML", "\\[.+]"),
                new Format("XML", "<"),
                new Format("a script that sets environment variables", "(export|set)\\h+\\w+=|\\$env:"),
                new Format("JAAS or HOCON", "[\\w.-]+\\s*\\{"),
                new Format("a certificate or a key", "\\A-----BEGIN"));

        private static final List<Format> OTHER_NAMES = List.of(
                new Format("Spring's configuration", "spring\\."),
                new Format("a list of environment variables", "[A-Z][A-Z\\d_]+="));

        /**
         * @param javaNames the Java client's names for this setting, separated by spaces
         * @param foreign matches the last letters of its names in librdkafka and in frameworks
         * @param lines shows the setting for Java, with the file's value in place of %s
         */
        private record Setting(String javaNames, String foreign, String lines) {}

        private static final List<Setting> CONNECTION_SETTINGS = List.of(
                new Setting(
                        "bootstrap.servers",
                        "(^|kafka)bootstrap|bootstrapservers?|(^|kafka)brokers|brokerlist",
                        "'bootstrap.servers=%s'"),
                new Setting("security.protocol", "securityprotocol", "'security.protocol=%s'"),
                new Setting("sasl.mechanism", "saslmechanisms?", "'sasl.mechanism=%s'"),
                new Setting(
                        "sasl.jaas.config",
                        "sasl(jaasconfig|(plain)?username)",
                        "'sasl.jaas.config=org.apache.kafka.common.security.%2$sLoginModule required"
                                + " username=\"USER\" password=\"PASSWORD\";'"),
                new Setting(
                        "ssl.truststore.location ssl.truststore.certificates",
                        "^sslca(location|file)",
                        "'ssl.truststore.type=PEM', 'ssl.truststore.location=%s'"),
                new Setting(
                        "ssl.keystore.location ssl.keystore.key",
                        "^ssl(certificatelocation|certfile)",
                        "'ssl.keystore.type=PEM', 'ssl.keystore.location=FILE_WITH_KEY_AND_CERTIFICATE'"));

        /** @param given the names of the connection's settings that the command line supplies */
        static Optional<String> findProblem(String text, Properties file, Set<String> given) {
            String lines = text.replaceAll("\\\\\\R", "");
            Optional<String> otherSyntax = findFormat(OTHER_SYNTAXES, lines);
            if (otherSyntax.isPresent() || file.isEmpty()) {
                return otherSyntax;
            }

            boolean hasKnownName = file.stringPropertyNames().stream().anyMatch(ClientFile::isKnown);
            Optional<String> problem = findFormat(OTHER_NAMES, lines)
                    .filter(format -> !hasKnownName)
                    .or(() -> findIgnoredSettings(file, given));

            // A file may have only a plug-in's properties, but then it can't be meant to choose the cluster.
            if (problem.isEmpty() && !hasKnownName && !given.contains("bootstrap.servers")) {
                return Optional.of(
                        "it doesn't contain a Kafka property. If it is for a plug-in, add --bootstrap-server");
            }
            return problem;
        }

        private static Optional<String> findFormat(List<Format> formats, String text) {
            return formats.stream()
                    .filter(format -> Pattern.compile("(?m)^\\h*(" + format.line + ")")
                            .matcher(text)
                            .find())
                    .map(format -> "it looks like " + format.name + ". Write one Kafka property per line, such as"
                            + " bootstrap.servers=HOST:PORT")
                    .findFirst();
        }

        private static Optional<String> findIgnoredSettings(Properties file, Set<String> given) {
            Set<String> names = new TreeSet<>(file.stringPropertyNames());
            names.addAll(given);
            List<String> unchecked = uncheckedNames(file);
            boolean isScram =
                    file.values().stream().anyMatch(value -> value.toString().startsWith("SCRAM-"));

            Map<String, String> linesByName = new LinkedHashMap<>();
            for (Setting setting : CONNECTION_SETTINGS) {
                if (Collections.disjoint(names, List.of(setting.javaNames.split(" ")))) {
                    names.stream()
                            .filter(name ->
                                    !unchecked.contains(name) && letters(name).matches(".*(" + setting.foreign + ")"))
                            .findFirst()
                            .ifPresent(name -> linesByName.put(
                                    name,
                                    String.format(
                                            Locale.ROOT,
                                            setting.lines,
                                            file.get(name),
                                            isScram ? "scram.Scram" : "plain.Plain")));
                }
            }
            return Optional.of("the Java client would ignore " + String.join(", ", linesByName.keySet()) + ". It needs "
                            + String.join(", ", linesByName.values()))
                    .filter(problem -> !linesByName.isEmpty());
        }

        /** Each client's names take time to load, so the most likely ones come first. */
        private static boolean isKnown(String name) {
            return AdminClientConfig.configNames().contains(name)
                    || ProducerConfig.configNames().contains(name)
                    || ConsumerConfig.configNames().contains(name);
        }

        public static List<String> uncheckedNames(Properties properties) {
            return List.of(properties.getProperty(UNCHECKED, "").split("[,\\s]+"));
        }

        static String letters(String name) {
            return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
        }
    }

    /** Parses client properties, and points out what a client keeps to itself. */
    public static final class ClientHints {
        /** Clients in other languages use librdkafka, which has its own names. */
        private static final Map<String, String> LIBRDKAFKA_NAMES = Map.of(
                "sasl.username", "sasl.jaas.config",
                "sasl.password", "sasl.jaas.config",
                "ssl.ca.location", "ssl.truststore.location",
                "compression.codec", "compression.type",
                "max.in.flight", "max.in.flight.requests.per.connection",
                "queue.buffering.max.ms", "linger.ms",
                "request.required.acks", "acks");

        /** A name with more mistakes than this, such as schema.registry.url, probably belongs to a plug-in. */
        private static final int MAX_TYPOS = 3;

        private static final int LETTERS_PER_TYPO = 5;

        /** These names are close to Kafka's, but belong to librdkafka or to applications that share the file. */
        private static final String OTHER_PROGRAMS_NAMES = "partitioner|ssl\\.enabled|bootstrap\\.servers\\..+";

        /** Connect, Streams and Spring remove such a prefix, but the client doesn't. No command uses a serializer. */
        private static final String FRAMEWORK_PREFIX =
                "^(.+\\.)?(producer|consumer)\\.(properties\\.)?(?!.*serializer$)";

        /** Only the value tells this property of AWS Glue's serializer from a slip such as compression=zstd. */
        private static final String PLUG_IN_SETTINGS = "(?i)compression=(zlib|none)\\s*";

        /** Parses NAME=VALUE pairs. A value may contain further equals signs. */
        public static Map<String, String> parse(List<String> pairs) {
            Map<String, String> properties = new LinkedHashMap<>();
            for (String pair : pairs) {
                int equals = pair.indexOf('=');
                if (equals < 1) {
                    throw new Exit(
                            USAGE,
                            "The property '" + InputParser.optionName(pair) + "' must have the form NAME=VALUE.");
                }
                properties.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
            return properties;
        }

        /**
         * A client silently ignores a property that it doesn't know, which could change a result unnoticed. That is
         * harmless if the right one has the same value, or if the file has the settings of both Java and librdkafka.
         */
        public static void checkSpelling(Properties properties, Consumer<String> warnings) {
            Set<String> names = new TreeSet<>(properties.stringPropertyNames());
            names.removeAll(ClientFile.uncheckedNames(properties));
            names.removeIf(name -> (name + "=" + properties.get(name)).matches(PLUG_IN_SETTINGS));

            for (String name : names) {
                String meant = correct(name).orElse(name);
                if (!properties.get(name).equals(properties.get(meant))) {
                    String message = "The Kafka client has no property " + name + ". Did you mean " + meant + "?";
                    boolean isCovered = properties.containsKey(meant) || meant.matches("(ssl|sasl)\\..*");
                    if (!(LIBRDKAFKA_NAMES.containsKey(name) && isCovered)) {
                        throw new Exit(
                                USAGE,
                                message + " If a plug-in reads it, also set " + ClientFile.UNCHECKED + "=" + name
                                        + ".");
                    }
                    warnings.accept(message);
                }
            }
        }

        /** A producer remembers the brokers' throttling for about a minute. */
        public static Optional<String> findThrottling(Map<MetricName, ? extends Metric> metrics) {
            return metrics.entrySet().stream()
                    .filter(metric -> metric.getKey().name().equals("produce-throttle-time-max"))
                    .map(metric -> ((Number) metric.getValue().metricValue()).longValue())
                    .filter(delayMs -> delayMs > 0)
                    .max(Comparator.naturalOrder())
                    .map(delayMs ->
                            "A quota limits this client. The brokers throttled it for up to " + delayMs + " ms.");
        }

        /**
         * A producer that never gets its ID from the controller never expires a record, so its caller has to give up.
         */
        public static Duration maxDeliveryTime(Properties properties) {
            Map<Object, Object> settings =
                    new HashMap<>(ProducerConfig.configDef().defaultValues());
            settings.putAll(properties);
            return Duration.ofMillis(Stream.of("delivery.timeout.ms", "request.timeout.ms", "linger.ms")
                    .mapToLong(
                            name -> Long.parseLong(settings.get(name).toString().strip()))
                    .sum());
        }

        static Optional<String> correct(String name) {
            // Most names belong to the producer, and the other clients' names take time to load.
            if (ProducerConfig.configNames().contains(name) || name.matches(OTHER_PROGRAMS_NAMES)) {
                return Optional.empty();
            }

            Set<String> known = new TreeSet<>(ProducerConfig.configNames());
            known.addAll(ConsumerConfig.configNames());
            known.addAll(AdminClientConfig.configNames());
            String written = ClientFile.letters(name);
            return Optional.ofNullable(LIBRDKAFKA_NAMES.get(name))
                    .or(() -> Optional.of(name.replaceFirst(FRAMEWORK_PREFIX, ""))
                            .filter(rest -> !rest.equals(name) && known.contains(rest)))
                    .or(() -> known.stream()
                            .filter(other -> !known.contains(name) && isNearMiss(written, ClientFile.letters(other)))
                            .min(Comparator.comparing(other -> typos(written, ClientFile.letters(other)))));
        }

        /** Also recognizes a missing ending or "enable", an extra unit, and letters or words in the wrong order. */
        private static boolean isNearMiss(String written, String known) {
            return typos(written, known) <= Math.min(MAX_TYPOS, Math.max(1, known.length() / LETTERS_PER_TYPO))
                    || known.startsWith(written) && 2 * written.length() > known.length()
                    || written.matches(known.replaceFirst("^enable", "") + "(ms|bytes|kb|mb)?")
                    || Arrays.equals(
                            written.chars().sorted().toArray(),
                            known.chars().sorted().toArray());
        }

        /** Returns the number of letters that must be added, removed or replaced. */
        private static int typos(String written, String known) {
            int[] row = IntStream.rangeClosed(0, known.length()).toArray();
            for (char letter : written.toCharArray()) {
                int[] above = row.clone();
                row[0]++;
                for (int i = 1; i < row.length; i++) {
                    int replaced = above[i - 1] + (letter == known.charAt(i - 1) ? 0 : 1);
                    row[i] = Math.min(replaced, Math.min(above[i], row[i - 1]) + 1);
                }
            }
            return row[known.length()];
        }
    }

    /**
     * The settings of the Kafka clients for one cluster.
     *
     * @param clusterName how an error message refers to the cluster
     * @param isHomeDefault true if the user has named no cluster, and so means the one in their own home
     */
    public record Clients(Properties properties, Duration timeout, String clusterName, boolean isHomeDefault) {
        public Clients(Properties properties, Duration timeout, String clusterName) {
            this(properties, timeout, clusterName, false);
        }

        public String addresses() {
            return properties.getProperty("bootstrap.servers");
        }

        public String protocol() {
            return properties.getProperty("security.protocol", "PLAINTEXT");
        }

        public int timeoutMs() {
            return (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
        }

        /** Returns a copy of the client properties with the overrides applied. */
        public Properties propertiesWith(Map<String, ?> overrides) {
            Properties copy = (Properties) properties.clone();
            overrides.forEach((name, value) -> copy.put(name, String.valueOf(value)));
            return copy;
        }

        public Clients with(Map<String, ?> overrides) {
            return new Clients(propertiesWith(overrides), timeout, clusterName, isHomeDefault);
        }

        public Clients withTimeout(Duration other) {
            return new Clients(properties, other, clusterName, isHomeDefault);
        }

        /** Calls a client's constructor, and reports rejected properties as a usage error. */
        public static <T> T create(Function<Properties, T> constructor, Properties config) {
            try {
                return constructor.apply(config);
            } catch (KafkaException | IllegalArgumentException | SecurityException e) {
                boolean usesSasl = config.getProperty("security.protocol", "").startsWith("SASL");
                if (usesSasl && !config.containsKey("sasl.jaas.config")) {
                    throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
                }
                throw Failures.invalidProperties(e);
            }
        }
    }

    /** Compares the clusters behind a list of addresses. Another cluster may have taken a dead node's port. */
    public static final class ClusterChoice {
        private static final int QUORUM_TIMEOUT_MS = 3_000;

        /** The view at each address that has responded. Late responses are added too. */
        public final Map<String, NodeView> views = new ConcurrentSkipListMap<>();

        /** Whether the addresses lead to several quorums that share a cluster ID. */
        public volatile boolean hasSeparateQuorums;

        /** The addresses lead to several clusters, of which Kafka's clients would use a random one. */
        public static final class Ambiguous extends Exit {
            public final transient ClusterChoice choice;

            Ambiguous(ClusterChoice choice, String clusters) {
                super(REFUSED, "The addresses lead to different clusters: " + clusters + ". List only one in -b.");
                this.choice = choice;
            }
        }

        public void requireOnly(NodeView view) {
            if (views.values().stream().anyMatch(view::isOtherCluster)) {
                var ids = views.keySet().stream()
                        .map(at -> at + " has the ID " + views.get(at).clusterId());
                throw new Ambiguous(this, ids.collect(joining(", ")));
            }
        }

        /** Two listeners of one cluster can list different brokers too, so this also compares the quorums. */
        void requireOneQuorum(Clients clients, NodeClient client, NodeView view) throws InterruptedException {
            List<Node> brokers =
                    view.nodes().stream().filter(node -> !node.isFenced()).toList();
            for (var other : views.entrySet()) {
                boolean isSuspect = !view.isController()
                        && !brokers.isEmpty()
                        && Collections.disjoint(brokers, other.getValue().nodes());
                if (isSuspect && hasOtherQuorum(clients, client, other.getKey())) {
                    hasSeparateQuorums = true;
                    throw new Ambiguous(this, "they share an ID, but each has its own quorum");
                }
            }
        }

        /** In one quorum, the high watermark that is read second lies between the first and the third. */
        private static boolean hasOtherQuorum(Clients clients, NodeClient own, String address)
                throws InterruptedException {
            List<DescribeQuorumResponseData.PartitionData> logs = new ArrayList<>();
            Set<Object> voters = new HashSet<>();
            Set<Object> endpoints = new HashSet<>();
            try (NodeClient other =
                    new NodeClient(clients, Endpoint.parse(address).get(0))) {
                for (NodeClient client : List.of(own, other, own)) {
                    var response = (DescribeQuorumResponse) client.send(QuorumRequests.request(), QUORUM_TIMEOUT_MS);
                    if (!Set.of(Errors.NONE).containsAll(response.errorCounts().keySet())) {
                        return false;
                    }
                    var log = response.data().topics().get(0).partitions().get(0);
                    logs.add(log);
                    voters.add(log.currentVoters().stream()
                            .map(voter -> voter.replicaId())
                            .sorted()
                            .toList());
                    endpoints.add(response.data().nodes());
                }
            } catch (NodeClient.Failure | UnsupportedVersionException e) {
                return false;
            }

            // A broker before version 3.9 reports no endpoints.
            endpoints.remove(new DescribeQuorumResponseData.NodeCollection());
            long second = logs.get(1).highWatermark();
            return voters.size() > 1
                    || endpoints.size() > 1
                    || second < logs.get(0).highWatermark()
                    || second > logs.get(2).highWatermark();
        }

        static boolean advertises(NodeView view, String address) {
            return LabCluster.leadsTo(
                    view.nodes().stream().map(Endpoint::address).collect(joining(",")), address);
        }
    }

    /**
     * An admin client that is connected to a broker which responds. It prefers that connection, whereas a new client
     * chooses a random broker, and waits if that one is paused.
     */
    public record ConnectedAdmin(Admin admin, Contact contact) implements AutoCloseable {
        private static final int FIRST_ATTEMPT_MS = 5_000;

        public static ConnectedAdmin open(Clients clients) {
            return open(clients, contact -> create(clients, contact.node()));
        }

        /** The broker may fail just after it has responded, so this starts over until the timeout. */
        private static ConnectedAdmin open(Clients clients, Function<Contact, Admin> factory) {
            long deadlineNanos = System.nanoTime() + clients.timeout().toNanos();
            for (int attempt = 1; ; attempt++) {
                try (Contact contact = Contact.withBroker(clients)) {
                    Admin admin = factory.apply(contact);
                    try {
                        turnTo(admin, contact.node(), attempt * contact.extend(FIRST_ATTEMPT_MS));
                        return new ConnectedAdmin(admin, contact);
                    } catch (InterruptedException e) {
                        admin.close(Duration.ZERO);
                        throw new InterruptException(e);
                    } catch (ExecutionException e) {
                        admin.close(Duration.ZERO);
                        if (!(e.getCause() instanceof RetriableException) || System.nanoTime() - deadlineNanos > 0) {
                            throw Failures.toExit(e, clients.clusterName());
                        }
                    }
                }
            }
        }

        public static Admin create(Clients clients, Node broker) {
            return create(clients.with(
                    Map.of("bootstrap.servers", Endpoint.address(broker), "metadata.recovery.strategy", "none")));
        }

        /** Each request gets the whole timeout. A producer's setting for the retries must not apply here. */
        private static Admin create(Clients clients) {
            Properties config = clients.propertiesWith(
                    Map.of("default.api.timeout.ms", clients.timeoutMs(), "retries", Integer.MAX_VALUE));

            // The client rejects a request timeout that exceeds the timeout of the whole call.
            config.merge(
                    "request.timeout.ms",
                    clients.timeoutMs(),
                    (own, whole) -> Math.min(Integer.parseInt(own.toString().strip()), clients.timeoutMs()));
            return Clients.create(Admin::create, config);
        }

        /** Makes the client connect to this broker. If all brokers are fenced, the client knows no ID to connect to. */
        public static void turnTo(Admin admin, Node broker, int timeoutMs)
                throws ExecutionException, InterruptedException {
            try {
                if (broker.id() >= 0) {
                    admin.describeFeatures(new DescribeFeaturesOptions()
                                    .nodeId(broker.id())
                                    .timeoutMs(timeoutMs))
                            .featureMetadata()
                            .get();
                }
            } catch (ExecutionException e) {
                // The client has connected even if the server doesn't know the request.
                if (!(e.getCause() instanceof UnsupportedVersionException)) {
                    throw e;
                }
            }
        }

        /** This doesn't wait for the nodes that don't respond. */
        @Override
        public void close() {
            admin.close(Duration.ZERO);
        }
    }

    /** Turns the options that select a cluster into client properties. */
    public static class ConnectionOptions {
        /** These commands accept the options of this class, and use a running cluster. */
        private static final String CLUSTER_COMMANDS =
                "create-topic|find-controller|watch-.*|health|probe|check-.*|resilient-.*|perf|consumer-perf|dashboard";

        /** These commands also need to know where the nodes run. */
        private static final String NODE_COMMANDS = "kill-node|start-node|nodes";

        public static final String CONNECTION_PROPERTIES = "(bootstrap|security|ssl|sasl)\\..*";

        public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT,...",
                converter = Addresses.class,
                description = "The brokers to connect to (default: $$KAFKA_BOOTSTRAP, or else the lab's cluster).",
                defaultValue = "${KAFKA_BOOTSTRAP:-" + LabCluster.DEFAULT_ADDRESSES + "}")
        public String bootstrapServer = LabCluster.DEFAULT_ADDRESSES;

        @Option(
                names = "--command-config",
                paramLabel = "FILE",
                description = "A file of client properties, such as TLS and SASL (default: $$KAFKA_COMMAND_CONFIG).",
                defaultValue = "${KAFKA_COMMAND_CONFIG:-" + Option.NULL_VALUE + "}")
        public Path commandConfig;

        // A command that starts its own cluster removes the options above, together with their group.
        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description = "How long to wait before giving up, such as 500ms or 2m (default: 30s).")
        public Duration timeout = DEFAULT_TIMEOUT;

        @CommandLine.Spec
        CommandLine.Model.CommandSpec spec;

        /** Gets the passwords in the file of client properties. */
        Secrets secrets = new Secrets();

        /** Whether another cluster than the one in the user's home has supplied the defaults. */
        boolean hasDefaults;

        /** The addresses that the user's home has supplied, or null if the user has named a cluster. */
        String homeAddresses;

        /** Whether a property on the command line has replaced the address. */
        private boolean isAddressOverridden;

        /** The client properties on the command line that say how to reach the cluster. */
        private final Map<String, String> commandProperties = new HashMap<>();

        /** PowerShell takes a list with commas for an array, and passes it on with spaces instead. */
        static final class Addresses implements CommandLine.ITypeConverter<String> {
            @Override
            public String convert(String addresses) {
                return addresses.replaceAll("(?<=:\\d{1,5})\\h+(?=[^,\\h])", ",");
            }
        }

        /** Call this before resolving, because the lab's defaults don't apply to another cluster. */
        public void connectWith(Map<String, String> properties) {
            commandProperties.clear();
            String addresses = properties.getOrDefault("bootstrap.servers", bootstrapServer);
            if (!hasExplicitAddress() || addresses.equals(bootstrapServer)) {
                commandProperties.putAll(properties);
                commandProperties.keySet().removeIf(name -> !name.matches(CONNECTION_PROPERTIES));
            }
        }

        /** Applies the lab's defaults. Each call reads the file, and a pipe can be read only once. */
        public Clients resolve() {
            // A shell disables a variable for one command by setting it to an empty string.
            if (Path.of("").equals(commandConfig)) {
                commandConfig = null;
            }

            if (commandProperties.containsKey("bootstrap.servers")) {
                bootstrapServer = commandProperties.get("bootstrap.servers");
                isAddressOverridden = true;
            }

            boolean usesHome = !hasDefaults && hasDefaultAddress();
            boolean hasOwnFile = commandConfig != null && !commandConfig.equals(LabCluster.CLIENT_FILE);
            if (!hasDefaults) {
                applyDefaults(LabCluster.addresses(), LabCluster.CLIENT_FILE);
            }

            Properties properties = commandConfig == null ? new Properties() : readCommandConfig();
            if (usesHome && !(hasOwnFile && properties.containsKey("bootstrap.servers"))) {
                homeAddresses = bootstrapServer;
            }
            if (hasExplicitAddress() || !properties.containsKey("bootstrap.servers")) {
                properties.put("bootstrap.servers", bootstrapServer);
            }
            properties.putAll(commandProperties);
            return adopt(properties);
        }

        /** Returns the clients for resolved properties, after the command has added its own. */
        public Clients clientsFor(Properties properties) {
            isAddressOverridden |= !properties.getProperty("bootstrap.servers").equals(bootstrapServer);
            return adopt(properties);
        }

        /** Returns the user's options that make another command use the same cluster. Variables apply to it anyway. */
        List<String> optionsFor(String command, CommandLine.ParseResult typed) {
            List<String> options = new ArrayList<>();
            if (typed == null || !command.matches(CLUSTER_COMMANDS + "|" + NODE_COMMANDS)) {
                return options;
            }

            if (typed.hasMatchedOption("-b") || isAddressOverridden) {
                options.addAll(List.of("-b", bootstrapServer));
            }
            if (commandConfig != null
                    && typed.matchedOptions().stream().anyMatch(option -> commandConfig.equals(option.getValue()))) {
                options.addAll(List.of("--command-config", commandConfig.toString()));
            }
            return options;
        }

        /** Adopts the address in the properties. One that was copied from a web page may have no-break spaces. */
        private Clients adopt(Properties properties) {
            bootstrapServer = properties.getProperty("bootstrap.servers").replaceAll("\\h", " ");
            properties.put("bootstrap.servers", bootstrapServer);
            // Kafka ignores the case of the protocol, and the spaces around it.
            UnaryOperator<String> normalize = protocol -> protocol.strip().toUpperCase(Locale.ROOT);
            properties.computeIfPresent("security.protocol", (name, value) -> normalize.apply(value.toString()));
            return new Clients(
                    properties,
                    timeout,
                    clusterName(),
                    !hasDefaults && !hasExplicitAddress() && bootstrapServer.equals(homeAddresses));
        }

        /** Names the cluster that is about to be changed, because the user may have forgotten a variable. */
        public void announceCluster(Consumer<String> warnings) {
            if (!hasExplicitAddress() && !LabCluster.isAt(bootstrapServer)) {
                warnings.accept("Using the cluster at " + bootstrapServer + ".");
            }
        }

        private void applyDefaults(String nodeAddresses, Path clientFile) {
            if (hasDefaultAddress()) {
                bootstrapServer = nodeAddresses;
            }

            boolean lacksFile = commandConfig == null || Path.of("").equals(commandConfig);
            if (lacksFile && Files.exists(clientFile) && LabCluster.leadsTo(nodeAddresses, bootstrapServer)) {
                commandConfig = clientFile;
            }
        }

        /** Returns true if nothing has chosen an address yet. Picocli reads a system property like a variable. */
        public boolean hasDefaultAddress() {
            String variable = System.getProperty("KAFKA_BOOTSTRAP", System.getenv("KAFKA_BOOTSTRAP"));
            boolean isUnchanged = bootstrapServer.isEmpty() || bootstrapServer.equals(LabCluster.DEFAULT_ADDRESSES);
            boolean isOnCommandLine = hasExplicitAddress() || commandProperties.containsKey("bootstrap.servers");
            return isUnchanged && !isOnCommandLine && (variable == null || variable.isEmpty());
        }

        /** If the user has chosen the addresses, their cluster probably exists, and only those brokers are down. */
        String adviceForClosedPorts() {
            boolean isGiven = hasExplicitAddress() || bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"));
            return !isGiven && (hasDefaults || LabCluster.isAt(bootstrapServer))
                    ? " Start a cluster with './jbang cluster up', or specify your own with --bootstrap-server."
                    : " Check the address, or list the other brokers too, separated by commas.";
        }

        public boolean hasExplicitAddress() {
            return spec.commandLine().getParseResult().hasMatchedOption("-b");
        }

        String clusterName() {
            return bootstrapServer + (commandConfig == null ? "" : " with the settings in " + commandConfig);
        }

        /** Kafka's config providers replace placeholders such as ${env:NAME}. */
        Properties readCommandConfig() {
            try {
                byte[] bytes = TextDecoder.readSmallFile(commandConfig);
                Properties properties = TextDecoder.parseProperties(bytes);
                properties.putAll(new AbstractConfig(new ConfigDef(), properties, false).originals());
                properties.forEach((name, value) -> new KafkaSecrets(secrets).addSetting(name + "=" + value));

                Set<String> given = new HashSet<>(commandProperties.keySet());
                if (hasExplicitAddress()) {
                    given.add("bootstrap.servers");
                }
                String text = TextDecoder.decodeUnicode(bytes).orElse(new String(bytes, ISO_8859_1));
                ClientFile.findProblem(text, properties, given).ifPresent(problem -> {
                    throw new Exit(USAGE, "Cannot use " + commandConfig + ": " + problem + ".");
                });
                return properties;
            } catch (IOException | IllegalArgumentException e) {
                throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + Failures.reason(e) + ".");
            }
        }
    }

    /**
     * A node that has responded to Kafka's client. Every command connects this way. A paused broker looks just like a
     * slow handshake, so a late attempt keeps its whole timeout while the other addresses are tried in parallel.
     *
     * @param handshakeMs how long the node took to connect, authenticate and respond
     * @param choice the responses of the bootstrap servers
     */
    public record Contact(Node node, NodeClient client, NodeView view, int handshakeMs, ClusterChoice choice)
            implements AutoCloseable {
        private static final int NEXT_BROKER_AFTER_MS = 800;

        /** After the first response, the other bootstrap servers get at least this long, and more on a slow network. */
        private static final int COMPARISON_MS = 400;

        /** An address that the cluster doesn't advertise gets longer, because it may lead to another cluster. */
        private static final int UNKNOWN_ADDRESS_MS = 3_000;

        private static final int RETRY_INTERVAL_MS = 500;

        /** A load balancer may have chosen a paused broker, so a single address gets further attempts too. */
        private static final int MIN_ATTEMPTS = 3;

        private static final int SAME_ADDRESS_AFTER_MS = 4_000;

        /** No address has led to a response. */
        public static final class Unreachable extends Exit {
            public final transient Set<Endpoint.Problem> problems;

            Unreachable(Clients clients, Set<Endpoint.Problem> problems) {
                super(
                        UNREACHABLE,
                        Failures.unreachable(clients.clusterName(), describe(problems))
                                .getMessage());
                this.problems = problems;
            }

            private static String describe(Set<Endpoint.Problem> problems) {
                return problems.stream()
                        .map(Endpoint.Problem::text)
                        .distinct()
                        .sorted()
                        .collect(joining(". At another address, "));
            }
        }

        /**
         * A client continues with the addresses that the bootstrap server advertises, so one of those must work too.
         */
        public static Contact withBroker(Clients clients) {
            List<Node> addresses = new ArrayList<>(bootstrapNodes(clients));
            Contact bootstrap = first(clients, addresses, EndpointType.BROKER);
            try {
                return withAdvertisedBroker(clients, bootstrap);
            } catch (Unreachable e) {
                // A server without a cluster ID may have taken a dead node's port, so other addresses may still work.
                addresses.removeIf(node -> bootstrap.choice.views.containsKey(Endpoint.address(node))
                        && bootstrap
                                .choice
                                .views
                                .get(Endpoint.address(node))
                                .nodes()
                                .equals(bootstrap.view.nodes()));
                try {
                    if (!addresses.isEmpty()) {
                        return withAdvertisedBroker(clients, first(clients, addresses, EndpointType.BROKER));
                    }
                } catch (Unreachable other) {
                    e.addSuppressed(other);
                }
                throw e;
            }
        }

        private static Contact withAdvertisedBroker(Clients clients, Contact bootstrap) {
            List<Node> brokers = bootstrap.view.nodes().stream()
                    .filter(broker -> !broker.isFenced())
                    .sorted(Comparator.comparing(broker -> broker.port() != bootstrap.node.port()))
                    .toList();
            Optional<Node> same = brokers.stream()
                    .filter(broker -> Endpoint.address(broker).equals(Endpoint.address(bootstrap.node)))
                    .findFirst();
            if (same.isPresent() || brokers.isEmpty()) {
                Node node = same.orElse(bootstrap.node);
                return new Contact(node, bootstrap.client, bootstrap.view, bootstrap.handshakeMs, bootstrap.choice);
            }

            try (bootstrap) {
                return new Search(clients, EndpointType.BROKER, Optional.of(bootstrap)).run(brokers);
            } catch (Unreachable e) {
                String text = "the cluster advertises the address " + Endpoint.address(brokers.get(0))
                        + ", which is unreachable. Check advertised.listeners on the brokers";
                boolean isRejected = e.problems.stream().anyMatch(problem -> problem.state() == PortState.REJECTS);
                throw isRejected ? e : new Unreachable(clients, Set.of(new Endpoint.Problem(PortState.NO_ROUTE, text)));
            }
        }

        /** Kerberos behind a DNS alias needs the canonical names, if the user has asked for them. */
        public static List<Node> bootstrapNodes(Clients clients) {
            List<Node> typed = Endpoint.parse(clients.addresses());
            String lookup =
                    clients.properties().getProperty("client.dns.lookup", "").strip();
            if (!lookup.startsWith("resolve_canonical")) {
                return typed;
            }

            var resolved = ClientUtils.parseAndValidateAddresses(
                    typed.stream().map(Endpoint::address).toList(), lookup);
            return resolved.stream()
                    .map(address -> new Node(-1, address.getHostString(), address.getPort()))
                    .toList();
        }

        /** Returns the first of the bootstrap servers that responds. This fails at once if every port is closed. */
        public static Contact first(Clients clients, List<Node> nodes, EndpointType type) {
            return new Search(clients, type, Optional.empty()).run(nodes);
        }

        /** Bootstrap servers are asked at once, to compare their clusters. The many brokers of a cluster take turns. */
        private static final class Search {
            private final Clients clients;
            private final EndpointType type;
            private final Optional<Contact> bootstrap;
            private final ClusterChoice choice;
            private final Map<Node, Contact> responders = new ConcurrentHashMap<>();
            private final Set<Endpoint.Problem> problems = ConcurrentHashMap.newKeySet();
            private final CompletableFuture<Contact> fastest = new CompletableFuture<>();
            private final CompletableFuture<NodeClient> kept = new CompletableFuture<>();

            /** @param bootstrap the server that has advertised the nodes, or nothing if they are bootstrap servers */
            Search(Clients clients, EndpointType type, Optional<Contact> bootstrap) {
                this.clients = clients;
                this.type = type;
                this.bootstrap = bootstrap;
                choice = bootstrap.map(Contact::choice).orElseGet(ClusterChoice::new);
            }

            Contact run(List<Node> nodes) {
                try {
                    awaitResponses(nodes);
                    Contact chosen = nodes.stream()
                            .map(responders::get)
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElseThrow();
                    choice.requireOnly(chosen.view);
                    choice.requireOneQuorum(clients, chosen.client, chosen.view);
                    if (clients.isHomeDefault() && LabCluster.belongsToAnotherHome(chosen.view.clusterId())) {
                        throw new Exit(
                                REFUSED,
                                "The cluster at " + Endpoint.address(chosen.node)
                                        + " belongs to another KRAFT_LAB_HOME."
                                        + " Start your own with './jbang cluster up', or name that one with -b.");
                    }
                    kept.complete(chosen.client);
                    return chosen;
                } catch (InterruptedException e) {
                    giveUp();
                    throw new InterruptException(e);
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof RuntimeException cause
                            ? cause
                            : new CompletionException(e.getCause());
                } finally {
                    kept.complete(null);
                }
            }

            private void awaitResponses(List<Node> nodes) throws ExecutionException, InterruptedException {
                List<CompletableFuture<?>> attempts = new ArrayList<>();
                CompletableFuture<Void> all = new CompletableFuture<>();
                for (int i = 0; i < Math.max(nodes.size(), MIN_ATTEMPTS); i++) {
                    Node node = nodes.get(i % nodes.size());
                    attempts.add(CompletableFuture.runAsync(() -> attempt(node), Daemons.NEW_THREAD));
                    if (attempts.size() == nodes.size()) {
                        all = CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new));
                        all.thenRun(this::giveUp);
                    }

                    boolean hasNext = attempts.size() < nodes.size();
                    if (!hasNext || bootstrap.isPresent()) {
                        var next = hasNext ? CompletableFuture.anyOf(fastest, attempts.get(i)) : fastest.copy();
                        int waitMs = hasNext ? NEXT_BROKER_AFTER_MS : SAME_ADDRESS_AFTER_MS;
                        next.completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS)
                                .get();
                        if (fastest.isDone()) {
                            break;
                        }
                    }
                }

                Contact first = fastest.get();
                if (bootstrap.isEmpty()) {
                    for (int i = 0; i < nodes.size(); i++) {
                        boolean isKnown = responders.containsKey(nodes.get(i))
                                || ClusterChoice.advertises(first.view, Endpoint.address(nodes.get(i)));
                        int waitMs = Math.max(isKnown ? COMPARISON_MS : UNKNOWN_ADDRESS_MS, first.handshakeMs / 2);
                        attempts.get(i).completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS);
                    }
                    all.get();
                }
            }

            /** A late attempt isn't aborted, because a broker may log a broken handshake as a failed login. */
            private void attempt(Node node) {
                try {
                    NodeClient client = new NodeClient(clients, node);
                    reach(client).ifPresent(this::add);
                    kept.thenAccept(chosen -> {
                        if (chosen != client) {
                            client.close();
                        }
                    });
                } catch (InterruptedException | RuntimeException | Error e) {
                    fastest.completeExceptionally(e);
                }
            }

            private void add(Contact contact) {
                if (bootstrap.isEmpty()) {
                    choice.views.put(Endpoint.address(contact.node), contact.view);
                } else if (bootstrap.get().view.isOtherCluster(contact.view)) {
                    return;
                }
                responders.put(contact.node, contact);
                fastest.complete(contact);
            }

            /** A proxy closes each connection while its broker is starting, so that is retried until the timeout. */
            private Optional<Contact> reach(NodeClient client) throws InterruptedException {
                long firstNanos = AwakeClock.nanoTime();
                Endpoint.Problem problem;
                for (int attempt = 1; ; attempt++) {
                    long startNanos = AwakeClock.nanoTime();
                    try {
                        NodeView view = client.describe(clients.timeoutMs() - millisSince(firstNanos));
                        if (!view.isController() || type == EndpointType.CONTROLLER) {
                            return Optional.of(new Contact(client.node, client, view, millisSince(startNanos), choice));
                        }
                        problem = Endpoint.CONTROLLER;
                    } catch (NodeClient.Failure e) {
                        // A listener without TLS disconnects at once. A paused one would log the probe as a failed
                        // login.
                        problem = attempt == MIN_ATTEMPTS && e.problem.equals(Endpoint.SILENT)
                                ? explainDisconnects(client.node)
                                : e.problem;
                    }

                    if (!problem.equals(Endpoint.SILENT)
                            || fastest.isDone()
                            || millisSince(firstNanos) > clients.timeoutMs()) {
                        problems.add(problem);
                        return Optional.empty();
                    }
                    Thread.sleep(RETRY_INTERVAL_MS);
                }
            }

            private Endpoint.Problem explainDisconnects(Node node) {
                boolean lacksTls =
                        clients.protocol().endsWith("SSL") && !fastest.isDone() && Endpoint.respondsInPlaintext(node);
                String text = "security.protocol requires TLS, but the listener doesn't use it";
                return lacksTls ? new Endpoint.Problem(PortState.REJECTS, text) : Endpoint.SILENT;
            }

            private void giveUp() {
                fastest.completeExceptionally(new Unreachable(clients, Set.copyOf(problems)));
            }
        }

        /** Extends a timeout that suits a local cluster by the time that a new connection to this one may take. */
        public int extend(int localTimeoutMs) {
            return localTimeoutMs + 2 * handshakeMs;
        }

        private static int millisSince(long startNanos) {
            return (int) TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
        }

        @Override
        public void close() {
            client.close();
        }
    }

    /** Replaces the characters that a terminal would interpret with escapes, which are also valid in JSON. */
    public static final class ControlCharacters {
        private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");
        private static final Pattern PLAIN_ASCII = Pattern.compile("[ -~]*");

        static String escape(String text) {
            if (PLAIN_ASCII.matcher(text).matches()) {
                return text;
            }

            Matcher control = CONTROL_CHARACTER.matcher(text);
            IntFunction<String> escape = unit -> String.format(Locale.ROOT, "\\\\u%04x", unit);
            return control.replaceAll(c -> c.group().chars().mapToObj(escape).collect(joining()));
        }
    }

    /**
     * What one writer has seen of one topic in an interval. Its intervals follow each other without a hole. A partition
     * that neither acknowledged nor stalled at some time wasn't being written to.
     *
     * @param number counts the writer's intervals from 1
     * @param slowest the longest time that a single record has waited, with or without an outcome
     * @param stalls the stalls whose measurement was completed in this interval
     * @param stallsSoFar the number of such stalls in all intervals
     * @param waiting the stalls that still last
     */
    public record Coverage(
            long number,
            boolean isLast,
            Instant from,
            Duration length,
            Duration slowest,
            List<Span> acknowledged,
            List<Stall> stalls,
            long stallsSoFar,
            List<Stall> waiting) {
        /**
         * A time in which a partition's acknowledgements followed each other too closely to hide a stall. The times
         * count
         * from the start of the interval.
         */
        public record Span(int partition, long firstMs, long lastMs) {}

        /**
         * @param partitions the number of partitions in the topic, or 0 if it is unknown
         * @param run the ID of a load test, or null
         */
        public record Writer(String name, String topic, int partitions, String run) {}

        /** Writes a {@code stall} event for each completed stall, and then the {@code coverage} event. */
        public void emit(Writer writer, EventSink sink) {
            for (Stall stall : stalls) {
                Map<String, Object> fields = fieldsOf(stall);
                fields.put("ended", stall.hasEnded());
                sink.emit("stall", named(writer, fields));
            }

            var fields = Output.ordered("number", number, "last", isLast, "from", Output.timestamp(from));
            fields.put("ms", length.toMillis());
            fields.put("partitions", writer.partitions);
            fields.put("slowestMs", slowest.toMillis());
            fields.put("stalls", stallsSoFar);
            fields.put(
                    "acknowledged", acknowledged.stream().map(Coverage::rowOf).toList());
            fields.put("waiting", waiting.stream().map(Coverage::fieldsOf).toList());
            sink.emit("coverage", named(writer, fields));
        }

        private static Map<String, Object> named(Writer writer, Map<String, Object> fields) {
            Map<String, Object> event = Output.ordered("writer", writer.name, "topic", writer.topic);
            event.putAll(fields);
            if (writer.run != null) {
                event.put("run", writer.run);
            }

            return event;
        }

        private static Map<String, Object> fieldsOf(Stall stall) {
            String from = Output.timestamp(stall.from());
            return Output.ordered(
                    "partition",
                    stall.partition(),
                    "from",
                    from,
                    "ms",
                    stall.length().toMillis());
        }

        private static List<Long> rowOf(Span span) {
            return List.of((long) span.partition, span.firstMs, span.lastMs);
        }
    }

    /** Creates threads that don't keep the JVM alive. */
    public static final class Daemons {
        /** The common pool has one thread on a small machine, so a task that may block gets its own. */
        public static final Executor NEW_THREAD = task -> start("task", task);

        public static Thread start(String name, Runnable task) {
            Thread thread = named(name).newThread(task);
            thread.start();
            return thread;
        }

        public static ThreadFactory named(String name) {
            return task -> {
                Thread thread = new Thread(task, name);
                thread.setDaemon(true);
                return thread;
            };
        }
    }

    /**
     * A file that is the only record of an earlier run, and that has been given another name to make room for a new
     * one.
     */
    public record EarlierResult(Path file, Path keptAs) {
        /** Returns nothing if the file is missing or empty, or if it is a pipe or a device. */
        public static Optional<EarlierResult> keep(Path file) throws IOException {
            if (!Files.isRegularFile(file) || Files.size(file) == 0) {
                return Optional.empty();
            }

            // A link stays in place, and the new run writes to its target.
            boolean isLink = Files.isSymbolicLink(file);
            Path content = isLink ? file.toRealPath() : file;
            for (int number = 1; ; number++) {
                Path name = Path.of(content + ".before-" + number);
                try {
                    return Optional.of(
                            new EarlierResult(file, isLink ? Files.copy(content, name) : Files.move(file, name)));
                } catch (FileAlreadyExistsException taken) {
                    // That name belongs to a still earlier run.
                }
            }
        }

        public String describe() {
            return file + " is from an earlier run, so it was kept as " + keptAs + ".";
        }
    }

    /** Parses addresses, and explains why Kafka's client has failed at one. The client only reports a disconnect. */
    public static final class Endpoint {
        public record Problem(PortState state, String text) {}

        public static final Problem CONTROLLER =
                new Problem(PortState.REJECTS, "the port belongs to a controller. Specify a broker's port instead");
        public static final Problem SILENT = new Problem(
                PortState.SILENT, "there is no response. Run './jbang find-controller' to see which nodes are down");
        public static final Problem CLOSED = new Problem(PortState.CLOSED, "nothing is listening there");
        public static final Problem NO_ROUTE =
                new Problem(PortState.NO_ROUTE, "the host doesn't respond. Check the address and any firewall");

        private static final int PROBE_TIMEOUT_MS = 2_000;
        private static final int TLS_ALERT = 0x15;

        /** This is an ApiVersions request in version 0, which every Kafka server accepts. */
        private static final byte[] VERSIONS_REQUEST = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

        /** Parses HOST:PORT,... into nodes with the IDs -1, -2 and so on. */
        public static List<Node> parse(String addresses) {
            List<Node> nodes = new ArrayList<>();
            for (String address : addresses.strip().split("\\s*,\\s*")) {
                Integer port = Utils.getPort(address);
                if (port == null || port > 65_535) {
                    String advice = "Use HOST:PORT, as in localhost:9092.";
                    throw new Exit(USAGE, "'" + address + "' is not a broker address. " + advice);
                }
                nodes.add(new Node(-1 - nodes.size(), Utils.getHost(address), port));
            }
            return nodes;
        }

        public static String address(Node node) {
            return Utils.formatAddress(node.host(), node.port());
        }

        /** Only opens a connection, which no broker counts as a failed authentication. */
        public static PortState knock(Node node) {
            try {
                connect(node).close();
                return PortState.OPEN;
            } catch (IOException | IllegalArgumentException e) {
                return e instanceof ConnectException ? PortState.CLOSED : PortState.NO_ROUTE;
            }
        }

        /**
         * Explains a disconnect. If the client uses TLS, this sends nothing, because its settings may well be right.
         */
        static Problem explain(Node node, String protocol) {
            PortState port = knock(node);
            if (port != PortState.OPEN) {
                return port == PortState.CLOSED ? CLOSED : NO_ROUTE;
            }

            int firstByte = protocol.endsWith("SSL") ? -1 : firstResponseByte(node);
            if (firstByte == TLS_ALERT) {
                return needsProtocol("the listener requires TLS", protocol.replace("PLAINTEXT", "SSL"));
            }
            return firstByte > 0
                    ? new Problem(PortState.CLOSED, "the server on that port isn't Kafka, or requires TLS")
                    : SILENT;
        }

        static Problem needsProtocol(String problem, String protocol) {
            return new Problem(
                    PortState.REJECTS,
                    problem + ". Set security.protocol=" + protocol + " in the --command-config file");
        }

        /** Kafka's response begins with its size, whose first byte is 0. */
        public static boolean respondsInPlaintext(Node node) {
            return firstResponseByte(node) == 0;
        }

        private static int firstResponseByte(Node node) {
            try (Socket socket = connect(node)) {
                socket.getOutputStream().write(VERSIONS_REQUEST);
                return socket.getInputStream().read();
            } catch (IOException e) {
                return -1;
            }
        }

        /** Connects as Kafka's clients do, to the first address of a node's name that accepts it, and without SOCKS. */
        private static Socket connect(Node node) throws IOException {
            IOException failure = new NoRouteToHostException(node.host() + " is unreachable");
            for (InetAddress address : InetAddress.getAllByName(node.host())) {
                Socket socket = new Socket(Proxy.NO_PROXY);
                try {
                    socket.connect(new InetSocketAddress(address, node.port()), PROBE_TIMEOUT_MS);
                    socket.setSoTimeout(PROBE_TIMEOUT_MS);
                    return socket;
                } catch (IOException e) {
                    socket.close();
                    // A refusal proves that the host is up, so it outweighs an address without a route.
                    failure = e instanceof ConnectException ? e : failure;
                }
            }
            throw failure;
        }
    }

    /**
     * Appends events to a file that several commands may share. Each line takes one write, so lines never mix. The
     * lines of
     * one command are numbered, so that a reader can tell if some are missing.
     */
    public static final class EventFile {
        /** Opening the file again from time to time lets the user rotate it. */
        private static final long REOPEN_INTERVAL_NANOS = 1_000_000_000;

        private final String process = HexFormat.of().toHexDigits(new SplittableRandom().nextLong(), 12);
        private OutputStream stream;
        private long openedNanos;
        private long lines;

        synchronized void append(File file, String event) throws IOException {
            String line =
                    event.substring(0, event.length() - 1) + ",\"process\":\"" + process + "\",\"line\":" + ++lines;
            boolean needsBreak = false;
            if (stream == null || System.nanoTime() - openedNanos > REOPEN_INTERVAL_NANOS) {
                // The previous stream is closed last, so that the reader of a named pipe doesn't see an end.
                try (OutputStream previous = stream) {
                    stream = null;
                    stream = Files.newOutputStream(file.toPath(), CREATE, APPEND);
                    openedNanos = System.nanoTime();
                }
                needsBreak = endsInsideLine(file);
            }

            stream.write(((needsBreak ? "\n" : "") + line + "}\n").getBytes(UTF_8));
        }

        /** A command that is killed, or finds the disk full, can leave half a line. */
        private static boolean endsInsideLine(File file) throws IOException {
            if (!file.isFile() || !file.canRead() || file.length() == 0) {
                return false;
            }

            try (RandomAccessFile content = new RandomAccessFile(file, "r")) {
                content.seek(Math.max(0, content.length() - 1));
                return content.read() != '\n';
            }
        }

        /** A later line opens the file again. */
        synchronized void release() throws IOException {
            try (OutputStream previous = stream) {
                stream = null;
            }
        }
    }

    /** Receives a script's events. The fields come from a record or a map. */
    public interface EventSink {
        void emit(String type, Object fields);
    }

    /** Gives each exception its exit code and a message for the user. */
    public static final class Failures {
        private static final String REJECTED = "The Kafka client rejected its properties: ";

        /** The name of the cluster appears in the message if the connection to it has failed. */
        public static Exit toExit(Throwable e, String cluster) {
            if (e instanceof Exit exit) {
                return exit;
            } else if (e instanceof InterruptedException) {
                return new Exit(INTERRUPTED, "Interrupted.");
            } else if (e instanceof SslAuthenticationException) {
                return unreachable(cluster, reason(e) + ". Run './jbang health' to see which brokers are affected");
            } else if (e instanceof AuthenticationException) {
                return unreachable(cluster, reason(e));
            } else if (e instanceof AuthorizationException) {
                return new Exit(FAILED, "The cluster denied the request: " + e.getMessage());
            } else if (e instanceof org.apache.kafka.common.errors.TimeoutException) {
                return unreachable(cluster, Endpoint.SILENT.text());
            } else if (e instanceof ConfigException) {
                return invalidProperties(e);
            } else if (e.getCause() != null) {
                return toExit(e.getCause(), cluster);
            }
            return new Exit(FAILED, describe(e) + " (use -v to see the stack trace)");
        }

        public static Exit unreachable(String cluster, String problem) {
            String readable = problem.replace("NotAfter:", "the certificate expired on");
            return new Exit(UNREACHABLE, "Cannot connect to Kafka at " + cluster + ": " + readable + ".");
        }

        static Exit invalidProperties(Throwable e) {
            // The parser's own message quotes the word at which it failed, and that is often a part of the password.
            if (Arrays.stream(rootCause(e).getStackTrace())
                    .anyMatch(frame -> frame.getClassName().endsWith(".JaasConfig"))) {
                String example = "MODULE required username=\"USER\" password=\"PASSWORD\";";
                return new Exit(
                        USAGE, REJECTED + "the JAAS setting sasl.jaas.config is malformed. Write it as: " + example);
            }

            // Kafka allows OAuth addresses, key files and some login modules only through a system property.
            String problem = describe(e).replaceFirst("\\.?$", ".");
            if (problem.toLowerCase(Locale.ROOT).contains("system property")) {
                problem += " KAFKA_OPTS has no effect here, so set the property as in JAVA_TOOL_OPTIONS=-DNAME=VALUE.";
            }
            return new Exit(USAGE, REJECTED + problem);
        }

        public static String notWritten(String file, IOException e) {
            return "Cannot write " + file + ": " + reason(e) + ". Choose another file.";
        }

        /** Returns the root cause's message. Without one, its class gives the reason, as in "no such file". */
        public static String reason(Throwable e) {
            Throwable root = rootCause(e);
            String message = root instanceof FileSystemException file ? file.getReason() : root.getMessage();
            String kind = root.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
            String words = kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
            return message == null ? words : message;
        }

        private static String describe(Throwable e) {
            return rootCause(e).getClass().getSimpleName() + ": " + rootCause(e).getMessage();
        }

        public static Throwable rootCause(Throwable e) {
            return e.getCause() == null ? e : rootCause(e.getCause());
        }
    }

    /**
     * Arranges picocli's help: the examples from the command's {@code header}, the usage, and the options in groups.
     */
    public record HelpLayout(UnaryOperator<String> adaptAdvice) implements CommandLine.IHelpSectionRenderer {
        /**
         * Starts a group of options. It continues until the next group in the same class. Equal titles are merged. An
         * {@code @ArgGroup} would also print a heading, but it forgets the group's earlier options if the user repeats
         * one.
         */
        @Retention(RetentionPolicy.RUNTIME)
        public @interface Group {
            String value();
        }

        static final String COMMON_GROUP = "Common options";

        private static final int PAGE_COLUMNS = 80;
        private static final int DESCRIPTION_COLUMNS = 50;

        void install(CommandLine line) {
            line.getCommandSpec().usageMessage().sortOptions(false);
            line.setHelpSectionKeys(List.of("all")).setHelpSectionMap(Map.of("all", this));
        }

        @Override
        public String render(CommandLine.Help help) {
            var texts = help.commandSpec().usageMessage();
            StringJoiner page = new StringJoiner(System.lineSeparator());
            page.add(lines("Examples:\n  " + adaptAdvice.apply(String.join("\n  ", texts.header()))));
            page.add(lines(wrap(texts.description(), PAGE_COLUMNS)));

            var parameters = help.commandSpec().positionalParameters().stream()
                    .map(each -> each.toBuilder()
                            .description(wrap(each.description(), DESCRIPTION_COLUMNS))
                            .build());
            page.add(help.fullSynopsis() + help.parameterList(parameters.toList()));

            optionsByGroup(help.commandSpec().options())
                    .forEach(
                            (title, options) -> page.add(lines(title + ":") + help.optionListExcludingGroups(options)));
            return page + (texts.footer().length == 0 ? "" : lines("\n" + wrap(texts.footer(), PAGE_COLUMNS)));
        }

        private Map<String, List<OptionSpec>> optionsByGroup(List<OptionSpec> options) {
            Map<String, List<OptionSpec>> groups = new LinkedHashMap<>();
            Map<Class<?>, String> titleByClass = new HashMap<>();
            for (OptionSpec option : options) {
                String title = option.usageHelp() || option.versionHelp() ? COMMON_GROUP : "Options";
                if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
                    Optional.ofNullable(element.getAnnotation(Group.class))
                            .ifPresent(group -> titleByClass.put(member.getDeclaringClass(), group.value()));
                    title = titleByClass.getOrDefault(member.getDeclaringClass(), title);
                }
                if (!option.hidden()) {
                    String text = wrap(option.description(), DESCRIPTION_COLUMNS);
                    groups.computeIfAbsent(title, any -> new ArrayList<>())
                            .add(option.toBuilder()
                                    .names(option.names())
                                    .description(text)
                                    .build());
                }
            }

            // The common options come last, wherever the command declares them.
            groups.put(COMMON_GROUP, groups.remove(COMMON_GROUP));
            return groups;
        }

        /** Picocli would break a line inside a name such as min.insync.replicas, so it gets lines that already fit. */
        private String wrap(String[] paragraphs, int columns) {
            String text = adaptAdvice.apply(
                    String.join("\n", paragraphs).replace("%n", "\n").replace("%%", "%"));
            return text.lines()
                    .map(line -> TerminalWidth.wrap(line, columns, 0))
                    .collect(joining("\n"));
        }

        private static String lines(String text) {
            return (text + "\n").replace("\n", System.lineSeparator());
        }
    }

    /** Parses durations and arguments. */
    public static final class InputParser {
        private static final String DURATION_PART = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
        private static final Map<String, Integer> MILLIS_PER_UNIT =
                Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);

        private static final String PROTECTED_PREFIX = "kraft-lab-argument:";

        /** Parses a duration such as 500ms, 30s, 2 min or 1h30m. A number without a unit means seconds. */
        public static Duration parseDuration(String text) {
            String normalized = text.strip().toLowerCase(Locale.ROOT).replaceFirst("^[\\d.]+$", "$0s");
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

        /** Removes the prefix with which the launcher has kept an installed JBang from changing an argument. */
        public static List<String> unprotect(String... arguments) {
            return Stream.of(arguments)
                    .map(word -> word.startsWith(PROTECTED_PREFIX) ? word.substring(PROTECTED_PREFIX.length()) : word)
                    .toList();
        }

        /** Removes the value from an argument such as --name=value or -nvalue. */
        public static String optionName(String argument) {
            return argument.replaceFirst("(?s)^(-\\p{L}|\\p{Pd}+[\\p{L}\\w.-]*).*", "$1");
        }
    }

    /** Rewrites a suggested command, such as {@code ./jbang cluster up}, for the way that the user started this one. */
    public static final class Invocation {
        /** If the user started the release JAR, this system property holds the path that they typed. */
        public static final String JAR_PROPERTY = "kraft-lab.jar";

        private static final String LAUNCHER = "./jbang";

        /** Matches the launcher and a command name, but not a longer path or a file name. Group 1 is the command. */
        private static final Pattern LAUNCHER_COMMAND =
                Pattern.compile("(?<![\\w./-])\\./jbang ([a-z][a-z0-9-]*)(?![\\w@/-]|\\.\\w)");

        private static final Pattern CHOICE_OF_CLUSTER = Pattern.compile(
                "( -b| --bootstrap-server|bootstrap\\.servers| --command-config| --data-dir| --runtime)[ =]\\S");

        /** Zsh expands a word that starts with an equals sign. */
        private static final String NEEDS_NO_QUOTES = "(?!=)[A-Za-z0-9_./:,@=+-]+";

        private static final Map<String, String> STANDALONE_FILES = Map.of(
                "create-topic", "CreateTopic.java",
                "perf", "PerfTest.java",
                "find-controller", "FindController.java",
                "kill-node", "KillNode.java",
                "start-node", "KillNode.java --restore",
                "watch-isr", "WatchIsr.java",
                "resilient-producer", "ResilientProducer.java");

        static String adaptCommands(String message) {
            return adaptCommands(message, name -> List.of());
        }

        /** Each suggested command also gets the given options, unless it chooses its own cluster. */
        static String adaptCommands(String message, Function<String, List<String>> optionsOfCommand) {
            if (isTyped(LAUNCHER)) {
                return message;
            }

            return LAUNCHER_COMMAND.matcher(message).replaceAll(suggestion -> {
                String name = suggestion.group(1);
                StringJoiner command = new StringJoiner(" ").add(howToStart(name));
                if (!CHOICE_OF_CLUSTER.matcher(message).find(suggestion.end())) {
                    optionsOfCommand.apply(name).forEach(option -> command.add(quote(option)));
                }
                return Matcher.quoteReplacement(command.toString());
            });
        }

        /** A message may quote the user's own arguments, and those must stay as they are. */
        private static boolean isTyped(String text) {
            return System.getProperty("sun.java.command", "").contains(text);
        }

        /** JBang's start scripts set JBANG_RUNTIME_SHELL, and only the launcher sets KRAFT_LAB_LAUNCHER. */
        private static String howToStart(String name) {
            String launcher = System.getenv("KRAFT_LAB_LAUNCHER");
            if (System.getProperty(JAR_PROPERTY) != null) {
                return "java -jar " + quote(System.getProperty(JAR_PROPERTY)) + " " + name;
            } else if (launcher != null || System.getenv("JBANG_RUNTIME_SHELL") == null) {
                return (launcher == null || isInClone() ? LAUNCHER : quote(launcher)) + " " + name;
            } else if (isCatalogRegistered() && !isCopy(name)) {
                return "jbang " + name + "@kraft-lab";
            } else if (isInClone()) {
                return "jbang " + name;
            }
            String file = STANDALONE_FILES.get(name);
            return file == null ? "KRAFT_LAB_CLONE/jbang " + name : "jbang " + file;
        }

        /** JBang looks for catalogs in the working directory, in its parents, and in JBang's own directory. */
        private static boolean isCatalogRegistered() {
            String own = System.getenv().getOrDefault("JBANG_DIR", System.getProperty("user.home") + "/.jbang");
            Stream<Path> nearby = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent);
            return Stream.concat(nearby, Stream.of(Path.of(own))).anyMatch(directory -> {
                try {
                    return Files.readString(directory.resolve("jbang-catalog.json"))
                            .contains("\"kraft-lab\"");
                } catch (IOException noCatalog) {
                    return false;
                }
            });
        }

        /**
         * Each alias of the six scripts sets the property, so a script without it was started by the name of its file.
         */
        private static boolean isCopy(String name) {
            String file = STANDALONE_FILES.getOrDefault(name, "?.java").split("\\.")[0];
            return System.getProperty("kraft-lab-name") == null && isTyped("scripts." + file);
        }

        private static boolean isInClone() {
            return Files.exists(Path.of("scripts/launcher/commands.sh"));
        }

        /** Returns the launcher's command line for a script, with the arguments quoted for a shell. */
        public static String command(String name, List<String> arguments) {
            StringJoiner command = new StringJoiner(" ").add(LAUNCHER).add(name);
            arguments.forEach(argument -> command.add(quote(argument)));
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
    }

    /** Finds the secrets in Kafka's settings and in addresses. Every command uses this finder. */
    public record KafkaSecrets(Secrets secrets) {
        private static final Pattern SECRET_NAME =
                Pattern.compile("(?i)(password|passwd|passphrase|(?<![a-z])(pass|sig)|pwd|secret"
                        + "|token|credentials?|authorization|user.info"
                        + "|(api|access|account|private|secret|master).?key)\\d*$");

        private static final String QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'";
        private static final Pattern NAME = Pattern.compile("(?<![\\w.-])([\\w.-]++)(?:\\s*+=|(?<=password):)\\s*+");
        private static final Pattern VALUE = Pattern.compile(QUOTED + "|[^\\s;&]++");

        private static final Pattern JAAS_WORD = Pattern.compile("[\\w$.-]++");
        private static final Pattern VALID_JAAS = Pattern.compile("(?:\\s*+" + JAAS_WORD + "\\s++[A-Za-z]++(?:\\s++"
                + JAAS_WORD + "\\s*+=\\s*+(?:" + QUOTED + "|[A-Za-z_$][\\w$.-]*+))*+\\s*+;)++\\s*+");

        /** A password follows a user's name, and may contain any character. A token can also stand alone in a URL. */
        private static final List<Pattern> CREDENTIALS = List.of(
                Pattern.compile("(?s)://[^\\s/:@]*+:(?!\\d++[/,?\\s])(.{1,2000})@"),
                Pattern.compile("(?s)(?:^|[=,])(?!jdbc:)[\\w.-]++:(?!//|\\d++,)(.{1,2000})@[\\w.-]++:\\d++(?=,|$)"),
                Pattern.compile("https?://([^\\s/:@]++)@"));

        /** Kafka gives its own secrets a type. A listener's or a plug-in's prefix may precede their names. */
        static boolean isSecret(String name) {
            return SECRET_NAME.matcher(name).find()
                    || AdminClientConfig.configDef().configKeys().values().stream()
                            .anyMatch(key -> key.type == ConfigDef.Type.PASSWORD && name.endsWith(key.name));
        }

        /** Searches the arguments, and keeps the names among the parsed values visible. */
        void addTyped(List<String> arguments, List<CommandLine.Model.ArgSpec> parsed) {
            parsed.stream()
                    .flatMap(argument -> argument.stringValues().stream())
                    .filter(Secrets.NAME.asMatchPredicate())
                    .forEach(secrets.typedNames::add);
            addArguments(arguments);
        }

        /** No command has an option such as --password, but an option with several values can swallow one. */
        void addArguments(List<String> arguments) {
            String previous = "";
            for (String argument : arguments) {
                if (previous.matches("-[\\w.-]+")
                        && SECRET_NAME.matcher(previous).find()) {
                    secrets.add(previous + " ", argument);
                }
                addSetting(argument);
                previous = argument;
            }
        }

        /** The text is an address or has the form NAME=VALUE. A value may contain further settings, as JAAS does. */
        void addSetting(String text) {
            CREDENTIALS.stream()
                    .flatMap(form -> form.matcher(text).results())
                    .forEach(found -> secrets.add(SecretValue.leadOf(text, found.start(1)), found.group(1)));

            boolean isJaas = text.contains("LoginModule") || text.contains("jaas.config=");
            Matcher setting = NAME.matcher(text);
            while (setting.find()) {
                String name = setting.group(1);
                boolean isKeyInUrl = name.equals("key") && text.contains("://");
                if (name.endsWith("jaas.config")) {
                    addIfMalformedJaas(setting.group(), text.substring(setting.end()));
                } else if (isSecret(name) || isKeyInUrl || (isJaas && name.startsWith("user_"))) {
                    addValue(text, setting, isJaas);
                }
            }
        }

        private void addValue(String text, MatchResult setting, boolean isJaas) {
            String lead = setting.group();
            String rest = text.substring(setting.end());
            Matcher value = VALUE.matcher(rest);
            if (value.lookingAt()) {
                secrets.add(lead, value.group());
            }

            if (lead.contains("user.info")) {
                secrets.add(lead, rest.substring(rest.indexOf(':') + 1));
            }

            // Outside JAAS, nothing has to be quoted, so the value may last until the next parameter or the end.
            char before = setting.start() == 0 ? '=' : text.charAt(setting.start() - 1);
            if (before == '?' || before == '&') {
                secrets.add(lead, rest.split("&", 2)[0]);
            } else if (!isJaas && before != ';') {
                secrets.add(lead, before == '=' ? rest : rest.split("\\s", 2)[0]);
            }
        }

        /** Kafka's error about a malformed value can quote any word of it, so all unusual words count as secrets. */
        private void addIfMalformedJaas(String lead, String jaas) {
            if (!VALID_JAAS.matcher(jaas).matches()) {
                secrets.add(lead, jaas);
                JAAS_WORD.matcher(jaas).results().forEach(word -> secrets.addPart(lead, word.group()));
            }
        }
    }

    /** Locates the lab's own cluster, which the commands use unless the user names another. */
    public static final class LabCluster {
        public static final String DEFAULT_ADDRESSES = "localhost:29192,localhost:29292,localhost:29392";
        public static final Optional<String> CHOSEN_HOME = Optional.ofNullable(System.getenv("KRAFT_LAB_HOME"));
        private static final String HOME = CHOSEN_HOME.orElse(System.getProperty("user.home") + "/.kraft-lab");
        public static final Path CLIENT_FILE = Path.of(HOME, "cluster", "client.properties");

        private static final String HOME_PATH =
                Path.of(HOME).toAbsolutePath().normalize().toString();
        private static final String ID_PREFIX = "kraft";

        /** The ID of a local cluster starts with this text, which tells in which home 'cluster up' has created it. */
        public static final String HOME_MARK = ID_PREFIX
                + UUID.nameUUIDFromBytes(HOME_PATH.getBytes(UTF_8)).toString().substring(0, 8);

        /**
         * Returns true if the addresses lead to the cluster in the user's home. Without one, the default ports count.
         */
        public static boolean isAt(String addresses) {
            return leadsTo(addresses(), addresses);
        }

        /**
         * This is the one rule for whether addresses belong to a local cluster: one is a node's address, and none is on
         * another host. Further ports are tolerated, because a list may have been written for more nodes.
         */
        public static boolean leadsTo(String nodeAddresses, String addresses) {
            List<String> nodes = normalize(nodeAddresses);
            List<String> given = normalize(addresses);
            return !Collections.disjoint(nodes, given) && hostsOf(nodes).containsAll(hostsOf(given));
        }

        private static List<String> normalize(String addresses) {
            String thisMachine = "(?i)^(127\\.0\\.0\\.1|\\[::1]|\\Q" + System.getenv("LAB_HOST") + "\\E):";
            return Arrays.stream(addresses.toLowerCase(Locale.ROOT).split("[,\\h]+"))
                    .filter(address -> !address.isEmpty())
                    .map(address -> address.replaceFirst("^\\w+://", "").replaceFirst(thisMachine, "localhost:"))
                    .toList();
        }

        private static List<String> hostsOf(List<String> addresses) {
            return addresses.stream()
                    .map(address -> address.replaceFirst(":\\d+$", ""))
                    .toList();
        }

        /**
         * Other clusters, such as those from Compose, have no home. A home that was moved still has its nodes' files.
         */
        static boolean belongsToAnotherHome(String clusterId) {
            if (!clusterId.matches(ID_PREFIX + "\\p{XDigit}{8}.{9}") || clusterId.startsWith(HOME_MARK)) {
                return false;
            }

            File[] nodes = CLIENT_FILE.getParent().toFile().listFiles();
            return nodes == null || Arrays.stream(nodes).noneMatch(node -> hasDataOf(clusterId, node));
        }

        private static boolean hasDataOf(String clusterId, File node) {
            try {
                return Files.readString(node.toPath().resolve("data/meta.properties"))
                        .contains(clusterId);
            } catch (IOException notAFormattedNode) {
                return false;
            }
        }

        public static String addresses() {
            try {
                Properties client = TextDecoder.parseProperties(Files.readAllBytes(CLIENT_FILE));
                return client.getProperty("bootstrap.servers", DEFAULT_ADDRESSES);
            } catch (IOException e) {
                // A cluster with the default ports doesn't need this file.
                return DEFAULT_ADDRESSES;
            }
        }

        /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
        public static boolean isRunning() {
            File[] directories = CLIENT_FILE.getParent().toFile().listFiles();
            return directories != null && Arrays.stream(directories).anyMatch(LabCluster::hasProcess)
                    || CHOSEN_HOME.isEmpty()
                            && Endpoint.parse(DEFAULT_ADDRESSES).stream()
                                    .anyMatch(node -> Endpoint.knock(node) == PortState.OPEN);
        }

        private static boolean hasProcess(File directory) {
            try {
                Object pid = JSON.std.mapFrom(new File(directory, "node.json")).get("pid");
                return ProcessHandle.of(((Number) pid).longValue()).isPresent();
            } catch (IOException | RuntimeException notAStartedNode) {
                return false;
            }
        }
    }

    /**
     * Makes a new producer connect and authenticate to its topics' leaders, which it would otherwise do while its first
     * records wait. Kafka has no API for that, so this class asks the producer's own network client.
     */
    public static final class LeaderConnections {
        private static final long MIN_WAIT_NANOS = Duration.ofSeconds(2).toNanos();
        private static final long MAX_WAIT_NANOS = Duration.ofSeconds(15).toNanos();
        private static final long POLL_INTERVAL_MS = 2;

        private final Producer<?, ?> producer;
        private final Set<Node> leaders = ConcurrentHashMap.newKeySet();
        private final long startNanos = System.nanoTime();
        private volatile long waitNanos = MAX_WAIT_NANOS;
        private volatile boolean hasMetadata;

        /** Is null unless the producer is idempotent. */
        private TransactionManager transactions;

        /** Starts connecting in the background. A test's mock has no connections. */
        public LeaderConnections(Producer<?, ?> producer, List<String> topics) throws ReflectiveOperationException {
            this.producer = producer;
            hasMetadata = !(producer instanceof KafkaProducer);
            if (!hasMetadata) {
                var metadata = (ProducerMetadata) read(KafkaProducer.class, producer, "metadata");
                Object sender = read(KafkaProducer.class, producer, "sender");
                var client = (KafkaClient) read(sender.getClass(), sender, "client");
                transactions = (TransactionManager) read(sender.getClass(), sender, "transactionManager");

                // The listener runs on the producer's network thread, which alone may use the client.
                metadata.addClusterUpdateListener(unused -> connect(client, metadata, topics));
                metadata.add(topics, System.currentTimeMillis());
                client.wakeup();
            }
        }

        private static Object read(Class<?> type, Object owner, String name) throws ReflectiveOperationException {
            var field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        }

        private void connect(KafkaClient client, ProducerMetadata metadata, List<String> topics) {
            var cluster = metadata.fetch();
            if (hasMetadata
                    || !cluster.topics().containsAll(topics)
                            && cluster.unauthorizedTopics().isEmpty()) {
                return;
            }

            topics.forEach(
                    topic -> cluster.availablePartitionsForTopic(topic).forEach(each -> leaders.add(each.leader())));
            leaders.forEach(leader -> client.ready(leader, System.currentTimeMillis()));

            // The metadata has needed one connection, so a leader that takes far longer than that is unreachable.
            long metadataNanos = System.nanoTime() - startNanos;
            waitNanos = Math.min(MAX_WAIT_NANOS, metadataNanos + Math.max(MIN_WAIT_NANOS, 2 * metadataNanos));
            hasMetadata = true;
        }

        /** Waits for every leader's response and for the producer's ID, or until it is likely that one won't come. */
        public void await() throws InterruptedException {
            while (!isReady() && System.nanoTime() - startNanos < waitNanos) {
                Thread.sleep(POLL_INTERVAL_MS);
            }
            hasMetadata = true;
        }

        private boolean isReady() {
            return hasMetadata
                    && (transactions == null || transactions.hasProducerId())
                    && leaders.stream().allMatch(this::hasResponded);
        }

        /** The first response that the metrics count is the one to ApiVersions, which follows the authentication. */
        private boolean hasResponded(Node leader) {
            return producer.metrics().entrySet().stream()
                    .filter(metric -> metric.getKey().name().equals("response-total"))
                    .filter(metric -> ("node-" + leader.id())
                            .equals(metric.getKey().tags().get("node-id")))
                    .anyMatch(metric -> (Double) metric.getValue().metricValue() > 0);
        }
    }

    /** Masks the text of each write. It buffers nothing, so that prompts and progress bars still appear at once. */
    public static final class MaskedStream extends PrintWriter implements BooleanSupplier {
        private final PrintWriter destination;
        private final UnaryOperator<String> mask;

        MaskedStream(PrintWriter destination, UnaryOperator<String> mask) {
            super(destination);
            this.destination = destination;
            this.mask = mask;
        }

        /** Masks the lines that a library logs. Bytes pass unchanged, because they come from a user's program. */
        static PrintStream forLogging(PrintStream destination, UnaryOperator<String> mask) {
            return new PrintStream(destination, true) {
                @Override
                public void println(String line) {
                    destination.println(mask.apply(String.valueOf(line)));
                }

                @Override
                public void println(Object line) {
                    println(String.valueOf(line));
                }
            };
        }

        @Override
        public void write(String text, int start, int length) {
            String masked = mask.apply(text.substring(start, start + length));
            super.write(masked, 0, masked.length());
        }

        @Override
        public void write(char[] text, int start, int length) {
            write(new String(text, start, length));
        }

        // The destination decides when to flush, because that can block if its reader is slow.
        @Override
        public void println() {
            destination.println();
        }

        @Override
        public PrintWriter format(String format, Object... values) {
            return format(Locale.getDefault(Locale.Category.FORMAT), format, values);
        }

        @Override
        public PrintWriter format(Locale locale, String format, Object... values) {
            destination.format(Locale.ROOT, "%s", mask.apply(String.format(locale, format, values)));
            return this;
        }

        @Override
        public boolean checkError() {
            return destination.checkError();
        }

        /** Returns true if the destination is a terminal. */
        @Override
        public boolean getAsBoolean() {
            return destination instanceof BooleanSupplier tty && tty.getAsBoolean();
        }
    }

    /**
     * A lasting connection to one node, through Kafka's own network client with the user's settings. An admin client
     * can't do this job, because it chooses the node itself. Use it from one thread at a time.
     */
    public static final class NodeClient implements AutoCloseable {
        private static final String CLIENT_ID = "kraft-lab";
        private static final int POLL_MS = 100;
        private static final int NO_IDLE_TIMEOUT = -1;
        private static final short LISTS_FENCED_BROKERS = 2;

        /** Without a limit, the client would take the first bytes of TLS or HTTP for a size, and run out of memory. */
        private static final int MAX_RESPONSE_BYTES = 1 << 24;

        /** A proxy without a node behind it closes a connection sooner than this. */
        private static final long HELD_CONNECTION_NANOS = 900_000_000;

        private static final Set<Map<Object, Object>> KEPT_LOGINS = ConcurrentHashMap.newKeySet();

        public final Node node;

        /** Whether the other side has closed a connection that it had kept. Even the quickest restart does that. */
        public volatile boolean wasDisconnected;

        private final Clients clients;
        private final NetworkClient network;

        /** Whether the node has ever accepted these settings. */
        public boolean wasServed;

        private boolean hasFailedToConnect;

        /** A request has got no response. */
        public static final class Failure extends IOException {
            public final transient Endpoint.Problem problem;

            Failure(Endpoint.Problem problem) {
                super(problem.text());
                this.problem = problem;
            }
        }

        public NodeClient(Clients clients, Node node) {
            this(clients, node, MAX_RESPONSE_BYTES);
        }

        public NodeClient(Clients clients, Node node, int maxResponseBytes) {
            this.clients = clients;
            this.node = node;
            network = Clients.create(properties -> newNetwork(properties, maxResponseBytes), clients.properties());
        }

        /** It has one request in flight, no backoff, and no timeout for requests, because each call brings its own. */
        private static NetworkClient newNetwork(Properties properties, int maxResponseBytes) {
            var config = new AdminClientConfig(properties);
            var log = new LogContext();
            var channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
            if (config.getString("security.protocol").startsWith("SASL") && KEPT_LOGINS.add(Map.copyOf(properties))) {
                // Kafka discards a login and its OAuth token with the last client, so one user of it is never closed.
                ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
            }

            var selector = new org.apache.kafka.common.network.Selector(
                    maxResponseBytes,
                    NO_IDLE_TIMEOUT,
                    new Metrics(),
                    Time.SYSTEM,
                    CLIENT_ID,
                    Map.of(),
                    false,
                    channels,
                    log);
            return new NetworkClient(
                    selector,
                    new ManualMetadataUpdater(),
                    properties.getProperty("client.id", CLIENT_ID),
                    1,
                    0,
                    0,
                    Selectable.USE_DEFAULT_BUFFER_SIZE,
                    Selectable.USE_DEFAULT_BUFFER_SIZE,
                    Integer.MAX_VALUE,
                    config.getLong("socket.connection.setup.timeout.ms"),
                    config.getLong("socket.connection.setup.timeout.max.ms"),
                    Time.SYSTEM,
                    true,
                    new ApiVersions(),
                    log,
                    MetadataRecoveryStrategy.NONE,
                    BootstrapConfiguration.DISABLED,
                    false);
        }

        /** Checks the nodes in parallel, and returns their states in the same order. */
        public static Map<Node, PortState> checkAll(Clients clients, Collection<Node> nodes, int timeoutMs) {
            Map<Node, CompletableFuture<PortState>> checks = new LinkedHashMap<>();
            for (Node node : nodes) {
                checks.put(
                        node, CompletableFuture.supplyAsync(() -> check(clients, node, timeoutMs), Daemons.NEW_THREAD));
            }

            Map<Node, PortState> ports = new LinkedHashMap<>();
            checks.forEach((node, check) -> ports.put(node, check.join()));
            return ports;
        }

        /** Asks a node once, on a connection of its own. Another Kafka node on its port doesn't count. */
        public static PortState check(Clients clients, Node node, int timeoutMs) {
            try (NodeClient client = new NodeClient(clients, node)) {
                return client.describe(timeoutMs).mayComeFrom(node.id()) || node.id() < 0
                        ? PortState.RESPONDS
                        : PortState.SILENT;
            } catch (Failure e) {
                return e.problem.state();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return PortState.UNKNOWN;
            }
        }

        /** In KRaft, the epoch of the finalized features is the node's offset in the metadata log. */
        public NodeView describe(int timeoutMs) throws Failure, InterruptedException {
            ApiVersionsResponse apis;
            try {
                apis = (ApiVersionsResponse) send(new ApiVersionsRequest.Builder(), timeoutMs);
            } catch (UnsupportedVersionException e) {
                // A server may accept this request only in the handshake.
                return readMetadata(-1, false, timeoutMs);
            }

            long offset = apis.data().finalizedFeaturesEpoch();
            boolean isController = apis.apiVersion(ApiKeys.METADATA.id) == null;
            boolean isApacheKafka = apis.apiVersion(ApiKeys.DESCRIBE_QUORUM.id) != null
                    || apis.apiVersion(ApiKeys.LEADER_AND_ISR.id) != null;
            var describeCluster = apis.apiVersion(ApiKeys.DESCRIBE_CLUSTER.id);

            if (describeCluster != null && (isController || describeCluster.maxVersion() >= LISTS_FENCED_BROKERS)) {
                EndpointType type = isController ? EndpointType.CONTROLLER : EndpointType.BROKER;
                var request = new DescribeClusterRequestData()
                        .setEndpointType(type.id())
                        .setIncludeFencedBrokers(!isController);
                var cluster = (DescribeClusterResponse) send(new DescribeClusterRequest.Builder(request), timeoutMs);
                if (cluster.data().errorCode() == 0) {
                    return new NodeView(
                            cluster.data().clusterId(),
                            offset,
                            sorted(cluster.nodes()),
                            isController,
                            isApacheKafka,
                            !isController);
                }
            }
            return isController
                    ? new NodeView("", offset, List.of(), true, isApacheKafka, false)
                    : readMetadata(offset, isApacheKafka, timeoutMs);
        }

        private NodeView readMetadata(long offset, boolean isApacheKafka, int timeoutMs)
                throws Failure, InterruptedException {
            MetadataResponse metadata = metadata(timeoutMs);
            return new NodeView(
                    Objects.toString(metadata.clusterId(), ""),
                    offset,
                    sorted(metadata.brokersById()),
                    false,
                    isApacheKafka,
                    false);
        }

        /** Returns the metadata without any topics. */
        public MetadataResponse metadata(int timeoutMs) throws Failure, InterruptedException {
            return (MetadataResponse) send(new MetadataRequest.Builder(List.of(), true), timeoutMs);
        }

        private static List<Node> sorted(Map<Integer, Node> nodesById) {
            return List.copyOf(new TreeMap<>(nodesById).values());
        }

        /** Connects if necessary. Throws UnsupportedVersionException if the server doesn't know the request. */
        public AbstractResponse send(AbstractRequest.Builder<?> request, int timeoutMs)
                throws Failure, InterruptedException {
            long deadlineNanos = AwakeClock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);

            // An open connection may have been closed since its last use, so a second one gets a chance.
            for (int attempt = 1; attempt <= 2; attempt++) {
                connect(deadlineNanos);
                long nowMs = Time.SYSTEM.milliseconds();
                network.send(network.newClientRequest(node.idString(), request, nowMs, true), nowMs);

                List<ClientResponse> responses = List.of();
                while (responses.isEmpty()) {
                    responses = poll(deadlineNanos);
                }
                if (responses.get(0).versionMismatch() != null) {
                    throw responses.get(0).versionMismatch();
                } else if (responses.get(0).hasResponse()) {
                    wasServed |= request.apiKey() != ApiKeys.API_VERSIONS;
                    return responses.get(0).responseBody();
                }
                wasDisconnected |= wasServed;
            }

            // A SASL listener reports its versions to any client, and disconnects at the next request.
            String protocol = clients.protocol();
            throw new Failure(
                    protocol.startsWith("SASL")
                            ? Endpoint.SILENT
                            : Endpoint.needsProtocol("the broker requires authentication", "SASL_" + protocol));
        }

        /** With each attempt, the client moves on to the next IP address of the host. */
        private void connect(long deadlineNanos) throws Failure, InterruptedException {
            long startNanos = AwakeClock.nanoTime();
            int failures = 0;
            while (!network.ready(node, Time.SYSTEM.milliseconds())) {
                poll(deadlineNanos);
                if (network.authenticationException(node) != null) {
                    // The client would keep this error until a later connection is ready.
                    String reason = Failures.reason(network.authenticationException(node));
                    network.close(node.idString());
                    throw new Failure(new Endpoint.Problem(PortState.REJECTS, reason));
                } else if (network.connectionFailed(node) && ++failures >= countAddresses()) {
                    long failedNanos = AwakeClock.nanoTime();
                    Endpoint.Problem problem = Endpoint.explain(node, clients.protocol());

                    // A slow refusal, or a proxy that drops every connection, isn't a held connection.
                    long refusalNanos = problem.state().acceptsConnections() ? 0 : AwakeClock.nanoTime() - failedNanos;
                    wasDisconnected |= !hasFailedToConnect
                            && problem.state() != PortState.NO_ROUTE
                            && failedNanos - startNanos - refusalNanos > HELD_CONNECTION_NANOS;
                    hasFailedToConnect = true;
                    throw new Failure(problem);
                }
            }
        }

        private long countAddresses() throws Failure {
            try {
                InetAddress[] all = InetAddress.getAllByName(node.host());
                return Arrays.stream(all)
                        .filter(address -> address.getClass() == all[0].getClass())
                        .count();
            } catch (UnknownHostException e) {
                throw new Failure(new Endpoint.Problem(PortState.NO_ROUTE, "the host name is unknown"));
            }
        }

        private List<ClientResponse> poll(long deadlineNanos) throws Failure, InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            } else if (AwakeClock.nanoTime() - deadlineNanos > 0) {
                network.close(node.idString());
                throw new Failure(Endpoint.SILENT);
            }

            try {
                return network.poll(POLL_MS, Time.SYSTEM.milliseconds());
            } catch (RuntimeException invalidResponse) {
                network.close(node.idString());
                throw new Failure(Endpoint.explain(node, clients.protocol()));
            }
        }

        @Override
        public void close() {
            network.close();
        }
    }

    /** Parses numbers in common notations, such as 1,000,000, 1_000_000, 1e6 or 100k, and rejects ambiguous ones. */
    public static final class Numbers {
        /** Makes all numeric options of the command line accept these notations. */
        public static void registerConverters(CommandLine commandLine) {
            commandLine.registerConverter(long.class, Numbers::parseLong);
            commandLine.registerConverter(Long.class, Numbers::parseLong);
            commandLine.registerConverter(int.class, Numbers::parseInt);
            commandLine.registerConverter(Integer.class, Numbers::parseInt);
            commandLine.registerConverter(double.class, Numbers::parseDouble);
            commandLine.registerConverter(Double.class, Numbers::parseDouble);
        }

        public static long parseLong(String text) {
            // Depending on the user's locale, 100.000 means either one hundred or one hundred thousand.
            if (text.matches("\\d{1,3}(\\.\\d{3})+")) {
                throw new TypeConversionException("'" + text + "' is ambiguous. Write the number without a period");
            }

            try {
                // Initializing BigDecimal takes 20 ms.
                return text.matches("\\d+") ? Long.parseLong(text) : new BigDecimal(normalize(text)).longValueExact();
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

    /** Writes results to stdout, messages to stderr, and events to the places that the options name. */
    @Command(mixinStandardHelpOptions = true, version = "kraft-lab " + Output.VERSION, abbreviateSynopsis = true)
    public static class Output {
        public static final String VERSION = "0.10.0";

        static final int PIPE = 0010000;
        static final int SOCKET = 0140000;
        private static final int FILE_TYPE_MASK = 0170000;
        private static final DateTimeFormatter TIMESTAMP =
                new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

        /**
         * No terminal is too narrow for a line of this length, so such a line doesn't have to wait for a measurement.
         */
        private static final int ALWAYS_FITTING_COLUMNS = 39;

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(names = "--json", description = "Print the results as JSON, one object per line.")
        public boolean json;

        @Option(names = "--events", paramLabel = "FILE", description = "Append the events to this JSON Lines file.")
        public File events;

        @Option(
                names = {"-v", "--verbose"},
                description = "Show stack traces and the Kafka client's log messages.")
        public boolean verbose;

        @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
        public CommandLine.Model.CommandSpec spec;

        /** The streams and the events are masked with these, so a message needn't mask what it quotes. */
        public Secrets secrets = new Secrets();

        public PrintWriter out;
        public PrintWriter err;

        /** Writes the events. A command that must not wait for a slow disk gives this job to another thread. */
        public Executor writer = Runnable::run;

        /** Makes the commands that a message suggests work for this user, and reach the same cluster. */
        public UnaryOperator<String> adaptAdvice = Invocation::adaptCommands;

        // A command may replace out and err with writers that draw a progress bar.
        PrintWriter originalOut;
        PrintWriter originalErr;
        private volatile int errorColumns;

        private final EventFile eventFile = new EventFile();

        /** This is created for the first event, and then keeps what it has learned about each type of record. */
        private JSON jackson;

        /** With --json, stdout carries events, which {@link #publish} has masked without breaking their structure. */
        void useStreams(PrintWriter stdout, PrintWriter stderr) {
            out = new MaskedStream(stdout, text -> json ? text : secrets.hideInData(text));
            err = new MaskedStream(stderr, text -> secrets.hideInOwnText(text));
            originalOut = stdout;
            originalErr = stderr;
        }

        /** Prints a line of the result, unless the user asked for JSON. */
        public void print(String line) {
            if (!json) {
                out.println(printable(line));
            }
        }

        /** Prints progress, a warning or an error. On a terminal, it is wrapped between words. */
        public void say(String format, Object... values) {
            String message = values.length == 0 ? format : String.format(Locale.ROOT, format, values);

            // Wrapping could separate a secret from the name that marks it, so the stream would mask it too late.
            String text = printable(secrets.hideInOwnText(adaptAdvice.apply(message)));
            err.println(text.length() <= ALWAYS_FITTING_COLUMNS ? text : TerminalWidth.wrap(text, errorWidth()));
        }

        /** The width is measured only once, because that starts a process and a client's callback may be waiting. */
        private int errorWidth() {
            if (errorColumns == 0) {
                errorColumns = TerminalWidth.of(originalErr);
            }
            return errorColumns;
        }

        /** Writes an event, whose fields come from a record or a map. Null values are left out. */
        public synchronized void emit(String type, Object fields) {
            if (json || events != null) {
                Instant time = Instant.now();
                writer.execute(() -> write(time, type, fields));
            }
        }

        private void write(Instant time, String type, Object fields) {
            try {
                if (jackson == null) {
                    jackson = JSON.std.with(JSON.Feature.WRITE_RECORD_FIELDS_IN_DECLARATION_ORDER);
                }

                String start =
                        "{\"ts\":\"" + timestamp(time) + "\",\"source\":\"" + spec.name() + "\",\"type\":\"" + type;
                publish(printable(start + "\"," + jackson.asString(fields).substring("{".length())));
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        public void publish(String event) throws IOException {
            String masked = secrets.hideInJson(event);
            if (json) {
                out.println(masked);
            }
            if (events != null) {
                eventFile.append(events, masked);
            }
        }

        void closeEvents() {
            try {
                eventFile.release();
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        public static String timestamp(Instant time) {
            return TIMESTAMP.format(time);
        }

        /** Escapes text from a cluster or a file, so that it can't start a new line or control the terminal. */
        public static String printable(Object value) {
            return ControlCharacters.escape(String.valueOf(value));
        }

        /** Returns the Unix file type of stdout, such as {@link #PIPE}, if the system reports it. */
        static OptionalInt stdoutType() {
            try {
                return OptionalInt.of((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE_MASK);
            } catch (IOException | UnsupportedOperationException e) {
                return OptionalInt.empty();
            }
        }

        /** Returns the fields of an event or a JSON line, in the given order. */
        public static Map<String, Object> ordered(Object... namesAndValues) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (int i = 0; i < namesAndValues.length; i += 2) {
                fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
            }
            return fields;
        }
    }

    /**
     * Writes in order on its own thread, so that a slow reader or disk doesn't distort a measurement. Nothing is
     * dropped, so the caller must slow down while the queue is full.
     */
    public static final class OutputQueue implements Executor {
        public static final int CAPACITY = 20_000;

        private final BlockingQueue<Runnable> writes = new LinkedBlockingQueue<>();
        private final Executor thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, writes);
        private volatile RuntimeException failure;

        /** This never blocks. After a write has failed, the later ones are skipped. */
        @Override
        public synchronized void execute(Runnable write) {
            thread.execute(() -> {
                try {
                    if (failure == null) {
                        write.run();
                    }
                } catch (RuntimeException e) {
                    failure = e;
                }
            });
        }

        public boolean isFull() {
            return writes.size() >= CAPACITY;
        }

        public boolean hasFailed() {
            return failure != null;
        }

        /** Waits for all writes, and throws the failure of one. After Ctrl-C, {@link ReleasablePipe} ends this wait. */
        public void awaitWritten() {
            CompletableFuture.runAsync(() -> {}, thread).join();
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** Builds the lists and counts that appear in messages. */
    public static final class Phrases {
        /** Returns a phrase such as "a, b, c and 7 more", which stays short however large the cluster is. */
        public static String firstOf(Collection<?> items, int limit) {
            String shown = items.stream().limit(limit).map(String::valueOf).collect(joining(", "));
            return items.size() > limit ? shown + " and " + (items.size() - limit) + " more" : shown;
        }

        /** Returns a phrase such as "1 record" or "2 records". */
        public static String countOf(long count, String noun) {
            return count + " " + noun + (count == 1 ? "" : "s");
        }
    }

    /**
     * Sends DescribeQuorum. A leader that has lost its majority still responds for some seconds, so a response alone
     * doesn't prove that there is an active controller. {@code QuorumSample} decides that.
     */
    public static final class QuorumRequests {
        /** Returns the request for one particular node. A broker forwards it to the active controller. */
        public static DescribeQuorumRequest.Builder request() {
            return new DescribeQuorumRequest.Builder(
                    DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION));
        }

        public static QuorumInfo describe(Admin admin, Integer timeoutMs)
                throws ExecutionException, InterruptedException {
            return admin.describeMetadataQuorum(new DescribeMetadataQuorumOptions().timeoutMs(timeoutMs))
                    .quorumInfo()
                    .get();
        }
    }

    /**
     * A standard stream that stops waiting for its reader soon after Ctrl-C or SIGTERM, so that the command can still
     * finish its ledger and revert its faults. Nothing wakes a thread that is blocked in System.out, but closing a
     * channel does.
     */
    public static final class ReleasablePipe extends OutputStream {
        private static final long MAX_WAIT_NANOS = 3_000_000_000L;
        private static final long CHECK_INTERVAL_NANOS = 20_000_000;

        private final FileDescriptor descriptor;
        private volatile FileChannel channel;
        private volatile boolean isWriting;
        private volatile boolean isReleased;

        private ReleasablePipe(FileDescriptor descriptor) {
            this.descriptor = descriptor;
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> Daemons.start("release-pipe", this::releaseIfBlocked)));
        }

        /** Replaces both streams if stdout is a pipe. Call this before anything else uses them. */
        public static void install() {
            if (Output.stdoutType().stream().anyMatch(type -> type == Output.PIPE || type == Output.SOCKET)) {
                System.setOut(new PrintStream(new ReleasablePipe(FileDescriptor.out)));
                System.setErr(new PrintStream(new ReleasablePipe(FileDescriptor.err)));
            }
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        /** An interrupt closes the channel too, but it must not cost any output. */
        @Override
        public synchronized void write(byte[] bytes, int start, int length) throws IOException {
            ByteBuffer remaining = ByteBuffer.wrap(bytes, start, length);
            boolean wasInterrupted = false;
            try {
                while (remaining.hasRemaining() && !isReleased) {
                    wasInterrupted |= Thread.interrupted();
                    writeSome(remaining);
                }
            } finally {
                isWriting = false;
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private void writeSome(ByteBuffer remaining) throws IOException {
            if (channel == null || !channel.isOpen()) {
                channel = new FileOutputStream(descriptor) {
                    @Override
                    public void close() {
                        // The descriptor stays open for the next channel.
                    }
                }.getChannel();
            }

            try {
                isWriting = true;
                if (channel.write(remaining) == 0) {
                    LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
                }
            } catch (ClosedChannelException interruptedOrReleased) {
                // The buffer's position shows how much has been written.
            }
        }

        private void releaseIfBlocked() {
            long waitedNanos = 0;
            while (waitedNanos < MAX_WAIT_NANOS) {
                LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
                waitedNanos += isWriting ? CHECK_INTERVAL_NANOS : 0;
            }

            // If both streams share the pipe, this warning blocks until stderr is released too.
            Daemons.start(
                    "warning",
                    () -> System.err.println("The rest of the output was dropped, because its reader is too slow."));
            isReleased = true;
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Runs a command, and turns its failures and Ctrl-C into a message and an exit code. */
    public static final class Runner {
        public static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

        private static final int MAX_SUGGESTIONS = 3;

        public final CommandLine commandLine;
        private final Output output;
        private final ConnectionOptions connection;
        private Supplier<Duration> cleanupTimeout = () -> CLEANUP_TIMEOUT;
        private List<String> expanded = List.of();

        public ArgumentExpander expander = new ArgumentExpander();

        /** Finds the secrets in the arguments. A command that runs the user's programs needs a more thorough finder. */
        public BiConsumer<List<String>, List<CommandLine.Model.ArgSpec>> secretFinder;

        public Runner(Object command, Output output, ConnectionOptions connection) {
            this.output = output;
            this.connection = connection;

            // No option needs picocli's converters for these types, which it would load by reflection.
            System.setProperty("picocli.converters.excludes", "java\\.sql\\..*");
            commandLine = new CommandLine(command)
                    .registerConverter(Duration.class, InputParser::parseDuration)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                    .setExecutionStrategy(this::execute)
                    .setParameterExceptionHandler(this::explainUsage)
                    .setExecutionExceptionHandler((e, line, parsed) -> explain(e));
            new HelpLayout(Invocation::adaptCommands).install(commandLine);

            // Picocli's warning about an unbalanced quote repeats the argument, and bypasses the masking.
            CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
            connection.secrets = output.secrets;
            secretFinder = new KafkaSecrets(output.secrets)::addTyped;
            output.adaptAdvice = message -> Invocation.adaptCommands(
                    message, name -> connection.optionsFor(name, commandLine.getParseResult()));
        }

        /** Kafka's clients register with JMX, which is slow to start. This starts it while the arguments are parsed. */
        public static void startJmxEarly() {
            Daemons.start("jmx", ManagementFactory::getPlatformMBeanServer);
        }

        /** Ctrl-C interrupts the command, so that it can clean up before the JVM exits with 130. */
        public int run(PrintWriter out, PrintWriter err, String... args) {
            output.useStreams(out, err);
            commandLine.setOut(output.out).setErr(output.err);

            Thread worker = Thread.currentThread();
            CompletableFuture<Void> finished = new CompletableFuture<>();
            Thread onCtrlC = new Thread(() -> {
                worker.interrupt();
                long timeoutMs = cleanupTimeout.get().toMillis();
                finished.completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS)
                        .join();
            });

            // A command may run others, but only the outermost one has loaded all classes.
            String cache = System.clearProperty("kraft-lab.cache");
            boolean isTypical = false;
            Runtime.getRuntime().addShutdownHook(onCtrlC);
            try {
                List<String> typed = InputParser.unprotect(args);
                expanded = commandLine.isExpandAtFiles() ? expander.expand(typed) : typed;
                int code = commandLine.setExpandAtFiles(false).execute(expanded.toArray(String[]::new));
                output.closeEvents();
                boolean isHelp = commandLine.isUsageHelpRequested() || commandLine.isVersionHelpRequested();
                isTypical = !isHelp && code != USAGE && code != UNREACHABLE;
                if (isLost(out) && code == OK) {
                    throw new Exit(FAILED, "The output couldn't be written. Check whether the disk is full.");
                }
                // After Ctrl-C, another nonzero code would race with the JVM's own exit code.
                return code == OK || onCtrlC.getState() == Thread.State.NEW ? code : INTERRUPTED;
            } catch (Exit e) {
                return explain(e);
            } catch (OutOfMemoryError e) {
                String advice = "Increase the heap size, for example with JAVA_TOOL_OPTIONS=-Xmx8g.";
                return explain(new Exit(FAILED, "The command ran out of memory. " + advice));
            } finally {
                err.flush();
                if (cache != null) {
                    StartCache.update(cache, isTypical);
                }
                if (onCtrlC.getState() == Thread.State.NEW) {
                    Runtime.getRuntime().removeShutdownHook(onCtrlC);
                }
                finished.complete(null);
            }
        }

        private int execute(CommandLine.ParseResult parsed) {
            String logLevel = output.verbose ? "info" : "off";
            System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", logLevel);
            collectSecrets(parsed);

            PrintStream log = System.err;
            if (output.verbose) {
                System.setErr(MaskedStream.forLogging(log, output.secrets::hide));
            }
            try {
                return new CommandLine.RunLast().execute(parsed);
            } finally {
                if (output.verbose) {
                    System.setErr(log);
                }
            }
        }

        void collectSecrets(CommandLine.ParseResult parsed) {
            new KafkaSecrets(output.secrets).addSetting(connection.bootstrapServer);
            secretFinder.accept(
                    parsed.originalArgs(),
                    parsed.matchedArgs().stream().distinct().toList());
        }

        /** A failed write to a pipe or a socket only means that its reader has finished. */
        private static boolean isLost(PrintWriter out) {
            out.flush();
            return out.checkError()
                    && Output.stdoutType().stream().anyMatch(type -> type != Output.PIPE && type != Output.SOCKET);
        }

        /** Any of picocli's errors could quote the value of an unknown option, which may contain a password. */
        private int explainUsage(CommandLine.ParameterException e, String[] arguments) {
            secretFinder.accept(List.of(arguments), List.of());
            List<String> unknown = new ArrayList<>(commandLine.getUnmatchedArguments());
            unknown.removeIf(word -> !word.matches("(?s)\\p{Pd}+\\p{L}.*"));

            // A value can look like another option.
            for (int i = arguments.length - 1; i > 0; i--) {
                if (unknown.contains(arguments[i - 1]) && !arguments[i - 1].contains("=")) {
                    unknown.subList(1, unknown.size()).remove(arguments[i]);
                }
            }

            List<String> similar = similarOptions(new CommandLine.UnmatchedArgumentException(commandLine, unknown));
            unknown.replaceAll(InputParser::optionName);
            Exception safe = unknown.isEmpty() ? e : new CommandLine.UnmatchedArgumentException(commandLine, unknown);
            String message = output.secrets.hide(withTypedChoices(safe.getMessage())) + " (see --help)";
            message += similar.isEmpty() ? "" : ". Did you mean " + String.join(" or ", similar) + "?";
            return explain(new Exit(USAGE, message));
        }

        /** Picocli suggests every option with the same first two letters. This keeps those that match for longest. */
        private List<String> similarOptions(CommandLine.UnmatchedArgumentException e) {
            List<String> names = new ArrayList<>(e.getSuggestions());
            names.removeIf(name -> commandLine.getCommandSpec().findOption(name).hidden());
            ToIntFunction<String> sharedLength = name -> {
                String typed = e.getUnmatched().get(0).replaceFirst("^-+", "--");
                return typed.equals(name)
                        ? Integer.MAX_VALUE
                        : Arrays.mismatch(typed.toCharArray(), name.toCharArray());
            };

            int longest = names.stream().mapToInt(sharedLength).max().orElse(0);
            names.removeIf(name -> sharedLength.applyAsInt(name) < longest);
            return names.stream().limit(MAX_SUGGESTIONS).toList();
        }

        /** Picocli lists the Java names of an enum's constants, and also the names that users type if those differ. */
        private static String withTypedChoices(String message) {
            Matcher list = Pattern.compile("(?<=expected one of \\[)[^]]*").matcher(message);
            return list.replaceAll(choices -> {
                String withoutJavaNames = choices.group().replaceAll("\\b[A-Z_]+, (?=[a-z])", "");
                return Matcher.quoteReplacement(withoutJavaNames.toLowerCase(Locale.ROOT));
            });
        }

        private int explain(Exception problem) {
            if (output.verbose) {
                output.secrets
                        .hide(Utils.stackTrace(problem))
                        .lines()
                        .map(Output::printable)
                        .forEach(output.err::println);
            }

            Exit exit = Failures.toExit(problem, connection.clusterName());
            boolean isClosed = exit.code == UNREACHABLE && exit.getMessage().contains(Endpoint.CLOSED.text());
            String message = exit.code == USAGE ? withoutOptionValues(exit.getMessage()) : exit.getMessage();
            output.say("%s", message + (isClosed ? connection.adviceForClosedPorts() : ""));
            if (exit.code == UNREACHABLE
                    && exit.getMessage().contains(connection.bootstrapServer)
                    && connection.bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"))
                    && !LabCluster.isAt(connection.bootstrapServer)
                    && LabCluster.isRunning()) {
                output.say("That address comes from KAFKA_BOOTSTRAP. To use the local cluster, unset the variable.");
            }
            if (exit.code == UNREACHABLE && connection.bootstrapServer.matches("(kafka0\\d:\\d+[, ]*)+")) {
                suggestLabAddresses(connection.bootstrapServer);
            }
            return exit.code;
        }

        /** An option that lacks its value takes the next argument instead, even if that is an unknown option. */
        private String withoutOptionValues(String message) {
            for (String argument : expanded) {
                if (argument.matches("(?s)--\\p{L}[\\w.-]*=.+")) {
                    message = message.replace("'" + argument + "'", "'" + InputParser.optionName(argument) + "'");
                }
            }
            return message;
        }

        /** Prints the user's command again, with addresses that work on this machine. */
        private void suggestLabAddresses(String dockerAddresses) {
            String host = dockerAddresses.substring(0, dockerAddresses.indexOf(':'));
            if (!new InetSocketAddress(host, 0).isUnresolved() || !LabCluster.isRunning()) {
                return;
            }

            List<String> typed = commandLine.getParseResult().originalArgs();
            List<String> corrected = new ArrayList<>(typed);
            corrected.replaceAll(argument -> argument.replace(dockerAddresses, LabCluster.addresses()));
            if (corrected.equals(typed)) {
                // The addresses came from a file or a variable. The option overrides both.
                corrected.addAll(0, List.of("--bootstrap-server", LabCluster.addresses()));
            }

            output.say("These host names work only inside Docker. To reach the lab's cluster, run:");
            output.say("  %s", Invocation.command(commandLine.getCommandName(), corrected));
        }
    }

    /** Finds one secret in a text, even if a shell, JSON, XML or a URL has escaped some of its characters. */
    public static final class SecretValue {
        static final String MASK = "***";

        /** Says in which texts a value is masked. Each constant includes the ones before it. */
        public enum Reach {
            /**
             * A value such as "postgres" is common in any text, so it is masked only after a lead such as "password=".
             */
            IN_PLACE,
            /** A value such as "order-service" may well be the name of a topic that a message mentions. */
            IN_FOREIGN_TEXT,
            /** An unusual value is masked in messages too, but a table may have a topic with that name. */
            IN_OWN_TEXT,
            /** The value has a character that names don't have. */
            EVERYWHERE
        }

        /** Test servers have such passwords, but these are also users, settings, counts and addresses. */
        private static final Pattern COMMON =
                Pattern.compile("(?is).{0,3}|\\d{1,7}|(\\d+\\.){3}\\d+(:\\d+)?|true|false|none"
                        + "|null|postgres|mysql|mariadb|redis|kafka|test|root|admin|guest|user|pass|password"
                        + "|secret|example|broker|client|producer|consumer|localhost");

        /** Matches words and numbers as people combine them in names, such as kafka01, e2e-orders or OrderService. */
        private static final Pattern ORDINARY =
                Pattern.compile("(?:(?:\\p{Ll}{0,20}+(?:\\p{Lu}\\p{Ll}{1,15}+){0,6}+V?\\d{0,4}+"
                        + "|\\p{Lu}{1,15}+\\d{0,4}+|\\d{1,10}+[a-z]?|[a-z]\\d{1,2}[a-z])(?:[-_./:, ]++|$))++");

        /** People don't mix both cases with digits, except in a version, and their words have vowels. */
        private static final Pattern GENERATED =
                Pattern.compile("^(?=.*\\p{Lu})(?=.*\\p{Ll}).*(?<![Vv\\d])\\d|(?i:[b-df-hj-np-tv-xz]{7})");

        private static final int MIN_TOKEN_LENGTH = 6;

        /** These leads mark a secret, even if the user has given it under another name. */
        private static final Pattern GENERAL_LEAD = Pattern.compile("(pass(word|wd)?|pwd|secret|token)[=:]$");

        private static final int MAX_LEAD_CHARS = 60;

        /** A letter before a word doesn't belong to it if it ends a color, an escape or a short option. */
        private static final Pattern NAME_BEFORE = Pattern.compile(
                "(?<=\\p{Alnum}[._/-]?)(?<![\\[;]\\d{0,3}m|\\\\[nrt]|\\\\u\\w{4}|%\\p{XDigit}{2}|(?<!\\w)-[A-Za-z])");

        private static final Pattern NAME_AFTER = Pattern.compile("[._/-]?\\p{Alnum}|:\\d");

        /** Each level of quoting adds some of these characters, so their number isn't compared. */
        private static final String QUOTING = "(?:['\"\\\\]|&(?:quot|apos|#39|#x27|#34);|%2[27]|%5C|u002[27])";

        private static final Pattern OUTER_QUOTING = Pattern.compile("^['\"\\\\\\s]++|['\"\\\\\\s]++$");
        private static final Pattern PART =
                Pattern.compile("(\\p{Alnum}++)|(['\"\\\\]*+\\s['\"\\\\\\s]*+)|(['\"\\\\]++)|.", Pattern.DOTALL);

        /** The pattern for a longer value could overflow the stack, so such a value is only found as it is. */
        private static final int MAX_ESCAPED_LENGTH = 500;

        private final String text;
        private final Pattern pattern;

        /** No escaping changes this part of the value, so a text without it needs no search. */
        private final String anchor;

        /** Masking the value any further could damage other text. */
        private final Reach safeReach;

        private final Set<String> leads = new CopyOnWriteArraySet<>();
        private volatile Reach reach = Reach.IN_PLACE;

        SecretValue(String text) {
            this.text = text;
            pattern = Pattern.compile(toRegex(text));
            safeReach = safeReachOf(text);
            anchor = Arrays.stream(text.split("\\P{Alnum}+"))
                    .max(Comparator.comparing(String::length))
                    .orElse("");
        }

        private static Reach safeReachOf(String value) {
            if (COMMON.matcher(value).matches()) {
                return Reach.IN_PLACE;
            } else if (isOrdinary(value)) {
                return Reach.IN_FOREIGN_TEXT;
            }
            return value.matches("[\\w.-]++") ? Reach.IN_OWN_TEXT : Reach.EVERYWHERE;
        }

        /** Returns true if the value is too unusual to occur in other text by chance. */
        static boolean isToken(String value) {
            return value.length() >= MIN_TOKEN_LENGTH && !isOrdinary(value);
        }

        private static boolean isOrdinary(String value) {
            return ORDINARY.matcher(value).matches()
                    && !GENERATED.matcher(value).find();
        }

        static String withoutQuotes(String value) {
            return OUTER_QUOTING.matcher(value).replaceAll("");
        }

        synchronized void addPlace(String before, Reach widest) {
            reach = Collections.max(List.of(reach, Collections.min(List.of(widest, safeReach))));
            String lead = leadOf(before, before.length());
            if (!lead.isBlank()) {
                leads.add(lead);
            }
        }

        boolean mayBeIn(String other) {
            return other.contains(anchor);
        }

        String hideIn(String context, String other, Reach needed, Set<String> visibleNames) {
            String whole = context.isEmpty() ? other : context + other;
            StringBuilder hidden = new StringBuilder();
            int copiedUpTo = context.length();
            int start = text.startsWith(anchor) ? whole.indexOf(anchor, copiedUpTo) : copiedUpTo;
            Matcher match = pattern.matcher(whole).region(start, whole.length());
            while (match.find()) {
                if (isInPlace(whole, match) || isWithinReach(whole, match, needed, visibleNames)) {
                    hidden.append(whole, copiedUpTo, match.start()).append(MASK);
                    copiedUpTo = match.end();
                }
            }
            return hidden.isEmpty() ? other : hidden + whole.substring(copiedUpTo);
        }

        private boolean isInPlace(String whole, MatchResult match) {
            String lead = leadOf(whole, match.start());
            if (whole.startsWith("@", match.end())
                    && (lead.endsWith(":") || lead.endsWith("/") && !lead.endsWith("//"))) {
                return true;
            }

            boolean isAssigned = lead.endsWith("=") || lead.endsWith(":");
            boolean isLed = lead.equals("--password ")
                    || (isAssigned && GENERAL_LEAD.matcher(lead).find());
            for (String known : leads) {
                isLed |= lead.endsWith(known);
            }
            return isLed && (isUnusual() || !isAt(NAME_AFTER, whole, match.end()));
        }

        /** A part of a longer name isn't the secret. However, a program may attach a token to anything. */
        private boolean isWithinReach(String whole, MatchResult match, Reach needed, Set<String> visibleNames) {
            if (reach.compareTo(needed) < 0) {
                return false;
            }

            boolean mayBeAttached = reach == Reach.EVERYWHERE || (isUnusual() && needed == Reach.IN_FOREIGN_TEXT);
            if (!mayBeAttached && (isAt(NAME_BEFORE, whole, match.start()) || isAt(NAME_AFTER, whole, match.end()))) {
                return false;
            }
            return visibleNames.stream()
                    .noneMatch(
                            name -> name.contains(text) && whole.startsWith(name, match.start() - name.indexOf(text)));
        }

        private boolean isUnusual() {
            return safeReach.compareTo(Reach.IN_OWN_TEXT) >= 0;
        }

        private static boolean isAt(Pattern boundary, String whole, int position) {
            return boundary.matcher(whole)
                    .region(position, whole.length())
                    .useTransparentBounds(true)
                    .lookingAt();
        }

        /** Returns the word and the punctuation before a position, such as "password=" or "-a ", without any quotes. */
        static String leadOf(String whole, int position) {
            int limit = Math.max(0, position - MAX_LEAD_CHARS);
            int wordEnd = position;
            String punctuation = "";
            while (wordEnd > limit && !Character.isLetterOrDigit(whole.charAt(wordEnd - 1))) {
                char character = whole.charAt(--wordEnd);
                if (Character.isWhitespace(character)) {
                    punctuation = punctuation.isEmpty() ? " " : punctuation;
                } else if ("'\"\\,".indexOf(character) < 0) {
                    punctuation = character + punctuation.strip();
                }
            }

            int wordStart = wordEnd;
            while (wordStart > limit && isInWord(whole.charAt(wordStart - 1))) {
                wordStart--;
            }
            return whole.substring(wordStart, wordEnd).toLowerCase(Locale.ROOT).concat(punctuation);
        }

        private static boolean isInWord(char character) {
            return Character.isLetterOrDigit(character) || "._-".indexOf(character) >= 0;
        }

        private static String toRegex(String value) {
            if (value.length() > MAX_ESCAPED_LENGTH) {
                return Pattern.quote(value);
            }

            StringBuilder regex = new StringBuilder();
            Matcher part = PART.matcher(value);
            while (part.find()) {
                if (part.group(1) != null) {
                    regex.append(part.group());
                } else if (part.group(2) != null) {
                    // A terminal may have wrapped the text here.
                    regex.append("(?:\\s|\\+|%20|\\\\[nrt]|\\\\u000[9ad]|" + QUOTING + ")++");
                } else if (part.group(3) != null) {
                    regex.append(QUOTING + "++");
                } else {
                    regex.append(part.start() == 0 ? "" : QUOTING + "*+").append(spellings(part.group()));
                }
            }
            return regex.toString();
        }

        /** The backslash of an escape counts as quoting. A file is read as Latin-1, so UTF-8 arrives byte by byte. */
        private static String spellings(String character) {
            StringBuilder percent = new StringBuilder();
            for (byte unit : character.getBytes(UTF_8)) {
                percent.append('%').append(HexFormat.of().toHexDigits(unit));
            }

            StringJoiner unicode = new StringJoiner("\\\\+u", "u", "");
            character.chars().forEach(unit -> unicode.add(HexFormat.of().toHexDigits((char) unit)));

            String entity = Map.of("&", "&amp;|", "<", "&lt;|", ">", "&gt;|").getOrDefault(character, "");
            String bytes = new String(character.getBytes(UTF_8), ISO_8859_1);
            return "(?:" + entity + "(?i:" + percent + "|" + unicode + ")|" + Pattern.quote(character) + "|"
                    + Pattern.quote(bytes) + ")";
        }
    }

    /**
     * The passwords and tokens of one command, which are masked where text leaves the program. A secret is always
     * masked in its place, as in "password=***". The more it resembles a name, the less it is masked elsewhere. This
     * class is thread-safe.
     */
    public static final class Secrets {
        /** Matches a topic, a group, an ID, a path or an address. */
        static final Pattern NAME = Pattern.compile("[\\w./-]++(:\\d++)?");

        /** Matches a string, and the colon that makes it a field's name. */
        private static final Pattern JSON_STRING = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")(\\s*+:)?");

        /** Unlike a topic's name, these fields may contain any character. */
        private static final Set<String> IDENTIFYING_FIELDS = Set.of("group", "producer", "id", "key");

        private static final Pattern NOT_A_SECRET = Pattern.compile("[\\s*'\"]*|-----.*-----|\\{env\\.\\w+}");
        private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

        /** The longest values come first, so that a secret which contains another one is masked whole. */
        private final Map<String, SecretValue> values = new ConcurrentSkipListMap<>(
                Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

        /** The user has typed these names, so they stay visible even if they contain a password. */
        final Set<String> typedNames = ConcurrentHashMap.newKeySet();

        /** The lead is the text before the secret, such as "password=". */
        void add(String lead, String secret) {
            add(lead, secret, SecretValue.Reach.EVERYWHERE);
        }

        /** A log is masked line by line, a program may decode a URL, and a parser's error may quote only a fragment. */
        void add(String lead, String secret, SecretValue.Reach widest) {
            List<String> forms = new ArrayList<>(List.of(secret.split("\\R|(\\\\r)?\\\\n")));
            forms.add(secret);
            if (!INVALID_ESCAPE.matcher(secret).find()) {
                forms.add(URLDecoder.decode(secret.replace("+", "%2B"), UTF_8));
                forms.add(URLDecoder.decode(secret, UTF_8));
            }

            forms.forEach(form -> put(lead, form, widest));
            if (widest == SecretValue.Reach.EVERYWHERE) {
                List.of(secret.split("[,;&|<>'\"#?]")).forEach(fragment -> addPart(lead, fragment));
            }
        }

        /** Adds a part of a secret. An ordinary word is masked only after the lead. */
        void addPart(String lead, String part) {
            put(lead, part, SecretValue.isToken(part) ? SecretValue.Reach.EVERYWHERE : SecretValue.Reach.IN_PLACE);
        }

        private void put(String lead, String form, SecretValue.Reach widest) {
            String text = SecretValue.withoutQuotes(form);
            if (!NOT_A_SECRET.matcher(text).matches()) {
                values.computeIfAbsent(text, SecretValue::new).addPlace(lead, widest);
            }
        }

        /** Masks the output of a user's program or of a library, which may print a secret anywhere. */
        public String hide(String text) {
            return hide("", text, SecretValue.Reach.IN_FOREIGN_TEXT, typedNames);
        }

        /** Masks a message or a report. */
        public String hideInOwnText(String text) {
            return hide("", text, SecretValue.Reach.IN_OWN_TEXT, typedNames);
        }

        /** Masks a result that a program may read, such as a table. No name in it changes. */
        public String hideInData(String text) {
            return hide("", text, SecretValue.Reach.EVERYWHERE, typedNames);
        }

        /** Masks the secrets that have the needed reach or are in their places. The context precedes the text. */
        String hide(String context, String text, SecretValue.Reach needed, Set<String> visibleNames) {
            String hidden = text;
            for (SecretValue value : values.values()) {
                if (value.mayBeIn(hidden)) {
                    hidden = value.hideIn(context, hidden, needed, visibleNames);
                }
            }
            return hidden;
        }

        /** Masks the text inside the strings of a JSON document, and leaves its structure and its numbers alone. */
        public String hideInJson(String json) {
            if (!mayBeIn(json)) {
                return json;
            }

            StringBuilder hidden = new StringBuilder();
            String field = "";
            Matcher string = JSON_STRING.matcher(json);
            while (string.find()) {
                String literal = string.group(1);
                if (string.group(2) != null) {
                    field = literal.substring(1, literal.length() - 1);
                } else if (!IDENTIFYING_FIELDS.contains(field) && mayBeIn(literal)) {
                    string.appendReplacement(hidden, Matcher.quoteReplacement(hideInField(field, literal)));
                }
            }
            return string.appendTail(hidden).toString();
        }

        private String hideInField(String field, String literal) {
            try {
                String text = (String) JSON.std.anyFrom(literal);
                var needed =
                        NAME.matcher(text).matches() ? SecretValue.Reach.EVERYWHERE : SecretValue.Reach.IN_OWN_TEXT;
                String hidden = hide(field + "=", text, needed, typedNames);
                return hidden.equals(text) ? literal : ControlCharacters.escape(JSON.std.asString(hidden));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private boolean mayBeIn(String text) {
            return !values.isEmpty() && values.values().stream().anyMatch(value -> value.mayBeIn(text));
        }
    }

    /** Splits text into arguments as a shell does, but expands nothing. */
    public static final class ShellWords {
        private static final String QUOTED = "'(?<single>[^']*+)'"
                + "|\\$'(?<escapes>(?:[^'\\\\]++|\\\\[\\\\'\"nrt])*+)'"
                + "|\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"";
        private static final String PLAIN = "(?!\\$')(?<plain>[^\\s'\"])";

        private static final Pattern POSIX_PART =
                Pattern.compile(QUOTED + "|\\\\(?<escaped>.)|" + PLAIN, Pattern.DOTALL);

        /** On Windows, a backslash separates directories, and escapes only a double quote. */
        private static final Pattern WINDOWS_PART =
                Pattern.compile(QUOTED + "|\\\\(?<escaped>\")|" + PLAIN, Pattern.DOTALL);

        private static final String COMMENT_OR_CONTINUATION = "#[^\n]*+|\\\\\\h*+(?:\n|\\z)";

        /** @param active the characters that no quote protects from the shell */
        private record Word(String value, String active) {}

        /** @throws IllegalArgumentException if a shell would reject the text, or would silently change a word */
        public static List<String> splitFile(String text, boolean isWindows) {
            String lines = text.replaceAll("\r\n?", "\n");
            Pattern part = isWindows ? WINDOWS_PART : POSIX_PART;
            Matcher token = Pattern.compile(
                            "(?s)" + COMMENT_OR_CONTINUATION + "|(?<word>(?:" + part + ")++)|(?<open>\\S)")
                    .matcher(lines);

            List<String> arguments = new ArrayList<>();
            while (token.find()) {
                refuse(
                        token.group("open") != null,
                        lines,
                        token,
                        "A quote isn't closed, or $'...' has an escape other than \\n, \\r or \\t");
                if (token.group("word") != null) {
                    Word word = unquote(token.group(), isWindows);
                    boolean isExpanded = word.active.matches("(?s).*(\\$[\\w{($]|`).*");
                    refuse(
                            isExpanded,
                            lines,
                            token,
                            "A file can't expand $ or `. Write the value, or use single quotes");

                    boolean losesBackslash = !isWindows && word.active.matches("(?s).*\\\\[\\p{L}\\d].*");
                    refuse(
                            losesBackslash,
                            lines,
                            token,
                            "A shell would drop the backslash. Put the argument in quotes");
                    arguments.add(word.value);
                }
            }
            return arguments;
        }

        /** The message quotes no word, because any of them could be a password. */
        private static void refuse(boolean isWrong, String text, Matcher token, String problem) {
            if (isWrong) {
                long line = text.substring(0, token.start() + 1).lines().count();
                throw new IllegalArgumentException("line " + line + ": " + problem);
            }
        }

        private static Word unquote(String word, boolean isWindows) {
            StringBuilder value = new StringBuilder();
            StringBuilder active = new StringBuilder();
            Matcher part = (isWindows ? WINDOWS_PART : POSIX_PART).matcher(word);
            while (part.find()) {
                if (part.group("double") != null) {
                    String escape = isWindows ? "\\\\(\")" : "\\\\(?:\n|([$`\"\\\\]))";
                    value.append(part.group("double").replaceAll(escape, "$1"));
                    active.append(part.group("double").replaceAll("\\\\.", " ")).append(' ');
                } else if (part.group("plain") != null) {
                    value.append(part.group());
                    active.append(part.group());
                } else if (part.group("escaped") != null) {
                    value.append(part.group("escaped").replace("\n", ""));
                    active.append(part.group().replaceAll("\\\\[$`\\\\]", " "));
                } else {
                    String single = part.group("single");
                    value.append(single != null ? single : part.group("escapes").translateEscapes());
                    active.append(' ');
                }
            }
            return new Word(value.toString(), active.toString());
        }
    }

    /**
     * A time in which a record was waiting, and its partition acknowledged nothing.
     *
     * @param hasEnded false if the stall outlasted the measurement, so that its length is a lower bound
     */
    public record Stall(int partition, Instant from, Duration length, boolean hasEnded) {
        /** A shorter wait is normal latency. */
        public static final long MIN_MS = 200;

        /** No partition of the topic acknowledged anything. */
        public static final int ALL_PARTITIONS = -1;

        /** The client chose the partition, and reveals it only with the record's outcome. */
        public static final int UNKNOWN_PARTITION = -2;
    }

    /**
     * Turns the sends to one topic and their outcomes into stalls. A partition's stall starts when a record begins to
     * wait,
     * but not before the partition's previous acknowledgement. It lasts until the next one, even if that record fails.
     *
     * <p>Two kinds of waits say nothing about the cluster, and don't count: the start of the client, and the time in
     * which
     * this process was suspended.
     */
    public static final class StallMeter {
        private static final long MIN_STALL_NANOS = MILLISECONDS.toNanos(Stall.MIN_MS);
        private static final long INTERVAL_NANOS = SECONDS.toNanos(1);
        private static final long COHORT_NANOS = MILLISECONDS.toNanos(10);

        /** A longer wait for the first acknowledgement is more than the start of a client. */
        private static final long MAX_START_NANOS = SECONDS.toNanos(5);

        private static final long LONG_AGO = Long.MIN_VALUE;
        private static final long NEVER = Long.MAX_VALUE;

        private final LongFunction<Instant> wallClock;
        private final LongSupplier resumedNanos;
        private final Map<Integer, Cohort> newestCohorts = new ConcurrentHashMap<>();
        private final Queue<Cohort> cohorts = new ConcurrentLinkedQueue<>();
        private final Lane all = new Lane(Stall.ALL_PARTITIONS);
        private final List<Lane> lanes = new ArrayList<>();
        private final List<Coverage.Span> spans = new ArrayList<>();
        private final List<Stall> stalls = new ArrayList<>();
        private List<Stall> reportedAsWaiting = List.of();
        private long startedNanos = LONG_AGO;
        private volatile long intervalStartNanos;
        private long slowestNanos;
        private long intervals;
        private long stallCount;

        private StallMeter(long startNanos, LongFunction<Instant> wallClock, LongSupplier resumedNanos) {
            intervalStartNanos = startNanos;
            this.wallClock = wallClock;
            this.resumedNanos = resumedNanos;
        }

        /** Returns a meter that starts now, and takes the times of System.nanoTime(). */
        public static StallMeter live() {
            AwakeClock.nanoTime();
            LongFunction<Instant> wallClock = nanos -> Instant.now().minusNanos(System.nanoTime() - nanos);
            return new StallMeter(System.nanoTime(), wallClock, AwakeClock::resumedNanos);
        }

        /** Counts the waiting records that were sent at about the same time, so that a send needs no lock. */
        public static final class Cohort {
            private final int partition;
            private final long sentNanos;
            private final AtomicInteger waiting = new AtomicInteger();

            private Cohort(int partition, long sentNanos) {
                this.partition = partition;
                this.sentNanos = sentNanos;
            }

            /** Call this once for each record that has got its outcome. */
            public void leave() {
                waiting.decrementAndGet();
            }
        }

        /** Registers a waiting record, so that its stall is known while it lasts. The partition may be unknown. */
        public Cohort sent(int partition, long sentNanos) {
            Cohort cohort = newestCohorts.get(partition);
            if (cohort == null || Math.abs(sentNanos - cohort.sentNanos) > COHORT_NANOS) {
                cohort = new Cohort(partition, sentNanos);
                newestCohorts.put(partition, cohort);
                cohorts.add(cohort);
            }

            cohort.waiting.incrementAndGet();
            return cohort;
        }

        public synchronized void acknowledged(int partition, long sentNanos, long nowNanos) {
            if (all.lastAckNanos == LONG_AGO && nowNanos - Math.min(sentNanos, all.failedNanos) <= MAX_START_NANOS) {
                startedNanos = nowNanos;
            }

            noteWait(sentNanos, nowNanos);
            all.acknowledged(sentNanos, nowNanos);
            laneOf(partition).acknowledged(sentNanos, nowNanos);
        }

        /** The partition is negative if the client rejected the record before it had chosen one. */
        public synchronized void failed(int partition, long sentNanos, long nowNanos) {
            noteWait(sentNanos, nowNanos);
            all.failed(sentNanos, nowNanos);
            if (partition >= 0) {
                laneOf(partition).failed(sentNanos, nowNanos);
            }
        }

        public boolean isDue(long nowNanos) {
            return nowNanos - intervalStartNanos >= INTERVAL_NANOS;
        }

        /** Ends the current interval. */
        public synchronized Coverage report(long nowNanos) {
            return endInterval(nowNanos, false);
        }

        /** Ends the measurement. The stalls that still last are completed as they are. */
        public synchronized Coverage finish(long nowNanos) {
            return endInterval(nowNanos, true);
        }

        /** Returns the longest wait of each partition and of the whole topic, even if it was too short for a stall. */
        public synchronized SortedMap<Integer, Stall> longest() {
            SortedMap<Integer, Stall> longest = new TreeMap<>();
            for (Lane lane : lanesAndAll()) {
                if (lane.longest != null) {
                    longest.put(lane.partition, lane.longest);
                }
            }

            return longest;
        }

        private Coverage endInterval(long nowNanos, boolean isLast) {
            // A suspension interrupts the measurement of a stall, so its last report is all that is known.
            if (resumedNanos.getAsLong() > intervalStartNanos) {
                stalls.addAll(reportedAsWaiting);
            }

            List<Stall> waiting = findWaiting(nowNanos);
            if (isLast) {
                stalls.addAll(waiting);
                lanesAndAll().forEach(lane -> lane.noteOpenWait(waiting));
            }

            reportedAsWaiting = isLast ? List.of() : waiting;
            stallCount += stalls.size();
            lanes.forEach(Lane::endSpan);
            Coverage coverage = new Coverage(
                    ++intervals,
                    isLast,
                    wallClock.apply(intervalStartNanos),
                    Duration.ofNanos(Math.max(0, nowNanos - intervalStartNanos)),
                    Duration.ofNanos(slowestNanos),
                    List.copyOf(spans),
                    List.copyOf(stalls),
                    stallCount,
                    reportedAsWaiting);

            intervalStartNanos = nowNanos;
            slowestNanos = 0;
            spans.clear();
            stalls.clear();
            return coverage;
        }

        private List<Stall> findWaiting(long nowNanos) {
            newestCohorts.values().removeIf(cohort -> isDone(cohort, nowNanos));
            cohorts.removeIf(cohort -> isDone(cohort, nowNanos) && newestCohorts.get(cohort.partition) != cohort);

            Map<Integer, Long> oldestSends = new HashMap<>();
            for (Cohort cohort : cohorts) {
                if (cohort.waiting.get() > 0) {
                    noteWait(cohort.sentNanos, nowNanos);
                    oldestSends.merge(cohort.partition, cohort.sentNanos, Math::min);
                    oldestSends.merge(Stall.ALL_PARTITIONS, cohort.sentNanos, Math::min);
                }
            }

            oldestSends.keySet().stream().filter(partition -> partition >= 0).forEach(this::laneOf);
            List<Stall> waiting = new ArrayList<>();
            addIfStall(
                    Stall.UNKNOWN_PARTITION,
                    startInUnknownLane(oldestSends.get(Stall.UNKNOWN_PARTITION)),
                    nowNanos,
                    waiting);
            for (Lane lane : lanesAndAll()) {
                long oldestNanos = oldestSends.getOrDefault(lane.partition, NEVER);

                // Once the last record has failed, nothing shows whether the partition is still stalled.
                boolean mayWait = oldestNanos != NEVER || oldestSends.containsKey(Stall.UNKNOWN_PARTITION);
                long fromNanos = Math.max(lane.lastAckNanos, Math.min(lane.failedNanos, oldestNanos));
                addIfStall(lane.partition, fromNanos, mayWait ? nowNanos : lane.lastFailureNanos, waiting);
            }
            return waiting;
        }

        private void addIfStall(int partition, long fromNanos, long toNanos, List<Stall> waiting) {
            if (fromNanos != NEVER && toNanos - counted(fromNanos, toNanos) >= MIN_STALL_NANOS) {
                waiting.add(stall(partition, counted(fromNanos, toNanos), toNanos, false));
            }
        }

        private static boolean isDone(Cohort cohort, long nowNanos) {
            return cohort.waiting.get() == 0 && nowNanos - cohort.sentNanos > INTERVAL_NANOS;
        }

        /** A partition acknowledges in order, so the record isn't in one that has acknowledged a later record. */
        private long startInUnknownLane(Long sentNanos) {
            if (sentNanos == null) {
                return NEVER;
            }

            return lanes.stream()
                    .filter(lane -> lane.newestAckedSendNanos <= sentNanos + COHORT_NANOS)
                    .mapToLong(lane -> lane.lastAckNanos)
                    .reduce(sentNanos, Math::max);
        }

        private void noteWait(long sentNanos, long nowNanos) {
            boolean mayBeStarting = all.lastAckNanos == LONG_AGO && nowNanos - sentNanos <= MAX_START_NANOS;
            if (nowNanos - sentNanos > slowestNanos && !mayBeStarting) {
                slowestNanos = Math.max(slowestNanos, nowNanos - counted(sentNanos, nowNanos));
            }
        }

        /** Returns the time from which a wait counts. */
        private long counted(long fromNanos, long toNanos) {
            boolean mayHaveSlept = toNanos - fromNanos >= MIN_STALL_NANOS;
            long awakeNanos = mayHaveSlept ? resumedNanos.getAsLong() : LONG_AGO;
            return Math.min(toNanos, Math.max(fromNanos, Math.max(startedNanos, awakeNanos)));
        }

        private Stall stall(int partition, long fromNanos, long toNanos, boolean hasEnded) {
            return new Stall(partition, wallClock.apply(fromNanos), Duration.ofNanos(toNanos - fromNanos), hasEnded);
        }

        private Lane laneOf(int partition) {
            while (lanes.size() <= partition) {
                lanes.add(new Lane(lanes.size()));
            }

            return lanes.get(partition);
        }

        private List<Lane> lanesAndAll() {
            List<Lane> both = new ArrayList<>(lanes);
            both.addFirst(all);
            return both;
        }

        /** The acknowledgements of one partition, or of all partitions together. */
        private final class Lane {
            private final int partition;
            private long lastAckNanos = LONG_AGO;
            private long newestAckedSendNanos = LONG_AGO;

            /** When the oldest record was sent that has failed since the last acknowledgement. */
            private long failedNanos = NEVER;

            private long lastFailureNanos;
            private long spanStartNanos = NEVER;

            // This is the latest silence that could contain a stall, and the part of it in which a record has waited.
            private long silentFromNanos;
            private long silentToNanos;
            private long waitedFromNanos;
            private Stall stall;

            private long longestNanos = -1;
            private Stall longest;

            Lane(int partition) {
                this.partition = partition;
            }

            void acknowledged(long sentNanos, long nowNanos) {
                if (lastAckNanos == LONG_AGO || nowNanos - lastAckNanos >= MIN_STALL_NANOS) {
                    endSpan();
                    silentFromNanos = lastAckNanos;
                    silentToNanos = nowNanos;
                    waitedFromNanos = nowNanos;
                    stall = null;
                }

                // With several clients, the record that has waited longest needn't be the first to be acknowledged.
                long waitingNanos = Math.min(sentNanos, failedNanos);
                if (Math.max(waitingNanos, silentFromNanos) < waitedFromNanos) {
                    waitedFromNanos = Math.max(waitingNanos, silentFromNanos);
                    measureSilence();
                }

                noteLength(Math.max(waitingNanos, lastAckNanos), nowNanos);
                spanStartNanos = Math.min(spanStartNanos, nowNanos);
                lastAckNanos = Math.max(lastAckNanos, nowNanos);
                newestAckedSendNanos = Math.max(newestAckedSendNanos, sentNanos);
                failedNanos = NEVER;
            }

            void failed(long sentNanos, long nowNanos) {
                failedNanos = Math.min(failedNanos, sentNanos);
                lastFailureNanos = nowNanos;
            }

            private void measureSilence() {
                long fromNanos = counted(waitedFromNanos, silentToNanos);
                noteLength(fromNanos, silentToNanos);
                if (silentToNanos - fromNanos >= MIN_STALL_NANOS) {
                    if (stall != null) {
                        stalls.remove(stall);
                    }

                    stall = stall(partition, fromNanos, silentToNanos, true);
                    stalls.add(stall);
                }
            }

            private void noteLength(long fromNanos, long toNanos) {
                if (toNanos - fromNanos > longestNanos && toNanos - counted(fromNanos, toNanos) > longestNanos) {
                    longest = stall(partition, counted(fromNanos, toNanos), toNanos, true);
                    longestNanos = longest.length().toNanos();
                }
            }

            void noteOpenWait(List<Stall> waiting) {
                waiting.stream()
                        .filter(open ->
                                open.partition() == partition && open.length().toNanos() > longestNanos)
                        .forEach(open -> longest = open);
            }

            void endSpan() {
                if (partition >= 0 && spanStartNanos != NEVER) {
                    long firstMs = NANOSECONDS.toMillis(spanStartNanos - intervalStartNanos);
                    spans.add(new Coverage.Span(
                            partition, firstMs, NANOSECONDS.toMillis(lastAckNanos - intervalStartNanos)));
                }

                spanStartNanos = NEVER;
            }
        }
    }

    /** The stdout or stderr of this process. Any other writer's destination is unknown, so it isn't a terminal. */
    public static final class StandardStream extends PrintWriter implements BooleanSupplier {
        public static final PrintWriter OUT = new StandardStream(System.out, UTF_8);
        public static final PrintWriter ERR = new StandardStream(System.err, UTF_8);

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
            boolean isDumb = List.of("", "dumb").contains(System.getenv().getOrDefault("TERM", ""));
            return !isNotebookCell() && !isDumb && stream instanceof BooleanSupplier tty && tty.getAsBoolean();
        }

        /** Returns true if Jupyter runs this process, so that a person reads its output although it is a pipe. */
        public static boolean isNotebookCell() {
            return System.getenv("JPY_PARENT_PID") != null;
        }

        /** Returns true if this stream is connected to a terminal. */
        @Override
        public synchronized boolean getAsBoolean() {
            if (isTty == null) {
                isTty = isTty(fileDescriptor);
            }
            return isTty;
        }

        /**
         * Runs test(1), because System.console() can't check a single stream. It requires both stdin and stdout to be
         * terminals or, in newer Java versions, neither of them.
         */
        static boolean isTty(String fileDescriptor) {
            // On Windows, "test" would start any test.exe in the current directory.
            if (File.separatorChar != '/') {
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

    /**
     * Turns the classes that a run has listed into a start cache. Only a background JVM writes it, so no run can fail.
     * The
     * cache is created without AOTClassLinking, with which a damaged file or a small heap would stop the JVM.
     */
    public static final class StartCache {
        /** These entries would link picocli's classes, whose old format the JVM can store only unlinked. */
        private static final String LINKS_PICOCLI = "@cp (picocli|scripts).*|@lambda-proxy .*picocli.*";

        /** @param isTypical whether this run has loaded the classes that the command usually needs */
        static void update(String path, boolean isTypical) {
            File cache = new File(path), list = new File(path + ".list");
            if (cache.isFile() && System.getProperty("java.vm.info", "").contains("sharing")) {
                // A directory in its place keeps the JVM from writing the list.
                if (list.isFile() && list.delete()) {
                    list.mkdir();
                }
            } else if (!(isTypical && list.isFile() && createInBackground(path)) && cache.isAbsolute()) {
                // This lets the next run list its classes. A cache that has appeared during this run may be usable.
                list.delete();
                if (cache.lastModified() < ManagementFactory.getRuntimeMXBean().getStartTime()) {
                    cache.delete();
                }
                cache.getParentFile().mkdirs();
            }
        }

        private static boolean createInBackground(String cache) {
            List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
            if (options.stream()
                    .anyMatch(option -> option.matches("-(\\w*agent|Xrun|Xshare|XX:StartFl|Dcom.sun.man).*"))) {
                return false;
            }

            ProcessBuilder creator = java(StartCache.class.getName(), cache);
            options.stream()
                    .filter(option -> option.matches("-(X(?!X:Dump|log)|-).*"))
                    .forEach(creator.command()::add);
            try {
                creator.start();
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        public static void main(String... args) throws Exception {
            // The list is complete when the command's exit closes this pipe.
            System.in.read();
            try (var lock = new FileOutputStream(args[0] + ".lock")) {
                if (lock.getChannel().tryLock() != null) {
                    create(args[0], Arrays.copyOfRange(args, 1, args.length));
                }
            } finally {
                new File(args[0] + ".list").delete();
            }

            // Version 0.9.0 named its caches without a suffix. They can stop a JVM, and nothing reads them any more.
            File directory = new File(args[0]).getParentFile();
            if (directory.getName().equals("kraft-lab-aot")) {
                Arrays.stream(directory.listFiles((_, name) -> !name.contains(".aot")))
                        .forEach(File::delete);
            }
        }

        private static void create(String cache, String... options) throws IOException, InterruptedException {
            Path list = Path.of(cache + ".training"), draft = Path.of(cache + ".new");
            try {
                Files.move(Path.of(cache + ".list"), list, StandardCopyOption.ATOMIC_MOVE);
                Files.write(
                        list,
                        Files.readAllLines(list).stream()
                                .filter(line -> !line.matches(LINKS_PICOCLI))
                                .toList());

                ProcessBuilder dump = java(options);
                dump.command()
                        .addAll(List.of("-Xshare:dump", "-XX:-AOTClassLinking", "-XX:SharedClassListFile=" + list));
                dump.command().add("-XX:SharedArchiveFile=" + draft);
                if (dump.start().waitFor() == 0) {
                    Files.move(draft, Path.of(cache), StandardCopyOption.ATOMIC_MOVE);
                }
            } finally {
                Files.deleteIfExists(list);
                Files.deleteIfExists(draft);
            }
        }

        private static ProcessBuilder java(String... arguments) {
            List<String> command = new ArrayList<>(File.separatorChar == '/' ? List.of("nice", "-n", "19") : List.of());
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            command.addAll(List.of(java, "-cp", System.getProperty("java.class.path")));
            command.addAll(List.of(arguments));
            return new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).redirectErrorStream(true);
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
            return wrap(line, width, HANGING_INDENT_COLUMNS);
        }

        static String wrap(String line, int width, int hangingColumns) {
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
            return wrapFrom(line, textStart, textStart + hangingColumns, width);
        }

        /** Wraps the part of the line that begins at {@code start}, and indents the continuation lines. */
        private static String wrapFrom(String line, int start, int indentColumns, int width) {
            String text = line.substring(start);
            String continuation = text.startsWith("$ ") ? " \\" : "";

            StringJoiner wrapped = new StringJoiner(continuation + "\n");
            Matcher word = WORD.matcher(text);
            String current = line.substring(0, start) + (word.find() ? word.group() : "");
            while (word.find()) {
                if (length(current + " " + word.group()) + continuation.length() > width) {
                    wrapped.add(current);
                    current = " ".repeat(indentColumns) + word.group();
                } else {
                    current += " " + word.group();
                }
            }
            return wrapped.add(current).toString();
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

    /** Turns bytes into text for the six scripts, which would gain nothing from a library for so little. */
    public static final class TextDecoder {
        /** A decoder substitutes this character for invalid bytes. */
        private static final String REPLACEMENT_CHARACTER = "\ufffd";

        /** Real Latin-1 text contains neither C1 control characters nor four non-ASCII characters in a row. */
        private static final String IMPLAUSIBLE_LATIN_1 = "(?s).*([\u0080-\u009f]|[\u00a0-\u00ff]{4}).*";

        private static final String UNSUPPORTED = "the file's encoding isn't supported. Save the file as UTF-8";

        private static final String MALFORMED_ESCAPE =
                "(?s)(?!\\s*[#!]).*(?<!\\\\)(\\\\\\\\)*\\\\u(?!\\p{XDigit}{4}).*";

        private static final int MAX_FILE_BYTES = 4 << 20;

        /** Reads a file of settings or arguments. A far larger file is a mistake, which must not exhaust the heap. */
        public static byte[] readSmallFile(Path file) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                return readSmall(in);
            }
        }

        public static byte[] readSmall(InputStream in) throws IOException {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new IOException("the file is larger than 4 MB. Check that you specified the right file");
            }
            return bytes;
        }

        /** Parses client properties in UTF-8, Latin-1, or UTF-16 with a byte order mark. */
        public static Properties parseProperties(byte[] bytes) throws IOException {
            Optional<String> unicode = decodeUnicode(bytes);
            String text = unicode.orElse(new String(bytes, ISO_8859_1));
            Properties properties = new Properties();
            try {
                properties.load(new StringReader(text));
            } catch (IllegalArgumentException e) {
                long line = 1
                        + text.lines()
                                .takeWhile(each -> !each.matches(MALFORMED_ESCAPE))
                                .count();
                throw new IOException(
                        "in line " + line + ", a backslash before a 'u' begins a Unicode escape. In a path,"
                                + " double each backslash, or use slashes");
            }

            // Reject other encodings here. Otherwise, the only symptom would be an authentication failure.
            boolean isGarbled = unicode.isEmpty() && properties.toString().matches(IMPLAUSIBLE_LATIN_1);
            if (isGarbled || text.contains("\0")) {
                throw new IOException(UNSUPPORTED);
            }
            return properties;
        }

        public static String decode(byte[] bytes) throws IOException {
            return decodeUnicode(bytes)
                    .filter(text -> !text.contains("\0"))
                    .orElseThrow(() -> new IOException(UNSUPPORTED));
        }

        /** Decodes UTF-8, or UTF-16 with a byte order mark. Both bytes of that mark are invalid in UTF-8. */
        public static Optional<String> decodeUnicode(byte[] bytes) {
            String utf8 = new String(bytes, UTF_8).replaceAll("(?m)^\ufeff", "");
            String text = utf8.startsWith(REPLACEMENT_CHARACTER.repeat(2)) ? new String(bytes, UTF_16) : utf8;
            return text.contains(REPLACEMENT_CHARACTER) ? Optional.empty() : Optional.of(text);
        }
    }
}
