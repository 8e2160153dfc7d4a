package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.FAILED;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.Await;
import scripts.lib.core.util.ExitCodes.Exit;

/** Injects faults into the nodes of one cluster, and reverts them. */
public final class Injector {
    private static final int RETRY_INTERVAL_MS = 200;

    /** Each node gets a thread, because it may wait for a user's command or for a Docker engine that hangs. */
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    private final NodeRuntime runtime;
    private final Clients clients;
    private final List<Target> affected = new CopyOnWriteArrayList<>();

    Injector(NodeRuntime runtime, Clients clients) {
        this.runtime = runtime;
        this.clients = clients;
    }

    public Injection inject(FaultRequest fault, Listener listener) throws Exception {
        Plan plan = plan(fault);
        runtime.require(fault.mode());
        plan.requireAllowed();
        listener.beforeFault(plan);
        if (runtime.kind() == RuntimeKind.EXTERNAL) {
            return injectAndConfirm(plan, listener);
        }

        List<Done> all = new ArrayList<>();
        for (Target node : plan.nodes()) {
            affected.add(node);
            Done done = new Done(node, runtime.fault(node, fault.mode()));
            all.add(done);
            listener.onFault(plan, done);
        }
        return new Injection(plan, all, Duration.ZERO);
    }

    /** A command's exit code proves nothing, so its fault is reported only after the wait for evidence. */
    private Injection injectAndConfirm(Plan plan, Listener listener) throws Exception {
        Map<Target, Instant> commands = new LinkedHashMap<>();
        List<Done> all = new ArrayList<>();
        EffectWatch watch = new EffectWatch(clients, plan);
        try (watch) {
            watch.start();
            for (Target node : plan.nodes()) {
                affected.add(node);
                commands.put(node, runtime.fault(node, plan.fault().mode()));
            }
            return new Injection(plan, all, watch.await(plan.fault().effectTimeout()));
        } finally {
            commands.forEach((node, at) -> all.add(new Done(node, at, watch.isAffected(node))));
            all.forEach(done -> listener.onFault(plan, done));
        }
    }

    /** Plans a fault for a dry run. Without any command, an external cluster gets only the forecast. */
    public Plan preview(FaultRequest fault) throws Exception {
        Plan plan = plan(fault);
        if (runtime.canAct()) {
            runtime.require(fault.mode());
        }
        return plan;
    }

    Plan plan(FaultRequest fault) throws Exception {
        List<Target> known = runtime.nodes();
        List<Target> nodes = select(known, fault.targets());
        for (Target node : nodes) {
            runtime.requireControl(node);
            runtime.requirePossible(node, fault);
            if (node.state() == Target.State.DOWN || node.state() == fault.mode().lastingState) {
                String advice = "To restore it, run './jbang start-node " + node.id() + "'.";
                throw new Exit(FAILED, node.name() + " is already " + node.state() + ". " + advice);
            }
        }
        return new Planner(clientsFor(known), known, runtime.linkFaults()).plan(fault, nodes);
    }

    /** Restores the nodes in parallel, because one may need the others to start. Ctrl-C doesn't abort this. */
    public void restore(List<Target> nodes, Listener listener) {
        var attempts = nodes.stream()
                .map(node -> CompletableFuture.supplyAsync(() -> tryToRestore(node, listener), NEW_THREAD))
                .toList();
        var failures =
                attempts.stream().flatMap(attempt -> attempt.join().stream()).toList();
        if (!failures.isEmpty()) {
            String message = failures.stream().map(Exit::getMessage).collect(joining(" "));
            throw new Exit(failures.get(0).code, message);
        }
    }

    private Optional<Exit> tryToRestore(Target node, Listener listener) {
        String outcome = " couldn't be restored. ";
        try {
            Instant at = runtime.restore(node);
            outcome = " was restored, but an error followed. ";
            listener.onRestored(new Done(node, at));
            return Optional.empty();
        } catch (Exception e) {
            Exit exit = Failures.toExit(e, clients.clusterName());
            return Optional.of(new Exit(exit.code, node.name() + outcome + exit.getMessage()));
        }
    }

    /** Returns true if the runtime shows that too few voters are running for a broker to finish starting. */
    boolean lacksVoters() throws Exception {
        boolean knowsAllNodes = runtime.kind() != RuntimeKind.EXTERNAL && !(runtime instanceof OtherContainers);
        List<Target> voters =
                knowsAllNodes ? runtime.nodes().stream().filter(Target::isVoter).toList() : List.of();
        long down = voters.stream()
                .filter(node -> node.state() == Target.State.DOWN)
                .count();
        return !voters.isEmpty() && down * 2 >= voters.size();
    }

    /** Waits until the nodes respond and follow the active controller. Without a quorum, there is nothing to follow. */
    void awaitRejoining(List<Target> nodes) throws Exception {
        boolean isExternal = runtime.kind() == RuntimeKind.EXTERNAL;
        List<Target> maybeHidden =
                nodes.stream().filter(node -> isExternal && !node.isBroker()).toList();
        awaitResponses(
                nodes.stream().filter(node -> !maybeHidden.contains(node)).toList());

        // A node without known roles may have a guessed ID.
        List<Target> identified = nodes.stream()
                .filter(node -> isExternal || !node.roles().isEmpty())
                .toList();
        if (!identified.isEmpty()) {
            Rejoining rejoining = new Rejoining(isExternal ? clients : clientsFor(runtime.nodes()), identified);
            if (!rejoining.await() && !maybeHidden.isEmpty()) {
                awaitResponses(maybeHidden);
                rejoining.await();
            }
        }
    }

