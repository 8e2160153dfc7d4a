package scripts.lib.checks.reported;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.log.EndOffsets;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;

/**
 * Checks that the topics contain every record that a program reported as stored.
 *
 * <p>If the program was killed and lost some of its output, fewer records are checked, which can't cause a false
 * positive. A missing record fails the check only if every partition was read up to its confirmed end.
 *
 * <p>If an ID is reported several times, the numbers of lines and records must agree. A difference makes the check
 * incomplete, because it can't tell a lost record from a repeated line.
 */
public final class ReportedStoredCheck {
    /** Receives every record in the log that has an ID. Within a partition, the records arrive in offset order. */
    public interface RecordIdListener {
        void record(int partition, String id);
    }

    private record ReadRecord(int partition, Map<IdEncoding, String> ids) {}

    private final ReportedRecords reported;
    private final RecordId recordId;
    private final EndOffsets startOffsets;
    private final ReportedRecordsCheck.Reader reader;

    /** Is null if the caller doesn't need the IDs. */
    private RecordIdListener listener;

    /** Records with an earlier timestamp belong to another run. */
    private long sinceMs;

    private boolean hasIgnoredRecords;

    /** Is present if nothing says when the program started. */
    private Optional<LogFiles.Origin> undatedLog = Optional.empty();

    private final Findings<ReportedAnomaly> findings = new Findings<>(
            EnumSet.of(ReportedAnomaly.NOT_STORED, ReportedAnomaly.MORE_OFTEN, ReportedAnomaly.FEWER_STORED));
    private final List<TopicScan> scans = new ArrayList<>();
    private final Set<String> incompleteReasons = new LinkedHashSet<>();

    /** The reasons why a stored record might not be readable. They matter only if a record is missing. */
    private final Set<String> caveats = new LinkedHashSet<>();

    /** The reasons why the check can't pass. They don't prevent it from failing because of another record. */
    private final Set<String> doubts = new LinkedHashSet<>();

    /** Whether an ID that the program reported once is in the log more than once. */
    private boolean hasDuplicate;

    private boolean isInterrupted;

    ReportedStoredCheck(
            ReportedRecords reported, RecordId recordId, EndOffsets startOffsets, ReportedRecordsCheck.Reader reader) {
        this.reported = reported;
        this.recordId = recordId;
        this.startOffsets = startOffsets;
        this.reader = reader;
    }

    /**
     * Returns the verdict for a finished log, whose topics may also have the records of earlier runs.
     *
     * @param since when the program started, if the user has said so
     */
    public static ReportedVerdict runOnLog(
            CheckContext context,
            ReportedRecords reported,
            RecordId recordId,
            Set<String> topics,
            LogFiles.Origin log,
            Optional<Instant> since)
            throws Exception {
        ReportedRecordsCheck.Reader reader = check -> TopicReader.readTolerantly(context, check);
        ReportedStoredCheck stored =
                new ReportedStoredCheck(reported, recordId, new EndOffsets(Map.of(), Map.of()), reader);
        return context.conclude(stored.checkLog(topics, log, since));
    }

    /** Returns the verdict for topics that can't have been recreated since the start offsets were fetched. */
    public static ReportedVerdict run(
            CheckContext context,
            ReportedRecords reported,
            RecordId recordId,
            Set<String> topics,
            Map<TopicPartition, Long> startOffsets)
            throws Exception {
        return run(context, reported, recordId, topics, new EndOffsets(startOffsets, Map.of()));
    }

    /**
     * Returns a single verdict for all topics, because the program's output doesn't name each record's topic.
     *
     * @param startOffsets the end offsets before the program started; other partitions are read from the beginning
     */
    public static ReportedVerdict run(
            CheckContext context,
            ReportedRecords reported,
            RecordId recordId,
            Set<String> topics,
            EndOffsets startOffsets)
            throws Exception {
        ReportedRecordsCheck.Reader reader = check -> TopicReader.readTolerantly(context, check);
        ReportedVerdict verdict = new ReportedStoredCheck(reported, recordId, startOffsets, reader).check(topics);
        return context.conclude(verdict);
    }

