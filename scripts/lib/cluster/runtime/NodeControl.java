package scripts.lib.cluster.runtime;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Standalone;
import scripts.lib.core.events.FaultEvent;
import scripts.lib.core.events.RestoredEvent;

/** Connects the engine of kill-node to a library command. Its events name kill-node as their source. */
public final class NodeControl {
    private static final String SOURCE = "kill-node";

    private final Cli.Common common;
    private final KillNode.Injector injector;

    /** If the nodes are local, the command's other clients connect to them from now on. */
    public NodeControl(KillNode.Access access, Cli.Common common) throws Exception {
        this.common = common;
        injector = Standalone.call(() -> access.open(
                common.options.timeout, common.options::useLocalCluster, () -> common.clients(KillNode.Clients::new)));
        if (!access.isExternal()) {
            common.useOnly(injector.addresses(), common.options.commandConfig);
        }
    }

    public KillNode.Injector injector() {
        return injector;
    }

    public KillNode.NodeRuntime runtime() {
        return injector.runtime();
    }

    /** The forecast gets the predicted effects just before the fault. If it is null, they are printed. */
    public List<KillNode.Done> inject(KillNode.Fault fault, Consumer<List<KillNode.Effect>> forecast) throws Exception {
        KillNode.Listener listener = new KillNode.Listener() {
            @Override
            public void beforeFault(KillNode.Plan plan) {
                if (forecast == null) {
                    common.say("About to " + KillNode.describe(plan));
                } else {
                    forecast.accept(plan.effects());
                }
                common.requireWritableEvents();
            }

            @Override
            public void onFault(KillNode.Plan plan, KillNode.Done done) {
                // The reports would explain an outage with a fault that may never have happened.
                if (!done.isConfirmed()) {
                    return;
                }

                KillNode.Target node = done.node();
                String mode = fault.mode().toString();
                Boolean confirmed = runtime().kind() == KillNode.RuntimeKind.EXTERNAL ? true : null;
                common.emitAs(
                        SOURCE,
                        new FaultEvent(
                                node.id(), node.name(), mode, runtime().name(), done.at(), null, null, confirmed));
            }
        };
        return Standalone.call(() -> injector.inject(fault, listener)).done();
    }

    /**
     * Restores those of the nodes that aren't running, without waiting for them, and returns all of the nodes.
     *
     * @param restored a thread-safe set that gets the ID of each restored node, even if another node fails
     */
    public List<KillNode.Target> restore(List<Integer> ids, Set<Integer> restored) throws Exception {
        KillNode.Listener listener = new KillNode.Listener() {
            @Override
            public void onRestored(KillNode.Done done) {
                KillNode.Target node = done.node();
                restored.add(node.id());
                common.emitAs(
                        SOURCE,
                        new RestoredEvent(node.id(), node.name(), runtime().name(), done.at()));
            }
        };
        return Standalone.call(() -> {
            var nodes =
                    injector.resolveForRestore(ids.stream().map(String::valueOf).toList());
            injector.restore(nodes.stream().filter(node -> !node.isRunning()).toList(), listener);
            return nodes;
        });
    }
}
