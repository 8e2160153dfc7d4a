package scripts.lib.faults.wire;

import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.METADATA;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_ACKNOWLEDGE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_FETCH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.clients.witness.WireBroker;
import scripts.lib.clients.witness.WireFixture;

/**
 * Tests that an injected error is in the field where a broker would put it. A client would overlook an error in any
 * other field and simply retry.
 */
@Timeout(60)
class ErrorResponsesTest {
    /** The code for ANY in each of the enums of an ACL filter. */
    private static final byte ACL_ANY = 1;

    private static final int SESSION_ID = 5;
    private static final Uuid TOPIC_ID = Uuid.randomUuid();

    private final ErrorResponses errorResponses = new ErrorResponses();

    private static ByteBufferAccessor serialize(ApiMessage request, short version) {
        return MessageUtil.toByteBufferAccessor(request, version);
    }

    private InjectedError inject(Errors error, ApiKeys api, short version, ApiMessage request) {
        errorResponses.onRequest(api, version, serialize(request, version));
        return errorResponses.reject(error, api, version, serialize(request, version));
    }

    /** Returns the response that the client gets if the broker's response is empty. */
    private ApiMessage errorResponse(Errors error, ApiKeys api, short version, ApiMessage request) {
        return inject(error, api, version, request).responseMapper().apply(api.messageType.newResponse());
    }

    private static void assertError(Errors expected, int code) {
        assertEquals(expected, Errors.forCode((short) code));
    }

    @Test
    void buildsAnErrorResponseForEveryApiVersion() {
        for (ApiKeys api : ApiKeys.clientApis()) {
            if (WireApis.AUTHENTICATION_APIS.contains(api)) {
                continue;
            }

            for (short version : api.allVersions()) {
                ApiMessage request = api.messageType.newRequest();
                if (request instanceof ProduceRequestData produce) {
                    produce.setAcks((short) -1);
                }
                if (request instanceof DescribeAclsRequestData acls) {
                    acls.setResourceTypeFilter(ACL_ANY).setOperation(ACL_ANY).setPermissionType(ACL_ANY);
                }

                ApiMessage response = errorResponse(Errors.UNKNOWN_SERVER_ERROR, api, version, request);
                assertNotNull(serialize(response, version), api + " " + version);
            }
        }
    }

    private static FetchRequestData fetchRequest(int sessionId, int epoch, int... partitions) {
        var topic = new FetchTopic().setTopic("orders").setTopicId(TOPIC_ID);
        for (int partition : partitions) {
            topic.partitions().add(new FetchPartition().setPartition(partition));
        }

        var request = new FetchRequestData().setSessionId(sessionId).setSessionEpoch(epoch);
        return partitions.length == 0 ? request : request.setTopics(List.of(topic));
    }

