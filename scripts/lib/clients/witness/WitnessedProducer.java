package scripts.lib.clients.witness;

import java.util.*;
import java.util.function.IntUnaryOperator;
import scripts.lib.clients.witness.Outcome.Kind;
import scripts.lib.core.events.EventFields;

/**
 * A producer as it is seen from outside. It gets a sequence for each record that it sends, as if it had numbered them
 * itself: a record that was not acknowledged and comes again keeps its own.
 */
final class WitnessedProducer {
    /** A broker, too, knows the last five batches of a producer in a partition. */
    private static final int MOST_NUMBERED = 5;
    /** What waits for so long may come again on another connection: it is heard late that the client left this one. */
    private static final long IMPATIENT_US = 1_000_000;

    /** No client sends a record again after so long by default. */
    private static final long REST_US = 600_000_000;

    /** The number of its head in the ledger. */
    final int number;

    final String name;
    final TopicIncarnation topic;
    private int last;
    private final UnacknowledgedRecords open = new UnacknowledgedRecords(500_000);
    /** Batches without an answer yet, the oldest first; those of idempotent clients have numbers. */
    private final Deque<Sending> waiting = new ArrayDeque<>();
    /** What has waited for long, by record and time. If an answer comes, the client may have left by then. */
    private final UnacknowledgedRecords late = new UnacknowledgedRecords(100_000);
    /** By partition, the last batches of an idempotent producer. */
    private final Map<Integer, Map<ProducerSequence, Numbered>> numbered = new HashMap<>();

    private final Map<Kind, Long> outcomes = new EnumMap<>(Kind.class);
    /** Records that went unanswered after the last one that it sent. */
    private long unansweredSince;

    private long lastSent;

    /** A batch on its way. */
    record Sending(Batch batch, int[] sequences, long at, boolean hasReusedNumber) {}

    private static final class Numbered {
        private final long[] records;
        private final int[] sequences;
        /** Whether an earlier batch may have been written under the same number. */
        private final boolean wasTaken;

        private boolean isAcknowledged;
        /** Whether a broker has refused to write it, which leaves its number to another batch. */
        private boolean isRefused;
        /** Whether its records are among those that may come again. */
        private boolean isOpen;

        Numbered(long[] records, int[] sequences, boolean wasTaken) {
            this.wasTaken = wasTaken;
            this.records = records;
            this.sequences = sequences;
        }
    }

    WitnessedProducer(int number, String name, TopicIncarnation topic) {
        this.number = number;
        this.name = name;
        this.topic = topic;
    }

    // ---- What it sends ----

    /** Notes a batch that is sent. @param now in microseconds */
    Sending send(Batch batch, long now) {
        unansweredSince = 0;
        lastSent = now;
        Numbered before = numbered.getOrDefault(batch.partition(), Map.of()).get(batch.number());
        boolean isSame = before != null && Arrays.equals(before.records, batch.records());
        boolean isNumberTaken = before != null && !isSame && (!before.isRefused || before.wasTaken);
        int[] sequences;
        if (isSame) {
            closeAgain(batch, before);
            sequences = before.sequences;
        } else if (batch.isIdempotent()) {
            sequences = number(batch, i -> 0);
            numbered.computeIfAbsent(batch.partition(), p -> lastBatches())
                    .put(batch.number(), new Numbered(batch.records(), sequences, isNumberTaken));
        } else {
            while (!waiting.isEmpty() && waiting.peek().at + IMPATIENT_US <= now) {
                isLate(waiting.remove());
            }
            sequences = number(batch, i -> late.take(batch.recordInTime(i), batch.partition()));
        }
        Sending sending = new Sending(batch, sequences, now, isNumberTaken);
        if (!batch.isIdempotent()) {
            waiting.add(sending);
        }
        return sending;
    }

