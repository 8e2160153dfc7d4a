package scripts.lib.faults.model;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.cluster.network.Link;
import scripts.lib.faults.wire.WireFault;

/** The operations on a running experiment from which faults are built. They also emit the faults' events. */
public interface FaultSite {
    /** The ways in which {@code kill-node} can take a node out of the cluster. */
    enum Signal {
        KILL,
        STOP,
        PAUSE,
        DISCONNECT
    }

    enum MemberChange {
        ADD,
        STOP,
        KILL,
        PAUSE,
        RESUME
    }

    interface Task {
        void run() throws Exception;
    }

    Admin admin();

    /** Returns the directory of an embedded cluster. */
    Optional<Path> dataDir();

    /** Returns the ID of the node that a target stands for now. */
    int nodeId(String target) throws Exception;

    String nodeName(int node) throws Exception;

    Injection signalNodes(String target, Signal signal) throws Exception;

    Injection powerOff(String target, boolean isTorn) throws Exception;

    /** Alternately pauses and resumes a node, and returns the number of pauses. */
    int pauseRepeatedly(int node, Duration pause, Duration rest, Duration total) throws Exception;

    /**
     * Runs a task that breaks a node, and emits a {@code fault} event with the given mode. The second task takes the
     * place of a restart when the scenario starts the node again, or when the experiment ends.
     */
    Injection breakNode(int node, String mode, Task inject, Task revert) throws Exception;

    /** Like {@link #breakNode}, but for a task that ends the node's process. The node is later started as usual. */
    Injection endNode(int node, String mode, Task inject) throws Exception;

    /** Reverts the faults on these nodes. */
    void startNodes(List<Integer> nodes) throws Exception;

    void cutLinks(Set<Link> links) throws Exception;

    void delayLinks(Set<Link> links, Duration delay) throws Exception;

    void healLinks(Set<Link> links) throws Exception;

    void injectIntoRequests(WireFault fault) throws Exception;

    /**
     * Changes the consumer group, and returns the name of the affected member.
     *
     * @param member null for any member
     */
    String changeMember(MemberChange change, String member) throws Exception;

    /** Returns once the affected instance has been restarted, resumed, added or removed. */
    void changeApp(AppChange request) throws Exception;
}
