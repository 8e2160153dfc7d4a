//DEPS info.picocli:picocli:4.7.7

package scripts.lib.options.cluster;

import java.util.*;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.HelpLayout;

/** The options of 'cluster up'. */
public final class ClusterOptions {
    @HelpLayout.Group("Options for a new cluster")
    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Create this many combined nodes (default: 3). Each one is both a broker and a controller.")
    Integer nodes;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description = "Create this many brokers, and run the controllers on separate nodes. If you specify only"
                    + " --controllers, the cluster has 3 brokers.")
    Integer brokers;

    @Option(
            names = "--controllers",
            paramLabel = "N",
            description = "Create this many dedicated controllers. If you specify only --brokers, the cluster has 3"
                    + " controllers.")
    Integer controllers;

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
    Integer portBase;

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
    Timeouts timeouts;

    @Option(
            names = "--links",
            description = "Route all traffic to the nodes through a proxy, so that you can inject network partitions"
                    + " and delays. On macOS, you can't combine this option with TLS.")
    boolean links;

    @Option(
            names = "--batch-replication",
            description = "Make the followers fetch in larger batches, which raises the throughput on a small machine."
                    + " Records are then replicated up to 25 ms later. This option applies only to the nodes that the"
                    + " command starts.")
    boolean batchReplication;

    @Mixin
    BrokerPropertyOption brokerProperties = new BrokerPropertyOption();

    @Option(
            names = "--fresh",
            description = "Stop any running nodes and delete their data before 'up' starts the cluster.")
    boolean fresh;

    @Option(
            names = "--force",
            description = "If lab or failover-matrix is using the cluster, stop that command first. This option applies"
                    + " to 'down', 'delete' and 'up --fresh'.")
    boolean force;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            converter = HeapSize.class,
            description = "Set the heap size of each broker or combined node (default: " + ClusterSettings.HEAP + ").")
    String heap;

    @Option(
            names = "--controller-heap",
            paramLabel = "SIZE",
            converter = HeapSize.class,
            description = "Set the heap size of each dedicated controller (default: " + ClusterSettings.CONTROLLER_HEAP
                    + ").")
    String controllerHeap;

    public ClusterSettings toSettings() {
        ClusterSettings settings = new ClusterSettings();
        settings.nodes = nodes;
        settings.brokers = brokers;
        settings.controllers = controllers;
        settings.racks = racks;
        settings.portBase = portBase;
        settings.kafka = kafka;
        settings.staticQuorum = staticQuorum;
        settings.security = security;
        settings.expired = expired;
        settings.timeouts = timeouts;
        settings.links = links;
        settings.batchReplication = batchReplication;
        settings.brokerProperties = brokerProperties.properties();
        settings.fresh = fresh;
        settings.force = force;
        settings.heap = heap;
        settings.controllerHeap = controllerHeap;
        return settings;
    }

    static final class HeapSize implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            String heap = ClusterSettings.inMebibytes(text);
            if (heap.equals("0m")) {
                throw new TypeConversionException("'" + text + "' is too small for a heap. Use a size such as 512m");
            }
            return heap;
        }
    }
}
