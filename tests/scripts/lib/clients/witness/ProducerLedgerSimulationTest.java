package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.checks.delivery.ModelledVerdicts.VerdictSummary;
import scripts.lib.clients.witness.SimulatedCluster.Action;
import scripts.lib.clients.witness.SimulatedCluster.SendResult;

/**
 * Tests check-delivery against simulated runs whose ledgers use the format of resilient-producer. Each record has a
 * unique key in that format, so the check must count lost and duplicate records exactly.
 */
@Tag("slow")
@Tag("simulation")
class ProducerLedgerSimulationTest {
    private static final long SEEDS = Long.parseLong(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "1000"));

    /** Multiples of this number select the client set that contains only non-transactional producers. */
    private static final int SEED_STRIDE = WitnessSimulation.CLIENT_SETS.size();

    /** Other checks are responsible for these actions. */
    private static final Set<Action> EXCLUDED_ACTIONS =
            Set.of(Action.RECREATE_TOPIC, Action.DELETE_RECORDS, Action.ADD_PARTITION);

    @TempDir
    Path directory;

    /** The ledger has one header line for each combination of producer and topic. */
    private record ProducerTopic(int producer, String topic) {
        String headerLine(String topicId) {
            boolean isIdempotent =
                    SimulatedCluster.PRODUCER_CONFIGS.get(producer).isIdempotent();
            return "{'ledger':2,'run':'R','producer':'%d','topic':'%s','topicId':'%s','idempotent':%b}"
                    .formatted(producer, topic, topicId, isIdempotent);
        }
    }

    @Test
    void verdictsAndCountsMatchTheSimulation() throws Exception {
        Set<String> verdicts = new TreeSet<>();
        for (long seed = 0; seed < SEEDS * SEED_STRIDE; seed += SEED_STRIDE) {
            SimulatedCluster cluster = simulate(seed);
            if (cluster.sendResults.isEmpty()) {
                continue;
            }

            for (VerdictSummary result : cluster.check(writeLedger(cluster), ProducerLedgerSimulationTest::key)) {
                assertMatchesSimulation(seed, result, cluster);
                verdicts.add(result.verdict());
            }
        }

        assertTrue(verdicts.containsAll(Set.of("fail", "pass")), "" + verdicts);
    }

    private SimulatedCluster simulate(long seed) throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(
                directory.resolve("witness"), WitnessSimulation.setup(seed), SimulatedCluster.NO_TRACE);
        cluster.resendsFailedRecords = false;

        WitnessSimulation.steps(seed).stream()
                .filter(step -> !EXCLUDED_ACTIONS.contains(step.action()))
                .forEach(cluster::run);
        cluster.finishAndCheck();
        return cluster;
    }

    private static String key(SimulatedLog.Record record) {
        boolean isExternal = record.producer() == SimulatedLog.Record.EXTERNAL_PRODUCER;
        return isExternal ? null : "R/" + record.producer() + "/" + record.id();
    }

    /** Writes a ledger with the last result that each producer received for each of its records. */
    private Path writeLedger(SimulatedCluster cluster) throws Exception {
        Map<ProducerTopic, Map<Integer, SendResult>> lastResults = new LinkedHashMap<>();
        for (SendResult result : cluster.sendResults) {
            if (result.reachedClient()) {
                var source = new ProducerTopic(
                        result.record().producer(), result.partition().topic());
                lastResults
                        .computeIfAbsent(source, unused -> new LinkedHashMap<>())
                        .put(result.record().id(), result);
            }
        }

        List<String> lines = new ArrayList<>();
        for (ProducerTopic source : lastResults.keySet()) {
            lines.add(source.headerLine("" + cluster.topics.get(source.topic).id()));
        }

        int headerNumber = 0;
        for (Map<Integer, SendResult> results : lastResults.values()) {
            headerNumber++;
            for (SendResult result : results.values()) {
                lines.add(recordLine(result, headerNumber));
            }
            lines.add("{'end':true,'by':%d,'sent':%d}".formatted(headerNumber, results.size()));
        }

        List<String> jsonLines =
                lines.stream().map(line -> line.replace('\'', '"')).toList();
        return Files.write(directory.resolve("numbered"), jsonLines);
    }

    private static String recordLine(SendResult result, int headerNumber) {
        String outcome =
                result.isAcknowledged() ? "'offset':" + result.offset() : "'attempt':1,'outcome':'indeterminate'";
        return "{'seq':%d,'partition':%d,%s,'at':1,'latencyUs':1,'by':%d}"
                .formatted(result.record().id(), result.partition().partition(), outcome, headerNumber);
    }

    private static void assertMatchesSimulation(long seed, VerdictSummary result, SimulatedCluster cluster) {
        if (result.verdict().equals("incomplete")) {
            // An inconclusive verdict can't be wrong.
            return;
        }

        SimulationOracle oracle = new SimulationOracle(cluster);
        var topic = cluster.topics.get(result.subject());
        long lost = oracle.countLost(topic, false);
        String context = "seed " + seed + ": " + result;

        assertEquals(lost > 0 || oracle.hasMisplacedRecord(topic) ? "fail" : "pass", result.verdict(), context);
        assertEquals(lost, result.count("LOST"), context);
        assertEquals(SimulationOracle.countDuplicates(topic), result.count("DUPLICATE"), context);
    }
}
