package scripts.lib.faults.wire;

import static org.apache.kafka.common.protocol.Errors.*;

import java.util.*;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponseCollection;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponseCollection;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.*;

/**
 * Puts an error where brokers put it in an answer, and clients look for it: most often beside each partition or topic.
 * Kafka's own {@link AbstractRequest#getErrorResponse} is for a request that failed as a whole.
 */
public final class ErrorResponses {
    /** Errors of a fetch as a whole, none of a partition. */
    private static final Set<Errors> OF_SESSIONS = EnumSet.of(
            FETCH_SESSION_ID_NOT_FOUND,
            INVALID_FETCH_SESSION_EPOCH,
            FETCH_SESSION_TOPIC_ID_ERROR,
            SHARE_SESSION_NOT_FOUND,
            INVALID_SHARE_SESSION_EPOCH,
            SHARE_SESSION_LIMIT_REACHED,
            GROUP_AUTHORIZATION_FAILED);

    /** Errors of an offset that a group has committed; all others are of the group. */
    private static final Set<Errors> OF_OFFSETS = EnumSet.of(
            UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, TOPIC_AUTHORIZATION_FAILED, UNSTABLE_OFFSET_COMMIT);

    private final FetchedPartitions fetched = new FetchedPartitions();

    /** Notes a request, refused or not. */
    public void note(ApiKeys api, short version, Readable body) {
        if (api == ApiKeys.FETCH) {
            fetched.update(new FetchRequestData(body, version));
        }
        if (api == ApiKeys.SHARE_FETCH) {
            fetched.update(new ShareFetchRequestData(body, version));
        }
    }

    /** Returns whether an answer to this request has a place for an error. */
    public static boolean isPossible(Errors error, ApiKeys api, short version, Readable body) {
        return switch (api) {
            case FETCH -> version >= 7 || !OF_SESSIONS.contains(error);
            case METADATA -> {
                if (error == REBOOTSTRAP_REQUIRED) {
                    yield version >= 13;
                }
                var request = new MetadataRequestData(body, version);
                yield isForAll(request, version) || !request.topics().isEmpty();
            }
            default -> true;
        };
    }

    /** Returns how the client is told an error in answer to the request that was noted last. */
    public InjectedError refuse(Errors error, ApiKeys api, short version, Readable body) {
        return switch (api) {
            case FETCH -> refuse(error, version, new FetchRequestData(body, version));
            case SHARE_FETCH -> refuse(error, version, new ShareFetchRequestData(body, version));
            case SHARE_ACKNOWLEDGE -> refuse(error, version, new ShareAcknowledgeRequestData(body, version));
            case METADATA -> refuse(error, version, new MetadataRequestData(body, version));
            case OFFSET_FETCH ->
                version >= 2 && OF_OFFSETS.contains(error)
                        ? new InjectedError(
                                new OffsetFetchRequestData(body, version),
                                version,
                                answer -> withoutOffsets(error, (OffsetFetchResponseData) answer))
                        : refuseAll(error, api, version, body);
            default -> refuseAll(error, api, version, body);
        };
    }

    private static InjectedError refuseAll(Errors error, ApiKeys api, short version, Readable body) {
        ApiMessage answer = AbstractRequest.parseRequest(api, version, body)
                .request
                .getErrorResponse(0, error.exception())
                .data();
        boolean isUnread = api == ApiKeys.API_VERSIONS && error == UNSUPPORTED_VERSION;
        return InjectedError.of(isUnread ? 0 : version, answer);
    }

    // ---- Fetches ----

    /**
     * Ends the broker's session, as it would not expect the client's next request. The client learns that by an answer
     * without the session's id, and names all partitions in its next request.
     */
    private InjectedError refuse(Errors error, short version, FetchRequestData request) {
        var answer = new FetchResponseData();
        if (OF_SESSIONS.contains(error)) {
            answer.setErrorCode(error.code());
        } else {
            Map<List<Object>, FetchableTopicResponse> topics = new LinkedHashMap<>();
            for (TopicIdPartition p : fetched.all()) {
                topics.computeIfAbsent(
                                List.of(p.topic(), p.topicId()),
                                topic -> new FetchableTopicResponse()
                                        .setTopic(p.topic())
                                        .setTopicId(p.topicId()))
                        .partitions()
                        .add(FetchResponse.partitionResponse(p.partition(), error));
            }
            answer.setResponses(List.copyOf(topics.values()));
        }
        if (request.sessionId() == FetchMetadata.INVALID_SESSION_ID) {
            return InjectedError.of(version, answer);
        }
        var end = new FetchRequestData().setSessionId(request.sessionId()).setSessionEpoch(FetchMetadata.FINAL_EPOCH);
        return new InjectedError(end, version, nothing -> answer);
    }

