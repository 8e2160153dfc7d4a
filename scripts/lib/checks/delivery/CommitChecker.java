package scripts.lib.checks.delivery;

import java.time.Instant;
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.TolerantTopicReader;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.OffsetRanges;
import scripts.lib.core.util.OffsetRanges.Range;

/**
 * Compares what a group committed past in a topic with what its consumers were delivered. The log is read only where
 * something was not: there may be no record.
 */
final class CommitChecker extends LogCheck {
    private final String group;
    private final Findings<ConsumerAnomaly> findings = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
    private final Set<String> clients = new TreeSet<>();
    /** By partition, what was committed past. */
    private final Map<Integer, OffsetRanges> committed = new TreeMap<>();
    /** By partition, what of that was delivered to nobody. */
    private final Map<Integer, OffsetRanges> undelivered = new TreeMap<>();

    /** By partition, what was before the group began, and was not delivered to it later. */
    private final Map<Integer, OffsetRanges> before = new TreeMap<>();

    private final boolean isWhole;
    /** Whether it may have committed past something that was not delivered. */
    private boolean hasDoubt;

    private long neverRead;

    CommitChecker(ConsumerLedger.Committed committed, ConsumerLedger ledger) {
        group = committed.group;
        topic = committed.topic;
        topicId = committed.topicId;
        boolean isMixed = ledger.mixes(committed);
        isWhole = ledger.gaps.isEmpty() && !isMixed;
        incomplete.addAll(ledger.gaps);
        if (isMixed) {
            incomplete.add("topic " + topic + " was deleted and made again while the group read it");
        }
        committed.partitions.forEach((partition, offsets) -> compare(partition, offsets, ledger.consumers));
        committed.uncertain.forEach((partition, offsets) -> {
            if (offsets.without(delivered(partition, ledger.consumers)).isEmpty()) {
                return;
            }
            hasDoubt = true;
            incomplete.add("whether the group committed offset " + (offsets.last() + 1) + " of partition " + partition
                    + " is unknown, as the answer got lost");
        });
        committed.began.forEach((partition, offset) -> {
            OffsetRanges never = before(offset).without(delivered(partition, ledger.consumers));
            if (never.isEmpty()) {
                return;
            }
            if (committed.added.contains(partition)) {
                passOver(partition, never);
            } else {
                before.put(partition, never);
            }
        });
    }

    private static OffsetRanges before(long offset) {
        OffsetRanges before = new OffsetRanges();
        if (offset > 0) {
            before.add(new Range(0, offset - 1));
        }
        return before;
    }

    /** Takes what was written to a new partition before the group noticed it: its members go on behind that. */
    private void passOver(int partition, OffsetRanges offsets) {
        for (Map<Integer, OffsetRanges> passed : List.of(committed, undelivered)) {
            passed.computeIfAbsent(partition, p -> new OffsetRanges()).addAll(offsets);
        }
    }

    /** Returns whether there is nothing to judge. */
    boolean isEmpty() {
        return committed.isEmpty() && !hasDoubt;
    }

    /** Returns whether something was not delivered, so that the log has to say whether there is a record. */
    boolean isToBeRead() {
        return !undelivered.isEmpty() || !before.isEmpty();
    }

    /** Emits a verdict for each group and topic of which consumers passed the witnesses. */
    static List<ConsumerVerdict> check(Cli.Common common, ConsumerLedger ledger) throws Exception {
        List<ConsumerVerdict> verdicts = new ArrayList<>();
        for (ConsumerLedger.Committed committed : ledger.committed()) {
            CommitChecker check = new CommitChecker(committed, ledger);
            if (check.isEmpty()) {
                continue;
            }
            if (check.isToBeRead()) {
                TolerantTopicReader.read(common, check);
            }
            ConsumerVerdict verdict = check.verdict();
            common.emit("consumer-verdict", verdict.fields().toArray());
            verdicts.add(verdict);
            if (check.interrupted) {
                break;
            }
        }
        return verdicts;
    }

    // ---- The ledger ----

    private void compare(int partition, OffsetRanges offsets, List<ConsumerLedger.Consumer> consumers) {
        boolean hasAsked = false;
        for (ConsumerLedger.Consumer consumer : consumers) {
            if (consumer.delivered(topic, topicId, partition).isEmpty() || !consumer.mayReadFor(group)) {
                continue;
            }
            hasAsked = true;
            if (consumer.groups().contains(group)) {
                clients.add(consumer.client());
            }
        }
        if (!hasAsked) {
            return; // its consumers do not pass the witness
        }
        committed.put(partition, offsets);
        OffsetRanges rest = offsets.without(delivered(partition, consumers));
        if (!rest.isEmpty()) {
            undelivered.put(partition, rest);
        }
        countRepeated(partition, consumers);
    }

