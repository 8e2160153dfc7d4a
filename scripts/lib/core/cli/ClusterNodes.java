//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;

/** Lists the brokers of a cluster. */
public final class ClusterNodes {
    /** Returns the registered brokers, sorted by ID. The list includes fenced brokers if the server supports it. */
    public static List<Node> brokers(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
        try {
            return describe(
                    admin, new DescribeClusterOptions().timeoutMs(timeoutMs).includeFencedBrokers(true));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
                throw e;
            }
            // Controllers, and brokers older than Kafka 4.0, can't list fenced brokers.
            return describe(admin, new DescribeClusterOptions().timeoutMs(timeoutMs));
        }
    }

    private static List<Node> describe(Admin admin, DescribeClusterOptions options)
            throws ExecutionException, InterruptedException {
        Collection<Node> nodes = admin.describeCluster(options).nodes().get();
        return nodes.stream().sorted(Comparator.comparing(Node::id)).toList();
    }
}
