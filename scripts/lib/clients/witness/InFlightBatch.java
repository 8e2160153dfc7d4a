package scripts.lib.clients.witness;

/** A batch on its way, with the sequences that its records have in the ledger. @param transaction or null */
record InFlightBatch(WitnessedProducer producer, WitnessedProducer.Sending sending, Transaction transaction) {
    /** No client keeps a record for longer by default: what is older has a time that the application gave it. */
    private static final long LONGEST_US = 300_000_000;

    Batch batch() {
        return sending.batch();
    }

    int[] sequences() {
        return sending.sequences();
    }

    /** Returns since when the client waits, in microseconds since 1970: without a leader it cannot send yet. */
    long waitingSince() {
        long created = batch().created();
        long sentAt = sending.at();
        return created <= sentAt / 1000 && created > (sentAt - LONGEST_US) / 1000 ? created * 1000 : sentAt;
    }
}
