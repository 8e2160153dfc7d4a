package scripts.lib.cluster.health;

import static java.util.stream.Collectors.toCollection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.forecast.Progress;
import scripts.lib.core.forecast.SeenBroker;
import scripts.lib.core.kafka.BrokerState;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;

/**
 * Turns the state of each broker and each voter into a problem with advice. The two roles of a combined node are
 * diagnosed separately. For example, its controller already votes while its broker is still loading logs.
 */
final class NodeDiagnosis {
    /**
     * Everything that the queries found out about the nodes.
     *
     * @param controllerPorts the result of a connection attempt to each voter whose address is known
     * @param withoutListener the running brokers that lack this client's listener
     * @param areAllTopicsKnown whether {@code partitions} is provably complete
     */
    record Evidence(
            QuorumHealth quorum,
            IntFunction<Progress> progress,
            List<BrokerStatus> brokers,
            Map<Integer, ControllerPort> controllerPorts,
            List<PartitionReplicas> partitions,
            Set<Integer> withoutListener,
            boolean areAllTopicsKnown) {}

    record ControllerPort(String address, boolean isOpen) {}

    private final Evidence evidence;
    private final Map<Integer, BrokerStatus> listed = new TreeMap<>();
    private final Set<Integer> withReplicas = new TreeSet<>();

    /** An ISR with a single member doesn't count here, because no other broker confirms that the member is alive. */
    private final Set<Integer> inSharedIsr = new TreeSet<>();

    private final List<NodeProblem> problems = new ArrayList<>();
    private final List<Unchecked> unchecked = new ArrayList<>();

    NodeDiagnosis(Evidence evidence) {
        this.evidence = evidence;
        evidence.brokers().forEach(broker -> listed.put(broker.id(), broker));
        for (PartitionReplicas partition : evidence.partitions()) {
            withReplicas.addAll(partition.replicas());
            if (partition.isr().size() > 1) {
                inSharedIsr.addAll(partition.isr());
            }
        }

        listed.values().forEach(this::diagnoseListedBroker);
        withReplicas.stream().filter(id -> !listed.containsKey(id)).forEach(this::diagnoseUnlistedBroker);
        evidence.quorum().absentVoters().forEach(this::diagnoseAbsentVoter);
    }

    /** Returns the IDs of all brokers that are registered or host a replica, in ascending order. */
    List<Integer> brokers() {
        Set<Integer> brokers = new TreeSet<>(listed.keySet());
        brokers.addAll(withReplicas);
        return List.copyOf(brokers);
    }

    List<NodeProblem> problems() {
        return problems;
    }

    /** Returns the brokers that are neither provably serving nor provably down. */
    Set<Integer> uncertainBrokers() {
        return brokers().stream().filter(id -> see(id).isDoubtful()).collect(toCollection(TreeSet::new));
    }

    private SeenBroker see(int id) {
        BrokerStatus broker = listed.get(id);
        if (broker == null) {
            boolean isInService = evidence.withoutListener().contains(id) || inSharedIsr.contains(id);
            return SeenBroker.unlisted(id, isInService, progressOf(id));
        }

        // Without a quorum, a closed controller port is the only proof that a node doesn't fetch.
        boolean hasStopped = progressOf(id) == Progress.UNKNOWN
                && !broker.responds()
                && evidence.quorum().downVoters().contains(id);
        return SeenBroker.listed(broker.node(), broker.response(), hasStopped ? Progress.SILENT : progressOf(id));
    }

    List<Unchecked> unchecked() {
        return unchecked;
    }

