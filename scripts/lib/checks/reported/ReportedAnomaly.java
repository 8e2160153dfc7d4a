package scripts.lib.checks.reported;

import java.util.Set;
import scripts.lib.checks.verdict.Findings;

/** Mismatches between the records that a program reports and the log. See docs/reference/checks.md for definitions. */
public enum ReportedAnomaly implements Findings.Kind {
    NOT_STORED(
            "saidNotStored",
            "said to be stored, but not in the log",
            "{ID is|IDs are} reported as stored but missing from the topic"),
    MORE_OFTEN(
            "storedMoreOften",
            "more in the log than it says",
            "more {record is|records are} in the topic than the program reported"),
    FEWER_STORED(
            "saidMoreOften",
            "reported as stored more often than it is in the log",
            "{line has|lines have} a repeated ID and no matching record in the topic"),
    NOT_PROCESSED(
            "committedNotProcessed",
            "committed, but not said to be processed",
            "{record was|records were} committed but never reported as processed"),
    FEWER_PROCESSED(
            "committedMoreOften",
            "committed more often than reported as processed",
            "committed {record has|records have} a repeated ID and no matching line in the program's output"),
    PROCESSED_TWICE(
            "saidProcessedTwice",
            "said to be processed more than once",
            "{line reports|lines report} an ID that was already processed");

    /** These always fail a conclusive check. */
    public static final Set<ReportedAnomaly> MISSING = Set.of(NOT_STORED, NOT_PROCESSED);

    /** These fail a check only if the program claims exactly-once. */
    public static final Set<ReportedAnomaly> REPEATED = Set.of(MORE_OFTEN, PROCESSED_TWICE);

    private final Findings.Name name;

    ReportedAnomaly(String field, String words, String clause) {
        name = new Findings.Name(field, words, clause);
    }

    @Override
    public Findings.Name named() {
        return name;
    }
}
