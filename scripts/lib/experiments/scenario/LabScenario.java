//RESOURCES scenarios/=builtin/*.txt

package scripts.lib.experiments.scenario;

import java.io.*;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.nio.file.NoSuchFileException;
import java.util.*;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.*;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.util.TextDecoder;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultCatalog;
import scripts.lib.faults.model.NodeSyntax;
import scripts.lib.steps.killnode.RuntimeKind;

/**
 * What is done to the cluster under the running producer, read from a small text, one action a line
 * (docs/guides/scenarios.md). The built-in ones are such texts in scenarios/; {@link ScenarioRun} carries them out.
 */
public final class LabScenario {
    /** This scenario tests the user's settings, and adapts to the faults that a cluster allows. */
    public static final String FAILOVER = "failover";

    public static final List<String> BUILT_IN = List.of(
            "classic",
            FAILOVER,
            "rolling-restart",
            "flapping",
            "pause-leader",
            "lost-majority",
            "slow-follower",
            "coordinator-lost",
            "rebalance-storm",
            "zombie",
            "replace-controller",
            "rolling-upgrade",
            "power-cut-one",
            "power-cut-all",
            "power-cut-rack",
            "torn-write",
            "isolated-leader",
            "half-open",
            "slow-link",
            "last-replica-standing",
            "late-abort",
            "late-commit",
            "hanging-transaction",
            "disruptive-voter",
            "stale-controller",
            "kill-and-power-cut");
    /** Built-in scenarios that need no majority of voters: no node fails, or a rack whatever is in it. */
    private static final List<String> WITHOUT_MAJORITY =
            List.of("rebalance-storm", "zombie", "power-cut-rack", "late-abort", "late-commit", "hanging-transaction");
    /** In a built-in scenario, a word that begins with @ is a text of the lab's messages. */
    private static final Pattern MESSAGE = Pattern.compile("@([a-z.-]+)");

    public final String name;
    public final List<ScenarioAction> actions = new ArrayList<>();
    public final ScenarioSettings settings;
    public String title;

    /** The methods whose names start with "check" add to these errors. */
    public final ScenarioErrors errors;

    private boolean isTopologyKnown = true;

    private LabScenario(String name, String title, ScenarioSettings settings, ScenarioErrors errors) {
        this.errors = errors;
        this.settings = settings;
        this.name = name;
        this.title = title;
    }

    /** Throws an Exit if the lab cannot do an action to nodes of this runtime. */
    public void requireRuntime(RuntimeKind runtime, Messages words) {
        boolean isEmbedded = runtime == RuntimeKind.EMBEDDED;
        if (settings.hasTopology() && !isEmbedded) {
            throw new Cli.Exit(Cli.USAGE, words.text("runtime.embedded", "set"));
        }

        for (ScenarioAction action : actions) {
            if (!isEmbedded && action.needs(Fault.Need.EMBEDDED_NODES)) {
                throw new Cli.Exit(Cli.USAGE, words.text("runtime.embedded", action.keyword()));
            }
            if ((isEmbedded && action.needs(Fault.Need.NODE_SIGNALS)) || action.needs(Fault.Need.CLIENT_SIGNALS)) {
                OperatingSystem.requireSignals(
                        "The scenario's '" + action.keyword() + "' action", worksInDockerWithoutSignals());
            }
        }
    }

    private boolean needs(Fault.Need need) {
        return actions.stream().anyMatch(action -> action.needs(need));
    }

    /** The members of the consumer group are local processes, even if the nodes run in Docker. */
    private boolean worksInDockerWithoutSignals() {
        return !settings.hasTopology() && !needs(Fault.Need.EMBEDDED_NODES) && !needs(Fault.Need.CLIENT_SIGNALS);
    }

    /** Returns whether nodes of this runtime have to be started in a way that their links can be cut. */
    public boolean needsLinks(RuntimeKind runtime) {
        return runtime == RuntimeKind.EMBEDDED && needs(Fault.Need.LINKS);
    }

    /** Returns whether the producer has to reach the cluster through a witness. */
    public boolean needsWitness() {
        return !hasTransactions() && actions.stream().anyMatch(ScenarioAction::isWireFault);
    }

    /** Returns true if the scenario uses the transactional producer. That producer then receives the wire faults. */
    public boolean hasTransactions() {
        return actions.stream().anyMatch(ScenarioAction::isTransaction);
    }

    /** Throws an Exit if an action is on members of the lab's own group. */
    public void requireNoMembers(Messages words) {
        for (ScenarioAction action : actions) {
            if (action.affectsMembers()) throw new Cli.Exit(2, words.text("program-group.member", action.keyword()));
        }
    }

    /** Removes these faults, each with the actions before the next fault. Returns their distinct keywords. */
    public List<String> leaveOut(Predicate<Fault> isLeftOut) {
        Set<String> keywords = new LinkedHashSet<>();
        boolean isRemoving = false;
        for (Iterator<ScenarioAction> each = actions.iterator(); each.hasNext(); ) {
            Optional<Fault> fault = each.next().fault();
            isRemoving = fault.map(isLeftOut::test).orElse(isRemoving);
            if (isRemoving) {
                fault.ifPresent(removed -> keywords.add(removed.keyword()));
                each.remove();
            }
        }
        return List.copyOf(keywords);
    }

    /** Adds an error for each action that the command doesn't support. */
    public void checkUnsupported(Predicate<ScenarioAction> isUnsupported, String problem) {
        actions.stream().filter(isUnsupported).forEach(action -> errors.add(action, problem));
    }

