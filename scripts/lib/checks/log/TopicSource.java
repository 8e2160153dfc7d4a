package scripts.lib.checks.log;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/** What a check reads: a topic of a cluster; in tests, also one whose contents are known. */
public interface TopicSource {
    /**
     * Where the partitions begin and end. One that does not answer is not in all of the maps.
     *
     * @param stable the last stable offsets: those after them are in open transactions
     */
    record Offsets(
            Set<TopicPartition> partitions,
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends,
            Map<TopicPartition, Long> stable) {}

    Admin admin();

    Offsets offsets() throws Exception;

    /** Gives a view of the log to a check, from where that wants it. @param to the offsets that are to be reached */
    void read(LogCheck view, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> to) throws Exception;
}
