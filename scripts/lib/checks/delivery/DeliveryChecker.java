package scripts.lib.checks.delivery;

import java.io.*;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Checksum;

/** Compares the log of a topic with the ledgers of its producers, by the definitions of docs/reference/checks.md. */
public final class DeliveryChecker extends LogCheck {
    /** The faults that anomalies are set beside, by their beginning. */
    final List<FaultWindow> faults = new ArrayList<>();

    private final DeliveryFindings findings = new DeliveryFindings(faults);
    final List<ProducerCheck> producers = new ArrayList<>();
    private boolean hasWitnessed;
    private LedgerReader.Loader loader;
    private long read;
    private long other;
    /** Phantoms of producers that have no ledger here. */
    private long withoutLedger;

    /** Whether the witnessed program claims to write each record to this topic exactly once. */
    boolean forbidsDuplicates;

    /** Whether the witnessed program received some of its input twice. */
    boolean hasRedeliveredInput;

    /** The run's power cuts, which may explain a loss. */
    PowerLoss powerLoss = PowerLoss.HARMLESS;

    // ---- The ledgers ----

    /** Begins to read the ledgers of these files. */
    void load(List<File> files) throws IOException {
        ProducerLedger first = LedgerReader.headOf(files.get(0));
        topic = first.topic;
        topicId = first.topicId;
        loader = new LedgerReader.Loader(files);
    }

    /** Waits for the ledgers, if nobody has yet: Ctrl-C may come before. */
    void awaitLedgers() throws Exception {
        if (loader != null) {
            loader.await(screen).forEach(this::add);
            loader = null;
        }
    }

    /** Adds the ledger of one more producer. */
    public void add(ProducerLedger ledger) {
        if (topic != null && !topic.equals(ledger.topic)) {
            String topics = Cli.printable(topic) + " and " + Cli.printable(ledger.topic);
            throw new Cli.Exit(
                    2, "The ledgers belong to two different topics, " + topics + ". Check one topic at a time.");
        }
        topic = ledger.topic;
        addTopicId(ledger.topicId);
        if (producers.stream().anyMatch(p -> p.ledger.prefix.equals(ledger.prefix))) {
            String producer = Cli.printable(ledger.producer());
            throw new Cli.Exit(
                    2, "Two ledgers belong to the same run and producer (" + producer + "). Pass only one of them.");
        }
        if (ledger.truncated != null) incomplete.add(ledger.truncated);
        producers.add(new ProducerCheck(ledger, findings));
        hasWitnessed |= ledger.witnessed != null;
        forbidsDuplicates |= ledger.witnessed != null && ledger.witnessed.forbidsDuplicates;
    }

    // ---- What is to be read ----

