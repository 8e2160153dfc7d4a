//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.faults.power;

import java.io.*;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.*;

/**
 * The end of a partition's log that its node is not known to have flushed. Flushed are the closed segments
 * (but for the moment after a new one begins, in which Kafka still flushes), what the node noted in
 * recovery-point-offset-checkpoint (once a minute), and what the topic's settings promise. Ages are by the timestamps
 * of records, which their producers may choose.
 */
final class UnsyncedLog {
    /** A batch as its header says. */
    private record Batch(long position, int size, long first, long next, long timestamp) {}

    private final Path file;
    private final List<Batch> batches = new ArrayList<>();

    /** @param folder of the partition */
    UnsyncedLog(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            file = files.filter(each -> each.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElse(null);
        }
        if (file != null) read();
    }

    private void read() throws IOException {
        try (FileRecords records = FileRecords.open(file.toFile(), false)) {
            for (FileLogInputStream.FileChannelRecordBatch batch : records.batches()) {
                batches.add(new Batch(
                        batch.position(),
                        batch.sizeInBytes(),
                        batch.baseOffset(),
                        batch.nextOffset(),
                        batch.maxTimestamp()));
            }
        }
    }

    /** What is known of a partition on a node when it dies. */
    record Death(Instant at, long recoveryPoint, FlushPolicy policy) {}

    /** Returns what a power cut takes, if anything. @param torn whether the first lost batch is left in part */
    Optional<DiskCut.End> lost(Death death, Unsynced unsynced, boolean torn) {
        List<Batch> unflushed = batches.subList(flushed(death), batches.size());
        List<Batch> lost = unflushed.subList(kept(unflushed, death.at, unsynced), unflushed.size());
        if (lost.isEmpty()) return Optional.empty();
        Batch first = lost.get(0);
        long length = first.position + (torn ? first.size / 2 : 0);
        return Optional.of(new DiskCut.End(file, length, lost.get(lost.size() - 1).next - first.first));
    }

    /** Returns how many batches were flushed: those up to the last one of which that is known. */
    private int flushed(Death death) {
        int flushed = batches.size();
        while (flushed > 0 && !isFlushed(batches.get(flushed - 1), death)) flushed--;
        return flushed;
    }

    private boolean isFlushed(Batch batch, Death death) {
        long end = batches.get(batches.size() - 1).next;
        return batch.next <= death.recoveryPoint
                || end - batch.first >= death.policy.messages()
                || death.at.toEpochMilli() - batch.timestamp > death.policy.ms();
    }

    private static int kept(List<Batch> unflushed, Instant death, Unsynced unsynced) {
        long bytes = unflushed.stream().mapToLong(Batch::size).sum();
        long keptBytes = Math.round(bytes * (1 - unsynced.share()));
        int kept = 0;
        for (Batch batch : unflushed) {
            boolean isOld = unsynced.age() != null
                    && batch.timestamp < death.minus(unsynced.age()).toEpochMilli();
            boolean isKept = isOld || batch.position + batch.size - unflushed.get(0).position <= keptBytes;
            if (!isKept) return kept;
            kept++;
        }
        return kept;
    }
}
