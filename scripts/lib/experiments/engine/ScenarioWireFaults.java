package scripts.lib.experiments.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.DelayedRequests;

/** Follows the wire faults of one producer. A scenario whose fault had no effect hasn't tested it, and can't pass. */
public final class ScenarioWireFaults {
    private final LabJournal journal;
    private final List<ActiveWireFault> faults = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();

    public ScenarioWireFaults(LabJournal journal) {
        this.journal = journal;
    }

    public void add(ActiveWireFault fault) {
        faults.add(fault);
    }

    /** Waits until a request that is being delayed has reached its broker. */
    public void awaitLateRequest() throws InterruptedException {
        long startNanos = System.nanoTime();
        List<DelayedRequests> delaying = faults.stream()
                .map(ActiveWireFault::delayedRequests)
                .filter(requests -> requests.pending() > 0)
                .toList();
        if (delaying.isEmpty()) {
            throw new Cli.Exit(Cli.INCOMPLETE, journal.text("wire.none-delayed"));
        }

        for (DelayedRequests requests : delaying) {
            if (!requests.awaitDelivery(ExperimentCluster.PATIENCE)) {
                throw new Cli.Exit(Cli.INCOMPLETE, journal.text("wire.discarded"));
            }
        }
        journal.say("wire.delivered", LabJournal.seconds(Duration.ofNanos(System.nanoTime() - startNanos)));
    }

    /** Notes the faults that haven't had their effect. A request that arrives after this call is too late. */
    public void evaluate() {
        for (ActiveWireFault fault : faults) {
            if (!fault.hasTakenEffect()) {
                String key = fault.hits() == 0 ? "wire.missed" : "wire.undelivered";
                doubts.add(journal.text(key, fault.fault().text()));
            }
        }
    }

    public void reportHits() {
        faults.forEach(fault -> journal.say("wire.hits", fault.fault().text(), fault.hits()));
    }

    public void stop() {
        faults.forEach(ActiveWireFault::stop);
    }

    /** Returns true if {@link #evaluate} found a fault without an effect. */
    public boolean hasMissed() {
        return !doubts.isEmpty();
    }

    /** Throws if {@link #evaluate} found a fault without an effect. */
    public void requireEffect() {
        if (!doubts.isEmpty()) {
            throw new Cli.Exit(Cli.INCOMPLETE, doubts.get(0));
        }
    }
}
