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
            "auto.offset.reset",
            "enable.auto.commit",
            "isolation.level",
            "interceptor.classes");

    private final List<String> refused;

    GroupProtocol(String... refused) {
        this.refused = List.of(refused);
    }

    /**
     * Removes what a file has for an application's consumer and members of this protocol cannot have: their clients
     * refuse it, and of members with the same group.instance.id only one stays in the group.
     */
    void removeForeign(Properties properties) {
        properties.keySet().removeAll(refused);
        properties.remove("group.instance.id");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
