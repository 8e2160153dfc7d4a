package scripts.crashtest.history;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.util.Guarantee;

/**
 * One line of a history. The {@link Op} of a record and the names of its components are the stored format, which
 * docs/reference/file-formats.md describes. A component that is added later must be an Optional, a List, a Map or a
 * boolean, because only those may be absent from a line.
 *
 * <p>A family of faults declares its own kinds of entries in its package.
 *
 * <p>A run consists of periods: one without a fault, and one for each fault. An entry belongs to the period in which it
 * was written. Committed offsets are keyed by the partition's name, such as "orders-0".
 */
public interface Entry {
    /** Marks output that doesn't carry the ID of any input record. */
    int NO_INPUT = -1;

    /** Declares the exceptions to the general checks that follow from this entry. */
    default void exempt(Exemptions exemptions, int period) {}

    /**
     * @param compareChosen true if the user passed --compare
     * @param keys the number of keys over which the input is spread in turn, if their order is checked
     * @param faultless true if the run only checks whether the options fit the application
     * @param unattended true if the application must recover without a liveness probe or an operator
     */
    @Op("header")
    record Header(
            int format,
            Compare compare,
            boolean compareChosen,
            Guarantee guarantee,
            List<String> outputs,
            boolean sink,
            boolean repeatedIds,
            boolean shortTimeouts,
            Optional<Integer> keys,
            boolean faultless,
            boolean unattended)
            implements Entry {
        public static final int FORMAT = 1;
        public static final String SINK = "the sink";

        /** Returns the sink, if there is one, followed by the output topics. */
        public List<String> destinations() {
            return Stream.concat(sink ? Stream.of(SINK) : Stream.empty(), outputs.stream())
                    .toList();
        }
    }

    /**
     * Describes the input.
     *
     * @param topics is empty if the input records are sent as HTTP requests
     * @param outputDelayMs how long the run waits for output that follows its commit
     */
    @Op("feed")
    record Feed(List<String> topics, long outputDelayMs) implements Entry {}

    /** Without a fault, each record reached both the sink and a topic, so every later one must do that too. */
    @Op("mirrored")
    record Mirrored() implements Entry {}

    /**
     * Without a fault, each of the last of this many records replaced the sink's row for its key.
     *
     * @param templates the number of templates that each input cycles through
     */
    @Op("keyed-table")
    record KeyedTable(int inputs, List<Integer> templates) implements Entry {}

    /** After this many records without a fault, the sink resembled a keyed table, but some of its rows differed. */
    @Op("nearly-keyed")
    record NearlyKeyed(int inputs, List<Integer> templates) implements Entry {}

    /** While no fault is active, a record repeats the template of an earlier one, to show whether that is stored. */
    @Op("same-template")
    record SameTemplate(int input, int earlier) implements Entry {}

    /**
     * The application has caught up with this many records, so each key's row must now hold the newest of them.
     *
     * @param excused true if a fault may still have kept it from storing them
     */
    @Op("caught-up")
    record CaughtUp(int inputs, boolean excused) implements Entry {}

    /** On purpose, a record gets the key of an earlier one, and may replace it before the sink has been read. */
    @Op("same-key")
    record SameKey(int input, int earlier) implements Entry {}

    /** A fault fed fewer records at once than usual, because they would have replaced each other in a keyed table. */
    @Op("short-burst")
    record ShortBurst(int wanted, int fed) implements Entry {}

    /** The test itself didn't run for this long, as when the machine is suspended. */
    @Op("suspended")
    record Suspended(long durationMs) implements Entry {}

    /** For an HTTP request, these stand for a 2xx response, another response, and no response. */
    enum Outcome {
        ACKNOWLEDGED,
        FAILED,
        INDETERMINATE
    }

    /** The offset is negative unless Kafka acknowledged the record. For an HTTP request, the topic is empty. */
    @Op("input")
    record Input(int index, String id, String topic, int partition, long offset, long timestampMs, Outcome outcome)
            implements Entry {}

