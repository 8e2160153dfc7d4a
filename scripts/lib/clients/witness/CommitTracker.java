package scripts.lib.clients.witness;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.clients.witness.WitnessedConsumers.Commit;

/** Tracks the offsets that consumer groups commit, and the committed offsets that they fetch. */
record CommitTracker(Topics topics, WitnessedConsumers consumers, Transactions transactions) {
    /** The coordinator can return these errors after it has appended the commit, so the commit may be stored. */
    private static final Set<Errors> INDETERMINATE_ERRORS = EnumSet.of(
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.NOT_COORDINATOR,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.REQUEST_TIMED_OUT,
            Errors.UNKNOWN_SERVER_ERROR);

    ResponseHandler onOffsetFetch(Client client, OffsetFetchRequestData request) {
        return response -> {
            var data = (OffsetFetchResponseData) response;
            for (var group : data.groups()) {
                consumers.onOffsetsFetched(client, group.groupId(), committedOffsets(group));
            }
            if (data.groups().isEmpty()) {
                consumers.onOffsetsFetched(client, request.groupId(), legacyCommittedOffsets(data));
            }
        };
    }

    private Map<Partition, Long> committedOffsets(OffsetFetchResponseData.OffsetFetchResponseGroup group) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : group.topics()) {
            for (var result : topic.partitions()) {
                if (hasOffset(result.errorCode(), result.committedOffset())) {
                    Partition partition = topics.partition(topic.name(), topic.topicId(), result.partitionIndex());
                    offsets.put(partition, result.committedOffset());
                }
            }
        }
        return offsets;
    }

    /** Reads the single-group response format that predates Kafka 3.0. */
    private Map<Partition, Long> legacyCommittedOffsets(OffsetFetchResponseData response) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                if (hasOffset(result.errorCode(), result.committedOffset())) {
                    Partition partition = topics.partition(topic.name(), Uuid.ZERO_UUID, result.partitionIndex());
                    offsets.put(partition, result.committedOffset());
                }
            }
        }
        return offsets;
    }

    /** The coordinator returns offset -1 if the group hasn't committed an offset for the partition. */
    private static boolean hasOffset(short errorCode, long offset) {
        return errorCode == Errors.NONE.code() && offset >= 0;
    }

    /** Records the commit as pending right away, because another member may fetch it before the response arrives. */
    ResponseHandler onOffsetCommit(Client client, OffsetCommitRequestData request) {
        RequestPartitions requested = new RequestPartitions();
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : request.topics()) {
            for (var entry : topic.partitions()) {
                Partition partition = requested.add(topics, topic.name(), topic.topicId(), entry.partitionIndex());
                offsets.put(partition, entry.committedOffset());
            }
        }

        Commit commit = new Commit(request.groupId(), request.generationIdOrMemberEpoch(), offsets);
        consumers.onCommitSent(client, commit);
        return response -> onCommitResponse(client, commit, requested, (OffsetCommitResponseData) response);
    }

    private void onCommitResponse(
            Client client, Commit commit, RequestPartitions requested, OffsetCommitResponseData response) {
        Set<Partition> stored = new HashSet<>();
        Set<Partition> rejected = new HashSet<>();
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                Errors error = Errors.forCode(result.errorCode());
                Partition partition = requested.find(topic.name(), topic.topicId(), result.partitionIndex());
                if (error == Errors.NONE) {
                    stored.add(partition);
                } else if (!INDETERMINATE_ERRORS.contains(error)) {
                    rejected.add(partition);
                }
            }
        }

        consumers.onCommitRejected(client, commit.restrictTo(rejected));
        consumers.onCommitStored(client, commit.restrictTo(stored));
    }

    ResponseHandler onTxnOffsetCommit(Client client, TxnOffsetCommitRequestData request) {
        RequestPartitions requested = new RequestPartitions();
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : request.topics()) {
            for (var entry : topic.partitions()) {
                Partition partition = requested.add(topics, topic.name(), topic.topicId(), entry.partitionIndex());
                offsets.put(partition, entry.committedOffset());
            }
        }

        Commit commit = new Commit(request.groupId(), request.generationIdOrMemberEpoch(), offsets);
        Transaction transaction =
                transactions.getOrStart(request.transactionalId(), request.producerId(), request.producerEpoch());

        return response -> {
            Set<Partition> accepted = acceptedPartitions(requested, (TxnOffsetCommitResponseData) response);
            consumers.onTransactionalCommit(client, transaction, commit.restrictTo(accepted));
        };
    }

    private static Set<Partition> acceptedPartitions(
            RequestPartitions requested, TxnOffsetCommitResponseData response) {
        Set<Partition> accepted = new HashSet<>();
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                if (result.errorCode() == Errors.NONE.code()) {
                    accepted.add(requested.find(topic.name(), topic.topicId(), result.partitionIndex()));
                }
            }
        }
        return accepted;
    }
}
