//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.checks.replicas;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.*;

/** A replica in its folder, with all its segments. */
final class DiskReplica implements ReplicaLog {
    private final String name;
    private final Iterator<Path> segments;
    private final long start;
    private Path segment;
    private FileRecords records;
    private Iterator<FileLogInputStream.FileChannelRecordBatch> batches = Collections.emptyIterator();
    private long read;
    /** Where the last segment was read to. */
    private long endPosition;

    private FileLogInputStream.FileChannelRecordBatch raw;

    DiskReplica(Path folder) throws IOException {
        this(folder, folder.toString());
    }

    /** @param name the folder as findings name it, if it is a copy of another */
    DiskReplica(Path folder, String name) throws IOException {
        this.name = name;
        List<Path> logs;
        try (Stream<Path> files = Files.list(folder)) {
            logs = files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
        segments = logs.iterator();
        start = logs.isEmpty()
                ? 0
                : Long.parseLong(logs.get(0).getFileName().toString().replace(".log", ""));
    }

    /** Returns where its first segment begins: retention deletes whole segments. */
    @Override
    public long start() {
        return start;
    }

    @Override
    public ReplicaBatch next() throws IOException {
        try {
            while (!batches.hasNext()) {
                if (!segments.hasNext()) return null;
                open(segments.next());
            }
            raw = batches.next();
        } catch (CorruptRecordException | IllegalStateException unreadable) {
            return null; // its size is damaged, so that it is not known where the next one begins
        }
        int size = raw.sizeInBytes();
        read += size;
        endPosition = raw.position() + (long) size;
        return new ReplicaBatch(
                raw.baseOffset(),
                raw.lastOffset(),
                raw.partitionLeaderEpoch(),
                raw.checksum(),
                BatchChecksum.isValid(raw, records.channel()),
                place(raw.position()));
    }

    private void open(Path next) throws IOException {
        close();
        segment = next;
        records = FileRecords.open(next.toFile(), false);
        batches = records.batches().iterator();
        endPosition = 0;
    }

    private String place(long position) {
        return name + (segment == null ? "" : "/" + segment.getFileName()) + ", byte " + position;
    }

    @Override
    public RecordBatch batch() {
        return raw;
    }

    @Override
    public String end() {
        return place(endPosition);
    }

    @Override
    public long read() {
        return read;
    }

    @Override
    public void close() throws IOException {
        if (records != null) records.close();
    }
}
