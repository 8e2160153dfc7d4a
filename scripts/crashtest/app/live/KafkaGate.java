package scripts.crashtest.app.live;

import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Interceptor;
import scripts.crashtest.calls.Treatment;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaults;

/** Treats the writes and the commits of one instance as the faults demand. */
record KafkaGate(Interceptor policy, WireFaults wireFaults) {
    private static final WireFault.Schedule ONCE = new WireFault.Schedule(Duration.ZERO, null, 1, 1);

    /**
     * Returns false if the request must never reach the broker. This blocks the connection's thread during a hold.
     *
     * @param expectsResponse false for a write with acks=0
     */
    boolean admits(Call call, ApiKeys api, boolean expectsResponse) {
        Treatment treatment = policy.treat(call);
        if (treatment instanceof Treatment.Hold hold) {
            hold.release().join();
        } else if (treatment instanceof Treatment.Fail fail && !expectsResponse) {
            if (fail.otherwise().get() == Treatment.Plain.DISCARD) {
                hitNext(api, "drop " + api.name + " once", WireFault.Kind.DROP, null);
            }
        } else if (treatment instanceof Treatment.Fail) {
            boolean isCommit = call.genericName().commitsOffsets();
            Errors error = isCommit ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.NOT_ENOUGH_REPLICAS;
            hitNext(api, "refuse " + api.name + " with " + error + " once", WireFault.Kind.REFUSE, error);
        } else if (treatment instanceof Treatment.LoseResponse lose && expectsResponse) {
            lose.onLoss().run();
            hitNext(api, "drop " + api.name + " after it is written once", WireFault.Kind.DROP_AFTER, null);
        }
        return treatment != Treatment.Plain.DISCARD;
    }

    /** The proxy looks for a wire fault directly after it has asked this gate. */
    private void hitNext(ApiKeys api, String text, WireFault.Kind kind, Errors error) {
        var target = new WireFault.Target(Set.of(api), null, null, null);
        wireFaults.inject(new WireFault(text, kind, target, ONCE, null, error));
    }
}
