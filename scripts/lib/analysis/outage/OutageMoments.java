package scripts.lib.analysis.outage;

import java.util.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.FaultTimeline.NodeTime;
import scripts.lib.faults.timeline.InjectedFault;

/** The moments that the watchers saw: elections, new leaders, members back in sync. */
final class OutageMoments {
    private static final long NEVER = OutageStream.NEVER;

    final List<InjectedFault> faults;
    private final FaultTimeline timeline;
    private final List<NodeTime> votersBack;
    private final List<OutageStream.Controller> controllers;
    private final List<OutageStream.Isr> isrs;
    private final Map<TopicPartition, List<OutageStream.Leader>> leaders;
    private final Map<TopicPartition, SendTimes> sends;
    /** When the node of a fault was back, and when it was broken again: each fault asks that of all others. */
    private final Map<InjectedFault, Optional<Long>> backAt = new HashMap<>();

    private final Map<InjectedFault, Long> brokenAgainAt = new HashMap<>();
    private final List<OutageStream.Leader> leaderChanges;
    private final List<Step> steps;
    private final Map<TopicPartition, NavigableMap<Long, Leadership>> leaderships = new HashMap<>();
    private final Map<InjectedFault, Optional<Long>> votingAgainAt = new HashMap<>();
    private final Set<Integer> replicaHosts = new HashSet<>();
    private final List<OutageStream.Controller> activeControllers;
    /** The voters that are no brokers; empty where brokers vote, or nobody named them. */
    private final Set<Integer> dedicatedControllers = new HashSet<>();
    /** How many voters have to fail until the others are no majority. */
    private final int votersToLose;

