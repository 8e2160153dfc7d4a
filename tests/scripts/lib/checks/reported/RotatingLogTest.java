package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.checks.verdict.Result;

/** Rotates a log between polls. Each line must be read exactly once, or the log must count as partly read. */
class RotatingLogTest {
    enum Rotation {
        RENAME,
        RENAME_AND_COMPRESS,
        DELAYED_COMPRESSION,
        COPY_AND_TRUNCATE,
        COPY_TRUNCATE_AND_COMPRESS,
        LOGBACK_ARCHIVE
    }

    private ReportedRecords reported;
    private RotatingLog follower;
    private int writtenLines;
    private int rotations;

    @TempDir
    Path directory;

    private Path log() {
        return directory.resolve("app.log");
    }

    private Path rotated(String suffix) {
        return directory.resolve("app.log." + suffix);
    }

    private void start() throws IOException {
        reported = BinaryTopic.newCollector();
        writtenLines = 0;
        follower = new RotatingLog(log(), new ProgramOutput("app.log", List.of(reported), ProgramOutput.Source.LIVE));
    }

    private void write(Path file, int lines) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < lines; i++) {
            text.append("stored ").append(writtenLines++).append('\n');
        }
        Files.writeString(file, text, CREATE, APPEND);
    }

    private static void compress(Path source, Path target) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(target))) {
            Files.copy(source, out);
        }
        Files.delete(source);
    }

    private void rotate(Rotation rotation) throws IOException {
        for (int i = rotations; i > 0; i--) {
            for (String extension : List.of("", ".gz")) {
                if (Files.exists(rotated(i + extension))) {
                    Files.move(rotated(i + extension), rotated((i + 1) + extension));
                }
            }
        }
        rotations++;

        switch (rotation) {
            case RENAME -> Files.move(log(), rotated("1"));
            case RENAME_AND_COMPRESS -> compress(Files.move(log(), rotated("1")), rotated("1.gz"));
            case DELAYED_COMPRESSION -> {
                Files.move(log(), rotated("1"));
                if (Files.exists(rotated("2"))) {
                    compress(rotated("2"), rotated("2.gz"));
                }
            }
            case COPY_AND_TRUNCATE -> copyAndTruncate();
            case COPY_TRUNCATE_AND_COMPRESS -> {
                copyAndTruncate();
                compress(rotated("1"), rotated("1.gz"));
            }
            case LOGBACK_ARCHIVE -> {
                Path archive = Files.createDirectories(directory.resolve("archive"));
                compress(log(), archive.resolve("app-2026-01-05." + rotations + ".log.gz"));
            }
        }
    }

    private void copyAndTruncate() throws IOException {
        Files.copy(log(), rotated("1"));
        Files.writeString(log(), "");
    }

    private List<String> finish() throws IOException {
        follower.finish();
        follower.close();
        return reported.partlyReadReasons();
    }

    private void assertReadsEachLineOnce(String context) throws IOException {
        assertEquals(List.of(), finish(), context);

        List<String> expected = IntStream.range(0, writtenLines)
                .mapToObj(String::valueOf)
                .sorted()
                .toList();
        List<String> actual = reported.all().stream()
                .flatMap(record -> Collections.nCopies(record.timesReported, record.id).stream())
                .sorted()
                .toList();
        assertEquals(expected, actual, context);
    }

    @ParameterizedTest
    @EnumSource(Rotation.class)
    void readsEachLineOnceWheneverItPolls(Rotation rotation) throws IOException {
        Path root = directory;
        for (int seed = 0; seed < 20; seed++) {
            directory = Files.createDirectory(root.resolve("seed" + seed));
            rotations = 0;
            Files.writeString(log(), "stored in an old run\n");
            rotate(rotation);
            Files.writeString(log(), "stored in the previous run\n");
            start();

            Random random = new Random(seed);
            for (int step = 0; step < 12; step++) {
                write(log(), 1 + random.nextInt(200));
                pollSometimes(random);
                if (random.nextBoolean()) {
                    rotate(rotation);
                    pollSometimes(random);
                }
            }
            assertReadsEachLineOnce("seed " + seed);

            boolean truncates =
                    rotation == Rotation.COPY_AND_TRUNCATE || rotation == Rotation.COPY_TRUNCATE_AND_COMPRESS;
            assertEquals(truncates, !reported.destroyedLineReasons().isEmpty(), "seed " + seed);
        }
    }

    private void pollSometimes(Random random) throws IOException {
        if (random.nextInt(3) == 0) {
            follower.poll();
        }
    }

    @Test
    void readsLogThatIsOverwrittenAtStart() throws IOException {
        Files.writeString(log(), "stored earlier\n");
        start();

        // The new content is longer than the old content, so the size doesn't reveal the truncation.
        Files.writeString(log(), "");
        write(log(), 50);

        assertReadsEachLineOnce("");
        assertEquals(List.of(), reported.destroyedLineReasons());
    }

    /** The second record is lost, and so is its line, which the program wrote between the copy and the truncation. */
    @ParameterizedTest
    @CsvSource({"false, true", "true, false", "false, false"})
    void storedCheckIsIncompleteAfterCopyAndTruncate(boolean hasOldContent, boolean pollsBeforeCopy) throws Exception {
        Files.writeString(log(), hasOldContent ? "an earlier run\n" : "");
        start();
        write(log(), 1);
        if (pollsBeforeCopy) {
            follower.poll();
        }

        Files.copy(log(), rotated("1"));
        write(log(), 1);
        Files.writeString(log(), "");
        write(log(), 1);
        finish();

        ReportedVerdict verdict = BinaryTopic.withKeys("0", "2").checkStored(reported, BinaryTopic.KEY);
        assertEquals(Result.INCOMPLETE, verdict.outcome().result(), verdict.sentence());
        assertTrue(
                verdict.sentence().contains("was truncated while the program was writing to it"), verdict.sentence());
    }

    @Test
    void readsRenamedFileUntilProgramReopensLog() throws IOException {
        Files.createFile(log());
        start();
        rotate(Rotation.RENAME);
        Files.createFile(log());
        follower.poll();

        write(rotated("1"), 5);
        write(log(), 5);

        assertReadsEachLineOnce("");
    }

    @Test
    void distinguishesFilesThatStartWithSameBanner() throws IOException {
        Files.createFile(log());
        start();
        for (int i = 0; i < 3; i++) {
            write(log(), 5);
            rotate(Rotation.RENAME);
            Files.writeString(log(), "a banner\n");
        }

        assertReadsEachLineOnce("");
    }

    @Test
    void ignoresLogOfAnotherInstance() throws IOException {
        Files.createFile(log());
        start();
        Files.writeString(directory.resolve("app-2.log"), "stored by another instance\n");
        write(log(), 5);
        rotate(Rotation.RENAME);

        assertReadsEachLineOnce("");
    }

    @Test
    void isPartlyReadIfRotationDeletedUnreadFile() throws IOException {
        start();
        write(log(), 5);
        follower.poll();
        for (int i = 0; i < 3; i++) {
            Files.move(log(), rotated("1"), REPLACE_EXISTING);
            write(log(), 5);
        }

        assertTrue(finish().toString().contains("lines may be missing"));
    }

    @Test
    void isPartlyReadIfLogIsTruncatedWithoutCopy() throws IOException {
        start();
        write(log(), 5);
        follower.poll();
        write(log(), 5);
        Files.writeString(log(), "");

        assertTrue(finish().toString().contains("lines may be missing"));
        assertFalse(reported.destroyedLineReasons().isEmpty());
    }

    @Test
    void isPartlyReadIfRotatedFileCannotBeDecompressed() throws IOException {
        start();
        write(log(), 5);
        Files.writeString(rotated("1.gz"), "damaged");

        assertTrue(finish().toString().contains("app.log.1.gz could not be read"));
    }

    @Test
    void isPartlyReadIfTheLogIsRotatedInsideALine() throws IOException {
        start();
        Files.writeString(log(), "sto");
        follower.poll();
        rotate(Rotation.RENAME);
        Files.writeString(log(), "red lost\n");

        assertTrue(finish().toString().contains("in the middle of a line"));
    }

    @Test
    void continuesALogThatWasMovedAwayAndBack() throws IOException {
        start();
        write(log(), 2);
        follower.poll();
        Path away = Files.move(log(), directory.resolve("away"));
        follower.poll();
        Files.move(away, log());
        write(log(), 2);

        assertReadsEachLineOnce("");
    }

    @Test
    void readsARotatedFileBeforeALaterRotationDeletesIt() throws IOException {
        start();
        write(log(), 2);
        follower.poll();
        for (int i = 0; i < 2; i++) {
            rotate(Rotation.RENAME);
            write(log(), 2);
        }
        follower.poll();
        Files.delete(rotated("2"));
        Files.delete(rotated("1"));

        assertReadsEachLineOnce("");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isPartlyReadIfAWholeLogMayHaveComeAndGoneBetweenTwoPolls(boolean hasNewLog) throws IOException {
        start();
        write(log(), 2);
        follower.poll();
        rotate(Rotation.RENAME);
        follower.poll();

        write(log(), 2);
        Files.move(log(), rotated("1"), REPLACE_EXISTING);
        if (hasNewLog) {
            write(log(), 2);
            follower.poll();
        }

        assertTrue(finish().toString().contains("lines may be missing"));
    }

    @Test
    void distinguishesCompressedFilesThatStartWithTheSameLongBanner() throws IOException {
        start();
        for (int i = 0; i < 3; i++) {
            Files.writeString(log(), "a banner\n".repeat(300));
            write(log(), 2);
            rotate(Rotation.RENAME_AND_COMPRESS);
        }

        assertReadsEachLineOnce("");
    }

    @Test
    void isPartlyReadIfTheEndOfACompressedFileIsMissing() throws IOException {
        start();
        write(log(), 300);
        rotate(Rotation.RENAME_AND_COMPRESS);
        byte[] bytes = Files.readAllBytes(rotated("1.gz"));
        Files.write(rotated("1.gz"), Arrays.copyOf(bytes, bytes.length - 4));

        assertTrue(finish().toString().contains("app.log.1.gz could not be read"));
    }

    @Test
    void takesTheEncodingFromTheContentOfAnEarlierRun() throws IOException {
        Files.writeString(log(), "\ufeff", UTF_16LE);
        start();
        Files.writeString(log(), "\u2713 stored a", UTF_16LE, APPEND);

        assertEquals(List.of(), finish());
        assertNotNull(reported.find("a"));
    }

    @Test
    void readsALargeAdditionToALogOfAnEarlierRun() throws IOException {
        Files.writeString(log(), "stored earlier\n");
        start();
        Files.writeString(log(), ("x".repeat(999) + "\n").repeat(200), APPEND);
        write(log(), 1);

        assertReadsEachLineOnce("");
    }

    @Test
    void readsALogThatIsOverwrittenWithTheSameLongBanner() throws IOException {
        String banner = "a banner\n".repeat(300);
        Files.writeString(log(), banner + "stored earlier\n");
        start();
        Files.writeString(log(), banner);
        write(log(), 5);

        assertReadsEachLineOnce("");
    }

    @Test
    void recognizesACopyThatEndsBeforeTheLinesThatWereRead() throws IOException {
        start();
        write(log(), 200);
        Files.copy(log(), rotated("1"));
        write(log(), 200);
        follower.poll();
        Files.writeString(log(), "");

        assertReadsEachLineOnce("");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "2, false"})
    void anEmptyRotatedFileAccountsOnlyForAnEmptyLog(int lines, boolean isComplete) throws IOException {
        start();
        write(log(), 2);
        follower.poll();
        Files.move(log(), rotated("2"));
        write(log(), lines);
        follower.poll();

        Files.delete(log());
        Files.createFile(rotated("1"));

        assertEquals(isComplete, finish().isEmpty());
    }

    @Test
    void readsRotatedFilesFromTheOldestToTheNewest() throws IOException {
        start();
        for (String suffix : List.of("3", "1", "4", "2")) {
            write(rotated(suffix), 1);
            Files.setLastModifiedTime(rotated(suffix), FileTime.fromMillis(writtenLines * 60_000L));
        }
        finish();

        assertEquals(
                List.of("0", "1", "2", "3"),
                reported.all().stream().map(record -> record.id).toList());
    }
}
