package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.health.RecordedCheck;
import scripts.lib.cluster.health.RestartVerdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.forecast.Impact;
import scripts.lib.core.forecast.StopEvidence;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PartitionReplicas;
import support.Inconclusive;
import support.PlantedBrokers;
import support.PlantedStates;

/** Records one observation of each invented cluster, and compares what health and kill-node predict from it. */
@Tag("slow")
class OneForecastTest {
    private static final List<Set<Integer>> STOPS = List.of(Set.of(1), Set.of(2), Set.of(3), Set.of(1, 3));

    @Test
    void bothPredictTheSameInEveryState() throws Exception {
        assertEquals(List.of(), PlantedStates.findFaults(PlantedStates.all(), OneForecastTest::compareAllStops));
    }

    @Test
    @Tag("nightly")
    void bothPredictTheSameInCombinedStates() throws Exception {
        assertEquals(
                List.of(), PlantedStates.findFaults(PlantedStates.combinations(60), OneForecastTest::compareAllStops));
    }

    private static List<String> compareAllStops(PlantedBrokers brokers) throws Exception {
        RecordedCheck recorded =
                Inconclusive.ask("an invented cluster", () -> RecordedCheck.of(brokers.address(), Set.of(1, 2, 3)));
        FaultEvidence evidence = asSeenByKillNode(recorded);

        List<String> faults = new ArrayList<>();
        Set<Integer> byHealth = recorded.evidence().doubtful();
        Set<Integer> byKillNode = evidence.toStopEvidence().doubtful();
        if (needsSurvey(brokers) ? !byHealth.containsAll(byKillNode) : !byHealth.equals(byKillNode)) {
            faults.add("The doubtful brokers are " + byHealth + " and " + byKillNode + ".");
        }

        for (Set<Integer> nodes : STOPS) {
            List<Target> targets = evidence.known().stream()
                    .filter(node -> nodes.contains(node.id()))
                    .toList();
            if (targets.size() == nodes.size()) {
                var fault =
                        new FaultRequest(targets.stream().map(Target::name).toList(), FaultRequest.Mode.KILL, false);
                Plan plan = evidence.plan(fault, targets, "");
                RestartVerdict verdict = RestartVerdict.of(recorded.health(), nodes);
                findDifferences(verdict, plan, agreeOnReplicas(recorded.evidence(), evidence.toStopEvidence()))
                        .forEach(difference -> faults.add(nodes + " " + difference + " " + plan.describe()));
            }
        }
        return faults;
    }

    private static FaultEvidence asSeenByKillNode(RecordedCheck recorded) {
        ClusterState state = recorded.state();
        List<PartitionReplicas> partitions = recorded.health().partitions();
        List<Integer> listed = ClusterNodes.ids(state.brokers());
        Set<Integer> unlisted = partitions.stream()
                .filter(partition -> partition.isr().size() > 1)
                .flatMap(partition -> partition.isr().stream())
                .filter(id -> !listed.contains(id))
                .collect(toSet());

        return new FaultEvidence(
                List.copyOf(External.nodesIn(state).values()),
                Optional.empty(),
                state,
                recorded.settings(),
                recorded.health().mismatches(),
                new TopicEvidence(partitions, 0, recorded.health().uncleanTopics(), unlisted),
                Optional.empty());
    }

    private static List<String> findDifferences(RestartVerdict verdict, Plan plan, boolean agreeOnReplicas) {
        List<String> differences = new ArrayList<>();
        boolean holds = Set.of("holds", "zookeeper", "quorum-denied")
                .contains(plan.effects().getFirst().key());
        if (holds != verdict.forecast().after.hasQuorum()) {
            differences.add("Only one command predicts that the quorum holds.");
        }

        Predicate<Impact> isComparable = impact -> agreeOnReplicas || impact.kind() != Impact.Kind.LIKELY;
        List<Impact> byHealth =
                verdict.forecast().impacts.stream().filter(isComparable).toList();
        List<Impact> byKillNode = plan.impacts().stream().filter(isComparable).toList();
        if (!byHealth.equals(byKillNode)) {
            differences.add("The partitions are " + byHealth + " and " + byKillNode + ".");
        }

        if (verdict.exitCode() == Cli.OK && plan.isRefused()) {
            differences.add("kill-node refuses a stop that health approves.");
        }
        return differences;
    }

    /** Only health asks the brokers about their replicas and listeners, which can change the likely impacts. */
    private static boolean agreeOnReplicas(StopEvidence byHealth, StopEvidence byKillNode) {
        return byHealth.survey().withWrongAddress().isEmpty()
                && byHealth.survey().lagging().isEmpty()
                && byHealth.withoutListener().equals(byKillNode.withoutListener());
    }

    /** Only the further requests of health reveal these faults. */
    private static boolean needsSurvey(PlantedBrokers brokers) {
        return brokers.offsetsError != Errors.NONE || !brokers.twinFetchAgesMs.isEmpty();
    }
}
