//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;

/** Says which nodes a cluster has. */
public final class ClusterNodes {
    /** Returns the registered brokers in order; Kafka before 4.0 and controllers do not list the fenced ones. */
    public static List<Node> brokers(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
        for (boolean fenced = true; ; fenced = false) {
            var options = new DescribeClusterOptions().timeoutMs(timeoutMs).includeFencedBrokers(fenced);
            try {
                var all = admin.describeCluster(options).nodes().get();
                return all.stream().sorted(Comparator.comparing(Node::id)).toList();
            } catch (ExecutionException e) {
                if (!fenced || e.getCause() instanceof RetriableException) {
                    throw e;
                }
            }
        }
    }
}
