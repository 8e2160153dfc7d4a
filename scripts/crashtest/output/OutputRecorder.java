package scripts.crashtest.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.input.schema.RecordCodec;
import scripts.lib.core.cli.Secrets;

/**
 * Adds an application's output to the history. It also keeps the few counts that tell a run how long to wait, and no
 * verdict depends on those. This class is thread-safe.
 */
public final class OutputRecorder {
    private static final int MAX_UNMATCHED_SAMPLES = 200;
    private static final int SAMPLES_PER_PARTITION = 50;
    private static final int MAX_SAMPLE_BYTES = 2_000;

    /** In a line from --output-command, the first of these characters ends the key. */
    private static final Pattern KEY_SEPARATOR = Pattern.compile("[\\s|,:]");

    private final InputRecords input;
    private final IdFinder ids;
    private final Rules rules;
    private final Compare compare;
    private final Consumer<Entry> history;

    private final OutputRoles roles;
    private final BitSet inSink = new BitSet();
    private final BitSet repeatedInSink = new BitSet();
    private final BitSet repeatedInTopics = new BitSet();

    private final Set<String> notes = new HashSet<>();
    private boolean isMirrored;

    /** For a keyed table, this is the newest record of each key that has been in the sink. */
    private final Map<Integer, Integer> newestRows = new HashMap<>();

    private boolean isKeyed;
    private long addedSinkLines;

    private final List<AppRecord> unmatched = new ArrayList<>();
    private long topicRecords;
    private long sinkRecords;
    private final Map<String, Integer> sampleCounts = new HashMap<>();

    /** The input record of each line of the sink, in their order. */
    private int[] sinkOrder = new int[0];

    /** Maps each line of the sink, with a change of 0, to its number of copies. */
    private Map<Entry.SinkChange, Integer> sinkLines = Map.of();

    /** The records since the start, until the first call of {@link #hasEqualRecords}. */
    private Optional<Set<String>> firstRecords;

    private boolean hasEqualRecords;

    /** Says how to read the output. */
    public record Rules(RecordCodec codec, Entry.Header header, IgnoredFields ignoredFields, Secrets secrets) {}

    public OutputRecorder(IdFinder ids, Rules rules, Consumer<Entry> history) {
        this.ids = ids;
        input = ids.input;
        this.rules = rules;
        compare = rules.header.compare();
        roles = new OutputRoles(rules.header);
        this.history = history;
        firstRecords = compare == Compare.RECORDS ? Optional.of(new HashSet<>()) : Optional.empty();
    }

    /** Returns true if the output shows which input records have been handled. */
    public boolean tracksIds() {
        return compare == Compare.IDS;
    }

    public boolean comparesRecords() {
        return compare == Compare.RECORDS;
    }

    private AppRecord decode(AppRecord raw) {
        return new AppRecord(
                rules.codec.decodeKey(raw.key(), raw.headers()),
                rules.codec.decodeValue(raw.value(), raw.headers()),
                raw.headers());
    }

    /** Returns the index of the input record whose ID a record carries, or {@link InputRecords#NOT_FOUND}. */
    public int sourceOf(String topic, AppRecord raw) {
        return ids.sourceOf(topic, raw, decode(raw));
    }

    /** Adds a record that was seen while the application was running. */
    public synchronized void add(TopicPartition partition, long offset, AppRecord raw) {
        AppRecord record = decode(raw);
        Entry.Output output = describe(false, partition, offset, raw, record);
        ids.describePlace(partition.topic())
                .filter(notes::add)
                .map(Entry.Note::new)
                .ifPresent(history);
        history.accept(output);
        if (output.input() != Entry.NO_INPUT && roles.contains(partition.topic(), output.input())) {
            repeatedInTopics.set(output.input());
        }
        roles.add(output);
        sample(partition.toString(), partition.topic() + ": " + output.key(), record.value());
        topicRecords += count(record, output.input());
        firstRecords.ifPresent(
                known -> hasEqualRecords |= !known.add(partition.topic() + " " + output.key() + " " + output.value()));
    }

    /** Notes that the application fetches a topic that isn't an input. */
    public synchronized void addReadTopic(String topic) {
        if (!roles.isRead(topic)) {
            Entry reads = new Entry.Reads(topic);
            roles.add(reads);
            history.accept(reads);
        }
    }

    /** Call this at the end of each period. */
    public synchronized void endPeriod(int inputs) {
        roles.endFaultlessPeriod(inputs);
    }

    /** Returns false if the output topics only catch the records that something went wrong with. */
    public synchronized boolean mayPublishResults(List<String> topics) {
        return topics.stream()
                .anyMatch(topic -> roles.of(topic) == OutputRoles.Role.DESTINATION
                        || (roles.wasUsedWithoutFault(topic) && !OutputRoles.suggestsDeadLetters(topic)));
    }

