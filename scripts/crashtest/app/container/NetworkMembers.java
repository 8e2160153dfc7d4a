package scripts.crashtest.app.container;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Recognizes one command's containers by their addresses. A proxy leads to a server that may trust every local client,
 * so the other containers in the network must not use it. This class is thread-safe.
 */
final class NetworkMembers {
    private final EngineClient engine;
    private final Deque<String> newestFirst = new ConcurrentLinkedDeque<>();

    /** An address is trusted only while its container's process lives, because the engine then reassigns it. */
    private final Map<InetAddress, ProcessHandle> processByAddress = new ConcurrentHashMap<>();

    NetworkMembers(EngineClient engine) {
        this.engine = engine;
    }

    /** Call this before the container starts, because it may connect before the engine has reported the start. */
    void add(String containerId) {
        newestFirst.addFirst(containerId);
    }

    boolean contains(InetAddress client) {
        ProcessHandle known = processByAddress.get(client);
        return (known != null && known.isAlive()) || newestFirst.stream().anyMatch(id -> hasAddress(id, client));
    }

    private boolean hasAddress(String containerId, InetAddress client) {
        Optional<JsonNode> container;
        try {
            container = engine.inspectIfPresent(containerId);
        } catch (RuntimeException engineFailure) {
            // The proxy's thread must survive, and the client can connect again.
            return false;
        }

        if (container.isEmpty()) {
            newestFirst.remove(containerId);
            return false;
        }

        JsonNode state = container.get().path("State");
        JsonNode networks = container.get().at("/NetworkSettings/Networks");
        boolean isOwner = state.path("Running").asBoolean()
                && networks.findValuesAsText("IPAddress").contains(client.getHostAddress());
        long pid = state.path("Pid").asLong();
        if (isOwner && pid > 0) {
            ProcessHandle.of(pid).ifPresent(process -> processByAddress.put(client, process));
        }
        return isOwner;
    }
}
