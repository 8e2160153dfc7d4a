package scripts.lib.clients.witness;

import java.util.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.clients.witness.WitnessedConsumers.Commit;

/** Knows what groups commit, and where they are told to begin. */
record CommitTracker(Topics topics, WitnessedConsumers consumers, Transactions transactions) {
    /** After these errors a commit may be stored: the coordinator has written it, and does not know what came of it. */
    private static final Set<Errors> MAYBE_STORED = EnumSet.of(
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.NOT_COORDINATOR,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.REQUEST_TIMED_OUT,
            Errors.UNKNOWN_SERVER_ERROR);

    /** Returns the exchange that a question for a group's offsets begins. */
    ResponseHandler begin(Client client, OffsetFetchRequestData request) {
        return answer -> {
            var data = (OffsetFetchResponseData) answer;
            data.groups().forEach(group -> consumers.tellOffsets(client, group.groupId(), offsets(group)));
            if (data.groups().isEmpty()) {
                consumers.tellOffsets(client, request.groupId(), offsets(data));
            }
        };
    }

    private Map<Partition, Long> offsets(OffsetFetchResponseData.OffsetFetchResponseGroup group) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : group.topics()) {
            for (var p : topic.partitions()) {
                if (isOffset(p.errorCode(), p.committedOffset())) {
                    offsets.put(
                            topics.partition(topic.name(), topic.topicId(), p.partitionIndex()), p.committedOffset());
                }
            }
        }
        return offsets;
    }

    /** Returns the offsets in an answer of the form that is older than Kafka 3. */
    private Map<Partition, Long> offsets(OffsetFetchResponseData data) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : data.topics()) {
            for (var p : topic.partitions()) {
                if (isOffset(p.errorCode(), p.committedOffset())) {
                    offsets.put(
                            topics.partition(topic.name(), Uuid.ZERO_UUID, p.partitionIndex()), p.committedOffset());
                }
            }
        }
        return offsets;
    }

    /** A group that has committed nothing is told -1. */
    private static boolean isOffset(short error, long offset) {
        return error == Errors.NONE.code() && offset >= 0;
    }

    /** Returns the exchange that a commit begins. It may be stored from now on: another member may hear of it first. */
    ResponseHandler begin(Client client, OffsetCommitRequestData request) {
        NamedPartitions named = new NamedPartitions();
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : request.topics()) {
            for (var p : topic.partitions()) {
                offsets.put(named.add(topics, topic.name(), topic.topicId(), p.partitionIndex()), p.committedOffset());
            }
        }
        Commit commit = new Commit(request.groupId(), request.generationIdOrMemberEpoch(), offsets);
        consumers.mayCommit(client, commit);
        return answer -> {
            Set<Partition> stored = new HashSet<>();
            Set<Partition> refused = new HashSet<>();
            for (var topic : ((OffsetCommitResponseData) answer).topics()) {
                for (var p : topic.partitions()) {
                    Errors error = Errors.forCode(p.errorCode());
                    Partition partition = named.of(topic.name(), topic.topicId(), p.partitionIndex());
                    if (error == Errors.NONE) {
                        stored.add(partition);
                    } else if (!MAYBE_STORED.contains(error)) {
                        refused.add(partition);
                    }
                }
            }
            consumers.refuse(client, commit.of(refused));
            consumers.commit(client, commit.of(stored));
        };
    }

    /** Returns the exchange that a commit within a transaction begins. */
    ResponseHandler begin(Client client, TxnOffsetCommitRequestData request) {
        NamedPartitions named = new NamedPartitions();
        Map<Partition, Long> offsets = new HashMap<>();
        for (var topic : request.topics()) {
            for (var p : topic.partitions()) {
                offsets.put(named.add(topics, topic.name(), topic.topicId(), p.partitionIndex()), p.committedOffset());
            }
        }
        Commit commit = new Commit(request.groupId(), request.generationIdOrMemberEpoch(), offsets);
        Transaction transaction =
                transactions.of(request.transactionalId(), request.producerId(), request.producerEpoch());
        return answer -> {
            Set<Partition> taken = new HashSet<>();
            for (var topic : ((TxnOffsetCommitResponseData) answer).topics()) {
                for (var p : topic.partitions()) {
                    if (p.errorCode() == Errors.NONE.code()) {
                        taken.add(named.of(topic.name(), topic.topicId(), p.partitionIndex()));
                    }
                }
            }
            consumers.commitInTransaction(client, transaction, commit.of(taken));
        };
    }
}
