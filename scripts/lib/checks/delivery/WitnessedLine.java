package scripts.lib.checks.delivery;

import java.nio.ByteBuffer;
import java.util.*;

/**
 * A line of a witness's ledger: the outcome of records whose sequences follow each other.
 *
 * @param offset of the first; -1: not acknowledged
 * @param at when the client was told, in microseconds since 1970
 * @param hasReusedNumber whether the client had given the number of their batch to other records before
 */
record WitnessedLine(
        int seq, int partition, long offset, long at, Outcome outcome, boolean hasReusedNumber, long[] records) {
    private enum Outcome {
        ACKNOWLEDGED,
        UNANSWERED,
        /** An error after which it may be in the log. */
        UNSURE,
        REFUSED,
        ABORTED;

        static Outcome of(Map<String, Object> line) {
            if (!line.containsKey("outcome")) {
                return ACKNOWLEDGED;
            }
            if (!"failed".equals(line.get("outcome"))) {
                return line.containsKey("error") ? UNSURE : UNANSWERED;
            }
            return "TRANSACTION_ABORTABLE".equals(line.get("error")) ? ABORTED : REFUSED;
        }
    }

    /** Returns what the fields of a line say; nothing if it is damaged. */
    static Optional<WitnessedLine> of(Map<String, Object> line) {
        boolean isWhole = line.get("seq") instanceof Integer seq
                && seq > 0
                && line.get("partition") instanceof Integer partition
                && partition >= 0
                && partition <= ProducerLedger.MAX_PARTITION
                && line.get("at") instanceof Long
                && line.get("records") instanceof String;
        if (!isWhole) {
            return Optional.empty();
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode((String) line.get("records")));
            long[] records = new long[bytes.remaining() / Long.BYTES];
            bytes.asLongBuffer().get(records);
            return Optional.of(new WitnessedLine(
                    (int) line.get("seq"),
                    (int) line.get("partition"),
                    line.get("offset") instanceof Number offset ? offset.longValue() : -1,
                    (long) line.get("at"),
                    Outcome.of(line),
                    Boolean.TRUE.equals(line.get("reusedNumber")),
                    records));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    void addTo(ProducerLedger ledger) {
        boolean hasFailed = outcome == Outcome.REFUSED || outcome == Outcome.ABORTED;
        for (int i = 0; i < records.length; i++) {
            ledger.witnessed.add(seq + i, records[i]);
            if (hasReusedNumber) {
                ledger.witnessed.withReusedNumber.set(seq + i);
            }
            ledger.witnessed.refusedLast.set(seq + i, outcome == Outcome.UNSURE);
            if (outcome == Outcome.ABORTED) {
                ledger.witnessed.aborted.set(seq + i);
            }
            if (offset < 0) {
                ledger.witnessed.addInVain(seq + i, partition, hasFailed);
            }
            if (offset >= 0) {
                ledger.acknowledged(seq + i, partition, offset + i, at / 1000);
            } else if (hasFailed) {
                ledger.failed(seq + i, 0); // no record has the number of its attempt
            } else {
                ledger.indeterminate(seq + i);
            }
        }
        if (offset < 0) {
            ledger.withUnacknowledged.add(partition);
        }
    }
}
