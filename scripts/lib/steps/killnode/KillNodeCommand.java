package scripts.lib.steps.killnode;

import static scripts.lib.core.util.ExitCodes.INTERRUPTED;
import static scripts.lib.core.util.ExitCodes.MISSED;
import static scripts.lib.core.util.ExitCodes.OK;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.ReleasablePipe;
import scripts.lib.core.cli.Runner;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.util.ExitCodes.Exit;

/**
 * Injects a fault into Kafka nodes. With {@code --restore}, or as start-node, it reverts the fault.
 *
 * <p>A {@link NodeRuntime} reaches the nodes as containers, as local processes, or through the user's own commands.
 * For a container, the essential call is {@code engine.killContainerCmd(id)}, and for a process, it is
 * {@code process.signal("KILL")}. Before that, the {@link Planner} asks Kafka whether the quorum and the partitions
 * would survive.
 */
@Command(
        name = "kill-node",
        header = {"./jbang kill-node controller --for 30s", "./jbang start-node all"},
        description = {
            "kill-node kills, stops, pauses or disconnects nodes. Before it injects a fault, it predicts the impact on"
                + " the cluster. If the cluster would lose its quorum or a partition would go offline, the command"
                + " changes nothing and exits with code 12. Use --force to inject the fault anyway. A fault that only"
                + " stops acks=all writes doesn't need --force.",
            "",
            "start-node restores nodes after any of these faults, and waits until they have rejoined the quorum, if"
                    + " there is one. To wait for their replicas too, use 'watch-isr --until in-sync'."
        },
        customSynopsis = {"kill-node [OPTION...] NODE...", "       start-node [OPTION...] NODE..."})