    public synchronized boolean hasReadDeadLetters() {
        return roles.hasReadDeadLetters();
    }

    public synchronized boolean isRead(String topic) {
        return roles.isRead(topic);
    }

    /** Adds a record that was read at the end of the run. */
    public void addReread(TopicPartition partition, long offset, AppRecord record) {
        history.accept(describe(true, partition, offset, record, decode(record)));
    }

    /** A summary may end before the field in which two runs differ, so the first values are also stored whole. */
    private void sample(String partition, String place, byte[] value) {
        if (!tracksIds() && value != null && sampleCounts.merge(partition, 1, Integer::sum) <= SAMPLES_PER_PARTITION) {
            byte[] compared = rules.ignoredFields.removeFrom(value);
            if (compared.length <= MAX_SAMPLE_BYTES) {
                history.accept(new Entry.Sample(place, rules.secrets.hide(new String(compared, UTF_8))));
            }
        }
    }

    private Entry.Output describe(
            boolean isReread, TopicPartition partition, long offset, AppRecord raw, AppRecord record) {
        return new Entry.Output(
                isReread,
                partition.topic(),
                partition.partition(),
                offset,
                ids.sourceOf(partition.topic(), raw, record),
                summarize(record.key()),
                Optional.ofNullable(record.value()).map(this::summarizeValue));
    }

    /** Kafka Streams writes a count as eight bytes, of which the first is zero. */
    private String summarizeValue(byte[] value) {
        boolean isBinaryCount = value.length == Long.BYTES && value[0] == 0;
        return isBinaryCount
                ? ByteBuffer.wrap(value).getLong() + " (binary)"
                : summarize(rules.ignoredFields.removeFrom(value));
    }

    private String summarize(byte[] bytes) {
        return AppRecord.summarize(bytes, rules.secrets::hide);
    }

    /** Returns 1 if the record counts towards {@link #size}, and otherwise 0. */
    private int count(AppRecord record, int inputIndex) {
        if (inputIndex != Entry.NO_INPUT) {
            return 1;
        }

        if (unmatched.size() < MAX_UNMATCHED_SAMPLES) {
            unmatched.add(record);
        }
        return tracksIds() ? 0 : 1;
    }

    /** Adds the differences between a result of --output-command and the previous one. */
    public synchronized void replaceSink(Iterator<String> lines, boolean isAfterStop) {
        inSink.clear();
        repeatedInSink.clear();
        sinkRecords = 0;
        Map<Entry.SinkChange, Integer> current = new LinkedHashMap<>();
        IntStream.Builder order = IntStream.builder();
        lines.forEachRemaining(text -> {
            Entry.SinkChange line = describeLine(text);
            order.add(line.input());
            if (!sinkLines.containsKey(line)) {
                sample(
                        Entry.Header.SINK,
                        Entry.Header.SINK + ": " + line.key().orElse("input " + line.input()),
                        text.getBytes(UTF_8));
            }
            sinkRecords += count(AppRecord.ofLine(text), line.input());
            if (line.input() != Entry.NO_INPUT) {
                repeatedInSink.set(line.input(), inSink.get(line.input()));
                inSink.set(line.input());
            }
            hasEqualRecords |= current.merge(line, 1, Integer::sum) > 1 && firstRecords.isPresent();
        });

        // A changed row is removed before it is added, so that its key never has two values.
        long total = current.values().stream().mapToLong(Integer::longValue).sum();
        history.accept(new Entry.SinkRead(total, isAfterStop));
        sinkLines.forEach((line, copies) -> addChange(line, Math.min(0, current.getOrDefault(line, 0) - copies)));
        current.forEach((line, copies) -> addChange(line, Math.max(0, copies - sinkLines.getOrDefault(line, 0))));
        sinkLines = current;
        followKeys();

        int[] printed = order.build().filter(index -> index != Entry.NO_INPUT).toArray();
        sinkOrder = isAfterStop && printed.length < sinkOrder.length ? sinkOrder : printed;
    }

    /** From now on, a record counts as stored once the sink has held it, or a later record of its key. */
    public synchronized void useKeyedTable(Entry.KeyedTable table) {
        isKeyed = true;
        followKeys();
        history.accept(table);
    }

    public synchronized boolean isKeyed() {
        return isKeyed;
    }

    private void followKeys() {
        if (isKeyed) {
            sinkRows().stream().forEach(row -> newestRows.merge(keyOf(row), row, Math::max));
        }
    }

    private int keyOf(int inputIndex) {
        return input.keys().orElseThrow().numberOf(inputIndex);
    }

