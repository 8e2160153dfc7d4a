package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.util.Guarantee;
import scripts.lib.core.util.OffsetRanges;

/** Tests which conclusions a program's lines allow if it has several groups, claims exactly-once, or buffers them. */
class ProgramClaimsTest {
    private static final String MAY_BUFFER = "the program may buffer its output";

    private final BinaryTopic topic = BinaryTopic.withKeys("a", "b", "c", "d");

    private static CommittedOffsets commits(String group, Long... resumeOffsets) {
        return commits(group, Map.of(), Set.of(), resumeOffsets);
    }

    /** A consumer resumed at offset 1, and received the offsets from there on again. */
    private static CommittedOffsets commitsWithRestart() {
        OffsetRanges again = new OffsetRanges();
        again.add(new OffsetRanges.Range(1, 3));
        return commits("g", Map.of(0, again), Set.of(), 0L, 1L);
    }

    private static CommittedOffsets commits(
            String group, Map<Integer, OffsetRanges> redelivered, Set<String> otherReaders, Long... resumeOffsets) {
        OffsetRanges offsets = new OffsetRanges();
        offsets.add(new OffsetRanges.Range(0, 3));
        Map<Integer, NavigableSet<Long>> resumed =
                resumeOffsets.length == 0 ? Map.of() : Map.of(0, new TreeSet<>(List.of(resumeOffsets)));
        return new CommittedOffsets(
                group,
                BinaryTopic.NAME,
                null,
                Map.of(0, offsets),
                List.of(),
                resumed,
                redelivered,
                otherReaders,
                new TreeSet<>());
    }

    private static ReportedRecords lines(String ids) {
        return BinaryTopic.reports(List.of(ids.split(" ")));
    }

    private List<ReportedVerdict> check(ReportedRecords reported, String whyLost, CommittedOffsets... commits)
            throws Exception {
        return ReportedProcessedCheck.check(
                List.of(commits), reported, BinaryTopic.KEY, whyLost, check -> TopicReader.read(topic, check));
    }

    private static List<Result> results(List<ReportedVerdict> verdicts) {
        return verdicts.stream().map(verdict -> verdict.outcome().result()).toList();
    }

    @Test
    void linesOfTwoGroupsProveNothingAboutEither() throws Exception {
        List<ReportedVerdict> verdicts = check(lines("a a b c c d d"), null, commits("billing"), commits("shipping"));

        assertEquals(List.of(Result.INCOMPLETE, Result.INCOMPLETE), results(verdicts));
        assertTrue(
                verdicts.get(0).sentence().contains("--processed-group"),
                verdicts.get(0).sentence());
        assertEquals(0, verdicts.get(0).count(ReportedAnomaly.PROCESSED_TWICE));
    }

    @ParameterizedTest
    @CsvSource({
        "shipping, a b c d, PASS",
        "shipping, a c d, FAIL",
        "shipping, a a b c c d d, INCOMPLETE", // The pattern still matches the lines of both groups.
        "misspelled, a b c d, INCOMPLETE"
    })
    void checksOnlyTheSelectedGroup(String group, String ids, Result expected) throws Exception {
        ReportedRecords reported = lines(ids);
        reported.group = Optional.of(group);

        assertEquals(List.of(expected), results(check(reported, null, commits("billing"), commits("shipping"))));
    }

    @ParameterizedTest
    @CsvSource({"AT_LEAST_ONCE, a b b c d, PASS", "EXACTLY_ONCE, a b b c d, FAIL", "EXACTLY_ONCE, a b c d, PASS"})
    void repeatedProcessingFailsOnlyExactlyOnce(Guarantee guarantee, String ids, Result expected) throws Exception {
        ReportedRecords reported = lines(ids);
        reported.guarantee = guarantee;

        assertEquals(List.of(expected), results(check(reported, MAY_BUFFER, commits("g"))));
    }

    @ParameterizedTest
    @CsvSource({"AT_LEAST_ONCE, a b, PASS", "EXACTLY_ONCE, a b, FAIL", "EXACTLY_ONCE, a b b, INCOMPLETE"})
    void repeatedWriteFailsOnlyExactlyOnce(Guarantee guarantee, String ids, Result expected) throws Exception {
        ReportedRecords reported = lines(ids);
        reported.guarantee = guarantee;

        ReportedVerdict verdict = BinaryTopic.withKeys("a", "b", "b").checkStored(reported, BinaryTopic.KEY);

        assertEquals(expected, verdict.outcome().result(), verdict.sentence());
    }

