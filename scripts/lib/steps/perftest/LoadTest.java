package scripts.lib.steps.perftest;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static scripts.lib.core.util.ExitCodes.ALL_FAILED;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.LeaderConnections;
import scripts.lib.core.observer.StallDiagnosis;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.core.writes.Coverage;
import scripts.lib.core.writes.Stall;
import scripts.lib.core.writes.StallMeter;

/** Performs one run. Each client has a thread, and the calling thread adds up their measurements. */
public final class LoadTest {
    /** After an interrupt, the records in flight get this long, even if no broker responds. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration STOP_TIMEOUT = CLOSE_TIMEOUT.plusSeconds(2);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final long SAMPLE_INTERVAL_MS = 20;
    private static final long WAKE_UP_MARGIN_MS = 1_000;
    private static final long PACED_THREAD_START_MS = 50;
    private static final long UNPACED_THREAD_START_MS = 10;
    private static final int MAX_UNSENT_STEPS = 1_000;

    /** This header holds the run's ID, the record's index, and the time at which the record was due. */
    private static final String IDENTITY_HEADER = "perf";

    private static final int IDENTITY_BYTES = 3 * Long.BYTES;

    private final Connector connector;
    private final Clients clients;
    private final LoadSettings.Workload workload;
    private final LoadSettings.Pace pace;
    private final LoadSettings.Recording recording;
    private final LoadListener listener;
    private final boolean isPaced;
    private final boolean isTransactional;

    private final long runId = new SplittableRandom().nextLong();
    private final List<Sender> senders = new ArrayList<>();
    private Optional<Reader> reader = Optional.empty();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch sending;
    private final Meter meter;
    private final Meter.Tallies failures;
    private final LatencyLog log = new LatencyLog();
    private final Map<MetricName, Metric> metrics = new ConcurrentHashMap<>();
    private final Map<String, Long> errors = new ConcurrentSkipListMap<>();
    private Optional<RangeLedger> ledger = Optional.empty();
    private Duration maxDeliveryTime;
    private Saturation saturation;

    private volatile Schedule schedule;
    private volatile boolean isInterrupted;
    private volatile boolean hasSendFailed;
    private volatile Throwable failure;

    /** As in Apache's tool, the run ends when the last producer has committed and closed. */
    private volatile long endNanos;

    public LoadTest(Connector connector, Clients clients, LoadSettings settings, LoadListener listener) {
        this.connector = connector;
        this.clients = clients;
        this.listener = listener;
        workload = settings.workload();
        pace = settings.pace();
        recording = settings.recording();
        isPaced = pace.recordsPerSecond() > 0;
        isTransactional = clients.properties().containsKey("transactional.id");
        sending = new CountDownLatch(workload.producers());
        meter = new Meter(pace.warmup(), log);
        failures = meter.newTallies(LatencyKind.FAILED, LatencyKind.UNANSWERED);
    }

    /** After an interrupt, this returns the measurements so far. */
    public LoadResult measure() throws Exception {
        long startMs = prepare();
        LoadResult.GcPauses pausesBefore = LoadResult.GcPauses.since(LoadResult.GcPauses.NONE);
        try {
            Stream.concat(senders.stream(), reader.stream()).forEach(this::start);
            threads.shutdown();
            monitor();
        } catch (InterruptedException e) {
            stop();
        } finally {
            threads.shutdownNow();
        }

        LoadResult result = finish(startMs, LoadResult.GcPauses.since(pausesBefore));
        if (failure != null) {
            throw new ExecutionException(failure);
        }
        listener.onEnd(result);
        return result;
    }

    /** One of N producers. It sends every Nth record when that record is due. */
    private final class Sender implements Worker {
        private final Producer<byte[], byte[]> producer;
        private final String[] topics = workload.topics().toArray(String[]::new);
        private final LoadSettings.Contents contents = workload.contents();
        private final boolean isReadBack = workload.isReadBack();
        private final SplittableRandom random;

