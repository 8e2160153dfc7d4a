package scripts.lib.steps.createtopic;

import java.util.List;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.util.Phrases;

/** A topic whose partitions all have a leader and a full ISR. It lists none if the principal may not see them. */
public record ReadyTopic(
        String name, Origin origin, List<Partition> partitions, long elapsedMs, List<Integer> silentFollowers) {

    /** The origin is unknown if the topic exists after a request that got no response. */
    public enum Origin {
        CREATED,
        EXISTED,
        UNKNOWN
    }

    public record Partition(int partition, int leader, List<Integer> replicas, List<Integer> isr) {
        static Partition of(TopicPartitionInfo info) {
            int leader = info.leader() == null ? -1 : info.leader().id();
            List<Integer> replicas = ClusterNodes.ids(info.replicas());
            return new Partition(info.partition(), leader, replicas, ClusterNodes.ids(info.isr()));
        }

        boolean hasFullIsr() {
            return leader >= 0 && isr.size() == replicas.size();
        }

        String describe() {
            String led = leader < 0 ? "no leader" : "leader " + leader;
            return "partition " + partition + " (" + led + ", ISR " + Phrases.commas(isr) + " of "
                    + Phrases.commas(replicas) + ")";
        }
    }
}
