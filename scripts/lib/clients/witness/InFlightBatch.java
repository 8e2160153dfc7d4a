package scripts.lib.clients.witness;

/**
 * A batch that awaits its Produce response.
 *
 * @param transaction the batch's transaction, or null if the producer isn't transactional
 */
record InFlightBatch(
        WitnessedProducer producer,
        WitnessedProducer.Attempt attempt,
        Transaction transaction,
        WitnessedStalls.Send send) {
    /** No client buffers a record for longer by default, so the application must have set any older timestamp. */
    private static final long MAX_BUFFERING_US = 300_000_000;

    private static final long US_PER_MS = 1000;

    Batch batch() {
        return attempt.batch();
    }

    /** Returns the ledger sequence number of each record. */
    int[] sequences() {
        return attempt.sequences();
    }

    /**
     * Estimates when the application started to wait, in microseconds since the epoch. This can be long before the
     * request, because a client can't send while the partition has no leader.
     */
    static long waitStartUs(Batch batch, long sentUs) {
        long createdMs = batch.oldestTimestampMs();

        boolean isPlausible = createdMs <= sentUs / US_PER_MS && createdMs > (sentUs - MAX_BUFFERING_US) / US_PER_MS;
        return isPlausible ? createdMs * US_PER_MS : sentUs;
    }
}
