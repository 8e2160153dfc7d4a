package scripts.crashtest.app.live;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.app.Traffic;
import scripts.lib.experiments.drill.ServiceAdvice;

/** What the proxies have learned from the requests of all instances. This class is thread-safe. */
final class AppTraffic implements Traffic {
    /** This is the default of both group protocols. Only the classic protocol reveals the actual value. */
    private static final Duration DEFAULT_SESSION_TIMEOUT = Duration.ofSeconds(45);

    /** Commits that are closer together may be the parts of one, with a request for each partition. */
    private static final Duration MIN_COMMIT_SPAN = Duration.ofSeconds(1);

    /** The partitions whose first or last offset the application has looked up. With an input topic, only its own. */
    final Set<TopicPartition> askedForEarliest = ConcurrentHashMap.newKeySet();

    final Set<TopicPartition> askedForLatest = ConcurrentHashMap.newKeySet();

    /** The offset after the last record that a fetch has carried, by input partition. */
    final Map<TopicPartition, Long> deliveredEnds = new ConcurrentHashMap<>();

    final Queue<ServiceAdvice.LongWait> longWaits = new ConcurrentLinkedQueue<>();

    final AtomicInteger evictions = new AtomicInteger();
    final AtomicLong deliveredRecords = new AtomicLong();

    final Set<TopicPartition> fetchedPartitions = ConcurrentHashMap.newKeySet();

    /** Maps a group to the partitions for which it has fetched or committed offsets. */
    final Map<String, Set<TopicPartition>> partitionsByGroup = new ConcurrentSkipListMap<>();

    /** The groups that have tried to commit an offset of the first input topic. */
    final SortedSet<String> inputGroups = new ConcurrentSkipListSet<>();

    /** The same for each input topic. */
    final Map<String, Set<String>> groupsByInputTopic = new ConcurrentHashMap<>();

    /** The consumer groups and Streams groups that an instance has joined. */
    final SortedSet<String> joinedGroups = new ConcurrentSkipListSet<>();

    final SortedSet<String> shareGroups = new ConcurrentSkipListSet<>();
    final SortedSet<String> writtenTopics = new ConcurrentSkipListSet<>();

    /** Maps a transactional ID to the number of the instance that initialized it last. */
    final Map<String, Integer> transactionOwners = new ConcurrentHashMap<>();

    /** True once the session of a dead or paused instance couldn't be ended early. */
    volatile boolean hasLingeringSession;

    /** True if the application keeps asking for the input's end offsets, and fetches only once there are records. */
    volatile boolean pollsEndOffsets;

    volatile boolean writesWithoutAllAcks;

    private final LongSummaryStatistics commitNanos = new LongSummaryStatistics();

    volatile long lastWriteAtNanos = System.nanoTime();
    volatile boolean commitsInTransactions;
    volatile Duration transactionTimeout = Duration.ZERO;
    volatile Duration sessionTimeout = DEFAULT_SESSION_TIMEOUT;

    void addPartitions(String group, Collection<TopicPartition> partitions) {
        partitionsByGroup
                .computeIfAbsent(group, unused -> ConcurrentHashMap.newKeySet())
                .addAll(partitions);
    }

    /** A share group's deliveries aren't followed. */
    boolean isDelivered(TopicPartition partition, long offset) {
        return usesShareGroup() || offset < deliveredEnds.getOrDefault(partition, 0L);
    }

    void addInputGroup(String topic, String group, boolean isFirstTopic) {
        groupsByInputTopic
                .computeIfAbsent(topic, unused -> ConcurrentHashMap.newKeySet())
                .add(group);
        if (isFirstTopic) {
            inputGroups.add(group);
        }
    }

    @Override
    public boolean commitsOffsets() {
        return !inputGroups.isEmpty();
    }

    @Override
    public long deliveredRecords() {
        return deliveredRecords.get();
    }

    @Override
    public boolean commitsInTransactions() {
        return commitsInTransactions;
    }

    @Override
    public Duration sessionTimeout() {
        return sessionTimeout;
    }

    @Override
    public boolean hasWrittenSince(long nanoTime) {
        return lastWriteAtNanos - nanoTime > 0;
    }

    @Override
    public SortedSet<String> writtenTopics() {
        return new TreeSet<>(writtenTopics);
    }

    @Override
    public Optional<String> group() {
        return Stream.of(inputGroups, joinedGroups, shareGroups)
                .flatMap(Set::stream)
                .findFirst();
    }

    @Override
    public boolean hasJoinedGroup() {
        return !joinedGroups.isEmpty();
    }

    @Override
    public boolean usesShareGroup() {
        return !shareGroups.isEmpty();
    }

    @Override
    public boolean writesWithoutAllAcks() {
        return writesWithoutAllAcks;
    }

    @Override
    public boolean commitsOffsetsOfAll(List<String> topics) {
        return groupsByInputTopic.keySet().containsAll(topics);
    }

    @Override
    public boolean usesGroupOffsets() {
        return !partitionsByGroup.isEmpty();
    }

    @Override
    public boolean hasLingeringSession() {
        return hasLingeringSession;
    }

    @Override
    public Duration transactionTimeout() {
        return transactionOwners.isEmpty() ? Duration.ZERO : transactionTimeout;
    }

    synchronized boolean hasCommittedWithin(Duration time) {
        return commitNanos.getCount() > 0 && System.nanoTime() - commitNanos.getMax() < time.toNanos();
    }

    synchronized void onCommit() {
        commitNanos.accept(System.nanoTime());
    }

    @Override
    public synchronized boolean hasCommittedRepeatedly() {
        return commitNanos.getCount() > 1 && commitNanos.getMax() - commitNanos.getMin() > MIN_COMMIT_SPAN.toNanos();
    }

    /** Call this before the first record is fed. A consumer without a committed offset then looks up where to start. */
    boolean startsAtLatest() {
        return !pollsEndOffsets
                && !partitionsByGroup.isEmpty()
                && !askedForLatest.isEmpty()
                && askedForEarliest.isEmpty();
    }

    List<String> fetchedTopics() {
        return fetchedPartitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .toList();
    }
}
