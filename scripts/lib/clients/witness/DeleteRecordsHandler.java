package scripts.lib.clients.witness;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Records that a program deletes itself, as Kafka Streams does with what it has processed: nobody has lost them. */
record DeleteRecordsHandler(DeleteRecordsRequestData request, Topics topics, WitnessLedger ledger)
        implements ResponseHandler {
    @Override
    public void answered(ApiMessage answer) {
        for (var topic : ((DeleteRecordsResponseData) answer).topics()) {
            for (var p : topic.partitions()) {
                if (p.errorCode() == Errors.NONE.code()) {
                    ledger.delete(topics.partition(topic.name(), Uuid.ZERO_UUID, p.partitionIndex()), p.lowWatermark());
                }
            }
        }
    }

    /** They may be deleted. One that asks for all records (-1) does not say up to where. */
    @Override
    public void unanswered() {
        for (var topic : request.topics()) {
            for (var p : topic.partitions()) {
                if (p.offset() >= 0) {
                    ledger.delete(topics.partition(topic.name(), Uuid.ZERO_UUID, p.partitionIndex()), p.offset());
                }
            }
        }
    }
}
