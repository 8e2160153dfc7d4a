package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.*;
import org.apache.kafka.common.Node;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.events.NodeEvent;
import scripts.lib.core.os.PortOwner;

/** The table of 'cluster status': each node and its process. */
public final class ClusterStatus {
    private static final int RESPONSE_TIMEOUT_MS = 4_000;

    private final LocalCluster cluster;
    private final Session session;

    public ClusterStatus(LocalCluster cluster, Session session) {
        this.cluster = cluster;
        this.session = session;
    }

    /** Prints the table. Returns whether all nodes are up. */
    public boolean print() throws Exception {
        if (HiddenFaults.areHidden(cluster.dataDir)) {
            printHidden();
            return true;
        }
        List<List<String>> rows = new ArrayList<>(List.of(List.of("NODE", "ID", "PID", "STATE", "PORT", "SINCE")));
        int up = 0;
        for (LocalNode node : cluster.nodes()) {
            Optional<ProcessHandle> process = node.process();
            String state = process.isEmpty() ? "down" : stateOf(node);
            if (state.equals("up")) up++;
            rows.add(report(node, process, state));
        }
        if (!session.isJson()) session.out().print(TextTable.of(rows));
        LinkRules.read(cluster.dataDir).ifPresent(rules -> LinkEvents.report(rules, session));
        if (up == 0) nameOtherCluster();
        return up == cluster.nodes().size();
    }

    /** Prints what does not change with a fault. */
    private void printHidden() {
        session.say(HiddenFaults.NOTICE);
        List<List<String>> rows = new ArrayList<>(List.of(List.of("NODE", "ID", "STATE", "PORT")));
        for (LocalNode node : cluster.nodes()) {
            session.emit(NodeEvent.ofProcess(node.id, node.name, "unknown", null, node.port, null));
            rows.add(List.of(node.name, "" + node.id, "unknown", "" + node.port));
        }
        if (!session.isJson()) session.out().print(TextTable.of(rows));
    }

    private String stateOf(LocalNode running) {
        String mode = running.fault().map(fault -> "" + fault.get("mode")).orElse("");
        if (mode.equals("disconnect")) return "disconnected";
        if (mode.equals("isolate")) return "isolated";
        if (!LocalNode.isOpen(running.port)) return "starting";

        cluster.connect(session);
        if (!running.spec.isBroker() && !session.protocol().equals("PLAINTEXT")) {
            // A controller would reject the client's credentials, and log a failed authentication.
            return mode.equals("pause") ? "paused" : "up";
        }

        Node port = new Node(-1, "localhost", running.port);
        return NodeClient.check(session.clients(), port, RESPONSE_TIMEOUT_MS).hasFailed() ? "paused" : "up";
    }

    /** Emits the state of a node. Returns its row of the table. */
    private List<String> report(LocalNode node, Optional<ProcessHandle> process, String state) throws IOException {
        Long pid = process.map(ProcessHandle::pid).orElse(null);
        String fault = node.fault().map(f -> String.valueOf(f.get("mode"))).orElse(null);
        session.emit(cluster.withTimeouts(NodeEvent.ofProcess(node.id, node.name, state, pid, node.port, fault)));
        String since = process.flatMap(p -> p.info().startInstant())
                .map(start -> start.truncatedTo(ChronoUnit.SECONDS).toString())
                .orElse("-");
        String remark = node.spec.isBroker() ? "" : "  (controller)";
        if (fault != null) remark += "  (fault: " + Cli.printable(fault) + ")";
        remark += NodeEnd.ofItself(node)
                .map(why -> "  (ended by itself: " + why + ")")
                .orElse("");
        return List.of(node.name, "" + node.id, Objects.toString(pid, "-"), state, "" + node.port, since + remark);
    }

    /** Clients would be answered by another cluster while the status says that all nodes are down. */
    private void nameOtherCluster() {
        for (LocalNode node : cluster.nodes()) {
            if (node.process().isEmpty() && LocalNode.isOpen(node.port)) {
                session.say(
                        "The nodes in %s aren't running, but port %d is in use by %s.",
                        cluster.dataDir, node.port, PortOwner.describe(node.port));
                return;
            }
        }
    }
}
