package scripts.lib.clients.witness;

import java.util.*;
import java.util.stream.LongStream;
import org.apache.kafka.common.*;

/** A consumer group at its coordinator, and what is true of it. */
final class ModelledGroup {
    /** What it has done with a partition. */
    static final class Progress {
        int generation;
        /** -1: none. */
        long committed = -1;
        /** Where its members began to read; -1: they have not. What it left out before, nobody can see. */
        private long began = -1;
        /** The offsets that its members have gone past, and those that one was delivered. */
        private final Set<Long> passed = new HashSet<>();
        /** The same, if an operator has brought the group back before, of which no answer says so. */
        private final Set<Long> perhapsPassed = new HashSet<>();
        /** Where everybody knows that the group is. */
        private long known;

        private final Set<Long> delivered = new HashSet<>();

        boolean hasBegun() {
            return began >= 0;
        }

        void deliver(long from, long to) {
            LongStream.range(from, to).forEach(delivered::add);
        }

        /** One of its members brings the group to an offset. */
        void goTo(long offset) {
            long before = committed < 0 ? began : committed;
            if (before >= 0) {
                LongStream.range(before, offset).forEach(o -> (o < known ? perhapsPassed : passed).add(o));
            }
            committed = offset;
            known = offset;
        }

        /** An operator does. */
        void set(long offset, boolean isKnown) {
            committed = offset;
            if (isKnown) {
                known = offset;
            }
        }
    }

    final String name;
    private final Map<TopicIdPartition, Progress> progress = new HashMap<>();
    /** By topic, how many partitions it had when the group first read it. */
    private final Map<Uuid, Integer> partitions = new HashMap<>();

    ModelledGroup(String name) {
        this.name = name;
    }

    Progress in(TopicIdPartition place) {
        return progress.computeIfAbsent(place, p -> new Progress());
    }

    /** A member reads from an offset on. All that is in a partition that was added meanwhile was written for it. */
    void reads(TopicIdPartition place, long offset, int partitionsNow) {
        boolean isAdded = place.partition() >= partitions.computeIfAbsent(place.topicId(), t -> partitionsNow);
        Progress here = in(place);
        if (here.hasBegun()) {
            return;
        }
        here.began = offset;
        here.known = offset;
        // Another member has committed before this one has read at all: was the group there, or did it begin there?
        LongStream.range(offset, here.committed).forEach(here.perhapsPassed::add);
        if (isAdded && here.committed < 0) {
            LongStream.range(0, offset).forEach(here.passed::add);
        }
    }

    /** Returns how many records the group has gone past that none of its members was delivered. */
    long skipped(ModelledLog log, boolean orPerhaps) {
        Progress here = in(log.place);
        if (!here.hasBegun()) {
            return 0; // its members may read past the witness
        }
        return LongStream.range(0, log.entries.size())
                .filter(offset -> here.passed.contains(offset) || orPerhaps && here.perhapsPassed.contains(offset))
                .filter(offset -> !here.delivered.contains(offset))
                .mapToObj(offset -> log.entries.get((int) offset))
                .filter(entry -> entry.record() != null && entry.isCommitted())
                .count();
    }
}
