package scripts.crashtest.story;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.history.Entry;
import scripts.crashtest.story.TraceEvent.Arrival;
import scripts.crashtest.story.TraceEvent.Attempt;
import scripts.crashtest.story.TraceEvent.Boundary;
import scripts.crashtest.story.TraceEvent.Delivery;
import scripts.crashtest.story.TraceEvent.Ending;
import scripts.crashtest.story.TraceEvent.GaveUp;
import scripts.crashtest.story.TraceEvent.Restart;
import scripts.crashtest.story.TraceEvent.Sigterm;

/**
 * Everything that a history shows about one input record, in its order. Only the record of a cell has usual calls, and
 * attempts at a dependency.
 *
 * @param ambiguousCalls the calls that couldn't be told from those for later records
 * @param writes how far the record got in each topic to which it was written
 * @param neededRestart true if the application exited or stopped working after the cell's fault
 */
public record RecordTrace(
        int input,
        List<TraceEvent> events,
        List<UsualCall> usualCalls,
        Set<CallName> ambiguousCalls,
        Map<String, Entry.WriteState> writes,
        boolean neededRestart) {

    public <T extends TraceEvent> Stream<T> all(Class<T> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast);
    }

    public boolean has(Class<? extends TraceEvent> kind) {
        return all(kind).findAny().isPresent();
    }

    /** Returns the part before the first such event, or all of the trace. */
    public RecordTrace before(Predicate<TraceEvent> isEnd) {
        return part(events.stream().takeWhile(isEnd.negate()).toList());
    }

    /** Returns the part after the last such event, or all of the trace. */
    public RecordTrace after(Predicate<TraceEvent> isStart) {
        int last = events.stream().map(isStart::test).toList().lastIndexOf(true);
        return part(events.subList(last + 1, events.size()));
    }

    private RecordTrace part(List<TraceEvent> selected) {
        return new RecordTrace(input, selected, usualCalls, ambiguousCalls, writes, neededRestart);
    }

    /** Leaves out everything from the moment at which a later fault made Kafka deliver the record again. */
    public RecordTrace withoutLaterFaults() {
        int end = before(Boundary.NEXT_FAULT::equals).events.size();
        while (end < events.size() && !(events.get(end) instanceof Delivery)) {
            end++;
        }
        return part(events.subList(0, end));
    }

    public Optional<Attempt> hit() {
        return all(Attempt.class).filter(Attempt::isHit).findFirst();
    }

    /** Returns true if the application gave up on the held call, and didn't try it again while the fault lasted. */
    public boolean hasGivenUpForGood() {
        return has(GaveUp.class)
                && afterHit()
                        .before(Boundary.FAULT_END::equals)
                        .all(Attempt.class)
                        .noneMatch(retry -> retry.usual().equals(hit().flatMap(Attempt::usual)));
    }

    /** Returns the moment at which the application gave up for good, unless it had already committed the record. */
    public Optional<GaveUp> timeout() {
        return before(TraceEvent::commitsRecord).all(GaveUp.class).findFirst().filter(gaveUp -> hasGivenUpForGood());
    }

    /** Returns true if the process that gave up on the held call went on to commit the record. */
    public boolean isCommittedAfterTimeout() {
        return timeout().isPresent() && before(Restart.class::isInstance).isCommitted();
    }

    RecordTrace afterHit() {
        return after(event -> event instanceof Attempt attempt && attempt.isHit());
    }

    public boolean isCommitted() {
        return events.stream().anyMatch(TraceEvent::commitsRecord);
    }

    /** Returns true if the instance got the call through while the fault was meant to keep it from the server. */
    public boolean hasEvadedFault() {
        RecordTrace during = before(Boundary.FAULT_END::equals).afterHit().before(Restart.class::isInstance);
        return hit().stream()
                .anyMatch(hit -> (has(Arrival.class) && during.mayHaveReplaced(hit))
                        || during.all(Attempt.class)
                                .anyMatch(later -> later.instance() == hit.instance()
                                        && later.usual().equals(hit.usual())
                                        && later.outcome().reachedServer));
    }

    /**
     * Returns true if a call that was meant to keep failing no longer occupied the application when SIGTERM or the
     * rebalance came. Either the process ended after its last failure, or it finished the record without the call.
     */
    public boolean hasLeftFailingCall() {
        return hit().filter(this::hasLeft).isPresent();
    }

    private boolean hasLeft(Attempt hit) {
        Predicate<TraceEvent> isAttempt =
                event -> event instanceof Attempt attempt && attempt.name().equals(hit.name());
        RecordTrace during = before(event -> event instanceof Sigterm || event == Boundary.FAULT_END);
        RecordTrace sinceFailure = during.after(isAttempt);
        RecordTrace rest = part(events.subList(during.events.size() - sinceFailure.events.size(), events.size()));

        // A process that exits just before SIGTERM is restarted only after it.
        boolean hasEnded = sinceFailure.has(Restart.class)
                || rest.before(Boundary.FAULT_END::equals)
                        .all(Restart.class)
                        .anyMatch(restart -> restart.ending() == Ending.EXITED);
        boolean needsCall = rest.events.stream().anyMatch(isAttempt) || ambiguousCalls.contains(hit.name());
        boolean wasRetrying = during.afterHit().events.stream().anyMatch(isAttempt) && !sinceFailure.isCommitted();
        return hasEnded || !(needsCall || wasRetrying);
    }

    /** Returns true if another instance got the record while the fault lasted. */
    public boolean wasTakenOver() {
        return hit().stream()
                .anyMatch(hit -> afterHit().before(Boundary.FAULT_END::equals).events.stream()
                        .anyMatch(event -> event.instance() > 0 && event.instance() != hit.instance()));
    }

    public boolean mayHaveRepeated(UsualCall call) {
        boolean isReplaced = hit().filter(hit -> hit.isAt(call) && afterHit().mayHaveReplaced(hit))
                .isPresent();
        boolean mayBeHidden =
                ambiguousCalls.contains(call.name()) && all(Delivery.class).count() > 1;
        return countEffects(call) + (isReplaced || mayBeHidden ? 1 : 0) > 1;
    }

    /** An unusual write to the same dependency may be a retry in another form, unless the call is retried too. */
    private boolean mayHaveReplaced(Attempt hit) {
        List<Attempt> sameDelivery =
                before(Delivery.class::isInstance).all(Attempt.class).toList();
        return !hit.name().goesToKafka()
                && sameDelivery.stream().noneMatch(later -> later.usual().equals(hit.usual()))
                && sameDelivery.stream()
                        .anyMatch(later -> later.usual().isEmpty()
                                && later.name().mayWrite()
                                && later.outcome().reachedServer
                                && later.name().target().equals(hit.name().target()));
    }

    /** Counts the attempts that reached the server, except for those whose transaction was rolled back. */
    long countEffects(UsualCall call) {
        return IntStream.range(0, events.size())
                .filter(index -> events.get(index) instanceof Attempt attempt
                        && attempt.isAt(call)
                        && (call.needsCommit() ? reachesCommit(index, attempt) : attempt.outcome().reachedServer))
                .count();
    }

    private boolean reachesCommit(int index, Attempt statement) {
        for (TraceEvent event : events.subList(index, events.size())) {
            if (event instanceof Restart && event.instance() == statement.instance()) {
                return false;
            }
            if (event instanceof Attempt next
                    && event.instance() == statement.instance()
                    && next.connection().equals(statement.connection())
                    && next.name().target().equals(statement.name().target())) {
                if (next.name().endsTransaction()) {
                    return next.outcome().reachedServer && !next.name().rollsBack();
                }
                if (next.outcome().isError() || !next.outcome().reachedServer) {
                    return false;
                }
            }
        }
        return false;
    }

    /** Returns the topics that stored the record, although the application doesn't usually write there. */
    public Stream<String> unusualTopics() {
        return writes.keySet().stream()
                .filter(topic -> writes.get(topic).isStored())
                .filter(topic ->
                        usualCalls.stream().noneMatch(call -> call.name().writesTo(topic)));
    }

    /** Returns true if one output got the record more than once. */
    public boolean hasArrivedTwice() {
        return all(Arrival.class).distinct().count() < all(Arrival.class).count();
    }
}
