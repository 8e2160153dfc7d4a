package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.parsed.RunEvent.Controller;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/** Finds the election that each fault has caused, and the times without a quorum before it. */
final class Elections {
    /**
     * What became of the controller after a fault.
     *
     * @param elected null if no election was seen
     * @param isNeeded false if the writes didn't wait for that election, which the return of a node can force
     * @param remark explains why no election was seen
     */
    record Outcome(
            Controller elected, boolean isNeeded, List<Wait> noQuorum, Moment led, Optional<Outage.Note> remark) {}

    private record Search(Controller elected, Controller before, boolean isVacant) {}

    private static final long SIMULTANEOUS_MICROS = 1_000_000;

    private final List<InjectedFault> faults;
    private final Sightings sightings;
    private final FaultTimeline timeline;
    private final List<Controller> controllers;
    private final List<Controller> active;
    private final Broken untilReverted;
    private final Broken untilVoting;

    /** The faults that found a living controller. A later election doesn't belong to an earlier fault. */
    private final NavigableSet<Long> freshStarts = new TreeSet<>();

    /** How many voters have to fail until the others are no majority. */
    private final int votersToLose;

    Elections(RunEvidence evidence, Sightings sightings, List<InjectedFault> faults) {
        this.sightings = sightings;
        this.faults = faults;
        timeline = evidence.timeline;
        controllers = withHitControllers(sightings.ofType(Controller.class), faults);
        active = controllers.stream().filter(seen -> seen.node() >= 0).toList();
        int voters =
                sightings.dedicatedControllers.isEmpty() ? evidence.voters() : sightings.dedicatedControllers.size();
        votersToLose = Math.max(1, (voters + 1) / 2);

        Map<Integer, NavigableSet<Long>> votersBack = sightings.ofType(RunEvent.VoterBack.class).stream()
                .collect(Collectors.groupingBy(
                        RunEvent.VoterBack::node,
                        Collectors.mapping(RunEvent.VoterBack::at, Collectors.toCollection(TreeSet::new))));
        untilReverted = new Broken(faults, this::endOf);
        untilVoting =
                new Broken(faults, fault -> votesAgain(fault, votersBack.getOrDefault(fault.node(), new TreeSet<>())));
        faults.stream()
                .map(fault -> fault.at() - 1)
                .filter(at -> hasLivingController(at, untilReverted.at(at)))
                .forEach(freshStarts::add);
    }

    /** Adds the controllers that kill-node has hit, unless a watcher had seen them. */
    private List<Controller> withHitControllers(List<Controller> seen, List<InjectedFault> faults) {
        List<Controller> all = new ArrayList<>(seen);
        for (InjectedFault fault : faults) {
            boolean isKnown = TimeIndex.lastUntil(seen, fault.at(), Controller::at)
                    .filter(last -> last.node() == fault.node())
                    .isPresent();
            if (!isKnown && timeline.wasController(fault).orElse(false)) {
                all.add(new Controller(
                        new RunEvent.Look("", "", fault.at(), RunEvent.UNKNOWN, false), fault.node(), null, false));
            }
        }

        all.sort(Comparator.comparingLong(Controller::at));
        return all;
    }

    private long endOf(InjectedFault fault) {
        return timeline.revertedAt(fault).orElse(timeline.foundRunningAt(fault));
    }

    /** A node that was started again takes seconds until it can vote. */
    private long votesAgain(InjectedFault fault, NavigableSet<Long> responses) {
        Long responds = fault.endsProcess() ? responses.higher(endOf(fault)) : null;
        return responds != null && responds < timeline.foundRunningAt(fault) ? responds : endOf(fault);
    }

    /** Returns the active controller that was seen last, or -1. */
    int controllerAt(long at) {
        return TimeIndex.lastUntil(active, at, Controller::at)
                .map(Controller::node)
                .orElse(-1);
    }

    /** The writes wait for the last election of a step, because each of its faults may cause one. */
    Outcome after(FaultStep step) {
        List<Outcome> outcomes = step.faults().stream().map(this::after).toList();
        Outcome last = outcomes.reversed().stream()
                .filter(outcome -> outcome.elected != null)
                .findFirst()
                .orElse(outcomes.getLast());
        Moment led = outcomes.stream().map(Outcome::led).reduce(Moment::later).orElseThrow();
        return new Outcome(last.elected, last.isNeeded, last.noQuorum, led, last.remark);
    }

    /** One command can kill several nodes. The stall of each then includes the time in which they cost the quorum. */
    Outcome shapingStallOf(FaultStep step) {
        Outcome own = after(step);
        return own.elected != null || step.first().links() != null
                ? own
                : TimeIndex.between(faults, step.at(), step.at() + SIMULTANEOUS_MICROS, InjectedFault::at).stream()
                        .map(this::after)
                        .filter(other -> !other.noQuorum.isEmpty())
                        .findFirst()
                        .orElse(own);
    }

    private Outcome after(InjectedFault fault) {
        long until = Optional.ofNullable(freshStarts.ceiling(fault.at())).orElse(NEVER);
        Search search = search(fault, until);
        Controller elected = search.elected;
        List<Wait> noQuorum = elected == null ? List.of() : noQuorum(fault.at(), elected.at());
        boolean isNeeded = !noQuorum.isEmpty() || !keptControllerUntilReverted(fault);

        Moment led;
        if (sparedController(fault, search) || (elected != null && !isNeeded)) {
            led = Moment.NEEDLESS;
        } else if (elected != null) {
            led = new Moment(sightings.previousLook(elected), elected.at());
        } else {
            // A controller that is paused for a moment stays in office, and a late watcher can't tell who is new.
            led = new Moment(
                    Long.MIN_VALUE,
                    TimeIndex.between(active, fault.at(), until, Controller::at).stream()
                            .filter(seen -> !untilReverted.at(seen.at()).contains(seen.node()))
                            .mapToLong(Controller::at)
                            .findFirst()
                            .orElse(NEVER));
        }

        return new Outcome(
                elected,
                isNeeded,
                noQuorum,
                led,
                elected == null ? Optional.of(explain(fault, search)) : Optional.empty());
    }

