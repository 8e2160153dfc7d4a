package scripts.lib.checks.log;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import scripts.lib.core.util.Daemons;
import support.MockServerSocket;

/** A mock broker that serves its own copy of a {@link PlantedPartition}, which may differ from the other copies. */
public final class PlantedReplica implements AutoCloseable {
    /** These versions identify a topic by its name. */
    private static final Map<ApiKeys, Integer> LATEST_VERSIONS =
            Map.of(ApiKeys.API_VERSIONS, 3, ApiKeys.METADATA, 12, ApiKeys.LIST_OFFSETS, 7, ApiKeys.FETCH, 12);

    public final Node node;

    /** Each batch contains one record, so its index is its offset. */
    public final List<MemoryRecords> batches = new CopyOnWriteArrayList<>();

    /** Each of the next requests for records or offsets fails with one of these errors. */
    public final Queue<Errors> errors = new ConcurrentLinkedQueue<>();

    /** A value above the partition's start offset imitates a deletion after the check has begun. */
    public volatile long firstReadableOffset;

    private final PlantedPartition partition;
    private final ServerSocket server = new MockServerSocket();

    PlantedReplica(int id, PlantedPartition partition) throws IOException {
        this.partition = partition;
        node = new Node(id, "localhost", server.getLocalPort());
        Daemons.start("planted-replica", this::accept);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Daemons.start("planted-replica", () -> serve(client));
            }
        } catch (IOException closed) {
            // The test has stopped this broker.
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            var in = new DataInputStream(client.getInputStream());
            var out = new DataOutputStream(client.getOutputStream());
            while (!server.isClosed()) {
                ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                RequestHeader header = RequestHeader.parse(request);
                ApiMessage body = respond(header, new ByteBufferAccessor(request));

                ResponseHeader id = header.toResponseHeader();
                byte[] response = MessageUtil.byteBufferToArray(
                        RequestUtils.serialize(id.data(), id.headerVersion(), body, header.apiVersion()));
                out.writeInt(response.length);
                out.write(response);
            }
        } catch (IOException disconnected) {
            // The client has finished.
        }
    }

    private ApiMessage respond(RequestHeader header, ByteBufferAccessor request) {
        return switch (header.apiKey()) {
            case API_VERSIONS -> versions();
            case METADATA -> metadata();
            case LIST_OFFSETS -> logBound(new ListOffsetsRequestData(request, header.apiVersion()));
            case FETCH -> records(new FetchRequestData(request, header.apiVersion()));
            default -> throw new IllegalArgumentException("The mock doesn't support " + header.apiKey() + ".");
        };
    }

    private static ApiMessage versions() {
        var response = new ApiVersionsResponseData();
        LATEST_VERSIONS.forEach((api, version) -> response.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion().setApiKey(api.id).setMaxVersion(version.shortValue())));
        return response;
    }

    private ApiMessage metadata() {
        var broker = new MetadataResponseData.MetadataResponseBroker().setNodeId(node.id());
        var state = new MetadataResponseData.MetadataResponsePartition().setLeaderId(node.id());
        var topic = new MetadataResponseData.MetadataResponseTopic().setName(PlantedPartition.TOPIC);

        var response = new MetadataResponseData().setClusterId(PlantedPartition.CLUSTER_ID);
        response.brokers().add(broker.setHost(node.host()).setPort(node.port()));
        response.topics().add(topic.setPartitions(List.of(state)));
        return response;
    }

    private ApiMessage logBound(ListOffsetsRequestData request) {
        long timestamp = request.topics().get(0).partitions().get(0).timestamp();
        var bound = new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                .setErrorCode(nextError().code())
                .setOffset(timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP ? firstReadableOffset : batches.size());

        var topic = new ListOffsetsResponseData.ListOffsetsTopicResponse().setName(PlantedPartition.TOPIC);
        return new ListOffsetsResponseData().setTopics(List.of(topic.setPartitions(List.of(bound))));
    }

    private ApiMessage records(FetchRequestData request) {
        // A consumer closes its fetch session with an empty request.
        if (request.topics().isEmpty()) {
            return new FetchResponseData();
        }

        long offset = request.topics().get(0).partitions().get(0).fetchOffset();
        long end = Math.min(batches.size(), partition.endFor(IsolationLevel.forId(request.isolationLevel())));
        Errors error = offset < firstReadableOffset ? Errors.OFFSET_OUT_OF_RANGE : nextError();
        var data = new FetchResponseData.PartitionData()
                .setErrorCode(error.code())
                .setHighWatermark(partition.highWatermark)
                .setAbortedTransactions(List.copyOf(partition.aborted))
                .setRecords(error == Errors.NONE && offset < end ? batches.get((int) offset) : MemoryRecords.EMPTY);

        var topic = new FetchResponseData.FetchableTopicResponse().setTopic(PlantedPartition.TOPIC);
        return new FetchResponseData().setResponses(List.of(topic.setPartitions(List.of(data))));
    }

    private Errors nextError() {
        return Objects.requireNonNullElse(errors.poll(), Errors.NONE);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
