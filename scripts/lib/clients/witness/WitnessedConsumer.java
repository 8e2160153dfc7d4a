package scripts.lib.clients.witness;

import java.util.*;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.events.EventFields;

/** Consumers of one name, as seen from outside: the groups they take part in, and what they were delivered. */
final class WitnessedConsumer {
    /** The number of its head in the ledger. */
    final int number;

    /** The empty one stands for none. */
    private final Set<String> groups = new HashSet<>();

    private final LedgerLines lines;
    private final Topics topics;
    private final Map<Partition, GrowingRanges> delivered = new HashMap<>();
    /** From where on it has asked for records, and got none yet. */
    private final Map<Partition, Long> waiting = new HashMap<>();

    WitnessedConsumer(int number, LedgerLines lines, Topics topics) {
        this.number = number;
        this.lines = lines;
        this.topics = topics;
    }

    void join(String group) {
        if (groups.add(group)) {
            lines.write(new EventFields().with("consumer", number).with("group", group));
        }
    }

    /** Returns whether it wants to go on elsewhere than it was. */
    boolean asksAnew(Partition partition, long offset) {
        if (groups.isEmpty()) {
            join("");
        }
        if (!delivered.containsKey(partition)) {
            waiting.put(partition, offset);
        }
        return !delivered.computeIfAbsent(partition, this::ranges).isContinuedAt(offset);
    }

    void delivered(Partition partition, long first, long next) {
        waiting.remove(partition);
        delivered.computeIfAbsent(partition, this::ranges).add(first, next);
    }

    Map<Partition, Long> waiting() {
        return waiting;
    }

    boolean hasAskedFor(TopicIncarnation topic) {
        return delivered.keySet().stream().anyMatch(partition -> partition.topic() == topic);
    }

    /** Returns the group that all its fetches are for, if it is known. */
    Optional<String> onlyGroup() {
        return groups.size() == 1
                ? groups.stream().filter(group -> !group.isEmpty()).findFirst()
                : Optional.empty();
    }

    private GrowingRanges ranges(Partition partition) {
        return new GrowingRanges((first, next) ->
                lines.write(topics.describe(new EventFields().with("consumer", number), partition)
                        .with("delivered", List.of(first, next))));
    }

    void write() {
        delivered.values().forEach(GrowingRanges::write);
    }
}
