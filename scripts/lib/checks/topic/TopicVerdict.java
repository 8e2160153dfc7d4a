package scripts.lib.checks.topic;

import java.util.*;
import java.util.List;
import java.util.Map;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.StoredFields;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.events.EventFields;

/**
 * What can be said of a topic without a ledger.
 *
 * @param compacted gaps have their reason
 */
public record TopicVerdict(
        Verdict.Outcome<TopicVerdict.Finding> outcome, String topic, Counts counts, boolean compacted)
        implements Verdict<TopicVerdict.Finding> {

    /**
     * Counts of records.
     *
     * @param aborted those of aborted transactions
     * @param open those of open transactions
     */
    public record Counts(long read, long numbered, long withoutKey, long aborted, long open) {}

    /** Returns what a check asks of topics, for a build server. */
    public static List<JUnitReport.TestCase> questions(String check, Collection<String> topics) {
        return topics.stream()
                .flatMap(topic ->
                        JUnitReport.testCases(JUnitReport.classNameFor(check, topic), EnumSet.allOf(Finding.class))
                                .stream())
                .toList();
    }

    /** What check-topic finds, in the order in which it is printed; docs/reference/checks.md defines each kind. */
    public enum Finding implements Findings.Kind {
        DUPLICATE("duplicates", "an identity a second time", "{record is a duplicate|records are duplicates}"),
        REORDERED("reordered", "a number after a later one", "{record is|records are} out of order"),
        EPOCH(
                "epochs",
                "leader epoch goes back",
                "{record has|records have} a lower leader epoch than an earlier record"),
        GAP("gaps", "offsets without a record", "{offset has|offsets have} no record"),
        MISSING("missing", "numbers in no record", "sequence {number is|numbers are} missing"),
        REPEATED(
                "repeatedKeys",
                "a key again (an update?)",
                "{record has|records have} the same key as an earlier record, possibly as an update"),
        CLOCK(
                "clock",
                "timestamp before the last one's",
                "{record has|records have} an earlier timestamp than the previous record");

        private final Findings.Name name;

        Finding(String field, String words, String clause) {
            name = new Findings.Name(field, words, clause);
        }

        @Override
        public Findings.Name named() {
            return name;
        }

        /** Returns whether it cannot be right. */
        public boolean isProved() {
            return this == DUPLICATE || this == REORDERED || this == EPOCH;
        }

        /** Returns whether it may have its reason, or not. */
        boolean isOpen() {
            return this == GAP || this == MISSING;
        }
    }

    @Override
    public CheckResult checkResult() {
        Map<Count, Long> figures = Map.of(
                Count.READ, counts.read,
                Count.NUMBERED, counts.numbered,
                Count.WITHOUT_KEY, counts.withoutKey,
                Count.ABORTED, counts.aborted,
                Count.OPEN, counts.open);
        return outcome.toResult(Check.TOPIC, CheckResult.Subject.ofTopic(topic, List.of()), figures);
    }

    @Override
    public EventFields storedFields() {
        return new StoredFields(this)
                .with("topic", topic)
                .counts(Count.READ, Count.NUMBERED, Count.WITHOUT_KEY)
                .with("compacted", compacted)
                .counts(Count.ABORTED, Count.OPEN)
                .findings()
                .doubts()
                .partitions()
                .examples()
                .toEvent();
    }

    @Override
    public List<String> tables() {
        EventFields partition = new EventFields()
                .with("PARTITION", "partition")
                .with("FROM", "from")
                .with("TO", "to")
                .with("READ", "read")
                .with("GAPS", Finding.GAP.field())
                .with("DUPLICATED", Finding.DUPLICATE.field())
                .with("REORDERED", Finding.REORDERED.field());
        EventFields example = Findings.columns()
                .with("EPOCH", "leaderEpoch")
                .with("TIMESTAMP", "timestamp")
                .with("KEY", "key");
        return List.of(
                Verdict.table(outcome.findings().partitions(), partition),
                Verdict.table(outcome.findings().rows(), example));
    }

    @Override
    public String headline() {
        String scope = topic + " (" + Quantity.of(counts.read, "record") + ")";
        return switch (outcome.result()) {
            case PASS -> "the check found no violation in " + scope;
            case FAIL -> "the check found a violation in " + scope;
            case INCOMPLETE -> "the check is inconclusive for " + scope;
        };
    }

    @Override
    public List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        if (counts.numbered < counts.read) {
            remarks.add("The check found no sequence number in " + Quantity.of(counts.read - counts.numbered, "record")
                    + ".");
        }
        if (compacted && count(Finding.GAP) > 0) {
            remarks.add("The topic is compacted, so gaps in its offsets are expected.");
        }
        if (counts.aborted + counts.open > 0) {
            remarks.add("The check skipped " + Quantity.of(counts.aborted + counts.open, "record")
                    + " in aborted or open transactions.");
        }

        long trimmedPartitions = outcome.findings().partitions().stream()
                .filter(partition -> !partition.get("from").equals(0L))
                .count();
        if (trimmedPartitions > 0) {
            remarks.add("The log starts after offset 0 in " + Quantity.of(trimmedPartitions, "partition") + ".");
        }
        return remarks;
    }

    @Override
    public String sentence() {
        List<String> parts = new ArrayList<>(outcome.findings().inWords(finding -> !finding.isOpen()));
        if (compacted && count(Finding.GAP) > 0) {
            parts.add(Quantity.plain(count(Finding.GAP), "offset has", "offsets have")
                    + " no record, which is expected in a compacted topic");
        }
        if (counts.aborted > 0) {
            parts.add("the check skipped " + Quantity.plain(counts.aborted, "record") + " in aborted transactions");
        }
        if (counts.open > 0) {
            parts.add("the check skipped " + Quantity.plain(counts.open, "record") + " in open transactions");
        }
        for (Map<String, Object> partition : outcome.findings().partitions()) {
            if (!partition.get("from").equals(0L)) {
                parts.add("partition " + partition.get("partition") + " begins at offset " + partition.get("from"));
            }
        }
        parts.addAll(incomplete());
        return "the check read " + Quantity.plain(counts.read, "record") + " from " + topic + " (" + counts.numbered
                + " with a sequence number, " + counts.withoutKey + " without a key)"
                + (parts.isEmpty() ? " and found no problems" : "; " + String.join("; ", parts));
    }

    @Override
    public String limits() {
        return "Without the producers' ledgers, the check can't detect lost records, or records in the topic that the"
                + " producers never sent. It also can't check any records before the topic's first offset.";
    }
}
