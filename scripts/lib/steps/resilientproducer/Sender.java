// Compression uses native code, which makes newer JVMs print a warning without this option.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED

package scripts.lib.steps.resilientproducer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.temporal.ChronoUnit.MICROS;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.LeaderConnections;
import scripts.lib.core.util.Daemons;
import scripts.lib.core.util.Phrases;
import scripts.lib.core.writes.Stall;
import scripts.lib.core.writes.StallMeter;

/** Performs one run. Other threads may observe it and stop it. Its lock guards the counts. */
public class Sender {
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
        long blockMs =
                isResilient ? MAX_BLOCK_MS : settings.delivery().sendTimeout().toMillis();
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
            ledger.open(settings.ledger().get(), settings.identity().runId()).ifPresent(listener::onLedgerKept);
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
        boolean hasOnlyErrors = acknowledged() == 0 && errors == count(Outcome.FAILED) + count(Outcome.INDETERMINATE);
        if (pace.count() < Long.MAX_VALUE && hasOnlyErrors && backlog().oldest.compareTo(maxDeliveryTime) > 0) {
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
        return new SendSummary(records, acknowledged(), failed, indeterminate, errors, duplicates, stalls.longest());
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

    /** Waits for the acknowledgement of a record that was <em>sent</em> after the given System.nanoTime(). */
    public synchronized boolean awaitAckAfter(int partition, long nanos, Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!isLater(lastAcknowledgedSendNanos.get(partition), nanos)) {
            long remainingNanos = deadlineNanos - System.nanoTime();
            if (ended.getCount() == 0 || remainingNanos <= 0) {
                return false;
            }
            NANOSECONDS.timedWait(this, remainingNanos);
        }
        return true;
    }

    /** This compares the difference, because System.nanoTime() may overflow. */
    public static boolean isLater(Long sentNanos, long nanos) {
        return sentNanos != null && sentNanos - nanos > 0;
    }

    /** The number of records that have no outcome yet, and the age of the oldest one. */
    public record Backlog(int messages, Duration oldest) {
        public static final Backlog NONE = new Backlog(0, Duration.ZERO);
    }
}
