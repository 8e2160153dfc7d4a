package scripts.lib.checks.reported;

import java.util.*;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.events.EventFields;

/**
 * Whether what a program says of its records is so.
 *
 * @param topic where they were looked for; several are joined by commas
 * @param group that has committed them; null: they were only to be stored
 * @param said of how many records it says something
 */
public record ReportedVerdict(Verdict.Outcome<ReportedAnomaly> outcome, String topic, String group, long said)
        implements Verdict<ReportedAnomaly> {
    @Override
    public EventFields fields() {
        EventFields fields = new EventFields().with("verdict", verdict()).with("topic", topic);
        if (group != null) {
            fields.with("group", group);
        }
        return fields.with("said", said)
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
    public String sentence() {
        List<String> parts = new ArrayList<>(List.of(group == null ? ofStored() : ofProcessed()));
        parts.addAll(incomplete());
        return String.join("; ", parts);
    }

    private String ofStored() {
        String where = topic.isEmpty() ? "any topic" : topic;
        long missing = count(ReportedAnomaly.NOT_STORED);
        long more = count(ReportedAnomaly.MORE_OFTEN);
        String what = "records said to be stored: " + said;
        if (missing > 0) {
            what += "; not in " + where + ": " + missing;
        } else if (outcome.result() == Result.PASS) {
            what += "; all are in " + where;
        }
        return more == 0 ? what : what + "; more there than said: " + more;
    }

    private String ofProcessed() {
        long missing = count(ReportedAnomaly.NOT_PROCESSED);
        long twice = count(ReportedAnomaly.PROCESSED_TWICE);
        String what = "records of " + topic + " said to be processed: " + said;
        if (missing > 0) {
            what += "; others that group " + group + " committed: " + missing;
        } else if (outcome.result() == Result.PASS) {
            what += "; group " + group + " committed no others";
        }
        return twice == 0 ? what : what + "; said again: " + twice;
    }
}
