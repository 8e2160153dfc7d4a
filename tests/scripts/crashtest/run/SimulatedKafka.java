package scripts.crashtest.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.app.InputTopics;
import scripts.crashtest.app.Traffic;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.input.InputChannel;
import scripts.crashtest.input.InputRecords;
import scripts.lib.core.cli.Cli;

/** The input topic, its committed offsets, and what a proxy would have learned about the application. */
final class SimulatedKafka implements InputChannel, InputTopics, Traffic {
    static final String INPUT = "in";
    static final int PARTITIONS = 3;

    final InputTable inputs = new InputTable();
    final long[] committed = new long[PARTITIONS];
    final SortedSet<String> writtenTopics = new TreeSet<>();
    boolean hasGroup;
    boolean hasGaps;
    boolean fetchesOffsets;
    long deliveredRecords;
    final BitSet deliveredInputs = new BitSet();
    long fedAtMs;
    long unavailableUntilMs;
    long writtenAtNanos = -1;
    long firstCommitMs = -1;
    long lastCommitMs = -1;

    /** The newest valid record of each key of --keys. */
    final Map<Integer, Integer> newestByKey = new HashMap<>();

    private final List<List<Integer>> logs =
            Stream.<List<Integer>>generate(ArrayList::new).limit(PARTITIONS).toList();
    private final InputRecords records;
    private final Consumer<Entry> history;

    SimulatedKafka(InputRecords records, Consumer<Entry> history) {
        this.records = records;
        this.history = history;
    }

    @Override
    public void send(int index, long timestampMs) {
        records.get(index);
        int partition = partitionOf(index);
        var input = new Entry.Input(
                index,
                records.id(index),
                INPUT,
                partition,
                endOffset(partition),
                timestampMs,
                Entry.Outcome.ACKNOWLEDGED);
        inputs.put(input);
        history.accept(input);
        fedAtMs = timestampMs;

        logs.get(partition).add(index);
        if (!records.isAltered(index)) {
            records.keys().ifPresent(keys -> newestByKey.put(keys.numberOf(index), index));
        }
    }

    /** As with a hash, the keys are spread unevenly. The second one is always alone in its partition. */
    @Override
    public int partitionOf(int index) {
        return records.keys()
                .map(keys -> keys.numberOf(index))
                .map(key -> key < PARTITIONS ? key : 2 * (key % 2))
                .orElse(index % PARTITIONS);
    }

    long endOffset(int partition) {
        return logs.get(partition).size();
    }

    int indexAt(int partition, long offset) {
        return logs.get(partition).get((int) offset);
    }

    @Override
    public void inTransaction(Runnable sends) {
        sends.run();
        hasGaps = true;
    }

    @Override
    public boolean isBusy() {
        return false;
    }

    @Override
    public Optional<Cli.Exit> failure() {
        return Optional.empty();
    }

    @Override
    public Optional<Long> committedOffset(TopicPartition partition) {
        return Optional.of(committed[partition.partition()]);
    }

    @Override
    public boolean hasCommit(TopicPartition partition) {
        return committed[partition.partition()] > 0;
    }

    @Override
    public Map<String, Long> currentOffsets() {
        return IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(number -> INPUT + "-" + number, number -> committed[number]));
    }

    @Override
    public boolean tryCommit(TopicPartition partition, long offset) {
        committed[partition.partition()] = offset;
        return true;
    }

    @Override
    public void addPartitions(int count) {
        throw new UnsupportedOperationException("CrashTestServicesTest adds partitions to a real topic.");
    }

    @Override
    public int recordsToCoverPartitions(int end) {
        return PARTITIONS;
    }

    @Override
    public boolean commitsOffsets() {
        return firstCommitMs >= 0;
    }

    @Override
    public boolean commitsOffsetsOfAll(List<String> topics) {
        return commitsOffsets();
    }

    @Override
    public long deliveredRecords() {
        return deliveredRecords;
    }

    @Override
    public boolean commitsInTransactions() {
        return false;
    }

    @Override
    public boolean hasCommittedRepeatedly() {
        return lastCommitMs - firstCommitMs > 1_000;
    }

    @Override
    public Optional<String> group() {
        return Optional.of("group");
    }

    @Override
    public boolean hasJoinedGroup() {
        return hasGroup;
    }

    @Override
    public boolean usesGroupOffsets() {
        return fetchesOffsets || commitsOffsets();
    }

    @Override
    public boolean usesShareGroup() {
        return false;
    }

    @Override
    public Duration sessionTimeout() {
        return Duration.ofSeconds(45);
    }

    @Override
    public boolean hasLingeringSession() {
        return false;
    }

    @Override
    public Duration transactionTimeout() {
        return Duration.ZERO;
    }

    @Override
    public SortedSet<String> writtenTopics() {
        return new TreeSet<>(writtenTopics);
    }

    @Override
    public boolean hasWrittenSince(long nanoTime) {
        return writtenAtNanos > nanoTime;
    }

    @Override
    public boolean writesWithoutAllAcks() {
        return false;
    }
}
