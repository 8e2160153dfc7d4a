package scripts.lib.clients.witness;

import java.util.*;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.events.EventFields;

/**
 * A consumer group as seen from outside: where it is, and what it has committed past. Others may commit for it, too:
 * members that do not pass here, or an operator. What it left out by their commits is not its consumers' doing.
 */
final class WitnessedGroup {
    /** Of a coordinator that answers nothing clear for long; the highest matter. */
    private static final int MOST_UNCERTAIN = 1000;

    private final String name;
    private final LedgerLines lines;
    private final Topics topics;
    /** By topic, how many partitions it had when the group began to read it; 0: not known. */
    private final Map<TopicIncarnation, Integer> partitionsAtFirst = new HashMap<>();
    /** Where the group is in a partition, as far as that is known. */
    private final Map<Partition, Long> positions = new HashMap<>();
    /** By offset, how many commits of it have no answer, or one that decides nothing: they may be stored. */
    private final Map<Partition, NavigableMap<Long, Integer>> uncertain = new HashMap<>();

    /** What others may have committed, too, or have overtaken: if the group is there, it is not known by whom. */
    private final Set<Commit> undecided = new HashSet<>();

    private boolean hasUnanswered;

    private final Map<Partition, GrowingRanges> committed = new HashMap<>();
    /** Whether consumers join it, so that only an operator can commit without being a member. */
    private boolean hasMembers;

    private record Commit(Partition partition, long offset) {}

    WitnessedGroup(String name, LedgerLines lines, Topics topics) {
        this.name = name;
        this.lines = lines;
        this.topics = topics;
    }

    /** Notes where the group is, whoever brought it there. */
    void isAt(Partition partition, long offset) {
        positions.put(partition, offset);
    }

    /** Notes where the group is told to go on. It may be where a commit without an answer has brought it. */
    void isTold(Partition partition, long offset) {
        if (uncertain(partition).containsKey(offset)) {
            commits(partition, offset);
        } else {
            isAt(partition, offset);
        }
    }

    /**
     * Notes where one of its consumers begins, if nothing is known of the partition. If it was added while the group
     * read the topic, all that is in it was written since.
     */
    void beginsAt(Partition partition, long offset) {
        int before = partitionsAtFirst.computeIfAbsent(partition.topic(), TopicIncarnation::partitions);
        if (positions.putIfAbsent(partition, offset) != null) {
            return;
        }
        EventFields line = line(partition).with("began", offset);
        lines.write(before > 0 && partition.number() >= before ? line.with("added", true) : line);
    }

    /** Returns whether a commit is that of a consumer. @param generation -1: of no member */
    boolean isOfConsumer(int generation, boolean hasFetched) {
        hasMembers |= generation >= 0;
        return generation >= 0 || hasFetched && !hasMembers;
    }

    // ---- Commits ----

    /** Notes what others ask to commit. */
    void mayBeSet(Partition partition, long offset) {
        undecided.add(new Commit(partition, offset));
    }

    /** Notes that it is decided whether a commit of others is stored. What is uncertain may have been before it. */
    void isSet(Partition partition, long offset, boolean isStored) {
        undecided.remove(new Commit(partition, offset));
        if (!isStored) {
            return;
        }
        writeUncertain(partition);
        for (long open : uncertain(partition).keySet()) {
            undecided.add(new Commit(partition, open));
        }
        isAt(partition, offset);
    }

    /** Notes what one of its consumers asks to commit: it may be stored from then on. */
    void mayCommit(Partition partition, long offset) {
        NavigableMap<Long, Integer> offsets = uncertain(partition);
        offsets.merge(offset, 1, Integer::sum);
        if (offsets.size() > MOST_UNCERTAIN) {
            offsets.pollFirstEntry();
        }
    }

    /** Notes that a commit was refused. */
    void doesNotCommit(Partition partition, long offset) {
        uncertain(partition).computeIfPresent(offset, (o, commits) -> commits == 1 ? null : commits - 1);
    }

    /** Notes what one of its consumers has committed. What is uncertain before that changes nothing any more. */
    void commits(Partition partition, long offset) {
        uncertain(partition).headMap(offset, true).clear();
        if (undecided.remove(new Commit(partition, offset))) {
            writeUnanswered(partition, offset);
        } else if (positions.getOrDefault(partition, offset) < offset) {
            committed.computeIfAbsent(partition, this::ranges).add(positions.get(partition), offset);
        }
        positions.put(partition, offset);
    }

    private NavigableMap<Long, Integer> uncertain(Partition partition) {
        return uncertain.computeIfAbsent(partition, p -> new TreeMap<>());
    }

    boolean mayHaveCommitted() {
        return hasUnanswered
                || !committed.isEmpty()
                || uncertain.values().stream().anyMatch(offsets -> !offsets.isEmpty());
    }

    // ---- The ledger ----

    private GrowingRanges ranges(Partition partition) {
        topics.id(partition.topic()); // so that it is known when this is written
        return new GrowingRanges((first, next) -> lines.write(line(partition).with("committed", List.of(first, next))));
    }

    private EventFields line(Partition partition) {
        return topics.describe(new EventFields().with("group", name), partition);
    }

    void write() {
        committed.values().forEach(GrowingRanges::write);
    }

    /** Writes what stays uncertain. */
    void end() {
        uncertain.keySet().forEach(this::writeUncertain);
    }

    private void writeUncertain(Partition partition) {
        NavigableMap<Long, Integer> offsets = uncertain(partition);
        if (!offsets.isEmpty()) {
            writeUnanswered(partition, offsets.lastKey());
        }
    }

    private void writeUnanswered(Partition partition, long offset) {
        Long before = positions.get(partition);
        if (before == null || before >= offset) {
            return;
        }
        lines.write(line(partition).with("unanswered", List.of(before, offset)));
        hasUnanswered = true;
    }
}
