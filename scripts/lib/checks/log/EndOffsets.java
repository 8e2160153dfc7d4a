package scripts.lib.checks.log;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.core.cli.Cli;

/** A snapshot of the end offsets of all non-internal topics. It omits partitions whose leader didn't respond. */
public record EndOffsets(Map<TopicPartition, Long> offsets) {
    public static EndOffsets fetch(Cli.Common common) throws Exception {
        try (Admin admin = common.admin()) {
            Set<String> names = admin.listTopics().names().get();
            Map<String, TopicDescription> topics =
                    admin.describeTopics(names).allTopicNames().get();

            Map<TopicPartition, OffsetSpec> request = new HashMap<>();
            topics.forEach((name, topic) -> {
                for (TopicPartitionInfo partition : topic.partitions()) {
                    request.put(new TopicPartition(name, partition.partition()), OffsetSpec.latest());
                }
            });
            return new EndOffsets(TopicQuery.answers(admin.listOffsets(request), request.keySet()));
        }
    }

    /** Returns the topics in which an end offset has advanced since the earlier snapshot. */
    public Set<String> topicsGrownSince(EndOffsets earlier) {
        return offsets.entrySet().stream()
                .filter(end -> end.getValue() > earlier.offsets.getOrDefault(end.getKey(), 0L))
                .map(end -> end.getKey().topic())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
