package scripts.lib.checks.topic;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/** Finds what is wrong with a topic as far as the records alone can say; its memory is bounded. */
public final class TopicContents extends LogCheck {
    /** The keys of resilient-producer. */
    public static final String IDENTITY = "(.+/.+)/(\\d{1,18})";

    private static final int PRODUCERS_NAMED = 10;
    private static final int PRODUCERS = 100_000;

    private final Pattern identity;
    /** Whether keys are said to number their records. */
    private final boolean isNumbered;

    private final boolean uniqueKeys;
    private final long bytes;
    private KeyTable keys = new KeyTable(0, 0);
    private final Map<String, KeyTable.Numbers> producers = new HashMap<>();
    private final List<Part> parts = new ArrayList<>();
    private final Map<Integer, Long> openFrom = new TreeMap<>();
    private final Findings<TopicVerdict.Finding> findings = new Findings<>(EnumSet.allOf(TopicVerdict.Finding.class));
    boolean compacted;
    private long read;
    private long numbered;
    private long withoutKey;
    private byte[] firstKey;

    /** What is known of a partition. */
    private static final class Part {
        /** Where reading began; -1: it has not. */
        private long from = -1;
        /** The offset after the last record. */
        private long next;

        private long read;
        private int leaderEpoch = -1;
        private long timestamp = Long.MIN_VALUE;
        private long firstGap = -1;
        /** What was read before the first gap. */
        private long readBeforeGap;
        /** From the first gap on: what is committed or aborted, and what is in open transactions. */
        private long ended;

        private long open;

        void gap(long at, long readBefore) {
            if (firstGap < 0) {
                firstGap = at;
                readBeforeGap = readBefore;
            }
        }

        long aborted() {
            return firstGap < 0 ? 0 : Math.max(0, ended - (read - readBeforeGap));
        }
    }

    /**
     * Makes the check of a topic.
     *
     * @param numbering what the keys have to match; null: {@link #IDENTITY}, and other keys are as right
     * @param bytes what the table of keys may take
     */
    public TopicContents(String topic, Pattern numbering, boolean uniqueKeys, long bytes) {
        isNumbered = numbering != null;
        identity = isNumbered ? numbering : Pattern.compile(IDENTITY);
        Cli.require(
                identity.matcher("").groupCount() >= 2,
                "--identity needs two capturing groups: one for the producer and one for the sequence number."
                        + " Use a pattern such as '(.*)-([0-9]+)'.");
        this.topic = topic;
        this.uniqueKeys = uniqueKeys;
        this.bytes = bytes;
    }

    private Part part(int partition) {
        while (parts.size() <= partition) parts.add(new Part());
        return parts.get(partition);
    }

    // ---- What is read ----

