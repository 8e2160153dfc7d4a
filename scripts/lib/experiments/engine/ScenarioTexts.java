package scripts.lib.experiments.engine;

import java.util.List;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.function.Supplier;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.experiments.scenario.LinkTarget;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultRequest;
import scripts.lib.faults.node.Faults;

/** Builds the title, the question and the equivalent shell command that the notebook shows for a scenario action. */
final class ScenarioTexts {
    private static final String AWAIT_IN_SYNC_COMMAND = "; watch-isr --until in-sync";

    /** Each of these targets has a message that describes it. */
    private static final List<String> TRANSLATED_TARGETS =
            List.of("controller", "majority", "random", "all", "others", "controllers");

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final Faults faults;
    private final ScenarioNodes nodes;
    private final Supplier<String> probeOptions;

    ScenarioTexts(Rig rig, ScenarioNodes nodes, Supplier<String> probeOptions) {
        cluster = rig.cluster();
        journal = rig.journal();
        faults = rig.faults();
        this.nodes = nodes;
        this.probeOptions = probeOptions;
    }

    String title(ScenarioAction action) {
        Optional<Fault> fault = action.fault();
        String title = fault.isPresent() ? faultTitle(fault.get(), action) : otherTitle(action);
        if (action.duration() != null
                && fault.filter(kind -> kind.effect != Fault.Effect.SLOWDOWN).isPresent()) {
            title = journal.text("title.lasting", title, formatSeconds(action));
        }
        return appendIteration(action, title);
    }

    private String faultTitle(Fault fault, ScenarioAction action) {
        return switch (fault.target) {
            case NODE, NODE_FOR_DURATION -> fault.text(journal.words, "title", describeTarget(action.target()));
            case MACHINES -> {
                boolean isEveryNode = action.target().equals("all");
                yield fault.text(
                        journal.words,
                        "title",
                        isEveryNode ? journal.text("who.every") : describeTarget(action.target()));
            }
            case LINKS, LINKS_WITH_DELAY -> {
                LinkTarget link = LinkTarget.parse(action.target());
                boolean hasDelay = fault.target == Fault.Target.LINKS_WITH_DELAY;
                String part = link.isOneWay() && !hasDelay ? "one-way-title" : "title";
                long delayMs = hasDelay ? action.duration().toMillis() : 0;
                yield fault.text(
                        journal.words, part, describeTarget(link.node()), describeTarget(link.peer()), delayMs);
            }
            case REQUESTS, MEMBER, MEMBER_FOR_DURATION, APP -> fault.text(journal.words, "title", action.text());
        };
    }

    private String otherTitle(ScenarioAction action) {
        return switch (action.keyword()) {
            case "probe" -> {
                int nodeCount = cluster.roles().nodes().size();
                yield journal.text("title.probe", nodeCount - faults.broken().size(), nodeCount);
            }
            case "await" -> journal.text("title.await", action.target());
            case "start", "remove-controller", "replace-controller", "upgrade" ->
                journal.text("title." + action.keyword(), describeTarget(action.target()));
            default -> journal.text("title." + action.keyword());
        };
    }

    private String describeTarget(String target) {
        Optional<List<Integer>> named = nodes.named(target);
        if (named.isPresent()) {
            String key = named.get().size() == 1 ? "who.node" : "who.nodes";
            return journal.text(key, nodes.toArguments(target).replace(" ", ", "));
        }
        if (TRANSLATED_TARGETS.contains(target)) {
            return journal.text("who." + target);
        }
        if (target.contains(":")) {
            String role = target.substring(0, target.indexOf(':'));
            return journal.text("who." + role, ScenarioNodes.roleArgument(nodes.toArguments(target)));
        }
        return journal.text("who.node", target.replaceFirst("kafka0*", ""));
    }

    /** Appends the iteration, such as "(2 of 3)", to the title if the action is inside a counted repeat block. */
    String appendIteration(ScenarioAction action, String title) {
        ScenarioAction.Position position = action.position();
        if (position.iterations() == 0) {
            return title;
        }
        return journal.text("title.round", title, position.iteration(), position.iterations());
    }