    OutageMoments(OutageStream stream) {
        faults = stream.timeline.faults(stream.nodes());
        timeline = stream.timeline;
        votersBack = stream.votersBack();
        controllers = stream.controllers();
        isrs = stream.isrs();
        leaders = stream.leaders();
        sends = stream.sends;
        leaderChanges = leaders.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparingLong(OutageStream.Leader::at))
                .toList();
        leaderChanges.forEach(change -> replicaHosts.addAll(change.replicas()));
        activeControllers =
                controllers.stream().filter(seen -> seen.node() >= 0).toList();
        steps = stepsInOrder();
        isrs.forEach(seen -> dedicatedControllers.addAll(seen.controllers()));
        int voters = dedicatedControllers.isEmpty() ? stream.voters() : dedicatedControllers.size();
        votersToLose = Math.max(1, (voters + 1) / 2);
    }

    /** Returns whether the nodes of a fault are known to have no replicas, such as dedicated controllers. */
    boolean isWithoutReplicas(InjectedFault fault) {
        return fault.followers().stream().allMatch(this::isWithoutReplicas);
    }

    private boolean isWithoutReplicas(int node) {
        return isDedicatedController(node) || (leadersWereWatched() && !replicaHosts.contains(node));
    }

    /** Returns whether a node is known to be a dedicated controller, for which no client ever waits. */
    boolean isDedicatedController(int node) {
        return dedicatedControllers.contains(node);
    }

    /**
     * Returns whether a partition may wait because of a fault: the node was in its ISR then, or nobody saw that.
     * Consumer groups, which also need a coordinator, are no partition, and may wait for any broker.
     */
    boolean concerns(InjectedFault fault, TopicPartition partition) {
        if (fault.followers().stream().allMatch(this::isDedicatedController)) return false;
        return stateAt(leaders.getOrDefault(partition, List.of()), fault.at())
                .map(state -> state.isAffectedBy(fault, controllerAt(fault.at())))
                .orElse(true);
    }

    boolean leadersWereWatched() {
        return !leaders.isEmpty();
    }

    boolean isrsWereWatched() {
        return !leaders.isEmpty() || !isrs.isEmpty();
    }

    // ---- Faults ----

    /** Returns the moment before the next fault; NEVER if there is none. */
    long beforeNext(long at) {
        List<InjectedFault> later = TimeIndex.after(faults, at, InjectedFault::at);
        return later.isEmpty() ? NEVER : later.get(0).at() - 1;
    }

    /**
     * Returns the moment before the next fault that found a partition recovered from this one: a wait that begins later
     * has another cause. When several nodes fail at once, a partition waits for all of them.
     */
    long beforeNextCause(InjectedFault fault, TopicPartition partition) {
        long next = beforeNext(fault.at() + 1);
        while (next != NEVER && isLost(fault, partition, next)) next = beforeNext(next + 2);
        return next;
    }

    /** Returns whether a partition still has to wait; all together do for as long as each of them has to. */
    boolean isLost(InjectedFault fault, TopicPartition partition, long at) {
        Collection<TopicPartition> all = partition.equals(Gap.ALL) ? leaders.keySet() : Set.of(partition);
        return !all.isEmpty() && all.stream().allMatch(each -> Objects.equals(led(fault, each, at), NEVER));
    }

    /** Returns when the node was brought back, or null. */
    Long restored(InjectedFault fault) {
        return backAt.computeIfAbsent(fault, key -> timeline.revertedAt(fault, brokenAgain(fault)))
                .orElse(null);
    }

    /** Returns when the next fault found the process running that this one had ended; NEVER if none did. */
    private long brokenAgain(InjectedFault fault) {
        return brokenAgainAt.computeIfAbsent(
                fault, key -> fault.endsProcess() ? FaultTimeline.nextFaultAt(fault, faults) : NEVER);
    }

    /** Returns when a node that was started again answered as a controller; else when it was brought back, or null. */
    private Long votesAgain(InjectedFault fault) {
        Long restored = restored(fault);
        if (restored == null || !fault.endsProcess()) return restored;
        return votingAgainAt
                .computeIfAbsent(
                        fault,
                        key -> TimeIndex.after(votersBack, restored, NodeTime::at).stream()
                                .filter(back -> back.node() == fault.node() && back.at() < brokenAgain(fault))
                                .map(NodeTime::at)
                                .findFirst())
                .orElse(restored);
    }

    /** Returns the nodes that were broken and not back. @param back returns when that of a fault was, or null */
    private Set<Integer> brokenAt(long at, Function<InjectedFault, Long> back) {
        Set<Integer> broken = new HashSet<>();
        for (InjectedFault fault : faults) {
            if (fault.at() <= at && Objects.requireNonNullElse(back.apply(fault), brokenAgain(fault)) > at)
                broken.addAll(fault.nodes());
        }
        return broken;
    }

    // ---- The controller ----

    /** Who is elected after a fault, if anybody is; and whom the watchers saw before. */
    record Election(Outage.Elected elected, OutageStream.Controller before, boolean vacant) {}

    /** Returns the next election, which shows as another epoch or, where no epoch is reported, as another node. */
    Election election(InjectedFault fault, long until) {
        OutageStream.Controller before = null;
        boolean vacant = false;
        for (OutageStream.Controller seen : controllers) {
            if (seen.at() > until) break;
            boolean leads = seen.node() >= 0;
            if (seen.at() <= fault.at()) {
                before = leads ? seen : before;
                vacant = !leads;
                continue;
            }
            vacant |= !leads;
            boolean isNew = before == null ? vacant : isAnother(seen, before);
            if (leads && isNew) {
                Outage.Elected elected = new Outage.Elected(seen.node(), seen.epoch(), OutageStream.instant(seen.at()));
                return new Election(elected, before, vacant);
            }
            vacant &= !leads || seen.epoch() == null; // in the same epoch it has only not been seen for a while
        }
        return new Election(null, before, vacant);
    }

    /**
     * Returns true if the same controller was active for as long as the fault lasted. A node that returns can force an
     * election, but the writes haven't been waiting for that election.
     */
    boolean keptControllerUntilReverted(InjectedFault fault) {
        Long revertedAt = restored(fault);
        if (revertedAt == null) {
            return false;
        }

        Election during = election(fault, revertedAt);
        return during.elected == null
                && !during.vacant
                && during.before != null
                && !fault.nodes().contains(during.before.node());
    }

    private static boolean isAnother(OutageStream.Controller seen, OutageStream.Controller before) {
        if (before.epoch() != null && seen.epoch() != null)
            return !before.epoch().equals(seen.epoch());
        return before.node() != seen.node();
    }

    /** Returns the remark on an election that was not seen. */
    Optional<Outage.Note> noElection(InjectedFault fault, Election election) {
        if (election.elected != null) return Optional.empty();
        if (controllers.isEmpty()) return Optional.of(new Outage.Note("note.no-controller-watched"));
        if (election.before == null) return Optional.of(new Outage.Note("note.controller-unknown"));
        if (fault.nodes().contains(election.before.node()) || election.vacant) {
            boolean staysLost = election.vacant && costsQuorum(brokenAt(NEVER - 1, this::restored));
            return Optional.of(new Outage.Note(staysLost ? Outage.Note.NO_QUORUM : "note.not-elected"));
        }
        return Optional.of(new Outage.Note("note.no-election", fault.subject()));
    }

    /** From the loss of the majority until enough nodes were back, no controller could be elected. */
    record NoQuorum(long from, long to) {}

    /**
     * Returns when the majority of the voters was lost and when it was back, as often as that was between a fault and
     * its election: waiting for a quorum is a phase of its own.
     */
    List<NoQuorum> noQuorum(InjectedFault fault, long elected) {
        List<NoQuorum> found = new ArrayList<>();
        Map<InjectedFault, Long> back = votingBy(elected);
        Long lost = null;
        for (long at : changesOfNodes(fault.at(), elected, back)) {
            if (costsQuorum(brokenAt(at, back::get))) {
                lost = lost == null ? (Long) at : lost;
            } else if (lost != null) {
                if (!livingControllerAt(at, brokenAt(at - 1, back::get))) found.add(new NoQuorum(lost, at));
                lost = null;
            }
        }
        return found;
    }

    /** Returns when the node of each fault could vote again. An election proves that those that were started could. */
    private Map<InjectedFault, Long> votingBy(long elected) {
        Map<InjectedFault, Long> back = new HashMap<>();
        for (InjectedFault fault : faults) {
            Long restored = restored(fault);
            if (restored != null) back.put(fault, Math.min(votesAgain(fault), Math.max(restored, elected - 1)));
        }
        return back;
    }

    /** Returns when nodes were broken or back, from a fault until its election. */
    private SortedSet<Long> changesOfNodes(long from, long elected, Map<InjectedFault, Long> back) {
        SortedSet<Long> changes = new TreeSet<>(back.values());
        faults.forEach(fault -> changes.add(fault.at()));
        return changes.subSet(from, elected);
    }

    /** Returns whether the voters that are left without these nodes cannot elect anybody. */
    private boolean costsQuorum(Set<Integer> broken) {
        return broken.stream().filter(this::isVoter).count() >= votersToLose;
    }

    boolean lacksQuorumAt(long at) {
        return costsQuorum(brokenAt(at, this::restored));
    }

    private boolean isVoter(int node) {
        return dedicatedControllers.isEmpty() || isDedicatedController(node);
    }

    /** Returns the active controller that was seen last; -1 if none was. */
    private int controllerAt(long at) {
        return TimeIndex.lastUntil(activeControllers, at, OutageStream.Controller::at)
                .map(OutageStream.Controller::node)
                .orElse(-1);
    }

    private boolean livingControllerAt(long at, Set<Integer> broken) {
        return TimeIndex.lastUntil(controllers, at, OutageStream.Controller::at)
                .filter(last -> last.node() >= 0 && !broken.contains(last.node()))
                .isPresent();
    }

    /**
     * Returns the moment before the first later fault that found a living controller: an election after that does not
     * belong to this fault.
     */
    long beforeOthersElection(InjectedFault fault) {
        if (controllers.isEmpty()) return NEVER;
        return TimeIndex.after(faults, fault.at(), InjectedFault::at).stream()
                .mapToLong(next -> next.at() - 1)
                .filter(before -> livingControllerAt(before, brokenAt(before, this::restored)))
                .findFirst()
                .orElse(NEVER);
    }

    // ---- Leaders ----

    /** Returns how many partitions the nodes led that the others have to do without; null if nobody watched. */
    Integer countLed(InjectedFault fault) {
        if (leaders.isEmpty()) return null;
        return (int) leaders.values().stream()
                .flatMap(states -> stateAt(states, fault.at()).stream())
                .filter(state -> fault.nodes().contains(state.node()))
                .count();
    }

    private static Optional<OutageStream.Leader> stateAt(List<OutageStream.Leader> states, long at) {
        return TimeIndex.lastUntil(states, at, OutageStream.Leader::at);
    }

    /** Returns since when all partitions are led; null if none was concerned, or not all were seen to be led again. */
    Long ledEverywhere(InjectedFault fault, long until) {
        if (leaders.isEmpty()) return ledByIsrs(fault, until);
        return leaders.keySet().stream()
                .map(partition -> led(fault, partition, until))
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .filter(last -> last != NEVER)
                .orElse(null);
    }

    /**
     * Returns since when, and still at the end, a partition has a live leader and no failed replica in its ISR; null if
     * it always had, NEVER if it has not.
     *
     * <p>A node that was killed and started again counts as dead until it was out of the ISR: what the ISR says of it
     * is old. The last one in the ISR never is out of it, but is elected again. And a leader that was left alone in the
     * ISR may not be allowed to acknowledge by acks=all before another one has joined; if it does, it is.
     */
    Long led(InjectedFault fault, TopicPartition partition, long until) {
        if (leaders.isEmpty()) return ledByIsrs(fault, until);
        Leadership known = leadershipAt(partition, until);
        SendTimes written = sends.get(partition);
        boolean mustWait =
                written != null && known.aloneSince != NEVER && !written.isAcknowledged(known.aloneSince, until);
        return mustWait ? (Long) NEVER : known.ledAfter(fault);
    }

    /** Since when a partition has had a live leader, and since when that leader has been alone in its ISR. */
    private record Leadership(long ledSince, long aloneSince) {
        /** No fault affects a partition before a watcher has seen it. */
        static final Leadership UNSEEN = new Leadership(Long.MIN_VALUE, NEVER);

        Long ledAfter(InjectedFault fault) {
            return ledSince <= fault.at() ? null : (Long) ledSince;
        }
    }

    private Leadership leadershipAt(TopicPartition partition, long at) {
        var latest = leaderships
                .computeIfAbsent(partition, key -> new Replay(key).history)
                .floorEntry(at);
        return latest == null ? Leadership.UNSEEN : latest.getValue();
    }

    /**
     * Returns the same for a wait. A response at its end proves that the partition could accept writes.
     *
     * @param until limits the search if the wait hasn't ended
     */
    Long ledDuring(InjectedFault fault, TopicPartition partition, SendTimes.Wait wait, long until) {
        // A change after the next fault doesn't belong to this one.
        long seen = Math.min(wait.to() + OutageWaits.LATE, beforeNext(wait.to()));
        if (!wait.ended()) {
            return led(fault, partition, Math.min(seen, until));
        }
        return leaders.isEmpty()
                ? ledByIsrs(fault, seen)
                : leadershipAt(partition, seen).ledAfter(fault);
    }

    /** A fault or a restoration, of which every partition's replay takes notice. */
    private record Step(long at, Consumer<Replay> change) {}

    private List<Step> stepsInOrder() {
        Stream<Step> broken = faults.stream()
                .filter(fault -> !fault.isSlowness())
                .map(fault -> new Step(fault.at(), replay -> replay.broken(fault)));
        Stream<Step> back =
                timeline.restorations().stream().map(restored -> new Step(restored.at(), r -> r.restored(restored)));
        Stream<Step> healed = faults.stream()
                .filter(fault -> fault.links() != null && restored(fault) != null)
                .map(fault -> new Step(restored(fault), replay -> replay.cuts.remove(fault)));
        return Stream.of(broken, back, healed)
                .flatMap(Function.identity())
                .sorted(Comparator.comparingLong(Step::at))
                .toList();
    }

    private Long ledByIsrs(InjectedFault fault, long until) {
        return TimeIndex.after(isrs, fault.at(), OutageStream.Isr::at).stream()
                .takeWhile(seen -> seen.at() <= until)
                .filter(seen -> Collections.disjoint(seen.brokers(), fault.nodes()))
                .filter(seen -> seen.online() == seen.partitions() && seen.underReplicated() > 0)
                .map(OutageStream.Isr::at)
                .findFirst()
                .orElse(null);
    }

    /** A partition's state, change by change. */
    private final class Replay {
        private final Map<Integer, InjectedFault> dead = new HashMap<>();
        /** The nodes whose process was started again. */
        private final Set<Integer> started = new HashSet<>();

        private final Set<InjectedFault> cuts = new HashSet<>();
        /** The messages to the partition; null if none was seen. */
        private final SendTimes sends;

        private OutageStream.Leader state;
        private long lostAt;
        private long ledSince = NEVER;
        private long aloneSince = NEVER;

        private final NavigableMap<Long, Leadership> history = new TreeMap<>(Map.of(Long.MIN_VALUE, Leadership.UNSEEN));

        Replay(TopicPartition partition) {
            sends = OutageMoments.this.sends.get(partition);
            run(steps, leaders.getOrDefault(partition, List.of()));
        }

        /** Changes at the same time are judged together. */
        private void run(List<Step> steps, List<OutageStream.Leader> states) {
            int step = 0;
            int state = 0;
            while (step < steps.size() || state < states.size()) {
                long nextStep = step < steps.size() ? steps.get(step).at() : NEVER;
                long nextState = state < states.size() ? states.get(state).at() : NEVER;
                long at = Math.min(nextStep, nextState);
                for (; step < steps.size() && steps.get(step).at() == at; step++)
                    steps.get(step).change().accept(this);
                for (; state < states.size() && states.get(state).at() == at; state++) changed(states.get(state));
                judge(at);

                Leadership now = new Leadership(ledSince, aloneSince);
                if (this.state != null && !now.equals(history.lastEntry().getValue())) {
                    history.put(at, now);
                }
            }
        }

        void broken(InjectedFault fault) {
            started.remove(fault.node());
            if (fault.links() == null) dead.put(fault.node(), fault);
            else cuts.add(fault);
        }

        void restored(NodeTime restored) {
            InjectedFault fault = dead.get(restored.node());
            if (fault == null) return;
            if (fault.endsProcess()) started.add(restored.node());
            else dead.remove(restored.node());
        }

        void changed(OutageStream.Leader changed) {
            boolean isAtWork =
                    state != null && (state.node() < 0 || !state.isr().containsAll(changed.isr()));
            if (isAtWork && started.contains(changed.node())) dead.remove(changed.node());
            state = changed;
        }

        void judge(long at) {
            if (state == null) return;
            dead.keySet().removeIf(node -> !state.involves(node));
            boolean isCut = cuts.stream().anyMatch(fault -> state.isAffectedBy(fault, controllerAt(fault.at())));
            boolean joined = state.isr().size() > 1 && mustNotBeAlone(at - OutageWaits.LATE);
            if (!dead.isEmpty() || isCut || state.node() < 0) {
                if (ledSince != NEVER) lostAt = at;
                ledSince = NEVER;
            } else if (ledSince == NEVER || joined) {
                ledSince = at;
            }
            boolean isAlone = ledSince != NEVER
                    && state.isr().size() == 1
                    && state.replicas().size() > 1;
            if (!isAlone) {
                aloneSince = NEVER;
            } else if (aloneSince == NEVER) { // where nothing was acknowledged before, it may have been seen late
                aloneSince = ledSince == at ? Math.max(lostAt, at - OutageWaits.LATE) : at;
            }
        }

        /** Returns whether the leader was alone in the ISR, and acknowledged nothing since. */
        private boolean mustNotBeAlone(long until) {
            return aloneSince != NEVER && (sends == null || !sends.isAcknowledged(aloneSince, until));
        }
    }

    // ---- In sync ----

    /** Returns when its nodes were in every ISR again after they had left one; null if that was not seen. */
    Long inSync(InjectedFault fault) {
        if (isWithoutReplicas(fault)) return null;
        long until = TimeIndex.after(faults, fault.at(), InjectedFault::at).stream()
                .filter(next -> !Collections.disjoint(next.followers(), fault.followers()))
                .mapToLong(InjectedFault::at)
                .findFirst()
                .orElse(NEVER);
        return leaders.isEmpty() ? inSyncByIsrs(fault, until) : inSyncByLeaders(fault, until);
    }

    /** Returns the last time before the next fault at which a watcher missed the nodes, or the fault's own time. */
    long lastSeenOutOfSync(InjectedFault fault) {
        long until = beforeNext(fault.at());
        Stream<Long> byIsrs = TimeIndex.after(isrs, fault.at(), OutageStream.Isr::at).stream()
                .takeWhile(seen -> seen.at() < until)
                .filter(seen -> seen.underReplicated() > 0 && !seen.brokers().isEmpty())
                .filter(seen -> !seen.brokers().containsAll(fault.followers()))
                .map(OutageStream.Isr::at);
        Stream<Long> byLeaders = TimeIndex.after(leaderChanges, fault.at(), OutageStream.Leader::at).stream()
                .takeWhile(seen -> seen.at() < until)
                .filter(seen -> seen.lacks(fault))
                .map(OutageStream.Leader::at);
        return Stream.concat(byIsrs, byLeaders).reduce(fault.at(), Math::max);
    }

    private Long inSyncByIsrs(InjectedFault fault, long until) {
        int partitionsWhenLeft = 0;
        for (OutageStream.Isr seen : TimeIndex.after(isrs, fault.at(), OutageStream.Isr::at)) {
            if (seen.at() >= until) {
                break;
            }

            // A watcher of other topics, or one that still misses the node, doesn't show its recovery.
            boolean isBack = seen.brokers().isEmpty() || seen.brokers().containsAll(fault.followers());
            if (seen.underReplicated() > 0) {
                partitionsWhenLeft = seen.partitions();
            } else if (partitionsWhenLeft > 0 && seen.partitions() >= partitionsWhenLeft && isBack) {
                return seen.at();
            }
        }
        return null;
    }

    private Long inSyncByLeaders(InjectedFault fault, long until) {
        Predicate<OutageStream.Leader> isOut = state -> state.lacks(fault);
        Set<TopicPartition> out = new HashSet<>();
        leaders.values()
                .forEach(states ->
                        stateAt(states, fault.at()).filter(isOut).ifPresent(state -> out.add(state.partition())));

        boolean hasLeft = !out.isEmpty();
        for (OutageStream.Leader change : TimeIndex.after(leaderChanges, fault.at(), OutageStream.Leader::at)) {
            if (change.at() >= until) {
                break;
            }

            if (isOut.test(change)) {
                out.add(change.partition());
            } else {
                out.remove(change.partition());
            }
            if (hasLeft && out.isEmpty()) {
                return change.at();
            }
            hasLeft |= !out.isEmpty();
        }
        return null;
    }
}
