package scripts.lib.analysis.outage;

import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.clients.group.GroupEvent;
import scripts.lib.clients.group.GroupHistory;

/** When records waited for a consumer group, with those that still waited at the end. Times are microseconds. */
final class GroupStalls {
    /** A record that is processed this long after it was sent is behind. */
    static final long BEHIND = 1_000_000;

    final Map<TopicPartition, List<SendTimes.Wait>> byPartition = new TreeMap<>(OutageStream.BY_NAME);
    /** When records waited and none at all was processed. */
    final List<SendTimes.Wait> all;

    private final Map<TopicPartition, Partition> partitions = new HashMap<>();
    private final Map<Long, GroupEvent.Processed> byTime = new HashMap<>();
    private final SendTimes times = new SendTimes();
    private final long begin;

    /** @param lastSign when the group was last heard of */
    GroupStalls(GroupHistory history, List<GroupHistory.Wait> waits, OutageStream stream, long lastSign) {
        begin = history.fullyAssignedMicros();
        waits.forEach(this::add);
        all = new ArrayList<>(times.waits(0).stream().toList());
        addOpen(stream, history.stopMicros(), lastSign);
    }

    /** What was processed of a partition, for the first time. */
    private static final class Partition {
        private final List<GroupEvent.Processed> processed = new ArrayList<>();
        private long next;
        private long until;
        /** Whether the last acknowledged record was processed. */
        private boolean isDrained;
    }

    private void add(GroupHistory.Wait wait) {
        GroupEvent.Processed end = wait.endedBy();
        Partition partition = partitions.computeIfAbsent(end.partition(), p -> new Partition());
        byPartition
                .computeIfAbsent(end.partition(), p -> new ArrayList<>())
                .add(new SendTimes.Wait(wait.fromMicros(), wait.toMicros(), true, wait.previousProcessedMicros()));
        times.acknowledged(wait.fromMicros(), wait.toMicros());
        times.acknowledged(end.untilMicros(), end.untilMicros());
        byTime.put(wait.toMicros(), end);
        if (end.offsets().first() >= partition.next) partition.processed.add(end);
        partition.next = end.offsets().last() + 1;
        partition.until = Math.max(partition.until, end.untilMicros());
    }

    /** Returns what ended a wait; null if nothing did. */
    GroupEvent.Processed endOf(SendTimes.Wait wait) {
        return wait.ended() ? byTime.get(wait.to()) : null;
    }

    // ---- What still waited at the end ----

    /** Adds the waits of records that were acknowledged and never processed. */
    private void addOpen(OutageStream stream, Long over, long lastSign) {
        Set<String> topics = new HashSet<>();
        partitions.keySet().forEach(partition -> topics.add(partition.topic()));
        List<SendTimes.Wait> open = new ArrayList<>();
        int consumed = 0;
        for (TopicPartition name : stream.sends.keySet()) {
            if (topics.contains(name.topic())) {
                consumed++;
                long end = over == null ? Math.max(lastSign, stream.endOf(name.topic())) : over;
                open(name, stream.sends.get(name), end).ifPresent(open::add);
            }
        }
        if (!open.isEmpty() && open.size() == consumed) addOpenForAll(open);
    }

    private Optional<SendTimes.Wait> open(TopicPartition name, SendTimes sends, long end) {
        Partition partition = partitions.getOrDefault(name, new Partition());
        partition.isDrained = sends.lastOffset() >= 0 && sends.lastOffset() < partition.next;
        long last = Math.max(partition.until, begin);
        long sent = sends.firstAcknowledgedSend(last);
        long since = sent == SendTimes.NEVER ? last : sent;
        boolean isProcessed = sends.lastOffset() < partition.next || sends.lastAcknowledgement() < begin;
        if (isProcessed || end - since < OutageWaits.NOTICEABLE) return Optional.empty();
        SendTimes.Wait wait = new SendTimes.Wait(since, end, false, last);
        byPartition.computeIfAbsent(name, p -> new ArrayList<>()).add(wait);
        return Optional.of(wait);
    }

    private void addOpenForAll(List<SendTimes.Wait> open) {
        long last = partitions.values().stream()
                .mapToLong(partition -> partition.until)
                .max()
                .orElse(begin);
        long since = open.stream().mapToLong(SendTimes.Wait::from).min().orElse(last);
        long end = open.stream().mapToLong(SendTimes.Wait::to).max().orElse(last);
        all.add(new SendTimes.Wait(Math.max(last, since), end, false, last));
    }

    // ---- How far behind ----

    /** Returns until when the records of a partition were behind after a wait; 0: never, NEVER: to the stream's end. */
    long behindUntil(TopicPartition name, SendTimes.Wait wait) {
        if (!wait.ended()) return OutageStream.NEVER;
        Partition partition = partitions.get(name);
        long behind = wait.length() < BEHIND ? 0 : endOf(wait).untilMicros();
        for (GroupEvent.Processed records : partition.processed) {
            if (records.timeMicros() < wait.to()) continue;
            if (records.timeMicros() - records.sentMicros() < BEHIND) return behind;
            behind = records.untilMicros();
        }
        return behind == 0 || partition.isDrained ? behind : OutageStream.NEVER;
    }
}
