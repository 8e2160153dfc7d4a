//RESOURCES experiment-messages*.properties

package scripts.lib.cluster.runtime;

import java.io.*;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.Collections;
import java.util.concurrent.*;
import java.util.function.Consumer;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import scripts.lib.cluster.embedded.ClusterAction;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.network.PausedPorts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.os.RunLock;
import scripts.lib.core.util.Await;
import scripts.lib.steps.killnode.Access;
import scripts.lib.steps.killnode.NodeRuntime;
import scripts.lib.steps.killnode.RuntimeKind;

/** The cluster that an experiment runs on: brings it up, reaches its nodes, and ends only what it started. */
public abstract class ExperimentCluster {
    /** The texts of this package. */
    public static final String MESSAGES = "experiment-messages";

    /** How long the loss and the return of the quorum may take, with Kafka's own timeouts on a slow machine. */
    public static final Duration PATIENCE = Duration.ofMinutes(3);

    /** The options that choose the cluster, and the folder of the run. */
    public record Settings(
            RuntimeKind runtime,
            Optional<Timeouts> timeouts,
            Path dataDir,
            String killCommand,
            String startCommand,
            Path run) {
        public String timeoutsName() {
            return timeouts.orElse(Timeouts.DEFAULT).toString();
        }
    }

    /** Its listener gets all events of the experiment. */
    public final Session session;

    public final PausedPorts pausedPorts = new PausedPorts();
    public final Settings settings;
    public final Messages words;
    /** It ran before (wholly or in part), and is left running. */
    protected boolean found;

    protected boolean newData;
    protected boolean up;
    private ClusterRoles roles = ClusterRoles.CLASSIC;
    private boolean isSilent;

    protected ExperimentCluster(Settings settings, Session session, Messages words) {
        this.settings = settings;
        this.session = session;
        this.words = words;
    }

    /** Has the steps that break and use the cluster say nothing of it. */
    public void silence() {
        isSilent = true;
    }

    /** Returns where the steps that break and use the cluster say what they do. */
    public PrintWriter err() {
        return isSilent ? quiet() : session.err();
    }

    /** Keeps other experiments off the nodes. Returns null for a cluster of the user's own, which may have several. */
    public RunLock reserve() throws IOException, InterruptedException {
        String user = "a " + session.commandName() + " run that writes to " + settings.run;
        return switch (settings.runtime) {
            case EMBEDDED -> LocalCluster.reserve(settings.dataDir, user);
            case DOCKER -> RunLock.ofContainers(user);
            default -> null;
        };
    }

    /** Returns the timeouts with which the experiment starts the nodes. */
    public Timeouts startTimeouts() {
        return settings.timeouts.orElse(Timeouts.DEFAULT);
    }

    /** Returns what one would type for it. */
    public abstract String command();

    /** Has its nodes reach each other by links that can be cut, or refuses it if it runs without. */
    public void needLinks() {
        throw new UnsupportedOperationException(); // whoever asks knows the runtime
    }

    /** Returns when its nodes serve. @param report gets sentences on what was found and done */
    public abstract void up(Consumer<String> report) throws Exception;

    /** Returns the command that ends what this started. */
    public String endCommand() {
        return "";
    }

    /** Ends what this started, or says how to, and deletes the data that this made if no failure may be in it. */
    public void end(boolean isFailed) throws Exception {
        try {
            stop(isFailed);
        } catch (Exception e) {
            nameEnd();
            throw e;
        }
    }

    /** Says that what this started still runs, and the command that ends it. */
    public void nameEnd() {
        session.say("%s", words.text("ended.running", endCommand()));
    }

    /** Ends what this started. After a failure, it keeps all data. */
    protected void stop(boolean isFailed) throws Exception {}

    public boolean isFound() {
        return found;
    }

    /** Returns whether it stays as it is when the experiment is over. */
    public boolean isLeft() {
        return found;
    }

    public boolean isUp() {
        return up;
    }

    /** Returns what is said of a node that is down although nobody ended it. */
    final String ended(String node, String why) {
        return words.text("node.ended", node, Instant.now().truncatedTo(ChronoUnit.SECONDS), why);
    }

    /** Returns which nodes are brokers and which vote, after askRoles(). */
    public ClusterRoles roles() {
        return roles;
    }

