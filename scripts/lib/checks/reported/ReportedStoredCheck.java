package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.log.TolerantTopicReader;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;

/**
 * Checks that the topics contain every record that a program reported as stored.
 *
 * <p>If the program was killed and lost some of its output, fewer records are checked, which can't cause a false
 * positive. A missing record fails the check only if every partition was read up to its confirmed end.
 */
public final class ReportedStoredCheck {
    /** Receives every record in the log that has an ID. Within a partition, the records arrive in offset order. */
    public interface RecordIdListener {
        void record(int partition, String id);
    }

    private final ReportedRecords reported;
    private final RecordId recordId;
    private final Map<TopicPartition, Long> startOffsets;
    private final ReportedRecordsCheck.Reader reader;
    private final RecordIdListener listener;
    private final Findings<ReportedAnomaly> findings =
            new Findings<>(EnumSet.of(ReportedAnomaly.NOT_STORED, ReportedAnomaly.MORE_OFTEN));
    private final Set<String> incompleteReasons = new LinkedHashSet<>();

    /** The reasons why a stored record might not be readable. They matter only if a record is missing. */
    private final Set<String> caveats = new LinkedHashSet<>();

    private boolean isInterrupted;

    ReportedStoredCheck(
            ReportedRecords reported,
            RecordId recordId,
            Map<TopicPartition, Long> startOffsets,
            ReportedRecordsCheck.Reader reader) {
        this(reported, recordId, startOffsets, reader, (partition, id) -> {});
    }

    ReportedStoredCheck(
            ReportedRecords reported,
            RecordId recordId,
            Map<TopicPartition, Long> startOffsets,
            ReportedRecordsCheck.Reader reader,
            RecordIdListener listener) {
        this.reported = reported;
        this.recordId = recordId;
        this.startOffsets = startOffsets;
        this.reader = reader;
        this.listener = listener;
    }

    /**
     * Emits a single verdict for all topics, because the program's output doesn't name each record's topic.
     *
     * @param startOffsets the end offsets before the program started; other partitions are read from the beginning
     */
    public static ReportedVerdict run(
            Cli.Common common,
            ReportedRecords reported,
            RecordId recordId,
            Set<String> topics,
            Map<TopicPartition, Long> startOffsets)
            throws Exception {
        ReportedRecordsCheck.Reader reader = check -> TolerantTopicReader.read(common, check);
        ReportedVerdict verdict = new ReportedStoredCheck(reported, recordId, startOffsets, reader).check(topics);
        common.emit("said-verdict", verdict.fields().toArray());
        return verdict;
    }

    /** Checks a topic that was empty at the start and that only the program wrote to. It doesn't emit the verdict. */
    public static ReportedVerdict run(
            Cli.Common common, ReportedRecords reported, RecordId recordId, String topic, RecordIdListener listener)
            throws Exception {
        ReportedRecordsCheck.Reader reader = check -> TolerantTopicReader.read(common, check);
        return new ReportedStoredCheck(reported, recordId, Map.of(), reader, listener).check(Set.of(topic));
    }

    ReportedVerdict check(Set<String> topics) throws Exception {
        if (reported.count() == 0) {
            incompleteReasons.add(reported.describeNoMatches());
        }

        Set<String> topicsToRead = reported.count() == 0 ? Set.of() : topics;
        List<TopicScan> scans = new ArrayList<>();
        List<String> idMismatches = new ArrayList<>();
        for (String topic : topicsToRead) {
            TopicScan scan = new TopicScan(topic);
            read(scan);
            scans.add(scan);
            scan.describeIdMismatch().ifPresent(idMismatches::add);
        }

        // If no ID matches any record, a misconfigured ID is more likely than the loss of every record.
        boolean isIdMisconfigured = !idMismatches.isEmpty() && countMissing() == reported.count();
        if (isIdMisconfigured) {
            incompleteReasons.addAll(idMismatches);
        }

        if (countMissing() > 0 && incompleteReasons.isEmpty()) {
            for (TopicScan scan : scans) {
                read(new TailScan(scan));
            }
        }

        if (!isIdMisconfigured) {
            reported.all().forEach(this::checkRecord);
        }
        if (findings.of(ReportedAnomaly.NOT_STORED) > 0) {
            incompleteReasons.addAll(caveats);
        }
        return verdict(String.join(", ", topics));
    }

    private void read(TopicScan scan) throws Exception {
        if (isInterrupted) {
            return;
        }

        reader.read(scan);
        reported.finishTopic();
        isInterrupted |= scan.interrupted;
        incompleteReasons.addAll(scan.incomplete);
    }

    private long countMissing() {
        return reported.all().stream().filter(record -> record.timesInLog == 0).count();
    }

    private void checkRecord(ReportedRecord record) {
        if (record.timesInLog == 0) {
            addFinding(ReportedAnomaly.NOT_STORED, 1, record);
        }

        int extraCopies = record.timesInLog - record.timesReported;
        if (extraCopies > 0) {
            addFinding(ReportedAnomaly.MORE_OFTEN, extraCopies, record);
        }
    }

    private void addFinding(ReportedAnomaly anomaly, int count, ReportedRecord record) {
        findings.add(
                anomaly, ReportedRecordsCheck.NO_PARTITION, count, () -> ReportedRecordsCheck.example(anomaly, record));
    }

    private ReportedVerdict verdict(String topicNames) {
        boolean isConclusive = incompleteReasons.isEmpty();
        Set<ReportedAnomaly> failed =
                isConclusive ? findings.found(kind -> kind == ReportedAnomaly.NOT_STORED) : Set.of();
        Verdict.Result result = Verdict.Result.of(!failed.isEmpty(), isConclusive);

        Verdict.Outcome<ReportedAnomaly> outcome =
                new Verdict.Outcome<>(result, findings, failed, List.copyOf(incompleteReasons), isInterrupted);
        return new ReportedVerdict(outcome, topicNames, null, reported.count());
    }

    /** Reads the records that were appended to one topic after the program started. */
    private class TopicScan extends ReportedRecordsCheck {
        TopicScan(String name) {
            super(name, ReportedStoredCheck.this.reported, ReportedStoredCheck.this.recordId);
        }

        @Override
        void onIdentifiedRecord(int partition, String id) {
            listener.record(partition, id);
        }

        @Override
        public long startOf(int partition) {
            return startOffsets.getOrDefault(new TopicPartition(topic, partition), 0L);
        }

        @Override
        public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends)
                throws Exception {
            if (new TopicQuery(admin, topic).isCompacted().orElse(false)) {
                caveats.add(topic + " is compacted: what is missing may have been replaced");
            }
        }

        @Override
        public void expired(int partition, long from, long to) {
            if (to > startOf(partition)) {
                caveats.add("partition " + partition + " of " + topic + " begins at offset " + to
                        + ": what was before is unknown");
            }
        }

        @Override
        public void open(int partition, long from) {
            caveats.add("a transaction is open in partition " + partition + " of " + topic + ", from offset " + from);
        }
    }

    /**
     * Continues where an earlier scan stopped, and waits for more records or for confirmation that the log ends there.
     * A record that only the leader has is above the high watermark, so the earlier scan couldn't see it.
     */
    private final class TailScan extends TopicScan {
        private final TopicScan previous;

        private TailScan(TopicScan previous) {
            super(previous.topic);
            this.previous = previous;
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
