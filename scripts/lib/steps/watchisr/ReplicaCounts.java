package scripts.lib.steps.watchisr;

import java.util.List;
import java.util.Set;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;

/** The partitions and replicas of one topic, or of all. A topic that doesn't exist has no partitions. */
public record ReplicaCounts(int online, int partitions, int underReplicated, int inSync, int replicas) {
    /** Counts by the same rules as {@link PartitionReplicas#state}, from which the sentences come. */
    static ReplicaCounts of(List<PartitionReplicas> partitions, Set<Integer> downBrokers, boolean canElectLeader) {
        int online = 0;
        int underReplicated = 0;
        int inSync = 0;
        int replicas = 0;
        for (PartitionReplicas partition : partitions) {
            PartitionState state = partition.state(downBrokers, canElectLeader);
            boolean isOnline =
                    partition.replicas().isEmpty() ? partition.isOnline() : state != PartitionState.NO_LEADER;
            online += isOnline ? 1 : 0;
            underReplicated += state == PartitionState.HEALTHY
                            || partition.missing(downBrokers).isEmpty()
                    ? 0
                    : 1;
            inSync += partition.inSyncCount(downBrokers);
            replicas += partition.replicationFactor();
        }
        return new ReplicaCounts(online, partitions.size(), underReplicated, inSync, replicas);
    }

    int offline() {
        return partitions - online;
    }
}
