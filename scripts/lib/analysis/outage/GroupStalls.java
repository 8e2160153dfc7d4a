package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.clients.group.ConsumerStallMeter;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.core.writes.Stall;
import scripts.lib.core.writes.StallMeter;

/**
 * Arranges the stalls that a group's meter has measured, and tells it which records still waited at the end. Times are
 * microseconds.
 */
final class GroupStalls {
    /** A record that is processed this long after it was sent is behind. */
    static final long BEHIND = 1_000_000;

    final Map<TopicPartition, Track> byPartition = new TreeMap<>(Writes.BY_NAME);

    /** When records waited and none at all was processed. */
    final Track all = new Track();

    /** The longest time from the send to the processing, among the records that were sent while the group was ready. */
    long slowestRecord;

    private final Map<TopicPartition, Partition> partitions = new HashMap<>();
    private final Map<Long, GroupEvent.Processed> byTime = new HashMap<>();
    private final NavigableSet<Long> starts = new TreeSet<>();
    private final ConsumerStallMeter consumerMeter;
    private final long begin;
    private final long settled;

    /** @param end when the group stopped, or when it or a writer was last heard of */
    GroupStalls(
            GroupHistory history,
            List<GroupHistory.Wait> waits,
            Writes writes,
            Map<TopicPartition, RunEvidence.Written> written,
            long end) {
        consumerMeter = history.stalls;
        settled = history.settledMicros();
        begin = Math.max(history.fullyAssignedMicros(), settled);
        waits.stream().limit(1).forEach(first -> starts.add(first.fromMicros()));
        history.unassignedPeriods().stream()
                .filter(GroupHistory.UnassignedPeriod::isStartup)
                .forEach(startup -> starts.add(startup.toMicros()));
        StallMeter meter = StallMeter.recorded(0, () -> Long.MIN_VALUE);
        meter.acknowledged(0, 0, 0);
        for (GroupHistory.Wait wait : waits) {
            add(wait);
            meter.acknowledged(0, wait.fromMicros() * 1000, wait.toMicros() * 1000);
            meter.acknowledged(
                    0, wait.endedBy().untilMicros() * 1000, wait.endedBy().untilMicros() * 1000);
        }

        for (Stall stall : meter.finish(0).stalls()) {
            if (stall.partition() == Stall.ALL_PARTITIONS) {
                all.add(new Wait(
                        Event.micros(stall.from()), Event.micros(stall.from().plus(stall.length())), true));
            }
        }
        addOpen(writes, written, end);
    }

    /** What was processed of a partition, for the first time. */
    private static final class Partition {
        private final List<GroupEvent.Processed> processed = new ArrayList<>();
        private long next;

        /** Whether the last acknowledged record was processed. */
        private boolean isDrained;
    }

    private void add(GroupHistory.Wait wait) {
        GroupEvent.Processed end = wait.endedBy();
        Partition partition = partitions.computeIfAbsent(end.partition(), p -> new Partition());
        byPartition
                .computeIfAbsent(end.partition(), _ -> new Track())
                .add(new Wait(wait.fromMicros(), wait.toMicros(), true));
        all.progress.add(wait.toMicros(), end.untilMicros());
        byTime.put(wait.toMicros(), end);
        if (end.sentMicros() >= Math.max(settled, starts.floor(end.timeMicros()))) {
            slowestRecord = Math.max(slowestRecord, end.timeMicros() - end.sentMicros());
        }

        if (end.offsets().first() >= partition.next) partition.processed.add(end);
        partition.next = end.offsets().last() + 1;
    }

    /** Returns what ended a wait; null if nothing did. */
    GroupEvent.Processed endOf(Wait wait) {
        return wait.ended() ? byTime.get(wait.to()) : null;
    }

    /** Adds the waits of records that were acknowledged and never processed. */
    private void addOpen(Writes writes, Map<TopicPartition, RunEvidence.Written> written, long end) {
        Set<String> topics =
                partitions.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        List<Long> openings = new ArrayList<>();
        writes.partitions.forEach((name, track) -> {
            if (topics.contains(name.topic())) {
                long sent = oldestWaitingSend(name, track, written.get(name));
                long since = sent == NEVER
                        ? NEVER
                        : consumerMeter.waiting(name, sent, end).fromMicros();
                boolean isOpen = since != NEVER && end - since >= Wait.MIN_STALL_MICROS;
                openings.add(isOpen ? since : NEVER);
                if (isOpen) {
                    byPartition.computeIfAbsent(name, _ -> new Track()).add(new Wait(since, end, false));
                }
            }
        });

        if (!openings.isEmpty() && !openings.contains(NEVER)) {
            all.add(new Wait(
                    Math.max(
                            all.lastProgress(),
                            openings.stream().min(Long::compare).orElseThrow()),
                    end,
                    false));
        }
    }

    /**
     * @param written null if the writer doesn't report offsets, so that only a later acknowledgement shows a backlog
     */
    private long oldestWaitingSend(TopicPartition name, Track writes, RunEvidence.Written written) {
        Partition partition = partitions.getOrDefault(name, new Partition());
        long last = consumerMeter.earliestStart(name);
        partition.isDrained =
                written == null ? writes.lastProgress() < last + BEHIND : written.offset() < partition.next;
        if (partition.isDrained || writes.lastProgress() < begin) {
            return NEVER;
        }

        if (writes.lastProgress() <= last) {
            // A running writer reports its coverage only once a second.
            return written == null ? last : written.at();
        }

        long acknowledged = writes.progress.next(last);
        return writes.after(last).stream().limit(1).mapToLong(Wait::from).reduce(acknowledged, Math::min);
    }

    /** Returns until when the records of a partition were behind after a wait; 0: never, NEVER: to the stream's end. */
    long behindUntil(TopicPartition name, Wait wait) {
        if (!wait.ended()) return NEVER;

        Partition partition = partitions.get(name);
        long behind = wait.length() < BEHIND ? 0 : endOf(wait).untilMicros();
        for (GroupEvent.Processed records :
                TimeIndex.after(partition.processed, wait.to() - 1, GroupEvent.Processed::timeMicros)) {
            if (records.timeMicros() - records.sentMicros() < BEHIND) return behind;
            behind = records.untilMicros();
        }
        return behind == 0 || partition.isDrained ? behind : NEVER;
    }
}
