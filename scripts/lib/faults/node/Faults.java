package scripts.lib.faults.node;

import java.time.*;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.*;
import scripts.KillNode;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.FaultEvent;
import scripts.lib.core.events.RestoredEvent;
import scripts.lib.core.os.Platform;
import scripts.lib.faults.power.CutOptions;
import scripts.lib.faults.power.PowerCut;

/** Breaks nodes of an experiment's cluster and restores them, and knows which are broken and which were touched. */
public class Faults {
    /** What can be done to nodes. Scenarios have it as a word, and the notebook has its texts by that. */
    public enum Kind {
        KILL("kill-node"),
        STOP("kill-node --mode stop"),
        PAUSE("kill-node --mode pause"),
        DISCONNECT("kill-node --mode disconnect"),
        POWER_OFF("power-off");

        /** What one would type for it. */
        public final String command;

        Kind(String command) {
            this.command = command;
        }

        /** Returns the word's kind; nothing if it is no fault. */
        public static Optional<Kind> of(String word) {
            return Stream.of(values())
                    .filter(kind -> kind.toString().equals(word))
                    .findFirst();
        }

        /** Returns whether it can be done to nodes of a runtime. */
        public boolean isPossible(KillNode.RuntimeKind runtime) {
            boolean isEmbedded = runtime == KillNode.RuntimeKind.EMBEDDED;
            return switch (this) {
                case POWER_OFF -> isEmbedded;
                default -> true;
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A fault of a node.
     *
     * @param nanoTime when it was applied, by System.nanoTime(), which no set clock moves
     * @param details what is said of it besides: by which means, or what was lost
     */
    public record Applied(int node, String name, Instant at, long nanoTime, List<Object> details) {}

    /** Breaks what is between nodes. */
    public final LinkFaultInjector links;

    /** Gets what kill-node foresees of a fault, before it is done; null: kill-node says it. */
    public Consumer<List<KillNode.Effect>> forecast;

    private final ExperimentCluster cluster;
    private final List<String> topics;
    private final Set<Integer> broken = Collections.synchronizedSet(new LinkedHashSet<>());
    private final Set<Integer> touched = new HashSet<>();
    /** What kill-node breaks just now: it notes a node before it breaks it. */
    private volatile List<KillNode.Target> breaking = List.of();

    /** @param topics of the experiment, or their beginnings: with others, the power is not cut */
    public Faults(ExperimentCluster cluster, List<String> topics) {
        this.cluster = cluster;
        this.topics = topics;
        links = new LinkFaultInjector(cluster);
    }

    // ---- What is broken ----

    /** Returns true if any node or link is affected by a fault. */
    public boolean isAnyActive() {
        return !broken().isEmpty() || !links.faultedLinks().isEmpty();
    }

    public List<Integer> broken() {
        synchronized (broken) {
            Set<Integer> all = new LinkedHashSet<>(broken);
            breaking.forEach(node -> all.add(node.id()));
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

    /**
     * Breaks the nodes that a target names, in the words of kill-node and power-off.
     *
     * @param isTorn whether a power cut leaves the first lost batch in part
     */
    public List<Applied> apply(Kind kind, String target, boolean isTorn) throws Exception {
        Instant before = Instant.now();
        long began = System.nanoTime();
        List<Applied> applied = new ArrayList<>();
        if (kind == Kind.POWER_OFF) {
            for (PowerCut.Loss loss : powerOff(target, isTorn)) {
                applied.add(applied(loss.fault(), before, began, List.of(loss.records(), loss.partitions())));
            }
        } else {
            for (KillNode.Done fault : breakNodes(kind, target)) {
                applied.add(applied(fault, before, began, List.of(means(kind))));
            }
        }
        return applied;
    }

    private static Applied applied(KillNode.Done fault, Instant before, long began, List<Object> details) {
        long nanoTime = monotonic(fault.at(), before, began, System.nanoTime());
        return new Applied(fault.node().id(), fault.node().name(), fault.at(), nanoTime, details);
    }

    /**
     * Returns a moment of the wall clock as a System.nanoTime(). One that a clock set meanwhile puts outside of the
     * call it was taken in is moved to its nearer end.
     */
    static long monotonic(Instant moment, Instant before, long began, long done) {
        long nanoTime = began + Duration.between(before, moment).toNanos();
        return Math.max(began, Math.min(done, nanoTime));
    }

    private List<KillNode.Done> breakNodes(Kind kind, String target) throws Exception {
        KillNode script = cluster.killNode(List.of(target));
        script.mode = KillNode.Mode.valueOf(kind.name());
        script.force = true;

        // The signal follows immediately after the forecast, which can take seconds without a quorum.
        AtomicReference<Instant> signalledAt = new AtomicReference<>(Instant.now());
        if (forecast != null) {
            script.forecast = forecast.andThen(effects -> signalledAt.set(Instant.now()));
        }

        KillNode.NodeRuntime runtime = script.runtime();
        breaking = script.broken;
        try {
            return script.breakNodes(runtime);
        } catch (Exception e) {
            // A shutdown that times out is still a fault, but kill-node reports a fault only once it is complete.
            if (kind == Kind.STOP && !script.broken.isEmpty() && cluster.common.exit(e).code == Cli.MISSED) {
                KillNode.Target node = script.broken.get(script.broken.size() - 1);
                cluster.emit(
                        new FaultEvent(node.id(), node.name(), kind.toString(), runtime.name(), signalledAt.get()));
            }
            throw e;
        } finally {
            script.broken.forEach(node -> addBroken(node.id()));
            breaking = List.of();
        }
    }

    private String means(Kind kind) {
        if (cluster.isExternal()) return "--kill-command";
        return switch (kind) {
            case KILL -> cluster.dataDir().isPresent() ? Platform.killMechanism() : "SIGKILL";
            case STOP -> "SIGTERM";
            case PAUSE -> "SIGSTOP";
            default -> cluster.words.text("means." + kind);
        };
    }

    /** Throws an Exit if there is no such rack, which would be seen only when its power is cut. */
    public void requireRack(String target) {
        if (target.startsWith(PowerCut.RACK)) {
            PowerCut.nodesOf(target, new LocalCluster(cluster.dataDir().orElseThrow()));
        }
    }

    private List<PowerCut.Loss> powerOff(String target, boolean isTorn) throws Exception {
        CutOptions options = new CutOptions();
        options.targets = List.of(target);
        options.force = true;
        options.torn = isTorn;
        options.onlyTopics = topics;
        Cli.Common common = cluster.connection("power-off", cluster.err(), cluster.common.listener);
        PowerCut cut = new PowerCut(cluster.dataDir().orElseThrow(), options, common); // see isPossible
        cut.forecast = forecast;
        try {
            return cut.powerOff();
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
        if (!ids.isEmpty()) {
            KillNode script = restoring(ids);
            restore(script, script.runtime(), ids, report);
        }
    }

    /** Restores every node. If none runs it waits: whoever asks next would take it that there is no cluster. */
    public void restoreAll() throws Exception {
        List<Integer> ids = broken();
        if (!ids.isEmpty()) {
            KillNode script = restoring(ids);
            KillNode.NodeRuntime runtime = script.runtime();
            script.noWait = runtime.nodes().stream().anyMatch(node -> !ids.contains(node.id()));
            restore(script, runtime, ids, restored -> {});
        }
    }

    private KillNode restoring(List<Integer> ids) {
        KillNode script = cluster.killNode(ids.stream().map(String::valueOf).toList());
        script.restore = true;
        script.noWait = true;
        return script;
    }

    private void restore(
            KillNode script, KillNode.NodeRuntime runtime, List<Integer> ids, Consumer<Set<Integer>> report)
            throws Exception {
        try {
            script.restoreNodes(runtime);
            ids.forEach(broken::remove);
        } finally {
            broken.removeAll(script.restored);
            report.accept(script.restored);
        }
    }

    /** Names what is still broken, and the command that restores it. */
    public void nameBroken() {
        List<Integer> left = broken();
        if (!left.isEmpty()) {
            String names = String.join(", ", left.stream().map(NodeSpec::name).toList());
            String command = cluster.killNode(List.of("all")).undoCommand(left);
            cluster.common.say("%s", cluster.words.text("ended.not-started", names, command));
        }
        if (!links.faultedLinks().isEmpty()) cluster.common.say("%s", cluster.words.text("ended.links"));
    }

    /** Returns the node that a role stands for now, in the words of kill-node. */
    public int idOf(String target) throws Exception {
        KillNode script = cluster.killNode(List.of(target));
        return script.resolve(script.runtime().nodes()).get(0).id();
    }

    // ---- A slow node ----

    /** How slow was done: pauses below the session timeout, even the fast one, so that no node is taken for dead. */
    private static final long BURST_MS = 1_000;

    private static final long REST_MS = 250;

    /** What a slow node's time was like. */
    public record Slow(String name, int bursts, Instant from) {
        public double pauseSeconds() {
            return BURST_MS / 1e3;
        }

        public double periodSeconds() {
            return (BURST_MS + REST_MS) / 1e3;
        }
    }

    /**
     * Slows a node down by stopping its process in short bursts, since nothing else makes a follower slow that is in
     * sync: a replication throttle spares in-sync replicas.
     *
     * @param inPause runs while the node is paused
     */
    public Slow slow(int id, Duration time, Runnable inPause) throws Exception {
        KillNode.NodeRuntime runtime = cluster.killNode(List.of("" + id)).runtime();
        KillNode.Target node = runtime.nodes().stream()
                .filter(n -> n.id() == id)
                .findFirst()
                .orElseThrow(() -> new Cli.Exit(2, "The cluster has no node " + id + "."));
        Instant from = Instant.now();
        addBroken(id);
        cluster.emit(new FaultEvent(id, node.name(), "pause", runtime.name(), from, BURST_MS, BURST_MS + REST_MS));
        int bursts = 0;
        for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end; bursts++) {
            runtime.fault(node, KillNode.Mode.PAUSE);
            Thread.sleep(BURST_MS); // the fault itself
            inPause.run();
            runtime.restore(node);
            Thread.sleep(REST_MS);
        }
        broken.remove(id);
        cluster.emit(new RestoredEvent(id, node.name(), runtime.name(), Instant.now()));
        return new Slow(node.name(), bursts, from);
    }

    /** Returns a follower in sync; the active controller, which does more than follow, only where there is no other. */
    public int followerOf(TopicPartition partition) throws Exception {
        try (Admin admin = cluster.common.admin()) {
            int controller = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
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
