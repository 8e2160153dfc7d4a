package scripts.lib.checks.delivery;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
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

    /** Returns the producer's records that a broker rejected, and that no producer wrote again. */
    BitSet abandonedBy(ProducerCheck producer) {
        BitSet abandoned = new BitSet();
        producer.rejected().stream()
                .filter(seq -> Arrays.binarySearch(sortedChecksums, producer.ledger.witnessed.checksumOf(seq)) < 0)
                .forEach(abandoned::set);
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
