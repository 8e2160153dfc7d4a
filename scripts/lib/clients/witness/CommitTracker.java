package scripts.lib.clients.witness;

import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.clients.witness.WitnessedConsumers.Commit;

/** Tracks the offsets that consumer groups commit, and the committed offsets that they fetch. */
record CommitTracker(Topics topics, WitnessedConsumers consumers, Transactions transactions, MetadataLookup lookup) {
    /** The coordinator can return these errors after it has appended the commit, so the commit may be stored. */
    private static final Set<Errors> INDETERMINATE_ERRORS = EnumSet.of(
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.NOT_COORDINATOR,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.REQUEST_TIMED_OUT,
            Errors.UNKNOWN_SERVER_ERROR);

    /** The last version of the OffsetFetch format that predates Kafka 3.0. */
    private static final short SINGLE_GROUP_VERSION = 7;

    ResponseHandler onOffsetFetch(Client client, OffsetFetchRequestData request) {
        return response -> {
            var data = (OffsetFetchResponseData) response;
            for (var group : data.groups()) {
                consumers.onOffsetsFetched(client, group.groupId(), committedOffsets(group));
            }
            if (data.groups().isEmpty()) {
                var group = new OffsetFetchResponse(data, SINGLE_GROUP_VERSION).group(request.groupId());
                consumers.onOffsetsFetched(client, request.groupId(), committedOffsets(group));
            }
        };
    }

    private Map<Partition, Long> committedOffsets(OffsetFetchResponseData.OffsetFetchResponseGroup group) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : group.topics()) {
            for (var result : topic.partitions()) {
                if (isSuccess(group.errorCode(), result.errorCode())) {
                    Partition partition = topics.partition(topic.name(), topic.topicId(), result.partitionIndex());
                    offsets.put(partition, result.committedOffset());
                }
            }
        }
        return offsets;
    }

    /** Offset -1 means that the group has no committed offset, but only in a response without an error. */
    private static boolean isSuccess(short groupErrorCode, short partitionErrorCode) {
        return groupErrorCode == Errors.NONE.code() && partitionErrorCode == Errors.NONE.code();
    }

    /**
     * Asks the cluster for the offsets that the commit is about to overwrite. The proxy doesn't forward the commit
     * until this method returns. An earlier lookup could be outdated, because other members may bypass the proxy.
     */
    private void lookUpOffsets(Commit commit, Set<Partition> partitions) {
        // Without metadata, a topic's name is only its ID. The coordinator would report no offset under that name.
        Set<TopicPartition> names = partitions.stream()
                .filter(partition ->
                        !partition.topic().name.equals(partition.topic().id()))
                .map(CommitTracker::byName)
                .collect(Collectors.toSet());

        Map<TopicPartition, Long> offsets = Map.of();
        String failure = "no result for the partition";
        try {
            if (!names.isEmpty()) {
                offsets = lookup.committedOffsets(commit.group(), names);
            }
        } catch (IOException e) {
            failure = e.getMessage();
        }

        for (Partition partition : partitions) {
            Long offset = offsets.get(byName(partition));
            if (offset == null) {
                consumers.onLookupFailed(commit, partition, failure);
            } else {
                consumers.onOffsetLookedUp(commit, partition, offset);
            }
        }
    }

    /** Finds the commits and resets that have bypassed the proxy since it last saw each group's offsets. */
    void lookUpFinalOffsets() {
        consumers.trackedPartitionsByGroup().forEach((group, partitions) -> {
            Map<TopicPartition, Partition> byName = partitions.stream()
                    .filter(this::isCurrent)
                    .collect(Collectors.toMap(CommitTracker::byName, p -> p));
            if (byName.isEmpty()) {
                return;
            }

            try {
                lookup.committedOffsets(group, byName.keySet())
                        .forEach((name, offset) -> consumers.onFinalOffset(group, byName.get(name), offset));
            } catch (IOException e) {
                // The commits that passed through the proxy can still be checked.
            }
        });
    }

    /** The offsets under the name of a recreated topic belong to its successor. */
    private boolean isCurrent(Partition partition) {
        return topics.resolve(partition.topic().name, Uuid.ZERO_UUID) == partition.topic();
    }

    private static TopicPartition byName(Partition partition) {
        return new TopicPartition(partition.topic().name, partition.number());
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
        lookUpOffsets(commit, consumers.unverifiedPartitions(client, commit));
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
        lookUpOffsets(commit, consumers.unverifiedPartitions(commit));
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
