package scripts.lib.cluster.embedded;

import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import scripts.lib.core.cli.ByteSize;
import scripts.lib.core.cli.Cli;

/** What a new cluster is made of, and how its nodes run. A null value leaves the choice to the cluster. */
public final class ClusterSettings {
    private static final int MOST = 9;
    private static final int LOWEST_PORT = 1024;
    private static final int HIGHEST_PORT = 63_500; // the last controller's is 1801 above it
    public static final String HEAP = "512m";
    public static final String CONTROLLER_HEAP = "256m";

    public Integer nodes;

    public Integer brokers;

    public Integer controllers;

    public List<String> racks = List.of();

    public Integer portBase;

    public String kafka = BrokerJars.OWN;

    public boolean staticQuorum;

    public ClusterShape.Security security;

    public boolean expired;

    public Timeouts timeouts;

    public boolean links;

    public boolean batchReplication;

    public BrokerProperties brokerProperties = new BrokerProperties();

    /** Leaves the default ports to the user's own cluster, which other commands expect there. */
    public boolean avoidsDefaultPorts;

    public boolean fresh;

    public boolean force;

    public String heap;

    public String controllerHeap;

    /** Returns a size such as 1GB in the form 1024m, which Java accepts for a heap. */
    public static String inMebibytes(String size) {
        return (ByteSize.parseBytes(size) >> 20) + "m";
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
