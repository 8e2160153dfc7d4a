package scripts.lib.experiments.scenario;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.NodeName;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultCatalog;
import scripts.lib.faults.model.FaultRequest;
import scripts.lib.faults.wire.WireFaultParser;

/** Parses the lines of a scenario into a flat list of actions, and expands its repeat blocks. */
final class ScenarioReader {
    static final String NODE_REGEX = "\\d+|kafka\\d\\d";

    /** Matches the roles that identify one specific node. */
    private static final String SINGLE_ROLE_REGEX =
            "controller|leader:app|(leader|follower):[A-Za-z0-9._-]+-\\d+|coordinator:[A-Za-z0-9._-]+";

    private static final String ROLE_REGEX = "majority|random|" + SINGLE_ROLE_REGEX;
    private static final String NAME_REGEX = "[a-z][a-z0-9-]*";
    private static final String MEMBER_REGEX = "m-\\d+";

    private static final String MAJORITY = "majority";

    /**
     * Scenarios for releases without the "majority" role may use that word as a node name. The reader substitutes this
     * name, so that those scenarios keep working.
     */
    private static final String NODE_NAMED_MAJORITY = "named-majority";

    /** Inside a "repeat nodes" block, this name refers to the current node. */
    private static final String CURRENT_NODE = "node";

    /** Represents "repeat nodes" in {@link #repeatCount}. */
    private static final int ONCE_PER_NODE = 0;

    final List<ScenarioAction> actions = new ArrayList<>();

    final ScenarioSettings settings = new ScenarioSettings();

    /** Is null if the scenario has no title line. */
    String title;

    private final String file;
    private final ClusterRoles roles;
    private final Set<String> definedNames = new HashSet<>();

    /** Maps each keyword to its parser. {@code ScenarioRun} performs the actions. */
    private final Map<String, Consumer<ScenarioLine>> handlers = new LinkedHashMap<>();

    /** Collects the actions of the open repeat block. It is null outside a block. */
    private List<ScenarioAction> repeatBody;

    private boolean isTransactionOpen;
    private int repeatLineNumber;
    private int repeatCount;

    ScenarioReader(String file, ClusterRoles roles) {
        this.file = file;
        this.roles = roles;

        // The error message for an unknown keyword lists the keywords in this order.
        FaultCatalog.all().forEach(fault -> registerAction(fault.keyword(), this::parseFault));
        ScenarioAction.CLUSTER_ACTIONS.forEach(keyword -> registerAction(keyword, this::parseClusterChange));
        registerAction("heal", this::parseHeal);
        registerAction("start", this::parseStart);
        registerAction("add-member", ScenarioLine::newAction);
        registerAction("await", ScenarioReader::parseAwait);
        registerAction("wait", ScenarioReader::parseWait);
        registerAction("probe", ScenarioLine::newAction);
        registerAction("expect", line -> ExpectationParser.parse(line, hasProbe()));
        registerAction(ScenarioAction.TRANSACTION, this::parseTransaction);
        registerAction("name", this::parseName);
        handlers.put("set", settings::read);
        handlers.put("repeat", this::openRepeat);
        handlers.put("end", this::closeRepeat);
        registerAction("step", ScenarioReader::parseText);
        registerAction("means", ScenarioReader::parseText);
        handlers.put("title", line -> title = line.takeText());
    }

    private void registerAction(String keyword, Function<ScenarioLine, ScenarioAction> parser) {
        handlers.put(keyword, line -> add(parser.apply(line)));
    }

    /** Parses the whole scenario into {@link #actions} and {@link #title}. Throws {@link Cli.Exit} if it is invalid. */
    void read(List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            String text = stripComment(lines.get(i));
            if (!text.isEmpty()) {
                readLine(new ScenarioLine(file, i + 1, text));
            }
        }

