package scripts.lib.clients.group;

import java.util.*;

/** How the members of a group share a topic. */
public enum GroupProtocol {
    CLASSIC("group.remote.assignor"),
    CONSUMER("session.timeout.ms", "heartbeat.interval.ms", "partition.assignment.strategy"),
    SHARE(
            "session.timeout.ms",
            "heartbeat.interval.ms",
            "partition.assignment.strategy",
            "group.remote.assignor",
            "group.protocol",
            "group.instance.id",
            "auto.offset.reset",
            "enable.auto.commit",
            "isolation.level",
            "interceptor.classes");

    private final List<String> refused;

    GroupProtocol(String... refused) {
        this.refused = List.of(refused);
    }

    /** Removes the properties that the clients of this protocol reject. */
    void removeForeign(Properties properties) {
        properties.keySet().removeAll(refused);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
