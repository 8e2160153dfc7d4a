package scripts.lib.cluster.embedded;

import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.os.LocalMachine;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.os.OwnFiles;

/** A start of nodes: returns when the whole cluster serves, or ends those that it started. */
final class NodeStart {
    private static final long NODE_MB = 600;

    private final NodeSettings settings;
    private final List<LocalNode> nodes;
    private final Session session;
    private final Map<LocalNode, ProcessHandle> started = new LinkedHashMap<>();
    private Duration limit;
    private long deadline;

    /** @param awaited the nodes that have to serve in the end; others may be down */
    NodeStart(NodeSettings settings, Session session, List<LocalNode> awaited) {
        this.settings = settings;
        this.session = session;
        nodes = awaited;
    }

    /** Starts those that are missing, and waits until all that are awaited are registered and unfenced. */
    void run(List<LocalNode> missing, Duration within) throws Exception {
        limit = within;
        deadline = System.nanoTime() + limit.toNanos();
        reportFaults(missing);
        boolean up = false;
        try {
            if (!missing.isEmpty()) {
                warnIfMemoryIsShort(missing.size());
                start(missing);
            }
            awaitUnfenced();
            for (LocalNode node : nodes) node.forgetFault();
            up = true;
        } catch (Cli.Exit e) {
            throw FailedLogs.keep(e, settings.cluster());
        } finally {
            if (!up) end();
        }
    }

    private void end() throws IOException {
        for (var each : started.entrySet()) {
            if (LocalProcess.isAlive(each.getValue())) {
                each.getKey().noteFault("kill");
                each.getValue().destroyForcibly();
            }
        }
        if (LocalProcess.awaitEnd(started.values())) Thread.currentThread().interrupt();
    }

    /** Names the faults of kill-node, or of a lab that was killed itself. */
    private void reportFaults(List<LocalNode> missing) {
        for (LocalNode node : nodes) {
            node.fault().ifPresent(fault -> {
                String mode = Cli.printable(fault.get("mode"));
                String since = Cli.printable(fault.get("since"));
                String now = missing.contains(node) ? "Restarting" : "Resuming";
                session.say("%s %s, which has had a '%s' fault since %s.", now, node.name, mode, since);
            });
        }
    }

    private void warnIfMemoryIsShort(int count) {
        long free = LocalMachine.availableMemoryMb().orElse(Long.MAX_VALUE);
        long wanted = count * NODE_MB;
        if (free < wanted) {
            session.say(
                    "Only %d MB of memory is available, but %d %s about %d MB. If a node crashes, close other programs"
                            + " to free up memory.",
                    free, count, count == 1 ? "node needs" : "nodes need", wanted);
        }
    }

    /** Starts dedicated controllers first: a broker may never register that has looked for them for too long. */
    private void start(List<LocalNode> missing) throws Exception {
        String clusterId = settings.clusterId();
        boolean isNew = settings.cluster().nodes().stream().noneMatch(LocalNode::isFormatted);
        Map<Boolean, List<LocalNode>> byRole =
                missing.stream().collect(Collectors.partitioningBy(node -> node.spec.isBroker()));
        start(byRole.get(false), clusterId, isNew);
        for (LocalNode controller : byRole.get(false)) awaitOpen(controller, byRole.get(false));
        start(byRole.get(true), clusterId, isNew);
    }

    private void start(List<LocalNode> some, String clusterId, boolean isNew) throws Exception {
        for (LocalNode node : some) {
            node.prepare(settings.properties(node));
            if (!node.isFormatted()) {
                node.deleteData(); // what a format left that was cut off
                settings.format(node, clusterId);
                if (isNew) settings.noteElection(node);
            }
            List<String> jvm = new ArrayList<>(settings.java(node));
            jvm.addAll(classes(node));
            started.put(node, node.start(jvm, settings.timeouts()));
        }
    }

    /** Returns the options that concern the classes. An archive that finds no room costs speed, and nothing else. */
    private List<String> classes(LocalNode node) throws IOException {
        try {
            ClassArchive archive = new ClassArchive(settings.cluster().dataDir, node.spec.kafka());
            archive.abandon();
            archive.settleClassPath();
            return archive.options(node);
        } catch (IOException e) {
            session.say(
                    "%s will start more slowly, because it can't use a CDS archive: %s.",
                    node.name, OwnFiles.reason(e));
            Path own = node.folder.resolve("classpath.args");
            OwnFiles.replace(own, BrokerJars.argument(node.spec.kafka()));
            return List.of("@" + own);
        }
    }

    /**
     * Waits for open client ports: KRaft opens one when the broker is unfenced. Of a broker that ran before, and may
     * have been fenced since, only Admin knows.
     */
    private void awaitUnfenced() throws Exception {
        for (LocalNode node : nodes) awaitOpen(node, nodes);
        if (started.size() == nodes.size()) return;
        int brokers = settings.cluster().shape().brokers().size();
        try (Admin admin = settings.cluster().admin(session, limit)) {
            while (admin.describeCluster().nodes().get().size() < brokers) {
                String late = brokers == 1 ? "1 broker wasn't" : "Not all " + brokers + " brokers were";
                pause(nodes, late + " registered and unfenced", "");
            }
        }
    }

    private void awaitOpen(LocalNode node, List<LocalNode> alive) throws Exception {
        while (!LocalNode.isOpen(node.port)) {
            pause(alive, node.name + " didn't open its port", " Its log is in " + node.log + ".");
        }
    }

    /** @param alive the nodes that have to live on */
    private void pause(List<LocalNode> alive, String late, String advice) throws Exception {
        for (LocalNode node : alive) requireAlive(node, started.get(node));
        if (System.nanoTime() > deadline) {
            throw new Cli.Exit(Cli.MISSED, late + " within " + limit.toSeconds() + " s." + advice);
        }

        Thread.sleep(20);
    }

    /** @param started null of a node that ran before */
    private static void requireAlive(LocalNode node, ProcessHandle started) throws IOException {
        if (started == null && node.process().isEmpty()) {
            throw new Cli.Exit(
                    1, node.name + " was already running, but it exited while the cluster was starting. Try again.");
        }
        if (started != null && !LocalProcess.isAlive(started)) {
            String why = new NodeEnd(node).reason();
            throw new Cli.Exit(
                    1, node.name + " exited during startup: " + why + ". The full log is in " + node.log + ".");
        }
    }
}
