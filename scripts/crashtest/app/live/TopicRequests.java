package scripts.crashtest.app.live;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.clients.witness.Client;
import scripts.lib.clients.witness.ResponseHandler;

/** Follows the topics that the application names in its Metadata requests. This class is thread-safe. */
final class TopicRequests {
    private static final int REQUEST_TIMEOUT_MS = 2_000;

    private final Admin admin;
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final Set<String> unknown = new ConcurrentSkipListSet<>();
    private final AtomicInteger misses = new AtomicInteger();
    private volatile Optional<Consumer<String>> creator = Optional.empty();

    TopicRequests(Admin admin) {
        this.admin = admin;
    }

    /** Returns true for a topic that Kafka or Kafka Streams creates by itself. */
    static boolean isInternal(String topic) {
        return topic.matches("__.*|.*-(changelog|repartition)|.*-subscription-(registration|response)-.*topic");
    }

    /** From now on, a topic is created before the broker sees a producer's or a consumer's request for it. */
    void createOnDemand(Consumer<String> create) {
        creator = Optional.of(create);
    }

    boolean createsOnDemand() {
        return creator.isPresent();
    }

    /** An admin client usually asks for a topic because it is about to create it. */
    ResponseHandler onRequest(Client client, MetadataRequestData request) {
        List<String> names = Stream.ofNullable(request.topics())
                .flatMap(List::stream)
                .map(MetadataRequestData.MetadataRequestTopic::name)
                .filter(name -> name != null && !name.isEmpty() && !isInternal(name))
                .toList();
        asked.addAll(names);
        if (!client.id().toLowerCase(Locale.ROOT).contains("admin")) {
            creator.ifPresent(names::forEach);
        }

        return response -> ((MetadataResponseData) response)
                .topics().stream()
                        .filter(topic -> topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                        .map(MetadataResponseData.MetadataResponseTopic::name)
                        .filter(name -> name != null && names.contains(name))
                        .forEach(name -> {
                            unknown.add(name);
                            misses.incrementAndGet();
                        });
    }

    /** Returns how often a broker has said that a topic doesn't exist. */
    int misses() {
        return misses.get();
    }

    boolean hasAskedFor(String topic) {
        return asked.contains(topic);
    }

    /** Returns the topics that didn't exist when the application asked for them, and that still don't. */
    List<String> missing() throws InterruptedException {
        if (unknown.isEmpty()) {
            return List.of();
        }
        try {
            unknown.removeAll(admin.listTopics(new ListTopicsOptions().timeoutMs(REQUEST_TIMEOUT_MS))
                    .names()
                    .get());
            return List.copyOf(unknown);
        } catch (ExecutionException unreachable) {
            return List.of();
        }
    }
}
