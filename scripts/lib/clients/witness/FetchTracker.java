package scripts.lib.clients.witness;

import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.*;
import scripts.lib.clients.witness.TopicIncarnation.Partition;

/**
 * Knows what clients fetch. A broker remembers a client's partitions in a session, so that a request names only those
 * whose offset is another than before.
 */
final class FetchTracker {
    /** A session that was given up stays here until so many others have come. */
    private static final int MOST_SESSIONS = 1000;

    private final Topics topics;
    private final WitnessedConsumers consumers;
    /** By session: from where on records were asked for. */
    private final Map<Integer, Map<Partition, Long>> sessions =
            Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<Integer, Map<Partition, Long>> eldest) {
                    return size() > MOST_SESSIONS;
                }
            });

    FetchTracker(Topics topics, WitnessedConsumers consumers) {
        this.topics = topics;
        this.consumers = consumers;
    }

    /** Returns the exchange that a request begins. */
    ResponseHandler begin(Client client, FetchRequestData request) {
        Map<Partition, Long> named = new HashMap<>();
        for (var topic : request.topics()) {
            for (var p : topic.partitions()) {
                named.put(topics.partition(topic.topic(), topic.topicId(), p.partition()), p.fetchOffset());
            }
        }
        consumers.ask(client, named);
        boolean isWhole = request.sessionEpoch() <= 0;
        if (isWhole) {
            sessions.remove(request.sessionId());
        }
        Map<Partition, Long> asked = isWhole
                ? new ConcurrentHashMap<>()
                : sessions.computeIfAbsent(request.sessionId(), id -> new ConcurrentHashMap<>());
        asked.putAll(named);
        for (var topic : request.forgottenTopicsData()) {
            for (int p : topic.partitions()) {
                asked.remove(topics.partition(topic.topic(), topic.topicId(), p));
            }
        }
        return answer -> answered(client, asked, (FetchResponseData) answer);
    }

    private void answered(Client client, Map<Partition, Long> asked, FetchResponseData answer) {
        if (answer.sessionId() != 0) {
            sessions.put(answer.sessionId(), asked);
        }
        for (var topic : answer.responses()) {
            for (var data : topic.partitions()) {
                if (!(data.records() instanceof MemoryRecords records) || records.sizeInBytes() == 0) {
                    continue;
                }
                Partition partition = topics.partition(topic.topic(), topic.topicId(), data.partitionIndex());
                deliver(client, partition, asked.get(partition), records);
            }
        }
    }

    /** Notes all offsets up to the last: those without a record are compacted, or of transactions. */
    private void deliver(Client client, Partition partition, Long asked, MemoryRecords records) {
        long first = -1;
        long last = -1;
        for (RecordBatch batch : records.batches()) {
            if (first < 0) {
                first = batch.baseOffset();
            }
            last = batch.lastOffset();
        }
        if (last >= 0) {
            consumers.deliver(client, partition, asked == null ? first : asked, last + 1);
        }
    }
}
