package scripts.lib.checks.delivery;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.delivery.ConsumerLedger.GroupCommits;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.OffsetRanges;
import scripts.lib.core.util.OffsetRanges.Range;

/**
 * Compares the offsets that a group committed past in one topic with the offsets that were delivered to its consumers.
 *
 * <p>An undelivered offset doesn't prove that a record was skipped, because the log may contain no record at that
 * offset. The checker therefore reads the undelivered parts of the log. {@link ReusedOffsets} reads the delivered ones.
 */
final class CommitChecker extends LogCheck {
    private final GroupCommits commits;
    private final ConsumerLedger ledger;
    private final String group;
    private final Findings<ConsumerAnomaly> findings = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
    private final Set<String> clients = new TreeSet<>();

    /** The offsets that the group committed past, by partition. */
    private final Map<Integer, OffsetRanges> committed = new TreeMap<>();

    /** The committed offsets that weren't delivered to any of the group's consumers, by partition. */
    private final Map<Integer, OffsetRanges> undelivered = new TreeMap<>();

    /** The committed offsets that may have been delivered only to consumers outside the group, by partition. */
    private final Map<Integer, OffsetRanges> unattributed = new TreeMap<>();

    /** The offsets before the group's starting offset that weren't delivered later either, by partition. */
    private final Map<Integer, OffsetRanges> beforeStart = new TreeMap<>();

    /** An unreliable ledger may lack deliveries or mix up two topics, so its anomalies don't fail the check. */
    private final boolean isLedgerReliable;

    /** Whether a commit that the proxy couldn't fully observe may cover undelivered offsets. */
    private boolean hasUncertainCommit;

    private long neverRead;

    CommitChecker(GroupCommits commits, ConsumerLedger ledger) {
        this.commits = commits;
        this.ledger = ledger;
        group = commits.group;
        topic = commits.topic;
        topicId = commits.topicId;

        boolean isAmbiguous = ledger.hasAmbiguousDeliveries(commits);
        isLedgerReliable = ledger.problems.isEmpty() && !isAmbiguous;
        incomplete.addAll(ledger.problems);
        if (isAmbiguous) {
            incomplete.add("topic " + topic + " was deleted and recreated while the group was reading it");
        }

        commits.confirmed.forEach(this::checkConfirmedCommits);
        commits.uncertain.forEach(this::checkUncertainCommits);
        commits.bypassed.forEach(this::checkBypassedCommits);
        commits.failedLookups.forEach(this::checkFailedLookup);
        commits.startOffsets.forEach(this::checkStartOffset);
    }

    /** Returns a verdict for each group and topic whose consumers connected through a witness proxy. */
    static List<ConsumerVerdict> check(CheckContext context, ConsumerLedger ledger) throws Exception {
        List<ConsumerVerdict> verdicts = new ArrayList<>();
        for (GroupCommits commits : ledger.commits()) {
            CommitChecker checker = new CommitChecker(commits, ledger);
            if (checker.hasNothingToCheck()) {
                continue;
            }
            checker.readLog(check -> TopicReader.readTolerantly(context, check));

            ConsumerVerdict verdict = checker.verdict();
            context.conclude(verdict);
            verdicts.add(verdict);
            if (checker.interrupted) {
                break;
            }
        }
        return verdicts;
    }

    /** Returns true if a group received a record more than once, so that it may also have repeated its output. */
    static boolean hasRedeliveries(ConsumerLedger ledger) {
        return ledger.commits().stream()
                .anyMatch(commits -> new CommitChecker(commits, ledger).findings.of(ConsumerAnomaly.TWICE) > 0);
    }

    /** Returns false if the group read one of the partitions without the proxy. */
    boolean checksAll(Set<Integer> partitions) {
        return committed.keySet().containsAll(partitions);
    }

    boolean hasNothingToCheck() {
        return committed.isEmpty() && !hasUncertainCommit;
    }

    /** Returns true if some offsets weren't delivered. Only the log can show whether they contain records. */
    boolean needsLog() {
        return !undelivered.isEmpty() || !unattributed.isEmpty() || !beforeStart.isEmpty();
    }

