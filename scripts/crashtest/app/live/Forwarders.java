package scripts.crashtest.app.live;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.crashtest.calls.ServerAddress;
import scripts.lib.core.os.TcpSockets.TcpSocket;

/** Tells whether a port of this machine leads to another machine, without sending anything to it. */
final class Forwarders {
    /** Matches the start of a command line up to the program's name. The program may be a script. */
    private static final String PROGRAM = "^(\\S*(sh|python[\\d.]*)\\s+)?(\\S*[/\\\\])?";

    /** The far end of these is out of sight, so it counts as another machine even if they connect to a local one. */
    private static final Pattern TUNNEL = Pattern.compile(PROGRAM
            + "(ssh|autossh|sshd(-session)?|plink|putty|kubectl|oc|k9s|kubefwd|tsh|cloud.sql.proxy|alloydb-auth-proxy"
            + "|session-manager-plugin|cloudflared|flyctl|boundary)(\\.exe)?([\\s:]|$)"
            + "|\\s(port-forward|start-iap-tunnel)\\s");

    /** These have their target in their arguments, and connect to it only while they have a client. */
    private static final Pattern RELAY = Pattern.compile(PROGRAM + "(socat|ncat|nc|redir|simpleproxy)(\\.exe)?\\s");

    /** These publish the ports of local containers, whose own connections may appear as theirs. */
    private static final Pattern CONTAINER_ENGINE =
            Pattern.compile("(?i)^\\S*(docker|vpnkit|gvproxy|rootlesskit|orbstack)|/\\.(co)?lima/");

    /** A real server may check for updates at these ports. */
    private static final Set<Integer> UPDATE_PORTS = Set.of(53, 80, 443);

    private final List<OwnedSockets.Owned> sockets = OwnedSockets.list();
    private final Predicate<InetSocketAddress> isLocal;
    private final Predicate<InetSocketAddress> isNamed;
    private final Set<InetSocketAddress> visited = new HashSet<>();

    private Forwarders(Predicate<InetSocketAddress> isLocal, Predicate<InetSocketAddress> isNamed) {
        this.isLocal = isLocal;
        this.isNamed = isNamed;
    }

    /**
     * Returns the process that forwards a local address, as in "ssh (process 1234)".
     *
     * @param isNamed accepts the servers to which a port may be forwarded
     */
    static Optional<String> find(
            InetSocketAddress address, Predicate<InetSocketAddress> isLocal, Predicate<InetSocketAddress> isNamed) {
        return new Forwarders(isLocal, isNamed).findAt(address).map(process -> {
            String program = process.info().command().orElse("a program").replaceFirst(".*[/\\\\]", "");
            return program + " (process " + process.pid() + ")";
        });
    }

    private Optional<ProcessHandle> findAt(InetSocketAddress address) {
        if (!visited.add(address)) {
            return Optional.empty();
        }

        List<ProcessHandle> listeners = sockets.stream()
                .filter(owned -> owned.socket().isListening() && accepts(owned.socket(), address))
                .flatMap(owned -> ProcessHandle.of(owned.pid()).stream())
                .toList();

        // Another user's sockets are hidden, but the command line isn't.
        Pattern port = Pattern.compile("(?<![\\w.])" + address.getPort() + "\\b");
        Stream<ProcessHandle> candidates = listeners.isEmpty()
                ? ProcessHandle.allProcesses()
                        .filter(process -> port.matcher(lineOf(process)).find() && !isOwnUsers(process))
                : listeners.stream();
        return candidates.filter(this::forwards).findFirst();
    }

    private static boolean accepts(TcpSocket listener, InetSocketAddress address) {
        InetAddress host = listener.local().getAddress();
        return listener.local().getPort() == address.getPort()
                && (host.isAnyLocalAddress() || host.equals(address.getAddress()));
    }

    private static boolean isOwnUsers(ProcessHandle process) {
        return process.info().user().equals(ProcessHandle.current().info().user());
    }

    private boolean forwards(ProcessHandle process) {
        String line = lineOf(process);
        if (process.equals(ProcessHandle.current())
                || CONTAINER_ENGINE.matcher(line).find()) {
            return false;
        }
        if (TUNNEL.matcher(line).find()) {
            return true;
        }
        if (RELAY.matcher(line).find() && targetsIn(line).anyMatch(this::leadsAway)) {
            return true;
        }
        return destinationsOf(process)
                .filter(server -> !UPDATE_PORTS.contains(server.getPort()))
                .filter(server -> !ConfiguredServers.TELEMETRY_PORTS.contains(server.getPort()))
                .anyMatch(server -> !isLocal.test(server) && !isNamed.test(server));
    }

    private boolean leadsAway(InetSocketAddress target) {
        return !isNamed.test(target) && (!isLocal.test(target) || findAt(target).isPresent());
    }

    /** socat writes TCP:HOST:PORT, and netcat writes HOST PORT. */
    private static Stream<InetSocketAddress> targetsIn(String line) {
        String addresses = line.replaceAll("(?i)\\b[\\w-]*listen:\\d+|\\b(tcp|openssl)[\\w-]*:", " ")
                .replaceAll("(\\w\\.\\w+) (\\d+)\\b", "$1:$2");
        return ServerAddress.findIn(addresses).stream().flatMap(target -> target.resolve().stream());
    }

    /** A forwarder may start a child process for each client. */
    private Stream<InetSocketAddress> destinationsOf(ProcessHandle process) {
        List<ProcessHandle> family =
                Stream.concat(Stream.of(process), process.descendants()).toList();
        return new Destinations().selectNew(Destinations.socketsOf(family, sockets)).stream();
    }

    /** Windows shows only the program. */
    private static String lineOf(ProcessHandle process) {
        ProcessHandle.Info info = process.info();
        return info.commandLine().or(info::command).orElse("");
    }
}
