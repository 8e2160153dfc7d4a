package scripts.lib.cluster.network;

import java.io.IOException;
import java.nio.channels.*;
import java.nio.file.*;
import java.util.*;

/**
 * Forwards what nodes send each other, without reading it, and does to their links what a file says that is looked at
 * all the time. Ends when that is gone. One thread does it all.
 */
public final class LinkForwarder {
    /** What it consists of. */
    public static final List<String> CLASSES = List.of(
            "ForwardedConnection",
            "LinkListener",
            "Flow",
            "Flow$Held",
            "Link",
            "LinkForwarder",
            "LinkRules",
            "LinkState",
            "NodePort");

    private static final int LOOK_MS = 20;

    private final Path folder;
    private final Selector selector;
    private final Map<Link, LinkState> links = new HashMap<>();
    /** By their numbers, which no two nodes have in common. */
    private final Map<Integer, NodePort> ports = new TreeMap<>();
    /** Connections that hold something back until it is due. */
    private final Set<ForwardedConnection> late = new HashSet<>();

    private String done = "";

    private LinkForwarder(Path folder) throws IOException {
        this.folder = folder;
        selector = Selector.open();
    }

    public static void main(String... args) throws Exception {
        new LinkForwarder(Path.of(args[0])).run();
    }

    private void run() throws IOException {
        long look = System.nanoTime();
        while (true) {
            if (System.nanoTime() >= look) {
                if (!follow()) {
                    return;
                }
                ports.values().forEach(NodePort::look);
                look = System.nanoTime() + LOOK_MS * 1_000_000;
            }
            List.copyOf(late).forEach(ForwardedConnection::run);
            selector.select(late.isEmpty() ? LOOK_MS : 1);
            for (SelectionKey key : List.copyOf(selector.selectedKeys())) {
                if (key.isValid()) {
                    ((Runnable) key.attachment()).run();
                }
            }
            selector.selectedKeys().clear();
        }
    }

    /** Does what the file says, if that is new. Returns whether there is one. */
    private boolean follow() throws IOException {
        String text;
        try {
            text = Files.readString(folder.resolve(LinkRules.FILE));
        } catch (NoSuchFileException clusterIsDown) {
            return false;
        }
        if (text.equals(done)) {
            return true;
        }
        LinkRules rules = LinkRules.parse(text);
        for (int node : rules.ports().keySet()) {
            addEntrances(rules, node);
        }
        links.forEach((link, state) -> state.set(rules.isCut(link), rules.delay(link)));
        ports.values().forEach(NodePort::update);
        Path fresh = folder.resolve(LinkRules.DONE + ".new");
        Files.writeString(fresh, text);
        Files.move(fresh, folder.resolve(LinkRules.DONE), StandardCopyOption.ATOMIC_MOVE);
        done = text;
        return true;
    }

    /** Lets clients and the other nodes find a node, where they do not yet. */
    private void addEntrances(LinkRules rules, int to) {
        for (int port : rules.ports().get(to)) {
            NodePort known = ports.computeIfAbsent(port, added -> new NodePort(to, port, selector));
            for (int from : rules.callers(to)) {
                Link link = new Link(from, to);
                LinkState state = links.computeIfAbsent(link, added -> new LinkState());
                if (!known.has(link)) {
                    known.add(link, new LinkListener(link, port, state, selector, late));
                }
            }
        }
    }
}
