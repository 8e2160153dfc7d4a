package scripts.lib.clients.group;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.*;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.os.OwnFiles;

/**
 * What a member notes, in the form that docs/reference/file-formats.md describes. It stands for the application's
 * database: a record is processed when its line is in the file, which is why a member flushes before it commits.
 *
 * <p>Consecutive records of a partition share a line. The members of a group share the file, also as processes: what is
 * appended by one write is not mixed with others' lines. Each line begins with its line break, since a member that is
 * killed while it writes leaves half a line, which the next one must not continue.
 */
public final class MemberLedger implements Closeable {
    private static final long FLUSH_NANOS = 50_000_000;

    /**
     * Consecutive records of a partition that were processed.
     *
     * @param epoch of the leader that appended them; null: unknown
     * @param sent the timestamp of the first one
     */
    record Range(int partition, Integer epoch, long first, long last, long sent, long fromMicros) {
        long records() {
            return last - first + 1;
        }
    }

    private final String member;
    private final String name;
    /** Null: nothing is written. */
    private final SharedLedgerFile file;

    private final Consumer<Range> listener;
    private final long startNanos = System.nanoTime();
    private final long startMicros = Event.micros(Instant.now());
    private final StringBuilder lines = new StringBuilder();
    private long flushedNanos = startNanos;
    private long batch;
    private int partition = -1;
    private Integer epoch;
    private long first;
    private long last;
    private long hash;
    private long sent;
    private long fromMicros;

    /** @param file null: nothing is written  @param listener gets each range when it is in the file */
    MemberLedger(String member, File file, Consumer<Range> listener) throws IOException {
        this.member = member;
        name = "--ledger " + file;
        this.file = file == null ? null : new SharedLedgerFile(file);
        this.listener = listener;
    }

    /** Appends the head of a run, before its members start. Throws an Exit if the file is not this group's ledger. */
    public static void begin(File file, EventFields head) throws IOException {
        if (Files.isSymbolicLink(file.toPath())) {
            throw new Cli.Exit(2, file + " is a symbolic link. Specify the file that it points to.");
        }
        boolean isNew = !file.exists() || file.isFile() && file.length() == 0;
        OwnFiles.requireOurs(file.toPath(), "the ledger of a consumer group", "{\"processing\":");
        if (!isNew && !isOfSameGroup(file, head.asMap())) {
            throw new Cli.Exit(
                    2, file + " is the ledger of another group, topic or mode. Choose another file with --ledger.");
        }
        String line = (isNew ? "" : "\n") + JSON.std.asString(head.asMap());
        long length = file.length();
        try (OutputStream out = new FileOutputStream(file, true)) {
            out.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            takeBack(file, length);
            throw new Cli.Exit(1, Failures.notWritten("--ledger " + file, e));
        }
    }

    /** Cuts off half a line, for which the disk had room, so that the ledger there stays as it was. */
    private static void takeBack(File file, long length) throws IOException {
        if (file.isFile()) {
            try (RandomAccessFile ledger = new RandomAccessFile(file, "rw")) {
                ledger.setLength(length);
            }
        }
    }

    private static boolean isOfSameGroup(File file, Map<String, Object> head) throws IOException {
        try (BufferedReader in = TextFile.newReader(file)) {
            Map<String, Object> first = JSON.std.mapFrom(in.readLine());
            return Stream.of("group", "topic", "mode", "protocol", "isolation", "outputTopic")
                    .allMatch(name -> Objects.equals(first.get(name), head.get(name)));
        } catch (JsonProcessingException damaged) {
            return false;
        }
    }

    /** Returns the time in microseconds since 1970, which no step of the clock moves back. */
    long now() {
        return startMicros + (System.nanoTime() - startNanos) / 1000;
    }

    /** Numbers the records that follow as a transaction, or as copied together; 0: neither. */
    synchronized void beginBatch(long number) throws IOException {
        endRange();
        batch = number;
    }

    /** Notes a record as processed: by the next flush it is. */
    synchronized void processed(ConsumerRecord<byte[], byte[]> record) throws IOException {
        Integer appended = record.leaderEpoch().orElse(null);
        boolean continues = record.partition() == partition && Objects.equals(appended, epoch);
        if (!continues || record.offset() != last + 1) {
            endRange();
            partition = record.partition();
            epoch = appended;
            first = record.offset();
            hash = 0;
            sent = record.timestamp();
            fromMicros = now();
        }
        last = record.offset();
        hash = file == null ? 0 : hash(hash, record.key(), record.timestamp());
        if (System.nanoTime() - flushedNanos > FLUSH_NANOS) flush();
    }

    /** Returns the hash of a range that is longer by a record. */
    public static long hash(long before, byte[] key, long timestamp) {
        return 31 * before + 1_000_003L * Arrays.hashCode(key) + timestamp;
    }

    private void endRange() throws IOException {
        if (partition < 0) return;
        EventFields line = line("processed", partition)
                .with("first", first)
                .with("last", last)
                .with("hash", hash)
                .with("from", fromMicros)
                .with("at", now());
        if (epoch != null) line.with("epoch", epoch);
        if (batch > 0) line.with("batch", batch);
        add(line);
        Range range = new Range(partition, epoch, first, last, sent, fromMicros);
        partition = -1;
        write();
        listener.accept(range);
    }

    /** Notes offsets of several partitions: committed, or sought. */
    synchronized void offsets(String what, Map<TopicPartition, Long> offsets, long fromMicros) throws IOException {
        endRange();
        Map<String, Long> byPartition = new TreeMap<>();
        offsets.forEach((p, offset) -> byPartition.put("" + p.partition(), offset));
        add(line(what, byPartition).with("from", fromMicros).with("at", now()));
        write();
    }

    /** Notes partitions: assigned, revoked or lost. */
    synchronized void partitions(String what, Collection<TopicPartition> partitions) throws IOException {
        endRange();
        List<Integer> numbers =
                partitions.stream().map(TopicPartition::partition).sorted().toList();
        add(line(what, numbers).with("at", now()));
        write();
    }

    /** Notes records that a poll returned, of one partition. */
    synchronized void polled(int partition, long first, long last) throws IOException {
        endRange();
        add(line("polled", partition).with("first", first).with("last", last).with("at", now()));
    }

    /** Notes how a transaction ended. */
    synchronized void outcome(long batch, String outcome) throws IOException {
        endRange();
        add(line("batch", batch).with("outcome", outcome).with("at", now()));
        write();
    }

    private EventFields line(String name, Object value) {
        return new EventFields().with("by", member).with(name, value);
    }

    private void add(EventFields fields) throws IOException {
        if (file == null) return;
        lines.append('\n').append(JSON.std.asString(fields.asMap()));
    }

    /** Writes what was noted; after this the records are processed, whatever becomes of the member. */
    synchronized void flush() throws IOException {
        endRange();
        write();
    }

    private void write() throws IOException {
        flushedNanos = System.nanoTime();
        if (lines.length() == 0) return;
        try {
            file.append(lines.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) { // what was noted is kept: the end of the member tries again
            throw new Cli.Exit(1, Failures.notWritten(name, e));
        }
        lines.setLength(0);
    }

    @Override
    public synchronized void close() throws IOException {
        endRange();
        if (file != null) {
            add(line("end", true).with("at", now()));
            lines.append('\n');
            write();
            file.close();
        }
    }
}