        private final Meter.Tallies tallies = isPaced
                ? meter.newTallies(LatencyKind.SERVICE, LatencyKind.RESPONSE)
                : meter.newTallies(LatencyKind.SERVICE);
        private final Meter.Tallies commits = isTransactional ? meter.newTallies(LatencyKind.COMMIT) : null;
        private final RangeLedger.Part ledgerPart =
                ledger.map(RangeLedger::part).orElse(null);
        private final BitSet acknowledged = new BitSet();

        private final List<Coverage.Writer> writers = new ArrayList<>();

        /** Each topic has a meter, unless the listener wants no coverage. */
        private StallMeter[] meters = {};

        private long next;

        Sender(Producer<byte[], byte[]> producer, int firstIndex) {
            this.producer = producer;
            next = firstIndex;
            random = new SplittableRandom(contents.seed() + firstIndex);
        }

        void describeTopics(String name) {
            for (String topic : topics) {
                int partitions = producer.partitionsFor(topic).size();
                writers.add(new Coverage.Writer(name, topic, partitions, Long.toHexString(runId)));
            }
        }

        @Override
        public void run() throws InterruptedException {
            Schedule plan = schedule;
            long end = plan.dueWithin(plan.lengthNanos);
            boolean isInTransaction = false;
            long commitNanos = 0;
            byte[] value = null;

            while (next < end) {
                byte[] key = contents.keys().generate(next, random, null);
                value = contents.values().generate(next, random, value);
                long dueNanos = plan.dueNanos(next);
                long nowNanos = sleepUntil(dueNanos);
                if (plan.isOver(nowNanos)) {
                    break;
                }
                if (isTransactional && !isInTransaction) {
                    producer.beginTransaction();
                    isInTransaction = true;
                    nowNanos = System.nanoTime();
                    commitNanos = nowNanos + MILLISECONDS.toNanos(workload.transactionMs());
                }

                TimedSend send = new TimedSend(next, value.length, isPaced ? dueNanos : nowNanos, nowNanos);
                String topic = topics[(int) (next % topics.length)];
                producer.send(
                        new ProducerRecord<>(topic, null, null, key, value, headersFor(next, send.dueNanos)), send);
                next += workload.producers();

                if (isInTransaction && nowNanos - commitNanos >= 0) {
                    commit();
                    isInTransaction = false;
                }
            }

            if (isInTransaction) {
                commit();
            }
            producer.flush();
        }

        /** A full buffer holds very many of these, so they don't keep their records alive. */
        private final class TimedSend implements Callback {
            private final long index;
            private final int bytes;
            private final long dueNanos;
            private final long sentNanos;
            private final StallMeter.Cohort cohort;

            TimedSend(long index, int bytes, long dueNanos, long sentNanos) {
                this.bytes = bytes;
                this.index = index;
                this.dueNanos = dueNanos;
                this.sentNanos = sentNanos;
                cohort = meters.length == 0 ? null : stallMeter().sent(Stall.UNKNOWN_PARTITION, sentNanos);
                Tally tally = tallies.of(index);
                if (sentNanos < tally.firstSendNanos) {
                    tally.firstSendNanos = sentNanos;
                }
            }

            @Override
            public void onCompletion(RecordMetadata metadata, Exception error) {
                long nowNanos = System.nanoTime();
                if (cohort != null) {
                    measureStall(metadata == null ? -1 : metadata.partition(), error == null, nowNanos);
                }
                if (error != null) {
                    recordFailure(this, tallies.of(index), error, nowNanos);
                    return;
                }

                tallies.of(index).acknowledged(nowNanos, sentNanos, dueNanos, bytes);
                if (isReadBack) {
                    acknowledged.set((int) index);
                }
                if (ledgerPart != null && metadata != null && metadata.hasOffset()) {
                    ledgerPart.acknowledged(metadata.partition(), metadata.offset());
                }
            }

            private StallMeter stallMeter() {
                return meters[meters.length == 1 ? 0 : (int) (index % meters.length)];
            }

            private void measureStall(int partition, boolean isAcknowledged, long nowNanos) {
                cohort.leave();
                if (isAcknowledged && partition >= 0) {
                    stallMeter().acknowledged(partition, sentNanos, nowNanos);
                } else {
                    stallMeter().failed(partition, sentNanos, nowNanos);
                }
            }
        }

