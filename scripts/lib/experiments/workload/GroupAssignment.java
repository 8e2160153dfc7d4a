package scripts.lib.experiments.workload;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.common.TopicPartition;

/** Finds out how many of a topic's partitions a consumer group or a Streams group has assigned to its members. */
final class GroupAssignment {
    private final Admin admin;
    private final String groupId;
    private final String topic;
    private int members;

    GroupAssignment(Admin admin, String groupId, String topic) {
        this.admin = admin;
        this.groupId = groupId;
        this.topic = topic;
    }

    int pollPartitions() throws InterruptedException {
        try {
            return inConsumerGroup().size();
        } catch (ExecutionException notConsumerGroup) {
            try {
                return inStreamsGroup().size();
            } catch (ExecutionException notStreamsGroup) {
                // The group doesn't exist until its first member joins.
                return 0;
            }
        }
    }

    /** Returns the number of members at the last poll. */
    int members() {
        return members;
    }

    private Set<Integer> inConsumerGroup() throws ExecutionException, InterruptedException {
        var group = admin.describeConsumerGroups(List.of(groupId))
                .describedGroups()
                .get(groupId)
                .get();
        members = group.members().size();

        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .filter(partition -> partition.topic().equals(topic))
                .map(TopicPartition::partition)
                .collect(Collectors.toSet());
    }

    /** A Streams group assigns tasks. Each task reads one partition of its subtopology's source topics. */
    private Set<Integer> inStreamsGroup() throws ExecutionException, InterruptedException {
        StreamsGroupDescription group = admin.describeStreamsGroups(List.of(groupId))
                .describedGroups()
                .get(groupId)
                .get();
        members = group.members().size();

        Set<String> readingTopic = group.subtopologies().stream()
                .filter(subtopology -> subtopology.sourceTopics().contains(topic))
                .map(StreamsGroupSubtopologyDescription::subtopologyId)
                .collect(Collectors.toSet());
        return group.members().stream()
                .flatMap(member -> member.assignment().activeTasks().stream())
                .filter(tasks -> readingTopic.contains(tasks.subtopologyId()))
                .flatMap(tasks -> tasks.partitions().stream())
                .collect(Collectors.toSet());
    }
}
