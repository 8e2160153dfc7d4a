package scripts.crashtest.app.live;

import static java.util.stream.Collectors.joining;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import scripts.crashtest.app.filter.FilteredStart;
import scripts.crashtest.app.live.ServerPolicy.Access;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.history.Entry;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.TcpSockets;

/**
 * Enforces the {@link ServerPolicy} for the application and its companions. A program gets a {@link ConnectionGate} if
 * the system can hold its connections. Otherwise, its settings are checked, and it gets a {@link ConnectionWatch}. At a
 * forbidden server, the guard kills all programs, and its methods throw a refusal from then on. This class is
 * thread-safe.
 */
final class ConnectionGuard implements ConnectionGate.Guard {
    /** Without /proc, each poll reads the sockets of all processes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(TcpSockets.areVisible() ? 25 : 100);

    private static final int POLLS_PER_ORPHAN_SEARCH = 20;
    private static final Set<Integer> WEB_PORTS = Set.of(80, 443, 3128, 8080, 8081, 8443);

    private final ServerPolicy policy;
    private final boolean areConnectionsVisible;
    private final List<? extends Guarded> instances;
    private final List<? extends Guarded> companions;
    private final Map<Guarded, ConnectionGate> gates = new ConcurrentHashMap<>();
    private final Map<Guarded, ConnectionWatch> watches = new HashMap<>();
    private final Set<Integer> downloadPorts = ConcurrentHashMap.newKeySet();
    private final Set<Guarded> checkedAtFetch = ConcurrentHashMap.newKeySet();
    private final Set<String> otherAddresses = new ConcurrentSkipListSet<>();
    private final AppSetup setup;
    final Refusal refusal;
    private final ShortConnections shortConnections = new ShortConnections(TcpSockets.includingClosed());

    /** A forwarder connects to its target only after it has accepted a client, so these get a second look. */
    private final Set<InetSocketAddress> newLocalServers = ConcurrentHashMap.newKeySet();

    private final Set<InetSocketAddress> checkedShortServers = new HashSet<>();
    private final Set<InetSocketAddress> usedServers = ConcurrentHashMap.newKeySet();
    private volatile boolean hasInputBegun;

    /** Both lists must be thread-safe, and may grow later. */
    ConnectionGuard(
            AppSetup setup,
            ServerPolicy policy,
            List<? extends Guarded> instances,
            List<? extends Guarded> companions) {
        this.setup = setup;
        this.policy = policy;
        this.instances = instances;
        this.companions = companions;
        refusal = new Refusal(policy, this::owners);
        areConnectionsVisible = setup.launcher().areConnectionsVisible();
    }

    /** Returns the way to start the owner's program once more. */
    ProcessTree.Starter starterFor(Guarded owner) {
        checkedAtFetch.remove(owner);
        if (setup.services().allowsUnwatched() || !owner.launcher().canBeFiltered()) {
            return ProcessTree.Starter.PLAIN;
        }

        ConnectionGate gate = new ConnectionGate(this, refusal, policy, owner);
        Optional.ofNullable(gates.get(owner)).ifPresent(gate::continueFrom);
        gates.put(owner, gate);
        return new FilteredStart(gate);
    }

    private List<Guarded> owners() {
        return Stream.<Guarded>concat(instances.stream(), companions.stream()).toList();
    }

    private boolean hasGate(Guarded owner, Predicate<ConnectionGate> condition) {
        return Optional.ofNullable(gates.get(owner)).filter(condition).isPresent();
    }

    private boolean isHeld(Guarded owner) {
        return hasGate(owner, ConnectionGate::holdsProgram);
    }

    /** A restarted application may have stored records, so it may use only the kinds of servers that it did before. */
    @Override
    public boolean allowsDownloadAt(int port) {
        if (!hasInputBegun) {
            downloadPorts.add(port);
        }
        return downloadPorts.contains(port);
    }

    /** Returns true if some program's connections are found only after they have been made. */
    boolean needsWatching() {
        return !owners().stream().allMatch(this::isHeld);
    }

