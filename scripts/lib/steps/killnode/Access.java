package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.REFUSED;
import static scripts.lib.core.util.ExitCodes.UNREACHABLE;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.ExitCodes.Exit;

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
        String addresses = brokers.map(node -> node.host() + ":" + node.port()).collect(joining(","));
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
                            clients.propertiesWith(Map.of("bootstrap.servers", addresses)), clients.timeout(), name));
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
            String others = allowsOtherContainers ? " For your own containers, pass their published ports to -b." : "";
            return new Exit(UNREACHABLE, "The lab's containers don't exist. Start them with '" + up + "'." + others);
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
