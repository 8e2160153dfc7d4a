package scripts.lib.checks.processing;

import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.function.Consumer;
import java.util.regex.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.verdict.Findings;

/** The output topic of a group, as a consumer with read_committed sees it: which inputs have an output there. */
final class OutputLog extends LogCheck {
    private static final Pattern INPUT = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

    private final GroupLedger ledger;
    private final String group;
    private final Map<Integer, BitSet> once = new HashMap<>();
    /** By partition and input: how many outputs there are beyond the first. */
    private final Map<Integer, Map<Integer, Integer>> further = new HashMap<>();

    /** The inputs of outputs that are there although their transactions were aborted. */
    final Findings<ProcessingAnomaly> findings = new Findings<>(EnumSet.allOf(ProcessingAnomaly.class));

    OutputLog(GroupLedger ledger) {
        topic = ledger.head.output();
        this.ledger = ledger;
        group = ledger.head.group() + "/";
    }

    @Override
    public void open(int partition, long from) {
        incomplete.add("partition " + partition + " of " + topic + " has an open transaction that"
                + " starts at offset " + from + ", so more output records may follow");
    }

    @Override
    public void expired(int partition, long from, long to) {
        if (to > from) {
            incomplete.add("outputs in partition " + partition + " of " + topic + " expired before they were checked");
        }
    }

    @Override
    public void record(ConsumerRecord<byte[], Long> record) {
        record(header(record, "input"), header(record, "by"));
    }

    static String header(ConsumerRecord<byte[], Long> record, String name) {
        Header header = record.headers().lastHeader(name);
        return header == null || header.value() == null ? "" : new String(header.value(), StandardCharsets.UTF_8);
    }

    /** Takes an output; others' records are ignored. @param input partition:offset  @param by group/member:number */
    void record(String input, String by) {
        Matcher parts = INPUT.matcher(input);
        if (!parts.matches() || !by.startsWith(group)) return;
        int partition = Integer.parseInt(parts.group(1));
        long offset = Long.parseLong(parts.group(2));
        long index = offset - ledger.startOf(partition);
        if (index < 0 || index > Integer.MAX_VALUE) {
            return; // of an earlier run of the group
        }
        String batch = by.substring(group.length());
        if ("aborted".equals(ledger.outcomes.get(batch))) {
            ProcessingAnomaly anomaly = ProcessingAnomaly.ABORTED_OUTPUT;
            findings.add(anomaly, partition, 1, () -> anomaly.example(partition, offset, "", batch));
        }
        BitSet seen = once.computeIfAbsent(partition, p -> new BitSet());
        if (seen.get((int) index)) {
            further.computeIfAbsent(partition, p -> new HashMap<>()).merge((int) index, 1, Integer::sum);
        }
        seen.set((int) index);
    }

    /**
     * Reports if an input has no output, or more than one.
     *
     * @param others how many outputs may be of other inputs, which had the offset before
     */
    void requireOne(int partition, long offset, int others, Consumer<ProcessingAnomaly> found) {
        int index = (int) (offset - ledger.startOf(partition));
        if (!once.getOrDefault(partition, new BitSet()).get(index)) {
            if (incomplete.isEmpty()) found.accept(ProcessingAnomaly.WITHOUT_OUTPUT);
        } else if (further.getOrDefault(partition, Map.of()).getOrDefault(index, 0) > others) {
            found.accept(ProcessingAnomaly.OUTPUT_TWICE);
        }
    }
}