    /** Kafka acknowledged the record that an input record has in a further input topic. */
    @Op("joined")
    record Joined(int input, String topic, int partition, long offset) implements Entry {}

    /** The first response with this status that didn't accept a request, and the beginning of its body. */
    @Op("rejection")
    record Rejection(int input, int status, String body) implements Entry {}

    /**
     * A record of an output topic. Its key and value are summarized, and a tombstone has no value.
     *
     * @param reread false if the record was seen during the run, and true if it was read at the end
     * @param input the index of the input record whose ID it carries
     */
    @Op("output")
    record Output(
            boolean reread, String topic, int partition, long offset, int input, String key, Optional<String> value)
            implements Entry {
        public TopicPartition topicPartition() {
            return new TopicPartition(topic, partition);
        }
    }

    /** The output topics have been read to their end again. Retention has deleted the records before these offsets. */
    @Op("reread")
    record Reread(Map<String, Long> startOffsets) implements Entry {}

    /** The output command has printed this many lines. The differences from its previous result follow. */
    @Op("sink-read")
    record SinkRead(long lines, boolean afterStop) implements Entry {}

    /**
     * @param change how many copies of the line were added, or a negative number if copies have disappeared
     * @param key is present only if final values are compared, in which case the text is the key's value
     */
    @Op("sink-change")
    record SinkChange(int change, int input, Optional<String> key, String text) implements Entry {}

    /** A later constant takes precedence, because it says more about a record that was written several times. */
    enum WriteState {
        NOT_SENT,
        UNACKNOWLEDGED,
        REJECTED,
        SENT_WITHOUT_ACKS,
        ACKNOWLEDGED_IN_TRANSACTION,
        ACKNOWLEDGED_BY_LEADER,
        ACKNOWLEDGED;

        public boolean isStored() {
            return compareTo(REJECTED) > 0;
        }
    }

    /** The proxy saw a write to a topic, which contained the output for these input records. */
    @Op("write")
    record Write(int instance, String topic, int partition, int acks, WriteState state, List<Integer> inputs)
            implements Entry {}

    /** A process fetched an input partition for the first time, and started at this offset. */
    @Op("first-fetch")
    record FirstFetch(int instance, String topic, int partition, long offset) implements Entry {}

    /** The application has fetched a topic that isn't an input, such as a retry topic. */
    @Op("reads")
    record Reads(String topic) implements Entry {}

    /** The proxy saw a request to commit new offsets. The request may have failed. */
    @Op("commit")
    record Commit(int instance, String group, Map<String, Long> offsets, Instant at) implements Entry {}

    /** @param title is used only if the period has no fault */
    @Op("period-start")
    record PeriodStart(String title, Instant at) implements Entry {}

    /**
     * The application has drained its input.
     *
     * @param inputs the number of input records so far
     * @param settled true if the run also waited for late output
     */
    @Op("period-end")
    record PeriodEnd(int inputs, long recoveryMs, boolean settled, Map<String, Long> committed, Instant at)
            implements Entry {}

    enum FaultTarget {
        APP,
        REQUESTS,
        CLUSTER,
        DEPENDENCY
    }

    /**
     * A step of the scenario begins.
     *
     * @param name a shorter title, for a row with several faults
     * @param kind the name of the fault, such as "crash-app" or "cut"
     */
    @Op("fault")
    record Fault(String title, String name, String kind, FaultTarget target, int line) implements Entry {}

    /** The latest fault took effect. */
    @Op("injected")
    record Injected(Instant at) implements Entry {}

    /** The scenario is the failover drill. */
    @Op("drill")
    record Drill() implements Entry {}