    /**
     * Keeps the broker's session, without fetching or acknowledging records. Version 1 has no request for that: there,
     * the client has to begin a new session.
     */
    private InjectedError refuse(Errors error, short version, ShareFetchRequestData request) {
        if (OF_SESSIONS.contains(error)) {
            return InjectedError.of(version, new ShareFetchResponseData().setErrorCode(error.code()));
        }
        Set<TopicIdPartition> acknowledged = removeAcknowledgements(request);
        Set<TopicIdPartition> partitions = new LinkedHashSet<>(fetched.all());
        partitions.addAll(acknowledged);
        var responses = new ShareFetchableTopicResponseCollection();
        for (TopicIdPartition p : partitions) {
            if (responses.find(p.topicId()) == null) {
                responses.add(new ShareFetchableTopicResponse().setTopicId(p.topicId()));
            }
            var response = ShareFetchResponse.partitionResponse(p, error);
            if (acknowledged.contains(p)) {
                response.setAcknowledgeErrorCode(error.code());
            }
            responses.find(p.topicId()).partitions().add(response);
        }
        if (version < 2) {
            return InjectedError.of(version, new ShareFetchResponseData().setResponses(responses));
        }
        request.setIsRenewAck(true)
                .setMaxWaitMs(0)
                .setMinBytes(0)
                .setMaxBytes(0)
                .setMaxRecords(0);
        return new InjectedError(request, version, answer -> ((ShareFetchResponseData) answer).setResponses(responses));
    }

    /** Returns the partitions of which records were acknowledged. */
    private static Set<TopicIdPartition> removeAcknowledgements(ShareFetchRequestData request) {
        Set<TopicIdPartition> acknowledged = new LinkedHashSet<>();
        for (var topic : request.topics()) {
            for (var p : topic.partitions()) {
                if (p.acknowledgementBatches().isEmpty()) {
                    continue;
                }
                acknowledged.add(new TopicIdPartition(topic.topicId(), p.partitionIndex(), ""));
                p.setAcknowledgementBatches(List.of());
            }
        }
        return acknowledged;
    }

    /** Keeps the broker's session, without acknowledging records. */
    private static InjectedError refuse(Errors error, short version, ShareAcknowledgeRequestData request) {
        if (OF_SESSIONS.contains(error)) {
            return InjectedError.of(version, new ShareAcknowledgeResponseData().setErrorCode(error.code()));
        }
        var responses = new ShareAcknowledgeTopicResponseCollection();
        for (var topic : request.topics()) {
            var response = new ShareAcknowledgeTopicResponse().setTopicId(topic.topicId());
            for (var p : topic.partitions()) {
                response.partitions().add(ShareAcknowledgeResponse.partitionResponse(p.partitionIndex(), error));
            }
            responses.add(response);
        }
        request.setTopics(new ShareAcknowledgeRequestData.AcknowledgeTopicCollection());
        return new InjectedError(
                request, version, answer -> ((ShareAcknowledgeResponseData) answer).setResponses(responses));
    }

    // ---- Topics and offsets ----

    private static boolean isForAll(MetadataRequestData request, short version) {
        return request.topics() == null || version == 0 && request.topics().isEmpty();
    }

    /** Asks the broker for the brokers, without which clients ignore an answer, but for no topic that it could make. */
    private static InjectedError refuse(Errors error, short version, MetadataRequestData request) {
        if (error == REBOOTSTRAP_REQUIRED) {
            return InjectedError.of(version, new MetadataResponseData().setErrorCode(error.code()));
        }
        var topics = new MetadataResponseTopicCollection();
        boolean isForAll = isForAll(request, version);
        if (!isForAll) {
            request.topics().forEach(topic -> topics.add(refused(error, topic.name(), topic.topicId())));
            request.setTopics(List.of());
        }
        return new InjectedError(request, version, answer -> {
            var metadata = (MetadataResponseData) answer;
            if (isForAll) {
                metadata.topics().forEach(t -> topics.add(refused(error, t.name(), t.topicId())));
            }
            return metadata.setTopics(topics);
        });
    }

    private static MetadataResponseTopic refused(Errors error, String name, Uuid id) {
        return new MetadataResponseTopic()
                .setErrorCode(error.code())
                .setName(name)
                .setTopicId(id);
    }

    private static ApiMessage withoutOffsets(Errors error, OffsetFetchResponseData answer) {
        for (var topic : answer.topics()) {
            for (var p : topic.partitions()) {
                p.setErrorCode(error.code()).setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET);
            }
        }
        for (var group : answer.groups()) {
            for (var topic : group.topics()) {
                for (var p : topic.partitions()) {
                    p.setErrorCode(error.code()).setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET);
                }
            }
        }
        return answer;
    }
}
