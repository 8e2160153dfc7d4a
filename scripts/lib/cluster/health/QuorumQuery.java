package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.observer.ClusterObserver;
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
                        + Cli.reason(observer.quorumError).replaceFirst("\\.$", ""));
            case DENIED -> unknown(Unchecked.NEEDS_DESCRIBE);
            case NOT_SHOWN, UNKNOWN -> unknown("the active controller didn't respond");
        };
    }

    List<Unchecked> unchecked() {
        return unchecked;
    }

    Progress progressOf(int node) {
        return observation.map(seen -> seen.brokerProgressOf(node)).orElse(Progress.UNKNOWN);
    }

    /** Names the cause of a voter's problem if its node has returned with another disk. */
    NodeProblem explain(NodeProblem problem) {
        int node = problem.node();
        return observation
                .map(QuorumObservation::last)
                .filter(quorum -> problem.kind().isVoterProblem()
                        && quorum.replacementOf(node).isPresent())
                .map(quorum -> new NodeProblem(
                        NodeProblem.Kind.REPLACED_VOTER,
                        node,
                        quorum.replica(node).directoryId().toString()))
                .orElse(problem);
    }

    List<NodeProblem> findDuplicateIds() {
        return observation.map(QuorumObservation::findDuplicateIds).orElse(List.of());
    }

    /**
     * The quorum learns a restarted voter's new address only after several seconds, but an election uses it at once.
     */
    void addAdvertisedEndpoints(QuorumHealth quorum, IntFunction<BrokerSettings> settings) {
        List<Node> known = endpoints;
        Stream<Node> further = quorum.liveVoters().stream()
                .filter(voter -> voter != quorum.controller())
                .flatMap(voter -> settings.apply(voter).advertisedControllerAddress(voter).stream())
                .filter(address -> !known.contains(address));
        endpoints = Stream.concat(further, known.stream()).toList();
        firstKnocks.start(endpoints);
    }

    /**
     * Returns how each known controller endpoint reacts to a connection. A voter may have started or stopped while it
     * was watched, so a refusal is tried again, and so is the port of a voter that isn't alive.
     */
    Map<Node, PortState> controllerPorts(List<Integer> liveVoters) {
        List<Node> doubtful = endpoints.stream()
                .filter(node -> !liveVoters.contains(node.id()) || firstKnocks.stateOf(node) == PortState.CLOSED)
                .toList();
        PortKnocks secondKnocks = new PortKnocks().start(doubtful);

        Map<Node, PortState> ports = new LinkedHashMap<>();
        for (Node endpoint : endpoints) {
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
        unchecked.add(Unchecked.of("the quorum", reason));
        return QuorumHealth.UNKNOWN;
    }

    private QuorumHealth fromOneSample(QuorumSample quorum) {
        unchecked.add(Unchecked.of("whether the voters are alive now", "the active controller didn't respond"));
        return new QuorumHealth(quorum.leader(), quorum.voterIds(), List.copyOf(quorum.followers()), List.of(), "");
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
        controllerPorts(List.of()).forEach((voter, port) -> portsByVoter.put(voter.id(), port));
        return QuorumHealth.lost(ClusterNodes.ids(voters), ClusterNodes.ids(none.responding()), portsByVoter, message);
    }
}
