package scripts.lib.clients.witness;

import static scripts.lib.clients.witness.UnacknowledgedRecords.NOT_FOUND;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import scripts.lib.clients.witness.Outcome.Kind;
import scripts.lib.core.events.EventFields;

/**
 * A producer as the proxy observes it. This class assigns a ledger sequence number to each record, and recognizes
 * retries so that they keep the number of the first attempt. Ledger sequence numbers are unrelated to the {@link
 * ProducerSequence} that an idempotent producer sends to the broker.
 */
final class WitnessedProducer {
    /** Brokers also remember the last five batches per producer and partition. */
    private static final int MAX_RECENT_BATCHES = 5;

    /**
     * A request that has been pending for this long is overdue. The client may retry it on a new connection before the
     * proxy notices that the old connection is closed.
     */
    private static final long OVERDUE_AFTER_US = 1_000_000;

    /** With default settings, no client retries a record after this long. */
    private static final long IDLE_AFTER_US = 600_000_000;

    private static final int MAX_RETRYABLE_RECORDS = 500_000;
    private static final int MAX_OVERDUE_RECORDS = 100_000;

    /**
     * One attempt to send a batch.
     *
     * @param sequences the ledger sequence number of each record
     * @param reusesProducerSequence whether the broker may have stored other records under the same producer sequence
     */
    record Attempt(Batch batch, int[] sequences, long sentAtUs, boolean reusesProducerSequence) {
        private boolean isOverdue(long nowUs) {
            return sentAtUs + OVERDUE_AFTER_US <= nowUs;
        }
    }

    /** The state of a batch from an idempotent producer, across all attempts to send it. */
    private static final class IdempotentBatch {
        private final long[] checksums;
        private final int[] sequences;

        /** Whether the broker may have stored an earlier batch under the same producer sequence. */
        private final boolean reusesProducerSequence;

        private boolean isAcknowledged;

        /** Whether the broker rejected the latest attempt, so that another batch may use the producer sequence. */
        private boolean isRejected;

        /** Whether the records are currently in {@code retryable}. */
        private boolean isRetryable;

        IdempotentBatch(long[] checksums, int[] sequences, boolean reusesProducerSequence) {
            this.checksums = checksums;
            this.sequences = sequences;
            this.reusesProducerSequence = reusesProducerSequence;
        }
    }

    /** Ledger lines use this number to refer to the producer's header line. */
    final int number;

    final String name;
    final TopicIncarnation topic;

    /** The records whose last attempt ended without an acknowledgement, keyed by checksum. */
    private final UnacknowledgedRecords retryable = new UnacknowledgedRecords(MAX_RETRYABLE_RECORDS);

    /** The attempts of a non-idempotent producer that await a response, oldest first. */
    private final Deque<Attempt> pending = new ArrayDeque<>();

    /**
     * The records of overdue attempts, keyed by checksum and timestamp. They stay here even after a response, because
     * the client may have disconnected before the response arrived.
     */
    private final UnacknowledgedRecords overdue = new UnacknowledgedRecords(MAX_OVERDUE_RECORDS);

    private final Map<Integer, Map<ProducerSequence, IdempotentBatch>> recentBatchesByPartition = new HashMap<>();
    private final Map<Kind, Long> recordCounts = new EnumMap<>(Kind.class);

    private int lastSequence;
    private long lastSendUs;
    private long recordsWithoutResponseSinceLastSend;

    WitnessedProducer(int number, String name, TopicIncarnation topic) {
        this.number = number;
        this.name = name;
        this.topic = topic;
    }

    /** Assigns ledger sequence numbers to the records of a batch. */
    Attempt onSend(Batch batch, long nowUs) {
        recordsWithoutResponseSinceLastSend = 0;
        lastSendUs = nowUs;
        return batch.isIdempotent() ? onIdempotentSend(batch, nowUs) : onNonIdempotentSend(batch, nowUs);
    }

    private Attempt onIdempotentSend(Batch batch, long nowUs) {
        IdempotentBatch previous = findRecent(batch);
        boolean isRetry = previous != null && Arrays.equals(previous.checksums, batch.checksums());
        if (isRetry) {
            clearRetryable(batch, previous);
            return new Attempt(batch, previous.sequences, nowUs, false);
        }

        boolean reusesProducerSequence = previous != null && (!previous.isRejected || previous.reusesProducerSequence);
        int[] sequences = assignSequences(batch);
        recentBatchesByPartition
                .computeIfAbsent(batch.partition(), partition -> newRecentBatches())
                .put(
                        batch.producerSequence(),
                        new IdempotentBatch(batch.checksums(), sequences, reusesProducerSequence));
        return new Attempt(batch, sequences, nowUs, reusesProducerSequence);
    }

    private Attempt onNonIdempotentSend(Batch batch, long nowUs) {
        while (!pending.isEmpty() && pending.peek().isOverdue(nowUs)) {
            markOverdue(pending.remove());
        }

        Attempt attempt = new Attempt(batch, assignSequences(batch), nowUs, false);
        pending.add(attempt);
        return attempt;
    }

    /** Returns the recent batch with the same partition and producer sequence, or null. */
    private IdempotentBatch findRecent(Batch batch) {
        return recentBatchesByPartition
                .getOrDefault(batch.partition(), Map.of())
                .get(batch.producerSequence());
    }

