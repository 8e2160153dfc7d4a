package scripts.lib.experiments.engine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import scripts.WatchIsr;
import scripts.lib.cluster.runtime.ClusterWatch;

/** Compares the acknowledgement latencies and the ISRs during a slowdown with those before it. */
final class Slowdowns {
    private final LabJournal journal;
    private final ClusterWatch watch;
    private final List<Integer> inSyncSamples = new ArrayList<>();
    private LabLatencies beforeSlowNode;

    /** The latencies from before the first link was delayed. It is null while no link is delayed. */
    private LabLatencies beforeSlowLinks;

    Slowdowns(Rig rig) {
        journal = rig.journal();
        watch = rig.watch();
    }

    void begin() {
        beforeSlowNode = journal.takeLatencies().latest();
        inSyncSamples.clear();
    }

    void sampleIsr() {
        WatchIsr.Snapshot now = watch.latest();
        if (now != null && now.alive()) {
            inSyncSamples.add(now.total().inSync());
        }
    }

    /** Reports the effect of a slow node, and returns its explanation. */
    String report() {
        reportLatencies(beforeSlowNode);
        if (inSyncSamples.isEmpty()) {
            return journal.text("slow.unseen");
        }

        WatchIsr.Snapshot now = watch.latest();
        int replicas = now == null ? 0 : now.total().replicas();
        int fewest = Collections.min(inSyncSamples);
        journal.say("slow.isr", fewest, replicas);
        return fewest >= replicas ? journal.text("slow.stayed") : journal.text("slow.left", replicas - fewest);
    }

    void beginOnLinks() {
        if (beforeSlowLinks == null) {
            beforeSlowLinks = journal.takeLatencies().latest();
        }
    }

    void reportOnLinks() {
        if (beforeSlowLinks != null) {
            reportLatencies(beforeSlowLinks);
            beforeSlowLinks = null;
        }
    }

    private void reportLatencies(LabLatencies before) {
        journal.say(
                "slow.latency",
                before.describe(journal.words),
                journal.takeLatencies().describe(journal.words));
    }
}
