package scripts.lib.clients.group;

import java.util.*;
import scripts.lib.core.cli.Cli;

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

    /**
     * Refuses the user's file if it has a setting that this protocol has no use for. The protocol itself may differ.
     */
    public void requireHonored(Properties file) {
        List<String> names = refused.stream()
                .filter(name -> file.containsKey(name) && !name.equals("group.protocol"))
                .toList();
        Cli.require(
                names.isEmpty(),
                "A group with the protocol '" + this + "' can't use " + String.join(", ", names)
                        + ". Remove that from the client properties, or choose another protocol.");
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
