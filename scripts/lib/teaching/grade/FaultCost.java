package scripts.lib.teaching.grade;

import java.util.Map;
import java.util.TreeMap;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.events.Event;

/**
 * What a fault cost the partition that waited longest.
 *
 * @param step the title of the lab's step that it was; what was done, where there are no steps
 * @param seconds 0 if nobody had to wait
 * @param isOver false if it lasted at least that long
 * @param isOfLinks whether links were cut or slowed, and no node was broken
 */
record FaultCost(
        int number, String step, double seconds, boolean isOver, boolean isOfLinks, Map<Gap.Phase, Double> phases) {
    static FaultCost of(Outage outage, EventSummary stream) {
        Gap worst = outage.worst();
        String step = stream.stepAt(Event.micros(outage.fault().applied()))
                .orElse(outage.fault().mode());
        boolean isOfLinks = outage.fault().links().isPresent();
        if (worst == null) {
            return new FaultCost(outage.number(), step, 0, true, isOfLinks, Map.of());
        }
        Map<Gap.Phase, Double> phases = new TreeMap<>();
        worst.phases().ms().forEach((phase, ms) -> phases.put(phase, ms / 1e3));
        return new FaultCost(outage.number(), step, worst.ms() / 1e3, worst.ended(), isOfLinks, phases);
    }

    double secondsOf(Gap.Phase phase) {
        return phases.getOrDefault(phase, 0.0);
    }
}
