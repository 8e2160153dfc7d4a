package scripts.lib.steps.watchisr;

import java.util.List;
import scripts.lib.core.kafka.PartitionReplicas;

/** The partitions and replicas of one topic, or of all. A topic that doesn't exist has no partitions. */
public record ReplicaCounts(int online, int partitions, int underReplicated, int inSync, int replicas) {
    public static ReplicaCounts of(List<PartitionReplicas> partitions) {
        int online = 0;
        int underReplicated = 0;
        int inSync = 0;
        int replicas = 0;
        for (PartitionReplicas partition : partitions) {
            online += partition.isOnline() ? 1 : 0;
            underReplicated += partition.inSyncCount() < partition.replicationFactor() ? 1 : 0;
            inSync += partition.inSyncCount();
            replicas += partition.replicationFactor();
        }
        return new ReplicaCounts(online, partitions.size(), underReplicated, inSync, replicas);
    }

    int offline() {
        return partitions - online;
    }
}
