package scripts.crashtest.app.live;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.TcpSockets;

/** Follows the outgoing TCP connections of some processes. One thread must make all calls. */
final class Destinations {
    /** A new socket may connect only a moment after it was created. */
    private static final int POLLS_AFTER_CHANGE = 3;

    private static final int POLLS_PER_FULL_READ = 20;

    private final Set<InetSocketAddress> known = new HashSet<>();

    /** The sockets that can't get a new destination, because they are connected, are listening, or are Unix sockets. */
    private final Set<String> settledInodes = new HashSet<>();

    private Set<String> previousInodes = Set.of();
    private int pollsSinceChange;

    /** Returns the addresses that no earlier call has returned, except for those of the processes themselves. */
    List<InetSocketAddress> pollNew(Supplier<Collection<ProcessHandle>> processes) {
        if (!TcpSockets.areVisible()) {
            return selectNew(socketsOf(processes.get(), OwnedSockets.list()));
        }

        Set<String> inodes = new HashSet<>();
        processes.get().forEach(process -> inodes.addAll(TcpSockets.inodesOf(process)));
        pollsSinceChange = previousInodes.containsAll(inodes) ? pollsSinceChange + 1 : 0;
        previousInodes = inodes;
        settledInodes.retainAll(inodes);

        // Reading the kernel's table of all sockets takes milliseconds.
        boolean isSettled = settledInodes.containsAll(inodes);
        if (!isSettled && pollsSinceChange > POLLS_AFTER_CHANGE && pollsSinceChange % POLLS_PER_FULL_READ != 0) {
            return List.of();
        }
        if (isSettled) {
            return List.of();
        }

        List<TcpSockets.TcpSocket> sockets = TcpSockets.find(inodes);
        sockets.stream().filter(socket -> !socket.isConnecting()).forEach(socket -> settledInodes.add(socket.inode()));
        if (!settledInodes.containsAll(inodes)) {
            settledInodes.addAll(TcpSockets.unixInodes());
        }
        return selectNew(sockets);
    }

    /** Does the same for the sockets of a container, in which a loopback address means the container itself. */
    List<InetSocketAddress> pollNewOutside(List<TcpSockets.TcpSocket> sockets) {
        return selectNew(sockets.stream()
                .filter(socket -> !socket.remote().getAddress().isLoopbackAddress())
                .toList());
    }

    static List<TcpSockets.TcpSocket> socketsOf(Collection<ProcessHandle> processes, List<OwnedSockets.Owned> all) {
        Set<Long> pids = processes.stream().map(ProcessHandle::pid).collect(Collectors.toSet());
        return all.stream()
                .filter(owned -> pids.contains(owned.pid()))
                .map(OwnedSockets.Owned::socket)
                .toList();
    }

    static List<TcpSockets.TcpSocket> socketsOf(Program program) {
        Set<String> inodes = new HashSet<>();
        program.processes(Program.Search.ORPHANS).forEach(process -> inodes.addAll(TcpSockets.inodesOf(process)));
        return TcpSockets.find(inodes);
    }

    static Stream<InetSocketAddress> listenersOf(Program program) {
        return Stream.concat(socketsOf(program).stream(), program.isolatedSockets().stream())
                .filter(TcpSockets.TcpSocket::isListening)
                .map(TcpSockets.TcpSocket::local);
    }

    /** Returns the destinations of these sockets that no earlier call has returned. */
    List<InetSocketAddress> selectNew(List<TcpSockets.TcpSocket> sockets) {
        Set<Integer> ownPorts = sockets.stream()
                .filter(TcpSockets.TcpSocket::isListening)
                .map(socket -> socket.local().getPort())
                .collect(Collectors.toSet());
        Set<InetSocketAddress> ownEnds =
                sockets.stream().map(TcpSockets.TcpSocket::local).collect(Collectors.toSet());
        return sockets.stream()
                .filter(socket -> !ownPorts.contains(socket.local().getPort()))
                .map(TcpSockets.TcpSocket::remote)
                .filter(remote -> remote.getPort() != 0 && !ownEnds.contains(remote))
                .filter(known::add)
                .toList();
    }
}
