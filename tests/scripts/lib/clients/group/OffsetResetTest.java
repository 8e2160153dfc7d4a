package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.*;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Tests where a group begins whose name another one had before, of whatever kind, or still has. */
@Tag("records")
@Order(62)
class OffsetResetTest {
    private static int groups;

    private final String group = "restarted-" + ++groups;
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
    void end() {
        if (admin != null) {
            admin.close(); // without a cluster, there is none
        }
    }

    private static Map<String, Object> properties(String... more) {
        Map<String, Object> properties = new HashMap<>(Map.of("bootstrap.servers", Cli.Common.LAB_NODES));
        for (int i = 0; i < more.length; i += 2) {
            properties.put(more[i], more[i + 1]);
        }
        return properties;
    }

    private static void produce(String topic, int records) {
        try (var producer = new KafkaProducer<>(properties(), new StringSerializer(), new StringSerializer())) {
            for (int n = 0; n < records; n++) {
                producer.send(new ProducerRecord<>(topic, n % 2, "", "" + n));
            }
        }
    }

    private KafkaConsumer<String, String> consumer(String protocol) {
        Map<String, Object> properties =
                properties("group.id", group, "group.protocol", protocol, "auto.offset.reset", "earliest");
        var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Returns how many records a member of the group is given until all that is there is read. */
    private long read(String protocol) throws Exception {
        long[] read = {0};
        Map<TopicPartition, Long> ends = new GroupOffsets(admin, group, topic, false).ends(OffsetSpec.latest());
        try (var consumer = consumer(protocol)) {
            TestCluster.await("the topic's ends", () -> {
                read[0] += consumer.poll(Duration.ofMillis(100)).count();
                return consumer.assignment().equals(ends.keySet())
                        && ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
            consumer.commitSync();
        }
        return read[0];
    }

    private String begin() throws Exception {
        return new OffsetReset(admin, topic, Duration.ofMillis(500)).begin(group);
    }

    @ParameterizedTest
    @CsvSource({"classic, consumer", "consumer, classic"})
    void itLeavesOutWhatWasThereBefore(String before, String now) throws Exception {
        assertTrue(read(before) >= 10);
        produce(topic, 4);
        assertEquals(group, begin());
        produce(topic, 6);
        assertEquals(6, read(now));
    }

    @Test
    void aTopicMadeAnewIsReadFromItsFirstRecord() throws Exception {
        read("classic");
        TestCluster.deleteTopics(List.of(topic));
        TestCluster.createTopic(topic, "--partitions", "3");
        assertEquals(group, begin());
        produce(topic, 6);
        assertEquals(6, read("classic"));
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(4))).all().get();
        TestCluster.awaitInSync();
        assertEquals(group, begin());
        produce(topic, 4);
        assertEquals(4, read("classic"));
    }

    @Test
    void itDoesNotTakeAGroupFromItsMembers() throws Exception {
        try (var abandoned = consumer("classic")) {
            TestCluster.await("its partitions", () -> {
                abandoned.poll(Duration.ofMillis(100));
                return !abandoned.assignment().isEmpty();
            });
            assertEquals(group + "-2", begin());
            abandoned.commitSync(); // it is still a member
        }
        assertEquals(group, begin(), "it has left");
    }

    private void share(String shared) {
        Map<String, Object> properties = properties("group.id", group);
        try (var consumer = new KafkaShareConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(shared));
            while (consumer.poll(Duration.ofMillis(100)).isEmpty()) {
                produce(shared, 2); // it begins with what comes
            }
        }
    }

    @Tag("soak") // it waits for share groups, twice
    @Test
    void aShareGroupGivesItsNameUnlessItReadsOtherTopics() throws Exception {
        share(topic);
        assertEquals(group, begin());
        produce(topic, 6);
        assertEquals(6, read("classic"));
        admin.deleteConsumerGroups(List.of(group)).all().get();
        String other = topic + "-other";
        TestCluster.createTopic(other, "--partitions", "2");
        share(other);
        assertEquals(group + "-2", begin());
        assertTrue(admin.listGroups().all().get().stream()
                .anyMatch(left -> left.groupId().equals(group)));
    }
}
