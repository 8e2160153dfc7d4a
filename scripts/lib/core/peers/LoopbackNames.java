package scripts.lib.core.peers;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.Node;
import scripts.lib.core.kafka.PortState;

/** Debian and other systems map a machine's own name to loopback, while the other machines get its real address. */
public final class LoopbackNames {
    /** These hosts mean the same on every machine. */
    private static final Pattern LITERAL = Pattern.compile("(?i)localhost|[\\d.]+|.*:.*");

    private LoopbackNames() {}

    /** Returns true if a refusal may only be the result of this machine's own view of the host's name. */
    public static boolean explainsRefusal(Node endpoint, Map<Node, PortState> ports) {
        if (ports.get(endpoint) != PortState.CLOSED
                || LITERAL.matcher(endpoint.host()).matches()) {
            return false;
        }

        boolean doesNameWork = ports.keySet().stream()
                .anyMatch(
                        other -> other.host().equalsIgnoreCase(endpoint.host()) && ports.get(other) == PortState.OPEN);
        return !doesNameWork && isLoopback(endpoint.host());
    }

    public static boolean isLoopback(String host) {
        Set<InetAddress> addresses = resolve(host);
        return !addresses.isEmpty() && addresses.stream().allMatch(InetAddress::isLoopbackAddress);
    }

    /** Call this only for a host that has been tried, so that its addresses are cached. */
    static Set<InetAddress> resolve(String host) {
        try {
            return Set.copyOf(List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException e) {
            return Set.of();
        }
    }
}
