package scripts.lib.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.crashtest.calls.Call;
import scripts.lib.crashtest.history.Evidence;
import scripts.lib.crashtest.story.RecordLife;

/** Compares the calls for the record of one cell with those that the application usually makes. */
final class Attempts {
    /** @param usual is present if the event is one of the usual calls */
    record Step(RecordLife.Event event, Optional<Evidence.UsualCall> usual) {
        boolean isDone(Evidence.UsualCall call) {
            return event.isDoneCall() && usual.equals(Optional.of(call));
        }
    }

    final RecordLife life;
    final List<Step> steps = new ArrayList<>();

    /** The steps before and after the call that the fault hit. Both are empty if the history doesn't have that call. */
    final List<Step> before;

    final List<Step> after;

    private final List<Evidence.UsualCall> usualCalls;
    private final int hitIndex;

    /** The position among the usual calls from which the next call is looked up. */
    private int next;

    Attempts(RecordLife life, List<Evidence.UsualCall> usualCalls, int hitNumber) {
        this.life = life;
        this.usualCalls = usualCalls;
        hitIndex = hitNumber - 1;
        life.events.forEach(this::add);

        int hit = life.events.stream().map(RecordLife.Event::result).toList().indexOf(Evidence.CallResult.HIT);
        before = steps.subList(0, Math.max(0, hit));
        after = hit < 0 ? List.of() : steps.subList(hit + 1, steps.size());
    }

    boolean isKnown() {
        return hitIndex < usualCalls.size()
                && life.events.stream().anyMatch(event -> event.result() == Evidence.CallResult.HIT);
    }

    private void add(RecordLife.Event event) {
        if (event.kind() == RecordLife.Kind.DELIVERY || event.kind() == RecordLife.Kind.RESTART) {
            next = 0;
        }

        OptionalInt index = event.result() == Evidence.CallResult.HIT && hitIndex < usualCalls.size()
                ? OptionalInt.of(hitIndex)
                : IntStream.range(next, next + usualCalls.size())
                        .map(position -> position % usualCalls.size())
                        .filter(position -> usualCalls.get(position).name().equals(event.text()))
                        .findFirst();
        steps.add(new Step(event, index.stream().mapToObj(usualCalls::get).findFirst()));

        // A commit to Kafka can come at any time, and a retry begins with the first statement of its transaction.
        if (index.isPresent() && !event.text().equals(RecordLife.COMMIT)) {
            next = event.isDoneCall() ? index.getAsInt() + 1 : startOfTransaction(index.getAsInt());
        }
    }

    private int startOfTransaction(int index) {
        int start = index;
        while (start > 0 && usualCalls.get(start).continuesTransaction()) {
            start -= start > 1 && isOffsetCommit(usualCalls.get(start - 1)) ? 2 : 1;
        }
        return start;
    }

    private static boolean isOffsetCommit(Evidence.UsualCall call) {
        return call.name().equals(RecordLife.COMMIT);
    }

    static String targetOf(Evidence.UsualCall call) {
        return call.name().split(": ", 2)[0];
    }

    /** Returns false for a call that only begins or commits the work of others. */
    static boolean doesWork(Evidence.UsualCall call) {
        String label = call.name().substring(targetOf(call).length() + ": ".length());
        return !isOffsetCommit(call) && !label.equals(Call.BEGIN) && !Call.endsTransaction(label);
    }

    /** Returns true if the application has a transaction at the call's dependency. */
    boolean usesTransactions(Evidence.UsualCall call) {
        return usualCalls.stream()
                .anyMatch(
                        other -> other.continuesTransaction() && targetOf(other).equals(targetOf(call)));
    }

    /** Returns the calls whose work the fault has prevented or rolled back, and that were never made afterwards. */
    List<Evidence.UsualCall> missing(CallFault fault) {
        boolean isInTransaction = usualCalls.stream()
                .skip(hitIndex + 1L)
                .filter(call -> !isOffsetCommit(call))
                .limit(1)
                .anyMatch(Evidence.UsualCall::continuesTransaction);
        boolean tookEffect = fault == CallFault.PAUSE
                || fault == CallFault.OVERTAKEN
                || (fault == CallFault.LOST_RESPONSE && !isInTransaction);
        return usualCalls.stream()
                .skip(tookEffect ? hitIndex + 1 : startOfTransaction(hitIndex))
                .filter(Attempts::doesWork)
                .filter(call -> !life.ambiguousCalls.contains(call.name()))
                .filter(call ->
                        (call.number() > hitIndex + 1 ? steps : after).stream().noneMatch(step -> step.isDone(call)))
                .toList();
    }

    /** Returns the first call that does work, and that these steps have made before the given one. */
    static Optional<Evidence.UsualCall> firstWork(List<Step> steps, Evidence.UsualCall limit) {
        return steps.stream()
                .filter(step -> step.event.isDoneCall())
                .flatMap(step -> step.usual.stream())
                .filter(call -> doesWork(call) && call.number() < limit.number())
                .findFirst();
    }

    /** Returns the steps after the fault, and after the last call that failed because of it. */
    List<Step> afterLastFailure() {
        int last = after.stream()
                .map(step -> step.event.kind() == RecordLife.Kind.CALL && !step.event.isDoneCall())
                .toList()
                .lastIndexOf(true);
        return after.subList(last + 1, after.size());
    }

    static boolean has(List<Step> steps, RecordLife.Kind kind) {
        return steps.stream().anyMatch(step -> step.event.kind() == kind);
    }

    /** Returns true if the record was committed or accepted before any restart that followed the fault. */
    boolean isPromisedBeforeRestart() {
        return Stream.concat(
                        before.stream(), after.stream().takeWhile(step -> step.event.kind() != RecordLife.Kind.RESTART))
                .anyMatch(step -> step.event.isPromise());
    }

    /** Returns a topic to which the record went although it usually doesn't. */
    Optional<String> diversion() {
        return after.stream()
                .filter(step -> step.event.isDoneCall() && step.usual.isEmpty())
                .map(step -> step.event.text())
                .filter(name -> name.startsWith(RecordLife.WRITE))
                .map(name -> name.substring(RecordLife.WRITE.length()))
                .reduce((first, second) -> second);
    }
}
