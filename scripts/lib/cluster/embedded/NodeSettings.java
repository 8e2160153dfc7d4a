//DEPS org.apache.kafka:kafka_2.13:4.4.0
//DEPS org.apache.kafka:kafka-metadata:4.4.0
//DEPS org.apache.kafka:kafka-raft:4.4.0
//DEPS org.apache.kafka:kafka-server-common:4.4.0

package scripts.lib.cluster.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.metadata.storage.FormatterException;
import org.apache.kafka.raft.*;
import org.apache.kafka.raft.DynamicVoters;
import org.apache.kafka.server.common.KRaftVersion;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Jvm;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.Platform;

/** What the nodes of the embedded cluster start from: settings, options of the JVM, and formatted storage. */
record NodeSettings(
        LocalCluster cluster,
        Timeouts timeouts,
        String heap,
        String controllerHeap,
        boolean hasLinks,
        boolean batchesReplication) {
    /**
     * These timeouts make each outage much shorter. Connecting to a host that is gone, as in Docker, would by
     * itself take 10 s.
     */
    private static final String FAST = """
        broker.session.timeout.ms=3000
        broker.heartbeat.interval.ms=500
        controller.quorum.fetch.timeout.ms=1000
        controller.quorum.election.timeout.ms=500
        controller.quorum.election.backoff.max.ms=300
        socket.connection.setup.timeout.ms=1000
        socket.connection.setup.timeout.max.ms=2000
        """;

    /** A follower that is cut off from a leader alone would else be in its ISR for 30 s. */
    private static final String FAST_LINKS = "replica.lag.time.max.ms=5000\n";

    /**
     * Under load, the followers send far fewer fetch requests. In return, replication can take 25 ms longer. The large
     * responses need socket buffers that the operating system can enlarge.
     *
     * <p>With the short wait and Kafka's default backoff, a partition often stalls for an extra second after a leader
     * change, probably because a fetch reaches the new leader before it has taken over. The shorter backoff matches
     * the average remaining time of a fetch with the default wait.
     */
    private static final String BATCHED_REPLICATION = """
        replica.fetch.backoff.ms=250
        replica.fetch.min.bytes=1048576
        replica.fetch.wait.max.ms=25
        replica.socket.receive.buffer.bytes=-1
        socket.receive.buffer.bytes=-1
        socket.send.buffer.bytes=-1
        """;

    private static final String OF_NODE = """
        process.roles=%s
        node.id=%d
        listeners=%s
        %s\
        """;

    private static final String OF_BROKER = """
        broker.rack=%s
        inter.broker.listener.name=%s
        """;

    private static final String OF_CLUSTER = """
        %s
        controller.listener.names=CONTROLLER
        # The original lab's defaults, with fewer replicas where there are fewer brokers.
        num.partitions=8
        default.replication.factor=%2$d
        min.insync.replicas=%3$d
        offsets.topic.replication.factor=%2$d
        offsets.topic.num.partitions=8
        transaction.state.log.replication.factor=%2$d
        transaction.state.log.min.isr=%3$d
        transaction.state.log.num.partitions=8
        share.coordinator.state.topic.replication.factor=%2$d
        share.coordinator.state.topic.min.isr=%3$d
        group.initial.rebalance.delay.ms=0
        # As in the classic protocol, a group may choose a session timeout below 45 s.
        group.consumer.min.session.timeout.ms=6000
        # For a small machine: no MBeans, and no buffer of 128 MiB for a log cleaner with little to clean.
        metric.reporters=
        metrics.jmx.exclude=.*
        log.cleaner.dedupe.buffer.size=4194304
        """;

    /** Returns a node's server.properties. */
    String properties(LocalNode node) throws IOException {
        NodeSpec spec = node.spec;
        Properties data = new Properties();
        data.put("log.dirs", node.data.toString());
        String text = String.format(Locale.ROOT, OF_NODE, spec.role(), spec.id(), listeners(spec), OwnFiles.text(data));
        if (spec.isBroker()) text += String.format(Locale.ROOT, OF_BROKER, spec.rack(), hasLinks ? "NODES" : "CLIENT");
        String advertised = advertised(spec);
        if (!advertised.isEmpty()) text += "advertised.listeners=" + advertised + "\n";
        text += cluster.security().ofNode(hasLinks);
        if (cluster.shape().security().hasSasl() && cluster.links().routesByClientId()) {
            // A connection starts with the SASL handshake, which has no client ID unless this setting provides one.
            text += "client.id=" + spec.id() + "\n";
        }
        int replicas = Math.min(3, cluster.shape().brokers().size());
        text += String.format(Locale.ROOT, OF_CLUSTER, quorum(), replicas, Math.max(1, replicas - 1));
        if (!Platform.canDeleteTopics()) {
            text += "delete.topic.enable=false\n";
        }
        if (batchesReplication) {
            text += BATCHED_REPLICATION;
        }
        if (timeouts == Timeouts.FAST) text += FAST;
        if (timeouts == Timeouts.FAST && hasLinks) {
            text += FAST_LINKS;
        }

        // If a setting appears twice, the later value applies.
        return text + BrokerProperties.textFor(spec, cluster.dataDir);
    }

    /** Returns true if the node was last started with batched replication. */
    static boolean hasBatchedReplication(LocalNode node) throws IOException {
        return Files.isReadable(node.settings)
                && LocalNode.properties(node.settings).containsKey("replica.fetch.min.bytes");
    }

    private String listeners(NodeSpec node) throws IOException {
        List<String> listeners = new ArrayList<>();
        if (node.isBroker()) listeners.add("CLIENT://" + listenAddress(node, node.port()));
        if (node.isBroker() && hasLinks) listeners.add("NODES://" + listenAddress(node, node.brokerPort()));
        if (node.isController()) listeners.add("CONTROLLER://" + listenAddress(node, node.controllerPort()));
        return String.join(",", listeners);
    }

    /** With links, the forwarder occupies the advertised address, so the node has to listen on another one. */
    private String listenAddress(NodeSpec node, int advertisedPort) throws IOException {
        if (!hasLinks) {
            return "127.0.0.1:" + advertisedPort;
        }

        InetSocketAddress address = cluster.links().routing().orElseThrow().nodeAddress(node.id(), advertisedPort);
        return address.getHostString() + ":" + address.getPort();
    }

    /** Returns where others are told to find a node, if that is not where it listens. */
    private String advertised(NodeSpec node) {
        List<String> listeners = new ArrayList<>();
        if (node.isBroker()) listeners.add("CLIENT://localhost:" + node.port());
        if (node.isBroker() && hasLinks) listeners.add("NODES://localhost:" + node.brokerPort());
        // Before, only the voters' settings said where controllers are.
        boolean canAdvertise = !BrokerJars.isBefore(node.kafka(), 3, 9);
        if (node.isController() && hasLinks && canAdvertise) listeners.add("CONTROLLER://" + controller(node));
        return String.join(",", listeners);
    }

    /** Returns where the other nodes find a controller. */
    private String controller(NodeSpec node) {
        return controllerHost() + ":" + node.controllerPort();
    }

    String controllerHost() {
        return hasLinks ? "localhost" : "127.0.0.1";
    }

    private String quorum() {
        ClusterShape shape = cluster.shape();
        boolean isDynamic = shape.isDynamic();
        String controllers = shape.controllers().stream()
                .map(node -> (isDynamic ? "" : node.id() + "@") + controller(node))
                .collect(Collectors.joining(","));
        return (isDynamic ? "controller.quorum.bootstrap.servers=" : "controller.quorum.voters=") + controllers;
    }

    /** Returns java and its options, but for those that concern the classes. */
    List<String> java(LocalNode node) throws IOException {
        String log = "-Dorg.slf4j.simpleLogger.";
        List<String> options = new ArrayList<>(List.of(
                ClassArchive.java(),
                "-Xmx" + (node.spec.isBroker() ? heap : controllerHeap),
                node.spec.isBroker() ? "-Xms64m" : "-Xms32m",
                // Page faults take a tenth of the CPU time of a start without huge pages, which Linux alone has.
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages",
                "-XX:+ExitOnOutOfMemoryError", // or it would live on without answering
                "-XX:-UsePerfData",
                // The compression codecs load native code, about which the JVM would warn.
                "--enable-native-access=ALL-UNNAMED",
                log + "showDateTime=true",
                log + "dateTimeFormat=yyyy-MM-dd'T'HH:mm:ss.SSSXXX",
                log + "log.org.apache.kafka.common.config.AbstractConfig=warn"));
        boolean encryptsRecords =
                node.spec.isBroker() && cluster.shape().security().hasTls();
        options.addAll(encryptsRecords ? Jvm.OPTIONS_FOR_TLS : Jvm.LIGHTWEIGHT_OPTIONS);
        options.addAll(new ClusterLinks(cluster.dataDir).jvmOptions(node.id));
        return options;
    }

    /** Formats a node's storage, in this process: a JVM for each would take 1.6 s a node. */
    void format(LocalNode node, String clusterId) throws Exception {
        if (!node.spec.kafka().equals(BrokerJars.OWN)) {
            formatByItsTool(node, clusterId);
            return;
        }
        Formatter formatter = new Formatter()
                .setPrintStream(new PrintStream(OutputStream.nullOutputStream()))
                .setClusterId(clusterId)
                .setNodeId(node.id)
                .setControllerListenerName("CONTROLLER")
                .setMetadataLogDirectory(node.data.toString())
                .addDirectory(node.data.toString())
                .setHasDynamicQuorum(cluster.shape().isDynamic())
                .setScramArguments(cluster.security().scramUsers())
                .setAdditionalBootstrapRecords(cluster.security().rights());
        if (!node.spec.directory().isEmpty()) formatter.setInitialControllers(new DynamicVoters(voters()));
        try {
            formatter.run();
        } catch (FormatterException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Notes the first voter of a new cluster as the leader of an epoch before, as a restart finds it: it then has the
     * others elect another at once, who would otherwise wait for an election timeout of more than a second.
     */
    void noteElection(LocalNode node) {
        Set<Integer> ids =
                cluster.shape().controllers().stream().map(NodeSpec::id).collect(Collectors.toCollection(TreeSet::new));
        boolean isVoter = !node.spec.directory().isEmpty();
        if (isVoter && ids.size() > 1 && node.spec.kafka().equals(BrokerJars.OWN)) {
            File file = node.data.resolve("__cluster_metadata-0/quorum-state").toFile();
            int first = ids.iterator().next();
            ElectionState before = ElectionState.withElectedLeader(1, first, Optional.empty(), ids);
            new FileQuorumStateStore(file).writeElectionState(before, KRaftVersion.KRAFT_VERSION_1);
        }
    }

    /** Has an older version format the storage itself: a later one writes what it does not read. */
    private void formatByItsTool(LocalNode node, String clusterId) throws Exception {
        List<String> command = new ArrayList<>(List.of(ClassArchive.java(), "-cp"));
        command.add(BrokerJars.classPath(node.spec.kafka()));
        command.addAll(List.of("kafka.tools.StorageTool", "format", "--cluster-id", clusterId));
        command.addAll(List.of("--config", node.settings.toString()));
        if (!node.spec.directory().isEmpty()) {
            String all = voters().stream().map(DynamicVoter::toString).collect(Collectors.joining(","));
            command.addAll(List.of("--initial-controllers", all));
        } else if (node.spec.isController() && cluster.shape().isDynamic()) {
            command.add("--no-initial-controllers");
        }
        Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
        if (tool.waitFor() != 0) {
            throw new Cli.Exit(1, "Couldn't format the storage for " + node.name + ": " + output.strip());
        }
    }

    private List<DynamicVoter> voters() {
        List<DynamicVoter> voters = new ArrayList<>();
        for (NodeSpec node : cluster.shape().nodes()) {
            if (!node.directory().isEmpty()) {
                Uuid directory = Uuid.fromString(node.directory());
                voters.add(new DynamicVoter(directory, node.id(), controllerHost(), node.controllerPort()));
            }
        }
        return voters;
    }

    /** Returns the id of the cluster that all data is of, or a new one if there is none. */
    String clusterId() throws IOException {
        Map<String, List<String>> found = new TreeMap<>();
        for (LocalNode node : cluster.nodes()) {
            if (node.isFormatted())
                found.computeIfAbsent(node.clusterId(), id -> new ArrayList<>()).add(node.name);
        }
        if (found.size() > 1) {
            throw new Cli.Exit(
                    1,
                    "The nodes in " + cluster.dataDir + " have data from different clusters: " + found + ". Delete the"
                            + " data with --fresh, or choose another directory with --data-dir.");
        }
        return found.keySet().stream()
                .findFirst()
                .orElseGet(() ->
                        LabCluster.HOME_MARK + Uuid.randomUuid().toString().substring(LabCluster.HOME_MARK.length()));
    }
}
