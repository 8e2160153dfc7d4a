package scripts.crashtest.app.live;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import scripts.crashtest.app.live.ServerPolicy.Access;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.history.Entry;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.TcpSockets;
import scripts.lib.core.os.TcpSockets.TcpSocket;

/**
 * Watches which servers the application and its companions are configured for, and which they connect to. If the
 * {@link ServerPolicy} doesn't allow one, the guard kills them all, and its methods throw a refusal from then on. This
 * class is thread-safe.
 */
final class ConnectionGuard {
    /** Without /proc, each poll reads the sockets of all processes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(TcpSockets.areVisible() ? 20 : 100);

    private static final int POLLS_PER_ORPHAN_SEARCH = 25;
    private static final Set<Integer> WEB_PORTS = Set.of(80, 443, 3128, 8080, 8081, 8443);

    /** The kernel's table may leave a socket out if it changes while it is read. */
    private static final int READS_PER_INSPECTION = 3;

    /** One start of a program. Its downloads are tolerated until it can get records. */
    private static final class Watched {
        final Program program;
        Destinations destinations = new Destinations();
        boolean canGetRecords;

        /** A container's table still lists the downloads that it has finished. */
        Set<List<InetSocketAddress>> finishedDownloads = Set.of();

        Watched(Program program) {
            this.program = program;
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
    }

    private final ServerPolicy policy;
    private final boolean areConnectionsVisible;
    private final List<AppInstance> instances;
    private final List<Companion> companions;
    private final Map<Object, Watched> watchedByOwner = new HashMap<>();
    private final Set<String> otherAddresses = new ConcurrentSkipListSet<>();

    private final AppSetup setup;
    private final ShortConnections shortConnections = new ShortConnections(TcpSockets.includingClosed());

    /** A forwarder connects to its target only after it has accepted a client, so these get a second look. */
    private final Set<InetSocketAddress> newLocalServers = new HashSet<>();

    private final Set<InetSocketAddress> checkedShortServers = new HashSet<>();
    private final Set<InetSocketAddress> usedServers = new HashSet<>();

    private boolean hasInputBegun;
    private volatile Optional<String> refusedAddress = Optional.empty();
    private volatile Optional<Cli.Exit> refusal = Optional.empty();

    /** Both lists must be thread-safe, and may grow later. */
    ConnectionGuard(AppSetup setup, ServerPolicy policy, List<AppInstance> instances, List<Companion> companions) {
        this.setup = setup;
        this.policy = policy;
        this.instances = instances;
        this.companions = companions;
        areConnectionsVisible = setup.launcher().areConnectionsVisible();
    }

