package scripts.crashtest.app.live;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import scripts.crashtest.history.Evidence;
import scripts.lib.clients.witness.ResponseHandler;

/** Records which input records the fetch responses carry to one instance. This class is thread-safe. */
final class Deliveries implements ResponseHandler {
    private final int instance;
    private final TrafficContext context;

    /** A request names a partition only if its offset has changed, and a response may begin before that offset. */
    private final Map<TopicPartition, Long> fetchOffsets = new ConcurrentHashMap<>();

    Deliveries(int instance, TrafficContext context) {
        this.instance = instance;
        this.context = context;
    }

    void onFetch(TopicPartition inputPartition, long offset) {
        fetchOffsets.put(inputPartition, offset);
    }

    @Override
    public void onResponse(ApiMessage response) {
        for (var topic : ((FetchResponseData) response).responses()) {
            String name = context.wireFaults().topicName(topic.topic(), topic.topicId());
            for (var data : topic.partitions()) {
                Long offset = fetchOffsets.get(new TopicPartition(name, data.partitionIndex()));
                if (offset != null && data.records() instanceof MemoryRecords records) {
                    record(new TopicPartition(name, data.partitionIndex()), offset, records);
                }
            }
        }
    }

    private void record(TopicPartition partition, long first, MemoryRecords records) {
        long last = first - 1;
        for (var batch : records.batches()) {
            last = batch.lastOffset();
        }
        if (last >= first) {
            context.traffic().deliveredRecords.addAndGet(last - first + 1);
            context.traffic().deliveredEnds.merge(partition, last + 1, Math::max);
            context.history()
                    .accept(new Evidence.Delivery(instance, partition.topic(), partition.partition(), first, last));
        }
    }
}
