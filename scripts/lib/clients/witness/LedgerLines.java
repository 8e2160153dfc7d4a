package scripts.lib.clients.witness;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Daemons;

/** Writes JSON lines to the ledger file. Write errors are deferred to {@link #close}, so clients aren't disturbed. */
final class LedgerLines implements Closeable {
    /** The value of the "ledger" field in header lines. */
    static final int FORMAT_VERSION = 4;

    /** If the process is killed, the ledger loses the lines from this last interval. */
    private static final int FLUSH_DELAY_MS = 50;

    private static final Executor DELAYED_EXECUTOR =
            CompletableFuture.delayedExecutor(FLUSH_DELAY_MS, TimeUnit.MILLISECONDS, Daemons.NEW_THREAD);

    private final OutputStream out;
    private boolean isFlushScheduled;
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

        if (!isFlushScheduled) {
            DELAYED_EXECUTOR.execute(this::flush);
            isFlushScheduled = true;
        }
    }

    private synchronized void flush() {
        isFlushScheduled = false;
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
