package scripts.lib.checks.processing;

import java.util.*;
import java.util.List;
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

/** What a check of a group's processing says, and what it covers. */
public record ProcessingVerdict(
        Verdict.Outcome<ProcessingAnomaly> outcome, GroupLedger.Head head, List<String> members, Counts counts)
        implements Verdict<ProcessingAnomaly> {

    /**
     * Records of the topic, from where the group began.
     *
     * @param committed records that the group's committed offset is beyond
     * @param processed distinct records that a member processed
     * @param behind records that the group has not committed yet
     */
    public record Counts(long committed, long processed, long behind) {}

    @Override
    public CheckResult checkResult() {
        var subject =
                new CheckResult.Subject(head.topic(), head.group(), head.mode().toString(), members);
        Map<Count, Long> figures = Map.of(
                Count.COMMITTED, counts.committed,
                Count.PROCESSED, counts.processed,
                Count.BEHIND, counts.behind);
        return outcome.toResult(Check.PROCESSING, subject, figures);
    }

    @Override
    public EventFields storedFields() {
        return new StoredFields(this)
                .with("group", head.group())
                .with("topic", head.topic())
                .with("mode", head.mode().toString())
                .parts()
                .counts(Count.COMMITTED, Count.PROCESSED, Count.BEHIND)
                .findings()
                .doubts()
                .examples()
                .toEvent();
    }

    @Override
    public List<String> tables() {
        EventFields numbers = new EventFields()
                .with("committed", counts.committed)
                .with("processed", counts.processed)
                .with("not committed yet", counts.behind);
        EventFields example = Findings.columns().with("KEY", "key").with("MEMBERS", "members");
        return List.of(
                counts(head.topic(), numbers), Verdict.table(outcome.findings().rows(), example));
    }

    @Override
    public String headline() {
        String group = "group " + head.group();
        String records = Quantity.of(counts.committed, "committed record") + " of " + head.topic();
        if (outcome.result() == Result.PASS && !hasFindings() && counts.committed > 1) {
            return group + " processed all " + records + (head.isShareGroup() ? " once" : ", once and in order");
        }

        String check = "the check for " + head.mode() + " mode";
        return switch (outcome.result()) {
            case PASS -> group + " passed " + check + " (" + records + ")";
            case FAIL -> group + " failed " + check + " (" + records + ")";
            case INCOMPLETE -> "the check of " + group + " is inconclusive (" + records + ")";
        };
    }

    @Override
    public String sentence() {
        String opening = "group " + head.group() + " committed " + Quantity.plain(counts.committed, "record") + " of "
                + head.topic() + " in " + head.mode() + " mode";
        if (outcome.result() == Result.PASS && !hasFindings()) {
            opening += "; it processed each record once" + (head.isShareGroup() ? "" : " and in order");
        }
        return withFindings(opening);
    }
}
