package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.function.UnaryOperator;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;

/**
 * The links between the nodes of a cluster that was started with --links: to each of them, localhost is an address of
 * a process that forwards everything and can cut and slow it.
 */
public final class ClusterLinks {
    private final Path dataDir;
    private final Path folder;

    public ClusterLinks(Path dataDir) {
        this.dataDir = dataDir;
        folder = dataDir.resolve(LinkRules.FOLDER);
    }

    /** Refuses links where this machine cannot have them. */
    public static void requirePossible() {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new Cli.Exit(2, "--links works on Linux only: other systems have no loopback address for each link.");
        }
    }

    /** Returns whether the cluster was started with them. */
    public boolean exist() {
        return Files.isRegularFile(folder.resolve(LinkRules.FILE), LinkOption.NOFOLLOW_LINKS);
    }

    // ---- With the cluster ----

    /** Makes all links whole, and starts their process if it does not run. */
    void start(ClusterShape shape, Cli.Common common) throws Exception {
        OwnFiles.makeFolders(folder);
        if (!exist()) {
            OwnFiles.replace(folder.resolve(LinkRules.DONE), "");
        }
        LinkProcess process = new LinkProcess(folder);
        if (process.isRunning() && exist()) {
            apply(before -> LinkRules.of(ports(shape)), common);
        } else {
            OwnFiles.replace(
                    folder.resolve(LinkRules.FILE), LinkRules.of(ports(shape)).text());
            process.start();
        }
    }

    /** Adds the links of nodes that are new, if there are any. */
    void extend(ClusterShape shape, Cli.Common common) throws Exception {
        if (exist()) {
            apply(rules -> rules.with(ports(shape)), common);
        }
    }

    private static SortedMap<Integer, List<Integer>> ports(ClusterShape shape) {
        SortedMap<Integer, List<Integer>> ports = new TreeMap<>();
        for (NodeSpec node : shape.nodes()) {
            ports.put(node.id(), node.linkedPorts());
        }
        return ports;
    }

    /** Ends their process, which nothing goes through any more. */
    void end() throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        Files.deleteIfExists(folder.resolve(LinkRules.FILE));
        new LinkProcess(folder).end();
        Files.deleteIfExists(folder.resolve(LinkRules.DONE));
    }

    void delete() throws IOException {
        end();
        OwnFiles.delete(folder);
    }

    /** Returns the options by which a node finds the others. */
    List<String> options(int node) throws IOException {
        if (!exist()) {
            return List.of();
        }
        Path file = folder.resolve("hosts-" + node);
        OwnFiles.replace(file, hosts(node));
        return List.of("-Djdk.net.hosts.file=" + file);
    }

    /** Returns what stands in for the names that the machine knows, so these are in it, too. */
    private String hosts(int node) throws IOException {
        StringBuilder hosts = new StringBuilder(new Link(node, node).address() + " localhost\n");
        try {
            InetAddress machine = InetAddress.getLocalHost();
            hosts.append(machine.getHostAddress() + " " + machine.getHostName() + "\n");
        } catch (UnknownHostException nameless) {
            // then nodes do without its name today, too
        }
        return hosts.toString();
    }

    // ---- Faults ----

    /** Changes what happens to the links, and returns when it does; emits an event for each that changes. */
    public void change(UnaryOperator<LinkRules> change, Cli.Common common) throws Exception {
        try (DataLock held = new DataLock(dataDir, common)) {
            apply(change, common);
        }
    }

    private void apply(UnaryOperator<LinkRules> change, Cli.Common common) throws Exception {
        LinkRules before = LinkRules.ofCluster(dataDir).orElseThrow();
        LinkRules after = change.apply(before);
        OwnFiles.replace(folder.resolve(LinkRules.FILE), after.text());
        awaitDone(after.text(), common);
        SortedSet<Link> links = new TreeSet<>(before.broken());
        links.addAll(after.broken());
        for (Link link : links) {
            Object[] event = after.event(link);
            if (!Arrays.equals(event, before.event(link))) {
                common.emit("link", event);
            }
        }
    }

    /** Also counts as done what somebody else has changed since. */
    private void awaitDone(String wanted, Cli.Common common) throws Exception {
        Path done = folder.resolve(LinkRules.DONE);
        long deadline = System.nanoTime() + common.timeout.toNanos();
        while (!Files.exists(done) || !Files.readString(done).equals(wanted)) {
            if (System.nanoTime() > deadline) {
                throw new Cli.Exit(
                        1, "The process of the links does not answer: './jbang cluster up' starts it again.");
            }
            Thread.sleep(5);
        }
    }
}
