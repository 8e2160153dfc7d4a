package scripts.health;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import scripts.health.ClusterPlan.Topology;
import support.PlainCluster;
import support.PlainCluster.Port;
import support.RestartTrial;

/**
 * The ways in which a seed can break a broker. They are injected in this order, so that those that need a working
 * quorum come before those that can destroy it.
 */
enum ClusterFault {
    MISSING_LISTENER,
    SLOW_FOLLOWER,
    DROPPED_INTER_BROKER_LISTENER,
    REQUIRED_LOGIN,
    CLOSED_INTER_BROKER_ADDRESS,
    SHARED_INTER_BROKER_ADDRESS,
    CLOSED_CLIENT_ADDRESS,
    SHARED_CLIENT_ADDRESS,
    EXPIRED_CERTIFICATE,
    HIGHER_MIN_ISR,
    SINGLE_REPLICA,
    TINY_MESSAGE_LIMIT,
    REASSIGNMENT,
    LEFTOVER_THROTTLE,
    FORMER_CONTROLLER_ADDRESSES,
    CLOSED_VOTER_ADDRESS,
    FAILED_DISK,
    DUPLICATE_ID,
    EMPTY_DISK,
    OTHER_CLUSTER,
    STOPPED,
    KILLED,
    PAUSED;

    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final int HIDDEN_FAULT_WEIGHT = 3;
    private static final int BACKLOG_RECORDS = 5_000;

    /** Returns every fault, and repeats those that leave the metadata looking sound. */
    static List<ClusterFault> weighted() {
        List<ClusterFault> faults = new ArrayList<>(List.of(values()));
        for (ClusterFault hidden : List.of(
                MISSING_LISTENER,
                SLOW_FOLLOWER,
                CLOSED_INTER_BROKER_ADDRESS,
                DROPPED_INTER_BROKER_LISTENER,
                FORMER_CONTROLLER_ADDRESSES)) {
            faults.addAll(Collections.nCopies(HIDDEN_FAULT_WEIGHT - 1, hidden));
        }
        return faults;
    }

    boolean fits(Topology topology) {
        return switch (this) {
            case CLOSED_VOTER_ADDRESS, FORMER_CONTROLLER_ADDRESSES -> topology != Topology.DEDICATED_CONTROLLER;
            // The second process needs the fourth set of ports.
            case DUPLICATE_ID -> topology.nodes().size() == 3;
            default -> true;
        };
    }

    /** Returns true if there is no process left that a restart could stop. */
    boolean removesNode() {
        return this == STOPPED || this == KILLED || this == PAUSED || this == OTHER_CLUSTER;
    }

