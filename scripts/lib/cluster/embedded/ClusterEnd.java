package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.util.*;
import scripts.lib.core.events.NodeEvent;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.util.Reporter;

/** Ends the embedded cluster: its processes, and its data if that is to go. */
public final class ClusterEnd {
    private final LocalCluster cluster;
    private final Reporter reporter;

    public ClusterEnd(LocalCluster cluster, Reporter reporter) {
        this.cluster = cluster;
        this.reporter = reporter;
    }

    /** Ends all nodes, by SIGKILL at once or after a grace. Returns how many were running. */
    int endNodes(boolean atOnce) throws Exception {
        Set<ProcessHandle> running = LocalNode.processes(cluster.nodes());
        if (atOnce) {
            running.forEach(ProcessHandle::destroyForcibly);
        } else {
            LocalProcess.terminate(running);
        }
        boolean interrupted = LocalProcess.awaitEnd(running);
        cluster.links().stop();
        for (LocalNode each : cluster.nodes()) each.forget();
        releaseClients();
        if (!running.isEmpty()) {
            reporter.emit(
                    NodeEvent.ofCluster(cluster.nodes().stream().map(n -> n.id).toList(), "down"));
        }
        if (interrupted) Thread.currentThread().interrupt();
        return running.size();
    }

    /**
     * Deletes the clients' settings where another cluster may have the ports next. Ports that the user has chosen stay
     * the cluster's own: commands do not turn to whoever has the usual ones.
     */
    private void releaseClients() throws IOException {
        boolean isChosen = cluster.shape().portBase() != NodeSpec.PORT_BASE;
        if (!isChosen || new RunData(cluster).run().isPresent()) cluster.forgetClients();
    }

    /** Makes way for another cluster: ends all nodes at once, and deletes everything if that one's ports are free. */
    void clear(List<NodeSpec> next) throws Exception {
        endNodes(true);
        NodePorts.requireFree(next, NodePorts.deleteDataAdvice(cluster.dataDir));
        cluster.delete();
    }

    /** Ends all nodes at once, and deletes everything. Returns a sentence on it. */
    String delete() throws Exception {
        FailedLogs.deleteAll(cluster.dataDir);

        if (!cluster.exists()) return "There is no cluster in " + cluster.dataDir + ".";
        String size = cluster.size();
        endNodes(true);
        cluster.delete();
        new RunData(cluster).keep();
        return "Deleted the cluster in " + cluster.dataDir + " (" + size + ").";
    }

    /** Finishes what a command began that was killed while it made or deleted the cluster. */
    public void clearUnfinished() throws Exception {
        if (cluster.isUnfinished()) {
            reporter.say(
                    "Deleting the incomplete cluster in %s. An earlier command was killed while it was creating or"
                            + " deleting that cluster.",
                    cluster.dataDir);
            endNodes(true);
            cluster.delete(); // whose the next data is may be noted already
        }
    }

    /**
     * Cleans up after interrupted restarts. If a command dies right after it has launched a node, node.json doesn't
     * record the new process. That process would block the node's ports, so this method kills it.
     */
    void killUnrecordedRestarts(List<LocalNode> missing) throws InterruptedException {
        List<LocalNode> faulted =
                missing.stream().filter(node -> node.fault().isPresent()).toList();
        Set<ProcessHandle> processes = faulted.isEmpty() ? Set.of() : LocalNode.processes(faulted);
        for (ProcessHandle process : processes) {
            reporter.say("Killing process %d, which was left by an interrupted restart of a node.", process.pid());
            process.destroyForcibly();
        }

        if (LocalProcess.awaitEnd(processes)) {
            throw new InterruptedException();
        }
    }

    /** Deletes everything, unless another command has started nodes meanwhile. */
    void deleteIfDown() throws IOException {
        if (LocalNode.processes(cluster.nodes()).isEmpty()) {
            cluster.delete();
        } else {
            reporter.say(
                    "The data in %s wasn't deleted, because another command has restarted the nodes.", cluster.dataDir);
        }
    }
}
