package scripts.lib.experiments.app;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.InputTable;
import scripts.lib.checks.output.AppRecord;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;

/** Writes the input records to the input topic, and remembers where and when. This class is thread-safe. */
public final class InputFeeder {
    private static final Duration TICK = Duration.ofMillis(10);

    /** After a delay, the feeder catches up on at most this much time. */
    private static final double MAX_BURST_SECONDS = 0.25;

    private static final long NO_OFFSET = -1;

    /**
     * Feeds at the full rate until the input has {@code budget} records, and then at the trickle rate until it has
     * {@code limit} records. Rates are in records per second.
     */
    public record Pace(double rate, int budget, double trickleRate, int limit) {
        static final Pace PAUSED = new Pace(0, 0, 0, 0);
    }

    private final AppSetup setup;
    private volatile int partitionCount;
    private final Producer<byte[], byte[]> producer;

    private Pace pace = Pace.PAUSED;
    private volatile Exception failure;

    /** Interrupts the input without changing its pace. */
    volatile boolean isSuspended;

    final InputTable inputs = new InputTable();

    private final Consumer<Entry> history;

    InputFeeder(AppSetup setup, int partitionCount, Cli.Common connection, Consumer<Entry> history) {
        this.history = history;
        this.setup = setup;
        this.partitionCount = partitionCount;

        // The feeder must outlast any outage in a scenario.
        long patienceMs = ExperimentCluster.PATIENCE.toMillis();
        Properties properties = connection.client(
                "client.id",
                "crash-test-input",
                "request.timeout.ms",
                5_000,
                "delivery.timeout.ms",
                patienceMs,
                "max.block.ms",
                patienceMs);
        producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Runs until it is interrupted. Throws {@link Cli.Exit} if Kafka doesn't accept a record. */
    Void run() throws InterruptedException {
        double credit = 0;
        for (long previousNanos = System.nanoTime(); failure == null; ) {
            Thread.sleep(TICK.toMillis());
            long nowNanos = System.nanoTime();
            credit = feedDueRecords(credit, Math.min(MAX_BURST_SECONDS, (nowNanos - previousNanos) / 1e9));
            previousNanos = nowNanos;
        }
        throw new Cli.Exit(Cli.INCOMPLETE, "Kafka didn't accept an input record: " + Cli.reason(failure));
    }

    /** Returns the fraction of a record that is still due. */
    private synchronized double feedDueRecords(double credit, double elapsedSeconds) {
        if (isSuspended) {
            return 0;
        }

        boolean isWithinBudget = count() < pace.budget;
        double due = credit + elapsedSeconds * (isWithinBudget ? pace.rate : pace.trickleRate);
        feedUpTo(Math.min(count() + (int) due, isWithinBudget ? Math.min(pace.budget, pace.limit) : pace.limit));
        return due % 1;
    }

    /** Feeds records at once, as far as the current pace's limit allows. */
    public synchronized void feedBurst(int records) {
        feedUpTo(Math.min(count() + records, pace.limit));
    }

    public synchronized void setPace(Pace newPace) {
        pace = newPace;
    }

    public void pause() {
        setPace(Pace.PAUSED);
    }

    /** Returns true if the current pace allows another record. */
    public synchronized boolean willFeedMore() {
        return count() < pace.limit;
    }

    /** Feeds records at once, until the input has the given number of them or there are no more. */
    public synchronized void feedUpTo(int end) {
        while (count() < Math.min(end, setup.input().limit())) {
            send(System.currentTimeMillis());
        }
    }

    /**
     * Feeds a bad record in place of the next one. Returns its index, or nothing at the end of an input file.
     *
     * @param alteration receives the index, and returns the bad record
     */
    public synchronized OptionalInt feedAltered(IntFunction<AppRecord> alteration) {
        int index = count();
        if (index >= setup.input().limit()) {
            return OptionalInt.empty();
        }

        setup.input().replace(index, alteration.apply(index));
        feedUpTo(index + 1);
        return OptionalInt.of(index);
    }

    public int partitionCount() {
        return partitionCount;
    }

    /** Call this once the topic has more partitions. */
    public void spreadOver(int partitions) {
        partitionCount = partitions;
    }

    /** Feeds the records of an earlier run with their original timestamps, so that they fall into the same windows. */
    public synchronized void replayUpTo(int end, InputTable original) {
        while (count() < end) {
            send(original.timestampMs(count()));
        }
    }

    private void send(long timestampMs) {
        int index = count();
        AppRecord record = setup.input().get(index);
        TopicPartition partition = new TopicPartition(setup.inputTopic(), choosePartition(index, record));
        inputs.put(describe(index, partition, timestampMs, NO_OFFSET, Entry.Outcome.INDETERMINATE));

        var message = new ProducerRecord<>(
                partition.topic(), partition.partition(), timestampMs, record.key(), record.value(), record.headers());
        var unused = producer.send(message, (stored, error) -> {
            Entry.Input input = error == null
                    ? describe(index, partition, timestampMs, stored.offset(), Entry.Outcome.ACKNOWLEDGED)
                    : describe(index, partition, timestampMs, NO_OFFSET, outcomeOf(error));
            history.accept(input);
            inputs.put(input);
            if (error != null) {
                failure = error;
            }
        });
    }

    private Entry.Input describe(
            int index, TopicPartition partition, long timestampMs, long offset, Entry.Outcome outcome) {
        return new Entry.Input(
                index, setup.input().id(index), partition.topic(), partition.partition(), offset, timestampMs, outcome);
    }

    /** After a timeout or a close, the record may or may not be in the log. */
    private static Entry.Outcome outcomeOf(Exception error) {
        boolean isRejected = error instanceof ApiException && !(error instanceof RetriableException);
        return isRejected ? Entry.Outcome.FAILED : Entry.Outcome.INDETERMINATE;
    }

    private int choosePartition(int index, AppRecord record) {
        int hash = record.key() == null ? index : Utils.toPositive(Utils.murmur2(record.key()));
        return hash % partitionCount;
    }

    /** Returns how many records it takes to reach every partition that the first {@code end} records reach. */
    public int recordsToCoverPartitions(int end) {
        Set<Integer> reached = new HashSet<>();
        int needed = 0;
        for (int index = 0; index < end && reached.size() < partitionCount; index++) {
            if (reached.add(choosePartition(index, setup.input().get(index)))) {
                needed = index + 1;
            }
        }
        return needed;
    }

    /** Returns the number of records that have been sent. */
    public int count() {
        return inputs.count();
    }

    List<TopicPartition> allPartitions() {
        return IntStream.range(0, partitionCount)
                .mapToObj(number -> new TopicPartition(setup.inputTopic(), number))
                .toList();
    }

    void close() {
        // The callbacks of the pending records must still reach the history.
        producer.close(Duration.ofMillis(1));
    }
}
