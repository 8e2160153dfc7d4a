package scripts.lib.experiments.scenario;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.NodeName;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.LinkTarget;
import scripts.lib.faults.model.NodeSyntax;
import scripts.lib.faults.model.ScenarioLine;
import scripts.lib.faults.model.Typos;

/** Parses the lines of a scenario into a flat list of actions, and expands its repeat blocks. */
final class ScenarioReader {
    /** Inside a "repeat nodes" block, this name refers to the current node. */
    private static final String CURRENT_NODE = "node";

    /** Represents "repeat nodes" in {@link #repeatCount}. */
    private static final int ONCE_PER_NODE = 0;

    private static final Pattern NAME_DEFINITION = Pattern.compile("\\sas\\s+(\\S+)");

    final List<ScenarioAction> actions = new ArrayList<>();

    final ScenarioSettings settings = new ScenarioSettings();

    final ScenarioErrors errors;

    /** Is null if the scenario has no title line. */
    String title;

    /** An invalid "set" line may have been meant to declare further nodes. */
    boolean isTopologyKnown = true;

    private final String file;
    private final ClusterRoles roles;
    private final List<Fault> faults;
    private final Set<String> definedNames = new HashSet<>();

    /** Maps each keyword to its parser. {@code ScenarioRun} performs the actions. */
    private final Map<String, Consumer<ScenarioLine>> handlers = new LinkedHashMap<>();

    /** Collects the actions of the open repeat block. It is null outside a block. */
    private List<ScenarioAction> repeatBody;

    private boolean hasListedKeywords;
    private boolean isTransactionOpen;
    private int nestedBlocks;
    private int repeatLineNumber;
    private int repeatCount;

    ScenarioReader(String file, ClusterRoles roles, List<Fault> faults) {
        this.faults = faults;
        this.file = file;
        this.roles = roles;
        errors = new ScenarioErrors(file);

        // The error message for an unknown keyword lists the keywords in this order.
        faults.forEach(fault -> registerAction(fault.keyword(), this::parseFault));
        ScenarioAction.CLUSTER_ACTIONS.forEach(keyword -> registerAction(keyword, this::parseClusterChange));
        registerAction("heal", this::parseHeal);
        registerAction("start", this::parseStart);
        registerAction("add-member", ScenarioReader::newAction);
        registerAction("balance-leaders", ScenarioReader::newAction);
        registerAction("await", ScenarioReader::parseAwait);
        registerAction("wait", ScenarioReader::parseWait);
        registerAction("probe", ScenarioReader::newAction);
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

    /** Parses the whole scenario into {@link #actions}, {@link #title} and {@link #errors}. */
    void read(List<String> lines) {
        for (int i = 0; i < lines.size() && !errors.areTooMany(); i++) {
            String text = stripComment(lines.get(i));
            if (text.isEmpty()) {
                continue;
            }

            ScenarioLine line = new ScenarioLine(file, i + 1, text, definedNames);
            try {
                readLine(line);
            } catch (Cli.Exit e) {
                errors.add(line.number, e);
                skipInvalid(line, text);
            }
        }

        if (repeatBody != null) {
            errors.add(repeatLineNumber, "This 'repeat' block isn't closed. Add an 'end' line.");
            expandRepeat();
        }
        checkActions();
    }

    /** Keeps whatever later lines may rely on, so that one mistake doesn't cause further errors. */
    private void skipInvalid(ScenarioLine line, String text) {
        Optional<String> intended = Typos.closest(line.keyword, handlers.keySet());
        if (intended.isPresent() && !handlers.containsKey(line.keyword)) {
            String corrected = intended.get() + text.substring(line.keyword.length());
            ScenarioLine retried = new ScenarioLine(file, line.number, corrected, definedNames);
            try {
                readLine(retried);
            } catch (Cli.Exit alsoInvalid) {
                skipInvalid(retried, corrected);
            }
            return;
        }

        isTopologyKnown &= !line.keyword.equals("set");
        NAME_DEFINITION.matcher(text).results().forEach(name -> definedNames.add(name.group(1)));
        isTransactionOpen |= text.startsWith(ScenarioAction.TRANSACTION + " ");

        if (line.keyword.equals("repeat") && repeatBody == null) {
            beginRepeat(line, 1);
            definedNames.add(CURRENT_NODE);
        } else {
            add(ScenarioAction.of(line.number, "wait"));
        }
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
            String keywords =
                    hasListedKeywords ? "" : " Valid keywords are " + String.join(", ", handlers.keySet()) + ".";
            hasListedKeywords = true;
            throw line.error("'" + line.keyword + "' isn't a scenario keyword."
                    + Typos.suggest(line.keyword, handlers.keySet()) + keywords);
        }

        handler.accept(line);
        line.requireEnd();
    }

