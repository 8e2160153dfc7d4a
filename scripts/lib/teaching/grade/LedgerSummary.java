package scripts.lib.teaching.grade;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;

/** The totals and acknowledgements in the ledger of a producer or a load test. */
final class LedgerSummary {
    /** The ledger format that the built-in producer writes. */
    private static final long BUILT_IN_FORMAT_VERSION = 2;

    private static final long UNKNOWN = -1;

    String producer = "";

    /** The total from the ledger's last line. It is negative if that line is missing. */
    long acknowledged = UNKNOWN;

    final Acks acks = new Acks();

    private int headerCount;
    private boolean hasBuiltInFormat;
    private boolean hasRepeatedAcks;

    /** Summarizes a ledger. The result is empty if the path isn't a regular file. */
    static Optional<LedgerSummary> read(Path file) throws IOException {
        if (!RunFiles.isRegularFile(file)) {
            return Optional.empty();
        }

        LedgerSummary summary = new LedgerSummary();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            new EventReader(summary::onLine, damage -> {}).readAll(in);
        }
        return Optional.of(summary);
    }

    /** Returns true if a single built-in producer wrote the ledger. That producer also emits an event for each ack. */
    boolean isFromBuiltInProducer() {
        return hasBuiltInFormat && headerCount == 1;
    }

    /** Returns true if {@link #acknowledged} covers the entire ledger and counts each record once. */
    boolean hasExactTotal() {
        return headerCount == 1 && acknowledged >= 0 && !hasRepeatedAcks;
    }

    private void onLine(Event line) {
        if (line.has("run")) {
            headerCount++;
            line.text("run"); // This throws if the run ID is invalid, so that the header counts as damaged.
            producer = line.text("producer", "");
            hasBuiltInFormat = line.whole("ledger", 0) == BUILT_IN_FORMAT_VERSION;
        } else if (line.has("end")) {
            acknowledged = line.whole("acknowledged", UNKNOWN);
            hasRepeatedAcks = line.whole("twice", 0) > 0;
        } else if (hasBuiltInFormat && line.has("offset")) {
            acks.add(line.whole("seq"), line.whole("partition"), line.whole("offset"));
        }
    }
}
