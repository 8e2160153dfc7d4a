package scripts.lib.faults.wire;

import static org.apache.kafka.common.protocol.Errors.FETCH_SESSION_ID_NOT_FOUND;
import static org.apache.kafka.common.protocol.Errors.FETCH_SESSION_TOPIC_ID_ERROR;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.INVALID_FETCH_SESSION_EPOCH;
import static org.apache.kafka.common.protocol.Errors.INVALID_SHARE_SESSION_EPOCH;
import static org.apache.kafka.common.protocol.Errors.REBOOTSTRAP_REQUIRED;
import static org.apache.kafka.common.protocol.Errors.SHARE_SESSION_LIMIT_REACHED;
import static org.apache.kafka.common.protocol.Errors.SHARE_SESSION_NOT_FOUND;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_TOPIC_ID;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_TOPIC_OR_PARTITION;
import static org.apache.kafka.common.protocol.Errors.UNSTABLE_OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.Errors.UNSUPPORTED_VERSION;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponseCollection;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponseCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;

/**
 * Builds the error responses for one client connection.
 *
 * <p>A client only notices an error in the field where a broker would put it, which is usually in each partition or
 * topic. Kafka's {@link AbstractRequest#getErrorResponse} describes a request that failed as a whole, so several APIs
 * need special handling.
 */
public final class ErrorResponses {
    /** These errors apply to a whole fetch rather than to its partitions. */
    private static final Set<Errors> TOP_LEVEL_FETCH_ERRORS = EnumSet.of(
            FETCH_SESSION_ID_NOT_FOUND,
            INVALID_FETCH_SESSION_EPOCH,
            FETCH_SESSION_TOPIC_ID_ERROR,
            SHARE_SESSION_NOT_FOUND,
            INVALID_SHARE_SESSION_EPOCH,
            SHARE_SESSION_LIMIT_REACHED,
            GROUP_AUTHORIZATION_FAILED);

    /** An OffsetFetch response reports these errors per partition, and all other errors for the whole group. */
    private static final Set<Errors> PARTITION_LEVEL_OFFSET_ERRORS = EnumSet.of(
            UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, TOPIC_AUTHORIZATION_FAILED, UNSTABLE_OFFSET_COMMIT);

    // Each of these is the first version of its API that has the named field.
    private static final short FETCH_TOP_LEVEL_ERROR_VERSION = 7;
    private static final short METADATA_TOP_LEVEL_ERROR_VERSION = 13;
    private static final short OFFSET_FETCH_GROUP_ERROR_VERSION = 2;
    private static final short SHARE_FETCH_RENEW_ACK_VERSION = 2;

    /** A Fetch request identifies a topic by its name or by its ID, depending on the version. */
    private record TopicKey(String name, Uuid id) {}

    private final FetchedPartitions fetchedPartitions = new FetchedPartitions();

    /** Tracks the client's fetch session. Call this for every request, whether or not it will be rejected. */
    public void onRequest(ApiKeys api, short version, Readable body) {
        if (api == ApiKeys.FETCH) {
            fetchedPartitions.update(new FetchRequestData(body, version));
        } else if (api == ApiKeys.SHARE_FETCH) {
            fetchedPartitions.update(new ShareFetchRequestData(body, version));
        }
    }

    /** Returns true if the response to this request has a field for the error. */
    public static boolean canCarryError(Errors error, ApiKeys api, short version, Readable body) {
        return switch (api) {
            case FETCH -> version >= FETCH_TOP_LEVEL_ERROR_VERSION || !TOP_LEVEL_FETCH_ERRORS.contains(error);
            case METADATA -> {
                if (error == REBOOTSTRAP_REQUIRED) {
                    yield version >= METADATA_TOP_LEVEL_ERROR_VERSION;
                }
                var request = new MetadataRequestData(body, version);
                yield requestsAllTopics(request, version) || !request.topics().isEmpty();
            }
            default -> true;
        };
    }

