package scripts.lib.crashtest.story;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.Evidence;
import scripts.lib.crashtest.history.History;

/** The deliveries, calls and commits for one input record, in their order, with the restarts between them. */
public final class RecordLife {
    public static final String COMMIT = "Kafka: commit";
    public static final String WRITE = "Kafka: write to ";

    public enum Kind {
        DELIVERY,
        /** The application has responded to the request, or the request has ended without a response. */
        RESPONSE,
        CALL,
        /** The text says how the process ended. */
        RESTART
    }

    /** @param remark replaces the usual words for the result, unless it is empty */
    public record Event(Kind kind, int instance, String text, Evidence.CallResult result, String remark) {
        public boolean isDoneCall() {
            return kind == Kind.CALL && result == Evidence.CallResult.DONE;
        }

        /** After such an event, neither Kafka nor a client will send the record again. */
        public boolean isPromise() {
            return result == Evidence.CallResult.DONE && (kind == Kind.RESPONSE || text.equals(COMMIT));
        }
    }

    public final List<Event> events = new ArrayList<>();

    /** The names of the calls that couldn't be told from those for later records. */
    public final Set<String> ambiguousCalls = new HashSet<>();

    private final History history;
    private final int input;
    private final boolean hasOwnCalls;
    private final Map<Integer, String> endings = new HashMap<>();
    private boolean isOver;

    public RecordLife(History history, int input) {
        this.history = history;
        this.input = input;
        hasOwnCalls = history.all(Evidence.Focus.class).contains(new Evidence.Focus(input));

        int ownPeriod = history.periodOfInput(input).number;
        history.replay((entry, period) -> {
            isOver |= entry instanceof Evidence.Focus focus && hasOwnCalls && focus.input() > input;
            if (period == ownPeriod && !isOver && history.inputs.has(input)) {
                add(entry);
            }
        });
    }

    private void add(Entry entry) {
        if (entry instanceof Evidence.Delivery delivery && contains(delivery)) {
            add(Kind.DELIVERY, delivery.instance(), "", Evidence.CallResult.DONE);
        } else if (entry instanceof Entry.Input request && request.index() == input && history.hasHttpInput()) {
            addResponse(request.outcome());
        } else if (entry instanceof Evidence.RecordCall call && call.input() == input) {
            addCall(call);
        } else if (entry instanceof Entry.Write write && write.inputs().contains(input) && !isTraced(write)) {
            addWrite(write);
        } else if (entry instanceof Entry.Commit commit && passes(commit.offsets()) && !isCommitted()) {
            add(Kind.CALL, commit.instance(), COMMIT, Evidence.CallResult.DONE);
        } else if (entry instanceof Entry.Crash crash && !passes(crash.committed())) {
            // The proxy has seen these commits, but they never took effect.
            events.removeIf(event -> event.kind == Kind.CALL && event.isPromise());
        } else if (entry instanceof Entry.Instance change) {
            addChange(change);
        }
    }

    private void add(Kind kind, int instance, String text, Evidence.CallResult result) {
        events.add(new Event(kind, instance, text, result, ""));
    }

    /** A cell records only the usual writes and those to the output, so it lacks a write to a retry topic. */
    private boolean isTraced(Entry.Write write) {
        return hasOwnCalls
                && (history.header.outputs().contains(write.topic())
                        || history.all(Evidence.UsualCall.class).stream()
                                .anyMatch(call -> call.name().equals(WRITE + write.topic())));
    }

    private boolean contains(Evidence.Delivery delivery) {
        long offset = history.inputs.offset(input);
        return delivery.first() <= offset
                && offset <= delivery.last()
                && history.inputs.partition(input).equals(new TopicPartition(delivery.topic(), delivery.partition()));
    }

    private boolean passes(Map<String, Long> offsets) {
        return !history.hasHttpInput()
                && history.inputs.offset(input)
                        < offsets.getOrDefault(history.inputs.partition(input).toString(), 0L);
    }

    /** A further delivery shows that the earlier commit has failed, or has been ignored. */
    private boolean isCommitted() {
        return events.stream()
                .filter(event -> event.kind == Kind.DELIVERY || event.isPromise())
                .reduce((first, second) -> second)
                .filter(Event::isPromise)
                .isPresent();
    }

    private void addResponse(Entry.Outcome outcome) {
        String text = switch (outcome) {
            case ACKNOWLEDGED -> "The application accepted the request.";
            case FAILED -> "The application rejected the request.";
            case INDETERMINATE -> "The request got no response.";
        };
        boolean isAccepted = outcome == Entry.Outcome.ACKNOWLEDGED;
        add(Kind.RESPONSE, 0, text, isAccepted ? Evidence.CallResult.DONE : Evidence.CallResult.FAILED);
    }

    /** A commit that a fault hits has already been recorded with its offsets. */
    private void addCall(Evidence.RecordCall call) {
        if (call.result() == Evidence.CallResult.AMBIGUOUS) {
            ambiguousCalls.add(call.name());
            return;
        }
        if (call.name().equals(COMMIT)) {
            events.removeIf(event -> event.kind == Kind.CALL && event.isPromise());
        }
        add(Kind.CALL, call.instance(), call.name(), call.result());
    }

    private void addWrite(Entry.Write write) {
        String remark = switch (write.state()) {
            case NOT_SENT, UNACKNOWLEDGED -> "never acknowledged";
            case REJECTED -> "rejected";
            case SENT_WITHOUT_ACKS -> "sent with acks=0";
            case ACKNOWLEDGED_IN_TRANSACTION -> "done in a transaction";
            case ACKNOWLEDGED_BY_LEADER -> "acknowledged only by the leader";
            case ACKNOWLEDGED -> "";
        };
        boolean isDone = write.state().compareTo(Entry.WriteState.REJECTED) > 0;
        Evidence.CallResult result = isDone ? Evidence.CallResult.DONE : Evidence.CallResult.FAILED;
        events.add(new Event(Kind.CALL, write.instance(), WRITE + write.topic(), result, remark));
    }

    /** A restart belongs to the story only if the instance has had the record since its previous start. */
    private void addChange(Entry.Instance change) {
        if (!change.state().equals("started")) {
            endings.put(change.instance(), change.state());
            return;
        }

        boolean hadRecord = events.stream()
                .filter(event -> event.instance == change.instance() || event.kind == Kind.RESPONSE)
                .reduce((first, second) -> second)
                .filter(event -> event.kind != Kind.RESTART)
                .isPresent();
        if (hadRecord && endings.containsKey(change.instance())) {
            add(Kind.RESTART, change.instance(), endings.get(change.instance()), Evidence.CallResult.DONE);
        }
    }

    public long deliveries() {
        return events.stream().filter(event -> event.kind == Kind.DELIVERY).count();
    }
}