    /** Checks a topic that was empty at the start and that only the program wrote to. It doesn't emit the verdict. */
    public static ReportedVerdict run(
            CheckContext context, ReportedRecords reported, RecordId recordId, String topic, RecordIdListener listener)
            throws Exception {
        ReportedRecordsCheck.Reader reader = check -> TopicReader.readTolerantly(context, check);
        EndOffsets emptyTopic = new EndOffsets(Map.of(), Map.of());
        ReportedStoredCheck stored = new ReportedStoredCheck(reported, recordId, emptyTopic, reader);
        stored.listener = listener;
        return stored.check(Set.of(topic));
    }

    ReportedVerdict checkLog(Set<String> topics, LogFiles.Origin log, Optional<Instant> since) throws Exception {
        sinceMs = since.map(Instant::toEpochMilli).orElse(0L);
        undatedLog = since.isPresent() ? Optional.empty() : Optional.of(log);
        return check(topics);
    }

    ReportedVerdict check(Set<String> topics) throws Exception {
        incompleteReasons.addAll(reported.partlyReadReasons());
        incompleteReasons.addAll(reported.destroyedLineReasons());
        if (reported.count() == 0) {
            incompleteReasons.add(reported.describeNoMatches());
            return verdict(topics);
        }

        for (String topic : topics) {
            TopicScan scan = new TopicScan(topic, new TopicMatches(reported, recordId));
            read(scan);
            scans.add(scan);
        }

        // If no ID matches any record, a misconfigured ID is more likely than the loss of every record.
        boolean isIdMisconfigured = scans.stream().noneMatch(scan -> scan.matches.hasMatches())
                && scans.stream().anyMatch(scan -> scan.matches.isIdMismatch());
        if (isIdMisconfigured) {
            for (TopicScan scan : scans) {
                scan.describeIdMismatch(this::read).ifPresent(incompleteReasons::add);
            }
        } else if (!isEveryTopicUnreadable()) {
            readTailsIfRecordsAreMissing();
            if (hasIgnoredRecords && scans.stream().noneMatch(scan -> scan.matches.hasMatches())) {
                caveats.add("every record's timestamp is before --since, so either all records are lost, the time is"
                        + " wrong, or the program sets old timestamps");
            }
            compareCounts();
            checkTopics();
            undatedLog.ifPresent(this::checkAges);
        }

        if (listener != null) {
            scans.forEach(TopicScan::notifyListener);
        }
        return verdict(topics);
    }

    /** A copy in another topic, such as a dead-letter topic, must not make up for a missing record. */
    private void checkTopics() {
        List<TopicScan> holders =
                scans.stream().filter(scan -> scan.matches.hasMatches()).toList();
        for (ReportedRecord record : reported.all()) {
            List<String> topics = holders.stream()
                    .filter(scan -> scan.matches.count(record) > 0)
                    .map(scan -> scan.topic)
                    .toList();
            boolean isInRightTopic = reported.intendedTopics.isEmpty()
                    ? topics.size() == holders.size()
                    : !Collections.disjoint(topics, reported.intendedTopics);

            if (!topics.isEmpty() && !isInRightTopic) {
                String advice = reported.intendedTopics.isEmpty()
                        ? ", which may be the wrong topic (name the right ones with --topic)"
                        : " and not in " + String.join(" or ", reported.intendedTopics);
                doubts.add("some reported IDs, such as " + ReportedRecords.abbreviate(record.id) + ", are only in "
                        + String.join(" and ", topics) + advice);
                return;
            }
        }
    }

    private void checkAges(LogFiles.Origin log) {
        long lastRecordMs = scans.stream()
                .mapToLong(scan -> scan.earlierRuns.lastRecordMs())
                .max()
                .orElse(0);
        for (TopicScan scan : scans) {
            scan.earlierRuns.describeDoubt(scan.topic, log, lastRecordMs).ifPresent(doubts::add);
        }
    }

    /** If no topic could be read, for example because of a typo in its name, no record counts as missing. */
    private boolean isEveryTopicUnreadable() {
        return !scans.isEmpty()
                && scans.stream().allMatch(scan -> !scan.incomplete.isEmpty() && !scan.matches.hasMatches());
    }

    private void read(LogCheck scan) throws Exception {
        if (isInterrupted) {
            return;
        }

        reader.read(scan);
        isInterrupted |= scan.interrupted;
        incompleteReasons.addAll(scan.incomplete);
    }

