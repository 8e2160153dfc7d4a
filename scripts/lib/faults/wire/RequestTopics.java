package scripts.lib.faults.wire;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/** Finds the topics that the requests of one connection concern, for a fault with a "topic" clause. */
public final class RequestTopics {
    static final Set<ApiKeys> APIS = Set.of(
            ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.SHARE_FETCH, ApiKeys.OFFSET_COMMIT, ApiKeys.TXN_OFFSET_COMMIT);

    private final BiFunction<String, Uuid, String> names;

    /** Only the first request of a fetch session has to list its topics. */
    private final Set<String> fetchedTopics = new HashSet<>();

    /** @param names returns the name of a topic that a request identifies either by its name or by its ID */
    public RequestTopics(BiFunction<String, Uuid, String> names) {
        this.names = names;
    }

    /** Call this for every request, even while no fault is active. */
    public void onRequest(ApiKeys api, short version, Readable body) {
        if (api == ApiKeys.FETCH) {
            new FetchRequestData(body, version)
                    .topics()
                    .forEach(topic -> fetchedTopics.add(names.apply(topic.topic(), topic.topicId())));
        } else if (api == ApiKeys.SHARE_FETCH) {
            new ShareFetchRequestData(body, version)
                    .topics()
                    .forEach(topic -> fetchedTopics.add(names.apply("", topic.topicId())));
        }
    }

    public List<String> of(ApiKeys api, short version, Readable body) {
        Stream<String> topics = switch (api) {
            case FETCH, SHARE_FETCH -> fetchedTopics.stream();
            case PRODUCE ->
                new ProduceRequestData(body, version)
                        .topicData().stream().map(topic -> names.apply(topic.name(), topic.topicId()));
            case OFFSET_COMMIT ->
                new OffsetCommitRequestData(body, version)
                        .topics().stream().map(topic -> names.apply(topic.name(), topic.topicId()));
            case TXN_OFFSET_COMMIT ->
                new TxnOffsetCommitRequestData(body, version)
                        .topics().stream().map(topic -> names.apply(topic.name(), topic.topicId()));
            default -> Stream.empty();
        };
        return topics.toList();
    }
}
