package scripts.crashtest.app.live;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import scripts.crashtest.calls.ServerAddress;

/**
 * Decides which servers the application may use. A server on another machine must not get made-up records, and another
 * Kafka cluster must not have its records consumed, unless the user has named it. This class is thread-safe.
 */
final class ServerPolicy {
    enum Access {
        ALLOWED,
        /** A launcher such as Maven or npx may download from this server, but no record may reach it. */
        ONLY_AT_START,
        FORBIDDEN
    }

    private final Predicate<InetAddress> isOnThisMachine;
    private final List<ServerAddress> ownBrokers;
    private final KafkaAddresses kafka = new KafkaAddresses();
    private final List<ServerAddress> allowed = new ArrayList<>();

    /** A command may mention a broker that the application must not consume from, so these don't cover Kafka. */
    private final List<ServerAddress> mentioned = new ArrayList<>();

    /** "-h localhost" mentions many ports. Only an address that was written with its port may be a forwarded one. */
    private final List<ServerAddress> mentionedWithPort = new ArrayList<>();

    /** The brokers of another cluster that the output command names or reads. */
    private final Set<ServerAddress> sinkBrokers = ConcurrentHashMap.newKeySet();

    /** A name may resolve to other addresses later, while a connection to an earlier one is still open. */
    private final Set<InetSocketAddress> onceAllowed = ConcurrentHashMap.newKeySet();

    /** Names the process behind each local port that has been found to lead to another machine. */
    private final Map<InetSocketAddress, String> forwarders = new ConcurrentHashMap<>();

    ServerPolicy(AppSetup setup, String ownBootstrap, Predicate<InetAddress> isOnThisMachine) {
        this.isOnThisMachine = isOnThisMachine;
        ownBrokers = ServerAddress.findIn(ownBootstrap);

        ServiceSetup services = setup.services();
        allowed.addAll(services.allowedAddresses());
        services.dependencies().forEach(dependency -> allowed.add(dependency.address()));

        List<String> commands = new ArrayList<>();
        setup.launchers().forEach(launcher -> commands.add(String.join(" ", launcher.command.words())));
        services.setupCommand().ifPresent(commands::add);
        services.registry().ownUrl().ifPresent(url -> commands.add(url.toString()));
        setup.outputCommand().ifPresent(commands::add);
        for (String command : commands) {
            MentionedServers servers = new MentionedServers(command, System.getenv());
            allowed.addAll(servers.inUrls());
            mentioned.addAll(servers.asAddresses());
            mentionedWithPort.addAll(ServerAddress.findIn(command));
        }

        for (ServerAddress named :
                new MentionedServers(setup.outputCommand().orElse(""), System.getenv()).asAddresses()) {
            boolean isOtherServer = allowed.contains(named) || MentionedServers.DATABASE_PORTS.contains(named.port());
            if (!isOtherServer && kafka.looksLikeKafka(new InetSocketAddress(named.host(), named.port()))) {
                sinkBrokers.add(named);
                allowed.add(named);
            }
        }
    }

    /** Learns from a connection of the output command whether the sink is a second cluster. */
    void onSinkConnection(InetSocketAddress destination) {
        if (!isOwnBroker(destination) && !isAmong(allowed, destination) && kafka.looksLikeKafka(destination)) {
            sinkBrokers.add(ServerAddress.of(destination));
        }
    }

    boolean isSinkASecondCluster() {
        return !sinkBrokers.isEmpty();
    }

    boolean isOwnBroker(InetSocketAddress destination) {
        return isAmong(ownBrokers, destination);
    }

    /** A local port counts as remote once {@link #findForwarder} has found that it leads to another machine. */
    boolean isRemote(InetSocketAddress destination) {
        return !isLocal(destination) || forwarders.containsKey(destination);
    }

    private boolean isLocal(InetSocketAddress destination) {
        return isOnThisMachine.test(destination.getAddress());
    }

    /** Returns the process that forwards a local port. This takes tens of milliseconds, unless it is already known. */
    Optional<String> findForwarder(InetSocketAddress destination) {
        if (!isRemote(destination) && !isOwnBroker(destination) && !isNamed(destination)) {
            Forwarders.find(destination, this::isLocal, this::isNamed)
                    .ifPresent(process -> forwarders.put(destination, process));
        }
        return Optional.ofNullable(forwarders.get(destination));
    }

    private boolean isNamed(InetSocketAddress destination) {
        return isAmong(allowed, destination)
                || isAmong(isLocal(destination) ? mentionedWithPort : mentioned, destination);
    }

    /**
     * Returns the address of a server in a program's settings, unless the program may send records there. A local
     * broker
     * is a common default, so only a connection to it is refused.
     *
     * @param sharesHostNetwork false if the program has a loopback address of its own
     */
    Optional<InetSocketAddress> findUnnamed(ServerAddress configured, boolean sharesHostNetwork) {
        List<InetSocketAddress> addresses = configured.resolve().stream()
                .filter(address -> sharesHostNetwork || !address.getAddress().isLoopbackAddress())
                .toList();
        if (configured.port() == ConfiguredServers.UNKNOWN_PORT) {
            return addresses.stream()
                    .filter(address -> !isLocal(address)
                            && Stream.concat(allowed.stream(), mentioned.stream())
                                    .noneMatch(named ->
                                            named.matches(new InetSocketAddress(address.getAddress(), named.port()))))
                    .findFirst();
        }

        if (!KafkaAddresses.isUsualPort(configured.port())) {
            addresses.forEach(this::findForwarder);
        }
        return addresses.stream()
                .filter(address -> isRemote(address) && accessTo(address, true) != Access.ALLOWED)
                .findFirst();
    }

    /** @param usesOwnCluster true if the application has connected to crash-test's cluster */
    Access accessTo(InetSocketAddress destination, boolean usesOwnCluster) {
        if (onceAllowed.contains(destination) || isAmong(allowed, destination)) {
            onceAllowed.add(destination);
            return Access.ALLOWED;
        }

        if (kafka.looksLikeKafka(destination)) {
            boolean isSink = isAmong(sinkBrokers, destination) || (usesOwnCluster && isNearSink(destination));
            return isSink && !isRemote(destination) ? Access.ALLOWED : Access.FORBIDDEN;
        }

        if (!isRemote(destination) || isNamed(destination)) {
            return Access.ALLOWED;
        }
        return MentionedServers.DATABASE_PORTS.contains(destination.getPort())
                ? Access.FORBIDDEN
                : Access.ONLY_AT_START;
    }

    /** The output command needn't connect to every broker of its cluster. The others share a host or a port with it. */
    private boolean isNearSink(InetSocketAddress destination) {
        return sinkBrokers.stream()
                .anyMatch(broker -> broker.port() == destination.getPort()
                        || new ServerAddress(broker.host(), destination.getPort()).matches(destination));
    }

    private static boolean isAmong(Collection<ServerAddress> addresses, InetSocketAddress destination) {
        return addresses.stream().anyMatch(address -> address.matches(destination));
    }
}
