package scripts.lib.faults.node;

import java.time.*;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.cluster.embedded.FailedLogs;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.NodeControl;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.events.FaultEvent;
import scripts.lib.core.events.RestoredEvent;
import scripts.lib.core.os.Platform;
import scripts.lib.faults.model.ClusterSite;
import scripts.lib.faults.model.FaultTask;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.power.CutSettings;
import scripts.lib.faults.power.PowerCut;
import scripts.lib.steps.killnode.Effect;
import scripts.lib.steps.killnode.FaultRequest;
import scripts.lib.steps.killnode.Injector;
import scripts.lib.steps.killnode.NodeRuntime;
import scripts.lib.steps.killnode.Target;

/** Breaks nodes of an experiment's cluster and restores them, and knows which are broken and which were touched. */
public class Faults {
    /** Breaks what is between nodes. */
    public final LinkFaultInjector links;

    public final CommandEvidence evidence;

    /** Gets what kill-node foresees of a fault, before it is done; null: kill-node says it. */
    public Consumer<List<Effect>> forecast;

    /** Gets the ID of a node as soon as a scenario's "pause" has taken effect. */
    public IntConsumer onPause = _ -> {};

    /** Gets the ID of a node just before its fault is reverted. */
    public IntConsumer onRestore = _ -> {};

    private final ExperimentCluster cluster;
    private final List<String> topics;
    private final Set<Integer> broken = Collections.synchronizedSet(new LinkedHashSet<>());

    /** The faults that start-node can't revert. */
    private final Map<Integer, FaultTask> revertsByNode = new ConcurrentHashMap<>();

    private final Set<Integer> touched = new HashSet<>();
    /** Returns the nodes of a fault that is in progress. */
    private volatile Supplier<List<Target>> breaking = List::of;

    /** @param topics of the experiment, or their beginnings: with others, the power is not cut */
    public Faults(ExperimentCluster cluster, List<String> topics) {
        this.cluster = cluster;
        this.topics = topics;
        links = new LinkFaultInjector(cluster);
        evidence = new CommandEvidence(cluster);
    }

    // ---- What is broken ----

    /** Returns true if any node or link is affected by a fault. */
    public boolean isAnyActive() {
        return !broken().isEmpty() || !links.faultedLinks().isEmpty();
    }

    public List<Integer> broken() {
        synchronized (broken) {
            Set<Integer> all = new LinkedHashSet<>(broken);
            breaking.get().forEach(node -> all.add(node.id()));
            return List.copyOf(all);
        }
    }

    /** Returns the nodes that the others have to do without: those that are broken, or cut off from all others. */
    public Set<Integer> missing() {
        Set<Integer> missing = new TreeSet<>(broken());
        missing.addAll(links.isolatedNodes());
        return missing;
    }

    /** Returns the nodes to which nothing was done in the whole run. */
    public List<Integer> survivors() {
        return cluster.roles().nodes().stream()
                .filter(id -> !touched.contains(id))
                .toList();
    }

    private void addBroken(int id) {
        broken.add(id);
        touch(id);
    }

    /** Notes that something was done to a node. */
    public void touch(int id) {
        touched.add(id);
    }

    /** Returns whether the voters that are left can elect a controller. */
    public boolean hasMajority() {
        return votersToLose() > 0;
    }

    /** Returns how many more voters have to be lost until the quorum is. */
    public int votersToLose() {
        ClusterRoles roles = cluster.roles();
        return Math.max(0, roles.votersWithout(missing()) - roles.majority() + 1);
    }

    // ---- Breaking ----

    /** Injects a fault with kill-node into the nodes that a target names. */
    public Injection signal(String target, ClusterSite.Signal signal) throws Exception {
        Instant before = Instant.now();
        long beganNanos = System.nanoTime();
        List<Injector.Done> done = breakNodes(signal, target);
        evidence.requireEffect(done);
        if (signal == ClusterSite.Signal.PAUSE) {
            done.forEach(fault -> onPause.accept(fault.node().id()));
        }
        return injection(done, before, beganNanos, index -> List.of(means(signal)));
    }

    /** @param details returns the further arguments of the "done" message for the node with the given index */
    private static Injection injection(
            List<Injector.Done> done, Instant before, long beganNanos, IntFunction<List<Object>> details) {
        List<List<Object>> reports = new ArrayList<>();
        for (int i = 0; i < done.size(); i++) {
            List<Object> report = new ArrayList<>(
                    List.of(done.get(i).node().name(), done.get(i).at()));
            report.addAll(details.apply(i));
            reports.add(report);
        }

        long startNanos = monotonic(done.get(0).at(), before, beganNanos, System.nanoTime());
        return new Injection(done.stream().map(fault -> fault.node().id()).toList(), startNanos, reports);
    }

