package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.Map;

/** The kinds of ledgers that a delivery check reads. Each has its own checks. */
public enum LedgerKind {
    PRODUCER,
    LOAD,
    WITNESS;

    /** The reader of a producer's ledger reports a file that isn't a ledger at all. */
    static LedgerKind of(File ledger) throws IOException {
        return of(LedgerReader.firstLine(ledger));
    }

    static LedgerKind of(Map<String, Object> header) {
        if (header.containsKey("ranges")) {
            return LOAD;
        }
        return LedgerReader.isWitnessed(header) ? WITNESS : PRODUCER;
    }
}
