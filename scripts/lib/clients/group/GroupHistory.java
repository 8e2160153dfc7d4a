package scripts.lib.clients.group;

import java.util.*;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * What a consumer group did, event by event in the order of time: who owned which partition, when not every partition
 * had an owner, and how long records waited. It answers for a group at work and for one in a file alike, and keeps
 * nothing of the records. Times are microseconds.
 */
public final class GroupHistory {
    /** Members give up their partitions at most this long before the last of them has left. */
    private static final long LEAVING = 2_000_000;

    private static final long UNKNOWN = Long.MAX_VALUE;

    /**
     * Who owned a partition from a moment on.
     *
     * @param member null: nobody
     * @param isNeeded whether the group was at work: else nobody has to own anything
     */
    public record Owner(long from, String member, boolean isNeeded) {}

    /** A time in which not every partition had an owner. @param isStart whether the group had just begun */
    public record UnassignedPeriod(long from, long to, boolean isStart) {
        public long length() {
            return to - from;
        }
    }

    /**
     * How long records of a partition waited until they were processed: since they were sent, since the last one before
     * them was processed, or since the group was complete.
     *
     * @param previous until when the one before them was processed; 0: there was none
     * @param end what was processed then, for the first time
     */
    public record Wait(long from, long previous, GroupEvent.Processed end) {
        public long to() {
            return end.at();
        }

        public long length() {
            return to() - from;
        }
    }

    /** How long a member waited for a commit to be answered. */
    public record LateCommit(String member, long from, long to, boolean isAnswered) {}

    /** What was processed of a partition. */
    private static final class Position {
        private long next;
        private long epoch = -1;
        private long until;

        private boolean isBeyond(GroupEvent.Offsets offsets) {
            return offsets.last() < next && offsets.epoch() <= epoch;
        }
    }

    private final int expected;
    private final Map<Integer, List<Owner>> owners = new TreeMap<>();
    private final Map<String, Set<Integer>> assigned = new TreeMap<>();
    private final Set<String> running = new HashSet<>();
    /** The partitions that had an owner since the group began. */
    private final Set<Integer> served = new HashSet<>();

    private final Map<TopicPartition, Position> positions = new HashMap<>();
    private final List<UnassignedPeriod> ownerless = new ArrayList<>();
    private final NavigableSet<Long> completions = new TreeSet<>();
    private final Map<String, Long> uncommittedSince = new TreeMap<>();
    private final List<LateCommit> commits = new ArrayList<>();

    private boolean isAtWork;
    private boolean isStarting;
    private long began = UNKNOWN;
    private long ownerlessSince = UNKNOWN;
    /** When the last partition got its first owner since the group began: what was there before has not waited. */
    private long complete = UNKNOWN;

    private Long over;
    private Wait longest;

    public GroupHistory() {
        this(0);
    }

    /** @param expected how many partitions there are, where that is known before they have owners */
    public GroupHistory(int expected) {
        this.expected = expected;
    }

    /** Takes an event. Returns the wait that it ended, which may be none at all; empty if it ended none. */
    public synchronized Optional<Wait> accept(GroupEvent event) {
        if (event instanceof GroupEvent.Processed processed) {
            return processed(processed);
        }
        if (event instanceof GroupEvent.Commit commit) {
            committed(commit);
        }
        if (event instanceof GroupEvent.Change change) {
            changed(change);
        }
        return Optional.empty();
    }

    // ---- Records ----

    private Optional<Wait> processed(GroupEvent.Processed processed) {
        Position position = positions.computeIfAbsent(processed.partition(), p -> new Position());
        GroupEvent.Offsets offsets = processed.offsets();
        if (position.isBeyond(offsets)) {
            return Optional.empty(); // it is processed again, and nothing waited for that
        }
        if (complete == UNKNOWN) {
            complete = processed.at();
        }
        long since = Math.max(processed.sent(), Math.max(position.until, complete));
        Wait wait = new Wait(Math.min(processed.at(), since), position.until, processed);
        if (longest == null || wait.length() > longest.length()) {
            longest = wait;
        }
        position.next = offsets.last() + 1;
        position.epoch = offsets.epoch();
        position.until = Math.max(position.until, processed.until());
        return Optional.of(wait);
    }

    /** Returns the longest wait of a partition's records; null before the first one. */
    public synchronized Wait longestWait() {
        return longest;
    }

    /** Returns until when records of each partition were processed. */
    public synchronized Stream<Long> processedUntil() {
        return positions.values().stream().map(position -> position.until).toList().stream();
    }

    // ---- Owners ----

    private void changed(GroupEvent.Change change) {
        boolean isRunning =
                change.state() == GroupEvent.State.START || !change.partitions().isEmpty();
        if (isRunning && !isAtWork) {
            begin(change);
        }
        if (!isAtWork) {
            return; // it is over, whatever else is heard of its members
        }
        if (isRunning) {
            running.add(change.member());
        } else if (change.state() != GroupEvent.State.ASSIGNMENT) {
            running.remove(change.member());
        }
        over = null;
        own(change);
        if (change.state() == GroupEvent.State.END && running.isEmpty()) {
            end(change.at());
        }
    }

    private void begin(GroupEvent.Change change) {
        isAtWork = true;
        served.clear();
        complete = UNKNOWN;
        isStarting = true;
        if (change.state() != GroupEvent.State.START) {
            return; // it was at work before, who knows since when
        }
        began = change.at();
        ownerlessSince = began;
        owners.values().forEach(all -> all.add(new Owner(began, null, true)));
    }

