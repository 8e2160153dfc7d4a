///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
// This file is yours to copy and change. It runs alone in any directory.
// A contribution belongs in scripts/lib/steps/killnode, from which './jbang format' assembles it.
// The formatter notices an edit by this checksum: 83277306
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1
//DEPS org.bitbucket.b_c:jose4j:0.9.7
// This replaces Kafka's older API, which wouldn't find the logger.
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS com.github.docker-java:docker-java-core:3.7.1
//DEPS com.github.docker-java:docker-java-transport-zerodep:3.7.1
// The version of Bouncy Castle that docker-java asks for has a security advisory.
//DEPS org.bouncycastle:bcpkix-jdk18on:1.87
// Without the annotations that docker-java was compiled with, javac prints warnings.
//DEPS org.immutables:value-annotations:2.12.3
// These are the options of the catalog's alias. generators/Catalog.java gives their reasons.
//RUNTIME_OPTIONS -XX:+IgnoreUnrecognizedVMOptions -XX:TieredStopAtLevel=1 -Xlog:disable -XX:+DisplayVMOutputToStderr
// Later runs start from a cache of classes, which the class StartCache creates.
//RUNTIME_OPTIONS "-Dkraft-lab.cache=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:kill-node}.aot"
//RUNTIME_OPTIONS -XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive
//RUNTIME_OPTIONS "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:kill-node}.aot"
//RUNTIME_OPTIONS "-XX:DumpLoadedClassList=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:kill-node}.aot.list"
//DESCRIPTION Kills, stops, pauses or disconnects a node

package scripts;

import module java.base;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;
import static java.util.stream.Collectors.*;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.jr.ob.JSON;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.SyncDockerCmd;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import com.google.common.hash.Hashing;
import com.sun.security.auth.module.UnixSystem;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.net.Proxy;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/**
 * Injects a fault into Kafka nodes. With {@code --restore}, or as start-node, it reverts the fault.
 *
 * <p>A {@link NodeRuntime} reaches the nodes as containers, as local processes, or through the user's own commands.
 * For a container, the essential call is {@code engine.killContainerCmd(id)}, and for a process, it is
 * {@code process.signal("KILL")}. Before that, the {@link Planner} asks Kafka whether the quorum and the partitions
 * would survive.
 *
 * <p>After the script's own code come the Kafka rules and requests that it uses. You can stop reading at
 * "Shared code", which connects to the cluster and lets this file run alone.
 */
@Command(
        name = "kill-node",
        header = {"./jbang kill-node controller --for 30s", "./jbang start-node all"},
        description = {
            "kill-node kills, stops, pauses or disconnects nodes. Before it injects a fault, it predicts the impact on"
                + " the cluster. If the cluster would lose its quorum or a partition would go offline, the command"
                + " changes nothing and exits with code 12. Use --force to inject the fault anyway. A fault that only"
                + " stops acks=all writes doesn't need --force.",
            "",
            "start-node restores nodes after any of these faults, and waits until they have rejoined the quorum, if"
                    + " there is one. To wait for their replicas too, use 'watch-isr --until in-sync'."
        },
        customSynopsis = {"kill-node [OPTION...] NODE...", "       start-node [OPTION...] NODE..."})
public class KillNode implements Callable<Integer> {
    @Parameters(
            paramLabel = "NODE",
            arity = "0..*",
            description = {
                "A node ID such as 1, a name such as kafka01, or one of the following:",
                "controller  the active controller",
                "random      a random running node",
                "all         every node",
                "-           the nodes that stdin names",
                "leader:TOPIC-PARTITION",
                "            the leader of a partition",
                "coordinator:GROUP",
                "            the coordinator of a consumer group",
                "transaction-coordinator:ID",
                "            the coordinator of a transactional ID"
            })
    List<String> targets = List.of();

    @Option(
            names = "--mode",
            paramLabel = "kill|stop|pause|disconnect|isolate",
            description = {
                "The fault to inject (default: kill):",
                "kill        Kill the process with SIGKILL.",
                "stop        Shut the node down cleanly, and wait until it has exited.",
                "pause       Suspend the process.",
                "disconnect  Cut the node off from the other nodes and from clients. This requires Docker, or"
                        + " 'cluster up --links'.",
                "isolate     Cut the node off from the other nodes only. This requires 'cluster up --links'."
            })
    FaultRequest.Mode mode = FaultRequest.Mode.KILL;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "Restore the nodes after this long, or earlier if you press Ctrl-C.")
    Duration lasting;

    @Option(names = "--restore", description = "Restore the nodes instead of injecting a fault, as start-node does.")
    boolean restore;

    @Option(names = "--no-wait", description = "Don't wait for the restored nodes.")
    boolean noWait;

    @Option(
            names = "--dry-run",
            description =
                    "Show what would happen, but change nothing. The exit code is 12 if the fault would be refused.")
    boolean dryRun;

    @Option(
            names = "--force",
            description = "Inject the fault even if the cluster would lose its quorum, a partition would go"
                    + " offline, or the impact is unknown.")
    boolean force;

    @Mixin
    AccessOptions accessOptions = new AccessOptions();

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    Output output = new Output();

    public static void main(String... args) {
        Runner.startJmxEarly();
        ReleasablePipe.install();
        System.exit(run(StandardStream.OUT, StandardStream.ERR, args));
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return new KillNode().runner().run(out, err, args);
    }

    Runner runner() {
        Runner runner = new Runner(this, output, connection);
        output.adaptAdvice = runner::adaptAdviceWithRuntime;
        runner.secretFinder = new ProgramSecrets(output.secrets)::collectTyped;
        runner.limitCleanupTo(
                () -> lasting == null ? Runner.CLEANUP_TIMEOUT : Injector.undoPatience(connection.timeout));
        return runner;
    }

    @Override
    public Integer call() throws Exception {
        accessOptions.warnAboutUnused(output::say);
        Injector injector = accessOptions
                .access()
                .withOtherContainers()
                .open(connection.timeout, connection::useLocalCluster, connection::resolve);
        connection.bootstrapServer = injector.addresses();
        FaultReport report = new FaultReport(output, injector.runtime(), lasting);
        report.announceRuntime();
        if (injector.runtime().kind() == RuntimeKind.EXTERNAL && !dryRun) {
            connection.announceCluster(output::say);
        }

        Duration effectTimeout =
                lasting == null ? connection.timeout : Collections.min(List.of(lasting, connection.timeout));
        FaultRequest fault =
                new FaultRequest(InputParser.expandStdin(targets), mode, force, effectTimeout, lasting != null);
        if (restore) {
            restoreNodes(injector, injector.resolveForRestore(fault.targets()), report);
        } else if (dryRun) {
            Plan plan = injector.preview(fault);
            report.nameContainers(plan.nodes());
            output.emit("forecast", ForecastEvent.of(mode.toString(), plan));
            plan.endDryRun(output::say);
        } else if (lasting == null) {
            Injector.Injection injection = injector.inject(fault, report);
            report.printImpact(injection);
            requireEffect(injection);
        } else {
            injectForAWhile(injector, fault, report);
        }

        return OK;
    }

    private void injectForAWhile(Injector injector, FaultRequest fault, FaultReport report) throws Exception {
        Injector.Injection injection;
        try {
            injection = injector.inject(fault, report);
            report.printImpact(injection);

            // The wait for evidence must not prolong the fault.
            long remainingMs = Math.max(0, lasting.minus(injection.waited()).toMillis());
            output.say("The fault will be undone in %.1f s. Press Ctrl-C to undo it now.", remainingMs / 1e3);
            Thread.sleep(remainingMs);
        } finally {
            injector.restore(injector.affected(), report);
            injector.affected().forEach(report::sayRestored);
        }
        awaitRejoining(injector, injector.affected());
        requireEffect(injection);
    }

    private void awaitRejoining(Injector injector, List<Target> nodes) throws Exception {
        if (!noWait && injector.lacksVoters()) {
            injector.awaitResponses(
                    nodes.stream().filter(node -> !node.isBroker()).toList());
            for (Target node : nodes) {
                injector.runtime().requireAlive(node);
            }
            output.say("There is no quorum yet, and a broker needs one to finish starting. Start more voters.");
        } else if (!noWait) {
            injector.awaitRejoining(nodes);
        }
    }

    private static void requireEffect(Injector.Injection injection) {
        for (Injector.Done done : injection.done()) {
            if (!done.isConfirmed()) {
                throw new Exit(
                        MISSED,
                        "Nothing shows that the kill command has affected "
                                + done.node().label()
                                + ". Check the command. If it takes effect later, increase --timeout and any --for.");
            }
        }
    }

    private void restoreNodes(Injector injector, List<Target> nodes, FaultReport report) throws Exception {
        List<Target> failed = nodes.stream().filter(node -> !node.isRunning()).toList();
        if (failed.isEmpty()) {
            report.sayNothingToRestore();
        }
        failed.forEach(injector.runtime()::requireControl);
        report.nameContainers(failed);

        if (dryRun) {
            if (injector.runtime().canAct()) {
                failed.forEach(injector.runtime()::requireRestorable);
            }
            failed.forEach(node -> output.say("Would restore %s, which is %s.", node.label(), node.state()));
            output.emit("forecast", new ForecastEvent("restore", Target.ids(failed), false, List.of(), List.of()));
            output.say("Nothing was done.");
        } else {
            injector.restore(failed, report);
            try {
                awaitRejoining(injector, nodes);
            } catch (InterruptedException e) {
                throw new Exit(INTERRUPTED, "Interrupted. The nodes keep starting in the background.");
            }
            failed.forEach(report::printRestored);
        }
    }

    // ---- The engine ----

    /** The containers of the lab's Compose file. They are found by label, because others may have the same names. */
    public static class Docker extends DockerEngine implements NodeRuntime {
        private static final String COMPOSE_NETWORK = "kraft-lab_default";
        private static final String ONE_OFF = "/Config/Labels/com.docker.compose.oneoff";
        private static final int SIGKILL_EXIT_CODE = 137;

        final Duration timeout;
        private final Map<Integer, Integer> restartCounts = new ConcurrentHashMap<>();

        Docker(Duration timeout) {
            super(timeout);
            this.timeout = timeout;
        }

        @Override
        public Instant fault(Target node, FaultRequest.Mode mode) {
            JsonNode container = inspect(node);
            String id = container.path("Id").asText();
            String network = networkOf(container);
            Instant at = Instant.now();
            switch (mode) {
                case KILL -> execute(engine.killContainerCmd(id));
                case STOP -> stop(id, Container.gracePeriodOf(container));
                case PAUSE -> execute(engine.pauseContainerCmd(id));
                case DISCONNECT ->
                    execute(engine.disconnectFromNetworkCmd()
                            .withContainerId(id)
                            .withNetworkId(network));
                case ISOLATE -> throw new IllegalArgumentException("Docker can't isolate a node.");
            }

            // The engine's time of exit is more exact, unless the engine has another clock, as in a virtual machine.
            Instant exit =
                    mode == FaultRequest.Mode.KILL ? Container.of(inspect(node)).stoppedAt() : at;
            return exit.isBefore(at) || exit.isAfter(Instant.now()) ? at : exit;
        }

        /** docker-java's command would replace the container's grace period with 10 s. */
        private void stop(String id, Duration gracePeriod) {
            ask(timeout.plus(gracePeriod), () -> send(Request.Method.POST, "/containers/" + id + "/stop"));
        }

        /** Reverts any combination of faults. */
        @Override
        public Instant restore(Target node) {
            JsonNode container = inspect(node);
            String id = container.path("Id").asText();
            if (container.at("/State/Restarting").asBoolean()) {
                throw new Exit(
                        FAILED, "It crashed, and Docker will restart it. See 'docker logs " + node.name() + "'.");
            }

            Instant at = Instant.now();
            if (container.at("/State/Paused").asBoolean()) {
                execute(engine.unpauseContainerCmd(id));
            }
            if (Container.isDisconnected(container)) {
                // The disconnect has removed the published port, and the alias by which the other nodes find this one.
                execute(engine.connectToNetworkCmd()
                        .withContainerId(id)
                        .withNetworkId(networkOf(container))
                        .withContainerNetwork(new ContainerNetwork().withAliases(node.name())));
            }
            if (Container.stateOf(container) == Target.State.DOWN) {
                execute(engine.startContainerCmd(id));
            }
            return at;
        }

        /** A restart policy may have started the container again since the previous call. */
        @Override
        public void requireAlive(Target node) {
            JsonNode container = inspect(node);
            int restarts = container.path("RestartCount").asInt();
            Integer earlier = restartCounts.put(node.id(), restarts);
            if (Container.stateOf(container) == Target.State.DOWN || (earlier != null && restarts > earlier)) {
                throw new Exit(FAILED, node.name() + " exited unexpectedly. See 'docker logs " + node.name() + "'.");
            }
        }

        boolean wasKilled(Target node) {
            return inspect(node).at("/State/ExitCode").asInt() == SIGKILL_EXIT_CODE;
        }

        @Override
        public List<Target> nodes() {
            var nodes = findByLabel(Container.NODE_LABEL).stream().map(this::toTarget);
            return nodes.sorted(Comparator.comparing(Target::id)).toList();
        }

        /** A word such as kafka1 doesn't mean the lab's node 1 if it is the name of another container. */
        @Override
        public String translate(String word) {
            boolean isNickname = !NodeName.toId(word).equals(word)
                    && nodes().stream().noneMatch(node -> node.name().equals(word));
            if (isNickname
                    && listAll().stream().anyMatch(container -> container.name().equals(word))) {
                throw new Exit(USAGE, "The container " + word + " isn't one of the lab's nodes. Use a node's ID.");
            }
            return word;
        }

        @Override
        public RuntimeKind kind() {
            return RuntimeKind.DOCKER;
        }

        @Override
        public void require(FaultRequest.Mode mode) {
            if (mode == FaultRequest.Mode.ISOLATE) {
                throw new Exit(USAGE, "--mode isolate needs " + LINKED_CLUSTER + ".");
            }
        }

        /** Docker reports the network's name as the network mode, but Podman reports "bridge". */
        private static String networkOf(JsonNode container) {
            String mode = container.at("/HostConfig/NetworkMode").asText();
            String original = "bridge".equals(mode) ? COMPOSE_NETWORK : mode;
            JsonNode connected = container.at("/NetworkSettings/Networks");
            return connected.size() == 1 ? connected.fieldNames().next() : original;
        }

        private void execute(SyncDockerCmd<?> command) {
            ask(timeout.plusSeconds(Container.DEFAULT_GRACE_SECONDS), command::exec);
        }

        JsonNode inspect(Target node) {
            List<JsonNode> found = findByLabel(Container.NODE_LABEL + "=" + node.id());
            if (found.isEmpty()) {
                throw new Exit(FAILED, node.name() + " has no container. Run 'docker compose up'.");
            } else if (found.size() > 1) {
                throw new Exit(REFUSED, "Several containers have the labels of " + node.name() + ". Keep only one.");
            }
            return ask(timeout, () -> inspect(found.get(0).path("Id").asText()));
        }

        /** Leaves out the containers of 'docker compose run'. podman-compose doesn't set that label at all. */
        private List<JsonNode> findByLabel(String label) {
            return ask(timeout, () -> inspectAll("com.docker.compose.project=kraft-lab", label)).stream()
                    .filter(found -> !found.at(ONE_OFF).asText().equals("True"))
                    .toList();
        }

        List<Container> listAll() {
            return ask(timeout, this::inspectAll).stream().map(Container::of).toList();
        }

        private Target toTarget(JsonNode container) {
            var variables = container.at("/Config/Env").valueStream().map(JsonNode::asText);
            String roles = variables
                    .filter(variable -> variable.startsWith("KAFKA_PROCESS_ROLES="))
                    .map(variable -> variable.split("=", 2)[1])
                    .collect(joining());

            // The port is published under its own number, on LAB_HOST or else on the engine's machine.
            Iterator<String> ports = container.at("/HostConfig/PortBindings").fieldNames();
            int port = ports.hasNext() ? Integer.parseInt(ports.next().split("\\D")[0]) : -1;
            String engineHost = uri.getScheme().equals("tcp") ? uri.getHost() : "localhost";
            String host = Utils.isBlank(System.getenv("LAB_HOST")) ? engineHost : System.getenv("LAB_HOST");

            int id = container.at("/Config/Labels/" + Container.NODE_LABEL).asInt();
            return new Target(id, Container.of(container).service(), host, port, roles, Container.stateOf(container));
        }
    }

    /** Reaches the nodes from outside Kafka. The methods that change a node return the time of the change. */
    public interface NodeRuntime {
        String LINKED_CLUSTER = "a local cluster that was started with './jbang cluster up --links'";

        RuntimeKind kind();

        List<Target> nodes() throws Exception;

        /** Rejects a mode that this runtime doesn't support. */
        void require(FaultRequest.Mode mode);

        /** Refuses a node that the runtime lists, but can't act on. */
        default void requireControl(Target node) {}

        /** Refuses a fault that couldn't be injected into this node, or couldn't be undone. */
        default void requirePossible(Target node, FaultRequest fault) {}

        /** Refuses a node that couldn't be restored. */
        default void requireRestorable(Target node) {}

        /** Returns false if the user has given no way to reach the nodes, which is enough for a forecast. */
        default boolean canAct() {
            return true;
        }

        /** Replaces a name that only this runtime knows with the node's ID. */
        default String translate(String word) {
            return word;
        }

        Instant fault(Target node, FaultRequest.Mode mode) throws Exception;

        Instant restore(Target node) throws Exception;

        /** Fails if it is known that a restored node has exited again. */
        default void requireAlive(Target node) throws IOException {}

        /** Returns the faults of the links between nodes, or nothing if the runtime can't see the links. */
        default Optional<ImpactModel.LinkFaults> linkFaults() throws IOException {
            return Optional.of(ImpactModel.LinkFaults.NONE);
        }

        /** Returns the released name of the runtime in events. */
        default String name() {
            return kind() == RuntimeKind.EXTERNAL ? "hooks" : kind().name().toLowerCase(Locale.ROOT);
        }
    }

    /** The ways in which the nodes can run. */
    public enum RuntimeKind {
        AUTO,
        EMBEDDED,
        DOCKER,
        EXTERNAL
    }

    /** The containers of a cluster that kraft-lab didn't start. They are never removed or recreated. */
    static final class OtherContainers extends Docker {
        /** Matches a container's ID, followed by its node's ID, host, port and roles. */
        private static final Pattern REMEMBERED_NODE =
                Pattern.compile("([^; ]+) (\\d{1,9}) (\\S+) (\\d{1,5}) ([a-z,]*)");

        private final Clients clients;
        private final Path memoryFile;
        final ContainerSearch search;
        private List<Placement> placements;

        OtherContainers(Clients clients, Path dataDir) {
            super(clients.timeout());
            this.clients = clients;
            memoryFile = dataDir.resolveSibling("containers.properties");
            search = new ContainerSearch(listAll(), Endpoint.parse(clients.addresses()), recall());
        }

        boolean isEngineLocal() {
            return !uri.getScheme().equals("tcp") || Container.isOnThisMachine(uri.getHost());
        }

        @Override
        public List<Target> nodes() {
            if (placements == null) {
                placements = search.place(askKafka());
            }
            return placements.stream().map(Placement::node).toList();
        }

        /** A broker that was started without a quorum doesn't respond, but the others must still be startable. */
        private List<Target> askKafka() {
            try {
                boolean isAnyRunning =
                        search.atBootstrap().anyMatch(container -> container.state() == Target.State.RUNNING);
                return isAnyRunning ? new External(clients, null, null).nodes() : List.of();
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            } catch (Contact.Unreachable e) {
                if (search.place(List.of()).stream()
                        .allMatch(placement -> placement.node().isRunning())) {
                    throw e;
                }
                return List.of();
            }
        }

        @Override
        public void require(FaultRequest.Mode mode) {
            super.require(mode);
            if (mode == FaultRequest.Mode.DISCONNECT) {
                throw new Exit(USAGE, "--mode disconnect works only on the lab's own containers. Use --mode pause.");
            }
        }

        @Override
        public void requireControl(Target node) {
            Container container = containerOf(node);
            if (node.state() == Target.State.DOWN
                    && node.isBroker()
                    && Endpoint.knock(node.toNode()) == PortState.OPEN) {
                String problem =
                        "The container " + container.name() + " is stopped, and another program uses its port.";
                throw Placement.refusal(problem, List.of());
            }
        }

        @Override
        public void requirePossible(Target node, FaultRequest fault) {
            JsonNode settings = inspect(node).path("HostConfig");
            boolean isPortChosen = containerOf(node).publishes(node.toNode())
                    && Container.portsOf(settings.path("PortBindings")).noneMatch(port -> port.port() == node.port());
            boolean isRemovedAtExit = settings.path("AutoRemove").asBoolean();
            if (fault.mode() != FaultRequest.Mode.PAUSE && (isRemovedAtExit || (isPortChosen && !fault.isForced()))) {
                String problem = isRemovedAtExit
                        ? " was started with --rm, so Docker would delete it."
                        : " has a port that Docker chose and may change, so this fault needs --force.";
                throw new Exit(REFUSED, "The container " + node.name() + problem + " Use --mode pause.");
            }
        }

        @Override
        public String translate(String word) {
            return word.equals("controller") ? word : search.translate(word, placements);
        }

        @Override
        public Instant fault(Target node, FaultRequest.Mode mode) {
            remember();
            return super.fault(node, mode);
        }

        @Override
        public Optional<ImpactModel.LinkFaults> linkFaults() {
            return Optional.empty();
        }

        @Override
        JsonNode inspect(Target node) {
            String id = containerOf(node).id();
            return ask(timeout, () -> inspect(id));
        }

        Container containerOf(Target node) {
            return placements.stream()
                    .filter(each -> each.node().id() == node.id())
                    .findAny()
                    .orElseThrow()
                    .container();
        }

        /** Before version 4.0, Kafka forgets a dead broker's address, and a stopped cluster can't be asked at all. */
        private void remember() {
            String cluster = placements.stream()
                    .filter(Placement::isCertain)
                    .map(each -> String.join(
                            " ",
                            each.container().id(),
                            each.node().toNode().idString(),
                            each.node().host(),
                            String.valueOf(each.node().port()),
                            each.node().roles()))
                    .collect(joining(";"));
            Properties memory = readMemory();
            nodes().stream().filter(Target::isBroker).forEach(node -> memory.put(String.valueOf(node.port()), cluster));

            memoryFile.toAbsolutePath().getParent().toFile().mkdirs();
            try (OutputStream out = Files.newOutputStream(memoryFile)) {
                memory.store(out, "For each port of a broker, the containers of its cluster");
            } catch (IOException e) {
                throw new Exit(FAILED, "Cannot write " + memoryFile + ": " + Failures.reason(e) + ". Fix that first.");
            }
        }

        private Map<String, Target> recall() {
            Properties memory = readMemory();
            String cluster = Endpoint.parse(clients.addresses()).stream()
                    .map(address -> memory.getProperty(String.valueOf(address.port())))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse("");

            Map<String, Target> nodes = new HashMap<>();
            REMEMBERED_NODE.matcher(cluster).results().forEach(entry -> {
                Node node =
                        new Node(Integer.parseInt(entry.group(2)), entry.group(3), Integer.parseInt(entry.group(4)));
                nodes.put(entry.group(1), External.target(node, entry.group(5)));
            });
            return nodes;
        }

        private Properties readMemory() {
            try {
                return TextDecoder.parseProperties(Files.readAllBytes(memoryFile));
            } catch (IOException | IllegalArgumentException missingOrDamaged) {
                return new Properties();
            }
        }
    }

    /**
     * Decides which container runs which node. A running container proves that by publishing the node's port. A
     * stopped one must also belong to the cluster's project, because other projects may have used the same port.
     *
     * @param remembered the nodes at the time of the latest fault, by the IDs of their containers
     */
    record ContainerSearch(List<Container> all, List<Node> bootstrap, Map<String, Target> remembered) {
        Stream<Container> atBootstrap() {
            return all.stream().filter(container -> bootstrap.stream().anyMatch(container::publishes));
        }

        /** Returns a container that has a bootstrap port now, or else the last one that had such a port. */
        Optional<Container> latest() {
            return atBootstrap().max(Comparator.comparing(Container::isLive).thenComparing(Container::stoppedAt));
        }

        /** Places the nodes that Kafka lists, and adds the stopped ones that it has forgotten. */
        List<Placement> place(List<Target> listed) {
            List<Container> own = inOwnProjects();
            Map<Integer, Placement> byId = new TreeMap<>();
            listed.forEach(
                    node -> byId.put(node.id(), node.isBroker() ? placeBroker(node, own) : placeVoter(node, own)));

            for (Container container : own) {
                Target earlier = remembered.get(container.id());
                if (earlier != null && countNodesIn(container, byId) == 0 && isVacant(earlier.id(), byId)) {
                    byId.put(earlier.id(), new Placement(earlier, List.of(container)));
                }
            }
            for (Container container : own) {
                if (container.state() != Target.State.RUNNING && countNodesIn(container, byId) == 0) {
                    brokerIn(container, guessId(container, byId), "")
                            .map(node -> placeBroker(node, own))
                            .filter(guess ->
                                    guess.candidates().stream().allMatch(each -> countNodesIn(each, byId) == 0))
                            .ifPresent(guess -> byId.put(guess.node().id(), guess));
                }
            }

            // A container with the ports of several nodes is a proxy, or the nodes advertise a wrong address.
            return byId.values().stream()
                    .map(each -> each.candidates().size() == 1
                                    && countNodesIn(each.candidates().get(0), byId) == 1
                            ? each.confirmed()
                            : each)
                    .toList();
        }

        /** The container kafka1 needn't run node 1, so its name stands only for the node that was placed in it. */
        String translate(String word, List<Placement> placements) {
            Predicate<Placement> hasId =
                    each -> word.equals(String.valueOf(each.node().id()));
            boolean isFullName = placements.stream().noneMatch(hasId)
                    && all.stream().anyMatch(each -> each.name().equals(word));
            Predicate<Container> isNamed = each -> isFullName
                    ? each.name().equals(word)
                    : each.hostNames().stream().anyMatch(word::equalsIgnoreCase);
            List<Placement> meant = placements.stream()
                    .filter(hasId.or(each -> each.candidates().stream().anyMatch(isNamed)))
                    .toList();

            if (meant.size() == 1) {
                return String.valueOf(meant.get(0).node().id());
            } else if (meant.isEmpty()
                    && (word.matches("all|random") || all.stream().noneMatch(isNamed))) {
                return word;
            }
            String problem = meant.isEmpty() ? "names a container that runs no known node" : "matches several nodes";
            throw new Exit(USAGE, "'" + word + "' " + problem + ". Use a name that 'nodes --runtime docker' lists.");
        }

        private List<Container> inOwnProjects() {
            Container latest = latest().orElseThrow();
            List<Container> current = atBootstrap()
                    .filter(each -> each.isLive() == latest.isLive())
                    .toList();
            if (!latest.isLive() && remembered.containsKey(latest.id())) {
                current = List.of(latest);
            }

            Set<String> projects = current.stream().map(Container::project).collect(toSet());
            if (projects.size() > 1) {
                throw Placement.refusal("The cluster's ports belong to containers of several projects.", current);
            } else if (!latest.isLive() && !remembered.isEmpty() && !remembered.containsKey(latest.id())) {
                throw Placement.refusal(
                        "The stopped containers with these ports aren't those of the latest fault.", current);
            }
            return all.stream()
                    .filter(container -> projects.contains(container.project()))
                    .toList();
        }

        private Placement placeBroker(Target node, List<Container> own) {
            List<Container> atPort = own.stream()
                    .filter(container -> container.publishes(node.toNode()) || hasRun(container, node))
                    .toList();
            List<Container> live = atPort.stream().filter(Container::isLive).toList();
            return new Placement(node, live.isEmpty() ? atPort : live);
        }

        /** A stopped container shows no port if Docker chose it, or if the engine can't inspect the container. */
        private boolean hasRun(Container container, Target node) {
            Target earlier = remembered.get(container.id());
            return !container.isLive() && earlier != null && earlier.id() == node.id() && earlier.port() == node.port();
        }

        /** A controller's port is rarely published, but the other nodes reach it by its container's name. */
        private Placement placeVoter(Target voter, List<Container> own) {
            List<Container> named = own.stream()
                    .filter(container -> container.hostNames().contains(voter.host()))
                    .toList();
            Target node = named.stream()
                    .flatMap(container -> brokerIn(container, voter.id(), "broker,controller")
                            .or(() -> Optional.ofNullable(remembered.get(container.id())))
                            .stream())
                    .filter(found -> found.id() == voter.id())
                    .findAny()
                    .orElse(voter);
            return named.isEmpty() ? placeBroker(voter, own) : new Placement(node, named);
        }

        /** A stopped broker of which nothing is known gets the number of its service, or else the next free one. */
        private static int guessId(Container container, Map<Integer, Placement> byId) {
            Matcher number = Pattern.compile("\\d{1,9}$").matcher(container.service());
            int id = number.find() ? Integer.parseInt(number.group()) : 1;
            while (!isVacant(id, byId)) {
                id++;
            }
            return id;
        }

        private static boolean isVacant(int id, Map<Integer, Placement> byId) {
            return !byId.containsKey(id)
                    || (byId.get(id).candidates().isEmpty()
                            && !byId.get(id).node().isBroker());
        }

        private Optional<Target> brokerIn(Container container, int id, String roles) {
            return bootstrap.stream()
                    .filter(container::publishes)
                    .findFirst()
                    .map(address -> External.target(new Node(id, address.host(), address.port()), roles));
        }

        private static long countNodesIn(Container container, Map<Integer, Placement> byId) {
            return byId.values().stream()
                    .filter(placement -> placement.candidates().contains(container))
                    .count();
        }
    }

    /** A node, and the containers that may run it. The node's state is unknown until one of them is confirmed. */
    record Placement(Target node, List<Container> candidates) {
        Placement confirmed() {
            Container only = candidates.get(0);
            return new Placement(
                    new Target(node.id(), only.name(), node.host(), node.port(), node.roles(), only.state()),
                    candidates);
        }

        boolean isCertain() {
            return node.state() != Target.State.UNKNOWN;
        }

        Container container() {
            if (!isCertain()) {
                String address = node.port() < 0 ? "" : " at " + Endpoint.address(node.toNode());
                String problem = candidates.isEmpty()
                        ? "No container on this machine matches node " + node.id() + address + "."
                        : "The container of node " + node.id() + address + " is ambiguous.";
                throw refusal(problem, candidates);
            }
            return candidates.get(0);
        }

        static Exit refusal(String problem, List<Container> candidates) {
            String names = candidates.stream().map(Container::name).collect(joining(", ", " (", ")"));
            return new Exit(
                    REFUSED,
                    problem + " Choose the container yourself" + (candidates.isEmpty() ? "" : names)
                            + ", with --kill-command 'docker kill CONTAINER' or --start-command 'docker start"
                            + " CONTAINER' instead of --runtime docker.");
        }
    }

    /**
     * A container, whether or not it is running.
     *
     * @param project the Compose project. Without one, containers with the same network and image belong together.
     * @param ports the TCP ports on this machine. An empty host stands for all of its addresses.
     */
    record Container(
            String id,
            String name,
            String project,
            String service,
            List<String> hostNames,
            List<Node> ports,
            Target.State state,
            Instant stoppedAt) {
        static final String NODE_LABEL = "kraft-lab.node";

        /** If a container sets no grace period, the engine's default is at most this long. */
        static final int DEFAULT_GRACE_SECONDS = 30;

        static Container of(JsonNode found) {
            String name = found.path("Name").asText().replaceFirst("^/", "");
            String service =
                    found.at("/Config/Labels/com.docker.compose.service").asText(name);
            String origin = found.at("/Config/Image").asText() + " on the network "
                    + found.at("/HostConfig/NetworkMode").asText();
            List<String> hostNames = new ArrayList<>(
                    List.of(name, service, found.at("/Config/Hostname").asText(name)));
            for (JsonNode network : found.at("/NetworkSettings/Networks")) {
                network.path("Aliases").forEach(alias -> hostNames.add(alias.asText()));
            }

            // A port that Docker has chosen is known only while the container runs.
            var ports = Stream.of(found.at("/HostConfig/PortBindings"), found.at("/NetworkSettings/Ports"));
            return new Container(
                    found.path("Id").asText(),
                    name,
                    found.at("/Config/Labels/com.docker.compose.project").asText(origin),
                    service,
                    hostNames,
                    ports.flatMap(Container::portsOf).toList(),
                    stateOf(found),
                    Instant.parse(found.at("/State/FinishedAt").asText(Instant.EPOCH.toString())));
        }

        /** A negative value tells Docker to wait without a limit. */
        static Duration gracePeriodOf(JsonNode found) {
            int seconds = found.at("/Config/StopTimeout").asInt(DEFAULT_GRACE_SECONDS);
            return Duration.ofSeconds(seconds < 0 ? Integer.MAX_VALUE : seconds);
        }

        /** Leaves out a binding with a range, 0 or no number, because those let Docker choose the port. */
        static Stream<Node> portsOf(JsonNode bindings) {
            return bindings.propertyStream()
                    .filter(port -> !port.getKey().matches(".*/(udp|sctp)"))
                    .flatMap(port -> port.getValue().valueStream())
                    .filter(binding -> binding.path("HostPort").asText().matches("[1-9]\\d{0,4}"))
                    .map(binding -> new Node(
                            -1,
                            binding.path("HostIp").asText("").replaceFirst("^[0.:]+$", ""),
                            binding.path("HostPort").asInt()));
        }

        boolean isLive() {
            return state != Target.State.DOWN;
        }

        boolean publishes(Node address) {
            return ports.stream()
                    .filter(port -> port.port() == address.port() && isOnThisMachine(address.host()))
                    .anyMatch(port ->
                            port.host().isEmpty() || resolve(address.host()).containsAll(resolve(port.host())));
        }

        static boolean isOnThisMachine(String host) {
            try {
                for (InetAddress address : resolve(host)) {
                    if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                        return true;
                    }
                }
                return false;
            } catch (SocketException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static List<InetAddress> resolve(String host) {
            try {
                return List.of(InetAddress.getAllByName(host));
            } catch (UnknownHostException e) {
                return List.of();
            }
        }

        /** Between the attempts of a restart policy, Docker calls a container both running and restarting. */
        static Target.State stateOf(JsonNode container) {
            if (!container.at("/State/Running").asBoolean()
                    || container.at("/State/Restarting").asBoolean()) {
                return Target.State.DOWN;
            } else if (container.at("/State/Paused").asBoolean()) {
                return Target.State.PAUSED;
            }
            return isDisconnected(container) ? Target.State.DISCONNECTED : Target.State.RUNNING;
        }

        /** Only the lab's own containers are ever disconnected, because only their networks and aliases are known. */
        static boolean isDisconnected(JsonNode container) {
            return container.at("/Config/Labels").has(NODE_LABEL)
                    && container.at("/NetworkSettings/Networks").isEmpty();
        }
    }

    /** A connection to the engine that the docker command would use. */
    public static class DockerEngine {
        private static final ObjectMapper PLAIN_JSON = new ObjectMapper();

        public final URI uri;
        public final DockerClient engine;

        public DockerEngine(Duration timeout) {
            DefaultDockerClientConfig config = readSettings();
            uri = config.getDockerHost();

            engine = ask(timeout, () -> {
                var http = new ZerodepDockerHttpClient.Builder().dockerHost(uri).sslConfig(config.getSSLConfig());
                return DockerClientImpl.getInstance(config, http.build());
            });
        }

        /** Returns plain JSON, because docker-java's model rejects valid settings, such as a range of ports. */
        public final JsonNode inspect(String id) {
            return send(Request.Method.GET, "/containers/" + id + "/json");
        }

        /** Inspects the containers that have all of these labels, whether or not they are running. */
        public final List<JsonNode> inspectAll(String... labels) {
            JsonNode filters = PLAIN_JSON.valueToTree(Map.of("label", labels));
            String path = "/containers/json?all=true&filters=" + URLEncoder.encode(filters.toString(), UTF_8);
            List<JsonNode> all = new ArrayList<>();
            for (JsonNode listed : send(Request.Method.GET, path)) {
                try {
                    all.add(inspect(listed.path("Id").asText()));
                } catch (DockerException e) {
                    // A damaged container keeps its name and labels, so that no other one is mistaken for it.
                    if (e.getHttpStatus() != HttpURLConnection.HTTP_NOT_FOUND) {
                        ObjectNode damaged = listed.deepCopy();
                        boolean isRunning = listed.path("State").asText().equals("running");
                        damaged.putObject("State").put("Running", isRunning);
                        all.add(damaged.put("Name", listed.at("/Names/0").asText())
                                .set("Config", listed));
                    }
                }
            }
            return all;
        }

        /** This has no timeout, so call it through {@link #ask}. */
        public final JsonNode send(Request.Method method, String path) {
            Request request = Request.builder().method(method).path(path).build();
            try (var response = ((DockerClientImpl) engine).getHttpClient().execute(request)) {
                String body = new String(response.getBody().readAllBytes(), UTF_8);
                if (response.getStatusCode() >= HttpURLConnection.HTTP_MULT_CHOICE) {
                    throw new DockerException(body.strip(), response.getStatusCode());
                }
                return PLAIN_JSON.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /**
         * docker-java doesn't get to see config.json, because it rejects files that Docker accepts, such as an empty
         * one. If a context doesn't exist, it would also use the default engine in silence.
         */
        private static DefaultDockerClientConfig readSettings() {
            String home = System.getenv().getOrDefault("DOCKER_CONFIG", "");
            Path directory = home.isEmpty() ? Path.of(System.getProperty("user.home"), ".docker") : Path.of(home);
            try {
                var settings = DefaultDockerClientConfig.createDefaultConfigBuilder()
                        .withDockerConfig(null)
                        .withDockerContext(null);
                if (System.getenv().getOrDefault("DOCKER_CERT_PATH", "").isEmpty()) {
                    settings.withDockerCertPath(directory.toString());
                }
                if (!settings.isDockerHostSetExplicitly()) {
                    applyContext(settings, directory);
                }
                return settings.build();
            } catch (DockerClientException | IllegalArgumentException e) {
                String reason = String.valueOf(e.getMessage()).replaceFirst("\\.$", "");
                throw new Exit(
                        USAGE,
                        "Docker's settings are invalid: " + reason + ". Check DOCKER_HOST and DOCKER_CERT_PATH.");
            }
        }

        private static void applyContext(DefaultDockerClientConfig.Builder settings, Path directory) {
            String context = System.getenv().getOrDefault("DOCKER_CONTEXT", "");
            if (context.isEmpty()) {
                context = Objects.toString(
                        readJson(directory.resolve("config.json")).get("currentContext"), "");
            }
            if (context.isEmpty() || context.equals("default")) {
                return;
            }

            String id = Hashing.sha256().hashString(context, UTF_8).toString();
            Path description = directory.resolve("contexts/meta/" + id + "/meta.json");
            if (!(readJson(description).get("Endpoints") instanceof Map<?, ?> endpoints
                    && endpoints.get("docker") instanceof Map<?, ?> endpoint)) {
                throw new Exit(USAGE, "The Docker context '" + context + "' doesn't exist. See 'docker context ls'.");
            }

            try {
                settings.withDockerHost(String.valueOf(endpoint.get("Host")));
            } catch (IllegalArgumentException e) {
                throw new Exit(USAGE, "The Host in " + description + " isn't a URL such as tcp://HOST:PORT.");
            }

            Path certificates = directory.resolve("contexts/tls/" + id + "/docker");
            if (Files.isDirectory(certificates)) {
                settings.withDockerTlsVerify(true).withDockerCertPath(certificates.toString());
            }
        }

        /** A missing or empty file has no settings. */
        static Map<String, Object> readJson(Path file) {
            try {
                String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8).strip() : "";
                return text.isEmpty() ? Map.of() : Objects.requireNonNullElse(JSON.std.mapFrom(text), Map.of());
            } catch (IOException e) {
                // A parser's message could quote the credentials in the file.
                String reason = e instanceof FileSystemException ? Failures.reason(e) : "it isn't a JSON object";
                throw new Exit(USAGE, "Cannot read Docker's " + file + ": " + reason + ". Fix it, or set DOCKER_HOST.");
            }
        }

        /** Uses a thread, because docker-java has no timeout for a socket file. Ctrl-C doesn't abort the request. */
        public final <T> T ask(Duration timeout, Supplier<T> request) {
            try {
                var response = CompletableFuture.supplyAsync(request, task -> new Thread(task).start());
                return response.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            } catch (CompletionException e) {
                Throwable cause = Failures.rootCause(e);
                String reason = cause instanceof TimeoutException
                        ? "timed out"
                        : Objects.toString(cause.getMessage(), cause.getClass().getSimpleName());
                if (cause instanceof DockerException) {
                    throw new Exit(FAILED, "Docker rejected the request: " + reason);
                }
                String problem = "Cannot reach a Docker engine at " + uri + " (" + reason + ")";
                throw new Exit(UNREACHABLE, problem + ". Start it, or set DOCKER_HOST (ssh:// isn't supported).");
            }
        }
    }

    /** The local processes that 'cluster up' has started. */
    public record Embedded(Path dataDir, Duration timeout) implements NodeRuntime {
        @Override
        public Instant fault(Target node, FaultRequest.Mode mode) throws Exception {
            Instant at = withLock(() -> {
                // The fault is recorded first, because it is harmless to restore a node that has no fault.
                NodeProcess process = process(node);
                process.recordFault(Map.of("mode", mode.toString(), "since", Output.timestamp(Instant.now())));
                Instant now = Instant.now();
                switch (mode) {
                    case KILL -> process.signal("KILL");
                    // A paused process wouldn't react to SIGTERM.
                    case STOP -> process.signal("CONT", "TERM");
                    case PAUSE -> process.signal("STOP");
                    case DISCONNECT -> setLinkRules(node, List.of("off " + node.id()));
                    case ISOLATE -> setLinkRules(node, List.of("alone " + node.id()));
                }
                return now;
            });

            if (mode == FaultRequest.Mode.KILL || mode == FaultRequest.Mode.STOP) {
                awaitExit(node);
            }
            return at;
        }

        @Override
        public Instant restore(Target node) throws Exception {
            return withLock(() -> {
                Instant at = Instant.now();
                NodeProcess process = process(node);
                setLinkRules(node, List.of());
                if (Set.of(Target.State.DOWN, Target.State.STOPPING).contains(process.state())) {
                    // A node that is shutting down would otherwise exit after it was reported as restored.
                    process.signal("KILL");
                    awaitExit(node);
                    process.start();
                } else {
                    process.signal("CONT");
                }
                process.recordFault(null);
                return at;
            });
        }

        @Override
        public List<Target> nodes() throws IOException {
            FileFilter isNode = file -> Files.exists(file.toPath().resolve("node.json"), LinkOption.NOFOLLOW_LINKS);
            File[] directories = Objects.requireNonNullElse(dataDir.toFile().listFiles(isNode), new File[0]);
            Arrays.sort(directories);

            List<Target> nodes = new ArrayList<>();
            for (File directory : directories) {
                nodes.add(new NodeProcess(directory.toPath()).toTarget());
            }
            return nodes;
        }

        @Override
        public RuntimeKind kind() {
            return RuntimeKind.EMBEDDED;
        }

        @Override
        public void require(FaultRequest.Mode mode) {
            if (mode == FaultRequest.Mode.STOP || mode == FaultRequest.Mode.PAUSE) {
                OperatingSystem.requireSignals("--mode " + mode, true);
            } else if (mode != FaultRequest.Mode.KILL && !Files.exists(dataDir.resolve("links/rules"))) {
                String orDocker = mode == FaultRequest.Mode.ISOLATE ? "" : "Docker, or ";
                throw new Exit(USAGE, "--mode " + mode + " needs " + orDocker + LINKED_CLUSTER + ".");
            }
        }

        @Override
        public void requireAlive(Target node) throws IOException {
            NodeProcess process = process(node);
            if (process.state() == Target.State.DOWN) {
                throw new Exit(FAILED, node.name() + " exited unexpectedly. See its log: " + process.fields.get("log"));
            }
        }

        @Override
        public Optional<ImpactModel.LinkFaults> linkFaults() throws IOException {
            return Optional.of(ImpactModel.LinkFaults.parse(readLinkRules("rules")));
        }

        /** The proxy between the nodes watches the file "rules", and copies it to "applied" once it is in effect. */
        private void setLinkRules(Target node, List<String> ownRules) throws Exception {
            List<String> rules = new ArrayList<>(readLinkRules("rules"));
            boolean hadRule = rules.removeAll(List.of("off " + node.id(), "alone " + node.id()));
            rules.addAll(ownRules);
            if (!hadRule && ownRules.isEmpty()) {
                return;
            }

            Path draft = Files.write(dataDir.resolve("links/rules.new"), rules);
            OperatingSystem.rename(draft, dataDir.resolve("links/rules"));
            String proxy = "the proxy between the nodes. Restart it with './jbang cluster up'";
            await(() -> readLinkRules("applied").equals(rules), proxy);
        }

        private List<String> readLinkRules(String name) throws IOException {
            Path file = dataDir.resolve("links").resolve(name);
            return Files.exists(file) ? OperatingSystem.read(file).lines().toList() : List.of();
        }

        private NodeProcess process(Target node) throws IOException {
            return new NodeProcess(dataDir.resolve(node.name()));
        }

        private void awaitExit(Target node) throws Exception {
            await(() -> process(node).state() == Target.State.DOWN, node.name() + " to exit");
        }

        /** The cluster command takes the same lock, so only one command at a time starts or signals these nodes. */
        private Instant withLock(Callable<Instant> action) throws Exception {
            synchronized (Embedded.class) {
                try (var lock = FileChannel.open(dataDir.resolve("lock"), WRITE, CREATE, LinkOption.NOFOLLOW_LINKS)) {
                    await(() -> NodeProcess.tryLock(lock), "another command to finish in " + dataDir);
                    return action.call();
                }
            }
        }

        private void await(Callable<Boolean> condition, String description) throws Exception {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            while (!condition.call()) {
                Await.pauseBefore(deadlineNanos, description);
            }
        }
    }

    /** A local node, as its node.json describes it. */
    static final class NodeProcess {
        private static final int GROUP_WRITE = 0020;
        private static final int OTHERS_WRITE = 0002;

        private final Path directory;
        final Map<String, Object> fields;

        NodeProcess(Path directory) throws IOException {
            this.directory = directory;
            Path file = directory.resolve("node.json");
            for (Path path : List.of(directory.getParent().toRealPath(), directory, file)) {
                requirePrivate(path);
            }
            fields = JSON.std.mapFrom(OperatingSystem.read(file));
        }

        void signal(String... signals) throws IOException {
            for (String signal : signals) {
                Optional<ProcessHandle> process = RecordedProcess.find(fields);
                if (process.isPresent()) {
                    OperatingSystem.signal(process.get(), signal);
                }
            }
        }

        /** The new process ID is saved by the next call of {@link #recordFault}. */
        void start() throws IOException {
            // On a full disk, this fails before there is a process that can't be recorded.
            recordFault(fields.get("fault"));
            requireUsableData();
            requireFreePorts();

            // Without setsid, as on macOS, the node stays in this process group, and gets its signals.
            List<?> words = (List<?>) fields.get("command");
            List<String> command = words.stream().map(Object::toString).toList();
            Process process = OperatingSystem.launch(
                    OperatingSystem.ignoringTerminalSignals(command), new File((String) fields.get("log")));
            fields.put("pid", process.pid());
            fields.put("started", Instant.now().toString());
            fields.putAll(RecordedProcess.identity(process.toHandle()));
            Utils.delete(directory.resolve("power-cut").toFile());
        }

        Target toTarget() {
            String roles = (String) fields.getOrDefault("roles", "broker,controller");
            int port = (int) fields.get("port");
            return new Target((int) fields.get("id"), (String) fields.get("name"), "localhost", port, roles, state());
        }

        Target.State state() {
            if (RecordedProcess.find(fields).isEmpty()) {
                return Target.State.DOWN;
            }
            if (fields.get("fault") instanceof Map<?, ?> fault) {
                var states = Map.of(
                        "pause",
                        Target.State.PAUSED,
                        "disconnect",
                        Target.State.DISCONNECTED,
                        "isolate",
                        Target.State.ISOLATED);
                return states.getOrDefault(fault.get("mode"), Target.State.STOPPING);
            }
            return Target.State.RUNNING;
        }

        /** Saves node.json with this fault, or without any if it is null. */
        void recordFault(Object fault) {
            fields.put("fault", fault);
            Path draft = directory.resolve("node.json.new");
            try {
                JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).write(fields, draft.toFile());
                if (!WindowsAcl.governs(draft)) {
                    Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
                }
                OperatingSystem.rename(draft, directory.resolve("node.json"));
            } catch (IOException e) {
                throw new Exit(FAILED, "Cannot write " + draft + ": " + e.getMessage() + ". Fix that first.");
            }
        }

        /** The file names a command to run and a process to signal, so other users must be unable to change it. */
        private void requirePrivate(Path path) throws IOException {
            if (WindowsAcl.governs(path)) {
                WindowsAcl.requirePrivate(path);
                return;
            }

            // For a user without a name, UnixSystem reports the ID of root.
            Path self = Path.of("/proc/self");
            Object user = Files.exists(self) ? Files.getAttribute(self, "unix:uid") : (int) new UnixSystem().getUid();
            var file = Files.readAttributes(path, "unix:uid,mode,isSymbolicLink", LinkOption.NOFOLLOW_LINKS);
            int mode = (int) file.get("mode");

            // In a directory that kraft-lab has marked, the group's write access comes from the umask, and is removed.
            int forbidden = OwnFiles.isNode(directory) ? OTHERS_WRITE : OTHERS_WRITE | GROUP_WRITE;
            if ((boolean) file.get("isSymbolicLink") || !file.get("uid").equals(user) || (mode & forbidden) != 0) {
                String rules = "must not be writable by other users, and must not be a symbolic link.";
                throw new Exit(REFUSED, path + " must be owned by you, " + rules);
            }
            if ((mode & GROUP_WRITE) != 0) {
                Files.setAttribute(path, "unix:mode", mode & ~GROUP_WRITE);
            }
        }

        private void requireUsableData() throws IOException {
            if (Files.exists(directory.resolve("power-cut/half-made.properties"))) {
                String advice = "To complete it, run power-off again. To revert it, run power-off with --undo.";
                throw new Exit(REFUSED, "A power cut of this node was interrupted. " + advice);
            }

            // A running broker locks its data, whatever node.json says about its process.
            Path file = directory.resolve("data/.lock");
            try (FileChannel lock = Files.exists(file) ? FileChannel.open(file, WRITE) : null) {
                if (lock != null && !tryLock(lock)) {
                    String dataDir = directory.getParent().toString();
                    String down = Invocation.command("cluster", List.of("down", "--data-dir", dataDir));
                    String problem = "Another process is using " + directory;
                    throw new Exit(REFUSED, problem + ". Stop that process with `" + down + "`.");
                }
            }
        }

        /** The node would exit, and the other program would be mistaken for it. With links, a proxy owns the ports. */
        private void requireFreePorts() throws IOException {
            for (String name : List.of("port", "controllerPort")) {
                if (fields.get(name) instanceof Integer port
                        && !Files.exists(directory.resolveSibling("links/rules"))) {
                    if (Endpoint.knock(new Node(-1, "127.0.0.1", port)) == PortState.OPEN) {
                        String advice = "Find it with '" + OperatingSystem.portLookupCommand(port) + "' and stop it.";
                        throw new Exit(FAILED, "Another program is using port " + port + ". " + advice);
                    }
                }
            }
        }

        static boolean tryLock(FileChannel channel) throws IOException {
            try {
                return channel.tryLock() != null;
            } catch (OverlappingFileLockException heldByThisProcess) {
                return false;
            }
        }
    }

    /** Any cluster that the user's own commands control. Its nodes are those that its brokers and its quorum list. */
    record External(Clients clients, String killCommand, String startCommand) implements NodeRuntime {
        private static final int CONTROLLER_TIMEOUT_MS = 3_000;
        private static final int MAX_QUOTED_CHARACTERS = 500;

        /** Matches an IP address, or a host name that doesn't start with a dot or a hyphen. */
        private static final String HOST =
                "[A-Za-z0-9_][A-Za-z0-9._-]{0,252}|[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9][A-Za-z0-9._-]*)?";

        @Override
        public Instant fault(Target node, FaultRequest.Mode mode) throws Exception {
            return run(filled(killCommand, node, mode.toString()), clients.timeout());
        }

        @Override
        public Instant restore(Target node) throws Exception {
            requireRestorable(node);
            return run(filled(startCommand, node, "start"), clients.timeout());
        }

        @Override
        public void requireRestorable(Target node) {
            if (startCommand == null) {
                throw new Exit(USAGE, "To start a node, specify --start-command.");
            }
            filled(startCommand, node, "start");
        }

        @Override
        public void requirePossible(Target node, FaultRequest fault) {
            if (killCommand != null) {
                filled(killCommand, node, fault.mode().toString());
            }
            if (fault.isTemporary() && killCommand != null && startCommand == null) {
                throw new Exit(USAGE, "--for needs --start-command to restart the node.");
            } else if (fault.isTemporary() && startCommand != null) {
                requireRestorable(node);
            }
        }

        @Override
        public boolean canAct() {
            return killCommand != null || startCommand != null;
        }

        @Override
        public List<Target> nodes() throws InterruptedException {
            ClusterState state;
            try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.QUORUM)) {
                state = observer.awaitVoters();
            }
            Map<Integer, Target> nodes = nodesIn(state);

            // Only a dynamic quorum can have a controller without a vote. Otherwise, a silent observer is a former
            // broker.
            List<Integer> observers = state.sample().stream()
                    .flatMap(quorum ->
                            quorum.observerIds().stream().filter(id -> quorum.isDynamic() || quorum.isFetching(id)))
                    .filter(id -> !nodes.containsKey(id))
                    .toList();
            List<Node> controllers = observers.isEmpty() ? List.of() : listControllers(state);
            for (int id : observers) {
                Node address = controllers.stream()
                        .filter(node -> node.id() == id)
                        .findAny()
                        .orElse(new Node(id, "", -1));
                nodes.put(id, target(address, Target.OBSERVER));
            }
            return List.copyOf(nodes.values());
        }

        /** Returns the voters and the listed brokers by their IDs. */
        static Map<Integer, Target> nodesIn(ClusterState state) {
            List<Node> voters = state.voters();
            List<Node> brokers = state.brokers();

            // If the voters are unknown, so are the roles of the brokers.
            Map<Integer, Target> nodes = new TreeMap<>();
            voters.forEach(voter -> nodes.put(voter.id(), target(voter, "controller")));
            String nonVoter = voters.isEmpty() ? "" : "broker";
            for (Node broker : brokers) {
                nodes.put(broker.id(), target(broker, nodes.containsKey(broker.id()) ? "broker,controller" : nonVoter));
            }
            return nodes;
        }

        /**
         * Only a controller knows the address of one without a vote. Its port may be hidden, or need other settings.
         */
        private List<Node> listControllers(ClusterState state) throws InterruptedException {
            int leaderId = state.sample().orElseThrow().leader();
            Optional<Node> leader = state.voters().stream()
                    .filter(voter -> voter.id() == leaderId && !voter.isEmpty())
                    .findAny();
            if (leader.isEmpty() || !(killCommand + startCommand).contains("{host}")) {
                return List.of();
            }

            boolean isPlain = Endpoint.respondsInPlaintext(leader.get());
            Clients direct = isPlain ? clients.with(Map.of("security.protocol", "PLAINTEXT")) : clients;
            try (NodeClient client = new NodeClient(direct, leader.get())) {
                return client.describe(CONTROLLER_TIMEOUT_MS).nodes();
            } catch (NodeClient.Failure e) {
                return List.of();
            }
        }

        @Override
        public RuntimeKind kind() {
            return RuntimeKind.EXTERNAL;
        }

        @Override
        public void require(FaultRequest.Mode mode) {
            if (killCommand == null) {
                throw new Exit(USAGE, "To inject a fault, specify --kill-command.");
            } else if (mode != FaultRequest.Mode.KILL && !killCommand.contains("{mode}")) {
                throw new Exit(USAGE, "--mode needs a --kill-command that contains {mode}.");
            }
        }

        @Override
        public Optional<ImpactModel.LinkFaults> linkFaults() {
            return Optional.empty();
        }

        static Target target(Node node, String roles) {
            String name = String.format(Locale.ROOT, "kafka%02d", node.id());
            return new Target(node.id(), name, node.host(), node.port(), roles, Target.State.UNKNOWN);
        }

        /** The host comes from the cluster and goes to a shell, so a value like -oProxyCommand=... is refused. */
        static String filled(String command, Target node, String mode) {
            if (node.id() < 0 || command.contains("{host}") && !node.host().matches(HOST)) {
                throw new Exit(REFUSED, "Node " + node.id() + " has no usable address. Use a command without {host}.");
            }
            String named = command.replace("{id}", String.valueOf(node.id())).replace("{name}", node.name());
            return named.replace("{host}", node.host()).replace("{mode}", mode);
        }

        /** Runs a shell command, and returns when it started. */
        static Instant run(String line, Duration timeout) throws Exception {
            File log = File.createTempFile("kraft-lab", ".log");
            Instant at = Instant.now();
            Process process = OperatingSystem.launch(OperatingSystem.inShell(line), log);
            try {
                boolean hasExited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
                if (hasExited && process.exitValue() == 0) {
                    return at;
                }

                String how = hasExited ? "exited with code " + process.exitValue() : "didn't finish within --timeout";
                String printed = new String(Files.readAllBytes(log.toPath()), UTF_8).strip();
                Secrets secrets = ProgramSecrets.in(List.of("--", line), System.getenv());
                String text = secrets.hide(printed);

                // A word that is cut in two is left out, because the rest of a password wouldn't be recognized.
                int cut = text.length() - MAX_QUOTED_CHARACTERS;
                String end = cut > 0 ? text.substring(cut - 1).replaceFirst("^\\S*\\s*", "") : text;
                String quote = end.isEmpty() ? "." : ": " + end.replaceAll("\\s*\\R\\s*", " / ");
                String message = "'" + secrets.hide(line) + "' " + how + quote;
                throw new Exit(hasExited ? FAILED : MISSED, message);
            } finally {
                // An abandoned command must not kill the node later.
                List<ProcessHandle> descendants = OperatingSystem.descendants(process.toHandle());
                process.destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
                log.delete();
            }
        }
    }

    /**
     * Looks for evidence that the user's kill command has affected the nodes. It watches while the command runs,
     * because a supervisor such as Kubernetes may have replaced a node by the time that the command returns.
     */
    static final class EffectWatch implements AutoCloseable {
        private static final int POLL_INTERVAL_MS = 200;

        private final Clients clients;
        private final Plan plan;
        private final Set<Integer> affectedIds = ConcurrentHashMap.newKeySet();
        private volatile boolean isOver;

        EffectWatch(Clients clients, Plan plan) {
            this.clients = clients;
            this.plan = plan;
        }

        /** Returns once the state before the command is known. Only a change from that state is evidence. */
        void start() throws InterruptedException {
            ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.ALL_NODES);
            Predicate<ClusterState> isQuorumKnown = now -> now.isConclusive()
                    || (plan.activeController() < 0 && now.ports().keySet().containsAll(Target.ids(plan.nodes())));
            try {
                ClusterState before =
                        observer.await(isQuorumKnown.and(ClusterState::hasTriedAllPorts), clients.timeout());
                observer.takeDisconnected();
                Daemons.start("effect-watch", () -> watch(observer, before));
            } catch (InterruptedException e) {
                observer.close();
                throw e;
            }
        }

        private void watch(ClusterObserver observer, ClusterState before) {
            try (observer) {
                while (!isOver) {
                    Thread.sleep(POLL_INTERVAL_MS);
                    ClusterState now = observer.poll(POLL_INTERVAL_MS);
                    affectedIds.addAll(observer.takeDisconnected());
                    Target.ids(plan.nodes()).stream()
                            .filter(id -> showsEffectOn(id, before, now))
                            .forEach(affectedIds::add);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /** Returns true if the node's port has failed, or if the others have fenced it, replaced it, or miss it. */
        static boolean showsEffectOn(int node, ClusterState before, ClusterState now) {
            if (before.portOf(node) == PortState.CLOSED && !before.running().contains(node)) {
                // The node was dead already, and its fencing is the effect of an earlier fault.
                return false;
            }

            boolean hasResponded = before.portOf(node) == PortState.RESPONDS;
            if ((hasResponded && now.portOf(node).hasFailed())
                    || (isUnfenced(node, before) && !isUnfenced(node, now))) {
                return true;
            }

            QuorumSample earlier = before.activeQuorum().orElse(null);
            QuorumSample later = now.activeQuorum().orElse(null);
            if (earlier == null || !earlier.isFetching(node)) {
                return false;
            } else if (later == null) {
                // A lost quorum speaks only for a node that is out of reach, and without which there is no majority.
                boolean isNeeded = earlier.followers().contains(node)
                        && (earlier.followers().size() - 1) * 2
                                <= earlier.voters().size();
                return now.status().isLeaderless() && !hasResponded && isNeeded;
            }

            // A new leader hasn't heard from any follower yet, so an election says nothing about those.
            return later.epoch() > earlier.epoch() ? earlier.leader() == node : !later.isFetching(node);
        }

        private static boolean isUnfenced(int node, ClusterState state) {
            return state.brokers().stream().anyMatch(broker -> broker.id() == node && !broker.isFenced());
        }

        /** Waits until every node is affected or the time is up, and returns how long that took. */
        Duration await(Duration timeout) throws InterruptedException {
            long startNanos = System.nanoTime();
            Await.within(timeout, () -> plan.nodes().stream().allMatch(this::isAffected));
            return Duration.ofNanos(System.nanoTime() - startNanos);
        }

        boolean isAffected(Target node) {
            return affectedIds.contains(node.id());
        }

        @Override
        public void close() {
            isOver = true;
        }
    }

    /**
     * Waits until restored nodes follow the active controller. An open port doesn't prove that the quorum accepts them.
     */
    record Rejoining(Clients clients, List<Target> nodes) {
        /** Dedicated controllers must be able to start before the first broker, so they don't wait long for one. */
        private static final Duration BROKER_SEARCH_LIMIT = Duration.ofSeconds(10);

        /** Returns false if there is no quorum, or if this client has no way to describe it. */
        boolean await() throws Exception {
            Clients searching = nodes.stream().anyMatch(Target::isBroker)
                    ? clients
                    : clients.withTimeout(Collections.min(List.of(clients.timeout(), BROKER_SEARCH_LIMIT)));
            try (ClusterObserver observer = ClusterObserver.open(searching, ClusterObserver.Scope.ALL_NODES)) {
                List<Target> brokers = findBrokers(observer.contact.view().listsFenced());
                ClusterState state = observer.await(
                        now -> now.isConclusive() && findLeftOut(now, brokers).isEmpty(), clients.timeout());

                Optional<Target> leftOut = findLeftOut(state, brokers);
                if (leftOut.isPresent()) {
                    throw new Exit(
                            MISSED,
                            leftOut.get().name()
                                    + " hasn't rejoined the cluster within --timeout. Check its log, or run './jbang"
                                    + " health'.");
                } else if (state.status() == QuorumStatus.NOT_SHOWN || state.status() == QuorumStatus.FAILED) {
                    throw new Exit(INCOMPLETE, "The active controller didn't say whether the nodes have rejoined.");
                }
                return state.activeQuorum().isPresent();
            } catch (Contact.Unreachable noBroker) {
                return false;
            }
        }

        /** Before Kafka 4.0, only its replicas show that a fenced node is a broker. */
        private List<Target> findBrokers(boolean areFencedListed) throws Exception {
            List<Target> brokers = new ArrayList<>();
            for (Target node : nodes) {
                boolean mayBeUnlisted = !areFencedListed && node.state() == Target.State.UNKNOWN;
                if (node.isBroker()
                        || (mayBeUnlisted && new Selector(clients, nodes).hasReplicas(String.valueOf(node.id())))) {
                    brokers.add(node);
                }
            }
            return brokers;
        }

        private Optional<Target> findLeftOut(ClusterState state, List<Target> brokers) {
            return nodes.stream()
                    .filter(node -> node.isLeftOutIn(state, brokers.contains(node)))
                    .findFirst();
        }
    }

    /**
     * How to reach the nodes. Either command may be null.
     *
     * @param allowsOtherContainers whether --runtime docker also means containers that kraft-lab didn't create
     */
    public record Access(
            RuntimeKind kind, Path dataDir, String killCommand, String startCommand, boolean allowsOtherContainers) {
        /** An empty path stands for no file of client properties. */
        private static final Path NO_FILE = Path.of("");

        public Access(RuntimeKind kind, Path dataDir, String killCommand, String startCommand) {
            this(kind, dataDir, killCommand, startCommand, false);
        }

        public Access withOtherContainers() {
            return new Access(kind, dataDir, killCommand, startCommand, kind != RuntimeKind.EMBEDDED);
        }

        public boolean isExternal() {
            return kind == RuntimeKind.EXTERNAL || killCommand != null || startCommand != null;
        }

        /** Chooses the runtime. A local one offers its addresses and its client properties as the defaults. */
        public Injector open(Duration timeout, BiConsumer<String, Path> defaults, Supplier<Clients> connector)
                throws Exception {
            if (isExternal()) {
                Clients clients = connector.get();
                return new Injector(new External(clients, killCommand, startCommand), clients);
            }

            NodeRuntime runtime = kind == RuntimeKind.DOCKER ? new Docker(timeout) : findLocal(timeout);
            List<Target> nodes = runtime.nodes();
            if (nodes.isEmpty() && !allowsOtherContainers) {
                throw noCluster();
            }

            var brokers = nodes.stream().filter(node -> node.isBroker() && node.port() >= 0);
            String addresses =
                    brokers.map(node -> node.host() + ":" + node.port()).collect(joining(","));
            if (addresses.isEmpty()) {
                defaults.accept(LabCluster.DEFAULT_ADDRESSES, NO_FILE);
            } else {
                defaults.accept(addresses, dataDir.resolve("client.properties"));
            }
            Clients clients = connector.get();

            // The containers advertise the default addresses, even if their engine is on another machine.
            String known =
                    runtime.kind() == RuntimeKind.DOCKER ? addresses + "," + LabCluster.DEFAULT_ADDRESSES : addresses;
            boolean isAddressOwn = !addresses.isEmpty() && LabCluster.leadsTo(known, clients.addresses());
            if (isAddressOwn
                    && !(allowsOtherContainers && Target.areAllDown(nodes) && haveOthersTakenOver(clients, runtime))) {
                String name = clients.clusterName().replace(clients.addresses(), addresses);
                return new Injector(
                        runtime,
                        new Clients(
                                clients.propertiesWith(Map.of("bootstrap.servers", addresses)),
                                clients.timeout(),
                                name));
            }
            return new Injector(findOthers(clients, !nodes.isEmpty()), clients);
        }

        /** The lab's stopped nodes must not be started in place of another project's containers on the same ports. */
        private boolean haveOthersTakenOver(Clients clients, NodeRuntime own) {
            try {
                return new OtherContainers(clients, dataDir)
                        .search
                        .latest()
                        .filter(container -> container.isLive() || own.kind() == RuntimeKind.DOCKER)
                        .filter(container -> !container.project().equals("kraft-lab"))
                        .isPresent();
            } catch (Exit noEngine) {
                return false;
            }
        }

        /** Another cluster's controller may have the ID of a local node, so the lab's own nodes are ruled out. */
        private NodeRuntime findOthers(Clients clients, boolean hasOwnCluster) {
            String given = clients.addresses();
            List<Node> addresses = Endpoint.parse(given);
            if (allowsOtherContainers && kind == RuntimeKind.DOCKER) {
                OtherContainers others = new OtherContainers(clients, dataDir);
                if (!addresses.stream().allMatch(address -> Container.isOnThisMachine(address.host()))) {
                    throw new Exit(
                            REFUSED,
                            given + " isn't on this machine. Use --kill-command 'ssh {host} docker kill CONTAINER',"
                                    + " and a matching --start-command.");
                } else if (!others.isEngineLocal()) {
                    throw Placement.refusal(
                            "The Docker engine isn't on this machine, so its ports prove nothing.", List.of());
                } else if (others.search.latest().isPresent()) {
                    return others;
                }
            }

            boolean mayMeanLab = kind == RuntimeKind.DOCKER || given.equals(LabCluster.addresses());
            if (mayMeanLab
                    && !hasOwnCluster
                    && addresses.stream().noneMatch(address -> Endpoint.knock(address) == PortState.OPEN)) {
                throw noCluster();
            }

            String advice = "To inject a fault into its nodes, specify --kill-command.";
            if (allowsOtherContainers) {
                advice += kind == RuntimeKind.DOCKER
                        ? " No container publishes its ports."
                        : " If they run in Docker on this machine, --runtime docker is enough.";
            }
            if (hasOwnCluster && given.equals(System.getenv("KAFKA_BOOTSTRAP"))) {
                advice += " For the local cluster, unset KAFKA_BOOTSTRAP.";
            }
            throw hasOwnCluster
                    ? new Exit(REFUSED, given + " isn't the local cluster. " + advice)
                    : new Exit(UNREACHABLE, "kraft-lab didn't start the cluster at " + given + ". " + advice);
        }

        private Exit noCluster() {
            if (kind == RuntimeKind.DOCKER) {
                String up = "docker compose -f " + Invocation.locate("compose/compose.yaml") + " up";
                String others =
                        allowsOtherContainers ? " For your own containers, pass their published ports to -b." : "";
                return new Exit(
                        UNREACHABLE, "The lab's containers don't exist. Start them with '" + up + "'." + others);
            }
            String advice = "Start one with './jbang cluster up', or use --runtime docker or --kill-command.";
            return new Exit(UNREACHABLE, "No local cluster was found. " + advice);
        }

        /** Prefers the cluster that is running. If neither is, the embedded one counts until 'cluster down'. */
        private NodeRuntime findLocal(Duration timeout) throws IOException {
            Embedded embedded = new Embedded(dataDir, timeout);
            if (kind == RuntimeKind.EMBEDDED || !Target.areAllDown(embedded.nodes())) {
                return embedded;
            }

            try {
                Docker docker = new Docker(timeout);
                return Target.areAllDown(docker.nodes()) && !embedded.nodes().isEmpty() ? embedded : docker;
            } catch (Exit noEngine) {
                return embedded;
            }
        }
    }

    // ---- The engine: injecting a fault ----

    /** Injects faults into the nodes of one cluster, and reverts them. */
    public static final class Injector {
        private static final int RETRY_INTERVAL_MS = 200;

        /** Each node gets a thread, because it may wait for a user's command or for a Docker engine that hangs. */
        private static final Executor NEW_THREAD = task -> new Thread(task).start();

        private final NodeRuntime runtime;
        private final Clients clients;
        private final List<Target> affected = new CopyOnWriteArrayList<>();

        Injector(NodeRuntime runtime, Clients clients) {
            this.runtime = runtime;
            this.clients = clients;
        }

        public Injection inject(FaultRequest fault, Listener listener) throws Exception {
            Plan plan = plan(fault);
            runtime.require(fault.mode());
            plan.requireAllowed();
            listener.beforeFault(plan);
            if (runtime.kind() == RuntimeKind.EXTERNAL) {
                return injectAndConfirm(plan, listener);
            }

            List<Done> all = new ArrayList<>();
            for (Target node : plan.nodes()) {
                affected.add(node);
                Done done = new Done(node, runtime.fault(node, fault.mode()));
                all.add(done);
                listener.onFault(plan, done);
            }
            return new Injection(plan, all, Duration.ZERO);
        }

        /** A command's exit code proves nothing, so its fault is reported only after the wait for evidence. */
        private Injection injectAndConfirm(Plan plan, Listener listener) throws Exception {
            Map<Target, Instant> commands = new LinkedHashMap<>();
            List<Done> all = new ArrayList<>();
            EffectWatch watch = new EffectWatch(clients, plan);
            try (watch) {
                watch.start();
                for (Target node : plan.nodes()) {
                    affected.add(node);
                    commands.put(node, runtime.fault(node, plan.fault().mode()));
                }
                return new Injection(plan, all, watch.await(plan.fault().effectTimeout()));
            } finally {
                commands.forEach((node, at) -> all.add(new Done(node, at, watch.isAffected(node))));
                all.forEach(done -> listener.onFault(plan, done));
            }
        }

        /** Plans a fault for a dry run. Without any command, an external cluster gets only the forecast. */
        public Plan preview(FaultRequest fault) throws Exception {
            Plan plan = plan(fault);
            if (runtime.canAct()) {
                runtime.require(fault.mode());
            }
            return plan;
        }

        Plan plan(FaultRequest fault) throws Exception {
            List<Target> known = runtime.nodes();
            List<Target> nodes = select(known, fault.targets());
            for (Target node : nodes) {
                runtime.requireControl(node);
                runtime.requirePossible(node, fault);
                if (node.state() == Target.State.DOWN || node.state() == fault.mode().lastingState) {
                    String advice = "To restore it, run './jbang start-node " + node.id() + "'.";
                    throw new Exit(FAILED, node.name() + " is already " + node.state() + ". " + advice);
                }
            }
            return new Planner(clientsFor(known), known, runtime.linkFaults()).plan(fault, nodes);
        }

        /** Restores the nodes in parallel, because one may need the others to start. Ctrl-C doesn't abort this. */
        public void restore(List<Target> nodes, Listener listener) {
            var attempts = nodes.stream()
                    .map(node -> CompletableFuture.supplyAsync(() -> tryToRestore(node, listener), NEW_THREAD))
                    .toList();
            var failures = attempts.stream()
                    .flatMap(attempt -> attempt.join().stream())
                    .toList();
            if (!failures.isEmpty()) {
                String message = failures.stream().map(Exit::getMessage).collect(joining(" "));
                throw new Exit(failures.get(0).code, message);
            }
        }

        private Optional<Exit> tryToRestore(Target node, Listener listener) {
            String outcome = " couldn't be restored. ";
            try {
                Instant at = runtime.restore(node);
                outcome = " was restored, but an error followed. ";
                listener.onRestored(new Done(node, at));
                return Optional.empty();
            } catch (Exception e) {
                Exit exit = Failures.toExit(e, clients.clusterName());
                return Optional.of(new Exit(exit.code, node.name() + outcome + exit.getMessage()));
            }
        }

        /** Returns true if the runtime shows that too few voters are running for a broker to finish starting. */
        boolean lacksVoters() throws Exception {
            boolean knowsAllNodes = runtime.kind() != RuntimeKind.EXTERNAL && !(runtime instanceof OtherContainers);
            List<Target> voters = knowsAllNodes
                    ? runtime.nodes().stream().filter(Target::isVoter).toList()
                    : List.of();
            long down = voters.stream()
                    .filter(node -> node.state() == Target.State.DOWN)
                    .count();
            return !voters.isEmpty() && down * 2 >= voters.size();
        }

        /**
         * Waits until the nodes respond and follow the active controller. Without a quorum, there is nothing to follow.
         */
        void awaitRejoining(List<Target> nodes) throws Exception {
            boolean isExternal = runtime.kind() == RuntimeKind.EXTERNAL;
            List<Target> maybeHidden = nodes.stream()
                    .filter(node -> isExternal && !node.isBroker())
                    .toList();
            awaitResponses(
                    nodes.stream().filter(node -> !maybeHidden.contains(node)).toList());

            // A node without known roles may have a guessed ID.
            List<Target> identified = nodes.stream()
                    .filter(node -> isExternal || !node.roles().isEmpty())
                    .toList();
            if (!identified.isEmpty()) {
                Rejoining rejoining = new Rejoining(isExternal ? clients : clientsFor(runtime.nodes()), identified);
                if (!rejoining.await() && !maybeHidden.isEmpty()) {
                    awaitResponses(maybeHidden);
                    rejoining.await();
                }
            }
        }

        /** A broker starts to respond once it is registered and unfenced. */
        public void awaitResponses(List<Target> nodes) throws Exception {
            long deadlineNanos = System.nanoTime() + clients.timeout().toNanos();
            for (Target node : nodes) {
                while (!isBack(node, deadlineNanos)) {
                    runtime.requireAlive(node);
                    Await.pauseBefore(
                            deadlineNanos,
                            node.name() + " to serve this client. A broker can't finish starting without a quorum. For"
                                    + " other causes, such as a wrong address or password, run './jbang health'");
                    Thread.sleep(RETRY_INTERVAL_MS);
                }
            }
        }

        /**
         * A controller's port may be behind a firewall, or need other settings than the brokers'. A rejection shows
         * that a broker is back only if no proxy can have sent it.
         */
        private boolean isBack(Target node, long deadlineNanos) {
            boolean isExternal = runtime.kind() == RuntimeKind.EXTERNAL;
            if (!node.isBroker() && Endpoint.knock(node.toNode()) == PortState.NO_ROUTE) {
                return true;
            } else if (!node.isBroker() && !isExternal && !clients.protocol().equals("PLAINTEXT")) {
                return Endpoint.knock(node.toNode()) == PortState.OPEN;
            }

            long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            boolean isIdGuessed = !isExternal && node.roles().isEmpty();
            Node address = new Node(isIdGuessed ? -1 : node.id(), node.host(), node.port());
            PortState port = NodeClient.check(clients, address, (int) Math.min(remainingMs, clients.timeoutMs()));
            if (!node.isBroker()) {
                return !port.hasFailed() || Endpoint.respondsInPlaintext(node.toNode());
            }
            return isExternal ? port == PortState.RESPONDS && !isPortTaken(node) : port.hasResponded();
        }

        /** A node of another cluster may have the same ID. */
        private boolean isPortTaken(Target node) {
            try (Contact cluster = Contact.first(clients, Contact.bootstrapNodes(clients), EndpointType.BROKER);
                    Contact port = Contact.first(clients, List.of(node.toNode()), EndpointType.BROKER)) {
                return cluster.view().isOtherCluster(port.view());
            } catch (Contact.Unreachable nothingToCompare) {
                return false;
            }
        }

        public List<Target> resolve(List<String> targets) throws Exception {
            return select(runtime.nodes(), targets);
        }

        /** Kafka doesn't list a dedicated controller without a quorum, or a dead broker before version 4.0. */
        public List<Target> resolveForRestore(List<String> targets) throws Exception {
            List<Target> known = new ArrayList<>(runtime.nodes());
            for (String word : targets) {
                boolean isUnlisted =
                        word.matches("\\d{1,9}") && !Target.ids(known).contains(Integer.valueOf(word));
                if (isUnlisted && runtime.kind() == RuntimeKind.EXTERNAL) {
                    known.add(External.target(new Node(Integer.parseInt(word), "", -1), "controller"));
                }
            }
            return select(known, targets);
        }

        private List<Target> select(List<Target> known, List<String> words) throws Exception {
            return new Selector(clientsFor(known), known)
                    .select(words.stream().map(runtime::translate).toList());
        }

        /** Leaves out the ports of the nodes that are known to be down, because another cluster may have them. */
        private Clients clientsFor(List<Target> known) {
            String others = Endpoint.parse(clients.addresses()).stream()
                    .filter(address -> known.stream()
                            .noneMatch(node -> node.state() == Target.State.DOWN && node.port() == address.port()))
                    .map(Endpoint::address)
                    .collect(joining(","));
            return others.isEmpty() ? clients : clients.with(Map.of("bootstrap.servers", others));
        }

        /** Returns the nodes that got a fault, including one whose fault failed or is still in progress. */
        public List<Target> affected() {
            return List.copyOf(affected);
        }

        public NodeRuntime runtime() {
            return runtime;
        }

        public String addresses() {
            return clients.addresses();
        }

        /** Returns how long Ctrl-C waits. A user's command may take its timeout, and a container its grace period. */
        public static Duration undoPatience(Duration timeout) {
            return timeout.multipliedBy(2).plusSeconds(90);
        }

        /**
         * The time is that of the signal or the command. For a killed container, it is when the container exited.
         *
         * @param isConfirmed false if nothing has shown that the user's kill command affected the node
         */
        public record Done(Target node, Instant at, boolean isConfirmed) {
            public Done(Target node, Instant at) {
                this(node, at, true);
            }
        }

        /** The duration is the time that was spent waiting for evidence, after the last kill command had returned. */
        public record Injection(Plan plan, List<Done> done, Duration waited) {}

        public interface Listener {
            /** An exception from this method cancels the fault. */
            default void beforeFault(Plan plan) throws Exception {}

            default void onFault(Plan plan, Done done) {}

            /** Several threads may call this at once. */
            default void onRestored(Done done) {}
        }
    }

    /**
     * A fault that a caller asks for. The targets are IDs, names or roles. A fault that isn't forced is refused if it
     * is
     * harmful.
     *
     * @param effectTimeout how long to wait for evidence after the user's kill command has returned
     * @param isTemporary whether the same command will restore the nodes
     */
    public record FaultRequest(
            List<String> targets, Mode mode, boolean isForced, Duration effectTimeout, boolean isTemporary) {
        /** A user's command may return before the node has stopped, and it takes a few seconds to notice a pause. */
        static final Duration EFFECT_TIMEOUT = Duration.ofSeconds(5);

        public enum Mode {
            KILL(Target.State.DOWN),
            STOP(Target.State.DOWN),
            PAUSE(Target.State.PAUSED),
            DISCONNECT(Target.State.DISCONNECTED),
            ISOLATE(Target.State.ISOLATED);

            final Target.State lastingState;

            Mode(Target.State lastingState) {
                this.lastingState = lastingState;
            }

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    /** The nodes that a fault will hit, its predicted effects, and the active controller before it. */
    public record Plan(
            FaultRequest fault,
            List<Target> nodes,
            List<Effect> effects,
            List<Impact> impacts,
            int activeController,
            String clusterId) {
        static Plan unknown(FaultRequest fault, List<Target> nodes, String reason) {
            return new Plan(fault, nodes, List.of(Effect.unknown(reason)), List.of(), ImpactModel.NONE, null);
        }

        boolean isRefused() {
            return !fault.isForced() && effects.stream().anyMatch(Effect::isHarmful);
        }

        public void requireAllowed() {
            if (isRefused()) {
                throw new Exit(REFUSED, "Refused to " + describe() + " Use --force to proceed anyway.");
            }
        }

        /** Ends a dry run with the exit code that the fault itself would have. */
        public void endDryRun(Consumer<String> messages) {
            messages.accept("Would " + fault.mode() + " " + labels(nodes) + ".");
            messages.accept(impact());
            if (isRefused()) {
                throw new Exit(REFUSED, "This fault requires --force. Nothing was done.");
            }
            messages.accept("Nothing was done.");
        }

        /** Returns the text that follows "About to" or "Refused to". */
        public String describe() {
            return fault.mode() + " " + labels(nodes) + ". " + impact();
        }

        private String impact() {
            return effects.stream().map(Effect::sentence).collect(joining(" "));
        }

        /** Returns a phrase such as "node 1 (kafka01), the active controller, and node 2 (kafka02)". */
        String labels(List<Target> targets) {
            return targets.stream()
                    .map(node -> node.label() + (node.id() == activeController ? ", the active controller" : ""))
                    .collect(joining(", and "));
        }
    }

    /**
     * A node, as its runtime knows it.
     *
     * @param port the port for clients, a dedicated controller's port, or -1 if it is unknown
     * @param roles the value of process.roles, {@link #OBSERVER}, or an empty string if it is unknown
     */
    public record Target(int id, String name, String host, int port, String roles, State state) {
        /** A node that follows the quorum, but is neither a voter nor a listed broker, such as a new controller. */
        public static final String OBSERVER = "observer";

        public static boolean areAllDown(List<Target> nodes) {
            return nodes.stream().allMatch(node -> node.state == State.DOWN);
        }

        public boolean isRunning() {
            return state == State.RUNNING;
        }

        /**
         * Returns true if the node may have failed, which the metadata shows only seconds later. A firewall or a load
         * balancer may hide a controller's port from this machine.
         */
        boolean isGoneIn(ClusterState cluster) {
            if (state != State.UNKNOWN) {
                return !isRunning();
            } else if (roles.equals(OBSERVER)) {
                return cluster.activeQuorum()
                        .filter(quorum -> !quorum.isFetching(id))
                        .isPresent();
            }

            PortState seen = cluster.portOf(id);
            boolean isHidden = seen == PortState.CLOSED
                    ? !isBroker() && cluster.seenFetching().contains(id)
                    : cluster.hiddenControllers().contains(id);
            return seen.hasFailed() && !isHidden;
        }

        /** Returns true if there is a quorum, but this node doesn't follow it. A recent fetch may predate a restart. */
        boolean isLeftOutIn(ClusterState cluster, boolean isBroker) {
            boolean isBack = isBroker
                    ? cluster.brokers().stream().anyMatch(broker -> broker.id() == id && !broker.isFenced())
                    : cluster.seenFetching().contains(id);
            return cluster.activeQuorum()
                    .filter(quorum ->
                            !isBack || !quorum.isRecent(quorum.replica(id).lastCaughtUpMs()))
                    .isPresent();
        }

        /** Returns true if the runtime can't see the node's process, but the quorum has heard from it. */
        boolean isSeenFetchingIn(ClusterState cluster) {
            return state == State.UNKNOWN && cluster.seenFetching().contains(id);
        }

        Node toNode() {
            return new Node(id, host, port);
        }

        boolean isBroker() {
            return !roles.equals("controller") && !roles.equals(OBSERVER);
        }

        boolean isVoter() {
            return roles.contains("controller");
        }

        String label() {
            return "node " + id + " (" + name + ")";
        }

        static List<Integer> ids(List<Target> nodes) {
            return nodes.stream().map(node -> node.id).toList();
        }

        public enum State {
            RUNNING,
            STOPPING,
            DOWN,
            PAUSED,
            DISCONNECTED,
            ISOLATED,
            UNKNOWN;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    // ---- The engine: choosing the nodes, and predicting the impact ----

    /** Finds the nodes that the user means. Kafka is asked which node has a role. */
    public record Selector(Clients clients, List<Target> known) {
        List<Target> select(List<String> words) throws Exception {
            Set<Target> chosen = new LinkedHashSet<>();
            for (String word : words) {
                switch (word) {
                    case "all" -> chosen.addAll(known);
                    case "controller" -> chosen.add(named(String.valueOf(findController())));
                    case "random" -> {
                        List<Target> running = new ArrayList<>(known);
                        running.removeAll(chosen);
                        running.removeAll(Planner.findGone(clients, known));
                        Collections.shuffle(running);
                        running.stream().findFirst().ifPresent(chosen::add);
                    }
                    default -> chosen.add(named(word.contains(":") ? String.valueOf(findRole(word)) : word));
                }
            }

            if (chosen.isEmpty()) {
                String message = "Specify a node by its ID, name or role, such as 1, controller or all. To use another"
                        + " command's output, write $(COMMAND), or pipe it and write - as the node.";
                throw new Exit(USAGE, message);
            }
            return List.copyOf(chosen);
        }

        /** With ZooKeeper, describeCluster() names the controller. With KRaft, it names a random broker. */
        private int findController() throws Exception {
            ClusterState state;
            try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.QUORUM)) {
                state = observer.await(
                        now -> now.isConclusive() && now.status() != QuorumStatus.LOST, clients.timeout());
                if (state.status() == QuorumStatus.FAILED) {
                    throw observer.quorumError();
                }
            }

            if (state.status() == QuorumStatus.DENIED) {
                throw new Exit(FAILED, Effect.QUORUM_DENIED + " Specify the node by its ID.");
            } else if (state.status() == QuorumStatus.NOT_SHOWN) {
                throw new Exit(INCOMPLETE, ClusterState.HIDDEN_LEADER);
            } else if (state.status() == QuorumStatus.UNSUPPORTED) {
                try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
                    return client.admin().describeCluster().controller().get().id();
                }
            }
            String advice = "Run './jbang find-controller' for details.";
            return state.activeQuorum()
                    .orElseThrow(() -> new Exit(NO_CONTROLLER, "No active controller was found. " + advice))
                    .leader();
        }

        private int findRole(String word) throws Exception {
            String[] roleAndName = word.split(":", 2);
            String name = roleAndName[1];
            try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
                Admin admin = client.admin();
                return switch (roleAndName[0]) {
                    case "leader" -> findLeader(admin, name);
                    case "coordinator" -> coordinator(admin, name).id();
                    case "transaction-coordinator" -> {
                        var transactions = admin.describeTransactions(List.of(name));
                        yield transactions.description(name).get().coordinatorId();
                    }
                    default -> throw new Exit(USAGE, "'" + word + "' isn't a known role. See --help for the list.");
                };
            } catch (ExecutionException e) {
                if (e.getCause() instanceof org.apache.kafka.common.errors.TimeoutException) {
                    throw e;
                }
                boolean isUnknownTopic = e.getCause() instanceof UnknownTopicOrPartitionException;
                String reason = isUnknownTopic ? "The topic doesn't exist." : Failures.reason(e);
                throw new Exit(USAGE, "Couldn't find '" + word + "'. " + reason);
            }
        }

        private static int findLeader(Admin admin, String name) throws Exception {
            String topic = name.replaceFirst("-\\d+$", "");
            var topics = admin.describeTopics(List.of(topic)).allTopicNames().get();
            for (TopicPartitionInfo partition : topics.get(topic).partitions()) {
                if (name.equals(topic + "-" + partition.partition()) && partition.leader() != null) {
                    return partition.leader().id();
                }
            }
            throw new Exit(USAGE, "'" + name + "' isn't a partition in the form TOPIC-NUMBER, or has no leader.");
        }

        /** Host names come first, because the host kafka1 needn't run node 1. */
        private Target named(String word) throws Exception {
            var onHost = known.stream()
                    .filter(node -> node.host().equalsIgnoreCase(word))
                    .toList();
            if (onHost.size() == 1) {
                return onHost.get(0);
            }

            String id = NodeName.toId(word);
            for (Target node : known) {
                if (id.equals(String.valueOf(node.id()))) {
                    return node;
                }
            }

            if (known.stream().allMatch(node -> node.state() == Target.State.UNKNOWN) && hasReplicas(id)) {
                String problem = "The cluster doesn't list node " + word + ", although replicas are assigned to it.";
                throw new Exit(FAILED, problem + " The node is down or lacks the listener that you connected to.");
            }
            String nodes = known.stream()
                    .map(node -> node.id() + " (" + node.name() + ")")
                    .collect(joining(", "));
            throw new Exit(USAGE, "There is no node '" + word + "'. The nodes are " + nodes + ".");
        }

        boolean hasReplicas(String id) throws Exception {
            try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
                Admin admin = client.admin();
                return admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .flatMap(partition -> partition.replicas().stream())
                        .anyMatch(replica -> replica.idString().equals(id));
            }
        }

        /** The admin client describes each type of group with a different request. */
        public static Node coordinator(Admin admin, String group) throws ExecutionException, InterruptedException {
            List<String> ids = List.of(group);
            try {
                return admin.describeConsumerGroups(ids).all().get().get(group).coordinator();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof GroupIdNotFoundException) {
                    var streams =
                            admin.describeStreamsGroups(ids).describedGroups().get(group);
                    var share = admin.describeShareGroups(ids).describedGroups().get(group);
                    for (KafkaFuture<Node> other : List.of(
                            streams.thenApply(StreamsGroupDescription::coordinator),
                            share.thenApply(ShareGroupDescription::coordinator))) {
                        try {
                            return other.get();
                        } catch (ExecutionException otherType) {
                            e.addSuppressed(otherType);
                        }
                    }
                }
                throw e;
            }
        }
    }

    /** Collects the evidence for the forecast of a fault. Unlike health, it doesn't watch the replicas. */
    public record Planner(Clients clients, List<Target> known, Optional<ImpactModel.LinkFaults> links) {
        Plan plan(FaultRequest fault, List<Target> targets) throws Exception {
            try (ClusterObserver observer = ClusterObserver.open(clients, scopeFor(known))) {
                ClusterState state = observer.await(this::isEnough, clients.timeout());
                if (state.status() == QuorumStatus.FAILED) {
                    String reason = "the request for the quorum failed: "
                            + observer.quorumError().getMessage();
                    return Plan.unknown(fault, targets, reason);
                }
                return plan(fault, targets, state, observer.contact);
            } catch (Contact.Unreachable e) {
                if (!e.problems.contains(Endpoint.SILENT)) {
                    throw e;
                }
                return Plan.unknown(fault, targets, "no broker responded within --timeout");
            }
        }

        /** An election is worth waiting for only if a majority of the voters is left. */
        private boolean isEnough(ClusterState state) {
            boolean mayElect =
                    idsOf(node -> node.isVoter() && !node.isGoneIn(state)).size() * 2
                            > idsOf(Target::isVoter).size();
            boolean areNodesKnown = scopeFor(known) == ClusterObserver.Scope.QUORUM || state.hasTriedAllPorts();
            return areNodesKnown
                    && known.stream().noneMatch(node -> isInDoubt(node, state))
                    && (state.isConclusive() || (state.status().isLeaderless() && !mayElect));
        }

        /** A node that has just failed still has a recent fetch, and a running node's port may be out of reach. */
        private static boolean isInDoubt(Target node, ClusterState state) {
            boolean seemsAlive = state.activeQuorum()
                    .filter(quorum -> quorum.timeMs() >= 0 && quorum.followers().contains(node.id()))
                    .isPresent();
            return node.state() == Target.State.UNKNOWN
                    && (!node.isBroker() || state.portOf(node.id()).hasFailed())
                    && (seemsAlive
                            || (state.activeQuorum().isPresent()
                                    && state.running().contains(node.id())))
                    && !state.seenFetching().contains(node.id());
        }

        private Plan plan(FaultRequest fault, List<Target> targets, ClusterState state, Contact contact)
                throws InterruptedException {
            List<Integer> failing = Target.ids(targets);
            List<Integer> reachable = idsOf(node -> node.isBroker() && !node.isGoneIn(state));
            List<Node> serving = state.brokers().stream()
                    .filter(node -> !node.isFenced() && reachable.contains(node.id()))
                    .toList();
            BrokerEvidence brokers = new BrokerEvidence(clients, state, serving, failing);

            List<Mismatch> mismatches = List.of();
            TopicEvidence topics = new TopicEvidence(List.of(), 0, Set.of(), Set.of());
            Optional<String> obstacle;
            Node source = state.usableBrokers().stream().findFirst().orElse(contact.node());
            try (var client = new ConnectedAdmin(ConnectedAdmin.create(clients, source), contact)) {
                ConnectedAdmin.turnTo(client.admin(), source, clients.timeoutMs());
                Peers peers = brokers.peers();
                mismatches = brokers.findMismatches(peers);

                // If a target can't list its topics, the other brokers' disks reveal those that have further replicas.
                List<Integer> disks = Collections.disjoint(outOfReach(state), failing)
                        ? reachable.stream().filter(failing::contains).toList()
                        : ClusterNodes.ids(serving);
                topics = TopicEvidence.query(client.admin(), peers, disks, clients.timeoutMs());
                List<Integer> unlisted = idsOf(node ->
                        failing.contains(node.id()) && !node.isBroker() && node.state() == Target.State.UNKNOWN);
                obstacle = topics.findObstacle(
                        contact.view().isApacheKafka(), ClusterNodes.ids(state.brokers()), unlisted);
            } catch (ExecutionException e) {
                obstacle = Optional.of(String.valueOf(e.getCause().getMessage()));
            }

            return new FaultEvidence(known, links, state, brokers.outcomes(), mismatches, topics, obstacle)
                    .plan(fault, targets, contact.view().clusterId());
        }

        /** Returns the brokers whose ports have failed, although the cluster still counts them as running. */
        private List<Integer> outOfReach(ClusterState state) {
            return idsOf(node -> node.isBroker()
                    && node.state() == Target.State.UNKNOWN
                    && node.isGoneIn(state)
                    && (node.isSeenFetchingIn(state) || state.running().contains(node.id())));
        }

        private List<Integer> idsOf(Predicate<Target> condition) {
            return Target.ids(known.stream().filter(condition).toList());
        }

        /** Returns the nodes that have failed. */
        public static List<Target> findGone(Clients clients, List<Target> nodes) throws InterruptedException {
            if (scopeFor(nodes) == ClusterObserver.Scope.QUORUM) {
                return nodes.stream().filter(node -> !node.isRunning()).toList();
            }

            try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.ALL_NODES)) {
                ClusterState state =
                        observer.await(now -> now.isConclusive() && now.hasTriedAllPorts(), clients.timeout());
                return nodes.stream().filter(node -> node.isGoneIn(state)).toList();
            }
        }

        /** The ports matter only if the runtime can't see the processes. */
        private static ClusterObserver.Scope scopeFor(List<Target> nodes) {
            boolean isAnyUnknown = nodes.stream().anyMatch(node -> node.state() == Target.State.UNKNOWN);
            return isAnyUnknown ? ClusterObserver.Scope.ALL_NODES : ClusterObserver.Scope.QUORUM;
        }
    }

    /**
     * What the {@link Planner} has seen of the cluster. This turns it into a plan, and sends no request.
     *
     * @param settings the result of asking each reachable, unfenced broker for its settings
     * @param obstacle why nothing can be predicted for the partitions, if that is so
     */
    record FaultEvidence(
            List<Target> known,
            Optional<ImpactModel.LinkFaults> links,
            ClusterState state,
            Map<Integer, SettingsResponse.Outcome> settings,
            List<Mismatch> mismatches,
            TopicEvidence topics,
            Optional<String> obstacle) {
        Plan plan(FaultRequest fault, List<Target> targets, String clusterId) {
            List<Integer> failing = Target.ids(targets);
            StopEvidence evidence = toStopEvidence();
            StopForecast forecast = new StopForecast(evidence, failing);

            List<Effect> effects = quorumEffects(forecast.after);
            if (obstacle.isPresent()) {
                effects.add(Effect.unknown(obstacle.get()));
            } else {
                effects.addAll(ForecastText.aboutPartitions(
                        forecast, topics.partitions().size()));
                effects.addAll(findGaps());
            }
            if (forecast.reliesOnReplicas && effects.stream().noneMatch(Effect::isHarmful)) {
                String check = "./jbang health --restart "
                        + failing.stream().map(String::valueOf).collect(joining(" "));
                effects.add(Effect.note(
                        Effect.ASSUMPTION,
                        "This assumes that the other in-sync replicas work, which '" + check + "' checks."));
            }
            return new Plan(
                    fault,
                    targets,
                    effects,
                    forecast.impacts,
                    evidence.cluster().controller(),
                    clusterId);
        }

        StopEvidence toStopEvidence() {
            List<SeenBroker> brokers = seeBrokers();
            return new StopEvidence(
                    modelOf(brokers),
                    mismatches,
                    obstacle.isEmpty() ? topics.partitions() : List.of(),
                    topics.unclean(),
                    brokers.stream()
                            .filter(SeenBroker::isDoubtful)
                            .map(SeenBroker::id)
                            .collect(toCollection(TreeSet::new)),
                    topics.unlisted(),
                    StopEvidence.Survey.NONE);
        }

        private List<SeenBroker> seeBrokers() {
            Map<Integer, SeenBroker> brokers = new TreeMap<>();
            for (Node broker : state.brokers()) {
                brokers.put(broker.id(), SeenBroker.listed(broker, portOf(broker.id()), progressOf(broker.id())));
            }
            for (PartitionReplicas partition : topics.partitions()) {
                for (int id : partition.replicas()) {
                    brokers.computeIfAbsent(
                            id, _ -> SeenBroker.unlisted(id, topics.unlisted().contains(id), progressOf(id)));
                }
            }
            return List.copyOf(brokers.values());
        }

        private PortState portOf(int id) {
            if (isAny(id, node -> node.isGoneIn(state))) {
                return PortState.CLOSED;
            } else if (state.portOf(id) == PortState.REJECTS) {
                return PortState.REJECTS;
            }
            return switch (settings.getOrDefault(id, SettingsResponse.Outcome.READ)) {
                case READ, DENIED, FAILED -> PortState.RESPONDS;
                case NO_RESPONSE -> PortState.SILENT;
                case OTHER_BROKER -> PortState.CLOSED;
            };
        }

        /** One sample of the quorum has to be enough here, because watching the nodes would delay the fault. */
        private Progress progressOf(int id) {
            if (isAny(id, node -> node.state() != Target.State.UNKNOWN && !node.isRunning())) {
                return Progress.SILENT;
            } else if (state.activeQuorum().isEmpty()) {
                boolean hasStopped = state.status().isLeaderless() && state.portOf(id) == PortState.CLOSED;
                return hasStopped ? Progress.SILENT : Progress.UNKNOWN;
            } else if (state.running().contains(id) || isAny(id, node -> node.isSeenFetchingIn(state))) {
                return isBehind(id) ? Progress.BEHIND : Progress.CAUGHT_UP;
            }

            // One late fetch doesn't show that a broker has stopped, unless it is gone or fenced too.
            boolean isUnfenced = state.brokers().stream().anyMatch(broker -> broker.id() == id && !broker.isFenced());
            if (isAny(id, node -> node.isGoneIn(state)) || (isBehind(id) && !isUnfenced)) {
                return Progress.SILENT;
            }
            return isBehind(id) ? Progress.BEHIND : Progress.UNKNOWN;
        }

        /** A new leader hasn't heard from any broker yet, so only an old time counts. */
        private boolean isBehind(int id) {
            return state.activeQuorum()
                    .filter(sample -> sample.brokerReplica(id).lastCaughtUpMs() >= 0
                            && !sample.isRecent(sample.brokerReplica(id).lastCaughtUpMs()))
                    .isPresent();
        }

        private boolean isAny(int id, Predicate<Target> condition) {
            return idsOf(condition).contains(id);
        }

        private List<Effect> quorumEffects(ImpactModel after) {
            List<Effect> effects = new ArrayList<>();
            effects.add(
                    switch (state.status()) {
                        case DENIED -> Effect.harm("quorum-denied", Effect.QUORUM_DENIED);
                        case NOT_SHOWN, UNKNOWN, FAILED ->
                            Effect.harm(
                                    "quorum-unknown",
                                    "The quorum is unknown, because the active controller didn't respond.");
                        case ACTIVE, NO_LEADER, LOST, UNSUPPORTED -> ForecastText.aboutQuorum(after);
                    });
            if (links.isEmpty() && after.hasQuorum() && after.controller() != ImpactModel.ZOOKEEPER) {
                effects.add(Effect.note("links-unknown", "The links between the remaining nodes can't be checked."));
            }
            return effects;
        }

        /** Says what the forecast of the partitions couldn't see. */
        private List<Effect> findGaps() {
            List<Effect> gaps = new ArrayList<>();
            if (topics.hiddenCount() > 0) {
                String sentence = "The impact on " + Phrases.countOf(topics.hiddenCount(), "topic")
                        + " is unknown, because the principal lacks DESCRIBE.";
                gaps.add(Effect.harm("hidden", sentence, topics.hiddenCount()));
            }
            if (settings.values().stream().anyMatch(outcome -> outcome != SettingsResponse.Outcome.READ)) {
                gaps.add(Effect.note(
                        "defaults-unknown",
                        "A broker may have a higher min ISR or other listeners, because its settings couldn't"
                                + " be read."));
            }
            if (!topics.outsideSharedIsrs()
                            .containsAll(settings.keySet().stream()
                                    .filter(this::isBehind)
                                    .toList())
                    && !topics.partitions().isEmpty()) {
                gaps.add(Effect.note(
                        "outdated", "The ISRs may be outdated, because a broker is behind on the metadata."));
            }
            return gaps;
        }

        /** If the quorum can't be described, the forecast for the partitions assumes that it holds. */
        private ImpactModel modelOf(List<SeenBroker> brokers) {
            var faults = links.orElse(ImpactModel.LinkFaults.NONE);
            List<Integer> voters = idsOf(Target::isVoter);
            List<Integer> gone = idsOf(node -> node.isGoneIn(state) && !node.isSeenFetchingIn(state));
            Set<Integer> down = new TreeSet<>(gone);
            brokers.stream().filter(SeenBroker::isDown).forEach(broker -> down.add(broker.id()));
            state.brokers().stream().filter(Node::isFenced).forEach(broker -> down.add(broker.id()));
            return switch (state.status()) {
                case ACTIVE -> {
                    // An isolated broker doesn't know that it is fenced, but the others no longer have it in their
                    // ISRs.
                    QuorumSample quorum = state.sample().orElseThrow();
                    topics.outsideSharedIsrs().stream()
                            .filter(id -> quorum.replica(id).lastFetchMs() >= 0 && !quorum.isFetching(id))
                            .forEach(down::add);
                    yield new ImpactModel(quorum.voterIds(), quorum.caughtUp(), quorum.leader(), gone, down, faults);
                }
                case DENIED, UNSUPPORTED, NOT_SHOWN, UNKNOWN, FAILED ->
                    new ImpactModel(List.of(), List.of(), ImpactModel.ZOOKEEPER, gone, down, faults);
                case NO_LEADER, LOST -> new ImpactModel(voters, voters, ImpactModel.NONE, gone, down, faults);
            };
        }

        private List<Integer> idsOf(Predicate<Target> condition) {
            return Target.ids(known.stream().filter(condition).toList());
        }
    }

    /** Reads the brokers' settings. The voters' addresses are tried only if the active controller is about to fail. */
    static final class BrokerEvidence {
        private final List<Node> brokers;
        private final QuorumSample quorum;
        private final PortKnocks knocks = new PortKnocks();
        private final Map<Integer, CompletableFuture<SettingsResponse>> responses = new TreeMap<>();

        /** The requests start at once, so that they run while the admin client connects. */
        BrokerEvidence(Clients clients, ClusterState state, List<Node> brokers, List<Integer> failing) {
            this.brokers = brokers;
            quorum = state.activeQuorum()
                    .filter(sample -> failing.contains(sample.leader()))
                    .orElse(new QuorumSample(-1, 0, 0, List.of(), List.of(), List.of()));
            knocks.start(quorum.endpoints());
            for (Node broker : brokers) {
                responses.put(
                        broker.id(), CompletableFuture.supplyAsync(() -> ask(clients, broker), Daemons.NEW_THREAD));
            }
        }

        private static SettingsResponse ask(Clients clients, Node broker) {
            try (NodeClient client = new NodeClient(clients, broker)) {
                return SettingsResponse.ask(client, clients.timeoutMs());
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }

        Peers peers() throws ExecutionException, InterruptedException {
            Map<Integer, BrokerSettings> settings = new TreeMap<>();
            for (var response : responses.entrySet()) {
                settings.put(response.getKey(), response.getValue().get().settings());
            }

            // Before version 3.9, only a broker's settings have the voters' addresses.
            List<Node> reported = quorum.endpoints().isEmpty()
                    ? settings.values().stream()
                            .map(BrokerSettings::staticVoters)
                            .findFirst()
                            .orElse(List.of())
                    : quorum.endpoints();
            return new Peers(
                    quorum.leader(), quorum.isDynamic(), quorum.voterIds(), quorum.caughtUp(), reported, settings);
        }

        List<Mismatch> findMismatches(Peers peers) {
            Map<Node, PortState> ports = new HashMap<>();
            if (quorum.leader() >= 0) {
                knocks.start(peers.addresses());
                peers.addresses().forEach(address -> ports.put(address, knocks.stateOf(address)));
            }
            return peers.findMismatches(Peers.withoutBrokers(ports, brokers));
        }

        /** Call this after {@link #peers}, which waits for the responses. */
        Map<Integer, SettingsResponse.Outcome> outcomes() {
            Map<Integer, SettingsResponse.Outcome> outcomes = new TreeMap<>();
            responses.forEach((id, response) -> outcomes.put(id, response.join().outcome()));
            return outcomes;
        }
    }

    /**
     * The topics that the principal can describe.
     *
     * @param hiddenCount how many other topics the searched brokers store
     * @param unclean the topics that allow unclean elections
     * @param unlisted the in-sync brokers that have no address for this client
     */
    record TopicEvidence(
            List<PartitionReplicas> partitions, int hiddenCount, Set<String> unclean, Set<Integer> unlisted) {
        /** @param disks the brokers whose log directories are searched for hidden topics */
        static TopicEvidence query(Admin admin, Peers peers, List<Integer> disks, int timeoutMs)
                throws ExecutionException, InterruptedException {
            // Kafka silently omits the topics that the principal can't describe, but it lists their log directories.
            Set<String> hidden = ClusterNodes.topicsOnDisk(admin, disks);
            Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get();
            hidden.removeAll(names);

            MinIsrs minIsrs = MinIsrs.query(admin, names, timeoutMs).withDefault(peers.highestMinIsr());
            if (minIsrs.hasFailure(AuthorizationException.class)) {
                String reason = "the principal needs DESCRIBE_CONFIGS on the topics to read their min ISR";
                throw new ExecutionException(new AuthorizationException(reason));
            } else if (!minIsrs.failures().isEmpty()) {
                throw minIsrs.failures().values().iterator().next();
            }

            List<PartitionReplicas> partitions = new ArrayList<>();
            Set<Integer> unlisted = new TreeSet<>();
            for (TopicDescription topic :
                    new TreeMap<>(admin.describeTopics(names).allTopicNames().get()).values()) {
                for (var partition : topic.partitions()) {
                    partitions.add(PartitionReplicas.of(topic.name(), partition));
                    partition.isr().stream()
                            .filter(node -> node.isEmpty() && partition.isr().size() > 1)
                            .forEach(node -> unlisted.add(node.id()));
                }
            }

            MinIsrCap cap = minIsrs.queryCap(admin, partitions, timeoutMs);
            partitions.replaceAll(partition -> minIsrs.applyTo(partition, cap));
            Set<String> unclean = minIsrs.topicsWith(MinIsrs.Policy::allowsUncleanElection);
            return new TopicEvidence(partitions, hidden.size(), unclean, unlisted);
        }

        /** Returns the brokers that host a replica, but that no other broker has in an ISR. */
        Set<Integer> outsideSharedIsrs() {
            Set<Integer> brokers = new TreeSet<>();
            partitions.forEach(each -> brokers.addAll(each.replicas()));
            partitions.stream()
                    .filter(each -> each.isr().size() > 1)
                    .forEach(each -> each.isr().forEach(brokers::remove));
            return brokers;
        }

        /**
         * Returns why nothing can be predicted for these partitions, if that is so.
         *
         * @param unlistedTargets the failing nodes that look like controllers. A partition that one leads seems
         * offline.
         */
        Optional<String> findObstacle(
                boolean isApacheKafka, List<Integer> listedBrokers, List<Integer> unlistedTargets) {
            if (partitions.stream().anyMatch(each -> unlistedTargets.stream().anyMatch(each.replicas()::contains))) {
                return Optional.of("a node has replicas, but is starting or lacks the listener that you connected to");
            }
            if (!partitions.stream().allMatch(each -> each.followsKafkasRules(isApacheKafka, listedBrokers))) {
                return Optional.of("the server's metadata doesn't follow Apache Kafka's rules");
            }
            return Optional.of("the broker doesn't report min.insync.replicas")
                    .filter(reason ->
                            partitions.stream().anyMatch(each -> each.minIsr() == PartitionReplicas.UNKNOWN_MIN_ISR));
        }
    }

    /** Turns a forecast into sentences, and marks those for which a fault is refused. */
    static final class ForecastText {
        private static final int MAX_NAMES = 10;

        static Effect aboutQuorum(ImpactModel after) {
            long left = after.connectedVoters();
            int voters = after.voters().size();
            String obstacle =
                    after.links().cut().isEmpty() ? " able to reach each other" : " connected despite the cut links";
            String remaining = "With this fault, " + left + " of " + voters + " voters remain" + (left == 1 ? "s" : "")
                    + (left < after.remainingVoters().size() ? obstacle : "");

            if (after.controller() == ImpactModel.ZOOKEEPER) {
                return Effect.note("zookeeper", "The cluster reports no KRaft quorum.");
            } else if (voters == 0) {
                return Effect.harm("no-voters", "The active controller and the voters are unknown.");
            } else if (after.controller() == ImpactModel.NONE) {
                return Effect.harm("no-controller", "No active controller was found. " + remaining + ".", left, voters);
            } else if (!after.hasQuorum()) {
                return Effect.harm("lost", remaining + ", so the quorum is lost.", left, voters);
            } else if (!after.withSlowLinksCut().hasQuorum()) {
                return Effect.harm("slow", remaining + ", but slow links may cost the quorum.", left, voters);
            }
            return Effect.note("holds", remaining + ", so the quorum holds.", left, voters);
        }

        /** Returns the impact on the partitions, followed by anything that could make it worse. */
        static List<Effect> aboutPartitions(StopForecast forecast, int total) {
            List<Effect> effects = new ArrayList<>();
            List<Impact> already = forecast.impacts.stream()
                    .filter(each -> each.kind() == Impact.Kind.ALREADY)
                    .toList();
            if (!already.isEmpty()) {
                String sentence = "Writes with acks=all already fail in " + Phrases.countOf(already.size(), "partition")
                        + " of " + topicsOf(already) + ", which would lose another replica.";
                effects.add(Effect.note("already-stopped", sentence, already.size(), topicsOf(already)));
            }
            effects.add(countCaused(forecast, total, already.isEmpty() ? "" : " more"));

            if (forecast.ifSlowLinksFail.blocksWrites()) {
                effects.add(
                        risk(forecast.ifSlowLinksFail, "slow-links", "Slow links may stop writes to more partitions."));
            }
            if (forecast.ifDoubtfulFail.blocksWrites()) {
                String brokers = Phrases.firstOf(forecast.doubtful, MAX_NAMES);
                String outcome = forecast.ifDoubtfulFail == PartitionState.NO_LEADER ? "go offline" : "reject writes";
                String sentence = "More partitions may " + outcome + ", because the state of "
                        + (forecast.doubtful.size() == 1 ? "broker " : "brokers ") + brokers + " is unknown.";
                effects.add(risk(forecast.ifDoubtfulFail, "doubtful", sentence, brokers));
            }
            if (!forecast.unclean.isEmpty()) {
                String names = Phrases.firstOf(forecast.unclean, MAX_NAMES);
                effects.add(Effect.harm(
                        "unclean",
                        "Acknowledged records may be lost in " + names
                                + ", because an unclean election can promote a replica that is behind.",
                        names));
            }
            if (!forecast.withHiddenLeader.isEmpty()) {
                String names = Phrases.firstOf(forecast.withHiddenLeader, MAX_NAMES);
                effects.add(Effect.harm(
                        "unreachable-leader", "This client can't reach the next leader of " + names + ".", names));
            }
            return effects;
        }

        /** Only a partition that may go offline makes a fault harmful. */
        private static Effect risk(PartitionState worst, String key, String sentence, Object... arguments) {
            Effect.Risk risk = worst == PartitionState.NO_LEADER ? Effect.Risk.HARM : Effect.Risk.UNDER_MIN_ISR;
            return new Effect(risk, sentence, key, List.of(arguments));
        }

        private static Effect countCaused(StopForecast forecast, int total, String more) {
            List<Impact> caused = forecast.impacts.stream()
                    .filter(each -> each.kind() == Impact.Kind.CAUSED)
                    .toList();
            int offline = (int) caused.stream()
                    .filter(each -> each.state() == PartitionState.NO_LEADER)
                    .count();
            int under = caused.size() - offline;

            boolean isFrozen = forecast.after.controller() == ImpactModel.NONE;
            String sentence = "Of " + total + (total == 1 ? " partition, " : " partitions, ")
                    + under + more + (under == 1 ? " falls" : " fall") + " under min ISR and "
                    + offline + more + (offline == 1 ? " goes" : " go") + " offline"
                    + (isFrozen ? ", according to the last known metadata." : ".");
            if (!caused.isEmpty()) {
                int topics = (int) caused.stream()
                        .map(each -> each.partition().topic())
                        .distinct()
                        .count();
                sentence += " Writes with acks=all stop in " + Phrases.countOf(topics, "topic") + ": "
                        + topicsOf(caused) + ".";
            }

            Effect.Risk lesserRisk = under > 0 ? Effect.Risk.UNDER_MIN_ISR : Effect.Risk.NONE;
            Effect.Risk worst = offline > 0 ? Effect.Risk.OFFLINE : lesserRisk;
            return new Effect(worst, sentence, isFrozen ? "frozen" : "partitions", List.of(total, under, offline));
        }

        private static String topicsOf(List<Impact> impacts) {
            List<String> topics = impacts.stream()
                    .map(each -> each.partition().topic())
                    .distinct()
                    .sorted()
                    .toList();
            return topics.stream().limit(MAX_NAMES).collect(joining(", "))
                    + (topics.size() > MAX_NAMES ? " and others" : "");
        }
    }

    /** A predicted effect. The key and the arguments allow a caller to translate the sentence. */
    public record Effect(Risk risk, String sentence, String key, List<?> arguments) {
        /** The key of the sentence that says what only health would check. */
        public static final String ASSUMPTION = "assumption";

        static final String QUORUM_DENIED =
                "The quorum is unknown, because the principal needs DESCRIBE on the cluster.";

        static Effect note(String key, String sentence, Object... arguments) {
            return new Effect(Risk.NONE, sentence, key, List.of(arguments));
        }

        static Effect harm(String key, String sentence, Object... arguments) {
            return new Effect(Risk.HARM, sentence, key, List.of(arguments));
        }

        static Effect unknown(String reason) {
            return harm("unknown", "The impact on partitions is unknown (" + reason + ").", reason);
        }

        boolean isHarmful() {
            return risk == Risk.OFFLINE || risk == Risk.HARM;
        }

        boolean stopsWrites() {
            return risk == Risk.OFFLINE || risk == Risk.UNDER_MIN_ISR;
        }

        public enum Risk {
            NONE,
            UNDER_MIN_ISR,
            OFFLINE,
            /** The quorum is at risk, or harm can't be ruled out. */
            HARM
        }
    }

    // ---- From the options to the settings ----

    /** Declares how to reach the nodes. Other commands that reach the nodes have these options too. */
    public static class AccessOptions {
        @HelpLayout.Group("Access to the nodes")
        @Option(
                names = "--runtime",
                paramLabel = "auto|embedded|docker|external",
                description = "How the nodes run (default: auto). 'embedded' means local processes, 'docker' means the"
                    + " containers with the cluster's ports, and 'external' means a cluster that you control with your"
                    + " own commands. 'auto' detects which kind of cluster is running.")
        RuntimeKind kind = RuntimeKind.AUTO;

        @Option(
                names = "--kill-command",
                paramLabel = "COMMAND",
                description = "The shell command that kraft-lab runs to inject a fault into a node of an external"
                        + " cluster. It can contain the placeholders {id}, {name}, {host} and {mode}.")
        String killCommand;

        @Option(
                names = "--start-command",
                paramLabel = "COMMAND",
                description = "The shell command that kraft-lab runs to restore a node of an external cluster. It can"
                        + " contain the placeholders {id}, {name} and {host}.")
        String startCommand;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "The data directory of the local cluster (default: $$KRAFT_LAB_HOME/cluster, or "
                        + "~/.kraft-lab/cluster if the variable isn't set).",
                defaultValue = "${KRAFT_LAB_HOME:-${sys:user.home}/.kraft-lab}/cluster")
        Path dataDir;

        @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
        CommandLine.Model.CommandSpec command;

        /** A data directory names a cluster, so the containers must not be used in its place. */
        public Access access() {
            boolean isEmbedded = kind == RuntimeKind.AUTO && isDataDirTyped() && !hasCommands();
            return new Access(isEmbedded ? RuntimeKind.EMBEDDED : kind, dataDir, killCommand, startCommand);
        }

        public void warnAboutUnused(Consumer<String> warnings) {
            if (hasCommands() && (kind == RuntimeKind.EMBEDDED || kind == RuntimeKind.DOCKER)) {
                warnings.accept("Warning: --runtime has no effect, because your own commands control the nodes.");
            }
            if (isDataDirTyped() && (access().isExternal() || kind == RuntimeKind.DOCKER)) {
                warnings.accept(
                        "Warning: --data-dir doesn't choose the nodes, because it applies only to embedded ones.");
            }
        }

        private boolean hasCommands() {
            return killCommand != null || startCommand != null;
        }

        private boolean isDataDirTyped() {
            return command.commandLine().getParseResult().hasMatchedOption("--data-dir");
        }
    }

    // ---- The output ----

    /** The result of a dry run. */
    public record ForecastEvent(
            String action,
            List<Integer> nodes,
            boolean refused,
            List<EffectFields> effects,
            List<PartitionFields> partitionFaults) {
        public record EffectFields(String kind, boolean harmful, String text) {}

        public record PartitionFields(String topic, int partition, String state, boolean already) {}

        public static ForecastEvent of(String action, Plan plan) {
            var effects = plan.effects().stream()
                    .map(each -> new EffectFields(each.key(), each.isHarmful(), each.sentence()));
            var partitions = plan.impacts().stream()
                    .map(each -> new PartitionFields(
                            each.partition().topic(),
                            each.partition().partition().partition(),
                            each.state().toString(),
                            each.kind() == Impact.Kind.ALREADY));
            return new ForecastEvent(
                    action, Target.ids(plan.nodes()), plan.isRefused(), effects.toList(), partitions.toList());
        }
    }

    /** Prints each fault and each restored node, and writes the events. */
    static final class FaultReport implements Injector.Listener {
        private static final int SECONDS_TO_CANCEL = 5;

        private final Output output;
        private final NodeRuntime runtime;
        private final boolean isExternal;

        /** A terminal gets sentences. A pipe gets one short line per node, such as "kafka01 killed". */
        private final boolean isTerminal;

        /** How long the fault lasts, or null if it stays until the user restores the nodes. */
        private final Duration lasting;

        private final Set<Integer> confirmedIds = new HashSet<>();

        FaultReport(Output output, NodeRuntime runtime, Duration lasting) {
            this.output = output;
            this.lasting = lasting;
            this.runtime = runtime;
            isExternal = runtime.kind() == RuntimeKind.EXTERNAL;
            isTerminal = !output.json && StandardStream.isTerminal(output.out);
        }

        void announceRuntime() {
            if (runtime.kind() == RuntimeKind.DOCKER || !isExternal && !isTerminal) {
                output.say("Runtime: " + runtime.name());
            }
        }

        void nameContainers(List<Target> nodes) {
            if (runtime instanceof OtherContainers others) {
                nodes.forEach(node -> output.say(
                        "Node %d is the container %s (%s).",
                        node.id(), node.name(), others.containerOf(node).project()));
            }
        }

        /** On an external cluster, the user must see the impact while there is still time to press Ctrl-C. */
        @Override
        public void beforeFault(Plan plan) throws Exception {
            nameContainers(plan.nodes());
            if (isExternal || !isTerminal) {
                output.say("About to " + plan.describe());
            }
            output.requireWritableEvents();
            if (isExternal && plan.effects().stream().anyMatch(Effect::stopsWrites) && OperatingSystem.hasTerminal()) {
                output.say("Press Ctrl-C within %d s to cancel.", SECONDS_TO_CANCEL);
                TimeUnit.SECONDS.sleep(SECONDS_TO_CANCEL);
            }
            if (lasting != null) {
                output.say("To undo the fault manually, run: " + undoCommand(Target.ids(plan.nodes())));
            }
        }

        @Override
        public void onFault(Plan plan, Injector.Done done) {
            Target node = done.node();
            FaultRequest.Mode mode = plan.fault().mode();
            String result = switch (mode) {
                case KILL -> "killed";
                case STOP -> "stopped";
                default -> mode.lastingState.toString();
            };
            if (done.isConfirmed()) {
                confirmedIds.add(node.id());
                printResult(
                        node,
                        isExternal && isTerminal ? "ran the kill command for" : result,
                        plan.labels(List.of(node)));
            }
            var event = Output.ordered("node", node.id(), "name", node.name(), "mode", mode.toString());
            event.putAll(Output.ordered(
                    "runtime", runtime.name(), "at", done.at().toString(), "confirmed", done.isConfirmed()));
            event.put("wasController", plan.activeController() < 0 ? null : plan.activeController() == node.id());
            event.put("clusterId", plan.clusterId());
            output.emit("fault", event);
            if (mode == FaultRequest.Mode.STOP && runtime instanceof Docker docker && docker.wasKilled(node)) {
                output.say(
                        "Warning: %s didn't shut down in time, so Docker killed it. If a shell script starts Kafka, it"
                                + " must use 'exec' to pass the signal on.",
                        node.name());
            }
        }

        @Override
        public void onRestored(Injector.Done done) {
            String at = done.at().toString();
            output.emit(
                    "restored", new RestoredEvent(done.node().id(), done.node().name(), runtime.name(), at));
        }

        /** After the fault, it is too late for the advice to check the restart first. */
        void printImpact(Injector.Injection injection) {
            if (isTerminal && !isExternal) {
                injection.plan().effects().stream()
                        .filter(effect -> !effect.key().equals(Effect.ASSUMPTION))
                        .forEach(effect -> output.printSentence(effect.sentence()));
            }
        }

        /** Reports the end of a fault with a duration. A node that the fault never affected wasn't restored. */
        void sayRestored(Target node) {
            String attempt = isExternal ? "Ran the start command for %s." : "Made sure that %s is running.";
            output.say(confirmedIds.contains(node.id()) ? "Restored %s." : attempt, node.label());
        }

        /** Nothing shows whether a node of an external cluster was down before its start command ran. */
        void printRestored(Target node) {
            printResult(node, isExternal && isTerminal ? "ran the start command for" : "restored", node.label());
        }

        private void printResult(Target node, String participle, String subject) {
            String verb = Character.toUpperCase(participle.charAt(0)) + participle.substring(1);
            output.printSentence(isTerminal ? verb + " " + subject + "." : node.name() + " " + participle);
        }

        void sayNothingToRestore() throws Exception {
            output.say("There is nothing to restore, because the selected nodes are already running.");
            runtime.nodes().stream()
                    .filter(node -> !node.isRunning())
                    .forEach(node -> output.say("However, %s is %s.", node.label(), node.state()));
            if (runtime instanceof OtherContainers) {
                output.say("If a stopped broker wasn't found, add its port to --bootstrap-server.");
            }
        }

        /** Returns the start-node command, with the options by which the user has reached the nodes. */
        String undoCommand(List<Integer> nodes) {
            var kept = Set.of("--bootstrap-server", "--command-config", "--runtime", "--data-dir", "--start-command");
            List<String> arguments = nodes.stream().map(String::valueOf).collect(toCollection(ArrayList::new));
            for (var option : output.spec.commandLine().getParseResult().matchedOptions()) {
                if (kept.contains(option.longestName())) {
                    arguments.add(option.longestName());
                    arguments.addAll(option.originalStringValues());
                }
            }
            return Invocation.command("start-node", arguments);
        }

        record RestoredEvent(int node, String name, String runtime, String at) {}
    }

    // ---- Requests to the nodes and the quorum, from scripts/lib/core/observer ----

    /**
     * Asks the nodes and the quorum, and records the results for {@link ClusterJudge}. It keeps one connection to each
     * node. A request for the quorum has another one, because it blocks its connection while there is no controller.
     */
    public static final class ClusterObserver implements AutoCloseable {
        private static final int AWAIT_INTERVAL_MS = 100;

        /** After this long, the quorum is late, and the ports have to explain why. */
        private static final int LATE_MS = 1_000;

        /** After this long, another way to the quorum is tried, even if nothing shows that it has a leader. */
        private static final int DETOUR_MS = 5_000;

        private static final String STATIC_VOTERS = "controller.quorum.voters";
        private static final String DYNAMIC_VOTERS = "controller.quorum.bootstrap.servers";

        public enum Scope {
            /** The nodes are asked only if the quorum is late. */
            QUORUM,
            ALL_NODES,
            /** No controller's port is contacted, as if a firewall hid them all. */
            BROKERS
        }

        public final Contact contact;

        /** Set this if the caller may pause or disconnect all nodes. See {@link ClusterJudge}. */
        private boolean trustsSilence;

        /** The reason for the status FAILED. */
        private volatile RuntimeException quorumError;

        private final Clients clients;
        private final Observations seen;
        private final long startNanos = AwakeClock.nanoTime();
        private final Map<Route, NodeLine> lines = new HashMap<>();

        /** The lines' threads leave their results here, so that only the polling thread touches the observations. */
        private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();

        private final List<CompletableFuture<?>> round = new ArrayList<>();
        private Scope scope;
        private Route quorumRoute;
        private long quorumAskedMs;
        private long votersAskedMs = -DETOUR_MS;

        private enum Purpose {
            PORT,
            QUORUM,
            VOTERS,
            BOOTSTRAP
        }

        private record Route(Purpose purpose, int id, String address, boolean isController) {
            static Route toBroker(Purpose purpose, Node node) {
                return new Route(purpose, node.id(), Endpoint.address(node), false);
            }

            static Route toController(Purpose purpose, Node node) {
                return new Route(purpose, node.id(), Endpoint.address(node), true);
            }
        }

        /** Takes over the contact's connection. */
        public ClusterObserver(Clients clients, Contact contact, Scope scope) {
            this.clients = clients;
            this.contact = contact;
            this.scope = scope;
            trustsSilence = LabCluster.isAt(clients.addresses());
            seen = new Observations(contact.view(), contact.handshakeMs());

            Node first = contact.node();
            quorumRoute = new Route(
                    Purpose.QUORUM,
                    first.id(),
                    Endpoint.address(first),
                    contact.view().isController());
            lineOf(quorumRoute).adopt(contact.client());
        }

        /** An observer checks the cluster ID on each port, so it can tolerate another cluster on some of them. */
        public static ClusterObserver open(Clients clients, Scope scope) {
            try {
                return new ClusterObserver(clients, Contact.withBroker(clients), scope);
            } catch (ClusterChoice.Ambiguous e) {
                String meant = e.choice.views.keySet().stream()
                        .filter(address -> e.choice.isMeant(e.choice.views.get(address)))
                        .findFirst()
                        .orElseThrow(() -> e);
                Contact contact = Contact.withBroker(clients.with(Map.of("bootstrap.servers", meant)));
                return new ClusterObserver(clients, contact, scope);
            }
        }

        /** This is the request that reveals the active controller. */
        private Runnable describeQuorum(Route route, long askedMs, NodeClient client, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            Set<Errors> errors;
            try {
                var response = (DescribeQuorumResponse) client.send(QuorumRequests.request(), timeoutMs);
                errors = response.errorCounts().keySet();
                if (Set.of(Errors.NONE).containsAll(errors)) {
                    QuorumSample sample = QuorumSample.of(response.data());
                    long atMs = nowMs();
                    return () -> {
                        seen.onQuorumDescribed(sample, askedMs, atMs);
                        quorumRoute = sample.isFollowed() ? route : quorumRoute;
                    };
                }
            } catch (UnsupportedVersionException e) {
                errors = Set.of(Errors.UNSUPPORTED_VERSION);
            }

            long atMs = nowMs();
            Optional<Observations.Reply> reply = replyFor(errors, route);
            return () -> reply.ifPresent(result -> seen.onQuorumReplied(result, askedMs, atMs));
        }

        public RuntimeException quorumError() {
            return quorumError;
        }

        /** Polls until the state meets the condition or the time is up, and returns the last state. */
        public ClusterState await(Predicate<ClusterState> condition, Duration timeout) throws InterruptedException {
            long deadlineMs = nowMs() + timeout.toMillis();
            ClusterState state = judge();
            while (true) {
                long nextMs = nowMs() + AWAIT_INTERVAL_MS;
                state = poll(state, AWAIT_INTERVAL_MS);
                if (condition.test(state) || nowMs() > deadlineMs) {
                    return state;
                }
                TimeUnit.MILLISECONDS.sleep(nextMs - nowMs());

                // A slow response may have arrived since the poll, and then no further request is needed.
                state = judge();
                if (condition.test(state)) {
                    return state;
                }
            }
        }

        /**
         * Waits until the voters' addresses are known, or until neither the quorum nor a broker's settings reveal them.
         */
        public ClusterState awaitVoters() throws InterruptedException {
            return await(
                    state -> {
                        boolean areAddressesKnown = state.voters().stream().anyMatch(voter -> !voter.isEmpty());
                        boolean hasSearched = votersAskedMs >= 0
                                && lines.entrySet().stream()
                                        .noneMatch(line -> line.getKey().purpose == Purpose.VOTERS
                                                && !line.getValue().isFree());
                        if (state.isConclusive() && !hasSearched) {
                            askForVoters(state);
                        }
                        return areAddressesKnown || (state.isConclusive() && hasSearched);
                    },
                    clients.timeout());
        }

        /** Sends each request that isn't still pending, and waits up to the given time for those. */
        public ClusterState poll(long waitMs) throws InterruptedException {
            return poll(judge(), waitMs);
        }

        /**
         * Adds a description of the quorum that the caller has requested itself, at a time on the {@link AwakeClock}.
         */
        public void add(QuorumSample sample, long askedNanos) {
            seen.onQuorumDescribed(sample, TimeUnit.NANOSECONDS.toMillis(askedNanos - startNanos), nowMs());
        }

        private ClusterState poll(ClusterState state, long waitMs) throws InterruptedException {
            ask(state, state.unansweredMs() > LATE_MS || state.status().isLeaderless());
            try {
                CompletableFuture.allOf(round.toArray(CompletableFuture<?>[]::new))
                        .get(waitMs, TimeUnit.MILLISECONDS);
            } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
                // The judge sees which requests have no response.
            }
            round.clear();
            return judge();
        }

        private void ask(ClusterState state, boolean isLate) {
            if (isLate && scope == Scope.QUORUM) {
                scope = Scope.ALL_NODES;
            }

            // Before version 3.9, the quorum doesn't report the address of a dedicated controller.
            boolean hasDedicated = !ClusterNodes.ids(state.brokers()).containsAll(ClusterNodes.ids(state.voters()));
            if (isLate || (scope == Scope.ALL_NODES && hasDedicated && votersAskedMs < 0)) {
                askForVoters(state);
            }
            if (scope != Scope.QUORUM) {
                askNodes(state, isLate);
            }
            askQuorum(state);

            // Before version 4.0, the list omits fenced brokers, and those may be the only ones that return.
            if (seen.haveAllBrokersFailed()) {
                Endpoint.parse(clients.addresses())
                        .forEach(node ->
                                start(Route.toBroker(Purpose.BOOTSTRAP, node), this::bootstrapAgain, port -> () -> {}));
            }
        }

        public String clusterId() {
            return seen.cluster.clusterId();
        }

        /** Returns the nodes that have closed a connection since the previous call. */
        public Set<Integer> takeDisconnected() {
            Set<Integer> ids = new TreeSet<>();
            lines.forEach((route, line) -> {
                if (route.purpose == Purpose.PORT && line.takeDisconnect()) {
                    ids.add(route.id);
                }
            });
            return ids;
        }

        /** Judges the results that have arrived, without sending anything. */
        public ClusterState judge() {
            // A slow bootstrap server may have responded only now.
            if (!contact.choice().isMeant(contact.view())) {
                contact.choice().requireOnly(contact.view());
            }

            while (!results.isEmpty()) {
                results.remove().run();
            }
            return new ClusterJudge(seen, nowMs(), trustsSilence).judge();
        }

        /** A controller may reject the credentials for the brokers, so it gets a request only to explain a failure. */
        private void askNodes(ClusterState state, boolean isLate) {
            state.brokers().forEach(broker -> askNode(Route.toBroker(Purpose.PORT, broker), this::describeNode));
            for (Node voter : scope == Scope.BROKERS ? List.<Node>of() : state.voters()) {
                PortState latest = seen.latestReaction(voter.id());
                boolean isLeftAlone = (latest == PortState.OPEN || latest == PortState.REJECTS)
                        && !isLate
                        && (state.status() != QuorumStatus.ACTIVE
                                || state.running().contains(voter.id()));
                if (!voter.isEmpty() && !ClusterNodes.ids(state.brokers()).contains(voter.id()) && !isLeftAlone) {
                    askNode(
                            Route.toController(Purpose.PORT, voter),
                            latest.acceptsConnections() ? this::describeNode : this::knock);
                }
            }
        }

        private void askNode(Route route, NodeLine.Request request) {
            // A node can return with another address, and only one of its ports is asked at a time.
            for (Route old : List.copyOf(lines.keySet())) {
                boolean isRival = old.purpose == Purpose.PORT || old.isController == route.isController;
                if (old.id == route.id && isRival && !old.address.equals(route.address)) {
                    lines.remove(old).close();
                }
            }

            NodeLine line = lineOf(route);
            if (line.isFree()) {
                seen.onNodeAsked(route.id, nowMs());
                start(route, request, state -> () -> seen.onNodeReacted(route.id, state));
            }
        }

        private Runnable describeNode(NodeClient client, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            NodeView view = client.describe(timeoutMs);
            long atMs = nowMs();
            return () -> seen.onNodeResponded(client.node.id(), view, atMs);
        }

        private Runnable bootstrapAgain(NodeClient client, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            NodeView view = client.describe(timeoutMs);
            return () -> seen.onBootstrapResponded(view);
        }

        private Runnable knock(NodeClient client, int timeoutMs) {
            PortState state = Endpoint.knock(client.node);
            return () -> seen.onNodeReacted(client.node.id(), state);
        }

        /**
         * A broker forwards the request, and waits 30 s for a silent controller, even if another has been elected. So
         * further brokers are asked one by one, and the controllers themselves if they seem to have a leader.
         */
        private void askQuorum(ClusterState state) {
            seen.onQuorumAsked(nowMs());
            List<Route> brokers = state.brokers().stream()
                    .filter(broker -> state.portOf(broker.id()) == PortState.RESPONDS)
                    .map(broker -> Route.toBroker(Purpose.QUORUM, broker))
                    .toList();
            boolean hasLeader = state.status() == QuorumStatus.NOT_SHOWN;
            boolean isStuck = nowMs() - quorumAskedMs > (hasLeader ? LATE_MS : DETOUR_MS);
            boolean hasFailed = state.portOf(quorumRoute.id).hasFailed()
                    || (lineOf(quorumRoute).isFree() && state.unansweredMs() > 0);
            if ((isStuck || hasFailed) && state.unansweredMs() > 0 && !brokers.isEmpty()) {
                quorumRoute = brokers.get((brokers.indexOf(quorumRoute) + 1) % brokers.size());
                quorumAskedMs = nowMs();
            }
            if (lineOf(quorumRoute).isFree()) {
                quorumAskedMs = nowMs();
                askQuorumAt(quorumRoute);
            }

            boolean mayHaveLeader = state.votersWhosePort(PortState::hasFailed).size() * 2
                    < state.voters().size();
            if (hasLeader || (mayHaveLeader && state.unansweredMs() > (brokers.isEmpty() ? LATE_MS : DETOUR_MS))) {
                state.voters().stream()
                        .filter(voter -> !voter.isEmpty())
                        .forEach(voter -> askQuorumAt(Route.toController(Purpose.QUORUM, voter)));
            }
        }

        /** The quorum's description has no cluster ID, so that is checked first if the port may have been taken. */
        private void askQuorumAt(Route route) {
            long askedMs = nowMs();
            NodeLine.Request trusting = (client, timeoutMs) -> describeQuorum(route, askedMs, client, timeoutMs);
            NodeLine.Request checking = (client, timeoutMs) -> {
                NodeView view = client.describe(timeoutMs);
                Runnable result = trusting.send(client, timeoutMs);
                return () -> {
                    if (seen.isOwn(view)) {
                        result.run();
                    }
                };
            };

            boolean mayBeTaken =
                    route.isController || seen.latestReaction(route.id).hasFailed();
            start(route, mayBeTaken ? checking : trusting, state -> () -> {});
        }

        /**
         * A controller's own error says little, because it may be a follower, be starting, or see another principal.
         */
        private Optional<Observations.Reply> replyFor(Set<Errors> errors, Route route) {
            if (errors.contains(Errors.CLUSTER_AUTHORIZATION_FAILED)
                    && route.isController == contact.view().isController()) {
                return Optional.of(Observations.Reply.DENIED);
            } else if (route.isController) {
                return Optional.empty();
            } else if (errors.contains(Errors.UNSUPPORTED_VERSION)) {
                return Optional.of(Observations.Reply.UNSUPPORTED);
            } else if (errors.contains(Errors.NOT_LEADER_OR_FOLLOWER)) {
                return Optional.of(Observations.Reply.NO_LEADER);
            }

            var unexpected = errors.stream()
                    .map(Errors::exception)
                    .filter(e -> e != null && !(e instanceof RetriableException))
                    .findAny();
            unexpected.ifPresent(error -> quorumError = error);
            return unexpected.map(error -> Observations.Reply.FAILED);
        }

        /** Even without a quorum, a broker's configuration names the static voters, or controllers that know them. */
        private void askForVoters(ClusterState state) {
            boolean isDue = state.voters().stream().allMatch(Node::isEmpty) && nowMs() - votersAskedMs >= DETOUR_MS;
            if (isDue && !contact.view().isController()) {
                votersAskedMs = nowMs();
                start(
                        Route.toBroker(
                                Purpose.VOTERS,
                                state.usableBrokers().stream().findFirst().orElse(contact.node())),
                        this::readVoterSettings,
                        port -> () -> {});
            }
        }

        private Runnable readVoterSettings(NodeClient broker, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            Map<String, String> settings = new HashMap<>();
            for (var result : broker.describeSettings(List.of(STATIC_VOTERS, DYNAMIC_VOTERS), timeoutMs)) {
                result.configs().forEach(setting -> settings.put(setting.name(), setting.value()));
            }

            List<Node> voters = ClusterNodes.parseVoters(settings.get(STATIC_VOTERS));
            String servers = Objects.toString(settings.get(DYNAMIC_VOTERS), "");
            if (!voters.isEmpty() || servers.isBlank()) {
                return () -> seen.addVoters(voters);
            }
            List<Node> controllers = Endpoint.parse(servers);
            return () -> controllers.forEach(
                    node -> start(Route.toController(Purpose.VOTERS, node), this::listControllers, port -> () -> {}));
        }

        private Runnable listControllers(NodeClient client, int timeoutMs)
                throws NodeClient.Failure, InterruptedException {
            NodeView view = client.describe(timeoutMs);
            return () -> seen.addVoters(
                    view.isController()
                                    && view.clusterId().equals(contact.view().clusterId())
                            ? view.nodes()
                            : List.of());
        }

        private void start(Route route, NodeLine.Request request, Function<PortState, Runnable> onFailure) {
            NodeLine line = lineOf(route);
            if (line.isFree() && !(route.isController && scope == Scope.BROKERS)) {
                round.add(line.start(request, onFailure).thenAccept(results::add));
            }
        }

        private NodeLine lineOf(Route route) {
            return lines.computeIfAbsent(route, any -> {
                Node address = Endpoint.parse(route.address).get(0);
                return new NodeLine(
                        clients, new Node(route.id, address.host(), address.port()), route.isController, contact);
            });
        }

        private long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
        }

        @Override
        public void close() {
            lines.values().forEach(NodeLine::close);
        }
    }

    /** Sends one request at a time to a node, on its own thread, so that a silent node delays no other. */
    public static final class NodeLine {
        /**
         * The first request gets the whole timeout. Later, a network fault can leave the connection dead for good, so
         * it is replaced after twice the time of the previous request, and this much more.
         */
        private static final int EXTRA_TIMEOUT_MS = 10_000;

        private static final long BACKOFF_AFTER_FAILURE_NANOS = 200_000_000;
        private static final long BACKOFF_AFTER_REJECTION_NANOS = 5_000_000_000L;

        /** Returns the action that records its result. */
        interface Request {
            Runnable send(NodeClient client, int timeoutMs) throws NodeClient.Failure, InterruptedException;
        }

        private final Node node;
        private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("node-line"));

        /**
         * A controller's listener often has no security, even if the brokers' listener has. The first entry is in use.
         */
        private final List<Clients> settings = new ArrayList<>();

        private final int extraTimeoutMs;
        private final int maxTimeoutMs;
        private volatile NodeClient client;
        private int timeoutMs;
        private boolean isBusy;
        private volatile long freeFromNanos = AwakeClock.nanoTime();

        NodeLine(Clients clients, Node node, boolean isController, Contact contact) {
            this.node = node;
            extraTimeoutMs = contact.extend(EXTRA_TIMEOUT_MS);
            maxTimeoutMs = Math.max(extraTimeoutMs, clients.timeoutMs());
            timeoutMs = maxTimeoutMs;
            settings.add(clients);
            if (isController && !clients.protocol().equals("PLAINTEXT")) {
                settings.add(clients.with(Map.of("security.protocol", "PLAINTEXT")));
            }
        }

        void adopt(NodeClient connected) {
            client = connected;
        }

        boolean isFree() {
            return !isBusy && AwakeClock.nanoTime() - freeFromNanos >= 0;
        }

        /**
         * The line is busy until the caller has run the resulting action. That does nothing once the line is closed.
         */
        CompletableFuture<Runnable> start(Request request, Function<PortState, Runnable> onFailure) {
            isBusy = true;
            return CompletableFuture.supplyAsync(() -> send(request, onFailure), thread)
                    .thenApply(result -> () -> {
                        isBusy = false;
                        if (!thread.isShutdown()) {
                            result.run();
                        }
                    });
        }

        private Runnable send(Request request, Function<PortState, Runnable> onFailure) {
            PortState state = PortState.SILENT;
            for (int attempt = 0; attempt < settings.size(); attempt++) {
                long startNanos = AwakeClock.nanoTime();
                boolean hasTimedOut;
                try {
                    client = client == null ? new NodeClient(settings.get(0), node) : client;
                    return request.send(client, timeoutMs);
                } catch (NodeClient.Failure e) {
                    state = state == PortState.REJECTS ? state : e.problem.state();
                } catch (InterruptedException | RuntimeException closedOrInvalid) {
                    break;
                } finally {
                    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
                    hasTimedOut = elapsedMs >= timeoutMs;
                    timeoutMs = (int) Math.min(2 * elapsedMs + extraTimeoutMs, maxTimeoutMs);
                }

                if (hasTimedOut || !state.acceptsConnections() || settings.size() == 1 || client.wasServed) {
                    break;
                }
                closeClient();
                Collections.rotate(settings, 1);
            }

            freeFromNanos = AwakeClock.nanoTime()
                    + (state == PortState.REJECTS ? BACKOFF_AFTER_REJECTION_NANOS : BACKOFF_AFTER_FAILURE_NANOS);
            return onFailure.apply(state);
        }

        boolean takeDisconnect() {
            NodeClient current = client;
            boolean wasDisconnected = current != null && current.wasDisconnected;
            if (wasDisconnected) {
                current.wasDisconnected = false;
            }
            return wasDisconnected;
        }

        private void closeClient() {
            if (client != null) {
                client.close();
                client = null;
            }
        }

        /** A pending request ends in the background, because a broker may log a broken handshake as a failed login. */
        void close() {
            thread.execute(this::closeClient);
            thread.shutdown();
        }
    }

    // ---- Kafka's rules, from scripts/lib/core/kafka ----

    /**
     * Judges the nodes and the quorum from timed observations. A missing response proves little, because the network
     * may be slow. The best evidence is the metadata log, to which an active controller adds a record twice a second.
     *
     * <pre>
     * ACTIVE       A leader that a majority follows has just described the quorum.
     * NOT_SHOWN    The quorum doesn't respond, but the brokers' metadata advances, so there is a controller.
     * NO_LEADER    The leader or most voters are down, or the metadata has stalled. An election may be running.
     * LOST         The metadata has stalled for longer than any election, or for 3 s while most voters are down.
     * DENIED       The principal may not describe the quorum. This says nothing about its state.
     * FAILED       A broker has returned an unexpected error.
     * UNSUPPORTED  The server doesn't know the request. This says nothing about its state either.
     * UNKNOWN      None of this evidence has arrived.
     * </pre>
     *
     * <p>A node is <em>silent</em> if a request has waited much longer than its previous one. It is <em>down</em> if
     * its port is closed, or is silent while another node responds. A port that this client could never reach doesn't
     * count if a firewall may be the reason.
     *
     * @param trustsSilence true if the nodes are local or may be paused, so that this client's network isn't the
     *     suspect
     */
    public record ClusterJudge(Observations seen, long nowMs, boolean trustsSilence) {
        private static final long FIRST_RESPONSE_MS = 1_000;
        private static final long NEXT_RESPONSE_MS = 1_900;
        private static final long QUORUM_RESPONSE_MS = 3_000;

        /** A node that fetches metadata is alive, so its first handshake is worth a longer wait. */
        private static final long RUNNING_NODE_RESPONSE_MS = 5_000;

        /** In addition to those times, a response may take this many times as long as an earlier one. */
        private static final int SLOWDOWN_TOLERATED = 2;

        /** For this long after a failure, earlier records and responses may still be arriving. */
        private static final long PROPAGATION_MS = 1_000;

        private static final long MIN_STALL_MS = 2_000;
        private static final long STALL_WITHOUT_MAJORITY_MS = 3_000;
        private static final long MAX_ELECTION_MS = 10_000;

        public ClusterState judge() {
            Map<Integer, PortState> ports = new TreeMap<>();
            seen.brokers.forEach(broker -> ports.put(broker.id(), portOf(broker.id())));
            seen.voters.values().stream()
                    .filter(voter -> !voter.isEmpty())
                    .forEach(voter -> ports.put(voter.id(), portOf(voter.id())));

            QuorumStatus status = status();
            List<Node> usable = respondingBrokers().stream()
                    .filter(broker -> !broker.isFenced() && !seen.historyOf(broker.id()).isOutdated)
                    .toList();
            return new ClusterState(
                    status,
                    unansweredMs(),
                    seen.sample,
                    seen.brokers,
                    List.copyOf(seen.voters.values()),
                    ports,
                    hiddenControllers(status),
                    runningNodes(status),
                    Set.copyOf(seen.seenFetching),
                    usable);
        }

        private QuorumStatus status() {
            boolean isReplyCurrent = unansweredMs()
                    <= QUORUM_RESPONSE_MS + SLOWDOWN_TOLERATED * Math.min(seen.quorumResponseTimeMs, MAX_ELECTION_MS);
            if (isReplyCurrent && seen.reply == Observations.Reply.LEADER && !hasLeaderFailed()) {
                return QuorumStatus.ACTIVE;
            } else if (isReplyCurrent && seen.reply == Observations.Reply.DENIED) {
                return QuorumStatus.DENIED;
            } else if (isReplyCurrent && seen.reply == Observations.Reply.FAILED) {
                return QuorumStatus.FAILED;
            } else if (seen.reply == Observations.Reply.UNSUPPORTED) {
                return QuorumStatus.UNSUPPORTED;
            }

            OptionalLong stallMs = stallMs();
            boolean hasAdvanced = seen.advanceFromMs > nowMs - unansweredMs() + PROPAGATION_MS;
            if (hasAdvanced && stallMs.isPresent() && stallMs.getAsLong() <= MIN_STALL_MS) {
                return QuorumStatus.NOT_SHOWN;
            }

            // If no broker can show the stall, it has lasted as long as other evidence rules out a leader.
            boolean isLeaderRuledOut = isMajorityDown(seen.voters.keySet())
                    || (seen.reply == Observations.Reply.NO_LEADER && nowMs - seen.replyMs < QUORUM_RESPONSE_MS);
            long frozenMs = Math.min(unansweredMs(), stallMs.orElse(isLeaderRuledOut ? Long.MAX_VALUE : 0));
            if (seen.reply == Observations.Reply.NO_LEADER && isMajorityDown(seen.voters.keySet())) {
                // The last survivor describes itself as the leader for a while, although the stall has begun.
                frozenMs = stallMs.orElse(frozenMs);
            }

            var likelyVoters = seen.voters.isEmpty() ? ClusterNodes.ids(seen.brokers) : seen.voters.keySet();
            if (frozenMs > (isMajorityDown(likelyVoters) ? STALL_WITHOUT_MAJORITY_MS : MAX_ELECTION_MS)) {
                return QuorumStatus.LOST;
            }

            boolean isElecting = hasLeaderFailed() && unansweredMs() < MAX_ELECTION_MS;
            return isLeaderRuledOut || isElecting || frozenMs > MIN_STALL_MS
                    ? QuorumStatus.NO_LEADER
                    : QuorumStatus.UNKNOWN;
        }

        private long unansweredMs() {
            return nowMs - Math.min(nowMs, seen.quorumUnansweredSinceMs);
        }

        /** Only responses show a stall, and the slowest broker may be the one that has the news. */
        private OptionalLong stallMs() {
            return respondingBrokers().stream()
                    .map(broker -> seen.historyOf(broker.id()))
                    .filter(port -> port.offset >= 0)
                    .mapToLong(port -> port.answeredRequestMs - seen.advanceToMs)
                    .min();
        }

        /** A leader that has described the quorum after its port failed is only out of this client's reach. */
        private boolean hasLeaderFailed() {
            return seen.sample
                    .map(QuorumSample::leader)
                    .filter(id -> isDown(id) && seen.historyOf(id).unansweredSinceMs >= seen.sampleAskedMs)
                    .filter(id -> seen.historyOf(id).wasReached && seen.quorumUnansweredSinceMs <= nowMs)
                    .isPresent();
        }

        private boolean isMajorityDown(Collection<Integer> voters) {
            return !voters.isEmpty() && voters.stream().filter(this::isDown).count() * 2 >= voters.size();
        }

        private boolean isDown(int id) {
            PortState state = portOf(id);
            Observations.PortHistory port = seen.historyOf(id);
            boolean mayBeHidden = seen.seenFetching.contains(id) || (!isBroker(id) && state != PortState.CLOSED);
            if (!state.hasFailed() || (mayBeHidden && !port.wasReached)) {
                return false;
            }

            boolean hasAnotherResponded = seen.ports.entrySet().stream()
                    .filter(other -> other.getValue().answeredRequestMs >= port.unansweredSinceMs + PROPAGATION_MS)
                    .anyMatch(other -> portOf(other.getKey()) == PortState.RESPONDS);
            return state == PortState.CLOSED || trustsSilence || hasAnotherResponded;
        }

        private PortState portOf(int id) {
            Observations.PortHistory port = seen.historyOf(id);
            if (port.pendingSinceMs < nowMs - patienceMs(id, port)) {
                return PortState.SILENT;
            } else if (port.latest == PortState.OPEN && !isQuorumWithheld()) {
                // A dedicated controller's port is left alone while the leader hears from that controller.
                return seen.sample
                                .filter(quorum -> quorum.followers().contains(id))
                                .isPresent()
                        ? PortState.RESPONDS
                        : PortState.UNKNOWN;
            }

            // A controller needn't accept the credentials for the brokers, and only a running one can reject them.
            return port.latest == PortState.REJECTS && !isBroker(id) ? PortState.RESPONDS : port.latest;
        }

        /** No description will come, so an open port is all that can be known about a dedicated controller. */
        private boolean isQuorumWithheld() {
            return switch (seen.reply) {
                case DENIED, FAILED, UNSUPPORTED -> true;
                case NONE, LEADER, NO_LEADER -> false;
            };
        }

        private long patienceMs(int id, Observations.PortHistory port) {
            if (port.latest == PortState.RESPONDS) {
                return NEXT_RESPONSE_MS + SLOWDOWN_TOLERATED * port.responseTimeMs;
            }

            boolean isRunning = isBroker(id)
                    && seen.sample
                            .filter(quorum -> quorum.runningNodes().contains(id))
                            .isPresent();
            return (isRunning ? RUNNING_NODE_RESPONSE_MS : FIRST_RESPONSE_MS)
                    + SLOWDOWN_TOLERATED * seen.fastestHandshakeMs;
        }

        /**
         * If the quorum doesn't say who is running, a broker counts as alive until it is fenced. That needs a leader.
         */
        private Set<Integer> runningNodes(QuorumStatus status) {
            if (status == QuorumStatus.ACTIVE) {
                return seen.sample.orElseThrow().runningNodes();
            }
            return seen.brokers.stream()
                    .filter(broker -> !status.isLeaderless() && !broker.isFenced())
                    .map(Node::id)
                    .collect(toSet());
        }

        private Set<Integer> hiddenControllers(QuorumStatus status) {
            return seen.sample.stream()
                    .flatMap(quorum -> quorum.followers().stream())
                    .filter(id -> !status.isLeaderless() && !isBroker(id) && !seen.historyOf(id).wasReached)
                    .collect(toSet());
        }

        private List<Node> respondingBrokers() {
            return seen.brokers.stream()
                    .filter(broker -> portOf(broker.id()) == PortState.RESPONDS)
                    .toList();
        }

        private boolean isBroker(int id) {
            return seen.brokers.stream().anyMatch(broker -> broker.id() == id);
        }
    }

    /** Lists the brokers of a cluster, and reads their settings. */
    public static final class ClusterNodes {
        /** Returns a broker's configuration, which needs no quorum. It is empty if the request fails or is denied. */
        public static Map<String, String> settings(Admin admin, int broker, int timeoutMs) throws InterruptedException {
            return settings(admin, ConfigResource.Type.BROKER, List.of(broker), timeoutMs)
                    .get(broker);
        }

        /** Returns the configurations of several brokers or topics. One that can't be read is empty. */
        public static <T> Map<T, Map<String, String>> settings(
                Admin admin, ConfigResource.Type type, List<T> names, int timeoutMs) throws InterruptedException {
            Map<ConfigResource, T> resources = names.stream()
                    .distinct()
                    .collect(toMap(name -> new ConfigResource(type, name.toString()), name -> name));
            var responses =
                    admin.describeConfigs(resources.keySet(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

            Map<T, Map<String, String>> settings = new HashMap<>();
            for (var response : responses.values().entrySet()) {
                Map<String, String> values;
                try {
                    values = response.getValue().get().entries().stream()
                            .filter(entry -> entry.value() != null)
                            .collect(toMap(ConfigEntry::name, ConfigEntry::value));
                } catch (ExecutionException e) {
                    values = Map.of();
                }
                settings.put(resources.get(response.getKey()), values);
            }
            return settings;
        }

        /** Returns the topics that these brokers store, including those that the principal can't describe. */
        public static Set<String> topicsOnDisk(Admin admin, List<Integer> brokers)
                throws ExecutionException, InterruptedException {
            return admin.describeLogDirs(brokers).allDescriptions().get().values().stream()
                    .flatMap(logDirs -> logDirs.values().stream())
                    .flatMap(logDir -> logDir.replicaInfos().keySet().stream())
                    .map(partition -> partition.topic())
                    .collect(toCollection(TreeSet::new));
        }

        public static List<Integer> ids(Collection<Node> nodes) {
            return nodes.stream().map(Node::id).toList();
        }

        /**
         * Parses the value of controller.quorum.voters, which is null or empty for a dynamic quorum. Kafka's parser for
         * this setting isn't part of the client library.
         */
        public static List<Node> parseVoters(String setting) {
            if (setting == null || !setting.contains("@")) {
                return List.of();
            }
            return Stream.of(setting.split(",")).map(ClusterNodes::parseVoter).toList();
        }

        /** Parses an entry in the form ID@HOST:PORT. */
        private static Node parseVoter(String entry) {
            String[] idAndAddress = entry.strip().split("@", 2);
            int id = Integer.parseInt(idAndAddress[0]);
            return new Node(id, Utils.getHost(idAndAddress[1]), Utils.getPort(idAndAddress[1]));
        }
    }

    /**
     * The judged state of the nodes and the quorum at one moment.
     *
     * @param unansweredMs how long the quorum has failed to name its leader
     * @param sample the latest description of a working quorum. It is current only if the status is ACTIVE.
     * @param voters the known voters at their controller ports. An unknown address is empty.
     * @param ports the ports of the brokers, and of the dedicated controllers whose addresses are known
     * @param hiddenControllers the dedicated controllers that follow the leader, but that this client has never reached
     * @param running the nodes that count as alive, even if this client can't reach them
     * @param seenFetching the nodes that have provably fetched metadata since the observation began
     * @param usableBrokers the unfenced brokers that respond with current metadata
     */
    public record ClusterState(
            QuorumStatus status,
            long unansweredMs,
            Optional<QuorumSample> sample,
            List<Node> brokers,
            List<Node> voters,
            Map<Integer, PortState> ports,
            Set<Integer> hiddenControllers,
            Set<Integer> running,
            Set<Integer> seenFetching,
            List<Node> usableBrokers) {
        /** Explains the status NOT_SHOWN. A broker keeps the controller's address until a request to it has failed. */
        public static final String HIDDEN_LEADER =
                "There is an active controller, because the metadata advances, but no broker names it. If the previous"
                        + " one fell silent, the brokers keep waiting for that one for 30 s.";

        public Optional<QuorumSample> activeQuorum() {
            return sample.filter(any -> status == QuorumStatus.ACTIVE);
        }

        public PortState portOf(int id) {
            return ports.getOrDefault(id, PortState.UNKNOWN);
        }

        public boolean hasTriedAllPorts() {
            return !ports.containsValue(PortState.UNKNOWN);
        }

        /** Returns true if the quorum has replied or is lost. Otherwise, it is worth waiting for its leader. */
        public boolean isConclusive() {
            return switch (status) {
                case UNKNOWN, NO_LEADER, NOT_SHOWN -> false;
                case LOST -> hasTriedAllPorts();
                case ACTIVE, DENIED, FAILED, UNSUPPORTED -> true;
            };
        }

        /** Returns the voters whose ports match. A combined node has its client port, as only that may be reachable. */
        public List<Node> votersWhosePort(Predicate<PortState> condition) {
            return voters.stream()
                    .filter(voter -> condition.test(portOf(voter.id())))
                    .map(voter -> brokers.stream()
                            .filter(broker -> broker.id() == voter.id())
                            .findAny()
                            .orElse(voter))
                    .toList();
        }
    }

    /**
     * Predicts whether the quorum and the partitions keep working once the cluster has reacted to a loss of nodes.
     *
     * @param controller the active controller's ID, {@link #NONE} or {@link #ZOOKEEPER}
     * @param caughtUpVoters the voters that have the latest metadata. A voter that lags can't help to commit anything.
     * @param downVoters a combined node can vote while its broker is down, so the two roles are listed separately
     */
    public record ImpactModel(
            Collection<Integer> voters,
            Collection<Integer> caughtUpVoters,
            int controller,
            Collection<Integer> downVoters,
            Collection<Integer> downBrokers,
            LinkFaults links) {
        public static final int NONE = -1;

        /** The cluster has no metadata quorum, so the model assumes that it can always elect partition leaders. */
        public static final int ZOOKEEPER = -2;

        /** The connections that the first node opens to the second. The opposite direction is a separate link. */
        public record Link(int from, int to) {}

        /**
         * The links between nodes that are cut, and those that are slow enough to cause timeouts.
         *
         * @param unfitForControl the links on which the first node's settings don't let it reach the second as a
         * controller
         * @param unfitForFetch the same for the second node as a partition's leader
         */
        public record LinkFaults(Set<Link> cut, Set<Link> slow, Set<Link> unfitForControl, Set<Link> unfitForFetch) {
            public static final LinkFaults NONE = new LinkFaults(Set.of(), Set.of(), Set.of(), Set.of());

            /** This is far below every timeout of a local cluster. */
            private static final int MAX_HARMLESS_DELAY_MS = 200;

            /** Parses the lines of a local cluster's links/rules file. Rules for node 0 concern only the clients. */
            public static LinkFaults parse(List<String> rules) {
                Set<Link> cut = new HashSet<>();
                Set<Link> slow = new HashSet<>();
                List<Integer> nodes = new ArrayList<>();
                List<Integer> isolated = new ArrayList<>();
                for (String rule : rules) {
                    if (!rule.matches("[a-z]+ [1-9]\\d*( \\d+)*")) {
                        continue;
                    }

                    String[] words = rule.split(" ");
                    List<Integer> numbers =
                            Stream.of(words).skip(1).map(Integer::valueOf).toList();
                    switch (words[0]) {
                        case "node" -> nodes.add(numbers.get(0));
                        case "off", "alone" -> isolated.add(numbers.get(0));
                        case "cut" -> cut.add(new Link(numbers.get(0), numbers.get(1)));
                        case "slow" -> {
                            if (numbers.get(2) > MAX_HARMLESS_DELAY_MS) {
                                slow.add(new Link(numbers.get(0), numbers.get(1)));
                            }
                        }
                        default -> throw new IllegalArgumentException("unknown link rule: " + rule);
                    }
                }

                for (int node : isolated) {
                    nodes.stream()
                            .filter(other -> other != node)
                            .forEach(other -> cut.addAll(List.of(new Link(node, other), new Link(other, node))));
                }
                return new LinkFaults(cut, slow, Set.of(), Set.of());
            }
        }

        /** Returns the model after these nodes have gone down in all of their roles. */
        public ImpactModel without(Collection<Integer> nodes) {
            return new ImpactModel(
                    voters, caughtUpVoters, controller, union(downVoters, nodes), union(downBrokers, nodes), links);
        }

        public ImpactModel withDownBrokers(Collection<Integer> brokers) {
            return new ImpactModel(voters, caughtUpVoters, controller, downVoters, brokers, links);
        }

        public ImpactModel withLinks(LinkFaults faults) {
            return new ImpactModel(voters, caughtUpVoters, controller, downVoters, downBrokers, faults);
        }

        /** Returns the worst case, in which every request on a slow link times out. */
        public ImpactModel withSlowLinksCut() {
            return withLinks(
                    new LinkFaults(union(links.cut, links.slow), Set.of(), links.unfitForControl, links.unfitForFetch));
        }

        public boolean hasQuorum() {
            return controller == ZOOKEEPER || (controller != NONE && isMajority(connectedVoters()));
        }

        /** A voter with a cut link to the active controller doesn't follow it, but it can follow a new one. */
        public List<Integer> remainingVoters() {
            return voters.stream()
                    .filter(id -> (caughtUpVoters.contains(id) || isCut(id, controller)) && !downVoters.contains(id))
                    .toList();
        }

        /** Returns the size of the largest group of voters that can follow one controller. */
        public long connectedVoters() {
            if (keepsController()) {
                return support(controller);
            }
            return remainingVoters().stream().mapToLong(this::support).max().orElse(0);
        }

        /**
         * Returns how many replicas of a partition stay in sync, or 0 if the partition goes offline. If several
         * voters can win the election, this is the worst of the outcomes.
         *
         * @param leader the partition's leader, or a negative number if the metadata doesn't name one
         * @param replicas the replicas in the order of their assignment
         */
        public int inSyncReplicas(int leader, List<Integer> isr, List<Integer> replicas) {
            // Kafka replaces a leader with the first in-sync replica of the assignment.
            List<Integer> candidates = Stream.concat(Stream.of(leader), replicas.stream())
                    .filter(id -> isr.contains(id) && !downBrokers.contains(id))
                    .distinct()
                    .toList();
            if (!hasQuorum()) {
                return candidates.contains(leader) ? countFollowing(candidates) : 0;
            }

            // An ISR with several members has a leader. The metadata omits that leader if it lacks the client's
            // listener.
            if (leader < 0 && isr.size() <= 1) {
                return 0;
            }

            // A broker is fenced if it can't reach the active controller.
            return possibleControllers().stream()
                    .map(next ->
                            candidates.stream().filter(id -> !isCut(id, next)).toList())
                    .mapToInt(this::countFollowing)
                    .min()
                    .orElse(0);
        }

        /** Counts the first replica, which is the leader, and the replicas that can fetch from it. */
        private int countFollowing(List<Integer> replicas) {
            return (int) replicas.stream()
                    .map(id -> new Link(id, replicas.get(0)))
                    .filter(link -> !links.cut.contains(link) && !links.unfitForFetch.contains(link))
                    .count();
        }

        private List<Integer> possibleControllers() {
            if (controller == ZOOKEEPER || keepsController()) {
                return List.of(controller);
            }
            return remainingVoters().stream()
                    .filter(id -> isMajority(support(id)))
                    .toList();
        }

        private boolean keepsController() {
            return controller >= 0 && !downVoters.contains(controller) && isMajority(support(controller));
        }

        /** Counts a controller and its followers. To win an election, it must also be able to request their votes. */
        private long support(int candidate) {
            return remainingVoters().stream()
                    .filter(id -> !isCut(id, candidate) && (candidate == controller || !isCut(candidate, id)))
                    .count();
        }

        private boolean isMajority(long voterCount) {
            return voterCount * 2 > voters.size();
        }

        /** Returns true if a node can't reach the other node's controller. */
        private boolean isCut(int from, int to) {
            return links.cut.contains(new Link(from, to)) || links.unfitForControl.contains(new Link(from, to));
        }

        private static <T> Set<T> union(Collection<T> first, Collection<T> second) {
            Set<T> union = new HashSet<>(first);
            union.addAll(second);
            return union;
        }
    }

    /**
     * How a broker treats a min ISR above the number of replicas. Since Kafka 3.7, it caps the value at that number.
     * Earlier versions reject every write with acks=all to such a partition.
     */
    public enum MinIsrCap {
        CAPPED,
        UNCAPPED,
        UNKNOWN;

        private static final short FIRST_METADATA_VERSION_OF_3_7 = 15;
        private static final String SETTING_SINCE_3_7 = "telemetry.max.bytes";

        /** Infers the rule from the brokers' version. If the cluster uses ZooKeeper, this asks the given broker. */
        public static MinIsrCap query(Admin admin, int brokerId, int timeoutMs) throws InterruptedException {
            try {
                var options = new DescribeFeaturesOptions().timeoutMs(timeoutMs);
                var features = admin.describeFeatures(options).featureMetadata().get();
                SupportedVersionRange versions = features.supportedFeatures().get("metadata.version");
                if (versions == null) {
                    return fromSettings(ClusterNodes.settings(admin, brokerId, timeoutMs));
                }
                return versions.maxVersion() >= FIRST_METADATA_VERSION_OF_3_7 ? CAPPED : UNCAPPED;
            } catch (ExecutionException e) {
                return UNKNOWN;
            }
        }

        private static MinIsrCap fromSettings(Map<String, String> settings) {
            if (settings.isEmpty()) {
                return UNKNOWN;
            }
            return settings.containsKey(SETTING_SINCE_3_7) ? CAPPED : UNCAPPED;
        }

        /** Returns how many in-sync replicas a write with acks=all needs. An unknown version counts as recent. */
        public int effectiveMinIsr(int configuredMinIsr, int replicaCount) {
            return this == UNCAPPED ? configuredMinIsr : Math.min(configuredMinIsr, replicaCount);
        }
    }

    /**
     * The topics' values of min.insync.replicas. A topic that was deleted in the meantime isn't listed anywhere.
     *
     * @param inherited the topics that have no value of their own
     * @param unreported the topics for which the broker omits the setting
     * @param failures the topics whose settings couldn't be read
     * @param policies the further settings in the same response that matter after a fault
     */
    public record MinIsrs(
            Map<String, Integer> byTopic,
            Set<String> inherited,
            Set<String> unreported,
            Map<String, ExecutionException> failures,
            Map<String, Policy> policies) {
        public record Policy(boolean allowsUncleanElection, boolean isCompacted) {
            static Policy of(Function<String, ConfigEntry> settings) {
                return new Policy(
                        contains(settings.apply("unclean.leader.election.enable"), "true"),
                        contains(settings.apply("cleanup.policy"), "compact"));
            }

            private static boolean contains(ConfigEntry setting, String word) {
                return setting != null && String.valueOf(setting.value()).contains(word);
            }
        }

        private static final String NAME = "min.insync.replicas";

        /** Reads the settings of all the topics with one request. */
        public static MinIsrs query(Admin admin, Collection<String> topics, int timeoutMs) throws InterruptedException {
            var resources = topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic));
            var responses =
                    admin.describeConfigs(resources.toList(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

            MinIsrs found =
                    new MinIsrs(new HashMap<>(), new HashSet<>(), new HashSet<>(), new TreeMap<>(), new HashMap<>());
            for (var response : responses.values().entrySet()) {
                String topic = response.getKey().name();
                try {
                    var settings = response.getValue().get();
                    found.addTopic(topic, settings.get(NAME));
                    found.policies.put(topic, Policy.of(settings::get));
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                        found.failures.put(topic, e);
                    }
                }
            }
            return found;
        }

        private void addTopic(String topic, ConfigEntry setting) {
            OptionalInt value = valueIn(setting);
            if (value.isEmpty()) {
                unreported.add(topic);
                return;
            }

            byTopic.put(topic, value.getAsInt());
            if (setting.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                inherited.add(topic);
            }
        }

        /** Raises the topics that have no value of their own to a broker's default. */
        public MinIsrs withDefault(int highest) {
            Map<String, Integer> raised = new HashMap<>(byTopic);
            inherited.forEach(topic -> raised.put(topic, Math.max(highest, byTopic.get(topic))));
            return new MinIsrs(raised, inherited, unreported, failures, policies);
        }

        public Set<String> topicsWith(Predicate<Policy> condition) {
            Set<String> topics = new TreeSet<>(policies.keySet());
            topics.removeIf(topic -> !condition.test(policies.get(topic)));
            return topics;
        }

        public boolean hasFailure(Class<? extends Exception> type) {
            return failures.values().stream().anyMatch(failure -> type.isInstance(failure.getCause()));
        }

        /** Returns true if the result for this partition depends on the brokers' {@link MinIsrCap}. */
        public boolean exceedsReplicasOf(PartitionReplicas partition) {
            return configuredFor(partition) > partition.replicas().size();
        }

        /** Queries the brokers' version only if one of the partitions depends on it. */
        public MinIsrCap queryCap(Admin admin, List<PartitionReplicas> partitions, int timeoutMs)
                throws InterruptedException {
            for (PartitionReplicas partition : partitions) {
                if (exceedsReplicasOf(partition) && partition.leader() >= 0) {
                    return MinIsrCap.query(admin, partition.leader(), timeoutMs);
                }
            }
            return MinIsrCap.UNKNOWN;
        }

        /** Returns the partition with its effective min ISR. */
        public PartitionReplicas applyTo(PartitionReplicas partition, MinIsrCap cap) {
            return partition.withMinIsr(configuredFor(partition), cap);
        }

        private int configuredFor(PartitionReplicas partition) {
            return byTopic.getOrDefault(partition.topic(), PartitionReplicas.UNKNOWN_MIN_ISR);
        }

        private static OptionalInt valueIn(ConfigEntry entry) {
            boolean isNumber =
                    entry != null && entry.value() != null && entry.value().matches("\\d{1,9}");
            return isNumber ? OptionalInt.of(Integer.parseInt(entry.value())) : OptionalInt.empty();
        }
    }

    /**
     * One node's own view of its cluster, which it can give without a quorum.
     *
     * @param offset the node's position in the metadata log, or -1 if it reports none
     * @param nodes the brokers in the order of their IDs. A controller's port lists the controllers instead.
     * @param isApacheKafka whether the node knows a request that belongs to KRaft or to Kafka with ZooKeeper
     * @param listsFenced whether the nodes include the fenced brokers, as they do since Kafka 4.0
     */
    public record NodeView(
            String clusterId,
            long offset,
            List<Node> nodes,
            boolean isController,
            boolean isApacheKafka,
            boolean listsFenced) {
        /** A server that reports no ID may belong to any cluster. */
        public boolean isOtherCluster(NodeView other) {
            return !clusterId.isEmpty() && !other.clusterId.isEmpty() && !clusterId.equals(other.clusterId);
        }

        /** A broker that doesn't list this ID is another node. A controller may not have registered yet. */
        public boolean mayComeFrom(int id) {
            return isController || nodes.isEmpty() || nodes.stream().anyMatch(node -> node.id() == id);
        }
    }

    /** What a client has asked a cluster, what came back, and when. The times are in milliseconds, on any one clock. */
    public static final class Observations {
        /** The start of a wait that isn't in progress. */
        static final long NOT_WAITING = Long.MAX_VALUE;

        /** A broker that hears from the controller is never more than this many metadata records behind. */
        private static final int MAX_LAG_RECORDS = 10;

        /** A former leader's response may arrive late. After this long, a lower epoch means a new cluster. */
        private static final long MAX_REORDERING_MS = 5_000;

        /** The results of a request for the quorum. */
        public enum Reply {
            NONE,
            LEADER,
            NO_LEADER,
            DENIED,
            FAILED,
            UNSUPPORTED
        }

        /** The requests to one node. A combined node is asked on its client port. */
        static final class PortHistory {
            PortState latest = PortState.UNKNOWN;
            long pendingSinceMs = NOT_WAITING;

            /** When the first request after the latest response was sent. */
            long unansweredSinceMs = NOT_WAITING;

            long answeredRequestMs = Long.MIN_VALUE;
            long responseTimeMs;
            boolean wasReached;
            long offset = -1;
            long expectedOffset;

            boolean isOutdated;

            /** Whether the latest response came from another cluster. */
            boolean isTaken;
        }

        final Map<Integer, PortHistory> ports = new TreeMap<>();
        final Map<Integer, Node> voters = new TreeMap<>();

        /** These nodes have fetched metadata since the observation began. */
        final Set<Integer> seenFetching = new HashSet<>();

        List<Node> brokers = List.of();
        long fastestHandshakeMs;

        // The metadata log last grew between these two times.
        long advanceFromMs = Long.MIN_VALUE;
        long advanceToMs;

        Optional<QuorumSample> sample = Optional.empty();
        long sampleAskedMs;
        Reply reply = Reply.NONE;
        long replyMs;
        long quorumResponseTimeMs;
        long quorumUnansweredSinceMs = NOT_WAITING;

        /** Whether a new cluster on the same ports may replace a stopped cluster. A wait never allows that. */
        public boolean followsNewCluster;

        public NodeView cluster;
        private long firstLeaderTimeMs;

        /** The first view comes from a bootstrap server, which took this long to connect, authenticate and respond. */
        public Observations(NodeView first, long handshakeMs) {
            cluster = first;
            fastestHandshakeMs = handshakeMs;
            if (first.isController()) {
                addVoters(first.nodes());
            } else {
                brokers = first.nodes();
            }
        }

        public void onNodeAsked(int id, long nowMs) {
            PortHistory port = historyOf(id);
            port.pendingSinceMs = nowMs;
            port.unansweredSinceMs = Math.min(port.unansweredSinceMs, nowMs);
            port.expectedOffset = Math.max(
                    highestOffset(), sample.map(QuorumSample::highWatermark).orElse(-1L));
        }

        /** Records a request that has ended without a response. */
        public void onNodeReacted(int id, PortState state) {
            PortHistory port = historyOf(id);
            port.latest = state;
            port.pendingSinceMs = NOT_WAITING;
            port.offset = -1;
            port.isTaken = false;
            if (!state.hasFailed()) {
                port.wasReached = true;
                port.unansweredSinceMs = NOT_WAITING;
            }
        }

        public void onNodeResponded(int id, NodeView view, long nowMs) {
            if (followsNewCluster
                    && view.isController() == cluster.isController()
                    && view.mayComeFrom(id)
                    && isClusterGone()) {
                cluster = view;
            }
            if (!view.mayComeFrom(id) || !isOwn(view) || hasSuccessor(id, view)) {
                onNodeReacted(id, PortState.SILENT);
                historyOf(id).isTaken = true;
                return;
            }

            PortHistory port = historyOf(id);
            if (!view.isController()) {
                followMetadata(port, view, nowMs);
            }

            port.answeredRequestMs = port.pendingSinceMs;
            port.responseTimeMs = nowMs - port.pendingSinceMs;
            if (port.latest == PortState.UNKNOWN) {
                fastestHandshakeMs = Math.min(fastestHandshakeMs, port.responseTimeMs);
            }
            onNodeReacted(id, PortState.RESPONDS);
            port.offset = view.isController() ? -1 : view.offset();
        }

        /** A fenced broker that is still registered may have left its address to a broker with another ID. */
        private boolean hasSuccessor(int id, NodeView view) {
            boolean isRunning =
                    sample.filter(quorum -> quorum.runningNodes().contains(id)).isPresent();
            return !isRunning
                    && view.nodes().stream()
                            .filter(own -> own.id() == id && own.isFenced())
                            .anyMatch(own -> view.nodes().stream()
                                    .filter(other -> !other.isFenced())
                                    .anyMatch(other -> other.port() == own.port()
                                            && other.host().equals(own.host())));
        }

        /** An isolated broker keeps serving its old metadata, so only the most advanced view counts. */
        private void followMetadata(PortHistory port, NodeView view, long nowMs) {
            long highest = highestOffset();
            port.isOutdated = view.offset() >= 0 && port.expectedOffset - view.offset() > MAX_LAG_RECORDS;
            if (view.offset() >= highest && !port.isOutdated && !view.nodes().isEmpty()) {
                // In a rolling upgrade, a fenced broker must not vanish whenever an older broker responds.
                Map<Integer, Node> byId = new TreeMap<>();
                brokers.stream()
                        .filter(broker -> broker.isFenced() && !view.listsFenced())
                        .forEach(broker -> byId.put(broker.id(), broker));
                view.nodes().forEach(broker -> byId.put(broker.id(), broker));
                brokers = List.copyOf(byId.values());
            }
            if (view.offset() > highest) {
                advanceFromMs = Math.max(advanceFromMs, port.answeredRequestMs);
                advanceToMs = nowMs;
            }
        }

        public void onBootstrapResponded(NodeView view) {
            if (haveAllBrokersFailed() && !view.isController() && isOwn(view)) {
                brokers = view.nodes();
            }
        }

        public void onQuorumAsked(long nowMs) {
            quorumUnansweredSinceMs = Math.min(quorumUnansweredSinceMs, nowMs);
        }

        public void onQuorumDescribed(QuorumSample described, long askedMs, long nowMs) {
            boolean isOlder =
                    sample.filter(known -> described.epoch() < known.epoch()).isPresent();
            if (isOlder && askedMs - sampleAskedMs < MAX_REORDERING_MS) {
                return;
            }

            voters.keySet().retainAll(described.voterIds());
            described.voterIds().forEach(id -> voters.putIfAbsent(id, new Node(id, "", -1)));
            described.endpoints().forEach(endpoint -> voters.replace(endpoint.id(), endpoint));
            if (!described.isFollowed()) {
                onQuorumReplied(Reply.NO_LEADER, askedMs, nowMs);
                return;
            }

            if (sample.isEmpty()) {
                firstLeaderTimeMs = described.timeMs();
            }
            seenFetching.addAll(described.fetchedSince(firstLeaderTimeMs + QuorumSample.HELD_FETCH_MS));
            sample = Optional.of(described);
            sampleAskedMs = askedMs;
            onQuorumReplied(Reply.LEADER, askedMs, nowMs);
        }

        public void onQuorumReplied(Reply result, long askedMs, long nowMs) {
            // A description of the quorum outweighs a broker that doesn't know the request, and an older denial of a
            // leader.
            boolean isRefuted = result == Reply.UNSUPPORTED || (result == Reply.NO_LEADER && askedMs <= sampleAskedMs);
            if (sample.isPresent() && isRefuted) {
                return;
            }

            reply = result;
            replyMs = nowMs;
            if (result == Reply.NO_LEADER) {
                onQuorumAsked(askedMs);
            } else {
                quorumResponseTimeMs = nowMs - askedMs;
                quorumUnansweredSinceMs = NOT_WAITING;
            }
        }

        /** Adds the controllers that a configuration names. If the quorum has listed its voters, only those count. */
        public void addVoters(List<Node> controllers) {
            boolean areIdsKnown = !voters.isEmpty();
            controllers.stream()
                    .filter(node -> !areIdsKnown || voters.containsKey(node.id()))
                    .forEach(node -> voters.put(node.id(), node));
        }

        public PortState latestReaction(int id) {
            return historyOf(id).latest;
        }

        PortHistory historyOf(int id) {
            return ports.computeIfAbsent(id, any -> new PortHistory());
        }

        public boolean haveAllBrokersFailed() {
            return brokers.stream()
                    .allMatch(broker -> latestReaction(broker.id()).hasFailed());
        }

        public boolean isOwn(NodeView view) {
            return !cluster.isOtherCluster(view);
        }

        /** A broker that is merely silent may be paused, so its cluster may return. */
        private boolean isClusterGone() {
            return haveAllBrokersFailed()
                    && brokers.stream()
                            .map(broker -> historyOf(broker.id()))
                            .allMatch(port -> port.latest != PortState.SILENT || port.isTaken);
        }

        private long highestOffset() {
            return brokers.stream()
                    .mapToLong(node -> historyOf(node.id()).offset)
                    .reduce(-1, Math::max);
        }
    }

    /**
     * A partition's leader and replicas, according to the cluster metadata. All commands derive a partition's state
     * from the rules in this record.
     *
     * @param leader the leader's ID, or {@link #NO_LEADER_ID} if the metadata doesn't name a leader
     * @param replicas the replicas in the order of their assignment
     * @param eligibleLeaders the replicas that can become leader without data loss. These are the in-sync replicas or,
     *     if the ISR is empty, the eligible leader replicas (ELR) that Kafka tracks since version 4.0.
     * @param minIsr the number of in-sync replicas that a write with acks=all needs, or {@link #UNKNOWN_MIN_ISR}
     * @param adding the replicas that a reassignment is adding. They are also in {@code replicas}.
     * @param removing the replicas that a reassignment will remove once it is complete
     */
    public record PartitionReplicas(
            TopicPartition partition,
            int leader,
            List<Integer> isr,
            List<Integer> replicas,
            List<Integer> eligibleLeaders,
            int minIsr,
            List<Integer> adding,
            List<Integer> removing) {
        public static final int NO_LEADER_ID = -1;

        /** The min ISR wasn't fetched, or the principal isn't allowed to read it. */
        public static final int UNKNOWN_MIN_ISR = 0;

        /** The metadata includes neither the min ISR nor the reassignments, so the caller adds them. */
        public static PartitionReplicas of(String topic, TopicPartitionInfo partition) {
            boolean isLeaderNamed =
                    partition.leader() != null && !partition.leader().isEmpty();
            List<Integer> isr = sortedIds(partition.isr());

            return new PartitionReplicas(
                    new TopicPartition(topic, partition.partition()),
                    isLeaderNamed ? partition.leader().id() : NO_LEADER_ID,
                    isr,
                    ClusterNodes.ids(partition.replicas()),
                    isr.isEmpty() ? sortedIds(partition.elr()) : isr,
                    UNKNOWN_MIN_ISR,
                    List.of(),
                    List.of());
        }

        private static List<Integer> sortedIds(List<Node> nodes) {
            List<Integer> ids = new ArrayList<>();
            if (nodes != null) {
                nodes.forEach(node -> ids.add(node.id()));
            }
            ids.sort(null);
            return List.copyOf(ids);
        }

        public String topic() {
            return partition.topic();
        }

        public PartitionReplicas withMinIsr(int configuredMinIsr, MinIsrCap cap) {
            int effectiveMinIsr = cap.effectiveMinIsr(configuredMinIsr, replicas.size());
            return new PartitionReplicas(
                    partition, leader, isr, replicas, eligibleLeaders, effectiveMinIsr, adding, removing);
        }

        /**
         * An ISR with several members has a leader. The metadata omits that leader if it lacks the client's listener.
         */
        public boolean isOnline() {
            return leader >= 0 || isr.size() > 1;
        }

        /** Returns the in-sync replicas on live brokers. A dead broker stays in the ISR until it is fenced. */
        public List<Integer> liveIsr(Set<Integer> downBrokers) {
            return downBrokers.isEmpty()
                    ? isr
                    : isr.stream().filter(id -> !downBrokers.contains(id)).toList();
        }

        /**
         * Other servers may name no replicas, or leave a dead broker in the ISR. Apache Kafka omits an in-sync broker
         * from its list only if that broker lacks the client's listener.
         */
        public boolean followsKafkasRules(boolean isApacheKafka, Collection<Integer> listedBrokers) {
            return !replicas.isEmpty() && (isApacheKafka || !isOnline() || listedBrokers.containsAll(isr));
        }

        /** Returns true if the fault leaves only replicas that are behind, which an unclean election would promote. */
        public boolean leavesOnlyStaleReplicas(ImpactModel before, ImpactModel after) {
            List<Integer> current = liveIsr(Set.copyOf(before.downBrokers()));
            return !current.isEmpty()
                    && current.size() < replicas.size()
                    && after.downBrokers().containsAll(current);
        }

        /**
         * Returns the state once the cluster has reacted to its faults. Any state that allows writes counts as healthy.
         */
        public PartitionState stateIn(ImpactModel cluster) {
            int inSync = cluster.inSyncReplicas(leader, isr, replicas);
            if (inSync == 0) {
                return PartitionState.NO_LEADER;
            }

            // Once the quorum is lost, no ISR can shrink, so a write waits for every replica in it.
            boolean losesQuorum = cluster.controller() != ImpactModel.NONE && !cluster.hasQuorum();
            int needed = losesQuorum ? Math.max(minIsr, isr.size()) : minIsr;
            return inSync < needed ? PartitionState.UNDER_MIN_ISR : PartitionState.HEALTHY;
        }

        /** Returns true if the partition accepts writes with acks=all once the cluster has reacted to its faults. */
        public boolean isWritableIn(ImpactModel cluster) {
            return !stateIn(cluster).blocksWrites();
        }

        /** Returns the partition as it will be if these brokers leave its ISR. */
        public PartitionReplicas withoutInSync(Set<Integer> brokers) {
            return new PartitionReplicas(
                    partition, leader, liveIsr(brokers), replicas, eligibleLeaders, minIsr, adding, removing);
        }
    }

    /**
     * The replication states of a partition, with the most severe first. Their names appear in the output and events.
     */
    public enum PartitionState {
        NO_LEADER,
        UNDER_MIN_ISR,
        ONE_COPY_LEFT,
        AT_MIN_ISR,
        UNDER_REPLICATED,
        HEALTHY;

        /** Returns true if writes with acks=all fail. In the other unhealthy states, they are only at risk. */
        public boolean blocksWrites() {
            return this == NO_LEADER || this == UNDER_MIN_ISR;
        }

        public boolean isWorseThan(PartitionState other) {
            return compareTo(other) < 0;
        }

        public PartitionState orWorse(PartitionState other) {
            return isWorseThan(other) ? this : other;
        }

        /** Returns the name used in the table, such as "no leader". */
        public String label() {
            return toString().replace('-', ' ').replace("isr", "ISR");
        }

        /** Returns the name used in events, such as "no-leader". */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** How a node's port reacts to this client. */
    public enum PortState {
        UNKNOWN,
        /** Kafka has responded. A connection or a TLS handshake isn't enough, because a proxy may provide those. */
        RESPONDS,
        /** The port accepts connections, and no request has been sent. */
        OPEN,
        /** The port accepts connections, but doesn't respond. The process may be paused or starting. */
        SILENT,
        /** The listener needs another protocol or other credentials, or the client rejects its certificate. */
        REJECTS,
        /** The port refuses connections, or a program other than Kafka has taken it. */
        CLOSED,
        /** The host neither accepts nor refuses connections, or its name is unknown. */
        NO_ROUTE;

        /** Only a running node can reject the credentials. */
        public boolean hasResponded() {
            return this == RESPONDS || this == REJECTS;
        }

        public boolean hasFailed() {
            return this == SILENT || this == CLOSED || this == NO_ROUTE;
        }

        public boolean acceptsConnections() {
            return this != UNKNOWN && this != CLOSED && this != NO_ROUTE;
        }
    }

    /**
     * The leader's view of the metadata quorum at one moment. All times are from that controller's clock.
     *
     * @param observers the nodes that fetch the log without a vote, which includes every other broker
     * @param endpoints the voters at their controller ports, which Kafka reports since version 3.9
     */
    public record QuorumSample(
            int leader,
            long epoch,
            long highWatermark,
            List<Replica> voters,
            List<Replica> observers,
            List<Node> endpoints) {
        public static final long NEVER = -1;

        /**
         * The leader holds a fetch for up to 500 ms, and then updates its time. So a dead node's time can still
         * advance.
         */
        public static final long HELD_FETCH_MS = 750;

        private static final long MAX_FOLLOWER_AGE_MS = 3_000;

        /** A running node fetches the metadata log twice a second. */
        private static final long MAX_RUNNING_AGE_MS = 1_500;

        /** A node's copy of the metadata log. */
        public record Replica(int id, Uuid directoryId, long logEndOffset, long lastFetchMs, long lastCaughtUpMs) {}

        public static QuorumSample of(DescribeQuorumResponseData response) {
            List<Node> endpoints = new ArrayList<>();
            for (var node : response.nodes()) {
                node.listeners().forEach(port -> endpoints.add(new Node(node.nodeId(), port.host(), port.port())));
            }

            Function<DescribeQuorumResponseData.ReplicaState, Replica> toReplica = state -> new Replica(
                    state.replicaId(),
                    state.replicaDirectoryId(),
                    state.logEndOffset(),
                    state.lastFetchTimestamp(),
                    state.lastCaughtUpTimestamp());
            var log = response.topics().get(0).partitions().get(0);
            var voters = log.currentVoters().stream().map(toReplica).toList();
            var observers = log.observers().stream().map(toReplica).toList();
            return new QuorumSample(
                    log.leaderId(), log.leaderEpoch(), log.highWatermark(), voters, observers, endpoints);
        }

        /** The last surviving node remains the leader for several seconds, so a leader's ID alone proves nothing. */
        public boolean isFollowed() {
            return leader >= 0 && followers().size() * 2 > voters.size();
        }

        /** Only a dynamic quorum records its voters' directories. An upgraded one may still have the static setting. */
        public boolean isDynamic() {
            return voters.stream().anyMatch(voter -> !voter.directoryId.equals(Uuid.ZERO_UUID));
        }

        public List<Integer> voterIds() {
            return voters.stream().map(Replica::id).sorted().toList();
        }

        /** The leader keeps listing an observer for minutes after its last fetch. */
        public Set<Integer> observerIds() {
            return idsOf(observers.stream());
        }

        public boolean isFetching(int node) {
            return isRecent(replica(node).lastFetchMs);
        }

        /** Returns the leader and the voters that have recently fetched from it. */
        public Set<Integer> followers() {
            return idsOf(voters.stream().filter(voter -> isRecent(voter.lastFetchMs)));
        }

        public Set<Integer> absentVoters() {
            return idsOf(voters.stream().filter(voter -> !isRecent(voter.lastFetchMs)));
        }

        /** If a voter has returned with an empty disk, it fetches as an observer with another directory ID. */
        public Optional<Replica> replacementOf(int voter) {
            return observers.stream()
                    .filter(observer -> observer.id == voter && isRecent(observer.lastFetchMs))
                    .filter(observer ->
                            absentVoters().contains(voter) && !observer.directoryId.equals(replica(voter).directoryId))
                    .findAny();
        }

        /** A node with a new disk serves as a broker, although its voter is gone. */
        public Replica brokerReplica(int id) {
            return replacementOf(id).orElse(replica(id));
        }

        /** Returns the leader and the voters that recently had its whole log. Only these can help to commit at once. */
        public Set<Integer> caughtUp() {
            return idsOf(voters.stream().filter(voter -> isRecent(voter.lastCaughtUpMs)));
        }

        /** Returns the voters and the brokers that were running a moment ago, whether or not clients can reach them. */
        public Set<Integer> runningNodes() {
            return fetchedSince(timeMs() - MAX_RUNNING_AGE_MS);
        }

        public Set<Integer> fetchedSince(long timeMs) {
            return idsOf(Stream.concat(voters.stream(), observers.stream()).filter(node -> node.lastFetchMs >= timeMs));
        }

        /** A node whose disk was replaced is listed twice. If one entry is a voter, only that one counts. */
        public Replica replica(int id) {
            var newestObservers = observers.stream()
                    .sorted(Comparator.comparingLong(Replica::lastFetchMs).reversed());
            return Stream.concat(voters.stream(), newestObservers)
                    .filter(replica -> replica.id == id)
                    .findFirst()
                    .orElse(new Replica(id, Uuid.ZERO_UUID, NEVER, NEVER, NEVER));
        }

        public boolean isRecent(long eventMs) {
            return timeMs() - eventMs <= MAX_FOLLOWER_AGE_MS;
        }

        /** The leader reports its current time as its own last fetch, so this machine's clock doesn't matter. */
        public long timeMs() {
            return voters.stream().mapToLong(Replica::lastFetchMs).reduce(NEVER, Math::max);
        }

        private static Set<Integer> idsOf(Stream<Replica> replicas) {
            return replicas.map(Replica::id).collect(toCollection(TreeSet::new));
        }
    }

    /** The state of the metadata quorum. {@link ClusterJudge} describes the evidence for each. */
    public enum QuorumStatus {
        ACTIVE,
        NOT_SHOWN,
        NO_LEADER,
        LOST,
        DENIED,
        FAILED,
        UNSUPPORTED,
        UNKNOWN;

        public boolean isLeaderless() {
            return this == NO_LEADER || this == LOST;
        }
    }

    // ---- Shared code, from the rest of scripts/lib/core ----

    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 10;
    public static final int NO_CONTROLLER = 11;
    public static final int REFUSED = 12;
    public static final int INCOMPLETE = 14;
    public static final int MISSED = 15;
    public static final int INTERRUPTED = 130;

    /** An expected failure. Its message states the problem and the fix. */
    public static class Exit extends RuntimeException {
        public final int code;

        public Exit(int code, String message) {
            super(message);
            this.code = code;
        }
    }

    /** Replaces each @FILE with the arguments in it. Picocli's own syntax differs from a shell's. */
    public static class ArgumentExpander {
        List<String> expand(List<String> arguments) {
            List<String> words = new ArrayList<>();
            for (String argument : arguments) {
                // Before version 0.139, JBang turns @@FILE into @FILE. Later versions pass it on.
                boolean isEscapedFile = argument.startsWith("@@") && new File(argument.substring(2)).canRead();
                add(isEscapedFile ? argument.substring(1) : argument, words, new HashSet<>());
            }
            return words;
        }

        void add(String argument, List<String> words, Set<String> filesRead) {
            if (!argument.matches("@[^@].*") || !new File(argument.substring(1)).canRead()) {
                words.add(argument.replaceFirst("^@@", "@"));
            } else if (filesRead.add(argument)) {
                read(argument).forEach(stored -> add(stored, words, filesRead));
            }
        }

        protected List<String> read(String argument) {
            return readFile(Path.of(argument.substring(1)), UnaryOperator.identity());
        }

        /** @param converter changes the text before it is split */
        public static List<String> readFile(Path file, UnaryOperator<String> converter) {
            try {
                String text = converter.apply(TextDecoder.decode(TextDecoder.readSmallFile(file)));
                return ShellWords.splitFile(text, File.separatorChar == '\\');
            } catch (IOException e) {
                throw new Exit(USAGE, "Cannot read " + file + ": " + Failures.reason(e) + ".");
            } catch (IllegalArgumentException e) {
                throw new Exit(USAGE, file + ", " + e.getMessage() + ".");
            }
        }
    }

    /** Waits for conditions, and notices when a task has died on which they depend. */
    public static final class Await {
        private static final long LOOK_MS = 20;

        /** A condition whose evaluation may block or fail. */
        public interface Condition<E extends Exception> {
            boolean holds() throws E, InterruptedException;
        }

        /** Waits until a condition holds, and returns false if it doesn't hold in time. */
        public static boolean within(Duration limit, Condition<RuntimeException> condition)
                throws InterruptedException {
            return within(limit, LOOK_MS, condition);
        }

        public static <E extends Exception> boolean within(Duration limit, long intervalMs, Condition<E> condition)
                throws E, InterruptedException {
            long deadlineNanos = System.nanoTime() + limit.toNanos();
            while (!condition.holds()) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    return false;
                }
                Thread.sleep(intervalMs);
            }
            return true;
        }

        /** Sleeps between two looks at a condition, or fails if the deadline has passed. */
        public static void pauseBefore(long deadlineNanos, String awaited) throws InterruptedException {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new Exit(MISSED, "Timed out (--timeout) while waiting for " + awaited + ".");
            }
            Thread.sleep(LOOK_MS);
        }
    }

    /** A clock that doesn't advance while this process is suspended, so that such a pause isn't a node's silence. */
    public static final class AwakeClock {
        private static final long TICK_NANOS = 100_000_000;
        private static final long MAX_STEP_NANOS = 2 * TICK_NANOS;

        /** A busy machine or a garbage collection can delay a tick, but hardly for this long. */
        private static final long MIN_SUSPENSION_NANOS = 2_000_000_000L;

        private static long resumedNanos = Long.MIN_VALUE;
        private static long readNanos = System.nanoTime();
        private static long awakeNanos;

        static {
            Executors.newSingleThreadScheduledExecutor(Daemons.named("awake-clock"))
                    .scheduleWithFixedDelay(AwakeClock::nanoTime, TICK_NANOS, TICK_NANOS, TimeUnit.NANOSECONDS);
        }

        public static synchronized long nanoTime() {
            long nowNanos = System.nanoTime();
            awakeNanos += Math.min(nowNanos - readNanos, MAX_STEP_NANOS);
            if (nowNanos - readNanos > MIN_SUSPENSION_NANOS) {
                resumedNanos = nowNanos;
            }

            readNanos = nowNanos;
            return awakeNanos;
        }
    }

    /**
     * A broker's settings. There are none if the principal isn't allowed to read them.
     *
     * @param clusterWide the settings whose values are dynamic defaults for all brokers
     */
    public record BrokerSettings(Map<String, String> values, Set<String> clusterWide) {
        public static final BrokerSettings UNKNOWN = new BrokerSettings(Map.of(), Set.of());

        private static final String LISTENERS = "listeners";
        private static final String ADVERTISED_LISTENERS = "advertised.listeners";

        private static final Pattern LISTENER =
                Pattern.compile("(?<name>[^:]+)://\\[?(?<host>[^\\[\\]]*)]?:(?<port>\\d{1,5})");

        /** How a node connects to its peers. The mechanism matters only with SASL. */
        public record Need(String listener, String protocol, String mechanism) {}

        /** A broker may withhold the value of a setting, so one that has been set is then kept with an empty value. */
        static BrokerSettings of(List<DescribeConfigsResponseData.DescribeConfigsResult> results) {
            Map<String, String> values = new HashMap<>();
            Set<String> clusterWide = new HashSet<>();
            for (var result : results) {
                for (var setting : result.configs()) {
                    boolean isDefault =
                            setting.configSource() == DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG.id();
                    if (setting.value() != null || !isDefault) {
                        values.put(setting.name(), Objects.toString(setting.value(), ""));
                    }
                    if (setting.configSource()
                            == DescribeConfigsResponse.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id()) {
                        clusterWide.add(setting.name());
                    }
                }
            }
            return new BrokerSettings(values, clusterWide);
        }

        public boolean isKnown() {
            return !get(LISTENERS).isEmpty();
        }

        public Need needForReplication() {
            String listener = firstOf("inter.broker.listener.name", "security.inter.broker.protocol");
            return need(listener, "sasl.mechanism.inter.broker.protocol");
        }

        Need needForControllers() {
            return need(entriesOf("controller.listener.names").get(0), "sasl.mechanism.controller.protocol");
        }

        private Need need(String listener, String mechanismSetting) {
            String name = listener.toUpperCase(Locale.ROOT);
            return new Need(name, protocolOf(name), get(mechanismSetting).toUpperCase(Locale.ROOT));
        }

        /** Names the part that this node provably doesn't offer, such as "the listener B". */
        Optional<String> lacks(Need need) {
            String listener = "the listener " + need.listener;
            String override = "listener.name." + need.listener.toLowerCase(Locale.ROOT) + ".sasl.enabled.mechanisms";
            List<String> mechanisms = entriesOf(values.containsKey(override) ? override : "sasl.enabled.mechanisms");
            boolean isMechanismKnown = !need.mechanism.isEmpty() && !mechanisms.contains("");

            if (!hasListener(need.listener)) {
                return Optional.of(listener).filter(unused -> isKnown());
            } else if (!protocolOf(need.listener).equals(need.protocol)) {
                return Optional.of(need.protocol + " on " + listener);
            } else if (need.protocol.startsWith("SASL") && isMechanismKnown && !mechanisms.contains(need.mechanism)) {
                return Optional.of("the mechanism " + need.mechanism + " on " + listener);
            }
            return Optional.empty();
        }

        /** The other brokers can use only an advertised listener. A controller needn't advertise its own. */
        boolean hasListener(String name) {
            boolean usesAll = get(ADVERTISED_LISTENERS).isEmpty()
                    || entriesOf("controller.listener.names").contains(name);
            return entriesOf(usesAll ? LISTENERS : ADVERTISED_LISTENERS).stream()
                    .anyMatch(entry -> entry.startsWith(name + ":"));
        }

        private String protocolOf(String listener) {
            return entriesOf("listener.security.protocol.map").stream()
                    .map(entry -> entry.split("\\s*:\\s*", 2))
                    .filter(pair -> pair.length == 2 && pair[0].equals(listener))
                    .map(pair -> pair[1])
                    .findFirst()
                    .orElse("PLAINTEXT");
        }

        public List<Node> staticVoters() {
            return ClusterNodes.parseVoters(get("controller.quorum.voters"));
        }

        List<Node> bootstrapControllers() {
            String servers = get("controller.quorum.bootstrap.servers");
            return servers.isEmpty() ? staticVoters() : Endpoint.parse(servers);
        }

        /** Returns the address that a combined node would announce as the active controller, if it has set one. */
        Optional<Node> advertisedControllerAddress(int node) {
            return find(node, get(ADVERTISED_LISTENERS), needForControllers().listener)
                    .filter(found -> !found.host().isEmpty());
        }

        private static Optional<Node> find(int node, String listeners, String name) {
            return Stream.of(listeners.split(","))
                    .map(entry -> LISTENER.matcher(entry.strip()))
                    .filter(listener ->
                            listener.matches() && listener.group("name").equalsIgnoreCase(name))
                    .map(listener -> new Node(node, listener.group("host"), Integer.parseInt(listener.group("port"))))
                    .filter(address -> address.port() > 0)
                    .findFirst();
        }

        private String firstOf(String preferred, String fallback) {
            return get(preferred).isEmpty() ? get(fallback) : get(preferred);
        }

        /** Kafka ignores the case of these names. A missing value gives one empty entry. */
        private List<String> entriesOf(String name) {
            return List.of(get(name).toUpperCase(Locale.ROOT).split("\\s*,\\s*", -1));
        }

        private String get(String name) {
            return values.getOrDefault(name, "").strip();
        }
    }

    /**
     * Finds the reason why a client would ignore a file's settings. Java reads any text as properties, and Kafka skips
     * the
     * names that it doesn't know, so a command would act on the local cluster instead.
     */
    public static final class ClientFile {
        /** This property lists the names that aren't mistakes, however much they resemble Kafka's. */
        public static final String UNCHECKED = "kraft-lab.unchecked";

        /** @param line matches the start of a line that reveals the format */
        private record Format(String name, String line) {}

        /** These formats are refused even if some line happens to be a property. */
        private static final List<Format> OTHER_SYNTAXES = List.of(
                new Format("JSON", "(\\[\\s*)?\\{|\"[^\"]+\"\\h*:"),
                new Format("YAML", "[\\w.-]+:\\h*(#.*)?\\R(\\h*(#.*)?\\R)*+(\\h+\\S|- )"),
                new Format("INI or TOML", "\\[.+]"),
                new Format("XML", "<"),
                new Format("a script that sets environment variables", "(export|set)\\h+\\w+=|\\$env:"),
                new Format("JAAS or HOCON", "[\\w.-]+\\s*\\{"),
                new Format("a certificate or a key", "\\A-----BEGIN"));

        private static final List<Format> OTHER_NAMES = List.of(
                new Format("Spring's configuration", "spring\\."),
                new Format("a list of environment variables", "[A-Z][A-Z\\d_]+="));

        /**
         * @param javaNames the Java client's names for this setting, separated by spaces
         * @param foreign matches the last letters of its names in librdkafka and in frameworks
         * @param lines shows the setting for Java, with the file's value in place of %s
         */
        private record Setting(String javaNames, String foreign, String lines) {}

        private static final List<Setting> CONNECTION_SETTINGS = List.of(
                new Setting(
                        "bootstrap.servers",
                        "(^|kafka)bootstrap|bootstrapservers?|(^|kafka)brokers|brokerlist",
                        "'bootstrap.servers=%s'"),
                new Setting("security.protocol", "securityprotocol", "'security.protocol=%s'"),
                new Setting("sasl.mechanism", "saslmechanisms?", "'sasl.mechanism=%s'"),
                new Setting(
                        "sasl.jaas.config",
                        "sasl(jaasconfig|(plain)?username)",
                        "'sasl.jaas.config=org.apache.kafka.common.security.%2$sLoginModule required"
                                + " username=\"USER\" password=\"PASSWORD\";'"),
                new Setting(
                        "ssl.truststore.location ssl.truststore.certificates",
                        "^sslca(location|file)",
                        "'ssl.truststore.type=PEM', 'ssl.truststore.location=%s'"),
                new Setting(
                        "ssl.keystore.location ssl.keystore.key",
                        "^ssl(certificatelocation|certfile)",
                        "'ssl.keystore.type=PEM', 'ssl.keystore.location=FILE_WITH_KEY_AND_CERTIFICATE'"));

        /** @param given the names of the connection's settings that the command line supplies */
        static Optional<String> findProblem(String text, Properties file, Set<String> given) {
            String lines = text.replaceAll("\\\\\\R", "");
            Optional<String> otherSyntax = findFormat(OTHER_SYNTAXES, lines);
            if (otherSyntax.isPresent() || file.isEmpty()) {
                return otherSyntax;
            }

            boolean hasKnownName = file.stringPropertyNames().stream().anyMatch(ClientFile::isKnown);
            Optional<String> problem = findFormat(OTHER_NAMES, lines)
                    .filter(format -> !hasKnownName)
                    .or(() -> findIgnoredSettings(file, given));

            // A file may have only a plug-in's properties, but then it can't be meant to choose the cluster.
            if (problem.isEmpty() && !hasKnownName && !given.contains("bootstrap.servers")) {
                return Optional.of(
                        "it doesn't contain a Kafka property. If it is for a plug-in, add --bootstrap-server");
            }
            return problem;
        }

        private static Optional<String> findFormat(List<Format> formats, String text) {
            return formats.stream()
                    .filter(format -> Pattern.compile("(?m)^\\h*(" + format.line + ")")
                            .matcher(text)
                            .find())
                    .map(format -> "it looks like " + format.name + ". Write one Kafka property per line, such as"
                            + " bootstrap.servers=HOST:PORT")
                    .findFirst();
        }

        private static Optional<String> findIgnoredSettings(Properties file, Set<String> given) {
            Set<String> names = new TreeSet<>(file.stringPropertyNames());
            names.addAll(given);
            List<String> unchecked = uncheckedNames(file);
            boolean isScram =
                    file.values().stream().anyMatch(value -> value.toString().startsWith("SCRAM-"));

            Map<String, String> linesByName = new LinkedHashMap<>();
            for (Setting setting : CONNECTION_SETTINGS) {
                if (Collections.disjoint(names, List.of(setting.javaNames.split(" ")))) {
                    names.stream()
                            .filter(name ->
                                    !unchecked.contains(name) && letters(name).matches(".*(" + setting.foreign + ")"))
                            .findFirst()
                            .ifPresent(name -> linesByName.put(
                                    name,
                                    String.format(
                                            Locale.ROOT,
                                            setting.lines,
                                            file.get(name),
                                            isScram ? "scram.Scram" : "plain.Plain")));
                }
            }
            return Optional.of("the Java client would ignore " + String.join(", ", linesByName.keySet()) + ". It needs "
                            + String.join(", ", linesByName.values()))
                    .filter(problem -> !linesByName.isEmpty());
        }

        /** Each client's names take time to load, so the most likely ones come first. */
        private static boolean isKnown(String name) {
            return AdminClientConfig.configNames().contains(name)
                    || ProducerConfig.configNames().contains(name)
                    || ConsumerConfig.configNames().contains(name);
        }

        public static List<String> uncheckedNames(Properties properties) {
            return List.of(properties.getProperty(UNCHECKED, "").split("[,\\s]+"));
        }

        static String letters(String name) {
            return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
        }
    }

    /**
     * The settings of the Kafka clients for one cluster.
     *
     * @param clusterName how an error message refers to the cluster
     * @param isHomeDefault true if the user has named no cluster, and so means the one in their own home
     */
    public record Clients(Properties properties, Duration timeout, String clusterName, boolean isHomeDefault) {
        public Clients(Properties properties, Duration timeout, String clusterName) {
            this(properties, timeout, clusterName, false);
        }

        public String addresses() {
            return properties.getProperty("bootstrap.servers");
        }

        public String protocol() {
            return properties.getProperty("security.protocol", "PLAINTEXT");
        }

        public int timeoutMs() {
            return (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
        }

        /** Returns a copy of the client properties with the overrides applied. */
        public Properties propertiesWith(Map<String, ?> overrides) {
            Properties copy = (Properties) properties.clone();
            overrides.forEach((name, value) -> copy.put(name, String.valueOf(value)));
            return copy;
        }

        public Clients with(Map<String, ?> overrides) {
            return new Clients(propertiesWith(overrides), timeout, clusterName, isHomeDefault);
        }

        public Clients withTimeout(Duration other) {
            return new Clients(properties, other, clusterName, isHomeDefault);
        }

        /** Calls a client's constructor, and reports rejected properties as a usage error. */
        public static <T> T create(Function<Properties, T> constructor, Properties config) {
            try {
                return constructor.apply(config);
            } catch (KafkaException | IllegalArgumentException | SecurityException e) {
                boolean usesSasl = config.getProperty("security.protocol", "").startsWith("SASL");
                if (usesSasl && !config.containsKey("sasl.jaas.config")) {
                    throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
                }
                throw Failures.invalidProperties(e);
            }
        }
    }

    /** Compares the clusters behind a list of addresses. Another cluster may have taken a dead node's port. */
    public static final class ClusterChoice {
        private static final int QUORUM_TIMEOUT_MS = 3_000;

        /** The view at each address that has responded. Late responses are added too. */
        public final Map<String, NodeView> views = new ConcurrentSkipListMap<>();

        /** Whether the addresses lead to several quorums that share a cluster ID. */
        public volatile boolean hasSeparateQuorums;

        /** The addresses lead to several clusters, of which Kafka's clients would use a random one. */
        public static final class Ambiguous extends Exit {
            public final transient ClusterChoice choice;

            Ambiguous(ClusterChoice choice, String clusters) {
                super(REFUSED, "The addresses lead to different clusters: " + clusters + ". List only one in -b.");
                this.choice = choice;
            }
        }

        public void requireOnly(NodeView view) {
            if (views.values().stream().anyMatch(view::isOtherCluster)) {
                var ids = views.keySet().stream()
                        .map(at -> at + " has the ID " + views.get(at).clusterId());
                throw new Ambiguous(this, ids.collect(joining(", ")));
            }
        }

        /** Two listeners of one cluster can list different brokers too, so this also compares the quorums. */
        void requireOneQuorum(Clients clients, NodeClient client, NodeView view) throws InterruptedException {
            List<Node> brokers =
                    view.nodes().stream().filter(node -> !node.isFenced()).toList();
            for (var other : views.entrySet()) {
                boolean isSuspect = !view.isController()
                        && !brokers.isEmpty()
                        && Collections.disjoint(brokers, other.getValue().nodes());
                if (isSuspect && hasOtherQuorum(clients, client, other.getKey())) {
                    hasSeparateQuorums = true;
                    throw new Ambiguous(this, "they share an ID, but each has its own quorum");
                }
            }
        }

        /** In one quorum, the high watermark that is read second lies between the first and the third. */
        private static boolean hasOtherQuorum(Clients clients, NodeClient own, String address)
                throws InterruptedException {
            List<DescribeQuorumResponseData.PartitionData> logs = new ArrayList<>();
            Set<Object> voters = new HashSet<>();
            Set<Object> endpoints = new HashSet<>();
            try (NodeClient other =
                    new NodeClient(clients, Endpoint.parse(address).get(0))) {
                for (NodeClient client : List.of(own, other, own)) {
                    var response = (DescribeQuorumResponse) client.send(QuorumRequests.request(), QUORUM_TIMEOUT_MS);
                    if (!Set.of(Errors.NONE).containsAll(response.errorCounts().keySet())) {
                        return false;
                    }
                    var log = response.data().topics().get(0).partitions().get(0);
                    logs.add(log);
                    voters.add(log.currentVoters().stream()
                            .map(voter -> voter.replicaId())
                            .sorted()
                            .toList());
                    endpoints.add(response.data().nodes());
                }
            } catch (NodeClient.Failure | UnsupportedVersionException e) {
                return false;
            }

            // A broker before version 3.9 reports no endpoints.
            endpoints.remove(new DescribeQuorumResponseData.NodeCollection());
            long second = logs.get(1).highWatermark();
            return voters.size() > 1
                    || endpoints.size() > 1
                    || second < logs.get(0).highWatermark()
                    || second > logs.get(2).highWatermark();
        }

        /** A cluster is meant if it alone advertises all of the addresses, and serves at least half of them. */
        public boolean isMeant(NodeView view) {
            List<NodeView> others =
                    views.values().stream().filter(view::isOtherCluster).toList();
            return !hasSeparateQuorums
                    && advertisesAll(view)
                    && others.size() * 2 <= views.size()
                    && others.stream().noneMatch(this::advertisesAll);
        }

        private boolean advertisesAll(NodeView view) {
            return views.keySet().stream().allMatch(address -> advertises(view, address));
        }

        static boolean advertises(NodeView view, String address) {
            return LabCluster.leadsTo(
                    view.nodes().stream().map(Endpoint::address).collect(joining(",")), address);
        }
    }

    /**
     * An admin client that is connected to a broker which responds. It prefers that connection, whereas a new client
     * chooses a random broker, and waits if that one is paused.
     */
    public record ConnectedAdmin(Admin admin, Contact contact) implements AutoCloseable {
        private static final int FIRST_ATTEMPT_MS = 5_000;

        public static ConnectedAdmin open(Clients clients) {
            return open(clients, contact -> create(clients, contact.node()));
        }

        /** The broker may fail just after it has responded, so this starts over until the timeout. */
        private static ConnectedAdmin open(Clients clients, Function<Contact, Admin> factory) {
            long deadlineNanos = System.nanoTime() + clients.timeout().toNanos();
            for (int attempt = 1; ; attempt++) {
                try (Contact contact = Contact.withBroker(clients)) {
                    Admin admin = factory.apply(contact);
                    try {
                        turnTo(admin, contact.node(), attempt * contact.extend(FIRST_ATTEMPT_MS));
                        return new ConnectedAdmin(admin, contact);
                    } catch (InterruptedException e) {
                        admin.close(Duration.ZERO);
                        throw new InterruptException(e);
                    } catch (ExecutionException e) {
                        admin.close(Duration.ZERO);
                        if (!(e.getCause() instanceof RetriableException) || System.nanoTime() - deadlineNanos > 0) {
                            throw Failures.toExit(e, clients.clusterName());
                        }
                    }
                }
            }
        }

        public static Admin create(Clients clients, Node broker) {
            return create(clients.with(
                    Map.of("bootstrap.servers", Endpoint.address(broker), "metadata.recovery.strategy", "none")));
        }

        /** Each request gets the whole timeout. A producer's setting for the retries must not apply here. */
        private static Admin create(Clients clients) {
            Properties config = clients.propertiesWith(
                    Map.of("default.api.timeout.ms", clients.timeoutMs(), "retries", Integer.MAX_VALUE));

            // The client rejects a request timeout that exceeds the timeout of the whole call.
            config.merge(
                    "request.timeout.ms",
                    clients.timeoutMs(),
                    (own, whole) -> Math.min(Integer.parseInt(own.toString().strip()), clients.timeoutMs()));
            return Clients.create(Admin::create, config);
        }

        /** Makes the client connect to this broker. If all brokers are fenced, the client knows no ID to connect to. */
        public static void turnTo(Admin admin, Node broker, int timeoutMs)
                throws ExecutionException, InterruptedException {
            try {
                if (broker.id() >= 0) {
                    admin.describeFeatures(new DescribeFeaturesOptions()
                                    .nodeId(broker.id())
                                    .timeoutMs(timeoutMs))
                            .featureMetadata()
                            .get();
                }
            } catch (ExecutionException e) {
                // The client has connected even if the server doesn't know the request.
                if (!(e.getCause() instanceof UnsupportedVersionException)) {
                    throw e;
                }
            }
        }

        /** This doesn't wait for the nodes that don't respond. */
        @Override
        public void close() {
            admin.close(Duration.ZERO);
        }
    }

    /** Turns the options that select a cluster into client properties. */
    public static class ConnectionOptions {
        /** These commands accept the options of this class, and use a running cluster. */
        private static final String CLUSTER_COMMANDS =
                "create-topic|find-controller|watch-.*|health|probe|check-.*|resilient-.*|perf|consumer-perf|dashboard";

        /** These commands also need to know where the nodes run. */
        private static final String NODE_COMMANDS = "kill-node|start-node|nodes";

        public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT,...",
                converter = Addresses.class,
                description = "The brokers to connect to (default: $$KAFKA_BOOTSTRAP, or else the lab's cluster).",
                defaultValue = "${KAFKA_BOOTSTRAP:-" + LabCluster.DEFAULT_ADDRESSES + "}")
        public String bootstrapServer = LabCluster.DEFAULT_ADDRESSES;

        @Option(
                names = "--command-config",
                paramLabel = "FILE",
                description = "A file of client properties, such as TLS and SASL (default: $$KAFKA_COMMAND_CONFIG).",
                defaultValue = "${KAFKA_COMMAND_CONFIG:-" + Option.NULL_VALUE + "}")
        public Path commandConfig;

        // A command that starts its own cluster removes the options above, together with their group.
        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description = "How long to wait before giving up, such as 500ms or 2m (default: 30s).")
        public Duration timeout = DEFAULT_TIMEOUT;

        @CommandLine.Spec
        CommandLine.Model.CommandSpec spec;

        /** Gets the passwords in the file of client properties. */
        Secrets secrets = new Secrets();

        /** Whether another cluster than the one in the user's home has supplied the defaults. */
        boolean hasDefaults;

        /** The addresses that the user's home has supplied, or null if the user has named a cluster. */
        String homeAddresses;

        /** Whether a property on the command line has replaced the address. */
        private boolean isAddressOverridden;

        /** The client properties on the command line that say how to reach the cluster. */
        private final Map<String, String> commandProperties = new HashMap<>();

        /** PowerShell takes a list with commas for an array, and passes it on with spaces instead. */
        static final class Addresses implements CommandLine.ITypeConverter<String> {
            @Override
            public String convert(String addresses) {
                return addresses.replaceAll("(?<=:\\d{1,5})\\h+(?=[^,\\h])", ",");
            }
        }

        /** Applies the lab's defaults. Each call reads the file, and a pipe can be read only once. */
        public Clients resolve() {
            // A shell disables a variable for one command by setting it to an empty string.
            if (Path.of("").equals(commandConfig)) {
                commandConfig = null;
            }

            if (commandProperties.containsKey("bootstrap.servers")) {
                bootstrapServer = commandProperties.get("bootstrap.servers");
                isAddressOverridden = true;
            }

            boolean usesHome = !hasDefaults && hasDefaultAddress();
            boolean hasOwnFile = commandConfig != null && !commandConfig.equals(LabCluster.CLIENT_FILE);
            if (!hasDefaults) {
                applyDefaults(LabCluster.addresses(), LabCluster.CLIENT_FILE);
            }

            Properties properties = commandConfig == null ? new Properties() : readCommandConfig();
            if (usesHome && !(hasOwnFile && properties.containsKey("bootstrap.servers"))) {
                homeAddresses = bootstrapServer;
            }
            if (hasExplicitAddress() || !properties.containsKey("bootstrap.servers")) {
                properties.put("bootstrap.servers", bootstrapServer);
            }
            properties.putAll(commandProperties);
            return adopt(properties);
        }

        /** Returns the user's options that make another command use the same cluster. Variables apply to it anyway. */
        List<String> optionsFor(String command, CommandLine.ParseResult typed) {
            List<String> options = new ArrayList<>();
            if (typed == null || !command.matches(CLUSTER_COMMANDS + "|" + NODE_COMMANDS)) {
                return options;
            }

            if (typed.hasMatchedOption("-b") || isAddressOverridden) {
                options.addAll(List.of("-b", bootstrapServer));
            }
            if (commandConfig != null
                    && typed.matchedOptions().stream().anyMatch(option -> commandConfig.equals(option.getValue()))) {
                options.addAll(List.of("--command-config", commandConfig.toString()));
            }
            return options;
        }

        /** Also returns the options that say where the nodes run. */
        List<String> optionsWithRuntimeFor(String command, CommandLine.ParseResult typed) {
            List<String> options = optionsFor(command, typed);
            for (String name : List.of("--runtime", "--data-dir")) {
                if (typed != null && command.matches(NODE_COMMANDS) && typed.hasMatchedOption(name)) {
                    options.addAll(List.of(
                            name,
                            typed.matchedOption(name).originalStringValues().get(0)));
                }
            }
            return options;
        }

        /** Adopts the address in the properties. One that was copied from a web page may have no-break spaces. */
        private Clients adopt(Properties properties) {
            bootstrapServer = properties.getProperty("bootstrap.servers").replaceAll("\\h", " ");
            properties.put("bootstrap.servers", bootstrapServer);
            // Kafka ignores the case of the protocol, and the spaces around it.
            UnaryOperator<String> normalize = protocol -> protocol.strip().toUpperCase(Locale.ROOT);
            properties.computeIfPresent("security.protocol", (name, value) -> normalize.apply(value.toString()));
            return new Clients(
                    properties,
                    timeout,
                    clusterName(),
                    !hasDefaults && !hasExplicitAddress() && bootstrapServer.equals(homeAddresses));
        }

        /** Names the cluster that is about to be changed, because the user may have forgotten a variable. */
        public void announceCluster(Consumer<String> warnings) {
            if (!hasExplicitAddress() && !LabCluster.isAt(bootstrapServer)) {
                warnings.accept("Using the cluster at " + bootstrapServer + ".");
            }
        }

        /** Supplies the addresses if the user has named none, and the file if the addresses lead to these nodes. */
        public void useLocalCluster(String nodeAddresses, Path clientFile) {
            hasDefaults = true;
            applyDefaults(nodeAddresses, clientFile);
        }

        private void applyDefaults(String nodeAddresses, Path clientFile) {
            if (hasDefaultAddress()) {
                bootstrapServer = nodeAddresses;
            }

            boolean lacksFile = commandConfig == null || Path.of("").equals(commandConfig);
            if (lacksFile && Files.exists(clientFile) && LabCluster.leadsTo(nodeAddresses, bootstrapServer)) {
                commandConfig = clientFile;
            }
        }

        /** Returns true if nothing has chosen an address yet. Picocli reads a system property like a variable. */
        public boolean hasDefaultAddress() {
            String variable = System.getProperty("KAFKA_BOOTSTRAP", System.getenv("KAFKA_BOOTSTRAP"));
            boolean isUnchanged = bootstrapServer.isEmpty() || bootstrapServer.equals(LabCluster.DEFAULT_ADDRESSES);
            boolean isOnCommandLine = hasExplicitAddress() || commandProperties.containsKey("bootstrap.servers");
            return isUnchanged && !isOnCommandLine && (variable == null || variable.isEmpty());
        }

        /** If the user has chosen the addresses, their cluster probably exists, and only those brokers are down. */
        String adviceForClosedPorts() {
            boolean isGiven = hasExplicitAddress() || bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"));
            return !isGiven && (hasDefaults || LabCluster.isAt(bootstrapServer))
                    ? " Start a cluster with './jbang cluster up', or specify your own with --bootstrap-server."
                    : " Check the address, or list the other brokers too, separated by commas.";
        }

        public boolean hasExplicitAddress() {
            return spec.commandLine().getParseResult().hasMatchedOption("-b");
        }

        String clusterName() {
            return bootstrapServer + (commandConfig == null ? "" : " with the settings in " + commandConfig);
        }

        /** Kafka's config providers replace placeholders such as ${env:NAME}. */
        Properties readCommandConfig() {
            try {
                byte[] bytes = TextDecoder.readSmallFile(commandConfig);
                Properties properties = TextDecoder.parseProperties(bytes);
                properties.putAll(new AbstractConfig(new ConfigDef(), properties, false).originals());
                properties.forEach((name, value) -> new KafkaSecrets(secrets).addSetting(name + "=" + value));

                Set<String> given = new HashSet<>(commandProperties.keySet());
                if (hasExplicitAddress()) {
                    given.add("bootstrap.servers");
                }
                String text = TextDecoder.decodeUnicode(bytes).orElse(new String(bytes, ISO_8859_1));
                ClientFile.findProblem(text, properties, given).ifPresent(problem -> {
                    throw new Exit(USAGE, "Cannot use " + commandConfig + ": " + problem + ".");
                });
                return properties;
            } catch (IOException | IllegalArgumentException e) {
                throw new Exit(USAGE, "Cannot read " + commandConfig + ": " + Failures.reason(e) + ".");
            }
        }
    }

    /**
     * A node that has responded to Kafka's client. Every command connects this way. A paused broker looks just like a
     * slow handshake, so a late attempt keeps its whole timeout while the other addresses are tried in parallel.
     *
     * @param handshakeMs how long the node took to connect, authenticate and respond
     * @param choice the responses of the bootstrap servers
     */
    public record Contact(Node node, NodeClient client, NodeView view, int handshakeMs, ClusterChoice choice)
            implements AutoCloseable {
        private static final int NEXT_BROKER_AFTER_MS = 800;

        /** After the first response, the other bootstrap servers get at least this long, and more on a slow network. */
        private static final int COMPARISON_MS = 400;

        /** An address that the cluster doesn't advertise gets longer, because it may lead to another cluster. */
        private static final int UNKNOWN_ADDRESS_MS = 3_000;

        private static final int RETRY_INTERVAL_MS = 500;

        /** A load balancer may have chosen a paused broker, so a single address gets further attempts too. */
        private static final int MIN_ATTEMPTS = 3;

        private static final int SAME_ADDRESS_AFTER_MS = 4_000;

        /** No address has led to a response. */
        public static final class Unreachable extends Exit {
            public final transient Set<Endpoint.Problem> problems;

            Unreachable(Clients clients, Set<Endpoint.Problem> problems) {
                super(
                        UNREACHABLE,
                        Failures.unreachable(clients.clusterName(), describe(problems))
                                .getMessage());
                this.problems = problems;
            }

            private static String describe(Set<Endpoint.Problem> problems) {
                return problems.stream()
                        .map(Endpoint.Problem::text)
                        .distinct()
                        .sorted()
                        .collect(joining(". At another address, "));
            }
        }

        /**
         * A client continues with the addresses that the bootstrap server advertises, so one of those must work too.
         */
        public static Contact withBroker(Clients clients) {
            List<Node> addresses = new ArrayList<>(bootstrapNodes(clients));
            Contact bootstrap = first(clients, addresses, EndpointType.BROKER);
            try {
                return withAdvertisedBroker(clients, bootstrap);
            } catch (Unreachable e) {
                // A server without a cluster ID may have taken a dead node's port, so other addresses may still work.
                addresses.removeIf(node -> bootstrap.choice.views.containsKey(Endpoint.address(node))
                        && bootstrap
                                .choice
                                .views
                                .get(Endpoint.address(node))
                                .nodes()
                                .equals(bootstrap.view.nodes()));
                try {
                    if (!addresses.isEmpty()) {
                        return withAdvertisedBroker(clients, first(clients, addresses, EndpointType.BROKER));
                    }
                } catch (Unreachable other) {
                    e.addSuppressed(other);
                }
                throw e;
            }
        }

        private static Contact withAdvertisedBroker(Clients clients, Contact bootstrap) {
            List<Node> brokers = bootstrap.view.nodes().stream()
                    .filter(broker -> !broker.isFenced())
                    .sorted(Comparator.comparing(broker -> broker.port() != bootstrap.node.port()))
                    .toList();
            Optional<Node> same = brokers.stream()
                    .filter(broker -> Endpoint.address(broker).equals(Endpoint.address(bootstrap.node)))
                    .findFirst();
            if (same.isPresent() || brokers.isEmpty()) {
                Node node = same.orElse(bootstrap.node);
                return new Contact(node, bootstrap.client, bootstrap.view, bootstrap.handshakeMs, bootstrap.choice);
            }

            try (bootstrap) {
                return new Search(clients, EndpointType.BROKER, Optional.of(bootstrap)).run(brokers);
            } catch (Unreachable e) {
                String text = "the cluster advertises the address " + Endpoint.address(brokers.get(0))
                        + ", which is unreachable. Check advertised.listeners on the brokers";
                boolean isRejected = e.problems.stream().anyMatch(problem -> problem.state() == PortState.REJECTS);
                throw isRejected ? e : new Unreachable(clients, Set.of(new Endpoint.Problem(PortState.NO_ROUTE, text)));
            }
        }

        /** Kerberos behind a DNS alias needs the canonical names, if the user has asked for them. */
        public static List<Node> bootstrapNodes(Clients clients) {
            List<Node> typed = Endpoint.parse(clients.addresses());
            String lookup =
                    clients.properties().getProperty("client.dns.lookup", "").strip();
            if (!lookup.startsWith("resolve_canonical")) {
                return typed;
            }

            var resolved = ClientUtils.parseAndValidateAddresses(
                    typed.stream().map(Endpoint::address).toList(), lookup);
            return resolved.stream()
                    .map(address -> new Node(-1, address.getHostString(), address.getPort()))
                    .toList();
        }

        /** Returns the first of the bootstrap servers that responds. This fails at once if every port is closed. */
        public static Contact first(Clients clients, List<Node> nodes, EndpointType type) {
            return new Search(clients, type, Optional.empty()).run(nodes);
        }

        /** Bootstrap servers are asked at once, to compare their clusters. The many brokers of a cluster take turns. */
        private static final class Search {
            private final Clients clients;
            private final EndpointType type;
            private final Optional<Contact> bootstrap;
            private final ClusterChoice choice;
            private final Map<Node, Contact> responders = new ConcurrentHashMap<>();
            private final Set<Endpoint.Problem> problems = ConcurrentHashMap.newKeySet();
            private final CompletableFuture<Contact> fastest = new CompletableFuture<>();
            private final CompletableFuture<NodeClient> kept = new CompletableFuture<>();

            /** @param bootstrap the server that has advertised the nodes, or nothing if they are bootstrap servers */
            Search(Clients clients, EndpointType type, Optional<Contact> bootstrap) {
                this.clients = clients;
                this.type = type;
                this.bootstrap = bootstrap;
                choice = bootstrap.map(Contact::choice).orElseGet(ClusterChoice::new);
            }

            Contact run(List<Node> nodes) {
                try {
                    awaitResponses(nodes);
                    Contact chosen = nodes.stream()
                            .map(responders::get)
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElseThrow();
                    choice.requireOnly(chosen.view);
                    choice.requireOneQuorum(clients, chosen.client, chosen.view);
                    if (clients.isHomeDefault() && LabCluster.belongsToAnotherHome(chosen.view.clusterId())) {
                        throw new Exit(
                                REFUSED,
                                "The cluster at " + Endpoint.address(chosen.node)
                                        + " belongs to another KRAFT_LAB_HOME."
                                        + " Start your own with './jbang cluster up', or name that one with -b.");
                    }
                    kept.complete(chosen.client);
                    return chosen;
                } catch (InterruptedException e) {
                    giveUp();
                    throw new InterruptException(e);
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof RuntimeException cause
                            ? cause
                            : new CompletionException(e.getCause());
                } finally {
                    kept.complete(null);
                }
            }

            private void awaitResponses(List<Node> nodes) throws ExecutionException, InterruptedException {
                List<CompletableFuture<?>> attempts = new ArrayList<>();
                CompletableFuture<Void> all = new CompletableFuture<>();
                for (int i = 0; i < Math.max(nodes.size(), MIN_ATTEMPTS); i++) {
                    Node node = nodes.get(i % nodes.size());
                    attempts.add(CompletableFuture.runAsync(() -> attempt(node), Daemons.NEW_THREAD));
                    if (attempts.size() == nodes.size()) {
                        all = CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new));
                        all.thenRun(this::giveUp);
                    }

                    boolean hasNext = attempts.size() < nodes.size();
                    if (!hasNext || bootstrap.isPresent()) {
                        var next = hasNext ? CompletableFuture.anyOf(fastest, attempts.get(i)) : fastest.copy();
                        int waitMs = hasNext ? NEXT_BROKER_AFTER_MS : SAME_ADDRESS_AFTER_MS;
                        next.completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS)
                                .get();
                        if (fastest.isDone()) {
                            break;
                        }
                    }
                }

                Contact first = fastest.get();
                if (bootstrap.isEmpty()) {
                    for (int i = 0; i < nodes.size(); i++) {
                        boolean isKnown = responders.containsKey(nodes.get(i))
                                || ClusterChoice.advertises(first.view, Endpoint.address(nodes.get(i)));
                        int waitMs = Math.max(isKnown ? COMPARISON_MS : UNKNOWN_ADDRESS_MS, first.handshakeMs / 2);
                        attempts.get(i).completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS);
                    }
                    all.get();
                }
            }

            /** A late attempt isn't aborted, because a broker may log a broken handshake as a failed login. */
            private void attempt(Node node) {
                try {
                    NodeClient client = new NodeClient(clients, node);
                    reach(client).ifPresent(this::add);
                    kept.thenAccept(chosen -> {
                        if (chosen != client) {
                            client.close();
                        }
                    });
                } catch (InterruptedException | RuntimeException | Error e) {
                    fastest.completeExceptionally(e);
                }
            }

            private void add(Contact contact) {
                if (bootstrap.isEmpty()) {
                    choice.views.put(Endpoint.address(contact.node), contact.view);
                } else if (bootstrap.get().view.isOtherCluster(contact.view)) {
                    return;
                }
                responders.put(contact.node, contact);
                fastest.complete(contact);
            }

            /** A proxy closes each connection while its broker is starting, so that is retried until the timeout. */
            private Optional<Contact> reach(NodeClient client) throws InterruptedException {
                long firstNanos = AwakeClock.nanoTime();
                Endpoint.Problem problem;
                for (int attempt = 1; ; attempt++) {
                    long startNanos = AwakeClock.nanoTime();
                    try {
                        NodeView view = client.describe(clients.timeoutMs() - millisSince(firstNanos));
                        if (!view.isController() || type == EndpointType.CONTROLLER) {
                            return Optional.of(new Contact(client.node, client, view, millisSince(startNanos), choice));
                        }
                        problem = Endpoint.CONTROLLER;
                    } catch (NodeClient.Failure e) {
                        // A listener without TLS disconnects at once. A paused one would log the probe as a failed
                        // login.
                        problem = attempt == MIN_ATTEMPTS && e.problem.equals(Endpoint.SILENT)
                                ? explainDisconnects(client.node)
                                : e.problem;
                    }

                    if (!problem.equals(Endpoint.SILENT)
                            || fastest.isDone()
                            || millisSince(firstNanos) > clients.timeoutMs()) {
                        problems.add(problem);
                        return Optional.empty();
                    }
                    Thread.sleep(RETRY_INTERVAL_MS);
                }
            }

            private Endpoint.Problem explainDisconnects(Node node) {
                boolean lacksTls =
                        clients.protocol().endsWith("SSL") && !fastest.isDone() && Endpoint.respondsInPlaintext(node);
                String text = "security.protocol requires TLS, but the listener doesn't use it";
                return lacksTls ? new Endpoint.Problem(PortState.REJECTS, text) : Endpoint.SILENT;
            }

            private void giveUp() {
                fastest.completeExceptionally(new Unreachable(clients, Set.copyOf(problems)));
            }
        }

        /** Extends a timeout that suits a local cluster by the time that a new connection to this one may take. */
        public int extend(int localTimeoutMs) {
            return localTimeoutMs + 2 * handshakeMs;
        }

        private static int millisSince(long startNanos) {
            return (int) TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
        }

        @Override
        public void close() {
            client.close();
        }
    }

    /** Replaces the characters that a terminal would interpret with escapes, which are also valid in JSON. */
    public static final class ControlCharacters {
        private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");
        private static final Pattern PLAIN_ASCII = Pattern.compile("[ -~]*");

        static String escape(String text) {
            if (PLAIN_ASCII.matcher(text).matches()) {
                return text;
            }

            Matcher control = CONTROL_CHARACTER.matcher(text);
            IntFunction<String> escape = unit -> String.format(Locale.ROOT, "\\\\u%04x", unit);
            return control.replaceAll(c -> c.group().chars().mapToObj(escape).collect(joining()));
        }
    }

    /** Creates threads that don't keep the JVM alive. */
    public static final class Daemons {
        /** The common pool has one thread on a small machine, so a task that may block gets its own. */
        public static final Executor NEW_THREAD = task -> start("task", task);

        public static Thread start(String name, Runnable task) {
            Thread thread = named(name).newThread(task);
            thread.start();
            return thread;
        }

        public static ThreadFactory named(String name) {
            return task -> {
                Thread thread = new Thread(task, name);
                thread.setDaemon(true);
                return thread;
            };
        }
    }

    /** Parses addresses, and explains why Kafka's client has failed at one. The client only reports a disconnect. */
    public static final class Endpoint {
        public record Problem(PortState state, String text) {}

        public static final Problem CONTROLLER =
                new Problem(PortState.REJECTS, "the port belongs to a controller. Specify a broker's port instead");
        public static final Problem SILENT = new Problem(
                PortState.SILENT, "there is no response. Run './jbang find-controller' to see which nodes are down");
        public static final Problem CLOSED = new Problem(PortState.CLOSED, "nothing is listening there");
        public static final Problem NO_ROUTE =
                new Problem(PortState.NO_ROUTE, "the host doesn't respond. Check the address and any firewall");

        private static final int PROBE_TIMEOUT_MS = 2_000;
        private static final int TLS_ALERT = 0x15;

        /** This is an ApiVersions request in version 0, which every Kafka server accepts. */
        private static final byte[] VERSIONS_REQUEST = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

        /** Parses HOST:PORT,... into nodes with the IDs -1, -2 and so on. */
        public static List<Node> parse(String addresses) {
            List<Node> nodes = new ArrayList<>();
            for (String address : addresses.strip().split("\\s*,\\s*")) {
                Integer port = Utils.getPort(address);
                if (port == null || port > 65_535) {
                    String advice = "Use HOST:PORT, as in localhost:9092.";
                    throw new Exit(USAGE, "'" + address + "' is not a broker address. " + advice);
                }
                nodes.add(new Node(-1 - nodes.size(), Utils.getHost(address), port));
            }
            return nodes;
        }

        public static String address(Node node) {
            return Utils.formatAddress(node.host(), node.port());
        }

        /** Only opens a connection, which no broker counts as a failed authentication. */
        public static PortState knock(Node node) {
            try {
                connect(node).close();
                return PortState.OPEN;
            } catch (IOException | IllegalArgumentException e) {
                return e instanceof ConnectException ? PortState.CLOSED : PortState.NO_ROUTE;
            }
        }

        /**
         * Explains a disconnect. If the client uses TLS, this sends nothing, because its settings may well be right.
         */
        static Problem explain(Node node, String protocol) {
            PortState port = knock(node);
            if (port != PortState.OPEN) {
                return port == PortState.CLOSED ? CLOSED : NO_ROUTE;
            }

            int firstByte = protocol.endsWith("SSL") ? -1 : firstResponseByte(node);
            if (firstByte == TLS_ALERT) {
                return needsProtocol("the listener requires TLS", protocol.replace("PLAINTEXT", "SSL"));
            }
            return firstByte > 0
                    ? new Problem(PortState.CLOSED, "the server on that port isn't Kafka, or requires TLS")
                    : SILENT;
        }

        static Problem needsProtocol(String problem, String protocol) {
            return new Problem(
                    PortState.REJECTS,
                    problem + ". Set security.protocol=" + protocol + " in the --command-config file");
        }

        /** Kafka's response begins with its size, whose first byte is 0. */
        public static boolean respondsInPlaintext(Node node) {
            return firstResponseByte(node) == 0;
        }

        private static int firstResponseByte(Node node) {
            try (Socket socket = connect(node)) {
                socket.getOutputStream().write(VERSIONS_REQUEST);
                return socket.getInputStream().read();
            } catch (IOException e) {
                return -1;
            }
        }

        /** Connects as Kafka's clients do, to the first address of a node's name that accepts it, and without SOCKS. */
        private static Socket connect(Node node) throws IOException {
            IOException failure = new NoRouteToHostException(node.host() + " is unreachable");
            for (InetAddress address : InetAddress.getAllByName(node.host())) {
                Socket socket = new Socket(Proxy.NO_PROXY);
                try {
                    socket.connect(new InetSocketAddress(address, node.port()), PROBE_TIMEOUT_MS);
                    socket.setSoTimeout(PROBE_TIMEOUT_MS);
                    return socket;
                } catch (IOException e) {
                    socket.close();
                    // A refusal proves that the host is up, so it outweighs an address without a route.
                    failure = e instanceof ConnectException ? e : failure;
                }
            }
            throw failure;
        }
    }

    /**
     * Appends events to a file that several commands may share. Each line takes one write, so lines never mix. The
     * lines of
     * one command are numbered, so that a reader can tell if some are missing.
     */
    public static final class EventFile {
        /** Opening the file again from time to time lets the user rotate it. */
        private static final long REOPEN_INTERVAL_NANOS = 1_000_000_000;

        private final String process = HexFormat.of().toHexDigits(new SplittableRandom().nextLong(), 12);
        private OutputStream stream;
        private long openedNanos;
        private long lines;

        synchronized void append(File file, String event) throws IOException {
            String line =
                    event.substring(0, event.length() - 1) + ",\"process\":\"" + process + "\",\"line\":" + ++lines;
            boolean needsBreak = false;
            if (stream == null || System.nanoTime() - openedNanos > REOPEN_INTERVAL_NANOS) {
                // The previous stream is closed last, so that the reader of a named pipe doesn't see an end.
                try (OutputStream previous = stream) {
                    stream = null;
                    stream = Files.newOutputStream(file.toPath(), CREATE, APPEND);
                    openedNanos = System.nanoTime();
                }
                needsBreak = endsInsideLine(file);
            }

            stream.write(((needsBreak ? "\n" : "") + line + "}\n").getBytes(UTF_8));
        }

        /** A command that is killed, or finds the disk full, can leave half a line. */
        private static boolean endsInsideLine(File file) throws IOException {
            if (!file.isFile() || !file.canRead() || file.length() == 0) {
                return false;
            }

            try (RandomAccessFile content = new RandomAccessFile(file, "r")) {
                content.seek(Math.max(0, content.length() - 1));
                return content.read() != '\n';
            }
        }

        /** A later line opens the file again. */
        synchronized void release() throws IOException {
            try (OutputStream previous = stream) {
                stream = null;
            }
        }
    }

    /** Gives each exception its exit code and a message for the user. */
    public static final class Failures {
        private static final String REJECTED = "The Kafka client rejected its properties: ";

        /** The name of the cluster appears in the message if the connection to it has failed. */
        public static Exit toExit(Throwable e, String cluster) {
            if (e instanceof Exit exit) {
                return exit;
            } else if (e instanceof InterruptedException) {
                return new Exit(INTERRUPTED, "Interrupted.");
            } else if (e instanceof SslAuthenticationException) {
                return unreachable(cluster, reason(e) + ". Run './jbang health' to see which brokers are affected");
            } else if (e instanceof AuthenticationException) {
                return unreachable(cluster, reason(e));
            } else if (e instanceof AuthorizationException) {
                return new Exit(FAILED, "The cluster denied the request: " + e.getMessage());
            } else if (e instanceof org.apache.kafka.common.errors.TimeoutException) {
                return unreachable(cluster, Endpoint.SILENT.text());
            } else if (e instanceof ConfigException) {
                return invalidProperties(e);
            } else if (e.getCause() != null) {
                return toExit(e.getCause(), cluster);
            }
            return new Exit(FAILED, describe(e) + " (use -v to see the stack trace)");
        }

        public static Exit unreachable(String cluster, String problem) {
            String readable = problem.replace("NotAfter:", "the certificate expired on");
            return new Exit(UNREACHABLE, "Cannot connect to Kafka at " + cluster + ": " + readable + ".");
        }

        static Exit invalidProperties(Throwable e) {
            // The parser's own message quotes the word at which it failed, and that is often a part of the password.
            if (Arrays.stream(rootCause(e).getStackTrace())
                    .anyMatch(frame -> frame.getClassName().endsWith(".JaasConfig"))) {
                String example = "MODULE required username=\"USER\" password=\"PASSWORD\";";
                return new Exit(
                        USAGE, REJECTED + "the JAAS setting sasl.jaas.config is malformed. Write it as: " + example);
            }

            // Kafka allows OAuth addresses, key files and some login modules only through a system property.
            String problem = describe(e).replaceFirst("\\.?$", ".");
            if (problem.toLowerCase(Locale.ROOT).contains("system property")) {
                problem += " KAFKA_OPTS has no effect here, so set the property as in JAVA_TOOL_OPTIONS=-DNAME=VALUE.";
            }
            return new Exit(USAGE, REJECTED + problem);
        }

        public static String notWritten(String file, IOException e) {
            return "Cannot write " + file + ": " + reason(e) + ". Choose another file.";
        }

        /** Returns the root cause's message. Without one, its class gives the reason, as in "no such file". */
        public static String reason(Throwable e) {
            Throwable root = rootCause(e);
            String message = root instanceof FileSystemException file ? file.getReason() : root.getMessage();
            String kind = root.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
            String words = kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
            return message == null ? words : message;
        }

        private static String describe(Throwable e) {
            return rootCause(e).getClass().getSimpleName() + ": " + rootCause(e).getMessage();
        }

        public static Throwable rootCause(Throwable e) {
            return e.getCause() == null ? e : rootCause(e.getCause());
        }
    }

    /**
     * Arranges picocli's help: the examples from the command's {@code header}, the usage, and the options in groups.
     */
    public record HelpLayout(UnaryOperator<String> adaptAdvice) implements CommandLine.IHelpSectionRenderer {
        /**
         * Starts a group of options. It continues until the next group in the same class. Equal titles are merged. An
         * {@code @ArgGroup} would also print a heading, but it forgets the group's earlier options if the user repeats
         * one.
         */
        @Retention(RetentionPolicy.RUNTIME)
        public @interface Group {
            String value();
        }

        static final String COMMON_GROUP = "Common options";

        private static final int PAGE_COLUMNS = 80;
        private static final int DESCRIPTION_COLUMNS = 50;

        void install(CommandLine line) {
            line.getCommandSpec().usageMessage().sortOptions(false);
            line.setHelpSectionKeys(List.of("all")).setHelpSectionMap(Map.of("all", this));
        }

        @Override
        public String render(CommandLine.Help help) {
            var texts = help.commandSpec().usageMessage();
            StringJoiner page = new StringJoiner(System.lineSeparator());
            page.add(lines("Examples:\n  " + adaptAdvice.apply(String.join("\n  ", texts.header()))));
            page.add(lines(wrap(texts.description(), PAGE_COLUMNS)));

            var parameters = help.commandSpec().positionalParameters().stream()
                    .map(each -> each.toBuilder()
                            .description(wrap(each.description(), DESCRIPTION_COLUMNS))
                            .build());
            page.add(help.fullSynopsis() + help.parameterList(parameters.toList()));

            optionsByGroup(help.commandSpec().options())
                    .forEach(
                            (title, options) -> page.add(lines(title + ":") + help.optionListExcludingGroups(options)));
            return page + (texts.footer().length == 0 ? "" : lines("\n" + wrap(texts.footer(), PAGE_COLUMNS)));
        }

        private Map<String, List<OptionSpec>> optionsByGroup(List<OptionSpec> options) {
            Map<String, List<OptionSpec>> groups = new LinkedHashMap<>();
            Map<Class<?>, String> titleByClass = new HashMap<>();
            for (OptionSpec option : options) {
                String title = option.usageHelp() || option.versionHelp() ? COMMON_GROUP : "Options";
                if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
                    Optional.ofNullable(element.getAnnotation(Group.class))
                            .ifPresent(group -> titleByClass.put(member.getDeclaringClass(), group.value()));
                    title = titleByClass.getOrDefault(member.getDeclaringClass(), title);
                }
                if (!option.hidden()) {
                    String text = wrap(option.description(), DESCRIPTION_COLUMNS);
                    groups.computeIfAbsent(title, any -> new ArrayList<>())
                            .add(option.toBuilder()
                                    .names(option.names())
                                    .description(text)
                                    .build());
                }
            }

            // The common options come last, wherever the command declares them.
            groups.put(COMMON_GROUP, groups.remove(COMMON_GROUP));
            return groups;
        }

        /** Picocli would break a line inside a name such as min.insync.replicas, so it gets lines that already fit. */
        private String wrap(String[] paragraphs, int columns) {
            String text = adaptAdvice.apply(
                    String.join("\n", paragraphs).replace("%n", "\n").replace("%%", "%"));
            return text.lines()
                    .map(line -> TerminalWidth.wrap(line, columns, 0))
                    .collect(joining("\n"));
        }

        private static String lines(String text) {
            return (text + "\n").replace("\n", System.lineSeparator());
        }
    }

    /** A partition that would reject writes with acks=all during a stop, and the state in which it would be. */
    public record Impact(PartitionReplicas partition, PartitionState state, Kind kind) {
        public enum Kind {
            /** The stop makes the partition worse. */
            CAUSED,

            /** The partition is in this state already, and the stop removes one of its replicas. */
            ALREADY,

            /** The partition keeps enough in-sync replicas according to the metadata, but one of them doesn't work. */
            LIKELY
        }

        public boolean isCaused(PartitionState expected) {
            return kind == Kind.CAUSED && state == expected;
        }
    }

    /** Parses durations and arguments. */
    public static final class InputParser {
        private static final String DURATION_PART = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
        private static final Map<String, Integer> MILLIS_PER_UNIT =
                Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);

        private static final String PROTECTED_PREFIX = "kraft-lab-argument:";

        /** Parses a duration such as 500ms, 30s, 2 min or 1h30m. A number without a unit means seconds. */
        public static Duration parseDuration(String text) {
            String normalized = text.strip().toLowerCase(Locale.ROOT).replaceFirst("^[\\d.]+$", "$0s");
            if (!normalized.matches("(" + DURATION_PART + ")+")) {
                throw new TypeConversionException("'" + text + "' is not a duration such as 500ms or 2m");
            }

            double totalMs = 0;
            var parts = Pattern.compile(DURATION_PART).matcher(normalized);
            while (parts.find()) {
                totalMs += Double.parseDouble(parts.group(1)) * MILLIS_PER_UNIT.get(parts.group(2));
            }
            return Duration.ofMillis(Math.round(totalMs));
        }

        /** Removes the prefix with which the launcher has kept an installed JBang from changing an argument. */
        public static List<String> unprotect(String... arguments) {
            return Stream.of(arguments)
                    .map(word -> word.startsWith(PROTECTED_PREFIX) ? word.substring(PROTECTED_PREFIX.length()) : word)
                    .toList();
        }

        /** Removes the value from an argument such as --name=value or -nvalue. */
        public static String optionName(String argument) {
            return argument.replaceFirst("(?s)^(-\\p{L}|\\p{Pd}+[\\p{L}\\w.-]*).*", "$1");
        }

        /** Replaces "-" with the words on stdin. */
        public static List<String> expandStdin(Collection<String> arguments) {
            return arguments.stream()
                    .flatMap(word -> word.equals("-") ? new Scanner(readStdin()).tokens() : Stream.of(word))
                    .toList();
        }

        private static String readStdin() {
            try {
                return TextDecoder.decode(TextDecoder.readSmall(System.in));
            } catch (IOException e) {
                throw new Exit(USAGE, "Cannot read stdin: " + e.getMessage() + ".");
            }
        }
    }

    /** Rewrites a suggested command, such as {@code ./jbang cluster up}, for the way that the user started this one. */
    public static final class Invocation {
        /** If the user started the release JAR, this system property holds the path that they typed. */
        public static final String JAR_PROPERTY = "kraft-lab.jar";

        private static final String LAUNCHER = "./jbang";

        /** Matches the launcher and a command name, but not a longer path or a file name. Group 1 is the command. */
        private static final Pattern LAUNCHER_COMMAND =
                Pattern.compile("(?<![\\w./-])\\./jbang ([a-z][a-z0-9-]*)(?![\\w@/-]|\\.\\w)");

        private static final Pattern CHOICE_OF_CLUSTER = Pattern.compile(
                "( -b| --bootstrap-server|bootstrap\\.servers| --command-config| --data-dir| --runtime)[ =]\\S");

        /** Zsh expands a word that starts with an equals sign. */
        private static final String NEEDS_NO_QUOTES = "(?!=)[A-Za-z0-9_./:,@=+-]+";

        private static final Map<String, String> STANDALONE_FILES = Map.of(
                "create-topic", "CreateTopic.java",
                "perf", "PerfTest.java",
                "find-controller", "FindController.java",
                "kill-node", "KillNode.java",
                "start-node", "KillNode.java --restore",
                "watch-isr", "WatchIsr.java",
                "resilient-producer", "ResilientProducer.java");

        static String adaptCommands(String message) {
            return adaptCommands(message, name -> List.of());
        }

        /** Each suggested command also gets the given options, unless it chooses its own cluster. */
        static String adaptCommands(String message, Function<String, List<String>> optionsOfCommand) {
            if (isTyped(LAUNCHER)) {
                return message;
            }

            return LAUNCHER_COMMAND.matcher(message).replaceAll(suggestion -> {
                String name = suggestion.group(1);
                StringJoiner command = new StringJoiner(" ").add(howToStart(name));
                if (!CHOICE_OF_CLUSTER.matcher(message).find(suggestion.end())) {
                    optionsOfCommand.apply(name).forEach(option -> command.add(quote(option)));
                }
                return Matcher.quoteReplacement(command.toString());
            });
        }

        /** A message may quote the user's own arguments, and those must stay as they are. */
        private static boolean isTyped(String text) {
            return System.getProperty("sun.java.command", "").contains(text);
        }

        /** JBang's start scripts set JBANG_RUNTIME_SHELL, and only the launcher sets KRAFT_LAB_LAUNCHER. */
        private static String howToStart(String name) {
            String launcher = System.getenv("KRAFT_LAB_LAUNCHER");
            if (System.getProperty(JAR_PROPERTY) != null) {
                return "java -jar " + quote(System.getProperty(JAR_PROPERTY)) + " " + name;
            } else if (launcher != null || System.getenv("JBANG_RUNTIME_SHELL") == null) {
                return (launcher == null || isInClone() ? LAUNCHER : quote(launcher)) + " " + name;
            } else if (isCatalogRegistered() && !isCopy(name)) {
                return "jbang " + name + "@kraft-lab";
            } else if (isInClone()) {
                return "jbang " + name;
            }
            String file = STANDALONE_FILES.get(name);
            return file == null ? "KRAFT_LAB_CLONE/jbang " + name : "jbang " + file;
        }

        /** JBang looks for catalogs in the working directory, in its parents, and in JBang's own directory. */
        private static boolean isCatalogRegistered() {
            String own = System.getenv().getOrDefault("JBANG_DIR", System.getProperty("user.home") + "/.jbang");
            Stream<Path> nearby = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent);
            return Stream.concat(nearby, Stream.of(Path.of(own))).anyMatch(directory -> {
                try {
                    return Files.readString(directory.resolve("jbang-catalog.json"))
                            .contains("\"kraft-lab\"");
                } catch (IOException noCatalog) {
                    return false;
                }
            });
        }

        /** Returns the path at which the user finds a file of the repository. */
        public static String locate(String file) {
            if (isInClone()) {
                return file;
            }

            Path launcher = Path.of(System.getenv().getOrDefault("KRAFT_LAB_LAUNCHER", ""));
            if (launcher.isAbsolute()) {
                return quote(launcher.resolveSibling(file).toString());
            }
            return file.startsWith("compose/") ? "KRAFT_LAB_CLONE/" + file : file + " in kraft-lab's repository";
        }

        /**
         * Each alias of the six scripts sets the property, so a script without it was started by the name of its file.
         */
        private static boolean isCopy(String name) {
            String file = STANDALONE_FILES.getOrDefault(name, "?.java").split("\\.")[0];
            return System.getProperty("kraft-lab-name") == null && isTyped("scripts." + file);
        }

        private static boolean isInClone() {
            return Files.exists(Path.of("scripts/launcher/commands.sh"));
        }

        /** Returns the launcher's command line for a script, with the arguments quoted for a shell. */
        public static String command(String name, List<String> arguments) {
            StringJoiner command = new StringJoiner(" ").add(LAUNCHER).add(name);
            arguments.forEach(argument -> command.add(quote(argument)));
            return command.toString();
        }

        /** Quotes an argument for this system's shell, if necessary. */
        public static String quote(String argument) {
            return quote(argument, File.separatorChar == '\\');
        }

        /** The Command Prompt of Windows understands only double quotes. */
        static String quote(String argument, boolean isWindows) {
            if (argument.matches(NEEDS_NO_QUOTES)) {
                return argument;
            }
            return isWindows ? '"' + argument.replace("\"", "\\\"") + '"' : "'" + argument.replace("'", "'\\''") + "'";
        }
    }

    /** Finds the secrets in Kafka's settings and in addresses. Every command uses this finder. */
    public record KafkaSecrets(Secrets secrets) {
        private static final Pattern SECRET_NAME =
                Pattern.compile("(?i)(password|passwd|passphrase|(?<![a-z])(pass|sig)|pwd|secret"
                        + "|token|credentials?|authorization|user.info"
                        + "|(api|access|account|private|secret|master).?key)\\d*$");

        private static final String QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'";
        private static final Pattern NAME = Pattern.compile("(?<![\\w.-])([\\w.-]++)(?:\\s*+=|(?<=password):)\\s*+");
        private static final Pattern VALUE = Pattern.compile(QUOTED + "|[^\\s;&]++");

        private static final Pattern JAAS_WORD = Pattern.compile("[\\w$.-]++");
        private static final Pattern VALID_JAAS = Pattern.compile("(?:\\s*+" + JAAS_WORD + "\\s++[A-Za-z]++(?:\\s++"
                + JAAS_WORD + "\\s*+=\\s*+(?:" + QUOTED + "|[A-Za-z_$][\\w$.-]*+))*+\\s*+;)++\\s*+");

        /** A password follows a user's name, and may contain any character. A token can also stand alone in a URL. */
        private static final List<Pattern> CREDENTIALS = List.of(
                Pattern.compile("(?s)://[^\\s/:@]*+:(?!\\d++[/,?\\s])(.{1,2000})@"),
                Pattern.compile("(?s)(?:^|[=,])(?!jdbc:)[\\w.-]++:(?!//|\\d++,)(.{1,2000})@[\\w.-]++:\\d++(?=,|$)"),
                Pattern.compile("https?://([^\\s/:@]++)@"));

        /** Kafka gives its own secrets a type. A listener's or a plug-in's prefix may precede their names. */
        static boolean isSecret(String name) {
            return SECRET_NAME.matcher(name).find()
                    || AdminClientConfig.configDef().configKeys().values().stream()
                            .anyMatch(key -> key.type == ConfigDef.Type.PASSWORD && name.endsWith(key.name));
        }

        /** Searches the arguments, and keeps the names among the parsed values visible. */
        void addTyped(List<String> arguments, List<CommandLine.Model.ArgSpec> parsed) {
            parsed.stream()
                    .flatMap(argument -> argument.stringValues().stream())
                    .filter(Secrets.NAME.asMatchPredicate())
                    .forEach(secrets.typedNames::add);
            addArguments(arguments);
        }

        /** No command has an option such as --password, but an option with several values can swallow one. */
        void addArguments(List<String> arguments) {
            String previous = "";
            for (String argument : arguments) {
                if (previous.matches("-[\\w.-]+")
                        && SECRET_NAME.matcher(previous).find()) {
                    secrets.add(previous + " ", argument);
                }
                addSetting(argument);
                previous = argument;
            }
        }

        /** The text is an address or has the form NAME=VALUE. A value may contain further settings, as JAAS does. */
        void addSetting(String text) {
            CREDENTIALS.stream()
                    .flatMap(form -> form.matcher(text).results())
                    .forEach(found -> secrets.add(SecretValue.leadOf(text, found.start(1)), found.group(1)));

            boolean isJaas = text.contains("LoginModule") || text.contains("jaas.config=");
            Matcher setting = NAME.matcher(text);
            while (setting.find()) {
                String name = setting.group(1);
                boolean isKeyInUrl = name.equals("key") && text.contains("://");
                if (name.endsWith("jaas.config")) {
                    addIfMalformedJaas(setting.group(), text.substring(setting.end()));
                } else if (isSecret(name) || isKeyInUrl || (isJaas && name.startsWith("user_"))) {
                    addValue(text, setting, isJaas);
                }
            }
        }

        private void addValue(String text, MatchResult setting, boolean isJaas) {
            String lead = setting.group();
            String rest = text.substring(setting.end());
            Matcher value = VALUE.matcher(rest);
            if (value.lookingAt()) {
                secrets.add(lead, value.group());
            }

            if (lead.contains("user.info")) {
                secrets.add(lead, rest.substring(rest.indexOf(':') + 1));
            }

            // Outside JAAS, nothing has to be quoted, so the value may last until the next parameter or the end.
            char before = setting.start() == 0 ? '=' : text.charAt(setting.start() - 1);
            if (before == '?' || before == '&') {
                secrets.add(lead, rest.split("&", 2)[0]);
            } else if (!isJaas && before != ';') {
                secrets.add(lead, before == '=' ? rest : rest.split("\\s", 2)[0]);
            }
        }

        /** Kafka's error about a malformed value can quote any word of it, so all unusual words count as secrets. */
        private void addIfMalformedJaas(String lead, String jaas) {
            if (!VALID_JAAS.matcher(jaas).matches()) {
                secrets.add(lead, jaas);
                JAAS_WORD.matcher(jaas).results().forEach(word -> secrets.addPart(lead, word.group()));
            }
        }
    }

    /** Locates the lab's own cluster, which the commands use unless the user names another. */
    public static final class LabCluster {
        public static final String DEFAULT_ADDRESSES = "localhost:29192,localhost:29292,localhost:29392";
        public static final Optional<String> CHOSEN_HOME = Optional.ofNullable(System.getenv("KRAFT_LAB_HOME"));
        private static final String HOME = CHOSEN_HOME.orElse(System.getProperty("user.home") + "/.kraft-lab");
        public static final Path CLIENT_FILE = Path.of(HOME, "cluster", "client.properties");

        private static final String HOME_PATH =
                Path.of(HOME).toAbsolutePath().normalize().toString();
        private static final String ID_PREFIX = "kraft";

        /** The ID of a local cluster starts with this text, which tells in which home 'cluster up' has created it. */
        public static final String HOME_MARK = ID_PREFIX
                + UUID.nameUUIDFromBytes(HOME_PATH.getBytes(UTF_8)).toString().substring(0, 8);

        /**
         * Returns true if the addresses lead to the cluster in the user's home. Without one, the default ports count.
         */
        public static boolean isAt(String addresses) {
            return leadsTo(addresses(), addresses);
        }

        /**
         * This is the one rule for whether addresses belong to a local cluster: one is a node's address, and none is on
         * another host. Further ports are tolerated, because a list may have been written for more nodes.
         */
        public static boolean leadsTo(String nodeAddresses, String addresses) {
            List<String> nodes = normalize(nodeAddresses);
            List<String> given = normalize(addresses);
            return !Collections.disjoint(nodes, given) && hostsOf(nodes).containsAll(hostsOf(given));
        }

        private static List<String> normalize(String addresses) {
            String thisMachine = "(?i)^(127\\.0\\.0\\.1|\\[::1]|\\Q" + System.getenv("LAB_HOST") + "\\E):";
            return Arrays.stream(addresses.toLowerCase(Locale.ROOT).split("[,\\h]+"))
                    .filter(address -> !address.isEmpty())
                    .map(address -> address.replaceFirst("^\\w+://", "").replaceFirst(thisMachine, "localhost:"))
                    .toList();
        }

        private static List<String> hostsOf(List<String> addresses) {
            return addresses.stream()
                    .map(address -> address.replaceFirst(":\\d+$", ""))
                    .toList();
        }

        /**
         * Other clusters, such as those from Compose, have no home. A home that was moved still has its nodes' files.
         */
        static boolean belongsToAnotherHome(String clusterId) {
            if (!clusterId.matches(ID_PREFIX + "\\p{XDigit}{8}.{9}") || clusterId.startsWith(HOME_MARK)) {
                return false;
            }

            File[] nodes = CLIENT_FILE.getParent().toFile().listFiles();
            return nodes == null || Arrays.stream(nodes).noneMatch(node -> hasDataOf(clusterId, node));
        }

        private static boolean hasDataOf(String clusterId, File node) {
            try {
                return Files.readString(node.toPath().resolve("data/meta.properties"))
                        .contains(clusterId);
            } catch (IOException notAFormattedNode) {
                return false;
            }
        }

        public static String addresses() {
            try {
                Properties client = TextDecoder.parseProperties(Files.readAllBytes(CLIENT_FILE));
                return client.getProperty("bootstrap.servers", DEFAULT_ADDRESSES);
            } catch (IOException e) {
                // A cluster with the default ports doesn't need this file.
                return DEFAULT_ADDRESSES;
            }
        }

        /** Nodes in Docker have no node.json, so their ports are probed unless the user has chosen a home. */
        public static boolean isRunning() {
            File[] directories = CLIENT_FILE.getParent().toFile().listFiles();
            return directories != null && Arrays.stream(directories).anyMatch(LabCluster::hasProcess)
                    || CHOSEN_HOME.isEmpty()
                            && Endpoint.parse(DEFAULT_ADDRESSES).stream()
                                    .anyMatch(node -> Endpoint.knock(node) == PortState.OPEN);
        }

        private static boolean hasProcess(File directory) {
            try {
                Object pid = JSON.std.mapFrom(new File(directory, "node.json")).get("pid");
                return ProcessHandle.of(((Number) pid).longValue()).isPresent();
            } catch (IOException | RuntimeException notAStartedNode) {
                return false;
            }
        }
    }

    /** Debian and other systems map a machine's own name to loopback, while the other machines get its real address. */
    public static final class LoopbackNames {
        /** These hosts mean the same on every machine. */
        private static final Pattern LITERAL = Pattern.compile("(?i)localhost|[\\d.]+|.*:.*");

        /** Returns true if a refusal may only be the result of this machine's own view of the host's name. */
        public static boolean explainsRefusal(Node endpoint, Map<Node, PortState> ports) {
            if (ports.get(endpoint) != PortState.CLOSED
                    || LITERAL.matcher(endpoint.host()).matches()) {
                return false;
            }

            boolean doesNameWork = ports.keySet().stream()
                    .anyMatch(other ->
                            other.host().equalsIgnoreCase(endpoint.host()) && ports.get(other) == PortState.OPEN);
            return !doesNameWork && isLoopback(endpoint.host());
        }

        public static boolean isLoopback(String host) {
            Set<InetAddress> addresses = resolve(host);
            return !addresses.isEmpty() && addresses.stream().allMatch(InetAddress::isLoopbackAddress);
        }

        /** Call this only for a host that has been tried, so that its addresses are cached. */
        static Set<InetAddress> resolve(String host) {
            try {
                return Set.copyOf(List.of(InetAddress.getAllByName(host)));
            } catch (UnknownHostException e) {
                return Set.of();
            }
        }
    }

    /** Masks the text of each write. It buffers nothing, so that prompts and progress bars still appear at once. */
    public static final class MaskedStream extends PrintWriter implements BooleanSupplier {
        private final PrintWriter destination;
        private final UnaryOperator<String> mask;

        MaskedStream(PrintWriter destination, UnaryOperator<String> mask) {
            super(destination);
            this.destination = destination;
            this.mask = mask;
        }

        /** Masks the lines that a library logs. Bytes pass unchanged, because they come from a user's program. */
        static PrintStream forLogging(PrintStream destination, UnaryOperator<String> mask) {
            return new PrintStream(destination, true) {
                @Override
                public void println(String line) {
                    destination.println(mask.apply(String.valueOf(line)));
                }

                @Override
                public void println(Object line) {
                    println(String.valueOf(line));
                }
            };
        }

        @Override
        public void write(String text, int start, int length) {
            String masked = mask.apply(text.substring(start, start + length));
            super.write(masked, 0, masked.length());
        }

        @Override
        public void write(char[] text, int start, int length) {
            write(new String(text, start, length));
        }

        // The destination decides when to flush, because that can block if its reader is slow.
        @Override
        public void println() {
            destination.println();
        }

        @Override
        public PrintWriter format(String format, Object... values) {
            return format(Locale.getDefault(Locale.Category.FORMAT), format, values);
        }

        @Override
        public PrintWriter format(Locale locale, String format, Object... values) {
            destination.format(Locale.ROOT, "%s", mask.apply(String.format(locale, format, values)));
            return this;
        }

        @Override
        public boolean checkError() {
            return destination.checkError();
        }

        /** Returns true if the destination is a terminal. */
        @Override
        public boolean getAsBoolean() {
            return destination instanceof BooleanSupplier tty && tty.getAsBoolean();
        }
    }

    /**
     * A connection that would fail if the peer became the active controller, or the leader of one of the node's
     * partitions.
     *
     * @param reason a clause such as "uses the listener B, which node 3 doesn't offer"
     */
    public record Mismatch(int node, int peer, boolean isToController, String reason) {
        public static ImpactModel.LinkFaults addTo(ImpactModel.LinkFaults links, List<Mismatch> mismatches) {
            return new ImpactModel.LinkFaults(
                    links.cut(), links.slow(), linksOf(mismatches, true), linksOf(mismatches, false));
        }

        private static Set<ImpactModel.Link> linksOf(List<Mismatch> mismatches, boolean toController) {
            return mismatches.stream()
                    .filter(mismatch -> mismatch.isToController == toController)
                    .map(mismatch -> new ImpactModel.Link(mismatch.node, mismatch.peer))
                    .collect(toSet());
        }

        public String describe() {
            return "node " + node + " " + reason;
        }
    }

    /**
     * A lasting connection to one node, through Kafka's own network client with the user's settings. An admin client
     * can't do this job, because it chooses the node itself. Use it from one thread at a time.
     */
    public static final class NodeClient implements AutoCloseable {
        private static final String CLIENT_ID = "kraft-lab";
        private static final int POLL_MS = 100;
        private static final int NO_IDLE_TIMEOUT = -1;
        private static final short LISTS_FENCED_BROKERS = 2;

        /** Without a limit, the client would take the first bytes of TLS or HTTP for a size, and run out of memory. */
        private static final int MAX_RESPONSE_BYTES = 1 << 24;

        /** A proxy without a node behind it closes a connection sooner than this. */
        private static final long HELD_CONNECTION_NANOS = 900_000_000;

        private static final Set<Map<Object, Object>> KEPT_LOGINS = ConcurrentHashMap.newKeySet();

        public final Node node;

        /** Whether the other side has closed a connection that it had kept. Even the quickest restart does that. */
        public volatile boolean wasDisconnected;

        private final Clients clients;
        private final NetworkClient network;

        /** Whether the node has ever accepted these settings. */
        public boolean wasServed;

        private boolean hasFailedToConnect;

        /** A request has got no response. */
        public static final class Failure extends IOException {
            public final transient Endpoint.Problem problem;

            Failure(Endpoint.Problem problem) {
                super(problem.text());
                this.problem = problem;
            }
        }

        public NodeClient(Clients clients, Node node) {
            this(clients, node, MAX_RESPONSE_BYTES);
        }

        public NodeClient(Clients clients, Node node, int maxResponseBytes) {
            this.clients = clients;
            this.node = node;
            network = Clients.create(properties -> newNetwork(properties, maxResponseBytes), clients.properties());
        }

        /** It has one request in flight, no backoff, and no timeout for requests, because each call brings its own. */
        private static NetworkClient newNetwork(Properties properties, int maxResponseBytes) {
            var config = new AdminClientConfig(properties);
            var log = new LogContext();
            var channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
            if (config.getString("security.protocol").startsWith("SASL") && KEPT_LOGINS.add(Map.copyOf(properties))) {
                // Kafka discards a login and its OAuth token with the last client, so one user of it is never closed.
                ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
            }

            var selector = new org.apache.kafka.common.network.Selector(
                    maxResponseBytes,
                    NO_IDLE_TIMEOUT,
                    new Metrics(),
                    Time.SYSTEM,
                    CLIENT_ID,
                    Map.of(),
                    false,
                    channels,
                    log);
            return new NetworkClient(
                    selector,
                    new ManualMetadataUpdater(),
                    properties.getProperty("client.id", CLIENT_ID),
                    1,
                    0,
                    0,
                    Selectable.USE_DEFAULT_BUFFER_SIZE,
                    Selectable.USE_DEFAULT_BUFFER_SIZE,
                    Integer.MAX_VALUE,
                    config.getLong("socket.connection.setup.timeout.ms"),
                    config.getLong("socket.connection.setup.timeout.max.ms"),
                    Time.SYSTEM,
                    true,
                    new ApiVersions(),
                    log,
                    MetadataRecoveryStrategy.NONE,
                    BootstrapConfiguration.DISABLED,
                    false);
        }

        /** Asks a node once, on a connection of its own. Another Kafka node on its port doesn't count. */
        public static PortState check(Clients clients, Node node, int timeoutMs) {
            try (NodeClient client = new NodeClient(clients, node)) {
                return client.describe(timeoutMs).mayComeFrom(node.id()) || node.id() < 0
                        ? PortState.RESPONDS
                        : PortState.SILENT;
            } catch (Failure e) {
                return e.problem.state();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return PortState.UNKNOWN;
            }
        }

        /** In KRaft, the epoch of the finalized features is the node's offset in the metadata log. */
        public NodeView describe(int timeoutMs) throws Failure, InterruptedException {
            ApiVersionsResponse apis;
            try {
                apis = (ApiVersionsResponse) send(new ApiVersionsRequest.Builder(), timeoutMs);
            } catch (UnsupportedVersionException e) {
                // A server may accept this request only in the handshake.
                return readMetadata(-1, false, timeoutMs);
            }

            long offset = apis.data().finalizedFeaturesEpoch();
            boolean isController = apis.apiVersion(ApiKeys.METADATA.id) == null;
            boolean isApacheKafka = apis.apiVersion(ApiKeys.DESCRIBE_QUORUM.id) != null
                    || apis.apiVersion(ApiKeys.LEADER_AND_ISR.id) != null;
            var describeCluster = apis.apiVersion(ApiKeys.DESCRIBE_CLUSTER.id);

            if (describeCluster != null && (isController || describeCluster.maxVersion() >= LISTS_FENCED_BROKERS)) {
                EndpointType type = isController ? EndpointType.CONTROLLER : EndpointType.BROKER;
                var request = new DescribeClusterRequestData()
                        .setEndpointType(type.id())
                        .setIncludeFencedBrokers(!isController);
                var cluster = (DescribeClusterResponse) send(new DescribeClusterRequest.Builder(request), timeoutMs);
                if (cluster.data().errorCode() == 0) {
                    return new NodeView(
                            cluster.data().clusterId(),
                            offset,
                            sorted(cluster.nodes()),
                            isController,
                            isApacheKafka,
                            !isController);
                }
            }
            return isController
                    ? new NodeView("", offset, List.of(), true, isApacheKafka, false)
                    : readMetadata(offset, isApacheKafka, timeoutMs);
        }

        private NodeView readMetadata(long offset, boolean isApacheKafka, int timeoutMs)
                throws Failure, InterruptedException {
            MetadataResponse metadata = metadata(timeoutMs);
            return new NodeView(
                    Objects.toString(metadata.clusterId(), ""),
                    offset,
                    sorted(metadata.brokersById()),
                    false,
                    isApacheKafka,
                    false);
        }

        /** Returns the metadata without any topics. */
        public MetadataResponse metadata(int timeoutMs) throws Failure, InterruptedException {
            return (MetadataResponse) send(new MetadataRequest.Builder(List.of(), true), timeoutMs);
        }

        /** Reads some settings of this client's broker. */
        public List<DescribeConfigsResponseData.DescribeConfigsResult> describeSettings(
                List<String> names, int timeoutMs) throws Failure, InterruptedException {
            var resource = new DescribeConfigsRequestData.DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.BROKER.id())
                    .setResourceName(node.idString())
                    .setConfigurationKeys(names);
            var request = new DescribeConfigsRequestData().setResources(List.of(resource));
            return ((DescribeConfigsResponse) send(new DescribeConfigsRequest.Builder(request), timeoutMs))
                    .data()
                    .results();
        }

        private static List<Node> sorted(Map<Integer, Node> nodesById) {
            return List.copyOf(new TreeMap<>(nodesById).values());
        }

        /** Connects if necessary. Throws UnsupportedVersionException if the server doesn't know the request. */
        public AbstractResponse send(AbstractRequest.Builder<?> request, int timeoutMs)
                throws Failure, InterruptedException {
            long deadlineNanos = AwakeClock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);

            // An open connection may have been closed since its last use, so a second one gets a chance.
            for (int attempt = 1; attempt <= 2; attempt++) {
                connect(deadlineNanos);
                long nowMs = Time.SYSTEM.milliseconds();
                network.send(network.newClientRequest(node.idString(), request, nowMs, true), nowMs);

                List<ClientResponse> responses = List.of();
                while (responses.isEmpty()) {
                    responses = poll(deadlineNanos);
                }
                if (responses.get(0).versionMismatch() != null) {
                    throw responses.get(0).versionMismatch();
                } else if (responses.get(0).hasResponse()) {
                    wasServed |= request.apiKey() != ApiKeys.API_VERSIONS;
                    return responses.get(0).responseBody();
                }
                wasDisconnected |= wasServed;
            }

            // A SASL listener reports its versions to any client, and disconnects at the next request.
            String protocol = clients.protocol();
            throw new Failure(
                    protocol.startsWith("SASL")
                            ? Endpoint.SILENT
                            : Endpoint.needsProtocol("the broker requires authentication", "SASL_" + protocol));
        }

        /** With each attempt, the client moves on to the next IP address of the host. */
        private void connect(long deadlineNanos) throws Failure, InterruptedException {
            long startNanos = AwakeClock.nanoTime();
            int failures = 0;
            while (!network.ready(node, Time.SYSTEM.milliseconds())) {
                poll(deadlineNanos);
                if (network.authenticationException(node) != null) {
                    // The client would keep this error until a later connection is ready.
                    String reason = Failures.reason(network.authenticationException(node));
                    network.close(node.idString());
                    throw new Failure(new Endpoint.Problem(PortState.REJECTS, reason));
                } else if (network.connectionFailed(node) && ++failures >= countAddresses()) {
                    long failedNanos = AwakeClock.nanoTime();
                    Endpoint.Problem problem = Endpoint.explain(node, clients.protocol());

                    // A slow refusal, or a proxy that drops every connection, isn't a held connection.
                    long refusalNanos = problem.state().acceptsConnections() ? 0 : AwakeClock.nanoTime() - failedNanos;
                    wasDisconnected |= !hasFailedToConnect
                            && problem.state() != PortState.NO_ROUTE
                            && failedNanos - startNanos - refusalNanos > HELD_CONNECTION_NANOS;
                    hasFailedToConnect = true;
                    throw new Failure(problem);
                }
            }
        }

        private long countAddresses() throws Failure {
            try {
                InetAddress[] all = InetAddress.getAllByName(node.host());
                return Arrays.stream(all)
                        .filter(address -> address.getClass() == all[0].getClass())
                        .count();
            } catch (UnknownHostException e) {
                throw new Failure(new Endpoint.Problem(PortState.NO_ROUTE, "the host name is unknown"));
            }
        }

        private List<ClientResponse> poll(long deadlineNanos) throws Failure, InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            } else if (AwakeClock.nanoTime() - deadlineNanos > 0) {
                network.close(node.idString());
                throw new Failure(Endpoint.SILENT);
            }

            try {
                return network.poll(POLL_MS, Time.SYSTEM.milliseconds());
            } catch (RuntimeException invalidResponse) {
                network.close(node.idString());
                throw new Failure(Endpoint.explain(node, clients.protocol()));
            }
        }

        @Override
        public void close() {
            network.close();
        }
    }

    /** Converts node names to node IDs. */
    public static final class NodeName {
        /** Returns the ID in a name such as 1, kafka01, KAFKA1 or node1. Any other text is returned unchanged. */
        public static String toId(String text) {
            return text.replaceFirst("(?i)^(kafka|node)?0*(?=\\d{1,9}$)", "");
        }
    }

    /** Hides how Windows differs from Linux and macOS in starting processes, signaling them, and changing files. */
    public static final class OperatingSystem {
        /** Outside this class and the package core.os, ask for a capability instead of reading this constant. */
        public static final boolean IS_WINDOWS = File.separatorChar == '\\';

        /** This is /dev/null, or NUL on Windows. */
        public static final File NULL_DEVICE = ProcessBuilder.Redirect.DISCARD.file();

        private static final long FILE_IN_USE_TIMEOUT_NANOS = 5_000_000_000L;
        private static final long FILE_IN_USE_RETRY_MS = 20;

        /** Returns true if a process can be paused or asked to shut down. Windows can only kill a process. */
        public static boolean hasSignals() {
            return !IS_WINDOWS;
        }

        /**
         * Refuses a fault that pauses a process or shuts it down cleanly, if this system can't inject it.
         *
         * @param fault names the fault at the start of a sentence
         */
        public static void requireSignals(String fault, boolean worksInDocker) {
            if (!hasSignals()) {
                throw new Exit(
                        USAGE,
                        fault + " needs a signal that Windows doesn't have. Windows can kill a process, but it can't"
                                + " pause one or shut it down cleanly. "
                                + (worksInDocker ? "Run the cluster in Docker, or run" : "Run")
                                + " kraft-lab in WSL 2.");
            }
        }

        /**
         * Sends a signal such as KILL, TERM, STOP or CONT, and returns false if that failed. This method ignores
         * interrupts, because a signal that undoes this one must not overtake it.
         */
        public static boolean signal(ProcessHandle process, String signal) throws IOException {
            if (IS_WINDOWS) {
                // No process is ever paused on Windows, so CONT has nothing to do.
                return signal.equals("KILL") ? process.destroyForcibly() : signal.equals("CONT");
            }

            // Every shell has kill built in, whereas a minimal system lacks the program.
            ProcessBuilder kill = new ProcessBuilder(inShell("kill -" + signal + " " + process.pid()));
            return kill.start().onExit().join().exitValue() == 0;
        }

        /** Returns the processes that a running process has started, directly or indirectly. */
        public static List<ProcessHandle> descendants(ProcessHandle parent) {
            if (!IS_WINDOWS) {
                return parent.descendants().toList();
            }

            // Windows keeps the ID of a parent that has exited, and soon gives that ID to another process. An
            // unrelated process can therefore look like a child, but then it is older than its supposed parent.
            Optional<Instant> parentStart = parent.info().startInstant();
            if (parentStart.isEmpty() || !parent.isAlive()) {
                return List.of();
            }

            List<ProcessHandle> descendants = new ArrayList<>();
            for (ProcessHandle child : parent.children().toList()) {
                if (!child.info().startInstant().orElse(Instant.MIN).isBefore(parentStart.get())) {
                    descendants.add(child);
                    descendants.addAll(descendants(child));
                }
            }
            return descendants;
        }

        /** Returns the command that runs a user's command line in the system's shell. */
        public static List<String> inShell(String line) {
            // With /s, cmd.exe removes the outer quotes and keeps all others.
            return IS_WINDOWS ? List.of("cmd.exe", "/d", "/s", "/c", '"' + line + '"') : List.of("sh", "-c", line);
        }

        /**
         * Returns a command that runs the given one so that it survives Ctrl-C, and the end of this terminal or script.
         */
        public static List<String> ignoringTerminalSignals(List<String> command) {
            // On Windows, Java gives a process its own console if the process inherits none of the standard streams.
            List<String> wrapped = new ArrayList<>();
            if (!IS_WINDOWS) {
                wrapped.addAll(List.of("sh", "-c", "trap '' INT HUP; exec \"$@\"", "node"));
            }
            wrapped.addAll(command);
            return wrapped;
        }

        /** Returns true if a person is probably watching stderr and can press Ctrl-C. */
        public static boolean hasTerminal() {
            return IS_WINDOWS ? System.console() != null : StandardStream.isTty("2");
        }

        /** Returns a command that the user can type to find the process that listens on a port. */
        public static String portLookupCommand(int port) {
            return IS_WINDOWS ? "netstat -ano | findstr :" + port : "lsof -i :" + port;
        }

        /** Renames a file or a directory atomically. An existing file with the new name is replaced. */
        public static void rename(Path source, Path target) throws IOException {
            retryWhileInUse(() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
        }

        /** Reads a UTF-8 file that another process may be replacing at this moment. */
        public static String read(Path file) throws IOException {
            return retryWhileInUse(() -> Files.readString(file));
        }

        private interface FileAccess<T> {
            T apply() throws IOException;
        }

        /**
         * Windows refuses to rename, replace or delete an open file. A reader or a virus scanner keeps a file open only
         * briefly, and so does a process that has just been killed.
         */
        private static <T> T retryWhileInUse(FileAccess<T> access) throws IOException {
            long deadlineNanos = System.nanoTime() + FILE_IN_USE_TIMEOUT_NANOS;
            while (true) {
                try {
                    return access.apply();
                } catch (FileSystemException e) {
                    if (!IS_WINDOWS || e instanceof NoSuchFileException || System.nanoTime() - deadlineNanos > 0) {
                        throw e;
                    }
                }

                // Unlike Thread.sleep, this also waits during the cleanup after Ctrl-C.
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, FILE_IN_USE_RETRY_MS, TimeUnit.MILLISECONDS)
                        .join();
            }
        }

        /** The output goes to a file, so that the process never waits for a reader. */
        public static Process launch(List<String> command, File log) throws IOException {
            var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectInput(NULL_DEVICE);
            return builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log)).start();
        }
    }

    /** Writes results to stdout, messages to stderr, and events to the places that the options name. */
    @Command(mixinStandardHelpOptions = true, version = "kraft-lab " + Output.VERSION, abbreviateSynopsis = true)
    public static class Output {
        public static final String VERSION = "0.10.0";

        static final int PIPE = 0010000;
        static final int SOCKET = 0140000;
        private static final int FILE_TYPE_MASK = 0170000;
        private static final DateTimeFormatter TIMESTAMP =
                new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

        /**
         * No terminal is too narrow for a line of this length, so such a line doesn't have to wait for a measurement.
         */
        private static final int ALWAYS_FITTING_COLUMNS = 39;

        @HelpLayout.Group(HelpLayout.COMMON_GROUP)
        @Option(names = "--json", description = "Print the results as JSON, one object per line.")
        public boolean json;

        @Option(names = "--events", paramLabel = "FILE", description = "Append the events to this JSON Lines file.")
        public File events;

        @Option(
                names = {"-v", "--verbose"},
                description = "Show stack traces and the Kafka client's log messages.")
        public boolean verbose;

        @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
        public CommandLine.Model.CommandSpec spec;

        /** The streams and the events are masked with these, so a message needn't mask what it quotes. */
        public Secrets secrets = new Secrets();

        public PrintWriter out;
        public PrintWriter err;

        /** Writes the events. A command that must not wait for a slow disk gives this job to another thread. */
        public Executor writer = Runnable::run;

        /** Makes the commands that a message suggests work for this user, and reach the same cluster. */
        public UnaryOperator<String> adaptAdvice = Invocation::adaptCommands;

        // A command may replace out and err with writers that draw a progress bar.
        PrintWriter originalOut;
        PrintWriter originalErr;
        private volatile int errorColumns;

        private final EventFile eventFile = new EventFile();

        /** This is created for the first event, and then keeps what it has learned about each type of record. */
        private JSON jackson;

        /** With --json, stdout carries events, which {@link #publish} has masked without breaking their structure. */
        void useStreams(PrintWriter stdout, PrintWriter stderr) {
            out = new MaskedStream(stdout, text -> json ? text : secrets.hideInData(text));
            err = new MaskedStream(stderr, text -> secrets.hideInOwnText(text));
            originalOut = stdout;
            originalErr = stderr;
        }

        /** Prints prose as a part of the result. On a terminal, it is wrapped between words. */
        public void printSentence(String sentence) {
            if (!json) {
                out.println(wrapForStdout(printable(secrets.hideInData(sentence))));
            }
        }

        String wrapForStdout(String text) {
            return text.length() <= ALWAYS_FITTING_COLUMNS
                    ? text
                    : TerminalWidth.wrap(text, TerminalWidth.of(originalOut));
        }

        /** Prints progress, a warning or an error. On a terminal, it is wrapped between words. */
        public void say(String format, Object... values) {
            String message = values.length == 0 ? format : String.format(Locale.ROOT, format, values);

            // Wrapping could separate a secret from the name that marks it, so the stream would mask it too late.
            String text = printable(secrets.hideInOwnText(adaptAdvice.apply(message)));
            err.println(text.length() <= ALWAYS_FITTING_COLUMNS ? text : TerminalWidth.wrap(text, errorWidth()));
        }

        /** The width is measured only once, because that starts a process and a client's callback may be waiting. */
        private int errorWidth() {
            if (errorColumns == 0) {
                errorColumns = TerminalWidth.of(originalErr);
            }
            return errorColumns;
        }

        /** Writes an event, whose fields come from a record or a map. Null values are left out. */
        public synchronized void emit(String type, Object fields) {
            if (json || events != null) {
                Instant time = Instant.now();
                writer.execute(() -> write(time, type, fields));
            }
        }

        private void write(Instant time, String type, Object fields) {
            try {
                if (jackson == null) {
                    jackson = JSON.std.with(JSON.Feature.WRITE_RECORD_FIELDS_IN_DECLARATION_ORDER);
                }

                String start =
                        "{\"ts\":\"" + timestamp(time) + "\",\"source\":\"" + spec.name() + "\",\"type\":\"" + type;
                publish(printable(start + "\"," + jackson.asString(fields).substring("{".length())));
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        /** Call this before a change that must not go unrecorded. */
        public void requireWritableEvents() {
            try {
                if (events != null) {
                    Files.writeString(events.toPath(), "", CREATE, APPEND);
                }
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        public void publish(String event) throws IOException {
            String masked = secrets.hideInJson(event);
            if (json) {
                out.println(masked);
            }
            if (events != null) {
                eventFile.append(events, masked);
            }
        }

        void closeEvents() {
            try {
                eventFile.release();
            } catch (IOException e) {
                throw new Exit(FAILED, Failures.notWritten("--events " + events, e));
            }
        }

        public static String timestamp(Instant time) {
            return TIMESTAMP.format(time);
        }

        /** Escapes text from a cluster or a file, so that it can't start a new line or control the terminal. */
        public static String printable(Object value) {
            return ControlCharacters.escape(String.valueOf(value));
        }

        /** Returns the Unix file type of stdout, such as {@link #PIPE}, if the system reports it. */
        static OptionalInt stdoutType() {
            try {
                return OptionalInt.of((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE_MASK);
            } catch (IOException | UnsupportedOperationException e) {
                return OptionalInt.empty();
            }
        }

        /** Returns the fields of an event or a JSON line, in the given order. */
        public static Map<String, Object> ordered(Object... namesAndValues) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (int i = 0; i < namesAndValues.length; i += 2) {
                fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
            }
            return fields;
        }
    }

    /**
     * Files and folders of kraft-lab: folders are created for this user alone and marked, files are replaced as a whole
     * and never through a link, and what others can write is not trusted.
     */
    public static class OwnFiles {
        private static final String MARKER = ".kraft-lab";
        private static final String LINE = "This folder is of kraft-lab: ";
        /** What the mark of a node's folder says. */
        public static final String NODE = "a node";

        public static boolean isMarked(Path folder, String what) {
            return isOurs(folder.resolve(MARKER), LINE + what + ", ");
        }

        /** Returns whether a file begins as ours do, or is empty, as a crash of the machine may leave one. */
        public static boolean isOurs(Path file, String beginning) {
            return begins(file, beginning) || begins(file, "") && file.toFile().length() == 0;
        }

        /** Returns whether it is a regular file, not a link to one, that begins so. */
        public static boolean begins(Path file, String beginning) {
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) return false;
            byte[] wanted = beginning.getBytes(StandardCharsets.UTF_8);
            try (InputStream in = Files.newInputStream(file)) {
                return Arrays.equals(wanted, in.readNBytes(wanted.length));
            } catch (IOException unreadable) {
                return false;
            }
        }

        /** Returns whether a folder is marked as a node's, by this release or an earlier one. */
        public static boolean isNode(Path folder) {
            return isMarked(folder, NODE) || begins(folder.resolve(".kraft-lab-node"), "A node of kraft-lab;");
        }
    }

    /**
     * Compares what each node needs with what its peers offer. Both health and kill-node use these rules.
     *
     * @param controller the active controller's ID, or a negative number if there is none
     * @param reported the voters at the controller ports that the quorum reports
     * @param settings the settings of the running brokers
     */
    public record Peers(
            int controller,
            boolean isDynamic,
            Collection<Integer> voters,
            Collection<Integer> liveVoters,
            List<Node> reported,
            Map<Integer, BrokerSettings> settings) {
        /** Returns the addresses whose ports the rules need. */
        public List<Node> addresses() {
            Stream<Node> configured = settings.values().stream()
                    .flatMap(own -> (isStatic(own) ? own.staticVoters() : own.bootstrapControllers()).stream());
            return Stream.concat(quorumAddresses().stream(), configured)
                    .distinct()
                    .toList();
        }

        /** The quorum learns a restarted voter's new address only after seconds, but an election uses it at once. */
        public List<Node> quorumAddresses() {
            Stream<Node> advertised = liveVoters.stream()
                    .filter(voter -> voter != controller && !isStatic(settingsOf(voter)))
                    .flatMap(voter -> settingsOf(voter).advertisedControllerAddress(voter).stream());
            return Stream.concat(advertised, reported.stream()).distinct().toList();
        }

        public BrokerSettings settingsOf(int node) {
            return settings.getOrDefault(node, BrokerSettings.UNKNOWN);
        }

        /**
         * Any running broker may become a leader. Unless a topic has its own min ISR, each leader applies its own
         * default,
         * which even overrides a cluster-wide dynamic value. The result is 0 if no default is known.
         */
        public int highestMinIsr() {
            return settings.values().stream()
                    .map(own -> own.values().getOrDefault("min.insync.replicas", ""))
                    .filter(value -> value.matches("\\d{1,9}"))
                    .mapToInt(Integer::parseInt)
                    .reduce(0, Math::max);
        }

        private boolean isStatic(BrokerSettings own) {
            return !isDynamic && !own.staticVoters().isEmpty();
        }

        public VoterPorts portsOf(List<Node> addresses, Map<Node, PortState> ports) {
            Map<Node, PortState> selected = new LinkedHashMap<>();
            addresses.forEach(address -> selected.put(address, ports.getOrDefault(address, PortState.NO_ROUTE)));
            return new VoterPorts(controller, voters, selected);
        }

        /** A broker's listener accepts the connection, but not a request for a vote, so its port counts as closed. */
        public static Map<Node, PortState> withoutBrokers(Map<Node, PortState> ports, List<Node> brokers) {
            Map<Node, PortState> result = new LinkedHashMap<>(ports);
            result.replaceAll((address, port) -> brokers.stream()
                            .anyMatch(broker -> LabCluster.leadsTo(Endpoint.address(broker), Endpoint.address(address)))
                    ? PortState.CLOSED
                    : port);
            return result;
        }

        /** @param ports how the {@link #addresses} reacted to a connection. A missing one proves nothing. */
        public List<Mismatch> findMismatches(Map<Node, PortState> ports) {
            Set<Integer> nodes = new TreeSet<>(settings.keySet());
            nodes.addAll(liveVoters);

            List<Mismatch> found = new ArrayList<>();
            for (int node : nodes) {
                for (int peer : nodes) {
                    if (peer != node) {
                        whyNotAsLeader(node, peer).ifPresent(why -> found.add(new Mismatch(node, peer, false, why)));
                    }
                    if (peer != node && peer != controller && controller >= 0 && liveVoters.contains(peer)) {
                        whyNotFound(node, peer, ports)
                                .or(() -> whyNotAsController(node, peer))
                                .ifPresent(why -> found.add(new Mismatch(node, peer, true, why)));
                    }
                }
            }
            return found;
        }

        /** A broker always offers the listener that it uses, unless a hosted service reports made-up settings. */
        private Optional<String> whyNotAsLeader(int node, int peer) {
            BrokerSettings own = settingsOf(node);
            BrokerSettings.Need need = own.needForReplication();
            return own.hasListener(need.listener()) ? whyNotOffered(need, peer) : Optional.empty();
        }

        /**
         * A broker of a static quorum needs only the voters' addresses. The voters themselves exchange their listeners
         * by
         * name, and since Kafka 4.1, one exits during an election if its name is missing.
         */
        private Optional<String> whyNotAsController(int node, int peer) {
            BrokerSettings own = settingsOf(node);
            BrokerSettings.Need need = own.needForControllers();
            boolean isComparable =
                    !isStatic(own) || voters.contains(node) || settingsOf(peer).hasListener(need.listener());
            return isComparable && !need.listener().isEmpty() ? whyNotOffered(need, peer) : Optional.empty();
        }

        private Optional<String> whyNotOffered(BrokerSettings.Need need, int peer) {
            return settingsOf(peer).lacks(need).map(part -> "uses " + part + ", which node " + peer + " doesn't offer");
        }

        /** Each node of a static quorum has its own list of the voters. Otherwise, all use the quorum's list. */
        private Optional<String> whyNotFound(int node, int voter, Map<Node, PortState> ports) {
            List<Node> listed = isStatic(settingsOf(node)) ? settingsOf(node).staticVoters() : List.of();
            VoterPorts common = portsOf(quorumAddresses(), ports);
            VoterPorts own = listed.isEmpty() ? common : portsOf(listed, ports);
            if (!listed.isEmpty() && own.addressesOf(voter).isEmpty()) {
                return Optional.of("lacks voter " + voter + " in controller.quorum.voters");
            } else if (listed.isEmpty() && !voters.contains(node) && !knowsAnotherVoter(node, common, ports)) {
                return Optional.of(
                        "can find no voter but node " + controller + " in controller.quorum.bootstrap.servers");
            }

            return own.wrongAddressOf(voter)
                    .or(() -> own.addressesOf(voter).stream()
                            .filter(address -> isFormer(address, own, common))
                            .findAny())
                    .map(address -> "has the wrong address " + Endpoint.address(address) + " for voter " + voter);
        }

        /**
         * Even behind a firewall, an address is wrong if it deviates although the node has the same one for the leader.
         */
        private boolean isFormer(Node address, VoterPorts own, VoterPorts common) {
            List<Node> current = common.addressesOf(address.id());
            List<Integer> reached = common.votersAt(address);
            boolean hasOtherPort = current.stream().noneMatch(known -> known.port() == address.port())
                    && !settingsOf(address.id()).staticVoters().contains(address);
            boolean isGone = !own.accepts(address.id()) && (hasOtherPort || common.accepts(address.id()));
            return own.addressesOf(controller).equals(common.addressesOf(controller))
                    && !current.isEmpty()
                    && (reached.isEmpty() ? isGone : !reached.contains(address.id()));
        }

        /** A broker asks only its bootstrap servers for a new leader. An unknown one may be a load balancer. */
        private boolean knowsAnotherVoter(int node, VoterPorts common, Map<Node, PortState> ports) {
            List<Node> servers = settingsOf(node).bootstrapControllers();
            return servers.isEmpty()
                    || servers.stream().anyMatch(server -> {
                        List<Integer> reached = common.votersAt(server);
                        return reached.isEmpty()
                                ? !common.accepts(controller) || mayLeadElsewhere(server, ports.get(server), common)
                                : reached.stream().anyMatch(voter -> voter != controller && liveVoters.contains(voter));
                    });
        }

        private boolean mayLeadElsewhere(Node server, PortState port, VoterPorts common) {
            boolean isLeadersAlias = port == PortState.OPEN
                    && common.addressesOf(controller).stream()
                            .anyMatch(leader -> leader.port() == server.port()
                                    && LoopbackNames.resolve(leader.host())
                                            .equals(LoopbackNames.resolve(server.host())));
            return port != PortState.CLOSED && !isLeadersAlias;
        }
    }

    /** Builds the lists and counts that appear in messages. */
    public static final class Phrases {
        /** Returns a phrase such as "a, b, c and 7 more", which stays short however large the cluster is. */
        public static String firstOf(Collection<?> items, int limit) {
            String shown = items.stream().limit(limit).map(String::valueOf).collect(joining(", "));
            return items.size() > limit ? shown + " and " + (items.size() - limit) + " more" : shown;
        }

        /** Returns a phrase such as "1 record" or "2 records". */
        public static String countOf(long count, String noun) {
            return count + " " + noun + (count == 1 ? "" : "s");
        }
    }

    /** Tries ports in parallel and in the background. It doesn't send a request, so no login can fail. */
    public static final class PortKnocks {
        /** A firewall often drops the attempt, and that must not delay the result noticeably. */
        private static final Duration PATIENCE = Duration.ofMillis(800);

        private final Map<Node, Knock> knocks = new HashMap<>();

        private record Knock(CompletableFuture<PortState> result, long deadlineNanos) {}

        /** Starts an attempt for each endpoint that hasn't had one. */
        public PortKnocks start(Collection<Node> endpoints) {
            for (Node endpoint : endpoints) {
                knocks.computeIfAbsent(
                        endpoint,
                        node -> new Knock(
                                CompletableFuture.supplyAsync(() -> knock(node), Daemons.NEW_THREAD),
                                AwakeClock.nanoTime() + PATIENCE.toNanos()));
            }
            return this;
        }

        /** Waits for the result of an attempt that has been started. It is UNKNOWN if the host's name doesn't exist. */
        public PortState stateOf(Node endpoint) {
            Knock knock = knocks.get(endpoint);
            long remainingNanos = knock.deadlineNanos - AwakeClock.nanoTime();
            return knock.result
                    .completeOnTimeout(PortState.NO_ROUTE, remainingNanos, TimeUnit.NANOSECONDS)
                    .join();
        }

        private static PortState knock(Node endpoint) {
            boolean isNameUnknown = new InetSocketAddress(endpoint.host(), endpoint.port()).isUnresolved();
            return isNameUnknown ? PortState.UNKNOWN : Endpoint.knock(endpoint);
        }
    }

    /**
     * The state of a process on Linux. The start time in ticks and the boot ID identify it, even after a clock change.
     *
     * @param hasExited true for a zombie whose last thread has ended, and which therefore holds no port
     */
    public record ProcessStat(long startTicks, String bootId, boolean hasExited) {
        // These are positions in /proc/PID/stat, counted from the field after the name of the process.
        private static final int STATE = 0;
        private static final int THREADS = 17;
        private static final int START_TICKS = 19;

        /** Returns nothing if the process is gone, or if the system has no /proc. */
        public static Optional<ProcessStat> of(ProcessHandle process) {
            try {
                // The name of the process is in parentheses, and may contain any byte.
                String line = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
                String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ");
                String bootId = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));

                boolean hasExited = fields[STATE].equals("Z") && fields[THREADS].equals("1");
                return Optional.of(new ProcessStat(Long.parseLong(fields[START_TICKS]), bootId.strip(), hasExited));
            } catch (IOException unavailable) {
                return Optional.empty();
            }
        }
    }

    /** Finds the secrets in the user's commands and in their environment. Only the commands that run those need it. */
    public static final class ProgramSecrets {
        private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");
        private static final Pattern REFERENCE =
                Pattern.compile("(?s)\\$\\{?[A-Z_][A-Z_\\d]*}?|\\$\\(.*|.*\\{env\\.\\w+}");
        private static final Pattern BEFORE_SHELL_LINE =
                Pattern.compile("-[a-z]*c|--[\\w-]*command|--setup|--companion");

        private static final Pattern SETTING_OR_ADDRESS = Pattern.compile("[\\w.+-]++ *[=:]");

        /** A build puts such a value into the names of its files. */
        private static final Pattern BUILD_VARIABLE =
                Pattern.compile("(?i).*(sha\\d*|commit|revision|version|tag|_id)");

        /** Matches the value of each cookie or parameter in a header, or the token after its scheme. */
        private static final Pattern HEADER_PART =
                Pattern.compile("(?:(?:^|[;, ])[\\w.-]++=\\\\?\"?|^[A-Za-z]++ (?=\\S++$))([^\\s;,\"\\\\]++)");

        /** A variable such as USE_AUTH has such a value. */
        private static final Pattern SWITCH = Pattern.compile("(?i)true|false|yes|no|on|off|none|null|\\d?");

        private static final Pattern PLAIN_WORDS = Pattern.compile("[A-Z]?[a-z ./_-]{0,24}");

        private final Secrets secrets;
        private final Set<String> referencedVariables = new HashSet<>();
        private final SecretPlaces inArguments;

        public ProgramSecrets(Secrets secrets) {
            this.secrets = secrets;
            inArguments = new SecretPlaces(found -> add(found, SecretValue.Reach.IN_OWN_TEXT));
        }

        /** Returns the secrets in a command line, and in the environment that its programs inherit. */
        public static Secrets in(List<String> arguments, Map<String, String> environment) {
            Secrets secrets = new Secrets();
            new ProgramSecrets(secrets).collect(arguments, environment);
            return secrets;
        }

        /** Searches the command's own arguments. The environment matters only if one of them is a program. */
        public void collectTyped(List<String> arguments, List<CommandLine.Model.ArgSpec> matched) {
            var ownOptions =
                    matched.stream().filter(argument -> !isProgram(argument)).toList();
            new KafkaSecrets(secrets).addTyped(List.of(), ownOptions);

            var programs = matched.stream().filter(ProgramSecrets::isProgram).toList();
            for (var program : programs) {
                addArguments(Stream.concat(Stream.of("--"), program.stringValues().stream())
                        .toList());
            }
            collect(arguments, programs.isEmpty() ? Map.of() : System.getenv());
        }

        static boolean isProgram(CommandLine.Model.ArgSpec argument) {
            return argument.paramLabel().equals("COMMAND");
        }

        public void collect(List<String> arguments, Map<String, String> environment) {
            addArguments(arguments);
            addEnvironment(environment);
            secrets.addPlacesIn(String.join(" ", arguments));
        }

        private void addArguments(List<String> arguments) {
            for (int i = 0; i < arguments.size(); i++) {
                String previous = i == 0 ? "" : arguments.get(i - 1);
                String argument = arguments.get(i);
                boolean isWholeCommand = previous.equals("--") && i == arguments.size() - 1;
                if (argument.matches("(?s)--[\\w-]+=.*") && isOwnOption(argument.split("=", 2)[0])) {
                    addArguments(List.of(argument.split("=", 2)));
                } else if (isWholeCommand || BEFORE_SHELL_LINE.matcher(previous).matches()) {
                    addShellLine(argument);
                } else if (!previous.equals("--dependency") || argument.contains("@")) {
                    // A dependency's name, such as "token", says nothing about its address.
                    if (SETTING_OR_ADDRESS.matcher(argument).lookingAt()) {
                        new KafkaSecrets(secrets).addSetting(argument);
                    }
                    inArguments.searchArgument(previous, argument);
                }
            }

            // Some options are secret only after the name of their program, which is another argument.
            if (arguments.contains("--")) {
                inArguments.maskText(
                        String.join(" ", arguments.subList(arguments.indexOf("--") + 1, arguments.size())));
            }
        }

        private static boolean isOwnOption(String name) {
            return BEFORE_SHELL_LINE.matcher(name).matches() || name.matches("--dependency|--input-header");
        }

        /** A secret is also needed as the program receives it, which may join several quoted parts. */
        private void addShellLine(String line) {
            addArguments(ShellWords.split(line).stream()
                    .filter(word -> !word.equals(line))
                    .toList());
            inArguments.maskText(line);
        }

        /** This follows the arguments, because a variable in the place of a secret contains one. */
        private void addEnvironment(Map<String, String> environment) {
            SecretPlaces places = new SecretPlaces(found -> {
                if (!SWITCH.matcher(found.value()).matches()) {
                    add(found, SecretValue.Reach.IN_FOREIGN_TEXT);
                }
            });

            Set<String> referenced = Set.copyOf(referencedVariables);
            environment.forEach((name, value) -> {
                if (referenced.contains(name) && !PLAIN_WORDS.matcher(value).matches()) {
                    secrets.add(name + "=", value);
                }
                places.searchVariable(name, value);
                if (!BUILD_VARIABLE.matcher(name).matches()) {
                    places.maskText(value);
                }
            });
        }

        private void add(SecretPlaces.Found found, SecretValue.Reach reachOfToken) {
            String value = found.value();
            boolean isGuess = found.certainty() == SecretPlaces.Certainty.GUESS;
            if (found.certainty() != SecretPlaces.Certainty.LITERAL) {
                VARIABLE.matcher(value).results().forEach(reference -> referencedVariables.add(reference.group(1)));
                if (REFERENCE.matcher(value).matches() || (value.startsWith("/") && new File(value).exists())) {
                    return;
                }
            }

            if (!isGuess) {
                secrets.add(found.lead(), value);
            } else if (secrets.typedNames.stream().noneMatch(name -> name.contains(value))) {
                secrets.add(
                        found.lead(), value, SecretValue.isToken(value) ? reachOfToken : SecretValue.Reach.IN_PLACE);
            }

            // A program may print a single cookie. Others, such as a theme's name, are plain words.
            Matcher part = HEADER_PART.matcher(value);
            while (part.find()) {
                if (!PLAIN_WORDS.matcher(part.group(1)).matches() && (!isGuess || SecretValue.isToken(part.group(1)))) {
                    secrets.add("", part.group(1), SecretValue.Reach.IN_FOREIGN_TEXT);
                }
            }
        }
    }

    /** How a node followed the metadata log while a command watched it. */
    public enum Progress {
        /** The node was alive, and has the whole log. */
        CAUGHT_UP,
        /** The node was alive, but lacks a part of the log. */
        BEHIND,
        /** The node didn't fetch from the active controller. */
        SILENT,
        /** The quorum couldn't be watched. */
        UNKNOWN;
    }

    /**
     * Sends DescribeQuorum. A leader that has lost its majority still responds for some seconds, so a response alone
     * doesn't prove that there is an active controller. {@code QuorumSample} decides that.
     */
    public static final class QuorumRequests {
        /** Returns the request for one particular node. A broker forwards it to the active controller. */
        public static DescribeQuorumRequest.Builder request() {
            return new DescribeQuorumRequest.Builder(
                    DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION));
        }
    }

    /** Decides whether a process is still the one that a node.json describes, and may therefore get its signals. */
    public static final class RecordedProcess {
        /**
         * Marks a node's process, so that another program with the node's settings as its argument isn't taken for it.
         */
        static final String NODE_ARGUMENT = "-Dkraft-lab.node=";

        /** The process ID alone isn't enough, because another process may have reused it. */
        public static Optional<ProcessHandle> find(Map<String, Object> fields) {
            if (!(fields.get("pid") instanceof Number pid)) {
                return Optional.empty();
            }

            return ProcessHandle.of(pid.longValue()).filter(process -> {
                // A JSON parser returns a small number as an Integer, so the values are compared as text.
                Map<String, Object> identity = identity(process);
                if (!identity.isEmpty()
                        && identity.keySet().stream()
                                .allMatch(name -> (identity.get(name) + "").equals(fields.get(name) + ""))) {
                    return true;
                }

                // An earlier release didn't record the ticks, but the command names the node's directory.
                String arguments = String.join(", ", process.info().arguments().orElse(new String[0]));
                String command = String.valueOf(fields.get("command"));
                boolean lacksMark = command.contains(NODE_ARGUMENT) && !arguments.contains(NODE_ARGUMENT);
                return fields.get("startTicks") == null && !lacksMark && command.endsWith(", " + arguments + "]");
            });
        }

        /**
         * Returns the boot ID and the start time in ticks, which a clock change doesn't affect. Without /proc, it
         * returns the start time that the kernel recorded. The map is empty if the process has exited or can't be
         * inspected.
         */
        public static Map<String, Object> identity(ProcessHandle process) {
            Optional<ProcessStat> stat = ProcessStat.of(process);
            if (stat.isPresent()) {
                return stat.get().hasExited()
                        ? Map.of()
                        : Map.of(
                                "startTicks",
                                stat.get().startTicks(),
                                "bootId",
                                stat.get().bootId());
            }

            Optional<Instant> started = process.info().startInstant();
            return started.isPresent() ? Map.of("started", started.get().toString()) : Map.of();
        }
    }

    /**
     * A standard stream that stops waiting for its reader soon after Ctrl-C or SIGTERM, so that the command can still
     * finish its ledger and revert its faults. Nothing wakes a thread that is blocked in System.out, but closing a
     * channel does.
     */
    public static final class ReleasablePipe extends OutputStream {
        private static final long MAX_WAIT_NANOS = 3_000_000_000L;
        private static final long CHECK_INTERVAL_NANOS = 20_000_000;

        private final FileDescriptor descriptor;
        private volatile FileChannel channel;
        private volatile boolean isWriting;
        private volatile boolean isReleased;

        private ReleasablePipe(FileDescriptor descriptor) {
            this.descriptor = descriptor;
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> Daemons.start("release-pipe", this::releaseIfBlocked)));
        }

        /** Replaces both streams if stdout is a pipe. Call this before anything else uses them. */
        public static void install() {
            if (Output.stdoutType().stream().anyMatch(type -> type == Output.PIPE || type == Output.SOCKET)) {
                System.setOut(new PrintStream(new ReleasablePipe(FileDescriptor.out)));
                System.setErr(new PrintStream(new ReleasablePipe(FileDescriptor.err)));
            }
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        /** An interrupt closes the channel too, but it must not cost any output. */
        @Override
        public synchronized void write(byte[] bytes, int start, int length) throws IOException {
            ByteBuffer remaining = ByteBuffer.wrap(bytes, start, length);
            boolean wasInterrupted = false;
            try {
                while (remaining.hasRemaining() && !isReleased) {
                    wasInterrupted |= Thread.interrupted();
                    writeSome(remaining);
                }
            } finally {
                isWriting = false;
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private void writeSome(ByteBuffer remaining) throws IOException {
            if (channel == null || !channel.isOpen()) {
                channel = new FileOutputStream(descriptor) {
                    @Override
                    public void close() {
                        // The descriptor stays open for the next channel.
                    }
                }.getChannel();
            }

            try {
                isWriting = true;
                if (channel.write(remaining) == 0) {
                    LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
                }
            } catch (ClosedChannelException interruptedOrReleased) {
                // The buffer's position shows how much has been written.
            }
        }

        private void releaseIfBlocked() {
            long waitedNanos = 0;
            while (waitedNanos < MAX_WAIT_NANOS) {
                LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
                waitedNanos += isWriting ? CHECK_INTERVAL_NANOS : 0;
            }

            // If both streams share the pipe, this warning blocks until stderr is released too.
            Daemons.start(
                    "warning",
                    () -> System.err.println("The rest of the output was dropped, because its reader is too slow."));
            isReleased = true;
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Runs a command, and turns its failures and Ctrl-C into a message and an exit code. */
    public static final class Runner {
        public static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

        private static final int MAX_SUGGESTIONS = 3;

        public final CommandLine commandLine;
        private final Output output;
        private final ConnectionOptions connection;
        private Supplier<Duration> cleanupTimeout = () -> CLEANUP_TIMEOUT;
        private List<String> expanded = List.of();

        public ArgumentExpander expander = new ArgumentExpander();

        /** Finds the secrets in the arguments. A command that runs the user's programs needs a more thorough finder. */
        public BiConsumer<List<String>, List<CommandLine.Model.ArgSpec>> secretFinder;

        public Runner(Object command, Output output, ConnectionOptions connection) {
            this.output = output;
            this.connection = connection;

            // No option needs picocli's converters for these types, which it would load by reflection.
            System.setProperty("picocli.converters.excludes", "java\\.sql\\..*");
            commandLine = new CommandLine(command)
                    .registerConverter(Duration.class, InputParser::parseDuration)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                    .setExecutionStrategy(this::execute)
                    .setParameterExceptionHandler(this::explainUsage)
                    .setExecutionExceptionHandler((e, line, parsed) -> explain(e));
            new HelpLayout(Invocation::adaptCommands).install(commandLine);

            // Picocli's warning about an unbalanced quote repeats the argument, and bypasses the masking.
            CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
            connection.secrets = output.secrets;
            secretFinder = new KafkaSecrets(output.secrets)::addTyped;
            output.adaptAdvice = message -> Invocation.adaptCommands(
                    message, name -> connection.optionsFor(name, commandLine.getParseResult()));
        }

        /** Kafka's clients register with JMX, which is slow to start. This starts it while the arguments are parsed. */
        public static void startJmxEarly() {
            Daemons.start("jmx", ManagementFactory::getPlatformMBeanServer);
        }

        /** Like the default for the advice, but keeps --runtime and --data-dir too. */
        public String adaptAdviceWithRuntime(String message) {
            return Invocation.adaptCommands(
                    message, name -> connection.optionsWithRuntimeFor(name, commandLine.getParseResult()));
        }

        /** Sets how long Ctrl-C waits for the command. The limit may depend on options that aren't parsed yet. */
        public void limitCleanupTo(Supplier<Duration> timeout) {
            cleanupTimeout = timeout;
        }

        /** Ctrl-C interrupts the command, so that it can clean up before the JVM exits with 130. */
        public int run(PrintWriter out, PrintWriter err, String... args) {
            output.useStreams(out, err);
            commandLine.setOut(output.out).setErr(output.err);

            Thread worker = Thread.currentThread();
            CompletableFuture<Void> finished = new CompletableFuture<>();
            Thread onCtrlC = new Thread(() -> {
                worker.interrupt();
                long timeoutMs = cleanupTimeout.get().toMillis();
                finished.completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS)
                        .join();
            });

            // A command may run others, but only the outermost one has loaded all classes.
            String cache = System.clearProperty("kraft-lab.cache");
            boolean isTypical = false;
            Runtime.getRuntime().addShutdownHook(onCtrlC);
            try {
                List<String> typed = InputParser.unprotect(args);
                expanded = commandLine.isExpandAtFiles() ? expander.expand(typed) : typed;
                int code = commandLine.setExpandAtFiles(false).execute(expanded.toArray(String[]::new));
                output.closeEvents();
                boolean isHelp = commandLine.isUsageHelpRequested() || commandLine.isVersionHelpRequested();
                isTypical = !isHelp && code != USAGE && code != UNREACHABLE;
                if (isLost(out) && code == OK) {
                    throw new Exit(FAILED, "The output couldn't be written. Check whether the disk is full.");
                }
                // After Ctrl-C, another nonzero code would race with the JVM's own exit code.
                return code == OK || onCtrlC.getState() == Thread.State.NEW ? code : INTERRUPTED;
            } catch (Exit e) {
                return explain(e);
            } catch (OutOfMemoryError e) {
                String advice = "Increase the heap size, for example with JAVA_TOOL_OPTIONS=-Xmx8g.";
                return explain(new Exit(FAILED, "The command ran out of memory. " + advice));
            } finally {
                err.flush();
                if (cache != null) {
                    StartCache.update(cache, isTypical);
                }
                if (onCtrlC.getState() == Thread.State.NEW) {
                    Runtime.getRuntime().removeShutdownHook(onCtrlC);
                }
                finished.complete(null);
            }
        }

        private int execute(CommandLine.ParseResult parsed) {
            String logLevel = output.verbose ? "info" : "off";
            System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", logLevel);
            collectSecrets(parsed);

            PrintStream log = System.err;
            if (output.verbose) {
                System.setErr(MaskedStream.forLogging(log, output.secrets::hide));
            }
            try {
                return new CommandLine.RunLast().execute(parsed);
            } finally {
                if (output.verbose) {
                    System.setErr(log);
                }
            }
        }

        void collectSecrets(CommandLine.ParseResult parsed) {
            new KafkaSecrets(output.secrets).addSetting(connection.bootstrapServer);
            secretFinder.accept(
                    parsed.originalArgs(),
                    parsed.matchedArgs().stream().distinct().toList());
        }

        /** A failed write to a pipe or a socket only means that its reader has finished. */
        private static boolean isLost(PrintWriter out) {
            out.flush();
            return out.checkError()
                    && Output.stdoutType().stream().anyMatch(type -> type != Output.PIPE && type != Output.SOCKET);
        }

        /** Any of picocli's errors could quote the value of an unknown option, which may contain a password. */
        private int explainUsage(CommandLine.ParameterException e, String[] arguments) {
            secretFinder.accept(List.of(arguments), List.of());
            List<String> unknown = new ArrayList<>(commandLine.getUnmatchedArguments());
            unknown.removeIf(word -> !word.matches("(?s)\\p{Pd}+\\p{L}.*"));

            // A value can look like another option.
            for (int i = arguments.length - 1; i > 0; i--) {
                if (unknown.contains(arguments[i - 1]) && !arguments[i - 1].contains("=")) {
                    unknown.subList(1, unknown.size()).remove(arguments[i]);
                }
            }

            List<String> similar = similarOptions(new CommandLine.UnmatchedArgumentException(commandLine, unknown));
            unknown.replaceAll(InputParser::optionName);
            Exception safe = unknown.isEmpty() ? e : new CommandLine.UnmatchedArgumentException(commandLine, unknown);
            String message = output.secrets.hide(withTypedChoices(safe.getMessage())) + " (see --help)";
            message += similar.isEmpty() ? "" : ". Did you mean " + String.join(" or ", similar) + "?";
            return explain(new Exit(USAGE, message));
        }

        /** Picocli suggests every option with the same first two letters. This keeps those that match for longest. */
        private List<String> similarOptions(CommandLine.UnmatchedArgumentException e) {
            List<String> names = new ArrayList<>(e.getSuggestions());
            names.removeIf(name -> commandLine.getCommandSpec().findOption(name).hidden());
            ToIntFunction<String> sharedLength = name -> {
                String typed = e.getUnmatched().get(0).replaceFirst("^-+", "--");
                return typed.equals(name)
                        ? Integer.MAX_VALUE
                        : Arrays.mismatch(typed.toCharArray(), name.toCharArray());
            };

            int longest = names.stream().mapToInt(sharedLength).max().orElse(0);
            names.removeIf(name -> sharedLength.applyAsInt(name) < longest);
            return names.stream().limit(MAX_SUGGESTIONS).toList();
        }

        /** Picocli lists the Java names of an enum's constants, and also the names that users type if those differ. */
        private static String withTypedChoices(String message) {
            Matcher list = Pattern.compile("(?<=expected one of \\[)[^]]*").matcher(message);
            return list.replaceAll(choices -> {
                String withoutJavaNames = choices.group().replaceAll("\\b[A-Z_]+, (?=[a-z])", "");
                return Matcher.quoteReplacement(withoutJavaNames.toLowerCase(Locale.ROOT));
            });
        }

        private int explain(Exception problem) {
            if (output.verbose) {
                output.secrets
                        .hide(Utils.stackTrace(problem))
                        .lines()
                        .map(Output::printable)
                        .forEach(output.err::println);
            }

            Exit exit = Failures.toExit(problem, connection.clusterName());
            boolean isClosed = exit.code == UNREACHABLE && exit.getMessage().contains(Endpoint.CLOSED.text());
            String message = exit.code == USAGE ? withoutOptionValues(exit.getMessage()) : exit.getMessage();
            output.say("%s", message + (isClosed ? connection.adviceForClosedPorts() : ""));
            if (exit.code == UNREACHABLE
                    && exit.getMessage().contains(connection.bootstrapServer)
                    && connection.bootstrapServer.equals(System.getenv("KAFKA_BOOTSTRAP"))
                    && !LabCluster.isAt(connection.bootstrapServer)
                    && LabCluster.isRunning()) {
                output.say("That address comes from KAFKA_BOOTSTRAP. To use the local cluster, unset the variable.");
            }
            if (exit.code == UNREACHABLE && connection.bootstrapServer.matches("(kafka0\\d:\\d+[, ]*)+")) {
                suggestLabAddresses(connection.bootstrapServer);
            }
            return exit.code;
        }

        /** An option that lacks its value takes the next argument instead, even if that is an unknown option. */
        private String withoutOptionValues(String message) {
            for (String argument : expanded) {
                if (argument.matches("(?s)--\\p{L}[\\w.-]*=.+")) {
                    message = message.replace("'" + argument + "'", "'" + InputParser.optionName(argument) + "'");
                }
            }
            return message;
        }

        /** Prints the user's command again, with addresses that work on this machine. */
        private void suggestLabAddresses(String dockerAddresses) {
            String host = dockerAddresses.substring(0, dockerAddresses.indexOf(':'));
            if (!new InetSocketAddress(host, 0).isUnresolved() || !LabCluster.isRunning()) {
                return;
            }

            List<String> typed = commandLine.getParseResult().originalArgs();
            List<String> corrected = new ArrayList<>(typed);
            corrected.replaceAll(argument -> argument.replace(dockerAddresses, LabCluster.addresses()));
            if (corrected.equals(typed)) {
                // The addresses came from a file or a variable. The option overrides both.
                corrected.addAll(0, List.of("--bootstrap-server", LabCluster.addresses()));
            }

            output.say("These host names work only inside Docker. To reach the lab's cluster, run:");
            output.say("  %s", Invocation.command(commandLine.getCommandName(), corrected));
        }
    }

    /**
     * Finds the secrets in a command. No list of names can be complete, so an HTTP header, a setting that ends with
     * "key", and a value that looks random are all secret unless they are known to be harmless.
     */
    public static final class SecretPlaces {
        enum Certainty {
            /** The value only looks random, or its name may mean something else, as CACHE_KEY and AUTH_REALM do. */
            GUESS,
            CERTAIN,
            /** The value is certain, and its quotes show that it doesn't refer to a variable. */
            LITERAL
        }

        /** A secret, or a reference to a variable that contains one. The lead is the text before it. */
        record Found(String lead, String value, Certainty certainty) {}

        /** A name such as PASSWORD_FILE says where a secret is, and its value isn't secret. */
        private static final String NAME = "(?:(?i:password|passwd|passphrase|secret|token|credentials?|bearer"
                + "|signature|webhook|masterauth|(?<!by|com)pass|(?:api|access|private|account|secret)[._-]?key"
                + "|(?<![a-z])(?:pwd|pw|auth|sig))|(?<=[a-z])Pwd)"
                + "(?:\\d+|Value|[_.-][\\w.-]{1,40})?"
                + "(?<!(?i:file|path|dir|url|uri|endpoint|enabled|type|user|name|ms|topic|limit|serializer|field"
                + "|addr|address|host|port|sock|server|location|mechanism|method|mode|protocol|class))";

        /** The exceptions are the keys of records and rows. A plain "key" is secret only in a URL. */
        private static final String KEY =
                "(?<!(?i:input|output|print|parse|partition|message|record|routing|primary|sort"
                        + "|idempotency)[._-]?)(?:(?<=\\w)(?i:[.-]key|_key(?:_?\\d+|_base\\d*|_data|_pem)?)"
                        + "|(?<=[a-z])Key|(?<=[?&])key)";

        private static final String SETTING = "(?:" + NAME + "|" + KEY + ")";
        private static final String LOGIN_HEADER = "(?i:authorization|cookies?)";
        private static final String NOT_A_HARMLESS_HEADER =
                "(?!(?i:accept(?:-\\w+)?|content-\\w+|host|user-agent|cache-control|connection|expect|prefer):)";

        /** The scheme, such as "Bearer" or "ApiKey", stays visible. */
        private static final String SCHEME = "(?:[A-Za-z]{2,12} +(?=[^\\s'\"{-]|\\{env\\.))?+";

        /** Each group in the following patterns captures a secret, and only one of them takes part in a match. */
        private static final String QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|\\\\?\"([^\"]*?)\\\\?\"|'([^']*)'";

        /** A printed list or object lasts until its closing bracket. A long list may have been cut before that. */
        private static final String BRACKETED =
                "(?:\\[]string|Optional|Some)?" + "(?:\\[[^]\\n]*+]|\\([^)\\n]*+\\)|\\{[^}\\n]*+}|\\[\"?[A-Za-z]+ .*)";

        private static final String PLAIN = "[^\\s'\";&]";
        private static final String VALUE =
                "(?:b?(?:" + QUOTED + ")|((?:" + BRACKETED + "|" + PLAIN + ")" + PLAIN + "*))";
        private static final String PARAMETER = "[\\w.-]+=(?:\"[^\"\\n]*\"|[^\\s'\";,]*)";
        private static final String SAME_COMMAND = "\\b[^|;&\\n]{0,300}?\\s";
        private static final String HEADER_OPTION = "(?:-[a-zA-Z]{0,5}H|--(?:proxy-)?header)";

        private static final List<Pattern> PLACES = Stream.of(
                        "(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----(.+?)-----END",
                        inQuotes("", "[\\w-]{0,20}(?i:authorization)[:=] *+" + SCHEME),
                        inQuotes("", "[\\w-]{0,20}(?i:cookie): *+"),
                        inQuotes(
                                "(?<!\\S)" + HEADER_OPTION + "[ =]*",
                                NOT_A_HARMLESS_HEADER + "(?![\\w-]*(?i:authorization))[\\w-]+:(?!//) *+"),
                        "\\b(?:curl|wget)" + SAME_COMMAND + HEADER_OPTION + "[ =]*" + NOT_A_HARMLESS_HEADER + "[\\w-]+:"
                                + VALUE,
                        LOGIN_HEADER + "[:=] *+" + SCHEME + "(" + PARAMETER + "(?:[;,] ?" + PARAMETER + ")++)",
                        "(?i:authorization)[:=] *+" + SCHEME + VALUE,
                        "\\bBearer +((?=[\\w.+/-]*\\d)[^\\s'\";&\\\\]{8,})",
                        "(?i:cookie|x-api-key|x-auth-token)[:=] *+" + VALUE,
                        SETTING + "(?:=| += +|:(?=\\[)|: +(?:(?i:bearer|basic|token) +)?+)(?!(?i:password)\\()" + VALUE,
                        "(?:" + NAME + "|" + LOGIN_HEADER + ")\\\\?[\"']\\s*:\\s*" + VALUE,
                        "(?<![\\w-])(?!--no-)--?[\\w.-]{0,60}?(?:" + SETTING + "|" + LOGIN_HEADER + ") +(?!-)" + VALUE,
                        // In SQL, the literal may have further quotes around it for the shell.
                        "\\b(?i:password|secret|identified(?: +with +\\S+)? +(?:by|as))[ (]+[EeNn]?"
                                + "(?:['\"\\\\]++([^'\"\\\\]+)|(?:\\\\?\\$){2}([^$\\\\]+))",
                        "\\b(?i:identified +by|requirepass|masterauth) +(?![EeNn]?['\"\\\\]|(?i:password))" + VALUE,
                        "://[^\\s/:@]*:(?:" + QUOTED + "|((?!\\d+/)[^\\s'\"]{1,500}))@",
                        "https?://([^\\s/:@'\"]+)@",
                        "\\b(eyJ[\\w-]{10,}+\\.[\\w-]++\\.[\\w-]++)",
                        "\\bcurl" + SAME_COMMAND + "(?:-[a-zA-Z]*u|--user) *['\"]?([^\\s:'\"]+):(?=['\"]?(?:\\s|$))",
                        "\\w:(?:" + QUOTED + "|([^\\s'\"]{1,200}))@tcp\\(",
                        "jdbc:oracle:\\w+:\\w+/(?:" + QUOTED + "|([^\\s@]+))@",
                        "\\bsqlcmd" + SAME_COMMAND + "-P *" + VALUE,
                        "\\b(?:mysql|mariadb)(?:admin|dump|-admin|-dump)?" + SAME_COMMAND + "-p" + VALUE,
                        "\\b(?:redis|valkey)-cli" + SAME_COMMAND + "(?:-a|(?i:auth|requirepass)) +" + VALUE,
                        "\\b(?:mongosh|mongo|cqlsh|sshpass)" + SAME_COMMAND + "-p +" + VALUE,
                        "\\bcurl" + SAME_COMMAND + "-[a-zA-Z]*b +" + VALUE,
                        "\\bcurl" + SAME_COMMAND + "(?:-[a-zA-Z]*[uU]|--(?:proxy-)?user) *['\"]?[^\\s:]*:" + VALUE)
                .map(Pattern::compile)
                .toList();

        /** A broker's login module lists each user's password under the name of that user. */
        private static final Pattern JAAS_USER = Pattern.compile("\\buser_[\\w.-]+ *= *" + VALUE);

        /** A whole word or a whole value. An image's tag and the parts of a path or a class name don't count. */
        private static final Pattern LONG_WORD =
                Pattern.compile("(?<![^\\s=:'\"])(?!-|(?<=\\w:)\\p{XDigit}{40})([\\w+-]{20,}+={0,2})(?![^\\s'\";&,])");

        private static final Pattern LETTERS_AND_DIGITS = Pattern.compile("[A-Za-z\\d]{16,}");
        private static final Pattern CLASS_NAME = Pattern.compile("(?:[A-Z][a-z]{2,}+|[A-Z]?\\d++)++");

        /** A random text changes between digits, small letters and capitals about every second character. */
        private static final double MIN_RANDOM_CHANGES = 0.35;

        /** A reference such as $PASSWORD reveals nothing, and keeps a repeated command working. */
        private static final Pattern REFERENCE = Pattern.compile("(?s)\\$[A-Z_{(].*");

        private static final String PLACEHOLDERS = "(?:\\{(?:id|key|uuid|instance|env\\.\\w+)}[:,})\\]]*)+";

        /** A placeholder reveals nothing either, even after a scheme or the name of a cookie. */
        private static final Pattern NOT_A_SECRET = Pattern.compile(
                "(?i:(?:bearer|basic|apikey|token) +|[a-z_-]+=)?" + PLACEHOLDERS + "|(?i:bearer|basic|apikey)? *");

        /** Matches the text before a value if it plainly says that the value is a secret. */
        private static final Pattern PLAIN_NAME = Pattern.compile(
                "(?i)^://|(?:\\s-[a-z]*u|user) *['\"]?[^\\s:]*:\\W*$|(?:secret|token)_(?:prod|dev|test|ci|value)"
                        + "|pass|pwd|-cli\\s|authorization|cookie|-----BEGIN|(?:secret|token"
                        + "|credentials?|bearer|masterauth"
                        + "|(?:api|access|private|account|secret)[._-]?key(?:_base)?)\\d*\\W*$");

        /** Any other name with these words, and any other header, may just as well precede a topic's name. */
        private static final Pattern VAGUE_NAME =
                Pattern.compile("(?i:key|auth|sig|webhook|secret|token|credential|bearer)" + "[\\w.-]*+\\W*$|(?<!\\S)"
                        + HEADER_OPTION + "[ ='\"\\\\]*+[\\w-]+:\\W*$");

        /** Matches a server without credentials or a path, or the placeholder of a dependency. */
        private static final Pattern ADDRESS =
                Pattern.compile("\\w+://[\\w.-]+(?::\\d+)?/?|(?:\\w+://)?\\{[a-z][\\w.-]*}(?:/[a-z/-]*)?"
                        + "|(?:localhost|\\[[\\p{XDigit}:]+]|(?:[a-z\\d-]{1,20}\\.){2,5}[a-z\\d]{1,8})(?::\\d+)?");

        private static final Pattern SECRET_VARIABLE =
                Pattern.compile("(?!PWD$).*(?:" + SETTING + "|" + LOGIN_HEADER + ")");
        private static final Pattern SECRET_OPTION =
                Pattern.compile("(?!--no-)--?[\\w.-]*(?:" + SETTING + "|" + LOGIN_HEADER + ")");
        private static final Pattern SECRET_ASSIGNMENT =
                Pattern.compile("(?s)([\\w.=-]*?(?:" + SETTING + "|" + LOGIN_HEADER + ")=)(.+)");

        /** The headers of the input are mostly data, such as an event's type, so only their names can mark them. */
        private static final Pattern SECRET_INPUT_HEADER =
                Pattern.compile("([\\w.-]*?(?:" + SETTING + "|" + LOGIN_HEADER + "|(?i:session(?:-?id)?)) *: *)(.+)");

        private static final Pattern SECRET_HTTP_HEADER =
                Pattern.compile(NOT_A_HARMLESS_HEADER + "([A-Za-z][\\w-]*: *+)(?!//|\\d+$)(.+)");

        private final Consumer<Found> listener;

        SecretPlaces(Consumer<Found> listener) {
            this.listener = listener;
        }

        /** Matches a quoted header, whose value lasts until the closing quote. */
        private static String inQuotes(String before, String start) {
            return before + "(?:'" + start + "([^'\\n]+)'|\\\\?\"" + start + "([^\\n]+?)\\\\?\"(?![^\\s;|&)<>]))";
        }

        void searchVariable(String name, String value) {
            if (SECRET_VARIABLE.matcher(name).matches()) {
                report(name + "=", value, certaintyAfter(name));
            }
        }

        private static Certainty certaintyAfter(String name) {
            return VAGUE_NAME.matcher(name).find() && !PLAIN_NAME.matcher(name).find()
                    ? Certainty.GUESS
                    : Certainty.CERTAIN;
        }

        /** Returns false if the value is harmless despite its place. */
        private boolean report(String lead, String value, Certainty certainty) {
            if (NOT_A_SECRET.matcher(value).matches()
                    || (certainty == Certainty.GUESS && ADDRESS.matcher(value).matches())) {
                return false;
            }

            listener.accept(new Found(lead, value, certainty));
            return true;
        }

        /** Without a shell, a secret lasts until the end of its argument. */
        void searchArgument(String previous, String argument) {
            maskText(argument);
            if (SECRET_OPTION.matcher(previous).matches() && !argument.startsWith("-")) {
                report(previous + " ", argument, certaintyAfter(previous));
                return;
            }

            Pattern named = SECRET_ASSIGNMENT;
            if (previous.equals("--input-header")) {
                named = SECRET_INPUT_HEADER;
            } else if (previous.matches(HEADER_OPTION) && argument.matches("[\\w-]+:.*")) {
                named = SECRET_HTTP_HEADER;
            }

            Matcher parts = named.matcher(argument);
            if (parts.matches()) {
                // The scheme of a header is already known not to be secret.
                boolean hasScheme = parts.group(1).matches("(?i).*authorization: *");
                String value = hasScheme ? parts.group(2).replaceFirst("^" + SCHEME, "") : parts.group(2);
                String lead = argument.substring(0, argument.length() - value.length());
                report(lead, value, certaintyAfter((named == SECRET_HTTP_HEADER ? "-H " : "") + parts.group(1)));
            }
        }

        String maskText(String text) {
            String masked = text.contains("LoginModule") ? mask(text, JAAS_USER) : text;
            for (Pattern place : PLACES) {
                masked = mask(masked, place);
            }
            return mask(masked, LONG_WORD);
        }

        private String mask(String text, Pattern place) {
            Matcher match = place.matcher(text);
            StringBuilder result = new StringBuilder();
            int copiedUpTo = 0;
            while (match.find()) {
                int group = IntStream.rangeClosed(1, match.groupCount())
                        .filter(number -> match.group(number) != null)
                        .findFirst()
                        .orElseThrow();
                String value = match.group(group);
                if (place == LONG_WORD && !looksRandom(value)) {
                    continue;
                }

                boolean isReference = REFERENCE.matcher(value).matches();
                boolean isSingleQuoted = text.startsWith("'", match.start(group) - 1);
                Certainty certainty = certaintyAfter(text.substring(match.start(), match.start(group)));
                if (place == LONG_WORD) {
                    certainty = Certainty.GUESS;
                } else if (isReference && isSingleQuoted) {
                    certainty = Certainty.LITERAL;
                }

                boolean isSecret = report(SecretValue.leadOf(text, match.start(group)), value, certainty);
                if (isSecret && (!isReference || isSingleQuoted)) {
                    result.append(text, copiedUpTo, match.start(group)).append(Secrets.MASK);
                    copiedUpTo = match.end(group);
                }
            }
            return result.append(text, copiedUpTo, text.length()).toString();
        }

        private static boolean looksRandom(String word) {
            return LETTERS_AND_DIGITS.matcher(word).results().anyMatch(match -> {
                String run = match.group();
                long changes = IntStream.range(1, run.length())
                        .filter(i -> Character.getType(run.charAt(i)) != Character.getType(run.charAt(i - 1)))
                        .count();
                return !CLASS_NAME.matcher(run).matches()
                        && run.chars().filter(Character::isDigit).count() > 1
                        && changes >= MIN_RANDOM_CHANGES * run.length();
            });
        }
    }

    /** Finds one secret in a text, even if a shell, JSON, XML or a URL has escaped some of its characters. */
    public static final class SecretValue {
        static final String MASK = "***";

        /** Says in which texts a value is masked. Each constant includes the ones before it. */
        public enum Reach {
            /**
             * A value such as "postgres" is common in any text, so it is masked only after a lead such as "password=".
             */
            IN_PLACE,
            /** A value such as "order-service" may well be the name of a topic that a message mentions. */
            IN_FOREIGN_TEXT,
            /** An unusual value is masked in messages too, but a table may have a topic with that name. */
            IN_OWN_TEXT,
            /** The value has a character that names don't have. */
            EVERYWHERE
        }

        /** Test servers have such passwords, but these are also users, settings, counts and addresses. */
        private static final Pattern COMMON =
                Pattern.compile("(?is).{0,3}|\\d{1,7}|(\\d+\\.){3}\\d+(:\\d+)?|true|false|none"
                        + "|null|postgres|mysql|mariadb|redis|kafka|test|root|admin|guest|user|pass|password"
                        + "|secret|example|broker|client|producer|consumer|localhost");

        /** Matches words and numbers as people combine them in names, such as kafka01, e2e-orders or OrderService. */
        private static final Pattern ORDINARY =
                Pattern.compile("(?:(?:\\p{Ll}{0,20}+(?:\\p{Lu}\\p{Ll}{1,15}+){0,6}+V?\\d{0,4}+"
                        + "|\\p{Lu}{1,15}+\\d{0,4}+|\\d{1,10}+[a-z]?|[a-z]\\d{1,2}[a-z])(?:[-_./:, ]++|$))++");

        /** People don't mix both cases with digits, except in a version, and their words have vowels. */
        private static final Pattern GENERATED =
                Pattern.compile("^(?=.*\\p{Lu})(?=.*\\p{Ll}).*(?<![Vv\\d])\\d|(?i:[b-df-hj-np-tv-xz]{7})");

        private static final int MIN_TOKEN_LENGTH = 6;

        /** These leads mark a secret, even if the user has given it under another name. */
        private static final Pattern GENERAL_LEAD = Pattern.compile("(pass(word|wd)?|pwd|secret|token)[=:]$");

        private static final int MAX_LEAD_CHARS = 60;

        /** A letter before a word doesn't belong to it if it ends a color, an escape or a short option. */
        private static final Pattern NAME_BEFORE = Pattern.compile(
                "(?<=\\p{Alnum}[._/-]?)(?<![\\[;]\\d{0,3}m|\\\\[nrt]|\\\\u\\w{4}|%\\p{XDigit}{2}|(?<!\\w)-[A-Za-z])");

        private static final Pattern NAME_AFTER = Pattern.compile("[._/-]?\\p{Alnum}|:\\d");

        /** Each level of quoting adds some of these characters, so their number isn't compared. */
        private static final String QUOTING = "(?:['\"\\\\]|&(?:quot|apos|#39|#x27|#34);|%2[27]|%5C|u002[27])";

        private static final Pattern OUTER_QUOTING = Pattern.compile("^['\"\\\\\\s]++|['\"\\\\\\s]++$");
        private static final Pattern PART =
                Pattern.compile("(\\p{Alnum}++)|(['\"\\\\]*+\\s['\"\\\\\\s]*+)|(['\"\\\\]++)|.", Pattern.DOTALL);

        /** The pattern for a longer value could overflow the stack, so such a value is only found as it is. */
        private static final int MAX_ESCAPED_LENGTH = 500;

        private final String text;
        private final Pattern pattern;

        /** No escaping changes this part of the value, so a text without it needs no search. */
        private final String anchor;

        /** Masking the value any further could damage other text. */
        private final Reach safeReach;

        private final Set<String> leads = new CopyOnWriteArraySet<>();
        private volatile Reach reach = Reach.IN_PLACE;

        SecretValue(String text) {
            this.text = text;
            pattern = Pattern.compile(toRegex(text));
            safeReach = safeReachOf(text);
            anchor = Arrays.stream(text.split("\\P{Alnum}+"))
                    .max(Comparator.comparing(String::length))
                    .orElse("");
        }

        private static Reach safeReachOf(String value) {
            if (COMMON.matcher(value).matches()) {
                return Reach.IN_PLACE;
            } else if (isOrdinary(value)) {
                return Reach.IN_FOREIGN_TEXT;
            }
            return value.matches("[\\w.-]++") ? Reach.IN_OWN_TEXT : Reach.EVERYWHERE;
        }

        /** Returns true if the value is too unusual to occur in other text by chance. */
        static boolean isToken(String value) {
            return value.length() >= MIN_TOKEN_LENGTH && !isOrdinary(value);
        }

        private static boolean isOrdinary(String value) {
            return ORDINARY.matcher(value).matches()
                    && !GENERATED.matcher(value).find();
        }

        static String withoutQuotes(String value) {
            return OUTER_QUOTING.matcher(value).replaceAll("");
        }

        synchronized void addPlace(String before, Reach widest) {
            reach = Collections.max(List.of(reach, Collections.min(List.of(widest, safeReach))));
            String lead = leadOf(before, before.length());
            if (!lead.isBlank()) {
                leads.add(lead);
            }
        }

        void addPlacesIn(String command, Set<String> visibleNames) {
            pattern.matcher(command)
                    .results()
                    .filter(match -> isWithinReach(command, match, Reach.IN_FOREIGN_TEXT, visibleNames))
                    .forEach(match -> addPlace(leadOf(command, match.start()), reach));
        }

        boolean mayBeIn(String other) {
            return other.contains(anchor);
        }

        String hideIn(String context, String other, Reach needed, Set<String> visibleNames) {
            String whole = context.isEmpty() ? other : context + other;
            StringBuilder hidden = new StringBuilder();
            int copiedUpTo = context.length();
            int start = text.startsWith(anchor) ? whole.indexOf(anchor, copiedUpTo) : copiedUpTo;
            Matcher match = pattern.matcher(whole).region(start, whole.length());
            while (match.find()) {
                if (isInPlace(whole, match) || isWithinReach(whole, match, needed, visibleNames)) {
                    hidden.append(whole, copiedUpTo, match.start()).append(MASK);
                    copiedUpTo = match.end();
                }
            }
            return hidden.isEmpty() ? other : hidden + whole.substring(copiedUpTo);
        }

        private boolean isInPlace(String whole, MatchResult match) {
            String lead = leadOf(whole, match.start());
            if (whole.startsWith("@", match.end())
                    && (lead.endsWith(":") || lead.endsWith("/") && !lead.endsWith("//"))) {
                return true;
            }

            boolean isAssigned = lead.endsWith("=") || lead.endsWith(":");
            boolean isLed = lead.equals("--password ")
                    || (isAssigned && GENERAL_LEAD.matcher(lead).find());
            for (String known : leads) {
                isLed |= lead.endsWith(known);
            }
            return isLed && (isUnusual() || !isAt(NAME_AFTER, whole, match.end()));
        }

        /** A part of a longer name isn't the secret. However, a program may attach a token to anything. */
        private boolean isWithinReach(String whole, MatchResult match, Reach needed, Set<String> visibleNames) {
            if (reach.compareTo(needed) < 0) {
                return false;
            }

            boolean mayBeAttached = reach == Reach.EVERYWHERE || (isUnusual() && needed == Reach.IN_FOREIGN_TEXT);
            if (!mayBeAttached && (isAt(NAME_BEFORE, whole, match.start()) || isAt(NAME_AFTER, whole, match.end()))) {
                return false;
            }
            return visibleNames.stream()
                    .noneMatch(
                            name -> name.contains(text) && whole.startsWith(name, match.start() - name.indexOf(text)));
        }

        private boolean isUnusual() {
            return safeReach.compareTo(Reach.IN_OWN_TEXT) >= 0;
        }

        private static boolean isAt(Pattern boundary, String whole, int position) {
            return boundary.matcher(whole)
                    .region(position, whole.length())
                    .useTransparentBounds(true)
                    .lookingAt();
        }

        /** Returns the word and the punctuation before a position, such as "password=" or "-a ", without any quotes. */
        static String leadOf(String whole, int position) {
            int limit = Math.max(0, position - MAX_LEAD_CHARS);
            int wordEnd = position;
            String punctuation = "";
            while (wordEnd > limit && !Character.isLetterOrDigit(whole.charAt(wordEnd - 1))) {
                char character = whole.charAt(--wordEnd);
                if (Character.isWhitespace(character)) {
                    punctuation = punctuation.isEmpty() ? " " : punctuation;
                } else if ("'\"\\,".indexOf(character) < 0) {
                    punctuation = character + punctuation.strip();
                }
            }

            int wordStart = wordEnd;
            while (wordStart > limit && isInWord(whole.charAt(wordStart - 1))) {
                wordStart--;
            }
            return whole.substring(wordStart, wordEnd).toLowerCase(Locale.ROOT).concat(punctuation);
        }

        private static boolean isInWord(char character) {
            return Character.isLetterOrDigit(character) || "._-".indexOf(character) >= 0;
        }

        private static String toRegex(String value) {
            if (value.length() > MAX_ESCAPED_LENGTH) {
                return Pattern.quote(value);
            }

            StringBuilder regex = new StringBuilder();
            Matcher part = PART.matcher(value);
            while (part.find()) {
                if (part.group(1) != null) {
                    regex.append(part.group());
                } else if (part.group(2) != null) {
                    // A terminal may have wrapped the text here.
                    regex.append("(?:\\s|\\+|%20|\\\\[nrt]|\\\\u000[9ad]|" + QUOTING + ")++");
                } else if (part.group(3) != null) {
                    regex.append(QUOTING + "++");
                } else {
                    regex.append(part.start() == 0 ? "" : QUOTING + "*+").append(spellings(part.group()));
                }
            }
            return regex.toString();
        }

        /** The backslash of an escape counts as quoting. A file is read as Latin-1, so UTF-8 arrives byte by byte. */
        private static String spellings(String character) {
            StringBuilder percent = new StringBuilder();
            for (byte unit : character.getBytes(UTF_8)) {
                percent.append('%').append(HexFormat.of().toHexDigits(unit));
            }

            StringJoiner unicode = new StringJoiner("\\\\+u", "u", "");
            character.chars().forEach(unit -> unicode.add(HexFormat.of().toHexDigits((char) unit)));

            String entity = Map.of("&", "&amp;|", "<", "&lt;|", ">", "&gt;|").getOrDefault(character, "");
            String bytes = new String(character.getBytes(UTF_8), ISO_8859_1);
            return "(?:" + entity + "(?i:" + percent + "|" + unicode + ")|" + Pattern.quote(character) + "|"
                    + Pattern.quote(bytes) + ")";
        }
    }

    /**
     * The passwords and tokens of one command, which are masked where text leaves the program. A secret is always
     * masked in its place, as in "password=***". The more it resembles a name, the less it is masked elsewhere. This
     * class is thread-safe.
     */
    public static final class Secrets {
        public static final String MASK = SecretValue.MASK;

        /** Matches a topic, a group, an ID, a path or an address. */
        static final Pattern NAME = Pattern.compile("[\\w./-]++(:\\d++)?");

        /** Matches a string, and the colon that makes it a field's name. */
        private static final Pattern JSON_STRING = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")(\\s*+:)?");

        /** Unlike a topic's name, these fields may contain any character. */
        private static final Set<String> IDENTIFYING_FIELDS = Set.of("group", "producer", "id", "key");

        private static final Pattern NOT_A_SECRET = Pattern.compile("[\\s*'\"]*|-----.*-----|\\{env\\.\\w+}");
        private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

        /** The longest values come first, so that a secret which contains another one is masked whole. */
        private final Map<String, SecretValue> values = new ConcurrentSkipListMap<>(
                Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

        /** The user has typed these names, so they stay visible even if they contain a password. */
        final Set<String> typedNames = ConcurrentHashMap.newKeySet();

        /** The lead is the text before the secret, such as "password=". */
        void add(String lead, String secret) {
            add(lead, secret, SecretValue.Reach.EVERYWHERE);
        }

        /** A log is masked line by line, a program may decode a URL, and a parser's error may quote only a fragment. */
        void add(String lead, String secret, SecretValue.Reach widest) {
            List<String> forms = new ArrayList<>(List.of(secret.split("\\R|(\\\\r)?\\\\n")));
            forms.add(secret);
            if (!INVALID_ESCAPE.matcher(secret).find()) {
                forms.add(URLDecoder.decode(secret.replace("+", "%2B"), UTF_8));
                forms.add(URLDecoder.decode(secret, UTF_8));
            }

            forms.forEach(form -> put(lead, form, widest));
            if (widest == SecretValue.Reach.EVERYWHERE) {
                List.of(secret.split("[,;&|<>'\"#?]")).forEach(fragment -> addPart(lead, fragment));
            }
        }

        /** Adds a part of a secret. An ordinary word is masked only after the lead. */
        void addPart(String lead, String part) {
            put(lead, part, SecretValue.isToken(part) ? SecretValue.Reach.EVERYWHERE : SecretValue.Reach.IN_PLACE);
        }

        private void put(String lead, String form, SecretValue.Reach widest) {
            String text = SecretValue.withoutQuotes(form);
            if (!NOT_A_SECRET.matcher(text).matches()) {
                values.computeIfAbsent(text, SecretValue::new).addPlace(lead, widest);
            }
        }

        /**
         * Reports quote the user's commands, so each further copy of a secret in one becomes a place of that secret.
         */
        void addPlacesIn(String command) {
            values.values().forEach(value -> value.addPlacesIn(command, typedNames));
        }

        /** Masks the output of a user's program or of a library, which may print a secret anywhere. */
        public String hide(String text) {
            return hide("", text, SecretValue.Reach.IN_FOREIGN_TEXT, typedNames);
        }

        /** Masks a message or a report. */
        public String hideInOwnText(String text) {
            return hide("", text, SecretValue.Reach.IN_OWN_TEXT, typedNames);
        }

        /** Masks a result that a program may read, such as a table. No name in it changes. */
        public String hideInData(String text) {
            return hide("", text, SecretValue.Reach.EVERYWHERE, typedNames);
        }

        /** Masks the secrets that have the needed reach or are in their places. The context precedes the text. */
        String hide(String context, String text, SecretValue.Reach needed, Set<String> visibleNames) {
            String hidden = text;
            for (SecretValue value : values.values()) {
                if (value.mayBeIn(hidden)) {
                    hidden = value.hideIn(context, hidden, needed, visibleNames);
                }
            }
            return hidden;
        }

        /** Masks the text inside the strings of a JSON document, and leaves its structure and its numbers alone. */
        public String hideInJson(String json) {
            if (!mayBeIn(json)) {
                return json;
            }

            StringBuilder hidden = new StringBuilder();
            String field = "";
            Matcher string = JSON_STRING.matcher(json);
            while (string.find()) {
                String literal = string.group(1);
                if (string.group(2) != null) {
                    field = literal.substring(1, literal.length() - 1);
                } else if (!IDENTIFYING_FIELDS.contains(field) && mayBeIn(literal)) {
                    string.appendReplacement(hidden, Matcher.quoteReplacement(hideInField(field, literal)));
                }
            }
            return string.appendTail(hidden).toString();
        }

        private String hideInField(String field, String literal) {
            try {
                String text = (String) JSON.std.anyFrom(literal);
                var needed =
                        NAME.matcher(text).matches() ? SecretValue.Reach.EVERYWHERE : SecretValue.Reach.IN_OWN_TEXT;
                String hidden = hide(field + "=", text, needed, typedNames);
                return hidden.equals(text) ? literal : ControlCharacters.escape(JSON.std.asString(hidden));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private boolean mayBeIn(String text) {
            return !values.isEmpty() && values.values().stream().anyMatch(value -> value.mayBeIn(text));
        }
    }

    /**
     * What a command has seen of one broker. Both health and kill-node decide from it whether a forecast can rely on
     * it.
     *
     * @param port how the broker reacted to this client
     */
    public record SeenBroker(int id, Standing standing, PortState port, Progress progress) {
        /** How the metadata shows a broker. */
        public enum Standing {
            UNFENCED,

            /** Before version 4.0, Kafka omits a fenced broker from its list instead. */
            FENCED,

            /** Kafka counts on the broker, but has no address for this client. */
            WITHOUT_ADDRESS
        }

        public static SeenBroker listed(Node node, PortState port, Progress progress) {
            return new SeenBroker(node.id(), node.isFenced() ? Standing.FENCED : Standing.UNFENCED, port, progress);
        }

        public static SeenBroker unlisted(int id, boolean isInService, Progress progress) {
            Standing standing = isInService ? Standing.WITHOUT_ADDRESS : Standing.FENCED;
            return new SeenBroker(id, standing, PortState.UNKNOWN, progress);
        }

        /** An isolated broker still responds to clients, and doesn't know that it has been fenced. */
        private boolean isServing() {
            boolean isOutdated = progress == Progress.BEHIND || progress == Progress.SILENT;
            return standing == Standing.UNFENCED && port == PortState.RESPONDS && !isOutdated;
        }

        /** A failed port proves little, because only this client may be cut off. A fenced broker may have rejoined. */
        public boolean isDown() {
            if (standing == Standing.WITHOUT_ADDRESS || port == PortState.REJECTS) {
                return false;
            }

            boolean isFenced = standing == Standing.FENCED;
            return port == PortState.RESPONDS
                    ? isFenced && progress == Progress.SILENT
                    : progress == Progress.SILENT || (isFenced && progress == Progress.UNKNOWN);
        }

        /** Returns true if the broker is neither provably serving nor provably down. */
        public boolean isDoubtful() {
            return !isServing() && !isDown();
        }
    }

    /** The result of asking a broker for its settings, at the address that this client was given. */
    public record SettingsResponse(Outcome outcome, BrokerSettings settings) {
        public enum Outcome {
            READ,
            DENIED,
            FAILED,
            NO_RESPONSE,

            /** No request returns a broker's ID, but a broker refuses to describe the settings of any other. */
            OTHER_BROKER
        }

        public static SettingsResponse ask(NodeClient client, int timeoutMs) throws InterruptedException {
            List<DescribeConfigsResult> results;
            try {
                // The names of a listener's settings aren't known beforehand, so this asks for all of them.
                results = client.describeSettings(null, timeoutMs);
            } catch (NodeClient.Failure e) {
                return unread(Outcome.NO_RESPONSE);
            } catch (UnsupportedVersionException e) {
                return unread(Outcome.FAILED);
            }

            for (DescribeConfigsResult result : results) {
                if (String.valueOf(result.errorMessage()).contains("Unexpected broker id")) {
                    return unread(Outcome.OTHER_BROKER);
                } else if (result.errorCode() != 0) {
                    boolean isDenied = Errors.forCode(result.errorCode()).exception() instanceof AuthorizationException;
                    return unread(isDenied ? Outcome.DENIED : Outcome.FAILED);
                }
            }
            return new SettingsResponse(Outcome.READ, BrokerSettings.of(results));
        }

        public static SettingsResponse unread(Outcome outcome) {
            return new SettingsResponse(outcome, BrokerSettings.UNKNOWN);
        }
    }

    /** Splits text into arguments as a shell does, but expands nothing. */
    public static final class ShellWords {
        private static final String QUOTED = "'(?<single>[^']*+)'"
                + "|\\$'(?<escapes>(?:[^'\\\\]++|\\\\[\\\\'\"nrt])*+)'"
                + "|\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"";
        private static final String PLAIN = "(?!\\$')(?<plain>[^\\s'\"])";

        private static final Pattern POSIX_PART =
                Pattern.compile(QUOTED + "|\\\\(?<escaped>.)|" + PLAIN, Pattern.DOTALL);

        /** On Windows, a backslash separates directories, and escapes only a double quote. */
        private static final Pattern WINDOWS_PART =
                Pattern.compile(QUOTED + "|\\\\(?<escaped>\")|" + PLAIN, Pattern.DOTALL);

        private static final String COMMENT_OR_CONTINUATION = "#[^\n]*+|\\\\\\h*+(?:\n|\\z)";

        private static final Pattern COMMAND_WORD = Pattern.compile("(?s)(?:(?![;|&<>])(?:" + POSIX_PART + "))++");
        private static final Pattern ENVIRONMENT_EXPANSION = Pattern.compile("\\$[A-Z_{(]|`");

        /** @param active the characters that no quote protects from the shell */
        private record Word(String value, String active) {}

        /**
         * Splits a command. A word that the shell expands is returned as an empty string, because its value is unknown.
         */
        static List<String> split(String line) {
            return COMMAND_WORD
                    .matcher(line)
                    .results()
                    .map(word -> unquote(word.group(), false))
                    .map(word -> ENVIRONMENT_EXPANSION.matcher(word.active).find() ? "" : word.value)
                    .toList();
        }

        /** @throws IllegalArgumentException if a shell would reject the text, or would silently change a word */
        public static List<String> splitFile(String text, boolean isWindows) {
            String lines = text.replaceAll("\r\n?", "\n");
            Pattern part = isWindows ? WINDOWS_PART : POSIX_PART;
            Matcher token = Pattern.compile(
                            "(?s)" + COMMENT_OR_CONTINUATION + "|(?<word>(?:" + part + ")++)|(?<open>\\S)")
                    .matcher(lines);

            List<String> arguments = new ArrayList<>();
            while (token.find()) {
                refuse(
                        token.group("open") != null,
                        lines,
                        token,
                        "A quote isn't closed, or $'...' has an escape other than \\n, \\r or \\t");
                if (token.group("word") != null) {
                    Word word = unquote(token.group(), isWindows);
                    boolean isExpanded = word.active.matches("(?s).*(\\$[\\w{($]|`).*");
                    refuse(
                            isExpanded,
                            lines,
                            token,
                            "A file can't expand $ or `. Write the value, or use single quotes");

                    boolean losesBackslash = !isWindows && word.active.matches("(?s).*\\\\[\\p{L}\\d].*");
                    refuse(
                            losesBackslash,
                            lines,
                            token,
                            "A shell would drop the backslash. Put the argument in quotes");
                    arguments.add(word.value);
                }
            }
            return arguments;
        }

        /** The message quotes no word, because any of them could be a password. */
        private static void refuse(boolean isWrong, String text, Matcher token, String problem) {
            if (isWrong) {
                long line = text.substring(0, token.start() + 1).lines().count();
                throw new IllegalArgumentException("line " + line + ": " + problem);
            }
        }

        private static Word unquote(String word, boolean isWindows) {
            StringBuilder value = new StringBuilder();
            StringBuilder active = new StringBuilder();
            Matcher part = (isWindows ? WINDOWS_PART : POSIX_PART).matcher(word);
            while (part.find()) {
                if (part.group("double") != null) {
                    String escape = isWindows ? "\\\\(\")" : "\\\\(?:\n|([$`\"\\\\]))";
                    value.append(part.group("double").replaceAll(escape, "$1"));
                    active.append(part.group("double").replaceAll("\\\\.", " ")).append(' ');
                } else if (part.group("plain") != null) {
                    value.append(part.group());
                    active.append(part.group());
                } else if (part.group("escaped") != null) {
                    value.append(part.group("escaped").replace("\n", ""));
                    active.append(part.group().replaceAll("\\\\[$`\\\\]", " "));
                } else {
                    String single = part.group("single");
                    value.append(single != null ? single : part.group("escapes").translateEscapes());
                    active.append(' ');
                }
            }
            return new Word(value.toString(), active.toString());
        }
    }

    /** The stdout or stderr of this process. Any other writer's destination is unknown, so it isn't a terminal. */
    public static final class StandardStream extends PrintWriter implements BooleanSupplier {
        public static final PrintWriter OUT = new StandardStream(System.out, UTF_8);
        public static final PrintWriter ERR = new StandardStream(System.err, UTF_8);

        private final String fileDescriptor;

        /** This is null until it is first needed, because finding it out starts a process. */
        private Boolean isTty;

        StandardStream(PrintStream stream, Charset charset) {
            super(stream, true, charset);
            fileDescriptor = stream == System.out ? "1" : "2";
        }

        /** Returns true if the stream is a terminal that supports cursor movement. */
        public static boolean isTerminal(PrintWriter stream) {
            // A Jupyter notebook cell claims to be a terminal, but it can't redraw lines.
            boolean isDumb = List.of("", "dumb").contains(System.getenv().getOrDefault("TERM", ""));
            return !isNotebookCell() && !isDumb && stream instanceof BooleanSupplier tty && tty.getAsBoolean();
        }

        /** Returns true if Jupyter runs this process, so that a person reads its output although it is a pipe. */
        public static boolean isNotebookCell() {
            return System.getenv("JPY_PARENT_PID") != null;
        }

        /** Returns true if this stream is connected to a terminal. */
        @Override
        public synchronized boolean getAsBoolean() {
            if (isTty == null) {
                isTty = isTty(fileDescriptor);
            }
            return isTty;
        }

        /**
         * Runs test(1), because System.console() can't check a single stream. It requires both stdin and stdout to be
         * terminals or, in newer Java versions, neither of them.
         */
        static boolean isTty(String fileDescriptor) {
            // On Windows, "test" would start any test.exe in the current directory.
            if (File.separatorChar != '/') {
                return false;
            }

            ProcessBuilder test = new ProcessBuilder("test", "-t", fileDescriptor).inheritIO();
            try {
                return test.start().onExit().join().exitValue() == 0;
            } catch (IOException e) {
                return false;
            }
        }
    }

    /**
     * Turns the classes that a run has listed into a start cache. Only a background JVM writes it, so no run can fail.
     * The
     * cache is created without AOTClassLinking, with which a damaged file or a small heap would stop the JVM.
     */
    public static final class StartCache {
        /** These entries would link picocli's classes, whose old format the JVM can store only unlinked. */
        private static final String LINKS_PICOCLI = "@cp (picocli|scripts).*|@lambda-proxy .*picocli.*";

        /** @param isTypical whether this run has loaded the classes that the command usually needs */
        static void update(String path, boolean isTypical) {
            File cache = new File(path), list = new File(path + ".list");
            if (cache.isFile() && System.getProperty("java.vm.info", "").contains("sharing")) {
                // A directory in its place keeps the JVM from writing the list.
                if (list.isFile() && list.delete()) {
                    list.mkdir();
                }
            } else if (!(isTypical && list.isFile() && createInBackground(path)) && cache.isAbsolute()) {
                // This lets the next run list its classes. A cache that has appeared during this run may be usable.
                list.delete();
                if (cache.lastModified() < ManagementFactory.getRuntimeMXBean().getStartTime()) {
                    cache.delete();
                }
                cache.getParentFile().mkdirs();
            }
        }

        private static boolean createInBackground(String cache) {
            List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
            if (options.stream()
                    .anyMatch(option -> option.matches("-(\\w*agent|Xrun|Xshare|XX:StartFl|Dcom.sun.man).*"))) {
                return false;
            }

            ProcessBuilder creator = java(StartCache.class.getName(), cache);
            options.stream()
                    .filter(option -> option.matches("-(X(?!X:Dump|log)|-).*"))
                    .forEach(creator.command()::add);
            try {
                creator.start();
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        public static void main(String... args) throws Exception {
            // The list is complete when the command's exit closes this pipe.
            System.in.read();
            try (var lock = new FileOutputStream(args[0] + ".lock")) {
                if (lock.getChannel().tryLock() != null) {
                    create(args[0], Arrays.copyOfRange(args, 1, args.length));
                }
            } finally {
                new File(args[0] + ".list").delete();
            }

            // Version 0.9.0 named its caches without a suffix. They can stop a JVM, and nothing reads them any more.
            File directory = new File(args[0]).getParentFile();
            if (directory.getName().equals("kraft-lab-aot")) {
                Arrays.stream(directory.listFiles((_, name) -> !name.contains(".aot")))
                        .forEach(File::delete);
            }
        }

        private static void create(String cache, String... options) throws IOException, InterruptedException {
            Path list = Path.of(cache + ".training"), draft = Path.of(cache + ".new");
            try {
                Files.move(Path.of(cache + ".list"), list, StandardCopyOption.ATOMIC_MOVE);
                Files.write(
                        list,
                        Files.readAllLines(list).stream()
                                .filter(line -> !line.matches(LINKS_PICOCLI))
                                .toList());

                ProcessBuilder dump = java(options);
                dump.command()
                        .addAll(List.of("-Xshare:dump", "-XX:-AOTClassLinking", "-XX:SharedClassListFile=" + list));
                dump.command().add("-XX:SharedArchiveFile=" + draft);
                if (dump.start().waitFor() == 0) {
                    Files.move(draft, Path.of(cache), StandardCopyOption.ATOMIC_MOVE);
                }
            } finally {
                Files.deleteIfExists(list);
                Files.deleteIfExists(draft);
            }
        }

        private static ProcessBuilder java(String... arguments) {
            List<String> command = new ArrayList<>(File.separatorChar == '/' ? List.of("nice", "-n", "19") : List.of());
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            command.addAll(List.of(java, "-cp", System.getProperty("java.class.path")));
            command.addAll(List.of(arguments));
            return new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).redirectErrorStream(true);
        }
    }

    /**
     * The snapshot from which {@link StopForecast} predicts a stop.
     *
     * @param cluster the voters, the brokers that are down, and the known faults of the links
     * @param mismatches the connections that the nodes' settings are suspected to prevent
     * @param uncleanTopics the topics that allow unclean elections
     * @param doubtful the brokers that are neither provably serving nor provably down
     * @param withoutListener the running brokers that have no address for this client
     */
    public record StopEvidence(
            ImpactModel cluster,
            List<Mismatch> mismatches,
            List<PartitionReplicas> partitions,
            Set<String> uncleanTopics,
            Set<Integer> doubtful,
            Set<Integer> withoutListener,
            Survey survey) {
        /**
         * What the brokers showed when they were asked about their replicas. That takes seconds, so only health asks.
         *
         * @param withWrongAddress the brokers from which the others couldn't fetch
         * @param lagging the in-sync replicas of each partition that don't keep up with its leader
         * @param unserved the partitions for which the leader didn't respond
         */
        public record Survey(
                Set<Integer> withWrongAddress,
                Map<TopicPartition, Set<Integer>> lagging,
                Set<TopicPartition> unserved) {
            public static final Survey NONE = new Survey(Set.of(), Map.of(), Set.of());

            Set<Integer> laggingIn(PartitionReplicas partition) {
                return lagging.getOrDefault(partition.partition(), Set.of());
            }
        }
    }

    /** Predicts the impact of stopping some nodes. Both health and kill-node decide from it what they refuse. */
    public static final class StopForecast {
        /** The cluster during the stop. */
        public final ImpactModel after;

        /** The partitions that would reject writes with acks=all, with the most severe first. */
        public final List<Impact> impacts = new ArrayList<>();

        /** The partitions in which an unclean election could destroy acknowledged records. */
        public final List<TopicPartition> unclean = new ArrayList<>();

        /** The partitions whose leader would have no address for this client. */
        public final List<TopicPartition> withHiddenLeader = new ArrayList<>();

        /** The brokers that are the reason for a likely impact, because they lag, or can't be reached as leaders. */
        public final Set<Integer> slowFollowers = new TreeSet<>();

        public final Set<Integer> unreachableLeaders = new TreeSet<>();

        /** The brokers in an unknown state on which further partitions depend. */
        public final Set<Integer> doubtful = new TreeSet<>();

        /** The worst that the stop would do to a further partition, depending on whether those brokers work. */
        public PartitionState ifDoubtfulFail = PartitionState.HEALTHY;

        /** The worst that would happen to a further partition if every request on a slow link times out. */
        public PartitionState ifSlowLinksFail = PartitionState.HEALTHY;

        /**
         * Whether one of the nodes' partitions is predicted to keep a leader, for which its other replicas must work.
         */
        public boolean reliesOnReplicas;

        private final StopEvidence evidence;
        private final Collection<Integer> nodes;

        public StopForecast(StopEvidence evidence, Collection<Integer> nodes) {
            this.evidence = evidence;
            this.nodes = nodes;
            Change expected = new Change(evidence.cluster());
            after = expected.suspectedAfter;

            // In the worst case, the doubtful brokers are down, except for those that are about to be stopped.
            Set<Integer> down = new TreeSet<>(evidence.cluster().downBrokers());
            down.removeIf(id -> nodes.contains(id) && evidence.doubtful().contains(id));
            ImpactModel withNodesUp = evidence.cluster().withDownBrokers(Set.copyOf(down));
            evidence.doubtful().stream().filter(id -> !nodes.contains(id)).forEach(down::add);
            Change worstCase = new Change(evidence.cluster().withDownBrokers(down));
            ImpactModel withSlowLinksCut = after.withSlowLinksCut();

            for (PartitionReplicas partition : evidence.partitions()) {
                Optional<Impact> impact = expected.impactOn(partition);
                PartitionState state = impact.map(Impact::state).orElse(PartitionState.HEALTHY);
                reliesOnReplicas |= worstCase.losesReplicaOf(partition) && state != PartitionState.NO_LEADER;
                if (expected.losesReplicaOf(partition) && state != PartitionState.NO_LEADER) {
                    Optional<Impact> likely = checkRemainingReplicas(partition);
                    impact = impact.or(() -> likely);
                }
                impact.ifPresent(impacts::add);

                if (!evidence.doubtful().isEmpty()) {
                    checkWorstCase(partition, state, worstCase);
                    impact.filter(each -> each.kind() == Impact.Kind.ALREADY).ifPresent(this::checkAlreadyStopped);
                }
                if (!after.links().slow().isEmpty()
                        && partition.stateIn(withSlowLinksCut).isWorseThan(partition.stateIn(after))) {
                    ifSlowLinksFail = ifSlowLinksFail.orWorse(partition.stateIn(withSlowLinksCut));
                }
                if (evidence.uncleanTopics().contains(partition.topic())
                        && Stream.of(evidence.cluster(), withNodesUp)
                                .anyMatch(before -> partition.leavesOnlyStaleReplicas(before, after))) {
                    unclean.add(partition.partition());
                }
            }
            impacts.sort(Comparator.comparing(Impact::state));
        }

        private Optional<Impact> checkRemainingReplicas(PartitionReplicas partition) {
            StopEvidence.Survey survey = evidence.survey();
            PartitionState state = PartitionState.HEALTHY;
            Set<Integer> lagging = survey.laggingIn(partition);
            if (!lagging.isEmpty()
                    && partition.isWritableIn(after)
                    && !partition.withoutInSync(lagging).isWritableIn(after)) {
                lagging.stream().filter(id -> !nodes.contains(id)).forEach(slowFollowers::add);
                state = PartitionState.UNDER_MIN_ISR;
            }

            for (int leader : possibleLeaders(partition)) {
                boolean isNew = leader != partition.leader();
                if (evidence.withoutListener().contains(leader)) {
                    unreachableLeaders.add(leader);
                    withHiddenLeader.add(partition.partition());
                    state = PartitionState.NO_LEADER;
                } else if (survey.withWrongAddress().contains(leader)) {
                    unreachableLeaders.add(leader);
                    state = state.orWorse(PartitionState.UNDER_MIN_ISR);
                } else if (evidence.doubtful().contains(leader)
                        || (!isNew && survey.unserved().contains(partition.partition()))) {
                    doubtful.add(leader);
                    ifDoubtfulFail =
                            ifDoubtfulFail.orWorse(isNew ? PartitionState.NO_LEADER : PartitionState.UNDER_MIN_ISR);
                }
            }
            return Optional.of(new Impact(partition, state, Impact.Kind.LIKELY))
                    .filter(likely -> likely.state().blocksWrites());
        }

        /**
         * Kafka keeps a leader, or replaces it with the first in-sync replica of the assignment, whether or not clients
         * can
         * reach that broker. A lagging or silent replica may have left the ISR by then, so the one after it counts too.
         */
        private List<Integer> possibleLeaders(PartitionReplicas partition) {
            // The metadata omits a leader that lacks this client's listener.
            Stream<Integer> current =
                    partition.leader() >= 0 ? Stream.of(partition.leader()) : evidence.withoutListener().stream();
            Collection<Integer> down = evidence.cluster().downBrokers();
            List<Integer> candidates = Stream.concat(current, partition.replicas().stream())
                    .filter(id -> !nodes.contains(id) && partition.isr().contains(id))
                    .filter(id -> !down.contains(id) || evidence.doubtful().contains(id))
                    .distinct()
                    .toList();

            Set<Integer> lagging = evidence.survey().laggingIn(partition);
            long unreliable = candidates.stream()
                    .takeWhile(id -> down.contains(id) || lagging.contains(id))
                    .count();
            return candidates.stream().limit(unreliable + 1).toList();
        }

        private void checkWorstCase(PartitionReplicas partition, PartitionState expected, Change worstCase) {
            Set<Integer> lagging = Collections.disjoint(partition.replicas(), nodes)
                    ? Set.of()
                    : evidence.survey().laggingIn(partition);
            worstCase
                    .impactOn(partition.withoutInSync(lagging))
                    .filter(impact -> impact.state().isWorseThan(expected))
                    .ifPresent(impact -> {
                        evidence.doubtful().stream()
                                .filter(partition.replicas()::contains)
                                .forEach(doubtful::add);
                        boolean goesOffline = impact.isCaused(PartitionState.NO_LEADER);
                        ifDoubtfulFail = ifDoubtfulFail.orWorse(
                                goesOffline ? PartitionState.NO_LEADER : PartitionState.UNDER_MIN_ISR);
                    });
        }

        /** A partition that seems to reject writes already may still accept them if the doubtful brokers work. */
        private void checkAlreadyStopped(Impact impact) {
            Set<Integer> down = new TreeSet<>(evidence.cluster().downBrokers());
            down.removeAll(evidence.doubtful());
            Change bestCase = new Change(evidence.cluster().withDownBrokers(down));
            if (bestCase.impactOn(impact.partition())
                    .filter(each -> each.kind() == Impact.Kind.CAUSED)
                    .isPresent()) {
                impact.partition().isr().stream()
                        .filter(evidence.doubtful()::contains)
                        .forEach(doubtful::add);
                ifDoubtfulFail = ifDoubtfulFail.orWorse(PartitionState.UNDER_MIN_ISR);
            }
        }

        /** A cluster before and during the stop. A mismatch is only a suspicion, so each has a variant with those. */
        private final class Change {
            private final ImpactModel before;
            private final ImpactModel after;
            private final ImpactModel suspectedBefore;
            private final ImpactModel suspectedAfter;

            Change(ImpactModel before) {
                this.before = before;
                after = before.without(nodes);
                suspectedBefore = before.withLinks(Mismatch.addTo(before.links(), evidence.mismatches()));
                suspectedAfter = suspectedBefore.without(nodes);
            }

            boolean losesReplicaOf(PartitionReplicas partition) {
                return nodes.stream()
                        .anyMatch(id -> partition.replicas().contains(id)
                                && !before.downBrokers().contains(id));
            }

            /**
             * A mismatch can only add harm, and never counts as a reason why a partition of the nodes is broken
             * already.
             * The other partitions are affected if their brokers can't reach the next active controller, or there is
             * none.
             */
            Optional<Impact> impactOn(PartitionReplicas partition) {
                PartitionState plain = partition.stateIn(after);
                PartitionState state =
                        evidence.mismatches().isEmpty() ? plain : plain.orWorse(partition.stateIn(suspectedAfter));
                if (!state.blocksWrites()) {
                    return Optional.empty();
                }

                boolean isOwn = losesReplicaOf(partition);
                boolean isWorse = plain.isWorseThan(partition.stateIn(before))
                        || state.isWorseThan(partition.stateIn(isOwn ? before : suspectedBefore));
                return Optional.of(new Impact(partition, state, isWorse ? Impact.Kind.CAUSED : Impact.Kind.ALREADY))
                        .filter(impact -> isWorse || isOwn);
            }
        }
    }

    /** Measures the terminal's width, and wraps lines that exceed it. */
    public static final class TerminalWidth {
        /** The width of a file, a pipe, or a writer supplied by another script. */
        public static final int NO_LIMIT = Integer.MAX_VALUE;

        static final Size DEFAULT_SIZE = new Size(24, 80);

        private static final int HANGING_INDENT_COLUMNS = 2;

        /** A table cell would be hard to read if it were wrapped into fewer columns. */
        private static final int MIN_WRAPPED_CELL_COLUMNS = 20;

        /** Matches a table row up to the start of its last cell. At least two spaces separate the cells. */
        private static final Pattern BEFORE_LAST_CELL = Pattern.compile(" *\\S.*\\S {2,}(?=\\S)");

        private static final String PASTED_PROGRAM = "(?:(?:\\./)?jbang|kafka-[a-z-]+\\.sh)";
        private static final String PROGRAM = "(?:" + PASTED_PROGRAM + "|docker|sudo|ss|kill)";

        /**
         * Matches a word. A command counts as one word, so that users can copy it. It stands in backticks or quotes, or
         * it follows a colon at the end of the line.
         */
        private static final Pattern WORD =
                Pattern.compile("(?:`[^`]*+`|'" + PROGRAM + " [^']*+'|(?<=^|: )" + PASTED_PROGRAM + " .*+|[^ ])++");

        record Size(int rows, int columns) {}

        /** Returns a stream's usable width. It excludes the last column, because terminals wrap differently there. */
        public static int of(PrintWriter stream) {
            return StandardStream.isTerminal(stream) ? readSize(DEFAULT_SIZE).columns - 1 : NO_LIMIT;
        }

        /**
         * Wraps a line at word boundaries without dropping any text. A shell command that starts with "$ " is continued
         * with backslashes, so it can still be copied.
         *
         * <p>In a table row, only the last cell wraps, and it stays in its column. If that column is too narrow, the
         * row is returned unchanged for the caller to truncate.
         */
        public static String wrap(String line, int width) {
            return wrap(line, width, HANGING_INDENT_COLUMNS);
        }

        static String wrap(String line, int width, int hangingColumns) {
            if (length(line) <= width) {
                return line;
            }

            Matcher leadingCells = BEFORE_LAST_CELL.matcher(line);
            if (leadingCells.lookingAt()) {
                int cellStart = leadingCells.end();
                return width - cellStart < MIN_WRAPPED_CELL_COLUMNS
                        ? line
                        : wrapFrom(line, cellStart, cellStart, width);
            }

            int textStart = line.length() - line.stripLeading().length();
            return wrapFrom(line, textStart, textStart + hangingColumns, width);
        }

        /** Wraps the part of the line that begins at {@code start}, and indents the continuation lines. */
        private static String wrapFrom(String line, int start, int indentColumns, int width) {
            String text = line.substring(start);
            String continuation = text.startsWith("$ ") ? " \\" : "";

            StringJoiner wrapped = new StringJoiner(continuation + "\n");
            Matcher word = WORD.matcher(text);
            String current = line.substring(0, start) + (word.find() ? word.group() : "");
            while (word.find()) {
                if (length(current + " " + word.group()) + continuation.length() > width) {
                    wrapped.add(current);
                    current = " ".repeat(indentColumns) + word.group();
                } else {
                    current += " " + word.group();
                }
            }
            return wrapped.add(current).toString();
        }

        /** Returns the fallback if the terminal doesn't report its size. */
        static Size readSize(Size fallback) {
            ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"));
            try (Scanner output = new Scanner(stty.start().getInputStream(), UTF_8)) {
                int rows = output.nextInt();
                int columns = output.nextInt();
                return new Size(rows > 0 ? rows : fallback.rows, columns > 0 ? columns : fallback.columns);
            } catch (IOException | NoSuchElementException e) {
                return fallback;
            }
        }

        private static int length(String text) {
            return text.codePointCount(0, text.length());
        }
    }

    /** Turns bytes into text for the six scripts, which would gain nothing from a library for so little. */
    public static final class TextDecoder {
        /** A decoder substitutes this character for invalid bytes. */
        private static final String REPLACEMENT_CHARACTER = "\ufffd";

        /** Real Latin-1 text contains neither C1 control characters nor four non-ASCII characters in a row. */
        private static final String IMPLAUSIBLE_LATIN_1 = "(?s).*([\u0080-\u009f]|[\u00a0-\u00ff]{4}).*";

        private static final String UNSUPPORTED = "the file's encoding isn't supported. Save the file as UTF-8";

        private static final String MALFORMED_ESCAPE =
                "(?s)(?!\\s*[#!]).*(?<!\\\\)(\\\\\\\\)*\\\\u(?!\\p{XDigit}{4}).*";

        private static final int MAX_FILE_BYTES = 4 << 20;

        /** Reads a file of settings or arguments. A far larger file is a mistake, which must not exhaust the heap. */
        public static byte[] readSmallFile(Path file) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                return readSmall(in);
            }
        }

        public static byte[] readSmall(InputStream in) throws IOException {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new IOException("the file is larger than 4 MB. Check that you specified the right file");
            }
            return bytes;
        }

        /** Parses client properties in UTF-8, Latin-1, or UTF-16 with a byte order mark. */
        public static Properties parseProperties(byte[] bytes) throws IOException {
            Optional<String> unicode = decodeUnicode(bytes);
            String text = unicode.orElse(new String(bytes, ISO_8859_1));
            Properties properties = new Properties();
            try {
                properties.load(new StringReader(text));
            } catch (IllegalArgumentException e) {
                long line = 1
                        + text.lines()
                                .takeWhile(each -> !each.matches(MALFORMED_ESCAPE))
                                .count();
                throw new IOException(
                        "in line " + line + ", a backslash before a 'u' begins a Unicode escape. In a path,"
                                + " double each backslash, or use slashes");
            }

            // Reject other encodings here. Otherwise, the only symptom would be an authentication failure.
            boolean isGarbled = unicode.isEmpty() && properties.toString().matches(IMPLAUSIBLE_LATIN_1);
            if (isGarbled || text.contains("\0")) {
                throw new IOException(UNSUPPORTED);
            }
            return properties;
        }

        public static String decode(byte[] bytes) throws IOException {
            return decodeUnicode(bytes)
                    .filter(text -> !text.contains("\0"))
                    .orElseThrow(() -> new IOException(UNSUPPORTED));
        }

        /** Decodes UTF-8, or UTF-16 with a byte order mark. Both bytes of that mark are invalid in UTF-8. */
        public static Optional<String> decodeUnicode(byte[] bytes) {
            String utf8 = new String(bytes, UTF_8).replaceAll("(?m)^\ufeff", "");
            String text = utf8.startsWith(REPLACEMENT_CHARACTER.repeat(2)) ? new String(bytes, UTF_16) : utf8;
            return text.contains(REPLACEMENT_CHARACTER) ? Optional.empty() : Optional.of(text);
        }
    }

    /**
     * One list of the voters' addresses. Only the leader's is in use, so the others can be wrong for months.
     *
     * @param ports how each address in the list reacted to a connection
     */
    public record VoterPorts(int leader, Collection<Integer> voters, Map<Node, PortState> ports) {
        public Optional<Node> wrongAddressOf(int voter) {
            return addressesOf(voter).stream()
                    .filter(address -> fails(address) || !votersAt(address).equals(List.of(voter)))
                    .findFirst();
        }

        /**
         * A refusal or an unknown name counts only if the leader's port shows that the controllers are within reach.
         */
        public boolean fails(Node address) {
            boolean isWrong = ports.get(address) == PortState.CLOSED || ports.get(address) == PortState.UNKNOWN;
            return isWrong && accepts(leader) && !LoopbackNames.explainsRefusal(address, ports);
        }

        public boolean accepts(int voter) {
            List<Node> addresses = addressesOf(voter);
            return !addresses.isEmpty() && addresses.stream().allMatch(address -> ports.get(address) == PortState.OPEN);
        }

        List<Integer> votersAt(Node address) {
            return ports.keySet().stream()
                    .filter(other -> LabCluster.leadsTo(Endpoint.address(other), Endpoint.address(address)))
                    .map(Node::id)
                    .distinct()
                    .toList();
        }

        /** The voters use only one listener. A second listener with a common address, such as localhost, is ignored. */
        public List<Node> addressesOf(int voter) {
            List<Node> all = ports.keySet().stream()
                    .filter(address -> address.id() == voter)
                    .toList();
            List<Node> own = all.stream()
                    .filter(address -> !votersAt(address).containsAll(voters))
                    .toList();
            return own.isEmpty() ? all : own;
        }
    }

    /**
     * Uses access control lists (ACLs) to check who can change a file on Windows.
     *
     * <p>The names of system accounts depend on the language of Windows. This class therefore trusts the accounts that
     * can write to the user's home directory, because they can already run programs as that user.
     */
    public static final class WindowsAcl {
        private static final Set<AclEntryPermission> WRITE_PERMISSIONS = EnumSet.of(
                AclEntryPermission.WRITE_DATA,
                AclEntryPermission.APPEND_DATA,
                AclEntryPermission.DELETE_CHILD,
                AclEntryPermission.WRITE_ACL,
                AclEntryPermission.WRITE_OWNER);

        /** Returns true if the file system has ACLs instead of POSIX permissions. */
        public static boolean governs(Path path) {
            Set<String> views = path.getFileSystem().supportedFileAttributeViews();
            return views.contains("acl") && !views.contains("posix");
        }

        /** Throws an Exit if the path is a symbolic link, or if an untrusted account can change it. */
        public static void requirePrivate(Path path) throws IOException {
            Optional<String> problem = Files.isSymbolicLink(path)
                    ? Optional.of("is a symbolic link")
                    : findUntrustedWriter(path)
                            .map(account -> "can be changed by " + Output.printable(account.getName()));
            if (problem.isPresent()) {
                throw new Exit(
                        REFUSED,
                        path + " " + problem.get() + ". This is unsafe, because its contents determine which processes"
                                + " kraft-lab starts and stops. Use --data-dir to choose a new directory.");
            }
        }

        public static Optional<UserPrincipal> findUntrustedWriter(Path path) throws IOException {
            Set<UserPrincipal> writers = writersOf(path);
            writers.removeAll(trustedAccounts());
            return writers.stream().findFirst();
        }

        private static Set<UserPrincipal> trustedAccounts() throws IOException {
            return writersOf(Path.of(System.getProperty("user.home")));
        }

        /** The owner counts as a writer, because an owner can always change the ACL. */
        private static Set<UserPrincipal> writersOf(Path path) throws IOException {
            AclFileAttributeView view = Files.getFileAttributeView(path, AclFileAttributeView.class);
            Set<UserPrincipal> writers = new LinkedHashSet<>(List.of(view.getOwner()));
            for (AclEntry entry : view.getAcl()) {
                boolean allows =
                        entry.type() == AclEntryType.ALLOW && !entry.flags().contains(AclEntryFlag.INHERIT_ONLY);
                if (allows && !Collections.disjoint(entry.permissions(), WRITE_PERMISSIONS)) {
                    writers.add(entry.principal());
                }
            }
            return writers;
        }
    }
}
