package scripts.lib.clients.witness;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.clients.witness.Outcome.Kind;
import scripts.lib.core.cli.OutputQueue;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.events.AckEvent;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.events.ProducerEvent;
import scripts.lib.core.events.SendErrorEvent;
import scripts.lib.core.util.Guarantee;
import scripts.lib.core.util.Reporter;

/**
 * Writes the ledger that check-delivery later compares with the log. Producer lines use the same format as the ledger
 * of resilient-producer, which docs/reference/file-formats.md describes. All connection threads share one instance.
 *
 * <p>A transactional record counts as acknowledged only after the broker has confirmed the transaction's commit.
 */
public final class WitnessLedger implements Closeable {
    /**
     * Identifies a producer. The client ID isn't enough, because programs may share an ID, and because kafkajs lets the
     * application choose acks for each send.
     */
    private record ProducerKey(Client client, TopicIncarnation topic, long producerId, short acks) {}

    final Reporter reporter;
    final MetadataLookup lookup;
    final Topics topics;
    final Transactions transactions = new Transactions();
    final WitnessedConsumers consumers;
    public final WitnessedStalls stalls;

    /** The ledger records this, so that a repeated check has the same result. Set it before clients connect. */
    public Guarantee guarantee = Guarantee.AT_LEAST_ONCE;

    /** Runs before the proxy forwards a request that joins a consumer group or fetches its offsets. It may block. */
    public volatile Runnable beforeGroupRequest = () -> {};

    private final long startMs = System.currentTimeMillis();
    private final String runId = Long.toString(startMs, Character.MAX_RADIX);
    private final LedgerLines lines;
    private final LongSupplier clockUs;

    private final List<WitnessedProducer> producers = new ArrayList<>();
    private final Map<ProducerKey, WitnessedProducer> producersByKey = new HashMap<>();

    /**
     * The producers that still hold retry state, oldest first. Idle producers release that state, because a service may
     * create a new producer for every request.
     */
    private final Deque<WitnessedProducer> activeProducers = new ArrayDeque<>();

    /** For each partition, the offset before which clients have deleted records with DeleteRecords. */
    private final Map<TopicIncarnation.Partition, Long> deletedBefore = new LinkedHashMap<>();

    private final Set<String> topicsWithFailedWrites = new HashSet<>();

    private boolean isProxyClosing;

    /** A client that outlives the proxy may still commit its open transaction, for example through the next proxy. */
    private final Set<String> clientIdsAtClose = new HashSet<>();

    /** @param cluster provides the settings for metadata lookups */
    public WitnessLedger(Path file, ClusterConnection cluster, Reporter reporter) throws IOException {
        this(file, reporter, new MetadataLookup(cluster), () -> Event.micros(Instant.now()));
    }

    /** @param clockUs returns the current time in microseconds since the epoch */
    WitnessLedger(Path file, Reporter reporter, MetadataLookup lookup, LongSupplier clockUs) throws IOException {
        this.reporter = reporter;
        this.lookup = lookup;
        this.clockUs = clockUs;

        lines = new LedgerLines(file);
        topics = new Topics(lookup);
        stalls = new WitnessedStalls(runId, reporter);
        consumers = new WitnessedConsumers(runId, lines, topics, clockUs);
    }

    /** Returns true if the ledger contains neither records nor commits to check. */
    public synchronized boolean isEmpty() {
        return producers.isEmpty() && !consumers.mayHaveCommitted();
    }

    public GroupProgress groupProgress() {
        return consumers.progress;
    }

    /** Returns the share groups that clients have used so far. */
    public Set<String> shareGroups() {
        return consumers.shareGroups();
    }

    /**
     * Registers a batch that a client is sending. Pass the result to {@link #recordOutcome}.
     *
     * @param transactionalId null if the producer isn't transactional
     */
    synchronized InFlightBatch recordSend(Client client, Batch batch, String transactionalId) {
        ProducerSequence sequence = batch.producerSequence();
        ProducerKey key = new ProducerKey(client, batch.topic(), sequence.producerId(), batch.acks());
        WitnessedProducer producer = producersByKey.computeIfAbsent(key, unused -> addProducer(client, batch));

        Transaction transaction = transactionalId == null
                ? null
                : transactions.getOrStart(transactionalId, sequence.producerId(), sequence.epoch());
        if (transaction != null) {
            transaction.onSend(client, batch);
        }
        long nowUs = clockUs.getAsLong();
        WitnessedStalls.Send send = stalls.sent(batch, nowUs - InFlightBatch.waitStartUs(batch, nowUs));
        return new InFlightBatch(producer, producer.onSend(batch, nowUs), transaction, send);
    }

    /** Keeps a slow reader of the events from delaying the clients, until the returned queue is full. */
    public static OutputQueue queueEvents(Reporter reporter) {
        OutputQueue events = new OutputQueue();
        reporter.writeEventsWith(
                events.withBackpressure(() -> reporter.sayOnce("The events can't be written fast enough, so the"
                        + " proxy is delaying its clients. Their latencies and stalls include that delay.")));
        return events;
    }