    /** Returns true if a closed connection, which the kernel lists without its process, may be one of the programs'. */
    boolean mayMissShortConnections() {
        return owners().stream()
                .anyMatch(
                        owner -> owner.program().isPresent() && owner.launcher().sharesHostNetwork() && !isHeld(owner));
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

    /** Checks the servers in the programs' settings, unless the kernel asks before each of their connections. */
    synchronized void inspectSettings() {
        for (Guarded owner : owners()) {
            if (hasGate(owner, ConnectionGate::isKnownToHoldProgram)) {
                continue;
            }

            Launcher launcher = owner.launcher();
            Map<InetSocketAddress, String> sources = new LinkedHashMap<>();
            ConfiguredServers.in(launcher.settings(
                            launcher == setup.launcher(),
                            setup.services().registry().isUsed()))
                    .forEach((server, source) -> policy.findUnnamed(server, launcher.sharesHostNetwork())
                            .ifPresent(address -> sources.putIfAbsent(address, Cli.printable(source))));
            if (!sources.isEmpty()) {
                String places = sources.values().stream().distinct().collect(joining(" and "));
                refusal.refuse(
                        owner.subject() + " was refused its input, because its settings (" + places + ") lead to ",
                        sources.keySet());
            }
        }
    }

    /** The fetch waits meanwhile, so that no record can take the connection of a download. */
    void beforeFetch(Guarded owner) {
        boolean hasRecords = hasInputBegun || !setup.plan().preloads().isEmpty();
        if (hasRecords && !checkedAtFetch.contains(owner)) {
            try {
                inspectAtFetch(owner);
            } catch (Cli.Exit _) {
                // The guard has killed the program, and the threads of the run throw the refusal.
            }
        }
    }

    private synchronized void inspectAtFetch(Guarded owner) {
        if (!checkedAtFetch.contains(owner)) {
            expectRecords(owner);
            look(Program.Search.ORPHANS);
            checkedAtFetch.add(owner);
        }
    }

    /** Ends the time for downloads, and checks the settings and every connection that is open now. */
    synchronized void inspect() {
        lookThoroughly();
        hasInputBegun = true;
        owners().forEach(this::expectRecords);
        for (int read = 0; read < ConnectionGate.READS_PER_INSPECTION; read++) {
            look(Program.Search.ORPHANS);
        }
        inspectSettings();
    }

    private void expectRecords(Guarded owner) {
        watchOf(owner).ifPresent(ConnectionWatch::expectRecords);
        Optional.ofNullable(gates.get(owner))
                .filter(gate -> !gate.canGetRecords())
                .map(ConnectionGate::expectRecords)
                .ifPresent(connected -> {
                    connected.forEach(this::checkForForwarder);
                    requireAllowed(owner, true, connected);
                });
    }

    /** Also checks the orphaned processes, the local ports that were new, and the connections that have closed. */
    synchronized void lookThoroughly() {
        List<InetSocketAddress> localServers = List.copyOf(newLocalServers);
        localServers.forEach(newLocalServers::remove);
        look(Program.Search.ORPHANS);
        List<InetSocketAddress> forwarded = localServers.stream()
                .filter(server -> policy.findForwarder(server).isPresent() && !isHarmless(server))
                .toList();
        if (!forwarded.isEmpty()) {
            refusal.refuse("The application was killed, because it or a companion connected to ", forwarded);
        }
        if (!hasInputBegun || mayMissShortConnections()) {
            checkShortConnections();
        }
    }

    private void checkShortConnections() {
        List<InetSocketAddress> suspects = new ArrayList<>(
                shortConnections.poll(TcpSockets.includingClosed(), this::isDownload, usedServers::contains));
        suspects.removeIf(this::isProxy);
        suspects.stream().filter(checkedShortServers::add).forEach(policy::findForwarder);
        suspects.removeIf(server -> !policy.isRemote(server) || policy.accessTo(server, true) == Access.ALLOWED);
        if (!suspects.isEmpty()) {
            refusal.refuse(
                    "The application was killed, because a connection that was too short to show its program went to ",
                    suspects);
        }
    }

    private boolean isHarmless(InetSocketAddress server) {
        return isDownload(server) || policy.accessTo(server, true) == Access.ALLOWED;
    }

    /** A launcher may download again whenever its program is restarted. */
    private boolean isDownload(InetSocketAddress server) {
        boolean isStarting = watches.values().stream().anyMatch(watch -> !watch.canGetRecords());
        return !hasInputBegun || (isStarting && !MentionedServers.DATABASE_PORTS.contains(server.getPort()));
    }

    /** An application that never reads its input may be using a remote broker instead, or may still be downloading. */
    synchronized void inspectStalledStart() {
        for (Guarded instance : instances) {
            instance.program().map(ConnectionWatch::new).ifPresent(watch -> {
                watch.expectRecords();
                List<InetSocketAddress> found = poll(watch, Program.Search.ORPHANS);
                found.removeIf(address -> WEB_PORTS.contains(address.getPort()));
                requireAllowed(instance, true, found);
            });
        }
    }

    /** Checks the connections that are new since the previous look. */
    synchronized void look(Program.Search search) {
        requireNoRefusal();
        for (Guarded instance : instances) {
            if (hasInputBegun && instance.isReady()) {
                expectRecords(instance);
            }
        }

        for (Guarded owner : owners()) {
            Optional<ConnectionWatch> watch = watchOf(owner);
            if (watch.isPresent()) {
                List<InetSocketAddress> found = poll(watch.get(), search);
                found.forEach(server -> onServerUsed(owner, server));
                requireAllowed(owner, watch.get().canGetRecords(), found);
            } else if (search == Program.Search.ORPHANS) {
                // A crash at a precise moment has no time to look for forked processes.
                owner.program().ifPresent(program -> program.processes(Program.Search.DESCENDANTS));
            }
        }
    }

    void requireNoRefusal() {
        refusal.requireNone();
    }

    /** Returns nothing while the owner's gate is enough. */
    private Optional<ConnectionWatch> watchOf(Guarded owner) {
        return owner.program()
                .filter(_ -> !hasGate(owner, ConnectionGate::seesEveryConnection))
                .map(current -> watches.compute(
                        owner,
                        (_, known) -> known != null && known.program == current ? known : newWatch(owner, current)));
    }

    private ConnectionWatch newWatch(Guarded owner, Program program) {
        ConnectionWatch watch = new ConnectionWatch(program);
        if (hasGate(owner, ConnectionGate::canGetRecords)) {
            watch.expectRecords();
        }
        return watch;
    }

    @Override
    public boolean isProxy(InetSocketAddress address) {
        return owners().stream().anyMatch(owner -> owner.isProxy(address));
    }

    private List<InetSocketAddress> poll(ConnectionWatch watch, Program.Search search) {
        List<InetSocketAddress> found = watch.pollNew(search);
        found.removeIf(address -> isProxy(address) || policy.isOwnBroker(address));
        found.forEach(this::checkForForwarder);
        return found;
    }

    @Override
    public void checkForForwarder(InetSocketAddress server) {
        if (policy.findForwarder(server).isEmpty() && !policy.isRemote(server)) {
            newLocalServers.add(server);
        }
    }

    @Override
    public void onServerUsed(Guarded owner, InetSocketAddress server) {
        usedServers.add(server);
        if (instances.contains(owner)) {
            otherAddresses.add(ServerAddress.of(server).toString());
        }
    }

    @Override
    public Access accessTo(InetSocketAddress server) {
        return policy.accessTo(
                server, instances.stream().anyMatch(instance -> instance.isReady() || instance.hasKafkaConnection()));
    }

    private void requireAllowed(Guarded owner, boolean canGetRecords, List<InetSocketAddress> found) {
        List<InetSocketAddress> refused = found.stream()
                .filter(address -> {
                    Access access = accessTo(address);
                    return access == Access.FORBIDDEN || (access == Access.ONLY_AT_START && canGetRecords);
                })
                .toList();
        if (!refused.isEmpty()) {
            refusal.refuse(owner.subject() + " was killed, because it connected to ", refused);
        }
    }

    /** Lists the servers that the application has used besides the proxy, such as its database. */
    Entry.Connections toEntry() {
        return new Entry.Connections(areConnectionsVisible, List.copyOf(otherAddresses), refusal.address());
    }
}
