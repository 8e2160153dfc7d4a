package scripts.lib.checks.processing;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.clients.group.GroupOffsets;
import scripts.lib.clients.group.ProcessingMode;

/** Compares a topic with what a group processed and committed of it, by the definitions of docs/reference/checks.md. */
public final class ProcessingChecker extends LogCheck {
    private final GroupLedger ledger;
    private final Map<TopicPartition, Long> committed;
    /** Null: the mode has no output. */
    private final OutputLog output;

    private final Findings<ProcessingAnomaly> findings;
    private final Map<Integer, LogSweep> sweeps = new HashMap<>();
    private final Map<Integer, PartitionHistory> histories = new HashMap<>();
    /** Partitions of which the log is proved to end where it was read to. */
    private final Set<Integer> ended = new HashSet<>();
    /** The epochs of the records before the committed offsets, where they are known. */
    private Map<TopicPartition, Integer> committedEpochs = Map.of();
    /** The group's offsets when the ledger had been read: it may still work. */
    private Map<TopicPartition, Long> committedLater;

    private boolean compacted;
    private long records;
    private long processed;
    private long behind;
    /** Records that others have committed past, and not these members. */
    private long ofOthers;

    private long unclear;

    /** @param committed the group's offsets now  @param output what its output topic has; null: it has none */
    ProcessingChecker(GroupLedger ledger, Map<TopicPartition, Long> committed, OutputLog output) {
        this.ledger = ledger;
        this.committed = committed;
        committedLater = committed;
        this.output = output;
        findings = output == null ? new Findings<>(EnumSet.allOf(ProcessingAnomaly.class)) : output.findings;
        topic = ledger.head.topic();
    }

    /** Returns the ledgers of each group and topic. */
    public static Collection<List<File>> byGroup(List<File> files) throws IOException {
        Map<List<String>, List<File>> byGroup = new LinkedHashMap<>();
        for (File file : files) {
            GroupLedger.Head head = GroupLedger.headOf(file);
            byGroup.computeIfAbsent(List.of(head.group(), head.topic()), g -> new ArrayList<>())
                    .add(file);
        }
        return byGroup.values();
    }

    /** Reads the ledgers of a group and its topics, and returns the verdict. */
    public static ProcessingVerdict check(CheckContext context, List<File> files) throws Exception {
        GroupLedger.Head head = GroupLedger.headOf(files.get(0));
        // First the offsets, then the ledger: a group that still works notes what it processed before it commits.
        Map<TopicPartition, Long> committed;
        Map<TopicPartition, Integer> epochs;
        TopicQuery topic;
        try (Admin admin = context.connection().admin()) {
            topic = new TopicQuery(admin, head.topic());
            topic.require(context.connection());
            committed = offsets(admin, head);
            epochs = epochs(admin, head, committed);
        }
        GroupLedger ledger = GroupLedger.read(files, topic.id());
        OutputLog output = null;
        if (head.mode().hasOutput()) {
            output = new OutputLog(ledger);
            TopicReader.read(context, output);
        }
        ProcessingChecker checker = new ProcessingChecker(ledger, committed, output);
        checker.topicId = topic.id();
        checker.committedIn(epochs);
        if (output == null || !output.interrupted) {
            try (Admin admin = context.connection().admin()) {
                boolean compacted =
                        new TopicQuery(admin, head.topic()).isCompacted().orElse(true);
                checker.later(offsets(admin, head), compacted);
            }
            TopicReader.read(context, checker);
        }
        ProcessingVerdict verdict = checker.verdict();
        return context.conclude(verdict);
    }

    private static Map<TopicPartition, Long> offsets(Admin admin, GroupLedger.Head head) throws Exception {
        return new GroupOffsets(admin, head.group(), head.topic(), head.isShareGroup()).committed();
    }

    /** Returns the epochs that were committed with the group's offsets; those of a share group have none. */
    static Map<TopicPartition, Integer> epochs(Admin admin, GroupLedger.Head head, Map<TopicPartition, Long> committed)
            throws Exception {
        Map<TopicPartition, Integer> epochs = new HashMap<>();
        if (head.isShareGroup() || committed.isEmpty()) return epochs;
        var offsets = admin.listConsumerGroupOffsets(head.group()).partitionsToOffsetAndMetadata();
        offsets.get().forEach((p, now) -> {
            if (now != null && Objects.equals(committed.get(p), now.offset())) {
                now.leaderEpoch().ifPresent(epoch -> epochs.put(p, epoch));
            }
        });
        return epochs;
    }

