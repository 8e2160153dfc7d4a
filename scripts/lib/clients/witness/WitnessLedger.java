package scripts.lib.clients.witness;

import java.io.*;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.clients.witness.Outcome.Kind;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/**
 * Writes what clients were told, so that check-delivery can judge it: of producers in the form of resilient-producer's
 * ledger. docs/ledgers.md describes it. The threads of all connections call it.
 *
 * <p>What was acknowledged in a transaction counts when the client is told that the transaction is committed.
 */
public final class WitnessLedger implements Closeable {
    private final long began = System.currentTimeMillis();
    private final String run = Long.toString(began, Character.MAX_RADIX);
    private final LedgerLines lines;
    private final MetadataLookup cluster;
    /** Returns the time in microseconds since 1970. */
    private final LongSupplier clock;

    final Topics topics;
    final Transactions transactions = new Transactions();
    /** Notes what consumers are told. */
    final WitnessedConsumers consumers;

    private final List<WitnessedProducer> producers = new ArrayList<>();
    /** Those that may send something again, the oldest first: a service may make a producer for each request. */
    private final Deque<WitnessedProducer> active = new ArrayDeque<>();
    /** By client, topic, producer id and acks: programs may share a name, and kafkajs chooses acks for each send. */
    private final Map<List<Object>, WitnessedProducer> latest = new HashMap<>();
    /** Before which offsets programs have deleted records themselves. */
    private final Map<TopicIncarnation.Partition, Long> deleted = new LinkedHashMap<>();
    /** Whether clients are left, and not by them: they may still get answers. */
    private boolean isLeaving;

    final Cli.Common common;

