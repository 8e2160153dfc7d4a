package scripts.lib.faults.timeline;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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
import scripts.lib.core.events.Event;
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
    private final Set<NodeTime> restorations = new LinkedHashSet<>();
    private final NavigableSet<Long> stepStarts = new TreeSet<>();
    private final LinkChanges links = new LinkChanges();

    /** The faults that are known to have hit a running node. */
    private final Set<InjectedFault> confirmed = new HashSet<>();

    public final SignsOfLife signsOfLife = new SignsOfLife();

    /** Maps each node to its state changes by time. An empty value means that the node was restored. */
    private final Map<Integer, NavigableMap<Long, Optional<InjectedFault>>> statesByNode = new HashMap<>();

    /**
     * Adds an event. Events of unrelated types are ignored.
     *
     * @throws IllegalArgumentException if the event lacks a field that its type requires
     */
    public void accept(Event event) {
        switch (event.type()) {
            case "fault" -> {
                InjectedFault fault = onNode(event, event.text("mode", ""));
                nodeFaults.add(fault);
                changeState(fault);
                if (Boolean.TRUE.equals(event.value("confirmed"))
                        || LOCAL_RUNTIMES.contains(event.text("runtime", ""))) {
                    confirmed.add(fault);
                }
            }
            case "power-cut" -> {
                powerCuts.add(new NodeTime(event.id("node"), event.at()));
                changeState(onNode(event, PowerFault.POWER_OFF.name));
            }
            // The node has its data back, but it is still down.
            case "power-cut-undone" -> changeState(onNode(event, ProcessFault.KILL.name));
            case "restored" -> {
                restorations.add(new NodeTime(event.id("node"), event.at()));
                statesOf(event.id("node")).put(event.at(), Optional.empty());
            }
            case "link" -> links.add(event);
            case "phase" -> {
                if (event.text("state").equals("start")) {
                    stepStarts.add(event.time());
                }
            }
            default -> signsOfLife.accept(event);
        }
    }

    private static InjectedFault onNode(Event event, String mode) {
        return new InjectedFault(event.id("node"), mode, event.at(), null);
    }

    private void changeState(InjectedFault fault) {
        statesOf(fault.node()).put(fault.at(), Optional.of(fault));
    }

    private NavigableMap<Long, Optional<InjectedFault>> statesOf(int node) {
        return statesByNode.computeIfAbsent(node, id -> new TreeMap<>());
    }

    /** Keeps only each node's latest state, for a caller that asks only which faults are still active. */
    public void forgetPast() {
        Stream.of(nodeFaults, confirmed, powerCuts, restorations).forEach(Set::clear);
        statesByNode.values().forEach(states -> states.headMap(states.lastKey()).clear());
    }

    /** Estimates the number of faults without deriving them. */
    public int countFaults() {
        return nodeFaults.size() + links.countActions();
    }

    /** Returns the number of distinct faults, power cuts and restorations of nodes. */
    public int countNodeEvents() {
        return nodeFaults.size() + powerCuts.size() + restorations.size();
    }

    /**
     * Returns the faults on nodes, except those that hit a dead node. A power cut starts with a kill, which is reported
     * as that power cut.
     */
    public List<InjectedFault> nodeFaults() {
        List<InjectedFault> faults = new ArrayList<>(nodeFaults);
        repeats().values().forEach(faults::removeAll);
        faults.sort(Comparator.comparingLong(InjectedFault::at));

        for (NodeTime cut : powerCuts) {
            latest(faults, cut)
                    .ifPresent(kill -> faults.set(
                            faults.indexOf(kill),
                            new InjectedFault(kill.node(), PowerFault.POWER_OFF.name, kill.at(), null)));
        }
        return faults;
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
        for (InjectedFault fault : faults(knownNodes)) {
            groups.stream()
                    .filter(group -> isSameStep(group.get(0), fault))
                    .findFirst()
                    .ifPresentOrElse(group -> group.add(fault), () -> groups.add(new ArrayList<>(List.of(fault))));
        }
        return groups;
    }

    private boolean isSameStep(InjectedFault first, InjectedFault next) {
        if (first.links() != null || !next.mode().equals(first.mode())) {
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
        return restorations.stream()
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

    /** Returns the faults on nodes that were active at any time in this interval. */
    public List<InjectedFault> activeBetween(long from, long to) {
        Stream<InjectedFault> later = nodeFaults().stream().filter(fault -> fault.at() > from && fault.at() < to);
        return Stream.concat(activeAt(from).stream(), later).toList();
    }

    /** Returns the node's latest fault up to the given time, whether or not it was still active. */
    public Optional<InjectedFault> latestFault(NodeTime time) {
        return latest(nodeFaults(), time);
    }

    private static Optional<InjectedFault> latest(List<InjectedFault> faults, NodeTime time) {
        return faults.stream()
                .filter(fault -> fault.node() == time.node() && fault.at() <= time.at())
                .max(Comparator.comparingLong(InjectedFault::at));
    }

    /** Returns the time of the next fault on the same node among the given faults, or {@link #NEVER}. */
    public static long nextFaultAt(InjectedFault fault, List<InjectedFault> faults) {
        return faults.stream()
                .filter(next -> next.node() == fault.node() && next.at() > fault.at())
                .mapToLong(InjectedFault::at)
                .min()
                .orElse(NEVER);
    }

    /** Returns when the fault was reverted. Restorations of a node count only before {@code limit}. */
    public Optional<Long> revertedAt(InjectedFault fault, long limit) {
        if (fault.links() != null) {
            return Optional.of(fault.links().endMicros()).filter(end -> end != NEVER);
        }

        return restorations.stream()
                .filter(restoration -> restoration.node() == fault.node())
                .map(NodeTime::at)
                .filter(time -> time > fault.at() && time < limit)
                .min(Comparator.naturalOrder());
    }
}
