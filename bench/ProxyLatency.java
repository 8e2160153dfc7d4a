package bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import scripts.crashtest.calls.Dependency;
import scripts.crashtest.calls.Treatment;
import scripts.lib.cluster.network.ProxyAccess;

/** Measures the round trip of a small call to a local server, directly and through the proxy of --dependency. */
final class ProxyLatency {
    private static final int CALLS = 20_000;
    private static final byte[] REQUEST = "*2\r\n$3\r\nGET\r\n$8\r\norder-42\r\n".getBytes(UTF_8);

    private ProxyLatency() {}

    static void compare(int rounds) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Dependency proxy = new Dependency(
                        "cache",
                        ProxyAccess.LOOPBACK,
                        (InetSocketAddress) server.getLocalSocketAddress(),
                        call -> Treatment.Plain.FORWARD)) {
            Thread echo = new Thread(new FutureTask<>(() -> echo(server)));
            echo.setDaemon(true);
            echo.start();
            medianMicros(proxy.proxyPort(1));

            List<Double> added = new ArrayList<>();
            List<Double> ratios = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                double direct = medianMicros(server.getLocalPort());
                double proxied = medianMicros(proxy.proxyPort(1));
                added.add(proxied - direct);
                ratios.add(proxied / direct);
            }
            System.out.println("Added microseconds: " + Commands.spread(added));
            System.out.println("Ratio to a direct call: " + Commands.spread(ratios));
        }
    }

    private static Void echo(ServerSocket server) throws IOException {
        while (true) {
            try (Socket client = server.accept()) {
                client.setTcpNoDelay(true);
                client.getInputStream().transferTo(client.getOutputStream());
            }
        }
    }

    private static double medianMicros(int port) throws IOException {
        long[] nanos = new long[CALLS];
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setTcpNoDelay(true);
            for (int call = 0; call < CALLS; call++) {
                long startNanos = System.nanoTime();
                socket.getOutputStream().write(REQUEST);
                if (socket.getInputStream().readNBytes(REQUEST.length).length < REQUEST.length) {
                    throw new IOException("The connection was closed.");
                }
                nanos[call] = System.nanoTime() - startNanos;
            }
        }

        Arrays.sort(nanos);
        return nanos[CALLS / 2] / 1e3;
    }
}
