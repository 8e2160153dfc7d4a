package scripts.crashtest.story;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;
import scripts.crashtest.story.TraceEvent.Arrival;
import scripts.crashtest.story.TraceEvent.Attempt;
import scripts.crashtest.story.TraceEvent.Boundary;
import scripts.crashtest.story.TraceEvent.Delivery;
import scripts.crashtest.story.TraceEvent.Disappearance;
import scripts.crashtest.story.TraceEvent.Ending;
import scripts.crashtest.story.TraceEvent.GaveUp;
import scripts.crashtest.story.TraceEvent.Outcome;
import scripts.crashtest.story.TraceEvent.PassedOver;
import scripts.crashtest.story.TraceEvent.Response;
import scripts.crashtest.story.TraceEvent.Restart;
import scripts.crashtest.story.TraceEvent.Sigterm;
import scripts.crashtest.story.TraceEvent.ThreadDump;

/** Builds the trace of one record from the entries of a history. */
public final class TraceReader {
    private static final Map<String, Ending> ENDINGS = Map.of(
            "crashed",
            Ending.CRASHED,
            "stopped",
            Ending.STOPPED,
            "killed",
            Ending.STOPPED,
            Entry.Instance.EXITED,
            Ending.EXITED,
            Entry.Instance.UNRESPONSIVE,
            Ending.UNRESPONSIVE);

    /**
     * The fault that a cell has aimed at the record.
     *
     * @param outcome what the proxy did with the call that it hit
     * @param end the entry that was written when the fault was over
     */
    public record Aim(int callNumber, Outcome outcome, Entry end) {}

    private final History history;
    private final int input;
    private final TopicPartition partition;
    private final long offset;
    private final Period period;
    private final Optional<Aim> aim;
    private final List<UsualCall> usualCalls;

    private final List<TraceEvent> events = new ArrayList<>();
    private final Set<CallName> ambiguousCalls = new HashSet<>();
    private final Map<String, Entry.WriteState> writes = new LinkedHashMap<>();
    private final Set<String> usualTopics = new HashSet<>();
    private final Map<Integer, Ending> endings = new HashMap<>();

    /** For each instance, the position among the usual calls from which its next call is looked up. */
    private final Map<Integer, Integer> positions = new HashMap<>();

    /** The instances whose latest call concerned this record. */
    private final Set<Integer> lastCallers = new HashSet<>();

    private boolean isPartitionFetched;
    private boolean isCommitted;
    private boolean isHit;
    private boolean isOver;
    private boolean neededRestart;

    public TraceReader(History history, int input, Optional<Aim> aim) {
        this.history = history;
        this.input = input;
        this.aim = aim;
        partition = history.inputs.partition(input);
        offset = history.inputs.offset(input);
        period = history.periodOfInput(input);
        usualCalls = aim.isPresent() ? UsualCall.allIn(period) : List.of();
    }

    /** Reads the history once, and returns the trace of each reader's input record. */
    public static Map<Integer, RecordTrace> readAll(History history, List<TraceReader> readers) {
        if (!readers.isEmpty()) {
            history.replay((entry, period) -> readers.forEach(reader -> reader.add(entry, period)));
        }
        return readers.stream().collect(Collectors.toMap(reader -> reader.input, TraceReader::toTrace));
    }

    private RecordTrace toTrace() {
        // A restart for a later fault matters only if something happened to the record afterwards.
        while (isOver
                && events.getLast() instanceof Restart restart
                && !(neededRestart && restart.ending() == Ending.UNRESPONSIVE)) {
            events.removeLast();
        }

        // A topic such as an audit log gets records without a fault too, so it says nothing about their fate.
        writes.keySet().removeIf(topic -> usualTopics.contains(topic) && !history.roles.isEnd(topic));
        return new RecordTrace(input, events, usualCalls, ambiguousCalls, writes, neededRestart);
    }

    private void add(Entry entry, int periodNumber) {
        if (entry instanceof Entry.FirstFetch fetch && isInPartition(fetch.topic(), fetch.partition())) {
            if (fetch.offset() > offset && !isCommitted && !isOver) {
                events.add(new PassedOver(!isPartitionFetched));
            }
            isPartitionFetched = true;
        } else if (periodNumber >= period.number) {
            addInputOrOutput(entry);
            addCall(entry, periodNumber == period.number);
            addFault(entry);
        } else if (periodNumber == 0 && entry instanceof Entry.Write write && !history.roles.isRead(write.topic())) {
            usualTopics.add(write.topic());
        }
    }

