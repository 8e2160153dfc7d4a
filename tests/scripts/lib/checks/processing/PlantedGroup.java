package scripts.lib.checks.processing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.File;
import java.nio.file.*;
import java.util.*;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;
import scripts.lib.clients.group.MemberLedger;
import scripts.lib.clients.group.ProcessingMode;
import support.PlantedLogs;

/**
 * A group's ledger that was made for a test, and the topic that it is compared with: partition 0 of {@code t}, with 30
 * records of the keys key-0, key-1, ...
 */
final class PlantedGroup {
    static final int RECORDS = 30;
    static final String TOPIC_ID = "now";
    private static final int BATCH = 5;

    final ProcessingMode mode;
    /** The epoch of the partition's leader; -1: the ledger is of a release that did not note it. */
    int epoch = -1;
    /** Where the log has ended since; from here on it has other records. */
    private int lostFrom = RECORDS;
    /** What the group has committed in the end. */
    long committed = RECORDS;
    /** The epoch of the record before that, by partition; empty: unknown. */
    Map<TopicPartition, Integer> committedEpoch = Map.of();
    /** From here on the log has only markers of transactions, which no consumer gets. */
    int markersFrom = RECORDS;
    /** Up to where the check reads before it is interrupted. */
    int readTo = RECORDS;
    /** Where the log starts when its first record is read. */
    long expiresTo;
    /** Where the log ends by now. */
    int logEnd = RECORDS;
    /** Where the log starts by now. */
    long logStart;

    /** What else the check gets to know. */
    Consumer<ProcessingChecker> meanwhile = checker -> {};

    String keyOf10 = "key-10";
    private final List<String> lines = new ArrayList<>();
    private final List<String[]> outputs = new ArrayList<>();
    private String owner;
    /** When the last line was, in microseconds; a record was made at its offset, in milliseconds. */
    long at;

    private int batch;

    PlantedGroup(ProcessingMode mode) {
        this.mode = mode;
        head();
        assigned("m-1");
    }

    // ---- Lines ----

    /** Begins a start of the group. */
    void head() {
        head(0, TOPIC_ID);
    }

    void head(int startOffset, String topicId) {
        line(
                "{'processing':1,'group':'g','topic':'t','mode':'%s','protocol':'classic','isolation':'read_committed',"
                        + "'startOffsets':[%d],'outputTopic':'out','topicId':'%s'}",
                mode, startOffset, topicId);
    }

    /** Forgets what was before. */
    void clear() {
        lines.clear();
    }

    /** Adds a line, with double quotes for its single ones. */
    void line(String line, Object... arguments) {
        lines.add(String.format(Locale.ROOT, line, arguments).replace('\'', '"'));
    }

    void assigned(String member) {
        owner = member;
        line("{'by':'%s','assigned':[0],'at':%d}", member, ++at);
    }

    void processed(String member, int first, int last) {
        processed(member, first, last, hash(first, last));
    }

    void processed(String member, int first, int last, long hash) {
        line(
                "{'by':'%s','processed':0,'first':%d,'last':%d,'hash':%d,'from':%d,'at':%d,'batch':%d%s}",
                member, first, last, hash, ++at, ++at, ++batch, epoch < 0 ? "" : ",'epoch':" + epoch);
    }

    void polled(String member, int first, int last) {
        line("{'by':'%s','polled':0,'first':%d,'last':%d,'at':%d}", member, first, last, ++at);
    }

    void committed(String member, int offset) {
        line("{'by':'%s','committed':{'0':%d},'from':%d,'at':%d}", member, offset, ++at, ++at);
    }

    void ended(String member) {
        line("{'by':'%s','end':true,'at':%d}", member, ++at);
    }

    /** Says how the member's last transaction ended. */
    void outcome(String member, String outcome) {
        line("{'by':'%s','batch':%d,'outcome':'%s','at':%d}", member, batch, outcome, ++at);
    }

    private long hash(int first, int last) {
        long hash = 0;
        for (int offset = first; offset <= last; offset++) hash = MemberLedger.hash(hash, key(offset), offset);
        return hash;
    }

