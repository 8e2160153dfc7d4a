package scripts.lib.checks.delivery;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.StoredFields;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.events.EventFields;

/**
 * The result of checking one group's commits in one topic. The verdict on {@link UncheckedTraffic} has an empty group
 * and topic.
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

    private static final String UNCHECKED_TRAFFIC = "the proxy saw traffic that it can't check";

    @Override
    public String subject() {
        return topic.isEmpty() ? "traffic" : topic;
    }

    @Override
    public CheckResult checkResult() {
        var subject = new CheckResult.Subject(topic, group, "", List.of());
        Map<Count, Long> counts = Map.of(Count.COMMITTED, committed, Count.NEVER_READ, neverRead);
        return outcome.toResult(Check.CONSUMERS, subject, counts);
    }

    @Override
    public EventFields storedFields() {
        return new StoredFields(this)
                .with("group", group)
                .with("topic", topic)
                .with("clients", clients)
                .counts(Count.COMMITTED, Count.NEVER_READ)
                .findings()
                .doubts()
                .partitions()
                .examples()
                .toEvent();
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
        if (topic.isEmpty()) {
            return UNCHECKED_TRAFFIC;
        }

        String scope = " in " + topic + " (" + Quantity.of(committed, "committed offset") + ")";
        return switch (outcome.result()) {
            case PASS -> "group " + group + " received every record that it committed" + scope;
            case FAIL -> "group " + group + " committed records that it didn't receive" + scope;
            case INCOMPLETE -> "the check is inconclusive for group " + group + scope;
        };
    }

    @Override
    public String sentence() {
        if (topic.isEmpty()) {
            return withFindings(UNCHECKED_TRAFFIC);
        }

        String scope = "group " + group + " committed " + Quantity.plain(committed, "offset") + " in " + topic;
        String passed = outcome.result() == Result.PASS ? "; it received every record that it committed" : "";
        return withFindings(scope + passed);
    }

    /** A redelivery is normal, and doesn't show that the program repeated its work. */
    @Override
    public List<String> notices() {
        return outcome.findings().inWords(kind -> kind != ConsumerAnomaly.TWICE);
    }

    @Override
    public String explanation(ConsumerAnomaly kind) {
        return kind == ConsumerAnomaly.AHEAD
                ? "The group committed offsets beyond the end of the topic, so it will skip new records until the"
                        + " topic reaches those offsets. Commit the offset of the last processed record plus 1."
                : "";
    }

    @Override
    public String limits() {
        if (topic.isEmpty()) {
            return "";
        }

        String aheadAdvice = count(ConsumerAnomaly.AHEAD) == 0 ? "" : explanation(ConsumerAnomaly.AHEAD) + "\n";
        String neverReadAdvice = neverRead == 0
                ? ""
                : "In partitions without an earlier commit, group " + group + " started at a position that leaves "
                        + Quantity.plain(neverRead, "offset") + " of " + topic
                        + " unread. Set auto.offset.reset=earliest to start from the beginning.\n";
        return aheadAdvice + neverReadAdvice
                + "The witness proxy can see which records were delivered, but not whether the program processed them.";
    }
}
