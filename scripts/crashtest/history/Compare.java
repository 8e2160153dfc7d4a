package scripts.crashtest.history;

/** The ways to decide whether an application's output is right. */
public enum Compare {
    IDS,
    RECORDS,
    FINAL_VALUES;

    @Override
    public String toString() {
        return EnumWords.of(this);
    }
}
