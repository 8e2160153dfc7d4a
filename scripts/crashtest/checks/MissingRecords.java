package scripts.crashtest.checks;

import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Sorts the records that are missing from the output by how far they got. There can be too many to trace them all. */
final class MissingRecords {
    enum Kind {
        /** Its output was visible to consumers, or all in-sync replicas acknowledged it. */
        LOST_BY_KAFKA,
        REMOVED_FROM_SINK,
        TOMBSTONE,
        /** It went to a topic that isn't an output. */
        DIVERTED,
        PARTIAL,
        NEVER_STORED
    }

    private final IdCopies copies;
    private final boolean isReread;
    private final Map<Integer, Entry.WriteState> writes = new HashMap<>();
    private final BitSet diverted = new BitSet();

    MissingRecords(History history, IdCopies copies) {
        this.copies = copies;
        isReread = history.has(Entry.Reread.class);
        if (IntStream.range(0, history.drainedInputs()).allMatch(index -> copies.copies(index) > 0)) {
            return;
        }

        history.replay(
                Entry.Write.class,
                (write, period) -> write.inputs().stream()
                        .filter(index -> history.inputs.has(index) && copies.copies(index) == 0)
                        .forEach(index -> {
                            if (history.roles.isEnd(write.topic())) {
                                writes.merge(index, write.state(), BinaryOperator.maxBy(Comparator.naturalOrder()));
                            } else if (write.state().isStored()) {
                                diverted.set(index);
                            }
                        }));
    }

    private Entry.WriteState state(int index) {
        return writes.getOrDefault(index, Entry.WriteState.NOT_SENT);
    }

    Kind kindOf(int index) {
        boolean wasStored = copies.wasSeenInTopics(index)
                || (state(index) == Entry.WriteState.ACKNOWLEDGED && !copies.hasTombstone(index));
        boolean isOnlyInTopic = copies.isPartial(index) && copies.inSink(index) == 0;
        if (isReread && wasStored && !isOnlyInTopic) {
            return Kind.LOST_BY_KAFKA;
        } else if (copies.removalFromSink(index).isPresent()) {
            return Kind.REMOVED_FROM_SINK;
        } else if (copies.hasTombstone(index)) {
            return Kind.TOMBSTONE;
        } else if (diverted.get(index)) {
            return Kind.DIVERTED;
        }
        return copies.isPartial(index) ? Kind.PARTIAL : Kind.NEVER_STORED;
    }

    /** Returns false if the application has sent the output, which is then not just late. */
    boolean mayBeLate(int index) {
        return kindOf(index) == Kind.PARTIAL
                || (kindOf(index) == Kind.NEVER_STORED && state(index) == Entry.WriteState.NOT_SENT);
    }

    /** Returns the record of each kind that got furthest. Those that weren't sent yet usually share its cause. */
    Map<Kind, Integer> examples(int[] indexes) {
        Map<Kind, Integer> examples = new EnumMap<>(Kind.class);
        for (int index : indexes) {
            examples.merge(kindOf(index), index, BinaryOperator.maxBy(Comparator.comparing(this::state)));
        }
        return examples;
    }
}
