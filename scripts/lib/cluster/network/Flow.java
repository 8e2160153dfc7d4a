package scripts.lib.cluster.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.*;

/** One direction of a connection. */
final class Flow {
    /** How much is held back at most, before the sender has to wait. */
    private static final int MOST = 4 << 20;
    /** Serves all connections in turn, as one thread does. */
    private static final ByteBuffer SHARED = ByteBuffer.allocateDirect(256 << 10);

    /** @param due when it is to be sent on, by System.nanoTime() */
    private record Held(ByteBuffer bytes, long due) {}

    private final SocketChannel source;
    private final SocketChannel sink;
    private final Deque<Held> held = new ArrayDeque<>();
    private int size;
    private boolean isEnded;
    private boolean isDone;

    Flow(SocketChannel source, SocketChannel sink) {
        this.source = source;
        this.sink = sink;
    }

    /** Reads what there is, and sends on what is due; the end of the source, too. */
    void move(int delayMs) throws IOException {
        if (canRead()) {
            read(delayMs);
        }
        while (isFull()) {
            ByteBuffer bytes = held.peek().bytes;
            size -= sink.write(bytes);
            if (bytes.hasRemaining()) {
                return;
            }
            held.remove();
        }
        if (isEnded && held.isEmpty() && !isDone) {
            isDone = true;
            sink.shutdownOutput();
        }
    }

    private void read(int delayMs) throws IOException {
        SHARED.clear();
        isEnded = source.read(SHARED) < 0;
        SHARED.flip();
        if (delayMs == 0 && held.isEmpty()) {
            sink.write(SHARED);
        }
        if (SHARED.hasRemaining()) {
            size += SHARED.remaining();
            ByteBuffer rest =
                    ByteBuffer.allocate(SHARED.remaining()).put(SHARED).flip();
            held.add(new Held(rest, System.nanoTime() + delayMs * 1_000_000L));
        }
    }

    /** Reads what there is and drops it, with what was held back. Returns whether that was anything. */
    boolean lose() throws IOException {
        boolean hasLost = !held.isEmpty();
        held.clear();
        size = 0;
        if (isEnded) {
            return hasLost;
        }
        SHARED.clear();
        int count = source.read(SHARED);
        isEnded = count < 0;
        return hasLost || count != 0;
    }

    boolean canRead() {
        return !isEnded && size < MOST;
    }

    /** Returns whether the receiver has to take something before more can be sent. */
    boolean isFull() {
        return !held.isEmpty() && held.peek().due <= System.nanoTime();
    }

    boolean isLate() {
        return !held.isEmpty() && held.peek().due > System.nanoTime();
    }

    /** Returns whether the receiver has got everything, and the end. */
    boolean isDone() {
        return isDone;
    }
}