    @Override
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) throws Exception {
        awaitLedgers();
        if (!hasWitnessed) return;
        boolean isCompacted = new TopicQuery(admin, topic).isCompacted().orElse(true);
        producers.forEach(producer -> producer.isCompacted = isCompacted && producer.ledger.witnessed != null);
    }

    @Override
    public long startOf(int partition) {
        return producers.stream()
                .mapToLong(p -> p.ledger.startOf(partition))
                .min()
                .orElse(0);
    }

    @Override
    public long highestOf(int partition) {
        return producers.stream()
                .mapToLong(p -> p.ledger.acknowledgements(partition).last())
                .max()
                .orElse(-1);
    }

    /** Returns the first acknowledged offset that was passed, and at which no committed record is. */
    @Override
    protected long uncommittedFrom(int partition) {
        long position = position(partition);
        for (ProducerCheck producer : producers) {
            producer.passed(partition, position);
            if (producer.ledger.witnessed != null) producer.ledger.witnessed.rewind();
        }
        long first = findings.partition(partition).firstGap;
        return first < position ? first : -1;
    }

    @Override
    protected boolean producersEnded() {
        return producers.stream().noneMatch(p -> p.ledger.open);
    }

    // ---- What is read ----

    @Override
    public void record(ConsumerRecord<byte[], Long> r) {
        int attempt = attempt(r.headers().lastHeader("attempt"));
        record(r.partition(), r.offset(), identity(r), attempt, r.leaderEpoch().orElse(-1), r.timestamp());
    }

    @Override
    protected Long valueOf(ByteBuffer data) {
        return hasWitnessed ? Checksum.of(data) : null;
    }

    /** Returns the key that has the record's identity: one of a client that a witness saw is given it here. */
    private byte[] identity(ConsumerRecord<byte[], Long> r) {
        if (!hasWitnessed) return r.key();
        long key = Checksum.of(r.key() == null ? null : ByteBuffer.wrap(r.key()));
        long value = r.value() == null ? Checksum.of(null) : r.value();
        // First who was told that it is here: another may have sent an equal record, and was told nothing.
        for (ProducerCheck producer : producers) {
            WitnessedRecords records = producer.ledger.witnessed;
            if (records == null) continue;
            Acknowledgements acknowledgements = producer.ledger.acknowledgements(r.partition());
            int seq =
                    records.findAcknowledged(r.partition(), acknowledgements, r.offset(), records.checksum(key, value));
            if (seq >= 0) return producer.ledger.keyOf(seq);
        }
        // Of equal records, one that a broker refused is here only if no other can be.
        return sentAgain(r, key, value, false)
                .or(() -> sentAgain(r, key, value, true))
                .orElse(r.key());
    }

    /** Of equal records of several clients, one that was not found yet is meant. */
    private Optional<byte[]> sentAgain(ConsumerRecord<byte[], Long> r, long key, long value, boolean wasRefused) {
        ProducerCheck sender = null;
        int sequence = -1;
        for (ProducerCheck producer : producers) {
            WitnessedRecords records = producer.ledger.witnessed;
            // What is older is of an earlier run, which may have written the same.
            if (records == null || r.timestamp() < producer.ledger.began) continue;
            int seq = records.findUnacknowledged(r.partition(), records.checksum(key, value), wasRefused);
            if (seq < 0 || sender != null && producer.isFound(seq)) continue;
            sender = producer;
            sequence = seq;
            if (!producer.isFound(seq)) break;
        }
        if (sender == null) return Optional.empty();
        sender.ledger.witnessed.markMatched(r.partition(), sequence, wasRefused);
        return Optional.of(sender.ledger.keyOf(sequence));
    }

    private static int attempt(Header header) {
        if (header == null || header.value() == null) return 1;
        try {
            return Integer.parseInt(new String(header.value(), StandardCharsets.UTF_8));
        } catch (NumberFormatException none) {
            return 1;
        }
    }

    /** Takes a record of the log; those of a partition come in the order of their offsets. */
    public void record(int partition, long offset, byte[] key, int attempt, int leaderEpoch, long timestamp) {
        findings.lookAt(leaderEpoch, timestamp);
        findings.partition(partition).read++;
        read++;
        ProducerCheck owner = producerOf(key);
        int seq = owner == null ? -1 : owner.ledger.sequence(key);
        for (int i = 0; i < producers.size(); i++) {
            ProducerCheck producer = producers.get(i);
            producer.passed(partition, offset, producer == owner ? seq : -1);
        }
        if (owner != null && owner.ledger.mayHaveWritten(seq)) {
            owner.record(seq, attempt, partition, offset);
        } else if (owner != null || isOfRun(key)) {
            findings.phantom(key, seq, partition, offset);
            withoutLedger += owner == null ? 1 : 0;
        } else {
            other++;
        }
    }

    private ProducerCheck producerOf(byte[] key) {
        if (key == null) return null;
        for (int i = 0; i < producers.size(); i++) {
            if (producers.get(i).ledger.isOfProducer(key)) return producers.get(i);
        }
        return null;
    }

    private boolean isOfRun(byte[] key) {
        return key != null && producers.stream().anyMatch(p -> p.ledger.isOfRun(key));
    }

    /** Takes a record of the whole log; whether one beyond the last stable offset is committed is not known yet. */
    @Override
    protected void uncommitted(ConsumerRecord<byte[], Long> r) {
        byte[] key = identity(r);
        if (key == null || r.offset() >= position(r.partition())) return;
        for (ProducerCheck producer : producers) {
            if (producer.ledger.isOfProducer(key)) {
                producer.uncommitted(r.partition(), r.offset(), producer.ledger.sequence(key));
            }
        }
    }

    @Override
    protected void gapsKnownTo(int partition, long offset) {
        findings.partition(partition).unknownGaps = new long[] {offset, position(partition)};
    }

    @Override
    public void expired(int partition, long from, long to) {
        if (to > from) findings.partition(partition).expire(from, to);
    }

    @Override
    public void ended(int partition) {
        findings.partition(partition).ended = true;
    }

    @Override
    protected void shorter(int partition, long end) {
        super.shorter(partition, end);
        ended(partition);
    }

    // ---- The verdict ----

    /** Returns before what offset of a partition everything is known: what was read, or all of it. */
    private long knownTo(int partition) {
        return findings.partition(partition).ended ? Long.MAX_VALUE : position(partition);
    }

    /** Judges, when everything is read; to be asked once. */
    public DeliveryVerdict verdict() {
        ProducerLedger.Counts counts = ProducerLedger.Counts.NONE;
        long unknown = 0;
        long overwritten = 0;
        long deleted = 0;
        for (ProducerCheck producer : producers) {
            for (int p = 0; p < producer.ledger.partitions(); p++) producer.passed(p, position(p));
            producer.isCompacted = false; // compaction never moves the log's end
            producer.findMissing(this::knownTo);
            counts = counts.plus(producer.counts());
            unknown += producer.unknown;
            overwritten += producer.overwritten;
            deleted += producer.deleted.cardinality();
            for (int p = 0; p < producer.ledger.partitions(); p++) {
                findings.partition(p).acknowledged += producer.ledger.acknowledgements(p).identities;
            }
        }
        if (counts.acknowledged() == 0) incomplete.add(DeliveryVerdict.NOTHING_ACKNOWLEDGED);
        if (withoutLedger > 0) {
            incomplete.add("the producer's ledger is missing for " + Quantity.plain(withoutLedger, "phantom record")
                    + " (pass all of the run's ledgers)");
        }
        if (findings.of(Anomaly.ABORTED) > 0) {
            incomplete.add("the ledgers don't show whether a commit was acknowledged for the aborted records");
        }
        WrittenContents contents = new WrittenContents(producers);
        long equal = forbidsDuplicates ? failOnDuplicates(contents) : contents.repeats();
        long notReached = findings.of(Anomaly.UNSEEN) + findings.of(Anomaly.EXPIRED);
        return new DeliveryVerdict(
                outcome(findings.report(), findings.failed(), notReached == 0),
                new DeliveryVerdict.Scope(
                        topic,
                        producers.stream().map(p -> p.ledger.producer()).toList(),
                        WitnessedClients.of(producers, contents, powerLoss)),
                counts,
                new DeliveryVerdict.LogCounts(read, other, unknown, overwritten, deleted, equal),
                findings.lossTimesMs(),
                findings.byFault());
    }

    /** Counts the repeats that a failure explains as duplicates, and returns the number of the other repeats. */
    private long failOnDuplicates(WrittenContents contents) {
        long duplicates = hasRedeliveredInput ? contents.repeats() : contents.repeatsAfterFailure();
        findings.failOnDuplicates(duplicates);

        long unexplained = contents.repeats() - duplicates;
        if (unexplained > 0) {
            incomplete.add("the check can't tell whether the program wrote equal records on purpose");
        }
        return unexplained;
    }
}