        /** Returns null if a record needs no headers. */
        private List<Header> headersFor(long index, long dueNanos) {
            if (!isReadBack) {
                return null;
            }

            ByteBuffer identity = ByteBuffer.allocate(IDENTITY_BYTES);
            identity.putLong(runId).putLong(index).putLong(dueNanos);
            return List.of(new RecordHeader(IDENTITY_HEADER, identity.array()));
        }

        private void commit() {
            long startNanos = System.nanoTime();
            producer.commitTransaction();
            if (ledgerPart != null) {
                ledgerPart.committed();
            }
            commits.of(next - workload.producers()).record(LatencyKind.COMMIT, System.nanoTime() - startNanos, 1);
        }

        /** Returns the current time, which saves the caller a second reading of the clock. */
        private static long sleepUntil(long dueNanos) throws InterruptedException {
            while (!Thread.interrupted()) {
                long nowNanos = System.nanoTime();
                if (nowNanos >= dueNanos) {
                    return nowNanos;
                }
                LockSupport.parkNanos(dueNanos - nowNanos);
            }
            throw new InterruptedException();
        }

        /** Closing a producer removes its metrics, and doesn't wait if the thread is marked as interrupted. */
        @Override
        public void close() {
            Thread.interrupted();
            metrics.putAll(producer.metrics());
            producer.close(CLOSE_TIMEOUT);
            endNanos = System.nanoTime();
            if (isPaced) {
                recordUnsent(schedule, System.nanoTime());
            }
            sending.countDown();
        }

        /** Records that were due but never sent have waited too. There may be millions, so they go in steps. */
        private void recordUnsent(Schedule plan, long nowNanos) {
            long end = plan.dueWithin(plan.lengthNanos);
            int stride = workload.producers();
            long step = Math.max(1, (end - next) / stride / MAX_UNSENT_STEPS);
            while (next < end) {
                long phaseEnd = next < pace.warmup() ? Math.min(pace.warmup(), end) : end;
                long count = Math.min(step, (phaseEnd - next - 1) / stride + 1);
                tallies.of(next)
                        .record(LatencyKind.RESPONSE, nowNanos - plan.dueNanos(next + count / 2 * stride), count);
                next += count * stride;
            }
        }
    }

    /** This needs a lock, because failures arrive on both the sending threads and the network threads. */
    private synchronized void recordFailure(Sender.TimedSend record, Tally tally, Exception error, long nowNanos) {
        long waitedNanos = nowNanos - record.sentNanos;
        if (isInterrupted) {
            // Our own close aborted this send. Its wait counts, because it may be the reason for the interrupt.
            tally.recordSend(nowNanos, record.sentNanos, record.dueNanos, 0);
            failures.of(record.index).record(LatencyKind.UNANSWERED, waitedNanos, 1);
            return;
        }

        hasSendFailed |= !(error instanceof BufferExhaustedException);
        failures.of(record.index).record(LatencyKind.FAILED, waitedNanos, 1);
        String type = error.getClass().getSimpleName();
        if (errors.merge(error instanceof TimeoutException ? LoadResult.TIMEOUT : type, 1L, Long::sum) == 1) {
            listener.onNewError(error, Duration.ofNanos(waitedNanos));
        }
    }

    /** A consumer that reads this run's records back, to measure the end-to-end latency. */
    private final class Reader implements Worker {
        private final org.apache.kafka.clients.consumer.Consumer<byte[], byte[]> consumer;
        private final Meter.Tallies tallies = meter.newTallies(LatencyKind.E2E);
        private final BitSet seen = new BitSet();
        private volatile long records;
        private volatile long bytes;
        private volatile long duplicates;
        private volatile long lastReadNanos;

        Reader() {
            String isolation = isTransactional ? "read_committed" : "read_uncommitted";
            var config = clients.propertiesWith(Map.of("enable.auto.commit", false));
            config.putIfAbsent("isolation.level", isolation);
            config.keySet().removeAll(List.of("client.id", "transactional.id", "interceptor.classes", "group.id"));
            consumer = Clients.create(connector::consumer, config);
        }

