package scripts.lib.core.os;

import static java.util.stream.Collectors.toSet;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the container behind a published port. On Linux, Docker by default starts a docker-proxy process for each
 * published address, whose command line also has the container's address.
 */
final class DockerProxies {
    private static final Pattern COMMAND_LINE = Pattern.compile("docker-proxy -proto tcp"
            + " -host-ip (?<hostIp>[\\da-f.:]+) -host-port (?<hostPort>\\d+)"
            + " -container-ip (?<containerIp>[\\da-f.:]+) -container-port (?<containerPort>\\d+)");

    private DockerProxies() {}

    /** Returns the addresses to which Docker forwards this local address. The list is empty if no proxy is visible. */
    static List<InetSocketAddress> targetsOf(InetSocketAddress published) {
        if (!TcpSockets.areVisible()) {
            return List.of();
        }
        return ProcessHandle.allProcesses()
                .flatMap(process -> targetOf(process, published).stream())
                .toList();
    }

    private static Optional<InetSocketAddress> targetOf(ProcessHandle process, InetSocketAddress published) {
        Matcher proxy = COMMAND_LINE.matcher(TcpSockets.commandLineOf(process));
        boolean isForwarding = proxy.find()
                && covers(addressIn(proxy, "host"), published)
                && listensInThisNetwork(process, published.getPort());
        return isForwarding ? Optional.of(addressIn(proxy, "container")) : Optional.empty();
    }

    private static InetSocketAddress addressIn(Matcher proxy, String side) {
        return new InetSocketAddress(proxy.group(side + "Ip"), Integer.parseInt(proxy.group(side + "Port")));
    }

    private static boolean covers(InetSocketAddress listener, InetSocketAddress published) {
        InetAddress host = listener.getAddress();
        if (host == null || !host.isAnyLocalAddress()) {
            return listener.equals(published);
        }

        // Docker starts separate proxies for IPv4 and IPv6.
        return listener.getPort() == published.getPort()
                && LocalMachine.isLocal(published)
                && host.getAddress().length == published.getAddress().getAddress().length;
    }

    /** Returns false for the proxy of a rootless or nested engine, whose port is in another network namespace. */
    private static boolean listensInThisNetwork(ProcessHandle process, int port) {
        Set<String> inodes = TcpSockets.inNetworkOf(process.pid()).stream()
                .filter(socket -> socket.isListening() && socket.local().getPort() == port)
                .map(TcpSockets.TcpSocket::inode)
                .collect(toSet());
        return !TcpSockets.find(inodes).isEmpty();
    }
}
