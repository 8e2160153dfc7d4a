package scripts.crashtest.calls;

import java.time.Duration;

/** A dependency of the application, as a fault sees it. Its methods are thread-safe. */
public interface Server {
    String name();

    /** Returns the server's own address, as HOST:PORT. */
    String address();

    /** Returns true once the application has connected to the proxy. */
    boolean isUsed();

    Hook apply(TrafficRule rule);

    void resetConnections();

    /** Returns true if the application has an open connection, and has made a call within this time. */
    boolean isBusy(Duration time);

    boolean isDiscardingTraffic();

    /** Returns true if two calls differ only in their data. */
    boolean areAlike(Call first, Call second);
}
