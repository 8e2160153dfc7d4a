package scripts.lib.cluster.runtime;

import java.io.*;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.nio.file.Files;
import java.util.*;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.*;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.cluster.embedded.BrokerProperties;
import scripts.lib.cluster.embedded.ClusterAction;
import scripts.lib.cluster.embedded.ClusterLinks;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.cluster.embedded.DataDirs;
import scripts.lib.cluster.embedded.EmbeddedCluster;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeEnd;
import scripts.lib.cluster.embedded.NodePorts;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.embedded.RunData;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Session;

/** JVMs on this machine: three, or what 'cluster up' made. */
public class ProcessCluster extends ExperimentCluster {
    public BrokerProperties brokerProperties = new BrokerProperties();

    private EmbeddedCluster cluster;
    private Session ofCluster;
    private final Set<String> topics;
    private volatile boolean changing;
    private boolean hasLinks;
    private boolean batchesReplication;
    private ClusterRequest request = ClusterRequest.ANY;
    private Optional<ServerSocket> keptPorts = Optional.empty();

    /**
     * @param topics that experiments of this kind create, by which what they have left is known; none if the folder is
     *     theirs alone, and is emptied first
     */
    public ProcessCluster(Settings settings, Set<String> topics, Session session, Messages words) {
        super(settings, session, words);
        this.topics = topics;
    }

    @Override
    public String command() {
        List<String> command = new ArrayList<>(List.of("cluster", "up"));
        command.addAll(options(
                "--kafka",
                request.kafka(),
                "--nodes",
                request.nodes(),
                "--brokers",
                request.brokers(),
                "--controllers",
                request.controllers()));
        if (batchesReplication) {
            command.add("--batch-replication");
        }
        brokerProperties.toArguments().forEach(argument -> command.add(Invocation.quoteForNotebook(argument)));
        return String.join(" ", command) + (hasLinks ? " --links" : "") + " --timeouts " + settings.timeoutsName();
    }

    /** Makes a new cluster match the request. An existing cluster that differs from it is refused. */
    public ProcessCluster require(ClusterRequest newRequest) {
        // This call rejects an unsupported version before anything starts.
        newRequest.toOptions().make();

        request = newRequest;
        return this;
    }

    /** Makes the followers fetch in batches. Nodes that are already running keep their settings. */
    public void batchReplication() {
        batchesReplication = true;
    }

    private boolean isAnyNodeRunning() {
        return local().nodes().stream().anyMatch(node -> node.process().isPresent());
    }

    @Override
    public void needLinks() {
        boolean keepsExistingCluster =
                !topics.isEmpty() && local().nodes().stream().anyMatch(LocalNode::isFormatted);
        if (keepsExistingCluster) {
            ClusterLinks.requireSupported(local().shape());
        }

        if (isAnyNodeRunning() && !local().links().isEnabled()) {
            throw new Cli.Exit(Cli.REFUSED, words.text("links.missing", clusterCommand("down")));
        }
        hasLinks = true;
    }

    /** Returns true if starting the cluster will create it, so that it won't have any topics or groups. */
    public boolean willBeNew() throws IOException {
        return topics.isEmpty() || !local().hasData() || isLeftByEarlierRun();
    }

    /** Returns the nodes that the cluster will have once it is up. */
    public ClusterShape expectedShape() throws IOException {
        return willBeNew() ? request.toOptions().make() : local().shape();
    }

    private boolean isLeftByEarlierRun() throws IOException {
        return data().run().isPresent() && local().exists() && topics.containsAll(local().topics());
    }

    /** Before Kafka 4.0, a broker with outdated metadata would leave out the brokers that it considers fenced. */
    @Override
    protected Set<Integer> startedBrokers(Admin admin) {
        return new TreeSet<>(ids(local().shape(), NodeSpec::isBroker));
    }

    public static ClusterRoles rolesOf(ClusterShape shape) {
        return new ClusterRoles(ids(shape, NodeSpec::isBroker), ids(shape, NodeSpec::isController));
    }

    private static Set<Integer> ids(ClusterShape shape, Predicate<NodeSpec> role) {
        return shape.nodes().stream().filter(role).map(NodeSpec::id).collect(Collectors.toSet());
    }

    @Override
    public void up(Consumer<String> report) throws Exception {
        releasePorts();
        ClusterSettings options = prepare(report);
        if (options.fresh || !local().hasData()) choosePorts(options, report);
        EmbeddedCluster.Up done;
        try {
            done = cluster.up();
        } catch (Exception e) {
            data().keep(); // what this would have made is gone, and what is there was there before
            throw e;
        }
        up = true;
        keptPorts = NodePorts.keep(cluster.local().shape());
        found = done.ranBefore();
        newData = done.newData();
        session.useOnly(cluster.local().shape().bootstrap(), cluster.local().clientProperties());
        report.accept(describe(done));
        if (batchesReplication) {
            cluster.warnIfBatchingDiffers();
        }
    }

    private void releasePorts() throws IOException {
        if (keptPorts.isPresent()) {
            keptPorts.get().close();
            keptPorts = Optional.empty();
        }
    }

    private String describe(EmbeddedCluster.Up done) {
        if (done.alreadyUp()) return words.text("cluster.found");
        int brokers = cluster.local().shape().brokers().size();
        return words.text(
                found ? "cluster.completed" : "cluster.up", done.took().toMillis() / 1e3, brokers);
    }

