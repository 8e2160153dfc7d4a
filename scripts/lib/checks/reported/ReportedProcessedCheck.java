package scripts.lib.checks.reported;

import java.util.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.log.TolerantTopicReader;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.OffsetRanges;

/** Looks in a topic for records that a group has committed, and that a program does not say to be processed. */
public final class ReportedProcessedCheck extends ReportedRecordsCheck {
    private final Map<Integer, OffsetRanges> committed;
    private final Findings<ReportedAnomaly> findings =
            new Findings<>(EnumSet.of(ReportedAnomaly.NOT_PROCESSED, ReportedAnomaly.PROCESSED_TWICE));

    private ReportedProcessedCheck(CommittedOffsets group, ReportedRecords said, RecordId id) {
        super(group.topic(), said, id);
        committed = group.partitions();
    }

    /**
     * Emits a verdict for each group and topic.
     *
     * @param whyLinesMayBeLost null: all lines are there that the program has printed
     */
    public static List<ReportedVerdict> of(
            Cli.Common common,
            ReportedRecords said,
            RecordId id,
            List<CommittedOffsets> groups,
            String whyLinesMayBeLost)
            throws Exception {
        List<ReportedVerdict> verdicts = new ArrayList<>();
        for (CommittedOffsets group : groups) {
            ReportedVerdict verdict =
                    check(group, said, id, whyLinesMayBeLost, check -> TolerantTopicReader.read(common, check));
            common.emit("said-verdict", verdict.fields().toArray());
            verdicts.add(verdict);
            if (verdict.outcome().interrupted()) {
                break;
            }
        }
        return verdicts;
    }

    static ReportedVerdict check(
            CommittedOffsets group, ReportedRecords said, RecordId id, String whyLinesMayBeLost, Reader reader)
            throws Exception {
        ReportedProcessedCheck check = new ReportedProcessedCheck(group, said, id);
        if (said.count() == 0) {
            check.incomplete.add(said.whyNothing());
        } else {
            reader.read(check);
        }
        return check.verdict(group.group(), whyLinesMayBeLost);
    }

    private ReportedVerdict verdict(String group, String whyLinesMayBeLost) {
        said.endTopic();
        Optional<String> elsewhere = whyNoneIsKnown();
        elsewhere.ifPresent(incomplete::add);
        if (elsewhere.isEmpty()) {
            said.all().forEach(this::countTwice);
        }
        said.forgetFound();
        boolean isMissing = findings.of(ReportedAnomaly.NOT_PROCESSED) > 0;
        if (isMissing && whyLinesMayBeLost != null) {
            incomplete.add(whyLinesMayBeLost);
        }
        boolean isProved = incomplete.isEmpty();
        Set<ReportedAnomaly> failed = findings.found(kind -> isProved && kind == ReportedAnomaly.NOT_PROCESSED);
        return new ReportedVerdict(outcome(findings, failed, true), topic, group, said.count());
    }

    private void countTwice(ReportedRecords.ReportedRecord one) {
        int more = one.found == 0 ? 0 : one.times - one.found;
        if (more <= 0) {
            return;
        }
        findings.add(
                ReportedAnomaly.PROCESSED_TWICE,
                -1,
                more,
                () -> ReportedStoredCheck.example(ReportedAnomaly.PROCESSED_TWICE, one));
    }

    // ---- The log ----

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
    boolean isMeant(ConsumerRecord<byte[], Long> record) {
        OffsetRanges offsets = committed.get(record.partition());
        return offsets != null && offsets.contains(record.offset());
    }

    @Override
    void notSaid(ConsumerRecord<byte[], Long> record, String id) {
        findings.add(
                ReportedAnomaly.NOT_PROCESSED,
                record.partition(),
                1,
                () -> new EventFields()
                        .with("anomaly", ReportedAnomaly.NOT_PROCESSED.field())
                        .with("id", id)
                        .with("partition", record.partition())
                        .with("offset", record.offset())
                        .with("in", record.partition())
                        .with("from", record.offset()));
    }
}
