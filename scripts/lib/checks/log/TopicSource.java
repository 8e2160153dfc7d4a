package scripts.lib.checks.log;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/** Supplies a topic's offsets and records to a check. Tests substitute an in-memory topic for the cluster. */
public interface TopicSource {
    /**
     * The offset bounds of each partition. A partition whose leader didn't respond is missing from at least one map.
     *
     * @param stable the last stable offsets, beyond which transactions may still be open
     */
    record Offsets(
            Set<TopicPartition> partitions,
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends,
            Map<TopicPartition, Long> stable) {}

    Admin admin();

    Offsets offsets() throws Exception;

    /**
     * Passes the records to the check, which chooses the isolation level and where to start in each partition.
     *
     * @param starts the log start offsets
     * @param ends the offsets to read up to
     */
    void read(LogCheck check, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) throws Exception;
}
