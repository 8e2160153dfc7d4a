package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.util.Daemons;

/**
 * Reads the ledgers of the producers that share a file, in the form that docs/reference/file-formats.md describes. A
 * file that lacks its last line, or has damaged lines, is truncated: what it lacks is unknown, what it says holds.
 */
public final class LedgerReader {
    private final String name;
    /** In the order of their heads; the field "by" of a line counts them from 1. */
    private final List<Producer> producers = new ArrayList<>();

    /** Whether it is a witness's, who saw consumers, too. */
    private boolean hasConsumers;

    private long damaged;
    /** Lines on what programs have deleted themselves. */
    private final List<Map<String, Object>> deletions = new ArrayList<>();

    private LedgerReader(String name) {
        this.name = name;
    }

    /** A producer's ledger, and how many outcomes its last line says there are. */
    private static final class Producer {
        private final ProducerLedger ledger;
        private long outcomes;
        private long sent = -1;

        Producer(ProducerLedger ledger) {
            this.ledger = ledger;
        }

        private void end(Map<String, Object> line) {
            sent = number(line, "sent");
            if (line.get("topicId") instanceof String id) ledger.topicId = id;
            if (ledger.witnessed != null) {
                ledger.witnessed.pendingAtExit = Math.max(0, number(line, "unansweredAtEnd"));
                ledger.witnessed.commitsAtExit = Math.max(0, number(line, "commits"));
            }
        }
    }

    public static List<ProducerLedger> read(File file) throws IOException {
        return read(file, bytes -> {});
    }