    private void readTailsIfRecordsAreMissing() throws Exception {
        boolean isMirrored = isMirrored();
        boolean lacksRecords =
                reported.all().stream().anyMatch(record -> countInLog(record, isMirrored) < record.timesReported);
        if (lacksRecords && incompleteReasons.isEmpty()) {
            for (TopicScan scan : scans) {
                read(new TailScan(scan));
            }
        }
    }

    /** Returns true if the program writes a record to several topics and reports it only once. */
    private boolean isMirrored() {
        return scans.size() > 1
                && reported.all().stream().anyMatch(record -> {
                    int total = countInAllTopics(record);
                    return total > record.timesReported && total > countInBestTopic(record);
                });
    }

    /** The copies of a mirrored record count once, so that they can't make up for a lost record. */
    private int countInLog(ReportedRecord record, boolean isMirrored) {
        return isMirrored ? countInBestTopic(record) : countInAllTopics(record);
    }

    private int countInAllTopics(ReportedRecord record) {
        return scans.stream().mapToInt(scan -> scan.matches.count(record)).sum();
    }

    private int countInBestTopic(ReportedRecord record) {
        return scans.stream().mapToInt(scan -> scan.matches.count(record)).max().orElse(0);
    }

    private void compareCounts() {
        boolean isMirrored = isMirrored();
        RepeatedIds repeatedIds = new RepeatedIds();
        for (ReportedRecord record : reported.all()) {
            int inLog = countInLog(record, isMirrored);
            if (inLog == 0) {
                addMissingRecord(record);
            } else if (inLog < record.timesReported) {
                addFinding(ReportedAnomaly.FEWER_STORED, record.timesReported - inLog, record);
                repeatedIds.addShortage(record, inLog);
            } else if (inLog > record.timesReported) {
                addFinding(ReportedAnomaly.MORE_OFTEN, inLog - record.timesReported, record);
                if (record.timesReported > 1) {
                    repeatedIds.addSurplus(record, inLog);
                } else {
                    hasDuplicate = true;
                }
            } else if (inLog > 1 && reported.guarantee.forbidsDuplicates()) {
                doubts.add(
                        "some IDs are reported and stored more than once, so they are either duplicates or not unique");
            }
        }

        repeatedIds
                .describe(
                        "either records are lost or the program reports a record more than once",
                        "duplicates or older records may hide a loss")
                .ifPresent(doubts::add);
        if (findings.of(ReportedAnomaly.FEWER_STORED) > 0) {
            doubts.addAll(caveats);
        }
        if (findings.of(ReportedAnomaly.NOT_STORED) > 0) {
            incompleteReasons.addAll(caveats);
            checkRecordsWithoutId();
        }
    }

    private void addMissingRecord(ReportedRecord record) {
        for (TopicScan scan : scans) {
            if (scan.matches.isInOtherEncoding(record)) {
                doubts.add(scan.describeMixedEncodings());
                return;
            }
            if (scan.matches.isStartOfLongerId(record)) {
                doubts.add("line " + record.firstLineNumber + " of the program's output has no line break, so its ID "
                        + ReportedRecords.abbreviate(record.id) + " may be cut off");
                return;
            }
        }
        addFinding(ReportedAnomaly.NOT_STORED, 1, record);
    }

    /** A loss is certain only if more records are missing than the records without an ID could account for. */
    private void checkRecordsWithoutId() {
        List<TopicScan> affected = scans.stream()
                .filter(scan -> scan.matches.hasMatches() && scan.matches.recordsWithoutId() > 0)
                .toList();
        long withoutId = affected.stream()
                .mapToLong(scan -> scan.matches.recordsWithoutId())
                .sum();
        if (withoutId >= findings.of(ReportedAnomaly.NOT_STORED)) {
            affected.forEach(scan -> incompleteReasons.add(scan.describeRecordsWithoutId()));
        }
    }

    private void addFinding(ReportedAnomaly anomaly, int count, ReportedRecord record) {
        findings.add(
                anomaly, ReportedRecordsCheck.NO_PARTITION, count, () -> ReportedRecordsCheck.example(anomaly, record));
    }

