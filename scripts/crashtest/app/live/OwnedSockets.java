//DEPS com.github.oshi:oshi-core:7.9.2
// OSHI and docker-java need the same version of JNA, which they know under two names.
//DEPS net.java.dev.jna:jna:5.19.1

package scripts.crashtest.app.live;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import oshi.SystemInfo;
import oshi.software.os.InternetProtocolStats;
import oshi.software.os.InternetProtocolStats.IPConnection;
import oshi.software.os.InternetProtocolStats.TcpState;
import scripts.lib.core.os.TcpSockets;
import scripts.lib.core.os.TcpSockets.TcpSocket;

/**
 * Lists this machine's TCP sockets with their processes. Linux shows them in /proc, and OSHI knows the other systems.
 */
final class OwnedSockets {
    record Owned(long pid, TcpSocket socket) {}

    /** This class loads native code, so it is initialized only if /proc isn't available. */
    static final class Portable {
        private static final InternetProtocolStats STATISTICS =
                new SystemInfo().getOperatingSystem().getInternetProtocolStats();

        private Portable() {}

        static List<Owned> list() {
            List<Owned> sockets = new ArrayList<>();
            for (IPConnection connection : STATISTICS.getConnections()) {
                if (connection.getType().startsWith("tcp")) {
                    TcpSocket socket = TcpSocket.of(
                            addressOf(connection.getLocalAddress(), connection.getLocalPort()),
                            addressOf(connection.getForeignAddress(), connection.getForeignPort()),
                            connection.getState() == TcpState.LISTEN);
                    sockets.add(new Owned(connection.getowningProcessId(), socket));
                }
            }
            return sockets;
        }

        private static InetSocketAddress addressOf(byte[] host, int port) {
            try {
                return new InetSocketAddress(InetAddress.getByAddress(host), port);
            } catch (UnknownHostException none) {
                return new InetSocketAddress(port);
            }
        }

        /** Returns true if a connection of this process appears in the list. */
        static boolean showsOwnConnection() throws IOException {
            try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
                return list().stream()
                        .anyMatch(owned -> owned.pid == ProcessHandle.current().pid()
                                && owned.socket.remote().equals(client.getRemoteSocketAddress()));
            }
        }
    }

    private static final boolean ARE_VISIBLE = TcpSockets.areVisible() || tryPortable();

    private OwnedSockets() {}

    private static boolean tryPortable() {
        try {
            return Portable.showsOwnConnection();
        } catch (IOException | RuntimeException | LinkageError unsupported) {
            return false;
        }
    }

    static boolean areVisible() {
        return ARE_VISIBLE;
    }

    /** This takes tens of milliseconds, and may leave out the processes of other users. */
    static List<Owned> list() {
        if (!TcpSockets.areVisible()) {
            return ARE_VISIBLE ? Portable.list() : List.of();
        }

        Map<String, Long> pidsByInode = new HashMap<>();
        ProcessHandle.allProcesses()
                .forEach(process ->
                        TcpSockets.inodesOf(process).forEach(inode -> pidsByInode.putIfAbsent(inode, process.pid())));
        return TcpSockets.find(pidsByInode.keySet()).stream()
                .map(socket -> new Owned(pidsByInode.get(socket.inode()), socket))
                .toList();
    }
}
