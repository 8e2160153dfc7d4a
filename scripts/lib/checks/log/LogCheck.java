package scripts.lib.checks.log;

import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Terminal;

/** A check of a topic's log: TopicReader says what to read to it, and calls it for each partition by offset. */
public abstract class LogCheck {
    public String topic;
    /** The id that the topic had when it was written; null: unknown. */
    public String topicId;

    /** Why not everything is known, in words. */
    public final Set<String> incomplete = new LinkedHashSet<>();

    /** Whether Ctrl-C has ended it; nothing more should be read then. */
    public boolean interrupted;

    protected Terminal screen = Terminal.none();
    private final Map<Integer, Long> positions = new TreeMap<>();

    /** Notes that Ctrl-C has ended it. */
    public final void interrupt() {
        interrupted = true;
        incomplete.add("interrupted");
    }

    /** Takes the topic's id by one of the ledgers. Throws an Exit if the others are of another topic of its name. */
    public final void addTopicId(String id) {
        if (topicId != null && id != null && !topicId.equals(id)) {
            throw new Cli.Exit(
                    2,
                    "Topic " + Cli.printable(topic) + " was deleted and recreated between the runs that"
                            + " wrote these ledgers. Check each run separately.");
        }
        topicId = topicId == null ? id : topicId;
    }

    // ---- What is to be read ----

    /** Returns where to begin with a partition. */
    public long startOf(int partition) {
        return 0;
    }

    /** Returns the offset that has to be passed, even if it is beyond the end; -1: only what is there now. */
    public long highestOf(int partition) {
        return -1;
    }

    /** Returns up to where to read at least, of what is there now. */
    protected long endOf(int partition, long end) {
        return end;
    }

    /** Returns the view to read: nobody was promised what only those see who read uncommitted records. */
    public String isolation() {
        return "read_committed";
    }

    /**
     * Returns from where on the log is read once more, with what was aborted or is not committed yet; -1: nowhere. It
     * is asked when the committed records were read.
     */
    protected long uncommittedFrom(int partition) {
        return -1;
    }

    /** Returns what a record has in place of its value, which is not kept. */
    protected Long valueOf(ByteBuffer data) {
        return null;
    }

    // ---- What is read ----

    /** Is called before the first record. */
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends)
            throws Exception {}

    public abstract void record(ConsumerRecord<byte[], Long> record);

    /** Is called for each record of the second reading, committed or not. */
    protected void uncommitted(ConsumerRecord<byte[], Long> record) {}

    /** Is called at the end: of gaps from this offset on, it is not known what was there. */
    protected void gapsKnownTo(int partition, long offset) {}

    /** Is called if the last stable offset is before the end: what comes after it cannot be judged yet. */
    public void open(int partition, long from) {}

    /** Is called for offsets that the log's start had passed before they were read, by retention or deletion. */
    public void expired(int partition, long from, long to) {}

    /** Is called when the reader has passed everything before this offset. */
    public void reached(int partition, long position) {
        positions.put(partition, position);
    }

    // ---- Where the log ends ----

    /** Returns whether those whose records are looked for write nothing any more. */
    protected boolean producersEnded() {
        return true;
    }

    /** Is called if the log is proved to end here: nothing beyond can appear any more. */
    public void endsAt(int partition, long end) {
        if (end < position(partition)) {
            shorter(partition, end);
        } else {
            ended(partition);
        }
    }

    /** The end is what was reached. */
    public void ended(int partition) {
        shorter(partition, position(partition));
    }

    /** The end is before what was reached: what was read from there on is gone by now. */
    protected void shorter(int partition, long end) {
        String read = end < position(partition) ? " instead of " + position(partition) : "";
        incomplete.add(
                "partition " + partition + " was truncated during the check and now ends" + " at offset " + end + read);
    }

    // ---- How far it is ----

    public long position(int partition) {
        return positions.getOrDefault(partition, 0L);
    }

    /** Returns how many offsets are left up to these. */
    long left(Map<TopicPartition, Long> targets) {
        return targets.entrySet().stream()
                .mapToLong(t -> Math.max(0, t.getValue() - position(t.getKey().partition())))
                .sum();
    }

    /**
     * Returns what the check comes to.
     *
     * @param failed the kinds that fail it, of those that were found
     * @param isComplete whether everything was reached
     */
    public final <K extends Enum<K> & Findings.Kind> Verdict.Outcome<K> outcome(
            Findings<K> findings, Set<K> failed, boolean isComplete) {
        Result result = Result.of(!failed.isEmpty(), isComplete && incomplete.isEmpty());
        return new Verdict.Outcome<>(result, findings, failed, List.copyOf(incomplete), interrupted);
    }
}
