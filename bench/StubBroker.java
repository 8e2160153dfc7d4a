package bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Imitates three brokers that acknowledge every batch immediately and store nothing. It uses little CPU, so the
 * producer's own speed limits the throughput.
 */
final class StubBroker implements AutoCloseable {
    static final String TOPIC = "bench";

    private static final int BROKERS = 3;
    private static final int PARTITIONS = 8;
    private static final int MAX_REQUEST_BYTES = 2 << 20;

    /** Later versions identify the topic by its ID instead of its name. */
    private static final short LAST_PRODUCE_VERSION = 12;

    private final List<ServerSocketChannel> listeners = new ArrayList<>();
    private final AtomicLongArray endOffsets = new AtomicLongArray(PARTITIONS);
    private final Uuid topicId = Uuid.randomUuid();

    /** Starts listening on free loopback ports. */
    StubBroker() throws IOException {
        for (int broker = 0; broker < BROKERS; broker++) {
            listeners.add(
                    ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0)));
        }
        listeners.forEach(listener -> startDaemon(() -> accept(listener)));
    }

    String bootstrapServers() {
        return listeners.stream()
                .map(listener -> "127.0.0.1:" + listener.socket().getLocalPort())
                .collect(Collectors.joining(","));
    }

    long receivedRecords() {
        return IntStream.range(0, PARTITIONS).mapToLong(endOffsets::get).sum();
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "stub-broker");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(ServerSocketChannel listener) {
        try {
            while (true) {
                SocketChannel client = listener.accept();
                startDaemon(() -> serve(client));
            }
        } catch (IOException e) {
            // The stub has been closed.
        }
    }

    private void serve(SocketChannel client) {
        ByteBuffer input = ByteBuffer.allocateDirect(MAX_REQUEST_BYTES);
        try (client) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            while (client.read(input) > 0) {
                input.flip();
                while (hasWholeRequest(input)) {
                    int size = input.getInt();
                    respond(input.slice(input.position(), size), client);
                    input.position(input.position() + size);
                }
                input.compact();
            }
        } catch (IOException e) {
            // The client has disconnected.
        }
    }

    private static boolean hasWholeRequest(ByteBuffer input) {
        return input.remaining() >= Integer.BYTES
                && input.remaining() >= Integer.BYTES + input.getInt(input.position());
    }

    private void respond(ByteBuffer request, SocketChannel client) throws IOException {
        RequestHeader header = RequestHeader.parse(request);
        ApiMessage body = switch (header.apiKey()) {
            case API_VERSIONS -> apiVersions();
            case METADATA -> metadata();
            case PRODUCE -> acknowledge(new ProduceRequestData(new ByteBufferAccessor(request), header.apiVersion()));
            default -> throw new IllegalStateException("The stub doesn't support " + header.apiKey() + ".");
        };

        ResponseHeader responseHeader = header.toResponseHeader();
        ByteBuffer response = RequestUtils.serialize(
                responseHeader.data(), responseHeader.headerVersion(), body, header.apiVersion());
        ByteBuffer[] frame = {ByteBuffer.allocate(Integer.BYTES).putInt(0, response.remaining()), response};
        while (response.hasRemaining()) {
            client.write(frame);
        }
    }

    private static ApiMessage apiVersions() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();

        // librdkafka uses the current batch format only if Fetch is listed too.
        for (ApiKeys api : List.of(ApiKeys.API_VERSIONS, ApiKeys.METADATA, ApiKeys.PRODUCE, ApiKeys.FETCH)) {
            response.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(api.id)
                            .setMinVersion(api.oldestVersion())
                            .setMaxVersion(api == ApiKeys.PRODUCE ? LAST_PRODUCE_VERSION : api.latestVersion(false)));
        }
        return response;
    }

    private ApiMessage metadata() {
        MetadataResponseData response =
                new MetadataResponseData().setClusterId("stub").setControllerId(0);
        for (int broker = 0; broker < BROKERS; broker++) {
            response.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(broker)
                            .setHost("127.0.0.1")
                            .setPort(listeners.get(broker).socket().getLocalPort()));
        }

        var topic =
                new MetadataResponseData.MetadataResponseTopic().setName(TOPIC).setTopicId(topicId);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            int leader = partition % BROKERS;
            topic.partitions()
                    .add(new MetadataResponseData.MetadataResponsePartition()
                            .setPartitionIndex(partition)
                            .setLeaderId(leader)
                            .setLeaderEpoch(0)
                            .setReplicaNodes(List.of(leader))
                            .setIsrNodes(List.of(leader)));
        }
        response.topics().add(topic);
        return response;
    }

    private ApiMessage acknowledge(ProduceRequestData request) {
        var topic = new ProduceResponseData.TopicProduceResponse().setName(TOPIC);
        for (var partition : request.topicData().iterator().next().partitionData()) {
            int records = 0;
            for (RecordBatch batch : ((MemoryRecords) partition.records()).batches()) {
                records += batch.countOrNull();
            }

            topic.partitionResponses()
                    .add(new ProduceResponseData.PartitionProduceResponse()
                            .setIndex(partition.index())
                            .setBaseOffset(endOffsets.getAndAdd(partition.index(), records)));
        }

        ProduceResponseData response = new ProduceResponseData();
        response.responses().add(topic);
        return response;
    }

    @Override
    public void close() throws IOException {
        for (ServerSocketChannel listener : listeners) {
            listener.close();
        }
    }
}
