package scripts.crashtest.checks;

/**
 * Duplicates that no fault forced. At-least-once delivery allows them, so they don't change the verdict.
 *
 * @param brief is a sentence for the last line
 * @param records how many records are proved to have been repeated for this reason
 */
public record Warning(Kind kind, String brief, long records, Explanation explanation) implements Finding {
    /** The most serious kind comes first. */
    public enum Kind {
        REPEATS_AFTER_RECOVERY,
        REPEATS_WITHOUT_FAULT,
        COMMITS_LAST_OFFSET,
        IGNORES_COMMITS,
        NEVER_COMMITS_INPUT,
        NO_COMMIT_AT_STOP,
        NO_COMMIT_AT_REBALANCE
    }
}