    /** Notes what a member owns. What another one was given in the meantime stays with that one. */
    private void own(GroupEvent.Change change) {
        String member = change.member();
        Set<Integer> before = assigned.getOrDefault(member, Set.of());
        if (change.partitions().isEmpty()) {
            assigned.remove(member);
        } else {
            assigned.put(member, change.partitions());
        }
        for (int partition : before) {
            boolean isLost = !change.partitions().contains(partition) && member.equals(ownerOf(partition));
            if (isLost) {
                owners.get(partition).add(new Owner(change.at(), null, true));
            }
        }
        Set<Integer> gained = new TreeSet<>(change.partitions());
        gained.removeAll(before);
        gained.forEach(partition -> give(partition, change));
        review(change.at(), !gained.isEmpty());
    }

    private void give(int partition, GroupEvent.Change change) {
        List<Owner> all = owners.computeIfAbsent(partition, p -> new ArrayList<>());
        if (all.isEmpty() && began != UNKNOWN) {
            all.add(new Owner(began, null, true));
        }
        if (served.add(partition)) {
            complete = change.at();
        }
        all.add(new Owner(change.at(), change.member(), true));
    }

    private static Owner last(List<Owner> all) {
        return all.get(all.size() - 1);
    }

    private String ownerOf(int partition) {
        return last(owners.get(partition)).member;
    }

    /** Notes when partitions begin to be without owner, and when all have one again. */
    private void review(long at, boolean isGiven) {
        boolean isComplete = owners.size() >= Math.max(1, expected)
                && owners.values().stream().noneMatch(all -> last(all).member == null);
        if (isComplete && isGiven) {
            completions.add(at);
        }
        if (isComplete && ownerlessSince != UNKNOWN) {
            ownerless.add(new UnassignedPeriod(ownerlessSince, at, isStarting));
            ownerlessSince = UNKNOWN;
        } else if (!isComplete && ownerlessSince == UNKNOWN) {
            ownerlessSince = at;
        }
        isStarting &= !isComplete;
    }

    /** The last member has left: nobody misses a partition that a member gave up for that. */
    private void end(long at) {
        boolean isMissed = !isStarting && ownerlessSince <= at - LEAVING;
        if (isMissed) {
            ownerless.add(new UnassignedPeriod(ownerlessSince, at, false));
        }
        for (List<Owner> all : owners.values()) {
            boolean wasLeft = last(all).member == null && at - last(all).from < LEAVING;
            long from = wasLeft ? all.remove(all.size() - 1).from : at;
            all.add(new Owner(from, null, false));
        }
        positions.values().forEach(position -> {
            position.next = 0; // the topic may be made anew
            position.epoch = -1;
        });
        isAtWork = false;
        began = UNKNOWN;
        ownerlessSince = UNKNOWN;
        over = at;
    }

    /** Returns the owners of each partition that ever had one, in the order of time. */
    public synchronized Map<Integer, List<Owner>> owners() {
        Map<Integer, List<Owner>> copy = new TreeMap<>();
        owners.forEach((partition, all) -> copy.put(partition, List.copyOf(all)));
        return copy;
    }

    /** Returns the times in which not every partition had an owner, and that are over. */
    public synchronized List<UnassignedPeriod> ownerless() {
        return List.copyOf(ownerless);
    }

    /** Returns since when some partition has no owner; empty if all have one, or the group is not at work. */
    public synchronized Optional<Long> ownerlessSince() {
        return isStarting || ownerlessSince == UNKNOWN ? Optional.empty() : Optional.of(ownerlessSince);
    }

    /** Returns when partitions were last given to members so that all had an owner; null if they were not. */
    public synchronized Long completed(long after, long until) {
        Long last = completions.floor(until);
        return last == null || last <= after ? null : last;
    }

    /** Returns since when the group that is at work was complete; 0: unknown. */
    public synchronized long complete() {
        return complete == UNKNOWN ? 0 : complete;
    }

    /** Returns when the last member left for good; null if it did not: a killed one did not leave. */
    public synchronized Long over() {
        return over;
    }

    /** Returns whether every partition has one owner, and each of the members a partition if there are enough. */
    synchronized boolean isShared(int members) {
        List<Integer> all = assigned.values().stream().flatMap(Set::stream).toList();
        boolean isComplete = all.size() == expected && new HashSet<>(all).size() == expected;
        return isComplete && assigned.size() >= Math.min(members, expected);
    }

    /** Returns the members that run and own nothing. */
    public synchronized Collection<String> idle() {
        Set<String> idle = new TreeSet<>(running);
        idle.removeAll(assigned.keySet());
        return idle;
    }

    /** Returns who owns what, such as {@code m-1: 0 1 2, m-2: 3 4}. */
    synchronized String ownersNow() {
        StringJoiner owners = new StringJoiner(", ");
        assigned.forEach((member, all) -> owners.add(member + ": "
                + String.join(" ", all.stream().sorted().map(String::valueOf).toList())));
        return owners.toString();
    }

    // ---- Commits ----

    private void committed(GroupEvent.Commit commit) {
        long since = uncommittedSince.computeIfAbsent(commit.member(), member -> commit.from());
        if (!commit.answered()) {
            return;
        }
        commits.add(new LateCommit(commit.member(), since, commit.at(), true));
        uncommittedSince.remove(commit.member());
    }

    /** Returns the commits that were late. @param end until when those have waited that were never answered */
    public synchronized List<LateCommit> lateCommits(long end) {
        List<LateCommit> all = new ArrayList<>(commits);
        uncommittedSince.forEach((member, since) -> all.add(new LateCommit(member, since, end, false)));
        return all;
    }
}