    /** Changes the node's settings before its first start. */
    void configure(SeededCluster cluster, int node) {
        PlainCluster nodes = cluster.nodes;
        int neighbor = node % 3 + 1;
        switch (this) {
            case MISSING_LISTENER -> {
                for (String setting : List.of("listeners", "advertised.listeners")) {
                    String without =
                            nodes.get(node, setting).replace(nodes.listeners(node, cluster.usersPort) + ",", "");
                    nodes.set(node, setting + "=" + without);
                }
            }
            case SLOW_FOLLOWER -> {
                // A broker refuses to wait for longer than its own lag time.
                long waitMs = RestartTrial.REPLICA_LAG_TIME.multipliedBy(2).toMillis();
                nodes.set(
                        node,
                        "replica.fetch.wait.max.ms=" + waitMs,
                        "replica.lag.time.max.ms=" + waitMs,
                        "replica.fetch.min.bytes=50000000");
            }
            case DROPPED_INTER_BROKER_LISTENER -> {
                // The port stays open under another name, because the setup waits for it.
                for (String setting : List.of("listeners", "advertised.listeners")) {
                    nodes.set(node, setting + "=" + nodes.get(node, setting).replace("INTERNAL://", "SPARE://"));
                }
                String protocols = nodes.get(node, PROTOCOLS) + ",SPARE:PLAINTEXT";
                nodes.set(node, PROTOCOLS + "=" + protocols, "inter.broker.listener.name=" + SeededCluster.SETUP_PORT);
            }
            case REQUIRED_LOGIN ->
                nodes.set(
                        node,
                        PROTOCOLS + "="
                                + nodes.get(node, PROTOCOLS).replace("INTERNAL:PLAINTEXT", "INTERNAL:SASL_PLAINTEXT"),
                        "inter.broker.listener.name=" + SeededCluster.SETUP_PORT,
                        "sasl.enabled.mechanisms=PLAIN",
                        "listener.name.internal.plain.sasl.jaas.config=" + PlainLoginModule.class.getName()
                                + " required;");
            case CLOSED_INTER_BROKER_ADDRESS -> cluster.advertise(node, Port.INTERNAL, node, Port.UNUSED);
            case SHARED_INTER_BROKER_ADDRESS -> cluster.advertise(node, Port.INTERNAL, neighbor, Port.INTERNAL);
            case CLOSED_CLIENT_ADDRESS -> cluster.advertise(node, cluster.usersPort, node, Port.UNUSED);
            case SHARED_CLIENT_ADDRESS -> cluster.advertise(node, cluster.usersPort, neighbor, cluster.usersPort);
            case EXPIRED_CERTIFICATE -> nodes.set(node, "ssl.keystore.location=" + cluster.keyStore("expired"));
            case FAILED_DISK -> nodes.set(node, "log.dirs=" + nodes.logDirectory(node) + "," + secondDisk(nodes, node));
            default -> {}
        }
    }

    /** Breaks the running cluster. */
    void inject(SeededCluster cluster, int node) throws Exception {
        PlainCluster nodes = cluster.nodes;
        switch (this) {
            case HIGHER_MIN_ISR -> cluster.setOnTopic("min.insync.replicas", "3");
            case SINGLE_REPLICA -> cluster.createTopic("single-" + node, List.of(List.of(node)));
            case TINY_MESSAGE_LIMIT -> cluster.setOnTopic("max.message.bytes", "20");
            case REASSIGNMENT -> cluster.moveFirstPartitionTo(node);
            case LEFTOVER_THROTTLE -> {
                cluster.setOnTopic("follower.replication.throttled.replicas", "*");
                cluster.setOnBroker(node, "follower.replication.throttled.rate", "1024");
                nodes.stop(node);
                cluster.write(BACKLOG_RECORDS);
                nodes.start(node);
                nodes.awaitBrokers(node);
            }
            case CLOSED_VOTER_ADDRESS -> {
                nodes.stop(node);
                cluster.awaitControllerOtherThan(node);
                cluster.advertise(node, Port.CONTROLLER, node, Port.UNUSED);
                nodes.start(node);
                nodes.awaitBrokers(node);
            }
            case FORMER_CONTROLLER_ADDRESSES -> cluster.forgetFollowingVoters(node);
            case FAILED_DISK -> failSecondDisk(cluster, node);
            case DUPLICATE_ID -> cluster.startTwinOf(node);
            case EMPTY_DISK -> {
                nodes.stop(node);
                nodes.deleteLogDirectory(node);
                nodes.format(node, cluster.clusterId, "");
                nodes.start(node);
            }
            case OTHER_CLUSTER -> {
                nodes.kill(node);
                nodes.deleteLogDirectory(node);
                cluster.startAlone(node);
            }
            case STOPPED -> nodes.stop(node);
            case KILLED -> nodes.kill(node);
            case PAUSED -> nodes.pause(node);
            default -> {}
        }
    }

    /** A broker notices the failure at its next checkpoint of the high watermarks. */
    private static void failSecondDisk(SeededCluster cluster, int node) throws Exception {
        Path disk = secondDisk(cluster.nodes, node);
        Files.move(disk, Path.of(disk + "-removed"));
        Files.createFile(disk);
        cluster.awaitOfflineDirectory(node);
    }

    private static Path secondDisk(PlainCluster nodes, int node) {
        return Path.of(nodes.logDirectory(node) + "-second");
    }
}