    /** Adds an error for each action on a node that the cluster doesn't have. */
    public void checkNodes(ClusterRoles roles) {
        boolean addsNodes = actions.stream().anyMatch(action -> action.keyword().equals("add-controller"));
        List<String> ids = roles.nodes().stream().map(String::valueOf).toList();
        for (ScenarioAction action : actions) {
            List<String> named = action.nodes().stream()
                    .filter(node -> node.matches(NodeSyntax.NODE_REGEX))
                    .map(node -> node.replaceFirst("^(kafka)?0*(?=\\d)", ""))
                    .toList();
            for (String id : named) {
                if (isTopologyKnown && !addsNodes && !ids.contains(id)) {
                    String problem = "The cluster has no node " + id + ". Use one of its node IDs: "
                            + String.join(", ", ids) + ".";
                    errors.add(action, problem);
                }
            }
            if (named.size() == 2 && named.get(0).equals(named.get(1))) {
                errors.add(action, "A link needs two different nodes.");
            }
        }
    }

    /** Creates a scenario that a command has generated. */
    public static LabScenario of(String name, List<ScenarioAction> actions) {
        LabScenario scenario = new LabScenario(name, name, new ScenarioSettings(), new ScenarioErrors(name));
        scenario.actions.addAll(actions);
        return scenario;
    }

    /** Reads a built-in scenario, or a file. Throws an Exit when there is none, or a line of it is wrong. */
    public static LabScenario of(String nameOrFile, Messages words, ClusterRoles roles) {
        return draft(nameOrFile, words, roles).requireValid();
    }

    /** Like {@link #of}, but only collects the errors, so that the caller can add to them. */
    public static LabScenario draft(String nameOrFile, Messages words, ClusterRoles roles) {
        try {
            if (BUILT_IN.contains(nameOrFile)) {
                String text = MESSAGE.matcher(builtIn(variant(nameOrFile, roles)))
                        .replaceAll(m -> Matcher.quoteReplacement(words.text(m.group(1))));
                return draft(nameOrFile, text.lines().toList(), words, roles, FaultCatalog.all());
            }
            return draft(nameOrFile, readFile(nameOrFile), words, roles, FaultCatalog.all());
        } catch (NoSuchFileException e) {
            String builtIn = String.join(", ", BUILT_IN);
            throw new Cli.Exit(
                    2,
                    "'" + nameOrFile + "' isn't a built-in scenario or a readable file. Specify a scenario file or one"
                            + " of these scenarios: " + builtIn + ".");
        } catch (IOException e) {
            throw new Cli.Exit(2, "Cannot read the scenario " + nameOrFile + ": " + TextFile.describeError(e) + ".");
        }
    }

    /** Returns the text of a built-in scenario, in which the messages aren't resolved. */
    public static String builtInText(String name) {
        try {
            return builtIn(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads a scenario file without parsing it. Throws {@link Cli.Exit} if it is unreadable. */
    public static List<String> readLines(String file) {
        try {
            return readFile(file);
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read the scenario " + file + ": " + TextFile.describeError(e) + ".");
        }
    }

    private static List<String> readFile(String file) throws IOException {
        if (!new File(file).exists()) {
            throw new NoSuchFileException(file, null, "No such file or directory");
        }
        try (InputStream in = TextFile.open(new File(file))) {
            return TextFile.requireUtf8(file, new String(TextDecoder.readSmall(in), StandardCharsets.UTF_8))
                    .lines()
                    .toList();
        }
    }

    /** Returns which text tells the scenario on such a cluster. */
    private static String variant(String name, ClusterRoles roles) {
        boolean isClassic = name.equals("classic");
        if (isClassic && !roles.canLoseVoter()) return "classic-small";
        if (!WITHOUT_MAJORITY.contains(name)
                && !(roles.canLoseVoter() && roles.brokers().size() > 1)) {
            int voters = roles.voters().size();
            int brokers = roles.brokers().size();
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The scenario " + name + " needs at least three voters and two brokers, but the cluster has "
                            + voters + (voters == 1 ? " voter and " : " voters and ")
                            + brokers + (brokers == 1 ? " broker." : " brokers.")
                            + " Use a larger cluster, or choose another scenario.");
        }
        if (!isClassic || roles.equals(ClusterRoles.CLASSIC)) return name;
        return roles.isDedicated() ? "classic-dedicated" : "classic-large";
    }

    private static String builtIn(String name) throws IOException {
        try (InputStream in = LabScenario.class.getResourceAsStream("/scenarios/" + name + ".txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public static LabScenario parse(String name, List<String> lines, Messages words, ClusterRoles roles) {
        return draft(name, lines, words, roles, FaultCatalog.all()).requireValid();
    }

    /** Prints all errors that have been found so far, and throws {@link Cli.Exit} if there are any. */
    public void requireValid(Cli.Common common) {
        errors.requireNone(message -> common.say("%s", message));
    }

    /** Throws {@link Cli.Exit} for the first error. Use this for a scenario that the user didn't write. */
    public LabScenario requireValid() {
        errors.requireNone(message -> {
            throw new Cli.Exit(Cli.USAGE, message);
        });
        return this;
    }

    /** Parses the lines with the faults that the command knows. The caller must validate the result. */
    public static LabScenario draft(
            String name, List<String> lines, Messages words, ClusterRoles roles, List<Fault> faults) {
        ScenarioReader reader = new ScenarioReader(name, roles, faults);
        reader.read(lines);

        LabScenario scenario = new LabScenario(name, words.text("scenario.title"), reader.settings, reader.errors);
        scenario.actions.addAll(reader.actions);
        scenario.isTopologyKnown = reader.isTopologyKnown;
        if (reader.title != null) scenario.title = reader.title;
        return scenario;
    }
}
