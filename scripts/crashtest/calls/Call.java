package scripts.crashtest.calls;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * A request that an application is about to make.
 *
 * @param instance the number of the instance that makes the call
 * @param target the name of a dependency, or "Kafka"
 * @param label the first words of the request without its parameters, or nothing if the protocol is unknown
 * @param detail the words that tell calls with the same label apart, one per line, which must never be shown or stored
 * @param connection is the same object for all calls on one connection
 * @param content the first bytes as Latin-1 text, which must never be shown or stored
 * @param outputPartitions the partitions of the output topics that a write to Kafka goes to
 * @param inputs the input records whose output a write to Kafka contains
 */
public record Call(
        int instance,
        String target,
        Optional<String> label,
        String detail,
        Object connection,
        String content,
        List<TopicPartition> outputPartitions,
        List<Integer> inputs) {

    /** Returns a request to Kafka that commits new offsets. */
    public static Call kafkaCommit(int instance) {
        return toKafka(instance, CallName.COMMIT, List.of(), List.of());
    }

    public static Call kafkaWrite(
            int instance, Collection<String> topics, List<TopicPartition> outputPartitions, List<Integer> inputs) {
        return toKafka(instance, CallName.WRITE + String.join(", ", topics), outputPartitions, inputs);
    }

    private static Call toKafka(int instance, String label, List<TopicPartition> partitions, List<Integer> inputs) {
        return new Call(instance, CallName.KAFKA, Optional.of(label), "", CallName.KAFKA, "", partitions, inputs);
    }

    /** Returns the target and the label. Without a label, only the size can tell calls apart. */
    public String name() {
        return target + ": " + label.orElseGet(() -> content.length() + " bytes");
    }

    /** Returns the name that every attempt at this call has, whatever its headers or its size are. */
    public CallName genericName() {
        return CallName.of(target, label);
    }

    /** Returns a text that is the same for calls that differ only in numbers, IDs or the values of SQL statements. */
    public String kind() {
        return detail.isEmpty() ? name() : name() + " " + Integer.toHexString(detail.hashCode());
    }

    Set<String> words() {
        return detail.lines().collect(Collectors.toSet());
    }
}
