package scripts.lib.checks.processing;

/**
 * Consecutive records that a group member processed, as recorded in one ledger line.
 *
 * @param batch the batch or transaction that contains the records, as "member:number", or null if there is none
 */
record ProcessedRange(String member, Line line, Span span, String batch) {
    /** A position in the ledger. If the ledger consists of several files, their lines are numbered in time order. */
    record Line(int number, int file) {
        boolean isBefore(Line other) {
            return number < other.number;
        }
    }

    /**
     * The records from offset {@code first} to offset {@code last}, inclusive.
     *
     * @param epoch the epoch of the leader that appended the records, or -1 if it is unknown
     * @param hash a hash of the records' keys and timestamps
     */
    record Span(long first, long last, int epoch, long hash) {
        long recordCount() {
            return last - first + 1;
        }

        /** Returns this span, extended to cover all later offsets. */
        Span toEnd() {
            return new Span(first, Long.MAX_VALUE, epoch, hash);
        }
    }
}