    private ReportedVerdict verdict(Set<String> topics) {
        boolean isConclusive = incompleteReasons.isEmpty();
        boolean failsOnCopies = reported.guarantee.forbidsDuplicates() && hasDuplicate && doubts.isEmpty();
        Set<ReportedAnomaly> failed = findings.found(kind -> isConclusive
                && (kind == ReportedAnomaly.NOT_STORED || (failsOnCopies && kind == ReportedAnomaly.MORE_OFTEN)));
        Result result = Result.of(!failed.isEmpty(), isConclusive && doubts.isEmpty());
        incompleteReasons.addAll(doubts);

        Verdict.Outcome<ReportedAnomaly> outcome =
                new Verdict.Outcome<>(result, findings, failed, List.copyOf(incompleteReasons), isInterrupted);
        return new ReportedVerdict(outcome, String.join(", ", topics), null, reported.count());
    }

    /** Reads the records that were appended to one topic after the program started. */
    private class TopicScan extends ReportedRecordsCheck {
        /** The listener gets the IDs after the scan, because their encoding isn't known until then. */
        private final List<ReadRecord> recordsForListener = new ArrayList<>();

        private final EarlierRuns earlierRuns = new EarlierRuns(reported);

        TopicScan(String name, TopicMatches matches) {
            super(name, matches);
            topicId = startOffsets.requiredTopicId(name);
        }

        @Override
        ReportedRecordsCheck repeatWith(TopicMatches otherMatches) {
            return new TopicScan(topic, otherMatches);
        }

        @Override
        void onRecord(int partition, long offset, long timestampMs, RecordContent content) {
            if (timestampMs >= 0 && timestampMs < sinceMs) {
                hasIgnoredRecords = true;
                return;
            }

            matches.add(content).ifPresent(record -> earlierRuns.add(record, timestampMs));
            if (startOffsets.isUnknown(new TopicPartition(topic, partition))) {
                doubts.add("partition " + partition + " of " + topic + " was unavailable when the program started, so"
                        + " older records may hide a loss");
            }
            if (listener != null) {
                recordsForListener.add(new ReadRecord(partition, recordId.readings(content)));
            }
        }

        void notifyListener() {
            for (ReadRecord record : recordsForListener) {
                String id = record.ids.get(matches.encoding());
                if (id != null) {
                    listener.record(record.partition, id);
                }
            }
        }

        @Override
        public long startOf(int partition) {
            return startOffsets.firstNewOffset(new TopicPartition(topic, partition));
        }

        @Override
        public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends)
                throws Exception {
            Optional<Boolean> isCompacted = new TopicQuery(admin, topic).isCompacted();
            if (isCompacted.isEmpty()) {
                caveats.add("the cleanup policy of " + topic + " could not be read, so compaction may have removed"
                        + " the missing records");
            } else if (isCompacted.get()) {
                caveats.add(topic + " is compacted, so later records may have replaced the missing ones");
            }
        }

        @Override
        public void expired(int partition, long from, long to) {
            if (to > startOf(partition)) {
                caveats.add("partition " + partition + " of " + topic + " begins at offset " + to
                        + ", so the earlier records could not be checked");
            }
        }

        @Override
        public void open(int partition, long from) {
            caveats.add("partition " + partition + " of " + topic + " has an open transaction that"
                    + " starts at offset " + from);
        }
    }

    /**
     * Continues where an earlier scan stopped, and waits for more records or for confirmation that the log ends there.
     * A record that only the leader has is above the high watermark, so the earlier scan couldn't see it.
     */
    private final class TailScan extends TopicScan {
        private final TopicScan previous;

        private TailScan(TopicScan previous) {
            super(previous.topic, previous.matches);
            this.previous = previous;
        }

        @Override
        void onRecord(int partition, long offset, long timestampMs, RecordContent content) {
            previous.onRecord(partition, offset, timestampMs, content);
        }

        @Override
        public long startOf(int partition) {
            return previous.position(partition);
        }

        @Override
        public long highestOf(int partition) {
            return previous.position(partition);
        }

        @Override
        public void expired(int partition, long from, long to) {
            // The earlier scan has already checked the log start offset.
        }

        @Override
        public void ended(int partition) {
            // This scan asks for an offset beyond the known end, so reaching the end doesn't indicate truncation.
        }
    }
}
