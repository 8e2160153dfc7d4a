package scripts.crashtest.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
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
            channels.add(newChannel());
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

    private TopicChannel newChannel() {
        InputRecords records = new TemplateInput(
                List.of(new AppRecord(Template.ID.getBytes(UTF_8), new byte[1], new RecordHeaders())));
        InputPlan plan = new InputPlan(
                records,
                List.of(new InputPlan.Topic(TOPIC, records::get, 1, Optional.empty())),
                Optional.empty(),
                List.of());
        Cli.Common connection = Connection.of("test", TestCluster.quiet(), event -> {});
        return new TopicChannel(
                plan, 1, connection, new InputTable(), entry -> outcomes.add(((Entry.Input) entry).outcome()));
    }
}
