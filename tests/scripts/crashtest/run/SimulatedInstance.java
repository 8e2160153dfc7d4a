package scripts.crashtest.run;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.app.Instance;
import scripts.crashtest.history.Entry;
import scripts.crashtest.stacks.ThreadState;

/** One instance of a simulated application. It restarts itself after an exit, as the supervisor would. */
final class SimulatedInstance implements Instance {
    ServiceLogic service;
    Runnable onRestart;
    int exits;

    private final int number;
    private final Design design;
    private final SimulatedClock clock;
    private final Consumer<Entry> history;
    private boolean isAlive;
    private boolean isPaused;
    private boolean isWanted;
    private long readyAtMs;
    private boolean isExpired;

    SimulatedInstance(int number, Design design, SimulatedClock clock, Consumer<Entry> history) {
        this.number = number;
        this.design = design;
        this.clock = clock;
        this.history = history;
    }

    void tick() {
        if (isAlive && !isPaused && !isStarting()) {
            service.tick(clock.nowMs(), () -> isAlive);
        }
        if (isAlive && service.ending().isPresent()) {
            exits++;
            report(service.ending().get());
            start();
        }
    }

    private void report(String change) {
        history.accept(new Entry.Instance(number, change, Optional.empty(), clock.now()));
    }

    @Override
    public int number() {
        return number;
    }

    boolean isMember() {
        return isAlive && !isStarting() && !isExpired;
    }

    @Override
    public boolean isJoining() {
        return false;
    }

    @Override
    public int joins() {
        return service.joins();
    }

    @Override
    public void start() {
        if (readyAtMs > 0) {
            onRestart.run();
        }

        isAlive = true;
        isWanted = true;
        readyAtMs = clock.nowMs() + design.startupMs;
        service.start();
        report("started");
    }

    @Override
    public boolean isWanted() {
        return isWanted;
    }

    @Override
    public boolean isStarting() {
        return isWanted && (!isAlive || clock.nowMs() < readyAtMs);
    }

    @Override
    public Duration silence() {
        return Duration.ZERO;
    }

    @Override
    public boolean hasStartedAfter(TopicPartition partition, long offset) {
        return service.hasStartedAfter(partition.partition(), offset);
    }

    @Override
    public void prepareKill() {}

    @Override
    public void markForCrash() {}

    @Override
    public List<ThreadState> dumpThreads() {
        return List.of();
    }

    @Override
    public void killAtOnce() {
        isAlive = false;
    }

    @Override
    public void crash() {
        isAlive = false;
        report("crashed");
    }

    @Override
    public void awaitLastRequests() {}

    @Override
    public boolean stop() {
        service.onSigterm();
        isAlive = false;
        report("stopped");
        return true;
    }

    @Override
    public boolean retire() {
        isWanted = false;
        return stop();
    }

    @Override
    public void pause() {
        isPaused = true;
        report("paused");
    }

    @Override
    public void resume() {
        isPaused = false;
        isExpired = false;
        report("resumed");
    }

    @Override
    public void shortenTimeouts(boolean willRestart) {}

    @Override
    public boolean expireSessions() {
        isExpired = true;
        return true;
    }

    @Override
    public Optional<Duration> commitGap() {
        return Optional.empty();
    }

    @Override
    public boolean awaitMomentBetweenCommits(double fraction, Duration timeout) {
        return false;
    }
}