    /** Takes the epochs of the records before the committed offsets. */
    void committedIn(Map<TopicPartition, Integer> epochs) {
        committedEpochs = epochs;
    }

    /** Takes the group's offsets as they were after the ledger was read, and whether the topic may be compacted. */
    void later(Map<TopicPartition, Long> committed, boolean compacted) {
        committedLater = committed;
        this.compacted = compacted;
    }

    @Override
    public String isolation() {
        return ledger.head.isolation();
    }

    @Override
    public long startOf(int partition) {
        return ledger.startOf(partition);
    }

    @Override
    public long highestOf(int partition) {
        return history(partition).lastProcessed();
    }

    private PartitionHistory history(int partition) {
        return histories.computeIfAbsent(partition, p -> ledger.partitions.getOrDefault(p, new PartitionHistory(true)));
    }

    /**
     * Returns whether the group goes on after a record. One before the committed offset, but of a later epoch, has got
     * the offset of a lost one: clients notice that, and go back to where the log was cut.
     */
    private boolean isCommittedPast(int partition, long offset, int epoch) {
        TopicPartition p = new TopicPartition(topic, partition);
        return offset < committed.getOrDefault(p, -1L) && epoch <= committedEpochs.getOrDefault(p, Integer.MAX_VALUE);
    }