    /** Reads a file, and reports how many bytes were read each time. */
    static List<ProducerLedger> read(File file, LongConsumer progress) throws IOException {
        InputStream reporting = new FilterInputStream(open(file)) {
            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                int n = super.read(bytes, from, length);
                progress.accept(Math.max(0, n));
                return n;
            }
        };
        try (reporting) {
            return read(file.toString(), reporting);
        }
    }

    static List<ProducerLedger> read(String name, InputStream in) throws IOException {
        LedgerReader reader = new LedgerReader(name);
        reader.readAll(new Line(in));
        return reader.producers.stream().map(reader::finish).toList();
    }

    static InputStream open(File file) {
        try {
            return TextFile.open(file);
        } catch (IOException e) {
            throw new Cli.Exit(2, "Cannot read the ledger: " + Cli.printable(e.getMessage()) + ".");
        }
    }

    /** Returns the fields of a file's first line; none if there are none. */
    static Map<String, Object> firstLine(File file) throws IOException {
        try (InputStream in = open(file)) {
            Line first = new Line(in);
            String text = "";
            while (text.isBlank() && first.next()) text = first.text();
            return EventReader.fieldsOf(text);
        }
    }

    /** Returns what the head of a file's first producer says. */
    static ProducerLedger headOf(File file) throws IOException {
        return new LedgerReader(file.toString()).head(firstLine(file));
    }

    /** Returns a number; -1 if there is none of this name. */
    static long number(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof Number n ? n.longValue() : -1;
    }

    /** Returns whether a head is a witness's. */
    static boolean isWitnessed(Map<String, Object> head) {
        return head.get("ledger") instanceof Integer form && form >= 3;
    }

    /** Returns whether a line of a witness is of consumers, and not of producers. */
    static boolean isOfConsumers(Map<String, Object> line) {
        return line.containsKey("consumer") || line.containsKey("group") || line.containsKey("consumers");
    }

    private static int numberOrOne(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof Integer n ? n : 1;
    }

    private void readAll(Line line) throws IOException {
        while (line.next()) {
            if (line.isAcknowledgement() && line.by() <= producers.size()) {
                Producer producer = producers.get(line.by() - 1);
                line.addTo(producer.ledger);
                producer.outcomes++;
            } else {
                String text = line.text();
                if (!text.isBlank()) entry(EventReader.fieldsOf(text));
            }
        }
        if (producers.isEmpty() && !hasConsumers) throw notALedger(name);
    }

    private void entry(Map<String, Object> entry) {
        if (isOfConsumers(entry)) {
            hasConsumers |= entry.containsKey("ledger");
            if (producers.isEmpty() && !hasConsumers) throw notALedger(name);
            return;
        }
        if (entry.containsKey("ledger")) {
            producers.add(new Producer(head(entry)));
            return;
        }
        if (producers.isEmpty() && !(hasConsumers && entry.containsKey("deleted"))) throw notALedger(name);
        if (entry.containsKey("transaction")) {
            return; // The transaction check reads these lines itself.
        }
        if (entry.containsKey("deleted")) {
            deletions.add(entry);
            return;
        }
        int by = numberOrOne(entry, "by");
        if (by < 1 || by > producers.size()) {
            damaged++;
            return;
        }
        Producer producer = producers.get(by - 1);
        if (entry.containsKey("end")) {
            producer.end(entry);
        } else if (producer.ledger.witnessed != null && entry.get("aborted") instanceof List<?> sequences) {
            int partition = (int) number(entry, "partition");
            for (Object seq : sequences) {
                if (!(seq instanceof Integer known) || !producer.ledger.witnessed.abortAttempt(known, partition)) {
                    damaged++;
                    return;
                }
            }
        } else if (producer.ledger.witnessed != null) {
            Optional<WitnessedLine> line = WitnessedLine.parse(entry);
            line.ifPresent(outcomes -> outcomes.addTo(producer.ledger));
            producer.outcomes +=
                    line.map(outcomes -> outcomes.checksums().length).orElse(0);
            if (line.isEmpty()) damaged++;
        } else if (outcome(entry, producer.ledger)) {
            producer.outcomes++;
        } else {
            damaged++;
        }
    }

    private ProducerLedger head(Map<String, Object> head) {
        TextFile.requireUtf8(name, "" + head);
        boolean known = head.get("ledger") instanceof Integer form && form >= 1 && form <= 4;
        if (!known
                || !(head.get("run") instanceof String run)
                || !(head.get("producer") instanceof String producer)
                || !(head.get("topic") instanceof String topic)) {
            throw notALedger(name);
        }
        ProducerLedger ledger = new ProducerLedger(topic, run, producer, Boolean.TRUE.equals(head.get("idempotent")));
        if (isWitnessed(head)) {
            ledger.witnessed = new WitnessedRecords(Integer.valueOf(3).equals(head.get("ledger")));
            ledger.witnessed.forbidsDuplicates = "exactly-once".equals(head.get("guarantee"));
            ledger.client = ClientSettings.of(head).orElse(null);
            ledger.isTopicMadeByAsking = Boolean.TRUE.equals(head.get("topicMadeByAsking"));
        }
        ledger.acks = head.get("acks") instanceof String acks ? acks : null;
        ledger.began = Math.max(0, number(head, "began"));
        ledger.topicId = head.get("topicId") instanceof String id ? id : null;
        if (head.get("startOffsets") instanceof List<?> offsets) {
            offsets.forEach(o -> ledger.startOffsets.add(o instanceof Number n ? n.longValue() : 0L));
        }
        return ledger;
    }

    static Cli.Exit notALedger(String name) {
        String file = Cli.printable(name);
        return new Cli.Exit(
                2,
                file + " is not a ledger, because it doesn't start with a header that this command can read. Pass the"
                        + " file that a client wrote with --ledger. To check your application's own log file, use"
                        + " --stored with --topic.");
    }

    /** Adds an outcome to a ledger. @return whether it could be read */
    private static boolean outcome(Map<String, Object> entry, ProducerLedger ledger) {
        if (!(entry.get("seq") instanceof Integer seq) || !Line.isSequence(seq)) return false;
        int attempt = numberOrOne(entry, "attempt");
        switch (String.valueOf(entry.getOrDefault("outcome", "acknowledged"))) {
            case "failed":
                ledger.failed(seq, attempt);
                return true;
            case "indeterminate":
                ledger.indeterminate(seq);
                return true;
            case "acknowledged":
                return acknowledgement(seq, entry, ledger);
            default:
                return false;
        }
    }

    private static boolean acknowledgement(int seq, Map<String, Object> entry, ProducerLedger ledger) {
        if (!(entry.get("partition") instanceof Integer partition)
                || partition < 0
                || partition > ProducerLedger.MAX_PARTITION) {
            return false;
        }
        long offset = number(entry, "offset");
        if (offset < 0) return false;
        ledger.acknowledged(seq, partition, offset, time(entry));
        return true;
    }

    /** Returns when the outcome was known, in milliseconds: form 1 has it as text. -1: unknown. */
    private static long time(Map<String, Object> entry) {
        if (entry.get("ts") instanceof String ts) {
            try {
                return Instant.parse(ts).toEpochMilli();
            } catch (DateTimeParseException damaged) {
                // There may be the other field.
            }
        }
        return entry.get("at") instanceof Number n ? n.longValue() / 1000 : -1;
    }

    private ProducerLedger finish(Producer producer) {
        producer.ledger.open = producer.sent < 0;
        producer.ledger.truncated = lacks(producer);
        if (producer.ledger.witnessed != null) deletions.forEach(line -> delete(line, producer.ledger));
        return producer.ledger;
    }

    private static void delete(Map<String, Object> line, ProducerLedger ledger) {
        boolean isSame = ledger.topicId == null || ledger.topicId.equals(line.getOrDefault("topicId", ledger.topicId));
        if (ledger.topic.equals(line.get("topic")) && isSame)
            ledger.witnessed.recordDeletion((int) number(line, "partition"), number(line, "deleted"));
    }

    /** Returns what a ledger lacks; null: nothing. */
    private String lacks(Producer producer) {
        boolean ended = producer.sent >= 0;
        String ledger = "the ledger " + name;
        if (damaged > 0) {
            return ledger + " contains " + Quantity.plain(damaged, "malformed line")
                    + (ended ? "" : " and is unfinished, because the producer was killed");
        }
        if (!ended) {
            return ledger + " is unfinished, because the producer was killed or is still running";
        }
        if (producer.sent == producer.outcomes) return null;
        String whose = producers.size() > 1 ? " by producer " + producer.ledger.producer() : "";
        return ledger + " lists " + Quantity.plain(producer.outcomes, "outcome") + " for "
                + Quantity.plain(producer.sent, "send") + whose;
    }

    /** Reads ledgers in a thread of its own, while the cluster is asked for the topic. */
    static final class Loader {
        private final List<File> files;
        private final long size;
        private final long began = System.nanoTime();
        private final FutureTask<List<ProducerLedger>> loading = new FutureTask<>(this::load);
        private final AtomicLong loaded = new AtomicLong();

        Loader(List<File> files) {
            this.files = files;
            size = files.stream().mapToLong(File::length).sum();
            Daemons.start("ledger", loading);
        }

        private List<ProducerLedger> load() throws Exception {
            List<ProducerLedger> ledgers = new ArrayList<>();
            for (File file : files) ledgers.addAll(LedgerReader.read(file, loaded::addAndGet));
            return ledgers;
        }

        /** Waits until all ledgers are read, and shows how far it is. */
        List<ProducerLedger> await(Terminal screen) throws Exception {
            while (true) {
                try {
                    return loading.get(100, TimeUnit.MILLISECONDS);
                } catch (TimeoutException notYet) {
                    double share = Math.min(1, loaded.doubleValue() / Math.max(1, size)); // a packed file holds more
                    double seconds = (System.nanoTime() - began) / 1e9;
                    String left = Terminal.left(share, seconds);
                    screen.bar(
                            share,
                            String.format(Locale.ROOT, "ledger, %.1f MB/s, %s", loaded.get() / seconds / 1e6, left));
                }
            }
        }
    }

    /**
     * Goes through the lines of a ledger. The line of a first attempt that was acknowledged, as nearly all are, is read
     * without making an object of it; any other is left to the JSON parser.
     */
    static final class Line {
        private static final byte[][] NAMES = Stream.of(
                        "{\"seq\":", ",\"partition\":", ",\"offset\":", ",\"at\":", ",\"latencyUs\":")
                .map(text -> text.getBytes(UTF_8))
                .toArray(byte[][]::new);
        private static final byte[] BY = ",\"by\":".getBytes(UTF_8);
        private static final int SEQ = 0;
        private static final int PARTITION = 1;
        private static final int OFFSET = 2;
        private static final int AT = 3;

        private final InputStream in;
        private final long[] values = new long[NAMES.length];
        private int by;
        private byte[] bytes = new byte[1 << 17];
        private int filled;
        /** The line is what is between from and to. */
        private int from;

        private int to = -1;
        private int at;

        /** The number of bytes that have left the buffer. */
        private long dropped;

        Line(InputStream in) {
            this.in = in;
        }

        /** Goes to the next line. */
        boolean next() throws IOException {
            from = Math.min(to + 1, filled);
            for (to = from; ; to++) {
                if (to == filled && !readMore()) return to > from;
                if (bytes[to] == '\n') return true;
            }
        }

        private boolean readMore() throws IOException {
            byte[] target = from == 0 && filled == bytes.length ? new byte[bytes.length * 2] : bytes;
            dropped += from;
            filled -= from;
            System.arraycopy(bytes, from, target, 0, filled);
            bytes = target;
            to -= from;
            from = 0;
            int n = in.read(bytes, filled, bytes.length - filled);
            filled += Math.max(0, n);
            return n > 0;
        }

        /** Returns the offset at which the line starts. After the last line, that is the length of the input. */
        long position() {
            return dropped + from;
        }

        String text() {
            return text(0, to - from);
        }

        /** Decodes a range of the line's bytes. */
        String text(int start, int end) {
            return TextFile.withoutMarks(new String(bytes, from + start, end - start, UTF_8));
        }

        /** Returns a string whose indexes are those of the line's bytes. */
        String characterPerByte() {
            return new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
        }

        /** Reads the line, if it is an acknowledgement with its fields in the order in which a producer writes them. */
        boolean isAcknowledgement() {
            at = from;
            for (int i = 0; i < values.length; i++) {
                if (!readName(NAMES[i])) return false;
                values[i] = readNumber();
                if (values[i] < 0) return false;
            }
            by = readName(BY) ? (int) readNumber() : 1;
            boolean ends = at == to - 1 && bytes[at] == '}';
            return ends && by > 0 && isSequence(values[SEQ]) && values[PARTITION] <= ProducerLedger.MAX_PARTITION;
        }

        static boolean isSequence(long seq) {
            return seq > 0 && seq < Integer.MAX_VALUE;
        }

        /** Returns the producer of the acknowledgement, counted from 1. */
        int by() {
            return by;
        }

        void addTo(ProducerLedger ledger) {
            ledger.acknowledged((int) values[SEQ], (int) values[PARTITION], values[OFFSET], values[AT] / 1000);
        }

        private boolean readName(byte[] name) {
            if (to - at < name.length) return false;
            for (int i = 0; i < name.length; i++) {
                if (bytes[at + i] != name[i]) return false;
            }
            at += name.length;
            return true;
        }

        private long readNumber() {
            long n = 0;
            int first = at;
            for (; at < to && bytes[at] >= '0' && bytes[at] <= '9'; at++) n = n * 10 + bytes[at] - '0';
            return at == first || at - first > 18 ? -1 : n;
        }
    }
}