    /** Returns the question that the action's step answers, if the action starts a step. */
    Optional<String> question(ScenarioAction action) {
        if (!action.startsStep()) {
            return Optional.empty();
        }
        if ("majority".equals(action.target())) {
            return Optional.of(journal.text("question.majority"));
        }

        String subject = action.changesCluster() ? "cluster" : action.keyword().replace("add-member", "member");
        return Optional.of(action.fault()
                .map(fault -> fault.text(journal.words, "question"))
                .orElseGet(() -> journal.text("question." + subject)));
    }

    /** Returns the explanation for a step that the scenario doesn't explain itself. */
    String usualMeaning(ScenarioAction action) {
        if (action.fault().isPresent()) {
            return action.fault().get().text(journal.words, "usual");
        }
        return action.startsStep() ? journal.text("usual." + action.keyword()) : "";
    }

    /** Formats seconds as a phrase such as "2.50 s after the kill". The step's action may be null. */
    DoubleFunction<String> timeAfter(ScenarioAction stepAction) {
        boolean isNodeFault = stepAction != null && stepAction.isFaultOn(Fault.Target::isNode);
        if (isNodeFault && stepAction.duration() == null) {
            return seconds -> stepAction.fault().orElseThrow().text(journal.words, "after", seconds);
        }

        boolean isStart =
                isNodeFault || (stepAction != null && stepAction.keyword().equals("start"));
        return seconds -> journal.text(isStart ? "after.start" : "after.step", seconds);
    }

    private static String formatSeconds(ScenarioAction action) {
        return LabJournal.plain(LabJournal.seconds(action.duration()));
    }

    /** Returns the command that a user would run to perform the action by hand. */
    String command(ScenarioAction action, List<ScenarioAction> following) {
        if (action.fault().isPresent()) {
            return faultCommand(action.fault().get(), action);
        }
        if (action.changesCluster()) {
            return "cluster " + action.keyword()
                    + (action.target() == null ? "" : " " + nodes.toArguments(action.target()));
        }

        return switch (action.keyword()) {
            case "heal", "transaction" -> journal.text("command.none");
            case "name" -> "find-controller";
            case "start" ->
                "start-node " + nodes.toArguments(action.target())
                        + (stepAwaitsInSync(following) ? AWAIT_IN_SYNC_COMMAND : "");
            case "probe" -> "probe " + probeOptions.get();
            case "add-member" ->
                "resilient-consumer --group " + nodes.groupId() + " --members 1 --ledger consumers.jsonl";
            default -> "watch-isr";
        };
    }

    private String faultCommand(Fault fault, ScenarioAction action) {
        return switch (fault.target) {
            case NODE -> nodeCommand(fault, action);
            case MACHINES -> {
                String torn = FaultRequest.TORN.equals(action.text()) ? " --torn" : "";
                yield fault.command(journal.words, nodes.toArguments(action.target()) + torn + " --force");
            }
            case REQUESTS -> fault.command(journal.words, action.text());
            case NODE_FOR_DURATION, LINKS, LINKS_WITH_DELAY, MEMBER, MEMBER_FOR_DURATION, APP ->
                fault.command(journal.words, "");
        };
    }

    private static boolean stepAwaitsInSync(List<ScenarioAction> following) {
        return following.stream()
                .takeWhile(next -> !next.startsStep() && !next.isHeading())
                .anyMatch(next -> "in-sync".equals(next.target()));
    }

    /** To lose the majority, a user would break the active controller repeatedly. */
    private String nodeCommand(Fault fault, ScenarioAction action) {
        boolean targetsMajority = action.target().equals("majority");

        StringBuilder arguments =
                new StringBuilder(targetsMajority ? "controller" : nodes.toArguments(action.target()));
        if (action.duration() != null) {
            arguments.append(" --for ").append(formatSeconds(action)).append('s');
        }
        if (wouldLeaveNoQuorum(action.target())) {
            arguments.append(" --force");
        }

        String command = fault.command(journal.words, arguments.toString());
        int repetitions = targetsMajority ? faults.votersToLose() : 1;
        return repetitions > 1 ? journal.text("command.times", command, repetitions) : command;
    }

    /** Returns true if the cluster would have no quorum after the fault. In that case, kill-node requires --force. */
    private boolean wouldLeaveNoQuorum(String target) {
        boolean isVoter = cluster.roles().isCombined() || target.equals("controller");
        return target.equals("majority") || !faults.hasMajority() || (isVoter && faults.votersToLose() == 1);
    }
}
