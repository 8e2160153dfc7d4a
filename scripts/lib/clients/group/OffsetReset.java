package scripts.lib.clients.group;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** Has a group begin with what is written from now on, whatever an earlier group of its name has left. */
public final class OffsetReset {
    /** A killed member of the lab's group belongs to it until its session ends, after 10 s. */
    private static final Duration LEAVING = Duration.ofSeconds(12);

    private static final long LOOK_MS = 100;

    private final Admin admin;
    private final String topic;
    private final Duration patience;

    public OffsetReset(Admin admin, String topic) {
        this(admin, topic, LEAVING);
    }

    /** @param patience for members that are leaving */
    OffsetReset(Admin admin, String topic, Duration patience) {
        this.admin = admin;
        this.topic = topic;
        this.patience = patience;
    }

    /** Returns the group's name. Where others use it, that is NAME-2, or the next one that is free. */
    public String begin(String name) throws Exception {
        long deadline = System.nanoTime() + patience.toNanos();
        String free = name;
        for (int number = 2; !beginsAtEnds(free); ) {
            if (System.nanoTime() - deadline < 0) {
                Thread.sleep(LOOK_MS);
            } else {
                free = name + "-" + number++;
            }
        }
        return free;
    }

    /** Commits the topic's ends for a group. Returns whether that was possible: others may use it. */
    private boolean beginsAtEnds(String group) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> ends = new HashMap<>();
        new GroupOffsets(admin, group, topic, false)
                .ends(OffsetSpec.latest())
                .forEach((partition, end) -> ends.put(partition, new OffsetAndMetadata(end)));
        try {
            admin.alterConsumerGroupOffsets(group, ends).all().get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownMemberIdException) {
                return false; // it has members
            }
            // A group of another kind has the name.
            if (e.getCause() instanceof GroupIdNotFoundException) {
                return deletesShareGroup(group) && beginsAtEnds(group);
            }
            throw e;
        }
    }

    /** Deletes a share group without members that has read no other topic. Returns whether it was one. */
    private boolean deletesShareGroup(String group) throws Exception {
        try {
            var offsets = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
            boolean isOfTopic = offsets.partitionsToOffsetInfo(group).get().keySet().stream()
                    .allMatch(partition -> partition.topic().equals(topic));
            if (isOfTopic) {
                admin.deleteShareGroups(List.of(group)).all().get();
            }
            return isOfTopic;
        } catch (ExecutionException e) {
            boolean isUsed = e.getCause() instanceof GroupNotEmptyException;
            if (isUsed || e.getCause() instanceof GroupIdNotFoundException) {
                return false;
            }
            throw e;
        }
    }
}
