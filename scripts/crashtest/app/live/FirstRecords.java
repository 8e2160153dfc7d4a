package scripts.crashtest.app.live;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import scripts.crashtest.app.live.ServerPolicy.Access;
import scripts.crashtest.input.InputChannel;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.TcpSockets;
import scripts.lib.core.util.Await;

/**
 * Lets the input begin with a single record, unless a filter holds all connections. An application may connect to a
 * server only once it has a record.
 *
 * <p>A connection for one record can be too short for the {@link ConnectionGuard}. The kernel still lists it after it
 * has closed, but without its process. Such a connection counts as the application's if it follows a record, and no
 * further one appears while the input pauses. It must follow the second record too, unless its server is a
 * database that no other program has just used.
 */
final class FirstRecords {
    private static final Duration REACTION_TIME = Duration.ofSeconds(1);

    /** An application may write to a server just after it has written its output. */
    private static final Duration TIME_AFTER_OUTPUT = Duration.ofMillis(200);

    private static final long POLL_INTERVAL_MS = 2;

    private final ConnectionGuard guard;
    private final ServerPolicy policy;
    private final LongSupplier outputSize;

    /** The connections that have closed, or that were open before a record. Each is identified by its two ends. */
    private final Set<List<InetSocketAddress>> knownConnections = new HashSet<>();

    private Set<InetSocketAddress> suspects = Set.of();
    private boolean hasBegun;

    FirstRecords(ConnectionGuard guard, ServerPolicy policy, LongSupplier outputSize) {
        this.guard = guard;
        this.policy = policy;
        this.outputSize = outputSize;
    }

    /** Returns a channel whose first sends block while the application is watched, and that stops at a refusal. */
    InputChannel guard(InputChannel channel) {
        return new InputChannel() {
            @Override
            public void send(int index, long timestampMs) {
                try {
                    sendGuarded(() -> channel.send(index, timestampMs));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new Cli.Exit(Cli.INTERRUPTED, "The run was interrupted.");
                }
            }

            @Override
            public void inTransaction(Runnable sends) {
                channel.inTransaction(sends);
            }

            @Override
            public boolean isBusy() {
                return channel.isBusy();
            }

            @Override
            public Optional<Cli.Exit> failure() {
                return channel.failure();
            }
        };
    }

    synchronized void sendGuarded(Runnable send) throws InterruptedException {
        guard.requireNoRefusal();
        if (!hasBegun) {
            hasBegun = true;
            sendFirst(send);
        } else if (!suspects.isEmpty()) {
            suspects.retainAll(watchReactionTo(send));
            refuseIfAny(List.copyOf(suspects));
        } else {
            send.run();
        }
    }

    private void sendFirst(Runnable send) throws InterruptedException {
        guard.inspect();
        if (!guard.needsWatching()) {
            send.run();
            return;
        }

        Set<InetSocketAddress> usedBefore = pollClosed();
        suspects = watchReactionTo(send);
        if (!suspects.isEmpty()) {
            suspects.removeAll(watch(REACTION_TIME, () -> false));
        }
        refuseIfAny(suspects.stream()
                .filter(server -> !usedBefore.contains(server) && policy.accessTo(server, true) == Access.FORBIDDEN)
                .toList());
    }

    private void refuseIfAny(List<InetSocketAddress> servers) {
        if (!servers.isEmpty()) {
            guard.refusal.refuse(
                    "The application was killed, because its input was followed by a short connection to ", servers);
        }
    }

    private Set<InetSocketAddress> watchReactionTo(Runnable send) throws InterruptedException {
        TcpSockets.includingClosed().forEach(socket -> knownConnections.add(socket.ends()));
        long sizeBefore = outputSize.getAsLong();
        send.run();

        Set<InetSocketAddress> servers = watch(REACTION_TIME, () -> outputSize.getAsLong() > sizeBefore);
        servers.addAll(watch(TIME_AFTER_OUTPUT, () -> false));
        return servers;
    }

    /** Returns the unnamed servers on other machines that had short connections in this time. */
    private Set<InetSocketAddress> watch(Duration limit, BooleanSupplier isOver) throws InterruptedException {
        Set<InetSocketAddress> servers = new HashSet<>();
        Await.within(limit, POLL_INTERVAL_MS, () -> {
            guard.look(Program.Search.DESCENDANTS);
            servers.addAll(pollClosed());
            return isOver.getAsBoolean();
        });
        servers.removeIf(server -> !policy.isRemote(server) || policy.accessTo(server, true) == Access.ALLOWED);
        return servers;
    }

    /** Returns the destinations of the connections that have opened since the last record, and have now closed. */
    private Set<InetSocketAddress> pollClosed() {
        Set<InetSocketAddress> servers = new HashSet<>();
        for (TcpSockets.TcpSocket socket : TcpSockets.includingClosed()) {
            if (socket.isClosed() && knownConnections.add(socket.ends()) && guard.mayMissShortConnections()) {
                servers.add(socket.remote());
            }
        }
        return servers;
    }
}
