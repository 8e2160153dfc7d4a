package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.REFUSED;
import static scripts.lib.core.util.ExitCodes.USAGE;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.SyncDockerCmd;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.NodeName;
import scripts.lib.core.util.ExitCodes.Exit;

/** The containers of the lab's Compose file. They are found by label, because others may have the same names. */
public class Docker extends DockerEngine implements NodeRuntime {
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
                execute(engine.disconnectFromNetworkCmd().withContainerId(id).withNetworkId(network));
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
            throw new Exit(FAILED, "It crashed, and Docker will restart it. See 'docker logs " + node.name() + "'.");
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

    /** Returns the lab's containers, whether or not they are running. */
    public static List<Target> containers() {
        return new Docker(Duration.ofSeconds(30)).nodes();
    }
}
