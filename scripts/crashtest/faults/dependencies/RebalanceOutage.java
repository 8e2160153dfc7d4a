package scripts.crashtest.faults.dependencies;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.IdleTimer;
import scripts.crashtest.app.Instance;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.calls.Server;
import scripts.crashtest.faults.Stage;

/** An outage that gives the application a backlog, and lasts until the next step has caused a rebalance. */
final class RebalanceOutage extends Toxics.Down {
    /** The input of this much time fills the usual queues, so that an application pauses its partitions. */
    private static final Duration BACKLOG = Duration.ofSeconds(10);

    /** The application has filled its queues once it has fetched nothing more for this long. */
    private static final Duration FETCH_PAUSE = Duration.ofSeconds(1);

    /** After a rejoin, the application gets this long to act on its new partitions. */
    private static final Duration AFTER_REJOIN = Duration.ofMillis(500);

    private final Stage stage;
    private final List<? extends Instance> members;
    private final int exitsBefore;
    private final Hook fullRate;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    private volatile int joinsBefore = Integer.MAX_VALUE;
    private OptionalLong changedAtNanos = OptionalLong.empty();
    private OptionalLong rejoinedAtNanos = OptionalLong.empty();

    private RebalanceOutage(Stage stage, Server dependency) {
        super(dependency, stage.clock, MAX_WAIT);
        this.stage = stage;
        members = stage.instances.wanted();
        exitsBefore = stage.instances.exits();
        fullRate = stage.pacing.throttle.allowBacklog();
    }

    /** Returns once the backlog has built up. An application that drops its records never gets one. */
    static Toxic begin(Stage stage, Server dependency) throws Exception {
        RebalanceOutage outage = new RebalanceOutage(stage, dependency);
        stage.keyedSink.withRoomForBurst(outage::startWithBacklog);
        outage.joinsBefore = outage.joins();
        return outage;
    }

    private void startWithBacklog() throws Exception {
        start();

        try (Hook excuse = stage.excuses.excuseWhile(this::isActive);
                Hook wait = stage.awaited.begin("a backlog")) {
            long redelivered = stage.traffic.deliveredRecords() - stage.progress.fed();
            stage.pacing.feedBurst(BACKLOG);
            long allDelivered = redelivered + stage.progress.fed();

            // The input keeps flowing, so only the deliveries up to the end of the burst count.
            IdleTimer sinceDelivery = new IdleTimer(stage.clock::nanoTime);
            stage.waits.within(BACKLOG, () -> {
                long delivered = Math.min(allDelivered, stage.traffic.deliveredRecords());
                return !isActive() || sinceDelivery.sinceChange(delivered).compareTo(FETCH_PAUSE) > 0;
            });
        }
    }

    private int joins() {
        return members.stream().mapToInt(Instance::joins).sum();
    }

    /** An application that exits during an outage may not be able to start again before its end. */
    @Override
    void onPoll() {
        if (changedAtNanos.isEmpty() && hasGroupChanged()) {
            changedAtNanos = OptionalLong.of(stage.clock.nanoTime());
        }
        boolean hasRejoined = changedAtNanos.isPresent() && joins() > joinsBefore;
        if (rejoinedAtNanos.isEmpty() && hasRejoined) {
            rejoinedAtNanos = OptionalLong.of(stage.clock.nanoTime());
        }

        if (hasPassed(AFTER_REJOIN, rejoinedAtNanos)
                || hasPassed(AppTimeouts.REJOIN_TIMEOUT, changedAtNanos)
                || stage.instances.exits() > exitsBefore) {
            revert();
        }
    }

    private boolean hasPassed(Duration time, OptionalLong sinceNanos) {
        return sinceNanos.stream().anyMatch(start -> stage.clock.since(start).compareTo(time) > 0);
    }

    /** A new instance needs time to start before it asks to join. */
    private boolean hasGroupChanged() {
        return members.stream().anyMatch(member -> !member.isWanted())
                || stage.instances.wanted().stream()
                        .anyMatch(instance ->
                                !members.contains(instance) && (instance.isJoining() || !instance.isStarting()));
    }

    @Override
    void onEnd() {
        fullRate.close();
        if (!hasEnded.getAndSet(true) && joins() <= joinsBefore) {
            stage.note("An outage of " + dependency.name() + " ended before a running instance had rejoined its group."
                    + " The rebalance may therefore have come after the outage.");
        }
    }
}
