package scripts.lib.checks.delivery;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import scripts.lib.checks.delivery.ConsumerLedger.GroupCommits;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.core.util.Checksum;
import scripts.lib.core.util.OffsetRanges;

/** Searches the records that a group received from one topic for the keys and values of failed writes. */
final class InputSearch extends LogCheck {
    private final GroupCommits commits;
    private final Set<Long> wanted;
    private final Map<Integer, OffsetRanges> delivered = new HashMap<>();

    /** For each checksum, the offsets of the matches that the group has committed past, by partition. */
    private final Map<Long, Map<Integer, LongSummaryStatistics>> committedMatches = new HashMap<>();

    private final Set<Long> uncommittedMatches = new HashSet<>();
    private boolean hasUncommittedRecord;

    /** @param wanted checksums of keys and values */
    InputSearch(GroupCommits commits, ConsumerLedger ledger, Set<Long> wanted) {
        this.commits = commits;
        this.wanted = wanted;
        topic = commits.topic;
        topicId = commits.topicId;

        for (ConsumerLedger.Consumer consumer : ledger.consumers) {
            for (int partition :
                    consumer.deliveries().getOrDefault(topic, Map.of()).keySet()) {
                ledger.deliveries(commits, partition, reader -> reader == consumer && reader.mayReadFor(commits.group))
                        .forEach(range -> delivered
                                .computeIfAbsent(partition, unused -> new OffsetRanges())
                                .add(range));
            }
        }
    }

    boolean hasCommittedMatch(long checksum) {
        return committedMatches.containsKey(checksum);
    }

    boolean hasUncommittedMatch(long checksum) {
        return uncommittedMatches.contains(checksum);
    }

    /** Returns true if the group received a record that it will read again at its next start. */
    boolean hasUncommittedRecord() {
        return hasUncommittedRecord;
    }

    /**
     * Returns true if the group received the write's possible sources among the committed matches again. Matches that
     * it had committed before the write failed don't have to be repeated if there is a later one.
     */
    boolean hasRereadMatches(long checksum, WitnessedWrite write) {
        return committedMatches.getOrDefault(checksum, Map.of()).entrySet().stream()
                .allMatch(match -> commits.rereads.stream()
                        .anyMatch(reread -> reread.partition() == match.getKey()
                                && reread.atMicros() > write.sentAtMicros()
                                && reread.offset()
                                        <= (reread.commits() <= write.commits()
                                                ? match.getValue().getMax()
                                                : match.getValue().getMin())));
    }

    @Override
    public long startOf(int partition) {
        return delivered.containsKey(partition) ? delivered.get(partition).first() : Long.MAX_VALUE;
    }

    @Override
    protected long endOf(int partition, long end) {
        return delivered.containsKey(partition)
                ? Math.min(end, delivered.get(partition).last() + 1)
                : 0;
    }

    @Override
    protected Long valueOf(ByteBuffer data) {
        return Checksum.of(data);
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> record) {
        if (!contains(delivered, record)) {
            return;
        }

        boolean isCommitted = contains(commits.confirmed, record) || contains(commits.uncertain, record);
        hasUncommittedRecord |= !isCommitted;

        Long key = record.key() == null ? null : Checksum.of(ByteBuffer.wrap(record.key()));
        for (Long checksum : new Long[] {key, record.value()}) {
            if (checksum == null || !wanted.contains(checksum)) {
                continue;
            }

            if (isCommitted) {
                committedMatches
                        .computeIfAbsent(checksum, unused -> new HashMap<>())
                        .computeIfAbsent(record.partition(), unused -> new LongSummaryStatistics())
                        .accept(record.offset());
            } else {
                uncommittedMatches.add(checksum);
            }
        }
    }

    private static boolean contains(Map<Integer, OffsetRanges> offsets, ConsumerRecord<?, ?> record) {
        return offsets.containsKey(record.partition())
                && offsets.get(record.partition()).contains(record.offset());
    }
}