    /** Returns the valid input records in the latest result of the output command. */
    public synchronized BitSet sinkRows() {
        BitSet rows = new BitSet();
        inSink.stream().filter(index -> !input.isAltered(index)).forEach(rows::set);
        return rows;
    }

    /** Returns true if a keyed table no longer has the newest row that it has shown for this record's key. */
    public synchronized boolean hasLostRowOf(int inputIndex) {
        Integer newest = newestRows.get(keyOf(inputIndex));
        return newest != null && !inSink.get(newest);
    }

    private boolean hasReachedSink(int inputIndex) {
        return inSink.get(inputIndex) || (isKeyed && newestRows.getOrDefault(keyOf(inputIndex), -1) >= inputIndex);
    }

    /** No result of the output command can come between the test and the entry. */
    public synchronized boolean recordIf(BooleanSupplier condition, Entry entry) {
        boolean holds = condition.getAsBoolean();
        if (holds) {
            history.accept(entry);
        }
        return holds;
    }

    public synchronized void recordSinkOrder() {
        history.accept(new Entry.SinkOrder(IntStream.of(sinkOrder).boxed().toList()));
    }

    private Entry.SinkChange describeLine(String text) {
        int index = ids.sourceOfLine(text);
        if (compare != Compare.FINAL_VALUES) {
            return new Entry.SinkChange(
                    0, index, Optional.empty(), summarize(rules.ignoredFields.removeFromLine(text)));
        }

        String[] parts = KEY_SEPARATOR.split(text, 2);
        String value = parts.length == 1 ? "" : parts[1].strip();
        return new Entry.SinkChange(
                0,
                index,
                Optional.of(summarize(parts[0].getBytes(UTF_8))),
                summarize(rules.ignoredFields.removeFromLine(value)));
    }

    private void addChange(Entry.SinkChange line, int change) {
        // If IDs are compared, the rows of earlier runs and of real users don't belong in the history.
        if (change != 0 && (line.input() != Entry.NO_INPUT || !tracksIds())) {
            Entry entry = new Entry.SinkChange(change, line.input(), line.key(), line.text());
            history.accept(entry);
            roles.add(entry);
            addedSinkLines += Math.max(0, change);
        }
    }

    /** Returns true if the output is known to contain the input record with this index. */
    public synchronized boolean contains(int inputIndex) {
        return isTouchedBy(inputIndex) && (!isMirrored || isDeadLettered(inputIndex) || isInSinkAndTopic(inputIndex));
    }

    /** Returns true if any output contains the input record. A mirrored record may still be missing from another. */
    public synchronized boolean isTouchedBy(int inputIndex) {
        return tracksIds()
                && (hasReachedSink(inputIndex)
                        || roles.isInTopic(inputIndex, OutputRoles.Role.DESTINATION)
                        || isDeadLettered(inputIndex));
    }

    /** Returns true if one of the outputs contains the input record more than once. */
    public synchronized boolean isRepeated(int inputIndex) {
        return tracksIds() && (repeatedInSink.get(inputIndex) || repeatedInTopics.get(inputIndex));
    }

    public synchronized boolean isInSinkAndTopic(int inputIndex) {
        return hasReachedSink(inputIndex) && roles.isInTopic(inputIndex, OutputRoles.Role.DESTINATION);
    }

    public synchronized boolean isDeadLettered(int inputIndex) {
        return roles.isInTopic(inputIndex, OutputRoles.Role.DEAD_LETTERS);
    }

    /** From now on, a record is in the output only if it is in the sink and in a topic. */
    public synchronized void requireMirror() {
        isMirrored = true;
        history.accept(new Entry.Mirrored());
    }

    /** Returns true if there is no reason to wait for an input record's output. */
    public boolean isSettled(int inputIndex) {
        return contains(inputIndex) || input.isAltered(inputIndex);
    }

    /**
     * Returns the number of output records. If IDs are compared, it counts only the records with a known ID. In a keyed
     * table, each update counts.
     */
    public synchronized long size() {
        return topicRecords + (isKeyed ? addedSinkLines : sinkRecords);
    }

    /** Returns the first output records that carry no known ID. */
    public synchronized List<AppRecord> unmatched() {
        return List.copyOf(unmatched);
    }

    /**
     * Returns true if whole records are compared, and some of them can't be told apart. Make the first call before the
     * first fault, because later duplicates don't count.
     */
    public synchronized boolean hasEqualRecords() {
        if (firstRecords.isPresent()) {
            hasEqualRecords |= input.hasEqualRecords();
            firstRecords = Optional.empty();
        }
        return hasEqualRecords;
    }
}