    private static Map<ProducerSequence, Numbered> lastBatches() {
        return new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<ProducerSequence, Numbered> eldest) {
                return size() > MOST_NUMBERED;
            }
        };
    }

    /** Returns the sequences of records. @param lateOne finds one that is still on its way, or 0 */
    private int[] number(Batch batch, IntUnaryOperator lateOne) {
        int[] sequences = new int[batch.records().length];
        for (int i = 0; i < sequences.length; i++) {
            int before = open.take(batch.records()[i], batch.partition());
            if (before == 0) {
                before = lateOne.applyAsInt(i);
            }
            sequences[i] = before == 0 ? ++last : before;
        }
        return sequences;
    }

    private void isLate(Sending sending) {
        Batch batch = sending.batch;
        for (int i = 0; i < sending.sequences.length; i++) {
            late.add(batch.recordInTime(i), batch.partition(), sending.sequences[i]);
        }
    }

    /** Forgets what may come again, if it has sent nothing for long. Returns whether it has. */
    boolean rests(long now) {
        boolean isIdle = waiting.isEmpty() && lastSent + REST_US < now;
        if (isIdle) {
            open.clear();
            late.clear();
            numbered.clear();
        }
        return isIdle;
    }

    // ---- What it is told ----

    /** Counts an outcome. What was not acknowledged may come again. @param now in microseconds */
    void count(Sending sending, Outcome outcome, long now) {
        Batch batch = sending.batch;
        boolean isAcknowledged = outcome.kind() == Kind.ACKNOWLEDGED;
        outcomes.merge(outcome.kind(), (long) batch.records().length, Long::sum);
        if (outcome == Outcome.NONE && batch.acks() != 0) {
            unansweredSince += batch.records().length;
        }
        if (!batch.isIdempotent()) {
            boolean isWaiting = waiting.remove(sending); // else it is among the late ones, or has come again
            if ((isWaiting || isAcknowledged) && sending.at + IMPATIENT_US <= now) {
                isLate(sending);
            }
            if (isAcknowledged) {
                close(batch, sending.sequences);
            } else if (isWaiting) {
                open(batch, sending.sequences);
            } else {
                openLate(sending);
            }
            return;
        }
        Numbered same = numbered.getOrDefault(batch.partition(), Map.of()).get(batch.number());
        if (same == null || same.sequences != sending.sequences) {
            if (!isAcknowledged) {
                open(batch, sending.sequences);
            }
            return;
        }
        same.isAcknowledged |= isAcknowledged;
        same.isRefused = outcome.kind() == Kind.FAILED;
        if (same.isAcknowledged) {
            closeAgain(batch, same);
        } else if (!same.isOpen) {
            open(batch, same.sequences);
            same.isOpen = true;
        }
    }

    private void open(Batch batch, int[] sequences) {
        for (int i = 0; i < sequences.length; i++) {
            open.add(batch.records()[i], batch.partition(), sequences[i]);
        }
    }

    /** What has come again since is not open by this: the answer to the later request counts. */
    private void openLate(Sending sending) {
        Batch batch = sending.batch;
        for (int i = 0; i < sending.sequences.length; i++) {
            int sequence = sending.sequences[i];
            if (late.has(batch.recordInTime(i), batch.partition(), sequence)) {
                open.add(batch.records()[i], batch.partition(), sequence);
            }
        }
    }

    private void close(Batch batch, int[] sequences) {
        if (open.isEmpty()) {
            return;
        }
        for (int i = 0; i < sequences.length; i++) {
            open.remove(batch.records()[i], batch.partition(), sequences[i]);
        }
    }

    private void closeAgain(Batch batch, Numbered before) {
        if (before.isOpen) {
            close(batch, before.sequences);
        }
        before.isOpen = false;
    }

    /** Returns the last line of its ledger. @param topicId by now: it may not have been known before */
    EventFields end(String topicId) {
        EventFields end = new EventFields().with("end", true).with("by", number);
        if (topicId != null) {
            end.with("topicId", topicId);
        }
        if (unansweredSince > 0) {
            end.with("unansweredAtEnd", unansweredSince);
        }
        long sent = outcomes.values().stream().mapToLong(n -> n).sum();
        return end.with("sent", sent).withCounts(outcomes, kind -> kind.name().toLowerCase(Locale.ROOT));
    }
}
