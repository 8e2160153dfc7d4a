package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import scripts.lib.clients.group.ProcessingMode;

/** The epochs come from a second request, so a running group may have committed again in between. */
class CommittedEpochsTest {
    @Test
    void anEpochCountsOnlyIfItsOffsetIsUnchanged() throws Exception {
        var unchanged = new TopicPartition("t", 0);
        var advanced = new TopicPartition("t", 1);
        var withoutEpoch = new TopicPartition("t", 2);
        var deleted = new TopicPartition("t", 3);
        Map<TopicPartition, Long> before = Map.of(unchanged, 500L, advanced, 500L, withoutEpoch, 500L, deleted, 500L);

        Map<TopicPartition, OffsetAndMetadata> now = new HashMap<>();
        now.put(unchanged, new OffsetAndMetadata(500, Optional.of(3), ""));
        now.put(advanced, new OffsetAndMetadata(501, Optional.of(4), ""));
        now.put(withoutEpoch, new OffsetAndMetadata(500));
        now.put(deleted, null);
        var head = new GroupLedger.Head("g", "t", ProcessingMode.AT_LEAST_ONCE, false, "read_committed", null);

        assertEquals(Map.of(unchanged, 3), ProcessingChecker.epochs(adminWith(now), head, before));
    }

    private static Admin adminWith(Map<TopicPartition, OffsetAndMetadata> offsets) throws Exception {
        // Kafka has no public constructor for this result.
        var constructor = ListConsumerGroupOffsetsResult.class.getDeclaredConstructor(Map.class);
        constructor.setAccessible(true);
        Object result =
                constructor.newInstance(Map.of(CoordinatorKey.byGroupId("g"), KafkaFuture.completedFuture(offsets)));

        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> result);
    }
}
