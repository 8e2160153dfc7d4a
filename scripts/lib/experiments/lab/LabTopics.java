package scripts.lib.experiments.lab;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.engine.SetupReporter;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.workload.TransactionalProducer;
import scripts.lib.steps.createtopic.Creator;
import scripts.lib.steps.createtopic.TopicLayout;

/** Names the lab's topics, and runs the step that creates them. */
final class LabTopics {
    static final String PROBED = "probe_topic";
    static final List<String> ALL = List.of(LabLoadTest.TOPIC, LabProducer.TOPIC, PROBED, TransactionalProducer.TOPIC);
    static final int PARTITIONS = 8;

    private LabTopics() {}

    static List<String> of(LabScenario scenario) {
        return scenario.hasTransactions() ? ALL : List.of(LabLoadTest.TOPIC, LabProducer.TOPIC, PROBED);
    }

    static void create(List<String> topics, int replicas, LabSettings options, Rig rig, Cli.Common common)
            throws Exception {
        LabJournal journal = rig.journal();
        ClusterRoles roles = rig.cluster().roles();
        journal.topicReplicas = OptionalInt.of(replicas);
        journal.begin(
                journal.text("topics.title"),
                "create-topic " + String.join(" ", topics) + " --partitions " + PARTITIONS + " --replication-factor "
                        + replicas + options.topicOptions() + " --if-not-exists");
        journal.ask("topics.question");

        Map<String, String> configs = options.flush ? Map.of("flush.messages", "1") : Map.of();
        var layout = new TopicLayout(Optional.of(PARTITIONS), Optional.of((short) replicas), List.of(), configs);
        var settings = new Creator.Settings(topics, layout, true, common.options.timeout);
        Creator.Listener progress = topic ->
                journal.say("topics.topic", topic.name(), topic.partitions().size(), topic.elapsedMs());
        Clients clients = common.clients();
        try (var client = ConnectedAdmin.open(clients)) {
            new Creator(client, clients, settings, progress).create();
            SetupReporter.reportTopics(journal, client.admin(), topics);
        }

        var all = rig.watch().awaitInSync().total();
        journal.say("topics.all", all.online(), all.partitions(), all.inSync(), all.replicas());
        String meaning = replicas > journal.minInSync(roles) ? "topics.means" : "topics.means-few";
        meaning = replicas == 1 ? "topics.means-one" : meaning;
        journal.end(journal.text(meaning, PROBED, replicas, journal.minInSync(roles)));
    }
}
