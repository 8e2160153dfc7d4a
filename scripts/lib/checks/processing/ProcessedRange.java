package scripts.lib.checks.processing;

/** Records that a member processed, as a line of the ledger has them. @param batch member:number; null: none */
record ProcessedRange(String member, Line line, Span span, String batch) {
    /** Where the ledger says something. The lines of several files are in the order of their time. */
    record Line(int number, int file) {
        boolean isBefore(Line other) {
            return number < other.number;
        }
    }

    /** Consecutive records. @param epoch of the leader that appended them; -1: unknown */
    record Span(long first, long last, int epoch, long hash) {
        long records() {
            return last - first + 1;
        }

        /** Returns the same with all that follows. */
        Span toEnd() {
            return new Span(first, Long.MAX_VALUE, epoch, hash);
        }
    }
}
