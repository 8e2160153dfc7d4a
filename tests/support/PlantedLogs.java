package support;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import scripts.lib.core.util.Daemons;

/**
 * A mock broker that serves records and one group's offsets, so that a unit test can run a whole check. Each topic has
 * one partition. {@link PlantedBrokers} imitates the state of a cluster instead, and has no records.
 */
public final class PlantedLogs implements AutoCloseable {
    private static final int BROKER = 1;

    /** These versions identify a topic by its name, and ask about one group at a time. */
    private static final Map<ApiKeys, Integer> LATEST_VERSIONS = Map.of(
            ApiKeys.API_VERSIONS, 3,
            ApiKeys.METADATA, 12,
            ApiKeys.LIST_OFFSETS, 7,
            ApiKeys.FETCH, 12,
            ApiKeys.DESCRIBE_CONFIGS, 4,
            ApiKeys.FIND_COORDINATOR, 3,
            ApiKeys.OFFSET_FETCH, 7);

    public static final class Topic {
        public final Uuid id = Uuid.randomUuid();

        /** If this is empty, the client isn't authorized to read the topic's settings. */
        public volatile Optional<String> cleanupPolicy = Optional.of("delete");

        public volatile Optional<OffsetAndMetadata> committed = Optional.empty();

        private final List<MemoryRecords> batches = new CopyOnWriteArrayList<>();

        public void append(int leaderEpoch, SimpleRecord record) {
            batches.add(MemoryRecords.withRecords((long) batches.size(), Compression.NONE, leaderEpoch, record));
        }
    }

    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private final ServerSocket server;

    public PlantedLogs() throws IOException {
        server = new MockServerSocket();
        Daemons.start("planted-logs", this::accept);
    }

    public String address() {
        return "localhost:" + server.getLocalPort();
    }

    /** Returns the topic, and creates it if necessary. */
    public Topic topic(String name) {
        return topics.computeIfAbsent(name, key -> new Topic());
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Daemons.start("planted-logs", () -> serve(client));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            var in = new DataInputStream(client.getInputStream());
            var out = new DataOutputStream(client.getOutputStream());
            while (true) {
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
        short version = header.apiVersion();
        return switch (header.apiKey()) {
            case API_VERSIONS -> versions();
            case METADATA -> metadata(new MetadataRequestData(request, version));
            case LIST_OFFSETS -> logBounds(new ListOffsetsRequestData(request, version));
            case FETCH -> records(new FetchRequestData(request, version));
            case DESCRIBE_CONFIGS -> settings(new DescribeConfigsRequestData(request, version));
            case FIND_COORDINATOR ->
                new FindCoordinatorResponseData()
                        .setNodeId(BROKER)
                        .setHost("localhost")
                        .setPort(server.getLocalPort());
            case OFFSET_FETCH -> committedOffsets();
            default -> throw new IllegalArgumentException("The mock doesn't support " + header.apiKey() + ".");
        };
    }

    private static ApiMessage versions() {
        var response = new ApiVersionsResponseData();
        LATEST_VERSIONS.forEach((api, version) -> response.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion().setApiKey(api.id).setMaxVersion(version.shortValue())));
        return response;
    }

    private ApiMessage metadata(MetadataRequestData request) {
        var response = new MetadataResponseData().setClusterId("planted").setControllerId(BROKER);
        response.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setNodeId(BROKER)
                        .setHost("localhost")
                        .setPort(server.getLocalPort()));

        for (var requested : request.topics()) {
            var topic = new MetadataResponseData.MetadataResponseTopic().setName(requested.name());
            if (topics.containsKey(requested.name())) {
                var partition = new MetadataResponseData.MetadataResponsePartition()
                        .setLeaderId(BROKER)
                        .setReplicaNodes(List.of(BROKER))
                        .setIsrNodes(List.of(BROKER));
                topic.setTopicId(topics.get(requested.name()).id).setPartitions(List.of(partition));
            } else {
                topic.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            }
            response.topics().add(topic);
        }
        return response;
    }

    private ApiMessage logBounds(ListOffsetsRequestData request) {
        var response = new ListOffsetsResponseData();
        for (var requested : request.topics()) {
            boolean isStart = requested.partitions().get(0).timestamp() == ListOffsetsRequest.EARLIEST_TIMESTAMP;
            var partition = new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                    .setOffset(
                            isStart ? 0 : topics.get(requested.name()).batches.size());
            response.topics()
                    .add(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                            .setName(requested.name())
                            .setPartitions(List.of(partition)));
        }
        return response;
    }

    private ApiMessage records(FetchRequestData request) {
        var response = new FetchResponseData();
        for (var requested : request.topics()) {
            List<MemoryRecords> batches = topics.get(requested.topic()).batches;
            long offset = requested.partitions().get(0).fetchOffset();
            var partition = new FetchResponseData.PartitionData()
                    .setHighWatermark(batches.size())
                    .setLastStableOffset(batches.size())
                    .setRecords(offset < batches.size() ? batches.get((int) offset) : MemoryRecords.EMPTY);
            response.responses()
                    .add(new FetchResponseData.FetchableTopicResponse()
                            .setTopic(requested.topic())
                            .setPartitions(List.of(partition)));
        }
        return response;
    }

    private ApiMessage settings(DescribeConfigsRequestData request) {
        var response = new DescribeConfigsResponseData();
        for (var resource : request.resources()) {
            var result = new DescribeConfigsResponseData.DescribeConfigsResult()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName());
            Optional<String> policy = topics.get(resource.resourceName()).cleanupPolicy;
            if (policy.isPresent()) {
                var setting = new DescribeConfigsResourceResult().setName("cleanup.policy");
                result.configs().add(setting.setValue(policy.get()).setConfigSource((byte) 1));
            } else {
                result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            }
            response.results().add(result);
        }
        return response;
    }

    private ApiMessage committedOffsets() {
        var response = new OffsetFetchResponseData();
        topics.forEach((name, topic) -> topic.committed.ifPresent(committed -> {
            var partition = new OffsetFetchResponseData.OffsetFetchResponsePartition()
                    .setCommittedOffset(committed.offset())
                    .setCommittedLeaderEpoch(committed.leaderEpoch().orElse(-1));
            response.topics()
                    .add(new OffsetFetchResponseData.OffsetFetchResponseTopic()
                            .setName(name)
                            .setPartitions(List.of(partition)));
        }));
        return response;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
