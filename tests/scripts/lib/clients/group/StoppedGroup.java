package scripts.lib.clients.group;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.GroupEvent;

/** Measures a group as the lab and the matrix do when they stop it. A mock stands in for the topic. */
public final class StoppedGroup {
    private StoppedGroup() {}

    /** @param waiting the oldest record that the group has left in each partition with a lag */
    public static long longestStallMicros(
            List<Map<String, Object>> events, List<ConsumerRecord<byte[], byte[]>> waiting) {
        GroupHistory history = new GroupHistory();
        events.forEach(event -> GroupEvent.of(new Event(event)).ifPresent(history::accept));

        var topic = new MockConsumer<byte[], byte[]>("none");
        topic.schedulePollTask(() -> waiting.stream()
                .filter(record -> topic.assignment().contains(partitionOf(record)))
                .forEach(topic::addRecord));
        WaitingRecords.report(
                history.stalls,
                waiting.stream().collect(Collectors.toMap(StoppedGroup::partitionOf, ConsumerRecord::offset)),
                history.stopMicros(),
                () -> topic,
                Duration.ofSeconds(30));
        return history.stalls.longestMicros();
    }

    private static TopicPartition partitionOf(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }
}
