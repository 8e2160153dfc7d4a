package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scripts.lib.checks.verdict.Quantity;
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
    public EventFields fields() {
        EventFields fields = new EventFields().with("verdict", verdict()).with("topic", topic);
        if (group != null) {
            fields.with("group", group);
        }
        return fields.with("said", reportedCount)
                .withCounts(outcome.findings().counts(), ReportedAnomaly::field)
                .with("incomplete", incomplete())
                .with("examples", outcome.findings().examples());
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
        String scope = " (" + Quantity.of(reportedCount, "record") + " reported as "
                + (group == null ? "stored" : "processed") + ")";
        String topics = topic.isEmpty() ? "any topic" : topic;
        return switch (outcome.result()) {
            case PASS -> "every record that the program reported is in " + topics + scope;
            case FAIL -> "the program's output doesn't match " + topics + scope;
            case INCOMPLETE -> "the check of the program's output is inconclusive" + scope;
        };
    }

    @Override
    public String describeExample(Map<String, Object> example) {
        String line = example.get("line") == null ? "" : " in line " + example.get("line");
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

        String summary = "records said to be stored: " + reportedCount;
        if (missing > 0) {
            summary += "; not in " + topics + ": " + missing;
        } else if (outcome.result() == Result.PASS) {
            summary += "; all are in " + topics;
        }
        return extraCopies == 0 ? summary : summary + "; more there than said: " + extraCopies;
    }

    private String describeProcessed() {
        if (topic.isEmpty()) {
            return "records said to be processed: " + reportedCount;
        }

        long missing = count(ReportedAnomaly.NOT_PROCESSED);
        long extraReports = count(ReportedAnomaly.PROCESSED_TWICE);

        String summary = "records of " + topic + " said to be processed: " + reportedCount;
        if (missing > 0) {
            summary += "; others that group " + group + " committed: " + missing;
        } else if (outcome.result() == Result.PASS) {
            summary += "; group " + group + " committed no others";
        }
        return extraReports == 0 ? summary : summary + "; said again: " + extraReports;
    }
}
