package scripts.lib.checks.delivery;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.*;
import java.util.function.Supplier;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.OffsetRanges;

/** What a delivery check has found so far: of each partition, and of all. */
final class DeliveryFindings {
    private final List<FaultWindow> faults;
    private final Findings<Anomaly> anomalies = new Findings<>(EnumSet.allOf(Anomaly.class));
    private final Map<FaultWindow, Long> byFault = new LinkedHashMap<>();
    private final List<PartitionLog> partitions = new ArrayList<>();
    private final Set<Anomaly> failed = EnumSet.noneOf(Anomaly.class);
    private int leaderEpoch;
    private long time;
    private final LongSummaryStatistics lossTimesMs = new LongSummaryStatistics();

    /** What is known of a partition's log. */
    static final class PartitionLog {
        long acknowledged;
        long read;
        /** The first acknowledged offset that has no record. */
        long firstGap = Long.MAX_VALUE;
        /** Between these offsets, it is not known whether what is at none was aborted. */
        long[] unknownGaps = {0, 0};
        /** Whether the log is proved to end where it was read to. */
        boolean ended;

        private final OffsetRanges expired = new OffsetRanges();
        private long compactedTo;

        boolean isUnknownGap(long offset) {
            return offset >= Math.max(unknownGaps[0], firstGap) && offset < unknownGaps[1];
        }

        /** Notes that an offset without a record may have been compacted away, and each one before it. */
        void compact(long offset) {
            compactedTo = Math.max(compactedTo, offset + 1);
        }

        void expire(long from, long to) {
            expired.add(new OffsetRanges.Range(from, to - 1));
        }

        boolean isExpired(long offset) {
            return offset < compactedTo || expired.contains(offset);
        }
    }

    /** What is known of a record beside its place. */
    record Moment(int leaderEpoch, long time) {}

    /** @param faults by their beginning */
    DeliveryFindings(List<FaultWindow> faults) {
        this.faults = faults;
    }

    PartitionLog partition(int partition) {
        while (partitions.size() <= partition) partitions.add(new PartitionLog());
        return partitions.get(partition);
    }

    /** Sets what is known of the record, or of the acknowledgement, that is looked at next. */
    void lookAt(int leaderEpoch, long time) {
        this.leaderEpoch = leaderEpoch;
        this.time = time;
    }

    /** Returns what is known of the record that is looked at, for a look at it later. */
    Moment moment() {
        return new Moment(leaderEpoch, time);
    }

    void lookAt(Moment moment) {
        lookAt(moment.leaderEpoch, moment.time);
    }

    /** Counts an anomaly of a producer's record. */
    void found(Anomaly anomaly, ProducerLedger ledger, int seq, int partition, long offset) {
        // Of a witnessed client, a copy may also be an equal record, or one that the program has sent again by itself.
        boolean isNumbered = ledger.witnessed == null;
        // Where a client may have written copies, another record at the offset of one is no loss of the others.
        boolean isOfCopy = anomaly == Anomaly.INCONSISTENT && ledger.mayHaveCopies();
        if (anomaly.fails(ledger.idempotent && isNumbered) && !isOfCopy) failed.add(anomaly);
        if (anomaly == Anomaly.LOST && time >= 0) lossTimesMs.accept(time);
        add(anomaly, () -> ledger.prefix + seq, seq, partition, offset);
    }

    /** Counts a record that no producer ever attempted. */
    void phantom(byte[] key, int seq, int partition, long offset) {
        failed.add(Anomaly.PHANTOM);
        add(Anomaly.PHANTOM, () -> new String(key, StandardCharsets.UTF_8), seq, partition, offset);
    }

    private void add(Anomaly anomaly, Supplier<String> identity, int seq, int partition, long offset) {
        FaultWindow fault = FaultWindow.around(time, faults);
        if (fault != null) byFault.merge(fault, 1L, Long::sum);
        anomalies.add(anomaly, partition, 1, () -> {
            EventFields fields = new EventFields()
                    .with("anomaly", anomaly.field())
                    .with("identity", identity.get())
                    .with("seq", seq)
                    .with("partition", partition)
                    .with("offset", offset);
            if (leaderEpoch >= 0) fields.with("leaderEpoch", leaderEpoch);
            if (time >= 0) fields.with("timestamp", Instant.ofEpochMilli(time).toString());
            return fault == null ? fields : fields.with("fault", fault.fields("sinceMs", time - fault.at()));
        });
    }

    /** Makes all duplicates fail the check, and adds some that were recognized only by their contents. */
    void failOnDuplicates(long furtherDuplicates) {
        anomalies.count(Anomaly.DUPLICATE, furtherDuplicates);
        if (of(Anomaly.DUPLICATE) > 0) {
            failed.add(Anomaly.DUPLICATE);
        }
    }

    Set<Anomaly> failed() {
        return failed;
    }

    long of(Anomaly anomaly) {
        return anomalies.of(anomaly);
    }

    LongSummaryStatistics lossTimesMs() {
        return lossTimesMs;
    }

    Map<FaultWindow, Long> byFault() {
        return byFault;
    }

    /** Returns what was found, with a report of each partition. */
    Findings<Anomaly> report() {
        for (int p = 0; p < partitions.size(); p++) {
            PartitionLog log = partitions.get(p);
            anomalies.report(
                    p, new EventFields().with("acknowledged", log.acknowledged).with("read", log.read));
        }
        return anomalies;
    }
}
