package scripts.crashtest.stacks;

/** What a thread is waiting for. */
public enum Wait {
    KAFKA_WRITE,
    KAFKA_COMMIT,
    DEPENDENCY,
    /** A future, whose stack doesn't say which call will complete it. */
    FUTURE,
    /** The next record or request. */
    INPUT,
    /** A timer, another thread's end, or a library's own affairs. */
    NOTHING,
    /** The thread runs the application's code or an event loop, and may be waiting for anything. */
    UNKNOWN
}
