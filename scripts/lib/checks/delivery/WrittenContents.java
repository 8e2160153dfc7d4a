package scripts.lib.checks.delivery;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Compares the contents of the records that all witnessed producers wrote to a topic. A program that restarts or
 * replaces its producer writes a record again as a different producer, which Kafka's idempotence doesn't detect.
 */
final class WrittenContents {
    private final List<ProducerCheck> producers;
    private final long[] sortedChecksums;

    /** Call this after the log has been read. */
    WrittenContents(List<ProducerCheck> allProducers) {
        producers = allProducers.stream()
                .filter(producer -> producer.ledger.witnessed != null)
                .toList();
        sortedChecksums = producers.stream()
                .flatMapToLong(producer -> checksums(producer, producer.acknowledgedOrFound()))
                .sorted()
                .toArray();
    }

    /** Counts the records that have the same key and value as an earlier one. */
    long repeats() {
        return countRepeats(sortedChecksums);
    }

    /**
     * Counts the repeats that a failure explains, because they follow a change of producer or an unknown outcome. A
     * single undisturbed producer may write equal records on purpose.
     */
    long repeatsAfterFailure() {
        long undisturbed = producers.stream()
                .map(producer -> checksums(producer, producer.ledger.acknowledged)
                        .sorted()
                        .toArray())
                .mapToLong(WrittenContents::countRepeats)
                .sum();
        return repeats() - undisturbed;
    }

    /** Returns the producer's rejected records that neither it wrote again later, nor any other producer wrote. */
    BitSet abandonedBy(ProducerCheck producer) {
        return neverRewritten(producer, producer.rejected());
    }

    /** Returns the producer's given records that neither it wrote again later, nor any other producer wrote. */
    BitSet neverRewritten(ProducerCheck producer, BitSet records) {
        BitSet abandoned = (BitSet) records.clone();
        Map<Long, Integer> lastCopies = new HashMap<>();
        abandoned.stream().forEach(seq -> lastCopies.put(producer.ledger.witnessed.checksumOf(seq), -1));
        if (lastCopies.isEmpty()) {
            return abandoned;
        }

        for (ProducerCheck writer : producers) {
            writer.acknowledgedOrFound().stream()
                    .forEach(seq -> lastCopies.computeIfPresent(
                            writer.ledger.witnessed.checksumOf(seq),
                            (checksum, last) -> Math.max(last, writer == producer ? seq : Integer.MAX_VALUE)));
        }
        records.stream()
                .filter(seq -> lastCopies.get(producer.ledger.witnessed.checksumOf(seq)) > seq)
                .forEach(abandoned::clear);
        return abandoned;
    }

    private static LongStream checksums(ProducerCheck producer, BitSet records) {
        return records.stream().mapToLong(producer.ledger.witnessed::checksumOf);
    }

    private static long countRepeats(long[] sorted) {
        long repeats = 0;
        for (int i = 1; i < sorted.length; i++) {
            repeats += sorted[i] == sorted[i - 1] ? 1 : 0;
        }
        return repeats;
    }
}
