package scripts.crashtest.faults;

import java.time.Duration;
import java.util.stream.IntStream;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.history.Evidence;

/**
 * Feeds a few records while nothing is wrong. A fault explains the duplicates of the records around it, but not those
 * of these records.
 */
public record RecoveryProbe(Stage stage) {
    public static final int RECORDS = 6;

    /** A second copy may follow the first by this much, unless the record is committed earlier. */
    private static final Duration SECOND_COPY_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Does nothing unless one of the latest records has been repeated, so a healthy application rarely pays for the
     * probe. Call this after a drain, while no fault is active.
     *
     * @return true if records were fed
     */
    public boolean runIfRepeatedSince(int firstSuspect) throws Exception {
        InputProgress progress = stage.progress;
        int first = progress.fed();
        if (IntStream.range(firstSuspect, first).noneMatch(progress.output::isRepeated)
                || !stage.pacing.hasSpareRecords(RECORDS)) {
            return false;
        }

        int end = first + stage.feeder.roomFor(RECORDS);
        stage.record(new Evidence.AfterRecovery(first, end, stage.pacing.isUnlimited()));
        stage.feeder.feedMore(RECORDS);
        stage.drain();
        stage.waits.within(
                SECOND_COPY_TIMEOUT, () -> IntStream.range(first, end).allMatch(progress::isCommitted));
        stage.readOutput();
        return true;
    }
}
