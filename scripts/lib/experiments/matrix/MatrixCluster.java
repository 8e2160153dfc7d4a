package scripts.lib.experiments.matrix;

import java.io.IOException;
import java.nio.file.Path;
import java.util.*;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.*;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.server.common.EligibleLeaderReplicasVersion;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.cluster.runtime.NodeControl;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.CapturedLogs;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Interrupts;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.NamedCluster;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.os.LivePrograms;
import scripts.lib.core.os.Platform;
import scripts.lib.core.os.RunLock;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.faults.node.CommandEvidence;
import scripts.lib.faults.node.Faults;
import scripts.lib.faults.power.PowerCut;
import scripts.lib.options.checks.StoredOptions;
import scripts.lib.steps.createtopic.Creator;
import scripts.lib.steps.createtopic.TopicLayout;
import scripts.lib.steps.killnode.Access;
import scripts.lib.steps.killnode.Injector;
import scripts.lib.steps.killnode.NodeRuntime;
import scripts.lib.steps.killnode.Planner;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.killnode.Target;

/** The cluster of a matrix: one that was running, or one that the matrix starts beside the user's, and deletes. */
public final class MatrixCluster {
    private static final Set<RuntimeKind> MAY_BE_STARTED = Set.of(RuntimeKind.AUTO, RuntimeKind.EMBEDDED);

    /** What a matrix creates, by the beginnings of the names. */
    private static final List<String> TOPICS = List.of(MatrixFolder.TOPIC);

    private final Messages words = Messages.of("en", ExperimentCluster.MESSAGES);
    private final Cli.Common common;
    private final Access access;
    private final Path run;
    private final Interrupts interrupts = new Interrupts(this::nameCleanup, this::nameUndone);
    private boolean keepsEligibleLeaders;
    /** Keeps others off the nodes until the matrix has ended. */
    private RunLock lock;

    /** The user's own producer, if it takes the place of the lab's. */
    final Optional<ProgramCommand> program;

    /** How it says that a record is stored, if that is asked for. */
    final StoredOptions word;

    /** Whether the nodes of a cluster of its own are started with links that can be cut. */
    public boolean hasLinks;

    ExperimentCluster cluster;
    Faults faults;

    /** Says why the latest run's fault or restart isn't confirmed. */
    Optional<String> doubtAboutFault = Optional.empty();

    /** @param run the folder of the matrix */
    public MatrixCluster(Cli.Common common, Access access, Path run, MatrixChoice options) {
        this.common = common;
        this.access = access;
        program = options.program();
        word = options.own.storedOptions;
        this.run = run.toAbsolutePath().normalize();
        common.patience = Injector.undoPatience(common.options.timeout);
    }

    Admin admin() throws Exception {
        return cluster.session.lastingAdmin();
    }

    void say(String format, Object... args) {
        common.say(format, args);
    }

    void emit(ProgramResult run) {
        common.emit("program-run", run.fields().toArray());
    }

    void emit(MatrixRun run) {
        Object[] fields = run.fields().toArray();
        if (run.cell().kind() == MatrixKind.PRODUCERS) {
            common.emit("matrix-run", fields);
        } else {
            common.emit("consumer-matrix-run", fields);
        }
    }

    // ---- A cluster that is running, or one of its own ----

    /** Returns whether the matrix has started the cluster, and deletes it at the end. */
    boolean isOwn() {
        return !cluster.isFound();
    }