    /** See {@link ClusterSite#breakNode}. */
    public Injection breakNode(int id, String mode, FaultTask inject, FaultTask revert) throws Exception {
        NodeRuntime runtime = cluster.nodeRuntime();
        Target node = node(id);
        revertsByNode.put(id, () -> {
            revert.run();
            cluster.emit(new RestoredEvent(id, node.name(), runtime.name(), Instant.now()));
        });
        return endNode(id, mode, inject);
    }

    /** See {@link ClusterSite#endNode}. */
    public Injection endNode(int id, String mode, FaultTask inject) throws Exception {
        NodeRuntime runtime = cluster.nodeRuntime();
        Target node = node(id);
        addBroken(id);

        inject.run();
        Instant at = Instant.now();
        cluster.emit(new FaultEvent(id, node.name(), mode, runtime.name(), at));
        return new Injection(List.of(id), System.nanoTime(), List.of(List.of(node.name(), at)));
    }

    /**
     * Returns a moment of the wall clock as a System.nanoTime(). One that a clock set meanwhile puts outside of the
     * call it was taken in is moved to its nearer end.
     */
    static long monotonic(Instant moment, Instant before, long began, long done) {
        long nanoTime = began + Duration.between(before, moment).toNanos();
        return Math.max(began, Math.min(done, nanoTime));
    }

    private List<Injector.Done> breakNodes(ClusterSite.Signal signal, String target) throws Exception {
        var fault = new FaultRequest(
                List.of(target), FaultRequest.Mode.valueOf(signal.name()), true, cluster.session.timeout(), false);

        // The signal follows immediately after the forecast, which can take seconds without a quorum.
        AtomicReference<Instant> signalledAt = new AtomicReference<>(Instant.now());
        var timedForecast = forecast == null ? null : forecast.andThen(effects -> signalledAt.set(Instant.now()));

        NodeControl control = cluster.control();
        breaking = control.injector()::affected;
        try {
            return control.inject(fault, timedForecast);
        } catch (Cli.Exit e) {
            // A shutdown that times out is still a fault, but kill-node reports a fault only once it is complete.
            List<Target> affected = control.injector().affected();
            boolean isShuttingDown = signal == ClusterSite.Signal.STOP && e.code == Cli.MISSED && !cluster.isExternal();
            if (isShuttingDown && !affected.isEmpty()) {
                Target node = affected.get(affected.size() - 1);
                String runtime = control.runtime().name();
                cluster.emit(
                        new FaultEvent(node.id(), node.name(), fault.mode().toString(), runtime, signalledAt.get()));
            }
            throw e;
        } finally {
            control.injector().affected().forEach(node -> addBroken(node.id()));
            breaking = () -> List.of();
        }
    }

    private String means(ClusterSite.Signal signal) {
        if (cluster.isExternal()) return "--kill-command";
        return switch (signal) {
            case KILL -> cluster.dataDir().isPresent() ? Platform.killMechanism() : "SIGKILL";
            case STOP -> "SIGTERM";
            case PAUSE -> "SIGSTOP";
            case DISCONNECT -> cluster.words.text("means.disconnect");
        };
    }

    public Injection powerOff(String target, boolean isTorn) throws Exception {
        Instant before = Instant.now();
        long beganNanos = System.nanoTime();
        CutSettings options = new CutSettings();
        options.targets = List.of(target);
        options.force = true;
        options.torn = isTorn;
        options.onlyTopics = topics;
        Session session = cluster.connection("power-off", cluster.err(), cluster.session.listener());
        PowerCut cut = new PowerCut(cluster.dataDir().orElseThrow(), options, session);
        cut.forecast = forecast;
        try {
            List<PowerCut.Loss> losses = cut.powerOff();
            return injection(
                    losses.stream().map(PowerCut.Loss::fault).toList(),
                    before,
                    beganNanos,
                    index -> List.of(
                            losses.get(index).records(), losses.get(index).partitions()));
        } finally {
            cut.broken().forEach(this::addBroken);
        }
    }

    // ---- Restoring ----

    /**
     * Undoes what was done to nodes, side by side, and does not wait for them to be back. One that cannot be restored
     * does not prevent the others.
     *
     * @param report gets those that were not running, also when others fail
     */
    public void restore(List<Integer> ids, Consumer<Set<Integer>> report) throws Exception {
        restore(ids, false, report);
    }

    /** Reverts every fault. If no node runs, this waits for them, so that the next command finds a cluster. */
    public void restoreAll() throws Exception {
        links.heal(links.faultedLinks());
        restore(broken(), true, restored -> {});
    }

