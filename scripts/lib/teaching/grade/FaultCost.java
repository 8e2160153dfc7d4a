package scripts.lib.teaching.grade;

import java.util.Map;
import java.util.TreeMap;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;

/**
 * The longest write stall that one fault caused on any partition.
 *
 * @param number the position of the fault in the run
 * @param mode the kind of fault, such as {@code kill}
 * @param step the title of the lab step that injected the fault, or the fault's mode if the run has no steps
 * @param seconds the length of the stall, or 0 if writes didn't stall
 * @param hasEnded false if the end of any partition's stall wasn't observed, so that {@code seconds} is a lower bound
 * @param isLinkFault true if the fault cut or delayed links instead of affecting a node
 */
record FaultCost(
        int number,
        String mode,
        String step,
        double seconds,
        boolean hasEnded,
        boolean isLinkFault,
        Map<Gap.Phase, Double> secondsByPhase) {
    private static final double MS_PER_SECOND = 1e3;

    static FaultCost of(Outage outage, EventSummary events) {
        Gap longest = outage.worst();
        Outage.Fault fault = outage.fault();
        String step = events.stepAt(Event.micros(fault.applied())).orElse(fault.mode());
        boolean isLinkFault = fault.links().isPresent();
        if (longest == null) {
            return new FaultCost(outage.number(), fault.mode(), step, 0, true, isLinkFault, Map.of());
        }

        Map<Gap.Phase, Double> secondsByPhase = new TreeMap<>();
        longest.phases().ms().forEach((phase, ms) -> secondsByPhase.put(phase, ms / MS_PER_SECOND));
        double seconds = longest.ms() / MS_PER_SECOND;
        boolean hasEnded = outage.partitions().stream().allMatch(Gap::ended);
        return new FaultCost(outage.number(), fault.mode(), step, seconds, hasEnded, isLinkFault, secondsByPhase);
    }

    /** Formats the length of a stall, which is only a lower bound if the stall didn't end. */
    static String describe(double seconds, boolean hasEnded, Messages messages) {
        String duration = messages.text("outages.seconds", seconds);
        return hasEnded ? duration : messages.text("grade.at-least", duration);
    }

    double secondsIn(Gap.Phase phase) {
        return secondsByPhase.getOrDefault(phase, 0.0);
    }
}
