package scripts.lib.faults.timeline;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.parsed.RunEvent.NodeChange;
import scripts.lib.faults.model.PowerFault;
import scripts.lib.faults.model.ProcessFault;

/**
 * Determines which fault was active when. Events may arrive in any order and may contain duplicates. All times are in
 * microseconds, and all lists are in chronological order.
 */
public final class FaultTimeline {
    /** The end of a fault that was never reverted. It is later than every other time. */
    public static final long NEVER = LinkFault.NOT_HEALED;

    /** Outside the lab, machines that fail within this time of each other belong to the same fault. */
    private static final long SIMULTANEOUS_MICROS = 1_000_000;

    /** These runtimes refuse to inject a fault into a dead node. */
    private static final Set<String> LOCAL_RUNTIMES = Set.of("embedded", "docker");

    /** Records when something happened to a node. */
    public record NodeTime(int node, long at) {}

    private final Set<InjectedFault> nodeFaults = new LinkedHashSet<>();
    private final Set<NodeTime> powerCuts = new LinkedHashSet<>();
    private final Map<Integer, NavigableSet<Long>> restorationsByNode = new HashMap<>();
    private final NavigableSet<Long> stepStarts = new TreeSet<>();
    private final LinkChanges links = new LinkChanges();

    /** The faults that are known to have hit a running node. */
    private final Set<InjectedFault> confirmed = new HashSet<>();

    /** The faults whose command has run without any evidence of its effect. */
    private final Set<NodeTime> unconfirmed = new HashSet<>();

    private final Map<NodeTime, Boolean> wasController = new LinkedHashMap<>();
    private final SignsOfLife signsOfLife = new SignsOfLife();

    /** The faults that count, by node and time. They are derived on demand, and are null after a new event. */
    private Map<Integer, NavigableMap<Long, InjectedFault>> counted;

    /** Maps each node to its state changes by time. An empty value means that the node was restored. */
    private final Map<Integer, NavigableMap<Long, Optional<InjectedFault>>> statesByNode = new HashMap<>();

    /** Events of unrelated types are ignored. */
    public void accept(RunEvent event) {
        counted = null;
        switch (event) {
            case NodeChange change -> add(change);
            case RunEvent.Link link -> links.add(link);
            case RunEvent.Step step when step.isStart() -> stepStarts.add(step.at());
            default -> signsOfLife.accept(event);
        }
    }

    private void add(NodeChange change) {
        switch (change.kind()) {
            case FAULT -> {
                InjectedFault fault = onNode(change, change.mode());
                nodeFaults.add(fault);
                changeState(fault);
                addEvidence(fault, change);
            }
            case POWER_CUT -> {
                powerCuts.add(new NodeTime(change.node(), change.at()));
                changeState(onNode(change, PowerFault.POWER_OFF.name));
            }
            // The node has its data back, but it is still down.
            case POWER_CUT_UNDONE -> changeState(onNode(change, ProcessFault.KILL.name));
            case RESTORED -> {
                restorationsByNode
                        .computeIfAbsent(change.node(), _ -> new TreeSet<>())
                        .add(change.at());
                statesOf(change.node()).put(change.at(), Optional.empty());
            }
        }
    }

    private void addEvidence(InjectedFault fault, NodeChange change) {
        NodeTime time = new NodeTime(fault.node(), fault.at());
        if (change.isConfirmed().orElse(LOCAL_RUNTIMES.contains(change.runtime()))) {
            confirmed.add(fault);
        } else if (change.isConfirmed().isPresent() || !change.runtime().isEmpty()) {
            unconfirmed.add(time);
        }
        change.wasController().ifPresent(flag -> wasController.put(time, flag));
    }

    /** Returns true if the fault is known to have hit a running node. */
    public boolean isConfirmed(InjectedFault fault) {
        return confirmed.contains(fault);
    }

