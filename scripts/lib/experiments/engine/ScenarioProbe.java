package scripts.lib.experiments.engine;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import scripts.lib.cluster.probe.Probe;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.lib.cluster.probe.ProbeTable;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Session;
import scripts.lib.faults.node.Faults;
import scripts.lib.steps.watchisr.Snapshot;

/** Runs a scenario's "probe" action, which finds out which operations currently work. */
final class ScenarioProbe {
    /** During a fault, an operation that takes this long counts as hanging. */
    private static final Duration TIMEOUT_DURING_FAULT = Duration.ofSeconds(3);

    /** Without a fault, only a slow machine can delay an operation. */
    private static final Duration TIMEOUT_WITHOUT_FAULT = Duration.ofSeconds(15);

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final ClusterWatch watch;
    private final Faults faults;
    private final Supplier<String> topic;

    /** @param topic must already exist, because no topic can be created without a quorum */
    ScenarioProbe(Rig rig, Supplier<String> topic) {
        cluster = rig.cluster();
        journal = rig.journal();
        watch = rig.watch();
        faults = rig.faults();
        this.topic = topic;
    }

    /** Returns the options of the equivalent probe command. */
    String options() {
        String all = cluster.isExternal() ? "" : " --all";
        return "--topic " + topic.get() + all + " --check-timeout " + timeout().toSeconds() + "s";
    }

    /** Prints the results, passes them to the expectations, and returns their explanation. */
    String run(ScenarioExpectations expectations) throws Exception {
        Session common = cluster.connection("probe", ExperimentCluster.quiet(), journal::record);
        List<ProbeAnswer> answers = new Probe(common, common, topic.get(), timeout(), !cluster.isExternal()).run();

        expectations.onProbe(answers);
        ProbeTable.lines(answers, journal.words.language).forEach(journal::detail);

        ProbeMeaning meaning =
                new ProbeMeaning(answers, cluster.roles().brokers().size(), clusterState(), journal.words);
        meaning.summary().forEach(journal::summarize);
        return meaning.text();
    }

    private Duration timeout() {
        return faults.isAnyActive() ? TIMEOUT_DURING_FAULT : TIMEOUT_WITHOUT_FAULT;
    }

    private ProbeMeaning.ClusterState clusterState() {
        if (!faults.isAnyActive()) {
            return ProbeMeaning.ClusterState.NO_FAULT;
        }

        // Counting the voters misses a quorum that is lost to cut links, but the watcher sees that.
        Snapshot latest = watch.latest();
        boolean isLostToLinks = !faults.links.faultedLinks().isEmpty() && latest != null && !latest.alive();
        return faults.hasMajority() && !isLostToLinks
                ? ProbeMeaning.ClusterState.FAULT
                : ProbeMeaning.ClusterState.NO_QUORUM;
    }
}
