package scripts.lib.faults.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;

/**
 * Makes a paused local node as silent as a lost host. The kernel still accepts connections for a paused process, but
 * only until its listen queue is full. A connection stays in that queue after it is closed, so nothing has to be
 * undone.
 */
public final class SilentHost {
    /** A connection over loopback needs no other process, so it takes this long only if the kernel has dropped it. */
    private static final int HANG_MS = 250;

    /** Linux allows a queue of 4,096 by default. */
    private static final int MAX_CONNECTIONS = 5_000;

    private SilentHost() {}

    /** Returns true if a further attempt to connect hangs on each of these ports of the loopback address. */
    public static boolean fillListenQueues(List<Integer> ports) {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        return ports.stream().allMatch(port -> fillListenQueue(new InetSocketAddress(loopback, port)));
    }

    /** Returns true if a further attempt to connect hangs. The port's owner must not be accepting connections. */
    public static boolean fillListenQueue(InetSocketAddress address) {
        for (int count = 0; count < MAX_CONNECTIONS; count++) {
            try (Socket socket = new Socket()) {
                socket.connect(address, HANG_MS);
            } catch (SocketTimeoutException e) {
                return true;
            } catch (IOException e) {
                return false;
            }
        }
        return false;
    }
}
