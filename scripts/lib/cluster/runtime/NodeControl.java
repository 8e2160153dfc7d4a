package scripts.lib.cluster.runtime;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.FaultEvent;
import scripts.lib.core.events.RestoredEvent;
import scripts.lib.steps.killnode.Access;
import scripts.lib.steps.killnode.Effect;
import scripts.lib.steps.killnode.FaultRequest;
import scripts.lib.steps.killnode.Injector;
import scripts.lib.steps.killnode.NodeRuntime;
import scripts.lib.steps.killnode.Plan;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.killnode.Target;

/** Connects the engine of kill-node to a library command. Its events name kill-node as their source. */
public final class NodeControl {
    private static final String SOURCE = "kill-node";

    private final Session session;
    private final Injector injector;

    /** If the nodes are local, the command's other clients connect to them from now on. */
    public NodeControl(Access access, Session session) throws Exception {
        this.session = session;
        injector = access.open(session.timeout(), session::useLocalCluster, session::clients);
        if (!access.isExternal()) {
            session.useOnly(injector.addresses(), session.clientFile().orElse(null));
        }
    }

    public Injector injector() {
        return injector;
    }

    public NodeRuntime runtime() {
        return injector.runtime();
    }

    /** The forecast gets the predicted effects just before the fault. If it is null, they are printed. */
    public List<Injector.Done> inject(FaultRequest fault, Consumer<List<Effect>> forecast) throws Exception {
        Injector.Listener listener = new Injector.Listener() {
            @Override
            public void beforeFault(Plan plan) {
                if (forecast == null) {
                    session.say("About to " + plan.describe());
                } else {
                    forecast.accept(plan.effects());
                }
                session.requireWritableEvents();
            }

            @Override
            public void onFault(Plan plan, Injector.Done done) {
                // The reports would explain an outage with a fault that may never have happened.
                if (!done.isConfirmed()) {
                    return;
                }

                Target node = done.node();
                String mode = fault.mode().toString();
                Boolean confirmed = runtime().kind() == RuntimeKind.EXTERNAL ? true : null;
                session.emitAs(
                        SOURCE,
                        new FaultEvent(
                                node.id(),
                                node.name(),
                                mode,
                                runtime().name(),
                                done.at(),
                                null,
                                null,
                                confirmed,
                                null,
                                null));
            }
        };
        return injector.inject(fault, listener).done();
    }

    /**
     * Restores those of the nodes that aren't running, without waiting for them, and returns all of the nodes.
     *
     * @param restored a thread-safe set that gets the ID of each restored node, even if another node fails
     */
    public List<Target> restore(List<Integer> ids, Set<Integer> restored) throws Exception {
        Injector.Listener listener = new Injector.Listener() {
            @Override
            public void onRestored(Injector.Done done) {
                Target node = done.node();
                restored.add(node.id());
                session.emitAs(
                        SOURCE,
                        new RestoredEvent(node.id(), node.name(), runtime().name(), done.at()));
            }
        };
        var nodes = injector.resolveForRestore(ids.stream().map(String::valueOf).toList());
        injector.restore(nodes.stream().filter(node -> !node.isRunning()).toList(), listener);
        return nodes;
    }
}
