package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Node;
import scripts.lib.cluster.health.NodeDiagnosis.ControllerPort;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.peers.Mismatch;
import scripts.lib.core.peers.Peers;

/** Judges a snapshot, without sending anything to the cluster. */
final class HealthRules {
    private final HealthSnapshot snapshot;
    private final List<PartitionReplicas> partitions;
    private final VoterAddresses voters;
    private final List<Mismatch> mismatches;
    private final NodeDiagnosis nodes;

    private HealthRules(HealthSnapshot snapshot) {
        this.snapshot = snapshot;
        partitions = snapshot.topics().partitions();

        Peers peers = snapshot.peers();
        List<Node> responding = snapshot.brokers().stream()
                .filter(BrokerStatus::responds)
                .map(BrokerStatus::node)
                .toList();
        Map<Node, PortState> ports = Peers.withoutBrokers(snapshot.controllerPorts(), responding);
        voters = new VoterAddresses(snapshot.quorum(), peers.portsOf(peers.quorumAddresses(), ports));
        mismatches = peers.findMismatches(ports);

        Map<Integer, ControllerPort> portsByVoter = new TreeMap<>();
        voters.ports()
                .ports()
                .forEach((node, port) -> portsByVoter.put(
                        node.id(), new ControllerPort(Endpoint.address(node), port == PortState.OPEN)));
        nodes = new NodeDiagnosis(new NodeDiagnosis.Evidence(
                snapshot.quorum(),
                node -> QuorumObservation.brokerProgress(snapshot.observation(), node),
                snapshot.brokers(),
                portsByVoter,
                partitions,
                snapshot.withoutListener(),
                snapshot.topics().isComplete()));
    }

    static ClusterHealth judge(HealthSnapshot snapshot, Set<Integer> restarting, KafkaTools tools) {
        return new HealthRules(snapshot).judge(restarting, tools);
    }

    private ClusterHealth judge(Set<Integer> restarting, KafkaTools tools) {
        List<NodeProblem> problems = findNodeProblems();
        var replicas = new ReplicationFindings(partitions, snapshot.survey().evidence(), diagnosedBrokers(problems));
        problems.addAll(replicas.problems());
        problems.replaceAll(tools::addCommand);
        problems.sort(Comparator.comparing(NodeProblem::kind).thenComparing(NodeProblem::node));

        List<Unchecked> unchecked = new ArrayList<>(snapshot.unanswered());
        unchecked.addAll(nodes.unchecked());
        unchecked.addAll(replicas.unchecked());
        Set<Integer> uncertain = new TreeSet<>(nodes.uncertainBrokers());
        uncertain.addAll(replicas.uncertainBrokers());

        return new ClusterHealth(
                snapshot.quorum(),
                nodes.brokers(),
                problems,
                uncertain,
                partitions,
                Replication.of(partitions, snapshot.survey().evidence()),
                snapshot.topics().blocked(),
                unchecked,
                snapshot.links(),
                mismatches,
                snapshot.topics().unclean(),
                findNotes(problems, restarting, tools));
    }

    private List<NodeProblem> findNodeProblems() {
        List<NodeProblem> problems = new ArrayList<>(nodes.problems());
        problems.replaceAll(this::explainReplacedVoter);
        problems.addAll(snapshot.disks());
        snapshot.observation().ifPresent(seen -> problems.addAll(seen.findDuplicateIds()));
        problems.addAll(voters.problems());
        snapshot.survey().addresses().forEach(listener -> problems.addAll(listener.problems()));
        problems.addAll(findMismatchedNodes());
        return problems;
    }

    /** Names the cause of a voter's problem if its node has returned with another disk. */
    private NodeProblem explainReplacedVoter(NodeProblem problem) {
        int node = problem.node();
        return snapshot.observation()
                .map(QuorumObservation::last)
                .filter(quorum -> problem.kind().isVoterProblem()
                        && quorum.replacementOf(node).isPresent())
                .map(quorum -> new NodeProblem(
                        Kind.REPLACED_VOTER,
                        node,
                        quorum.replica(node).directoryId().toString()))
                .orElse(problem);
    }

    /** If a voter's address is wrong for all nodes, only that voter is reported. */
    private List<NodeProblem> findMismatchedNodes() {
        List<Integer> diagnosed =
                voters.problems().stream().map(NodeProblem::node).toList();
        Map<Integer, NodeProblem> firstByNode = new TreeMap<>();
        for (Mismatch mismatch : mismatches) {
            if (!mismatch.isToController() || !diagnosed.contains(mismatch.peer())) {
                String advice = "correct the settings, because " + Cli.printable(mismatch.describe());
                firstByNode.putIfAbsent(
                        mismatch.node(), new NodeProblem(Kind.MISMATCHED_SETTINGS, mismatch.node(), "", advice));
            }
        }
        return List.copyOf(firstByNode.values());
    }

    /** Returns the brokers whose diagnosis already explains why they didn't answer for their partitions. */
    private Set<Integer> diagnosedBrokers(List<NodeProblem> problems) {
        Set<Integer> diagnosed = new TreeSet<>(nodes.uncertainBrokers());
        diagnosed.retainAll(snapshot.brokers().stream().map(BrokerStatus::id).toList());
        diagnosed.addAll(NodeProblem.unusableBrokers(problems));
        return diagnosed;
    }

    private List<String> findNotes(List<NodeProblem> problems, Set<Integer> restarting, KafkaTools tools) {
        HealthSnapshot.Topics topics = snapshot.topics();
        Peers peers = snapshot.peers();
        List<Integer> serving = List.copyOf(peers.settings().keySet());

        List<String> notes = FailoverNotes.of(partitions, serving, topics.withOneReplica(), topics.unclean(), tools);
        notes.addAll(FailoverNotes.aboutPlacement(partitions, snapshot.brokers(), snapshot.quorum(), problems));
        notes.addAll(new Throttles(peers.settings(), restarting).describe(partitions, topics.throttled(), tools));
        notes.addAll(Disagreements.among(peers.settings()));
        voters.assumption().ifPresent(notes::add);

        List<Integer> unread =
                serving.stream().filter(id -> !peers.settingsOf(id).isKnown()).toList();
        if (!unread.isEmpty() && nodes.brokers().size() > 1) {
            notes.add("The settings of " + HealthText.nodes("broker", unread) + " can't be read, so the listeners,"
                    + " the login mechanisms and the controller addresses weren't compared.");
        }
        notes.addAll(new ReplicationNotes(partitions, snapshot.survey()).list(restarting));
        return notes;
    }
}
