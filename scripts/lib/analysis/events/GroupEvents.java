package scripts.lib.analysis.events;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.clients.group.ConsumerStallMeter;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.core.parsed.GroupEvent.Processed;
import scripts.lib.core.writes.Stall;

/** The events of one consumer group. They may arrive in any order, and twice. */
public final class GroupEvents {
    private static final long MIN_STALL_MICROS = Stall.MIN_MS * 1_000;

    /** A thinned history keeps an event of each partition at least this often. */
    private static final long MAX_THINNED_MICROS = 1_000_000;

    /** How much of a group's progress a reader needs. */
    public enum Detail {
        NONE,
        /** This leaves out most records that didn't wait, which would fill the memory of a long run. */
        STALLS,
        EVERY_RECORD
    }

    private final Set<GroupEvent> events = new LinkedHashSet<>();
    private final boolean isThinned;
    private final Map<TopicPartition, Tail> tails = new HashMap<>();

    /** The last two events of a partition that were kept. */
    private record Tail(Processed before, Processed last) {}

    GroupEvents(Detail detail) {
        isThinned = detail != Detail.EVERY_RECORD;
    }

    void add(GroupEvent event) {
        if (events.add(event) && isThinned && event instanceof Processed next) {
            Tail tail = tails.getOrDefault(next.partition(), new Tail(next, next));
            boolean isLastNeedless = follows(tail.last, next)
                    && tail.before.offsets().last() < tail.last.offsets().first()
                    && isPrompt(tail.before, tail.last)
                    && isPrompt(tail.before, next);
            if (isLastNeedless) {
                events.remove(tail.last);
            }
            Processed before = isLastNeedless ? tail.before : tail.last;
            tails.put(next.partition(), new Tail(follows(tail.last, next) ? before : next, next));
        }
    }

    private static boolean follows(Processed previous, Processed next) {
        return next.offsets().first() == previous.offsets().last() + 1
                && next.offsets().epoch() == previous.offsets().epoch();
    }

    private static boolean isPrompt(Processed previous, Processed next) {
        ConsumerStallMeter meter = new ConsumerStallMeter();
        meter.countFrom(previous.untilMicros());
        long distance = next.timeMicros() - previous.timeMicros();
        return distance >= 0
                && distance <= MAX_THINNED_MICROS
                && meter.waiting(next.partition(), next.sentMicros(), next.timeMicros())
                                .durationMicros()
                        < MIN_STALL_MICROS;
    }

    public Collection<GroupEvent> all() {
        return Collections.unmodifiableSet(events);
    }
}
