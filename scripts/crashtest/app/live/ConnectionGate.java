package scripts.crashtest.app.live;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import scripts.crashtest.app.filter.ConnectJudge;
import scripts.crashtest.app.live.ServerPolicy.Access;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalMachine;
import scripts.lib.core.os.TcpSockets;
import scripts.lib.core.os.TcpSockets.TcpSocket;

/** Decides about each connection of one start of a program, before the kernel makes it. This class is thread-safe. */
final class ConnectionGate implements ConnectJudge {
    /** The kernel's table may leave a socket out if it changes while it is read. */
    static final int READS_PER_INSPECTION = 3;

    /** A resolver asks again over TCP if an answer is long. */
    private static final int DNS_PORT = 53;

    /** What the gates of all programs share. */
    interface Guard {
        boolean isProxy(InetSocketAddress address);

        Access accessTo(InetSocketAddress server);

        boolean allowsDownloadAt(int port);

        void checkForForwarder(InetSocketAddress server);

        void onServerUsed(Guarded owner, InetSocketAddress server);
    }

    private final Guard guard;
    private final Refusal refusal;
    private final ServerPolicy policy;
    private final Guarded owner;
    private final Set<InetSocketAddress> allowed = ConcurrentHashMap.newKeySet();
    private final Set<InetSocketAddress> ownServers = ConcurrentHashMap.newKeySet();
    private final Set<InetSocketAddress> downloads = ConcurrentHashMap.newKeySet();
    private volatile boolean isInstalled;
    private volatile boolean hasHiddenProcess;
    private volatile boolean hasHeldKafkaClient;
    private volatile boolean canGetRecords;

    ConnectionGate(Guard guard, Refusal refusal, ServerPolicy policy, Guarded owner) {
        this.guard = guard;
        this.refusal = refusal;
        this.policy = policy;
        this.owner = owner;
    }

    /** The proxy may still list the Kafka connections of the previous start, which aren't a sign of an escape. */
    void continueFrom(ConnectionGate previous) {
        hasHeldKafkaClient = previous.hasHeldKafkaClient;
    }

    @Override
    public void onFilterInstalled() {
        isInstalled = true;
    }

    /** Returns false if the program's connections must be watched instead. */
    boolean seesEveryConnection() {
        return isInstalled && !hasHiddenProcess;
    }

    /** A launcher may hand the program to a daemon that was already running, as Gradle and Docker Compose do. */
    boolean holdsProgram() {
        boolean hasEscaped = owner.hasKafkaConnection() && !hasHeldKafkaClient;
        return seesEveryConnection() && !hasEscaped;
    }

    boolean isKnownToHoldProgram() {
        return holdsProgram() && (hasHeldKafkaClient || ownSockets().stream().anyMatch(TcpSocket::isListening));
    }

    boolean canGetRecords() {
        return canGetRecords;
    }

    /** Ends the time for downloads, and returns the servers that are still connected, which need a second look. */
    List<InetSocketAddress> expectRecords() {
        canGetRecords = true;
        if (downloads.isEmpty() && allowed.isEmpty()) {
            return List.of();
        }

        return Stream.generate(this::ownSockets)
                .limit(READS_PER_INSPECTION)
                .flatMap(List::stream)
                .map(TcpSocket::remote)
                .filter(server -> downloads.contains(server) || allowed.contains(server))
                .distinct()
                .toList();
    }

    private List<TcpSocket> ownSockets() {
        return owner.program().map(Destinations::socketsOf).orElse(List.of());
    }

    @Override
    public Answer judge(InetSocketAddress given) {
        InetSocketAddress destination = given.getAddress().isAnyLocalAddress()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), given.getPort())
                : given;
        if (guard.isProxy(destination)) {
            if (owner.isKafkaProxy(destination)) {
                hasHeldKafkaClient = true;
            }
            return Answer.ALLOW;
        }

        // A local port may have proved to be forwarded since it was allowed.
        boolean isKnown =
                ownServers.contains(destination) || (allowed.contains(destination) && !policy.isRemote(destination));
        if (isKnown || destination.getPort() == DNS_PORT || policy.isOwnBroker(destination)) {
            return Answer.ALLOW;
        }
        return !policy.isRemote(destination) && LocalMachine.isLocal(destination)
                ? judgeLocal(destination)
                : judgeServer(destination);
    }

    /** Many frameworks try localhost:9092 by default, which does no harm if nothing listens there. */
    private Answer judgeLocal(InetSocketAddress destination) {
        Predicate<TcpSocket> listens =
                socket -> socket.isListening() && socket.local().getPort() == destination.getPort();
        if (TcpSockets.inNetworkOf(ProcessHandle.current().pid()).stream().noneMatch(listens)) {
            return guard.accessTo(destination) == Access.ALLOWED ? Answer.ALLOW : Answer.NO_SERVER;
        }
        if (ownSockets().stream().anyMatch(listens)) {
            ownServers.add(destination);
            return Answer.ALLOW;
        }
        return judgeServer(destination);
    }

    private Answer judgeServer(InetSocketAddress destination) {
        guard.checkForForwarder(destination);
        Access access = guard.accessTo(destination);
        if (access == Access.ALLOWED) {
            allowed.add(destination);
            guard.onServerUsed(owner, destination);
            return Answer.ALLOW;
        }

        if (access == Access.ONLY_AT_START) {
            downloads.add(destination);
            if (!canGetRecords && guard.allowsDownloadAt(destination.getPort())) {
                return Answer.ALLOW;
            }
        }
        String beginning = owner.subject() + " was killed, because it tried to connect to ";
        return forbid(() -> refusal.refuse(beginning, List.of(destination)));
    }

    /** On Ubuntu, only an ancestor may read a process's memory, but the sockets of an orphan stay visible. */
    @Override
    public Answer judgeHidden(ProcessHandle process) {
        hasHiddenProcess = true;
        return TcpSockets.inodesOf(process).isEmpty() ? refuseUnwatched(process) : Answer.ALLOW;
    }

    @Override
    public Answer judgeForeign(ProcessHandle process) {
        return refuseUnwatched(process);
    }

    private Answer refuseUnwatched(ProcessHandle process) {
        return forbid(() -> refusal.refuseUnwatched(owner, process));
    }

    private static Answer forbid(Runnable refuse) {
        try {
            refuse.run();
        } catch (Cli.Exit _) {
            // The guard throws it again in the threads of the run.
        }
        return Answer.FORBID;
    }
}
