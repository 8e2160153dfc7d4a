package support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.locks.LockSupport;

/**
 * The socket of a mock server. Its port refuses connections as soon as {@link #close} returns. An ordinary server
 * socket
 * keeps listening until the thread that waits in {@code accept} has woken up, and may give that thread a connection.
 */
public final class MockServerSocket extends ServerSocket {
    private static final int BACKLOG = 50;
    private static final long RELEASE_LIMIT_NANOS = 2_000_000_000;
    private static final long POLL_INTERVAL_NANOS = 1_000_000;

    private final Object acceptLock = new Object();

    /** Listens on a reserved port, so that no other test takes the port after this socket has been closed. */
    public MockServerSocket() throws IOException {
        this("localhost", 0);
    }

    /** @param port the port to listen on, or 0 for a newly reserved one */
    public MockServerSocket(String host, int port) throws IOException {
        // If the superclass's constructor failed to bind, it would call close() before this class has its lock.
        try {
            bind(new InetSocketAddress(InetAddress.getByName(host), port == 0 ? Ports.reserve() : port), BACKLOG);
        } catch (IOException e) {
            super.close();
            throw e;
        }
    }

    @Override
    public Socket accept() throws IOException {
        synchronized (acceptLock) {
            Socket client = super.accept();
            if (isClosed()) {
                client.close();
                throw new SocketException("The server socket is closed.");
            }
            return client;
        }
    }

    @Override
    public void close() throws IOException {
        boolean wasOpen = !isClosed();
        super.close();
        synchronized (acceptLock) {
            // The lock is free once the accepting thread has left the kernel, which then releases the port.
        }

        // A process that another thread is starting has a copy of this socket for a moment.
        long deadlineNanos = System.nanoTime() + RELEASE_LIMIT_NANOS;
        while (wasOpen && !Ports.canListenAt(getLocalSocketAddress()) && System.nanoTime() - deadlineNanos < 0) {
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }
}