    private byte[] key(int offset) {
        if (offset >= lostFrom) return ("other-" + offset).getBytes(UTF_8);
        return (offset == 10 ? keyOf10 : "key-" + offset).getBytes(UTF_8);
    }

    /** Has the log lose its records from here on. What is written next gets their offsets. */
    void lose(int from) {
        lostFrom = from;
        epoch += epoch < 0 ? 0 : 1;
    }

    private int epochOf(int offset) {
        return offset < lostFrom && lostFrom < RECORDS ? epoch - 1 : epoch;
    }

    // ---- What a group does ----

    /** Has the output topic have an output of each of these records, by the member's last batch. */
    void output(String member, int first, int last) {
        for (int offset = first; offset <= last; offset++) {
            outputs.add(new String[] {"0:" + offset, "g/" + member + ":" + batch});
        }
    }

    /** Commits up to a record, before or after what is processed, as the mode does. */
    void committing(int last, Runnable processing) {
        boolean isBefore = mode == ProcessingMode.AT_MOST_ONCE;
        if (isBefore) committed(owner, last + 1);
        processing.run();
        if (!isBefore) committed(owner, last + 1);
    }

    /** Has the owner process and commit records without a fault. */
    void work(int first, int last) {
        for (int from = first; from <= last; from += BATCH) {
            int to = Math.min(last, from + BATCH - 1);
            int begin = from;
            committing(to, () -> {
                processed(owner, begin, to);
                output(owner, begin, to);
            });
        }
    }

    // ---- The check ----

    void write(Path file) throws Exception {
        Files.write(file, lines);
    }

    /** Stores the topic, the outputs and the committed offset in a mock broker. */
    void storeIn(PlantedLogs broker) {
        PlantedLogs.Topic input = broker.topic("t");
        for (int offset = 0; offset < logEnd; offset++) {
            input.append(epochOf(offset), new SimpleRecord(offset, key(offset), null));
        }
        Integer lastEpoch = committedEpoch.get(new TopicPartition("t", 0));
        input.committed = Optional.of(new OffsetAndMetadata(committed, Optional.ofNullable(lastEpoch), ""));

        PlantedLogs.Topic output = broker.topic("out");
        for (String[] one : outputs) {
            Header[] headers = {
                new RecordHeader("input", one[0].getBytes(UTF_8)), new RecordHeader("by", one[1].getBytes(UTF_8))
            };
            output.append(0, new SimpleRecord(0, new byte[0], new byte[0], headers));
        }
    }

    /** Checks these ledgers against this topic. */
    ProcessingVerdict check(Path... files) throws Exception {
        GroupLedger ledger =
                GroupLedger.read(List.of(files).stream().map(Path::toFile).toList(), TOPIC_ID);
        OutputLog output = null;
        if (mode.hasOutput()) {
            output = new OutputLog(ledger);
            for (String[] one : outputs) output.record(one[0], one[1]);
        }
        TopicPartition partition = new TopicPartition("t", 0);
        ProcessingChecker checker = new ProcessingChecker(ledger, Map.of(partition, committed), output);
        checker.committedIn(committedEpoch);
        checker.begins(null, Map.of(partition, logStart), Map.of(partition, (long) logEnd));
        checker.expired(0, 0, logStart);
        checker.expired(0, 0, Math.max(expiresTo, logStart));
        int end = Math.min(readTo, logEnd);
        long start = Math.max(Math.max(expiresTo, logStart), Math.min(logEnd, checker.startOf(0)));
        for (int offset = (int) start; offset < Math.min(end, markersFrom); offset++) {
            checker.record(0, offset, epochOf(offset), key(offset), offset);
        }
        checker.reached(0, end);
        if (readTo < RECORDS) {
            checker.interrupt();
        } else if (logEnd < RECORDS) {
            checker.endsAt(0, logEnd);
        }
        meanwhile.accept(checker);
        return checker.verdict();
    }

    /** Writes the ledger to a file of its own, and checks it. */
    ProcessingVerdict check() throws Exception {
        File file = File.createTempFile("group", ".jsonl");
        try {
            write(file.toPath());
            return check(file.toPath());
        } finally {
            assertTrue(file.delete());
        }
    }
}