    /** Returns true if the command that injected the fault had no evidence of its effect. */
    public boolean isUnconfirmed(InjectedFault fault) {
        return unconfirmed.contains(new NodeTime(fault.node(), fault.at()));
    }

    /** Returns whether the node was the active controller, if the command that injected the fault knew that. */
    public Optional<Boolean> wasController(InjectedFault fault) {
        return Optional.ofNullable(wasController.get(new NodeTime(fault.node(), fault.at())));
    }

    private static InjectedFault onNode(NodeChange change, String mode) {
        return new InjectedFault(change.node(), mode, change.at(), null);
    }

    private void changeState(InjectedFault fault) {
        statesOf(fault.node()).put(fault.at(), Optional.of(fault));
    }

    private NavigableMap<Long, Optional<InjectedFault>> statesOf(int node) {
        return statesByNode.computeIfAbsent(node, id -> new TreeMap<>());
    }

    /** Keeps only each node's latest state, for a caller that asks only which faults are still active. */
    public void forgetPast() {
        Stream.of(nodeFaults, confirmed, unconfirmed, powerCuts).forEach(Set::clear);
        Stream.of(restorationsByNode, wasController).forEach(Map::clear);
        counted = null;
        statesByNode.values().forEach(states -> states.headMap(states.lastKey()).clear());
    }

    /**
     * Returns the faults on nodes, except those that hit a dead node. A power cut starts with a kill, which is reported
     * as that power cut.
     */
    public List<InjectedFault> nodeFaults() {
        return counted().values().stream()
                .flatMap(faults -> faults.values().stream())
                .sorted(Comparator.comparingLong(InjectedFault::at))
                .toList();
    }

    private Map<Integer, NavigableMap<Long, InjectedFault>> counted() {
        if (counted == null) {
            Set<InjectedFault> faults = new LinkedHashSet<>(nodeFaults);
            repeats().values().forEach(repeated -> repeated.forEach(faults::remove));

            counted = new LinkedHashMap<>();
            faults.forEach(fault ->
                    counted.computeIfAbsent(fault.node(), _ -> new TreeMap<>()).put(fault.at(), fault));
            for (NodeTime cut : powerCuts) {
                latestFault(cut)
                        .map(kill -> new InjectedFault(kill.node(), PowerFault.POWER_OFF.name, kill.at(), null))
                        .ifPresent(fault -> counted.get(fault.node()).put(fault.at(), fault));
            }
        }

        return counted;
    }

    private NavigableMap<Long, InjectedFault> countedOn(int node) {
        return counted().getOrDefault(node, Collections.emptyNavigableMap());
    }

    /** Returns the faults that hit a dead node, by the fault that had killed that node. */
    public Map<NodeTime, List<InjectedFault>> repeats() {
        Map<NodeTime, List<InjectedFault>> repeats = new HashMap<>();
        Map<Integer, InjectedFault> latestByNode = new HashMap<>();
        nodeFaults.stream().sorted(Comparator.comparingLong(InjectedFault::at)).forEach(fault -> {
            InjectedFault previous = latestByNode.get(fault.node());
            if (previous != null && hitsDeadNode(fault, previous)) {
                repeats.computeIfAbsent(new NodeTime(fault.node(), previous.at()), unused -> new ArrayList<>())
                        .add(fault);
            } else {
                latestByNode.put(fault.node(), fault);
            }
        });
        return repeats;
    }

    /** A supervisor can restart a node without a {@code restored} event, so other evidence counts too. */
    private boolean hitsDeadNode(InjectedFault fault, InjectedFault previous) {
        var statesBetween = statesOf(fault.node()).subMap(previous.at(), true, fault.at(), true);
        return previous.endsProcess()
                && !confirmed.contains(fault)
                && !statesBetween.containsValue(Optional.empty())
                && !signsOfLife.hasAny(fault.node(), previous.at(), fault.at());
    }