    /** Runs until it is interrupted, or until the run is refused. */
    Void watch() throws InterruptedException {
        for (int poll = 0; ; poll++) {
            if (poll % POLLS_PER_ORPHAN_SEARCH == 0) {
                lookThoroughly();
            } else {
                look(Program.Search.KNOWN);
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** Checks the servers in the programs' settings, because a connection to one may be too short for any poll. */
    synchronized void inspectSettings() {
        for (Launcher launcher : setup.launchers().toList()) {
            boolean isApplication = launcher == setup.launcher();
            String subject = isApplication ? "The application" : "A companion";
            Map<InetSocketAddress, String> sources = new LinkedHashMap<>();
            ConfiguredServers.in(launcher.settings(
                            isApplication, setup.services().registry().isUsed()))
                    .forEach((server, source) -> policy.findUnnamed(server, launcher.sharesHostNetwork())
                            .ifPresent(address -> sources.putIfAbsent(address, Cli.printable(source))));
            if (!sources.isEmpty()) {
                String places = sources.values().stream().distinct().collect(joining(" and "));
                refuse(
                        subject + " was refused its input, because its settings (" + places + ") lead to ",
                        sources.keySet());
            }
        }
    }

    /** Ends the time for downloads, and checks the settings and every connection that is open now. */
    synchronized void inspect() {
        lookThoroughly();
        hasInputBegun = true;
        instances.forEach(instance -> watched(instance, instance.program()).ifPresent(Watched::expectRecords));
        companions.forEach(companion -> watched(companion, companion.program()).ifPresent(Watched::expectRecords));
        for (int read = 0; read < READS_PER_INSPECTION; read++) {
            look(Program.Search.ORPHANS);
        }
        inspectSettings();
    }

    /** Also checks the orphaned processes, the local ports that were new, and the connections that have closed. */
    synchronized void lookThoroughly() {
        List<InetSocketAddress> localServers = List.copyOf(newLocalServers);
        newLocalServers.clear();
        look(Program.Search.ORPHANS);
        List<InetSocketAddress> forwarded = localServers.stream()
                .filter(server -> policy.findForwarder(server).isPresent() && !isHarmless(server))
                .toList();
        if (!forwarded.isEmpty()) {
            refuse("The application was killed, because it or a companion connected to ", forwarded);
        }

        List<InetSocketAddress> suspects = new ArrayList<>(
                shortConnections.poll(TcpSockets.includingClosed(), this::isDownload, usedServers::contains));
        suspects.removeIf(this::isProxyOfInstance);
        suspects.stream().filter(checkedShortServers::add).forEach(policy::findForwarder);
        suspects.removeIf(server -> !policy.isRemote(server) || policy.accessTo(server, true) == Access.ALLOWED);
        if (!suspects.isEmpty() && setup.launchers().anyMatch(Launcher::sharesHostNetwork)) {
            refuse(
                    "The application was killed, because a connection that was too short to show its program went to ",
                    suspects);
        }
    }

    private boolean isHarmless(InetSocketAddress server) {
        return isDownload(server) || policy.accessTo(server, true) == Access.ALLOWED;
    }

    /** A launcher may download again whenever its program is restarted. */
    private boolean isDownload(InetSocketAddress server) {
        boolean isStarting = watchedByOwner.values().stream().anyMatch(watched -> !watched.canGetRecords);
        return !hasInputBegun || (isStarting && !MentionedServers.DATABASE_PORTS.contains(server.getPort()));
    }

    /** An application that never reads its input may be using a remote broker instead, or may still be downloading. */
    synchronized void inspectStalledStart() {
        for (AppInstance instance : instances) {
            instance.program().map(Watched::new).ifPresent(watched -> {
                watched.expectRecords();
                List<InetSocketAddress> found = poll(watched, Program.Search.ORPHANS, this::isProxyOfInstance);
                found.removeIf(address -> WEB_PORTS.contains(address.getPort()));
                requireAllowed("The application", watched, found);
            });
        }
    }

    /** Checks the connections that are new since the previous look. */
    synchronized void look(Program.Search search) {
        requireNoRefusal();

        for (AppInstance instance : instances) {
            watched(instance, instance.program()).ifPresent(watched -> {
                if (hasInputBegun && instance.traffic.isReady) {
                    watched.expectRecords();
                }
                List<InetSocketAddress> found = poll(watched, search, this::isProxyOfInstance);
                found.forEach(
                        address -> otherAddresses.add(ServerAddress.of(address).toString()));
                requireAllowed("The application", watched, found);
            });
        }

        for (Companion companion : companions) {
            watched(companion, companion.program())
                    .ifPresent(watched ->
                            requireAllowed("A companion", watched, poll(watched, search, companion::isProxy)));
        }
    }

    void requireNoRefusal() {
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    private Optional<Watched> watched(Object owner, Optional<Program> program) {
        return program.map(current -> watchedByOwner.compute(
                owner, (unused, known) -> known != null && known.program == current ? known : new Watched(current)));
    }

    private boolean isProxyOfInstance(InetSocketAddress address) {
        return instances.stream().anyMatch(instance -> instance.isProxy(address));
    }

    private List<InetSocketAddress> poll(Watched watched, Program.Search wanted, Predicate<InetSocketAddress> isProxy) {
        // A launcher may start the actual program at any moment.
        Program.Search search =
                wanted == Program.Search.KNOWN && !watched.canGetRecords ? Program.Search.DESCENDANTS : wanted;

        List<InetSocketAddress> found = new ArrayList<>();
        if (search == Program.Search.ORPHANS || watched.destinations.mayHaveNew()) {
            found.addAll(watched.destinations.pollNew(() -> watched.program.processes(search)));
        }
        if (search != Program.Search.KNOWN) {
            found.addAll(watched.destinations.pollNewOutside(watched.program.isolatedSockets().stream()
                    .filter(socket -> !watched.finishedDownloads.contains(socket.ends()))
                    .toList()));
        }
        found.removeIf(isProxy.or(policy::isOwnBroker));

        usedServers.addAll(found);
        for (InetSocketAddress server : found) {
            if (policy.findForwarder(server).isEmpty() && !policy.isRemote(server)) {
                newLocalServers.add(server);
            }
        }
        return found;
    }

    private void requireAllowed(String subject, Watched watched, List<InetSocketAddress> found) {
        boolean usesOwnCluster = !found.isEmpty() && instances.stream().anyMatch(AppInstance::usesProxy);
        List<InetSocketAddress> refused = found.stream()
                .filter(address -> {
                    Access access = policy.accessTo(address, usesOwnCluster);
                    return access == Access.FORBIDDEN || (access == Access.ONLY_AT_START && watched.canGetRecords);
                })
                .toList();
        if (!refused.isEmpty()) {
            refuse(subject + " was killed, because it connected to ", refused);
        }
    }

    /** Kills all programs, and throws the refusal, whose message continues the given words with the servers. */
    synchronized void refuse(String beginning, Collection<InetSocketAddress> servers) {
        requireNoRefusal();

        List<String> addresses = servers.stream()
                .map(server -> ServerAddress.of(server).toString().replaceFirst(":0$", ":PORT"))
                .toList();
        String forwarding = servers.stream()
                .filter(policy::isRemote)
                .flatMap(server -> policy.findForwarder(server).stream()
                        .map(process -> ". Port " + server.getPort() + " is forwarded by " + Cli.printable(process)))
                .collect(joining());
        String problem = servers.stream().anyMatch(policy::isRemote)
                ? ". Made-up records must not reach another machine that you haven't named. Use a local server instead."
                : ", which looks like another Kafka cluster. Make all of its clients connect to $KAFKA_BOOTSTRAP.";
        String options = addresses.stream()
                .map(address -> "--allow-address " + (address.startsWith("[") ? "'" + address + "'" : address))
                .collect(joining(" "));
        Cli.Exit exit = new Cli.Exit(
                Cli.REFUSED,
                beginning + String.join(" and ", addresses) + forwarding + problem
                        + " If the connection is intended, add " + options + ".");

        refusedAddress = Optional.of(addresses.get(0));
        refusal = Optional.of(exit);
        instances.forEach(AppInstance::killForGood);
        companions.forEach(Companion::killForGood);
        throw exit;
    }

    /** Lists the servers that the application has used besides the proxy, such as its database. */
    Entry.Connections toEntry() {
        return new Entry.Connections(areConnectionsVisible, List.copyOf(otherAddresses), refusedAddress);
    }
}