    /** Reads as much of the log as the verdict needs. */
    void readLog(RelayCheck.LogSource reader) throws Exception {
        if (needsLog()) {
            reader.readInto(this);
        }

        ReusedOffsets reuse = new ReusedOffsets(commits, ledger);
        if (reuse.needsLog() && !interrupted) {
            reader.readInto(reuse);
            incomplete.addAll(reuse.incomplete);
            interrupted = reuse.interrupted;
        }
    }

    /** Builds the verdict. Call this once, after the log has been read. */
    ConsumerVerdict verdict() {
        committed.forEach((partition, offsets) -> findings.report(
                partition, new EventFields().with("from", offsets.first()).with("to", offsets.last() + 1)));

        Set<ConsumerAnomaly> failed = findings.found(kind -> isLedgerReliable && kind.fails);
        boolean isComplete = findings.of(ConsumerAnomaly.EXPIRED) == 0;
        long committedCount =
                committed.values().stream().mapToLong(OffsetRanges::count).sum();
        return new ConsumerVerdict(
                outcome(findings, failed, isComplete), group, topic, List.copyOf(clients), committedCount, neverRead);
    }

    private void checkConfirmedCommits(int partition, OffsetRanges offsets) {
        List<ConsumerLedger.Consumer> readers = possibleReaders(partition);
        if (readers.isEmpty()) {
            // The group's consumers bypass the proxy, so their deliveries are unknown.
            return;
        }

        readers.stream()
                .filter(consumer -> consumer.groups().contains(group))
                .forEach(consumer -> clients.add(consumer.client()));
        committed.put(partition, offsets);
        OffsetRanges missing = withoutDelivered(partition, offsets);
        if (!missing.isEmpty()) {
            undelivered.put(partition, missing);
        }

        OffsetRanges doubtful =
                new SharedDeliveries(ledger, commits, partition).unattributed().without(missing);
        if (!doubtful.isEmpty()) {
            unattributed.put(partition, doubtful);
        }

        countRedeliveries(partition);
    }

    /** A commit without a response matters only if it covers undelivered offsets. */
    private void checkUncertainCommits(int partition, OffsetRanges offsets) {
        if (withoutDelivered(partition, offsets).isEmpty()) {
            return;
        }

        hasUncertainCommit = true;
        incomplete.add("the group's commit of offset " + (offsets.last() + 1) + " in partition " + partition
                + " has an unknown outcome, because the response was lost");
    }

    /** A client may only be watching the offsets of a group that works elsewhere. */
    private void checkBypassedCommits(int partition, OffsetRanges offsets) {
        OffsetRanges missing = withoutDelivered(partition, offsets);
        if (missing.isEmpty() || possibleReaders(partition).isEmpty()) {
            return;
        }

        hasUncertainCommit = true;
        incomplete.add("a commit or a reset that bypassed the proxy moved the group past offset " + missing.first()
                + " of partition " + partition + ", which the proxy didn't deliver");
    }

    /** The group's previous offset matters only if its consumers use the proxy and didn't receive every record. */
    private void checkFailedLookup(ConsumerLedger.FailedLookup lookup) {
        boolean wasFetched = !possibleReaders(lookup.partition()).isEmpty();
        OffsetRanges offsets = new OffsetRanges();
        offsets.add(lookup.range());

        if (wasFetched && !withoutDelivered(lookup.partition(), offsets).isEmpty()) {
            hasUncertainCommit = true;
            incomplete.add(lookup.describe());
        }
    }

    /**
     * A new group may start after existing records, which isn't an anomaly. But if a partition was added while the
     * group was running, any records that were written before the group discovered the partition count as skipped.
     */
    private void checkStartOffset(int partition, long startOffset) {
        OffsetRanges unread = withoutDelivered(partition, offsetsBefore(startOffset));
        if (unread.isEmpty()) {
            return;
        }

        if (commits.addedPartitions.contains(partition)) {
            committed.computeIfAbsent(partition, p -> new OffsetRanges()).addAll(unread);
            undelivered.computeIfAbsent(partition, p -> new OffsetRanges()).addAll(unread);
        } else {
            beforeStart.put(partition, unread);
        }
    }

    /** Returns the consumers that fetched from the partition and may belong to the group. */
    private List<ConsumerLedger.Consumer> possibleReaders(int partition) {
        return ledger.consumers.stream()
                .filter(consumer -> consumer.mayReadFor(group)
                        && !consumer.deliveredRanges(topic, topicId, partition).isEmpty())
                .toList();
    }

