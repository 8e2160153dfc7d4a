package scripts.lib.core.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.Health;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.PlantedBrokers;
import support.PlantedStates;
import support.TestCluster;

/** Runs health --restart and kill-node --dry-run against the same invented clusters, and compares their forecasts. */
@Tag("slow")
class OneForecastTest {
    private static final Set<String> QUORUM_HOLDS = Set.of("holds", "zookeeper");
    private static final Set<String> DOUBTS = Set.of("doubtful", "outdated", "defaults-unknown", "hidden");

    @Test
    void bothPredictTheSameInEveryState() throws Exception {
        assertEquals(
                List.of(), PlantedStates.findRecurringFaults(PlantedStates.all(), OneForecastTest::compareAllStops));
    }

    @Test
    @Tag("nightly")
    void bothPredictTheSameInCombinedStates() throws Exception {
        assertEquals(
                List.of(),
                PlantedStates.findRecurringFaults(PlantedStates.combinations(60), OneForecastTest::compareAllStops));
    }

    private static List<String> compareAllStops(PlantedBrokers brokers) throws Exception {
        List<String> faults = new ArrayList<>();
        try (var executor = Executors.newCachedThreadPool()) {
            List<Future<List<String>>> comparisons = Stream.of("1", "2", "3", "1 3")
                    .map(nodes -> executor.submit(() -> compare(brokers, nodes, executor)))
                    .toList();
            for (var comparison : comparisons) {
                faults.addAll(comparison.get());
            }
        }
        return faults;
    }

    private static List<String> compare(PlantedBrokers brokers, String nodes, ExecutorService executor)
            throws Exception {
        String common = nodes + " --json -b " + brokers.address();
        var killing = executor.submit(
                () -> TestCluster.run(KillNode::run, ("--runtime external --dry-run " + common).split(" ")));
        TestCluster.Run health = TestCluster.run(Health::run, ("--restart " + common).split(" "));
        TestCluster.Run kill = killing.get();

        List<String> differences = findDifferences(health, kill, brokers);
        return differences.isEmpty() ? List.of() : List.of(nodes + " " + differences + "\n" + health + "\n" + kill);
    }

    private static List<String> findDifferences(TestCluster.Run health, TestCluster.Run kill, PlantedBrokers brokers)
            throws Exception {
        boolean hasVerdict = health.out().contains("\"restart\"");
        if (!hasVerdict || !kill.out().contains("\"forecast\"")) {
            // A node that isn't listed has no address for a command, so kill-node names that problem instead.
            boolean isExplained =
                    kill.code() != Cli.OK && (!hasVerdict || kill.err().contains("doesn't list node"));
            return isExplained ? List.of() : List.of("only one command knows the nodes");
        }

        Event verdict = new Event(health.event("health")).object("restart").orElseThrow();
        Event forecast = new Event(kill.event("forecast"));
        List<String> kinds = forecast.objects("effects").stream()
                .map(effect -> effect.text("kind", ""))
                .toList();
        List<String> differences = new ArrayList<>();
        if (kill.code() != (forecast.value("refused").equals(true) ? Cli.REFUSED : Cli.OK)) {
            differences.add("the exit code of the dry run");
        }
        if (QUORUM_HOLDS.contains(kinds.getFirst())
                != verdict.value("quorumHolds").equals(true)) {
            differences.add("the quorum");
        }
        if (kinds.contains("unknown")) {
            return differences;
        }

        // Only health tries the brokers' addresses for each other, so kill-node must name that as an assumption.
        long stops = verdict.objects("stops").stream()
                .mapToLong(topic -> topic.whole("partitions"))
                .sum();
        long faults = forecast.objects("partitionFaults").size();
        boolean isAssumed = verdict.text("reason", "").contains("the other brokers can't reach")
                && (kinds.contains("assumption") || kill.code() == Cli.REFUSED);
        if (isAssumed ? faults > stops : faults != stops) {
            differences.add("the partitions");
        }

        // A broker that lacks the client's listener, and whose topics are all hidden, looks like a controller.
        boolean claimsNoHarm =
                kill.code() == Cli.OK && faults == 0 && !kill.err().contains("Of 0 partitions");
        if (health.code() == Cli.INCOMPLETE
                && claimsNoHarm
                && Collections.disjoint(kinds, DOUBTS)
                && !(kinds.contains("assumption") && needsSurvey(brokers))) {
            differences.add("kill-node has no doubt");
        }
        return differences;
    }

    /** Only the further requests of health reveal these faults, so an assumption may cover no others. */
    private static boolean needsSurvey(PlantedBrokers brokers) {
        return brokers.offsetsError != Errors.NONE || !brokers.twinFetchAgesMs.isEmpty();
    }
}