    private void restore(List<Integer> ids, boolean awaitsCluster, Consumer<Set<Integer>> report) throws Exception {
        List<Integer> signalled =
                ids.stream().filter(id -> !revertsByNode.containsKey(id)).toList();
        Set<Integer> restored = ConcurrentHashMap.newKeySet();
        ids.forEach(onRestore::accept);
        try {
            for (int id : ids) {
                if (revertsByNode.containsKey(id)) {
                    revertsByNode.get(id).run();
                    revertsByNode.remove(id);
                    restored.add(id);
                }
            }

            if (!signalled.isEmpty()) {
                NodeControl control = cluster.control();
                boolean waits =
                        awaitsCluster && control.runtime().nodes().stream().allMatch(node -> ids.contains(node.id()));
                List<Target> nodes = control.restore(signalled, restored);
                evidence.expectBack(nodes);
                if (waits) {
                    awaitResponses(control, nodes);
                }
            }
            ids.forEach(broken::remove);
        } finally {
            broken.removeAll(restored);
            report.accept(restored);
        }
    }

    private void awaitResponses(NodeControl control, List<Target> nodes) throws Exception {
        try {
            control.injector().awaitResponses(nodes);
        } catch (Cli.Exit failure) {
            throw cluster.dataDir()
                    .map(directory -> FailedLogs.keep(failure, new LocalCluster(directory)))
                    .orElse(failure);
        }
    }

    /** Names what is still broken, and the command that restores it. */
    public void nameBroken() {
        List<Integer> left = broken();
        if (!left.isEmpty()) {
            String names = String.join(", ", left.stream().map(NodeSpec::name).toList());
            String command = cluster.restoreCommand(left);
            cluster.session.say("%s", cluster.words.text("ended.not-started", names, command));
        }
        if (!links.faultedLinks().isEmpty()) cluster.session.say("%s", cluster.words.text("ended.links"));
    }

    /** Returns the node that a role stands for now, in the words of kill-node. */
    public int idOf(String target) throws Exception {
        return cluster.control().injector().resolve(List.of(target)).get(0).id();
    }

    public Target node(int id) throws Exception {
        return cluster.nodeRuntime().nodes().stream()
                .filter(node -> node.id() == id)
                .findFirst()
                .orElseThrow(() -> new Cli.Exit(Cli.USAGE, "The cluster has no node " + id + "."));
    }

    /** Returns the number of pauses. The given task runs at the end of each pause. */
    public int pauseRepeatedly(int id, Duration pause, Duration rest, Duration total, Runnable duringPause)
            throws Exception {
        if (cluster.isExternal()) {
            // The pauses are too short to be noticed, so a longer one first shows that the user's command works.
            signal(String.valueOf(id), ClusterSite.Signal.PAUSE);
            restore(List.of(id), restored -> {});
        }

        NodeRuntime runtime = cluster.nodeRuntime();
        Target node = node(id);
        String mode = FaultRequest.Mode.PAUSE.toString();
        long periodMs = pause.plus(rest).toMillis();
        addBroken(id);
        cluster.emit(new FaultEvent(id, node.name(), mode, runtime.name(), Instant.now(), pause.toMillis(), periodMs));

        int pauses = 0;
        for (long endNanos = System.nanoTime() + total.toNanos(); System.nanoTime() < endNanos; pauses++) {
            runtime.fault(node, FaultRequest.Mode.PAUSE);
            Thread.sleep(pause.toMillis());
            duringPause.run();
            runtime.restore(node);
            Thread.sleep(rest.toMillis());
        }

        broken.remove(id);
        cluster.emit(new RestoredEvent(id, node.name(), runtime.name(), Instant.now()));
        return pauses;
    }

    /** Returns a follower in sync; the active controller, which does more than follow, only where there is no other. */
    public int followerOf(TopicPartition partition) throws Exception {
        try (Admin admin = cluster.session.admin()) {
            int controller = QuorumRequests.describe(admin).leaderId();
            TopicPartitionInfo info = admin.describeTopics(List.of(partition.topic()))
                    .allTopicNames()
                    .get()
                    .get(partition.topic())
                    .partitions()
                    .get(partition.partition());
            return info.isr().stream()
                    .map(Node::id)
                    .filter(id -> id != info.leader().id())
                    .min(Comparator.comparing((Integer id) -> id == controller).thenComparing(id -> id))
                    .orElseThrow(() -> new Cli.Exit(1, "Partition " + partition + " has no in-sync follower."));
        } catch (ExecutionException | IndexOutOfBoundsException e) {
            throw new Cli.Exit(
                    2,
                    "The scenario refers to partition " + partition + ", which doesn't exist. Correct the topic name or"
                            + " the partition number.");
        }
    }
}
