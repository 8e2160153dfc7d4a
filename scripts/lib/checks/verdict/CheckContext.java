package scripts.lib.checks.verdict;

import java.util.function.Consumer;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.util.Notices;

/**
 * What a check needs from its caller.
 *
 * @param listener gets each verdict as soon as it is known, so that a later error doesn't lose it
 */
public record CheckContext(ClusterConnection connection, Notices notices, Consumer<Verdict<?>> listener) {
    /** Passes the verdict to the listener, and returns it. */
    public <V extends Verdict<?>> V conclude(V verdict) {
        listener.accept(verdict);
        return verdict;
    }
}