    private WitnessedProducer addProducer(Client client, Batch firstBatch) {
        int number = producers.size() + 1;
        WitnessedProducer producer = new WitnessedProducer(number, client.id() + "#" + number, firstBatch.topic());
        lines.write(headerLine(producer, client, firstBatch));
        producers.add(producer);

        while (!activeProducers.isEmpty() && activeProducers.peek().releaseIfIdle(clockUs.getAsLong())) {
            activeProducers.remove();
        }
        activeProducers.add(producer);

        reporter.emit(ProducerEvent.started(
                producer.name,
                producer.topic.name,
                client.software(),
                acksSetting(firstBatch),
                firstBatch.isIdempotent()));
        return producer;
    }

    private EventFields headerLine(WitnessedProducer producer, Client client, Batch firstBatch) {
        EventFields header = new EventFields()
                .with("ledger", LedgerLines.FORMAT_VERSION)
                .with("run", runId)
                .with("producer", producer.name)
                .with("topic", producer.topic.name)
                .with("acks", acksSetting(firstBatch))
                .with("idempotent", firstBatch.isIdempotent())
                .with("software", client.software())
                .with("began", startMs);

        String topicId = topics.lookUpId(producer.topic);
        if (topicId != null) {
            header.with("topicId", topicId);
        }
        if (topics.wasAutoCreated(producer.topic)) {
            header.with("topicMadeByAsking", true);
        }
        if (guarantee.forbidsDuplicates()) {
            header.with("guarantee", guarantee.toString());
        }
        return header.with("ts", Instant.now().toString());
    }

    private static String acksSetting(Batch batch) {
        return batch.acks() < 0 ? "all" : String.valueOf(batch.acks());
    }

    /** Records the outcome of a batch. An acknowledgement within an open transaction is deferred until it ends. */
    synchronized void recordOutcome(InFlightBatch sent, Outcome outcome) {
        sent.send().end(outcome.kind() == Kind.ACKNOWLEDGED);

        Transaction transaction = sent.transaction();
        if (outcome == Outcome.NO_RESPONSE && isProxyClosing) {
            writeOutcome(sent, Outcome.UNOBSERVED);
        } else if (transaction == null || outcome.kind() != Kind.ACKNOWLEDGED) {
            writeOutcome(sent, outcome);
        } else if (transaction.state() == Transaction.State.OPEN) {
            transaction.onAcknowledged(sent.batch(), outcome.baseOffset());
            transaction.deferredWrites.add(() -> writeOutcome(sent, transactionalOutcome(transaction, outcome)));
        } else {
            writeOutcome(sent, transactionalOutcome(transaction, outcome));
        }

        if (transaction != null && outcome.kind() == Kind.INDETERMINATE) {
            if (transaction.state() == Transaction.State.OPEN) {
                transaction.deferredWrites.add(() -> writeIfAborted(sent));
            } else {
                writeIfAborted(sent);
            }
        }
    }

    /** An unanswered write must stay invisible after an abort, but a late one can join the next transaction. */
    private void writeIfAborted(InFlightBatch sent) {
        if (sent.transaction().state() == Transaction.State.ABORTED) {
            lines.write(new EventFields()
                    .with("aborted", IntStream.of(sent.sequences()).boxed().toList())
                    .with("partition", sent.batch().partition())
                    .with("by", sent.producer().number));
        }
    }

    private static Outcome transactionalOutcome(Transaction transaction, Outcome acknowledged) {
        return switch (transaction.state()) {
            case COMMITTED -> acknowledged;
            case ABORTED -> Outcome.ABORTED;
            case OPEN -> Outcome.UNOBSERVED;
        };
    }

    /** From now on, a missing response means that the proxy disconnected the client, not that the request failed. */
    synchronized void onProxyClosing() {
        isProxyClosing = true;
    }

    synchronized void onDisconnectedByProxy(Client client) {
        clientIdsAtClose.add(client.id());
    }

    /** Records that the client has sent an EndTxn request to commit the transaction. */
    synchronized void recordCommitRequest(Transaction transaction) {
        transaction.isCommitRequested = true;
        consumers.onTransactionCommitRequested(transaction);
    }

    /** Records the confirmed result of a transaction. Repeated calls have no effect. */
    synchronized void endTransaction(Transaction transaction, Transaction.State finalState) {
        if (!transactions.end(transaction, finalState)) {
            return;
        }

        writeTransaction(transaction);
        consumers.onTransactionEnd(transaction);
    }

    private void writeTransaction(Transaction transaction) {
        transaction.deferredWrites.forEach(Runnable::run);
        if (transaction.hasRecords()) {
            lines.write(transaction.ledgerLine(clientIdsAtClose));
        }
    }

    /** Records that a client has deliberately deleted the records before an offset. */
    synchronized void recordDeletion(TopicIncarnation.Partition partition, long beforeOffset) {
        deletedBefore.merge(partition, beforeOffset, Math::max);
    }

