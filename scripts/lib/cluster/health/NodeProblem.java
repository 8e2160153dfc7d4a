package scripts.lib.cluster.health;

import java.util.*;
import java.util.stream.Collectors;

/**
 * What is wrong with a node.
 *
 * @param where its address, or the log directory
 */
public record NodeProblem(Kind kind, int node, String where) {
    /** The kinds of faults, the worst first. */
    public enum Kind {
        UNREACHABLE(
                "broker",
                "advertises an address that cannot be reached from here",
                "advertise addresses that cannot be reached from here",
                "correct advertised.listeners"),
        DEAD_VOTER("voter", "is dead", "are dead", "start node %d"),
        ABSENT_VOTER(
                "voter",
                "does not follow the active controller",
                "do not follow the active controller",
                "see why node %d does not reach it"),
        DEAD_BROKER("broker", "is dead", "are dead", "start node %d"),
        SILENT_BROKER("broker", "does not answer", "do not answer", "resume or restart node %d"),
        FENCED_BROKER(
                "broker",
                "is fenced, and still answers clients",
                "are fenced, and still answer clients",
                "see why node %d does not reach the controllers"),
        OFFLINE_DIRECTORY(
                "broker",
                "has an offline log directory",
                "have offline log directories",
                "see to the disk, then restart node %d"),
        FULL_DISK("broker", "has a full disk", "have full disks", "make room there");

        private final String role;
        private final String one;
        private final String several;
        private final String help;

        Kind(String role, String one, String several, String help) {
            this.role = role;
            this.one = one;
            this.several = several;
            this.help = help;
        }

        /** Returns whether the broker's replicas are gone as long as this lasts. */
        boolean isDead() {
            return this == DEAD_BROKER || this == SILENT_BROKER || this == FENCED_BROKER;
        }

        boolean isOfVoter() {
            return this == DEAD_VOTER || this == ABSENT_VOTER;
        }

        boolean isOfDisk() {
            return this == OFFLINE_DIRECTORY || this == FULL_DISK;
        }

        /** Returns a clause on some nodes, such as "brokers 2, 3 are dead". */
        String clause(List<Integer> nodes) {
            String ids = nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
            return nodes.size() == 1 ? role + " " + ids + " " + one : role + "s " + ids + " " + several;
        }

        /** Returns the kind as events have it, such as "dead-broker". */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns the brokers whose replicas are gone. */
    static Set<Integer> deadBrokers(List<NodeProblem> faults) {
        return faults.stream()
                .filter(fault -> fault.kind.isDead())
                .map(NodeProblem::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns what would help. */
    String help() {
        return String.format(Locale.ROOT, kind.help, node);
    }
}
