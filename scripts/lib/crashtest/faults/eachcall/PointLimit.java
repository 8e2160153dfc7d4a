package scripts.lib.crashtest.faults.eachcall;

import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.Op;

/** Only the first calls for a record were used as crash points. */
@Op("crash-point-limit")
public record PointLimit(int tested, int calls) implements Entry {}
