package support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;

/**
 * The socket of a mock server. Its port refuses connections as soon as {@link #close} returns. An ordinary server
 * socket
 * keeps listening until the thread that waits in {@code accept} has woken up, and may give that thread a connection.
 */
public final class MockServerSocket extends ServerSocket {
    private static final int BACKLOG = 50;

    private final Object acceptLock = new Object();

    /** Listens on a reserved port, so that no other test takes the port after this socket has been closed. */
    public MockServerSocket() throws IOException {
        this("localhost", 0);
    }

    /** @param port the port to listen on, or 0 for a newly reserved one */
    public MockServerSocket(String host, int port) throws IOException {
        super(port == 0 ? Ports.reserve() : port, BACKLOG, InetAddress.getByName(host));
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
        super.close();
        synchronized (acceptLock) {
            // The lock is free once the accepting thread has left the kernel, which then releases the port.
        }
    }
}
