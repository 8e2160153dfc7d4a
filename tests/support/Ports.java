package support;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Checks a port without the code under test. */
public final class Ports {
    private static final byte[] VERSIONS_REQUEST = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

    private Ports() {}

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
