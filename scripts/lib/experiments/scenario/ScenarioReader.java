package scripts.lib.experiments.scenario;

import java.util.*;
import java.util.function.Consumer;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.NodeName;
import scripts.lib.faults.node.Faults;
import scripts.lib.faults.wire.WireFaultParser;

/** Reads the lines of a scenario. */
final class ScenarioReader {
    private static final List<String> CONDITIONS =
            List.of("controller", "in-sync", "no-quorum", "out-of-isr", "under-replicated", "writes", "caught-up");
    private static final String TOPIC_PARTITION = "[A-Za-z0-9._-]+-\\d+";
    private static final String ROLE =
            "controller|majority|random|(leader|follower):" + TOPIC_PARTITION + "|coordinator:[A-Za-z0-9._-]+";
    /** A role that earlier releases did not have: their scenarios may give its name to a node, which is kept so. */
    private static final String MAJORITY = "majority";

    private static final String NODE_NAMED_MAJORITY = "named-majority";
    /** Within "repeat nodes", the node whose turn it is. */
    private static final String EACH = "node";

    static final String NODE = "\\d+|kafka\\d\\d";

    final List<ScenarioAction> actions = new ArrayList<>();
    /** Null if no line gives one. */
    String title;

    private final String file;
    private final ClusterRoles roles;
    private final Set<String> names = new HashSet<>();
    /** How each word of the language is read; {@link ScenarioRun} has what it does. */
    private final Map<String, Consumer<ScenarioLine>> words = new LinkedHashMap<>();

    private List<ScenarioAction> repeated;
    private int repeatLine;
    /** How often; 0: once for each node. */
    private int times;

    ScenarioReader(String file, ClusterRoles roles) {
        this.file = file;
        this.roles = roles;
        for (Faults.Kind kind : Faults.Kind.values()) {
            words.put(kind.toString(), line -> add(fault(line)));
        }
        ScenarioAction.OF_CLUSTER.forEach(change -> words.put(change, line -> add(change(line))));
        words.put(Faults.Kind.POWER_OFF.toString(), line -> add(powerOff(line)));
        words.put("slow", line -> add(slow(line)));
        words.put("cut", line -> add(modified(line, line.action().on(link(line)))));
        words.put(
                "heal",
                line -> add(line.isEmpty() ? line.action() : line.action().on(link(line))));
        ScenarioAction.OF_WIRE.forEach(word -> words.put(word, line -> add(wire(line))));
        words.put("start", line -> add(start(line)));
        ScenarioAction.OF_MEMBERS.forEach(word -> words.put(word, line -> add(member(line))));
        words.put("await", line -> add(await(line)));
        words.put("wait", line -> add(wait(line)));
        words.put("probe", line -> add(line.action()));
        words.put("repeat", this::repeat);
        words.put("end", this::end);
        words.put("step", line -> add(line.action().saying(line.rest())));
        words.put("means", line -> add(line.action().saying(line.rest())));
        words.put("title", line -> title = line.rest());
    }

