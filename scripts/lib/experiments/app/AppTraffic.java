package scripts.lib.experiments.app;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** What the proxies have learned from the requests of all instances. This class is thread-safe. */
public final class AppTraffic {
    /** This is the default of both group protocols. Only the classic protocol reveals the actual value. */
    private static final Duration DEFAULT_SESSION_TIMEOUT = Duration.ofSeconds(45);

    public final OutputWrites writes = new OutputWrites();

    final Set<TopicPartition> fetchedPartitions = ConcurrentHashMap.newKeySet();

    /** Maps a group to the partitions for which it has fetched or committed offsets. */
    final Map<String, Set<TopicPartition>> partitionsByGroup = new ConcurrentSkipListMap<>();

    /** The groups that have tried to commit an offset of the input topic. */
    final SortedSet<String> inputGroups = new ConcurrentSkipListSet<>();

    /** The consumer groups and Streams groups that an instance has joined. */
    final SortedSet<String> joinedGroups = new ConcurrentSkipListSet<>();

    final SortedSet<String> shareGroups = new ConcurrentSkipListSet<>();
    final SortedSet<String> writtenTopics = new ConcurrentSkipListSet<>();

    /** Maps a transactional ID to the number of the instance that initialized it last. */
    final Map<String, Integer> transactionOwners = new ConcurrentHashMap<>();

    /** True once the session of a dead or paused instance couldn't be ended early. */
    volatile boolean hasLingeringSession;

    volatile long lastWriteAtNanos = System.nanoTime();
    volatile boolean commitsInTransactions;
    volatile Duration transactionTimeout = Duration.ZERO;
    volatile Duration sessionTimeout = DEFAULT_SESSION_TIMEOUT;

    void addPartitions(String group, Collection<TopicPartition> partitions) {
        partitionsByGroup
                .computeIfAbsent(group, unused -> ConcurrentHashMap.newKeySet())
                .addAll(partitions);
    }

    /** Returns true if the application commits offsets of the input topic to Kafka. */
    public boolean commitsOffsets() {
        return !inputGroups.isEmpty();
    }

    public boolean commitsInTransactions() {
        return commitsInTransactions;
    }

    public Duration sessionTimeout() {
        return sessionTimeout;
    }

    public boolean hasWrittenSince(long nanoTime) {
        return lastWriteAtNanos - nanoTime > 0;
    }

    public SortedSet<String> writtenTopics() {
        return new TreeSet<>(writtenTopics);
    }

    /** Returns the group that reads the input, if the application has one. */
    public Optional<String> group() {
        return Stream.of(inputGroups, joinedGroups, shareGroups)
                .flatMap(Set::stream)
                .findFirst();
    }

    public boolean hasJoinedGroup() {
        return !joinedGroups.isEmpty();
    }
}
