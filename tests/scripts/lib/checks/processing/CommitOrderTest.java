package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.processing.ProcessedRange.Line;
import scripts.lib.checks.processing.ProcessedRange.Span;

/** Tests how the order of polls, processing and commits is interpreted. An epoch of -1 is unknown. */
class CommitOrderTest {
    private final PartitionHistory history = new PartitionHistory(true);
    private int lines;

    private Line nextLine() {
        return new Line(++lines, 0);
    }

    private void poll(long first, long last) {
        history.polled("m-1", nextLine(), first, last);
    }

    private ProcessedRange process(long first, long last, int epoch) {
        var range = new ProcessedRange("m-1", nextLine(), new Span(first, last, epoch, 0), null);
        history.processed(range);
        return range;
    }

    private void commit(long offset) {
        Line line = nextLine();
        history.committed(new PartitionHistory.Commit(line, offset, line.number(), line.number()));
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "0, 1, false", "3, 3, true", "3, 4, false"})
    void aCommitDoesNotCoverTheRecordsOfALaterEpoch(int epochAtCommit, int epoch, boolean isEarly) {
        poll(0, 4);
        process(0, 4, epochAtCommit);
        commit(10);
        poll(5, 9);

        assertEquals(isEarly, history.isCommittedBefore(5, process(5, 9, epoch)));
        assertEquals(epoch, history.latestEpoch());
    }

    @ParameterizedTest
    @CsvSource({"9, true", "8, false"})
    void withoutEpochsACommitIsProvablyEarlyOnlyIfItsRecordsHadBeenPolled(long lastPolled, boolean isEarly) {
        poll(0, lastPolled);
        commit(10);
        poll(5, 14);

        assertEquals(isEarly, history.isCommittedBefore(9, process(5, 14, -1)));
    }

    @Test
    void aCommitCoversTheEpochOfRecordsThatWerePolledBeforeIt() {
        process(0, 4, 0);
        poll(5, 9);
        commit(10);
        process(5, 6, 1);
        poll(7, 9);

        assertTrue(history.isCommittedBefore(7, process(7, 9, 1)));
    }

    @Test
    void aRepeatedCommitDoesNotCoverTheRecordsThatReplacedLostOnes() {
        process(0, 4, 0);
        commit(10);
        poll(5, 6);
        process(5, 6, 1);
        commit(10);
        poll(7, 9);

        assertFalse(history.isCommittedBefore(7, process(7, 9, 1)));
    }

    @Test
    void aCommitIsEarlyEvenIfItIsRepeatedAfterTheProcessing() {
        commit(5);
        ProcessedRange range = process(0, 4, 0);
        commit(5);
        commit(5);

        assertTrue(history.isCommittedBefore(4, range));
        assertEquals(List.of(), history.findings);
    }

    @ParameterizedTest
    @CsvSource({"4, false", "5, true", "6, true"})
    void aCommitCoversOnlyTheRecordsFromWhereTheGroupHadStarted(long restart, boolean isEarly) {
        history.begins(nextLine(), 5);
        commit(10);
        history.begins(nextLine(), restart);

        assertEquals(isEarly, history.isCommittedBefore(restart, process(restart, 9, 0)));
    }

    @Test
    void pollingOldRecordsInTheFirstEpochDoesNotExcuseABackwardsCommit() {
        process(0, 9, 0);
        commit(10);
        poll(0, 4);
        commit(5);

        assertEquals(
                List.of(new PartitionHistory.Finding(ProcessingAnomaly.BACKWARDS, 5, 9, 0, 1, "after 10")),
                history.findings);
    }

    @Test
    void aConcurrentRepeatOfTheHighestCommitDoesNotExcuseABackwardsCommit() {
        commit(10);
        history.committed(new PartitionHistory.Commit(nextLine(), 10, 20, 30));
        history.committed(new PartitionHistory.Commit(nextLine(), 5, 25, 35));

        assertEquals(
                List.of(ProcessingAnomaly.BACKWARDS),
                history.findings.stream().map(PartitionHistory.Finding::anomaly).toList());
    }

    @Test
    void otherMembersAreResponsibleOnlyForRecordsAfterTheLastPollAndCommit() {
        poll(0, 0);
        assertFalse(history.isOfOthers(0));
        assertTrue(history.isOfOthers(1));

        commit(3);
        assertFalse(history.isOfOthers(2));
        assertTrue(history.isOfOthers(3));
    }

    @Test
    void aNewEpochThatStartsAtTheCommittedOffsetDoesNotExcuseABackwardsCommit() {
        process(0, 4, 0);
        commit(5);
        poll(5, 9);
        commit(10);
        process(5, 9, 1);
        commit(7);

        assertEquals(List.of(ProcessingAnomaly.BACKWARDS), anomalies());
    }

    @Test
    void aCommitDoesNotCoverTheEpochOfTheRecordsAfterIt() {
        process(0, 4, 0);
        commit(5);
        poll(5, 9);
        process(5, 9, 1);
        history.sought("m-1");
        poll(3, 4);

        assertFalse(history.isCommittedBefore(3, process(3, 4, 1)));
    }

    @Test
    void aTruncationDoesNotExcuseAnEarlyCommitOfNewOffsets() {
        process(0, 4, 0);
        commit(5);
        poll(3, 5);
        commit(6);

        assertTrue(history.isCommittedBefore(5, process(3, 5, 1)));
    }

    @Test
    void aStartAtTheCommittedOffsetInAnotherLedgerDoesNotExcuseABackwardsCommit() {
        commit(10);
        history.begins(new Line(++lines, 1), 10);
        commit(5);

        assertEquals(List.of(ProcessingAnomaly.BACKWARDS), anomalies());
        assertFalse(history.dependsOnClocks);
    }

    @ParameterizedTest
    @CsvSource({"29, false", "30, true"})
    void aLowerCommitIsBackwardsUnlessItOverlapsTheHigherOne(long startMicros, boolean isBackwards) {
        history.committed(new PartitionHistory.Commit(nextLine(), 10, 20, 30));
        history.committed(new PartitionHistory.Commit(nextLine(), 5, startMicros, 40));

        assertEquals(isBackwards, anomalies().contains(ProcessingAnomaly.BACKWARDS));
    }

    private List<ProcessingAnomaly> anomalies() {
        return history.findings.stream().map(PartitionHistory.Finding::anomaly).toList();
    }
}
