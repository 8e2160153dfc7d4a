package scripts.lib.steps.resilientproducer;

import static java.time.temporal.ChronoUnit.MICROS;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Measures the gaps after the first acknowledgement. The topic's gaps run from one acknowledgement to the next. A
 * partition has a gap only while a record is waiting, because an idle partition isn't an outage.
 */
public final class Gaps {
    final SortedMap<Integer, Long> waitingSinceUs = new TreeMap<>();
    final SortedMap<Integer, Gap> longest = new TreeMap<>();
    private final Map<Integer, Integer> inFlight = new HashMap<>();
    long firstAckUs;
    private long lastAckUs;

    public void sent(int partition, long nowUs) {
        inFlight.merge(partition, 1, Integer::sum);
        waitingSinceUs.putIfAbsent(partition, nowUs);
    }

    /** The producer's own pause isn't a gap, unless a record has been waiting for Kafka meanwhile. */
    void resumed(long nowUs) {
        if (lastAckUs != 0 && waitingSinceUs.isEmpty()) {
            lastAckUs = nowUs;
        }
    }

    /** If an attempt ends without an acknowledgement, its partition keeps waiting. */
    public void unresolved(int partition) {
        inFlight.merge(partition, -1, Integer::sum);
    }

    /** Returns the gaps of the topic and of the partition that this acknowledgement ends. */
    public List<Gap> acknowledged(int partition, long nowUs) {
        List<Gap> ended = until(nowUs, Set.of(partition));
        if (lastAckUs == 0) {
            firstAckUs = nowUs;
        }
        lastAckUs = nowUs;

        if (inFlight.merge(partition, -1, Integer::sum) > 0) {
            waitingSinceUs.put(partition, nowUs);
        } else {
            waitingSinceUs.remove(partition);
        }
        return ended;
    }

    public SortedMap<Integer, Gap> longest() {
        return new TreeMap<>(longest);
    }

    /** Returns the gaps that are still open at the end of the run. */
    List<Gap> end(long nowUs) {
        return waitingSinceUs.isEmpty() ? List.of() : until(nowUs, waitingSinceUs.keySet());
    }

    private List<Gap> until(long nowUs, Set<Integer> partitions) {
        List<Gap> gaps = new ArrayList<>(1 + partitions.size());
        if (lastAckUs != 0) {
            gaps.add(measure(Gap.WHOLE_TOPIC, lastAckUs, nowUs));
            for (int partition : partitions) {
                gaps.add(measure(partition, Math.max(waitingSinceUs.get(partition), firstAckUs), nowUs));
            }
        }
        return gaps;
    }

    private Gap measure(int partition, long fromUs, long toUs) {
        Gap gap = new Gap(partition, Instant.EPOCH.plus(fromUs, MICROS), Duration.of(toUs - fromUs, MICROS));
        longest.merge(partition, gap, (a, b) -> b.length.compareTo(a.length) > 0 ? b : a);
        return gap;
    }

    /** A period without acknowledgements. */
    public record Gap(int partition, Instant from, Duration length) {
        static final int WHOLE_TOPIC = -1;
    }
}
