package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.cluster.embedded.HiddenFaults;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.ImpactModel.LinkFaults;
import scripts.lib.core.kafka.PartitionReplicas;

/** Checks the forecast for clusters with link faults. Node 3 leads the only partition, and node 1 is next in line. */
class LinkForecastTest {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final List<Integer> DEDICATED = List.of(11, 12, 13);

    private static LinkFaults links(String rules) {
        List<String> lines = new ArrayList<>(List.of("node 1 1 2", "node 2 3 4", "node 3 5 6", "by-client-id"));
        lines.addAll(List.of(rules.split(";")));
        return LinkFaults.parse(lines);
    }

    /** The last voter is the active controller. */
    private static ClusterHealth cluster(List<Integer> voters, Optional<LinkFaults> links) {
        var partition = new PartitionReplicas(
                new TopicPartition("t", 0), 3, BROKERS, List.of(3, 1, 2), BROKERS, 2, List.of(), List.of());
        var quorum = new QuorumHealth(voters.get(2), voters, voters, List.of(), "");
        return new ClusterHealth(
                quorum,
                BROKERS,
                List.of(),
                Set.of(),
                List.of(partition),
                Replication.UNOBSERVED,
                List.of(),
                List.of(),
                links,
                List.of(),
                Set.of(),
                List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "'', 3, 0",
        "cut 1 2;cut 2 1, 3, 12",
        "cut 1 2, 3, 12",
        "cut 2 1, 3, 12",
        "cut 1 2;cut 2 1, 1, 0",
        "cut 0 2, 3, 0",
        "alone 2, 1, 12",
        "off 2, 1, 12",
        "slow 1 2 5000, 3, 14",
        "slow 1 2 5000, 1, 0",
        "slow 1 2 20, 3, 0"
    })
    void combinedNodesNeedTheirLinksToElectAController(String rules, int node, int exitCode) {
        RestartVerdict forecast = RestartVerdict.of(cluster(BROKERS, Optional.of(links(rules))), List.of(node));

        assertEquals(exitCode, forecast.exitCode(), forecast.describe());
    }

    @ParameterizedTest
    @CsvSource({
        "cut 2 1, 3, 12", // The follower can't reach the next leader.
        "cut 1 2, 3, 0",
        "cut 2 3, 1, 12", // An idle follower is still in the ISR, although it can't reach the leader.
        "cut 2 13, 1, 12", // The broker will be fenced.
        "cut 1 11;cut 2 11, 13, 12", // Both brokers are fenced if node 11 wins the election.
        "cut 1 11;cut 2 11, 12, 0",
        "slow 2 1 9000, 3, 14"
    })
    void writesNeedTheLinksToTheNextLeaderAndController(String rules, int node, int exitCode) {
        RestartVerdict forecast = RestartVerdict.of(cluster(DEDICATED, Optional.of(links(rules))), List.of(node));

        assertEquals(exitCode, forecast.exitCode(), forecast.describe());
    }

    @Test
    void aVoterThatWasCutOffFromTheKilledControllerVotesAgain() {
        ImpactModel cluster = new ImpactModel(BROKERS, List.of(1, 3), 1, Set.of(), Set.of(), links("cut 1 2;cut 2 1"));

        assertTrue(cluster.without(List.of(1)).hasQuorum());
        assertFalse(cluster.without(List.of(3)).hasQuorum());
    }

    @Test
    void aClusterWithACutLinkIsNotHealthy() {
        ClusterHealth health = cluster(BROKERS, Optional.of(links("cut 1 2")));

        assertEquals(Cli.MISSED, health.exitCode());
        assertEquals("These links are cut: 1->2.", new HealthSummary(health, List.of()).describe());
    }

    @Test
    void saysThatTheLinksOfAnotherClusterAreUnknown() {
        RestartVerdict forecast = RestartVerdict.of(cluster(BROKERS, Optional.empty()), List.of(3));

        assertEquals(Cli.OK, forecast.exitCode());
        assertTrue(forecast.describe().endsWith("The links between the remaining nodes can't be checked."));
    }

    @Test
    void readsTheRulesOnlyForTheSameClusterAndOutsideAMystery(@TempDir Path dataDir) throws Exception {
        Files.writeString(
                Files.createDirectories(dataDir.resolve("kafka01/data")).resolve("meta.properties"), "cluster.id=a\n");
        Files.writeString(Files.createDirectories(dataDir.resolve("links")).resolve("rules"), "cut 1 2\n");

        assertEquals(Optional.of(links("cut 1 2")), LocalLinks.read(dataDir, "a"));
        assertEquals(Optional.empty(), LocalLinks.read(dataDir, "b"));

        HiddenFaults mystery = new HiddenFaults(dataDir);
        try (mystery) {
            assertEquals(Optional.empty(), LocalLinks.read(dataDir, "a"));
        }
    }
}