    /** Returns the runtime of the cluster to test, or nothing if the matrix should start its own cluster. */
    public Optional<NodeRuntime> find() throws Exception {
        if (access.isExternal()) {
            Cli.require(access.killCommand() != null && access.startCommand() != null, words.text("external.commands"));
            NodeRuntime external = new NodeControl(access, common).runtime();
            common.requireReachable();
            return Optional.of(external);
        }

        boolean isLocalChosen = common.isTyped("--runtime") && access.kind() != RuntimeKind.AUTO;
        Optional<NamedCluster> named =
                NamedCluster.findOtherThanLab(common).filter(cluster -> cluster.isTyped() || !isLocalChosen);
        Optional<NodeRuntime> running = findRunningLocally();
        if (running.isEmpty() && named.isPresent()) {
            common.requireReachable();
            throw new Cli.Exit(
                    Cli.REFUSED,
                    named.get().describe() + ", which isn't the local cluster. To inject faults into its nodes, specify"
                            + " --kill-command and --start-command.");
        }
        if (running.isEmpty() && !MAY_BE_STARTED.contains(access.kind())) {
            throw new Cli.Exit(
                    Cli.UNREACHABLE,
                    "All of the lab's containers are down. Start them with"
                            + " 'docker compose -f compose/compose.yaml up -d --wait'.");
        }
        Cli.require(
                running.isPresent() || !common.hasChosenClientFile(),
                "--command-config applies only to a running cluster. Start one, or remove the option.");
        return running;
    }

