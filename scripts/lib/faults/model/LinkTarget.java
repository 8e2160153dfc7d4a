package scripts.lib.faults.model;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The links that a scenario action affects. A scenario writes them as "1-3", as "1->3" for one direction, or as "2 from
 * controllers". Each node may be a number, a role or a scenario-defined name.
 *
 * @param peer the second node, or "others" or "controllers" for a group of nodes
 * @param isOneWay true if only the connections that {@code node} opens to {@code peer} are affected
 */
public record LinkTarget(String node, String peer, boolean isOneWay) {
    private static final String PEER_GROUP_REGEX = "others|controllers";
    private static final String SYNTAX_HINT =
            "a link such as '1-3', '1->3' (one direction only) or '2 from controllers' (or 'from others')";

    /** Reads a target in scenario syntax. */
    static LinkTarget read(ScenarioLine line, Predicate<String> isNode) {
        String token = line.take(SYNTAX_HINT);
        boolean isOneWay = token.contains("->");
        String separator = isOneWay ? "->" : "-";

        // Names and roles may contain dashes too, so find the separator that has a valid node on both sides.
        for (int index = token.indexOf(separator); index > 0; index = token.indexOf(separator, index + 1)) {
            String node = token.substring(0, index);
            String peer = token.substring(index + separator.length());
            if (isNode.test(node) && isNode.test(peer)) {
                return new LinkTarget(node, peer, isOneWay);
            }
        }

        if (!isNode.test(token) || !line.peek().equals("from")) {
            throw line.error("'" + token + "' isn't a valid link. Specify " + SYNTAX_HINT + ".");
        }

        line.take();
        String peer = line.takeAfter("from", "a node, 'others' or 'controllers'");
        if (!isNode.test(peer) && !peer.matches(PEER_GROUP_REGEX)) {
            throw line.error("'" + peer + "' isn't valid after 'from'. Use a node, 'others' or 'controllers'.");
        }
        return new LinkTarget(token, peer, false);
    }

    public LinkTarget mapNodes(UnaryOperator<String> mapper) {
        return new LinkTarget(mapper.apply(node), mapper.apply(peer), isOneWay);
    }

    /** Parses the output of {@link #toString()}, which is the form that {@link Fault.Request#target()} stores. */
    public static LinkTarget parse(String target) {
        String[] tokens = target.split(" ");
        return new LinkTarget(tokens[0], tokens[2], tokens[1].equals("to"));
    }

    @Override
    public String toString() {
        return node + (isOneWay ? " to " : " from ") + peer;
    }
}
