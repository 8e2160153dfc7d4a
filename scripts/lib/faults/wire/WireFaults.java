package scripts.lib.faults.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import scripts.lib.core.util.Reporter;

/** The active faults of one {@code witness} proxy, in the order of their injection. This class is thread-safe. */
public final class WireFaults {
    private final List<ActiveWireFault> activeFaults = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> nodeIdsByAddress = new ConcurrentHashMap<>();
    private final Map<Uuid, String> topicNamesById = new ConcurrentHashMap<>();
    private final Reporter reporter;

    /** @param reporter receives the {@code wire-fault} events */
    public WireFaults(Reporter reporter) {
        this.reporter = reporter;
    }

    public ActiveWireFault inject(WireFault fault) {
        ActiveWireFault activeFault = new ActiveWireFault(fault, reporter);
        activeFaults.add(activeFault);
        activeFault.whenStopped().thenRun(() -> activeFaults.remove(activeFault));
        return activeFault;
    }

    public void stopAll() {
        activeFaults.forEach(ActiveWireFault::stop);
    }

    /** Records the brokers and the topics, so that a fault can select a broker by its ID and a topic by its name. */
    public void recordMetadata(MetadataResponseData metadata) {
        for (var broker : metadata.brokers()) {
            nodeIdsByAddress.put(broker.host() + ":" + broker.port(), broker.nodeId());
        }
        for (var topic : metadata.topics()) {
            if (topic.name() != null && !topic.topicId().equals(Uuid.ZERO_UUID)) {
                topicNamesById.put(topic.topicId(), topic.name());
            }
        }
    }

    /** Returns a topic's name. A request contains either the name or the ID, depending on its version. */
    public String topicName(String name, Uuid id) {
        return name == null || name.isEmpty() ? topicNamesById.getOrDefault(id, id.toString()) : name;
    }

    /** Returns the first fault that hits the request. The request doesn't advance the schedules of later faults. */
    public Optional<ActiveWireFault> tryHit(WireRequest request) {
        return firstHit(request, kind -> true);
    }

    /** Returns the first {@code silence} fault that hits a response or a request that can't be parsed. */
    public Optional<ActiveWireFault> trySilence(WireRequest message) {
        return firstHit(message, kind -> kind == WireFault.Kind.SILENCE);
    }

    private Optional<ActiveWireFault> firstHit(WireRequest request, Predicate<WireFault.Kind> kindFilter) {
        if (activeFaults.isEmpty()) {
            return Optional.empty();
        }

        int nodeId = nodeIdsByAddress.getOrDefault(request.brokerAddress(), ActiveWireFault.UNKNOWN_NODE);
        for (ActiveWireFault activeFault : activeFaults) {
            if (kindFilter.test(activeFault.fault().kind()) && activeFault.tryHit(request, nodeId)) {
                return Optional.of(activeFault);
            }
        }
        return Optional.empty();
    }
}