    private Optional<NodeRuntime> findRunningLocally() throws Exception {
        try {
            NodeRuntime runtime = new NodeControl(access, common).runtime();
            return Target.areAllDown(runtime.nodes()) ? Optional.empty() : Optional.of(runtime);
        } catch (Cli.Exit e) {
            if (e.code != Cli.UNREACHABLE || !MAY_BE_STARTED.contains(access.kind())) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Refuses options that name a cluster, because a list of programs runs on new clusters. */
    public static void requireNoneNamed(Cli.Common common, Access access) {
        boolean isNamed =
                NamedCluster.find(common).filter(NamedCluster::isTyped).isPresent();
        Cli.require(
                !isNamed && !access.isExternal() && MAY_BE_STARTED.contains(access.kind()),
                "--programs starts its own clusters. Remove the options that select an existing cluster, such as"
                        + " --bootstrap-server and --kill-command.");
        NamedCluster.warnIfIgnored(common, "--programs");
    }

    private static void requireTopicDeletion() {
        Cli.require(
                Platform.canDeleteTopics(),
                "failover-matrix deletes a topic after each run, which Kafka can't do on Windows. Run the cluster in"
                        + " Docker, or run kraft-lab in WSL 2.");
    }

    /** Uses a cluster that was found, unless another command left a fault there: it would count as a run's own. */
    public void use(NodeRuntime runtime) throws Exception {
        if (runtime.kind() == RuntimeKind.EMBEDDED) {
            requireTopicDeletion();
        }

        List<Target> nodes = runtime.nodes().stream()
                .filter(node -> !node.roles().equals(Target.OBSERVER))
                .toList();
        List<Target> gone = Planner.findGone(common.clients(), nodes);
        for (Target node : nodes) {
            if (gone.contains(node)) {
                String state = node.state() == Target.State.UNKNOWN ? " isn't responding" : " is " + node.state();
                throw new Cli.Exit(
                        Cli.REFUSED,
                        node.name() + state + ", but each run must start with a healthy cluster. Run"
                                + " './jbang start-node all' first.");
            }
        }
        begin(new FoundCluster(settings(runtime.kind(), Optional.empty(), access.dataDir()), connection(), words));
    }

    /** Identifies a running cluster for a later resume. One local cluster is as good as another. */
    public String identity() throws Exception {
        if (!cluster.isExternal()) {
            return "local";
        }
        try (Admin admin = admin()) {
            return admin.describeCluster().clusterId().get();
        }
    }

    /** Names the cluster whose nodes will be broken, and on a terminal leaves time to think better of it. */
    public void announce(boolean isTerminal) throws Exception {
        FoundCluster.announce(cluster.session, words, isTerminal);
    }

    /** Refuses to cut the power of a cluster with other topics than those of a matrix. */
    public void requireOwnTopics() throws Exception {
        try (Admin admin = common.admin()) {
            PowerCut.requireOnly(TOPICS, admin.listTopics().names().get());
        }
    }

    /** Ends the matrix if a node is still down after its start command, because a run needs a healthy cluster. */
    void requireRestarts() throws InterruptedException {
        Optional<String> missing = faults.evidence.describeMissingRestarts();
        if (missing.isPresent()) {
            throw new CommandEvidence.Missing(missing.get());
        }
    }

    void restart(String timeouts) throws Exception {
        end();
        start(Timeouts.valueOf(timeouts.toUpperCase(Locale.ROOT)));
    }

    /** Starts a cluster beside the user's, whose data stays as it is. */
    public void start(Timeouts timeouts) throws Exception {
        requireTopicDeletion();

        common.say("Starting three nodes with %s timeouts ...", timeouts);
        Path folder = access.dataDir().toAbsolutePath().resolveSibling("matrix");
        ExperimentCluster.Settings settings = settings(RuntimeKind.EMBEDDED, Optional.of(timeouts), folder);
        ExperimentCluster own = new ProcessCluster(settings, Set.of(), connection(), words);
        if (hasLinks) own.needLinks();
        begin(own);
        keepsEligibleLeaders = true; // as a new cluster of this version does
    }

    private ExperimentCluster.Settings settings(RuntimeKind kind, Optional<Timeouts> timeouts, Path dataDir) {
        return new ExperimentCluster.Settings(
                kind, timeouts, dataDir, access.killCommand(), access.startCommand(), run);
    }

    private Cli.Common connection() {
        return common.forStep(common.spec.name(), common.err, common.listener);
    }

    private void begin(ExperimentCluster next) throws Exception {
        if (lock == null) lock = next.reserve();
        cluster = next;
        cluster.silence(); // a run reports only what its fault has cost
        faults = new Faults(cluster, TOPICS);
        cluster.up(sentence -> {});
    }

    /** Turns the eligible leader replicas of a cluster of its own on or off. */
    void keepEligibleLeaders(boolean elr) throws Exception {
        if (!isOwn() || elr == keepsEligibleLeaders) return;
        FeatureUpdate update = elr
                ? new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE)
                : new FeatureUpdate((short) 0, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
        try (Admin admin = admin()) {
            admin.updateFeatures(
                            Map.of(EligibleLeaderReplicasVersion.FEATURE_NAME, update), new UpdateFeaturesOptions())
                    .all()
                    .get();
        }
        keepsEligibleLeaders = elr;
    }

    /** Stops a cluster of its own, and deletes its data. */
    public void end() throws Exception {
        if (cluster != null && isOwn() && cluster.isUp()) {
            Thread.interrupted(); // no process stays behind because of it
            cluster.end(false);
        }
    }

    /** Lets others use the nodes. */
    public void release() throws IOException {
        interrupts.close();
        if (lock != null) lock.close();
    }

    private void nameCleanup() {
        common.logs.giveUpAfter(CapturedLogs.TIME_AFTER_CTRL_C);
        common.say("Interrupted. Stopping this run and reverting its fault. Press Ctrl-C again to exit immediately.");
    }

    /** Says what a second Ctrl-C leaves undone. */
    private void nameUndone() {
        LivePrograms.killAll();
        common.logs.giveUpAfter(CapturedLogs.TIME_AFTER_SECOND_CTRL_C);
        common.logs.close();
        if (cluster != null && cluster.isUp()) {
            if (isOwn()) {
                cluster.nameEnd();
            } else {
                faults.nameBroken();
            }
        }
    }

    // ---- What a run needs ----

    /** Creates a topic of three replicas, and waits until it is usable. */
    void createTopic(String topic, int partitions, Map<String, String> configs) throws Exception {
        var layout = new TopicLayout(Optional.of(partitions), Optional.of((short) 3), List.of(), configs);
        var settings = new Creator.Settings(List.of(topic), layout, false, cluster.patience());
        Clients clients = cluster.session.clients();
        try (var client = ConnectedAdmin.open(clients)) {
            new Creator(client, clients, settings, ready -> {}).create();
        }
    }

    /** Returns what a check needs. @param listener gets its findings */
    Session connection(String check, Consumer<Map<String, Object>> listener) {
        return cluster.connection(check, ExperimentCluster.quiet(), listener);
    }

    /** Returns a step whose output and events are discarded. */
    Cli.Common silentStep() {
        return common.forStep("failover-matrix", ExperimentCluster.quiet(), event -> {});
    }
}
