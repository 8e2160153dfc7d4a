package scripts.lib.checks.app;

import java.util.BitSet;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.History;

/** The input records to which the usual rules don't apply, because of a record that was invalid on purpose. */
final class BadRecords {
    private final BitSet bad = new BitSet();
    private final BitSet fedTwice = new BitSet();
    private final BitSet skipped = new BitSet();

    BadRecords(History history) {
        for (Entry.BadRecord record : history.all(Entry.BadRecord.class)) {
            bad.set(record.input());
            record.copyOf().ifPresent(fedTwice::set);
        }
        history.all(Entry.Unblocked.class)
                .forEach(unblocked -> unblocked.skipped().forEach(skipped::set));
    }

    boolean isBad(int index) {
        return bad.get(index);
    }

    boolean wasFedTwice(int index) {
        return fedTwice.get(index);
    }

    /** Returns true if crash-test itself moved the application past this valid record. */
    boolean wasSkipped(int index) {
        return skipped.get(index);
    }
}
