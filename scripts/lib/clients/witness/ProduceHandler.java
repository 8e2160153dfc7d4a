package scripts.lib.clients.witness;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import scripts.lib.clients.witness.TopicIncarnation.Partition;

/** Records the outcome of each batch in one Produce request. */
record ProduceHandler(
        List<InFlightBatch> batches, boolean expectsResponse, RequestPartitions requested, WitnessLedger ledger)
        implements ResponseHandler {
    /** Registers the request's batches with the ledger, and returns the handler for the response. */
    static ProduceHandler onProduce(Client client, ProduceRequestData request, Topics topics, WitnessLedger ledger) {
        RequestPartitions requested = new RequestPartitions();
        List<InFlightBatch> batches = new ArrayList<>();
        for (var topic : request.topicData()) {
            for (var data : topic.partitionData()) {
                Partition partition = requested.add(topics, topic.name(), topic.topicId(), data.index());
                MemoryRecords records = (MemoryRecords) data.records();
                Batch batch = Batch.parse(partition.topic(), data.index(), request.acks(), records);
                batches.add(ledger.recordSend(client, batch, request.transactionalId()));
            }
        }
        return new ProduceHandler(batches, request.acks() != 0, requested, ledger);
    }

    @Override
    public void onResponse(ApiMessage response) {
        Map<Partition, Outcome> outcomes = new HashMap<>();
        for (var topic : ((ProduceResponseData) response).responses()) {
            for (var result : topic.partitionResponses()) {
                Partition partition = requested.find(topic.name(), topic.topicId(), result.index());
                outcomes.put(partition, Outcome.of(result.errorCode(), result.baseOffset()));
            }
        }

        for (InFlightBatch sent : batches) {
            ledger.recordOutcome(sent, outcomes.getOrDefault(sent.batch().topicPartition(), Outcome.NO_RESPONSE));
        }
    }

    @Override
    public void onNoResponse() {
        batches.forEach(sent -> ledger.recordOutcome(sent, Outcome.NO_RESPONSE));
    }
}
