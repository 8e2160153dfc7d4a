package scripts.lib.analysis.events;

/** A reason why the events may hide something. Each has a text in the messages on outages. */
public enum Doubt {
    DAMAGED_LINES("doubt.damaged-lines"),
    UNFINISHED_LINE("doubt.unfinished-line"),
    MISSING_LINES("doubt.missing-lines"),
    MISSING_CLIENT("doubt.missing-client"),
    CLOCKS("doubt.clocks"),

    /** A writer is still running or was killed, or the end of its file is lost. */
    UNFINISHED_WRITER("doubt.unfinished-writer");

    public final String key;

    Doubt(String key) {
        this.key = key;
    }
}
