package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.peers.PortKnocks;
import scripts.lib.steps.findcontroller.ControllerResult;

/** Watches the metadata quorum. If it has a leader, this also waits for proof that each node is alive. */
final class QuorumQuery {
    private final HealthConnection connection;
    private final ClusterObserver observer;
    private final Admin admin;
    private final List<Unchecked> unchecked = new ArrayList<>();

    private final PortKnocks firstKnocks = new PortKnocks();

    private List<Node> voters = List.of();

    /** The voters' controller endpoints, as far as they are known. A voter can have several. */
    private List<Node> endpoints = List.of();

    private Optional<QuorumObservation> observation = Optional.empty();

    QuorumQuery(HealthConnection connection, ClusterObserver observer, Admin admin) {
        this.connection = connection;
        this.observer = observer;
        this.admin = admin;
    }

    /** Queries the quorum. Call this before the other methods. */
    QuorumHealth run() throws InterruptedException {
        // Before version 3.9, only a broker's settings have the voters' addresses.
        if (observer.judge()
                .activeQuorum()
                .filter(quorum ->
                        quorum.voters().size() > 1 && quorum.endpoints().isEmpty())
                .isPresent()) {
            observer.awaitVoters();
        }

        ClusterState state = observer.await(this::follow, connection.observationLimit());
        voters = state.voters();
        observation = observation.filter(QuorumObservation::isComplete);

        return switch (state.status()) {
            case ACTIVE ->
                observation
                        .map(QuorumObservation::toHealth)
                        .orElseGet(() -> fromOneSample(state.sample().orElseThrow()));
            case NO_LEADER, LOST -> lostQuorum(state);
            case UNSUPPORTED -> QuorumHealth.UNKNOWN;
            case FAILED ->
                unknown("the request failed: "
                        + Cli.reason(observer.quorumError()).replaceFirst("\\.$", ""));
            case DENIED -> unknown(Unchecked.NEEDS_DESCRIBE);
            case NOT_SHOWN, UNKNOWN -> unknown("the active controller didn't respond");
        };
    }

    List<Unchecked> unchecked() {
        return unchecked;
    }

    /** The result is empty if the quorum couldn't be watched for long enough. */
    Optional<QuorumObservation> observation() {
        return observation;
    }

    List<Node> endpoints() {
        return endpoints;
    }

    /** Starts to try further addresses, so that a firewall's silence passes during the other queries. */
    void startKnocking(List<Node> addresses) {
        firstKnocks.start(addresses);
    }

    /**
     * Returns how each of the controllers' addresses reacts to a connection. A voter may have started or stopped while
     * it was watched, so a refusal is tried again, and so is the port of a voter that isn't alive.
     */
    Map<Node, PortState> controllerPorts(List<Node> addresses, List<Integer> absentVoters) {
        firstKnocks.start(addresses);
        List<Node> doubtful = addresses.stream()
                .filter(node -> absentVoters.contains(node.id()) || firstKnocks.stateOf(node) == PortState.CLOSED)
                .toList();
        PortKnocks secondKnocks = new PortKnocks().start(doubtful);

        Map<Node, PortState> ports = new LinkedHashMap<>();
        for (Node endpoint : addresses) {
            ports.put(endpoint, (doubtful.contains(endpoint) ? secondKnocks : firstKnocks).stateOf(endpoint));
        }
        return ports;
    }

    /** Returns true once each node's state is clear. An election restarts the comparison of the samples. */
    private boolean follow(ClusterState state) {
        endpoints = state.activeQuorum()
                .map(QuorumSample::endpoints)
                .filter(reported -> !reported.isEmpty())
                .orElse(state.voters().stream()
                        .filter(voter -> !voter.isEmpty())
                        .toList());
        firstKnocks.start(endpoints);

        Optional<QuorumSample> first = observation.map(QuorumObservation::first);
        observation = state.activeQuorum()
                .map(last -> new QuorumObservation(
                        first.filter(earlier -> earlier.epoch() == last.epoch()).orElse(last), last));

        return observation.map(QuorumObservation::isComplete).orElse(state.isConclusive());
    }

    private QuorumHealth unknown(String reason) {
        unchecked.add(Unchecked.of(Unchecked.QUORUM, reason));
        return QuorumHealth.UNKNOWN;
    }

    private QuorumHealth fromOneSample(QuorumSample quorum) {
        unchecked.add(Unchecked.of("whether the voters are alive now", "the active controller didn't respond"));
        return new QuorumHealth(
                quorum.leader(),
                quorum.voterIds(),
                List.copyOf(quorum.followers()),
                List.of(),
                quorum.observerIds(),
                "");
    }

    private QuorumHealth lostQuorum(ClusterState state) throws InterruptedException {
        var none = new ControllerResult.NoController(
                state.votersWhosePort(PortState::hasResponded),
                state.votersWhosePort(port -> !port.hasResponded()),
                state.isLostAtTimeout());
        String message = none.explain().replaceFirst("\\.$", "");
        if (voters.isEmpty()) {
            message =
                    new ConfiguredControllers(admin, connection).describeLoss().orElse(message);
        }

        Map<Integer, PortState> portsByVoter = new TreeMap<>();
        controllerPorts(endpoints, ClusterNodes.ids(endpoints))
                .forEach((voter, port) -> portsByVoter.put(voter.id(), port));
        return QuorumHealth.lost(ClusterNodes.ids(voters), ClusterNodes.ids(none.responding()), portsByVoter, message);
    }
}
