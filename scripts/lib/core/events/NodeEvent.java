package scripts.lib.core.events;

import java.util.List;

/**
 * The {@code node} event: the state of a node was observed or has changed. Each command fills in only the fields that
 * it knows, so use one of the factory methods.
 *
 * @param node the ID of a node, or a list of IDs if the whole cluster was started or stopped
 * @param fault the mode of the fault that is active on the node, or null
 * @param roles the node's {@code process.roles}, which only {@link #ofRuntime} sets; it is empty if the
 *     runtime doesn't know the roles
 * @param timeouts the {@code --timeouts} of a running embedded cluster, or null
 */
public record NodeEvent(
        Object node,
        String name,
        String state,
        Long pid,
        String host,
        Integer port,
        String fault,
        String roles,
        String runtime,
        String timeouts) {
    /** Describes all nodes of a cluster that was started or stopped. */
    public static NodeEvent ofCluster(List<Integer> nodes, String state) {
        return new NodeEvent(nodes, null, state, null, null, null, null, null, null, null);
    }

    /** Describes a node of the embedded cluster. The process ID and the fault may be null. */
    public static NodeEvent ofProcess(int node, String name, String state, Long pid, int port, String fault) {
        return new NodeEvent(node, name, state, pid, null, port, fault, null, null, null);
    }

    /** Describes a node as the embedded, Docker or external runtime lists it. */
    public static NodeEvent ofRuntime(
            int node, String name, String state, String host, int port, String roles, String runtime) {
        return new NodeEvent(node, name, state, null, host, port, null, roles, runtime, null);
    }

    public NodeEvent withTimeouts(String chosen) {
        return new NodeEvent(node, name, state, pid, host, port, fault, roles, runtime, chosen);
    }
}
