package scripts.lib.faults.power;

import java.io.*;
import java.nio.file.Path;
import java.time.Instant;
import java.util.*;
import java.util.function.Consumer;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.cluster.embedded.DataLock;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.runtime.NodeControl;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.NodeName;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.steps.killnode.Access;
import scripts.lib.steps.killnode.Effect;
import scripts.lib.steps.killnode.FaultRequest;
import scripts.lib.steps.killnode.ForecastEvent;
import scripts.lib.steps.killnode.Injector;
import scripts.lib.steps.killnode.Plan;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.killnode.Target;

/** Kills nodes of the embedded cluster, and takes from their disks what was not certainly flushed. */
public final class PowerCut {
    /** What a node lost. @param records in all partitions, acknowledged or not */
    public record Loss(Injector.Done fault, int partitions, long records) {}

    public static final String RACK = "rack:";

    private final LocalCluster cluster;
    private final CutSettings options;
    private final Session session;
    private NodeControl control;
    /** As that of kill-node. */
    public Consumer<List<Effect>> forecast;

    public PowerCut(Path dataDir, CutSettings options, Session session) {
        cluster = new LocalCluster(dataDir);
        this.options = options;
        this.session = session;
    }

    private void open() throws IOException {
        cluster.requireOurs();
        if (!cluster.hasData()) {
            throw new Cli.Exit(
                    Cli.UNREACHABLE,
                    "There is no cluster in " + cluster.dataDir
                            + ". The power-off command works only on a local cluster, which you"
                            + " can start with './jbang cluster up'.");
        }
    }

    /** Returns the nodes that are named by id or name, or by all. */
    private List<LocalNode> named() {
        return cluster.nodes().stream()
                .filter(node -> options.targets.contains("all")
                        || options.targets.stream()
                                .anyMatch(typed -> NodeName.toId(typed).equals("" + node.id)))
                .toList();
    }

    /** Returns the ids of the nodes that were killed, or were being killed when an interrupt came. */
    public List<Integer> broken() {
        return control == null
                ? List.of()
                : control.injector().affected().stream().map(Target::id).toList();
    }

    // ---- The cut ----

    /** Kills the nodes, one right after the other, and cuts their disks. Returns nothing on a dry run. */
    public List<Loss> powerOff() throws Exception {
        open();
        requireRunning();
        Map<String, FlushPolicy> policies;
        cluster.connect(session);
        Clients clients = session.clients();
        try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
            policies = FlushPolicy.ofTopics(client.admin()); // now, since the dead do not answer
        }
        requireOnly(options.onlyTopics, policies.keySet());

        var fault = new FaultRequest(InputParser.expandStdin(nodesOrRoles()), FaultRequest.Mode.KILL, options.force);
        control = new NodeControl(new Access(RuntimeKind.EMBEDDED, cluster.dataDir, null, null), session);
        if (options.dryRun) {
            Plan plan = control.injector().preview(fault);
            preview(plan.nodes(), policies);
            session.emit(ForecastEvent.of("power-off", plan));
            plan.endDryRun(session::say);
            return List.of();
        }

