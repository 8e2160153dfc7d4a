package scripts.lib.analysis.outage;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.core.parsed.RunEvent.Isr;
import scripts.lib.core.parsed.RunEvent.Node;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/** Compares the clocks of watch-isr and kill-node, even in separate files. Both see the port of a killed node close. */
final class WatchersClock {
    private static final long TOLERANCE_MICROS = 2_000_000;

    private final RunEvidence evidence;
    private final Sightings sightings;
    private final Map<Integer, List<Node>> statesByNode;
    private final List<Isr> isrs;

    private WatchersClock(RunEvidence evidence, Sightings sightings, String process, List<Node> states) {
        this.evidence = evidence;
        this.sightings = sightings;
        statesByNode =
                states.stream().collect(Collectors.groupingBy(seen -> seen.ids().getFirst()));
        isrs = sightings.isrs.stream()
                .filter(seen -> seen.look().process().equals(process))
                .toList();
    }

    /** @param faults in chronological order */
    static boolean isAnyWrong(RunEvidence evidence, Sightings sightings, List<InjectedFault> faults) {
        return sightings.ofType(Node.class).stream()
                .filter(seen ->
                        seen.look().source().equals("watch-isr") && seen.ids().size() == 1)
                .collect(Collectors.groupingBy(seen -> seen.look().process()))
                .entrySet()
                .stream()
                .map(watcher -> new WatchersClock(evidence, sightings, watcher.getKey(), watcher.getValue()))
                .anyMatch(clock -> clock.contradicts(faults));
    }

    private boolean contradicts(List<InjectedFault> faults) {
        Map<Integer, Long> previousFaults = new HashMap<>();
        for (InjectedFault fault : faults) {
            List<Node> states = TimeIndex.after(
                    statesByNode.getOrDefault(fault.node(), List.of()),
                    previousFaults.getOrDefault(fault.node(), Long.MIN_VALUE),
                    Node::at);
            if (evidence.timeline.isConfirmed(fault) && closesAtAnotherTime(fault, states)) {
                return true;
            }
            previousFaults.put(fault.node(), fault.at());
        }
        return false;
    }

    private boolean closesAtAnotherTime(InjectedFault fault, List<Node> states) {
        int next = states.size() - TimeIndex.after(states, fault.at(), Node::at).size();
        boolean isEarly = closes(states, next - 1) && states.get(next - 1).at() < fault.at() - TOLERANCE_MICROS;
        if (isEarly || next == 0 || !states.get(next - 1).state().equals("answers") || !fault.has(Effect.CRASH)) {
            return isEarly;
        }

        // The isr event of a change tells when the watcher had last seen the node answer.
        long latest = evidence.reportTimes.getOrDefault(fault.at(), fault.at()) + TOLERANCE_MICROS;
        long until = closes(states, next) ? states.get(next).at() + Moment.LAG_MICROS : FaultTimeline.NEVER;
        return (closes(states, next) || next == states.size())
                && TimeIndex.between(isrs, fault.at(), until, Isr::at).stream()
                        .filter(change -> closes(states, next) || !change.look().isOlder())
                        .anyMatch(change -> sightings.previousLook(change) > latest);
    }

    private static boolean closes(List<Node> states, int index) {
        return index > 0
                && index < states.size()
                && states.get(index - 1).state().equals("answers")
                && states.get(index).state().equals("refuses");
    }
}
