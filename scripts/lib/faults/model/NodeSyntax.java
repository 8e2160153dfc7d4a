package scripts.lib.faults.model;

import java.util.List;
import java.util.stream.Stream;
import scripts.lib.core.cli.NodeName;

/** Parses the nodes and links in a scenario. */
public final class NodeSyntax {
    public static final String NODE_REGEX = "\\d+|kafka\\d\\d";

    /** Matches the roles that identify one specific node. */
    public static final String SINGLE_ROLE_REGEX =
            "controller|leader:app|(leader|follower):[A-Za-z0-9._-]+-\\d+|coordinator:[A-Za-z0-9._-]+";

    static final String ROLE_REGEX = "majority|random|" + SINGLE_ROLE_REGEX;
    private static final String NAME_REGEX = "[a-z][a-z0-9-]*";

    static final String MAJORITY = "majority";

    /**
     * Scenarios for releases without the "majority" role may use that word as a node name. The reader substitutes this
     * name, so that those scenarios keep working.
     */
    private static final String NODE_NAMED_MAJORITY = "named-majority";

    private NodeSyntax() {}

    /** Parses the optional "as NAME" and "for DURATION" modifiers, in either order. */
    static Fault.Request parseModifiers(ScenarioLine line, Fault.Request fault) {
        Fault.Request request = fault;
        while (!line.isAtEnd()) {
            String modifier = line.take();
            if (modifier.equals("for") && request.duration() == null) {
                request = request.withDuration(line.takeDurationAfter("for"));
            } else if (modifier.equals("as") && request.name() == null) {
                request = request.withName(defineName(line));
            } else {
                throw line.error("'" + modifier
                        + "' isn't expected here. Only 'as NAME' and 'for DURATION' are allowed, each at most once.");
            }
        }
        return request;
    }

    public static String defineName(ScenarioLine line) {
        String name = line.takeAfter("as", "a name");
        if (name.equals(MAJORITY)) {
            name = NODE_NAMED_MAJORITY;
        }

        boolean isReserved = name.matches("all|" + NODE_REGEX + "|" + ROLE_REGEX);
        if (!name.matches(NAME_REGEX) || isReserved) {
            throw line.error("'" + name + "' isn't a valid name. Use lowercase letters, digits and dashes, start with"
                    + " a letter, and don't use the name of a node or a role.");
        }

        line.definedNames.add(name);
        return name;
    }

    /** Returns the link in the form that {@link Fault.Request#target()} stores. */
    public static String parseLink(ScenarioLine line) {
        return LinkTarget.read(line, node -> isLinkEndpoint(line, node))
                .mapNodes(node -> normalizeNode(line, node))
                .toString();
    }

    private static boolean isLinkEndpoint(ScenarioLine line, String node) {
        return normalizeNode(line, node).matches(NODE_REGEX + "|" + SINGLE_ROLE_REGEX)
                || line.definedNames.contains(node);
    }

    /**
     * Parses a target that either matches {@code allowedRegex} or is a defined name.
     *
     * @param hint describes the allowed targets in error messages
     */
    public static String parseNode(ScenarioLine line, String hint, String allowedRegex) {
        String node = line.take(hint);
        if (node.equals(MAJORITY) && line.definedNames.contains(NODE_NAMED_MAJORITY)) {
            return NODE_NAMED_MAJORITY;
        }

        String normalized = normalizeNode(line, node);
        if (!normalized.matches(allowedRegex) && !line.definedNames.contains(node)) {
            throw line.error("'" + node + "' isn't a valid target for '" + line.keyword + "'."
                    + Typos.suggest(node, knownTargets(line, allowedRegex)) + " Use " + hint + ".");
        }
        return normalized;
    }

    private static List<String> knownTargets(ScenarioLine line, String allowedRegex) {
        Stream<String> fixed =
                Stream.of("controller", MAJORITY, "random", "all").filter(role -> role.matches(allowedRegex));
        return Stream.concat(fixed, line.definedNames.stream()).toList();
    }

    /** Converts spellings such as "KAFKA1" and "node1" to a node ID, unless the scenario defined that name. */
    private static String normalizeNode(ScenarioLine line, String node) {
        return line.definedNames.contains(node) || node.matches(NODE_REGEX) ? node : NodeName.toId(node);
    }
}