    /** @param common takes the events */
    public WitnessLedger(Path file, Cli.Common common) throws IOException {
        this(file, common, new MetadataLookup(common), () -> ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
    }

    WitnessLedger(Path file, Cli.Common common, MetadataLookup cluster, LongSupplier clock) throws IOException {
        this.common = common;
        this.cluster = cluster;
        this.clock = clock;
        lines = new LedgerLines(file);
        topics = new Topics(cluster);
        consumers = new WitnessedConsumers(run, lines, topics);
    }

    /** Returns whether nothing was sent, and nothing was committed that can be judged. */
    public synchronized boolean isEmpty() {
        return producers.isEmpty() && !consumers.mayHaveCommitted();
    }

    /** Notes that a client sends a batch. @param transactionalId or null */
    synchronized InFlightBatch send(Client client, Batch batch, String transactionalId) {
        ProducerSequence number = batch.number();
        WitnessedProducer producer = latest.computeIfAbsent(
                List.of(client, batch.topic(), number.producerId(), batch.acks()), who -> begin(client, batch));
        Transaction transaction =
                transactionalId == null ? null : transactions.of(transactionalId, number.producerId(), number.epoch());
        return new InFlightBatch(producer, producer.send(batch, clock.getAsLong()), transaction);
    }

    private WitnessedProducer begin(Client client, Batch batch) {
        int number = producers.size() + 1;
        String acks = batch.acks() < 0 ? "all" : "" + batch.acks();
        boolean isIdempotent = batch.isIdempotent();
        TopicIncarnation topic = batch.topic();
        String topicId = topics.id(topic);
        EventFields head = new EventFields()
                .with("ledger", 4)
                .with("run", run)
                .with("producer", client.id() + "#" + number)
                .with("topic", topic.name())
                .with("acks", acks)
                .with("idempotent", isIdempotent)
                .with("software", client.software())
                .with("began", began);
        if (topicId != null) {
            head.with("topicId", topicId);
        }
        if (topics.isMadeByAsking(topic)) {
            head.with("topicMadeByAsking", true);
        }
        lines.write(head.with("ts", Instant.now().toString()));
        WitnessedProducer producer = new WitnessedProducer(number, client.id() + "#" + number, topic);
        producers.add(producer);
        while (!active.isEmpty() && active.peek().rests(clock.getAsLong())) {
            active.remove();
        }
        active.add(producer);
        EventFields start = new EventFields().with("state", "start").with("producer", producer.name);
        start.with("topic", topic.name).with("software", client.software());
        common.emit(
                "producer",
                start.with("acks", acks).with("idempotent", isIdempotent).toArray());
        return producer;
    }

    /** Notes what a client is told of a batch, or that it will hear nothing. */
    synchronized void tell(InFlightBatch attempt, Outcome outcome) {
        Transaction transaction = attempt.transaction();
        if (outcome == Outcome.NONE && isLeaving) {
            note(attempt, Outcome.NOT_SEEN);
        } else if (transaction == null || outcome.kind() != Kind.ACKNOWLEDGED) {
            note(attempt, outcome);
        } else if (transaction.state() == Transaction.State.OPEN) {
            transaction.atEnd.add(() -> note(attempt, inTransaction(transaction, outcome)));
        } else {
            note(attempt, inTransaction(transaction, outcome));
        }
    }

    private static Outcome inTransaction(Transaction transaction, Outcome acknowledged) {
        return switch (transaction.state()) {
            case COMMITTED -> acknowledged;
            case ABORTED -> Outcome.ABORTED;
            case OPEN -> Outcome.NOT_SEEN;
        };
    }

    /** Notes that clients are left, which have not closed their connections. */
    synchronized void leave() {
        isLeaving = true;
    }

    /** Notes that a client asks for its transaction to be committed. */
    synchronized void mayCommit(Transaction transaction) {
        transaction.isBeingCommitted = true;
        consumers.mayEndTransaction(transaction);
    }

    /** Notes that a client knows the end of a transaction. */
    synchronized void end(Transaction transaction, boolean isCommitted) {
        if (!transactions.end(transaction, isCommitted)) {
            return;
        }
        transaction.atEnd.forEach(Runnable::run);
        consumers.endTransaction(transaction);
    }

    /** Notes that a program has deleted records itself. @param before this offset */
    synchronized void delete(TopicIncarnation.Partition partition, long before) {
        deleted.merge(partition, before, Math::max);
    }

    private void note(InFlightBatch attempt, Outcome outcome) {
        attempt.producer().count(attempt.sending(), outcome, clock.getAsLong());
        emit(attempt, outcome);
        int[] sequences = attempt.sequences();
        int from = 0;
        for (int i = 1; i <= sequences.length; i++) {
            if (i == sequences.length || sequences[i] != sequences[i - 1] + 1) {
                lines.write(line(attempt, outcome, from, i));
                from = i;
            }
        }
    }

    /** Emits an event for a batch, as resilient-producer does for each record. */
    private void emit(InFlightBatch attempt, Outcome outcome) {
        int last = attempt.sequences().length - 1;
        if (last < 0) {
            return;
        }
        EventFields fields =
                new EventFields().with("seq", attempt.sequences()[last]).with("attempt", 1);
        boolean isAcknowledged = outcome.kind() == Kind.ACKNOWLEDGED;
        if (isAcknowledged) {
            fields.with("offset", outcome.offset() + last).with("records", last + 1);
        } else {
            fields.with("outcome", word(outcome.kind()))
                    .with("error", outcome.error().name())
                    .with("message", "");
        }
        fields.with("topic", attempt.batch().topic().name())
                .with("partition", attempt.batch().partition());
        fields.with("latencyUs", clock.getAsLong() - attempt.waitingSince()).with("producer", attempt.producer().name);
        common.emit(isAcknowledged ? "ack" : "send-error", fields.toArray());
    }

    private static String word(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a line for records of a batch whose sequences follow each other. */
    private EventFields line(InFlightBatch attempt, Outcome outcome, int from, int to) {
        EventFields line =
                new EventFields().with("seq", attempt.sequences()[from]).with("count", to - from);
        line.with("partition", attempt.batch().partition());
        if (outcome.kind() == Kind.ACKNOWLEDGED) {
            line.with("offset", outcome.offset() + from);
        } else {
            line.with("outcome", word(outcome.kind()));
        }
        if (outcome.error() != Errors.NONE) {
            line.with("error", outcome.error().name());
        }
        if (attempt.sending().hasReusedNumber()) {
            line.with("reusedNumber", true);
        }
        long now = clock.getAsLong();
        line.with("at", now).with("latencyUs", now - attempt.sending().at()).with("by", attempt.producer().number);
        ByteBuffer records = ByteBuffer.allocate((to - from) * Long.BYTES);
        records.asLongBuffer().put(attempt.batch().records(), from, to - from);
        return line.with("records", Base64.getEncoder().withoutPadding().encodeToString(records.array()));
    }

    /** Writes the last lines, without which a ledger counts as cut off. */
    @Override
    public synchronized void close() throws IOException {
        for (Transaction open : transactions.open()) {
            open.atEnd.forEach(Runnable::run);
        }
        cluster.end();
        deleted.forEach((partition, before) ->
                lines.write(topics.describe(new EventFields().with("deleted", before), partition)));
        for (WitnessedProducer producer : producers) {
            lines.write(producer.end(topics.id(producer.topic)));
            common.emit("producer", "state", "end", "producer", producer.name, "topic", producer.topic.name);
        }
        consumers.end();
        lines.close();
    }
}
