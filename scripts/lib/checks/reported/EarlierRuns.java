package scripts.lib.checks.reported;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;
import scripts.lib.checks.verdict.Quantity;

/**
 * Notices that a topic's records may come from an earlier run of the program, which used the same IDs.
 *
 * <p>A record that is older than the log proves nothing. An overwritten log keeps its creation time, so the remaining
 * evidence is the records' timestamps. A retry also stores an ID twice, but it repeats only a few records, and the run
 * then continues with new ones.
 */
final class EarlierRuns {
    /** Neither a retry nor the difference between two clocks is expected to be longer than this. */
    private static final long LONG_PAUSE_MS = Duration.ofHours(1).toMillis();

    private static final long MIN_RESTART_MS = 500;

    /** A log that was written this long after the last record may be from a later run that stored nothing. */
    private static final long MAX_REPORT_DELAY_MS = 5_000;

    private final ReportedRecords reported;

    // Both arrays are indexed by ReportedRecord.index.
    private final long[] oldestMs;
    private final long[] newestMs;

    EarlierRuns(ReportedRecords reported) {
        this.reported = reported;
        oldestMs = new long[(int) reported.count()];
        newestMs = new long[oldestMs.length];
        Arrays.fill(oldestMs, Long.MAX_VALUE);
    }

    void add(ReportedRecord record, long timestampMs) {
        if (timestampMs > 0) {
            oldestMs[record.index] = Math.min(oldestMs[record.index], timestampMs);
            newestMs[record.index] = Math.max(newestMs[record.index], timestampMs);
        }
    }

    long lastRecordMs() {
        return Arrays.stream(newestMs).max().orElse(0);
    }

    /**
     * Returns a reason if some reported IDs are stored only in records that seem to be older than the run.
     *
     * @param lastRecordMs the timestamp of the last record with a reported ID in any topic
     */
    Optional<String> describeDoubt(String topic, LogFiles.Origin log, long lastRecordMs) {
        List<ReportedRecord> found = reported.all().stream()
                .filter(record -> newestMs[record.index] > 0)
                .toList();
        if (found.isEmpty()) {
            return Optional.empty();
        }

        boolean mayBeOverwritten = lastRecordMs < log.modifiedAtMs() - MAX_REPORT_DELAY_MS;
        long startMs = Math.max(log.createdAtMs(), mayBeOverwritten ? log.modifiedAtMs() : estimateStartMs(found, log));
        List<ReportedRecord> older =
                found.stream().filter(record -> proofMs(record) < startMs).toList();
        if (older.isEmpty()) {
            return Optional.empty();
        }

        return Optional.of("an earlier run may have written the records of "
                + Quantity.plain(older.size(), "reported ID")
                + " in " + topic + ", such as " + ReportedRecords.abbreviate(older.get(0).id) + ", which predate "
                + Instant.ofEpochMilli(startMs) + " (pass the program's start time to --since, or 1970-01-01T00:00Z if"
                + " the program sets old timestamps)");
    }

    /** Returns the timestamp of the oldest record that the ID's reports need. */
    private long proofMs(ReportedRecord record) {
        return record.timesReported == 1 ? newestMs[record.index] : oldestMs[record.index];
    }

    /** Returns the latest time before which there is a reason to think that the program wasn't running. */
    private long estimateStartMs(List<ReportedRecord> found, LogFiles.Origin log) {
        // Rotated files are often passed newest first, so each file's first ID may be the run's first.
        long firstMs = log.firstIndexes().stream()
                .flatMap(first ->
                        found.stream().filter(record -> record.index >= first).limit(1))
                .mapToLong(this::proofMs)
                .min()
                .orElseThrow();
        long repeatMs = found.stream()
                .filter(record -> oldestMs[record.index] < proofMs(record))
                .mapToLong(this::proofMs)
                .min()
                .orElse(Long.MAX_VALUE);

        boolean startsWithRepeat = repeatMs <= firstMs;
        return startsWithRepeat || isMostlyRepeatedFrom(repeatMs, found) ? repeatMs : firstMs - LONG_PAUSE_MS;
    }

    /** Returns true if the records from this time on are more like a second run than like retries. */
    private boolean isMostlyRepeatedFrom(long repeatMs, List<ReportedRecord> found) {
        Predicate<ReportedRecord> isLater = record -> proofMs(record) >= repeatMs;
        long later = found.stream().filter(isLater).count();
        long repeated = found.stream()
                .filter(isLater.and(record -> oldestMs[record.index] < repeatMs))
                .count();

        long pauseMs = repeatMs
                - found.stream()
                        .mapToLong(record -> isLater.test(record) ? oldestMs[record.index] : newestMs[record.index])
                        .filter(timeMs -> timeMs < repeatMs)
                        .max()
                        .orElse(repeatMs);

        // A single repeat is more likely a retry of the last record than all that a second run has stored.
        boolean followsRestart = pauseMs > (repeated == 1 ? LONG_PAUSE_MS : MIN_RESTART_MS);
        return 2 * repeated >= found.size() || (2 * repeated > later && followsRestart);
    }
}
