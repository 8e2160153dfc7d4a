package scripts.lib.experiments.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.runtime.BrokerSettings;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.scenario.LabScenario;

/** Emits the "experiment" event, which describes a run's configuration so that readers can tell runs apart. */
public final class SetupReporter {
    private SetupReporter() {}

    /** @param rate the built-in producer's rate in records per second */
    public static void report(LabJournal journal, LabScenario scenario, ExperimentCluster cluster, double rate)
            throws InterruptedException {
        ClusterRoles roles = cluster.roles();
        long dedicatedControllers = roles.voters().stream()
                .filter(id -> !roles.brokers().contains(id))
                .count();
        boolean isLabCluster = !cluster.isExternal();
        boolean isStartedByThisRun = isLabCluster && !cluster.isFound();
        if (isStartedByThisRun) {
            journal.timeouts = Optional.of(cluster.startTimeouts());
        }
        if (isLabCluster) {
            readBrokerSettings(journal, cluster);
        }

        EventFields setup = new EventFields()
                .with("scenario", scenario.name)
                .with("nodes", roles.nodes().size())
                .with("controllers", dedicatedControllers)
                .with(
                        "kafka",
                        cluster.dataDir().flatMap(SetupReporter::kafkaVersions).orElse(null))
                .with("timeouts", isStartedByThisRun ? cluster.startTimeouts().toString() : null)
                .with("minInSync", isLabCluster ? journal.minInSync(roles) : null)
                .with("brokerSettings", journal.brokerSettings.isEmpty() ? null : journal.brokerSettings)
                .with("rate", rate);
        if (!journal.clients.isEmpty()) {
            setup.with("objectives", journal.objectives).with("clients", journal.clients);
        }
        journal.controllerSettings.ifPresent(settings -> setup.with("controllerSettings", settings));
        journal.clientSettings.producer().ifPresent(settings -> setup.with("producerSettings", settings));
        journal.clientSettings.consumers().ifPresent(settings -> setup.with("consumerSettings", settings));
        journal.cluster.ifPresent(
                tested -> setup.with("runtime", tested.runtime()).with("bootstrap", tested.addresses()));
        journal.emit("experiment", journal.identity.addTo(setup).toArray());
    }

    /** Emits the settings that the topics really have. A topic may be left over from a run with other options. */
    public static void reportTopics(LabJournal journal, Admin admin, List<String> topics) throws InterruptedException {
        try {
            journal.emit("topic-settings", "settings", BrokerSettings.topicOverrides(admin, topics));
        } catch (ExecutionException e) {
            // Without the event, a comparison of runs treats the settings as unknown.
        }
    }

    /** The run doesn't depend on these settings, so it continues if a broker doesn't respond. */
    private static void readBrokerSettings(LabJournal journal, ExperimentCluster cluster) throws InterruptedException {
        try (Admin admin = cluster.session.admin()) {
            journal.brokerSettings =
                    BrokerSettings.nonDefault(admin, cluster.roles().brokers());
        } catch (ExecutionException | Contact.Unreachable e) {
            journal.say("boot.settings-unknown", Cli.reason(e));
        }

        if (journal.brokerSettings.containsKey("replica.fetch.min.bytes")) {
            journal.say("boot.batched");
        }
    }

    /** Returns the distinct Kafka versions of the nodes, separated by commas. */
    private static Optional<String> kafkaVersions(Path dataDir) {
        LocalCluster cluster = new LocalCluster(dataDir);
        String versions = cluster.nodes().stream()
                .map(node -> node.spec.kafka())
                .distinct()
                .collect(Collectors.joining(", "));
        return versions.isEmpty() ? Optional.empty() : Optional.of(versions);
    }
}
