package scripts.lib.cluster.embedded;

import java.io.*;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.*;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.NodeEvent;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RunLock;

/** The embedded cluster of a data directory: starts it, ends it, and changes it while it runs. */
public final class EmbeddedCluster {
    /** Says what was found: nothing had to be started, some node ran before, all storage was created by this call. */
    public record Up(boolean alreadyUp, boolean ranBefore, boolean newData, Duration took) {}

    private final ClusterSettings options;
    private final Session session;
    private LocalCluster cluster;
    /** Whether ending the nodes has begun to archive their classes. */
    private boolean isArchiving;

    /** Receives the ports of all nodes just before the missing nodes start. */
    private Consumer<List<Integer>> portListener = ports -> {};

    public EmbeddedCluster(Path dataDir, ClusterSettings options, Session session) {
        this.options = options;
        this.session = session;
        cluster = new LocalCluster(dataDir);
    }

    /** Returns its folder, nodes and shape, as of the last call. */
    public LocalCluster local() {
        return cluster;
    }

    // ---- up ----

    /** Does the same as {@link #up}, and shows the progress if stderr is a terminal. */
    public Up upWithProgress() throws Exception {
        try (StartProgress progress = StartProgress.show(session)) {
            portListener = progress::watch;
            return up();
        }
    }

    /**
     * Starts the nodes that do not run, and returns when all brokers are registered and unfenced. If that fails, the
     * nodes that it started end again.
     */
    public Up up() throws Exception {
        long began = System.nanoTime();
        refresh();
        cluster.makeFolder();
        cluster.requireOurs();
        if (options.fresh) RunLock.settle(cluster.dataDir, options.force, session);
        try (DataLock held = lock()) {
            ClusterShape asked = options.make(); // what is wrong with it is said before anything is deleted
            if (options.links) {
                ClusterLinks.requireSupported(options.fresh || !cluster.hasData() ? asked : cluster.shape());
            }
            if (options.fresh) {
                RunLock.requireNone(cluster.dataDir);
                fetch();
                end().clear(options.avoidsDefaultPorts ? List.of() : asked.nodes());
            }
            end().clearUnfinished();
            cluster.requireWhole();
            boolean newData = !cluster.hasData();
            int ranBefore = newData ? startNew(asked) : startOld();
            List<Integer> ids = cluster.nodes().stream().map(n -> n.id).toList();
            session.emit(cluster.withTimeouts(NodeEvent.ofCluster(ids, "up")));
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            return new Up(ranBefore == cluster.nodes().size(), ranBefore > 0, newData, took);
        } catch (ClosedByInterruptException e) { // Ctrl-C while a file was being written
            throw new InterruptedException();
        } catch (IOException e) {
            throw OwnFiles.unwritable(cluster.dataDir, e);
        } catch (UncheckedIOException e) { // Kafka's
            throw OwnFiles.unwritable(cluster.dataDir, e.getCause());
        }
    }

    /** Warns if brokers that were already running don't match --batch-replication. Call this after {@link #up}. */
    public void warnIfBatchingDiffers() throws IOException {
        List<String> names = new ArrayList<>();
        for (LocalNode node : cluster.nodes()) {
            if (node.spec.isBroker() && NodeSettings.hasBatchedReplication(node) != options.batchReplication) {
                names.add(node.name);
            }
        }

        if (!names.isEmpty()) {
            session.say(
                    "Replication is %s on the brokers that were already running (%s). To change this, run %s and"
                            + " repeat this command.",
                    options.batchReplication ? "not batched" : "still batched",
                    String.join(", ", names),
                    command("down"));
        }
    }

    /** Starts a cluster without data. If that fails, the data goes that it has by then, so that another may be made. */
    private int startNew(ClusterShape asked) throws Exception {
        fetch();
        boolean mayChoose = options.portBase == null;
        while (true) {
            if (mayChoose) {
                options.portBase = options.avoidsDefaultPorts
                        ? Integer.valueOf(NodePorts.findFreeBaseBelowDefault(asked.nodes()))
                        : NodePorts.chooseAlternativeBase(asked.nodes(), session)
                                .orElse(null);
            }
            ClusterShape shape = options.portBase == null ? asked : options.make();
            Optional<ServerSocket> claim =
                    NodePorts.isKept(shape.portBase()) ? Optional.empty() : NodePorts.claim(shape.portBase());
            if (claim.isEmpty() && mayChoose) {
                Thread.sleep(50); // another start has claimed these ports: choose again
                continue;
            }
            try (ServerSocket held = claim.orElseThrow(() -> claimed(shape))) {
                cluster.make(shape, options.expired);
                return startMissing(NodePorts.NEW_CLUSTER_ADVICE);
            } catch (Exception e) {
                cluster.deleteData();
                throw e;
            }
        }
    }

