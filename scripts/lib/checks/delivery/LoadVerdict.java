package scripts.lib.checks.delivery;

import java.util.*;
import java.util.stream.Collectors;
import scripts.lib.checks.verdict.Quantity;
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
        return count(Anomaly.LOST) + count(Anomaly.INCONSISTENT);
    }

    @Override
    public EventFields fields() {
        EventFields fields = new EventFields()
                .with("verdict", verdict())
                .with("topic", topic)
                .with("runs", runs)
                .with("acknowledged", counts.acknowledged)
                .with("found", counts.found)
                .with("failed", counts.failed)
                .with("unresolved", counts.unresolved)
                .with("read", counts.read)
                .withCounts(outcome.findings().counts(), Anomaly::field)
                .with("gaps", counts.gaps)
                .with("incomplete", incomplete())
                .with("partitions", outcome.findings().partitions())
                .with("examples", outcome.findings().examples());
        return reasons.isEmpty() ? fields : fields.with("reasons", Diagnosis.fields(reasons, Diagnosis.ENGLISH));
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
