package scripts.lib.checks.replicas;

import java.io.*;
import java.util.Optional;
import org.apache.kafka.common.Node;

/** Where replicas are read from. */
interface ReplicaSource extends Closeable {
    /** Returns a node's replica, if it is there. */
    Optional<ReplicaLog> open(ReplicaQuery.Partition partition, Node node) throws IOException, InterruptedException;

    /** Returns what it means that it is not. */
    ReplicaFinding absent(ReplicaQuery.Partition partition, Node node);
}
