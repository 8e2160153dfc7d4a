package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.log.PlantedPartition;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Guarantee;
import scripts.lib.options.checks.ReportedRecordsOptions;

/** Follows the options for reported records from the command line to a verdict about a mock broker. */
class ReportedOnBrokerTest {
    private static final String STORED = "--stored=stored (.+)";
    private static final String PROCESSED = "--processed=stored (.+)";

    @RegisterExtension
    final PlantedPartition cluster = new PlantedPartition();

    @TempDir
    Path directory;

    private TopicFilter filter = TopicFilter.ALL;

    private static ReportedRecordsOptions options(boolean canCaptureOutput, String... arguments) {
        ReportedRecordsOptions options = CommandLine.populateCommand(new ReportedRecordsOptions(), arguments);
        options.requireUsable(canCaptureOutput, Guarantee.AT_LEAST_ONCE);
        return options;
    }

    /** The topic receives the record "old" before the run, and the record "new" during it. */
    private List<String> run(String option, String ids, Set<String> writtenTopics, String ledger) throws Exception {
        Path log = directory.resolve("app.log");
        ReportedRecordsOptions options = options(false, option, "--log=" + log);
        assertFalse(options.readsOutput());
        cluster.append("old");

        options.start(cluster.common);
        cluster.append("new");
        Files.write(log, Stream.of(ids.split(" ")).map(id -> "stored " + id).toList());
        return finish(options, writtenTopics, ledger);
    }

    private List<String> finish(ReportedRecordsOptions options, Set<String> writtenTopics, String ledger)
            throws Exception {
        options.finish(cluster.common);
        File file = Files.writeString(directory.resolve("ledger"), ledger.replace('\'', '"'))
                .toFile();
        List<String> verdicts = options.check(cluster.common, writtenTopics, file, filter).stream()
                .map(ReportedVerdict::verdict)
                .toList();

        assertEquals(
                verdicts,
                cluster.events.stream().map(event -> event.get("verdict")).toList());
        return verdicts;
    }

    @Test
    void searchesTheTopicsThatGrewIfTheProxySawNoWrite() throws Exception {
        assertEquals(List.of("pass"), run(STORED, "new", Set.of(), ""));
    }

    @Test
    void searchesTheSelectedTopicIfTheProxySawNoWrite() throws Exception {
        filter = new TopicFilter(Set.of("orders"));

        assertEquals(List.of("pass"), run(STORED, "new", Set.of(), ""));
    }

    @ParameterizedTest
    @CsvSource({"old new, pass", "new, incomplete"})
    void aFewLinesCanShowThatAllRecordsWereProcessedButNotThatOneWasSkipped(String ids, String expected)
            throws Exception {
        String commit = "{'group':'g','topic':'orders','partition':0,'committed':[0,2]}\n";

        assertEquals(List.of(expected), run(PROCESSED, ids, Set.of("output"), commit));
    }

    @Test
    void aProgramThatWritesButNeverCommitsCannotPass() throws Exception {
        assertEquals(List.of("incomplete"), run(PROCESSED, "new", Set.of("output"), ""));
    }

    @Test
    void aClaimOfExactlyOnceCannotPassWithoutReports() {
        assertEquals(
                "incomplete",
                ReportedProcessedCheck.reportNoEvidenceOfDuplicates(ResultWriter.recordingIn(cluster.common))
                        .verdict());
    }

    @Test
    void readsBothStreamsOfAProgram() throws Exception {
        ReportedRecordsOptions options = options(true, STORED);
        assertTrue(options.readsOutput());
        options.start(cluster.common);
        cluster.append("a", "b");

        ProcessBuilder program = new ProcessBuilder("sh", "-c", "echo stored a; echo stored b >&2");
        options.captureOutput(program);
        options.followOutput(program.start(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream());

        assertEquals(List.of("pass"), finish(options, Set.of("orders"), ""));
        assertEquals(2L, cluster.events.get(0).get("said"));
    }

    @Test
    void findsARecordThatBecomesVisibleAfterTheFirstRead() throws Exception {
        cluster.append("a", "b");
        cluster.highWatermark = 0;
        cluster.admin.after.put("describeTopics", () -> cluster.highWatermark = Math.min(2, cluster.highWatermark + 1));
        List<String> ids = new ArrayList<>();

        ReportedVerdict verdict = ReportedStoredCheck.run(
                ResultWriter.recordingIn(cluster.common),
                BinaryTopic.reports(List.of("a", "b")),
                RecordId.KEY,
                "orders",
                (partition, id) -> ids.add(id));

        assertEquals("pass", verdict.verdict());
        assertEquals(List.of("a", "b"), ids);
    }

    @Test
    void aMissingRecordDoesNotFailUntilTheEndOfTheLogIsConfirmed() throws Exception {
        cluster.append("old");
        cluster.common.options.timeout = Duration.ZERO;

        ReportedVerdict verdict = ReportedStoredCheck.run(
                ResultWriter.recordingIn(cluster.common),
                BinaryTopic.reports(List.of("a")),
                RecordId.KEY,
                Set.of("orders"),
                Map.of(PlantedPartition.PARTITION, 1L));

        assertEquals("incomplete", verdict.verdict());
    }

    @ParameterizedTest
    @ValueSource(strings = {STORED, "--log=app.log", "--id-in-header=id", "--processed-group=g"})
    void rejectsAnOptionThatWouldCheckNothing(String option) {
        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, () -> options(false, option)).code);
    }

    @Test
    void needsNoConfirmedEndIfEveryRecordWasFound() throws Exception {
        cluster.isr = List.of(1);

        assertEquals(List.of("pass"), run(STORED, "new", Set.of("orders"), ""));
    }
}
