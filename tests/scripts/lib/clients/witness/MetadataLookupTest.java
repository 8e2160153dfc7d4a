package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import support.TestCluster;

/** Tests lookups that fail, time out, or race with the proxied traffic. */
@Timeout(60)
class MetadataLookupTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 2);
    private static final Set<TopicPartition> PARTITIONS = Set.of(new TopicPartition("t", 0));
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);

    /** Returns an admin client that responds to every request with the supplier's result. */
    private static Admin admin(Supplier<Object> result) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> result.get());
    }

    private static DescribeTopicsResult describeTopic() {
        TopicDescription topic = new TopicDescription("t", false, List.of(), Set.of(), TOPIC_ID);
        return new DescribeTopicsResult(null, Map.of("t", KafkaFuture.completedFuture(topic))) {};
    }

    private static <T> Supplier<T> failOnce(RuntimeException failure, Supplier<T> afterwards) {
        AtomicBoolean hasFailed = new AtomicBoolean();
        return () -> {
            if (!hasFailed.getAndSet(true)) {
                throw failure;
            }
            return afterwards.get();
        };
    }

    private static void awaitTopicId(MetadataLookup lookup) throws Exception {
        TestCluster.await("the topic ID", () -> TOPIC_ID.toString().equals(lookup.topicId("t")));
    }

    @Test
    void repeatsFailedLookup() throws Exception {
        Admin admin = admin(failOnce(new UnknownTopicOrPartitionException(), MetadataLookupTest::describeTopic));

        awaitTopicId(new MetadataLookup(() -> admin, LONG_TIMEOUT));
    }

    @Test
    void reconnectsAfterFailedConnection() throws Exception {
        Supplier<Admin> connect =
                failOnce(new SaslAuthenticationException("secret"), () -> admin(MetadataLookupTest::describeTopic));
        MetadataLookup lookup = new MetadataLookup(connect, LONG_TIMEOUT);

        IOException failure = assertThrows(IOException.class, () -> lookup.committedOffsets("g", PARTITIONS));

        assertEquals("SaslAuthenticationException", failure.getMessage());
        awaitTopicId(lookup);
    }

    @Test
    void givesUpOnOffsetsAfterTimeout() {
        CompletableFuture<Admin> connection = new CompletableFuture<>();
        MetadataLookup lookup = new MetadataLookup(connection::join, Duration.ofMillis(10));

        try {
            IOException failure = assertThrows(IOException.class, () -> lookup.committedOffsets("g", PARTITIONS));
            assertEquals("no response within 10 ms", failure.getMessage());
        } finally {
            connection.cancel(false);
        }
    }

    @Test
    void pendingLookupDoesNotEraseIdFromMetadata() {
        AtomicReference<Runnable> duringLookup = new AtomicReference<>();
        Topics topics = new Topics(new StubMetadataLookup(
                name -> {
                    duringLookup.getAndSet(() -> {}).run();
                    return null;
                },
                false));
        TopicIncarnation topic = topics.resolve("t", Uuid.ZERO_UUID);
        duringLookup.set(() -> assertNotNull(topics.resolve("t", TOPIC_ID)));

        assertEquals(TOPIC_ID.toString(), topics.lookUpId(topic));
    }
}
