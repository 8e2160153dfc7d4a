package scripts.lib.steps.killnode;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;

/**
 * A container, whether or not it is running.
 *
 * @param project the Compose project. Without one, containers with the same network and image belong together.
 * @param ports the TCP ports on this machine. An empty host stands for all of its addresses.
 */
record Container(
        String id,
        String name,
        String project,
        String service,
        List<String> hostNames,
        List<Node> ports,
        Target.State state,
        Instant stoppedAt) {
    static final String NODE_LABEL = "kraft-lab.node";

    /** If a container sets no grace period, the engine's default is at most this long. */
    static final int DEFAULT_GRACE_SECONDS = 30;

    static Container of(JsonNode found) {
        String name = found.path("Name").asText().replaceFirst("^/", "");
        String service = found.at("/Config/Labels/com.docker.compose.service").asText(name);
        String origin = found.at("/Config/Image").asText() + " on the network "
                + found.at("/HostConfig/NetworkMode").asText();
        List<String> hostNames = new ArrayList<>(
                List.of(name, service, found.at("/Config/Hostname").asText(name)));
        for (JsonNode network : found.at("/NetworkSettings/Networks")) {
            network.path("Aliases").forEach(alias -> hostNames.add(alias.asText()));
        }

        // A port that Docker has chosen is known only while the container runs.
        var ports = Stream.of(found.at("/HostConfig/PortBindings"), found.at("/NetworkSettings/Ports"));
        return new Container(
                found.path("Id").asText(),
                name,
                found.at("/Config/Labels/com.docker.compose.project").asText(origin),
                service,
                hostNames,
                ports.flatMap(Container::portsOf).toList(),
                stateOf(found),
                Instant.parse(found.at("/State/FinishedAt").asText(Instant.EPOCH.toString())));
    }

    /** A negative value tells Docker to wait without a limit. */
    static Duration gracePeriodOf(JsonNode found) {
        int seconds = found.at("/Config/StopTimeout").asInt(DEFAULT_GRACE_SECONDS);
        return Duration.ofSeconds(seconds < 0 ? Integer.MAX_VALUE : seconds);
    }

    /** Leaves out a binding with a range, 0 or no number, because those let Docker choose the port. */
    static Stream<Node> portsOf(JsonNode bindings) {
        return bindings.propertyStream()
                .filter(port -> !port.getKey().matches(".*/(udp|sctp)"))
                .flatMap(port -> port.getValue().valueStream())
                .filter(binding -> binding.path("HostPort").asText().matches("[1-9]\\d{0,4}"))
                .map(binding -> new Node(
                        -1,
                        binding.path("HostIp").asText("").replaceFirst("^[0.:]+$", ""),
                        binding.path("HostPort").asInt()));
    }

    boolean isLive() {
        return state != Target.State.DOWN;
    }

    boolean publishes(Node address) {
        return ports.stream()
                .filter(port -> port.port() == address.port() && isOnThisMachine(address.host()))
                .anyMatch(
                        port -> port.host().isEmpty() || resolve(address.host()).containsAll(resolve(port.host())));
    }

    static boolean isOnThisMachine(String host) {
        try {
            for (InetAddress address : resolve(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** Between the attempts of a restart policy, Docker calls a container both running and restarting. */
    static Target.State stateOf(JsonNode container) {
        if (!container.at("/State/Running").asBoolean()
                || container.at("/State/Restarting").asBoolean()) {
            return Target.State.DOWN;
        } else if (container.at("/State/Paused").asBoolean()) {
            return Target.State.PAUSED;
        }
        return isDisconnected(container) ? Target.State.DISCONNECTED : Target.State.RUNNING;
    }

    /** Only the lab's own containers are ever disconnected, because only their networks and aliases are known. */
    static boolean isDisconnected(JsonNode container) {
        return container.at("/Config/Labels").has(NODE_LABEL)
                && container.at("/NetworkSettings/Networks").isEmpty();
    }
}
