package scripts.lib.crashtest.calls;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A write to Kafka, or a request that commits new offsets.
 *
 * @param outputPartitions the partitions of the output topics that a write goes to
 * @param inputs the input records whose output a write contains
 */
public record KafkaCall(int instance, String label, List<TopicPartition> outputPartitions, List<Integer> inputs) {

    public static KafkaCall commit(int instance) {
        return new KafkaCall(instance, CallName.COMMIT, List.of(), List.of());
    }

    public static KafkaCall write(
            int instance, Collection<String> topics, List<TopicPartition> outputPartitions, List<Integer> inputs) {
        return new KafkaCall(instance, CallName.WRITE + String.join(", ", topics), outputPartitions, inputs);
    }

    Call toCall() {
        return new Call(instance, CallName.KAFKA, Optional.of(label), "", CallName.KAFKA, "", inputs);
    }

    public boolean isCommit() {
        return label.equals(CallName.COMMIT);
    }
}
