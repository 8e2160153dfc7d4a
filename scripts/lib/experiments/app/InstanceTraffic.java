package scripts.lib.experiments.app;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Readable;
import scripts.lib.clients.witness.Client;
import scripts.lib.clients.witness.ClientActivity;
import scripts.lib.clients.witness.ResponseHandler;
import scripts.lib.clients.witness.TrafficObserver;
import scripts.lib.faults.wire.WireFaults;

/** Follows the requests of one instance of the application. */
final class InstanceTraffic implements TrafficObserver {
    private static final ResponseHandler HOLD = new ResponseHandler() {
        @Override
        public boolean holdsRequest() {
            return true;
        }

        @Override
        public void onResponse(ApiMessage response) {
            // A held request has no response.
        }
    };

    final Set<AppMember> members = ConcurrentHashMap.newKeySet();
    volatile Optional<CrashTrigger> trigger = Optional.empty();

    /** Whether the current process has fetched records or is a member of a group. */
    volatile boolean isReady;

    volatile boolean hasFetchedInput;

    /** The time of the latest fetch or group request. */
    volatile long activeAtNanos;

    /** The time of the latest write or commit. */
    volatile long productiveAtNanos = System.nanoTime();

    /** A JoinGroup request can take as long as the session timeout of another member. */
    final AtomicInteger pendingJoins = new AtomicInteger();

    private final int instance;
    private final AppSetup setup;
    private final AppTraffic app;
    private final WireFaults topics;
    private final AppOffsets offsets;
    private final ClientActivity activity = new ClientActivity();

    /** The transactional IDs whose open transactions contain new offsets. */
    private final Set<String> transactionsWithOffsets = ConcurrentHashMap.newKeySet();

    InstanceTraffic(int instance, AppSetup setup, AppTraffic app, WireFaults topics, AppOffsets offsets) {
        this.instance = instance;
        this.setup = setup;
        this.app = app;
        this.topics = topics;
        this.offsets = offsets;
    }

    @Override
    public void onConnect() {
        activity.onConnect();
    }

    @Override
    public void onUnparsable(Client client, short apiId, short version) {
        activity.onUnparsableRequest(apiId, version);
    }

    @Override
    public String explainInactivity(String proxyAddress) {
        return activity.explainConnectionProblem(proxyAddress).orElse("");
    }

    @Override
    public ResponseHandler dispatch(Client client, ApiKeys api, short version, Readable body) {
        activity.onRequest(client, api);
        return switch (api) {
            case PRODUCE -> {
                productiveAtNanos = System.nanoTime();
                yield new WriteRecorder(new ProduceRequestData(body, version), setup, app, topics, trigger);
            }
            case FETCH -> onFetch(new FetchRequestData(body, version));
            case SHARE_FETCH -> onShareFetch(new ShareFetchRequestData(body, version));
            case OFFSET_FETCH -> onOffsetFetch(new OffsetFetchRequestData(body, version));
            case OFFSET_COMMIT -> onCommit(new OffsetCommitRequestData(body, version));
            case TXN_OFFSET_COMMIT -> onTransactionalCommit(new TxnOffsetCommitRequestData(body, version));
            case END_TXN -> onEndTransaction(new EndTxnRequestData(body, version));
            case INIT_PRODUCER_ID -> onInitProducer(new InitProducerIdRequestData(body, version));
            case JOIN_GROUP -> onJoin(new JoinGroupRequestData(body, version));
            default -> {
                AppMember.of(api, version, body).ifPresent(this::onMemberRequest);
                yield null;
            }
        };
    }

    private TopicPartition partition(String topic, Uuid topicId, int number) {
        return new TopicPartition(topics.topicName(topic, topicId), number);
    }

    private ResponseHandler onFetch(FetchRequestData request) {
        for (var topic : request.topics()) {
            topic.partitions()
                    .forEach(entry -> onFetched(partition(topic.topic(), topic.topicId(), entry.partition())));
        }
        activeAtNanos = System.nanoTime();
        return null;
    }

    private ResponseHandler onShareFetch(ShareFetchRequestData request) {
        for (var topic : request.topics()) {
            topic.partitions().forEach(entry -> onFetched(partition("", topic.topicId(), entry.partitionIndex())));
        }
        activeAtNanos = System.nanoTime();
        return null;
    }

    private void onFetched(TopicPartition partition) {
        app.fetchedPartitions.add(partition);
        if (partition.topic().equals(setup.inputTopic())) {
            hasFetchedInput = true;
            isReady = true;
        }
    }

