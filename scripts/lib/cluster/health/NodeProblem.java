package scripts.lib.cluster.health;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A problem that the health check found on a node.
 *
 * @param location the node's address, the path of a log directory, or the directory IDs that the problem concerns
 * @param advice the suggested fix, such as "start node 2"
 */
public record NodeProblem(Kind kind, int node, String location, String advice) {
    /** Kafka can't merge metadata logs. If the nodes only get the same voters, their brokers no longer start. */
    private static final String MERGE_ADVICE = "list only one cluster in -b. If they were meant to be one cluster,"
            + " you can only rebuild it, which destroys all topics and records. To do that, stop the nodes, delete"
            + " their log directories, give each its own node.id and the same controller.quorum.voters or"
            + " --initial-controllers, and format them with one cluster ID";

    private static final String VOTER_ADDRESS_ADVICE = "correct the controller address of node %d in"
            + " advertised.listeners, or in every node's controller.quorum.voters";

    public NodeProblem(Kind kind, int node, String location) {
        this(kind, node, location, String.format(Locale.ROOT, kind.adviceFormat, node));
    }

    /** The kinds of problems, with the most severe first. Their names appear in the output and in events. */
    public enum Kind {
        SEPARATE_CLUSTER(
                "broker",
                "exists in several separate clusters, which have different IDs",
                "belong to separate clusters, which have different IDs",
                MERGE_ADVICE),
        SEPARATE_QUORUM(
                "broker",
                "exists in several separate clusters, each with its own quorum",
                "belong to separate clusters, each with its own quorum",
                MERGE_ADVICE),
        DUPLICATE_ID(
                "node",
                "runs twice, because two processes have the same node.id",
                "run twice, because several processes have the same node.id",
                "stop the process that shouldn't be node %d, give it an unused node.id, and delete and format its log"
                        + " directories, which destroys its data. Its meta.properties has one of these directory IDs"),
        WRONG_ADDRESS(
                "broker",
                "advertises an address that leads to another node",
                "advertise addresses that lead to other nodes",
                "correct advertised.listeners on node %d"),
        EXPIRED_CERTIFICATE(
                "broker",
                "has an expired certificate",
                "have expired certificates",
                "renew it in ssl.keystore.location on node %d"),
        UNREACHABLE(
                "broker",
                "advertises an address that cannot be reached from here",
                "advertise addresses that cannot be reached from here",
                "correct advertised.listeners, unless node %d is starting"),
        MISSING_LISTENER(
                "broker",
                "is running, but has no address for this client",
                "are running, but have no addresses for this client",
                "add this client's listener to listeners and advertised.listeners on node %d"),
        NOT_SERVING(
                "broker",
                "doesn't serve some of the partitions that it leads",
                "don't serve some of the partitions that they lead",
                "see the log of node %d, unless the partitions are new"),
        UNREACHABLE_LEADER(
                "broker",
                "advertises an inter-broker address that refuses connections",
                "advertise inter-broker addresses that refuse connections",
                "correct the inter-broker address in advertised.listeners on node %d"),
        MISMATCHED_SETTINGS(
                "node",
                "has settings that don't match another node's",
                "have settings that don't match another node's",
                "compare the settings of node %d with the other nodes'"),
        DEAD_VOTER("voter", "is dead", "are dead", "start node %d"),
        REPLACED_VOTER(
                "voter",
                "has lost its vote because its directory ID has changed",
                "have lost their votes because their directory IDs have changed",
                "remove voter %d from the quorum, and add it again"),
        ABSENT_VOTER(
                "voter",
                "does not follow the active controller",
                "do not follow the active controller",
                "see why node %d does not reach it"),
        LAGGING_VOTER(
                "voter",
                "is behind on the metadata log",
                "are behind on the metadata log",
                "wait for node %d to catch up"),
        UNREACHABLE_VOTER(
                "voter",
                "advertises a controller address that can't be reached",
                "advertise controller addresses that can't be reached",
                VOTER_ADDRESS_ADVICE),
        SHARED_VOTER_ADDRESS(
                "voter",
                "advertises the same controller address as another voter",
                "advertise the same controller address as another voter",
                VOTER_ADDRESS_ADVICE),
        DEAD_BROKER("broker", "is dead", "are dead", "start node %d"),
        SILENT_BROKER("broker", "isn't responding", "aren't responding", "resume or restart node %d"),
        FENCED_BROKER(
                "broker",
                "is fenced but still responds to clients",
                "are fenced but still respond to clients",
                "see why node %d does not reach the controllers"),
        ABSENT_BROKER(
                "broker",
                "does not follow the active controller",
                "do not follow the active controller",
                "see why node %d does not reach the controllers"),
        STARTING_BROKER("broker", "is still starting", "are still starting", "wait for node %d, and watch its log"),
        OFFLINE_DIRECTORY(
                "broker",
                "has an offline log directory",
                "have offline log directories",
                "see to the disk, then restart node %d"),
        FULL_DISK("broker", "has a full disk", "have full disks", "make room there"),
        DRAINED_BROKER(
                "broker",
                "is down and holds no replicas, but is still registered",
                "are down and hold no replicas, but are still registered",
                "unregister node %d if it is retired");

        private final String role;
        private final String singular;
        private final String plural;
        private final String adviceFormat;

        Kind(String role, String singular, String plural, String adviceFormat) {
            this.role = role;
            this.singular = singular;
            this.plural = plural;
            this.adviceFormat = adviceFormat;
        }

        /** Returns true if this problem makes all of the broker's replicas unavailable. */
        boolean isBrokerDown() {
            return this == DEAD_BROKER
                    || this == SILENT_BROKER
                    || this == FENCED_BROKER
                    || this == STARTING_BROKER
                    || this == DRAINED_BROKER;
        }

        boolean isVoterProblem() {
            return this == DEAD_VOTER || this == REPLACED_VOTER || this == ABSENT_VOTER || this == LAGGING_VOTER;
        }

        /** Returns true if the voter follows the current leader, but couldn't help to elect another. */
        boolean hindersElection() {
            return this == UNREACHABLE_VOTER || this == SHARED_VOTER_ADDRESS;
        }

        boolean isDiskProblem() {
            return this == OFFLINE_DIRECTORY || this == FULL_DISK;
        }

        /** Returns a clause about the given nodes, such as "brokers 2, 3 are dead". */
        String describe(Set<Integer> nodes) {
            return HealthText.nodes(role, nodes) + " " + (nodes.size() == 1 ? singular : plural);
        }

        /** Returns the name used in events, such as "dead-broker". */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns the brokers whose replicas are unavailable. */
    static Set<Integer> downBrokers(List<NodeProblem> problems) {
        return problems.stream()
                .filter(problem -> problem.kind.isBrokerDown())
                .map(NodeProblem::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the brokers that can't be expected to answer this client for their partitions. */
    static Set<Integer> unusableBrokers(List<NodeProblem> problems) {
        Set<Integer> brokers = downBrokers(problems);
        problems.stream()
                .filter(problem -> problem.kind == Kind.MISSING_LISTENER || problem.kind == Kind.OFFLINE_DIRECTORY)
                .forEach(problem -> brokers.add(problem.node));
        return brokers;
    }

    NodeProblem withAdvice(String other) {
        return new NodeProblem(kind, node, location, other);
    }
}
