package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.scenario.LabScenario;

/** Reports what an experiment is done with, so that whoever reads its events can tell it from others. */
public final class SetupReporter {
    private SetupReporter() {}

    /** @param rate messages per second of the lab's producer */
    public static void report(LabJournal journal, LabScenario scenario, ExperimentCluster cluster, double rate) {
        ClusterRoles roles = cluster.roles();
        long controllers = roles.voters().stream()
                .filter(id -> !roles.brokers().contains(id))
                .count();
        boolean isOurs = !cluster.isExternal();
        boolean isNew = isOurs && !cluster.isFound();
        EventFields setup = new EventFields()
                .with("scenario", scenario.name)
                .with("nodes", roles.nodes().size())
                .with("controllers", controllers)
                .with("kafka", cluster.dataDir().flatMap(SetupReporter::version).orElse(null))
                .with("timeouts", isNew ? cluster.settings.timeoutsName() : null)
                .with("minInSync", isOurs ? roles.minInSync() : null)
                .with("rate", rate);
        journal.emit("experiment", journal.identity.addTo(setup).toArray());
    }

    /** Returns the version of the nodes' brokers, or versions. */
    private static Optional<String> version(Path dataDir) {
        String versions = new LocalCluster(dataDir)
                .nodes().stream().map(node -> node.spec.kafka()).distinct().collect(Collectors.joining(", "));
        return Optional.of(versions).filter(version -> !version.isEmpty());
    }
}