    private void diagnoseListedBroker(BrokerStatus broker) {
        if (broker.response() == PortState.REJECTS) {
            broker.obstacle().ifPresent(kind -> problems.add(new NodeProblem(kind, broker.id(), broker.address())));
            unchecked.add(Unchecked.of("broker " + broker.id(), "the TLS handshake or the authentication failed"));
            return;
        }

        // An isolated broker responds to clients with its old metadata, in which it is still in sync.
        Progress progress = progressOf(broker.id());
        boolean isOutdated = progress == Progress.SILENT || progress == Progress.BEHIND;
        if (broker.responds() && isOutdated && inSharedIsr.contains(broker.id())) {
            unchecked.add(
                    Unchecked.of("the current ISRs", "broker " + broker.id() + " may have sent outdated metadata"));
        }

        BrokerState state = BrokerState.of(broker.node().isFenced(), broker.response(), fetchingOf(broker.id()));

        Optional<Kind> kind = switch (state) {
            case SERVING -> diagnoseResponsive(broker);
            case UNREACHABLE -> Optional.of(broker.obstacle().orElse(Kind.UNREACHABLE));
            case STARTING -> Optional.of(Kind.STARTING_BROKER);
            case FENCED -> Optional.of(Kind.FENCED_BROKER);
            case SILENT -> Optional.of(broker.obstacle().orElse(Kind.SILENT_BROKER));
            case DEAD ->
                Optional.of(
                        broker.node().isFenced() && isDrained(broker.id()) ? Kind.DRAINED_BROKER : Kind.DEAD_BROKER);
        };
        kind.ifPresent(found -> add(new NodeProblem(found, broker.id(), broker.address())));
    }

    /** A dead node can't simply be started if another one has taken its port. */
    private void add(NodeProblem problem) {
        boolean isDead = problem.kind() == Kind.DEAD_BROKER || problem.kind() == Kind.DEAD_VOTER;
        BrokerStatus broker = listed.get(problem.node());
        if (isDead && broker != null && broker.obstacle().equals(Optional.of(Kind.WRONG_ADDRESS))) {
            problems.add(problem.withAdvice("another node responds at " + Cli.printable(broker.address())
                    + ", so free that port or correct advertised.listeners, and then " + problem.advice()));
        } else {
            problems.add(problem);
        }
    }

    private BrokerState.Fetching fetchingOf(int id) {
        if (progressOf(id).provesAlive()) {
            return BrokerState.Fetching.YES;
        }

        boolean hasStopped = progressOf(id) == Progress.SILENT
                || evidence.quorum().absentVoters().contains(id);
        return hasStopped ? BrokerState.Fetching.NO : BrokerState.Fetching.UNKNOWN;
    }

    /** An isolated broker doesn't know that it is fenced, and it may have supplied the list of brokers. */
    private Optional<Kind> diagnoseResponsive(BrokerStatus broker) {
        int id = broker.id();
        Progress progress = progressOf(id);
        if (progress != Progress.SILENT) {
            return Optional.empty();
        }
        if (withReplicas.contains(id) && !inSharedIsr.contains(id)) {
            return Optional.of(Kind.FENCED_BROKER);
        }
        return isVoter(id) ? Optional.empty() : Optional.of(Kind.ABSENT_BROKER);
    }

    /**
     * Before version 4.0, Kafka doesn't list fenced brokers. All versions also omit live brokers that lack the client's
     * listener, so an unlisted broker counts as down only if it is out of sync.
     */
    private void diagnoseUnlistedBroker(int id) {
        Progress progress = progressOf(id);
        if (evidence.withoutListener().contains(id)) {
            problems.add(new NodeProblem(Kind.MISSING_LISTENER, id, ""));
        } else if (!inSharedIsr.contains(id)) {
            problems.add(new NodeProblem(progress.provesAlive() ? Kind.STARTING_BROKER : Kind.DEAD_BROKER, id, ""));
        }
    }

    private void diagnoseAbsentVoter(int id) {
        ControllerPort port = evidence.controllerPorts().getOrDefault(id, new ControllerPort("", false));

        // Prefer the broker port, because the controller port may be unreachable from here, as it is in Docker.
        boolean isAlive = listed.containsKey(id) ? listed.get(id).isPortOpen() : port.isOpen();
        Kind kind = isAlive ? Kind.ABSENT_VOTER : Kind.DEAD_VOTER;

        add(new NodeProblem(progressOf(id) == Progress.BEHIND ? Kind.LAGGING_VOTER : kind, id, port.address()));
    }

    /** In a cluster without any partitions, an empty broker isn't a sign of planned work. */
    private boolean isDrained(int id) {
        return evidence.areAllTopicsKnown() && !withReplicas.isEmpty() && !withReplicas.contains(id) && !isVoter(id);
    }

    private boolean isVoter(int id) {
        return evidence.quorum().voters().contains(id);
    }

    private Progress progressOf(int id) {
        return evidence.progress().apply(id);
    }
}
