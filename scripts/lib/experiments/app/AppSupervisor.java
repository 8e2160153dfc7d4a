package scripts.lib.experiments.app;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import scripts.lib.core.cli.Cli;

/** Restarts an instance that exits or stops consuming, as Kubernetes or systemd would. */
final class AppSupervisor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);
    private static final int MAX_RESTARTS_WITHOUT_PROGRESS = 5;

    /** A working consumer fetches or sends a heartbeat every few seconds. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(12);

    private final AppInstance instance;
    private final LongSupplier progress;
    private final BooleanSupplier isKafkaImpaired;
    private final Consumer<String> notes;
    private boolean hasEverBeenReady;
    private long progressAtLastRestart;
    private int restartsWithoutProgress;

    /**
     * @param progress returns a number that changes whenever the application gets through more of its input
     * @param isKafkaImpaired returns true during a fault that may legitimately make the application exit repeatedly
     */
    AppSupervisor(
            AppInstance instance, LongSupplier progress, BooleanSupplier isKafkaImpaired, Consumer<String> notes) {
        this.instance = instance;
        this.progress = progress;
        this.isKafkaImpaired = isKafkaImpaired;
        this.notes = notes;
    }

    /** Runs until it is interrupted. Throws {@link Cli.Exit} if the instance fails to start or is in a crash loop. */
    Void supervise() throws IOException, InterruptedException {
        while (true) {
            Thread.sleep(POLL_INTERVAL.toMillis());
            hasEverBeenReady |= instance.traffic.isReady;

            Optional<ProcessTree> process = instance.undisturbedProcess();
            if (process.isPresent()) {
                restartIfEnded(process.get());
            }
        }
    }

    private void restartIfEnded(ProcessTree process) throws IOException, InterruptedException {
        OptionalInt exitCode = process.exitCode();
        if (exitCode.isEmpty() && !hasStoppedConsuming()) {
            return;
        }

        // Holding the lock keeps a fault from acting on the instance between its exit and its restart.
        synchronized (instance) {
            if (!instance.endIfCurrent(process, exitCode)) {
                return;
            }

            String what = exitCode.isPresent()
                    ? "exited with code " + exitCode.getAsInt()
                    : "stopped consuming without exiting";
            requireNoCrashLoop(what);
            notes.accept("Instance " + instance.number + " " + what + ", and was restarted.");
            instance.shortenTimeouts(true);
            Thread.sleep(FIRST_BACKOFF.toMillis() << restartsWithoutProgress);
            instance.start();
        }
    }

    /** After a fatal error, Kafka Streams and Spring's containers close their consumers, but the JVM may live on. */
    private boolean hasStoppedConsuming() {
        InstanceTraffic traffic = instance.traffic;
        if (isKafkaImpaired.getAsBoolean() || traffic.pendingJoins.get() > 0) {
            traffic.activeAtNanos = System.nanoTime();
        }
        long silentNanos = System.nanoTime() - Math.max(traffic.activeAtNanos, traffic.productiveAtNanos);
        return traffic.isReady && !traffic.members.isEmpty() && silentNanos > MAX_SILENCE.toNanos();
    }

    private void requireNoCrashLoop(String what) {
        if (!hasEverBeenReady && !instance.traffic.isReady) {
            String subject =
                    instance.number == 1 ? "The application" : "Instance " + instance.number + " of the application";
            throw new Cli.Exit(Cli.INCOMPLETE, subject + " failed to start: it " + what + " before it read any input.");
        }

        long now = progress.getAsLong();
        boolean isExcused = now != progressAtLastRestart || isKafkaImpaired.getAsBoolean();
        restartsWithoutProgress = isExcused ? 0 : restartsWithoutProgress + 1;
        progressAtLastRestart = now;
        if (restartsWithoutProgress >= MAX_RESTARTS_WITHOUT_PROGRESS) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The application is in a crash loop: it " + what + " after each of " + MAX_RESTARTS_WITHOUT_PROGRESS
                            + " restarts, without making any progress.");
        }
    }
}
