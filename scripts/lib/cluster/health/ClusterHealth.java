package scripts.lib.cluster.health;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.forecast.StopEvidence;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.ImpactModel.LinkFaults;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.peers.Mismatch;

/**
 * The result of {@link HealthRules}. It derives the partition problems and the exit code from the cluster's state.
 *
 * @param brokers the IDs of all brokers that are registered or host a replica, in ascending order
 * @param uncertainBrokers the brokers that are neither provably serving nor provably down
 * @param replication what the leaders and the followers showed when they were asked
 * @param blockedTopics the internal topics that the cluster is unable to create
 * @param links the faults of the links between nodes, which are known only for the local cluster
 * @param mismatches the connections that the nodes' settings would prevent under another leader
 * @param uncleanTopics the topics that allow unclean elections
 * @param notes the remarks that don't affect the exit code
 */
public record ClusterHealth(
        QuorumHealth quorum,
        List<Integer> brokers,
        List<NodeProblem> nodeProblems,
        Set<Integer> uncertainBrokers,
        List<PartitionReplicas> partitions,
        Replication replication,
        List<BlockedTopic> blockedTopics,
        List<Unchecked> unchecked,
        Optional<LinkFaults> links,
        List<Mismatch> mismatches,
        Set<String> uncleanTopics,
        List<String> notes) {

    /** The metadata of several clusters can't be combined, so nothing else is reported. */
    static ClusterHealth ofSeparateClusters(List<NodeProblem> problems) {
        var rest =
                Unchecked.of("the nodes and the partitions", "the addresses lead to " + problems.size() + " clusters");
        List<Integer> brokers =
                problems.stream().map(NodeProblem::node).distinct().sorted().toList();
        return new ClusterHealth(
                QuorumHealth.UNKNOWN,
                brokers,
                problems,
                Set.of(),
                List.of(),
                Replication.UNOBSERVED,
                List.of(),
                List.of(rest),
                Optional.empty(),
                List.of(),
                Set.of(),
                List.of());
    }

    StopEvidence toEvidence() {
        int controller = quorum.isKnown() || quorum.isLost() ? quorum.controller() : ImpactModel.ZOOKEEPER;
        var cluster = new ImpactModel(
                quorum.voters(),
                quorum.liveVoters(),
                controller,
                quorum.absentVoters(),
                downBrokers(),
                links.orElse(LinkFaults.NONE));

        // The replicas on a failed disk stay in the ISR until the controller reacts. Two processes with one ID can
        // displace each other from the ISR.
        Set<Integer> doubtful = nodesWithProblem(Set.of(Kind.OFFLINE_DIRECTORY, Kind.DUPLICATE_ID)::contains);
        doubtful.removeAll(downBrokers());
        doubtful.addAll(uncertainBrokers);

        var survey = new StopEvidence.Survey(
                nodesWithProblem(Kind.UNREACHABLE_LEADER::equals), replication.lagging(), replication.unserved());
        return new StopEvidence(
                cluster,
                mismatches,
                partitions,
                uncleanTopics,
                doubtful,
                nodesWithProblem(Kind.MISSING_LISTENER::equals),
                survey);
    }

    /** Returns how many more voters can fail, even if the leader is among them. */
    int spareVoters() {
        int spare = quorum.spareVoters();
        return spare < 0
                ? spare
                : Math.max(0, spare - nodesWithProblem(Kind::hindersElection).size());
    }

    /** Returns the cut links, such as "1->2". A node problem is more useful, so they are omitted if there is one. */
    List<String> unexplainedCuts() {
        return links.filter(known -> nodeProblems.isEmpty()).stream()
                .flatMap(known -> known.cut().stream())
                .map(link -> link.from() + "->" + link.to())
                .sorted()
                .toList();
    }

    /** Returns the brokers whose replicas are unavailable. */
    Set<Integer> downBrokers() {
        return NodeProblem.downBrokers(nodeProblems);
    }

    /** Returns the IDs of all known brokers and controllers. */
    Set<Integer> nodes() {
        Set<Integer> nodes = nodesWithProblem(kind -> true);
        nodes.addAll(brokers);
        nodes.addAll(quorum.voters());
        nodes.addAll(quorum.observers());
        return nodes;
    }

    long topicCount() {
        return partitions.stream().map(PartitionReplicas::topic).distinct().count();
    }

    long reassignmentCount() {
        return partitions.stream().filter(PartitionReplicas::isBeingReassigned).count();
    }

    /** Counts the partitions that are healthy according to the metadata, but whose leaders didn't respond. */
    long unservedCount() {
        Set<Integer> down = downBrokers();
        return partitions.stream()
                .filter(partition -> replication.unserved().contains(partition.partition()))
                .filter(partition -> partition.state(down, !quorum.isLost()) == PartitionState.HEALTHY)
                .count();
    }

    /** Returns the unhealthy partitions, with the most severe first. */
    List<AffectedPartition> partitionProblems() {
        return AffectedPartition.worstFirst(partitions, downBrokers(), !quorum.isLost());
    }

    /** Returns true if there is a problem in the part of the cluster that could be checked. */
    boolean hasProblems() {
        return quorum.isLost()
                || !nodeProblems.isEmpty()
                || !unexplainedCuts().isEmpty()
                || !blockedTopics.isEmpty()
                || !partitionProblems().isEmpty();
    }

    boolean isFullyChecked() {
        return unchecked.isEmpty();
    }

    public int exitCode() {
        if (quorum.isLost()) {
            return Cli.NO_CONTROLLER;
        }
        if (hasProblems()) {
            return Cli.MISSED;
        }
        return isFullyChecked() ? Cli.OK : Cli.INCOMPLETE;
    }

    /** Returns the suggested fix, such as "start node 2". */
    String advice(AffectedPartition problem) {
        PartitionReplicas partition = problem.replicas();
        Set<Integer> down = downBrokers();
        boolean hasLeader = problem.state() != PartitionState.NO_LEADER;
        if (hasLeader && partition.minIsr() > partition.replicas().size()) {
            return "lower min.insync.replicas, or add replicas";
        }

        boolean needsEligibleLeader = !hasLeader && !partition.eligibleLeaders().isEmpty();
        List<Integer> needed = needsEligibleLeader ? partition.eligibleLeaders() : partition.missing(down);

        List<Integer> hiddenLeaders = partition.isr().stream()
                .filter(nodesWithProblem(Kind.MISSING_LISTENER::equals)::contains)
                .toList();
        if (!hasLeader && !hiddenLeaders.isEmpty()) {
            return "add this client's listener to node " + HealthText.joinIds(hiddenLeaders);
        }

        List<Integer> neededButDown = needed.stream().filter(down::contains).toList();
        if (!neededButDown.isEmpty()) {
            if (nodesWithProblem(kind -> kind == Kind.STARTING_BROKER).containsAll(neededButDown)) {
                return "wait for node " + HealthText.joinIds(neededButDown) + " to start";
            }

            boolean areAllDead =
                    nodesWithProblem(kind -> kind == Kind.DEAD_BROKER).containsAll(neededButDown);
            return (areAllDead ? "start node " : "bring back node ") + HealthText.joinIds(neededButDown);
        }
        if (quorum.isLost()) {
            return "start a voter";
        }

        List<Integer> neededWithDiskProblem = needed.stream()
                .filter(nodesWithProblem(Kind::isDiskProblem)::contains)
                .toList();
        if (!neededWithDiskProblem.isEmpty()) {
            return "see to the disk of node " + HealthText.joinIds(neededWithDiskProblem);
        }

        List<Integer> neededTwins = needed.stream()
                .filter(nodesWithProblem(Kind.DUPLICATE_ID::equals)::contains)
                .toList();
        if (!neededTwins.isEmpty()) {
            return "stop the second process of node " + HealthText.joinIds(neededTwins);
        }

        if (nodesWithProblem(Kind.UNREACHABLE_LEADER::equals).contains(partition.leader())) {
            return "correct the inter-broker address of node " + partition.leader();
        }

        if (hasLeader && needed.isEmpty()) {
            return "wait for the reassignment";
        }

        // A client can't determine whether a lagging replica is catching up or is unable to reach its leader.
        return hasLeader
                ? "wait for node " + HealthText.joinIds(needed) + ", or check its link to the leader"
                : "wait for the election";
    }

    Set<Integer> nodesWithProblem(Predicate<Kind> matches) {
        return nodeProblems.stream()
                .filter(problem -> matches.test(problem.kind()))
                .map(NodeProblem::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
