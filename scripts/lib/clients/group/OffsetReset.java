package scripts.lib.clients.group;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/**
 * Moves a consumer group's offsets to the end of a topic. The group then reads only new records, regardless of the
 * offsets that an earlier group with the same name committed.
 */
public final class OffsetReset {
    /** A killed member of the built-in group stays in the group until its session expires after 10 seconds. */
    private static final Duration DEFAULT_LEAVE_TIMEOUT = Duration.ofSeconds(12);

    private static final long POLL_INTERVAL_MS = 100;

    private final Admin admin;
    private final String topic;
    private final Duration leaveTimeout;

    public OffsetReset(Admin admin, String topic) {
        this(admin, topic, DEFAULT_LEAVE_TIMEOUT);
    }

    /** @param leaveTimeout how long to wait for the group's existing members to leave */
    OffsetReset(Admin admin, String topic, Duration leaveTimeout) {
        this.admin = admin;
        this.topic = topic;
        this.leaveTimeout = leaveTimeout;
    }

    /**
     * Resets a group and returns its name. If the preferred name is still in use after the timeout, this uses the first
     * free name among NAME-2, NAME-3, and so on.
     */
    public String resetToEnd(String preferredName) throws Exception {
        return firstUsableName(preferredName, group -> tryCommit(group, endOffsets()));
    }

    /** Chooses a name in the same way, but doesn't create a group. Pass the name to {@link #tryCommit} later. */
    public String findUnusedName(String preferredName) throws Exception {
        return firstUsableName(preferredName, this::isUnused);
    }

    public Map<TopicPartition, Long> endOffsets() throws Exception {
        return new GroupOffsets(admin, "", topic, false).ends(OffsetSpec.latest());
    }

    private interface NameTest {
        boolean isUsable(String group) throws Exception;
    }

    private boolean isUnused(String group) throws ExecutionException, InterruptedException {
        for (GroupListing listing : admin.listGroups().valid().get()) {
            if (listing.groupId().equals(group)) {
                boolean isShareGroup = listing.type().equals(Optional.of(GroupType.SHARE));
                return isShareGroup
                        ? tryDeleteShareGroup(group)
                        : listing.groupState().equals(Optional.of(GroupState.EMPTY));
            }
        }
        return true;
    }

    private String firstUsableName(String preferredName, NameTest test) throws Exception {
        long deadlineNanos = System.nanoTime() + leaveTimeout.toNanos();
        String group = preferredName;
        int nextSuffix = 2;

        while (!test.isUsable(group)) {
            if (System.nanoTime() - deadlineNanos < 0) {
                Thread.sleep(POLL_INTERVAL_MS);
            } else {
                group = preferredName + "-" + nextSuffix;
                nextSuffix++;
            }
        }
        return group;
    }

    /** Commits offsets for a group. Returns false if the group's name is in use. */
    public boolean tryCommit(String group, Map<TopicPartition, Long> offsets)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> endOffsets = new HashMap<>();
        offsets.forEach((partition, offset) -> endOffsets.put(partition, new OffsetAndMetadata(offset)));

        try {
            admin.alterConsumerGroupOffsets(group, endOffsets).all().get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownMemberIdException) {
                // Kafka returns this error if the group still has members.
                return false;
            }
            if (e.getCause() instanceof GroupIdNotFoundException) {
                // Kafka returns this error if the name belongs to a different type of group.
                return tryDeleteShareGroup(group) && tryCommit(group, offsets);
            }
            throw e;
        }
    }

    /** Deletes the group if it is an empty share group that hasn't read other topics. Returns true on success. */
    private boolean tryDeleteShareGroup(String group) throws ExecutionException, InterruptedException {
        try {
            var response = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
            Set<TopicPartition> partitions =
                    response.partitionsToOffsetInfo(group).get().keySet();
            if (partitions.stream().anyMatch(partition -> !partition.topic().equals(topic))) {
                return false;
            }

            admin.deleteShareGroups(List.of(group)).all().get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof GroupNotEmptyException || e.getCause() instanceof GroupIdNotFoundException) {
                return false;
            }
            throw e;
        }
    }
}