    /** An election shows as another epoch or, if no epoch is reported, as another node. */
    private Search search(InjectedFault fault, long until) {
        Controller before =
                TimeIndex.lastUntil(active, fault.at(), Controller::at).orElse(null);
        boolean isVacant = TimeIndex.lastUntil(controllers, fault.at(), Controller::at)
                .filter(seen -> seen.node() < 0)
                .isPresent();
        for (Controller seen : TimeIndex.between(controllers, fault.at(), until, Controller::at)) {
            if (seen.node() >= 0 && (before == null ? isVacant : isAnother(seen, before))) {
                return new Search(seen, before, isVacant);
            }

            // If the epoch is still the same, the controller was only out of the watcher's reach.
            isVacant = seen.node() < 0 || (isVacant && seen.epoch() == null);
        }

        return new Search(null, before, isVacant);
    }

    private static boolean isAnother(Controller seen, Controller before) {
        boolean hasEpochs = before.epoch() != null && seen.epoch() != null;
        return hasEpochs ? !before.epoch().equals(seen.epoch()) : before.node() != seen.node();
    }

    private boolean keptControllerUntilReverted(InjectedFault fault) {
        return timeline.revertedAt(fault)
                .map(reverted -> search(fault, reverted))
                .filter(during -> during.elected == null && !during.isVacant && during.before != null)
                .filter(during -> !fault.nodes().contains(during.before.node()))
                .isPresent();
    }

    /** Returns true if the active controller and its quorum are known to be unaffected. */
    private boolean sparedController(InjectedFault fault, Search search) {
        if (costsQuorum(untilReverted.at(fault.at()))) {
            return false;
        }

        // A controller that has failed since it was seen has been replaced by one that the watchers missed.
        boolean isOtherKnown = search.before != null
                && !fault.nodes().contains(search.before.node())
                && timeline.latestFault(new FaultTimeline.NodeTime(search.before.node(), fault.at()))
                        .filter(other -> other.at() >= search.before.at())
                        .isEmpty();
        if (fault.links() != null) {
            return isOtherKnown && search.elected == null && !search.isVacant;
        }

        return timeline.wasController(fault).map(was -> !was).orElse(isOtherKnown);
    }

    private Outage.Note explain(InjectedFault fault, Search search) {
        if (controllers.isEmpty()) {
            return new Outage.Note("note.no-controller-watched");
        }
        if (search.before == null) {
            return new Outage.Note("note.controller-unknown");
        }
        if (fault.nodes().contains(search.before.node()) || search.isVacant) {
            boolean staysLost = search.isVacant && costsQuorum(untilReverted.at(NEVER - 1));
            return new Outage.Note(staysLost ? Outage.Note.NO_QUORUM : "note.not-elected");
        }

        return new Outage.Note("note.no-election", fault.subject());
    }

    /** Returns the times between a fault and its election in which most voters were broken. */
    private List<Wait> noQuorum(long faultAt, long electedAt) {
        // The election proves that the nodes that had been started could vote, even if no watcher had seen them.
        long proven = electedAt - 1;
        NavigableSet<Long> changes = new TreeSet<>(untilVoting.changes.subSet(faultAt, electedAt));
        changes.add(proven);

        List<Wait> found = new ArrayList<>();
        long lost = NEVER;
        for (long at : changes) {
            if (costsQuorum((at == proven ? untilReverted : untilVoting).at(at))) {
                lost = Math.min(lost, at);
            } else if (lost != NEVER) {
                if (!hasLivingController(at, untilVoting.at(at - 1))) {
                    found.add(new Wait(lost, at, true));
                }
                lost = NEVER;
            }
        }

        return found;
    }

    private boolean costsQuorum(Set<Integer> broken) {
        Set<Integer> dedicated = sightings.dedicatedControllers;
        return broken.stream()
                        .filter(node -> dedicated.isEmpty() || dedicated.contains(node))
                        .count()
                >= votersToLose;
    }

    private boolean hasLivingController(long at, Set<Integer> broken) {
        return TimeIndex.lastUntil(controllers, at, Controller::at)
                .filter(last -> last.node() >= 0 && !broken.contains(last.node()))
                .isPresent();
    }

    /** Tells which nodes were broken at a time. */
    private static final class Broken {
        private final Map<Integer, NavigableMap<Long, Long>> endsByNodeAndStart = new HashMap<>();
        private final NavigableSet<Long> changes = new TreeSet<>();

        /** @param faults in chronological order */
        Broken(List<InjectedFault> faults, ToLongFunction<InjectedFault> endOf) {
            for (InjectedFault fault : faults) {
                long end = endOf.applyAsLong(fault);
                Collections.addAll(changes, fault.at(), end);
                for (int node : fault.nodes()) {
                    NavigableMap<Long, Long> ends = endsByNodeAndStart.computeIfAbsent(node, _ -> new TreeMap<>());
                    ends.put(
                            fault.at(),
                            ends.isEmpty()
                                    ? end
                                    : Math.max(end, ends.lastEntry().getValue()));
                }
            }
        }

        Set<Integer> at(long at) {
            return endsByNodeAndStart.entrySet().stream()
                    .filter(node -> node.getValue().floorKey(at) != null
                            && node.getValue().floorEntry(at).getValue() > at)
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
        }
    }
}
