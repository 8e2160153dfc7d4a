package scripts.crashtest.app.live;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import scripts.crashtest.calls.Call;
import scripts.crashtest.history.Entry;
import scripts.lib.clients.witness.Client;
import scripts.lib.clients.witness.ClientActivity;
import scripts.lib.clients.witness.ResponseHandler;
import scripts.lib.clients.witness.TrafficObserver;
import scripts.lib.experiments.drill.ServiceAdvice;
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

    /** A consumer that only resets its position asks for the end offsets once or twice. */
    private static final int MIN_END_OFFSET_POLLS = 3;

    private static final Duration MIN_POLLING_TIME = Duration.ofSeconds(2);

    final Set<AppMember> members = ConcurrentHashMap.newKeySet();

    /** The IDs of the clients that have fetched the input, or are members of a consumer group. */
    final Set<String> consumerIds = ConcurrentHashMap.newKeySet();

    final CommitGaps commitGaps = new CommitGaps();
    final EvictionDetector evictions;

    /** Whether the current process reads the input, waits for it, is a member of a group, or has opened its port. */
    volatile boolean isReady;

    /** The fetch waits until this has returned. */
    volatile Runnable beforeFetch = () -> {};

    volatile boolean hasFetchedInput;

    /** The time of the latest request of the input's consumer. Kafka Connect's own clients don't count. */
    volatile long activeAtNanos;

    /** The time of the latest commit, or of the latest write to an output topic. */
    volatile long productiveAtNanos = System.nanoTime();

    /** A JoinGroup request can take as long as the session timeout of another member. */
    final AtomicInteger pendingJoins = new AtomicInteger();

    /** Counts the joins that the coordinator has answered. With KIP-848, each new member epoch counts. */
    final AtomicInteger joins = new AtomicInteger();

    private final AtomicInteger memberEpoch = new AtomicInteger();
    private final int instance;
    private final TrafficContext context;
    private final List<String> inputTopics;
    private final AppTraffic app;
    private final WireFaults topics;
    private final Deliveries deliveries;
    private final ClientActivity activity = new ClientActivity();

    /** The new offsets in the open transaction of each transactional ID. */
    private final Map<String, NewOffsets> offsetsByTransaction = new ConcurrentHashMap<>();

    private record NewOffsets(String group, Map<String, Long> offsets) {}

    /** The offset at which the current process began to fetch each input partition. */
    final Map<TopicPartition, Long> firstFetches = new ConcurrentHashMap<>();

    /** When the current process asked for the end offset of each input partition. */
    private final Map<TopicPartition, LongSummaryStatistics> endOffsetPolls = new HashMap<>();

    InstanceTraffic(int instance, TrafficContext context) {
        this.instance = instance;
        this.context = context;
        inputTopics = context.setup().plan().topicNames();
        app = context.traffic();
        topics = context.wireFaults();
        deliveries = new Deliveries(instance, context);
        evictions = new EvictionDetector(System::nanoTime, intervalMs -> {
            app.evictions.incrementAndGet();
            context.history().accept(new Entry.Eviction(instance, intervalMs));
        });
    }

    synchronized void onStart() {
        isReady = false;
        endOffsetPolls.clear();
        firstFetches.clear();

        commitGaps.onStart();
        onResume();
    }

    void onResume() {
        activeAtNanos = System.nanoTime();
        evictions.reset();
    }

    Duration silence() {
        return Duration.ofNanos(System.nanoTime() - Math.max(activeAtNanos, productiveAtNanos));
    }

    /** A Kafka Connect worker is a member of a group too, but not of one that reads records. */
    boolean isConsumerGroupMember() {
        return members.stream().anyMatch(this::readsRecords);
    }

    private boolean readsRecords(AppMember member) {
        return app.joinedGroups.contains(member.group()) || app.shareGroups.contains(member.group());
    }

    @Override
    public void onConnect() {
        activity.onConnect();
    }

    @Override
    public void onUnparsable(Client client, short apiId, short version) {
        activity.onUnparsableRequest(apiId, version);
    }

    /** A request to join waits for the other members, and not for the broker. */
    @Override
    public void onLongWait(Client client, ApiKeys api, Duration wait) {
        if (api != ApiKeys.JOIN_GROUP && api != ApiKeys.SYNC_GROUP) {
            app.longWaits.add(new ServiceAdvice.LongWait(client, Instant.now().minus(wait), wait));
        }
    }

    @Override
    public String explainInactivity(String proxyAddress) {
        return activity.explainConnectionProblem(proxyAddress).orElse("");
    }

    @Override
    public ResponseHandler dispatch(Client client, ApiKeys api, short version, Readable body) {
        activity.onRequest(client, api);
        return switch (api) {
            case METADATA -> context.topics().onRequest(client, new MetadataRequestData(body, version));
            case PRODUCE -> onProduce(new ProduceRequestData(body, version));
            case FETCH -> onFetch(client, new FetchRequestData(body, version));
            case SHARE_FETCH -> onShareFetch(client, new ShareFetchRequestData(body, version));
            case LIST_OFFSETS -> onListOffsets(new ListOffsetsRequestData(body, version));
            case LEAVE_GROUP -> onLeave(new LeaveGroupRequestData(body, version));
            case CONSUMER_GROUP_HEARTBEAT -> onHeartbeat(client, new ConsumerGroupHeartbeatRequestData(body, version));
            case OFFSET_FETCH -> onOffsetFetch(new OffsetFetchRequestData(body, version));
            case OFFSET_COMMIT -> onCommit(new OffsetCommitRequestData(body, version));
            case TXN_OFFSET_COMMIT -> onTransactionalCommit(new TxnOffsetCommitRequestData(body, version));
            case END_TXN -> onEndTransaction(new EndTxnRequestData(body, version));
            case INIT_PRODUCER_ID -> onInitProducer(new InitProducerIdRequestData(body, version));
            case JOIN_GROUP -> onJoin(new JoinGroupRequestData(body, version));
            default -> {
                AppMember.of(api, version, body).ifPresent(member -> onMemberRequest(client, member));
                yield null;
            }
        };
    }

    private TopicPartition partition(String topic, Uuid topicId, int number) {
        return new TopicPartition(topics.topicName(topic, topicId), number);
    }

    private ResponseHandler onProduce(ProduceRequestData request) {
        WriteRecorder write = new WriteRecorder(instance, request, context);
        if (write.writesOutput()) {
            productiveAtNanos = System.nanoTime();
        }
        return write;
    }

    private ResponseHandler onFetch(Client client, FetchRequestData request) {
        for (var topic : request.topics()) {
            for (var entry : topic.partitions()) {
                TopicPartition partition = partition(topic.topic(), topic.topicId(), entry.partition());
                if (inputTopics.contains(partition.topic())
                        && firstFetches.putIfAbsent(partition, entry.fetchOffset()) == null) {
                    context.history()
                            .accept(new Entry.FirstFetch(
                                    instance, partition.topic(), partition.partition(), entry.fetchOffset()));
                }
                if (inputTopics.contains(partition.topic())) {
                    deliveries.onFetch(partition, entry.fetchOffset());
                }
                onFetched(client, partition);
            }
        }
        return deliveries;
    }

    private ResponseHandler onShareFetch(Client client, ShareFetchRequestData request) {
        for (var topic : request.topics()) {
            topic.partitions()
                    .forEach(entry -> onFetched(client, partition("", topic.topicId(), entry.partitionIndex())));
        }
        return null;
    }

    private void onFetched(Client client, TopicPartition partition) {
        beforeFetch.run();
        if (app.fetchedPartitions.add(partition) && !inputTopics.contains(partition.topic())) {
            context.output().addReadTopic(partition.topic());
        }
        if (inputTopics.contains(partition.topic())) {
            consumerIds.add(client.id());
            activeAtNanos = System.nanoTime();
            hasFetchedInput = true;
            isReady = true;
        }
    }

    private ResponseHandler onListOffsets(ListOffsetsRequestData request) {
        request.topics().stream()
                .filter(topic -> inputTopics.isEmpty() || inputTopics.contains(topic.name()))
                .forEach(topic -> topic.partitions().forEach(entry -> {
                    TopicPartition partition = new TopicPartition(topic.name(), entry.partitionIndex());
                    if (entry.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP) {
                        onEndOffsetPoll(partition);
                    } else {
                        app.askedForEarliest.add(partition);
                    }
                }));
        return null;
    }

    /** Spark, for example, fetches only once the end offsets show records. A lag monitor asks for them too. */
    private synchronized void onEndOffsetPoll(TopicPartition partition) {
        app.askedForLatest.add(partition);
        LongSummaryStatistics polls = endOffsetPolls.computeIfAbsent(partition, unused -> new LongSummaryStatistics());
        polls.accept(System.nanoTime());

        boolean isPolling = polls.getCount() >= MIN_END_OFFSET_POLLS
                && polls.getMax() - polls.getMin() > MIN_POLLING_TIME.toNanos();
        if (isPolling && !isReady && !inputTopics.isEmpty() && pendingJoins.get() == 0) {
            app.pollsEndOffsets = true;
            activeAtNanos = System.nanoTime();
            isReady = true;
        }
    }

    private ResponseHandler onLeave(LeaveGroupRequestData request) {
        evictions.onLeave(request.members().stream()
                .map(member -> Objects.requireNonNullElse(member.reason(), ""))
                .collect(Collectors.joining()));
        return null;
    }

    /** With the protocol of KIP-848, a heartbeat also joins and leaves the group. */
    private ResponseHandler onHeartbeat(Client client, ConsumerGroupHeartbeatRequestData request) {
        if (memberEpoch.getAndSet(request.memberEpoch()) != request.memberEpoch() && request.memberEpoch() > 0) {
            joins.incrementAndGet();
        }
        if (request.memberEpoch() == 0) {
            evictions.onJoin(request.rebalanceTimeoutMs());
        } else if (request.memberEpoch() < 0) {
            evictions.onLeave("");
        }

        onMemberRequest(
                client,
                new AppMember(
                        AppMember.Protocol.CONSUMER, request.groupId(), request.memberId(), request.instanceId()));
        return null;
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
        return fireCommit(ApiKeys.OFFSET_COMMIT, findNewOffsets(request.groupId(), committed), () -> {});
    }

    private ResponseHandler onTransactionalCommit(TxnOffsetCommitRequestData request) {
        Map<TopicPartition, Long> committed = new HashMap<>();
        for (var topic : request.topics()) {
            topic.partitions()
                    .forEach(entry -> committed.put(
                            partition(topic.name(), topic.topicId(), entry.partitionIndex()), entry.committedOffset()));
        }

        app.commitsInTransactions = true;
        NewOffsets added = findNewOffsets(request.groupId(), committed);
        offsetsByTransaction
                .computeIfAbsent(request.transactionalId(), id -> new NewOffsets(added.group, new TreeMap<>()))
                .offsets
                .putAll(added.offsets);
        return null;
    }

    private NewOffsets findNewOffsets(String group, Map<TopicPartition, Long> committed) {
        app.addPartitions(group, committed.keySet());
        committed.keySet().stream()
                .map(TopicPartition::topic)
                .filter(inputTopics::contains)
                .forEach(topic -> app.addInputGroup(topic, group, topic.equals(inputTopics.get(0))));

        Map<String, Long> advanced = new TreeMap<>();
        committed.forEach((partition, offset) -> {
            if (offset > context.offsets().get(group, partition)) {
                advanced.put(partition.toString(), offset);
            }
        });
        return new NewOffsets(group, advanced);
    }

    /** Offsets in a transaction take effect only when it is committed. After an error, a client repeats only EndTxn. */
    private ResponseHandler onEndTransaction(EndTxnRequestData request) {
        String id = request.transactionalId();
        NewOffsets pending = request.committed() ? offsetsByTransaction.get(id) : offsetsByTransaction.remove(id);
        return pending != null && request.committed()
                ? fireCommit(ApiKeys.END_TXN, pending, () -> offsetsByTransaction.remove(id))
                : null;
    }

    private ResponseHandler fireCommit(ApiKeys api, NewOffsets commit, Runnable onEndOfTransaction) {
        if (commit.offsets.isEmpty()) {
            return null;
        }

        context.history()
                .accept(new Entry.Commit(instance, commit.group, new TreeMap<>(commit.offsets), Instant.now()));
        productiveAtNanos = System.nanoTime();
        if (!context.gate().admits(Call.kafkaCommit(instance), api, true)) {
            return HOLD;
        }

        app.onCommit();
        evictions.onCommit();
        commitGaps.onRequest();
        return response -> {
            commitGaps.onResponse();
            if (response instanceof EndTxnResponseData end && end.errorCode() == Errors.NONE.code()) {
                onEndOfTransaction.run();
            }
        };
    }

    private ResponseHandler onInitProducer(InitProducerIdRequestData request) {
        if (request.transactionalId() != null) {
            offsetsByTransaction.remove(request.transactionalId());
            app.transactionOwners.put(request.transactionalId(), instance);
            app.transactionTimeout = Duration.ofMillis(request.transactionTimeoutMs());
        }
        return null;
    }

    private ResponseHandler onJoin(JoinGroupRequestData request) {
        if (request.protocolType().equals("consumer")) {
            app.joinedGroups.add(request.groupId());
            app.sessionTimeout = Duration.ofMillis(request.sessionTimeoutMs());
            evictions.onJoin(request.rebalanceTimeoutMs());
        }
        if (!request.memberId().isEmpty()) {
            members.add(new AppMember(
                    AppMember.Protocol.CLASSIC, request.groupId(), request.memberId(), request.groupInstanceId()));
        }

        pendingJoins.incrementAndGet();
        return new ResponseHandler() {
            @Override
            public void onResponse(ApiMessage response) {
                if (((JoinGroupResponseData) response).errorCode() == Errors.NONE.code()) {
                    joins.incrementAndGet();
                }
                onNoResponse();
            }

            @Override
            public void onNoResponse() {
                activeAtNanos = System.nanoTime();
                pendingJoins.decrementAndGet();
            }
        };
    }

    private void onMemberRequest(Client client, AppMember member) {
        switch (member.protocol()) {
            case CONSUMER, STREAMS -> app.joinedGroups.add(member.group());
            case SHARE -> app.shareGroups.add(member.group());
            case CLASSIC -> {
                // Only the JoinGroup request distinguishes a consumer from a Kafka Connect worker.
            }
        }

        // An instance without partitions never fetches, but it keeps sending heartbeats.
        boolean isKnown = !member.memberId().isEmpty() && !members.add(member);
        if (readsRecords(member)) {
            consumerIds.add(client.id());
            activeAtNanos = System.nanoTime();
            if (isKnown && !inputTopics.isEmpty()) {
                isReady = true;
            }
        }
    }
}
