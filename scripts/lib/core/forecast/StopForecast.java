package scripts.lib.core.forecast;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.peers.Mismatch;

/** Predicts the impact of stopping some nodes. Both health and kill-node decide from it what they refuse. */
public final class StopForecast {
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

    /** Whether one of the nodes' partitions is predicted to keep a leader, for which its other replicas must work. */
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

    /** Returns the mismatches that affect the replicas which remain in the partitions that would reject writes. */
    public List<Mismatch> blamedMismatches() {
        return evidence.mismatches().stream()
                .filter(each -> !nodes.contains(each.node()) && !nodes.contains(each.peer()))
                .filter(each -> !each.isToController() || nodes.contains(after.controller()))
                .filter(each -> impacts.stream()
                        .map(impact -> impact.partition().isr())
                        .anyMatch(isr ->
                                isr.contains(each.node()) && (each.isToController() || isr.contains(each.peer()))))
                .toList();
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
     * Kafka keeps a leader, or replaces it with the first in-sync replica of the assignment, whether or not clients can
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
         * A mismatch can only add harm, and never counts as a reason why a partition of the nodes is broken already.
         * The other partitions are affected if their brokers can't reach the next active controller, or there is none.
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
