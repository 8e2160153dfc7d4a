package support;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.Stream;

/** Reserves ports for tests, and checks a port without the code under test. */
public final class Ports {
    /** This range is above the private clusters, and below the lab's first three port bases and ephemeral ports. */
    private static final int FIRST_PORT = 24_600;

    private static final int PORT_COUNT = 2_500;

    /** A JVM keeps only its latest reservations, which are far more than its running tests need. */
    private static final int MAX_RESERVATIONS = 500;

    /** A reservation is a UDP socket with the same port number. Other JVMs see it, but it doesn't affect TCP. */
    private static final Queue<DatagramSocket> RESERVATIONS = new ArrayDeque<>();

    private static final byte[] VERSIONS_REQUEST = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

    private Ports() {}

    /**
     * Returns a TCP port that stays closed until the caller opens it. No other test gets the same port, even in another
     * JVM, and the kernel doesn't assign it to a connection or to a server that asks for port 0.
     */
    public static int reserve() {
        return new Random()
                .ints(PORT_COUNT, FIRST_PORT, FIRST_PORT + PORT_COUNT)
                .filter(Ports::tryReserve)
                .findFirst()
                .orElseThrow(() -> new AssertionError("There is no free port for a test."));
    }

    public static List<Integer> reserve(int count) {
        return Stream.generate(Ports::reserve).limit(count).toList();
    }

    /** Reserves the given port, and returns false if it is already reserved or in use. */
    public static synchronized boolean tryReserve(int port) {
        try {
            RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (SocketException reserved) {
            return false;
        }

        if (RESERVATIONS.size() > MAX_RESERVATIONS) {
            RESERVATIONS.remove().close();
        }
        return canListenAt(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /**
     * The probe itself must not listen. A process that another thread is starting has a copy of every socket for a
     * moment, and would keep the port open.
     */
    static boolean canListenAt(SocketAddress address) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    /** Returns true if the server reacts to a Kafka request. A TLS listener does so with an alert. */
    public static boolean answers(String host, int port, int timeoutMs) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), timeoutMs);
            socket.setSoTimeout(timeoutMs);
            socket.getOutputStream().write(VERSIONS_REQUEST);
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }
}
