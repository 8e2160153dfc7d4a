package scripts.crashtest.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

@Tag("faults")
@Tag("nightly")
class TopicChannelTest {
    private static final String TOPIC = "input-of-a-dead-leader";

    /** A close that hangs depends on a race, so the test repeats it. */
    private static final int CHANNELS = 40;

    private static final int ROUNDS = 3;
    private static final int PARTITIONS_PER_ROUND = 60;
    private static final int RECORDS_PER_ROUND = 5_000;

    /** At this rate, the input lasts until the partitions are open, and each of them gets many batches. */
    private static final Duration SEND_INTERVAL = Duration.ofNanos(300_000);

    private final List<Entry.Outcome> outcomes = new CopyOnWriteArrayList<>();

    @Test
    void closesAtOnceWhileTheLeaderIsDeadAndReportsThePendingRecords() throws Exception {
        TestCluster.healthy();
        try (Admin admin = TestCluster.admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(3)))))
                    .all()
                    .get();
        }

        List<TopicChannel> channels = new ArrayList<>();
        for (int i = 0; i < CHANNELS; i++) {
            channels.add(newChannel(TOPIC, input -> outcomes.add(input.outcome())));
            channels.get(i).send(0, System.currentTimeMillis());
        }
        TestCluster.await("the first records", () -> outcomes.size() == CHANNELS);
        outcomes.clear();

        TestCluster.killNode("3", "--force").exits(Cli.OK);
        try {
            for (TopicChannel channel : channels) {
                channel.send(1, System.currentTimeMillis());
                assertTimeoutPreemptively(Duration.ofMinutes(1), channel::close);
            }
        } finally {
            TestCluster.startNode("3").exits(Cli.OK);
            TestCluster.deleteTopics(List.of(TOPIC));
        }

        assertEquals(Collections.nCopies(CHANNELS, Entry.Outcome.INDETERMINATE), outcomes);
    }

    /** A broker opens many new partitions one by one, and rejects the writes to each until then. */
    @Test
    void newPartitionsGetEveryRecordOnceAndInOrder() throws Exception {
        String topic = "input-with-new-partitions";
        TestCluster.healthy();
        List<Entry.Input> stored = new CopyOnWriteArrayList<>();
        TopicChannel channel = newChannel(topic, stored::add);

        try (Admin admin = TestCluster.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
            for (int round = 1; round <= ROUNDS; round++) {
                int partitions = round * PARTITIONS_PER_ROUND;
                var creation = admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)));
                channel.spreadOver(partitions);

                int end = round * RECORDS_PER_ROUND;
                for (int index = end - RECORDS_PER_ROUND; index < end; index++) {
                    channel.send(index, System.currentTimeMillis());
                    LockSupport.parkNanos(SEND_INTERVAL.toNanos());
                }
                creation.all().get();
                TestCluster.await("the records of round " + round, () -> stored.size() == end);
            }
        } finally {
            channel.close();
            TestCluster.deleteTopics(List.of(topic));
        }

        Map<Integer, Long> counts = new HashMap<>();
        for (Entry.Input input :
                stored.stream().sorted(Comparator.comparing(Entry.Input::index)).toList()) {
            assertEquals(counts.merge(input.partition(), 1L, Long::sum) - 1, input.offset(), input.toString());
        }
    }

    private static TopicChannel newChannel(String topic, Consumer<Entry.Input> results) {
        InputRecords records = new TemplateInput(
                List.of(new AppRecord(Template.ID.getBytes(UTF_8), new byte[1], new RecordHeaders())));
        InputPlan plan = new InputPlan(
                records,
                List.of(new InputPlan.Topic(topic, records::get, 1, Optional.empty())),
                Optional.empty(),
                List.of());
        Cli.Common connection = Connection.of("test", TestCluster.quiet(), event -> {});
        return new TopicChannel(plan, 1, connection, new InputTable(), entry -> results.accept((Entry.Input) entry));
    }
}