    private static Cli.Exit claimed(ClusterShape shape) {
        return new Cli.Exit(
                Cli.FAILED,
                "Another cluster is starting or running with the same port base (" + shape.portBase()
                        + "). Try again, or choose" + " other ports with --port-base.");
    }

    private int startOld() throws Exception {
        options.requireSame(cluster.shape());
        Optional<ServerSocket> claim = NodePorts.claim(cluster.shape().portBase());
        try (ServerSocket held = claim.orElseThrow(() -> claimed(cluster.shape()))) {
            return startMissing(NodePorts.KEEP_DATA_ADVICE);
        }
    }

    /** Returns how many nodes ran before. @param remedy what to do where ports are taken */
    private int startMissing(String remedy) throws Exception {
        Map<LocalNode, ProcessHandle> running = resume();
        options.brokerProperties.applyTo(cluster.dataDir, !running.isEmpty());
        if (running.isEmpty()) cluster.links().stop(); // of nodes that were all killed
        else if (cluster.links().isEnabled()) cluster.links().start(cluster.shape(), session);
        List<LocalNode> missing =
                cluster.nodes().stream().filter(n -> !running.containsKey(n)).toList();
        end().killUnrecordedRestarts(missing);
        try {
            cluster.writeClients();
            NodePorts.requireFree(missing.stream().map(node -> node.spec).toList(), remedy);
            for (LocalNode node : missing) node.requireUnusedData();
            if (running.isEmpty() && options.links) {
                cluster.links().start(cluster.shape(), session);
                QuorumRerouting.scheduleIfNeeded(cluster);
            }
            NodePorts.requireFreeBehindLinks(
                    cluster, missing.stream().map(node -> node.spec).toList(), remedy);
            portListener.accept(cluster.nodes().stream().map(node -> node.port).toList());
            new NodeStart(options.settings(cluster), session, cluster.nodes()).run(missing, limit());
            cluster.finish();
        } catch (Exception e) {
            if (running.isEmpty()) {
                cluster.forgetClients();
                cluster.links().stop();
            }
            throw e;
        }

        if (cluster.links().isEnabled()) {
            QuorumRerouting.runIfScheduled(options.settings(cluster), session, limit());
        }
        return running.size();
    }

    private void fetch() {
        if (!options.kafka.equals(BrokerJars.OWN)) {
            session.say("Downloading Kafka %s from Maven Central, unless it is already cached ...", options.kafka);
            BrokerJars.classPath(options.kafka);
        }
    }

    /** Reads the cluster anew: a command that held the lock may have changed it. */
    private DataLock lock() throws Exception {
        DataLock lock = new DataLock(cluster.dataDir, session);
        refresh();
        return lock;
    }

    private void refresh() {
        cluster = new LocalCluster(cluster.dataDir);
    }

