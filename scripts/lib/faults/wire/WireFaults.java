package scripts.lib.faults.wire;

import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.message.MetadataResponseData;
import scripts.lib.core.cli.Cli;

/** The faults that are applied to what passes through a witness. */
public final class WireFaults {
    private final List<ActiveWireFault> effects = new CopyOnWriteArrayList<>();
    /** By address: the ids of brokers. */
    private final Map<String, Integer> nodes = new ConcurrentHashMap<>();

    private final Cli.Common common;

    /** @param common takes the events */
    public WireFaults(Cli.Common common) {
        this.common = common;
    }

    public ActiveWireFault apply(WireFault fault) {
        ActiveWireFault effect = new ActiveWireFault(fault, common);
        effects.add(effect);
        effect.ended().thenRun(() -> effects.remove(effect));
        return effect;
    }

    /** Ends all faults. */
    public void end() {
        effects.forEach(ActiveWireFault::end);
    }

    public void learn(MetadataResponseData metadata) {
        metadata.brokers().forEach(broker -> nodes.put(broker.host() + ":" + broker.port(), broker.nodeId()));
    }

    /** Returns the first fault that hits a request; those after it do not count the request. */
    public Optional<ActiveWireFault> hitting(WireRequest request) {
        return first(request, false);
    }

    /** Returns the silence that an answer falls into. */
    public Optional<ActiveWireFault> silencing(WireRequest answer) {
        return first(answer, true);
    }

    private Optional<ActiveWireFault> first(WireRequest request, boolean isAnswer) {
        if (effects.isEmpty()) {
            return Optional.empty();
        }
        int node = nodes.getOrDefault(request.broker(), -1);
        return effects.stream()
                .filter(effect -> !isAnswer || effect.fault().kind() == WireFault.Kind.SILENCE)
                .filter(effect -> effect.hits(request, node))
                .findFirst();
    }
}
