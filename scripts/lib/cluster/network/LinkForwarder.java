package scripts.lib.cluster.network;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A single-threaded TCP forwarder for the traffic to a cluster's nodes. It never changes the traffic. It polls a file
 * of {@link LinkRules} to learn which links to cut or delay, and it exits when that file is deleted.
 */
public final class LinkForwarder {
    /** The forwarder runs from a copy of these class files, so every class that it uses must be listed. */
    public static final List<String> CLASSES = List.of(
            "FirstRequest",
            "Flow",
            "Flow$Chunk",
            "ForwardedConnection",
            "ForwardedConnection$1",
            "Link",
            "LinkForwarder",
            "LinkListener",
            "LinkRouting",
            "LinkRules",
            "LinkState",
            "NodePort",
            "Tap",
            "Tap$1",
            "Tap$Action",
            "Tap$Wire");

    private static final int POLL_INTERVAL_MS = 20;
    private static final int DELAY_RESOLUTION_MS = 1;

    private final Path directory;
    private final Selector selector;
    private final Map<Link, LinkState> linkStates = new HashMap<>();

    /** The port number is a sufficient key, because no two nodes use the same port. */
    private final Map<Integer, NodePort> nodePorts = new TreeMap<>();

    /** The selector doesn't report that a delay has passed, so these connections have to be polled. */
    private final Set<ForwardedConnection> delayedConnections = new HashSet<>();

    private String appliedText = "";
    private String lastFileError = "";

    private LinkForwarder(Path directory) throws IOException {
        this.directory = directory;
        selector = Selector.open();
    }

    /** The only argument is the directory that contains the rules file. */
    public static void main(String... args) throws Exception {
        new LinkForwarder(Path.of(args[0])).run();
    }

    private void run() throws IOException {
        long nextPollNanos = System.nanoTime();
        while (true) {
            if (System.nanoTime() >= nextPollNanos) {
                if (!reloadRules()) {
                    return;
                }
                nodePorts.values().forEach(NodePort::poll);
                nextPollNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MS);
            }

            List.copyOf(delayedConnections).forEach(ForwardedConnection::run);
            handleReadyChannels();
        }
    }

    /** Every channel is registered with a {@link Runnable} that handles its events. */
    private void handleReadyChannels() throws IOException {
        selector.select(delayedConnections.isEmpty() ? POLL_INTERVAL_MS : DELAY_RESOLUTION_MS);

        for (SelectionKey key : List.copyOf(selector.selectedKeys())) {
            if (key.isValid()) {
                ((Runnable) key.attachment()).run();
            }
        }
        selector.selectedKeys().clear();
    }

    /** Applies the rules file if it has changed. Returns false if the file no longer exists. */
    private boolean reloadRules() throws IOException {
        try {
            String text = Files.readString(directory.resolve(LinkRules.RULES_FILE));
            if (!text.equals(appliedText)) {
                apply(LinkRules.parse(text));
                confirmApplied(text);
            }
        } catch (NoSuchFileException clusterIsDown) {
            return false;
        } catch (FileSystemException e) {
            // Windows denies access while a command replaces or reads one of the files. The next poll tries again.
            if (!e.toString().equals(lastFileError)) {
                lastFileError = e.toString();
                System.err.println(lastFileError);
            }
        }
        return true;
    }

    private void apply(LinkRules rules) {
        for (int nodeId : rules.ports().keySet()) {
            addMissingListeners(rules, nodeId);
        }

        linkStates.forEach((link, state) -> state.set(rules.isCut(link), rules.delayMs(link)));
        nodePorts.values().forEach(NodePort::updateListeners);
    }

    /** Each port of a node needs a listener for the clients. Routing by address needs one for each other node too. */
    private void addMissingListeners(LinkRules rules, int nodeId) {
        for (int port : rules.ports().get(nodeId)) {
            NodePort nodePort = nodePorts.computeIfAbsent(
                    port, key -> new NodePort(rules.routing().nodeAddress(nodeId, port), selector));
            for (int caller : rules.callers(nodeId)) {
                Link link = new Link(caller, nodeId);
                linkStates.computeIfAbsent(link, key -> new LinkState());

                boolean needsListener = caller == Link.CLIENTS || rules.routing() == LinkRouting.BY_ADDRESS;
                if (needsListener) {
                    nodePort.addListenerIfMissing(link, () -> createListener(rules, link, port));
                }
            }
        }
    }

    private LinkListener createListener(LinkRules rules, Link link, int port) {
        LinkListener listener =
                new LinkListener(link, port, rules.routing(), linkStates.get(link), selector, delayedConnections);

        // Nodes never use a client port, so a client's ID can't be mistaken for a node's there.
        if (rules.routing() == LinkRouting.BY_CLIENT_ID && !rules.isClientPort(link.to(), port)) {
            listener.share(caller -> linkState(caller, link.to()));
        }
        return listener;
    }

    /** No fault affects a node's connections to itself. A caller that isn't a node of this cluster is a client. */
    private LinkState linkState(int caller, int nodeId) {
        if (caller == nodeId) {
            return new LinkState();
        }
        return linkStates.getOrDefault(new Link(caller, nodeId), linkStates.get(new Link(Link.CLIENTS, nodeId)));
    }

    private void confirmApplied(String text) throws IOException {
        Path temporary = directory.resolve(LinkRules.APPLIED_FILE + ".new");
        Files.writeString(temporary, text);
        Files.move(temporary, directory.resolve(LinkRules.APPLIED_FILE), StandardCopyOption.ATOMIC_MOVE);
        appliedText = text;
    }
}
