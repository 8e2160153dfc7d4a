package scripts.lib.checks.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.events.EventFields;

/**
 * The result of checking one group's commits in one topic.
 *
 * @param clients the client IDs of the group's consumers
 * @param committed the number of offsets that the group committed past
 * @param neverRead the number of unread offsets before the group's starting offset, if it had no earlier commit
 */
public record ConsumerVerdict(
        Verdict.Outcome<ConsumerAnomaly> outcome,
        String group,
        String topic,
        List<String> clients,
        long committed,
        long neverRead)
        implements Verdict<ConsumerAnomaly> {

    @Override
    public EventFields fields() {
        return new EventFields()
                .with("verdict", verdict())
                .with("group", group)
                .with("topic", topic)
                .with("clients", clients)
                .with("committed", committed)
                .with("neverRead", neverRead)
                .withCounts(outcome.findings().counts(), ConsumerAnomaly::field)
                .with("incomplete", incomplete())
                .with("partitions", outcome.findings().partitions())
                .with("examples", outcome.findings().examples());
    }

    @Override
    public List<String> tables() {
        EventFields columns = new EventFields()
                .with("PARTITION", "partition")
                .with("FROM", "from")
                .with("COMMITTED", "to");
        outcome.findings()
                .counts()
                .keySet()
                .forEach(kind -> columns.with(kind.words().toUpperCase(Locale.ROOT), kind.field()));

        return List.of(
                Verdict.table(outcome.findings().partitions(), columns),
                Verdict.table(outcome.findings().rows(), Findings.columns().with("TIME", "timestamp")));
    }

    @Override
    public String headline() {
        String scope = " in " + topic + " (" + Quantity.of(committed, "committed offset") + ")";
        return switch (outcome.result()) {
            case PASS -> "group " + group + " received every record that it committed" + scope;
            case FAIL -> "group " + group + " committed records that it didn't receive" + scope;
            case INCOMPLETE -> "the check is inconclusive for group " + group + scope;
        };
    }

    @Override
    public String sentence() {
        List<String> parts = new ArrayList<>();
        parts.add(committed + " offsets of " + topic + " committed by group " + group);
        if (outcome.result() == Verdict.Result.PASS) {
            parts.add("each was delivered to it");
        }
        parts.addAll(outcome.findings().inWords(kind -> true));
        parts.addAll(incomplete());
        return String.join("; ", parts);
    }

    @Override
    public String explanation(ConsumerAnomaly kind) {
        return kind == ConsumerAnomaly.AHEAD
                ? "The group commits offsets that have no record yet, and will never be delivered them: commit the"
                        + " offset of the last record that was processed, plus 1."
                : "";
    }

    @Override
    public String limits() {
        String aheadAdvice = count(ConsumerAnomaly.AHEAD) == 0 ? "" : explanation(ConsumerAnomaly.AHEAD) + "\n";
        String neverReadAdvice = neverRead == 0
                ? ""
                : "Group " + group + " had committed nothing before, and began after " + neverRead + " offsets of "
                        + topic + " that it never reads: auto.offset.reset=earliest begins with them.\n";
        return aheadAdvice + neverReadAdvice
                + "What was delivered need not have been processed: that is not on the wire.";
    }
}
