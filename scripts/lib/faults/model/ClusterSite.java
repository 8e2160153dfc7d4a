package scripts.lib.faults.model;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.lib.cluster.network.Link;

/** The operations on the nodes and links of a cluster. They also emit the faults' events. */
public interface ClusterSite {
    /** The ways in which {@code kill-node} can take a node out of the cluster. */
    enum Signal {
        KILL,
        STOP,
        PAUSE,
        DISCONNECT
    }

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
    Injection breakNode(int node, String mode, FaultTask inject, FaultTask revert) throws Exception;

    /** Like {@link #breakNode}, but for a task that ends the node's process. The node is later started as usual. */
    Injection endNode(int node, String mode, FaultTask inject) throws Exception;

    /** Reverts the faults on these nodes. */
    void startNodes(List<Integer> nodes) throws Exception;

    void cutLinks(Set<Link> links) throws Exception;

    void delayLinks(Set<Link> links, Duration delay) throws Exception;

    void healLinks(Set<Link> links) throws Exception;

    /** Returns the links that a target stands for now. */
    Set<Link> links(LinkTarget target) throws Exception;

    /** Returns true if the voters without a fault can elect a controller. */
    boolean hasMajority();

    boolean isBroken(int node);

    boolean hasFault(Link link);

    /** Reports the effect of {@link #pauseRepeatedly}. */
    void reportSlowdown();
}
