package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.network.LinkRouting;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.LinkEvent;
import scripts.lib.core.os.LocalMachine;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.util.Await;

/**
 * Manages the links of a cluster that was started with {@code --links}. In such a cluster, the nodes connect to each
 * other through a forwarder process, which can cut or delay each {@link Link}.
 */
public final class ClusterLinks {
    private static final int POLL_INTERVAL_MS = 5;

    private final Path dataDir;
    private final Path directory;
    private final Path rulesFile;
    private final Path appliedFile;

    public ClusterLinks(Path dataDir) {
        this.dataDir = dataDir;
        directory = dataDir.resolve(LinkRules.DIRECTORY);
        rulesFile = directory.resolve(LinkRules.RULES_FILE);
        appliedFile = directory.resolve(LinkRules.APPLIED_FILE);
    }

    /** Throws a usage error if a cluster of this shape can't have links on this machine. */
    public static void requireSupported(ClusterShape shape) {
        if (shape.security().hasTls() && detectRouting() == LinkRouting.BY_CLIENT_ID) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "Network faults (--links) don't work with TLS on this machine. It has only one loopback address,"
                            + " so the proxy must read the requests to tell the nodes apart. Use a cluster with"
                            + " --security sasl or --security none instead.");
        }
    }

    /** Prefers routing by address, which works with any traffic, if every possible node's address is available. */
    static LinkRouting detectRouting() {
        boolean hasNodeAddresses = IntStream.range(1, 2 * NodeSpec.CONTROLLERS)
                .mapToObj(id -> LinkRouting.BY_ADDRESS.nodeAddress(id, 0).getAddress())
                .allMatch(LocalMachine::hasAddress);
        return hasNodeAddresses ? LinkRouting.BY_ADDRESS : LinkRouting.BY_CLIENT_ID;
    }

    /** Returns the routing that the nodes use, or nothing if the cluster has no links. */
    Optional<LinkRouting> routing() throws IOException {
        return isEnabled() ? Optional.of(LinkRouting.ofRules(Files.readString(rulesFile))) : Optional.empty();
    }

    /** Returns true if the cluster has links, and its nodes share one address. */
    boolean routesByClientId() throws IOException {
        return routing().equals(Optional.of(LinkRouting.BY_CLIENT_ID));
    }

    /** Returns true if the cluster was started with {@code --links}. */
    public boolean isEnabled() {
        return Files.isRegularFile(rulesFile, LinkOption.NOFOLLOW_LINKS);
    }

    /** Heals all links, and starts the forwarder if it isn't running. */
    void start(ClusterShape shape, Session session) throws Exception {
        OwnFiles.makeFolders(directory);
        if (!isEnabled()) {
            OwnFiles.replace(appliedFile, "");
        }

        // Running nodes keep their addresses, even if the machine's addresses have changed since they started.
        LinkRouting routing = routing().orElseGet(ClusterLinks::detectRouting);
        LinkRules healthy = LinkRules.withoutFaults(routing, portsByNode(shape));
        LinkProcess forwarder = new LinkProcess(directory);
        if (forwarder.isRunning() && isEnabled()) {
            apply(current -> healthy, session);
        } else {
            OwnFiles.replace(rulesFile, healthy.text());
            forwarder.start();
        }
    }

    /** Adds links for nodes that have joined the cluster. Does nothing if the cluster doesn't use links. */
    void addNewNodes(ClusterShape shape, Session session) throws Exception {
        if (isEnabled()) {
            apply(rules -> rules.withPorts(portsByNode(shape)), session);
        }
    }

    private static SortedMap<Integer, List<Integer>> portsByNode(ClusterShape shape) {
        SortedMap<Integer, List<Integer>> ports = new TreeMap<>();
        for (NodeSpec node : shape.nodes()) {
            ports.put(node.id(), node.linkedPorts());
        }
        return ports;
    }

    /** Stops the forwarder. Call this only after the nodes have stopped. */
    void stop() throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }

        OperatingSystem.delete(rulesFile);
        new LinkProcess(directory).stop();
        OperatingSystem.delete(appliedFile);
    }

    void delete() throws IOException {
        stop();
        OwnFiles.delete(directory);
    }

    /** Writes a node's hosts file, and returns the JVM options that route its connections through the forwarder. */
    List<String> jvmOptions(int nodeId) throws IOException {
        if (!isEnabled() || routesByClientId()) {
            return List.of();
        }

        Path hostsFile = directory.resolve("hosts-" + nodeId);
        OwnFiles.replace(hostsFile, hostsFileText(nodeId));
        return List.of("-Djdk.net.hosts.file=" + hostsFile);
    }

    /** The hosts file replaces the system's resolver, so it must also contain the name of this machine. */
    private static String hostsFileText(int nodeId) {
        StringBuilder hosts = new StringBuilder(new Link(nodeId, nodeId).address() + " localhost\n");
        try {
            InetAddress machine = InetAddress.getLocalHost();
            hosts.append(machine.getHostAddress() + " " + machine.getHostName() + "\n");
        } catch (UnknownHostException ignored) {
            // The nodes couldn't resolve this machine's name without the hosts file either.
        }
        return hosts.toString();
    }

    /** Changes the rules, waits until the forwarder has applied them, and emits an event for each changed link. */
    public void change(UnaryOperator<LinkRules> change, Session session) throws Exception {
        try (DataLock lock = new DataLock(dataDir, session)) {
            apply(change, session);
        }
    }

    private void apply(UnaryOperator<LinkRules> change, Session session) throws Exception {
        LinkRules before = LinkRules.read(dataDir).orElseThrow();
        LinkRules after = change.apply(before);
        OwnFiles.replace(rulesFile, after.text());
        awaitApplied(after.text(), session);

        for (LinkEvent event : LinkEvents.ofChange(before, after, Instant.now().truncatedTo(ChronoUnit.MICROS))) {
            session.emit(event);
        }
    }

    private void awaitApplied(String rulesText, Session session) throws Exception {
        Await.Condition<IOException> isApplied = () ->
                Files.exists(appliedFile) && OperatingSystem.read(appliedFile).equals(rulesText);
        if (!Await.within(session.timeout(), POLL_INTERVAL_MS, isApplied)) {
            throw new Cli.Exit(
                    Cli.FAILED,
                    "The proxy that carries the traffic between the nodes isn't responding. Run"
                            + " './jbang cluster up' to restart it.");
        }
    }
}
