package scripts.lib.steps.createtopic;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Output;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.util.Phrases;

/** Prints what happens to each topic, and writes the events. */
final class TopicReport implements Creator.Listener {
    private final Output output;
    private final ConnectionOptions connection;
    private final Creator.Settings settings;
    private final List<String> topicArguments;
    private final Set<String> topicOption;
    private final List<ReadyTopic> ready = new ArrayList<>();

    /** The last two arguments are the topics as the user typed them, which decides the advice and the columns. */
    TopicReport(
            Output output,
            ConnectionOptions connection,
            Creator.Settings settings,
            List<String> topicArguments,
            Set<String> topicOption) {
        this.output = output;
        this.connection = connection;
        this.settings = settings;
        this.topicArguments = topicArguments;
        this.topicOption = topicOption;
    }

    @Override
    public void onReady(ReadyTopic topic) {
        boolean isCreated = topic.origin() == ReadyTopic.Origin.CREATED;
        String state = topic.silentFollowers().isEmpty()
                ? "All replicas were in sync after " + topic.elapsedMs() + " ms."
                : "The metadata shows a full ISR, but " + Phrases.nodeList(topic.silentFollowers())
                        + " can't be reached.";
        String unchecked = "Its replicas weren't checked, because the principal lacks DESCRIBE on the topic.";
        output.say(outcome(topic.name(), topic.origin()) + ". "
                + (topic.partitions().isEmpty() ? unchecked : state));

        var rows = topic.partitions().stream().map(TopicReport::fields).toList();
        output.emit(
                "topic",
                new TopicEvent(topic.name(), isCreated, settings.layout().configs(), rows, topic.elapsedMs()));
        ready.add(topic);

        boolean isDefault = topicArguments.isEmpty() && topicOption.isEmpty();
        if (isCreated && isDefault && !LabCluster.isAt(connection.bootstrapServer)) {
            Path file = connection.commandConfig;
            String config = file == null ? "" : " --command-config " + Invocation.quote(file.toString());
            output.say("You didn't specify a topic, so the default topic was created. To delete it, use the tool"
                    + " from an Apache Kafka installation: kafka-topics.sh --bootstrap-server "
                    + connection.bootstrapServer + config + " --delete --topic " + topic.name());
        }
    }

    @Override
    public void onValid(Creator.TopicPlan topic) {
        String layout = "partitions: " + countOrDefault(topic.partitions()) + ", replication factor: "
                + countOrDefault(topic.replicationFactor());
        output.printSentence(
                (topic.exists() ? "Found topic " : "Would create topic ") + topic.topic() + " (" + layout + ").");
        output.emit("topic-plan", topic);
    }

    private static String countOrDefault(int count) {
        return count < 0 ? "the broker's default" : String.valueOf(count);
    }

    @Override
    public void onBrokersDown(Map<String, ReadyTopic.Origin> topics, List<Integer> brokers) {
        topics.forEach((name, origin) -> output.say(outcome(name, origin) + "."));
        output.say("Waiting for the replicas on %s, which can't be reached.", Phrases.nodeList(brokers));

        if (LabCluster.isAt(connection.bootstrapServer)) {
            output.say("To bring them back, run: ./jbang start-node "
                    + Phrases.commas(brokers).replace(',', ' '));
        }
        output.say("To see whether a node is down or only out of reach, run: ./jbang health");
    }

    @Override
    public void onFurtherRejection(RuntimeException rejection) {
        output.say(rejection.getMessage());
    }

    /** Jackson would mistake the record's accessor isr() for the getter of a property "r". */
    private static Map<String, Object> fields(ReadyTopic.Partition p) {
        return new TreeMap<>(
                Map.of("partition", p.partition(), "leader", p.leader(), "replicas", p.replicas(), "isr", p.isr()));
    }

    private static String outcome(String topic, ReadyTopic.Origin origin) {
        return switch (origin) {
            case CREATED -> "Created topic " + topic;
            case EXISTED -> "Found topic " + topic;
            case UNKNOWN -> "Topic " + topic + " exists";
        };
    }

    /** The table comes last, so that no message interrupts it. A single argument doesn't get a column. */
    void printTable() {
        List<String> requested = settings.topics();
        int width = requested.stream().mapToInt(String::length).reduce("TOPIC".length(), Math::max);
        boolean isSingle = requested.size() == 1 && topicArguments.size() <= 1;
        String format = (isSingle ? "%.0s" : "%-" + width + "s  ") + "%-10s %-7s %-12s %s";
        if (ready.stream().anyMatch(topic -> !topic.partitions().isEmpty())) {
            output.printRow(format, "TOPIC", "PARTITION", "LEADER", "REPLICAS", "ISR");
        }
        for (ReadyTopic topic : ready) {
            for (ReadyTopic.Partition row : topic.partitions()) {
                String replicas = Phrases.commas(row.replicas());
                output.printRow(
                        format, topic.name(), row.partition(), row.leader(), replicas, Phrases.commas(row.isr()));
            }
        }
    }

    record TopicEvent(String topic, boolean created, Map<String, String> configs, List<?> partitions, long ms) {}
}
