package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.checks.delivery.ModelledVerdicts.Said;
import scripts.lib.clients.witness.ModelledCluster.*;

/**
 * Tests that check-delivery is right about ledgers of resilient-producer: a model writes them, and knows the truth.
 * Records are numbered there, so that each copy is known.
 */
class NumberedRecordsTrialTest {
    private static final long SEEDS = Long.parseLong(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "1000"));
    /** Every so many seeds have producers alone. */
    private static final int PRODUCERS = JudgeTrial.CASTS.size();

    private static final Set<Act> OTHER_CHECKS = Set.of(Act.MAKE_AGAIN, Act.DELETE, Act.GROW);

    @TempDir
    Path folder;

    /** What a producer writes a ledger of. */
    private record Writer(int producer, String topic) {
        String head(String topicId) {
            return "{'ledger':2,'run':'R','producer':'%d','topic':'%s','topicId':'%s','idempotent':%b}"
                    .formatted(
                            producer,
                            topic,
                            topicId,
                            ModelledCluster.KINDS.get(producer).isIdempotent());
        }
    }

    @Test
    void theCheckSaysWhatIsTrue() throws Exception {
        Set<String> verdicts = new TreeSet<>();
        for (long seed = 0; seed < SEEDS * PRODUCERS; seed += PRODUCERS) {
            ModelledCluster cluster =
                    new ModelledCluster(folder.resolve("witness"), JudgeTrial.setup(seed), (who, what) -> {});
            cluster.sendsAgain = false;
            JudgeTrial.steps(seed).stream()
                    .filter(step -> !OTHER_CHECKS.contains(step.act()))
                    .forEach(cluster::run);
            cluster.judge();
            if (cluster.told.isEmpty()) {
                continue;
            }
            Path ledger = write(cluster);
            for (Said said : cluster.judge(ledger, NumberedRecordsTrialTest::key)) {
                compare(seed, said, cluster);
                verdicts.add(said.verdict());
            }
        }
        assertTrue(verdicts.containsAll(Set.of("fail", "pass")), "" + verdicts);
    }

    private static String key(ModelledLog.Record record) {
        return record.by() < 0 ? null : "R/" + record.by() + "/" + record.id();
    }

    /** Writes what the producers were told in the end. */
    private Path write(ModelledCluster cluster) throws Exception {
        Map<Writer, Map<Integer, Told>> ledgers = new LinkedHashMap<>();
        cluster.told.stream()
                .filter(Told::isHeard)
                .forEach(told -> ledgers.computeIfAbsent(
                                new Writer(told.record().by(), told.place().topic()), who -> new LinkedHashMap<>())
                        .put(told.record().id(), told));
        List<String> lines = new ArrayList<>();
        ledgers.keySet()
                .forEach(writer -> lines.add(
                        writer.head("" + cluster.topics.get(writer.topic).id())));
        int by = 0;
        for (var ledger : ledgers.values()) {
            by++;
            for (Told told : ledger.values()) {
                String outcome =
                        told.offset() < 0 ? "'attempt':1,'outcome':'indeterminate'" : "'offset':" + told.offset();
                lines.add("{'seq':%d,'partition':%d,%s,'at':1,'latencyUs':1,'by':%d}"
                        .formatted(told.record().id(), told.place().partition(), outcome, by));
            }
            lines.add("{'end':true,'by':%d,'sent':%d}".formatted(by, ledger.size()));
        }
        return Files.write(
                folder.resolve("numbered"),
                lines.stream().map(line -> line.replace('\'', '"')).toList());
    }

    private static void compare(long seed, Said said, ModelledCluster cluster) {
        if (said.verdict().equals("incomplete")) {
            return; // which proves nothing
        }
        ModelledTruth truth = new ModelledTruth(cluster);
        var topic = cluster.topics.get(said.what());
        long lost = truth.lost(topic, false);
        String what = "seed " + seed + ": " + said;
        assertEquals(lost > 0 || truth.hasMisplaced(topic) ? "fail" : "pass", said.verdict(), what);
        assertEquals(lost, said.count("LOST"), what);
        assertEquals(ModelledTruth.further(topic), said.count("DUPLICATE"), what);
    }
}
