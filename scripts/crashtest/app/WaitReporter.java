package scripts.crashtest.app;

import java.time.Duration;
import java.util.function.Consumer;

/** Says what a run is waiting for, once that takes more than a few seconds. */
public final class WaitReporter {
    private static final Duration FIRST_REPORT = Duration.ofSeconds(4);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(15);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final RunState state;
    private final Consumer<String> messages;

    private String subject = "";
    private long startNanos;
    private Duration nextReport = FIRST_REPORT;

    public WaitReporter(RunState state, Consumer<String> messages) {
        this.state = state;
        this.messages = messages;
    }

    /** Runs until it is interrupted. */
    public Void run() throws InterruptedException {
        while (true) {
            poll();
            state.clock.sleep(POLL_INTERVAL);
        }
    }

    public void poll() {
        String current = state.awaited
                .current()
                .map(usual -> state.instances.isAnyStarting() ? "the application to start" : usual)
                .orElse("");
        if (!current.equals(subject)) {
            subject = current;
            startNanos = state.clock.nanoTime();
            nextReport = FIRST_REPORT;
        }

        Duration waited = state.clock.since(startNanos);
        if (!subject.isEmpty() && waited.compareTo(nextReport) >= 0) {
            messages.accept("  Waiting for " + subject + " (" + waited.toSeconds() + " s) ...");
            nextReport = waited.plus(REPORT_INTERVAL);
        }
    }
}