    /** A broker starts to respond once it is registered and unfenced. */
    public void awaitResponses(List<Target> nodes) throws Exception {
        long deadlineNanos = System.nanoTime() + clients.timeout().toNanos();
        for (Target node : nodes) {
            while (!isBack(node, deadlineNanos)) {
                runtime.requireAlive(node);
                Await.pauseBefore(
                        deadlineNanos,
                        node.name() + " to serve this client. A broker can't finish starting without a quorum. For"
                                + " other causes, such as a wrong address or password, run './jbang health'");
                Thread.sleep(RETRY_INTERVAL_MS);
            }
        }
    }

    /**
     * A controller's port may be behind a firewall, or need other settings than the brokers'. A rejection shows
     * that a broker is back only if no proxy can have sent it.
     */
    private boolean isBack(Target node, long deadlineNanos) {
        boolean isExternal = runtime.kind() == RuntimeKind.EXTERNAL;
        if (!node.isBroker() && Endpoint.knock(node.toNode()) == PortState.NO_ROUTE) {
            return true;
        } else if (!node.isBroker() && !isExternal && !clients.protocol().equals("PLAINTEXT")) {
            return Endpoint.knock(node.toNode()) == PortState.OPEN;
        }

        long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        boolean isIdGuessed = !isExternal && node.roles().isEmpty();
        Node address = new Node(isIdGuessed ? -1 : node.id(), node.host(), node.port());
        PortState port = NodeClient.check(clients, address, (int) Math.min(remainingMs, clients.timeoutMs()));
        if (!node.isBroker()) {
            return !port.hasFailed() || Endpoint.respondsInPlaintext(node.toNode());
        }
        return isExternal ? port == PortState.RESPONDS && !isPortTaken(node) : port.hasResponded();
    }

    /** A node of another cluster may have the same ID. */
    private boolean isPortTaken(Target node) {
        try (Contact cluster = Contact.first(clients, Contact.bootstrapNodes(clients), EndpointType.BROKER);
                Contact port = Contact.first(clients, List.of(node.toNode()), EndpointType.BROKER)) {
            return cluster.view().isOtherCluster(port.view());
        } catch (Contact.Unreachable nothingToCompare) {
            return false;
        }
    }

    public List<Target> resolve(List<String> targets) throws Exception {
        return select(runtime.nodes(), targets);
    }

    /** Kafka doesn't list a dedicated controller without a quorum, or a dead broker before version 4.0. */
    public List<Target> resolveForRestore(List<String> targets) throws Exception {
        List<Target> known = new ArrayList<>(runtime.nodes());
        for (String word : targets) {
            boolean isUnlisted = word.matches("\\d{1,9}") && !Target.ids(known).contains(Integer.valueOf(word));
            if (isUnlisted && runtime.kind() == RuntimeKind.EXTERNAL) {
                known.add(External.target(new Node(Integer.parseInt(word), "", -1), "controller"));
            }
        }
        return select(known, targets);
    }

    private List<Target> select(List<Target> known, List<String> words) throws Exception {
        return new Selector(clientsFor(known), known)
                .select(words.stream().map(runtime::translate).toList());
    }

    /** Leaves out the ports of the nodes that are known to be down, because another cluster may have them. */
    private Clients clientsFor(List<Target> known) {
        String others = Endpoint.parse(clients.addresses()).stream()
                .filter(address -> known.stream()
                        .noneMatch(node -> node.state() == Target.State.DOWN && node.port() == address.port()))
                .map(Endpoint::address)
                .collect(joining(","));
        return others.isEmpty() ? clients : clients.with(Map.of("bootstrap.servers", others));
    }

    /** Returns the nodes that got a fault, including one whose fault failed or is still in progress. */
    public List<Target> affected() {
        return List.copyOf(affected);
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    public String addresses() {
        return clients.addresses();
    }

    /** Returns how long Ctrl-C waits. A user's command may take its timeout, and a container its grace period. */
    public static Duration undoPatience(Duration timeout) {
        return timeout.multipliedBy(2).plusSeconds(90);
    }

    /**
     * The time is that of the signal or the command. For a killed container, it is when the container exited.
     *
     * @param isConfirmed false if nothing has shown that the user's kill command affected the node
     */
    public record Done(Target node, Instant at, boolean isConfirmed) {
        public Done(Target node, Instant at) {
            this(node, at, true);
        }
    }

    /** The duration is the time that was spent waiting for evidence, after the last kill command had returned. */
    public record Injection(Plan plan, List<Done> done, Duration waited) {}

    public interface Listener {
        /** An exception from this method cancels the fault. */
        default void beforeFault(Plan plan) throws Exception {}

        default void onFault(Plan plan, Done done) {}

        /** Several threads may call this at once. */
        default void onRestored(Done done) {}
    }
}
