package scripts.lib.experiments.app;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import scripts.lib.experiments.drain.AppDrain;
import scripts.lib.experiments.drain.AppWaits;

/** Derives from the application's traffic how long it may take to do things. This class is thread-safe. */
public final class AppTimeouts {
    static final Duration FIRST_COMMIT_TIMEOUT = AppDrain.LONGEST_COMMIT_INTERVAL;

    /** A working consumer fetches or sends a heartbeat every few seconds. */
    static final Duration MAX_SILENCE = Duration.ofSeconds(12);

    /** Flink's default is an hour, but it ends its own transactions after a restart. */
    private static final Duration MAX_TRANSACTION_WAIT = Duration.ofSeconds(70);

    /** A client may wait this long on a connection that a fault has left unresponsive, until the proxy closes it. */
    private static final Duration STALLED_CONNECTION_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration MARGIN = Duration.ofSeconds(5);
    private static final int COMMIT_DELAYS_OF_PATIENCE = 3;

    private final AppSetup setup;
    private final AppTraffic traffic;
    private final Duration userTimeout;
    private final List<AppInstance> instances;

    /** How long a record waits to be committed, or else handled, without a fault. */
    volatile Optional<Duration> usualDelay = Optional.empty();

    /** True during a period whose fault has left a connection unresponsive. */
    public volatile boolean hasStalledConnection;

    /** @param instances a live view, to which instances may still be added */
    AppTimeouts(AppSetup setup, AppTraffic traffic, Duration userTimeout, List<AppInstance> instances) {
        this.setup = setup;
        this.traffic = traffic;
        this.userTimeout = userTimeout;
        this.instances = instances;
    }

    Duration outputDelay() {
        return setup.outputDelay();
    }

    public Duration commitDelay() {
        return traffic.commitsOffsets() ? usualDelay.orElse(Duration.ZERO) : Duration.ZERO;
    }

    /** Returns how long to wait for the request that a fault is aimed at. One measurement may miss a long interval. */
    public Duration triggerTimeout() {
        return AppWaits.max(reactionTimeout(), userTimeout.multipliedBy(COMMIT_DELAYS_OF_PATIENCE));
    }

    /** Returns how long a healthy application may need to react to new input. */
    Duration reactionTimeout() {
        return AppWaits.max(
                userTimeout,
                usualDelay
                        .map(delay -> delay.multipliedBy(COMMIT_DELAYS_OF_PATIENCE))
                        .orElse(FIRST_COMMIT_TIMEOUT));
    }

    /** Returns how long an open consumer may be silent. KafkaJS, for example, sends no heartbeat inside a handler. */
    Duration slowHandlerTimeout() {
        return AppWaits.max(reactionTimeout(), traffic.sessionTimeout);
    }

    /** Returns how long Kafka may keep a dead instance's session or transaction, which blocks its successor. */
    Duration takeoverDelay() {
        Duration delay = Duration.ZERO;
        if (!setup.shortensTimeouts() || traffic.hasLingeringSession) {
            delay = traffic.sessionTimeout;
        }
        if (!traffic.transactionOwners.isEmpty()) {
            delay = delay.plus(Collections.min(List.of(traffic.transactionTimeout, MAX_TRANSACTION_WAIT)));
        }
        return delay;
    }

    /** Returns how long the application may go without progress. */
    public Duration patience() {
        Duration patience = reactionTimeout().plus(takeoverDelay());
        if (hasStalledConnection) {
            patience = patience.plus(STALLED_CONNECTION_TIMEOUT);
        }
        if (instances.stream().anyMatch(AppInstance::isStarting)) {
            patience = patience.plus(setup.startupTimeout());
        }

        // The supervisor gets the time to restart a silent instance, and --max-stall gets the time to expire.
        Duration atLeast = setup.maxStall()
                .map(limit -> limit.plus(commitDelay()).plus(MARGIN))
                .orElseGet(() -> hasSilentInstance() ? slowHandlerTimeout().plus(MARGIN) : Duration.ZERO);
        return AppWaits.max(patience, atLeast);
    }

    private boolean hasSilentInstance() {
        return instances.stream()
                .anyMatch(instance ->
                        instance.isWanted() && instance.traffic.silence().compareTo(MARGIN) > 0);
    }
}
