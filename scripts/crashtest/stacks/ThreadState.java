package scripts.crashtest.stacks;

import java.util.Optional;
import java.util.Set;

/**
 * One thread in a dump.
 *
 * @param waits has several elements if the stack fits several kinds of calls
 * @param line the innermost frame that isn't in a library, such as "Listener.java:74"
 */
public record ThreadState(Set<Wait> waits, Optional<String> line) {
    static ThreadState of(Wait wait, Optional<String> line) {
        return new ThreadState(Set.of(wait), line);
    }
}
