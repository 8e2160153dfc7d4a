package scripts.crashtest.stacks;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what a thread dump proves about a call that was held while the application worked on a single record.
 *
 * @param call the kind of the held call
 * @param otherCalls the kinds of the other calls that were held at the same time
 */
public record Waiters(List<ThreadState> threads, Wait call, Set<Wait> otherCalls) {
    /** Returns the line, if all threads that may wait for such a call are at the same one. */
    public Optional<String> line() {
        boolean isOnlyCall = Set.of(Wait.KAFKA_COMMIT).containsAll(otherCalls);
        boolean mayBeFuture =
                call != Wait.KAFKA_COMMIT && (isOnlyCall || !waitingFor(call).isEmpty());
        Set<Optional<String>> lines = threads.stream()
                .filter(thread -> thread.waits().contains(call)
                        || (mayBeFuture && thread.waits().contains(Wait.FUTURE)))
                .map(thread -> thread.line().filter(line -> Collections.disjoint(thread.waits(), otherCalls)))
                .collect(Collectors.toSet());
        return lines.size() == 1 ? lines.iterator().next() : Optional.empty();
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