    /** Asks the running cluster who is a broker and who votes. */
    public void askRoles() throws Exception {
        try (Admin admin = session.admin()) {
            Set<Integer> brokers = isFound() ? unfencedBrokers(admin) : startedBrokers(admin);
            Set<Integer> voters = QuorumRequests.describe(admin).voters().stream()
                    .map(QuorumInfo.ReplicaState::replicaId)
                    .collect(Collectors.toCollection(TreeSet::new));
            roles = new ClusterRoles(brokers, voters);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                throw new Cli.Exit(2, words.text("external.zookeeper"));
            }
            throw e;
        }
    }

    /** A cluster that was already running may list a retired broker, which the experiment must not use. */
    private static Set<Integer> unfencedBrokers(Admin admin) throws ExecutionException, InterruptedException {
        return new TreeSet<>(ClusterNodes.ids(admin.describeCluster().nodes().get()));
    }

    /** Returns the brokers of a cluster that the experiment has started itself. */
    protected Set<Integer> startedBrokers(Admin admin) throws ExecutionException, InterruptedException {
        return registeredBrokers(admin, session.timeout());
    }

    /** Right after the start, the broker that responds may not know yet that the others have been unfenced. */
    static Set<Integer> registeredBrokers(Admin admin, Duration timeout)
            throws ExecutionException, InterruptedException {
        return new TreeSet<>(ClusterNodes.ids(ClusterNodes.brokers(admin, (int) timeout.toMillis())));
    }

    /** Returns where the nodes' disks are, if this process can read them. */
    public Optional<Path> dataDir() {
        return settings.runtime == RuntimeKind.EMBEDDED ? Optional.of(settings.dataDir) : Optional.empty();
    }

    /** Returns whether it has no records and no groups from before this experiment. */
    public boolean isNew() {
        return newData;
    }

    public boolean isExternal() {
        return settings.runtime == RuntimeKind.EXTERNAL;
    }

    /**
     * Changes the quorum or the version of a node, as 'cluster' does. Returns what that prints.
     *
     * @param node null where the action takes none
     */
    public List<String> change(ClusterAction change, String node) throws Exception {
        throw new UnsupportedOperationException("" + change); // whoever asks knows the runtime
    }

    /** Starts the nodes that a failed {@link #change} left stopped. */
    public void recoverFromChange() throws Exception {}

    /** Returns a sentence on each node that is down although nobody ended it, by its name, as far as that is seen. */
    public Map<String, String> failures() throws Exception {
        return Map.of();
    }

    /** Returns a node's log; nothing where it is not at hand. */
    public List<String> log(int node) throws Exception {
        return List.of();
    }

    /** Passes on the lines of all nodes' logs, with a heading before each log. */
    public void readLogs(LineSink sink) throws Exception {
        for (int node : roles.nodes()) {
            sink.accept(logHeading("node " + node));
            for (String line : log(node)) {
                sink.accept(line);
            }
        }
    }

    static String logHeading(String name) {
        return "==> " + name + " <==";
    }

    public interface LineSink {
        void accept(String line) throws IOException;
    }

    /** Returns what one would type for what a node's log says of the others. */
    public String explainCommand(String node) {
        return "cluster logs " + node + " --explain";
    }

    /** Leaves it to the user, with what a change has stopped that was interrupted. */
    public void leave() throws Exception {}

    /** Returns how kill-node reaches the nodes. It treats any cluster with a command as an external one. */
    public Access access() {
        return isExternal()
                ? new Access(settings.runtime, settings.dataDir, settings.killCommand, settings.startCommand)
                : new Access(settings.runtime, settings.dataDir, null, null);
    }

    /** Returns the options that have a value. */
    public static List<String> options(Object... namesAndValues) {
        List<String> options = new ArrayList<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            if (namesAndValues[i + 1] != null) {
                options.addAll(List.of(namesAndValues[i].toString(), namesAndValues[i + 1].toString()));
            }
        }
        return options;
    }

    public static PrintWriter quiet() {
        return new PrintWriter(Writer.nullWriter());
    }

    /**
     * Returns the connection of a step. A shorter --timeout doesn't apply to it, because a check needs the default
     * time to notice a hung follower, and a local node needs it to shut down.
     *
     * @param command the source that the step's events name
     */
    public Session connection(String command, PrintWriter err, Consumer<Map<String, Object>> listener) {
        return session.forStep(command, err, listener).withTimeoutOfAtLeast(ConnectionOptions.DEFAULT_TIMEOUT);
    }

    /** Returns how long the scenario waits for a condition. A longer --timeout extends that time. */
    public Duration patience() {
        return Collections.max(List.of(PATIENCE, session.timeout()));
    }

    /** Returns what knows its nodes' processes or containers. */
    public NodeRuntime nodeRuntime() throws Exception {
        return control().runtime();
    }

    /** The user's own commands get exactly the time that --timeout gives them. */
    public NodeControl control() throws Exception {
        Session step = isExternal()
                ? session.forStep("kill-node", err(), session.listener())
                : connection("kill-node", err(), session.listener());
        return new NodeControl(access(), step);
    }

    /** Returns the command with which the user can restore these nodes. */
    public String restoreCommand(List<Integer> nodes) {
        Access access = access();
        List<String> arguments =
                new ArrayList<>(nodes.stream().map(String::valueOf).toList());
        arguments.addAll(options("--bootstrap-server", session.addresses()));
        arguments.addAll(options("--command-config", session.clientFile().orElse(null)));
        arguments.addAll(
                switch (access.kind()) {
                    case EMBEDDED -> options("--runtime", access.kind(), "--data-dir", access.dataDir());
                    case DOCKER -> options("--runtime", access.kind());
                    case AUTO, EXTERNAL -> options("--start-command", access.startCommand());
                });
        return Invocation.command("start-node", arguments);
    }

    /** Passes an event of the experiment itself to the listener. */
    public void emit(Record event) {
        session.listener().accept(Cli.newEvent(session.commandName(), event));
    }

    /** Waits for a condition that a text names, as long as a task works on which it depends. */
    public void await(String condition, Future<?> task, Callable<Boolean> test) throws Exception {
        String what = words.text("await." + condition);
        Await.until(
                test,
                patience(),
                task,
                () -> words.text("seen.not", what, patience().toSeconds()));
    }
}
