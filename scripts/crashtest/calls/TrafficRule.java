package scripts.crashtest.calls;

import java.time.Duration;

/** What a dependency's proxy does with the traffic. By default, it forwards everything. */
public interface TrafficRule {
    default boolean acceptsConnection() {
        return true;
    }

    default boolean discardsTraffic() {
        return false;
    }

    default Duration delay() {
        return Duration.ZERO;
    }

    /** Sees a call before the server does, and returns false to reset the connection instead. */
    default boolean forwards(Call call) {
        return true;
    }

    /** Sees a whole call after the server got it, and returns true to reset the connection. */
    default boolean dropsResponse(Call call) {
        return false;
    }
}