    /** Builds the error response to the request that was most recently passed to {@link #onRequest}. */
    public InjectedError reject(Errors error, ApiKeys api, short version, Readable body) {
        return switch (api) {
            case FETCH -> rejectFetch(error, version, new FetchRequestData(body, version));
            case SHARE_FETCH -> rejectShareFetch(error, version, new ShareFetchRequestData(body, version));
            case SHARE_ACKNOWLEDGE ->
                rejectShareAcknowledge(error, version, new ShareAcknowledgeRequestData(body, version));
            case METADATA -> rejectMetadata(error, version, new MetadataRequestData(body, version));
            case OFFSET_FETCH -> rejectOffsetFetch(error, version, body);
            default -> rejectWholeRequest(error, api, version, body);
        };
    }

    private static InjectedError rejectWholeRequest(Errors error, ApiKeys api, short version, Readable body) {
        AbstractRequest request = AbstractRequest.parseRequest(api, version, body).request;
        ApiMessage response = request.getErrorResponse(0, error.exception()).data();

        // A broker that doesn't support the version of an ApiVersions request responds with version 0.
        boolean usesVersionZero = api == ApiKeys.API_VERSIONS && error == UNSUPPORTED_VERSION;
        return InjectedError.withoutBroker(usesVersionZero ? 0 : version, response);
    }

    /**
     * Also closes the fetch session, because the broker would expect a different epoch in the client's next request.
     * The response has no session ID, so the client lists all of its partitions again in that request.
     */
    private InjectedError rejectFetch(Errors error, short version, FetchRequestData request) {
        var response = new FetchResponseData();
        if (TOP_LEVEL_FETCH_ERRORS.contains(error)) {
            response.setErrorCode(error.code());
        } else {
            response.setResponses(failedFetchTopics(error));
        }

        if (request.sessionId() == FetchMetadata.INVALID_SESSION_ID) {
            return InjectedError.withoutBroker(version, response);
        }
        var closeSession =
                new FetchRequestData().setSessionId(request.sessionId()).setSessionEpoch(FetchMetadata.FINAL_EPOCH);
        return new InjectedError(closeSession, version, brokerResponse -> response);
    }

    private List<FetchableTopicResponse> failedFetchTopics(Errors error) {
        Map<TopicKey, FetchableTopicResponse> topics = new LinkedHashMap<>();
        for (TopicIdPartition partition : fetchedPartitions.all()) {
            FetchableTopicResponse topic = topics.computeIfAbsent(
                    new TopicKey(partition.topic(), partition.topicId()),
                    key -> new FetchableTopicResponse().setTopic(key.name).setTopicId(key.id));
            topic.partitions().add(FetchResponse.partitionResponse(partition.partition(), error));
        }
        return List.copyOf(topics.values());
    }

    /**
     * Keeps the share session alive with a request that neither fetches nor acknowledges records. Version 1 has no such
     * request, so a client that uses it has to start a new session.
     */
    private InjectedError rejectShareFetch(Errors error, short version, ShareFetchRequestData request) {
        if (TOP_LEVEL_FETCH_ERRORS.contains(error)) {
            return InjectedError.withoutBroker(version, new ShareFetchResponseData().setErrorCode(error.code()));
        }

        Set<TopicIdPartition> acknowledged = removeAcknowledgements(request);
        ShareFetchableTopicResponseCollection topics = failedShareFetchTopics(error, acknowledged);
        if (version < SHARE_FETCH_RENEW_ACK_VERSION) {
            return InjectedError.withoutBroker(version, new ShareFetchResponseData().setResponses(topics));
        }

        request.setIsRenewAck(true)
                .setMaxWaitMs(0)
                .setMinBytes(0)
                .setMaxBytes(0)
                .setMaxRecords(0);
        return new InjectedError(
                request, version, response -> ((ShareFetchResponseData) response).setResponses(topics));
    }

    private ShareFetchableTopicResponseCollection failedShareFetchTopics(
            Errors error, Set<TopicIdPartition> acknowledged) {
        Set<TopicIdPartition> partitions = new LinkedHashSet<>(fetchedPartitions.all());
        partitions.addAll(acknowledged);

        var topics = new ShareFetchableTopicResponseCollection();
        for (TopicIdPartition partition : partitions) {
            if (topics.find(partition.topicId()) == null) {
                topics.add(new ShareFetchableTopicResponse().setTopicId(partition.topicId()));
            }

            var partitionResponse = ShareFetchResponse.partitionResponse(partition, error);
            if (acknowledged.contains(partition)) {
                partitionResponse.setAcknowledgeErrorCode(error.code());
            }
            topics.find(partition.topicId()).partitions().add(partitionResponse);
        }
        return topics;
    }

