package scripts.lib.steps.findcontroller;

import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.INCOMPLETE;
import static scripts.lib.core.util.ExitCodes.NO_CONTROLLER;

import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.util.ExitCodes.Exit;

/** Asks the metadata quorum for its leader. If there is none, it finds out which voters are missing. */
public final class Finder {
    private static final int WATCH_INTERVAL_MS = 200;

    private final Clients clients;
    private final Listener listener;

    public Finder(Clients clients, Listener listener) {
        this.clients = clients;
        this.listener = listener;
    }

    /** Waits for an election until the timeout, unless the quorum is lost because most voters are missing. */
    public ControllerResult find() throws InterruptedException {
        try (ClusterObserver observer = observe(ClusterObserver.Scope.QUORUM)) {
            ClusterState state = observer.await(Finder::isFinal, clients.timeout());
            requireDescribable(state, observer);
            if (state.status() == QuorumStatus.NOT_SHOWN) {
                throw new Exit(INCOMPLETE, ClusterState.HIDDEN_LEADER);
            }
            return state.activeQuorum()
                    .<ControllerResult>map(quorum -> new ControllerResult.Elected(quorum, state.brokers()))
                    .orElseGet(() -> survey(state));
        }
    }

    private static boolean isFinal(ClusterState state) {
        boolean mayElect = state.status() == QuorumStatus.LOST && survey(state).votersNeeded() <= 0;
        return state.isConclusive() && !mayElect;
    }

    private static ControllerResult.NoController survey(ClusterState state) {
        return new ControllerResult.NoController(
                state.votersWhosePort(PortState::hasResponded),
                state.votersWhosePort(port -> !port.hasResponded()),
                state.isLostAtTimeout());
    }

    /** Reports the active controller to the listener, and then every change. A late response isn't a change. */
    public void watchUntil(BooleanSupplier isDone) throws InterruptedException {
        Term previous = null;
        boolean wasHidden = false;
        try (ClusterObserver observer = observe(ClusterObserver.Scope.ALL_NODES)) {
            observer.followNewCluster();
            while (!isDone.getAsBoolean()) {
                ClusterState state = observer.poll(WATCH_INTERVAL_MS);
                requireDescribable(state, observer);
                Term term = state.activeQuorum()
                        .map(quorum -> new Term(quorum.leader(), quorum.epoch()))
                        .orElse(state.status().isLeaderless() ? Term.NONE : previous);
                if (!Objects.equals(term, previous)) {
                    listener.onChange(term);
                }
                if (state.isLeaderHidden() && !wasHidden) {
                    listener.onHiddenLeader();
                }
                wasHidden = state.isLeaderHidden() || (wasHidden && !state.isConclusive());
                previous = term;
                Thread.sleep(WATCH_INTERVAL_MS);
            }
        }
    }

    /** With ZooKeeper, the metadata does name the real controller. */
    public int findInZooKeeperCluster() throws InterruptedException {
        try (Contact contact = Contact.withBroker(clients)) {
            Node controller = contact.client().metadata(clients.timeoutMs()).controller();
            if (controller == null || controller.isEmpty()) {
                throw new Exit(NO_CONTROLLER, "This cluster reports neither a KRaft quorum nor a controller.");
            }
            return controller.id();
        } catch (NodeClient.Failure e) {
            throw Failures.unreachable(clients.clusterName(), e.getMessage());
        }
    }

    private static void requireDescribable(ClusterState state, ClusterObserver observer) {
        if (state.status() == QuorumStatus.FAILED) {
            throw observer.quorumError();
        } else if (state.status() == QuorumStatus.UNSUPPORTED) {
            throw new UnsupportedVersionException("The cluster can't describe a metadata quorum.");
        } else if (state.status() == QuorumStatus.DENIED) {
            String problem = "The principal isn't authorized to describe the metadata quorum.";
            throw new Exit(FAILED, problem + " Grant it DESCRIBE on the cluster.");
        }
    }

    /** Connects to the brokers, or to the controllers if the user has given only their addresses. */
    private ClusterObserver observe(ClusterObserver.Scope scope) {
        try {
            return ClusterObserver.open(clients, scope);
        } catch (Contact.Unreachable e) {
            if (e.problems.equals(Set.of(Endpoint.SILENT))) {
                // The usual advice is to run this command.
                throw Failures.unreachable(clients.clusterName(), "there is no response. Try another broker's address");
            } else if (!e.problems.contains(Endpoint.CONTROLLER)) {
                throw e;
            }

            Contact controller = Contact.first(clients, Endpoint.parse(clients.addresses()), EndpointType.CONTROLLER);
            listener.onControllerAddresses(Endpoint.address(controller.node()));
            return new ClusterObserver(clients, controller, scope);
        }
    }

    public interface Listener {
        default void onControllerAddresses(String addresses) {}

        default void onChange(Term term) {}

        default void onHiddenLeader() {}
    }

    /** An active controller, and the epoch in which it was elected. */
    public record Term(int controller, long epoch) {
        static final Term NONE = new Term(-1, -1);
    }
}
