package scripts.lib.crashtest.stacks;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides what a thread dump proves about a call that was held while the application worked on a single record.
 *
 * @param call the kind of the held call
 * @param otherCalls the kinds of the other calls that were held at the same time
 */
public record Waiters(List<ThreadState> threads, Wait call, Set<Wait> otherCalls) {
    /** Returns the line, if all threads that wait for such a call are at the same one. */
    public Optional<String> line() {
        boolean isOnlyCall = Set.of(Wait.KAFKA_COMMIT).containsAll(otherCalls);
        List<ThreadState> waiting = waitingFor(call).isEmpty() && isOnlyCall && call != Wait.KAFKA_COMMIT
                ? waitingFor(Wait.FUTURE)
                : waitingFor(call);
        List<String> lines = waiting.stream()
                .filter(thread -> Collections.disjoint(thread.waits(), otherCalls))
                .flatMap(thread -> thread.line().stream())
                .distinct()
                .toList();
        return Optional.of(lines).filter(found -> found.size() == 1).map(found -> found.get(0));
    }

    /** Returns true if every thread is known to wait for something else, and the application has moved on. */
    public boolean isNobodyWaiting() {
        return Stream.of(call, Wait.FUTURE, Wait.UNKNOWN)
                        .allMatch(wait -> waitingFor(wait).isEmpty())
                && Stream.of(Wait.INPUT, Wait.KAFKA_COMMIT)
                        .anyMatch(wait -> !waitingFor(wait).isEmpty());
    }

    private List<ThreadState> waitingFor(Wait wait) {
        return threads.stream().filter(thread -> thread.waits().contains(wait)).toList();
    }
}
