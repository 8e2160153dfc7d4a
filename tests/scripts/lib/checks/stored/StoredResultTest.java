package scripts.lib.checks.stored;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import support.Repository;
import support.TestCluster;

/** Tests that a result survives being stored, and how the results of earlier releases are read. */
class StoredResultTest {
    private static final int SEEDS = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "500"));
    private static final int SEEDS_FOR_EVERY_SHAPE = 500;

    @Test
    void aResultIsTheSameAfterItWasWrittenAndRead() throws Exception {
        Set<String> covered = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            RandomVerdicts random = new RandomVerdicts(new Random(seed), 0.5);
            List<Verdict<?>> verdicts = random.ofEachCheck();
            ReplicaVerdict replicas = random.replicas();

            List<CheckResult> written = new ArrayList<>();
            verdicts.forEach(verdict -> written.add(verdict.checkResult()));
            written.add(replicas.checkResult());

            assertEquals(written, writeAndRead(verdicts, replicas), "seed " + seed);
            written.forEach(result -> covered.add(result.check() + " " + result.result()));
        }

        assertEquals(Check.values().length * Result.values().length, covered.size(), covered.toString());
    }

    /** The file lists the released fields of each check, in their order. */
    @Test
    void everyVerdictStoresItsReleasedFields() throws Exception {
        Set<String> shapes = new TreeSet<>();
        for (int seed = 0; seed < SEEDS_FOR_EVERY_SHAPE; seed++) {
            RandomVerdicts random = new RandomVerdicts(new Random(seed), 0.5);
            random.ofEachCheck()
                    .forEach(verdict -> shapes.add(describe(verdict.checkResult(), verdict.storedFields())));
            ReplicaVerdict replicas = random.replicas();
            shapes.add(describe(replicas.checkResult(), replicas.storedFields()));
        }

        assertEquals(
                Files.readAllLines(Repository.ROOT.resolve("tests/released/verdict-fields.txt")), List.copyOf(shapes));
    }

    private static String describe(CheckResult result, EventFields stored) {
        return result.check().eventType + ": " + String.join(" ", stored.asMap().keySet());
    }

    private static List<CheckResult> writeAndRead(List<Verdict<?>> verdicts, ReplicaVerdict replicas) throws Exception {
        List<Map<String, Object>> events = new ArrayList<>();
        Session session = new Cli.Common().forStep("check-delivery", TestCluster.quiet(), events::add);
        verdicts.forEach(ResultWriter.recordingIn(session)::conclude);
        ReplicaResultWriter.emit(replicas, session);

        List<CheckResult> read = new ArrayList<>();
        for (Map<String, Object> event : events) {
            String line = JSON.std.asString(event);
            ResultReader.read(new Event(JSON.std.mapFrom(line))).ifPresent(read::add);
        }
        return read;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "verdict | 'acknowledged':9,'lost':1,'duplicates':2,'unseen':3 | duplicates lost",
                "verdict | 'acknowledged':9,'lost':1,'duplicates':2,'permitted':['duplicates'] | lost",
                "verdict | 'duplicates':1,'gaps':2 | duplicates",
                "processing-verdict | 'committed':9,'processed':9,'mode':'unknown','twoOwners':1 | twoOwners",
                "said-verdict | 'said':9,'committedNotProcessed':1,'saidProcessedTwice':2 | committedNotProcessed",
                "said-verdict | 'said':9,'committedNotProcessed':1,'incomplete':['x'] | committedNotProcessed",
                "said-verdict | 'said':9,'committedNotProcessed':1,'saidProcessedTwice':2,'incomplete':['x'] | \"\"",
                "said-verdict | 'said':9,'saidProcessedTwice':2,'incomplete':['x'] | saidProcessedTwice"
            })
    void findsOutWhatFailedACheckOfAnEarlierRelease(String type, String fields, String expected) throws IOException {
        CheckResult result = read(type, "'verdict':'fail'," + fields).orElseThrow();

        assertEquals(
                expected,
                result.failed().stream().map(Findings.Kind::field).sorted().collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'verdict':'great','said':1", "'said':1", "'verdict':'pass'", "'verdict':'pass','said':'x'"})
    void rejectsADamagedResultInsteadOfGuessing(String fields) {
        assertThrows(IllegalArgumentException.class, () -> read("said-verdict", fields));
    }

    @Test
    void ignoresOtherEventsAndUnknownCauses() throws IOException {
        assertEquals(Optional.empty(), read("ack", "'verdict':'pass'"));
        assertEquals(
                Optional.of(List.of()),
                read("load-verdict", "'verdict':'fail','reasons':[{'cause':'new'}]")
                        .orElseThrow()
                        .causes());
    }

    @Test
    void limitsTheReasonsOfAForeignFile() throws IOException {
        String reasons = IntStream.range(0, 100)
                .mapToObj(i -> "'" + "x".repeat(5000) + "'")
                .collect(Collectors.joining(","));

        List<String> read = read("load-verdict", "'verdict':'incomplete','incomplete':[" + reasons + "]")
                .orElseThrow()
                .incomplete();

        assertEquals(20, read.size());
        assertTrue(read.get(0).length() < 1000, read.get(0));
    }

    @Test
    void derivesTheCausesOfALossOnlyIfNoneWasStored() throws IOException {
        CheckResult lost =
                read("verdict", "'verdict':'fail','acknowledged':9,'lost':3").orElseThrow();
        CheckResult passed =
                read("verdict", "'verdict':'pass','acknowledged':9").orElseThrow();
        CheckResult load =
                read("load-verdict", "'verdict':'fail','lost':1,'reasons':[]").orElseThrow();
        CheckResult explained = lost.withCauses(Diagnosis.diagnoseLoss(3, "1", PowerLoss.HARMLESS));

        assertEquals(List.of(explained, passed, load), withCauses(List.of(lost, passed, load)));
        assertEquals(
                List.of(lost, passed.withCauses(List.of())), withCauses(List.of(lost, passed.withCauses(List.of()))));
    }

    private static List<CheckResult> withCauses(List<CheckResult> results) {
        return ResultReader.withCausesOfLoss(results, Check.DELIVERY, "1", PowerLoss.HARMLESS);
    }

    @Test
    void addsUpSeveralResultsUnderTheirStoredNames() throws IOException {
        List<CheckResult> results = List.of(
                read("consumer-verdict", "'verdict':'fail','committed':5,'neverRead':1,'skipped':2")
                        .orElseThrow(),
                read("consumer-verdict", "'verdict':'pass','committed':7,'neverRead':3,'skipped':0")
                        .orElseThrow());

        assertEquals(
                Map.of("verdict", "fail", "committed", 12L, "neverRead", 4L, "skipped", 2L),
                StoredNames.totals(results).asMap());
    }

    private static Optional<CheckResult> read(String type, String fields) throws IOException {
        String json = ("{'type':'" + type + "'," + fields + "}").replace('\'', '"');
        return ResultReader.read(new Event(JSON.std.mapFrom(json)));
    }
}
