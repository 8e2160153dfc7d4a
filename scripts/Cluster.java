///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka_2.13:4.4.0
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES sources/Cluster.sources.java
// Coursier, which downloads libraries, calls sun.misc.Unsafe, about which the JVM would warn.
//RUNTIME_OPTIONS --sun-misc-unsafe-memory-access=allow
//DESCRIPTION Starts, stops and changes a Kafka cluster on this machine, without Docker

package scripts;

import java.io.*;
import java.io.PrintWriter;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.*;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.ClusterAction;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.cluster.embedded.ClusterStatus;
import scripts.lib.cluster.embedded.DataDirs;
import scripts.lib.cluster.embedded.EmbeddedCluster;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.NodeLog;
import scripts.lib.cluster.embedded.RunData;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.NamedCluster;
import scripts.lib.core.cli.PipeLimitStream;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.options.cluster.ClusterOptions;
import scripts.lib.options.cluster.NodesFolder;

/**
 * The embedded cluster: JVMs of the stock broker on loopback, by default three combined broker and controller nodes
 * (kafka01 to kafka03, ids 1 to 3, client ports 29192, 29292, 29392 unless others are chosen) with a dynamic quorum.
 *
 * <p>A node's folder holds {@code server.properties}, {@code data/}, {@code server.log} and {@code node.json}, the
 * contract with kill-node. {@code .kraft-lab} marks the folder as ours; without it nothing there is touched.
 *
 * <p>Nodes start fast because of a CDS archive of the broker's classes, C1 and the serial collector (figures in
 * docs/results/benchmarks.md). Brokers with TLS also use C2.
 *
 * <pre>cluster up --timeouts fast
 * cluster status
 * cluster down</pre>
 */
@Command(
        name = "cluster",
        header = {"./jbang cluster up --timeouts fast", "./jbang cluster logs kafka02 --explain"},
        description = {
            "Starts, stops and reconfigures a real Kafka cluster on this machine, without Docker. By default, the"
                    + " cluster has three nodes, and each one is both a broker and a controller.",
            "",
            "Actions:",
            "  up                       Start the cluster.",
            "  down                     Stop the cluster and keep its data.",
            "  delete                   Stop the cluster and delete its data.",
            "  status                   Show the state of each node.",
            "  logs NODE                Print the end of a node's server log.",
            "  download                 Download the --kafka version for use offline.",
            "  add-controller           Add a dedicated controller to the quorum.",
            "  remove-controller NODE   Remove a voter from the quorum.",
            "  replace-controller NODE  Delete a voter's data and replace the voter.",
            "  upgrade NODE             Upgrade a node to kraft-lab's Kafka version.",
            "  upgrade-features         Raise the feature levels. You can't undo this."
        })
public class Cluster implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "ACTION",
            converter = ClusterAction.Converter.class,
            description = "Choose one of the actions above.")
    ClusterAction action;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NODE",
            description = "Select a node by ID or name, such as 1 or kafka01.")
    String node;

    @Mixin
    ClusterOptions options = new ClusterOptions();

    @Mixin
    NodesFolder home = new NodesFolder();

    @HelpLayout.Group("Options for logs")
    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            defaultValue = "50",
            description = "Print this many lines (default: ${DEFAULT-VALUE}).")
    int lines;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new lines until you press Ctrl-C.")
    boolean follow;

    @Option(
            names = "--explain",
            description = "Summarize the elections, fencing, leader changes and replica changes in plain sentences. To"
                    + " read a server log from stdin, pass '-' instead of a node.")
    boolean explain;

    @Mixin
    public Cli.Common common = new Cli.Common();

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Cluster script = new Cluster();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        action.requireArguments(node);
        if (action == ClusterAction.LOGS && explain && "-".equals(node)) {
            NodeLog.explain(new PipeLimitStream(System.in), lines, common.out);
            return 0;
        }
        if (action == ClusterAction.DOWNLOAD) {
            String version = BrokerJars.fullVersion(Objects.requireNonNullElse(options.kafka, BrokerJars.OWN));
            BrokerJars.classPath(version);
            common.print("Kafka " + version + " is now available offline.");
            return Cli.OK;
        }

        EmbeddedCluster cluster = new EmbeddedCluster(home.dataDir, options.toSettings(), common);
        Optional<NamedCluster> chosen = NamedCluster.find(common);
        chosen.filter(NamedCluster::isTyped).ifPresent(named -> {
            NodesFolder.requireNotMistakenFor(cluster.local(), named, common);
            if (!cluster.local().exists()) {
                throw Cli.unusedOption(named.origin(), "--port-base and --data-dir choose the local cluster");
            }
        });

        switch (action) {
            case UP -> {
                EmbeddedCluster.Up up = cluster.upWithProgress();
                new RunData(cluster.local()).keep();
                cluster.warnIfBatchingDiffers();
                Optional<NamedCluster> other = chosen.filter(named -> !named.isTyped()
                        && !named.leadsTo(cluster.local().shape().bootstrap()));
                other.ifPresent(named -> common.say(
                        "%s points to another cluster (%s), so commands will connect to that cluster unless"
                                + " you pass -b. Unset the variable to use the local cluster.",
                        named.origin(), named.addresses()));
                common.print(describe(up, cluster.local()));
                suggestDashboard(cluster.local(), other);
            }
            case DOWN -> common.print(Invocation.adapt(cluster.endUnused()));
            case DELETE -> common.print(cluster.deleteUnused());
            case STATUS -> {
                return new ClusterStatus(cluster.local(), common).print() ? 0 : Cli.UNREACHABLE;
            }
            case LOGS -> print(new NodeLog(cluster.local().named(node, action), common.out));
            default -> cluster.change(action, node);
        }
        return 0;
    }

    private void print(NodeLog log) throws Exception {
        if (explain) {
            log.explain(lines);
        } else {
            log.print(lines, follow);
        }
    }

    /** Names the cluster in the command, unless the dashboard would find it anyway. */
    private void suggestDashboard(LocalCluster cluster, Optional<NamedCluster> other) {
        if (common.json) {
            return;
        }

        List<String> options = new ArrayList<>();
        if (!cluster.dataDir.equals(DataDirs.defaultDataDir()) || other.isPresent()) {
            options.addAll(List.of("-b", cluster.shape().bootstrap(), "--data-dir", cluster.dataDir.toString()));
            if (cluster.shape().security() != ClusterShape.Security.NONE) {
                options.addAll(List.of(
                        "--command-config",
                        cluster.dataDir.resolve("client.properties").toString()));
            }
        }

        // The line isn't wrapped, so that the command can be pasted.
        common.err.println(
                "To watch it in a browser, run: " + Invocation.adaptCommand(Invocation.command("dashboard", options)));
    }

    private String describe(EmbeddedCluster.Up up, LocalCluster cluster) {
        String bootstrap = cluster.shape().bootstrap();
        if (cluster.shape().security() != ClusterShape.Security.NONE) {
            common.say(
                    "kraft-lab's commands authenticate as the user admin. For other tools, pass --command-config with"
                            + " client.properties, producer.properties or consumer.properties from %s.",
                    cluster.dataDir);
        }
        if (up.alreadyUp()) return "Already up: " + bootstrap;
        return String.format(Locale.ROOT, "Up in %.1f s: %s", up.took().toMillis() / 1e3, bootstrap);
    }
}
