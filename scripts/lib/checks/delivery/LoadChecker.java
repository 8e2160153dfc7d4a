package scripts.lib.checks.delivery;

import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.OffsetRanges;

/**
 * Compares the log of a topic with the offsets that were acknowledged to perf. Each of these is passed once, in order,
 * and is found, or is what it is instead.
 */
public final class LoadChecker extends LogCheck {
    /** A load test's records carry no identity, so its check can't detect the other anomalies. */
    static final Set<Anomaly> ANOMALIES =
            EnumSet.of(Anomaly.LOST, Anomaly.UNSEEN, Anomaly.EXPIRED, Anomaly.INCONSISTENT);

    private final List<String> runs = new ArrayList<>();
    private final NavigableMap<Integer, Part> partitions = new TreeMap<>();
    private final Findings<Anomaly> anomalies = new Findings<>(ANOMALIES);

    private String acks;
    /** Whether as many nodes lost their power as have to have a record. */
    PowerLoss powerLoss = PowerLoss.HARMLESS;

    private boolean open;
    private long failed;
    private long unresolved;
    private long untilMs;
    /** Empty: it may not be asked. */
    private Optional<Boolean> compacted = Optional.of(false);

    private long gaps;
    private String firstGap;

    /** Of a partition: the offsets that were acknowledged, and how far the log was compared with them. */
    private static final class Part {
        private final int partition;
        private final OffsetRanges ranges = new OffsetRanges();
        /** An offset counts as often as it was acknowledged. */
        private long acknowledged;

        private long found;
        private long read;
        /** The offset before which everything has been compared. */
        private long next;
        /** Whether the log is proved to end where it was read to. */
        private boolean ended;

        Part(int partition) {
            this.partition = partition;
        }
    }

    LoadChecker(String topic) {
        this.topic = topic;
    }

    // ---- The ledger ----

    /** @param runAcks who had to have its records; null: unknown, as where several runs differ */
    void addRun(String run, String runAcks) {
        acks = runs.isEmpty() || Objects.equals(acks, runAcks) ? runAcks : null;
        runs.add(run);
    }

    void add(int partition, long first, long last) {
        Part part = part(partition);
        OffsetRanges.Range range = new OffsetRanges.Range(first, last);
        part.acknowledged += range.count();
        countTwice(part, range);
        part.ranges.add(range);
    }

    /**
     * A log gives an offset once. If it was acknowledged twice, to one run or to two, the log was truncated in between,
     * and one of the two records is lost.
     */
    private void countTwice(Part part, OffsetRanges.Range range) {
        long end = range.last() + 1;
        OffsetRanges.Range twice = part.ranges.firstBetween(range.first(), end);
        while (twice != null) {
            count(part, Anomaly.INCONSISTENT, twice);
            twice = part.ranges.firstBetween(twice.last() + 1, end);
        }
    }

    /** Ends a run. Of several ledgers the latest end counts. */
    void ends(long failedSends, long unresolvedSends, long endMs) {
        failed += failedSends;
        unresolved += unresolvedSends;
        untilMs = Math.max(untilMs, endMs);
    }

    /** Notes that a run's ledger has no end: it may still write. */
    void hasNoEnd() {
        open = true;
    }

    @Override
    protected boolean producersEnded() {
        return !open;
    }

    private Part part(int partition) {
        return partitions.computeIfAbsent(partition, Part::new);
    }

    // ---- What is to be read ----

    @Override
    public long startOf(int partition) {
        OffsetRanges ranges = part(partition).ranges;
        return ranges.isEmpty() ? Long.MAX_VALUE : ranges.first();
    }

    @Override
    public long highestOf(int partition) {
        OffsetRanges ranges = part(partition).ranges;
        return ranges.isEmpty() ? -1 : ranges.last();
    }

    @Override
    protected long endOf(int partition, long end) {
        return highestOf(partition) + 1;
    }

