package scripts.lib.faults.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.util.Daemons;

/**
 * Sends one connection's requests to the broker in order, and holds back the requests that a fault delays. If too many
 * bytes are held, the queue blocks its caller, which slows the client down as a congested network would.
 */
public final class WireQueue {
    static final CompletableFuture<Void> IMMEDIATELY = CompletableFuture.completedFuture(null);

    /** The connection fails if a request is held for longer than this. */
    private static final int HOLD_TIMEOUT_SECONDS = 61;

    private static final int MAX_HELD_BYTES = 16 << 20;

    private static final Executor DELAYED_WRITERS =
            Executors.newCachedThreadPool(Daemons.named("witness-late-requests"));

    private final Socket broker;
    private final Runnable onFailure;
    private final Semaphore freeBytes = new Semaphore(MAX_HELD_BYTES);
    private CompletableFuture<Void> lastWrite = IMMEDIATELY;

    /** @param onFailure is called if a held request times out or can't be sent */
    public WireQueue(Socket broker, Runnable onFailure) {
        this.broker = broker;
        this.onFailure = onFailure;
    }

    /**
     * Sends a message after all earlier messages, once {@code release} completes. Only one thread may call this.
     *
     * @return completes when the message has been written, or exceptionally if it can't be written
     */
    public CompletableFuture<Void> send(ByteBuffer message, CompletableFuture<Void> release) throws IOException {
        if (lastWrite.isDone() && release.isDone()) {
            write(broker.getOutputStream(), message);
            return IMMEDIATELY;
        }

        int reservedBytes = Math.min(message.remaining(), MAX_HELD_BYTES);
        freeBytes.acquireUninterruptibly(reservedBytes);

        // The caller reuses its buffer for the next message.
        ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message).flip();
        CompletableFuture<Void> releaseOrTimeout = release.copy().orTimeout(HOLD_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        lastWrite = CompletableFuture.allOf(lastWrite, releaseOrTimeout)
                .thenRunAsync(() -> writeHeld(copy), DELAYED_WRITERS);

        lastWrite.whenComplete((result, failure) -> {
            freeBytes.release(reservedBytes);
            if (failure != null) {
                onFailure.run();
            }
        });
        return lastWrite;
    }

    private void writeHeld(ByteBuffer message) {
        try {
            write(broker.getOutputStream(), message);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    public static void write(OutputStream out, ByteBuffer message) throws IOException {
        out.write(message.array(), message.arrayOffset() + message.position(), message.remaining());
    }

    /** Shuts down the output to the broker after all held requests have been sent. */
    public void shutdownOutput() {
        lastWrite.thenRun(() -> {
            try {
                broker.shutdownOutput();
            } catch (IOException e) {
                onFailure.run();
            }
        });
    }

    /** Unblocks a thread that is waiting in {@link #send}. */
    public void close() {
        freeBytes.release(MAX_HELD_BYTES);
    }
}
