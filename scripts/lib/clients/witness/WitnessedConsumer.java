package scripts.lib.clients.witness;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.events.EventFields;

/** The consumers that share one client ID, with their groups and the offsets that were delivered to them. */
final class WitnessedConsumer {
    /** The placeholder group name that is used if the client fetches before it has used any group. */
    private static final String NO_GROUP = "";

    /** Ledger lines use this number to refer to the consumer's header line. */
    final int number;

    private final LedgerLines lines;
    private final Topics topics;
    private final Set<String> groups = new HashSet<>();
    private final Set<String> memberIds = new HashSet<>();

    /** How many connections began to read each partition without continuing an earlier fetch. */
    private final Map<Partition, Integer> readerCounts = new HashMap<>();

    private final Map<Partition, Long> firstOffsets = new HashMap<>();
    private final Map<Partition, GrowingRanges> delivered = new HashMap<>();
    private final Map<Partition, Long> offsetsAwaitingRecords = new HashMap<>();

    /** The offset after the last delivered record of each leader epoch, since the previous flush. */
    private final Map<Partition, Map<Integer, Long>> epochEnds = new HashMap<>();

    WitnessedConsumer(int number, LedgerLines lines, Topics topics) {
        this.number = number;
        this.lines = lines;
        this.topics = topics;
    }

    void addGroup(String group) {
        if (groups.add(group)) {
            lines.write(new EventFields().with("consumer", number).with("group", group));
        }
    }

    Set<String> groups() {
        return groups;
    }

    /** A member's first request to join has no member ID yet. */
    void addMember(String memberId) {
        if (!memberId.isEmpty()) {
            memberIds.add(memberId);
        }
    }

    void addReader(Partition partition, long offset) {
        readerCounts.merge(partition, 1, Integer::sum);
        firstOffsets.putIfAbsent(partition, offset);
    }

    /** Returns the first fetch offset, unless several consumers may have read the partition. */
    Optional<Long> onlyStart(Partition partition) {
        return Optional.ofNullable(firstOffsets.get(partition)).filter(offset -> readerCounts.get(partition) == 1);
    }

    /**
     * Returns true if the client ID has several groups, or if the partition has more readers than there are members.
     */
    boolean isShared(Partition partition) {
        return groups.size() > 1
                || (!memberIds.isEmpty() && readerCounts.getOrDefault(partition, 0) > memberIds.size());
    }

    /** Records a fetch. Returns true if it starts at a new position instead of continuing an earlier fetch. */
    boolean onFetch(Partition partition, long offset) {
        if (groups.isEmpty()) {
            addGroup(NO_GROUP);
        }
        if (!delivered.containsKey(partition)) {
            offsetsAwaitingRecords.put(partition, offset);
        }

        return delivered.computeIfAbsent(partition, this::newRanges).openIfAbsent(offset);
    }

    void onDelivery(Partition partition, long startOffset, long endOffset) {
        offsetsAwaitingRecords.remove(partition);
        delivered.computeIfAbsent(partition, this::newRanges).add(startOffset, endOffset);
    }

    void onEpochsDelivered(Partition partition, Map<Integer, Long> endsByEpoch) {
        Map<Integer, Long> ends = epochEnds.computeIfAbsent(partition, unused -> new TreeMap<>());
        endsByEpoch.forEach((epoch, end) -> ends.merge(epoch, end, Math::max));
    }

    /** Returns the first fetch offset of each partition that hasn't delivered any records yet. */
    Map<Partition, Long> offsetsAwaitingRecords() {
        return offsetsAwaitingRecords;
    }

    boolean hasFetched(TopicIncarnation topic) {
        return delivered.keySet().stream().anyMatch(partition -> partition.topic() == topic);
    }

    /** A client that has fetched without a known group may read for any group. */
    boolean mayReadFor(String group) {
        return groups.contains(group) || groups.contains(NO_GROUP);
    }

    /** Returns the client's group if all of its fetches can be attributed to a single group. */
    Optional<String> onlyGroup() {
        if (groups.size() != 1) {
            return Optional.empty();
        }
        return groups.stream().filter(group -> !group.isEmpty()).findFirst();
    }

    void flush() {
        delivered.values().forEach(GrowingRanges::flush);
        epochEnds.forEach((partition, ends) -> ends.forEach((epoch, end) ->
                lines.write(newLine(partition).with("epoch", epoch).with("before", end))));
        epochEnds.clear();
    }

    private EventFields newLine(Partition partition) {
        return topics.addPartitionFields(new EventFields().with("consumer", number), partition);
    }

    private GrowingRanges newRanges(Partition partition) {
        return new GrowingRanges((startOffset, endOffset) ->
                lines.write(newLine(partition).with("delivered", List.of(startOffset, endOffset))));
    }
}
