package scripts.lib.clients.witness;

import java.net.Socket;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchMetadata;
import scripts.lib.clients.witness.TopicIncarnation.Partition;

/**
 * Tracks which offsets clients fetch and receive. It mirrors the brokers' fetch sessions, because an incremental Fetch
 * request lists only the partitions whose fetch offset has changed.
 */
final class FetchTracker {
    /** Clients can abandon a session without closing it, so the least recently used session is evicted. */
    private static final int MAX_SESSIONS = 1000;

    private static final int ANY_PORT = 0;

    private final Topics topics;
    private final WitnessedConsumers consumers;

    /** All connections share the sessions, because a session outlives its connection. */
    private final Map<Integer, Map<Partition, Long>> fetchOffsetsBySession;

    /** The connection that has last begun to read each partition from each port. All connections share this map too. */
    private final Map<Source, Socket> latestReaders;

    /** The latest fetch of each partition by each client ID, on any connection. */
    private final Map<Source, LatestFetch> latestFetches;

    private final Socket socket;

    /** The proxy has a port for each broker. */
    private record Source(String clientId, Partition partition, int port) {}

    private record LatestFetch(FetchTracker connection, long firstOffset, long offset) {}

    /** The highest offset that this connection has reached in each partition. A connection has only one consumer. */
    private final Map<Partition, Long> reachedOffsets = new ConcurrentHashMap<>();

    FetchTracker(Topics topics, WitnessedConsumers consumers) {
        this(
                topics,
                consumers,
                Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
                    @Override
                    protected boolean removeEldestEntry(Map.Entry<Integer, Map<Partition, Long>> eldest) {
                        return size() > MAX_SESSIONS;
                    }
                }),
                new ConcurrentHashMap<>(),
                new ConcurrentHashMap<>(),
                new Socket());
    }

    private FetchTracker(
            Topics topics,
            WitnessedConsumers consumers,
            Map<Integer, Map<Partition, Long>> sessions,
            Map<Source, Socket> latestReaders,
            Map<Source, LatestFetch> latestFetches,
            Socket socket) {
        this.topics = topics;
        this.consumers = consumers;
        fetchOffsetsBySession = sessions;
        this.latestReaders = latestReaders;
        this.latestFetches = latestFetches;
        this.socket = socket;
    }

    FetchTracker forConnection(Socket client) {
        return new FetchTracker(topics, consumers, fetchOffsetsBySession, latestReaders, latestFetches, client);
    }

    ResponseHandler onFetch(Client client, FetchRequestData request) {
        Map<Partition, Long> listedOffsets = new HashMap<>();
        for (var topic : request.topics()) {
            for (var entry : topic.partitions()) {
                Partition partition = topics.partition(topic.topic(), topic.topicId(), entry.partition());
                listedOffsets.put(partition, entry.fetchOffset());
            }
        }
        consumers.onFetch(client, listedOffsets, (partition, offset) -> advanceTo(client, partition, offset));

        Map<Partition, Long> fetchOffsets = sessionFor(request);
        fetchOffsets.putAll(listedOffsets);
        for (var topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                fetchOffsets.remove(topics.partition(topic.topic(), topic.topicId(), partition));
            }
        }

        return response -> onResponse(client, fetchOffsets, (FetchResponseData) response);
    }

    private FetchStart advanceTo(Client client, Partition partition, long offset) {
        Long reached = reachedOffsets.get(partition);
        reachedOffsets.merge(partition, offset, Math::max);

        Source ofClient = new Source(client.id(), partition, ANY_PORT);
        LatestFetch previous = latestFetches.get(ofClient);
        long firstOffset = previous != null && previous.connection == this ? previous.firstOffset : offset;
        latestFetches.put(ofClient, new LatestFetch(this, Math.min(firstOffset, offset), offset));

        if (reached != null) {
            return offset > reached ? FetchStart.JUMP : FetchStart.CONTINUED;
        }
        Socket other = latestReaders.put(new Source(client.id(), partition, socket.getLocalPort()), socket);
        if (other != null && !isGone(other)) {
            return FetchStart.BESIDE_ANOTHER;
        }
        return previous != null && takesOver(previous, partition, offset) ? FetchStart.CONTINUED : FetchStart.FIRST;
    }

    private static boolean isGone(Socket client) {
        return client.isClosed() || client.isInputShutdown();
    }

    /**
     * After a failover, a consumer drops the records that it had fetched ahead from the old leader, and asks the new
     * one for them. After a timeout, it repeats its last fetch. Neither shows that there is another consumer.
     */
    private boolean takesOver(LatestFetch previous, Partition partition, long offset) {
        FetchTracker earlier = previous.connection;
        if (earlier.socket.getLocalPort() == socket.getLocalPort()) {
            return isGone(earlier.socket) && offset == previous.offset && offset > previous.firstOffset;
        }
        return offset > previous.firstOffset && offset <= earlier.reachedOffsets.get(partition);
    }

    /** Returns the fetch offsets that the request builds on. A full fetch discards the previous session. */
    private Map<Partition, Long> sessionFor(FetchRequestData request) {
        boolean isFullFetch = request.sessionEpoch() <= FetchMetadata.INITIAL_EPOCH;
        if (isFullFetch) {
            fetchOffsetsBySession.remove(request.sessionId());
            return new ConcurrentHashMap<>();
        }
        return fetchOffsetsBySession.computeIfAbsent(request.sessionId(), id -> new ConcurrentHashMap<>());
    }

    private void onResponse(Client client, Map<Partition, Long> fetchOffsets, FetchResponseData response) {
        if (response.sessionId() != FetchMetadata.INVALID_SESSION_ID) {
            fetchOffsetsBySession.put(response.sessionId(), fetchOffsets);
        }

        for (var topic : response.responses()) {
            for (var data : topic.partitions()) {
                if (!(data.records() instanceof MemoryRecords records) || records.sizeInBytes() == 0) {
                    continue;
                }
                Partition partition = topics.partition(topic.topic(), topic.topicId(), data.partitionIndex());
                recordDelivery(client, partition, fetchOffsets.get(partition), records);
            }
        }
    }

    /**
     * Records every offset up to the end of the last batch as delivered. Gaps count too, because they come from
     * compaction or from transactions.
     *
     * @param fetchOffset the requested offset, or null if it is unknown
     */
    private void recordDelivery(Client client, Partition partition, Long fetchOffset, MemoryRecords records) {
        long firstOffset = -1;
        long lastOffset = -1;
        Map<Integer, Long> endsByEpoch = new HashMap<>();
        for (RecordBatch batch : records.batches()) {
            if (firstOffset < 0) {
                firstOffset = batch.baseOffset();
            }
            lastOffset = batch.lastOffset();
            if (batch.partitionLeaderEpoch() != RecordBatch.NO_PARTITION_LEADER_EPOCH) {
                endsByEpoch.put(batch.partitionLeaderEpoch(), lastOffset + 1);
            }
        }

        if (lastOffset >= 0) {
            long startOffset = fetchOffset == null ? firstOffset : fetchOffset;
            reachedOffsets.merge(partition, lastOffset + 1, Math::max);
            consumers.onDelivery(client, partition, startOffset, lastOffset + 1);
            consumers.progress.onDelivery(client, partition, startOffset, records);
            consumers.onEpochsDelivered(client, partition, endsByEpoch);
        }
    }
}
