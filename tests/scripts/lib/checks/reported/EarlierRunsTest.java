package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.log.EndOffsets;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.verdict.Result;

/** Checks a log that reports the IDs 1 to 20 against a topic that an earlier run may have used. */
class EarlierRunsTest {
    private static final long NOW_MS = Instant.parse("2027-01-05T09:30:00Z").toEpochMilli();
    private static final long DAY_SECONDS = 86_400;

    private final BinaryTopic topic = new BinaryTopic();

    private void write(int first, int last, long secondsAgo) {
        for (int id = first; id <= last; id++) {
            topic.timestampsMs.put(topic.records.size(), NOW_MS - secondsAgo * 1000 + id);
            topic.add(String.valueOf(id).getBytes(UTF_8), new byte[0]);
        }
    }

    private ReportedVerdict check(LogFiles.Origin log, Optional<Instant> since) throws Exception {
        List<String> ids =
                IntStream.rangeClosed(1, 20).mapToObj(String::valueOf).toList();
        EndOffsets unknown = new EndOffsets(Map.of(), Map.of());
        return new ReportedStoredCheck(
                        BinaryTopic.reports(ids), BinaryTopic.KEY, unknown, check -> TopicReader.read(topic, check))
                .checkLog(Set.of(BinaryTopic.NAME), log, since);
    }

    /** Checks a log whose first file is older than all records, as after it was overwritten. */
    private Result resultOf(long logAgeSeconds, Integer... firstIndexes) throws Exception {
        return resultOf(new LogFiles.Origin(0, NOW_MS - logAgeSeconds * 1000, List.of(firstIndexes)));
    }

    private Result resultOf(LogFiles.Origin log) throws Exception {
        return check(log, Optional.empty()).outcome().result();
    }

    @ParameterizedTest
    @CsvSource({"0, PASS", "1, PASS", "2, INCOMPLETE", "21, INCOMPLETE", "15000, INCOMPLETE"})
    void aRecordThatIsOlderThanTheLogProvesNothing(long createdAfterMs, Result expected) throws Exception {
        write(1, 20, 0);

        long createdAtMs = NOW_MS + createdAfterMs;
        assertEquals(expected, resultOf(new LogFiles.Origin(createdAtMs, createdAtMs + 100, List.of(0))));
    }

    @ParameterizedTest
    @CsvSource({"2, PASS", "15, INCOMPLETE"})
    void aRerunThatStoresNothingMayHaveOverwrittenTheLog(long recordAgeSeconds, Result expected) throws Exception {
        write(1, 20, recordAgeSeconds);

        assertEquals(expected, resultOf(0, 0));
    }

    @Test
    void theLogIsDatedByItsFile(@TempDir Path directory) throws Exception {
        Path log = Files.writeString(directory.resolve("app.log"), "stored 1\n");
        FileTime created = Files.readAttributes(log, BasicFileAttributes.class).creationTime();
        FileTime modified = FileTime.from(created.toInstant().plusSeconds(DAY_SECONDS));
        Files.setLastModifiedTime(log, modified);

        LogFiles.Origin origin = LogFiles.readAll(List.of(log.toFile()), BinaryTopic.newCollector());

        assertEquals(new LogFiles.Origin(created.toMillis(), modified.toMillis(), List.of(0)), origin);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 20, 86400, 1, 10",
        "1, 20, 86400, 18, 20",
        "1, 20, 86400, 1, 0",
        "11, 20, 86400, 1, 10",
        "1, 20, 5, 1, 19",
        "1, 20, 5, 1, 2",
        "1, 20, 5, 6, 20",
        "1, 20, 5, 13, 20",
        "1, 20, 5, 2, 10"
    })
    void anEarlierRunDoesNotProveTodaysDelivery(int oldFirst, int oldLast, long ageSeconds, int first, int last)
            throws Exception {
        write(oldFirst, oldLast, ageSeconds);
        write(first, last, 0);
        LogFiles.Origin log = new LogFiles.Origin(0, NOW_MS, List.of(0));

        ReportedVerdict undated = check(log, Optional.empty());
        ReportedVerdict dated = check(log, Optional.of(Instant.ofEpochMilli(NOW_MS)));

        assertEquals(Result.INCOMPLETE, undated.outcome().result());
        assertTrue(undated.sentence().contains("--since"), undated.sentence());
        assertEquals(
                last == 0 ? Result.INCOMPLETE : Result.FAIL, dated.outcome().result());
        assertEquals(20 - (last - first + 1), dated.count(ReportedAnomaly.NOT_STORED));
    }

    @ParameterizedTest
    @CsvSource({"20, 86400", "20, 5", "5, 5"})
    void aSoundSecondRunPasses(int oldLast, long ageSeconds) throws Exception {
        write(1, oldLast, ageSeconds);
        write(1, 20, 0);

        assertEquals(Result.PASS, resultOf(0, 0));
    }

    @ParameterizedTest
    @CsvSource({"8, 10, 30", "20, 20, 30", "10, 10, 7200"})
    void retriesPass(int firstRetried, int lastBeforeOutage, long outageSeconds) throws Exception {
        write(1, lastBeforeOutage, outageSeconds);
        write(firstRetried, 20, 0);

        assertEquals(Result.PASS, resultOf(0, 0));
    }

    @Test
    void anOldLogPassesOnRecordsOfItsOwnAge() throws Exception {
        write(1, 20, DAY_SECONDS);

        assertEquals(Result.PASS, resultOf(DAY_SECONDS, 0));
    }

    @Test
    void rotatedFilesPassNewestFirst() throws Exception {
        write(11, 20, DAY_SECONDS);
        write(1, 10, 0);

        assertEquals(Result.PASS, resultOf(0, 0, 10));
    }
}
