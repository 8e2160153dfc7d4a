package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongToIntFunction;
import java.util.function.ToLongFunction;
import scripts.lib.core.parsed.RunEvent.Leader;
import scripts.lib.faults.timeline.InjectedFault;

/**
 * Tells from the {@code leader} events when one partition had a usable leader, which is a live leader without a failed
 * replica in its ISR.
 *
 * <p>A node that was killed and started again counts as dead until it has left the ISR, whose entry is old. The last
 * member never leaves, but is elected again. A leader that is alone in the ISR may be below the min ISR, so it is
 * usable only if it acknowledges a record, or once another replica has joined.
 */
final class PartitionLeaders {
    /** A restarted node has registered by then, which removes its old entries from the ISRs. */
    static final long MAX_REJOIN_MICROS = 30_000_000;

    /** The injection of a fault, or its end. */
    record Change(long at, InjectedFault fault, boolean isReverted) {}

    /** What all partitions share. */
    record Context(
            List<Change> changes,
            ToLongFunction<Leader> previousLooks,
            LongToIntFunction controllers,
            long watchedUntil) {}

    /** @param led since when the leader is usable; it isn't seen while there may be no such leader */
    private record Leadership(Moment led, long aloneSince, boolean isSurelyLost) {}

    private final List<Leader> states;
    private final Track writes;
    private final Context context;
    private final NavigableMap<Long, Leadership> history = new TreeMap<>();

    // These describe the partition during the replay.
    private final Map<Integer, InjectedFault> dead = new HashMap<>();
    private final Map<Integer, Long> restartTimes = new HashMap<>();
    private final Set<InjectedFault> cuts = new HashSet<>();
    private Leader state;
    private Moment led = Moment.NEEDLESS;
    private boolean isSurelyLost;
    private boolean mayHaveRejoined;
    private long lostAt = Long.MIN_VALUE;
    private long aloneSince = NEVER;

    PartitionLeaders(List<Leader> states, Track writes, Context context) {
        this.states = states;
        this.writes = writes;
        this.context = context;

        int change = 0;
        int seen = 0;
        while (change < context.changes.size() || seen < states.size()) {
            long nextChange = change < context.changes.size() ? context.changes.get(change).at : NEVER;
            long at =
                    Math.min(nextChange, seen < states.size() ? states.get(seen).at() : NEVER);
            for (; change < context.changes.size() && context.changes.get(change).at == at; change++) {
                apply(context.changes.get(change));
            }
            for (; seen < states.size() && states.get(seen).at() == at; seen++) {
                apply(states.get(seen));
            }
            judge(at);
        }
    }

    private void apply(Change change) {
        InjectedFault fault = change.fault;
        if (fault.links() != null && change.isReverted) {
            cuts.remove(fault);
        } else if (fault.links() != null) {
            cuts.add(fault);
        } else if (!change.isReverted) {
            restartTimes.remove(fault.node());
            dead.put(fault.node(), fault);
        } else if (dead.getOrDefault(fault.node(), fault).endsProcess()) {
            restartTimes.put(fault.node(), change.at);
        } else {
            dead.remove(fault.node());
        }
    }

    private void apply(Leader seen) {
        boolean isControllerAtWork =
                state != null && (state.node() < 0 || !state.isr().containsAll(seen.isr()));

        // A node that is in the ISR after a long time may have left and rejoined while no watcher was looking.
        long longAgo = seen.at() - MAX_REJOIN_MICROS;
        mayHaveRejoined |= dead.keySet()
                .removeIf(node -> restartTimes.getOrDefault(node, NEVER) < longAgo && involves(seen, node));
        for (InjectedFault fault : dead.values()) {
            if (state == null && fault.at() < longAgo && involves(seen, fault.node())) {
                restartTimes.putIfAbsent(fault.node(), seen.at());
                mayHaveRejoined = true;
            }
        }

        if (isControllerAtWork && restartTimes.containsKey(seen.node())) {
            dead.remove(seen.node());
        }

        state = seen;
    }