    private static Map<ProducerSequence, IdempotentBatch> newRecentBatches() {
        return new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<ProducerSequence, IdempotentBatch> eldest) {
                return size() > MAX_RECENT_BATCHES;
            }
        };
    }

    /** Gives each retried record its previous sequence number, and every other record a new one. */
    private int[] assignSequences(Batch batch) {
        int[] sequences = new int[batch.recordCount()];
        for (int i = 0; i < sequences.length; i++) {
            int previous = retryable.take(batch.checksums()[i], batch.partition());
            if (previous == NOT_FOUND && !batch.isIdempotent()) {
                previous = overdue.take(batch.checksumWithTimestamp(i), batch.partition());
            }
            sequences[i] = previous == NOT_FOUND ? ++lastSequence : previous;
        }
        return sequences;
    }

    /** Discards the retry state if the producer has been idle for a long time. Returns true if it did. */
    boolean releaseIfIdle(long nowUs) {
        boolean isIdle = pending.isEmpty() && lastSendUs + IDLE_AFTER_US < nowUs;
        if (isIdle) {
            retryable.clear();
            overdue.clear();
            recentBatchesByPartition.clear();
        }
        return isIdle;
    }

    /** Counts the outcome, and remembers unacknowledged records because the client may retry them. */
    void onOutcome(Attempt attempt, Outcome outcome, long nowUs) {
        Batch batch = attempt.batch;
        recordCounts.merge(outcome.kind(), (long) batch.recordCount(), Long::sum);
        if (outcome == Outcome.NO_RESPONSE && batch.acks() != 0) {
            recordsWithoutResponseSinceLastSend += batch.recordCount();
        }

        if (batch.isIdempotent()) {
            onIdempotentOutcome(attempt, outcome.kind());
        } else {
            onNonIdempotentOutcome(attempt, outcome.kind(), nowUs);
        }
    }

    private void onIdempotentOutcome(Attempt attempt, Kind kind) {
        Batch batch = attempt.batch;
        boolean isAcknowledged = kind == Kind.ACKNOWLEDGED;

        // All attempts of a batch share one array. A different array means that other records have replaced the batch.
        IdempotentBatch recent = findRecent(batch);
        if (recent == null || recent.sequences != attempt.sequences) {
            if (!isAcknowledged) {
                addRetryable(batch, attempt.sequences);
            }
            return;
        }

        recent.isAcknowledged |= isAcknowledged;
        recent.isRejected = kind == Kind.FAILED;
        if (recent.isAcknowledged) {
            clearRetryable(batch, recent);
        } else if (!recent.isRetryable) {
            addRetryable(batch, recent.sequences);
            recent.isRetryable = true;
        }
    }

    private void onNonIdempotentOutcome(Attempt attempt, Kind kind, long nowUs) {
        boolean isAcknowledged = kind == Kind.ACKNOWLEDGED;

        // If the attempt is no longer pending, it was marked overdue, and the client may already have retried it.
        boolean wasPending = pending.remove(attempt);
        if ((wasPending || isAcknowledged) && attempt.isOverdue(nowUs)) {
            markOverdue(attempt);
        }

        if (isAcknowledged) {
            removeRetryable(attempt.batch, attempt.sequences);
        } else if (wasPending) {
            addRetryable(attempt.batch, attempt.sequences);
        } else {
            addRetryableIfStillOverdue(attempt);
        }
    }

    private void markOverdue(Attempt attempt) {
        Batch batch = attempt.batch;
        for (int i = 0; i < attempt.sequences.length; i++) {
            overdue.add(batch.checksumWithTimestamp(i), batch.partition(), attempt.sequences[i]);
        }
    }

    private void addRetryable(Batch batch, int[] sequences) {
        for (int i = 0; i < sequences.length; i++) {
            retryable.add(batch.checksums()[i], batch.partition(), sequences[i]);
        }
    }

    /** Skips the records that the client has already retried, because the outcome of the retry decides their state. */
    private void addRetryableIfStillOverdue(Attempt attempt) {
        Batch batch = attempt.batch;
        for (int i = 0; i < attempt.sequences.length; i++) {
            int sequence = attempt.sequences[i];
            if (overdue.contains(batch.checksumWithTimestamp(i), batch.partition(), sequence)) {
                retryable.add(batch.checksums()[i], batch.partition(), sequence);
            }
        }
    }

    private void removeRetryable(Batch batch, int[] sequences) {
        if (retryable.isEmpty()) {
            return;
        }

        for (int i = 0; i < sequences.length; i++) {
            retryable.remove(batch.checksums()[i], batch.partition(), sequences[i]);
        }
    }

    private void clearRetryable(Batch batch, IdempotentBatch recent) {
        if (recent.isRetryable) {
            removeRetryable(batch, recent.sequences);
        }
        recent.isRetryable = false;
    }

    /**
     * Returns the producer's last ledger line.
     *
     * @param topicId null if unknown; repeated here because it may have been unknown when the header was written
     */
    EventFields endLine(String topicId) {
        EventFields line = new EventFields().with("end", true).with("by", number);
        if (topicId != null) {
            line.with("topicId", topicId);
        }
        if (recordsWithoutResponseSinceLastSend > 0) {
            line.with("unansweredAtEnd", recordsWithoutResponseSinceLastSend);
        }

        long sent = recordCounts.values().stream().mapToLong(Long::longValue).sum();
        return line.with("sent", sent).withCounts(recordCounts, Kind::jsonName);
    }
}
