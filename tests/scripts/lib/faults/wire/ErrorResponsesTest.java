package scripts.lib.faults.wire;

import static org.apache.kafka.common.protocol.ApiKeys.*;
import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import java.util.stream.*;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.FetchRequestData.*;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.clients.witness.WireBroker;
import scripts.lib.clients.witness.WireFixture;

/** Tests that a client is told an error where brokers put it: elsewhere, it asks again as if nothing had been said. */
@Timeout(60)
class ErrorResponsesTest {
    private static final byte ONE = 1;
    private static final int SESSION = 5;
    private static final Uuid TOPIC = Uuid.randomUuid();

    private final ErrorResponses refusals = new ErrorResponses();

    private static ByteBufferAccessor bytes(ApiMessage request, short version) {
        return MessageUtil.toByteBufferAccessor(request, version);
    }

    private InjectedError refuse(Errors error, ApiKeys api, short version, ApiMessage request) {
        refusals.note(api, version, bytes(request, version));
        return refusals.refuse(error, api, version, bytes(request, version));
    }

    /** Returns what the client is told, when the broker has nothing to say. */
    private ApiMessage told(Errors error, ApiKeys api, short version, ApiMessage request) {
        return refuse(error, api, version, request).answer().apply(api.messageType.newResponse());
    }

    private static void assertError(Errors expected, int code) {
        assertEquals(expected, Errors.forCode((short) code));
    }

    @Test
    void everyRequestCanBeRefused() {
        for (ApiKeys api : ApiKeys.clientApis()) {
            if (WireApis.LOGIN.contains(api)) {
                continue;
            }
            for (short version : api.allVersions()) {
                ApiMessage request = api.messageType.newRequest();
                if (request instanceof ProduceRequestData produce) {
                    produce.setAcks((short) -1);
                }
                if (request instanceof DescribeAclsRequestData acls) {
                    acls.setResourceTypeFilter(ONE).setOperation(ONE).setPermissionType(ONE);
                }
                ApiMessage answer = told(Errors.UNKNOWN_SERVER_ERROR, api, version, request);
                assertNotNull(bytes(answer, version), api + " " + version);
            }
        }
    }

    // ---- Fetches ----

    private static FetchRequestData fetch(int session, int epoch, int... partitions) {
        var topic = new FetchTopic().setTopic("orders").setTopicId(TOPIC);
        for (int p : partitions) {
            topic.partitions().add(new FetchPartition().setPartition(p));
        }
        var request = new FetchRequestData().setSessionId(session).setSessionEpoch(epoch);
        return partitions.length == 0 ? request : request.setTopics(List.of(topic));
    }

