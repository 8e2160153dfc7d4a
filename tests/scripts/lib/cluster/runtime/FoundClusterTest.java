package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.*;

import java.util.List;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;

class FoundClusterTest {
    /** A user names one broker, and the lab kills just that one. */
    @Test
    void theOtherBrokersAreAskedAsWell() {
        List<Node> brokers = List.of(new Node(1, "broker1", 9092), new Node(2, "broker2", 9092), new Node(3, "::1", 1));
        assertEquals("broker1:9092,broker2:9092,[::1]:1", FoundCluster.withAll("broker1:9092", brokers));
        assertEquals("vip:1,broker2:9092,broker1:9092,[::1]:1", FoundCluster.withAll("vip:1, broker2:9092", brokers));
    }
}
