package scripts.crashtest.app;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import scripts.crashtest.calls.Hook;

/** Derives from the application's traffic how long it may take to do things. This class is thread-safe. */
public final class AppTimeouts {
    /** This outlasts the usual heartbeat interval. A consumer that retries inside its handler doesn't rejoin. */
    public static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(6);

    /** Kafka Connect commits every 60 seconds by default, and Kafka Streams every 30. */
    public static final Duration LONGEST_COMMIT_INTERVAL = Duration.ofSeconds(75);

    /** A working consumer fetches or sends a heartbeat every few seconds. */
    public static final Duration MAX_SILENCE = Duration.ofSeconds(12);

    /** Flink's default is an hour, but it ends its own transactions after a restart. */
    private static final Duration MAX_TRANSACTION_WAIT = Duration.ofSeconds(70);

    /** A client may wait this long on a connection that a fault has left unresponsive, until the proxy closes it. */
    private static final Duration STALLED_CONNECTION_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration MARGIN = Duration.ofSeconds(5);
    private static final int COMMIT_DELAYS_OF_PATIENCE = 3;

    private final RunPlan plan;
    private final Traffic traffic;
    private final Instances instances;
    private final List<Object> stalledConnections = new CopyOnWriteArrayList<>();

    private volatile Optional<Duration> usualDelay = Optional.empty();

    AppTimeouts(RunPlan plan, Traffic traffic, Instances instances) {
        this.plan = plan;
        this.traffic = traffic;
        this.instances = instances;
    }

    /** Returns how long a record took to be committed or handled without a fault, once that has been measured. */
    public Optional<Duration> usualDelay() {
        return usualDelay;
    }

    public void setUsualDelay(Duration delay) {
        usualDelay = Optional.of(delay);
    }

    /** Gives the application the time to notice that a fault has left a connection unresponsive. */
    public Hook allowStalledConnection() {
        return Hook.add(stalledConnections, new Object());
    }

    public Duration commitDelay() {
        return traffic.commitsOffsets() ? usualDelay.orElse(Duration.ZERO) : Duration.ZERO;
    }

    /** Returns how long to wait for the request that a fault is aimed at. One measurement may miss a long interval. */
    public Duration triggerTimeout() {
        return max(reactionTimeout(), plan.limits().timeout().multipliedBy(COMMIT_DELAYS_OF_PATIENCE));
    }

    /** Returns how long a healthy application may need to react to new input. */
    Duration reactionTimeout() {
        return max(
                plan.limits().timeout(),
                usualDelay
                        .map(delay -> delay.multipliedBy(COMMIT_DELAYS_OF_PATIENCE))
                        .orElse(LONGEST_COMMIT_INTERVAL));
    }

    /** Returns how long an open consumer may be silent. KafkaJS, for example, sends no heartbeat inside a handler. */
    public Duration slowHandlerTimeout() {
        return max(reactionTimeout(), traffic.sessionTimeout());
    }

    /** Returns how long Kafka may keep a dead instance's session or transaction, which blocks its successor. */
    public Duration takeoverDelay() {
        Duration delay = Duration.ZERO;
        if (!plan.header().shortTimeouts() || traffic.hasLingeringSession()) {
            delay = traffic.sessionTimeout();
        }
        return delay.plus(Collections.min(List.of(traffic.transactionTimeout(), MAX_TRANSACTION_WAIT)));
    }

    /** Returns how long the application may go without progress. */
    public Duration patience() {
        Duration patience = reactionTimeout().plus(takeoverDelay());
        if (!stalledConnections.isEmpty()) {
            patience = patience.plus(STALLED_CONNECTION_TIMEOUT);
        }
        if (instances.isAnyStarting()) {
            patience = patience.plus(plan.limits().startupTimeout());
        }

        // The supervisor gets the time to restart a silent instance, and --max-stall gets the time to expire.
        Duration atLeast = plan.limits()
                .maxStall()
                .map(limit -> limit.plus(commitDelay()).plus(MARGIN))
                .orElseGet(() -> hasSilentInstance() ? slowHandlerTimeout().plus(MARGIN) : Duration.ZERO);
        return max(patience, atLeast);
    }

    private boolean hasSilentInstance() {
        return instances.wanted().stream()
                .anyMatch(instance -> instance.silence().compareTo(MARGIN) > 0);
    }

    public static Duration max(Duration first, Duration second) {
        return first.compareTo(second) >= 0 ? first : second;
    }
}