    @Override
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        boolean isAborting = ledger.head.mode() == ProcessingMode.EXACTLY_ONCE;
        Predicate<String> isAborted = batch -> isAborting && "aborted".equals(ledger.outcomes.get(batch));
        starts.forEach((p, start) -> {
            int partition = p.partition();
            Iterator<ProcessedRange> ranges = history(partition).ranges.inOrder(isAborted);
            sweeps.put(partition, new LogSweep(ranges, start, compacted, (offset, epoch, key, processing) -> {
                judge(partition, offset, isCommittedPast(partition, offset, epoch), key, processing);
            }));
            if (start > startOf(partition)) {
                incomplete.add("offsets " + startOf(partition) + " to " + (start - 1) + " of partition " + partition
                        + " expired before they were checked");
            }
        });
    }

    @Override
    public void open(int partition, long from) {
        incomplete.add("partition " + partition + " has an open transaction that starts at offset " + from);
    }

    @Override
    public void expired(int partition, long from, long to) {
        if (sweeps.get(partition).expiresTo(to)) {
            incomplete.add(
                    "offsets " + from + " to " + (to - 1) + " of partition " + partition + " expired during the check");
        }
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> r) {
        record(r.partition(), r.offset(), r.leaderEpoch().orElse(-1), r.key(), r.timestamp());
    }

    /** Takes a record of the log; those of a partition come in the order of their offsets. */
    void record(int partition, long offset, int epoch, byte[] key, long timestamp) {
        if (timestamp <= ledger.lastAt / 1000) history(partition).hadRecord(offset);
        sweeps.get(partition).record(offset, epoch, key, timestamp);
    }

    private void judge(
            int partition, long offset, boolean isCommittedPast, byte[] key, LogSweep.Processing processing) {
        List<ProcessedRange> by = processing.by();
        processed += by.isEmpty() ? 0 : 1;
        if (!isCommittedPast) {
            behind++;
            return;
        }
        if (by.isEmpty() && !ledger.head.isShareGroup() && history(partition).isOfOthers(offset)) {
            ofOthers++;
            return;
        }
        records++;
        if (by.isEmpty()) {
            found(ProcessingAnomaly.SKIPPED, partition, offset, key, "");
        } else if (isCommittedEarly(partition, offset, processing)) {
            found(
                    ProcessingAnomaly.COMMITTED_EARLY,
                    partition,
                    offset,
                    key,
                    by.get(0).member());
        }
        if (by.size() > 1) {
            found(ProcessingAnomaly.TWICE, partition, offset, key, members(by));
        } else if (!processing.isClear()) {
            unclear++;
        }
        if (output != null) {
            output.requireOne(
                    partition, offset, processing.others(), anomaly -> found(anomaly, partition, offset, key, ""));
        }
    }

    /** A record that has the offset of a lost one may have been committed past when that was. */
    private boolean isCommittedEarly(int partition, long offset, LogSweep.Processing processing) {
        return ledger.head.mode() != ProcessingMode.AT_MOST_ONCE
                && processing.others() == 0
                && history(partition).isCommittedBefore(offset, processing.by().get(0));
    }

    private static String members(List<ProcessedRange> ranges) {
        return String.join(
                ", then ", ranges.stream().map(ProcessedRange::member).toList());
    }

    private void found(ProcessingAnomaly anomaly, int partition, long offset, byte[] key, String members) {
        findings.add(anomaly, partition, 1, () -> {
            String text = key == null ? "" : new String(key, StandardCharsets.UTF_8);
            return anomaly.example(partition, offset, text, members);
        });
    }

    /** Judges, when everything is read; to be asked once. */
    ProcessingVerdict verdict() {
        new TreeMap<>(histories).forEach(this::end);
        if (output != null) {
            interrupted |= output.interrupted;
            incomplete.addAll(output.incomplete);
        }
        explainIncomplete();
        return new ProcessingVerdict(
                outcome(findings, findings.found(kind -> kind.fails(ledger.head.mode())), true),
                ledger.head,
                List.copyOf(ledger.members),
                new ProcessingVerdict.Counts(records, processed, behind));
    }

    @Override
    public void ended(int partition) {
        ended.add(partition);
    }

    /** Takes what is known of a partition when all is read. */
    private void end(int partition, PartitionHistory history) {
        LogSweep sweep = sweeps.getOrDefault(partition, new LogSweep(Collections.emptyIterator(), 0, false, null));
        int epoch = committedEpochs.getOrDefault(new TopicPartition(topic, partition), -1);
        sweep.end(position(partition), ended.contains(partition), epoch);
        sweep.findings().forEach(finding -> found(partition, finding));
        if (sweep.isEndUnclear()) {
            incomplete.add("the last processed records of partition " + partition
                    + " are missing, but the check can't tell yet whether they are lost");
        }
        for (PartitionHistory.Finding finding : history.findings) { // it is right to go back to what was lost
            if (finding.before() < 0 || !sweep.mayHaveLost(finding.offset(), finding.before(), finding.epoch())) {
                found(partition, finding);
            }
        }
        if (history.dependsOnClocks) {
            incomplete.add("the order of some events depends on the clocks of the machines that wrote the ledgers");
        }
        if (!ledger.head.isShareGroup() && history.committed() >= 0) endsCommitted(partition, history, sweep);
    }

    private void found(int partition, PartitionHistory.Finding finding) {
        ProcessingAnomaly anomaly = finding.anomaly();
        if (compacted && anomaly == ProcessingAnomaly.PHANTOM) {
            incomplete.add("some processed records are missing, but compaction may have removed them");
            return;
        }
        findings.add(
                anomaly,
                partition,
                finding.records(),
                () -> anomaly.example(partition, finding.offset(), "", finding.members()));
    }

    /** Compares the group's offset with the last one that was confirmed to a member. */
    private void endsCommitted(int partition, PartitionHistory history, LogSweep sweep) {
        long confirmed = history.committed();
        long offset = committedLater.getOrDefault(new TopicPartition(topic, partition), -1L);
        if (offset < 0) {
            incomplete.add("the group's offset for partition " + partition + " has expired or was deleted");
        } else if (offset < confirmed && !sweep.mayHaveLost(offset, confirmed - 1, history.latestEpoch())) {
            incomplete.add("the group's offset for partition " + partition + " is " + offset
                    + " despite a confirmed commit of offset " + confirmed + ", so either the offset was"
                    + " reset or a commit was lost");
        }
    }

    private void explainIncomplete() {
        for (int partition : ledger.partitions.keySet()) {
            if (!sweeps.containsKey(partition)) {
                incomplete.add("partition " + partition + " appears in the ledger but could not be read");
            }
        }
        incomplete.addAll(ledger.gaps());
        if (unclear > 0) {
            incomplete.add("the topic lost records and reused their offsets, so the check can't tell"
                    + " whether " + Quantity.plain(unclear, "newer record was", "newer records were")
                    + " processed twice");
        }
        if (ofOthers > 0) {
            incomplete.add("other members of the group, possibly in a later run, committed past "
                    + Quantity.plain(ofOthers, "record") + " that these members never received (check all of"
                    + " the group's ledgers together)");
        }
        if (processed == 0) {
            incomplete.add("no record was processed, so there is nothing to check");
        }
        if (behind > 0) {
            incomplete.add("the group has not caught up and still has to commit " + Quantity.plain(behind, "record"));
        }
        if (ledger.head.mode() == ProcessingMode.AUTO_COMMIT) {
            incomplete.add("auto-commit mode has no guarantee that the check could verify");
        }
    }
}
