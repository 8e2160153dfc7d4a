package scripts.lib.core.parsed;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;

/** An event with typed fields. All times are microseconds since 1970. See docs/reference/events.md. */
public sealed interface RunEvent {
    /** Stands for a time or a number that the event doesn't give. It is lower than any other. */
    long UNKNOWN = Long.MIN_VALUE;

    /** @param writer empty if no coverage includes the send, as in the events of earlier releases */
    record Send(String source, String writer, String producer, TopicPartition partition, long sent, long at) {
        public long latencyMicros() {
            return at - sent;
        }
    }

    record Ack(Send send, long records, long seq, long offset) implements RunEvent {}

    /** @param send empty if an earlier release didn't record the partition */
    record SendError(long at, Optional<Send> send, long seq, String description) implements RunEvent {}

    /** @param error empty if the writer reports only the number of records */
    record GivenUp(long at, long records, String error) {}

    /** @param acknowledged is negative unless the producer reports its total */
    record Producer(long at, String name, boolean isStart, String acks, long acknowledged) implements RunEvent {}

    /** @param writer empty in the events of earlier releases */
    record Stall(String writer, TopicPartition partition, long from, long to, boolean ended) implements RunEvent {}

    /** The first release didn't record whether a stall had ended. */
    record EarlyStall(Stall stall) implements RunEvent {}

    /** @param acknowledged has three numbers for each span: the partition, and its first and last time */
    @SuppressWarnings("ArrayRecordComponent") // A long run has millions of spans, which are never compared.
    record Coverage(
            Writer writer,
            long number,
            boolean isLast,
            long from,
            long to,
            int partitions,
            long slowest,
            long stallsSoFar,
            long[] acknowledged,
            List<Stall> waiting)
            implements RunEvent {}

    /** @param run the ID of a load test, or an empty string */
    record Writer(String name, String topic, String run) {}

    /** @param from equals the end if an earlier release wrote the interval, and it has no records */
    record LoadWindow(
            String run,
            long from,
            long to,
            double records,
            long failed,
            Latency latency,
            boolean recordsStalls,
            boolean isWarmup)
            implements RunEvent {}

    /** The values are in milliseconds. */
    record Latency(double p50, double p99, double max) {
        public Latency worse(Latency other) {
            return new Latency(Math.max(p50, other.p50), Math.max(p99, other.p99), Math.max(max, other.max));
        }
    }

    record LoadSummary(long at, String run, long records, boolean isSteady, Map<String, Object> figures)
            implements RunEvent {}

    /**
     * When a watcher saw a state.
     *
     * @param previousSeen when it had last seen the previous state, or {@link #UNKNOWN}
     * @param isOlder whether the event comes from a release that didn't record that time
     */
    record Look(String source, String process, long at, long previousSeen, boolean isOlder) {}

    /** An event that describes the cluster. */
    sealed interface Sighting extends RunEvent {
        Look look();

        default long at() {
            return look().at();
        }
    }

    /** @param isTimed whether the time is that of a request to the controller itself */
    record Controller(Look look, int node, Long epoch, boolean isTimed) implements Sighting {}

    record Leader(Look look, TopicPartition partition, int node, List<Integer> isr, List<Integer> replicas)
            implements Sighting {}

    /**
     * @param listed the counts of the metadata, which show when Kafka itself reacted
     * @param frozenSince when the metadata stopped updating, or 0
     */
    record Isr(Look look, Replicas replicas, Replicas listed, Members members, Set<String> topics, long frozenSince)
            implements Sighting {}

    /** @param unwritable the partitions that are offline or below their min ISR */
    record Replicas(int inSync, int all, int partitions, int online, int underReplicated, int unwritable) {}

    /** A set is empty if the event doesn't list those nodes. */
    record Members(Set<Integer> brokers, Set<Integer> answering, Set<Integer> controllers) {}

    record Node(Look look, List<Integer> ids, String state, String timeouts) implements Sighting {}

    record VoterBack(Look look, int node) implements Sighting {}

    /** A topic was created with these leaders, or a partition has lost its leader. */
    record SeenLeaders(long at, Map<TopicPartition, Integer> leaders) implements RunEvent {}

    /**
     * A fault of a node, or its end.
     *
     * @param mode is empty unless this is a fault
     * @param isConfirmed whether the command saw that it hit a running node, if it says so
     */
    record NodeChange(
            Kind kind,
            int node,
            String mode,
            long at,
            long reportedAt,
            String runtime,
            Optional<Boolean> isConfirmed,
            Optional<Boolean> wasController)
            implements RunEvent {
        public enum Kind {
            FAULT,
            RESTORED,
            POWER_CUT,
            POWER_CUT_UNDONE
        }
    }

    record WireFault(long hits) implements RunEvent {}

    record Mystery(Map<String, Object> drawn) implements RunEvent {}

    record Link(long at, long reportedAt, int from, int to, LinkState state, long delayMs) implements RunEvent {}

    /** @param change empty if the event doesn't affect the group's history, as when a member is paused */
    record Group(long at, String group, String member, String state, Optional<GroupEvent> change) implements RunEvent {}

    /** The start of the group is over, and its stalls count from now on. */
    record Settled(long at, String group) implements RunEvent {}

    /** The proxy has seen the user's group receive or commit these records. */
    record Witnessed(String group, boolean isCommit, GroupEvent.Processed records) implements RunEvent {}

    /** The user's group is asked to stop, so later records aren't waiting for it. */
    record Stopping(long at, String group) implements RunEvent {}

    record RefusedCommit(long at) implements RunEvent {}

    /**
     * @param clientSettings the settings of the "producer" and the "consumer", if the run has recorded them
     * @param objectives is empty if the release didn't record them
     */
    record Experiment(
            String run,
            int voters,
            String kafka,
            Optional<Long> minInSync,
            Map<String, Object> setup,
            Map<String, String> brokerSettings,
            Map<String, Map<String, String>> clientSettings,
            Optional<List<String>> objectives,
            List<String> clients)
            implements RunEvent {
        public static final String PRODUCER = "producer";
        public static final String CONSUMERS = "consumers";
    }

    record TopicSettings(Map<String, String> settings) implements RunEvent {}

    record Step(long at, String name, boolean isStart, Optional<String> language, double ms) implements RunEvent {}

    /** @param isMet empty if the events couldn't tell */
    record Objective(long at, String source, Optional<Boolean> isMet, String text) implements RunEvent {}

    record Expectation(String condition, boolean isMet) implements RunEvent {}

    record Unchecked(String text) implements RunEvent {}

    record Busy(double ms) implements RunEvent {}

    /** An event that no reader needs, such as a wait, which is derived from the other events again. */
    record Ignored() implements RunEvent {}

    /**
     * A command has analyzed the outages, which the lab does only after its verdict.
     *
     * @param faultAt is present if the event describes one fault
     */
    record Analyzed(Optional<Long> faultAt) implements RunEvent {}

    /** The result of a check, which has a reader of its own, or an event that belongs to another page. */
    record Other(Event event) implements RunEvent {}
}
