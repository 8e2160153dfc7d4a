//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.connection;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** Asks one broker where its copies of some partitions end. This needs only DESCRIBE on their topics. */
public final class OffsetRequests {
    /** With this leader epoch, the broker doesn't compare its own. */
    public static final int ANY_EPOCH = -1;

    public enum End {
        /** This is a consumer's request, which only the leader answers. */
        HIGH_WATERMARK(ListOffsetsRequest.CONSUMER_REPLICA_ID),
        /** Apache Kafka's followers answer too, and the offset includes the records that aren't replicated yet. */
        LOG_END(ListOffsetsRequest.DEBUGGING_REPLICA_ID);

        private final int replicaId;

        End(int replicaId) {
            this.replicaId = replicaId;
        }
    }

    /** The offset and the leader epoch are valid only without an error. */
    public record Answer(Errors error, long offset, int epoch) {
        public static Answer failed(Errors error) {
            return new Answer(error, ListOffsetsResponse.UNKNOWN_OFFSET, ANY_EPOCH);
        }

        public boolean hasOffset() {
            return error == Errors.NONE && offset >= 0;
        }
    }

    private OffsetRequests() {}

    /** @param epochs the partitions to ask for, each with the leader epoch that the broker must be in */
    public static Map<TopicPartition, Answer> ask(
            NodeClient client, End end, Map<TopicPartition, Integer> epochs, int timeoutMs)
            throws NodeClient.Failure, InterruptedException {
        Map<TopicPartition, ListOffsetsPartition> wanted = new HashMap<>();
        epochs.forEach((partition, epoch) -> wanted.put(
                partition,
                new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setCurrentLeaderEpoch(epoch)
                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)));
        var request = ListOffsetsRequest.Builder.forReplica(ApiKeys.LIST_OFFSETS.latestVersion(false), end.replicaId)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(wanted));

        Map<TopicPartition, Answer> answers = new HashMap<>();
        for (var topic : ((ListOffsetsResponse) client.send(request, timeoutMs)).topics()) {
            for (ListOffsetsPartitionResponse each : topic.partitions()) {
                answers.put(
                        new TopicPartition(topic.name(), each.partitionIndex()),
                        new Answer(Errors.forCode(each.errorCode()), each.offset(), each.leaderEpoch()));
            }
        }
        return answers;
    }
}
