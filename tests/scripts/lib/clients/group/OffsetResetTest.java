package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Tests where a group starts reading if its name was, or still is, used by a group of any type. */
@Tag("records")
class OffsetResetTest {
    private static int groupCounter;

    private final String group = "restarted-" + ++groupCounter;
    private final String topic = "topic-of-" + group;
    private Admin admin;

    @BeforeEach
    void createTopic() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(topic, "--partitions", "2");
        admin = TestCluster.admin();
        produce(topic, 10);
    }

    @AfterEach
    void closeAdmin() {
        // The client is null if the cluster didn't start.
        if (admin != null) {
            admin.close();
        }
    }

    private static Map<String, Object> properties(String... namesAndValues) {
        Map<String, Object> properties = new HashMap<>(Map.of("bootstrap.servers", Cli.Common.LAB_NODES));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            properties.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return properties;
    }

    private static void produce(String topic, int recordCount) {
        try (var producer = new KafkaProducer<>(properties(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < recordCount; i++) {
                producer.send(new ProducerRecord<>(topic, i % 2, "", "" + i));
            }
        }
    }

    private KafkaConsumer<String, String> newConsumer(String protocol) {
        Map<String, Object> properties =
                properties("group.id", group, "group.protocol", protocol, "auto.offset.reset", "earliest");
        // A consumer waits for its pending fetch when it closes.
        properties.put("fetch.max.wait.ms", 50);
        var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Consumes the topic up to its end offsets, commits, and returns the number of records received. */
    private long consumeAll(String protocol) throws Exception {
        long[] received = {0};
        Map<TopicPartition, Long> endOffsets = new GroupOffsets(admin, group, topic, false).ends(OffsetSpec.latest());

        try (var consumer = newConsumer(protocol)) {
            TestCluster.await("the consumer to reach the end offsets", () -> {
                received[0] += consumer.poll(Duration.ofMillis(100)).count();
                return consumer.assignment().equals(endOffsets.keySet())
                        && endOffsets.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
            consumer.commitSync();
        }
        return received[0];
    }

    private String resetGroup() throws Exception {
        return new OffsetReset(admin, topic, Duration.ofMillis(500)).resetToEnd(group);
    }

    @ParameterizedTest
    @CsvSource({"classic, consumer", "consumer, classic"})
    void skipsExistingRecords(String oldProtocol, String newProtocol) throws Exception {
        assertTrue(consumeAll(oldProtocol) >= 10);
        produce(topic, 4);

        assertEquals(group, resetGroup());
        produce(topic, 6);
        assertEquals(6, consumeAll(newProtocol));
    }

    @Test
    void readsAllNewRecordsAfterTopicIsRecreatedOrExpanded() throws Exception {
        consumeAll("classic");
        TestCluster.deleteTopics(List.of(topic));
        TestCluster.createTopic(topic, "--partitions", "3");

        assertEquals(group, resetGroup());
        produce(topic, 6);
        assertEquals(6, consumeAll("classic"));

        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(4))).all().get();
        TestCluster.awaitInSync();

        assertEquals(group, resetGroup());
        produce(topic, 4);
        assertEquals(4, consumeAll("classic"));
    }

    @Test
    void choosesAnotherNameWhileGroupHasMembers() throws Exception {
        try (var activeMember = newConsumer("classic")) {
            TestCluster.await("the consumer to receive an assignment", () -> {
                activeMember.poll(Duration.ofMillis(100));
                return !activeMember.assignment().isEmpty();
            });

            assertEquals(group + "-2", resetGroup());
            activeMember.commitSync(); // This fails if the consumer is no longer a member.
        }

        assertEquals(group, resetGroup(), "the name is free after the member has left");
    }

    /** Uses the group's name for a share group that reads the given topic. */
    private void consumeAsShareGroup(String sharedTopic) {
        Map<String, Object> properties = properties("group.id", group);
        try (var consumer = new KafkaShareConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(sharedTopic));
            while (consumer.poll(Duration.ofMillis(100)).isEmpty()) {
                produce(sharedTopic, 2); // A new share group receives only new records.
            }
        }
    }

    @Tag("nightly")
    @Test
    void replacesShareGroupUnlessItReadsOtherTopics() throws Exception {
        consumeAsShareGroup(topic);

        assertEquals(group, resetGroup());
        produce(topic, 6);
        assertEquals(6, consumeAll("classic"));

        admin.deleteConsumerGroups(List.of(group)).all().get();
        String otherTopic = topic + "-other";
        TestCluster.createTopic(otherTopic, "--partitions", "2");
        consumeAsShareGroup(otherTopic);

        assertEquals(group + "-2", resetGroup());
        assertTrue(admin.listGroups().all().get().stream()
                .anyMatch(listing -> listing.groupId().equals(group)));
    }
}
