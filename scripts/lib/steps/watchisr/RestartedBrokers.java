package scripts.lib.steps.watchisr;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import scripts.lib.core.kafka.PortState;

/**
 * Remembers the brokers that were seen dead, and haven't responded since. A restarted node votes several seconds before
 * it serves its replicas, and Kafka hasn't fenced it if there was no quorum.
 */
final class RestartedBrokers {
    private final Set<Integer> reached = new HashSet<>();
    private final Set<Integer> died = new HashSet<>();

    /** A closed port alone proves no death, because only this client's tunnel may have ended. */
    void update(Map<Integer, PortState> ports, Set<Integer> running) {
        ports.forEach((id, port) -> {
            if (port == PortState.RESPONDS) {
                reached.add(id);
                died.remove(id);
            } else if (port == PortState.CLOSED && reached.contains(id) && !running.contains(id)) {
                died.add(id);
            }
        });
    }

    /** Returns the running nodes without those that Kafka still lists as serving from before their death. */
    Set<Integer> withoutStarting(Set<Integer> running, Set<Integer> unfenced) {
        Set<Integer> alive = new HashSet<>(running);
        alive.removeIf(id -> died.contains(id) && unfenced.contains(id));
        return alive;
    }
}
