package scripts.lib.clients.witness;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks one DeleteRecords request, so that the deleted records aren't reported as lost. Kafka Streams, for example,
 * deletes records after it has processed them.
 */
record DeleteRecordsHandler(DeleteRecordsRequestData request, Topics topics, WitnessLedger ledger)
        implements ResponseHandler {
    @Override
    public void onResponse(ApiMessage response) {
        for (var topic : ((DeleteRecordsResponseData) response).topics()) {
            for (var result : topic.partitions()) {
                if (result.errorCode() == Errors.NONE.code()) {
                    recordDeletion(topic.name(), result.partitionIndex(), result.lowWatermark());
                }
            }
        }
    }

    /**
     * Assumes that the broker deleted the records. A request to delete all records (offset -1) is ignored, because only
     * the response would reveal the actual offset.
     */
    @Override
    public void onNoResponse() {
        for (var topic : request.topics()) {
            for (var entry : topic.partitions()) {
                if (entry.offset() >= 0) {
                    recordDeletion(topic.name(), entry.partitionIndex(), entry.offset());
                }
            }
        }
    }

    private void recordDeletion(String topic, int partition, long beforeOffset) {
        ledger.recordDeletion(topics.partition(topic, Uuid.ZERO_UUID, partition), beforeOffset);
    }
}