    private ResponseHandler onOffsetFetch(OffsetFetchRequestData request) {
        if (request.topics() != null) {
            request.topics().forEach(topic -> addPartitions(request.groupId(), topic.name(), topic.partitionIndexes()));
        }
        for (var group : request.groups()) {
            if (group.topics() != null) {
                group.topics()
                        .forEach(topic -> addPartitions(
                                group.groupId(),
                                topics.topicName(topic.name(), topic.topicId()),
                                topic.partitionIndexes()));
            }
        }
        return null;
    }

    private void addPartitions(String group, String topic, List<Integer> numbers) {
        app.addPartitions(
                group,
                numbers.stream()
                        .map(number -> new TopicPartition(topic, number))
                        .toList());
    }

    private ResponseHandler onCommit(OffsetCommitRequestData request) {
        Map<TopicPartition, Long> committed = new HashMap<>();
        for (var topic : request.topics()) {
            topic.partitions()
                    .forEach(entry -> committed.put(
                            partition(topic.name(), topic.topicId(), entry.partitionIndex()), entry.committedOffset()));
        }
        return recordCommit(request.groupId(), committed) ? fireCommit() : null;
    }

    private ResponseHandler onTransactionalCommit(TxnOffsetCommitRequestData request) {
        Map<TopicPartition, Long> committed = new HashMap<>();
        for (var topic : request.topics()) {
            topic.partitions()
                    .forEach(entry -> committed.put(
                            partition(topic.name(), topic.topicId(), entry.partitionIndex()), entry.committedOffset()));
        }

        app.commitsInTransactions = true;
        if (recordCommit(request.groupId(), committed)) {
            transactionsWithOffsets.add(request.transactionalId());
        }
        return null;
    }

    /** Returns true if the commit would advance an offset. */
    private boolean recordCommit(String group, Map<TopicPartition, Long> committed) {
        app.addPartitions(group, committed.keySet());
        if (committed.keySet().stream().anyMatch(partition -> partition.topic().equals(setup.inputTopic()))) {
            app.inputGroups.add(group);
        }
        return committed.entrySet().stream().anyMatch(entry -> entry.getValue() > offsets.get(group, entry.getKey()));
    }

    /** Offsets in a transaction take effect only when the transaction is committed. */
    private ResponseHandler onEndTransaction(EndTxnRequestData request) {
        return transactionsWithOffsets.remove(request.transactionalId()) && request.committed() ? fireCommit() : null;
    }

    private ResponseHandler fireCommit() {
        productiveAtNanos = System.nanoTime();
        return trigger.filter(CrashTrigger::onCommit).isPresent() ? HOLD : null;
    }

    private ResponseHandler onInitProducer(InitProducerIdRequestData request) {
        if (request.transactionalId() != null) {
            app.transactionOwners.put(request.transactionalId(), instance);
            app.transactionTimeout = Duration.ofMillis(request.transactionTimeoutMs());
        }
        return null;
    }

    private ResponseHandler onJoin(JoinGroupRequestData request) {
        if (request.protocolType().equals("consumer")) {
            app.joinedGroups.add(request.groupId());
            app.sessionTimeout = Duration.ofMillis(request.sessionTimeoutMs());
        }
        if (!request.memberId().isEmpty()) {
            members.add(new AppMember(
                    AppMember.Protocol.CLASSIC, request.groupId(), request.memberId(), request.groupInstanceId()));
        }

        pendingJoins.incrementAndGet();
        return new ResponseHandler() {
            @Override
            public void onResponse(ApiMessage response) {
                onNoResponse();
            }

            @Override
            public void onNoResponse() {
                activeAtNanos = System.nanoTime();
                pendingJoins.decrementAndGet();
            }
        };
    }

    private void onMemberRequest(AppMember member) {
        activeAtNanos = System.nanoTime();
        switch (member.protocol()) {
            case CONSUMER, STREAMS -> app.joinedGroups.add(member.group());
            case SHARE -> app.shareGroups.add(member.group());
            case CLASSIC -> {
                // Only the JoinGroup request distinguishes a consumer from a Kafka Connect worker.
            }
        }

        // An instance without partitions never fetches, but it keeps sending heartbeats.
        boolean isKnown = !member.memberId().isEmpty() && !members.add(member);
        if (isKnown && (app.joinedGroups.contains(member.group()) || app.shareGroups.contains(member.group()))) {
            isReady = true;
        }
    }
}
