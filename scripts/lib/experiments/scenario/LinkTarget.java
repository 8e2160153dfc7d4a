package scripts.lib.experiments.scenario;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The links that a scenario names: "1-3", "1->3" in one direction, "2 from controllers". Nodes may be roles and names,
 * too.
 *
 * @param other a node, or one of {@link #GROUPS}
 * @param isOneWay whether only what the first node opens to the other is meant
 */
public record LinkTarget(String node, String other, boolean isOneWay) {
    /** All other nodes, or those of them that are controllers. */
    static final String GROUPS = "others|controllers";

    private static final String FORMS =
            "two nodes, as in 1-3, in 1->3 for one direction, or in 2 from controllers (or" + " others)";

    static LinkTarget read(ScenarioLine line, Predicate<String> isNode) {
        String typed = line.next(FORMS);
        boolean isOneWay = typed.contains("->");
        String between = isOneWay ? "->" : "-";
        // Names have dashes as well: it is the one between two nodes.
        for (int at = typed.indexOf(between); at > 0; at = typed.indexOf(between, at + 1)) {
            String node = typed.substring(0, at);
            String other = typed.substring(at + between.length());
            if (isNode.test(node) && isNode.test(other)) {
                return new LinkTarget(node, other, isOneWay);
            }
        }
        if (isNode.test(typed) && line.next().equals("from")) {
            line.next("");
            String other = line.nextAfter("from", "a node, others, or controllers");
            if (isNode.test(other) || other.matches(GROUPS)) {
                return new LinkTarget(typed, other, false);
            }
            throw line.wrong("'" + other + "' is not a node here, nor others or controllers.");
        }
        throw line.wrong("'" + typed + "' is no link: name " + FORMS + ".");
    }

    /** Returns it with both nodes in another form. */
    LinkTarget with(UnaryOperator<String> form) {
        return new LinkTarget(form.apply(node), form.apply(other), isOneWay);
    }

    /** Parses what toString() returns: so it is in an action. */
    public static LinkTarget of(String target) {
        String[] words = target.split(" ");
        return new LinkTarget(words[0], words[2], words[1].equals("to"));
    }

    @Override
    public String toString() {
        return node + (isOneWay ? " to " : " from ") + other;
    }
}
