package scripts.lib.checks.reported;

import scripts.lib.checks.verdict.Findings;

/** Mismatches between the records that a program reports and the log. See docs/reference/checks.md for definitions. */
public enum ReportedAnomaly implements Findings.Kind {
    NOT_STORED("saidNotStored", "said to be stored, but not in the log"),
    MORE_OFTEN("storedMoreOften", "more in the log than it says"),
    FEWER_STORED("saidMoreOften", "reported as stored more often than it is in the log"),
    NOT_PROCESSED("committedNotProcessed", "committed, but not said to be processed"),
    FEWER_PROCESSED("committedMoreOften", "committed more often than reported as processed"),
    PROCESSED_TWICE("saidProcessedTwice", "said to be processed more than once");

    private final Findings.Name name;

    ReportedAnomaly(String field, String description) {
        name = new Findings.Name(field, description);
    }

    @Override
    public Findings.Name named() {
        return name;
    }
}
