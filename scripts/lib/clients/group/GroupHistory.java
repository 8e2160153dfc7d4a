package scripts.lib.clients.group;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.parsed.GroupEvent;

/**
 * Builds the history of a consumer group from its events, which must arrive in time order. The history shows who owned
 * each partition, and when partitions were unassigned. It feeds the records' first processing to its {@link #stalls}.
 *
 * <p>The events can come from a running group or from a file. The history doesn't store individual records. All times
 * are in microseconds.
 */
public final class GroupHistory {
    /** When a group shuts down, its members release their partitions at most this long before the last one leaves. */
    private static final long SHUTDOWN_WINDOW_MICROS = 2_000_000;

    /** An unset time. It compares as later than every real time. */
    private static final long UNSET = Long.MAX_VALUE;

    /**
     * The owner of a partition from the given time until the next change.
     *
     * @param member the owning member, or null if the partition is unassigned
     * @param isGroupActive whether the group was running. A stopped group isn't expected to own partitions.
     */
    public record Owner(long fromMicros, String member, boolean isGroupActive) {
        private static Owner unassigned(long fromMicros) {
            return new Owner(fromMicros, null, true);
        }

        private boolean isUnassigned() {
            return member == null;
        }
    }

    /**
     * A period in which at least one partition had no owner.
     *
     * @param isStartup whether the group was waiting for its first complete assignment
     */
    public record UnassignedPeriod(long fromMicros, long toMicros, boolean isStartup) {
        public long durationMicros() {
            return toMicros - fromMicros;
        }
    }

    /** @param endedBy the records that ended the wait by being processed for the first time */
    public record Wait(ConsumerStallMeter.Stall stall, GroupEvent.Processed endedBy) {
        public long fromMicros() {
            return stall.fromMicros();
        }

        public long toMicros() {
            return stall.toMicros();
        }
    }

    /** A period in which a member waited for the response to an offset commit. */
    public record LateCommit(String member, long fromMicros, long toMicros, boolean hasResponse) {}

    /** The group's progress in one partition. */
    private static final class Progress {
        private long nextOffset;
        private long epoch = GroupEvent.Offsets.UNKNOWN_EPOCH;

        /** Offsets from a later leader epoch belong to new records, even if the group has passed those offsets. */
        private boolean hasProcessed(GroupEvent.Offsets offsets) {
            return offsets.last() < nextOffset && offsets.epoch() <= epoch;
        }

        private void advance(GroupEvent.Processed processed) {
            nextOffset = processed.offsets().last() + 1;
            epoch = processed.offsets().epoch();
        }

        private void resetOffsets() {
            nextOffset = 0;
            epoch = GroupEvent.Offsets.UNKNOWN_EPOCH;
        }
    }

    public final ConsumerStallMeter stalls = new ConsumerStallMeter();

    private final int expectedPartitions;

    private final Map<Integer, List<Owner>> ownersByPartition = new TreeMap<>();
    private final Map<String, Set<Integer>> partitionsByMember = new TreeMap<>();
    private final Set<String> runningMembers = new HashSet<>();
    private final Set<Integer> partitionsAssignedSinceStart = new HashSet<>();
    private final List<UnassignedPeriod> unassignedPeriods = new ArrayList<>();

    /** A rebalance ends when a member gains partitions and every partition then has an owner. */
    private final NavigableSet<Long> rebalanceEndsMicros = new TreeSet<>();

    private final Map<TopicPartition, Progress> progressByPartition = new HashMap<>();

    private final Map<String, Long> pendingCommitStartsMicros = new TreeMap<>();
    private final List<LateCommit> completedCommits = new ArrayList<>();

    private boolean isActive;
    private boolean isStarting;
    private long startMicros = UNSET;
    private long unassignedSinceMicros = UNSET;

    /** Set when the last partition gets its first owner. Older records count as waiting only from then on. */
    private long fullyAssignedMicros = UNSET;

    private long settledMicros;
    private Long stopMicros;

    public GroupHistory() {
        this(0);
    }

    /** @param expectedPartitions the number of partitions, or 0 if it isn't known in advance */
    public GroupHistory(int expectedPartitions) {
        this.expectedPartitions = expectedPartitions;
    }

    /** Makes no record count as waiting before this time. */
    public synchronized void measureFrom(long micros) {
        settledMicros = micros;
        stalls.forgetLongest();
        updateReadiness();
    }

    private void updateReadiness() {
        stalls.countFrom(Math.max(fullyAssignedMicros(), settledMicros));
    }

    public synchronized long settledMicros() {
        return settledMicros;
    }

