package scripts.lib.faults.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.*;

/**
 * What a broker is to get, in order, and some of it later. What is held takes memory only up to a limit; then its
 * client is held up, as by a full network.
 */
public final class WireQueue {
    static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);
    /** What is held for longer ends its connection. */
    static final int LONGEST_SECONDS = 61;

    private static final int MOST_BYTES = 16 << 20;

    private static final Executor WRITERS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "witness-late-requests");
        thread.setDaemon(true);
        return thread;
    });

    private final Socket broker;
    private final Runnable failed;
    private final Semaphore room = new Semaphore(MOST_BYTES);
    private CompletableFuture<Void> last = NOW;

    /** @param failed is called if what was held cannot be sent */
    public WireQueue(Socket broker, Runnable failed) {
        this.broker = broker;
        this.failed = failed;
    }

    /** Sends a message, after those before it and not before a time. One thread calls this. */
    public void send(ByteBuffer message, CompletableFuture<Void> time) throws IOException {
        if (last.isDone() && time.isDone()) {
            write(broker.getOutputStream(), message);
            return;
        }
        int size = Math.min(message.remaining(), MOST_BYTES);
        room.acquireUninterruptibly(size);
        ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message).flip();
        CompletableFuture<Void> limited = time.copy().orTimeout(LONGEST_SECONDS, TimeUnit.SECONDS);
        last = CompletableFuture.allOf(last, limited).thenRunAsync(() -> writeLate(copy), WRITERS);
        last.whenComplete((done, failure) -> {
            room.release(size);
            if (failure != null) {
                failed.run();
            }
        });
    }

    private void writeLate(ByteBuffer message) {
        try {
            write(broker.getOutputStream(), message);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    public static void write(OutputStream out, ByteBuffer message) throws IOException {
        out.write(message.array(), message.arrayOffset() + message.position(), message.remaining());
    }

    /** Tells the broker that nothing follows, when it has everything. */
    public void end() {
        last.thenRun(() -> {
            try {
                broker.shutdownOutput();
            } catch (IOException e) {
                failed.run();
            }
        });
    }

    /** Holds up nobody any more. */
    public void close() {
        room.release(MOST_BYTES);
    }
}
