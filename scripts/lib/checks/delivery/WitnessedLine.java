package scripts.lib.checks.delivery;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * One line of a witness ledger, which gives the outcome of records with consecutive sequence numbers.
 *
 * @param firstSeq the number that the ledger assigns to the first record
 * @param firstOffset the offset of the first record, or -1 if the records weren't acknowledged
 * @param timeMicros when the client received the outcome, in epoch microseconds
 * @param sentAtMicros when the proxy saw the request
 * @param hasReusedSequence whether the client had already used the batch's producer sequence for other records
 * @param commits the number of offsets that the program had committed, which only unacknowledged lines record
 * @param checksums the checksum of each record's key and value
 * @param keyChecksums the checksum of each record's key, or none if the line lacks them
 */
record WitnessedLine(
        int firstSeq,
        int partition,
        long firstOffset,
        long timeMicros,
        long sentAtMicros,
        Outcome outcome,
        boolean hasReusedSequence,
        long commits,
        long[] checksums,
        long[] keyChecksums) {
    private static final long NO_OFFSET = -1;
    private static final long MICROS_PER_MS = 1000;

    /** Witnessed records carry no attempt number, so a failure uses a number that matches no record in the log. */
    private static final int NO_ATTEMPT = 0;

    private enum Outcome {
        ACKNOWLEDGED,
        NO_RESPONSE,
        /** The broker returned an error, but it may have written the records anyway. */
        AMBIGUOUS_ERROR,
        REJECTED,
        ABORTED;

        static Outcome parse(Map<String, Object> line) {
            if (!line.containsKey("outcome")) {
                return ACKNOWLEDGED;
            }
            if (!"failed".equals(line.get("outcome"))) {
                return line.containsKey("error") ? AMBIGUOUS_ERROR : NO_RESPONSE;
            }
            return "TRANSACTION_ABORTABLE".equals(line.get("error")) ? ABORTED : REJECTED;
        }
    }

    /** Parses the fields of a line. Returns empty if the line is malformed. */
    static Optional<WitnessedLine> parse(Map<String, Object> line) {
        if (!(line.get("seq") instanceof Integer seq)
                || !(line.get("partition") instanceof Integer partition)
                || !(line.get("at") instanceof Long timeMicros)
                || !(line.get("records") instanceof String records)) {
            return Optional.empty();
        }
        if (seq <= 0 || partition < 0 || partition > ProducerLedger.MAX_PARTITION) {
            return Optional.empty();
        }

        try {
            return Optional.of(new WitnessedLine(
                    seq,
                    partition,
                    line.get("offset") instanceof Number offset ? offset.longValue() : NO_OFFSET,
                    timeMicros,
                    timeMicros
                            - (line.get("latencyUs") instanceof Number latency ? Math.max(0, latency.longValue()) : 0),
                    Outcome.parse(line),
                    Boolean.TRUE.equals(line.get("reusedNumber")),
                    line.get("commits") instanceof Number commits ? commits.longValue() : 0,
                    decodeChecksums(records),
                    decodeChecksums(line.get("keys") instanceof String keys ? keys : "")));
        } catch (IllegalArgumentException invalidBase64) {
            return Optional.empty();
        }
    }

    private static long[] decodeChecksums(String base64) {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(base64));
        long[] decoded = new long[bytes.remaining() / Long.BYTES];
        bytes.asLongBuffer().get(decoded);
        return decoded;
    }

    void addTo(ProducerLedger ledger) {
        WitnessedRecords witnessed = ledger.witnessed;
        boolean isAcknowledged = firstOffset >= 0;
        boolean hasFailed = outcome == Outcome.REJECTED || outcome == Outcome.ABORTED;

        for (int i = 0; i < checksums.length; i++) {
            int seq = firstSeq + i;
            witnessed.add(seq, checksums[i]);
            if (!isAcknowledged || i < keyChecksums.length) {
                witnessed.addSendTime(seq, sentAtMicros);
            }
            if (i < keyChecksums.length) {
                witnessed.addKey(seq, keyChecksums[i]);
            }
            if (hasReusedSequence) {
                witnessed.withReusedSequence.set(seq);
            }
            witnessed.endedWithAmbiguousError.set(seq, outcome == Outcome.AMBIGUOUS_ERROR);
            if (commits > 0) {
                witnessed.commitsAtFailure.put(seq, commits);
            }
            if (outcome == Outcome.ABORTED) {
                witnessed.aborted.set(seq);
            }

            if (isAcknowledged) {
                ledger.acknowledged(seq, partition, firstOffset + i, timeMicros / MICROS_PER_MS);
                continue;
            }

            if (hasFailed) {
                witnessed.markRejected(seq, partition);
                ledger.failed(seq, NO_ATTEMPT);
            } else {
                witnessed.markIndeterminate(seq, partition);
                ledger.indeterminate(seq);
            }
        }

        if (!isAcknowledged) {
            ledger.withUnacknowledged.add(partition);
        }
    }
}
