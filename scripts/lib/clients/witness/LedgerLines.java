package scripts.lib.clients.witness;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.concurrent.*;
import scripts.lib.core.events.EventFields;

/** Writes lines to a ledger. That one cannot be written is reported at the end, and does not hold up the clients. */
final class LedgerLines implements Closeable {
    /** What a witness lacks in its ledger when it is killed. */
    private static final Executor SOON = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

    private final OutputStream out;
    private boolean isFlushed = true;
    private IOException failure;

    LedgerLines(Path file) throws IOException {
        out = new BufferedOutputStream(Files.newOutputStream(file));
    }

    synchronized void write(EventFields line) {
        try {
            if (failure == null) {
                out.write((JSON.std.asString(line.asMap()) + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            failure = e;
        }
        if (isFlushed) {
            SOON.execute(this::flush);
        }
        isFlushed = false;
    }

    private synchronized void flush() {
        isFlushed = true;
        try {
            if (failure == null) {
                out.flush();
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        out.close();
        if (failure != null) {
            throw failure;
        }
    }
}