    /** Adds an event. If it reports newly processed records, returns their wait, which can have a length of zero. */
    public synchronized Optional<Wait> accept(GroupEvent event) {
        if (event instanceof GroupEvent.Processed processed) {
            return onProcessed(processed);
        }

        if (event instanceof GroupEvent.Commit commit) {
            onCommit(commit);
        } else if (event instanceof GroupEvent.Change change) {
            onChange(change);
            updateReadiness();
        }
        return Optional.empty();
    }

    /** Returns the successive owners of each partition that has ever been assigned. */
    public synchronized Map<Integer, List<Owner>> owners() {
        Map<Integer, List<Owner>> copy = new TreeMap<>();
        ownersByPartition.forEach((partition, owners) -> copy.put(partition, List.copyOf(owners)));
        return copy;
    }

    /** Returns the periods with unassigned partitions, except for a period that hasn't ended yet. */
    public synchronized List<UnassignedPeriod> unassignedPeriods() {
        return List.copyOf(unassignedPeriods);
    }

    /** Returns the start of the current unassigned period. The result is empty if the group is starting or stopped. */
    public synchronized Optional<Long> unassignedSinceMicros() {
        return isStarting || unassignedSinceMicros == UNSET ? Optional.empty() : Optional.of(unassignedSinceMicros);
    }

    /** Returns the end time of the last rebalance that ended in the given interval, or null if there is none. */
    public synchronized Long lastRebalanceEndMicros(long afterMicros, long untilMicros) {
        Long endMicros = rebalanceEndsMicros.floor(untilMicros);
        return endMicros == null || endMicros <= afterMicros ? null : endMicros;
    }

    /** Returns when the group became fully assigned after its latest start, or 0 if the time is unknown. */
    public synchronized long fullyAssignedMicros() {
        return fullyAssignedMicros == UNSET ? 0 : fullyAssignedMicros;
    }

    /** Returns when the last member left, or null if the group didn't stop cleanly or is still running. */
    public synchronized Long stopMicros() {
        return stopMicros;
    }

    /** Returns true if each partition has exactly one owner and as many members as possible own a partition. */
    synchronized boolean isBalanced(int memberCount) {
        List<Integer> assigned =
                partitionsByMember.values().stream().flatMap(Set::stream).toList();
        boolean hasOneOwnerEach =
                assigned.size() == expectedPartitions && new HashSet<>(assigned).size() == expectedPartitions;
        return hasOneOwnerEach && partitionsByMember.size() >= Math.min(memberCount, expectedPartitions);
    }

    synchronized Set<String> membersWithPartitions() {
        return Set.copyOf(partitionsByMember.keySet());
    }

    /** Returns the running members that don't own a partition. */
    public synchronized Collection<String> idleMembers() {
        Set<String> idle = new TreeSet<>(runningMembers);
        idle.removeAll(partitionsByMember.keySet());
        return idle;
    }

    /** Describes the current assignment, as in {@code m-1: 0 1 2, m-2: 3 4}. */
    synchronized String describeAssignment() {
        StringJoiner description = new StringJoiner(", ");
        partitionsByMember.forEach((member, partitions) -> {
            String numbers = partitions.stream().sorted().map(String::valueOf).collect(Collectors.joining(" "));
            description.add(member + ": " + numbers);
        });
        return description.toString();
    }

    /**
     * Returns the slow commits.
     *
     * @param endMicros the end time to use for commits that never received a response
     */
    public synchronized List<LateCommit> lateCommits(long endMicros) {
        List<LateCommit> commits = new ArrayList<>(completedCommits);
        pendingCommitStartsMicros.forEach(
                (member, sinceMicros) -> commits.add(new LateCommit(member, sinceMicros, endMicros, false)));
        return commits;
    }

    private Optional<Wait> onProcessed(GroupEvent.Processed processed) {
        Progress progress = progressByPartition.computeIfAbsent(processed.partition(), partition -> new Progress());
        if (progress.hasProcessed(processed.offsets())) {
            // Records that are processed a second time weren't waiting.
            return Optional.empty();
        }
        if (fullyAssignedMicros == UNSET) {
            fullyAssignedMicros = processed.timeMicros();
            updateReadiness();
        }

        progress.advance(processed);
        var stall = stalls.handled(
                processed.partition(), processed.sentMicros(), processed.timeMicros(), processed.untilMicros());
        return Optional.of(new Wait(stall, processed));
    }

    /** Merges a member's consecutive commits into one wait, which ends with the first response. */
    private void onCommit(GroupEvent.Commit commit) {
        long sinceMicros = pendingCommitStartsMicros.computeIfAbsent(commit.member(), member -> commit.startMicros());
        if (commit.hasResponse()) {
            completedCommits.add(new LateCommit(commit.member(), sinceMicros, commit.timeMicros(), true));
            pendingCommitStartsMicros.remove(commit.member());
        }
    }