    private void writeOutcome(InFlightBatch sent, Outcome outcome) {
        sent.producer().onOutcome(sent.attempt(), outcome, clockUs.getAsLong());
        emitBatchEvent(sent, outcome);
        if (outcome.kind() != Kind.ACKNOWLEDGED && consumers.hasDeliveries()) {
            topicsWithFailedWrites.add(sent.batch().topic().name);
        }

        // A line covers consecutive sequence numbers, so a batch that contains retries may need several lines.
        int[] sequences = sent.sequences();
        int start = 0;
        for (int end = 1; end <= sequences.length; end++) {
            if (end == sequences.length || sequences[end] != sequences[end - 1] + 1) {
                lines.write(outcomeLine(sent, outcome, start, end));
                start = end;
            }
        }
    }

    /** Emits one event per batch, in the format that resilient-producer uses for a single record. */
    private void emitBatchEvent(InFlightBatch sent, Outcome outcome) {
        int lastIndex = sent.sequences().length - 1;
        if (lastIndex < 0) {
            return;
        }

        long seq = sent.sequences()[lastIndex];
        String topic = sent.batch().topic().name;
        int partition = sent.batch().partition();
        long latencyUs = clockUs.getAsLong()
                - InFlightBatch.waitStartUs(sent.batch(), sent.attempt().sentAtUs());
        String producer = sent.producer().name;

        if (outcome.kind() == Kind.ACKNOWLEDGED) {
            long offset = outcome.baseOffset() + lastIndex;
            reporter.emit(new AckEvent(
                    seq, 1, null, topic, partition, offset, lastIndex + 1, latencyUs, producer, stalls.writer));
        } else {
            String kind = outcome.kind().jsonName();
            String error = outcome.error().name();
            reporter.emit(new SendErrorEvent(
                    seq, 1, kind, topic, partition, null, latencyUs, producer, error, "", stalls.writer));
        }
    }

    /** Builds the line for the batch's records from index {@code start} (inclusive) to {@code end} (exclusive). */
    private EventFields outcomeLine(InFlightBatch sent, Outcome outcome, int start, int end) {
        EventFields line = new EventFields()
                .with("seq", sent.sequences()[start])
                .with("count", end - start)
                .with("partition", sent.batch().partition());

        if (outcome.kind() == Kind.ACKNOWLEDGED) {
            line.with("offset", outcome.baseOffset() + start);
        } else {
            line.with("outcome", outcome.kind().jsonName());
            addCommits(line);
        }
        if (outcome.error() != Errors.NONE) {
            line.with("error", outcome.error().name());
        }
        if (sent.attempt().reusesProducerSequence()) {
            line.with("reusedNumber", true);
        }

        if (needsKeys(sent.batch(), outcome)) {
            line.with("keys", encodeChecksums(sent.batch().keyChecksums(), start, end));
        }

        long nowUs = clockUs.getAsLong();
        return line.with("at", nowUs)
                .with("latencyUs", nowUs - sent.attempt().sentAtUs())
                .with("by", sent.producer().number)
                .with("records", encodeChecksums(sent.batch().checksums(), start, end));
    }

    /** A key links a failed write to its input, and to a later write to a dead-letter topic. */
    private boolean needsKeys(Batch batch, Outcome outcome) {
        if (outcome.kind() == Kind.ACKNOWLEDGED) {
            return topicsWithFailedWrites.size() > (topicsWithFailedWrites.contains(batch.topic().name) ? 1 : 0);
        }
        return consumers.hasDeliveries();
    }

    /** Adds the number of offsets committed so far, which reveals the commits that follow a failed write. */
    private EventFields addCommits(EventFields line) {
        long offsets = consumers.committedOffsetCount();
        return offsets == 0 ? line : line.with("commits", offsets);
    }

    private static String encodeChecksums(long[] checksums, int start, int end) {
        ByteBuffer bytes = ByteBuffer.allocate((end - start) * Long.BYTES);
        bytes.asLongBuffer().put(checksums, start, end - start);
        return Base64.getEncoder().withoutPadding().encodeToString(bytes.array());
    }

    /** Writes the end lines and closes the file. Readers treat a ledger without end lines as truncated. */
    @Override
    public synchronized void close() throws IOException {
        transactions.allOpen().forEach(this::writeTransaction);
        stalls.finish();
        new CommitTracker(topics, consumers, transactions, lookup).lookUpFinalOffsets();

        // Wait for pending lookups first, so that the remaining lines can include topic IDs.
        lookup.close();

        deletedBefore.forEach((partition, offset) ->
                lines.write(topics.addPartitionFields(new EventFields().with("deleted", offset), partition)));
        for (WitnessedProducer producer : producers) {
            lines.write(addCommits(producer.endLine(topics.lookUpId(producer.topic))));
            reporter.emit(ProducerEvent.ended(producer.name, producer.topic.name));
        }
        consumers.finish();

        lines.close();
    }
}