        try {
            return cut(control.inject(fault, forecast), policies);
        } catch (Exception e) {
            control.injector().affected().forEach(node -> session.say("%s", stateOf(cluster.node(node.id()))));
            throw e instanceof IOException unwritten ? OwnFiles.unwritable(cluster.dataDir, unwritten) : e;
        }
    }

    /**
     * Refuses to cut what somebody else wrote, where a power cut is a part of an experiment.
     *
     * @param only names of topics, or their beginnings; empty for all
     */
    public static void requireOnly(List<String> only, Set<String> topics) {
        List<String> others = topics.stream()
                .filter(topic -> !topic.startsWith("__") && only.stream().noneMatch(topic::startsWith))
                .toList();
        if (!only.isEmpty() && !others.isEmpty()) {
            String names = Cli.printable(String.join(", ", others));
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The power cut would also discard recent records from topics that aren't part of this experiment ("
                            + names + "). Delete those topics, or choose another directory with --data-dir.");
        }
    }

    /** Completes what an earlier call left half made, and refuses nodes that are down. */
    private void requireRunning() throws Exception {
        List<String> down = new ArrayList<>();
        for (LocalNode node : named()) {
            DiskCut cut = new DiskCut(node);
            if (cut.state() == DiskCut.State.HALF_MADE && !options.dryRun) {
                try (DataLock held = new DataLock(cluster.dataDir, session)) {
                    cut.complete();
                }
            }
            if (node.process().isEmpty()) down.add(stateOf(node));
        }
        if (!down.isEmpty()) {
            String advice = " Start " + (down.size() == 1 ? "it" : "them") + " with './jbang start-node all'.";
            throw new Cli.Exit(1, String.join(" ", down) + advice);
        }
    }

    private static String stateOf(LocalNode node) {
        String state = node.process().isEmpty() ? "down" : "running";
        return node.name + " is " + state + ", and " + new DiskCut(node).state().sentence + ".";
    }

    /** Returns what kill-node takes: it does not know the racks. */
    private List<String> nodesOrRoles() {
        List<String> words = new ArrayList<>();
        for (String target : options.targets) {
            words.addAll(target.startsWith(RACK) ? nodesOf(target, cluster.shape()) : List.of(target));
        }
        return words;
    }

    /** Returns the nodes of what {@code rack:a} names, or throws an Exit with the racks that there are. */
    public static List<String> nodesOf(String target, ClusterShape cluster) {
        String rack = target.substring(RACK.length());
        List<String> nodes = cluster.nodes().stream()
                .filter(node -> node.rack().equals(rack))
                .map(node -> NodeSpec.name(node.id()))
                .toList();
        if (nodes.isEmpty()) {
            Set<String> racks =
                    new TreeSet<>(cluster.nodes().stream().map(NodeSpec::rack).toList());
            throw new Cli.Exit(
                    2,
                    "The cluster has no rack '" + rack + "'. Choose from " + String.join(", ", racks) + ". You can set"
                            + " the rack names when you create a cluster, as in './jbang cluster up --racks a,b'.");
        }
        return nodes;
    }

    private void preview(List<Target> nodes, Map<String, FlushPolicy> policies) throws IOException {
        for (Target target : nodes) {
            DyingNode node = new DyingNode(cluster.node(target.id()), policies);
            List<DiskCut.End> ends = node.unflushed(Instant.now(), options.unsynced, options.torn);
            session.say("%s", describe(target.name() + " would lose ", ends));
        }
    }

    private List<Loss> cut(List<Injector.Done> dead, Map<String, FlushPolicy> policies) throws Exception {
        List<Loss> losses = new ArrayList<>();
        try (DataLock held = new DataLock(cluster.dataDir, session)) {
            for (Injector.Done fault : dead) {
                LocalNode node = cluster.node(fault.node().id());
                if (node.process().isPresent()) {
                    throw new Cli.Exit(
                            1,
                            "Another command restarted " + node.name + ", so none of that node's data was discarded.");
                }
                List<DiskCut.End> ends =
                        new DyingNode(node, policies).unflushed(fault.at(), options.unsynced, options.torn);
                new DiskCut(node).make(ends);
                losses.add(report(fault, ends));
            }
        }
        return losses;
    }

    private Loss report(Injector.Done fault, List<DiskCut.End> ends) {
        long records = ends.stream().mapToLong(DiskCut.End::records).sum();
        String name = fault.node().name();
        session.emit(
                "power-cut", "node", fault.node().id(), "name", name, "partitions", ends.size(), "records", records);
        session.print(describe(name + " lost ", ends));
        return new Loss(fault, ends.size(), records);
    }

    private static String describe(String beginning, List<DiskCut.End> ends) {
        long records = ends.stream().mapToLong(DiskCut.End::records).sum();
        return beginning
                + records
                + (records == 1 ? " unflushed record in " : " unflushed records in ")
                + ends.size()
                + (ends.size() == 1 ? " partition." : " partitions.");
    }

    // ---- Undoing it ----

    /** Gives the disks back what was taken, if the nodes were not started since. */
    public void undo() throws Exception {
        open();
        Cli.require(!named().isEmpty(), "With --undo, specify existing nodes by ID or name, or use 'all'.");

        try (DataLock held = new DataLock(cluster.dataDir, session)) {
            for (LocalNode node : named()) {
                DiskCut cut = new DiskCut(node);
                if (cut.state() != DiskCut.State.WHOLE) {
                    cut.undo();
                    session.emit("power-cut-undone", "node", node.id, "name", node.name);
                }
                session.print(stateOf(node));
            }
        }
    }
}
