package scripts.lib.checks.delivery;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.core.util.OffsetRanges;

/**
 * Finds out whether a log has lost records that a group had received. Other records then get the same offsets, so a
 * delivered offset no longer shows that the group received the record. Such a record has a later leader epoch.
 */
final class ReusedOffsets extends LogCheck {
    private final Map<Integer, OffsetRanges> committed;
    private final Map<Integer, NavigableMap<Integer, Long>> deliveredEpochEnds = new HashMap<>();

    ReusedOffsets(ConsumerLedger.GroupCommits commits, ConsumerLedger ledger) {
        topic = commits.topic;
        topicId = commits.topicId;
        committed = commits.confirmed;

        committed
                .keySet()
                .forEach(partition -> deliveredEpochEnds.put(partition, ledger.deliveredEpochEnds(commits, partition)));
        deliveredEpochEnds.values().removeIf(Map::isEmpty);
    }

    boolean needsLog() {
        return !deliveredEpochEnds.isEmpty();
    }

    @Override
    public String isolation() {
        return "read_uncommitted";
    }

    @Override
    public long startOf(int partition) {
        return deliveredEpochEnds.containsKey(partition)
                ? committed.get(partition).first()
                : Long.MAX_VALUE;
    }

    @Override
    protected long endOf(int partition, long end) {
        return Math.min(end, deliveredEndBefore(partition, Integer.MAX_VALUE));
    }

    @Override
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        ends.forEach((partition, end) -> {
            if (end < deliveredEndBefore(partition.partition(), Integer.MAX_VALUE)) {
                reportReuse(partition.partition());
            }
        });
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> record) {
        record.leaderEpoch()
                .filter(epoch -> record.offset() < deliveredEndBefore(record.partition(), epoch))
                .ifPresent(epoch -> reportReuse(record.partition()));
    }

    /** Returns the end of the committed offsets that the group received from the epochs before this one. */
    private long deliveredEndBefore(int partition, int epoch) {
        if (!deliveredEpochEnds.containsKey(partition)) {
            return 0;
        }

        long end = deliveredEpochEnds.get(partition).headMap(epoch).values().stream()
                .reduce(0L, Math::max);
        return Math.min(end, committed.get(partition).last() + 1);
    }

    private void reportReuse(int partition) {
        incomplete.add("partition " + partition + " has lost records that the group had received, so the group may"
                + " skip the records that reuse their offsets");
    }
}