        /** Seeking is lazy, so this asks for the positions before any record is sent. */
        void seekToEnd() {
            List<TopicPartition> all = workload.topics().stream()
                    .flatMap(topic -> consumer.partitionsFor(topic).stream())
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList();
            consumer.assign(all);
            consumer.seekToEnd(consumer.assignment());
            consumer.assignment().forEach(consumer::position);
        }

        /** Reads until every acknowledged record has arrived, or none has arrived for the whole timeout. */
        @Override
        public void run() {
            long timeoutNanos = clients.timeout().toNanos();
            long activeNanos = System.nanoTime();
            while (sending.getCount() > 0 || countUnread() > 0 && System.nanoTime() - activeNanos < timeoutNanos) {
                long before = records;
                consumer.poll(POLL_TIMEOUT).forEach(this::read);
                if (records > before || sending.getCount() > 0) {
                    activeNanos = System.nanoTime();
                }
            }
        }

        private synchronized void read(ConsumerRecord<byte[], byte[]> record) {
            long nowNanos = System.nanoTime();
            Header header = record.headers().lastHeader(IDENTITY_HEADER);
            ByteBuffer identity = header == null ? null : Utils.wrapNullable(header.value());
            if (identity == null || identity.remaining() != IDENTITY_BYTES || identity.getLong() != runId) {
                return;
            }

            int index = (int) identity.getLong();
            if (seen.get(index)) {
                duplicates++;
            } else {
                seen.set(index);
                tallies.of(index).record(LatencyKind.E2E, nowNanos - identity.getLong(), 1);
                bytes += record.value().length;
                records++;
                lastReadNanos = nowNanos;
            }
        }

        synchronized void removeSeen(BitSet indexes) {
            indexes.andNot(seen);
        }

        @Override
        public void close() {
            consumer.close();
        }
    }

    private interface Worker extends AutoCloseable {
        void run() throws InterruptedException;
    }

    /** Connects, opens the files and fixes the schedule. Returns the start by the wall clock, in milliseconds. */
    private long prepare() throws Exception {
        try {
            connect();
            maxDeliveryTime = ClientHints.maxDeliveryTime(clients.properties()).plus(CLOSE_TIMEOUT);
            if (pace.startAt().isPresent()) {
                awaitStart(pace.startAt().get());
            }

            // Only a run that starts may replace an earlier ledger. A full disk should fail it now, not at its end.
            ledger.flatMap(RangeLedger::start).ifPresent(listener::onFileKept);

            saturation = new Saturation(Runtime.getRuntime().availableProcessors(), connector.sampleCpu());

            // The time that the threads need to start must not count as latency.
            long threadStartMs = isPaced ? PACED_THREAD_START_MS : UNPACED_THREAD_START_MS;
            long leadMs = pace.startAt()
                    .map(start -> Math.max(0, start.toEpochMilli() - System.currentTimeMillis()))
                    .orElse(threadStartMs);
            long startNanos = System.nanoTime() + MILLISECONDS.toNanos(leadMs);
            long startMs = System.currentTimeMillis() + leadMs;

            // The reader keeps the records' indexes in a BitSet.
            long count = reader.isEmpty() ? pace.count() : Math.min(pace.count(), Integer.MAX_VALUE);
            schedule = new Schedule(
                    startNanos, pace.recordsPerSecond(), count, pace.duration().toNanos());
            meter.begin(startNanos);
            if (listener.wantsCoverage()) {
                for (Sender sender : senders) {
                    sender.meters = sender.writers.stream()
                            .map(writer -> StallMeter.live())
                            .toArray(StallMeter[]::new);
                }
            }

            listener.onStart(Long.toHexString(runId));
            if (recording.hdrLog().isPresent()) {
                log.open(recording.hdrLog().get(), startMs).ifPresent(listener::onFileKept);
            }
            return startMs;
        } catch (Exception e) {
            // A caller such as find-max-rate keeps running, and so would the clients.
            senders.forEach(sender -> sender.producer.close(Duration.ZERO));
            reader.ifPresent(Reader::close);
            throw e;
        }
    }

