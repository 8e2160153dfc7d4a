package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.StoredFields;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.events.EventFields;

/**
 * The result of comparing the records that a program reported as stored or processed with the log.
 *
 * @param topic the topics that were searched, separated by commas
 * @param group the group that committed the records, or null for a check of stored records
 * @param reportedCount the number of distinct IDs that the program reported
 */
public record ReportedVerdict(Verdict.Outcome<ReportedAnomaly> outcome, String topic, String group, long reportedCount)
        implements Verdict<ReportedAnomaly> {
    @Override
    public CheckResult checkResult() {
        var subject = new CheckResult.Subject(topic, group == null ? "" : group, "", List.of());
        CheckResult result = outcome.toResult(Check.REPORTED, subject, Map.of(Count.REPORTED, reportedCount));

        // If records are missing, the event doesn't store whether the repeats would have failed the check too.
        Set<ReportedAnomaly> failed = new HashSet<>(outcome.failed());
        if (!hasOnlyDuplicates()) {
            failed.removeAll(ReportedAnomaly.REPEATED);
        }
        return result.withFailed(failed);
    }

    @Override
    public EventFields storedFields() {
        StoredFields fields = new StoredFields(this).with("topic", topic);
        if (group != null) {
            fields.with("group", group);
        }
        if (hasFailed() && !incomplete().isEmpty()) {
            fields.with("onlyDuplicates", hasOnlyDuplicates());
        }
        return fields.counts(Count.REPORTED).findings().doubts().examples().toEvent();
    }

    /** A check of processed records has the dot even if it has found no group. */
    @Override
    public String groupSuffix() {
        return group == null ? "" : "." + group;
    }

    @Override
    public List<String> tables() {
        EventFields columns =
                new EventFields().with("FIRST OF EACH KIND", "words").with("RECORD", "id");
        if (group != null) {
            columns.with("PARTITION", "in").with("OFFSET", "from");
        }
        columns.with("SAID IN LINE", "line").with("AT", "at");

        return List.of(Verdict.table(outcome.findings().rows(), columns));
    }

    @Override
    public String headline() {
        String scope = " (" + Quantity.of(reportedCount, "distinct ID") + " reported as "
                + (group == null ? "stored" : "processed") + ")";
        String topics = topic.isEmpty() ? "any topic" : topic;
        return switch (outcome.result()) {
            case PASS ->
                group == null
                        ? "every record that the program reported is in " + topics + scope
                        : "the program reported every record that group " + group + " committed in " + topics + scope;
            case FAIL ->
                (hasOnlyDuplicates() ? "the program repeated records of topic " : "the program's output doesn't match ")
                        + topics
                        + scope;
            case INCOMPLETE -> "the check of the program's output is inconclusive" + (reportedCount == 0 ? "" : scope);
        };
    }

    /** Returns true if the check failed only because the program claims exactly-once. */
    public boolean hasOnlyDuplicates() {
        return outcome.result() == Result.FAIL
                && !outcome.failed().contains(ReportedAnomaly.NOT_STORED)
                && !outcome.failed().contains(ReportedAnomaly.NOT_PROCESSED);
    }

    @Override
    public String describeExample(Map<String, Object> example) {
        String line = example.get("line") == null ? "" : " in line " + example.get("line") + " of the program's output";
        return "record " + example.get("id") + line;
    }

    @Override
    public String sentence() {
        List<String> parts = new ArrayList<>(List.of(group == null ? describeStored() : describeProcessed()));
        parts.addAll(incomplete());
        return String.join("; ", parts);
    }

    private String describeStored() {
        String topics = topic.isEmpty() ? "any topic" : topic;
        long missing = count(ReportedAnomaly.NOT_STORED);
        long extraCopies = count(ReportedAnomaly.MORE_OFTEN);

        String summary = describeReportedCount("stored");
        if (missing > 0) {
            summary += "; " + Quantity.plain(missing, "reported ID isn't", "reported IDs aren't") + " in " + topics;
        } else if (outcome.result() == Result.PASS) {
            summary += "; every reported ID is in " + topics;
        }
        return extraCopies == 0 ? summary : summary + "; " + describeFinding(ReportedAnomaly.MORE_OFTEN);
    }

    private String describeProcessed() {
        if (topic.isEmpty()) {
            return describeReportedCount("processed");
        }

        long missing = count(ReportedAnomaly.NOT_PROCESSED);
        long extraReports = count(ReportedAnomaly.PROCESSED_TWICE);

        String summary = describeReportedCount("processed") + " from " + topic;
        if (missing > 0) {
            summary += "; group " + group + " committed " + Quantity.plain(missing, "record")
                    + " that the program didn't report";
        } else if (outcome.result() == Result.PASS) {
            summary += "; group " + group + " committed no other records";
        }
        return extraReports == 0 ? summary : summary + "; " + describeFinding(ReportedAnomaly.PROCESSED_TWICE);
    }

    private String describeReportedCount(String state) {
        return "the program reported " + Quantity.plain(reportedCount, "distinct ID") + " as " + state;
    }

    private String describeFinding(ReportedAnomaly anomaly) {
        return count(anomaly) + " " + anomaly.wordsAfter(count(anomaly));
    }
}
