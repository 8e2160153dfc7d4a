package scripts.crashtest.app.live;

import static java.util.stream.Collectors.toSet;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.TcpSockets.TcpSocket;

/**
 * Finds the connections of one start of a program that no filter holds, after they have been made. One thread at a time
 * must call it.
 */
final class ConnectionWatch {
    final Program program;

    private Destinations destinations = new Destinations();
    private boolean canGetRecords;

    /** A container's table still lists the downloads that it has finished. */
    private Set<List<InetSocketAddress>> finishedDownloads = Set.of();

    ConnectionWatch(Program program) {
        this.program = program;
    }

    boolean canGetRecords() {
        return canGetRecords;
    }

    /** Forgets the tolerated destinations, so that those that are still open, or are opened again, count as new. */
    void expectRecords() {
        if (!canGetRecords) {
            canGetRecords = true;
            destinations = new Destinations();
            finishedDownloads = program.isolatedSockets().stream()
                    .filter(TcpSocket::isClosed)
                    .map(TcpSocket::ends)
                    .collect(toSet());
        }
    }

    /** Returns the destinations that are new since the previous call. */
    List<InetSocketAddress> pollNew(Program.Search wanted) {
        // A launcher may start the actual program at any moment.
        Program.Search search = wanted == Program.Search.KNOWN && !canGetRecords ? Program.Search.DESCENDANTS : wanted;

        List<InetSocketAddress> found = new ArrayList<>(destinations.pollNew(() -> program.processes(search)));
        if (search != Program.Search.KNOWN) {
            found.addAll(destinations.pollNewOutside(program.isolatedSockets().stream()
                    .filter(socket -> !finishedDownloads.contains(socket.ends()))
                    .toList()));
        }
        return found;
    }
}
