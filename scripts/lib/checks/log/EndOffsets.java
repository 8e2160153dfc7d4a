package scripts.lib.checks.log;

import java.util.*;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.Cli;

/** Where all topics of a cluster end at a moment, but internal ones. A partition that does not answer is left out. */
public record EndOffsets(Map<TopicPartition, Long> offsets) {
    public static EndOffsets now(Cli.Common common) throws Exception {
        try (Admin admin = common.admin()) {
            Set<String> names = admin.listTopics().names().get();
            Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
            admin.describeTopics(names)
                    .allTopicNames()
                    .get()
                    .forEach((name, topic) -> topic.partitions()
                            .forEach(p -> wanted.put(new TopicPartition(name, p.partition()), OffsetSpec.latest())));
            return new EndOffsets(TopicQuery.answers(admin.listOffsets(wanted), wanted.keySet()));
        }
    }

    /** Returns the topics that have more records than at an earlier moment. */
    public Set<String> grownSince(EndOffsets before) {
        return offsets.entrySet().stream()
                .filter(end -> end.getValue() > before.offsets.getOrDefault(end.getKey(), 0L))
                .map(end -> end.getKey().topic())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
