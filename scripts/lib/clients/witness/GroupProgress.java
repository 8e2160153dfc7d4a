package scripts.lib.clients.witness;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.core.util.Reporter;

/**
 * Reports when a group's records are delivered and committed. A program processes a record between the two, so the
 * stalls of both limit its own. This class is thread-safe.
 */
public final class GroupProgress {
    /** Closer deliveries can't hide a stall, and share an event. */
    private static final long MIN_REPORT_INTERVAL_MICROS = 50_000;

    /** If a group never commits, the timestamps of further records are left out, which only lengthens its stalls. */
    private static final int MAX_UNCOMMITTED_BATCHES = 100_000;

    /** The history of the deliveries gives the lowest value of a stall, and that of the commits the highest. */
    public final GroupHistory deliveries = new GroupHistory();

    public final GroupHistory commits = new GroupHistory();

    private final Predicate<Client> isOfGroup;
    private final Map<TopicPartition, Lane> lanes = new HashMap<>();
    private volatile Optional<Subject> subject = Optional.empty();

    private record Subject(String group, String topic, Reporter reporter) {}

    private static final class Lane {
        /** Maps the first offset of each batch to its timestamp in microseconds. */
        private final NavigableMap<Long, Long> uncommitted = new TreeMap<>();

        private long committedEnd;
        private long reportedEnd;
        private long reportedMicros;
        private Optional<GroupEvent.Processed> unreported = Optional.empty();
    }

    /** @param isInGroup tells whether a client belongs to a group */
    GroupProgress(BiPredicate<Client, String> isInGroup) {
        isOfGroup = client -> isInGroup.test(client, subject.orElseThrow().group);
    }

    /** Starts to report the progress of one group in one topic. */
    public void follow(String group, String topic, Reporter reporter) {
        subject = Optional.of(new Subject(group, topic, reporter));
    }

    private boolean isFollowed(Partition partition) {
        return subject.filter(followed -> followed.topic.equals(partition.topic().name))
                .isPresent();
    }

    private static TopicPartition nameOf(Partition partition) {
        return new TopicPartition(partition.topic().name, partition.number());
    }

    void onDelivery(Client client, Partition partition, long fetchOffset, MemoryRecords records) {
        if (isFollowed(partition) && isOfGroup.test(client)) {
            addDelivery(nameOf(partition), fetchOffset, records);
        }
    }

    private synchronized void addDelivery(TopicPartition partition, long fetchOffset, MemoryRecords records) {
        Lane lane = lanes.computeIfAbsent(partition, _ -> new Lane());
        long deliveredEnd =
                lane.unreported.map(last -> last.offsets().last() + 1).orElse(lane.reportedEnd);
        OptionalLong oldestMicros = OptionalLong.empty();
        long end = deliveredEnd;
        for (RecordBatch batch : records.batches()) {
            if (batch.nextOffset() > end) {
                long sentMicros = 1_000 * timestampOf(batch);
                oldestMicros = OptionalLong.of(oldestMicros.orElse(sentMicros));
                if (lane.uncommitted.size() < MAX_UNCOMMITTED_BATCHES) {
                    lane.uncommitted.put(batch.baseOffset(), sentMicros);
                }
                end = batch.nextOffset();
            }
        }
        if (oldestMicros.isEmpty()) {
            return;
        }

        long first = lane.reportedEnd == 0 ? Math.min(fetchOffset, end - 1) : lane.reportedEnd;
        var delivery = progress(partition, first, end, oldestMicros.getAsLong());
        if (delivery.timeMicros() - lane.reportedMicros < MIN_REPORT_INTERVAL_MICROS) {
            lane.unreported = Optional.of(delivery);
            return;
        }
        reportDelivery(lane);
        lane.unreported =
                Optional.of(progress(partition, Math.max(first, lane.reportedEnd), end, oldestMicros.getAsLong()));
        reportDelivery(lane);
    }

    private static long timestampOf(RecordBatch batch) {
        return batch instanceof DefaultRecordBatch current && batch.timestampType() == TimestampType.CREATE_TIME
                ? current.baseTimestamp()
                : batch.maxTimestamp();
    }

    private static GroupEvent.Processed progress(TopicPartition partition, long first, long end, long sentMicros) {
        long nowMicros = Event.micros(Instant.now());
        var offsets = new GroupEvent.Offsets(first, end - 1, GroupEvent.Offsets.UNKNOWN_EPOCH);
        return new GroupEvent.Processed(partition, offsets, sentMicros, nowMicros, nowMicros);
    }

    private void reportDelivery(Lane lane) {
        lane.unreported.ifPresent(delivery -> {
            deliveries.accept(delivery);
            subject.orElseThrow().reporter.emit("delivered", fieldsOf(delivery));
            lane.reportedEnd = delivery.offsets().last() + 1;
            lane.reportedMicros = delivery.timeMicros();
        });
        lane.unreported = Optional.empty();
    }

    synchronized void onCommitStored(String group, Partition partition, long offset) {
        Lane lane = lanes.get(nameOf(partition));
        if (lane == null || !subject.orElseThrow().group.equals(group) || lane.uncommitted.isEmpty()) {
            return;
        }

        long first = Math.max(lane.committedEnd, lane.uncommitted.firstKey());
        if (offset > first) {
            var commit = progress(
                    nameOf(partition),
                    first,
                    offset,
                    lane.uncommitted.floorEntry(first).getValue());
            commits.accept(commit);
            subject.orElseThrow().reporter.emit("committed", fieldsOf(commit));
            lane.committedEnd = offset;
            lane.uncommitted.headMap(lane.uncommitted.floorKey(offset)).clear();
        }
    }

    private Object[] fieldsOf(GroupEvent.Processed records) {
        return new EventFields()
                .with("group", subject.orElseThrow().group)
                .with("topic", records.partition().topic())
                .with("partition", records.partition().partition())
                .with("offset", records.offsets().last())
                .with("records", records.offsets().last() - records.offsets().first() + 1)
                .with("from", Event.instant(records.timeMicros()).toString())
                .with("sent", Event.instant(records.sentMicros()).toString())
                .toArray();
    }

    /** Reports the last deliveries. */
    synchronized void finish() {
        lanes.values().forEach(this::reportDelivery);
    }
}
