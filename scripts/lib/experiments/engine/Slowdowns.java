package scripts.lib.experiments.engine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.core.util.Spread;
import scripts.lib.steps.watchisr.Snapshot;

/** Compares the acknowledgement latencies and the ISRs during a slowdown with those before it. */
final class Slowdowns {
    private static final int BASELINE_SAMPLES = 100;

    private final LabJournal journal;
    private final ClusterWatch watch;
    private final List<Integer> inSyncSamples = new ArrayList<>();
    private List<Long> beforeSlowNode;

    /** The latencies from before the first link was delayed. It is null while no link is delayed. */
    private List<Long> beforeSlowLinks;

    Slowdowns(Rig rig) {
        journal = rig.journal();
        watch = rig.watch();
    }

    void begin() {
        beforeSlowNode = takeBaseline();
        inSyncSamples.clear();
    }

    void sampleIsr() {
        Snapshot now = watch.latest();
        if (now != null && now.alive()) {
            inSyncSamples.add(now.listed().inSync());
        }
    }

    /** Reports the effect of a slow node, and returns its explanation. */
    String report() {
        reportLatencies(beforeSlowNode);
        if (inSyncSamples.isEmpty()) {
            return journal.text("slow.unseen");
        }

        Snapshot now = watch.latest();
        int replicas = now == null ? 0 : now.total().replicas();
        int fewest = Collections.min(inSyncSamples);
        journal.say("slow.isr", fewest, replicas);
        return fewest >= replicas ? journal.text("slow.stayed") : journal.text("slow.left", replicas - fewest);
    }

    void beginOnLinks() {
        if (beforeSlowLinks == null) {
            beforeSlowLinks = takeBaseline();
        }
    }

    void reportOnLinks() {
        if (beforeSlowLinks != null) {
            reportLatencies(beforeSlowLinks);
            beforeSlowLinks = null;
        }
    }

    private List<Long> takeBaseline() {
        List<Long> micros = journal.takeLatencies();
        return micros.subList(Math.max(0, micros.size() - BASELINE_SAMPLES), micros.size());
    }

    private void reportLatencies(List<Long> before) {
        journal.say("slow.latency", describe(before), describe(journal.takeLatencies()));
    }

    private String describe(List<Long> micros) {
        return Spread.of(micros.stream().mapToDouble(Long::doubleValue))
                .map(spread -> journal.text("slow.spread", spread.median() / 1e3, spread.max() / 1e3, spread.count()))
                .orElseGet(() -> journal.text("slow.none"));
    }
}
