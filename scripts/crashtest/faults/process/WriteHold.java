package scripts.crashtest.faults.process;

import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Op;

/** The application's writes were held for this long before a crash. */
@Op("hold")
public record WriteHold(long durationMs, boolean sawCommit, long commitIntervalMs) implements Entry {}
