package scripts.crashtest.app;

import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import scripts.crashtest.calls.Hook;

/** Knows what a run is waiting for. This class is thread-safe. */
public final class Awaited {
    private final Deque<String> subjects = new ConcurrentLinkedDeque<>();

    /** @param subject follows "Waiting for", and applies until the hook is closed or an inner wait begins */
    public Hook begin(String subject) {
        subjects.push(subject);
        return () -> subjects.remove(subject);
    }

    public Optional<String> current() {
        return Optional.ofNullable(subjects.peek());
    }
}