    /** Leaves out the offsets that were delivered to any consumer that may belong to the group. */
    private OffsetRanges withoutDelivered(int partition, OffsetRanges offsets) {
        OffsetRanges delivered = new OffsetRanges();
        ledger.deliveries(commits, partition, consumer -> consumer.mayReadFor(group))
                .forEach(delivered::add);
        return offsets.without(delivered);
    }

    /** Counts repeated deliveries, ignoring consumers that may also have read the records for another group. */
    private void countRedeliveries(int partition) {
        OffsetRanges delivered = new OffsetRanges();
        for (Range range : ledger.deliveries(commits, partition, consumer -> consumer.readsOnlyFor(group))) {
            Range firstOverlap = delivered.firstBetween(range.first(), range.last() + 1);
            long redelivered = range.count() - delivered.add(range);
            if (redelivered != 0) {
                findings.addRange(ConsumerAnomaly.TWICE, partition, firstOverlap.first(), redelivered);
            }
        }
    }

    @Override
    public long startOf(int partition) {
        return offsetsToRead(partition).mapToLong(OffsetRanges::first).min().orElse(Long.MAX_VALUE);
    }

    @Override
    protected long endOf(int partition, long end) {
        return Math.min(
                end,
                offsetsToRead(partition)
                        .mapToLong(offsets -> offsets.last() + 1)
                        .max()
                        .orElse(0));
    }

    private Stream<OffsetRanges> offsetsToRead(int partition) {
        return Stream.of(undelivered.get(partition), unattributed.get(partition))
                .filter(Objects::nonNull);
    }

    /** Makes the check inconclusive if an offset from {@code from} up to {@code to} (exclusive) is unattributed. */
    private void checkAttribution(int partition, long from, long to) {
        if (unattributed.containsKey(partition) && unattributed.get(partition).firstBetween(from, to) != null) {
            incomplete.add("group " + group + " committed records that may have been delivered only to another"
                    + " consumer (give each consumer its own client.id)");
        }
    }

    @Override
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        ends.forEach((partition, logEnd) ->
                countUndelivered(ConsumerAnomaly.AHEAD, partition.partition(), logEnd, Long.MAX_VALUE));

        starts.forEach((partition, logStart) -> {
            OffsetRanges unread = beforeStart.getOrDefault(partition.partition(), new OffsetRanges());
            neverRead += unread.without(offsetsBefore(logStart)).count();
        });
    }

    @Override
    public void expired(int partition, long from, long to) {
        countUndelivered(ConsumerAnomaly.EXPIRED, partition, from, to);
        checkAttribution(partition, from, to);
    }

    @Override
    public void open(int partition, long from) {
        if (endOf(partition, Long.MAX_VALUE) > from) {
            incomplete.add("partition " + partition + " has an open transaction that starts at offset " + from);
        }
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> record) {
        checkAttribution(record.partition(), record.offset(), record.offset() + 1);

        OffsetRanges offsets = undelivered.get(record.partition());
        if (offsets == null || !offsets.contains(record.offset())) {
            return;
        }

        findings.add(
                ConsumerAnomaly.SKIPPED,
                record.partition(),
                1,
                () -> ConsumerAnomaly.SKIPPED
                        .exampleAt(record.partition(), record.offset())
                        .with(
                                "timestamp",
                                Instant.ofEpochMilli(record.timestamp()).toString()));
    }

    /** Counts each undelivered offset between {@code from} (inclusive) and {@code to} (exclusive) as the anomaly. */
    private void countUndelivered(ConsumerAnomaly anomaly, int partition, long from, long to) {
        OffsetRanges offsets = undelivered.getOrDefault(partition, new OffsetRanges());
        Range range = offsets.firstBetween(from, to);
        while (range != null) {
            findings.addRange(anomaly, partition, range.first(), range.count());
            range = offsets.firstBetween(range.last() + 1, to);
        }
    }

    private static OffsetRanges offsetsBefore(long offset) {
        OffsetRanges offsets = new OffsetRanges();
        if (offset > 0) {
            offsets.add(new Range(0, offset - 1));
        }
        return offsets;
    }
}
