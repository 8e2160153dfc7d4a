package support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.util.Daemons;

/** Forwards a port of 127.0.0.2 to the same port of 127.0.0.1, and delays each direction by half a round trip. */
public final class SlowLink implements AutoCloseable {
    public static final String ADDRESS = "127.0.0.2";

    private final ServerSocket server;
    private final long delayMs;

    private interface Transfer {
        void run() throws IOException;
    }

    public SlowLink(int port, Duration roundTrip) throws IOException {
        server = new MockServerSocket(ADDRESS, port);
        delayMs = roundTrip.toMillis() / 2;
        Daemons.start("slow-link", quietly(() -> {
            while (true) {
                Socket client = server.accept();
                Daemons.start("slow-requests", quietly(() -> serve(client)));
            }
        }));
    }

    private void serve(Socket client) throws IOException {
        Socket target;
        try {
            target = new Socket(InetAddress.getLoopbackAddress(), server.getLocalPort());
        } catch (IOException refused) {
            client.close();
            return;
        }
        Daemons.start("slow-responses", quietly(() -> forward(target, client)));
        forward(client, target);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed write only means that the connection has ended.
    private void forward(Socket from, Socket to) throws IOException {
        ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor(Daemons.named("slow-writes"));
        try {
            to.setTcpNoDelay(true);
            while (true) {
                byte[] buffer = new byte[16_384];
                int length = from.getInputStream().read(buffer);
                if (length < 0) {
                    return;
                }
                later.schedule(
                        quietly(() -> to.getOutputStream().write(buffer, 0, length)), delayMs, TimeUnit.MILLISECONDS);
            }
        } finally {
            later.schedule(quietly(to::close), delayMs, TimeUnit.MILLISECONDS);
            later.shutdown();
        }
    }

    private static Runnable quietly(Transfer transfer) {
        return () -> {
            try {
                transfer.run();
            } catch (IOException e) {
                // One side or the test has closed a socket.
            }
        };
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
