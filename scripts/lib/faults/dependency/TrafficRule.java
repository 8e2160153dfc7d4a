package scripts.lib.faults.dependency;

import java.time.Duration;

/** What a dependency's proxy does with the traffic. By default, it forwards everything. */
interface TrafficRule {
    enum Treatment {
        FORWARD,
        RESET,
        DROP_RESPONSE
    }

    default boolean acceptsConnection() {
        return true;
    }

    default boolean discardsTraffic() {
        return false;
    }

    default Duration delay() {
        return Duration.ZERO;
    }

    default Treatment onCall(Call call) {
        return Treatment.FORWARD;
    }
}
