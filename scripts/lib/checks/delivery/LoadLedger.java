package scripts.lib.checks.delivery;

import java.io.*;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.EventReader;

/**
 * Reads a ledger of perf: the offsets that were acknowledged, as ranges. docs/reference/file-formats.md describes its
 * form.
 */
public final class LoadLedger {
    private final String name;
    private final Map<String, LoadChecker> topics = new LinkedHashMap<>();
    private Map<String, Object> end;
    private long damaged;
    private long acknowledged;

    /** Returns the offset after the last acknowledged record of each partition. */
    public static Map<TopicPartition, Long> endOffsets(File file) throws IOException {
        Map<TopicPartition, Long> ends = new HashMap<>();
        try (BufferedReader in = TextFile.newReader(LedgerReader.open(file))) {
            for (String text = in.readLine(); text != null; text = in.readLine()) {
                Map<String, Object> line = EventReader.fieldsOf(text);
                if (line.get("topic") instanceof String topic) {
                    TopicPartition partition = new TopicPartition(topic, (int) LedgerReader.number(line, "partition"));
                    ends.merge(partition, LedgerReader.number(line, "last") + 1, Math::max);
                }
            }
        }
        return ends;
    }

    /** Adds what a file says to the checks of its topics. */
    public static void read(File file, Map<String, LoadChecker> checkers) throws IOException {
        try (BufferedReader in = TextFile.newReader(LedgerReader.open(file))) {
            String head = in.readLine();
            while (head != null && head.isBlank()) head = in.readLine();
            LoadLedger ledger = new LoadLedger(file, head == null ? Map.of() : EventReader.fieldsOf(head), checkers);
            for (String text = in.readLine(); text != null; text = in.readLine()) {
                if (!text.isBlank()) {
                    ledger.readLine(EventReader.fieldsOf(text));
                }
            }
            ledger.finish();
        }
    }

    private LoadLedger(File file, Map<String, Object> head, Map<String, LoadChecker> checkers) {
        name = file.toString();
        if (!Integer.valueOf(1).equals(head.get("ranges"))
                || !(head.get("topics") instanceof List<?> names)
                || names.isEmpty()) {
            throw new Cli.Exit(
                    2,
                    Cli.printable(name) + " is not a perf ledger that this release can read. Pass a"
                            + " file that perf wrote with --ledger.");
        }
        for (Object topic : names) {
            topics.computeIfAbsent(String.valueOf(topic), t -> {
                LoadChecker checker = checkers.computeIfAbsent(t, LoadChecker::new);
                checker.addRun(String.valueOf(head.get("run")), head.get("acks") instanceof String acks ? acks : null);
                checker.addTopicId(head.get("topicId") instanceof String id ? id : null);
                return checker;
            });
        }
    }

    private void readLine(Map<String, Object> line) {
        if (line.containsKey("end")) {
            end = line;
        } else if (!readRange(line)) {
            damaged++;
        }
    }

    /** Reads a range. @return whether it is one */
    private boolean readRange(Map<String, Object> line) {
        long partition = LedgerReader.number(line, "partition");
        long first = LedgerReader.number(line, "first");
        long last = LedgerReader.number(line, "last");
        long count = LedgerReader.number(line, "count");
        LoadChecker checker = line.get("topic") instanceof String topic ? topics.get(topic) : null;
        if (checker == null || partition < 0 || partition > ProducerLedger.MAX_PARTITION) return false;
        if (first < 0 || last < first || count != last - first + 1) return false;
        checker.add((int) partition, first, last);
        acknowledged += count;
        return true;
    }

    private void finish() {
        String lacks = lacks();
        for (LoadChecker checker : topics.values()) {
            if (lacks != null) {
                checker.incomplete.add("the ledger " + name + " " + lacks);
            }
            if (end == null) {
                checker.hasNoEnd();
            } else {
                checker.ends(count("failed"), count("unresolved"), count("untilMs"));
            }
        }
    }

    private long count(String field) {
        return Math.max(0, LedgerReader.number(end, field));
    }

    /** Returns what the ledger lacks; null: nothing. */
    private String lacks() {
        if (damaged > 0) {
            return "contains " + Quantity.plain(damaged, "malformed line");
        }
        if (end == null) {
            return "is unfinished, because perf was killed or is still running";
        }

        long all = LedgerReader.number(end, "acknowledged");
        return acknowledged == all
                ? null
                : "lists offsets for " + acknowledged + " of " + Quantity.plain(all, "acknowledged record");
    }
}