    private static Map<Integer, Errors> errors(FetchResponseData answer) {
        assertError(Errors.NONE, answer.errorCode());
        return answer.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.toMap(p -> p.partitionIndex(), p -> Errors.forCode(p.errorCode())));
    }

    @ParameterizedTest
    @ValueSource(shorts = {4, 7, 12, 13, 18})
    void aFetchIsRefusedInEachPartition(short version) {
        var answer = (FetchResponseData) told(Errors.OFFSET_OUT_OF_RANGE, FETCH, version, fetch(0, -1, 0, 3));
        assertEquals(Map.of(0, Errors.OFFSET_OUT_OF_RANGE, 3, Errors.OFFSET_OUT_OF_RANGE), errors(answer));
        assertEquals(1, answer.responses().size());
        if (version < 13) {
            assertEquals("orders", answer.responses().get(0).topic());
        } else {
            assertEquals(TOPIC, answer.responses().get(0).topicId());
        }
    }

    /** The broker would not expect the client's next request: the session ends on both sides. */
    @Test
    void aFetchIsRefusedInThePartitionsThatItsSessionRemembers() throws Exception {
        short version = FETCH.latestVersion();
        try (var wire = new WireFixture();
                var client = wire.client("app")) {
            client.ask(FETCH, fetch(0, 0, 0, 1, 2));
            client.answer();
            var request = fetch(SESSION, 1, 3);
            request.forgottenTopicsData()
                    .add(new ForgottenTopic().setTopicId(TOPIC).setPartitions(List.of(1)));
            client.ask(FETCH, request);
            client.answer();
            wire.proxy.apply(WireFaultParser.parse("refuse fetch with NOT_LEADER_OR_FOLLOWER once"));
            client.ask(FETCH, fetch(SESSION, 2));
            var answer = client.answer(FETCH, version, new FetchResponseData());
            assertEquals(Set.of(0, 2, 3), errors(answer).keySet());
            assertEquals(
                    Set.of(Errors.NOT_LEADER_OR_FOLLOWER),
                    Set.copyOf(errors(answer).values()));
            assertEquals(0, answer.sessionId());
        }
        var end = (FetchRequestData) refuse(Errors.NOT_LEADER_OR_FOLLOWER, FETCH, version, fetch(SESSION, 2))
                .question();
        assertEquals(List.of(SESSION, -1, List.of()), List.of(end.sessionId(), end.sessionEpoch(), end.topics()));
    }

    /** Returns a request of the Java client for two partitions. */
    private static FetchRequestData request(FetchSessionHandler client, short version) {
        var next = client.newBuilder();
        for (int p : new int[] {0, 1}) {
            next.add(
                    new TopicPartition("orders", p),
                    new FetchRequest.PartitionData(TOPIC, 10, 0, 1000, Optional.empty()));
        }
        var data = next.build();
        return FetchRequest.Builder.forConsumer(version, 500, 1, data.toSend())
                .metadata(data.metadata())
                .build(version)
                .data();
    }

    @Test
    void theJavaClientReadsTheErrorsAndBeginsANewSession() {
        short version = FETCH.latestVersion();
        var client = new FetchSessionHandler(new LogContext(), WireBroker.NODE);
        FetchRequestData first = request(client, version);
        refusals.note(FETCH, version, bytes(first, version));
        var partitions = new LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData>();
        for (int p : new int[] {0, 1}) {
            partitions.put(new TopicIdPartition(TOPIC, p, "orders"), FetchResponse.partitionResponse(p, Errors.NONE));
        }
        client.handleResponse(FetchResponse.of(Errors.NONE, 0, SESSION, partitions, List.of()), version);

        FetchRequestData incremental = request(client, version);
        assertEquals(List.of(), incremental.topics());
        var answer = (FetchResponseData) told(Errors.OFFSET_OUT_OF_RANGE, FETCH, version, incremental);
        assertTrue(client.handleResponse(FetchResponse.of(answer), version));
        assertEquals(Set.of(0, 1), errors(answer).keySet());
        assertEquals(first, request(client, version));
    }

    @Test
    void anErrorOfASessionIsOfTheFetchAsAWhole() {
        short version = FETCH.latestVersion();
        var answer = (FetchResponseData) told(Errors.FETCH_SESSION_ID_NOT_FOUND, FETCH, version, fetch(SESSION, 1, 0));
        assertError(Errors.FETCH_SESSION_ID_NOT_FOUND, answer.errorCode());
        assertEquals(List.of(), answer.responses());
        assertFalse(ErrorResponses.isPossible(
                Errors.FETCH_SESSION_ID_NOT_FOUND, FETCH, (short) 4, bytes(fetch(0, -1, 0), (short) 4)));
    }

    /** Records are neither acquired nor acknowledged, and the broker goes on with the session. */
    @Test
    void aShareFetchIsRefusedWithItsAcknowledgements() {
        short version = SHARE_FETCH.latestVersion();
        var request = new ShareFetchRequestData().setMemberId("m").setMaxRecords(500);
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(TOPIC);
        topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(0));
        topic.partitions()
                .add(new ShareFetchRequestData.FetchPartition()
                        .setPartitionIndex(1)
                        .setAcknowledgementBatches(List.of(new ShareFetchRequestData.AcknowledgementBatch())));
        request.topics().add(topic);
        InjectedError refusal = refuse(Errors.NOT_LEADER_OR_FOLLOWER, SHARE_FETCH, version, request);
        var asked = (ShareFetchRequestData) refusal.question();
        assertEquals(0, asked.maxRecords());
        assertTrue(asked.topics().find(TOPIC).partitions().stream()
                .allMatch(p -> p.acknowledgementBatches().isEmpty()));
        var answer = (ShareFetchResponseData) refusal.answer().apply(new ShareFetchResponseData());
        for (var p : answer.responses().find(TOPIC).partitions()) {
            assertError(Errors.NOT_LEADER_OR_FOLLOWER, p.errorCode());
            assertError(
                    p.partitionIndex() == 1 ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.NONE, p.acknowledgeErrorCode());
        }
        assertEquals(2, answer.responses().find(TOPIC).partitions().size());
    }

    @Test
    void aShareAcknowledgementIsRefusedInEachPartition() {
        short version = SHARE_ACKNOWLEDGE.latestVersion();
        var request = new ShareAcknowledgeRequestData().setMemberId("m").setShareSessionEpoch(3);
        var topic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(TOPIC);
        topic.partitions().add(new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(4));
        request.topics().add(topic);
        InjectedError refusal = refuse(Errors.INVALID_RECORD_STATE, SHARE_ACKNOWLEDGE, version, request);
        var asked = (ShareAcknowledgeRequestData) refusal.question();
        assertEquals(3, asked.shareSessionEpoch());
        assertTrue(asked.topics().isEmpty());
        var answer = (ShareAcknowledgeResponseData) refusal.answer().apply(new ShareAcknowledgeResponseData());
        var partition = answer.responses().find(TOPIC).partitions().get(0);
        assertEquals(4, partition.partitionIndex());
        assertError(Errors.INVALID_RECORD_STATE, partition.errorCode());
    }

    // ---- Topics and offsets ----

    private static MetadataRequestData metadata(String... topics) {
        return new MetadataRequestData()
                .setTopics(Stream.of(topics)
                        .map(name -> new MetadataRequestTopic().setName(name))
                        .toList());
    }

    /** A client that hears of no broker takes nothing from an answer. */
    @ParameterizedTest
    @ValueSource(shorts = {0, 1, 4, 12, 13})
    void metadataIsRefusedForEachTopicAndNamesTheBrokers(short version) throws Exception {
        MetadataResponseData answer;
        try (var wire = new WireFixture();
                var client = wire.client("app")) {
            wire.proxy.apply(WireFaultParser.parse("refuse metadata with LEADER_NOT_AVAILABLE"));
            client.ask(METADATA, version, metadata("orders", "bills"));
            answer = client.answer(METADATA, version, new MetadataResponseData());
            var broker = answer.brokers().find(WireBroker.NODE);
            assertNotEquals(wire.broker.port(), broker.port(), "the client would go past the witness");
        }
        for (String topic : List.of("orders", "bills")) {
            assertError(Errors.LEADER_NOT_AVAILABLE, answer.topics().find(topic).errorCode());
        }
        var asked = (MetadataRequestData) refuse(Errors.LEADER_NOT_AVAILABLE, METADATA, version, metadata("orders"))
                .question();
        assertEquals(List.of(), asked.topics(), "the broker could make it");
    }

    @Test
    void metadataOfAllTopicsIsRefusedForThoseThatTheBrokerHas() {
        short version = METADATA.latestVersion();
        var has = new MetadataResponseData();
        has.topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName("orders")
                        .setPartitions(List.of(new MetadataResponseData.MetadataResponsePartition())));
        InjectedError refusal =
                refuse(Errors.TOPIC_AUTHORIZATION_FAILED, METADATA, version, new MetadataRequestData().setTopics(null));
        assertNull(((MetadataRequestData) refusal.question()).topics());
        var answer = (MetadataResponseData) refusal.answer().apply(has);
        assertError(
                Errors.TOPIC_AUTHORIZATION_FAILED,
                answer.topics().find("orders").errorCode());
        assertEquals(List.of(), answer.topics().find("orders").partitions());
    }

    /** Clients ask for the brokers alone at first: to refuse that once would say nothing to them. */
    @Test
    void metadataThatNamesNoTopicIsNotHit() throws Exception {
        short version = METADATA.latestVersion();
        try (var wire = new WireFixture();
                var client = wire.client("app")) {
            ActiveWireFault effect =
                    wire.proxy.apply(WireFaultParser.parse("refuse metadata with INVALID_TOPIC_EXCEPTION once"));
            client.ask(METADATA, metadata());
            client.answer();
            assertEquals(0, effect.hits());
            client.ask(METADATA, metadata("orders"));
            var answer = client.answer(METADATA, version, new MetadataResponseData());
            assertError(
                    Errors.INVALID_TOPIC_EXCEPTION,
                    answer.topics().find("orders").errorCode());
            assertEquals(1, effect.hits());
        }
    }

    @Test
    void onlyANewBootstrapIsAskedForWithoutATopic() {
        short version = METADATA.latestVersion();
        var answer = (MetadataResponseData) told(Errors.REBOOTSTRAP_REQUIRED, METADATA, version, metadata());
        assertError(Errors.REBOOTSTRAP_REQUIRED, answer.errorCode());
        assertFalse(ErrorResponses.isPossible(
                Errors.REBOOTSTRAP_REQUIRED, METADATA, (short) 12, bytes(metadata("orders"), (short) 12)));
    }

    /** A transaction may be open on a partition; that a group has another coordinator is said of the group. */
    @ParameterizedTest
    @ValueSource(shorts = {2, 7, 8})
    void committedOffsetsAreRefusedInEachPartitionOrForTheGroup(short version) {
        var request = new OffsetFetchRequestData();
        if (version < 8) {
            request.setGroupId("g").setTopics(null);
        } else {
            request.setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                    .setGroupId("g")
                    .setTopics(null)));
        }
        InjectedError refusal = refuse(Errors.UNSTABLE_OFFSET_COMMIT, OFFSET_FETCH, version, request);
        assertEquals(request, refusal.question());
        var partition = new OffsetFetchResponseData.OffsetFetchResponsePartition().setCommittedOffset(9);
        var topic = new OffsetFetchResponseData.OffsetFetchResponseTopic().setPartitions(List.of(partition));
        refusal.answer().apply(new OffsetFetchResponseData().setTopics(List.of(topic)));
        assertError(Errors.UNSTABLE_OFFSET_COMMIT, partition.errorCode());
        assertEquals(-1, partition.committedOffset());

        var answer = (OffsetFetchResponseData) told(Errors.NOT_COORDINATOR, OFFSET_FETCH, version, request);
        assertError(
                Errors.NOT_COORDINATOR,
                version < 8 ? answer.errorCode() : answer.groups().get(0).errorCode());
    }

    /** Clients read it in the oldest form: the broker could not read the request. */
    @Test
    void versionsThatAreNotSupportedAreSaidInTheOldestForm() {
        short version = API_VERSIONS.latestVersion();
        var request = new ApiVersionsRequestData().setClientSoftwareName("x").setClientSoftwareVersion("1");
        assertEquals(
                0,
                refuse(Errors.UNSUPPORTED_VERSION, API_VERSIONS, version, request)
                        .version());
    }
}
