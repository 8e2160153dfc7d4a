package scripts.lib.core.cli;

import java.io.*;
import java.nio.ByteBuffer;
import java.nio.channels.*;
import java.util.concurrent.locks.LockSupport;
import scripts.lib.core.util.Daemons;

/**
 * A standard stream that stops waiting for its reader soon after Ctrl-C or SIGTERM, so that the command can still
 * finish its ledger and revert its faults. Nothing wakes a thread that is blocked in System.out, but closing a
 * channel does.
 */
public final class ReleasablePipe extends OutputStream {
    private static final long MAX_WAIT_NANOS = 3_000_000_000L;
    private static final long CHECK_INTERVAL_NANOS = 20_000_000;

    private final FileDescriptor descriptor;
    private volatile FileChannel channel;
    private volatile boolean isWriting;
    private volatile boolean isReleased;

    private ReleasablePipe(FileDescriptor descriptor) {
        this.descriptor = descriptor;
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Daemons.start("release-pipe", this::releaseIfBlocked)));
    }

    /** Replaces both streams if stdout is a pipe. Call this before anything else uses them. */
    public static void install() {
        if (Output.stdoutType().stream().anyMatch(type -> type == Output.PIPE || type == Output.SOCKET)) {
            System.setOut(new PrintStream(new ReleasablePipe(FileDescriptor.out)));
            System.setErr(new PrintStream(new ReleasablePipe(FileDescriptor.err)));
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    /** An interrupt closes the channel too, but it must not cost any output. */
    @Override
    public synchronized void write(byte[] bytes, int start, int length) throws IOException {
        ByteBuffer remaining = ByteBuffer.wrap(bytes, start, length);
        boolean wasInterrupted = false;
        try {
            while (remaining.hasRemaining() && !isReleased) {
                wasInterrupted |= Thread.interrupted();
                writeSome(remaining);
            }
        } finally {
            isWriting = false;
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void writeSome(ByteBuffer remaining) throws IOException {
        if (channel == null || !channel.isOpen()) {
            channel = new FileOutputStream(descriptor) {
                @Override
                public void close() {
                    // The descriptor stays open for the next channel.
                }
            }.getChannel();
        }

        try {
            isWriting = true;
            if (channel.write(remaining) == 0) {
                LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
            }
        } catch (ClosedChannelException interruptedOrReleased) {
            // The buffer's position shows how much has been written.
        }
    }

    private void releaseIfBlocked() {
        long waitedNanos = 0;
        while (waitedNanos < MAX_WAIT_NANOS) {
            LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
            waitedNanos += isWriting ? CHECK_INTERVAL_NANOS : 0;
        }

        // If both streams share the pipe, this warning blocks until stderr is released too.
        Daemons.start(
                "warning",
                () -> System.err.println("The rest of the output was dropped, because its reader is too slow."));
        isReleased = true;
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
