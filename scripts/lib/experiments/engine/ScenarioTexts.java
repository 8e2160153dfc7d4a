package scripts.lib.experiments.engine;

import java.util.List;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.function.Supplier;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultTexts;
import scripts.lib.faults.node.Faults;

/** Builds the title, the question and the equivalent shell command that the notebook shows for a scenario action. */
final class ScenarioTexts implements FaultTexts {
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
        String title = fault.isPresent() ? fault.get().title(this, action.request()) : otherTitle(action);
        if (action.duration() != null
                && fault.filter(kind -> kind.effect != Fault.Effect.SLOWDOWN).isPresent()) {
            title = journal.text("title.lasting", title, formatSeconds(action));
        }
        return appendIteration(action, title);
    }

    @Override
    public Messages words() {
        return journal.words;
    }

    @Override
    public String toArguments(String target) {
        return nodes.toArguments(target);
    }

    @Override
    public int votersToLose() {
        return faults.votersToLose();
    }

    private String otherTitle(ScenarioAction action) {
        return switch (action.keyword()) {
            case "probe" -> {
                int nodeCount = cluster.roles().nodes().size();
                yield journal.text("title.probe", nodeCount - faults.broken().size(), nodeCount);
            }
            case "await" -> journal.text("title.await", action.target());
            case "start", "remove-controller", "replace-controller", "upgrade" ->
                journal.text("title." + action.keyword(), describeNode(action.target()));
            default -> journal.text("title." + action.keyword());
        };
    }

    @Override
    public String describeNode(String target) {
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
        if (stepAction != null && stepAction.fault().isPresent()) {
            return seconds -> stepAction.fault().get().describeTimeAfter(this, stepAction.request(), seconds);
        }

        boolean isStart = stepAction != null && stepAction.keyword().equals("start");
        return seconds -> journal.text(isStart ? "after.start" : "after.step", seconds);
    }

    private static String formatSeconds(ScenarioAction action) {
        return LabJournal.plain(LabJournal.seconds(action.duration()));
    }

    /** Returns the command that a user would run to perform the action by hand. */
    String command(ScenarioAction action, List<ScenarioAction> following) {
        if (action.fault().isPresent()) {
            return action.fault().get().command(this, action.request());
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
                "resilient-consumer --group " + ScenarioNodes.roleArgument(nodes.toArguments("coordinator:lab"))
                        + " --members 1 --ledger consumers.jsonl";
            default -> "watch-isr";
        };
    }

    private static boolean stepAwaitsInSync(List<ScenarioAction> following) {
        return following.stream()
                .takeWhile(next -> !next.startsStep() && !next.isHeading())
                .anyMatch(next -> "in-sync".equals(next.target()));
    }

    @Override
    public boolean wouldLeaveNoQuorum(String target) {
        boolean isVoter = cluster.roles().isCombined() || target.equals("controller");
        return target.equals("majority") || !faults.hasMajority() || (isVoter && faults.votersToLose() == 1);
    }
}
