package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.toCollection;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.StandardStream;

/** Prints each fault and each restored node, and writes the events. */
final class FaultReport implements Injector.Listener {
    private static final int SECONDS_TO_CANCEL = 5;

    private final Output output;
    private final NodeRuntime runtime;
    private final boolean isExternal;

    /** A terminal gets sentences. A pipe gets one short line per node, such as "kafka01 killed". */
    private final boolean isTerminal;

    /** How long the fault lasts, or null if it stays until the user restores the nodes. */
    private final Duration lasting;

    private final Set<Integer> confirmedIds = new HashSet<>();

    FaultReport(Output output, NodeRuntime runtime, Duration lasting) {
        this.output = output;
        this.lasting = lasting;
        this.runtime = runtime;
        isExternal = runtime.kind() == RuntimeKind.EXTERNAL;
        isTerminal = !output.json && StandardStream.isTerminal(output.out);
    }

    void announceRuntime() {
        if (runtime.kind() == RuntimeKind.DOCKER || !isExternal && !isTerminal) {
            output.say("Runtime: " + runtime.name());
        }
    }

    void nameContainers(List<Target> nodes) {
        if (runtime instanceof OtherContainers others) {
            nodes.forEach(node -> output.say(
                    "Node %d is the container %s (%s).",
                    node.id(), node.name(), others.containerOf(node).project()));
        }
    }

    /** On an external cluster, the user must see the impact while there is still time to press Ctrl-C. */
    @Override
    public void beforeFault(Plan plan) throws Exception {
        nameContainers(plan.nodes());
        if (isExternal || !isTerminal) {
            output.say("About to " + plan.describe());
        }
        output.requireWritableEvents();
        if (isExternal && plan.effects().stream().anyMatch(Effect::stopsWrites) && OperatingSystem.hasTerminal()) {
            output.say("Press Ctrl-C within %d s to cancel.", SECONDS_TO_CANCEL);
            TimeUnit.SECONDS.sleep(SECONDS_TO_CANCEL);
        }
        if (lasting != null) {
            output.say("To undo the fault manually, run: " + undoCommand(Target.ids(plan.nodes())));
        }
    }

    @Override
    public void onFault(Plan plan, Injector.Done done) {
        Target node = done.node();
        FaultRequest.Mode mode = plan.fault().mode();
        String result = switch (mode) {
            case KILL -> "killed";
            case STOP -> "stopped";
            default -> mode.lastingState.toString();
        };
        if (done.isConfirmed()) {
            confirmedIds.add(node.id());
            printResult(
                    node, isExternal && isTerminal ? "ran the kill command for" : result, plan.labels(List.of(node)));
        }
        var event = Output.ordered("node", node.id(), "name", node.name(), "mode", mode.toString());
        event.putAll(
                Output.ordered("runtime", runtime.name(), "at", done.at().toString(), "confirmed", done.isConfirmed()));
        event.put("wasController", plan.activeController() < 0 ? null : plan.activeController() == node.id());
        event.put("clusterId", plan.clusterId());
        output.emit("fault", event);
        if (mode == FaultRequest.Mode.STOP && runtime instanceof Docker docker && docker.wasKilled(node)) {
            output.say(
                    "Warning: %s didn't shut down in time, so Docker killed it. If a shell script starts Kafka, it"
                            + " must use 'exec' to pass the signal on.",
                    node.name());
        }
    }

    @Override
    public void onRestored(Injector.Done done) {
        String at = done.at().toString();
        output.emit("restored", new RestoredEvent(done.node().id(), done.node().name(), runtime.name(), at));
    }

    /** After the fault, it is too late for the advice to check the restart first. */
    void printImpact(Injector.Injection injection) {
        if (isTerminal && !isExternal) {
            injection.plan().effects().stream()
                    .filter(effect -> !effect.key().equals(Effect.ASSUMPTION))
                    .forEach(effect -> output.printSentence(effect.sentence()));
        }
    }

    /** Reports the end of a fault with a duration. A node that the fault never affected wasn't restored. */
    void sayRestored(Target node) {
        String attempt = isExternal ? "Ran the start command for %s." : "Made sure that %s is running.";
        output.say(confirmedIds.contains(node.id()) ? "Restored %s." : attempt, node.label());
    }

    /** Nothing shows whether a node of an external cluster was down before its start command ran. */
    void printRestored(Target node) {
        printResult(node, isExternal && isTerminal ? "ran the start command for" : "restored", node.label());
    }

    private void printResult(Target node, String participle, String subject) {
        String verb = Character.toUpperCase(participle.charAt(0)) + participle.substring(1);
        output.printSentence(isTerminal ? verb + " " + subject + "." : node.name() + " " + participle);
    }

    void sayNothingToRestore() throws Exception {
        output.say("There is nothing to restore, because the selected nodes are already running.");
        runtime.nodes().stream()
                .filter(node -> !node.isRunning())
                .forEach(node -> output.say("However, %s is %s.", node.label(), node.state()));
        if (runtime instanceof OtherContainers) {
            output.say("If a stopped broker wasn't found, add its port to --bootstrap-server.");
        }
    }

    /** Returns the start-node command, with the options by which the user has reached the nodes. */
    String undoCommand(List<Integer> nodes) {
        var kept = Set.of("--bootstrap-server", "--command-config", "--runtime", "--data-dir", "--start-command");
        List<String> arguments = nodes.stream().map(String::valueOf).collect(toCollection(ArrayList::new));
        for (var option : output.spec.commandLine().getParseResult().matchedOptions()) {
            if (kept.contains(option.longestName())) {
                arguments.add(option.longestName());
                arguments.addAll(option.originalStringValues());
            }
        }
        return Invocation.command("start-node", arguments);
    }

    record RestoredEvent(int node, String name, String runtime, String at) {}
}