    void read(List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).replaceAll("\\h", " "); // a web page has other blanks as well
            // In a text, what follows # without a blank belongs to it, as in "Issue #12".
            boolean isText = line.matches("\\s*(title|step|means)\\s.*");
            String comment = isText ? "\\s#(\\s.*|$)" : "(^|\\s)#.*";
            String text = line.replaceFirst(comment, "").strip();
            if (!text.isEmpty()) {
                read(new ScenarioLine(file, i + 1, text));
            }
        }
        if (repeated != null) {
            throw ScenarioLine.wrong(file, repeatLine, "the repeat has no end.");
        }
        requireActions();
    }

    private void read(ScenarioLine line) {
        Consumer<ScenarioLine> reader = words.get(line.word);
        if (reader == null) {
            throw line.wrong("'" + line.word + "' is not a step: use " + String.join(", ", words.keySet()) + ".");
        }
        reader.accept(line);
        line.requireEnd();
    }

    private void requireActions() {
        List<ScenarioAction> all = actions;
        for (int i = 0; i < all.size(); i++) {
            boolean last = i + 1 == all.size();
            if (all.get(i).isHeading() && (last || all.get(i + 1).isHeading())) {
                throw ScenarioLine.wrong(file, all.get(i).place().line(), "this step has no action.");
            }
        }
        if (all.stream().noneMatch(ScenarioAction::beginsStep)) {
            throw new Cli.Exit(2, file + ": the scenario has no action; see docs/scenarios.md.");
        }
    }

    private void add(ScenarioAction action) {
        (repeated == null ? actions : repeated).add(action);
    }

    private void repeat(ScenarioLine line) {
        if (repeated != null) {
            throw line.wrong("a repeat cannot be inside the repeat of line " + repeatLine + ".");
        }
        String word = line.next("a number from 1 to 99, or nodes");
        if (!word.matches("[1-9]\\d?|nodes")) {
            throw line.wrong("'" + word + "' is not a number from 1 to 99, nor 'nodes'.");
        }
        times = word.equals("nodes") ? 0 : Integer.parseInt(word);
        if (times == 0) {
            names.add(EACH);
        }
        repeated = new ArrayList<>();
        repeatLine = line.number;
    }

    private void end(ScenarioLine line) {
        if (repeated == null) {
            throw line.wrong("there is no repeat to end.");
        }
        if (repeated.isEmpty()) {
            throw line.wrong("there is nothing between repeat and end.");
        }
        for (int turn = 1; turn <= times; turn++) {
            for (ScenarioAction action : repeated) {
                actions.add(action.inTurn(turn, times));
            }
        }
        if (times == 0) {
            roles.nodes().forEach(this::addFor);
            names.remove(EACH);
        }
        repeated = null;
    }

    private void addFor(int node) {
        for (ScenarioAction action : repeated) {
            actions.add(EACH.equals(action.target()) ? action.on("" + node) : action);
        }
    }

    private ScenarioAction fault(ScenarioLine line) {
        String nodes = "a number, controller, random, leader:TOPIC-PARTITION, follower:TOPIC-PARTITION,"
                + " coordinator:GROUP, or a name that an earlier line gave with 'as'";
        return modified(line, line.action().on(node(line, nodes, NODE + "|" + ROLE)));
    }

    private ScenarioAction powerOff(ScenarioLine line) {
        String nodes = "a number, controller, leader:TOPIC-PARTITION, rack:NAME, all, or a name that an earlier"
                + " line gave with 'as'";
        String pattern = "all|rack:\\S+|" + NODE + "|" + ROLE.replace(MAJORITY + "|", "");
        ScenarioAction action = line.action().on(node(line, nodes, pattern));
        if (line.next().equals(ScenarioAction.TORN)) {
            action = action.saying(line.next(""));
        }
        return modified(line, action);
    }

    /** Reads the name and the duration of a fault. */
    private ScenarioAction modified(ScenarioLine line, ScenarioAction fault) {
        ScenarioAction action = fault;
        while (!line.isEmpty()) {
            String word = line.next("");
            if (word.equals("for") && action.time() == null) {
                action = action.lasting(line.duration(line.nextAfter("for", "a duration")));
            } else if (word.equals("as") && action.name() == null) {
                action = action.as(name(line));
            } else {
                throw line.wrong("'" + word + "' is not expected here: only 'as NAME' and 'for DURATION' are.");
            }
        }
        return action;
    }

    private String name(ScenarioLine line) {
        String name = line.nextAfter("as", "a name");
        if (name.equals(MAJORITY)) {
            name = NODE_NAMED_MAJORITY;
        }
        if (!name.matches("[a-z][a-z0-9-]*") || name.matches("all|" + NODE + "|" + ROLE)) {
            throw line.wrong("'" + name + "' cannot be a name: use lower-case letters, digits and dashes,"
                    + " and none of the roles.");
        }
        names.add(name);
        return name;
    }

    /** Reads links, as actions have them. */
    private String link(ScenarioLine line) {
        String single = ROLE.replace(MAJORITY + "|random|", "");
        return LinkTarget.read(line, node -> idOf(node).matches(NODE + "|" + single) || names.contains(node))
                .with(this::idOf)
                .toString();
    }

    /** Reads what slows a link by a duration, or a node for one. */
    private ScenarioAction slow(ScenarioLine line) {
        if (line.has("by")) {
            ScenarioAction action = ScenarioAction.of(line.number, "slow-link").on(link(line));
            String word = line.next("by DURATION");
            if (!word.equals("by")) {
                throw line.wrong("'" + word + "' is not expected here: only 'by DURATION' is.");
            }
            return action.lasting(line.duration(line.nextAfter("by", "a duration")));
        }
        ScenarioAction action = fault(line);
        if (action.time() == null) {
            throw line.wrong("slow needs a duration: add 'for DURATION'.");
        }
        return action;
    }

    /** Reads a fault on the wire, in the words of witness --fault. */
    private static ScenarioAction wire(ScenarioLine line) {
        String text = line.isEmpty() ? line.word : line.word + " " + line.rest();
        try {
            return line.action().saying(WireFaultParser.parse(text).text());
        } catch (Cli.Exit notUnderstood) {
            throw line.wrong(notUnderstood.getMessage());
        }
    }

    private ScenarioAction change(ScenarioLine line) {
        if (List.of("add-controller", "upgrade-features").contains(line.word)) {
            return line.action();
        }
        String nodes = "a number, controller, or a name that an earlier line gave with 'as'";
        return line.action().on(node(line, nodes, "controller|" + NODE));
    }

    private ScenarioAction start(ScenarioLine line) {
        String nodes = "a number, all, or a name that an earlier line gave with 'as'";
        return line.action().on(node(line, nodes, "all|" + NODE));
    }

    private String node(ScenarioLine line, String nodes, String pattern) {
        String node = line.next("a node: " + nodes);
        if (node.equals(MAJORITY) && names.contains(NODE_NAMED_MAJORITY)) {
            return NODE_NAMED_MAJORITY;
        }
        if (!idOf(node).matches(pattern) && !names.contains(node)) {
            throw line.wrong("'" + node + "' is not a node here: use " + nodes + ".");
        }
        return idOf(node);
    }

    /** Returns the id of a node that was typed as KAFKA1 or node1, unless an earlier line gave that name. */
    private String idOf(String node) {
        return names.contains(node) || node.matches(NODE) ? node : NodeName.id(node);
    }

    private ScenarioAction member(ScenarioLine line) {
        ScenarioAction action = line.action();
        if (line.word.equals("add-member")) {
            return action;
        }
        if (line.next().matches("m-\\d+")) {
            action = action.on(line.next("a member"));
        }
        if (!line.word.equals("pause-member")) {
            return action;
        }
        String word = line.next("for DURATION");
        if (!word.equals("for")) {
            throw line.wrong("'" + word + "' is not expected here: pause-member needs 'for DURATION'.");
        }
        return action.lasting(line.duration(line.nextAfter("for", "a duration")));
    }

    private ScenarioAction await(ScenarioLine line) {
        String conditions = String.join(", ", CONDITIONS);
        String condition = line.next("a condition: " + conditions);
        if (!CONDITIONS.contains(condition)) {
            throw line.wrong("'" + condition + "' is not a condition: use one of " + conditions + ".");
        }
        return line.action().on(condition);
    }

    private ScenarioAction wait(ScenarioLine line) {
        return line.isEmpty() ? line.action() : line.action().lasting(line.duration(line.next("")));
    }
}
