package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.INCOMPLETE;
import static scripts.lib.core.util.ExitCodes.NO_CONTROLLER;
import static scripts.lib.core.util.ExitCodes.USAGE;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.cli.NodeName;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.util.ExitCodes.Exit;

/** Finds the nodes that the user means. Kafka is asked which node has a role. */
public record Selector(Clients clients, List<Target> known) {
    List<Target> select(List<String> words) throws Exception {
        Set<Target> chosen = new LinkedHashSet<>();
        for (String word : words) {
            switch (word) {
                case "all" -> chosen.addAll(known);
                case "controller" -> chosen.add(named(String.valueOf(findController())));
                case "random" -> {
                    List<Target> running = new ArrayList<>(known);
                    running.removeAll(chosen);
                    running.removeAll(Planner.findGone(clients, known));
                    Collections.shuffle(running);
                    running.stream().findFirst().ifPresent(chosen::add);
                }
                default -> chosen.add(named(word.contains(":") ? String.valueOf(findRole(word)) : word));
            }
        }

        if (chosen.isEmpty()) {
            String message = "Specify a node by its ID, name or role, such as 1, controller or all. To use another"
                    + " command's output, write $(COMMAND), or pipe it and write - as the node.";
            throw new Exit(USAGE, message);
        }
        return List.copyOf(chosen);
    }

    /** With ZooKeeper, describeCluster() names the controller. With KRaft, it names a random broker. */
    private int findController() throws Exception {
        ClusterState state;
        try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.QUORUM)) {
            state = observer.await(now -> now.isConclusive() && now.status() != QuorumStatus.LOST, clients.timeout());
            if (state.status() == QuorumStatus.FAILED) {
                throw observer.quorumError();
            }
        }

        if (state.status() == QuorumStatus.DENIED) {
            throw new Exit(FAILED, Effect.QUORUM_DENIED + " Specify the node by its ID.");
        } else if (state.status() == QuorumStatus.NOT_SHOWN) {
            throw new Exit(INCOMPLETE, ClusterState.HIDDEN_LEADER);
        } else if (state.status() == QuorumStatus.UNSUPPORTED) {
            try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
                return client.admin().describeCluster().controller().get().id();
            }
        }
        String advice = "Run './jbang find-controller' for details.";
        return state.activeQuorum()
                .orElseThrow(() -> new Exit(NO_CONTROLLER, "No active controller was found. " + advice))
                .leader();
    }

    private int findRole(String word) throws Exception {
        String[] roleAndName = word.split(":", 2);
        String name = roleAndName[1];
        try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
            Admin admin = client.admin();
            return switch (roleAndName[0]) {
                case "leader" -> findLeader(admin, name);
                case "coordinator" -> coordinator(admin, name).id();
                case "transaction-coordinator" -> {
                    var transactions = admin.describeTransactions(List.of(name));
                    yield transactions.description(name).get().coordinatorId();
                }
                default -> throw new Exit(USAGE, "'" + word + "' isn't a known role. See --help for the list.");
            };
        } catch (ExecutionException e) {
            if (e.getCause() instanceof org.apache.kafka.common.errors.TimeoutException) {
                throw e;
            }
            boolean isUnknownTopic = e.getCause() instanceof UnknownTopicOrPartitionException;
            String reason = isUnknownTopic ? "The topic doesn't exist." : Failures.reason(e);
            throw new Exit(USAGE, "Couldn't find '" + word + "'. " + reason);
        }
    }

    private static int findLeader(Admin admin, String name) throws Exception {
        String topic = name.replaceFirst("-\\d+$", "");
        var topics = admin.describeTopics(List.of(topic)).allTopicNames().get();
        for (TopicPartitionInfo partition : topics.get(topic).partitions()) {
            if (name.equals(topic + "-" + partition.partition()) && partition.leader() != null) {
                return partition.leader().id();
            }
        }
        throw new Exit(USAGE, "'" + name + "' isn't a partition in the form TOPIC-NUMBER, or has no leader.");
    }

    /** Host names come first, because the host kafka1 needn't run node 1. */
    private Target named(String word) throws Exception {
        var onHost = known.stream()
                .filter(node -> node.host().equalsIgnoreCase(word))
                .toList();
        if (onHost.size() == 1) {
            return onHost.get(0);
        }

        String id = NodeName.toId(word);
        for (Target node : known) {
            if (id.equals(String.valueOf(node.id()))) {
                return node;
            }
        }

        if (known.stream().allMatch(node -> node.state() == Target.State.UNKNOWN) && hasReplicas(id)) {
            String problem = "The cluster doesn't list node " + word + ", although replicas are assigned to it.";
            throw new Exit(FAILED, problem + " The node is down or lacks the listener that you connected to.");
        }
        String nodes =
                known.stream().map(node -> node.id() + " (" + node.name() + ")").collect(joining(", "));
        throw new Exit(USAGE, "There is no node '" + word + "'. The nodes are " + nodes + ".");
    }

    boolean hasReplicas(String id) throws Exception {
        try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
            Admin admin = client.admin();
            return admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .flatMap(partition -> partition.replicas().stream())
                    .anyMatch(replica -> replica.idString().equals(id));
        }
    }

    /** The admin client describes each type of group with a different request. */
    public static Node coordinator(Admin admin, String group) throws ExecutionException, InterruptedException {
        List<String> ids = List.of(group);
        try {
            return admin.describeConsumerGroups(ids).all().get().get(group).coordinator();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof GroupIdNotFoundException) {
                var streams = admin.describeStreamsGroups(ids).describedGroups().get(group);
                var share = admin.describeShareGroups(ids).describedGroups().get(group);
                for (KafkaFuture<Node> other : List.of(
                        streams.thenApply(StreamsGroupDescription::coordinator),
                        share.thenApply(ShareGroupDescription::coordinator))) {
                    try {
                        return other.get();
                    } catch (ExecutionException otherType) {
                        e.addSuppressed(otherType);
                    }
                }
            }
            throw e;
        }
    }
}
