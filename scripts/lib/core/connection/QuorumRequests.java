//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.connection;

import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/**
 * Sends DescribeQuorum. A leader that has lost its majority still responds for some seconds, so a response alone
 * doesn't prove that there is an active controller. {@code QuorumSample} decides that.
 */
public final class QuorumRequests {
    private QuorumRequests() {}

    /** Returns the request for one particular node. A broker forwards it to the active controller. */
    public static DescribeQuorumRequest.Builder request() {
        return new DescribeQuorumRequest.Builder(
                DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION));
    }

    /** Asks through any broker, with the admin client's own timeout. */
    public static QuorumInfo describe(Admin admin) throws ExecutionException, InterruptedException {
        return describe(admin, null);
    }

    public static QuorumInfo describe(Admin admin, Integer timeoutMs) throws ExecutionException, InterruptedException {
        return admin.describeMetadataQuorum(new DescribeMetadataQuorumOptions().timeoutMs(timeoutMs))
                .quorumInfo()
                .get();
    }
}
