package scripts.lib.clients.witness;

import java.util.*;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.DeleteRecordsRequestData.*;
import org.apache.kafka.common.message.DeleteRecordsResponseData.*;
import org.apache.kafka.common.message.FetchRequestData.*;
import org.apache.kafka.common.message.OffsetCommitRequestData.*;
import org.apache.kafka.common.message.OffsetFetchRequestData.*;
import org.apache.kafka.common.message.OffsetFetchResponseData.*;
import org.apache.kafka.common.message.ProduceRequestData.*;
import org.apache.kafka.common.message.ProduceResponseData.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest.CommittedOffset;
import scripts.lib.clients.witness.ModelledConsumer.*;
import scripts.lib.clients.witness.ModelledLog.Written;

/** What a client asks, in Kafka's words. @param inWords makes a message of the answer, or null while it has to wait */
record ModelledQuestion<A>(ApiMessage message, Function<A, ApiMessage> inWords) {
    /** All transactions of a cluster are of one transactional id. */
    static final long TRANSACTIONAL_PRODUCER = 99;

    private static final String TRANSACTIONAL_ID = "x";

    // ---- Records ----

    /** With acks=all, the answer waits until the records are replicated. */
    static ModelledQuestion<Written> produce(ModelledLog log, int acks, MemoryRecords records) {
        TopicIdPartition to = log.place;
        var partition = new PartitionProduceData().setIndex(to.partition()).setRecords(records);
        var topic = new TopicProduceData().setName(to.topic()).setTopicId(to.topicId());
        var request = new ProduceRequestData().setAcks((short) acks);
        request.topicData().add(topic.setPartitionData(List.of(partition)));
        if (records.batchIterator().next().isTransactional()) {
            request.setTransactionalId(TRANSACTIONAL_ID);
        }
        return new ModelledQuestion<>(request, written -> {
            if (acks < 0 && written.end() > log.replicated) {
                return null;
            }
            var answer = new PartitionProduceResponse().setIndex(to.partition()).setBaseOffset(written.offset());
            var ofTopic = new TopicProduceResponse().setName(to.topic()).setTopicId(to.topicId());
            ofTopic.setPartitionResponses(
                    List.of(answer.setErrorCode(written.error().code())));
            var response = new ProduceResponseData();
            response.responses().add(ofTopic);
            return response;
        });
    }

    /** The answer is the offset after the last record. */
    static ModelledQuestion<Long> fetch(TopicIdPartition of, long offset, Session session) {
        var partition = new FetchPartition().setPartition(of.partition()).setFetchOffset(offset);
        var topic = new FetchTopic().setTopic(of.topic()).setTopicId(of.topicId());
        var request = new FetchRequestData();
        if (session.asked() >= 0) {
            request.setSessionId(session.id()).setSessionEpoch(1);
        }
        if (session.asked() != offset) {
            request.setTopics(List.of(topic.setPartitions(List.of(partition))));
        }
        return new ModelledQuestion<>(request, next -> {
            SimpleRecord[] records = new SimpleRecord[(int) (next - offset)];
            Arrays.fill(records, new SimpleRecord(0, new byte[1]));
            var answer = FetchResponse.partitionResponse(of, Errors.NONE);
            answer.setRecords(MemoryRecords.withRecords(offset, Compression.NONE, records));
            var answers = new LinkedHashMap<>(Map.of(of, answer));
            return FetchResponse.of(Errors.NONE, 0, session.id(), answers, List.of())
                    .data();
        });
    }

    static ModelledQuestion<Errors> delete(TopicIdPartition of, long before) {
        var partition =
                new DeleteRecordsPartition().setPartitionIndex(of.partition()).setOffset(before);
        var topic = new DeleteRecordsTopic().setName(of.topic()).setPartitions(List.of(partition));
        return new ModelledQuestion<>(new DeleteRecordsRequestData().setTopics(List.of(topic)), error -> {
            var answer = new DeleteRecordsPartitionResult().setPartitionIndex(of.partition());
            var ofTopic = new DeleteRecordsTopicResult().setName(of.topic());
            ofTopic.partitions().add(answer.setErrorCode(error.code()).setLowWatermark(before));
            var response = new DeleteRecordsResponseData();
            response.topics().add(ofTopic);
            return response;
        });
    }

    // ---- Offsets ----

    static ModelledQuestion<Long> committed(TopicIdPartition of, String group, short version) {
        var topic = new OffsetFetchRequestTopics().setName(of.topic()).setTopicId(of.topicId());
        topic.setPartitionIndexes(List.of(of.partition()));
        var ofGroup = new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic));
        var request = new OffsetFetchRequestData().setGroups(List.of(ofGroup));
        var builder = OffsetFetchRequest.Builder.forTopicIdsOrNames(request, false);
        return new ModelledQuestion<>(builder.build(version).data(), offset -> {
            var answer = new OffsetFetchResponsePartitions().setPartitionIndex(of.partition());
            var ofTopic = new OffsetFetchResponseTopics().setName(of.topic()).setTopicId(of.topicId());
            ofTopic.setPartitions(List.of(answer.setCommittedOffset(offset)));
            var response = new OffsetFetchResponseGroup().setGroupId(group).setTopics(List.of(ofTopic));
            return new OffsetFetchResponse.Builder(response).build(version).data();
        });
    }

    static ModelledQuestion<Errors> commit(TopicIdPartition of, String group, Position at) {
        var partition = new OffsetCommitRequestPartition().setPartitionIndex(of.partition());
        var topic = new OffsetCommitRequestTopic().setName(of.topic()).setTopicId(of.topicId());
        topic.setPartitions(List.of(partition.setCommittedOffset(at.offset())));
        var request = new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
        request.setGenerationIdOrMemberEpoch(at.generation());
        return new ModelledQuestion<>(request, error -> OffsetCommitRequest.getErrorResponse(request, error));
    }

    // ---- Transactions ----

    static ModelledQuestion<Errors> commit(TopicIdPartition of, String group, Position at, short epoch) {
        var offset = Map.of(of.topicPartition(), new CommittedOffset(at.offset(), "", Optional.empty()));
        var request = new TxnOffsetCommitRequestData().setTransactionalId(TRANSACTIONAL_ID);
        request.setProducerId(TRANSACTIONAL_PRODUCER).setProducerEpoch(epoch);
        request.setGroupId(group).setGenerationIdOrMemberEpoch(at.generation());
        request.setTopics(TxnOffsetCommitRequest.getTopics(offset, Map.of(of.topic(), of.topicId())));
        return new ModelledQuestion<>(request, error -> TxnOffsetCommitRequest.getErrorResponse(request, error));
    }

    /** The answer is the producer's epoch. */
    static ModelledQuestion<Short> begin() {
        var answer = new InitProducerIdResponseData().setProducerId(TRANSACTIONAL_PRODUCER);
        return new ModelledQuestion<>(
                new InitProducerIdRequestData().setTransactionalId(TRANSACTIONAL_ID), answer::setProducerEpoch);
    }

    static ModelledQuestion<Errors> end(short epoch, boolean isCommit) {
        var request =
                new EndTxnRequestData().setTransactionalId(TRANSACTIONAL_ID).setCommitted(isCommit);
        request.setProducerId(TRANSACTIONAL_PRODUCER).setProducerEpoch(epoch);
        return new ModelledQuestion<>(request, error -> new EndTxnResponseData().setErrorCode(error.code()));
    }
}