    private void addInputOrOutput(Entry entry) {
        if (entry instanceof Evidence.Delivery batch
                && batch.first() <= offset
                && offset <= batch.last()
                && isInPartition(batch.topic(), batch.partition())) {
            events.add(new Delivery(batch.instance()));
            positions.remove(batch.instance());
            isCommitted = false;
        } else if (entry instanceof Entry.Input request && request.index() == input && history.hasHttpInput()) {
            events.add(new Response(request.outcome()));
        } else if (entry instanceof Entry.Output record && record.input() == input && !record.reread()) {
            events.add(new Arrival(record.topic(), record.value().isEmpty()));
        } else if (entry instanceof Entry.SinkChange line && line.input() == input) {
            // In a keyed table, every record is replaced sooner or later.
            addSinkChange(history.isKeyed() ? Math.max(0, line.change()) : line.change());
        }
    }

    /** A row that changes is recorded as a removal and an addition, which cancel each other. */
    private void addSinkChange(int change) {
        TraceEvent removal = new Disappearance(Entry.Header.SINK);
        for (int copy = 0; copy < Math.abs(change); copy++) {
            if (change < 0) {
                events.add(removal);
            } else if (!events.remove(removal)) {
                events.add(new Arrival(Entry.Header.SINK, false));
            }
        }
    }

    private void addCall(Entry entry, boolean isInOwnPeriod) {
        if (entry instanceof Evidence.RecordCall call && call.input() == input) {
            addRecordedCall(call);
            lastCallers.add(call.instance());
        } else if (entry instanceof Evidence.GaveUp gaveUp && gaveUp.input() == input) {
            addGiveUp(gaveUp);
        } else if (entry instanceof Evidence.RecordCall later && later.input() > input) {
            lastCallers.remove(later.instance());
        } else if (entry instanceof Entry.PeriodEnd) {
            lastCallers.clear();
        } else if (entry instanceof Entry.Write write && write.inputs().contains(input)) {
            writes.merge(write.topic(), write.state(), BinaryOperator.maxBy(Comparator.naturalOrder()));

            // The table has its own entries for the usual writes and for those to an output, but not for a retry topic.
            CallName name = CallName.writeTo(write.topic());
            boolean isRecorded = history.header.outputs().contains(write.topic())
                    || usualCalls.stream().anyMatch(call -> call.name().writesTo(write.topic()));
            if (aim.isEmpty() || !isInOwnPeriod || !isRecorded) {
                addAttempt(write.instance(), name, outcomeOf(write.state()), Optional.empty());
            }
        } else if (entry instanceof Entry.Commit commit && !isCommitted && covers(commit.offsets())) {
            addAttempt(commit.instance(), CallName.OFFSET_COMMIT, Outcome.DONE, Optional.empty());
        }
    }

    private void addGiveUp(Evidence.GaveUp gaveUp) {
        events.replaceAll(
                event -> event instanceof Attempt held && held.isHit() ? held.withOutcome(Outcome.ABANDONED) : event);
        events.add(new GaveUp(gaveUp.instance(), gaveUp.waitedMs()));
        positions.remove(gaveUp.instance());
    }

    private static Outcome outcomeOf(Evidence.CallResult result) {
        return switch (result) {
            case DONE -> Outcome.DONE;
            case HELD -> Outcome.DISCARDED;
            default -> Outcome.FAILED;
        };
    }

    private static Outcome outcomeOf(Entry.WriteState state) {
        return switch (state) {
            case NOT_SENT, UNACKNOWLEDGED -> Outcome.UNACKNOWLEDGED;
            case REJECTED -> Outcome.REJECTED;
            case SENT_WITHOUT_ACKS -> Outcome.SENT_WITHOUT_ACKS;
            case ACKNOWLEDGED_IN_TRANSACTION -> Outcome.IN_TRANSACTION;
            case ACKNOWLEDGED_BY_LEADER -> Outcome.LEADER_ONLY;
            case ACKNOWLEDGED -> Outcome.DONE;
        };
    }

