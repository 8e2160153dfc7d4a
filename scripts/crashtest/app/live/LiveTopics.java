package scripts.crashtest.app.live;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.app.InputTopics;
import scripts.crashtest.input.TopicChannel;

/** The input topics on a real cluster. */
record LiveTopics(Admin admin, List<String> names, TopicChannel channel, AppOffsets offsets, AppTraffic traffic)
        implements InputTopics {
    @Override
    public Optional<Long> committedOffset(TopicPartition partition) {
        return offsets.ofInput(partition);
    }

    @Override
    public boolean hasCommit(TopicPartition partition) {
        return offsets.hasInputCommit(partition);
    }

    @Override
    public Map<String, Long> currentOffsets() throws InterruptedException {
        offsets.refresh();
        Map<String, Long> committed = new TreeMap<>();
        for (TopicPartition partition : channel.allPartitions()) {
            offsets.ofInput(partition).ifPresent(offset -> committed.put(partition.toString(), offset));
        }
        return committed;
    }

    @Override
    public boolean tryCommit(TopicPartition partition, long offset) throws InterruptedException {
        try {
            for (String group : traffic.inputGroups) {
                admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                        .all()
                        .get();
            }
            return true;
        } catch (ExecutionException e) {
            return false;
        }
    }

    @Override
    public void addPartitions(int count) throws InterruptedException, ExecutionException {
        int total = channel.partitionCount() + count;
        admin.createPartitions(names.stream()
                        .collect(Collectors.toMap(topic -> topic, topic -> NewPartitions.increaseTo(total))))
                .all()
                .get();
        channel.spreadOver(total);
    }

    @Override
    public int recordsToCoverPartitions(int end) {
        return channel.recordsToCoverPartitions(end);
    }

    @Override
    public int partitionOf(int index) {
        return channel.partitionOf(index);
    }
}