    private void judge(long at) {
        if (state == null) {
            led = dead.isEmpty() && cuts.isEmpty() ? led : Moment.UNSEEN;
        } else {
            dead.keySet().removeIf(node -> restartTimes.containsKey(node) && !involves(state, node));
            judgeLeader(at);
            mayHaveRejoined &= !led.isSeen();
            judgeLoneliness(at);
        }

        Leadership now = new Leadership(led, aloneSince, isSurelyLost);
        if (history.isEmpty() || !now.equals(history.lastEntry().getValue())) {
            history.put(at, now);
        }
    }

    private void judgeLeader(long at) {
        long watched = state.at() != at && isWatchedAt(at) ? at : Long.MIN_VALUE;
        long notBefore = state.at() == at ? context.previousLooks.applyAsLong(state) : watched;
        boolean isCut = cuts.stream().anyMatch(fault -> isAffected(state, fault));
        List<Integer> needed =
                dead.keySet().stream().filter(node -> involves(state, node)).toList();
        isSurelyLost = state.node() < 0 || isCut || !restartTimes.keySet().containsAll(needed);
        if (isSurelyLost || !needed.isEmpty()) {
            lostAt = led.isSeen() ? at : lostAt;
            led = new Moment(Math.max(led.notBefore(), isSurelyLost ? state.at() : Long.MIN_VALUE), NEVER);
        } else if (!led.isSeen()) {
            led = new Moment(mayHaveRejoined ? led.notBefore() : Math.max(led.notBefore(), notBefore), at);
        } else if (state.isr().size() > 1 && isSilentAlone(aloneSince, at - Moment.LAG_MICROS)) {
            // Only a record that has waited shows that the leader couldn't acknowledge alone.
            boolean hasWaited = writes.after(at - Moment.LAG_MICROS).stream()
                    .limit(1)
                    .anyMatch(wait -> wait.from() < at - Moment.LAG_MICROS);
            led = new Moment(hasWaited ? notBefore : led.notBefore(), at);
        }
    }

    private void judgeLoneliness(long at) {
        if (!led.isSeen() || state.isr().size() != 1 || state.replicas().size() == 1) {
            aloneSince = NEVER;
        } else if (aloneSince == NEVER) {
            aloneSince = led.by() == at ? Math.max(lostAt, at - Moment.LAG_MICROS) : at;
        }
    }

    private boolean isSilentAlone(long since, long until) {
        return since != NEVER && !writes.progress.hasAny(since + 1, until);
    }

    /** Returns true if a watcher would have reported a change that had happened by this time. */
    private boolean isWatchedAt(long at) {
        List<Leader> later = TimeIndex.after(states, at, Leader::at);
        String process = stateAt(at).map(seen -> seen.look().process()).orElse("");
        return later.stream()
                .filter(seen -> seen.look().process().equals(process))
                .findFirst()
                .map(seen -> context.previousLooks.applyAsLong(seen) >= at - Moment.LAG_MICROS)
                .orElse(later.isEmpty() && context.watchedUntil >= at);
    }

    Optional<Leader> stateAt(long at) {
        return TimeIndex.lastUntil(states, at, Leader::at);
    }

    /** Returns false if the partition is known to need none of the step's nodes or links. */
    boolean isAffectedBy(FaultStep step) {
        return step.faults().stream()
                .anyMatch(fault -> stateAt(fault.at())
                        .map(seen ->
                                isAffected(seen, fault) || (lacks(seen, fault.nodes()) && !isWatchedAt(fault.at())))
                        .orElse(true));
    }

    /** A cut matters if a replica can't reach the active controller, or can't fetch from the leader. */
    private boolean isAffected(Leader seen, InjectedFault fault) {
        if (!fault.nodes().isEmpty()) {
            return fault.nodes().stream().anyMatch(node -> involves(seen, node));
        }

        int controller = context.controllers.applyAsInt(fault.at());
        return fault.links().links().stream()
                .anyMatch(link -> (link.to() == controller && involves(seen, link.from()))
                        || (link.to() == seen.node() && seen.isr().contains(link.from())));
    }