    private void addRecordedCall(Evidence.RecordCall call) {
        CallName name = CallName.parse(call.name());
        if (call.result() == Evidence.CallResult.AMBIGUOUS) {
            ambiguousCalls.add(name);
            return;
        }

        // An encrypted login looks like any other call, but a new process doesn't have the record yet.
        if (name.label().equals(CallName.UNNAMED)
                && call.result() != Evidence.CallResult.HIT
                && latestOf(call.instance()).filter(Restart.class::isInstance).isPresent()) {
            return;
        }

        // A commit is recorded with its offsets before a fault gets to see it.
        if (name.commitsOffsets()) {
            forgetCommits();
        }
        if (call.result() == Evidence.CallResult.HIT && aim.isPresent()) {
            isHit = true;
            Optional<UsualCall> usual =
                    usualCalls.stream().skip(aim.get().callNumber - 1L).findFirst();
            addAttempt(new Attempt(call.instance(), name, usual, aim.get().outcome, true, call.connection()));
        } else {
            addAttempt(call.instance(), name, outcomeOf(call.result()), call.connection());
        }
    }

    private void addAttempt(int instance, CallName name, Outcome outcome, Optional<Integer> connection) {
        int start = positions.getOrDefault(instance, 0);
        Optional<UsualCall> usual = IntStream.range(start, start + usualCalls.size())
                .mapToObj(position -> usualCalls.get(position % usualCalls.size()))
                .filter(call -> call.name().equals(name))
                .findFirst();
        addAttempt(new Attempt(instance, name, usual, outcome, false, connection));
    }

    /** A commit to Kafka can come at any time, and a retry begins with the first statement of its transaction. */
    private void addAttempt(Attempt attempt) {
        events.add(attempt);
        isCommitted |= attempt.commitsRecord();
        attempt.usual().filter(call -> !call.name().commitsOffsets()).ifPresent(call -> {
            int first = usualCalls.stream().map(UsualCall::committedBy).toList().indexOf(call.committedBy());
            positions.put(attempt.instance(), attempt.outcome().isError() ? first : call.number());
        });
    }

    private void forgetCommits() {
        events.removeIf(event -> event instanceof Attempt attempt && attempt.commitsRecord() && !attempt.isHit());
        isCommitted = false;
    }

    private void addFault(Entry entry) {
        boolean isNextHit = entry instanceof Evidence.RecordCall call
                && call.result() == Evidence.CallResult.HIT
                && call.input() > input
                && aim.isPresent();
        if (!isOver && (isNextHit || entry instanceof Entry.PeriodEnd)) {
            isOver = true;
            events.add(Boundary.NEXT_FAULT);
        } else if (aim.isPresent() && aim.get().end.equals(entry)) {
            events.add(Boundary.FAULT_END);
        } else if (entry instanceof Evidence.Sigterm signal && isHit && !isOver) {
            events.add(new Sigterm(signal.instance()));
        } else if (entry instanceof Evidence.CallSite site && isHit && !events.contains(Boundary.FAULT_END)) {
            events.add(new ThreadDump(site.line()));
        } else if (entry instanceof Entry.Crash crash) {
            addCrash(crash);
        } else if (entry instanceof Entry.Instance change) {
            addChange(change);
        }
    }

    /** A crash records the actual offsets, so it shows whether the commits that the proxy saw took effect. */
    private void addCrash(Entry.Crash crash) {
        if (covers(crash.committed())) {
            isCommitted = true;
        } else {
            forgetCommits();
        }

        if (!events.contains(Boundary.FAULT_END)) {
            events.replaceAll(event -> event instanceof Attempt held && held.outcome() == Outcome.DELAYED
                    ? held.withOutcome(Outcome.DISCARDED)
                    : event);
        }
    }

    /** A restart belongs to the trace only if the instance has had the record since its previous start. */
    private void addChange(Entry.Instance change) {
        int instance = change.instance();
        Ending ending = ENDINGS.get(change.state());
        if (ending != null) {
            endings.put(instance, ending);
            positions.remove(instance);

            // An exit is noticed at once. Silence may be noticed only during a later cell, on which another instance
            // works.
            boolean wasLastAtRecord = lastCallers.remove(instance);
            neededRestart |=
                    isHit && (ending == Ending.UNRESPONSIVE ? wasLastAtRecord : ending == Ending.EXITED && !isOver);
        } else if (change.state().equals("started") && endings.containsKey(instance)) {
            latestOf(instance)
                    .filter(latest -> !(latest instanceof Restart))
                    .ifPresent(latest -> events.add(new Restart(instance, endings.get(instance))));
        }
    }

    private Optional<TraceEvent> latestOf(int instance) {
        return events.stream()
                .filter(event -> event.instance() == instance || event instanceof Response)
                .reduce((first, second) -> second);
    }

    private boolean isInPartition(String topic, int number) {
        return partition.partition() == number && partition.topic().equals(topic);
    }

    private boolean covers(Map<String, Long> offsets) {
        return offset < offsets.getOrDefault(partition.toString(), 0L);
    }
}
