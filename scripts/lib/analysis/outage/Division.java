package scripts.lib.analysis.outage;

import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;

/** Divides a wait into phases at the moments that were seen, in their order. */
final class Division {
    private final Map<Gap.Phase, Double> phases = new EnumMap<>(Gap.Phase.class);
    private final Wait wait;
    private long at;

    Division(Wait wait) {
        this.wait = wait;
        at = wait.from();
    }

    /** Ends a phase, if the wait has it. A moment seen just after the wait's end was felt before it was seen. */
    void until(Gap.Phase phase, long moment) {
        if (moment > at && moment <= wait.to() + Moment.LAG_MICROS) {
            add(phase, Math.min(moment, wait.to()));
        }
    }

    /** Gives the rest to the last phase, if the wait has ended. */
    void end(Gap.Phase last) {
        if (wait.ended()) {
            add(last, wait.to());
        } else {
            until(Gap.Phase.OPEN, wait.to());
        }
    }

    private void add(Gap.Phase phase, long end) {
        phases.merge(phase, (end - at) / 1e3, Double::sum);
        at = end;
    }

    Gap gap(TopicPartition of) {
        return new Gap(of, Event.instant(wait.from()), Event.instant(wait.to()), wait.ended(), new Gap.Phases(phases));
    }
}
