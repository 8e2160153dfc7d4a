package scripts.lib.checks.delivery;

import java.util.*;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.StoredFields;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.events.EventFields;

/**
 * What a check of perf's records says: which of the acknowledged offsets have a record of the run's time.
 *
 * @param reasons why records are lost, as far as that is known
 */
public record LoadVerdict(
        Verdict.Outcome<Anomaly> outcome, String topic, List<String> runs, Counts counts, List<Diagnosis> reasons)
        implements Verdict<Anomaly> {
    /**
     * Counts of records.
     *
     * @param gaps without a record inside a log that is compacted, or may be
     */
    public record Counts(long acknowledged, long found, long failed, long unresolved, long read, long gaps) {}

    /** Returns how many acknowledged records are gone: also one for each offset that was acknowledged again. */
    public long lost() {
        return Anomaly.lostIn(checkResult());
    }

    @Override
    public CheckResult checkResult() {
        Map<Count, Long> figures = Map.of(
                Count.ACKNOWLEDGED, counts.acknowledged,
                Count.FOUND, counts.found,
                Count.FAILED, counts.failed,
                Count.UNRESOLVED, counts.unresolved,
                Count.READ, counts.read,
                Count.GAPS, counts.gaps);
        CheckResult result = outcome.toResult(Check.LOAD, CheckResult.Subject.ofTopic(topic, runs), figures);
        return reasons.isEmpty() ? result : result.withCauses(reasons);
    }

    @Override
    public EventFields storedFields() {
        StoredFields fields = new StoredFields(this)
                .with("topic", topic)
                .parts()
                .counts(Count.ACKNOWLEDGED, Count.FOUND, Count.FAILED, Count.UNRESOLVED, Count.READ)
                .findings()
                .counts(Count.GAPS)
                .doubts()
                .partitions()
                .examples();
        if (checkResult().causes().isPresent()) {
            fields.with("reasons", Diagnosis.fields(reasons, Diagnosis.ENGLISH));
        }
        return fields.toEvent();
    }

    @Override
    public String explanation(Anomaly kind) {
        return Diagnosis.describe(reasons, Diagnosis.ENGLISH);
    }

    @Override
    public List<String> tables() {
        String examples = outcome.findings().rows().stream()
                .map(x -> "A range of " + x.get("words") + " records starts at offset " + x.get("offset")
                        + " of partition " + x.get("partition") + ".\n")
                .collect(Collectors.joining());
        return List.of(DeliveryVerdict.partitions(outcome.findings()), examples);
    }

    @Override
    public String headline() {
        String records = " of the load test's " + Quantity.of(counts.acknowledged, "acknowledged record");
        if (lost() > 0) {
            return topic + " lost " + Quantity.of(lost()) + records;
        }

        boolean hasAll = counts.found == counts.acknowledged && counts.found > 1;
        return "the check found " + (hasAll ? "all" : Quantity.of(counts.found)) + records + " in " + topic;
    }

    @Override
    public String sentence() {
        String records = counts.found + " of " + Quantity.plain(counts.acknowledged, "acknowledged record");
        String runNames = (runs.size() == 1 ? "run " : "runs ") + String.join(", ", runs);
        return withFindings(topic + " contains " + records + " from the perf " + runNames);
    }

    @Override
    public String limits() {
        return (explanation(Anomaly.LOST)
                        + "\nThe records that perf writes have no IDs. The check therefore accepts any"
                        + " record at an acknowledged offset, unless its timestamp is later than the end of"
                        + " the run.")
                .strip();
    }
}
