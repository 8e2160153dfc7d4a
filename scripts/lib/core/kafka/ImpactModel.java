package scripts.lib.core.kafka;

import java.util.*;
import java.util.stream.Stream;

/**
 * Predicts whether the quorum and the partitions keep working once the cluster has reacted to a loss of nodes.
 *
 * @param controller the active controller's ID, {@link #NONE} or {@link #ZOOKEEPER}
 * @param caughtUpVoters the voters that have the latest metadata. A voter that lags can't help to commit anything.
 * @param downVoters a combined node can vote while its broker is down, so the two roles are listed separately
 */
public record ImpactModel(
        Collection<Integer> voters,
        Collection<Integer> caughtUpVoters,
        int controller,
        Collection<Integer> downVoters,
        Collection<Integer> downBrokers,
        LinkFaults links) {
    public static final int NONE = -1;

    /** The cluster has no metadata quorum, so the model assumes that it can always elect partition leaders. */
    public static final int ZOOKEEPER = -2;

    /** The connections that the first node opens to the second. The opposite direction is a separate link. */
    public record Link(int from, int to) {}

    /**
     * The links between nodes that are cut, and those that are slow enough to cause timeouts.
     *
     * @param unfitForControl the links on which the first node's settings don't let it reach the second as a controller
     * @param unfitForFetch the same for the second node as a partition's leader
     */
    public record LinkFaults(Set<Link> cut, Set<Link> slow, Set<Link> unfitForControl, Set<Link> unfitForFetch) {
        public static final LinkFaults NONE = new LinkFaults(Set.of(), Set.of(), Set.of(), Set.of());

        /** This is far below every timeout of a local cluster. */
        private static final int MAX_HARMLESS_DELAY_MS = 200;

        /** Parses the lines of a local cluster's links/rules file. Rules for node 0 concern only the clients. */
        public static LinkFaults parse(List<String> rules) {
            Set<Link> cut = new HashSet<>();
            Set<Link> slow = new HashSet<>();
            List<Integer> nodes = new ArrayList<>();
            List<Integer> isolated = new ArrayList<>();
            for (String rule : rules) {
                if (!rule.matches("[a-z]+ [1-9]\\d*( \\d+)*")) {
                    continue;
                }

                String[] words = rule.split(" ");
                List<Integer> numbers =
                        Stream.of(words).skip(1).map(Integer::valueOf).toList();
                switch (words[0]) {
                    case "node" -> nodes.add(numbers.get(0));
                    case "off", "alone" -> isolated.add(numbers.get(0));
                    case "cut" -> cut.add(new Link(numbers.get(0), numbers.get(1)));
                    case "slow" -> {
                        if (numbers.get(2) > MAX_HARMLESS_DELAY_MS) {
                            slow.add(new Link(numbers.get(0), numbers.get(1)));
                        }
                    }
                    default -> throw new IllegalArgumentException("unknown link rule: " + rule);
                }
            }

            for (int node : isolated) {
                nodes.stream()
                        .filter(other -> other != node)
                        .forEach(other -> cut.addAll(List.of(new Link(node, other), new Link(other, node))));
            }
            return new LinkFaults(cut, slow, Set.of(), Set.of());
        }
    }

    /** Returns the model after these nodes have gone down in all of their roles. */
    public ImpactModel without(Collection<Integer> nodes) {
        return new ImpactModel(
                voters, caughtUpVoters, controller, union(downVoters, nodes), union(downBrokers, nodes), links);
    }

    public ImpactModel withDownBrokers(Collection<Integer> brokers) {
        return new ImpactModel(voters, caughtUpVoters, controller, downVoters, brokers, links);
    }

    public ImpactModel withLinks(LinkFaults faults) {
        return new ImpactModel(voters, caughtUpVoters, controller, downVoters, downBrokers, faults);
    }

    /** Returns the worst case, in which every request on a slow link times out. */
    public ImpactModel withSlowLinksCut() {
        return withLinks(
                new LinkFaults(union(links.cut, links.slow), Set.of(), links.unfitForControl, links.unfitForFetch));
    }

    public boolean hasQuorum() {
        return controller == ZOOKEEPER || (controller != NONE && isMajority(connectedVoters()));
    }

    /** A voter with a cut link to the active controller doesn't follow it, but it can follow a new one. */
    public List<Integer> remainingVoters() {
        return voters.stream()
                .filter(id -> (caughtUpVoters.contains(id) || isCut(id, controller)) && !downVoters.contains(id))
                .toList();
    }

    /** Returns the size of the largest group of voters that can follow one controller. */
    public long connectedVoters() {
        if (keepsController()) {
            return support(controller);
        }
        return remainingVoters().stream().mapToLong(this::support).max().orElse(0);
    }

    /**
     * Returns how many replicas of a partition stay in sync, or 0 if the partition goes offline. If several
     * voters can win the election, this is the worst of the outcomes.
     *
     * @param leader the partition's leader, or a negative number if the metadata doesn't name one
     * @param replicas the replicas in the order of their assignment
     */
    public int inSyncReplicas(int leader, List<Integer> isr, List<Integer> replicas) {
        // Kafka replaces a leader with the first in-sync replica of the assignment.
        List<Integer> candidates = Stream.concat(Stream.of(leader), replicas.stream())
                .filter(id -> isr.contains(id) && !downBrokers.contains(id))
                .distinct()
                .toList();
        if (!hasQuorum()) {
            return candidates.contains(leader) ? countFollowing(candidates) : 0;
        }

        // An ISR with several members has a leader. The metadata omits that leader if it lacks the client's
        // listener.
        if (leader < 0 && isr.size() <= 1) {
            return 0;
        }

        // A broker is fenced if it can't reach the active controller.
        return possibleControllers().stream()
                .map(next -> candidates.stream().filter(id -> !isCut(id, next)).toList())
                .mapToInt(this::countFollowing)
                .min()
                .orElse(0);
    }

    /** Counts the first replica, which is the leader, and the replicas that can fetch from it. */
    private int countFollowing(List<Integer> replicas) {
        return (int) replicas.stream()
                .map(id -> new Link(id, replicas.get(0)))
                .filter(link -> !links.cut.contains(link) && !links.unfitForFetch.contains(link))
                .count();
    }

    private List<Integer> possibleControllers() {
        if (controller == ZOOKEEPER || keepsController()) {
            return List.of(controller);
        }
        return remainingVoters().stream().filter(id -> isMajority(support(id))).toList();
    }

    private boolean keepsController() {
        return controller >= 0 && !downVoters.contains(controller) && isMajority(support(controller));
    }

    /** Counts a controller and its followers. To win an election, it must also be able to request their votes. */
    private long support(int candidate) {
        return remainingVoters().stream()
                .filter(id -> !isCut(id, candidate) && (candidate == controller || !isCut(candidate, id)))
                .count();
    }

    private boolean isMajority(long voterCount) {
        return voterCount * 2 > voters.size();
    }

    /** Returns true if a node can't reach the other node's controller. */
    private boolean isCut(int from, int to) {
        return links.cut.contains(new Link(from, to)) || links.unfitForControl.contains(new Link(from, to));
    }

    private static <T> Set<T> union(Collection<T> first, Collection<T> second) {
        Set<T> union = new HashSet<>(first);
        union.addAll(second);
        return union;
    }
}