        if (repeatBody != null) {
            throw ScenarioLine.error(file, repeatLineNumber, "This 'repeat' block isn't closed. Add an 'end' line.");
        }
        requireActions();
    }

    private static String stripComment(String rawLine) {
        // Text that was copied from a web page may contain non-breaking spaces.
        String line = rawLine.replaceAll("\\h", " ");

        // In free text, only a "#" surrounded by spaces starts a comment, so that "Issue #12" is preserved.
        boolean isFreeText = line.matches("\\s*(title|step|means)\\s.*");
        String commentRegex = isFreeText ? "\\s#(\\s.*|$)" : "(^|\\s)#.*";
        return line.replaceFirst(commentRegex, "").strip();
    }

    private void readLine(ScenarioLine line) {
        Consumer<ScenarioLine> handler = handlers.get(line.keyword);
        if (handler == null) {
            String keywords = String.join(", ", handlers.keySet());
            throw line.error("'" + line.keyword + "' isn't a scenario keyword."
                    + Typos.suggest(line.keyword, handlers.keySet()) + " Valid keywords are " + keywords + ".");
        }

        handler.accept(line);
        line.requireEnd();
    }

    private void requireActions() {
        for (int i = 0; i < actions.size(); i++) {
            ScenarioAction action = actions.get(i);
            boolean isLast = i + 1 == actions.size();
            if (action.isHeading() && (isLast || actions.get(i + 1).isHeading())) {
                throw ScenarioLine.error(
                        file, action.position().line(), "This step has no actions. Add an action, or remove the step.");
            }
        }

        if (actions.stream().noneMatch(action -> action.startsStep() || action.isTransaction())) {
            throw new Cli.Exit(Cli.USAGE, file + ": The scenario has no actions. See docs/guides/scenarios.md.");
        }
    }

    private void add(ScenarioAction action) {
        if (repeatBody == null) {
            actions.add(action);
        } else {
            repeatBody.add(action);
        }
    }

    private void openRepeat(ScenarioLine line) {
        if (repeatBody != null) {
            throw line.error("'repeat' blocks can't be nested. Close the block from line " + repeatLineNumber
                    + " with 'end' first.");
        }

        String count = line.take("a number from 1 to 99 or the word 'nodes'");
        if (!count.matches("[1-9]\\d?|nodes")) {
            throw line.error("'" + count + "' isn't a valid repeat count. Use a number from 1 to 99, or 'nodes'.");
        }

        repeatCount = count.equals("nodes") ? ONCE_PER_NODE : Integer.parseInt(count);
        if (repeatCount == ONCE_PER_NODE) {
            definedNames.add(CURRENT_NODE);
        }
        repeatBody = new ArrayList<>();
        repeatLineNumber = line.number;
    }

    private void closeRepeat(ScenarioLine line) {
        if (repeatBody == null) {
            throw line.error("This 'end' has no matching 'repeat'. Remove it, or add a 'repeat' line.");
        }
        if (repeatBody.isEmpty()) {
            throw line.error("The 'repeat' block is empty. Add an action between 'repeat' and 'end'.");
        }

        if (repeatCount == ONCE_PER_NODE) {
            roles.nodes().forEach(this::expandForNode);
            definedNames.remove(CURRENT_NODE);
        } else {
            for (int iteration = 1; iteration <= repeatCount; iteration++) {
                for (ScenarioAction action : repeatBody) {
                    actions.add(action.withIteration(iteration, repeatCount));
                }
            }
        }
        repeatBody = null;
    }

    private void expandForNode(int nodeId) {
        UnaryOperator<String> resolve = node -> node.equals(CURRENT_NODE) ? String.valueOf(nodeId) : node;
        for (ScenarioAction action : repeatBody) {
            if (action.target() == null) {
                actions.add(action);
            } else if (action.affectsLinks()) {
                LinkTarget link = LinkTarget.parse(action.target()).mapNodes(resolve);
                if (NodeName.toId(link.node()).equals(NodeName.toId(link.peer()))) {
                    String problem = "When the block repeats for node " + nodeId
                            + ", this link connects that node to itself. Use two different nodes.";
                    throw ScenarioLine.error(file, action.position().line(), problem);
                }
                actions.add(action.withTarget(link.toString()));
            } else {
                actions.add(action.withTarget(resolve.apply(action.target())));
            }
        }
    }

    private ScenarioAction parseFault(ScenarioLine line) {
        Fault fault = FaultCatalog.all().stream()
                .filter(candidate -> candidate.keyword().equals(line.keyword))
                .max(Comparator.comparing(candidate -> targetFits(candidate.target, line)))
                .orElseThrow();

        ScenarioAction action = ScenarioAction.of(line.number, fault.name);
        return switch (fault.target) {
            case NODE -> parseNodeFault(line, action);
            case MACHINES -> parseMachineFault(line, action);
            case NODE_FOR_DURATION -> requireDuration(line, parseNodeFault(line, action));
            case LINKS -> parseModifiers(line, action.withTarget(parseLink(line)));
            case LINKS_WITH_DELAY -> parseDelay(line, action.withTarget(parseLink(line)));
            case REQUESTS -> parseWireFault(line, action);
            case MEMBER -> parseMember(line, action);
            case MEMBER_FOR_DURATION -> parseDuration(line, parseMember(line, action));
            case APP -> AppFaultParser.parse(line);
        };
    }

    /** Distinguishes the faults that share a keyword. A node that the scenario has named "app" takes precedence. */
    private boolean targetFits(Fault.Target target, ScenarioLine line) {
        boolean isApp = line.peek().equals(AppFault.APP) && !definedNames.contains(AppFault.APP);
        return isApp == (target == Fault.Target.APP)
                && line.hasRemaining("by") == (target == Fault.Target.LINKS_WITH_DELAY);
    }

    private ScenarioAction parseNodeFault(ScenarioLine line, ScenarioAction fault) {
        String hint = "a node ID, controller, random, leader:TOPIC-PARTITION, follower:TOPIC-PARTITION,"
                + " coordinator:GROUP, or a name defined earlier with 'as'";
        return parseModifiers(line, fault.withTarget(parseNode(line, hint, NODE_REGEX + "|" + ROLE_REGEX)));
    }

    private ScenarioAction parseMachineFault(ScenarioLine line, ScenarioAction fault) {
        String hint = "a node ID, controller, leader:TOPIC-PARTITION, rack:NAME, all, or a name defined earlier"
                + " with 'as'";
        String target = parseNode(line, hint, "all|rack:\\S+|random|" + NODE_REGEX + "|" + SINGLE_ROLE_REGEX);

        ScenarioAction action = fault.withTarget(target);
        if (line.peek().equals(FaultRequest.TORN)) {
            action = action.withText(line.take());
        }
        return parseModifiers(line, action);
    }

    /** Parses the optional "as NAME" and "for DURATION" modifiers, in either order. */
    private ScenarioAction parseModifiers(ScenarioLine line, ScenarioAction fault) {
        ScenarioAction action = fault;
        while (!line.isAtEnd()) {
            String modifier = line.take();
            if (modifier.equals("for") && action.duration() == null) {
                action = action.withDuration(line.takeDurationAfter("for"));
            } else if (modifier.equals("as") && action.name() == null) {
                action = action.withName(defineName(line));
            } else {
                throw line.error("'" + modifier
                        + "' isn't expected here. Only 'as NAME' and 'for DURATION' are allowed, each at most once.");
            }
        }
        return action;
    }

    private String defineName(ScenarioLine line) {
        String name = line.takeAfter("as", "a name");
        if (name.equals(MAJORITY)) {
            name = NODE_NAMED_MAJORITY;
        }

        boolean isReserved = name.matches("all|" + NODE_REGEX + "|" + ROLE_REGEX);
        if (!name.matches(NAME_REGEX) || isReserved) {
            throw line.error("'" + name + "' isn't a valid name. Use lowercase letters, digits and dashes, start with"
                    + " a letter, and don't use the name of a node or a role.");
        }

        definedNames.add(name);
        return name;
    }

    private ScenarioAction parseHeal(ScenarioLine line) {
        return line.isAtEnd() ? line.newAction() : line.newAction().withTarget(parseLink(line));
    }

    /** Returns the link in the form that {@link ScenarioAction#target()} stores. */
    private String parseLink(ScenarioLine line) {
        return LinkTarget.read(line, this::isLinkEndpoint)
                .mapNodes(this::normalizeNode)
                .toString();
    }

    private boolean isLinkEndpoint(String node) {
        return normalizeNode(node).matches(NODE_REGEX + "|" + SINGLE_ROLE_REGEX) || definedNames.contains(node);
    }

    private static ScenarioAction requireDuration(ScenarioLine line, ScenarioAction action) {
        if (action.duration() == null) {
            throw line.error("'" + line.keyword + "' needs a duration. Add 'for DURATION'.");
        }
        return action;
    }

    private static ScenarioAction parseDelay(ScenarioLine line, ScenarioAction action) {
        String token = line.take("a link and 'by DURATION'");
        if (!token.equals("by")) {
            throw line.error("'" + token + "' isn't expected here. Put 'by DURATION' after the link.");
        }
        return action.withDuration(line.takeDurationAfter("by"));
    }

    /** Wire faults use the same syntax as {@code witness --fault}. */
    private static ScenarioAction parseWireFault(ScenarioLine line, ScenarioAction action) {
        String specification = line.isAtEnd() ? line.keyword : line.keyword + " " + line.takeText();
        try {
            return action.withText(WireFaultParser.parse(specification).text());
        } catch (Cli.Exit e) {
            throw line.error(e.getMessage());
        }
    }

    private ScenarioAction parseClusterChange(ScenarioLine line) {
        if (List.of("add-controller", "upgrade-features").contains(line.keyword)) {
            return line.newAction();
        }

        String hint = "a node ID, controller, or a name defined earlier with 'as'";
        return line.newAction().withTarget(parseNode(line, hint, "controller|" + NODE_REGEX));
    }

    private ScenarioAction parseStart(ScenarioLine line) {
        String hint = "a node ID, all, or a name defined earlier with 'as'";
        return line.newAction().withTarget(parseNode(line, hint, "all|" + NODE_REGEX));
    }

    /**
     * Parses a target that either matches {@code allowedRegex} or is a defined name.
     *
     * @param hint describes the allowed targets in error messages
     */
    private String parseNode(ScenarioLine line, String hint, String allowedRegex) {
        String node = line.take(hint);
        if (node.equals(MAJORITY) && definedNames.contains(NODE_NAMED_MAJORITY)) {
            return NODE_NAMED_MAJORITY;
        }

        String normalized = normalizeNode(node);
        if (!normalized.matches(allowedRegex) && !definedNames.contains(node)) {
            throw line.error("'" + node + "' isn't a valid target for '" + line.keyword + "'."
                    + Typos.suggest(node, knownTargets(allowedRegex)) + " Use " + hint + ".");
        }
        return normalized;
    }

    private List<String> knownTargets(String allowedRegex) {
        Stream<String> fixed =
                Stream.of("controller", MAJORITY, "random", "all").filter(role -> role.matches(allowedRegex));
        return Stream.concat(fixed, definedNames.stream()).toList();
    }

    /** Converts spellings such as "KAFKA1" and "node1" to a node ID, unless the scenario defined that name. */
    private String normalizeNode(String node) {
        return definedNames.contains(node) || node.matches(NODE_REGEX) ? node : NodeName.toId(node);
    }

    private static ScenarioAction parseMember(ScenarioLine line, ScenarioAction action) {
        if (!line.peek().matches("(?i)[a-z_-]*\\d+")) {
            return action;
        }

        String member = line.take();
        if (!member.matches(MEMBER_REGEX)) {
            throw line.error("'" + member + "' isn't the name of a group member. Did you mean 'm-"
                    + member.replaceAll("\\D", "") + "'?");
        }
        return action.withTarget(member);
    }

    private static ScenarioAction parseDuration(ScenarioLine line, ScenarioAction action) {
        String token = line.take("'for DURATION'");
        if (!token.equals("for")) {
            throw line.error(
                    "'" + token + "' isn't expected here. The '" + line.keyword + "' action needs 'for DURATION'.");
        }
        return action.withDuration(line.takeDurationAfter("for"));
    }

    private boolean hasProbe() {
        Stream<ScenarioAction> inBlock = repeatBody == null ? Stream.empty() : repeatBody.stream();
        return Stream.concat(actions.stream(), inBlock)
                .anyMatch(action -> action.keyword().equals("probe"));
    }

    /** The target is "commit", "abort", or "write" followed by the partition. */
    private ScenarioAction parseTransaction(ScenarioLine line) {
        String operation = line.take("'write PARTITION', 'commit' or 'abort'");
        if (operation.equals("write")) {
            String partition = line.takeAfter("write", "a partition from 0 to 7");
            if (!partition.matches("[0-7]")) {
                throw line.error("'" + partition + "' isn't a valid partition. Use a number from 0 to 7.");
            }
            isTransactionOpen = true;
            return line.newAction().withTarget("write " + partition);
        }

        if (!operation.matches("commit|abort")) {
            throw line.error("'" + operation + "' isn't valid after 'transaction'. Use write, commit or abort.");
        }
        if (!isTransactionOpen) {
            throw line.error("No transaction is open here. Add a 'transaction write' line first.");
        }
        isTransactionOpen = false;
        return line.newAction().withTarget(operation);
    }

    private ScenarioAction parseName(ScenarioLine line) {
        String hint =
                "a node ID, another, controller, leader:TOPIC-PARTITION, follower:TOPIC-PARTITION or coordinator:GROUP";
        String target = parseNode(line, hint, ScenarioAction.ANOTHER + "|" + NODE_REGEX + "|" + SINGLE_ROLE_REGEX);

        String token = line.takeAfter(target, "'as NAME'");
        if (!token.equals("as")) {
            throw line.error("'" + token + "' isn't expected here. The 'name' action needs 'as NAME'.");
        }
        return line.newAction().withTarget(target).withName(defineName(line));
    }

    private static ScenarioAction parseAwait(ScenarioLine line) {
        String conditions =
                Stream.of(Condition.values()).map(Condition::toString).collect(Collectors.joining(", "));
        String condition = line.take("one of these conditions: " + conditions);
        if (Condition.of(condition).isEmpty()) {
            throw line.error("'" + condition + "' isn't a valid condition."
                    + Typos.suggest(condition, List.of(conditions.split(", "))) + " Valid conditions are " + conditions
                    + ".");
        }
        return line.newAction().withTarget(condition);
    }

    private static ScenarioAction parseWait(ScenarioLine line) {
        ScenarioAction action = line.newAction();
        return line.isAtEnd() ? action : action.withDuration(line.takeDurationAfter(line.keyword));
    }

    private static ScenarioAction parseText(ScenarioLine line) {
        return line.newAction().withText(line.takeText());
    }
}
