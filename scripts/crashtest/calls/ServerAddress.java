package scripts.crashtest.calls;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;

/** The address of a server, as the user wrote it. */
public record ServerAddress(String host, int port) {
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?<![\\w.-])(?:\\[([0-9a-fA-F:.]+)]|([A-Za-z0-9][\\w.-]*)):(\\d{1,5})(?!\\w)");

    /** Throws {@link Cli.Exit} unless the text is HOST:PORT. */
    public static ServerAddress parse(String text, String option) {
        List<ServerAddress> found = HOST_AND_PORT.matcher(text).matches() ? findIn(text) : List.of();
        Cli.require(
                !found.isEmpty(),
                "'" + text + "' isn't a valid address for " + option + ". Write HOST:PORT, as in localhost:5432.");
        return found.get(0);
    }

    /** Returns everything in a command that looks like HOST:PORT. */
    public static List<ServerAddress> findIn(String text) {
        return HOST_AND_PORT
                .matcher(text)
                .results()
                .map(match -> new ServerAddress(
                        Objects.requireNonNullElse(match.group(1), match.group(2)), Integer.parseInt(match.group(3))))
                .filter(address -> address.port > 0 && address.port <= WitnessProxy.MAX_PORT)
                .toList();
    }

    public static ServerAddress of(InetSocketAddress address) {
        return new ServerAddress(address.getAddress().getHostAddress(), address.getPort());
    }

    /** Returns nothing if the host is unknown. */
    public List<InetSocketAddress> resolve() {
        try {
            return Stream.of(InetAddress.getAllByName(host))
                    .map(address -> new InetSocketAddress(address, port))
                    .toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** Returns true if a connection to this address may have that destination. All loopback addresses count as one. */
    public boolean matches(InetSocketAddress destination) {
        InetAddress other = destination.getAddress();
        return port == destination.getPort()
                && resolve().stream()
                        .map(InetSocketAddress::getAddress)
                        .anyMatch(own -> own.equals(other) || (own.isLoopbackAddress() && other.isLoopbackAddress()));
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Returns the values of {NAME}, {NAME.host} and {NAME.port}. */
    public Map<String, String> toPlaceholders(String name) {
        return Map.of(name, toString(), name + ".host", host, name + ".port", String.valueOf(port));
    }
}
