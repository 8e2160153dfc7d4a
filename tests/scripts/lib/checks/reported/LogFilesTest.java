package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.checks.verdict.Result;

/** Reads logs as different systems save them. A log that can't be read completely must make the check incomplete. */
class LogFilesTest {
    private static final List<String> IDS = List.of("first", "caf\u00e9-\u20ac", "last");

    private final ReportedRecords reported = BinaryTopic.newCollector();

    @TempDir
    Path directory;

    private Path log() {
        return directory.resolve("app.log");
    }

    private void read(Path... files) throws IOException {
        LogFiles.readAll(Stream.of(files).map(Path::toFile).toList(), reported);
    }

    private void assertResult(Result expected, String text, String... keys) throws Exception {
        ReportedVerdict verdict = BinaryTopic.withKeys(keys).checkStored(reported, BinaryTopic.KEY);
        assertEquals(expected, verdict.outcome().result(), verdict.sentence());
        assertTrue(verdict.sentence().contains(text), verdict.sentence());
    }

    private static List<String> ids(ReportedRecords records) {
        return records.all().stream().map(record -> record.id).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, false, LF",
        "UTF-8, true, CRLF",
        "UTF-8, false, CR",
        "UTF-16LE, true, CRLF",
        "UTF-16LE, true, LF",
        "UTF-16BE, true, CR",
        "windows-1252, false, CRLF"
    })
    void readsFinishedAndGrowingLog(String charset, boolean hasByteOrderMark, String ending) throws Exception {
        String lineBreak = ending.replace("CR", "\r").replace("LF", "\n");
        String text = (hasByteOrderMark ? "\ufeff" : "") + "stored " + String.join(lineBreak + "stored ", IDS);
        ReportedRecords live = BinaryTopic.newCollector();
        OutputFollower follower = new OutputFollower(List.of(live));
        follower.followLog(log());

        Files.writeString(log(), text, Charset.forName(charset));
        follower.finish(60_000);
        read(log());

        assertEquals(IDS, ids(live));
        assertEquals(IDS, ids(reported));
        assertEquals(3, reported.find("last").firstLineNumber);
        assertEquals(3, live.find("last").firstLineNumber);
        assertResult(Result.PASS, "reported 3 distinct IDs as stored", IDS.toArray(String[]::new));
    }

    @Test
    void ignoresTerminalSequencesAndDecomposedAccents() throws Exception {
        String link = "\u001b]8;;http://localhost/a\u001b\\a\u001b]8;;\u001b\\";
        read(Files.writeString(log(), "stored \u001b[38:5:2m" + link + " \u001b(B\u001b[m\nstored e\u0301\n"));

        assertResult(Result.PASS, "reported 2 distinct IDs as stored", "a", "\u00e9");
    }

    @Test
    void readsJsonEscapesAndNoBreakSpaces() throws Exception {
        read(Files.writeString(log(), "stored caf\\u00e9\nstored\u00a0b\nstored \\u001b[1mc\\u001b[0m\n"));

        assertResult(Result.PASS, "reported 3 distinct IDs as stored", "caf\u00e9", "b", "c");
    }

    @Test
    void readsFileOnceIfItIsNamedTwice() throws Exception {
        read(Files.writeString(log(), "stored a\n"), log());

        assertResult(Result.PASS, "reported 1 distinct ID as stored", "a");
    }

    @Test
    void isIncompleteIfRotatedFileIsNotNamed() throws Exception {
        Files.writeString(directory.resolve("app.log.1"), "stored lost\n");
        read(Files.writeString(log(), "stored a\n"));

        assertResult(Result.INCOMPLETE, "the check didn't read app.log.1", "a");
    }

    @Test
    void isIncompleteIfUtf16HasNoByteOrderMark() throws Exception {
        read(Files.writeString(log(), "stored a\nstored lost\n", UTF_16LE));

        assertResult(Result.INCOMPLETE, "UTF-16 without a byte order mark", "a");
    }

    @Test
    void isIncompleteIfLineIsTooLong() throws Exception {
        read(Files.writeString(log(), "stored a\nstored lost " + "x".repeat(LineSplitter.MAX_LINE_BYTES) + "\n"));

        assertResult(Result.INCOMPLETE, "more than 1 MB", "a");
    }

    @Test
    void isIncompleteIfLastIdMayBeCutOff() throws Exception {
        read(Files.writeString(log(), "stored 100\nstored 10"));

        assertResult(Result.INCOMPLETE, "may be cut off", "100", "101");
        assertResult(Result.FAIL, "1 reported ID isn't in orders", "100");
    }

    @Test
    void isIncompleteIfEncodingChanges() throws Exception {
        Files.writeString(log(), "stored a\n");
        read(Files.writeString(log(), "stored lost\n", UTF_16LE, StandardOpenOption.APPEND));

        assertResult(Result.INCOMPLETE, "mixes encodings", "a");
    }

    @Test
    void isIncompleteIfArchiveIsDamagedOrUnsupported() throws Exception {
        Path gzip = directory.resolve("old.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(gzip))) {
            out.write("stored a\n".getBytes(UTF_8));
        }
        Files.write(gzip, Arrays.copyOf(Files.readAllBytes(gzip), (int) Files.size(gzip) - 4));

        Path zip = directory.resolve("old.zip");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
            out.putNextEntry(new ZipEntry("app.log"));
        }
        read(gzip, zip);

        assertResult(Result.INCOMPLETE, "old.gz couldn't be read to the end", "a");
        assertResult(Result.INCOMPLETE, "old.zip is compressed in a format other than gzip", "a");
    }

    @Test
    void isIncompleteIfStreamStaysOpen() throws Exception {
        Semaphore closed = new Semaphore(0);
        InputStream stream = new InputStream() {
            @Override
            public int read() {
                throw new AssertionError("the output should be read in blocks");
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                closed.acquireUninterruptibly();
                return -1;
            }
        };
        read(Files.writeString(log(), "stored a\n"));

        OutputFollower follower = new OutputFollower(List.of(reported));
        follower.followStream("stdout", stream, OutputStream.nullOutputStream());
        follower.finish(1);
        closed.release();

        assertResult(Result.INCOMPLETE, "stdout couldn't be read to the end", "a");
    }

    @Test
    void skipsTheLinesOfAnEarlierRun() throws Exception {
        ProgramOutput.readLog(Files.writeString(log(), "stored a\nstored b\n"), "stored a\n".length(), reported);

        assertEquals(List.of("b"), ids(reported));
    }

    @Test
    void needsNeitherAnEmptyRotatedFileNorTheLogOfAnotherInstance() throws Exception {
        Files.createFile(directory.resolve("app.log.1"));
        Files.writeString(directory.resolve("app-2.log"), "stored elsewhere\n");
        read(Files.writeString(log(), "stored a\n"));

        assertResult(Result.PASS, "reported 1 distinct ID as stored", "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeffa\n", "\u001b[1ma\n", "\\u001b[1ma\n", "\0\0\0a\n", "a"})
    void findsAnIdAtTheVeryStartOfALog(String text) {
        ReportedRecords wholeLines = new ReportedRecords("--stored", Pattern.compile("(.+)"));
        ProgramOutput.readRecorded("app.log", new ByteArrayInputStream(text.getBytes(UTF_8)), wholeLines);

        assertEquals(List.of("a"), ids(wholeLines));
    }
}
