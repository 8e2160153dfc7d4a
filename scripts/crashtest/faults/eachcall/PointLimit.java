package scripts.crashtest.faults.eachcall;

import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Op;

/** Only the first calls for a record were used as crash points. */
@Op("crash-point-limit")
public record PointLimit(int tested, int calls) implements Entry {}
