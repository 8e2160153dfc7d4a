package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Treatment;
import scripts.lib.core.cli.Connection;
import scripts.lib.faults.wire.WireFaults;
import scripts.lib.faults.wire.WireRequest;
import support.TestCluster;

/** A write with acks=0 has no response, which could carry an error or be lost. */
class KafkaGateTest {
    private static final Call WRITE = Call.kafkaWrite(1, List.of("out"), List.of(), List.of(0));

    private final WireFaults faults = new WireFaults(Connection.of("crash-test", TestCluster.quiet(), event -> {}));
    private final AtomicBoolean isCalledBack = new AtomicBoolean();

    private boolean hitsWrite(Treatment treatment, boolean expectsResponse) {
        assertTrue(new KafkaGate(call -> treatment, faults).admits(WRITE, ApiKeys.PRODUCE, expectsResponse));
        return faults.tryHit(new WireRequest(ApiKeys.PRODUCE, "app", "broker:1", true, error -> true, topic -> true))
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAWriteWithAResponseGetsAnError(boolean expectsResponse) {
        Treatment error = new Treatment.Fail(() -> {
            isCalledBack.set(true);
            return Treatment.Plain.FORWARD;
        });

        assertEquals(expectsResponse, hitsWrite(error, expectsResponse));
        assertEquals(!expectsResponse, isCalledBack.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAWriteWithAResponseLosesIt(boolean expectsResponse) {
        assertEquals(
                expectsResponse, hitsWrite(new Treatment.LoseResponse(() -> isCalledBack.set(true)), expectsResponse));
        assertEquals(expectsResponse, isCalledBack.get());
    }

    @Test
    void aLastingFailureDropsAWriteWithoutAResponse() {
        assertTrue(hitsWrite(new Treatment.Fail(() -> Treatment.Plain.DISCARD), false));
    }
}