    private static Map<Integer, Errors> errorsByPartition(FetchResponseData response) {
        assertError(Errors.NONE, response.errorCode());
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.toMap(
                        partition -> partition.partitionIndex(), partition -> Errors.forCode(partition.errorCode())));
    }

    @ParameterizedTest
    @ValueSource(shorts = {4, 7, 12, 13, 18})
    void rejectsFetchPerPartition(short version) {
        var response = (FetchResponseData)
                errorResponse(Errors.OFFSET_OUT_OF_RANGE, FETCH, version, fetchRequest(0, -1, 0, 3));

        assertEquals(Map.of(0, Errors.OFFSET_OUT_OF_RANGE, 3, Errors.OFFSET_OUT_OF_RANGE), errorsByPartition(response));
        assertEquals(1, response.responses().size());
        if (version < 13) {
            assertEquals("orders", response.responses().get(0).topic());
        } else {
            assertEquals(TOPIC_ID, response.responses().get(0).topicId());
        }
    }

    /** The session must be closed on both sides, or the broker would reject the epoch of the next request. */
    @Test
    void rejectsIncrementalFetchForAllPartitionsInTheSession() throws Exception {
        short version = FETCH.latestVersion();
        try (var wire = new WireFixture();
                var client = wire.client("app")) {
            client.sendRequest(FETCH, fetchRequest(0, 0, 0, 1, 2));
            client.readResponse();

            var request = fetchRequest(SESSION_ID, 1, 3);
            request.forgottenTopicsData()
                    .add(new ForgottenTopic().setTopicId(TOPIC_ID).setPartitions(List.of(1)));
            client.sendRequest(FETCH, request);
            client.readResponse();

            wire.proxy.apply(WireFaultParser.parse("refuse fetch with NOT_LEADER_OR_FOLLOWER once"));
            client.sendRequest(FETCH, fetchRequest(SESSION_ID, 2));
            var response = client.readResponse(FETCH, version, new FetchResponseData());

            assertEquals(Set.of(0, 2, 3), errorsByPartition(response).keySet());
            assertEquals(
                    Set.of(Errors.NOT_LEADER_OR_FOLLOWER),
                    Set.copyOf(errorsByPartition(response).values()));
            assertEquals(0, response.sessionId());
        }

        var closeSession =
                (FetchRequestData) inject(Errors.NOT_LEADER_OR_FOLLOWER, FETCH, version, fetchRequest(SESSION_ID, 2))
                        .brokerRequest();
        assertEquals(
                List.of(SESSION_ID, -1, List.of()),
                List.of(closeSession.sessionId(), closeSession.sessionEpoch(), closeSession.topics()));
    }

    /** Returns the Java client's next Fetch request for two partitions. */
    private static FetchRequestData nextFetchRequest(FetchSessionHandler client, short version) {
        var builder = client.newBuilder();
        for (int partition : new int[] {0, 1}) {
            builder.add(
                    new TopicPartition("orders", partition),
                    new FetchRequest.PartitionData(TOPIC_ID, 10, 0, 1000, Optional.empty()));
        }

        var data = builder.build();
        return FetchRequest.Builder.forConsumer(version, 500, 1, data.toSend())
                .metadata(data.metadata())
                .build(version)
                .data();
    }

    @Test
    void javaClientAcceptsTheErrorsAndStartsANewSession() {
        short version = FETCH.latestVersion();
        var client = new FetchSessionHandler(new LogContext(), WireBroker.NODE_ID);
        FetchRequestData fullRequest = nextFetchRequest(client, version);
        errorResponses.onRequest(FETCH, version, serialize(fullRequest, version));
        var partitions = new LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData>();
        for (int partition : new int[] {0, 1}) {
            partitions.put(
                    new TopicIdPartition(TOPIC_ID, partition, "orders"),
                    FetchResponse.partitionResponse(partition, Errors.NONE));
        }
        client.handleResponse(FetchResponse.of(Errors.NONE, 0, SESSION_ID, partitions, List.of()), version);

        FetchRequestData incrementalRequest = nextFetchRequest(client, version);
        assertEquals(List.of(), incrementalRequest.topics());
        var response =
                (FetchResponseData) errorResponse(Errors.OFFSET_OUT_OF_RANGE, FETCH, version, incrementalRequest);

        assertTrue(client.handleResponse(FetchResponse.of(response), version));
        assertEquals(Set.of(0, 1), errorsByPartition(response).keySet());
        assertEquals(fullRequest, nextFetchRequest(client, version));
    }

    @Test
    void reportsSessionErrorsAtTheTopLevel() {
        short version = FETCH.latestVersion();
        var response = (FetchResponseData)
                errorResponse(Errors.FETCH_SESSION_ID_NOT_FOUND, FETCH, version, fetchRequest(SESSION_ID, 1, 0));

        assertError(Errors.FETCH_SESSION_ID_NOT_FOUND, response.errorCode());
        assertEquals(List.of(), response.responses());
        assertFalse(ErrorResponses.canCarryError(
                Errors.FETCH_SESSION_ID_NOT_FOUND, FETCH, (short) 4, serialize(fetchRequest(0, -1, 0), (short) 4)));
    }

    /** The broker must keep the share session without acquiring or acknowledging any records. */
    @Test
    void rejectsShareFetchAndItsAcknowledgements() {
        short version = SHARE_FETCH.latestVersion();
        var request = new ShareFetchRequestData().setMemberId("m").setMaxRecords(500);
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(TOPIC_ID);
        topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(0));
        topic.partitions()
                .add(new ShareFetchRequestData.FetchPartition()
                        .setPartitionIndex(1)
                        .setAcknowledgementBatches(List.of(new ShareFetchRequestData.AcknowledgementBatch())));
        request.topics().add(topic);

        InjectedError injected = inject(Errors.NOT_LEADER_OR_FOLLOWER, SHARE_FETCH, version, request);
        var brokerRequest = (ShareFetchRequestData) injected.brokerRequest();
        assertEquals(0, brokerRequest.maxRecords());
        assertTrue(brokerRequest.topics().find(TOPIC_ID).partitions().stream()
                .allMatch(partition -> partition.acknowledgementBatches().isEmpty()));

        var response = (ShareFetchResponseData) injected.responseMapper().apply(new ShareFetchResponseData());
        for (var partition : response.responses().find(TOPIC_ID).partitions()) {
            assertError(Errors.NOT_LEADER_OR_FOLLOWER, partition.errorCode());
            assertError(
                    partition.partitionIndex() == 1 ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.NONE,
                    partition.acknowledgeErrorCode());
        }
        assertEquals(2, response.responses().find(TOPIC_ID).partitions().size());
    }

    @Test
    void rejectsShareAcknowledgePerPartition() {
        short version = SHARE_ACKNOWLEDGE.latestVersion();
        var request = new ShareAcknowledgeRequestData().setMemberId("m").setShareSessionEpoch(3);
        var topic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(TOPIC_ID);
        topic.partitions().add(new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(4));
        request.topics().add(topic);

        InjectedError injected = inject(Errors.INVALID_RECORD_STATE, SHARE_ACKNOWLEDGE, version, request);
        var brokerRequest = (ShareAcknowledgeRequestData) injected.brokerRequest();
        assertEquals(3, brokerRequest.shareSessionEpoch());
        assertTrue(brokerRequest.topics().isEmpty());

        var response =
                (ShareAcknowledgeResponseData) injected.responseMapper().apply(new ShareAcknowledgeResponseData());
        var partition = response.responses().find(TOPIC_ID).partitions().get(0);
        assertEquals(4, partition.partitionIndex());
        assertError(Errors.INVALID_RECORD_STATE, partition.errorCode());
    }

    private static MetadataRequestData metadataRequest(String... topics) {
        return new MetadataRequestData()
                .setTopics(Stream.of(topics)
                        .map(name -> new MetadataRequestTopic().setName(name))
                        .toList());
    }

    /** Clients ignore a Metadata response that lists no brokers. */
    @ParameterizedTest
    @ValueSource(shorts = {0, 1, 4, 12, 13})
    void rejectsMetadataPerTopicButListsTheBrokers(short version) throws Exception {
        MetadataResponseData response;
        try (var wire = new WireFixture();
                var client = wire.client("app")) {
            wire.proxy.apply(WireFaultParser.parse("refuse metadata with LEADER_NOT_AVAILABLE"));
            client.sendRequest(METADATA, version, metadataRequest("orders", "bills"));
            response = client.readResponse(METADATA, version, new MetadataResponseData());
            var broker = response.brokers().find(WireBroker.NODE_ID);
            assertNotEquals(
                    wire.broker.port(), broker.port(), "the broker's real port would let the client bypass the proxy");
        }

        for (String topic : List.of("orders", "bills")) {
            assertError(
                    Errors.LEADER_NOT_AVAILABLE, response.topics().find(topic).errorCode());
        }

        var brokerRequest =
                (MetadataRequestData) inject(Errors.LEADER_NOT_AVAILABLE, METADATA, version, metadataRequest("orders"))
                        .brokerRequest();
        assertEquals(List.of(), brokerRequest.topics(), "the broker could auto-create a requested topic");
    }

    @Test
    void rejectsMetadataForAllTopicsUsingTheBrokersTopicList() {
        short version = METADATA.latestVersion();
        var brokerResponse = new MetadataResponseData();
        brokerResponse
                .topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName("orders")
                        .setPartitions(List.of(new MetadataResponseData.MetadataResponsePartition())));

        InjectedError injected =
                inject(Errors.TOPIC_AUTHORIZATION_FAILED, METADATA, version, new MetadataRequestData().setTopics(null));
        assertNull(((MetadataRequestData) injected.brokerRequest()).topics());

        var response = (MetadataResponseData) injected.responseMapper().apply(brokerResponse);
        assertError(
                Errors.TOPIC_AUTHORIZATION_FAILED,
                response.topics().find("orders").errorCode());
        assertEquals(List.of(), response.topics().find("orders").partitions());
    }

    /** A client's first Metadata request lists no topics, so an error for that request would go unnoticed. */
    @Test
    void skipsMetadataRequestsWithoutTopics() throws Exception {
        short version = METADATA.latestVersion();
        try (var wire = new WireFixture();
                var client = wire.client("app")) {
            ActiveWireFault activeFault =
                    wire.proxy.apply(WireFaultParser.parse("refuse metadata with INVALID_TOPIC_EXCEPTION once"));

            client.sendRequest(METADATA, metadataRequest());
            client.readResponse();
            assertEquals(0, activeFault.hits());

            client.sendRequest(METADATA, metadataRequest("orders"));
            var response = client.readResponse(METADATA, version, new MetadataResponseData());
            assertError(
                    Errors.INVALID_TOPIC_EXCEPTION,
                    response.topics().find("orders").errorCode());
            assertEquals(1, activeFault.hits());
        }
    }

    @Test
    void reportsRebootstrapRequiredAtTheTopLevel() {
        short version = METADATA.latestVersion();
        var response =
                (MetadataResponseData) errorResponse(Errors.REBOOTSTRAP_REQUIRED, METADATA, version, metadataRequest());

        assertError(Errors.REBOOTSTRAP_REQUIRED, response.errorCode());
        assertFalse(ErrorResponses.canCarryError(
                Errors.REBOOTSTRAP_REQUIRED, METADATA, (short) 12, serialize(metadataRequest("orders"), (short) 12)));
    }

    /** An open transaction affects a partition, whereas a coordinator change affects the whole group. */
    @ParameterizedTest
    @ValueSource(shorts = {2, 7, 8})
    void rejectsOffsetFetchPerPartitionOrPerGroup(short version) {
        var request = new OffsetFetchRequestData();
        if (version < 8) {
            request.setGroupId("g").setTopics(null);
        } else {
            request.setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                    .setGroupId("g")
                    .setTopics(null)));
        }

        InjectedError injected = inject(Errors.UNSTABLE_OFFSET_COMMIT, OFFSET_FETCH, version, request);
        assertEquals(request, injected.brokerRequest());

        var partition = new OffsetFetchResponseData.OffsetFetchResponsePartition().setCommittedOffset(9);
        var topic = new OffsetFetchResponseData.OffsetFetchResponseTopic().setPartitions(List.of(partition));
        injected.responseMapper().apply(new OffsetFetchResponseData().setTopics(List.of(topic)));
        assertError(Errors.UNSTABLE_OFFSET_COMMIT, partition.errorCode());
        assertEquals(-1, partition.committedOffset());

        var response = (OffsetFetchResponseData) errorResponse(Errors.NOT_COORDINATOR, OFFSET_FETCH, version, request);
        assertError(
                Errors.NOT_COORDINATOR,
                version < 8 ? response.errorCode() : response.groups().get(0).errorCode());
    }

    /** Clients parse this error as version 0, because it means that the broker couldn't parse the request. */
    @Test
    void rejectsUnsupportedApiVersionsWithVersionZero() {
        short version = API_VERSIONS.latestVersion();
        var request = new ApiVersionsRequestData().setClientSoftwareName("x").setClientSoftwareVersion("1");

        assertEquals(
                0,
                inject(Errors.UNSUPPORTED_VERSION, API_VERSIONS, version, request)
                        .version());
    }
}