    /** Removes the acknowledgements from the request, and returns the partitions that had any. */
    private static Set<TopicIdPartition> removeAcknowledgements(ShareFetchRequestData request) {
        Set<TopicIdPartition> acknowledged = new LinkedHashSet<>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (!partition.acknowledgementBatches().isEmpty()) {
                    acknowledged.add(new TopicIdPartition(topic.topicId(), partition.partitionIndex(), ""));
                    partition.setAcknowledgementBatches(List.of());
                }
            }
        }
        return acknowledged;
    }

    /** Keeps the share session alive with a request that doesn't acknowledge any records. */
    private static InjectedError rejectShareAcknowledge(
            Errors error, short version, ShareAcknowledgeRequestData request) {
        if (TOP_LEVEL_FETCH_ERRORS.contains(error)) {
            return InjectedError.withoutBroker(version, new ShareAcknowledgeResponseData().setErrorCode(error.code()));
        }

        var topics = new ShareAcknowledgeTopicResponseCollection();
        for (var topic : request.topics()) {
            var topicResponse = new ShareAcknowledgeTopicResponse().setTopicId(topic.topicId());
            for (var partition : topic.partitions()) {
                var partitionResponse = ShareAcknowledgeResponse.partitionResponse(partition.partitionIndex(), error);
                topicResponse.partitions().add(partitionResponse);
            }
            topics.add(topicResponse);
        }

        request.setTopics(new ShareAcknowledgeRequestData.AcknowledgeTopicCollection());
        return new InjectedError(
                request, version, response -> ((ShareAcknowledgeResponseData) response).setResponses(topics));
    }

    /**
     * Still sends a request to the broker, because clients ignore a Metadata response that lists no brokers. The topic
     * names are removed from that request, so that the broker doesn't auto-create the topics.
     */
    private static InjectedError rejectMetadata(Errors error, short version, MetadataRequestData request) {
        if (error == REBOOTSTRAP_REQUIRED) {
            return InjectedError.withoutBroker(version, new MetadataResponseData().setErrorCode(error.code()));
        }

        var topics = new MetadataResponseTopicCollection();
        boolean allTopics = requestsAllTopics(request, version);
        if (!allTopics) {
            request.topics().forEach(topic -> topics.add(failedTopic(error, topic.name(), topic.topicId())));
            request.setTopics(List.of());
        }

        return new InjectedError(request, version, response -> {
            var metadata = (MetadataResponseData) response;
            if (allTopics) {
                metadata.topics().forEach(topic -> topics.add(failedTopic(error, topic.name(), topic.topicId())));
            }
            return metadata.setTopics(topics);
        });
    }

    private static boolean requestsAllTopics(MetadataRequestData request, short version) {
        return request.topics() == null || (version == 0 && request.topics().isEmpty());
    }

    private static MetadataResponseTopic failedTopic(Errors error, String name, Uuid id) {
        return new MetadataResponseTopic()
                .setErrorCode(error.code())
                .setName(name)
                .setTopicId(id);
    }

    private static InjectedError rejectOffsetFetch(Errors error, short version, Readable body) {
        if (version < OFFSET_FETCH_GROUP_ERROR_VERSION || !PARTITION_LEVEL_OFFSET_ERRORS.contains(error)) {
            return rejectWholeRequest(error, ApiKeys.OFFSET_FETCH, version, body);
        }

        var request = new OffsetFetchRequestData(body, version);
        return new InjectedError(request, version, response -> failOffsets(error, (OffsetFetchResponseData) response));
    }

    /** Older versions list the topics directly, and newer versions list them per group. */
    private static ApiMessage failOffsets(Errors error, OffsetFetchResponseData response) {
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                partition.setErrorCode(error.code()).setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET);
            }
        }

        for (var group : response.groups()) {
            for (var topic : group.topics()) {
                for (var partition : topic.partitions()) {
                    partition.setErrorCode(error.code()).setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET);
                }
            }
        }
        return response;
    }
}
