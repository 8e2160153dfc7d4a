package scripts.lib.analysis.outage;

import static scripts.lib.core.writes.Stall.ALL_PARTITIONS;
import static scripts.lib.core.writes.Stall.UNKNOWN_PARTITION;
import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.core.parsed.RunEvent.Coverage;
import scripts.lib.core.parsed.RunEvent.Stall;

/** Joins the evidence of all writers: when each partition acknowledged records, and when records waited for it. */
public final class Writes {
    /** If no writer sends for longer, that time doesn't count as available. */
    private static final long MAX_IDLE_MICROS = 60_000_000;

    static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    /**
     * One writer of one topic.
     *
     * @param waiting the stalls that still lasted at its latest report
     */
    public record Writer(String topic, long from, long to, boolean hasEnded, List<Stall> waiting) {}

    public final List<Writer> writers = new ArrayList<>();

    /** This includes {@link Gap#UNKNOWN}, if a record was waiting whose partition the writer never learned. */
    public final SortedMap<TopicPartition, Track> partitions = new TreeMap<>(BY_NAME);

    /** Has the stalls in which no partition acknowledged anything to any writer. */
    public final Track all = new Track();

    /** When any writer had a record acknowledged or waiting. */
    final Spans sending = new Spans();

    /** The number of partitions in each topic that was written, or 0 if it is unknown. */
    final Map<String, Integer> topicSizes = new HashMap<>();

    long slowest;

    /** From each writer's first acknowledgement to its end. */
    private final List<Wait> running = new ArrayList<>();

    Writes(RunEvidence.Facts facts) {
        List<Stall> stalls = new ArrayList<>(facts.stalls());
        for (List<Coverage> intervals : facts.writers()) {
            addWriter(intervals);
            stalls.addAll(intervals.getLast().waiting());
        }

        stalls.forEach(this::addStall);
        stalls.stream()
                .filter(stall -> stall.partition().partition() == ALL_PARTITIONS)
                .map(this::silenceIn)
                .toList()
                .forEach(silences -> silences.forEach(all::add));

        // A record can fail before the client has chosen its partition.
        all.waits().stream()
                .filter(this::isInNoPartition)
                .toList()
                .forEach(wait -> trackOf(Gap.UNKNOWN).add(wait));
    }

    private boolean isInNoPartition(Wait ofAll) {
        return partitions.values().stream()
                .flatMap(track ->
                        track.after(ofAll.to() - Wait.MIN_STALL_MICROS).stream().limit(1))
                .noneMatch(wait -> wait.from() <= ofAll.from() + Wait.MIN_STALL_MICROS);
    }

    private void addWriter(List<Coverage> intervals) {
        Coverage last = intervals.getLast();
        String topic = last.writer().topic();
        long firstAck = NEVER;
        for (Coverage interval : intervals) {
            long[] spans = interval.acknowledged();
            for (int i = 0; i < spans.length; i += 3) {
                sending.add(spans[i + 1], spans[i + 2]);
                if (spans[i] >= 0) {
                    trackOf(new TopicPartition(topic, (int) spans[i])).progress.add(spans[i + 1], spans[i + 2]);
                    all.progress.add(spans[i + 1], spans[i + 2]);
                    firstAck = Math.min(firstAck, spans[i + 1]);
                }
            }
            slowest = Math.max(slowest, interval.slowest());
        }

        long from = intervals.getFirst().from();
        writers.add(new Writer(topic, from, last.to(), last.isLast(), last.waiting()));
        topicSizes.merge(topic, last.partitions(), Math::max);
        if (!topic.isEmpty()) {
            running.add(new Wait(Math.min(firstAck == NEVER ? from : firstAck, last.to()), last.to(), true));
        }
    }

    private void addStall(Stall stall) {
        int number = stall.partition().partition();
        sending.add(stall.from(), stall.to());
        if (number != ALL_PARTITIONS) {
            trackOf(number == UNKNOWN_PARTITION ? Gap.UNKNOWN : stall.partition())
                    .add(new Wait(stall.from(), stall.to(), stall.ended()));
        }
    }

    Track trackOf(TopicPartition partition) {
        return partitions.computeIfAbsent(partition, _ -> new Track());
    }

    /** Returns the parts of one writer's stall of all partitions in which no other writer had an acknowledgement. */
    private List<Wait> silenceIn(Stall stall) {
        return all.progress.holes(stall.from(), stall.to()).stream()
                .map(hole ->
                        new Wait(hole.from(), Math.min(hole.to(), stall.to()), stall.ended() || hole.to() < stall.to()))

                // A shorter part may only be the time between two records of another writer.
                .filter(part -> part.isStall() && 2 * part.length() >= stall.to() - stall.from())
                .toList();
    }

    /** Returns the longest stall that was measured in any partition, with or without a fault. */
    public Range longestStall() {
        return partitions.values().stream()
                .flatMap(track -> track.waits().stream().map(track::lengthOf))
                .reduce(Range.ZERO, Range::max);
    }

    /** Returns the topics that have acknowledged a record or kept one waiting. */
    public List<String> topics() {
        return partitions.keySet().stream()
                .map(TopicPartition::topic)
                .filter(topic -> !topic.isEmpty())
                .distinct()
                .toList();
    }

    long countWritten(String topic) {
        return partitions
                .subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE))
                .size();
    }

    /** Returns how much of the observed time records had to wait, or null if no writer has recorded that. */
    OutageFindings.Availability availability() {
        Spans observed = observed();
        double total = observed.totalLength();
        Map<TopicPartition, Long> lost = new TreeMap<>(BY_NAME);
        partitions.forEach((partition, track) -> lost.put(partition, waitingIn(observed, track)));
        lost.remove(Gap.UNKNOWN);
        if (total <= 0 || lost.isEmpty()) {
            return null;
        }

        Map.Entry<TopicPartition, Long> worst = Collections.max(lost.entrySet(), Map.Entry.comparingByValue());
        long sum = lost.values().stream().mapToLong(Long::longValue).sum();
        return new OutageFindings.Availability(
                new OutageFindings.Observed(
                        Moment.instant(observed.next(Long.MIN_VALUE)),
                        Moment.instant(observed.previous(NEVER)),
                        total / 1e3),
                lost.size(),
                sum / total / lost.size(),
                waitingIn(observed, all) / total,
                worst.getKey().toString(),
                worst.getValue() / total);
    }

    private Spans observed() {
        Spans observed = new Spans();
        for (Wait writer : running) {
            long from = writer.from();
            for (Wait idle : sending.holes(from, writer.to())) {
                if (idle.to() <= writer.to() && idle.length() > MAX_IDLE_MICROS) {
                    observed.add(from, idle.from());
                    from = idle.to();
                }
            }
            observed.add(from, writer.to());
        }
        return observed;
    }

    private static long waitingIn(Spans observed, Track track) {
        Spans waiting = new Spans();
        for (Wait wait : track.waits()) {
            long from = observed.next(wait.from());
            if (from < wait.to()) {
                waiting.add(from, observed.previous(wait.to()));
            }
        }

        return waiting.totalLength();
    }
}
