package scripts.crashtest.app.live;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import scripts.crashtest.calls.ServerAddress;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.ServerProbe;

/** The value of one --dependency option. */
public record DeclaredDependency(String name, ServerAddress address) {
    private static final int CONNECT_TIMEOUT_MS = 3_000;
    private static final Pattern NAME = Pattern.compile("[A-Za-z][\\w-]{0,29}");

    /** These are placeholders, or targets in a scenario. */
    private static final Set<String> RESERVED_NAMES =
            Set.of("bootstrap", "input", "output", "instance", "state", "id", "app", "kafka");

    /** Throws {@link Cli.Exit} if a value is invalid. */
    public static List<DeclaredDependency> parseAll(List<String> values) {
        Map<String, DeclaredDependency> byName = new LinkedHashMap<>();
        for (String value : values) {
            String[] parts = value.split("=", 2);
            // A URL may contain a password, so it must not be repeated as an invalid name.
            if (parts.length < 2 || parts[0].contains(":")) {
                throw new Cli.Exit(Cli.USAGE, "--dependency needs NAME=HOST:PORT, as in db=localhost:5432.");
            }

            String name = parts[0];
            Cli.require(
                    NAME.matcher(name).matches() && !RESERVED_NAMES.contains(name.toLowerCase(Locale.ROOT)),
                    "'" + name + "' isn't a valid name for a dependency. Use letters, digits, dashes"
                            + " and underscores, start with a letter, and avoid "
                            + String.join(", ", new TreeSet<>(RESERVED_NAMES)) + ".");
            ServerAddress address = ServerAddress.parse(parts[1], "--dependency");
            if (byName.put(name, new DeclaredDependency(name, address)) != null) {
                throw new Cli.Exit(
                        Cli.USAGE, "The dependency " + name + " is declared twice. Give each one its own name.");
            }
        }
        return List.copyOf(byName.values());
    }

    boolean isServed() {
        return address.resolve().stream().anyMatch(ServerProbe::isServed);
    }

    boolean isOnlyPublished() {
        return address.resolve().stream().anyMatch(ServerProbe::isOnlyPublished);
    }

    /**
     * Returns the one of the host's addresses on which the server listens. Throws {@link Cli.Exit} if there is none.
     */
    public InetSocketAddress reach(int exitCode) {
        String problem = "the host is unknown";
        for (InetSocketAddress candidate : address.resolve()) {
            try (Socket socket = new Socket()) {
                socket.connect(candidate, CONNECT_TIMEOUT_MS);
                return candidate;
            } catch (IOException e) {
                problem = Cli.reason(e);
            }
        }
        throw new Cli.Exit(
                exitCode,
                "Cannot reach the dependency " + name + " at " + address + ": " + problem
                        + ". Start the server, or correct its address.");
    }
}
