//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.checks.replicas;

import java.io.IOException;
import java.util.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.requests.*;

/**
 * A replica as its node serves it to a consumer. Followers do that, too, up to the high watermark that they know
 * (KIP-392), which is a little behind the leader's.
 */
final class FetchedReplica implements ReplicaLog {
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_WAIT_MS = 500;
    private static final int PATIENCE = 10;

    /** What to fetch: from the first offset up to the high watermark. */
    record Range(TopicPartition partition, Uuid topic, long start, long end) {}

    private final ReplicaBroker node;
    private final Range range;
    private Iterator<? extends RecordBatch> batches = Collections.emptyIterator();
    private RecordBatch raw;
    private long next;
    private long read;
    private IOException failure;

    FetchedReplica(ReplicaBroker node, Range range) {
        this.node = node;
        this.range = range;
        next = range.start;
    }

    @Override
    public long start() {
        return range.start;
    }

    @Override
    public ReplicaBatch next() {
        try {
            return fetchNext();
        } catch (IOException e) {
            failure = e;
            return null;
        }
    }

    private ReplicaBatch fetchNext() throws IOException {
        for (int tries = 0; !batches.hasNext(); tries++) {
            if (next >= range.end || tries > PATIENCE) return null;
            batches = fetch().batches().iterator();
        }
        raw = batches.next();
        read += raw.sizeInBytes();
        String place = end();
        next = raw.nextOffset();
        return new ReplicaBatch(
                raw.baseOffset(), raw.lastOffset(), raw.partitionLeaderEpoch(), raw.checksum(), raw.isValid(), place);
    }

    /** Returns the batches from the next offset on; none while the node does not know that they are committed. */
    private MemoryRecords fetch() throws IOException {
        var data = new FetchRequest.PartitionData(range.topic, next, -1, MAX_BYTES, Optional.empty());
        var request = FetchRequest.Builder.forConsumer(
                ApiKeys.FETCH.latestVersion(), MAX_WAIT_MS, 1, Map.of(range.partition, data));
        FetchResponse response = node.fetch(request);
        FetchResponseData.PartitionData answer =
                response.data().responses().get(0).partitions().get(0);
        Errors error = Errors.forCode(answer.errorCode());
        if (error != Errors.NONE && error != Errors.OFFSET_NOT_AVAILABLE) throw new IOException(error.message());
        return (MemoryRecords) FetchResponse.recordsOrFail(answer);
    }

    @Override
    public RecordBatch batch() {
        return raw;
    }

    @Override
    public String end() {
        return node + ", offset " + next + (failure == null ? "" : ": " + failure.getMessage());
    }

    @Override
    public boolean isUnreachable() {
        return failure != null;
    }

    @Override
    public long read() {
        return read;
    }

    @Override
    public void close() {
        // the connection is shared
    }
}
