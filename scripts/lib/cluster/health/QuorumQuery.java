package scripts.lib.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import scripts.FindController;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Clients;
import scripts.lib.core.cli.ClusterNodes;
import scripts.lib.core.cli.Standalone;
import scripts.lib.core.cli.Voters;

/** Watches the metadata quorum. If no active controller responds, find-controller identifies the missing voters. */
final class QuorumQuery implements AutoCloseable {
    private static final int SAMPLE_INTERVAL_MS = 100;

    /** The observation is repeated this often if there is an active controller, but a request to it failed. */
    private static final int MAX_RETRIES = 2;

    /** A broker that responds to clients may still be unable to reach the active controller. */
    private static final int EXTRA_ATTEMPTS_PER_RETRY = 2;

    /** A single attempt of find-controller gets a quarter of its timeout, and opens several connections. */
    private static final int FIND_CONTROLLER_CONNECTIONS = 12;

    /** A probe of find-controller doesn't authenticate, so it needs only a part of the time of a request. */
    private static final int PROBES_PER_REQUEST = 3;

    private final HealthConnection connection;

    /**
     * This query has a separate client. Without a quorum, the request times out and the client then avoids the broker,
     * but the other queries still need that broker.
     */
    private final Admin admin;

    private final List<Unchecked> unchecked = new ArrayList<>();
    private Optional<QuorumInfo> latest = Optional.empty();
    private Optional<QuorumObservation> observation = Optional.empty();

    QuorumQuery(HealthConnection connection) {
        this.connection = connection;
        admin = connection.newAdmin();
    }

    /**
     * Queries the quorum. Call this before the other methods.
     *
     * @param attempts how many brokers the client may have to try before one of them responds
     */
    QuorumHealth run(int attempts) throws Exception {
        try {
            return observeOrFindLoss(attempts);
        } catch (UnsupportedVersionException e) {
            // A cluster that uses ZooKeeper has no metadata quorum.
            return QuorumHealth.UNKNOWN;
        } catch (ClusterAuthorizationException e) {
            unchecked.add(Unchecked.of("the quorum", Unchecked.NEEDS_DESCRIBE));
        } catch (ApiException | Cli.Exit e) {
            String reason = Cli.printable(Cli.reason(e)).replaceFirst("\\.$", "");
            unchecked.add(Unchecked.of("the quorum", "the request failed: " + reason));
        }
        return QuorumHealth.UNKNOWN;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }

    List<Unchecked> unchecked() {
        return unchecked;
    }

    Progress progressOf(int node) {
        return observation.map(seen -> seen.progressOf(node)).orElse(Progress.UNKNOWN);
    }

    /** Returns the voter's controller endpoint. Kafka reports endpoints since version 3.9. */
    Optional<Node> endpointOf(int voterId) {
        return latest.map(quorum -> quorum.nodes().get(voterId))
                .flatMap(node -> node.endpoints().stream().findFirst())
                .map(endpoint -> new Node(voterId, endpoint.host(), endpoint.port()));
    }

    private QuorumHealth observeOrFindLoss(int attempts) throws Exception {
        observation = observe(connection.timeoutForAttemptsMs(attempts));
        for (int retries = 0; observation.isEmpty(); retries++) {
            QuorumHealth found = runFindController();
            if (found.isLost() || !found.isKnown()) {
                return found;
            }
            if (retries == MAX_RETRIES) {
                unchecked.add(Unchecked.of("whether the voters are alive now", "the active controller didn't respond"));
                return found;
            }
            observation = observe(connection.timeoutForAttemptsMs(attempts + EXTRA_ATTEMPTS_PER_RETRY));
        }
        return observation.get().toHealth();
    }

    /** Samples the quorum until each node's state is clear. The result is empty if the active controller is lost. */
    private Optional<QuorumObservation> observe(int requestTimeoutMs) throws InterruptedException {
        Optional<QuorumSample> first = sample(requestTimeoutMs);
        long deadlineNanos = System.nanoTime() + connection.observationLimit().toNanos();

        while (first.isPresent() && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(SAMPLE_INTERVAL_MS);
            Optional<QuorumSample> last = sample(requestTimeoutMs);
            if (last.isEmpty() || !last.get().hasSameLeaderAs(first.get())) {
                first = last;
                continue;
            }

            QuorumObservation seen = new QuorumObservation(first.get(), last.get());
            if (seen.isComplete()) {
                return Optional.of(seen);
            }
        }
        return Optional.empty();
    }

    /** The result is empty unless a majority of the voters follows the leader. */
    private Optional<QuorumSample> sample(int timeoutMs) throws InterruptedException {
        Optional<QuorumInfo> response = FindController.Finder.describeQuorum(admin, timeoutMs);
        if (response.isPresent()) {
            latest = response;
        }
        return response.map(QuorumSample::of);
    }

    /** Runs find-controller, which also tries the other nodes and reports the voters that don't respond. */
    private QuorumHealth runFindController() throws Exception {
        long connectionsMs =
                FIND_CONTROLLER_CONNECTIONS * connection.firstResponse().toMillis();
        long timeoutMs = Math.min(Math.max(connection.requestTimeoutMs(), connectionsMs), connection.totalTimeoutMs());

        int probeMs =
                Math.max(FindController.Finder.PROBE_TIMEOUT_MS, connection.requestTimeoutMs() / PROBES_PER_REQUEST);
        Clients own = connection.common().clients();
        var clients = new FindController.Clients(own.properties(), Duration.ofMillis(timeoutMs), own.clusterName());
        var finder = new FindController.Finder(clients, probeMs, new FindController.Listener() {});

        FindController.Result result = Standalone.call(finder::find);
        if (result instanceof FindController.Elected elected) {
            latest = Optional.of(elected.quorum());
            return fromOneSample(elected.quorum());
        }
        return lostQuorum((FindController.NoController) result);
    }

    private static QuorumHealth fromOneSample(QuorumInfo quorum) {
        List<Integer> voters = QuorumSample.of(quorum).voters();
        return new QuorumHealth(quorum.leaderId(), voters, List.copyOf(Voters.followers(quorum)), List.of(), "");
    }

    private QuorumHealth lostQuorum(FindController.NoController none) throws InterruptedException {
        List<Integer> responsive = ClusterNodes.ids(none.responding());
        List<Integer> voters =
                none.controllers().stream().map(Node::id).sorted().toList();

        String message = FindController.explain(none).replaceFirst("\\.$", "");
        if (voters.isEmpty()) {
            message =
                    new ConfiguredControllers(admin, connection).describeLoss().orElse(message);
        }

        Map<Integer, BrokerProbe.Response> controllerPorts = new TreeMap<>();
        for (Node controller : none.controllers()) {
            controllerPorts.put(controller.id(), connection.probe().connect(controller));
        }
        return QuorumHealth.lost(voters, responsive, controllerPorts, message);
    }
}