    @Override
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) throws Exception {
        compacted(new TopicQuery(admin, topic).isCompacted());
    }

    void compacted(Optional<Boolean> compacted) {
        this.compacted = compacted;
    }

    // ---- What is read ----

    @Override
    public void expired(int partition, long from, long to) {
        Part part = part(partition);
        passedInside(part, from);
        passed(part, to, Anomaly.EXPIRED);
    }

    @Override
    public void reached(int partition, long position) {
        super.reached(partition, position);
        passedInside(part(partition), position);
    }

    @Override
    public void ended(int partition) {
        part(partition).ended = true;
    }

    @Override
    protected void shorter(int partition, long end) {
        super.shorter(partition, end);
        ended(partition);
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> r) {
        boolean knownTime = r.timestampType() == TimestampType.CREATE_TIME;
        record(r.partition(), r.offset(), knownTime ? r.timestamp() : -1);
    }

    /**
     * Takes a record of the log. One that is later than the run has taken the place of one that is gone.
     *
     * @param created by its producer's clock; -1: unknown
     */
    void record(int partition, long offset, long created) {
        Part part = part(partition);
        part.read++;
        passedInside(part, offset);
        if (offset < part.next || !part.ranges.contains(offset)) return;
        if (untilMs > 0 && created > untilMs) {
            passed(part, offset + 1, Anomaly.LOST);
            return;
        }
        part.found++;
        part.next = offset + 1;
    }

    /** Passes what is inside the log: without a record it is lost, unless compaction may have taken it. */
    private void passedInside(Part part, long end) {
        passed(part, end, compacted.orElse(true) ? null : Anomaly.LOST);
    }

    /**
     * Passes all acknowledged offsets before an end: those that were not passed yet have no record.
     *
     * @param what null: a gap that proves nothing
     */
    private void passed(Part part, long end, Anomaly what) {
        if (end <= part.next) return;
        OffsetRanges.Range range = part.ranges.firstBetween(part.next, end);
        while (range != null) {
            if (what == null) {
                countGap(part, range);
            } else {
                count(part, what, range);
            }
            range = part.ranges.firstBetween(range.last() + 1, end);
        }
        part.next = end;
    }

    private void countGap(Part part, OffsetRanges.Range range) {
        gaps += range.count();
        if (firstGap == null) firstGap = "offset " + range.first() + " of partition " + part.partition;
    }

    private void count(Part part, Anomaly what, OffsetRanges.Range range) {
        anomalies.addRange(what, part.partition, range.first(), range.count());
    }

    // ---- The verdict ----

    /** Judges, when everything is read. */
    LoadVerdict verdict() {
        long acknowledged = 0;
        long found = 0;
        long read = 0;
        for (Part part : partitions.values()) {
            passed(part, Long.MAX_VALUE, part.ended ? Anomaly.LOST : Anomaly.UNSEEN);
            acknowledged += part.acknowledged;
            found += part.found;
            read += part.read;
            if (!part.ranges.isEmpty()) {
                anomalies.report(
                        part.partition,
                        new EventFields()
                                .with("acknowledged", part.acknowledged)
                                .with("read", part.read));
            }
        }
        if (acknowledged == 0) incomplete.add(DeliveryVerdict.NOTHING_ACKNOWLEDGED);
        if (gaps > 0) incomplete.add(gapsInWords());
        Set<Anomaly> failing = anomalies.found(EnumSet.of(Anomaly.LOST, Anomaly.INCONSISTENT)::contains);
        long lost = anomalies.of(Anomaly.LOST) + anomalies.of(Anomaly.INCONSISTENT);
        return new LoadVerdict(
                outcome(anomalies, failing, found == acknowledged),
                topic,
                List.copyOf(runs),
                new LoadVerdict.Counts(acknowledged, found, failed, unresolved, read, gaps),
                Diagnosis.diagnoseLoss(lost, acks, powerLoss));
    }

    private String gapsInWords() {
        String found = "the topic has no record at " + Quantity.plain(gaps, "acknowledged offset") + ", starting with "
                + firstGap;
        if (compacted.isPresent()) {
            return found + ", but it is compacted and may have kept only a later record with the same key";
        }
        return found + ", and the check can't rule out compaction without reading the topic's"
                + " configuration (which requires the DESCRIBE_CONFIGS permission)";
    }
}
