package scripts.lib.crashtest.app;

import java.time.Duration;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import scripts.lib.crashtest.calls.Hook;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.NewestRecords;
import scripts.lib.crashtest.output.OutputRecorder;

/**
 * Feeds and inspects a sink that keeps one row for each key. The next update of a key would repair whatever a fault has
 * done to its row. So the input continues only while every row is right, and then updates only half of the keys.
 */
public final class KeyedSink {
    /** An application that filters records is unlikely to store this many in a row. */
    private static final int PROBE_RECORDS = 24;

    private static final int MIN_BURST_RECORDS = 24;
    private static final String AWAITED = "each key's newest record to reach the sink";
    private static final Duration MAX_PROBE_TIME = Duration.ofSeconds(10);
    private static final Duration MAX_COMMIT_WAIT = Duration.ofSeconds(10);
    private static final Duration QUIET_TIME = Duration.ofMillis(300);

    private final RunningApp app;
    private final RunPlan plan;
    private final AppWaits waits;
    private final InputProgress progress;
    private final OutputRecorder output;
    private final NewestRecords rule;

    /** An inspection has already found these records missing, so nothing waits for them any more. */
    private final Set<Integer> givenUp = ConcurrentHashMap.newKeySet();

    private volatile boolean isInspecting;
    private volatile int allowedRecords;

    KeyedSink(RunningApp app) {
        this.app = app;
        plan = app.state().plan;
        waits = new AppWaits(app);
        progress = app.progress();
        output = progress.output;
        rule = new NewestRecords(plan.header().keys().orElse(0), plan.records()::isAltered, this::isOptional);
    }

    private boolean isOptional(int index) {
        boolean wasNotAccepted =
                progress.hasRequests && progress.isCommitted(index) && !progress.inputs.isAcknowledged(index);
        return wasNotAccepted || output.isDeadLettered(index);
    }

    private boolean isAllowed() {
        Entry.Header header = plan.header();
        return header.keys().isPresent() && header.sink() && output.tracksIds() && !header.compareChosen();
    }

    /** Returns true if the options allow a keyed table, and the sink has no two rows of one key so far. */
    public boolean isPossible() {
        BitSet rows = output.sinkRows();
        return isAllowed()
                && !rows.isEmpty()
                && rows.stream().map(index -> index % rule.keys()).distinct().count() == rows.cardinality();
    }

    /**
     * Updates every key a few times. The sink is a keyed table only if each update replaces its key's row, which rules
     * out one that should keep every record and has lost most of them. Call this once the first records are fed.
     */
    public void recognize() throws Exception {
        if (isAllowed()) {
            try (Hook wait = app.state().awaited.begin(AWAITED)) {
                awaitCurrent();
                if (isPossible()) {
                    probe();
                }
            }
        }
    }

    private void probe() throws Exception {
        int first = progress.fed();
        long startNanos = app.nanoTime();
        app.record(new Entry.CaughtUp(first, false));
        do {
            app.feeder().feedMore(rule.keys());
            if (!awaitCurrent() || !isPossible()) {
                return;
            }
        } while (progress.fed() - first < PROBE_RECORDS
                && app.state().clock.since(startNanos).compareTo(MAX_PROBE_TIME) < 0);

        output.useKeyedTable(progress.fed());
        app.feeder().limitBy(this::allowedRecords);
    }

    private int allowedRecords() {
        if (isCurrent()) {
            allowNextUpdates();
        }
        return isInspecting ? 0 : allowedRecords;
    }

    private void allowNextUpdates() {
        allowedRecords = progress.fed() + (rule.keys() + 1) / 2;
    }

    /** Only a burst has several records of one key in flight, which an application may reorder. */
    public void feedBurst() {
        app.feeder().feedMore(Math.max(MIN_BURST_RECORDS, 2 * rule.keys()));
    }

    private IntStream missing() {
        return IntStream.of(rule.missingFrom(output.sinkRows()::get, progress.fed()));
    }

    private boolean isCurrent() {
        return missing().allMatch(givenUp::contains);
    }

    /**
     * Holds the input until the application has caught up, and marks that moment for the check. Call this before
     * feeding anything that could repair a row. It does nothing for another kind of output.
     */
    public void inspect() throws Exception {
        if (!output.isKeyed()) {
            return;
        }

        // The feeder's lock waits for a tick that is in progress.
        synchronized (app.feeder()) {
            isInspecting = true;
        }
        try (Hook wait = app.state().awaited.begin(AWAITED)) {
            awaitEndOfReplay();
            Entry caughtUp = new Entry.CaughtUp(progress.fed(), false);
            while (!app.isStarting() && awaitCurrent()) {
                if (output.recordIf(this::isCurrent, caughtUp)) {
                    return;
                }
            }

            boolean isExcused = app.isStarting() || !app.isKafkaHealthy();
            app.record(new Entry.CaughtUp(progress.fed(), isExcused));
            if (!isExcused) {
                missing().forEach(givenUp::add);
            }
        } finally {
            allowNextUpdates();
            isInspecting = false;
        }
    }

    /** A table that is right can still be spoiled by the records that the application is about to repeat. */
    private void awaitEndOfReplay() throws Exception {
        AppTimeouts timeouts = app.state().timeouts;
        waits.within(timeouts.patience(), () -> !app.isStarting());
        if (app.state().traffic.commitsOffsets() && timeouts.commitDelay().compareTo(MAX_COMMIT_WAIT) < 0) {
            waits.within(timeouts.commitDelay().multipliedBy(2), this::isAllCommitted);
        }
        waits.watchFor(QUIET_TIME);
    }

    /** Returns false if a row is still wrong after the application has committed everything, or has stopped working. */
    private boolean awaitCurrent() throws Exception {
        AppTimeouts timeouts = app.state().timeouts;
        if (output.isKeyed()) {
            app.readOutput();
        }
        waits.whileProgressing(timeouts::patience, () -> {
            app.pollOutput();
            return isCurrent() || (isAllCommitted() && !app.isStarting() && app.areIntermediateTopicsDrained());
        });

        waits.whileProgressing(plan.limits()::outputDelay, () -> {
            app.pollOutput();
            return isCurrent();
        });
        if (!isCurrent()) {
            app.readOutput();
        }
        return isCurrent();
    }

    private boolean isAllCommitted() {
        return progress.committedPrefix() >= progress.fed();
    }
}
