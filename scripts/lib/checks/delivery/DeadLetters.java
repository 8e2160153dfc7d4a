package scripts.lib.checks.delivery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Recognizes the failed writes that a program has stored in a dead-letter topic instead. */
final class DeadLetters {
    private DeadLetters() {}

    /**
     * Returns the writes without those whose key or value was later stored in a dead-letter topic. A topic that gets
     * other records at least half as often as the failing topic is a second output, and doesn't replace the first.
     *
     * @param producers all producers of the run
     */
    static List<WitnessedWrite> remove(List<WitnessedWrite> failed, String topic, List<ProducerLedger> producers) {
        Map<String, List<ProducerLedger>> byTopic =
                producers.stream().collect(Collectors.groupingBy(producer -> producer.topic));
        long stored = countAcknowledged(byTopic.remove(topic));

        List<WitnessedWrite> remaining = failed;
        for (List<ProducerLedger> writers : byTopic.values()) {
            List<WitnessedWrite> unmatched = withoutCopies(remaining, writers);
            long otherRecords = countAcknowledged(writers) - (remaining.size() - unmatched.size());
            if (otherRecords == 0 || 2 * otherRecords < stored) {
                remaining = unmatched;
            }
        }
        return remaining;
    }

    private static long countAcknowledged(List<ProducerLedger> producers) {
        return producers.stream()
                .mapToLong(producer -> producer.acknowledged.cardinality())
                .sum();
    }

    /** Each acknowledged record replaces at most one failed write. */
    private static List<WitnessedWrite> withoutCopies(List<WitnessedWrite> failed, List<ProducerLedger> writers) {
        List<WitnessedWrite> writes = new ArrayList<>(failed);
        writes.sort(Comparator.comparingLong(WitnessedWrite::sentAtMicros));

        Map<Long, Set<Integer>> indexesByMark = new HashMap<>();
        for (int index = 0; index < writes.size(); index++) {
            for (long mark : writes.get(index).marks()) {
                indexesByMark
                        .computeIfAbsent(mark, unused -> new LinkedHashSet<>())
                        .add(index);
            }
        }

        for (ProducerLedger writer : writers) {
            writer.acknowledged.stream().mapToObj(writer.witnessed::write).forEach(copy -> {
                Optional<Integer> original = copy.marks().stream()
                        .flatMap(mark -> indexesByMark.getOrDefault(mark, Set.of()).stream()
                                .limit(1))
                        .filter(index -> writes.get(index).sentAtMicros() <= copy.sentAtMicros())
                        .findFirst();
                original.ifPresent(index -> writes.set(index, null)
                        .marks()
                        .forEach(mark -> indexesByMark.get(mark).remove(index)));
            });
        }

        writes.removeIf(write -> write == null);
        return writes;
    }
}
