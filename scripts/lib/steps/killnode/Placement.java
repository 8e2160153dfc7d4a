package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.REFUSED;

import java.util.List;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.util.ExitCodes.Exit;

/** A node, and the containers that may run it. The node's state is unknown until one of them is confirmed. */
record Placement(Target node, List<Container> candidates) {
    Placement confirmed() {
        Container only = candidates.get(0);
        return new Placement(
                new Target(node.id(), only.name(), node.host(), node.port(), node.roles(), only.state()), candidates);
    }

    boolean isCertain() {
        return node.state() != Target.State.UNKNOWN;
    }

    Container container() {
        if (!isCertain()) {
            String address = node.port() < 0 ? "" : " at " + Endpoint.address(node.toNode());
            String problem = candidates.isEmpty()
                    ? "No container on this machine matches node " + node.id() + address + "."
                    : "The container of node " + node.id() + address + " is ambiguous.";
            throw refusal(problem, candidates);
        }
        return candidates.get(0);
    }

    static Exit refusal(String problem, List<Container> candidates) {
        String names = candidates.stream().map(Container::name).collect(joining(", ", " (", ")"));
        return new Exit(
                REFUSED,
                problem + " Choose the container yourself" + (candidates.isEmpty() ? "" : names)
                        + ", with --kill-command 'docker kill CONTAINER' or --start-command 'docker start"
                        + " CONTAINER' instead of --runtime docker.");
    }
}
