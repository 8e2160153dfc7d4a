package scripts.lib.clients.witness;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest.CommittedOffset;
import scripts.lib.clients.witness.SimulatedConsumer.Position;
import scripts.lib.clients.witness.SimulatedConsumer.Session;
import scripts.lib.clients.witness.SimulatedLog.AppendResult;

/**
 * A Kafka request from a simulated client, along with the way to build its response.
 *
 * @param toResponse converts the node's result to a response, or returns null if the response isn't ready yet
 */
record SimulatedRequest<R>(ApiMessage message, Function<R, ApiMessage> toResponse) {
    /** All transactional producers share one transactional ID, and therefore one producer ID. */
    static final long TRANSACTIONAL_PRODUCER_ID = 99;

    private static final String TRANSACTIONAL_ID = "x";

    /** With acks=all, the response isn't ready until the records are replicated. */
    static SimulatedRequest<AppendResult> produce(SimulatedLog log, int acks, MemoryRecords records) {
        TopicIdPartition target = log.partition;
        var partition = new PartitionProduceData().setIndex(target.partition()).setRecords(records);
        var topic = new TopicProduceData().setName(target.topic()).setTopicId(target.topicId());
        var request = new ProduceRequestData().setAcks((short) acks);
        request.topicData().add(topic.setPartitionData(List.of(partition)));
        if (records.batchIterator().next().isTransactional()) {
            request.setTransactionalId(TRANSACTIONAL_ID);
        }

        return new SimulatedRequest<>(request, result -> {
            if (acks < 0 && result.logEndOffset() > log.highWatermark) {
                return null;
            }

            var partitionResponse =
                    new PartitionProduceResponse().setIndex(target.partition()).setBaseOffset(result.baseOffset());
            var topicResponse =
                    new TopicProduceResponse().setName(target.topic()).setTopicId(target.topicId());
            topicResponse.setPartitionResponses(
                    List.of(partitionResponse.setErrorCode(result.error().code())));

            var response = new ProduceResponseData();
            response.responses().add(topicResponse);
            return response;
        });
    }

    /** The result is the offset after the last fetched record. */
    static SimulatedRequest<Long> fetch(TopicIdPartition target, long offset, Session session) {
        var partition = new FetchPartition().setPartition(target.partition()).setFetchOffset(offset);
        var topic = new FetchTopic().setTopic(target.topic()).setTopicId(target.topicId());
        var request = new FetchRequestData();
        if (session.lastFetchOffset() >= 0) {
            request.setSessionId(session.id()).setSessionEpoch(1);
        }
        if (session.lastFetchOffset() != offset) {
            request.setTopics(List.of(topic.setPartitions(List.of(partition))));
        }

        return new SimulatedRequest<>(request, endOffset -> {
            SimpleRecord[] records = new SimpleRecord[(int) (endOffset - offset)];
            Arrays.fill(records, new SimpleRecord(0, new byte[1]));
            var partitionResponse = FetchResponse.partitionResponse(target, Errors.NONE);
            partitionResponse.setRecords(MemoryRecords.withRecords(offset, Compression.NONE, records));
            var responses = new LinkedHashMap<>(Map.of(target, partitionResponse));
            return FetchResponse.of(Errors.NONE, 0, session.id(), responses, List.of())
                    .data();
        });
    }

    static SimulatedRequest<Errors> deleteRecords(TopicIdPartition target, long beforeOffset) {
        var partition = new DeleteRecordsPartition()
                .setPartitionIndex(target.partition())
                .setOffset(beforeOffset);
        var topic = new DeleteRecordsTopic().setName(target.topic()).setPartitions(List.of(partition));

        return new SimulatedRequest<>(new DeleteRecordsRequestData().setTopics(List.of(topic)), error -> {
            var partitionResponse = new DeleteRecordsPartitionResult().setPartitionIndex(target.partition());
            var topicResponse = new DeleteRecordsTopicResult().setName(target.topic());
            topicResponse
                    .partitions()
                    .add(partitionResponse.setErrorCode(error.code()).setLowWatermark(beforeOffset));

            var response = new DeleteRecordsResponseData();
            response.topics().add(topicResponse);
            return response;
        });
    }

    static SimulatedRequest<Long> offsetFetch(TopicIdPartition target, String group, short version) {
        var topic = new OffsetFetchRequestTopics().setName(target.topic()).setTopicId(target.topicId());
        topic.setPartitionIndexes(List.of(target.partition()));
        var groupRequest = new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic));
        var request = new OffsetFetchRequestData().setGroups(List.of(groupRequest));
        var builder = OffsetFetchRequest.Builder.forTopicIdsOrNames(request, false);

        return new SimulatedRequest<>(builder.build(version).data(), offset -> {
            var partitionResponse = new OffsetFetchResponsePartitions().setPartitionIndex(target.partition());
            var topicResponse =
                    new OffsetFetchResponseTopics().setName(target.topic()).setTopicId(target.topicId());
            topicResponse.setPartitions(List.of(partitionResponse.setCommittedOffset(offset)));
            var response = new OffsetFetchResponseGroup().setGroupId(group).setTopics(List.of(topicResponse));
            return new OffsetFetchResponse.Builder(response).build(version).data();
        });
    }

    static SimulatedRequest<Errors> offsetCommit(TopicIdPartition target, String group, Position position) {
        var partition = new OffsetCommitRequestPartition().setPartitionIndex(target.partition());
        var topic = new OffsetCommitRequestTopic().setName(target.topic()).setTopicId(target.topicId());
        topic.setPartitions(List.of(partition.setCommittedOffset(position.offset())));
        var request = new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
        request.setGenerationIdOrMemberEpoch(position.generation());

        return new SimulatedRequest<>(request, error -> OffsetCommitRequest.getErrorResponse(request, error));
    }

    static SimulatedRequest<Errors> txnOffsetCommit(
            TopicIdPartition target, String group, Position position, short epoch) {
        var offset = Map.of(target.topicPartition(), new CommittedOffset(position.offset(), "", Optional.empty()));
        var request = new TxnOffsetCommitRequestData().setTransactionalId(TRANSACTIONAL_ID);
        request.setProducerId(TRANSACTIONAL_PRODUCER_ID).setProducerEpoch(epoch);
        request.setGroupId(group).setGenerationIdOrMemberEpoch(position.generation());
        request.setTopics(TxnOffsetCommitRequest.getTopics(offset, Map.of(target.topic(), target.topicId())));

        return new SimulatedRequest<>(request, error -> TxnOffsetCommitRequest.getErrorResponse(request, error));
    }

    /** The result is the producer's new epoch. */
    static SimulatedRequest<Short> initProducerId() {
        var response = new InitProducerIdResponseData().setProducerId(TRANSACTIONAL_PRODUCER_ID);

        return new SimulatedRequest<>(
                new InitProducerIdRequestData().setTransactionalId(TRANSACTIONAL_ID), response::setProducerEpoch);
    }

    static SimulatedRequest<Errors> endTxn(short epoch, boolean isCommit) {
        var request =
                new EndTxnRequestData().setTransactionalId(TRANSACTIONAL_ID).setCommitted(isCommit);
        request.setProducerId(TRANSACTIONAL_PRODUCER_ID).setProducerEpoch(epoch);

        return new SimulatedRequest<>(request, error -> new EndTxnResponseData().setErrorCode(error.code()));
    }
}