    private void onChange(GroupEvent.Change change) {
        boolean isMemberRunning =
                change.state() == GroupEvent.State.START || !change.partitions().isEmpty();
        if (isMemberRunning && !isActive) {
            onGroupStart(change);
        }
        if (!isActive) {
            // Late events from the members of a stopped group don't change its history.
            return;
        }

        if (isMemberRunning) {
            runningMembers.add(change.member());
        } else if (change.state() != GroupEvent.State.ASSIGNMENT) {
            runningMembers.remove(change.member());
        }
        stopMicros = null;
        updateAssignment(change);

        if (change.state() == GroupEvent.State.END && runningMembers.isEmpty()) {
            onGroupStop(change.timeMicros());
        }
    }

    private void onGroupStart(GroupEvent.Change change) {
        isActive = true;
        isStarting = true;
        partitionsAssignedSinceStart.clear();
        fullyAssignedMicros = UNSET;
        if (change.state() != GroupEvent.State.START) {
            // The group was already running before this event, so its start time is unknown.
            return;
        }

        startMicros = change.timeMicros();
        unassignedSinceMicros = startMicros;
        ownersByPartition.values().forEach(owners -> owners.add(Owner.unassigned(startMicros)));
    }

    private void updateAssignment(GroupEvent.Change change) {
        String member = change.member();
        Set<Integer> previous = partitionsByMember.getOrDefault(member, Set.of());
        if (change.partitions().isEmpty()) {
            partitionsByMember.remove(member);
        } else {
            partitionsByMember.put(member, change.partitions());
        }

        for (int partition : previous) {
            // If another member has already taken over a released partition, that member remains its owner.
            List<Owner> owners = ownersByPartition.get(partition);
            if (!change.partitions().contains(partition)
                    && member.equals(latest(owners).member())) {
                owners.add(Owner.unassigned(change.timeMicros()));
            }
        }

        Set<Integer> gained = new TreeSet<>(change.partitions());
        gained.removeAll(previous);
        gained.forEach(partition -> assign(partition, change));

        if (!gained.isEmpty() && isFullyAssigned()) {
            rebalanceEndsMicros.add(change.timeMicros());
        }
        updateUnassignedPeriod(change.timeMicros());
    }

    private void assign(int partition, GroupEvent.Change change) {
        List<Owner> owners = ownersByPartition.computeIfAbsent(partition, key -> new ArrayList<>());
        if (owners.isEmpty() && startMicros != UNSET) {
            owners.add(Owner.unassigned(startMicros));
        }
        owners.add(new Owner(change.timeMicros(), change.member(), true));

        if (partitionsAssignedSinceStart.add(partition)) {
            fullyAssignedMicros = change.timeMicros();
        }
    }

    /** Opens a period when a partition loses its owner, and closes it when every partition has an owner again. */
    private void updateUnassignedPeriod(long nowMicros) {
        if (isFullyAssigned()) {
            if (unassignedSinceMicros != UNSET) {
                unassignedPeriods.add(new UnassignedPeriod(unassignedSinceMicros, nowMicros, isStarting));
                unassignedSinceMicros = UNSET;
            }
            isStarting = false;
        } else if (unassignedSinceMicros == UNSET) {
            unassignedSinceMicros = nowMicros;
        }
    }

    private boolean isFullyAssigned() {
        return ownersByPartition.size() >= Math.max(1, expectedPartitions)
                && ownersByPartition.values().stream()
                        .noneMatch(owners -> latest(owners).isUnassigned());
    }

    /** Handles the last member's exit. Partitions that were released during the shutdown don't count as unassigned. */
    private void onGroupStop(long nowMicros) {
        boolean wasUnassignedBeforeShutdown =
                !isStarting && unassignedSinceMicros <= nowMicros - SHUTDOWN_WINDOW_MICROS;
        if (wasUnassignedBeforeShutdown) {
            unassignedPeriods.add(new UnassignedPeriod(unassignedSinceMicros, nowMicros, false));
        }

        for (List<Owner> owners : ownersByPartition.values()) {
            Owner latest = latest(owners);
            long stoppedSinceMicros = nowMicros;
            if (latest.isUnassigned() && nowMicros - latest.fromMicros() < SHUTDOWN_WINDOW_MICROS) {
                owners.removeLast();
                stoppedSinceMicros = latest.fromMicros();
            }
            owners.add(new Owner(stoppedSinceMicros, null, false));
        }

        // The topic may be recreated before the group starts again.
        progressByPartition.values().forEach(Progress::resetOffsets);

        isActive = false;
        startMicros = UNSET;
        unassignedSinceMicros = UNSET;
        stopMicros = nowMicros;
    }

    private static Owner latest(List<Owner> owners) {
        return owners.getLast();
    }
}