    private void checkActions() {
        for (int i = 0; i < actions.size(); i++) {
            ScenarioAction action = actions.get(i);
            boolean isLast = i + 1 == actions.size();
            if (action.isHeading() && (isLast || actions.get(i + 1).isHeading())) {
                errors.add(action, "This step has no actions. Add an action, or remove the step.");
            }
        }

        if (errors.isEmpty() && actions.stream().noneMatch(action -> action.startsStep() || action.isTransaction())) {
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
            nestedBlocks++;
            throw line.error("'repeat' blocks can't be nested. Close the block from line " + repeatLineNumber
                    + " with 'end' first.");
        }

        String count = line.take("a number from 1 to 99 or the word 'nodes'");
        if (!count.matches("[1-9]\\d?|nodes")) {
            throw line.error("'" + count + "' isn't a valid repeat count. Use a number from 1 to 99, or 'nodes'.");
        }

        beginRepeat(line, count.equals("nodes") ? ONCE_PER_NODE : Integer.parseInt(count));
    }

    private void beginRepeat(ScenarioLine line, int count) {
        repeatCount = count;
        if (repeatCount == ONCE_PER_NODE) {
            definedNames.add(CURRENT_NODE);
        }
        repeatBody = new ArrayList<>();
        repeatLineNumber = line.number;
    }

    private void closeRepeat(ScenarioLine line) {
        if (nestedBlocks > 0) {
            nestedBlocks--;
            return;
        }
        if (repeatBody == null) {
            throw line.error("This 'end' has no matching 'repeat'. Remove it, or add a 'repeat' line.");
        }
        if (repeatBody.isEmpty()) {
            errors.add(line.number, "The 'repeat' block is empty. Add an action between 'repeat' and 'end'.");
        }
        expandRepeat();
    }

    private void expandRepeat() {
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
                    errors.add(action, problem);
                } else {
                    actions.add(action.withTarget(link.toString()));
                }
            } else {
                actions.add(action.withTarget(resolve.apply(action.target())));
            }
        }
    }

    /** Several faults may share a keyword. The last one that claims the line parses it, or else the first one. */
    private ScenarioAction parseFault(ScenarioLine line) {
        List<Fault> candidates = faults.stream()
                .filter(fault -> fault.keyword().equals(line.keyword))
                .toList();
        if (candidates.stream().allMatch(fault -> fault.fixedStep().isPresent() && !fault.claims(line))) {
            String typed = line.isAtEnd() ? line.keyword : line.keyword + " " + line.takeText();
            throw line.error("'" + typed + "' isn't a step. Use "
                    + candidates.stream()
                            .map(fault -> "'" + fault.fixedStep().orElseThrow() + "'")
                            .collect(Collectors.joining(", "))
                    + ".");
        }

        Fault chosen = candidates.stream()
                .filter(fault -> fault.claims(line))
                .reduce((first, second) -> second)
                .orElse(candidates.get(0));
        return ScenarioAction.of(line.number, chosen.parse(line));
    }

    private static ScenarioAction newAction(ScenarioLine line) {
        return ScenarioAction.of(line.number, line.keyword);
    }

    private ScenarioAction parseHeal(ScenarioLine line) {
        return line.isAtEnd() ? newAction(line) : newAction(line).withTarget(NodeSyntax.parseLink(line));
    }

    private ScenarioAction parseClusterChange(ScenarioLine line) {
        if (List.of("add-controller", "upgrade-features").contains(line.keyword)) {
            return newAction(line);
        }

        String hint = "a node ID, controller, or a name defined earlier with 'as'";
        return newAction(line).withTarget(NodeSyntax.parseNode(line, hint, "controller|" + NodeSyntax.NODE_REGEX));
    }

    private ScenarioAction parseStart(ScenarioLine line) {
        String hint = "a node ID, all, or a name defined earlier with 'as'";
        return newAction(line).withTarget(NodeSyntax.parseNode(line, hint, "all|" + NodeSyntax.NODE_REGEX));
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
            return newAction(line).withTarget("write " + partition);
        }

        if (!operation.matches("commit|abort")) {
            throw line.error("'" + operation + "' isn't valid after 'transaction'. Use write, commit or abort.");
        }
        if (!isTransactionOpen) {
            throw line.error("No transaction is open here. Add a 'transaction write' line first.");
        }
        isTransactionOpen = false;
        return newAction(line).withTarget(operation);
    }

    private ScenarioAction parseName(ScenarioLine line) {
        String hint =
                "a node ID, another, controller, leader:TOPIC-PARTITION, follower:TOPIC-PARTITION or coordinator:GROUP";
        String target = NodeSyntax.parseNode(
                line, hint, ScenarioAction.ANOTHER + "|" + NodeSyntax.NODE_REGEX + "|" + NodeSyntax.SINGLE_ROLE_REGEX);

        String token = line.takeAfter(target, "'as NAME'");
        if (!token.equals("as")) {
            throw line.error("'" + token + "' isn't expected here. The 'name' action needs 'as NAME'.");
        }
        return newAction(line).withTarget(target).withName(NodeSyntax.defineName(line));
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
        return newAction(line).withTarget(condition);
    }

    private static ScenarioAction parseWait(ScenarioLine line) {
        ScenarioAction action = newAction(line);
        return line.isAtEnd() ? action : action.withDuration(line.takeDurationAfter(line.keyword));
    }

    private static ScenarioAction parseText(ScenarioLine line) {
        return newAction(line).withText(line.takeText());
    }
}
