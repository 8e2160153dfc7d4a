package scripts.lib.checks.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import scripts.lib.core.cli.Cli;

/** Tests that a failed request isn't mistaken for a fact about the topic. */
class TopicQueryTest {
    private static final List<String> TOPICS = List.of("orders");

    @RegisterExtension
    final PlantedPartition cluster = new PlantedPartition();

    private final TopicQuery query = new TopicQuery(cluster.admin.client(), "orders");

    @Test
    void noticesThatTheTopicWasRecreatedBetweenTwoRequests() throws Exception {
        assertEquals(Set.of(PlantedPartition.PARTITION), query.require(cluster.common));
        assertEquals(cluster.topicId.toString(), query.id());

        cluster.topicId = Uuid.randomUuid();
        assertEquals(Cli.INCOMPLETE, assertThrows(Cli.Exit.class, () -> query.require(cluster.common)).code);
    }

    @Test
    void aTimeoutDoesNotMeanThatTheTopicIsMissing() throws Exception {
        TopicQuery.requireAll(cluster.common, TOPICS);

        cluster.admin.failures.put("describeTopics", new UnknownTopicOrPartitionException());
        assertEquals(
                Cli.INCOMPLETE, assertThrows(Cli.Exit.class, () -> TopicQuery.requireAll(cluster.common, TOPICS)).code);

        cluster.admin.failures.put("describeTopics", new TimeoutException());
        assertThrows(ExecutionException.class, () -> TopicQuery.requireAll(cluster.common, TOPICS));
    }

    @Test
    void compactionIsUnknownIfTheSettingsAreForbidden() throws Exception {
        assertEquals(Optional.of(false), query.isCompacted());

        cluster.cleanupPolicy = "delete,compact";
        assertEquals(Optional.of(true), query.isCompacted());

        cluster.admin.failures.put("describeConfigs", Errors.TOPIC_AUTHORIZATION_FAILED.exception());
        assertEquals(Optional.empty(), query.isCompacted());
    }
}
