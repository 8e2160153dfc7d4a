package scripts.lib.steps.killnode;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import scripts.lib.core.kafka.ImpactModel;

/** Reaches the nodes from outside Kafka. The methods that change a node return the time of the change. */
public interface NodeRuntime {
    String LINKED_CLUSTER = "a local cluster that was started with './jbang cluster up --links'";

    RuntimeKind kind();

    List<Target> nodes() throws Exception;

    /** Rejects a mode that this runtime doesn't support. */
    void require(FaultRequest.Mode mode);

    /** Refuses a node that the runtime lists, but can't act on. */
    default void requireControl(Target node) {}

    /** Refuses a fault that couldn't be injected into this node, or couldn't be undone. */
    default void requirePossible(Target node, FaultRequest fault) {}

    /** Refuses a node that couldn't be restored. */
    default void requireRestorable(Target node) {}

    /** Returns false if the user has given no way to reach the nodes, which is enough for a forecast. */
    default boolean canAct() {
        return true;
    }

    /** Replaces a name that only this runtime knows with the node's ID. */
    default String translate(String word) {
        return word;
    }

    Instant fault(Target node, FaultRequest.Mode mode) throws Exception;

    Instant restore(Target node) throws Exception;

    /** Fails if it is known that a restored node has exited again. */
    default void requireAlive(Target node) throws IOException {}

    /** Returns the faults of the links between nodes, or nothing if the runtime can't see the links. */
    default Optional<ImpactModel.LinkFaults> linkFaults() throws IOException {
        return Optional.of(ImpactModel.LinkFaults.NONE);
    }

    /** Returns the released name of the runtime in events. */
    default String name() {
        return kind() == RuntimeKind.EXTERNAL ? "hooks" : kind().name().toLowerCase(Locale.ROOT);
    }
}
