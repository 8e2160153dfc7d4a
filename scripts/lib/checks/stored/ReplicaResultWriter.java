package scripts.lib.checks.stored;

import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.verdict.Check;
import scripts.lib.core.util.Reporter;

/** Emits the result of a comparison of replicas, which has differences instead of counted findings. */
public final class ReplicaResultWriter {
    private ReplicaResultWriter() {}

    /** Emits each difference, and then the result. */
    public static void emit(ReplicaVerdict verdict, Reporter events) {
        verdict.findings().forEach(finding -> events.emit("replica-difference", finding.fields()));
        events.emit(Check.REPLICAS.eventType, verdict.storedFields().toArray());
    }
}
