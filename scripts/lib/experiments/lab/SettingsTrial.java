package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.faults.node.SilentHost;

/** What the lab does differently if it tests the user's settings or objectives, as the failover drill does. */
final class SettingsTrial {
    private static final Duration PROOF_OF_MISS = Duration.ofSeconds(2);

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final LabVerdict verdict;
    private int faults;
    private boolean hasPlainPause;

    SettingsTrial(Rig rig, LabVerdict verdict) {
        cluster = rig.cluster();
        journal = rig.journal();
        this.verdict = verdict;
        rig.faults().onPause = this::silence;
    }

    /** Prints a line for each fault instead of the steps, which remain in the notebook. */
    void printOnlyFaults(LabScenario scenario) {
        long total = scenario.actions.stream()
                .filter(action -> action.fault().isPresent())
                .count();
        journal.mute();
        journal.listen(fields -> {
            Event event = new Event(fields);
            if (event.type().equals("fault")) {
                String title = journal.titleOf(journal.steps.size());
                journal.announce(journal.text("failover.fault", ++faults, total, title, event.id("node")));
            }
        });
    }

    /** Says what the run has taken from the user's files, and what it won't test. */
    void reportSetup(LabOptions choice, ShippedCluster shipped) {
        choice.shipped.files().forEach(file -> file.describe(journal.words).forEach(journal::notice));
        if (!shipped.lowered.isEmpty()) {
            int brokers = cluster.roles().brokers().size();
            journal.notice(journal.text("shipped.lowered", brokers, String.join(", ", shipped.lowered)));
        }
        if (shipped.hasDefaultControllers()) {
            journal.notice(journal.text("shipped.default-controllers"));
        }

        if (!verdict.skippedFaults.isEmpty()) {
            String skipped = String.join(", ", verdict.skippedFaults);
            reportUnchecked("fault", skipped, journal.text("failover.skipped", skipped, "{mode}"));
        }
        if (verdict.isGroupOwn && !choice.objectives.isEmpty()) {
            reportUnchecked("stall", "consumers", journal.text("slo.own-consumers"));
        }
    }

    /** With too few replicas, the clients recover only when the node is back. The miss is certain long before that. */
    Optional<Duration> limitOfClientWaits(List<OutageObjective> objectives) {
        return objectives.stream()
                .filter(objective -> objective.figure() == OutageObjective.Figure.STALL)
                .map(objective -> objective.limit().plus(PROOF_OF_MISS))
                .max(Comparator.naturalOrder())
                .filter(_ -> !ReplicaShortage.of(journal).sentences().isEmpty());
    }

    /** Returns the settings in which dedicated controllers differ from Kafka's defaults, if the lab can read them. */
    static Optional<Map<String, String>> controllerSettings(ExperimentCluster cluster) throws IOException {
        Optional<Path> dataDir = cluster.dataDir().filter(_ -> cluster.roles().isDedicated());
        if (dataDir.isEmpty()) {
            return Optional.empty();
        }

        LocalNode voter = new LocalCluster(dataDir.get())
                .node(cluster.roles().voters().iterator().next());
        return Optional.of(ShippedFileReader.tuningIn(ShippedFile.Kind.BROKER, LocalNode.properties(voter.settings)));
    }

    /** Behind the forwarder of links, in a container or on another machine, the node's own queue is out of reach. */
    private void silence(int node) {
        Optional<List<Integer>> ports = cluster.dataDir()
                .map(LocalCluster::new)
                .filter(local -> !local.links().isEnabled())
                .map(local -> local.node(node).spec.ports());
        if (ports.filter(SilentHost::fillListenQueues).isPresent()) {
            journal.hasSilentHost = true;
            journal.say("failover.silent");
        } else if (!hasPlainPause) {
            hasPlainPause = true;
            reportUnchecked("fault", "lost host", journal.text("failover.only-paused"));
        }
    }

    private void reportUnchecked(String kind, String subject, String sentence) {
        journal.line(sentence);
        journal.emit("unchecked", "kind", kind, "subject", subject, "text", sentence);
        verdict.unchecked.add(sentence);
    }
}