public class KillNodeCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "NODE",
            arity = "0..*",
            description = {
                "A node ID such as 1, a name such as kafka01, or one of the following:",
                "controller  the active controller",
                "random      a random running node",
                "all         every node",
                "-           the nodes that stdin names",
                "leader:TOPIC-PARTITION",
                "            the leader of a partition",
                "coordinator:GROUP",
                "            the coordinator of a consumer group",
                "transaction-coordinator:ID",
                "            the coordinator of a transactional ID"
            })
    List<String> targets = List.of();

    @Option(
            names = "--mode",
            paramLabel = "kill|stop|pause|disconnect|isolate",
            description = {
                "The fault to inject (default: kill):",
                "kill        Kill the process with SIGKILL.",
                "stop        Shut the node down cleanly, and wait until it has exited.",
                "pause       Suspend the process.",
                "disconnect  Cut the node off from the other nodes and from clients. This requires Docker, or"
                        + " 'cluster up --links'.",
                "isolate     Cut the node off from the other nodes only. This requires 'cluster up --links'."
            })
    FaultRequest.Mode mode = FaultRequest.Mode.KILL;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "Restore the nodes after this long, or earlier if you press Ctrl-C.")
    Duration lasting;

    @Option(names = "--restore", description = "Restore the nodes instead of injecting a fault, as start-node does.")
    boolean restore;

    @Option(names = "--no-wait", description = "Don't wait for the restored nodes.")
    boolean noWait;

    @Option(
            names = "--dry-run",
            description =
                    "Show what would happen, but change nothing. The exit code is 12 if the fault would be refused.")
    boolean dryRun;

    @Option(
            names = "--force",
            description = "Inject the fault even if the cluster would lose its quorum, a partition would go"
                    + " offline, or the impact is unknown.")
    boolean force;

    @Mixin
    AccessOptions accessOptions = new AccessOptions();

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    public static void main(String... args) {
        Runner.startJmxEarly();
        ReleasablePipe.install();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new KillNodeCommand().runner().run(out, err, args);
    }

    Runner runner() {
        Runner runner = new Runner(this, output, connection);
        output.adaptAdvice = runner::adaptAdviceWithRuntime;
        runner.secretFinder = new ProgramSecrets(output.secrets)::collectTyped;
        runner.limitCleanupTo(
                () -> lasting == null ? Runner.CLEANUP_TIMEOUT : Injector.undoPatience(connection.timeout));
        return runner;
    }

    @Override
    public Integer call() throws Exception {
        accessOptions.warnAboutUnused(output::say);
        Injector injector = accessOptions
                .access()
                .withOtherContainers()
                .open(connection.timeout, connection::useLocalCluster, connection::resolve);
        connection.bootstrapServer = injector.addresses();
        FaultReport report = new FaultReport(output, injector.runtime(), lasting);
        report.announceRuntime();
        if (injector.runtime().kind() == RuntimeKind.EXTERNAL && !dryRun) {
            connection.announceCluster(output::say);
        }

        Duration effectTimeout =
                lasting == null ? connection.timeout : Collections.min(List.of(lasting, connection.timeout));
        FaultRequest fault =
                new FaultRequest(InputParser.expandStdin(targets), mode, force, effectTimeout, lasting != null);
        if (restore) {
            restoreNodes(injector, injector.resolveForRestore(fault.targets()), report);
        } else if (dryRun) {
            Plan plan = injector.preview(fault);
            report.nameContainers(plan.nodes());
            output.emit("forecast", ForecastEvent.of(mode.toString(), plan));
            plan.endDryRun(output::say);
        } else if (lasting == null) {
            Injector.Injection injection = injector.inject(fault, report);
            report.printImpact(injection);
            requireEffect(injection);
        } else {
            injectForAWhile(injector, fault, report);
        }

        return OK;
    }

    private void injectForAWhile(Injector injector, FaultRequest fault, FaultReport report) throws Exception {
        Injector.Injection injection;
        try {
            injection = injector.inject(fault, report);
            report.printImpact(injection);

            // The wait for evidence must not prolong the fault.
            long remainingMs = Math.max(0, lasting.minus(injection.waited()).toMillis());
            output.say("The fault will be undone in %.1f s. Press Ctrl-C to undo it now.", remainingMs / 1e3);
            Thread.sleep(remainingMs);
        } finally {
            injector.restore(injector.affected(), report);
            injector.affected().forEach(report::sayRestored);
        }
        awaitRejoining(injector, injector.affected());
        requireEffect(injection);
    }

    private void awaitRejoining(Injector injector, List<Target> nodes) throws Exception {
        if (!noWait && injector.lacksVoters()) {
            injector.awaitResponses(
                    nodes.stream().filter(node -> !node.isBroker()).toList());
            for (Target node : nodes) {
                injector.runtime().requireAlive(node);
            }
            output.say("There is no quorum yet, and a broker needs one to finish starting. Start more voters.");
        } else if (!noWait) {
            injector.awaitRejoining(nodes);
        }
    }

    private static void requireEffect(Injector.Injection injection) {
        for (Injector.Done done : injection.done()) {
            if (!done.isConfirmed()) {
                throw new Exit(
                        MISSED,
                        "Nothing shows that the kill command has affected "
                                + done.node().label()
                                + ". Check the command. If it takes effect later, increase --timeout and any --for.");
            }
        }
    }

    private void restoreNodes(Injector injector, List<Target> nodes, FaultReport report) throws Exception {
        List<Target> failed = nodes.stream().filter(node -> !node.isRunning()).toList();
        if (failed.isEmpty()) {
            report.sayNothingToRestore();
        }
        failed.forEach(injector.runtime()::requireControl);
        report.nameContainers(failed);

        if (dryRun) {
            if (injector.runtime().canAct()) {
                failed.forEach(injector.runtime()::requireRestorable);
            }
            failed.forEach(node -> output.say("Would restore %s, which is %s.", node.label(), node.state()));
            output.emit("forecast", new ForecastEvent("restore", Target.ids(failed), false, List.of(), List.of()));
            output.say("Nothing was done.");
        } else {
            injector.restore(failed, report);
            try {
                awaitRejoining(injector, nodes);
            } catch (InterruptedException e) {
                throw new Exit(INTERRUPTED, "Interrupted. The nodes keep starting in the background.");
            }
            failed.forEach(report::printRestored);
        }
    }
}
