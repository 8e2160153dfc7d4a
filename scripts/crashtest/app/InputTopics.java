package scripts.crashtest.app;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.TopicPartition;

/** The input topics, and the offsets that the application has committed in them. */
public interface InputTopics {
    /** Returns the latest known offset. The result is empty for a further input topic that no group commits. */
    Optional<Long> committedOffset(TopicPartition partition);

    /** Tells a commit of the offset 0 from a missing commit. */
    boolean hasCommit(TopicPartition partition);

    /** Asks the coordinators for the committed offset of each input partition. */
    Map<String, Long> currentOffsets() throws InterruptedException;

    /** Commits an offset for the application. Kafka refuses that until the sessions of its processes have ended. */
    boolean tryCommit(TopicPartition partition, long offset) throws InterruptedException;

    /** Adds partitions to each input topic, and spreads the further input over all of them. */
    void addPartitions(int count) throws InterruptedException, ExecutionException;

    /** Returns how many records it takes to reach every partition that the first {@code end} records reach. */
    int recordsToCoverPartitions(int end);

    /** Returns the partition that a record will get. All HTTP requests have the same one. */
    int partitionOf(int index);
}