    @Override
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) throws Exception {
        room(ends.keySet().stream().mapToLong(p -> ends.get(p) - starts.get(p)).sum());
        compacted = new TopicQuery(admin, topic).isCompacted().orElse(false); // Then a gap is not explained.
    }

    /** Makes room for the keys of so many records. */
    void room(long records) {
        keys = new KeyTable(records, bytes);
    }

    @Override
    public void reached(int partition, long position) {
        super.reached(partition, position);
        Part part = part(partition);
        if (part.from < 0) {
            part.from = position;
            part.next = position;
        }
    }

    /** What the log lost at its start while it was read is no gap, and nothing is known of it. */
    @Override
    public void expired(int partition, long from, long to) {
        Part part = part(partition);
        if (part.from < 0 || to <= part.next) return;
        part.next = to;
        incomplete.add(
                "the records before offset " + to + " in partition " + partition + " were deleted during the check");
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> r) {
        read++;
        place(r, part(r.partition()));
        if (r.key() == null) {
            withoutKey++;
        } else {
            key(r);
        }
    }

    /** Looks at the record's place in its partition. */
    private void place(ConsumerRecord<byte[], Long> r, Part part) {
        part.read++;
        if (r.offset() > part.next) {
            part.gap(part.next, part.read - 1);
            found(TopicVerdict.Finding.GAP, r.offset() - part.next, null, part.next, r);
        }
        part.next = r.offset() + 1;
        int leaderEpoch = r.leaderEpoch().orElse(-1);
        if (leaderEpoch >= 0 && leaderEpoch < part.leaderEpoch) found(TopicVerdict.Finding.EPOCH, r);
        part.leaderEpoch = Math.max(leaderEpoch, part.leaderEpoch);
        if (r.timestamp() < part.timestamp) findings.count(TopicVerdict.Finding.CLOCK, r.partition(), 1);
        part.timestamp = r.timestamp();
    }

    /** Looks at the record's key, which may be an identity. */
    private void key(ConsumerRecord<byte[], Long> r) {
        if (firstKey == null) firstKey = r.key();
        boolean wasFull = keys.isFull();
        boolean again = keys.add(r.key());
        if (keys.isFull() && !wasFull) {
            incomplete.add("the keys didn't fit in memory, so only the first " + keys.size()
                    + " were checked for duplicates and reordering (increase the heap size with -Xmx)");
        }
        Matcher m = identity.matcher(new String(r.key(), StandardCharsets.UTF_8));
        Long number = m.matches() ? number(m.group(2)) : null;
        if (number != null) {
            number(m.group(1), number, again, r);
        } else if (again) {
            found(uniqueKeys ? TopicVerdict.Finding.DUPLICATE : TopicVerdict.Finding.REPEATED, r);
        }
    }

    /** Returns a number; null if it is none, or does not fit into 64 bits: then the key says nothing of an order. */
    private static Long number(String text) {
        try {
            return text == null ? null : Long.valueOf(text);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private void number(String producer, long number, boolean again, ConsumerRecord<byte[], Long> r) {
        numbered++;
        if (again) { // A copy has no place in the order.
            found(TopicVerdict.Finding.DUPLICATE, r);
            return;
        }
        if (producers.size() == PRODUCERS && !producers.containsKey(producer)) {
            incomplete.add("only the first " + PRODUCERS + " producers were checked for reordered and"
                    + " missing sequence numbers");
            return;
        }
        if (keys.isFull()) { // It may be a copy of one that could not be kept.
            return;
        }
        KeyTable.Numbers numbers = producers.computeIfAbsent(producer, name -> new KeyTable.Numbers());
        if (numbers.add(r.partition(), number)) found(TopicVerdict.Finding.REORDERED, r);
    }

    // ---- The second reading, with what was aborted and what is in open transactions ----

    /** Returns the first gap, be it that of what is not committed yet. */
    @Override
    protected long uncommittedFrom(int partition) {
        Part part = part(partition);
        boolean goesOn = position(partition) > part.next || openFrom.containsKey(partition);
        if (part.from >= 0 && goesOn) part.gap(part.next, part.read);
        return part.firstGap;
    }

    @Override
    public void open(int partition, long from) {
        openFrom.put(partition, from);
    }

    @Override
    protected void uncommitted(ConsumerRecord<byte[], Long> r) {
        Part part = part(r.partition());
        if (r.offset() < position(r.partition())) {
            part.ended++;
        } else {
            part.open++;
        }
    }

    // ---- What is found ----

    private void found(TopicVerdict.Finding finding, ConsumerRecord<byte[], Long> r) {
        found(finding, 1, r.key(), r.offset(), r);
    }

    private void found(
            TopicVerdict.Finding finding, long n, byte[] key, long offset, ConsumerRecord<byte[], Long> behind) {
        int leaderEpoch = behind.leaderEpoch().orElse(-1);
        findings.add(
                finding,
                behind.partition(),
                n,
                () -> example(finding, key, behind.partition(), offset, leaderEpoch)
                        .with(
                                "timestamp",
                                Instant.ofEpochMilli(behind.timestamp()).toString()));
    }

    /**
     * Returns where something was found. A gap is shown at its first offset, with the epoch and time of the record
     * behind it; behind the last record there is none (-1).
     */
    private static EventFields example(
            TopicVerdict.Finding finding, byte[] key, int partition, long offset, int leaderEpoch) {
        return new EventFields()
                .with("finding", finding.field())
                .with("key", key == null ? "" : new String(key, StandardCharsets.UTF_8))
                .with("partition", partition)
                .with("offset", offset)
                .with("leaderEpoch", leaderEpoch);
    }

    // ---- The verdict ----

    /** Judges, when everything is read; to be asked once. */
    public TopicVerdict verdict() {
        missingNumbers();
        for (int p = 0; p < parts.size(); p++) {
            Part part = parts.get(p);
            trailingGap(p, part);
            findings.report(
                    p,
                    new EventFields()
                            .with("from", Math.max(0, part.from))
                            .with("to", position(p))
                            .with("read", part.read));
        }
        long aborted = parts.stream().mapToLong(Part::aborted).sum();
        long open = parts.stream().mapToLong(p -> p.open).sum();
        long unexplained = findings.of(TopicVerdict.Finding.GAP) - aborted;
        if (unexplained > 0 && !compacted) {
            incomplete.add(Quantity.plain(unexplained, "offset has", "offsets have")
                    + " no record, which can indicate either transaction markers or lost records");
        }
        openFrom.forEach((p, from) ->
                incomplete.add("partition " + p + " has an open transaction that starts at offset " + from));
        if (read == 0) {
            incomplete.add("no record could be read, so there is nothing to check");
        }
        if (read > 0 && numbered == 0 && isNumbered) incomplete.add(whyNotNumbered());
        return new TopicVerdict(
                outcome(findings, findings.found(TopicVerdict.Finding::isProved), true),
                topic,
                new TopicVerdict.Counts(read, numbered, withoutKey, aborted, open),
                compacted);
    }

    private String whyNotNumbered() {
        String keys = firstKey == null
                ? "no record has a key for --identity to match"
                : "--identity doesn't find a producer and a sequence number in any key, such as "
                        + new String(firstKey, 0, Math.min(60, firstKey.length), StandardCharsets.UTF_8);
        return "the order of the records wasn't checked, because " + keys;
    }

    private void missingNumbers() {
        if (keys.isFull()) return;
        int lacking = 0;
        for (var producer : producers.entrySet()) {
            long missing = producer.getValue().missing();
            if (missing == 0) continue;
            findings.count(TopicVerdict.Finding.MISSING, missing);
            lacking++;
            if (lacking <= PRODUCERS_NAMED) {
                incomplete.add("the topic lacks " + Quantity.plain(missing, "sequence number") + " of producer "
                        + producer.getKey() + " in the range "
                        + producer.getValue().range());
            }
        }
        if (lacking > PRODUCERS_NAMED) {
            incomplete.add("sequence numbers are also missing for "
                    + Quantity.plain(lacking - PRODUCERS_NAMED, "other producer"));
        }
    }

    /** Counts what a consumer passes without a record at the log's end, such as a transaction's marker. */
    private void trailingGap(int partition, Part part) {
        long offsets = position(partition) - part.next;
        if (part.from < 0 || offsets <= 0) return;
        findings.add(
                TopicVerdict.Finding.GAP,
                partition,
                offsets,
                () -> example(TopicVerdict.Finding.GAP, null, partition, part.next, -1));
        part.next = position(partition);
    }
}
