package scripts.lib.clients.witness;

import java.util.*;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** The batches of one request of a producer. */
record ProduceHandler(List<InFlightBatch> attempts, boolean isAnswered, NamedPartitions named, WitnessLedger ledger)
        implements ResponseHandler {
    /** Notes that they are sent. */
    static ProduceHandler of(Client client, ProduceRequestData data, Topics topics, WitnessLedger ledger) {
        NamedPartitions named = new NamedPartitions();
        List<InFlightBatch> attempts = new ArrayList<>();
        for (var topic : data.topicData()) {
            for (var partition : topic.partitionData()) {
                TopicIncarnation to = named.add(topics, topic.name(), topic.topicId(), partition.index())
                        .topic();
                Batch batch = Batch.of(to, partition.index(), data.acks(), (MemoryRecords) partition.records());
                attempts.add(ledger.send(client, batch, data.transactionalId()));
            }
        }
        return new ProduceHandler(attempts, data.acks() != 0, named, ledger);
    }

    @Override
    public void answered(ApiMessage answer) {
        Map<TopicIncarnation.Partition, Outcome> outcomes = new HashMap<>();
        for (var topic : ((ProduceResponseData) answer).responses()) {
            for (var p : topic.partitionResponses()) {
                outcomes.put(
                        named.of(topic.name(), topic.topicId(), p.index()), Outcome.of(p.errorCode(), p.baseOffset()));
            }
        }
        attempts.forEach(attempt ->
                ledger.tell(attempt, outcomes.getOrDefault(attempt.batch().place(), Outcome.NONE)));
    }

    @Override
    public void unanswered() {
        attempts.forEach(attempt -> ledger.tell(attempt, Outcome.NONE));
    }
}