    /** Connects to the leaders and the transaction coordinator, so that the first record doesn't wait. */
    private void connect() throws Exception {
        recording.checkFiles();
        String topicId =
                connector.checkTopics(clients, workload.topics(), listener).orElse(null);
        String topic = workload.topics().get(0);
        ledger = recording.ledger().map(file -> new RangeLedger(file, runId, topic, topicId, clients.properties()));

        List<LeaderConnections> connections = new ArrayList<>();
        for (int i = 0; i < workload.producers(); i++) {
            String suffix = i == 0 ? "" : "-" + (i + 1);
            String clientId = clients.properties().getProperty("client.id", "perf-producer-client");
            Properties config = clients.propertiesWith(Map.of("client.id", clientId + suffix));
            config.computeIfPresent("transactional.id", (name, id) -> id + suffix);

            Producer<byte[], byte[]> producer = Clients.create(connector::producer, config);
            senders.add(new Sender(producer, i));
            connections.add(new LeaderConnections(producer, workload.topics()));
            senders.getLast().describeTopics(Long.toHexString(runId) + suffix);
            if (isTransactional) {
                producer.initTransactions();
            }
        }
        if (workload.isReadBack()) {
            reader = Optional.of(new Reader());
            reader.orElseThrow().seekToEnd();
        }
        for (LeaderConnections leaders : connections) {
            leaders.await();
        }
    }

    /** Sleeps until shortly before the start, because a busy machine wakes up late. */
    private void awaitStart(Instant start) throws InterruptedException {
        // A machine that started late would silently reduce the combined load.
        long waitMs = Duration.between(Instant.now(), start).toMillis();
        Usage.refuse(waitMs < 0, "--start-at " + start + " passed while perf was connecting. Choose a later time.");

        listener.onWaiting(start);
        Thread.sleep(Math.max(0, waitMs - WAKE_UP_MARGIN_MS));
    }

    private void start(Worker worker) {
        threads.execute(() -> {
            try (worker) {
                worker.run();
            } catch (InterruptedException | InterruptException e) {
                // The run was interrupted, or another worker has failed.
            } catch (Throwable e) {
                failure = e;
                threads.shutdownNow();
            }
        });
    }

    private void monitor() throws InterruptedException {
        Silence silence = new Silence();
        while (!threads.awaitTermination(SAMPLE_INTERVAL_MS, MILLISECONDS)) {
            long nowNanos = System.nanoTime();
            if (nowNanos > schedule.startNanos) {
                reportProgress(nowNanos - schedule.startNanos, silence);
            }
            if (meter.acknowledged() == 0 && !hasSendFailed) {
                giveUpIfOverdue(Duration.ofNanos(nowNanos - schedule.startNanos));
            }

            if (saturation.isDue(nowNanos)) {
                saturation.add(connector.sampleCpu());
            }

            reportCoverage(false);
            ledger.ifPresent(RangeLedger::collect);
            if (nowNanos - meter.intervalStartNanos >= recording.interval().toNanos()) {
                listener.onInterval(meter.endInterval());
                // A failure doesn't matter yet, because the disk may have room again at the end.
                ledger.ifPresent(file -> ResultFiles.tryWriting(file::checkpoint));
            }
        }
    }

    private void reportCoverage(boolean isLast) {
        for (Sender sender : senders) {
            for (int i = 0; i < sender.meters.length; i++) {
                if (isLast) {
                    listener.onCoverage(sender.writers.get(i), sender.meters[i].finish(endNanos));
                } else if (sender.meters[i].isDue(System.nanoTime()) && sending.getCount() > 0) {
                    listener.onCoverage(sender.writers.get(i), sender.meters[i].report(System.nanoTime()));
                }
            }
        }
    }

    /** Without a producer ID, the client keeps its records forever, and rejects only those that don't fit. */
    private void giveUpIfOverdue(Duration elapsed) throws InterruptedException {
        boolean isScheduled =
                !pace.duration().equals(LoadSettings.Pace.FOREVER) && elapsed.compareTo(pace.duration()) < 0;
        if (!isScheduled && !isInterrupted && elapsed.compareTo(maxDeliveryTime) > 0) {
            String cause = StallDiagnosis.explain(clients, workload.topics(), Optional.empty());
            stop();
            failure = new Exit(ALL_FAILED, "No record was acknowledged in " + elapsed.toSeconds() + " s. " + cause);
        }
    }