    /** Returns what the group was delivered, or may have been. */
    private OffsetRanges delivered(int partition, List<ConsumerLedger.Consumer> consumers) {
        OffsetRanges delivered = new OffsetRanges();
        for (ConsumerLedger.Consumer consumer : consumers) {
            if (!consumer.mayReadFor(group)) {
                continue;
            }
            for (Range range : consumer.delivered(topic, topicId, partition)) {
                if (range.count() > 0) {
                    delivered.add(range);
                }
            }
        }
        return delivered;
    }

    /** Counts what the group was delivered again: only of consumers that read for no other. */
    private void countRepeated(int partition, List<ConsumerLedger.Consumer> consumers) {
        OffsetRanges delivered = new OffsetRanges();
        for (ConsumerLedger.Consumer consumer : consumers) {
            if (!consumer.readsOnlyFor(group)) {
                continue;
            }
            for (Range range : consumer.delivered(topic, topicId, partition)) {
                Range again = delivered.firstBetween(range.first(), range.last() + 1);
                long repeated = range.count() == 0 ? 0 : range.count() - delivered.add(range);
                if (repeated == 0) {
                    continue;
                }
                findings.add(
                        ConsumerAnomaly.TWICE,
                        partition,
                        repeated,
                        () -> example(ConsumerAnomaly.TWICE, partition, again.first()));
            }
        }
    }

    private static EventFields example(ConsumerAnomaly anomaly, int partition, long offset) {
        return new EventFields()
                .with("anomaly", anomaly.field())
                .with("partition", partition)
                .with("offset", offset);
    }

    // ---- The log ----

    @Override
    public long startOf(int partition) {
        return undelivered.containsKey(partition) ? undelivered.get(partition).first() : Long.MAX_VALUE;
    }

    @Override
    protected long endOf(int partition, long end) {
        return undelivered.containsKey(partition)
                ? Math.min(end, undelivered.get(partition).last() + 1)
                : 0;
    }

    @Override
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        ends.forEach((p, end) -> count(ConsumerAnomaly.AHEAD, p.partition(), end, Long.MAX_VALUE));
        starts.forEach((p, start) -> neverRead += before.getOrDefault(p.partition(), new OffsetRanges())
                .without(before(start))
                .count());
    }

    @Override
    public void expired(int partition, long from, long to) {
        count(ConsumerAnomaly.EXPIRED, partition, from, to);
    }

    @Override
    public void open(int partition, long from) {
        if (endOf(partition, Long.MAX_VALUE) > from) {
            incomplete.add("a transaction is open in partition " + partition + ", from offset " + from);
        }
    }

    /** Counts the offsets between these that nobody was delivered. */
    private void count(ConsumerAnomaly anomaly, int partition, long from, long to) {
        OffsetRanges offsets = undelivered.getOrDefault(partition, new OffsetRanges());
        for (Range range = offsets.firstBetween(from, to);
                range != null;
                range = offsets.firstBetween(range.last() + 1, to)) {
            long first = range.first();
            findings.add(anomaly, partition, range.count(), () -> example(anomaly, partition, first));
        }
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> r) {
        OffsetRanges offsets = undelivered.get(r.partition());
        if (offsets == null || !offsets.contains(r.offset())) {
            return;
        }
        findings.add(
                ConsumerAnomaly.SKIPPED,
                r.partition(),
                1,
                () -> example(ConsumerAnomaly.SKIPPED, r.partition(), r.offset())
                        .with("timestamp", Instant.ofEpochMilli(r.timestamp()).toString()));
    }

    // ---- The verdict ----

    /** Judges, when everything is read; to be asked once. */
    ConsumerVerdict verdict() {
        committed.forEach((partition, offsets) -> findings.report(
                partition, new EventFields().with("from", offsets.first()).with("to", offsets.last() + 1)));
        Set<ConsumerAnomaly> failed = findings.found(kind -> isWhole && kind.fails);
        long offsets =
                committed.values().stream().mapToLong(OffsetRanges::count).sum();
        return new ConsumerVerdict(
                outcome(findings, failed, findings.of(ConsumerAnomaly.EXPIRED) == 0),
                group,
                topic,
                List.copyOf(clients),
                offsets,
                neverRead);
    }
}
