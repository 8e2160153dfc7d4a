package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.log.TolerantTopicReader;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.OffsetRanges;

/** Finds records that a group committed past although the program never reported them as processed. */
public final class ReportedProcessedCheck extends ReportedRecordsCheck {
    private final Map<Integer, OffsetRanges> committed;
    private final Findings<ReportedAnomaly> findings =
            new Findings<>(EnumSet.of(ReportedAnomaly.NOT_PROCESSED, ReportedAnomaly.PROCESSED_TWICE));

    private ReportedProcessedCheck(CommittedOffsets commits, ReportedRecords reported, RecordId recordId) {
        super(commits.topic(), reported, recordId);
        this.committed = commits.partitions();
    }

    /**
     * Emits a verdict for each group and topic.
     *
     * @param whyLinesMayBeLost why the program's output may be incomplete, or null if it is known to be complete
     */
    public static List<ReportedVerdict> run(
            Cli.Common common,
            ReportedRecords reported,
            RecordId recordId,
            List<CommittedOffsets> allCommits,
            String whyLinesMayBeLost)
            throws Exception {
        Reader reader = check -> TolerantTopicReader.read(common, check);
        List<ReportedVerdict> verdicts = new ArrayList<>();
        for (CommittedOffsets commits : allCommits) {
            ReportedVerdict verdict = checkGroup(commits, reported, recordId, whyLinesMayBeLost, reader);
            common.emit("said-verdict", verdict.fields().toArray());
            verdicts.add(verdict);
            if (verdict.outcome().interrupted()) {
                break;
            }
        }
        return verdicts;
    }

    static ReportedVerdict checkGroup(
            CommittedOffsets commits,
            ReportedRecords reported,
            RecordId recordId,
            String whyLinesMayBeLost,
            Reader reader)
            throws Exception {
        ReportedProcessedCheck check = new ReportedProcessedCheck(commits, reported, recordId);
        if (reported.count() == 0) {
            check.incomplete.add(reported.describeNoMatches());
        } else {
            reader.read(check);
        }
        return check.verdict(commits.group(), whyLinesMayBeLost);
    }

    private ReportedVerdict verdict(String group, String whyLinesMayBeLost) {
        reported.finishTopic();
        Optional<String> idMismatch = describeIdMismatch();
        if (idMismatch.isPresent()) {
            incomplete.add(idMismatch.get());
        } else {
            reported.all().forEach(this::countRepeatedReports);
        }
        // The check of the next group reuses the same reported records.
        reported.resetLogCounts();

        boolean hasUnreportedRecords = findings.of(ReportedAnomaly.NOT_PROCESSED) > 0;
        if (hasUnreportedRecords && whyLinesMayBeLost != null) {
            incomplete.add(whyLinesMayBeLost);
        }

        boolean isConclusive = incomplete.isEmpty();
        Set<ReportedAnomaly> failed = findings.found(kind -> isConclusive && kind == ReportedAnomaly.NOT_PROCESSED);
        return new ReportedVerdict(outcome(findings, failed, true), topic, group, reported.count());
    }

    private void countRepeatedReports(ReportedRecord record) {
        int extraReports = record.timesReported - record.timesInLog;
        if (record.timesInLog == 0 || extraReports <= 0) {
            return;
        }

        findings.add(
                ReportedAnomaly.PROCESSED_TWICE,
                NO_PARTITION,
                extraReports,
                () -> example(ReportedAnomaly.PROCESSED_TWICE, record));
    }

    @Override
    public long startOf(int partition) {
        return committed.containsKey(partition) ? committed.get(partition).first() : Long.MAX_VALUE;
    }

    @Override
    protected long endOf(int partition, long end) {
        return committed.containsKey(partition)
                ? Math.min(end, committed.get(partition).last() + 1)
                : 0;
    }

    @Override
    boolean isInScope(ConsumerRecord<byte[], Long> record) {
        OffsetRanges offsets = committed.get(record.partition());
        return offsets != null && offsets.contains(record.offset());
    }

    @Override
    void onUnreportedRecord(ConsumerRecord<byte[], Long> record, String displayId) {
        findings.add(
                ReportedAnomaly.NOT_PROCESSED,
                record.partition(),
                1,
                () -> new EventFields()
                        .with("anomaly", ReportedAnomaly.NOT_PROCESSED.field())
                        .with("id", displayId)
                        .with("partition", record.partition())
                        .with("offset", record.offset())
                        .with("in", record.partition())
                        .with("from", record.offset()));
    }
}
