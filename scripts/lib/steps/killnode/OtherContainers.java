package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.REFUSED;
import static scripts.lib.core.util.ExitCodes.USAGE;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.core.util.TextDecoder;

/** The containers of a cluster that kraft-lab didn't start. They are never removed or recreated. */
final class OtherContainers extends Docker {
    /** Matches a container's ID, followed by its node's ID, host, port and roles. */
    private static final Pattern REMEMBERED_NODE = Pattern.compile("([^; ]+) (\\d{1,9}) (\\S+) (\\d{1,5}) ([a-z,]*)");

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
        if (node.state() == Target.State.DOWN && node.isBroker() && Endpoint.knock(node.toNode()) == PortState.OPEN) {
            String problem = "The container " + container.name() + " is stopped, and another program uses its port.";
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
            Node node = new Node(Integer.parseInt(entry.group(2)), entry.group(3), Integer.parseInt(entry.group(4)));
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
