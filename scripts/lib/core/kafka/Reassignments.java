//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.kafka;

import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.TopicPartition;

/** The reassignments in progress. In the metadata, a replica that is being added looks like one that has failed. */
public record Reassignments(Map<TopicPartition, PartitionReassignment> byPartition) {
    /** This needs an active controller, and DESCRIBE on the cluster. */
    public static Reassignments query(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
        var options = new ListPartitionReassignmentsOptions().timeoutMs(timeoutMs);
        return new Reassignments(
                admin.listPartitionReassignments(options).reassignments().get());
    }

    /** Returns the partition with the replicas that are being added or removed. */
    public PartitionReplicas applyTo(PartitionReplicas partition) {
        PartitionReassignment reassignment = byPartition.get(partition.partition());
        return reassignment == null
                ? partition
                : partition.withReassignment(reassignment.addingReplicas(), reassignment.removingReplicas());
    }
}
