package scripts.lib.teaching.grade;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;

/** What a ledger counts itself: that of the lab's producer, or that of the load. */
final class LedgerFacts {
    /** The version of the ledger that the lab's own producer writes. */
    private static final long OWN = 2;

    String run = "";
    String producer = "";
    long acknowledged = -1;
    final Acks acks = new Acks();
    private int heads;
    private boolean isOwn;
    private boolean hasRepeats;

    static Optional<LedgerFacts> read(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        LedgerFacts facts = new LedgerFacts();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            new EventReader(facts::accept, damage -> {}).readAll(in);
        }
        return Optional.of(facts);
    }

    private void accept(Event line) {
        if (line.has("run")) {
            heads++;
            run = line.text("run");
            producer = line.text("producer", "");
            isOwn = line.whole("ledger", 0) == OWN;
        } else if (line.has("end")) {
            acknowledged = line.whole("acknowledged", -1);
            hasRepeats = line.whole("twice", 0) > 0;
        } else if (isOwn && line.has("offset")) {
            acks.add(line.whole("seq"), line);
        }
    }

    /** Returns whether it is that of the lab's own producer, which has an event for each acknowledgement. */
    boolean isOfLab() {
        return isOwn && heads == 1;
    }

    /** Returns whether its last line says how many records were acknowledged, each once. */
    boolean isCounted() {
        return heads == 1 && acknowledged >= 0 && !hasRepeats;
    }
}