    /** Deletes what an earlier lab has left, and notes whose the data is that is made now. */
    ClusterSettings prepare(Consumer<String> report) throws Exception {
        ClusterSettings options = request.toOptions();
        options.timeouts = settings.timeouts().orElse(null); // a cluster that is up may have either
        options.fresh = topics.isEmpty();
        options.links = hasLinks;
        options.brokerProperties = brokerProperties;
        options.batchReplication = batchesReplication;
        ofCluster = connection("cluster", session.err(), session.listener());
        cluster = new EmbeddedCluster(settings.dataDir(), options, ofCluster);
        if (options.fresh) return options;
        deleteLeftData(report);
        if (local().hasData()) {
            requireRequestedCluster();
        } else {
            data().begin(settings.run());
        }
        return options;
    }

    private void requireRequestedCluster() {
        ClusterShape existing = local().shape();
        boolean hasVersion = request.kafka() == null
                || existing.nodes().stream().allMatch(node -> node.kafka().equals(request.kafka()));
        boolean isAnyTopology = request.nodes() == null && request.brokers() == null && request.controllers() == null;
        boolean hasTopology = isAnyTopology
                || rolesOf(existing).equals(rolesOf(request.toOptions().make()));

        if (!hasVersion || !hasTopology) {
            throw new Cli.Exit(
                    Cli.REFUSED, words.text("cluster.different", settings.dataDir(), clusterCommand("delete")));
        }
    }

    /** Chooses other ports for a new cluster where the usual ones are taken, as by the cluster of another user. */
    void choosePorts(ClusterSettings options, Consumer<String> report) {
        int base = NodePorts.findFreeBaseFor(options.make().nodes());
        if (base == NodeSpec.clientPort(1)) return;
        options.portBase = base;
        report.accept(words.text("cluster.ports", base));
    }

    /**
     * Deletes what a lab began and did not delete, since it failed or was killed: its topics and groups would be taken
     * for this one's. Data with topics of others is theirs by now.
     */
    private void deleteLeftData(Consumer<String> report) throws Exception {
        if (isLeftByEarlierRun()) {
            String run = data().run().orElseThrow();
            String size = local().size();
            cluster.down(true);
            cluster.deleteData();
            report.accept(words.text("cluster.deleted", size, run));
        }
        data().keep();
    }

    /** Also when 'cluster up' has taken it over meanwhile. */
    @Override
    public boolean isLeft() {
        try {
            return found || newData && local().hasData() && data().run().isEmpty();
        } catch (IOException unknown) {
            return true;
        }
    }

    @Override
    public Map<String, String> failures() throws IOException {
        Map<String, String> failures = new LinkedHashMap<>();
        for (LocalNode node : changing ? List.<LocalNode>of() : local().nodes()) {
            if (!Files.exists(node.folder)) {
                failures.put(node.name, words.text("node.deleted", node.name, node.folder));
            } else {
                NodeEnd.ofItself(node).ifPresent(why -> failures.put(node.name, ended(node.name, why)));
            }
        }
        return failures;
    }

    private RunData data() {
        return new RunData(local());
    }

    private LocalCluster local() {
        return new LocalCluster(settings.dataDir());
    }

    @Override
    public List<String> log(int node) throws Exception {
        return Files.readAllLines(local().node(node).log);
    }

    /** A node has a second log if its directory was prepared again, for example by a change of the cluster. */
    @Override
    public void readLogs(LineSink sink) throws IOException {
        for (LocalNode node : local().nodes()) {
            for (Path log : List.of(node.previousLog, node.log)) {
                if (Files.exists(log)) {
                    sink.accept(logHeading(node.name + "/" + log.getFileName()));
                    readLines(log, sink);
                }
            }
        }
    }

    /** This reader accepts invalid bytes, because a killed node may have written half a character. */
    private static void readLines(Path log, LineSink sink) throws IOException {
        try (var lines = new BufferedReader(new FileReader(log.toFile(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                sink.accept(line);
            }
        }
    }

    @Override
    public List<String> change(ClusterAction change, String node) throws Exception {
        StringWriter printed = new StringWriter();
        ofCluster.redirectResults(new PrintWriter(printed, true));
        changing = true;
        cluster.change(change, node);
        changing = false;
        return printed.toString().lines().toList();
    }

    @Override
    public void leave() throws Exception {
        releasePorts();
        data().keep();
        ClusterLinks links = local().links();
        if (links.isEnabled()) links.change(rules -> rules.heal(rules.faultedLinks()), ofCluster);
        recoverFromChange();
    }

    @Override
    public void recoverFromChange() throws Exception {
        if (changing) {
            cluster.up();
            changing = false;
            session.say("%s", words.text("change.interrupted"));
        }
    }

    @Override
    public String endCommand() {
        return Invocation.command("cluster", List.of("down", "--data-dir", String.valueOf(settings.dataDir())));
    }

    @Override
    protected void stop(boolean isFailed) throws Exception {
        boolean deletesData = newData && !isFailed;
        releasePorts();
        cluster.down(deletesData);
        up = false;
        if (deletesData) {
            cluster.deleteData();
            data().keep();
        } else {
            sayKept();
        }
    }

    private void sayKept() throws IOException {
        String what = newData ? "cluster.kept" : "cluster.stays";
        String command = clusterCommand(newData ? "up" : "delete");
        session.say("%s", words.text(what, local().size(), local().dataDir, command));
    }

    private String clusterCommand(String action) {
        return DataDirs.command(local().dataDir, action);
    }
}
