package scripts.failovermatrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.FailoverMatrix;
import scripts.lib.core.cli.Cli;
import support.AvoidsDefaultPorts;
import support.Golden;
import support.Repository;
import support.TestCluster;
import support.TestOrder;

/** Runs {@code failover-matrix --programs} with real clients on a temporary cluster. */
@Tag("records")
@Tag("nightly")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class ProgramMatrixClusterTest {
    private static final int BATCH_SIZE = 50;

    /**
     * Writes batches of 50 numbers and reports all of them as stored. The format argument is a sed script that modifies
     * each batch before it is written.
     */
    private static final String PROGRAM_TEMPLATE =
            "n=1; while seq $n $((n + 49)) | sed '%s' | kcat -P -b {bootstrap} -t {topic};"
                    + " do seq -f 'stored %%g' $n $((n + 49)); n=$((n + 50)); done";

    @TempDir
    Path directory;

    /** The second program omits one record and duplicates another in every batch. */
    @Test
    void detectsRecordsThatWereWronglyReportedAsStored() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "link faults require Linux");
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v kcat").start().waitFor() == 0, "kcat isn't installed");
        String programs = "honest: " + String.format(PROGRAM_TEMPLATE, "") + "\n" + "hasty: "
                + String.format(PROGRAM_TEMPLATE, "1d;2p") + "\n";
        Path programList = Files.writeString(directory.resolve("list"), programs);

        TestCluster.Run run = runMatrix(programList, "isolate-leader").exits(Cli.ANOMALY);

        Map<Object, Map<String, Object>> results = resultsByName(run);
        Map<String, Object> correct = results.get("honest");
        assertEquals(List.of("pass", 0, 0), verdictAndCounts(correct), run.toString());
        assertTrue((Integer) correct.get("saidBefore") >= 150, correct.toString());

        Map<String, Object> lossy = results.get("hasty");
        int batches = (Integer) lossy.get("said") / BATCH_SIZE;
        assertEquals(List.of("fail", batches, batches), verdictAndCounts(lossy), run.toString());
        Golden.compare("failover-matrix-of-programs", run.code(), directory.resolve("m"));

        TestCluster.Run rerun = runMatrix(programList, "isolate-leader").exits(Cli.ANOMALY);
        assertFalse(rerun.err().contains("1 of 1"), "a complete run must not be repeated: " + rerun.err());
    }

    /** Both producers retry after a dropped response. The broker detects the duplicate only by its sequence number. */
    @Test
    void droppedResponseCausesDuplicatesWithoutIdempotence() throws Exception {
        assumeTrue(
                Files.isDirectory(Path.of("/usr/lib/python3/dist-packages/confluent_kafka")),
                "confluent_kafka isn't installed");
        String command =
                "/usr/bin/python3 " + Repository.ROOT.resolve("examples/clients/confluent-kafka.py") + " {topic}";
        String programs = "plain: " + command + "\nidempotent: " + command + " enable.idempotence=true\n";
        Path programList = Files.writeString(directory.resolve("list"), programs);

        TestCluster.Run run = runMatrix(programList, "lose-answers").exits(Cli.OK);

        Map<Object, Map<String, Object>> results = resultsByName(run);
        results.values().forEach(result -> assertEquals(1, result.get("lostAnswers"), result.toString()));
        assertEquals(List.of("pass", 0, 0), verdictAndCounts(results.get("idempotent")));
        assertTrue((Integer) results.get("plain").get("storedMoreOften") > 0, results.toString());
    }

    private TestCluster.Run runMatrix(Path programList, String fault) {
        List<String> args = new ArrayList<>(List.of("--programs", programList.toString(), "--stored", "stored (.+)"));
        args.addAll(List.of("--fault", fault, "--fault-duration", "1s", "--json"));
        args.addAll(List.of("--out", directory.resolve("m").toString()));
        args.addAll(List.of("--data-dir", TestCluster.HOME.resolve("own/c").toString()));
        return TestCluster.run(FailoverMatrix::run, args.toArray(String[]::new));
    }

    private static Map<Object, Map<String, Object>> resultsByName(TestCluster.Run run) throws Exception {
        return TestCluster.ofType(run.events(), "program-run").stream()
                .collect(Collectors.toMap(event -> event.get("name"), event -> event));
    }

    private static List<Object> verdictAndCounts(Map<String, Object> result) {
        return List.of(result.get("verdict"), result.get("saidNotStored"), result.get("storedMoreOften"));
    }
}
