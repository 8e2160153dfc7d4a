package scripts.lib.experiments.matrix;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.writes.StallMeter;

/**
 * Measures a program's longest write stall and counts its out-of-order records. It combines the contents of the topic
 * with the timestamps of the records that the program reported as stored.
 */
final class ProgramHistory {
    /**
     * The timeline of a trial, in epoch milliseconds.
     *
     * @param faultedPartition the partition whose leader the fault affected
     * @param faultMs the time when the fault was injected
     * @param recoveredMs the time when the fault had been reverted and all replicas were in sync
     * @param stopMs the time when the programs were asked to stop
     */
    record Timeline(int faultedPartition, long faultMs, long recoveredMs, long stopMs) {}

    /**
     * The measurements for one program.
     *
     * @param reordered the number of records that follow a record with a higher sequence number, or null if the record
     *     IDs don't form a sequence
     * @param longestStallMs the longest time without a reported record for any single partition
     * @param hasResumed true if the program wrote to each of its partitions again after the cluster recovered
     */
    record Result(Long reordered, long longestStallMs, boolean hasResumed) {}

    /** If all IDs have the same prefix, their numeric suffix is assumed to be a sequence number. */
    private static final Pattern NUMBERED_ID = Pattern.compile("(.*?)(\\d{1,18})");

    private final Map<String, Integer> partitionById = new HashMap<>();
    private final Map<Integer, Long> maxSequenceByPartition = new HashMap<>();
    private final Set<String> idPrefixes = new HashSet<>();
    private long outOfOrderCount;

    /** Adds a record from the topic. Call this in offset order for each partition. Duplicates are ignored. */
    void addRecord(int partition, String id) {
        if (partitionById.putIfAbsent(id, partition) != null) {
            return;
        }

        Matcher numbered = NUMBERED_ID.matcher(id);
        if (!numbered.matches()) {
            idPrefixes.add(id);
            return;
        }

        idPrefixes.add(numbered.group(1));
        long sequence = Long.parseLong(numbered.group(2));
        long maxSequence = maxSequenceByPartition.merge(partition, sequence, Math::max);
        if (sequence < maxSequence) {
            outOfOrderCount++;
        }
    }

    /** @param reportTimesMs when the program reported each record ID as stored, in chronological order */
    Result result(Map<String, Long> reportTimesMs, Timeline timeline) {
        if (reportTimesMs.isEmpty()) {
            return new Result(countReordered(), timeline.stopMs - timeline.faultMs, false);
        }

        Map<Integer, List<Long>> timesByPartition = new TreeMap<>();
        reportTimesMs.forEach((id, timeMs) -> {
            // A lost record was most likely written to the faulted leader.
            int partition = partitionById.getOrDefault(id, timeline.faultedPartition);
            timesByPartition
                    .computeIfAbsent(partition, key -> new ArrayList<>())
                    .add(timeMs);
        });

        long longestStallMs = 0;
        boolean hasResumed = true;
        for (List<Long> timesMs : timesByPartition.values()) {
            longestStallMs = Math.max(longestStallMs, longestGapMs(timesMs, timeline));
            hasResumed &=
                    timesMs.stream().anyMatch(timeMs -> timeMs > timeline.recoveredMs && timeMs <= timeline.stopMs);
        }
        return new Result(countReordered(), longestStallMs, hasResumed);
    }

    private static long longestGapMs(List<Long> timesMs, Timeline timeline) {
        // The program reports no sends, so one of its records is taken to be waiting all the time.
        long faultNanos = MILLISECONDS.toNanos(timeline.faultMs);
        StallMeter meter = StallMeter.recorded(faultNanos, () -> Long.MIN_VALUE);
        meter.acknowledged(0, faultNanos, faultNanos);
        timesMs.stream()
                .filter(timeMs -> timeMs > timeline.faultMs && timeMs <= timeline.stopMs)
                .forEach(timeMs -> meter.acknowledged(0, faultNanos, MILLISECONDS.toNanos(timeMs)));

        meter.sent(0, faultNanos);
        meter.finish(MILLISECONDS.toNanos(timeline.stopMs));
        return meter.longest().get(0).length().toMillis();
    }

    /**
     * Returns null if the IDs don't form a sequence. Almost all random IDs would appear to be out of order, so the IDs
     * count as a sequence only if more than half of them are in order.
     */
    private Long countReordered() {
        boolean isSequence = idPrefixes.size() == 1 && 2 * outOfOrderCount < partitionById.size();
        return isSequence ? outOfOrderCount : null;
    }
}