    /**
     * Returns the faults on nodes and on links.
     *
     * @param knownNodes the node IDs from other events, which decide whether cut links isolate a node
     */
    public List<InjectedFault> faults(Set<Integer> knownNodes) {
        return Stream.concat(
                        nodeFaults().stream(), links.faults(knownNodes).stream().map(InjectedFault::of))
                .sorted(Comparator.comparingLong(InjectedFault::at))
                .toList();
    }

    /** Groups the faults that one step of the lab, or one power cut, injected into several nodes. */
    public List<List<InjectedFault>> faultsByStep(Set<Integer> knownNodes) {
        List<List<InjectedFault>> groups = new ArrayList<>();
        Map<String, List<InjectedFault>> latestByMode = new HashMap<>();
        for (InjectedFault fault : faults(knownNodes)) {
            List<InjectedFault> group = latestByMode.get(fault.mode());
            if (group == null || !isSameStep(group.getFirst(), fault)) {
                group = new ArrayList<>();
                groups.add(group);
                latestByMode.put(fault.mode(), group);
            }
            group.add(fault);
        }

        return groups;
    }

    private boolean isSameStep(InjectedFault first, InjectedFault next) {
        if (first.links() != null) {
            return false;
        }

        Long stepStart = stepStarts.floor(next.at());
        if (stepStart != null) {
            return stepStart.equals(stepStarts.floor(first.at()));
        }
        return next.kind().filter(PowerFault.class::isInstance).isPresent()
                && next.at() - first.at() <= SIMULTANEOUS_MICROS;
    }

    public List<NodeTime> restorations() {
        return restorationsByNode.entrySet().stream()
                .flatMap(node -> node.getValue().stream().map(at -> new NodeTime(node.getKey(), at)))
                .sorted(Comparator.comparingLong(NodeTime::at))
                .toList();
    }

    /** Returns the current fault of each node that hadn't been restored by the given time. */
    public List<InjectedFault> activeAt(long time) {
        return statesByNode.values().stream()
                .flatMap(states -> Stream.ofNullable(states.floorEntry(time)))
                .flatMap(state -> state.getValue().stream())
                .sorted(Comparator.comparingLong(InjectedFault::at))
                .toList();
    }

    /** Returns the fault that each node had at the start of this interval, and its next one in the interval. */
    public List<InjectedFault> activeBetween(long from, long to) {
        Stream<InjectedFault> later = counted().values().stream()
                .flatMap(faults -> Stream.ofNullable(faults.higherEntry(from)))
                .map(Map.Entry::getValue)
                .filter(fault -> fault.at() < to);
        return Stream.concat(activeAt(from).stream(), later).toList();
    }

    /** Returns the node's latest fault up to the given time, whether or not it was still active. */
    public Optional<InjectedFault> latestFault(NodeTime time) {
        return Optional.ofNullable(countedOn(time.node()).floorEntry(time.at())).map(Map.Entry::getValue);
    }

    /** Returns when the fault was reverted. A node that was found running again had been restarted by other means. */
    public Optional<Long> revertedAt(InjectedFault fault) {
        if (fault.links() != null) {
            return Optional.of(fault.links().endMicros()).filter(end -> end != NEVER);
        }

        NavigableSet<Long> times = restorationsByNode.getOrDefault(fault.node(), Collections.emptyNavigableSet());
        return Optional.ofNullable(times.higher(fault.at())).filter(time -> time < foundRunningAt(fault));
    }

    /** Returns when the next fault hit the process that this fault had ended, or {@link #NEVER}. */
    public long foundRunningAt(InjectedFault fault) {
        return fault.endsProcess() ? nextFaultAt(fault) : NEVER;
    }

    /** Returns the time of the next fault on the same node, or {@link #NEVER}. */
    public long nextFaultAt(InjectedFault fault) {
        Long next = countedOn(fault.node()).higherKey(fault.at());
        return next == null ? NEVER : next;
    }
}