    /**
     * The period's only fault was the failure of one node, and the application's longest stall lay in this range.
     *
     * @param stalledAt when the stall of {@code leastMs} began
     * @param mostMs is empty if the application didn't recover while the node was down, or never did
     * @param limitMs the value of --max-stall
     */
    @Op("node-failure")
    record NodeFailure(int node, Instant stalledAt, long leastMs, Optional<Long> mostMs, Optional<Long> limitMs)
            implements Entry {}

    /** The latest fault never fired. */
    @Op("missed")
    record Missed(String reason) implements Entry {}

    /** A fault doesn't apply to the application. */
    @Op("skipped")
    record Skipped(String title, int line, String reason) implements Entry {}

    /** An instance has been killed, and hasn't been restarted yet. */
    @Op("crash")
    record Crash(int inputs, Map<String, Long> committed) implements Entry {}

    /** The states are those of the app-instance event. */
    @Op("instance")
    record Instance(int instance, String state, Optional<Integer> exitCode, Instant at) implements Entry {
        public static final String STARTED = "started";
        public static final String STOPPED = "stopped";
        public static final String EXITED = "exited";
        public static final String UNRESPONSIVE = "unresponsive";
    }

    /** An instance left its group, because it didn't poll for this long. */
    @Op("eviction")
    record Eviction(int instance, long maxPollIntervalMs) implements Entry {}

    enum StallKind {
        /** Input records stay unhandled. */
        STUCK,
        /** Records are handled only once much more input follows them. */
        WAITS_FOR_INPUT,
        /** The application exceeded --max-stall. */
        TOO_LONG,
        CRASH_LOOP,
        /** The application can't be moved past a record. The family that fed the record judges this. */
        BAD_RECORD,
        /** An instance doesn't read its input again after a restart. */
        NOT_STARTED,
        /** The application accepts no HTTP request. */
        REJECTS,
        /** Records remain in a topic that the application both writes and reads. */
        INTERMEDIATE_TOPIC
    }

    /**
     * The run gave up waiting for the application.
     *
     * @param input the index of the first unhandled record
     * @param kafkaHealthy true if no fault was active, and every partition had a leader
     */
    @Op("stall")
    record Stall(StallKind kind, long durationMs, int input, long unhandled, boolean kafkaHealthy) implements Entry {
        public Stall as(StallKind otherKind) {
            return new Stall(otherKind, durationMs, input, unhandled, kafkaHealthy);
        }
    }

    /** The input records in the order in which the output command finally printed them. */
    @Op("sink-order")
    record SinkOrder(List<Integer> inputs) implements Entry {}

    /** A whole value from the beginning of the output, which can show how two runs differ. */
    @Op("sample")
    record Sample(String place, String value) implements Entry {}

    /** Suggests the option that would fit the output, if IDs are missing even without a fault. */
    @Op("hint")
    record Hint(String text) implements Entry {}

    /** A remark about the run that doesn't affect the verdict. */
    @Op("note")
    record Note(String text) implements Entry {}

    /** The application couldn't keep up, so it got only about this many records per second. */
    @Op("reduced-rate")
    record ReducedRate(long requested, long achieved) implements Entry {}

    /** The run gave up waiting for the commit of records that the application had handled. */
    @Op("commit-overdue")
    record CommitOverdue() implements Entry {}

    /** Without a committed offset, the application starts at the end of its input. */
    @Op("starts-at-latest")
    record StartsAtLatest() implements Entry {}

    /**
     * @param visible false if the system doesn't show the connections of a process
     * @param foreignCluster the broker or other server for which the run was refused
     */
    @Op("connections")
    record Connections(boolean visible, List<String> others, Optional<String> foreignCluster) implements Entry {}

    @Op("expectation")
    record Expectation(String condition, boolean met) implements Entry {}

    enum Ending {
        COMPLETE,
        ABORTED,
        INTERRUPTED
    }

    /**
     * @param problem why the run was aborted, unless other entries show that
     * @param log the application's errors or the end of its output, under headings
     */
    @Op("end")
    record End(Ending ending, int inputs, Optional<String> problem, List<String> log) implements Entry {}
}