    @ParameterizedTest
    @CsvSource({
        "a c d, 0, FAIL", // The same process reported c, so it would have written the line for b first.
        "a c d, 2, INCOMPLETE", // Another process resumed at c.
        "a b c, 0, INCOMPLETE", // The last line may have been in the buffer.
        "c a d, 0, INCOMPLETE" // Parallel workers may have printed b last.
    })
    void bufferingExplainsOnlyTheLastLinesOfAProcess(String ids, long resumedAt, Result expected) throws Exception {
        assertEquals(List.of(expected), results(check(lines(ids), MAY_BUFFER, commits("g", 0L, resumedAt))));
    }

    @Test
    void aSuccessorMayLeaveOutRedeliveredRecords() throws Exception {
        assertEquals(List.of(Result.INCOMPLETE), results(check(lines("a b d"), MAY_BUFFER, commitsWithRestart())));
    }

    @ParameterizedTest
    @CsvSource({
        "a b c d, , PASS",
        "a b c d, the program may buffer its output, INCOMPLETE",
        "a b c d e e, , INCOMPLETE" // The record e was never committed.
    })
    void exactlyOncePassesOnlyIfNoRepeatCanBeHidden(String ids, String whyLost, Result expected) throws Exception {
        ReportedRecords reported = lines(ids);
        reported.guarantee = Guarantee.EXACTLY_ONCE;

        assertEquals(List.of(expected), results(check(reported, whyLost, commitsWithRestart())));
    }

    @ParameterizedTest
    @CsvSource({"a b c d, PASS", "a a b c c d d, INCOMPLETE"})
    void repeatedLinesMayComeFromAGroupThatNeverCommits(String ids, Result expected) throws Exception {
        assertEquals(List.of(expected), results(check(lines(ids), null, commits("g", Map.of(), Set.of("audit")))));
    }

    @ParameterizedTest
    @CsvSource({"3, 300", "250, 1250"})
    void aBufferThatSpansSeveralCommitsIsNotInStepWithThem(long commitPeriodMs, long burstPeriodMs) {
        NavigableSet<Long> commitTimesMs = new TreeSet<>();
        for (long timeMs = 0; timeMs < 10_000; timeMs += commitPeriodMs) {
            commitTimesMs.add(timeMs);
        }
        OutputBursts bursts = new OutputBursts();
        for (long timeMs = burstPeriodMs - 1; timeMs < 10_000; timeMs += burstPeriodMs) {
            bursts.addRead(timeMs, timeMs, 1000, true);
        }

        assertFalse(bursts.areInStepWith(commitTimesMs, 4096));
    }

    @Test
    void aLedgerWithoutResumeOffsetsCannotRuleOutBuffering() throws Exception {
        assertEquals(List.of(Result.INCOMPLETE), results(check(lines("a c d"), MAY_BUFFER, commits("g"))));
    }

    /** The program commits once a second, for ten seconds. */
    @ParameterizedTest
    @CsvSource({
        "990, 1000, 3000, true, true", // It prints each batch just before the next commit.
        "990, 1000, 4096, true, false", // A full buffer would be flushed at the same moments.
        "990, 1000, 3000, false, false",
        "50, 1000, 3000, true, false", // It flushes only after the commit.
        "90, 100, 300, true, false", // A fast timer flushes.
        "990, 1300, 3000, true, false", // A slow timer flushes.
        "990, 3000, 3000, true, false" // Three bursts could be a coincidence.
    })
    void recognizesAProgramThatFlushesEachBatch(
            long firstMs, long periodMs, int bytes, boolean endsWithLine, boolean expected) {
        NavigableSet<Long> commitTimesMs = new TreeSet<>();
        for (long timeMs = 0; timeMs < 10_000; timeMs += 1000) {
            commitTimesMs.add(timeMs);
        }
        OutputBursts bursts = new OutputBursts();
        for (long timeMs = firstMs; timeMs < 10_000; timeMs += periodMs) {
            bursts.addRead(timeMs, timeMs, bytes, endsWithLine);
        }

        assertEquals(expected, bursts.areInStepWith(commitTimesMs, 4096));
    }

    @Test
    void bufferingCannotExplainAnIdThatIsMissingWithinOneLine() throws Exception {
        ReportedRecords reported = new ReportedRecords("--processed", Pattern.compile("(\\w)"));
        reported.acceptLine("a c d", ReportedRecords.UNKNOWN_TIME, true);

        assertEquals(List.of(Result.FAIL), results(check(reported, MAY_BUFFER, commits("g", 0L))));
    }
}
