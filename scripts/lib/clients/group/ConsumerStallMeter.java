package scripts.lib.clients.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides how long a consumer has stalled, whatever the evidence is. A partition stalls while its oldest record waits.
 * The stall starts when that record was sent, but not before the previous record was handled, or before the consumer
 * was ready. It ends when the record is handled. Times are in microseconds. This class is thread-safe.
 */
public final class ConsumerStallMeter {
    /** @param hasEnded false if the record was still waiting when the observation ended */
    public record Stall(TopicPartition partition, long fromMicros, long toMicros, boolean hasEnded) {
        public long durationMicros() {
            return toMicros - fromMicros;
        }
    }

    private final Map<TopicPartition, Long> handledUntilMicros = new HashMap<>();
    private long readyMicros;
    private Optional<Stall> longest = Optional.empty();

    /** Makes no record count as waiting before this time. */
    public synchronized void countFrom(long micros) {
        readyMicros = micros;
    }

    public synchronized void forgetLongest() {
        longest = Optional.empty();
    }

    /**
     * Reports that the partition's oldest waiting records were handled, and returns their wait.
     *
     * @param atMicros when the first of them was handled
     * @param untilMicros when the last of them was handled
     */
    public synchronized Stall handled(TopicPartition partition, long sentMicros, long atMicros, long untilMicros) {
        Stall stall = measure(partition, sentMicros, atMicros, true);
        handledUntilMicros.merge(partition, untilMicros, Math::max);
        return stall;
    }

    /** Reports that the partition's oldest record is still waiting, and returns its wait so far. */
    public synchronized Stall waiting(TopicPartition partition, long sentMicros, long nowMicros) {
        return measure(partition, sentMicros, nowMicros, false);
    }

    private Stall measure(TopicPartition partition, long sentMicros, long toMicros, boolean hasEnded) {
        long fromMicros = Math.max(sentMicros, earliestStart(partition));
        Stall stall = new Stall(partition, Math.min(fromMicros, toMicros), toMicros, hasEnded);
        if (longest.isEmpty() || stall.durationMicros() > longest.get().durationMicros()) {
            longest = Optional.of(stall);
        }
        return stall;
    }

    /** Returns the time before which the partition's next stall can't start. */
    public synchronized long earliestStart(TopicPartition partition) {
        return Math.max(readyMicros, handledUntilMicros.getOrDefault(partition, 0L));
    }

    /** Returns, for each partition that has handled any records, when it last did so. */
    public synchronized List<Long> lastHandledMicros() {
        return List.copyOf(handledUntilMicros.values());
    }

    /** Returns the longest wait in any partition, whether or not it has ended. */
    public synchronized Optional<Stall> longest() {
        return longest;
    }

    public synchronized long longestMicros() {
        return longest.map(Stall::durationMicros).orElse(0L);
    }
}