    /** Returns the nodes that run, each looked at once, since one may be dying just now; a paused one goes on. */
    private Map<LocalNode, ProcessHandle> resume() throws Exception {
        Map<LocalNode, ProcessHandle> running = new LinkedHashMap<>();
        for (LocalNode each : cluster.nodes()) each.process().ifPresent(process -> running.put(each, process));
        if (!running.isEmpty() && options.links && !cluster.links().isEnabled()) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The cluster is already running without --links. Stop it with " + command("down") + ", and then"
                            + " start it with --links.");
        }
        for (var each : running.entrySet()) {
            requireSameOptions(each.getKey());
            OperatingSystem.signal(each.getValue(), "CONT");
        }
        return running;
    }

    private void requireSameOptions(LocalNode node) {
        requireSame("--timeouts", node.read().get("timeouts"), options.timeouts);
        String heap = node.recordedHeap()
                .map(ClusterSettings::inMebibytes) // earlier versions had it as it was typed
                .orElse(null);
        if (node.spec.isBroker()) {
            requireSame("--heap", heap, options.heap);
        } else {
            requireSame("--controller-heap", heap, options.controllerHeap);
        }
    }

    private void requireSame(String option, Object running, Object asked) {
        if (running != null && asked != null && !running.equals(asked.toString())) {
            String now = option + " " + Cli.printable(running);
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The cluster is already running with " + now + ". To change this setting, first stop the cluster"
                            + " with " + command("down") + ".");
        }
    }

    private String command(String action) {
        return DataDirs.quotedCommand(cluster.dataDir, action);
    }

    private Duration limit() {
        Duration timeout = session.timeout();
        return session.hasChosenTimeout() ? timeout : Collections.max(List.of(timeout, Duration.ofMinutes(2)));
    }

    // ---- down ----

    /** Ends every node of this folder, by SIGKILL at once or after a grace. Returns how many were running. */
    public int down(boolean atOnce) throws Exception {
        refresh();
        cluster.requireOurs();
        int ended = end().endNodes(atOnce);
        if (ended > 0 && !Thread.currentThread().isInterrupted()) createArchive();
        return ended;
    }

    private ClusterEnd end() {
        return new ClusterEnd(cluster, session);
    }

    /** If it fails, that costs later starts their speed, and nothing else. */
    private void createArchive() {
        LocalNode first = cluster.nodes().get(0);
        try {
            isArchiving = new ClassArchive(cluster.dataDir, first.spec.kafka()).createInBackground(first);
        } catch (IOException e) {
            session.say(
                    "Couldn't create the JVM's class data sharing (CDS) archive (%s). The nodes will still work, but"
                            + " they will start more slowly.",
                    OwnFiles.reason(e));
        }
    }

    /** Ends the nodes, unless a run uses them, and keeps their data. Returns a sentence on it. */
    public String endUnused() throws Exception {
        return alone(() -> {
            int ended = down(false);
            end().clearUnfinished();
            if (isArchiving) {
                session.say("kraft-lab is caching the broker's classes in the background, so the next start will be"
                        + " faster.");
            }
            if (ended == 0) return "Nothing was running.";
            String nodes = "Stopped " + ended + (ended == 1 ? " node." : " nodes.");
            String kept = " The cluster's data (" + cluster.size() + ") is still in " + cluster.dataDir
                    + ". To delete it, run " + command("delete") + ".";
            return cluster.hasData() ? nodes + kept : nodes;
        });
    }

    /** Ends the nodes, unless a run uses them, and deletes everything. Returns a sentence on it. */
    public String deleteUnused() throws Exception {
        return alone(() -> end().delete());
    }

    /** Ends nodes while no other command starts one, which would be left running, and no run uses them. */
    private String alone(Callable<String> end) throws Exception {
        if (!Files.isDirectory(cluster.dataDir)) return end.call();
        cluster.requireOurs();
        RunLock.settle(cluster.dataDir, options.force, session);
        DataLock held;
        try {
            held = lock();
        } catch (FileSystemException e) {
            return end.call(); // where it cannot be made, nobody else holds it
        }
        try (held) {
            RunLock.requireNone(cluster.dataDir);
            return end.call();
        }
    }

    /** Deletes the nodes' folders, data included, unless another command has started nodes meanwhile. */
    public void deleteData() throws Exception {
        refresh();
        cluster.requireOurs();
        boolean interrupted = Thread.interrupted(); // it would close the lock
        try (DataLock held = lock()) {
            end().deleteIfDown();
        } finally {
            if (interrupted) Thread.currentThread().interrupt();
        }
    }

    // ---- Changes of a running cluster ----

    /** Changes who votes, or the version. @param node its id or name, where the action takes one */
    public void change(ClusterAction action, String node) throws Exception {
        if (!Files.isDirectory(cluster.dataDir)) {
            throw new Cli.Exit(
                    Cli.UNREACHABLE,
                    "There is no cluster in " + cluster.dataDir + ". Start one with " + command("up") + ".");
        }
        cluster.requireOurs();
        try (DataLock held = lock()) {
            cluster.requireWhole();
            NodeSettings settings = options.settings(cluster);
            switch (action) {
                case ADD_CONTROLLER -> new VoterChange(settings, session).add();
                case REMOVE_CONTROLLER -> new VoterChange(settings, session).remove(cluster.named(node, action));
                case REPLACE_CONTROLLER -> new VoterChange(settings, session).replace(cluster.named(node, action));
                case UPGRADE -> new VersionUpgrade(settings, session).upgrade(cluster.named(node, action));
                case UPGRADE_FEATURES -> new VersionUpgrade(settings, session).upgradeFeatures();
                default -> throw new IllegalArgumentException(action + " doesn't change a running cluster");
            }
        }
    }
}
