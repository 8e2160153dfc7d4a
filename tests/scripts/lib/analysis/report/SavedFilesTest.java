package scripts.lib.analysis.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.MergeLatency;
import scripts.Outages;
import scripts.lib.core.cli.Cli;
import support.Repository;
import support.TestCluster;

/**
 * Checks that {@code outages}, {@code merge-latency} and {@code report} give the same results after editors or other
 * tools have converted a run's files, and that they reject files of the wrong type.
 */
class SavedFilesTest {
    private static final Path RELEASED_RUN = Repository.ROOT.resolve("tests/released/dab7af2/run");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "UTF-8,    '', events.jsonl,    perf.hlog",
        "x-UTF-16LE-BOM, '', events.jsonl,    perf.hlog",
        "UTF-16,   '', events.jsonl,    perf.HLOG",
        "UTF-8,    '', events.txt,      ycsb.hdr",
        "UTF-8,    gz, events.jsonl.gz, perf.hlog.gz",
        "UTF-16,   gz, events.jsonl.gz, perf.hlog.gz"
    })
    void readsReencodedAndCompressedFiles(Charset charset, String compression, String eventsName, String latenciesName)
            throws Exception {
        Path savedEvents = saveCopy("events.jsonl", charset, compression, eventsName);
        Path savedLatencies = saveCopy("perf.hlog", charset, compression, latenciesName);

        assertSameOutput(
                TestCluster.run(Outages::run, RELEASED_RUN + "/events.jsonl"),
                TestCluster.run(Outages::run, "" + savedEvents));
        assertSameOutput(
                TestCluster.run(MergeLatency::run, RELEASED_RUN + "/perf.hlog"),
                TestCluster.run(MergeLatency::run, "" + savedLatencies));

        ReportRun original = readOnce(RELEASED_RUN.resolve("events.jsonl"), RELEASED_RUN.resolve("perf.hlog"));
        ReportRun saved = readOnce(savedEvents, savedLatencies);

        assertEquals(
                List.of(original.events(), 0L, original.latency),
                List.of(saved.events(), saved.damage().lines(), saved.latency));

        ReportRun followed = follow(savedEvents);

        assertEquals(
                List.of(original.events(), 0L),
                List.of(followed.events(), followed.damage().lines()));
    }

    private static ReportRun follow(Path file) throws Exception {
        ReportRun run =
                RunInputs.open(List.of("" + file), RunInputs.Reading.FOLLOWED).get(0);
        run.readNew();
        return run;
    }

    /** The test follows the file in the same way as {@code report --serve}. */
    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-8, gz", "x-UTF-16LE-BOM, ''"})
    void readsAppendedEventsOnce(Charset charset, String compression) throws Exception {
        Path file = saveCopy("events.jsonl", charset, compression, "events");
        byte[] originalBytes = Files.readAllBytes(file);
        ReportRun run = follow(file);
        long eventsPerCopy = run.events();

        for (int copies = 2; copies < 4; copies++) {
            Files.write(file, originalBytes, StandardOpenOption.APPEND);
            run.readNew();
            run.readNew();
            assertEquals(
                    List.of(copies * eventsPerCopy, 0L),
                    List.of(run.events(), run.damage().lines()));
        }

        Files.write(file, originalBytes);
        run.readNew();

        assertEquals(4 * eventsPerCopy, run.events(), "a rewritten file is read again from the start");
    }

    /** Copies a file of the released run, with Windows line endings and a blank line after each line. */
    private Path saveCopy(String sourceName, Charset charset, String compression, String targetName)
            throws IOException {
        String text = Files.readString(RELEASED_RUN.resolve(sourceName)).replace("\n", "\r\n\r\n");
        Path file = directory.resolve(targetName);

        OutputStream out = Files.newOutputStream(file);
        try (OutputStream encoder = compression.isEmpty() ? out : new GZIPOutputStream(out)) {
            encoder.write(text.getBytes(charset));
        }
        return file;
    }

    private static void assertSameOutput(TestCluster.Run original, TestCluster.Run saved) {
        assertEquals(Cli.OK, saved.code(), saved.toString());
        assertEquals(original.out(), saved.out());
    }

    private static ReportRun readOnce(Path... files) throws Exception {
        List<String> names = List.of(files).stream().map(Path::toString).toList();
        ReportRun run = RunInputs.open(names, RunInputs.Reading.ONCE).get(0);
        run.readAll();
        return run;
    }

    /** Data frames write integer columns with missing values as floats, and use their own timestamp format. */
    @Test
    void acceptsNumbersAndTimestampsInDataFrameFormat() throws Exception {
        String text = Files.readString(RELEASED_RUN.resolve("events.jsonl"))
                .replaceAll("([:\\[,])(\\d+)(?=[,\\]}])", "$1$2.0")
                .replaceAll("(-\\d\\d)T([\\d:.]+)Z", "$1 $2+00:00");
        Path file = Files.writeString(directory.resolve("events.jsonl"), text);

        assertSameOutput(
                TestCluster.run(Outages::run, RELEASED_RUN + "/events.jsonl"),
                TestCluster.run(Outages::run, "" + file));
    }

    @Test
    void reportsLineWithUnsupportedEncoding() throws Exception {
        Path file = directory.resolve("events.jsonl");
        Files.write(file, "{\"ts\":\"2026-11-23T12:40:32.938153Z\",\"type\":\"f\u00fcr\"}\n{}\n".getBytes(ISO_8859_1));
        TestCluster.Run run = TestCluster.run(Outages::run, file.toString()).exits(Cli.INCOMPLETE);

        assertTrue(run.err().contains("line 1 of " + file + " (not valid UTF-8)"), run.err());
    }

    /** The input is an endless pipe, so the command must not try to read all of it. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void rejectsInvalidHistogramLogAfterFirstLines() throws Exception {
        Path pipe = directory.resolve("pipe");

        assertEquals(0, new ProcessBuilder("mkfifo", "" + pipe).start().waitFor());

        Process writer = new ProcessBuilder("sh", "-c", "exec yes > '" + pipe + "'").start();

        try {
            TestCluster.Run run = TestCluster.run(MergeLatency::run, "" + pipe);
            assertEquals(
                    pipe + " is not a histogram log. To create one, run './jbang perf' with --hdr-log.\n", run.err());
        } finally {
            writer.destroy();
        }
    }

    /** The 200 MB file is sparse, so it doesn't use disk space. */
    @Test
    void rejectsFileWithOversizedLine() throws Exception {
        File file = directory.resolve("events.jsonl").toFile();
        try (RandomAccessFile zeros = new RandomAccessFile(file, "rw")) {
            zeros.setLength(200 << 20);
        }

        String expectedError =
                file + " contains a line that is longer than 16 MB. Check that you specified the right file.\n";
        for (TestCluster.Run run : List.of(
                TestCluster.run(Outages::run, file.toString()),
                TestCluster.run(MergeLatency::run, file.toString()),
                ReportTest.report(file))) {
            assertEquals(List.of(Cli.USAGE, expectedError, ""), List.of(run.code(), run.err(), run.out()));
        }
    }
}
