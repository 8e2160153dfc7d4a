package scripts.lib.cluster.embedded;

import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.ByteSize;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;

/** The options of 'cluster up': what a new cluster is made of, and how its nodes run. */
public final class ClusterOptions {
    private static final int MOST = 9;
    private static final int LOWEST_PORT = 1024;
    private static final int HIGHEST_PORT = 63_500; // the last controller's is 1801 above it
    private static final String HEAP = "512m";
    private static final String CONTROLLER_HEAP = "256m";

    @HelpLayout.Group("Options for a new cluster")
    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Create this many combined nodes (default: 3). Each one is both a broker and a controller.")
    public Integer nodes;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description = "Create this many brokers, and run the controllers on separate nodes. If you specify only"
                    + " --controllers, the cluster has 3 brokers.")
    public Integer brokers;

    @Option(
            names = "--controllers",
            paramLabel = "N",
            description = "Create this many dedicated controllers. If you specify only --brokers, the cluster has 3"
                    + " controllers.")
    public Integer controllers;

    @Option(
            names = "--racks",
            paramLabel = "RACK",
            split = ",",
            description = "Assign the brokers to the racks in this comma-separated list, in round-robin order (default:"
                    + " one rack per broker).")
    List<String> racks = List.of();

    @Option(
            names = "--port-base",
            paramLabel = "PORT",
            description = "Use this client port for the first broker, kafka01 (default: 29192). Each subsequent"
                    + " broker's port is 100 higher than the previous one.")
    public Integer portBase;

    @Option(
            names = "--kafka",
            paramLabel = "VERSION",
            description = "Run an older Kafka version (3.3 or later). You can upgrade the cluster later.")
    public String kafka = BrokerJars.OWN;

    @Option(
            names = "--static-quorum",
            description = "Use a static controller quorum, which has a fixed set of voters. Kafka versions before 3.9"
                    + " always use a static quorum.")
    boolean staticQuorum;

    @Option(
            names = "--security",
            paramLabel = "none|tls|sasl|sasl-tls",
            description = "Enable TLS, SCRAM authentication, or both. The cluster is created with three users: admin,"
                    + " producer and consumer.")
    ClusterShape.Security security;

    @Option(
            names = "--expired",
            description = "Give the nodes an expired TLS certificate, so that you can see how clients react.")
    boolean expired;

    @HelpLayout.Group("Options for starting and stopping")
    @Option(
            names = "--timeouts",
            paramLabel = "default|fast",
            description = "Choose between Kafka's default timeouts and shorter ones. With 'fast', outages end sooner."
                    + " If you omit this option, the cluster keeps the timeouts of its running nodes. If"
                    + " no nodes are running, Kafka's defaults apply.")
    public Timeouts timeouts;

    @Option(
            names = "--links",
            description = "Route all traffic to the nodes through a proxy, so that you can inject network partitions"
                    + " and delays. On macOS, you can't combine this option with TLS.")
    public boolean links;

    @Option(
            names = "--batch-replication",
            description = "Make the followers fetch in larger batches, which raises the throughput on a small machine."
                    + " Records are then replicated up to 25 ms later. This option applies only to the nodes that the"
                    + " command starts.")
    public boolean batchReplication;

    @Mixin
    public BrokerProperties brokerProperties = new BrokerProperties();

    /** Leaves the default ports to the user's own cluster, which other commands expect there. */
    public boolean avoidsDefaultPorts;

    @Option(
            names = "--fresh",
            description = "Stop any running nodes and delete their data before 'up' starts the cluster.")
    public boolean fresh;

    @Option(
            names = "--force",
            description = "If lab or failover-matrix is using the cluster, stop that command first. This option applies"
                    + " to 'down', 'delete' and 'up --fresh'.")
    boolean force;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            converter = HeapSize.class,
            description = "Set the heap size of each broker or combined node (default: " + HEAP + ").")
    String heap;

    @Option(
            names = "--controller-heap",
            paramLabel = "SIZE",
            converter = HeapSize.class,
            description = "Set the heap size of each dedicated controller (default: " + CONTROLLER_HEAP + ").")
    String controllerHeap;

    /** Reads the size of a heap, and has 1GB as 1024m, which Java takes. */
    static final class HeapSize implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            long mebibytes = ByteSize.parseBytes(text) >> 20;
            if (mebibytes > 0) return mebibytes + "m";
            throw new TypeConversionException("'" + text + "' is too small for a heap. Use a size such as 512m");
        }
    }

    /** Returns the shape of a cluster that is not there yet. */
    public ClusterShape make() {
        brokerProperties.validate();
        if (portBase != null && (portBase < LOWEST_PORT || portBase > HIGHEST_PORT)) {
            throw new Cli.Exit(2, "--port-base must be between " + LOWEST_PORT + " and " + HIGHEST_PORT + ".");
        }
        Cli.require(!racks.contains(""), "--racks contains an empty rack name. Use a list such as a,b,c.");

        if (BrokerJars.isBefore(kafka, 3, 3)) { // its brokers do not describe the quorum
            throw new Cli.Exit(2, "Kafka " + kafka + " is too old. Choose version 3.3 or later with --kafka.");
        }
        List<NodeSpec> all = new ArrayList<>();
        if (brokers == null && controllers == null) {
            add(all, NodeSpec.Role.COMBINED, count("--nodes", nodes));
        } else if (nodes != null) {
            throw new Cli.Exit(
                    2,
                    "You can't combine --nodes with --brokers or --controllers. Use --nodes for combined nodes, or"
                            + " --brokers and --controllers for separate roles.");
        } else {
            add(all, NodeSpec.Role.BROKER, count("--brokers", brokers));
            add(all, NodeSpec.Role.CONTROLLER, count("--controllers", controllers));
        }
        ClusterShape.Security secured = Objects.requireNonNullElse(security, ClusterShape.Security.NONE);
        Cli.require(!expired || secured.hasTls(), "--expired requires TLS. Add --security tls or --security sasl-tls.");
        Cli.require(
                secured == ClusterShape.Security.NONE || kafka.equals(BrokerJars.OWN),
                "--security works only with Kafka " + BrokerJars.OWN + ". Remove the --kafka option.");
        return new ClusterShape(all, secured);
    }

    private static int count(String option, Integer given) {
        int count = Objects.requireNonNullElse(given, 3);
        if (count < 1 || count > MOST) throw new Cli.Exit(2, option + " must be between 1 and " + MOST + ".");
        return count;
    }

    private void add(List<NodeSpec> all, NodeSpec.Role role, int count) {
        int before = role == NodeSpec.Role.CONTROLLER ? NodeSpec.CONTROLLERS : 0;
        for (int i = 1; i <= count; i++) {
            boolean isVoter = role != NodeSpec.Role.BROKER;
            boolean isDynamic = !staticQuorum && !BrokerJars.isBefore(kafka, 3, 9);
            String directory = isVoter && isDynamic ? Uuid.randomUuid().toString() : "";
            int port = NodeSpec.firstPort(Objects.requireNonNullElse(portBase, NodeSpec.PORT_BASE), before + i);
            all.add(new NodeSpec(before + i, role, port, rack(i), directory, kafka));
        }
    }

    private String rack(int i) {
        return racks.isEmpty() ? "rack" + i : racks.get((i - 1) % racks.size());
    }

    /** Returns how the nodes of a cluster run: as asked, else with the timeouts of those that run. */
    NodeSettings settings(LocalCluster cluster) {
        Timeouts chosen =
                timeouts != null ? timeouts : cluster.runningTimeouts().orElse(Timeouts.DEFAULT);
        return new NodeSettings(
                cluster,
                chosen,
                Objects.requireNonNullElse(heap, HEAP),
                Objects.requireNonNullElse(controllerHeap, CONTROLLER_HEAP),
                cluster.links().isEnabled(),
                batchReplication);
    }

    /** Refuses options that ask for another cluster than the one that is there. */
    void requireSame(ClusterShape there) {
        ClusterShape asked = make();
        boolean isOther = (nodes != null || brokers != null || controllers != null)
                && !roles(asked).equals(roles(there));
        isOther |= !racks.isEmpty() && !racks(asked).equals(racks(there));
        isOther |= staticQuorum && there.isDynamic();
        isOther |= portBase != null && portBase != there.portBase();
        isOther |= !kafka.equals(BrokerJars.OWN)
                && there.nodes().stream().noneMatch(n -> n.kafka().equals(kafka));
        isOther |= expired || security != null && security != there.security();
        if (isOther) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "A cluster with a different configuration already exists (" + there.describe() + ")."
                            + " Run './jbang cluster up' without options to start that cluster. To delete it and"
                            + " create a new one, add --fresh to your command.");
        }
    }

    private static Map<Integer, NodeSpec.Role> roles(ClusterShape shape) {
        return shape.nodes().stream().collect(Collectors.toMap(NodeSpec::id, NodeSpec::role));
    }

    private static List<String> racks(ClusterShape shape) {
        return shape.brokers().stream().map(NodeSpec::rack).toList();
    }
}