    private static boolean involves(Leader seen, int node) {
        return seen.node() == node || seen.isr().contains(node);
    }

    /** Returns true if a replica on one of the nodes is missing from the ISR. */
    private static boolean lacks(Leader seen, Set<Integer> nodes) {
        return nodes.stream()
                .anyMatch(node -> seen.replicas().contains(node) && !seen.isr().contains(node));
    }

    /** Returns when the partition had a usable leader again. */
    Moment ledAfter(FaultStep step) {
        if (step.first().isSlowness() || !isAffectedBy(step)) {
            return Moment.NEEDLESS;
        }

        var entry = history.floorEntry(step.lastAt());
        if (entry.getValue().led.isSeen() && entry.getValue().led.by() <= step.at()) {
            // The node had left the ISR, but it may have rejoined while no watcher was looking.
            List<Leader> later = TimeIndex.after(states, step.lastAt(), Leader::at);
            long lookedAt = later.isEmpty() ? NEVER : later.getFirst().at();
            entry = history.floorEntry(lookedAt);
            if (lookedAt == NEVER || entry.getValue().led.isSeen()) {
                return new Moment(Long.MIN_VALUE, lookedAt);
            }
        }

        // Further changes count until the next fault, unless the partition is lost again for another reason.
        for (var next : history.tailMap(entry.getKey(), false).entrySet()) {
            if (entry.getValue().led.isSeen()
                    && (!next.getValue().led.isSeen() || next.getKey() >= step.nextOnSameNodes())) {
                break;
            }
            entry = next;
        }

        Leadership last = entry.getValue();
        long until = Optional.ofNullable(history.higherKey(entry.getKey())).orElse(NEVER);
        long by = isSilentAlone(last.aloneSince, until) ? NEVER : last.led.by();

        // If the partition may have recovered before the next fault, a later loss says nothing about this one.
        Leadership atNext = history.lowerEntry(step.next()).getValue();
        boolean isInDoubt = entry.getKey() >= step.next() && !atNext.isSurelyLost && !atNext.led.isSeen();
        return new Moment((isInDoubt ? atNext : last).led.notBefore(), by);
    }

    /** Returns when the leader had become usable that a record found at this time, or {@code NEVER}. */
    long ledAt(long at) {
        return Optional.ofNullable(history.floorEntry(at))
                .map(entry -> entry.getValue().led.by())
                .orElse(NEVER);
    }

    /** Returns when the step's nodes had rejoined the ISR. */
    Moment inSyncAfter(FaultStep step) {
        Set<Integer> nodes = step.followers();
        if (states.getLast().replicas().stream().noneMatch(nodes::contains)) {
            return Moment.NEEDLESS;
        }

        boolean isOut = stateAt(step.at()).filter(seen -> lacks(seen, nodes)).isPresent();
        Moment inSync = Moment.UNSEEN;
        for (Leader seen : TimeIndex.between(states, step.at(), step.nextOnSameNodes(), Leader::at)) {
            boolean wasOut = isOut;
            isOut = lacks(seen, nodes);
            if (isOut) {
                inSync = new Moment(seen.at(), NEVER);
            } else if (wasOut && (seen.at() > step.restored() || !inSync.equals(Moment.UNSEEN))) {
                inSync = new Moment(Math.max(inSync.notBefore(), context.previousLooks.applyAsLong(seen)), seen.at());
                if (seen.at() > step.lastAt()) {
                    break;
                }
            }
        }

        // The last member of an ISR never leaves it, and neither does a node that is paused only for a moment.
        return inSync.equals(Moment.UNSEEN) && isWatchedAt(step.lastAt()) ? Moment.NEEDLESS : inSync;
    }
}
