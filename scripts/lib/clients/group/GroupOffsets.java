package scripts.lib.clients.group;

import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.cli.Cli;

/** What a group has committed of a topic, and how far that is from the log's end. */
public final class GroupOffsets {
    private final Admin admin;
    private final String group;
    private final String topic;
    private final boolean isShareGroup;

    public GroupOffsets(Admin admin, String group, String topic, boolean isShareGroup) {
        this.admin = admin;
        this.group = group;
        this.topic = topic;
        this.isShareGroup = isShareGroup;
    }

    /** Returns the topic's partitions. Throws an Exit if there is no such topic. */
    List<TopicPartition> partitions() throws Exception {
        return describe().partitions().stream()
                .map(p -> new TopicPartition(topic, p.partition()))
                .toList();
    }

    /** Returns what tells the topic from others that have or had its name. */
    String topicId() throws Exception {
        return describe().topicId().toString();
    }

    private TopicDescription describe() throws Exception {
        try {
            return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                throw new Cli.Exit(
                        1, "Topic " + topic + " does not exist. Create it with: ./jbang create-topic " + topic);
            }
            throw e;
        }
    }

    /** Returns the committed offset of each partition that has one; of a share group, where its records begin. */
    public Map<TopicPartition, Long> committed() throws Exception {
        try {
            Map<TopicPartition, Long> offsets = isShareGroup ? shareOffsets() : consumerOffsets();
            offsets.keySet().removeIf(p -> !p.topic().equals(topic));
            return offsets;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof GroupIdNotFoundException) return new HashMap<>();
            throw e;
        }
    }

    private Map<TopicPartition, Long> consumerOffsets() throws Exception {
        var all = admin.listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions().requireStable(true));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        all.partitionsToOffsetAndMetadata().get().forEach((p, committed) -> {
            if (committed != null) offsets.put(p, committed.offset());
        });
        return offsets;
    }

    /** A share group's start offset is written late. Without a lag, all that was there is acknowledged. */
    private Map<TopicPartition, Long> shareOffsets() throws Exception {
        Map<TopicPartition, Long> ends = ends(OffsetSpec.latest());
        var all = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        all.partitionsToOffsetInfo(group).get().forEach((p, info) -> {
            if (info != null && ends.containsKey(p)) {
                boolean hasNoLag = info.lag().orElse(-1L) == 0;
                offsets.put(p, hasNoLag ? ends.get(p) : info.startOffset());
            }
        });
        return offsets;
    }

    /** Returns the first offset of each partition, or the one after the last. */
    public Map<TopicPartition, Long> ends(OffsetSpec which) throws Exception {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        partitions().forEach(p -> asked.put(p, which));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (var end : admin.listOffsets(asked).all().get().entrySet()) {
            offsets.put(end.getKey(), end.getValue().offset());
        }
        return offsets;
    }

    /** Returns the end offsets of the partitions that have records. */
    Map<TopicPartition, Long> endsToCommit() throws Exception {
        Map<TopicPartition, Long> ends = ends(OffsetSpec.latest());
        Map<TopicPartition, Long> starts = ends(OffsetSpec.earliest());
        ends.keySet().removeIf(p -> starts.get(p) >= ends.get(p));
        return ends;
    }

    /** Returns true if the coordinator knows this many members, and waits for some of them to rejoin. */
    boolean isAwaitingRejoin(int members) throws InterruptedException {
        return isIn(GroupState.PREPARING_REBALANCE, members);
    }

    boolean isIn(GroupState state, int members) throws InterruptedException {
        try {
            ConsumerGroupDescription description = admin.describeConsumerGroups(List.of(group))
                    .describedGroups()
                    .get(group)
                    .get();
            return description.groupState() == state && description.members().size() >= members;
        } catch (ExecutionException e) {
            return false;
        }
    }

    /** Returns how many offsets the group is behind the log's end. */
    public long lag() throws Exception {
        return lags().values().stream().mapToLong(lag -> lag.end - lag.position).sum();
    }

    record Lag(long position, long end) {}

    /** Returns the partitions in which the group is behind the log's end. */
    Map<TopicPartition, Lag> lags() throws Exception {
        Map<TopicPartition, Long> committed = committed();
        Map<TopicPartition, Long> starts = ends(OffsetSpec.earliest());
        Map<TopicPartition, Lag> lags = new HashMap<>();
        ends(OffsetSpec.latest()).forEach((partition, end) -> {
            long position = Math.max(starts.get(partition), committed.getOrDefault(partition, 0L));
            if (position < end) {
                lags.put(partition, new Lag(position, end));
            }
        });
        return lags;
    }

    /** Has a share group begin here, where it has no offset yet: it would begin with what is written from now on. */
    void beginShareGroup(Map<TopicPartition, Long> starts) throws Exception {
        Map<TopicPartition, Long> missing = new HashMap<>(starts);
        missing.keySet().removeAll(committed().keySet());
        if (!missing.isEmpty())
            admin.alterShareGroupOffsets(group, missing).all().get();
    }
}
