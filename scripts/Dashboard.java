///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//SOURCES sources/Dashboard.sources.java
//DESCRIPTION Serves a live dashboard of the running cluster, even without a quorum

package scripts;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.analysis.report.LiveCluster;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.analysis.report.ReportServer;
import scripts.lib.analysis.report.RunInputs;
import scripts.lib.cluster.embedded.HiddenFaults;
import scripts.lib.cluster.runtime.NodeControl;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.util.Daemons;
import scripts.lib.options.cluster.NodesFolder;
import scripts.lib.steps.killnode.Access;
import scripts.lib.steps.killnode.NodeRuntime;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.watchisr.IsrEvents;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.steps.watchisr.WatchSettings;
import scripts.lib.steps.watchisr.Watcher;

/**
 * Serves the page of {@code report --serve} with the cluster's state beside it: what watch-isr sees, which knows when
 * the metadata is frozen; for every node its port, its process or container and, while there is a quorum, its voter's
 * lag. The cluster is asked once for all readers.
 *
 * <p>Event files that are named are drawn into the same page: a producer's acknowledgements beside the cluster's state.
 *
 * <pre>dashboard
 * dashboard runs/20261123-142300</pre>
 */
@Command(
        name = "dashboard",
        header = {"./jbang dashboard", "./jbang dashboard runs/20261123-142300 --port 0"},
        description = "Serves a live dashboard of the running cluster on 127.0.0.1 until you press Ctrl-C. It"
                + " shows the brokers, the active controller and the topics, and keeps working without a quorum.")
public class Dashboard implements Callable<Integer> {
    private static final Duration METADATA_INTERVAL = Duration.ofMillis(250);

    /** Each snapshot rebuilds the page's data, so the interval grows with the number of partitions. */
    private static final int PARTITIONS_PER_INTERVAL = 2_000;

    @Parameters(
            paramLabel = "RUN",
            arity = "0..*",
            description = "Also show the events from this run directory or these event files. The dashboard picks up"
                    + " new events as they are written. Use '-' to read events from stdin.")
    List<String> inputs = new ArrayList<>();

    @Option(
            names = "--port",
            paramLabel = "N",
            defaultValue = "8060",
            description = "The port to listen on (default: ${DEFAULT-VALUE}). Use 0 for any free port.")
    int port;

    @Mixin
    NodesFolder home = new NodesFolder();

    @Mixin
    Cli.Common common = new Cli.Common();

    private LiveCluster cluster;

    public static void main(String... args) {
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    /** Runs the script without a process and returns the exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Dashboard script = new Dashboard();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        home.connectIfTyped(common);
        if (inputs.isEmpty()) common.requireReachable();
        List<ReportRun> runs =
                inputs.isEmpty() ? List.of(new ReportRun("live")) : RunInputs.open(inputs, RunInputs.Reading.FOLLOWED);
        runs.get(0).isPublic = inputs.isEmpty();
        cluster = new LiveCluster(runs.get(0));
        return ReportServer.serve(runs, port, common, () -> {
            watch("cluster", Duration.ofSeconds(1), () -> watchCluster(runs.get(0)));
            watch("nodes", Duration.ofSeconds(3), this::watchNodes);
            watch(
                    "topics",
                    Duration.ofMillis(500),
                    () -> cluster.watchTopics(clientsFor(runs.get(0), connect("topics", event -> {}))));
        });
    }

    // ---- Each watch has its own thread, so that a slow request delays no other ----

    private void watch(String name, Duration pause, LiveCluster.Poll poll) {
        Consumer<String> warn = problem -> {
            if (common.verbose) {
                common.say("The dashboard can't monitor the %s: %s", name, problem);
            }
        };
        Daemons.start(name, () -> LiveCluster.repeat(pause, poll, warn));
    }

    private void watchCluster(ReportRun run) throws Exception {
        Cli.Common connection = connect("watch-isr", run);
        connection.events = common.events;

        var settings = new WatchSettings(Set.of(), false, METADATA_INTERVAL, false);
        var watcher = new Watcher(() -> clientsFor(run, connection), settings);
        watcher.watchUntil(() -> false, new IsrEvents(connection::emit) {
            @Override
            public void onQuorum(QuorumSample quorum) {
                cluster.updateVoters(quorum);
            }

            @Override
            public void onSnapshot(Snapshot snapshot) {
                super.onSnapshot(snapshot);
                cluster.recordLeaderChanges(snapshot);
                cluster.publish(snapshot);
                watcher.setInterval(
                        METADATA_INTERVAL.multipliedBy(1 + snapshot.total().partitions() / PARTITIONS_PER_INTERVAL));
            }
        });
    }

    /** Watches processes or containers, if they are this machine's. */
    private void watchNodes() throws Exception {
        Cli.Common connection = connect("nodes", event -> {});
        var access = new Access(RuntimeKind.AUTO, home.dataDir, null, null);
        NodeRuntime runtime = new NodeControl(access, connection).runtime();
        while (true) {
            if (!HiddenFaults.areHidden(home.dataDir)) cluster.updateNodes(runtime.name(), runtime.nodes());
            Thread.sleep(300);
        }
    }

    /** A cluster that starts later may need credentials, so every connection can make the run private. */
    private static Clients clientsFor(ReportRun run, Cli.Common connection) {
        Clients clients = connection.clients();
        if (!clients.protocol().equalsIgnoreCase("PLAINTEXT")) {
            run.isPublic = false;
        }
        return clients;
    }

    /** Unless the user chose the brokers, a watch finds them itself, because the cluster may start later. */
    private Cli.Common connect(String source, Consumer<Map<String, Object>> listener) {
        return common.forStep(source, new PrintWriter(Writer.nullWriter()), listener);
    }
}
