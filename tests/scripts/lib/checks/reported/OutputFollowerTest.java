package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.util.Await;
import support.TestCluster;

/** Tests that a follower reports every reason why it may have missed lines. */
class OutputFollowerTest {
    private final ReportedRecords reported = BinaryTopic.newCollector();
    private final OutputFollower follower = new OutputFollower(List.of(reported));

    private void follow(InputStream stream) throws InterruptedException {
        follower.followStream("stdout", stream, OutputStream.nullOutputStream());
        follower.finish(TestCluster.PATIENCE.toMillis());
    }

    /** Each read of the stream returns one line. */
    private static InputStream lines(int count, String line) {
        var streams = Stream.generate(() -> new ByteArrayInputStream((line + "\n").getBytes(UTF_8)))
                .limit(count);
        return new SequenceInputStream(Collections.enumeration(streams.toList()));
    }

    @ParameterizedTest
    @CsvSource({"11, 1, false", "10, 1, true", "11, 4096, true"})
    void onlyManySmallWritesRuleOutBuffering(int writes, int idLength, boolean mayLoseLines) throws Exception {
        follow(lines(writes, "stored " + "a".repeat(idLength)));

        assertEquals(mayLoseLines, follower.whyLinesMayBeLost(List.of()) != null);
    }

    @Test
    void aStreamWithoutReportsIsHarmlessUnlessSeveralProcessesShareIt() throws Exception {
        follow(lines(1, "starting"));
        assertNull(follower.whyLinesMayBeLost(List.of()));

        follower.recordSeveralWriters();
        assertTrue(follower.whyLinesMayBeLost(List.of()).startsWith("several processes"));
    }

    @ParameterizedTest
    @CsvSource({"'(echo stored a; read line); true', false", "'cat | (echo stored a; read line)', true"})
    void aWaitingShellDoesNotCountAsAWriter(String script, boolean hasSeveralWriters) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", script).start();
        try {
            follower.followOutput(shell, OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
            assertTrue(Await.within(TestCluster.PATIENCE, () -> reported.count() > 0));

            assertEquals(
                    hasSeveralWriters, follower.whyLinesMayBeLost(List.of()).startsWith("several processes"));
        } finally {
            shell.getOutputStream().close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderThatFailsMarksTheOutputAsPartlyRead(boolean isUnexpected) throws Exception {
        follow(new InputStream() {
            @Override
            public int read() throws IOException {
                if (isUnexpected) {
                    throw new StackOverflowError();
                }
                throw new IOException("The pipe broke.");
            }
        });

        assertTrue(reported.partlyReadReasons().toString().contains("stdout couldn't be read to the end"));
    }

    @Test
    void recordsTheTimeOfEachReportAndIgnoresLinesAfterTheEnd() throws Exception {
        long startMs = System.currentTimeMillis();
        follow(lines(1, "stored a"));
        follow(lines(1, "stored late"));

        assertEquals(Set.of("a"), reported.firstReportTimesMs().keySet());
        assertTrue(reported.firstReportTimesMs().get("a") >= startMs);
    }

    @Test
    void readsANamedPipe(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("app.log");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());

        follower.followLog(pipe);
        Files.writeString(pipe, "stored a\n");
        follower.finish(TestCluster.PATIENCE.toMillis());

        assertEquals(1, reported.count());
        assertEquals(List.of(), reported.partlyReadReasons());
    }

    @Test
    void keepsTheLinesThatItReadBeforeTheLogWasDeleted(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("app.log");
        follower.followLog(log);
        Files.writeString(log, "stored a\n");
        assertTrue(Await.within(TestCluster.PATIENCE, () -> reported.count() > 0));

        Files.delete(log);
        follower.finish(TestCluster.PATIENCE.toMillis());

        assertNotNull(reported.find("a"));
        assertTrue(reported.partlyReadReasons().toString().contains("lines may be missing"));
    }
}