    private void reportProgress(long elapsedNanos, Silence silence) {
        long failed = errors.values().stream().mapToLong(count -> count).sum();
        long finished = meter.acknowledged() + failed;
        long due = schedule.dueWithin(elapsedNanos);
        if (silence.hasBegun(elapsedNanos, finished, due)) {
            var throttling =
                    senders.stream().flatMap(each -> ClientHints.findThrottling(each.producer.metrics()).stream());
            listener.onSilence(workload.topics(), throttling.findFirst());
        }

        long done = reader.isEmpty() ? finished : Math.min(finished, reader.orElseThrow().records + failed);
        double share = Math.max((double) finished / pace.count(), (double) elapsedNanos / schedule.lengthNanos);
        listener.onProgress(new LoadListener.Progress(elapsedNanos / 1e9, share, finished, due - done));
    }

    /** The schedule is cut short, so that only the records that were due by now count as unsent. */
    private void stop() throws InterruptedException {
        endNanos = System.nanoTime();
        schedule = new Schedule(schedule.startNanos, schedule.rate, schedule.count, endNanos - schedule.startNanos);
        isInterrupted = true;
        threads.shutdownNow();
        threads.awaitTermination(STOP_TIMEOUT.toMillis(), MILLISECONDS);
    }

    private LoadResult finish(long startMs, LoadResult.GcPauses pauses) {
        reportCoverage(true);

        LoadSummary.Interval remainder = meter.endInterval();
        if (remainder.summary().latencies().hasValues()) {
            listener.onRemainder(remainder);
        }
        LoadSummary summary =
                meter.summarize(endNanos, reader.map(this::readBack).orElse(null), isInterrupted);

        // The records' timestamps come from the wall clock, which may have been set back during the run.
        long untilMs = Math.max(System.currentTimeMillis(), startMs + (long) (summary.seconds() * 1000) + 1);
        var end = new RangeLedger.End(summary.failed(), summary.latencies().count(LatencyKind.UNANSWERED), untilMs);
        List<String> fileErrors = new ArrayList<>();
        ledger.flatMap(file -> ResultFiles.tryWriting(
                        threads.isTerminated() ? () -> file.finish(end) : () -> file.checkpoint()))
                .ifPresent(error -> fileErrors.add(error));
        log.close().ifPresent(fileErrors::add);

        // A quota is the limit, however busy the client was between its delays.
        boolean wasSaturated = saturation.lastedMostOfTheRun()
                && ClientHints.findThrottling(metrics).isEmpty();
        return new LoadResult(summary, errors, metrics, pauses, wasSaturated, fileErrors);
    }

    private LoadSummary.ReadBack readBack(Reader finished) {
        long lastNanos = Math.max(0, finished.lastReadNanos);
        double seconds = Math.max(lastNanos - schedule.startNanos, 1) / 1e9;
        long records = finished.records;
        double mbPerSec = finished.bytes / LoadSummary.BYTES_PER_MB / seconds;
        long unread = countUnread();
        long missing = isInterrupted ? 0 : unread;
        return new LoadSummary.ReadBack(
                records, records / seconds, mbPerSec, missing, unread - missing, finished.duplicates);
    }

    private int countUnread() {
        BitSet unread = new BitSet();
        senders.forEach(sender -> unread.or(sender.acknowledged));
        reader.ifPresent(consumer -> consumer.removeSeen(unread));
        return unread.cardinality();
    }

    /** A stall doesn't move the schedule, so the producer catches up. Without a rate, all records are due at once. */
    private record Schedule(long startNanos, double rate, long count, long lengthNanos) {
        long dueNanos(long index) {
            return rate > 0 ? startNanos + (long) (index * 1e9 / rate) : startNanos;
        }

        long dueWithin(long elapsedNanos) {
            return rate > 0 ? (long) Math.min(count, Math.ceil(elapsedNanos * rate / 1e9)) : count;
        }

        /** A record that was due in time is sent even after a stall, but only until twice the planned length. */
        boolean isOver(long nowNanos) {
            return nowNanos - startNanos >= (rate > 0 ? 2 * lengthNanos : lengthNanos);
        }
    }
}
