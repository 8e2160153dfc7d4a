package scripts.lib.clients.witness;

import java.net.Socket;
import java.util.Set;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/** Records the requests that affect the ledger, and chooses the handler for each response. */
record RequestDispatcher(
        ClientActivity activity, Topics topics, WitnessLedger ledger, FetchTracker fetches, CommitTracker commits)
        implements TrafficObserver {
    /** A member of a consumer group or a Streams group sends one of these before it reads any record. */
    private static final Set<ApiKeys> CONSUMER_GROUP_APIS = Set.of(
            ApiKeys.JOIN_GROUP,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.OFFSET_FETCH);

    RequestDispatcher(WitnessLedger ledger) {
        this(
                new ClientActivity(),
                ledger.topics,
                ledger,
                new FetchTracker(ledger.topics, ledger.consumers),
                new CommitTracker(ledger.topics, ledger.consumers, ledger.transactions, ledger.lookup));
    }

    @Override
    public void onConnect() {
        activity.onConnect();
    }

    @Override
    public TrafficObserver forConnection(Socket client) {
        return new RequestDispatcher(activity, topics, ledger, fetches.forConnection(client), commits);
    }

    @Override
    public String explainInactivity(String proxyAddress) {
        return activity.explainEmptyLedger(proxyAddress) + ledger.consumers.offsetResetHint();
    }

    @Override
    public void onProxyClosing() {
        ledger.onProxyClosing();
    }

    @Override
    public void onDisconnectedByProxy(Client client) {
        ledger.onDisconnectedByProxy(client);
    }

    /** This method may block while it looks up the offsets that a commit is about to overwrite. */
    @Override
    public ResponseHandler dispatch(Client client, ApiKeys api, short version, Readable body) {
        activity.onRequest(client, api);
        if (CONSUMER_GROUP_APIS.contains(api)) {
            ledger.beforeGroupRequest.run();
        }

        return switch (api) {
            case METADATA -> onMetadata(new MetadataRequestData(body, version));
            case PRODUCE -> ProduceHandler.onProduce(client, new ProduceRequestData(body, version), topics, ledger);
            case FETCH -> fetches.onFetch(client, new FetchRequestData(body, version));
            case OFFSET_FETCH -> commits.onOffsetFetch(client, new OffsetFetchRequestData(body, version));
            case OFFSET_COMMIT -> commits.onOffsetCommit(client, new OffsetCommitRequestData(body, version));
            case TXN_OFFSET_COMMIT -> commits.onTxnOffsetCommit(client, new TxnOffsetCommitRequestData(body, version));
            case INIT_PRODUCER_ID -> onInitProducerId(new InitProducerIdRequestData(body, version));
            case END_TXN -> onEndTxn(new EndTxnRequestData(body, version));
            case DELETE_RECORDS ->
                new DeleteRecordsHandler(new DeleteRecordsRequestData(body, version), topics, ledger);
            case JOIN_GROUP -> onJoinGroup(client, new JoinGroupRequestData(body, version));
            case CONSUMER_GROUP_HEARTBEAT -> onHeartbeat(client, new ConsumerGroupHeartbeatRequestData(body, version));
            case STREAMS_GROUP_HEARTBEAT ->
                onStreamsGroup(client, new StreamsGroupHeartbeatRequestData(body, version).groupId());
            case SHARE_GROUP_HEARTBEAT ->
                onShareGroup(client, new ShareGroupHeartbeatRequestData(body, version).groupId());
            case SHARE_FETCH -> onShareGroup(client, new ShareFetchRequestData(body, version).groupId());
            case SHARE_ACKNOWLEDGE -> onShareGroup(client, new ShareAcknowledgeRequestData(body, version).groupId());
            default -> {
                if (RequestCoverage.of(api) == RequestCoverage.UNCHECKED) {
                    ledger.consumers.onUnchecked(client, "request", api.name);
                }
                yield null;
            }
        };
    }

    /** Records a request that the proxy forwards without understanding it, unless it can't affect any record. */
    @Override
    public void onUnparsable(Client client, short apiId, short version) {
        activity.onUnparsableRequest(apiId, version);
        if (!ApiKeys.hasId(apiId)) {
            ledger.consumers.onUnchecked(client, "request", "API key " + apiId);
        } else if (RequestCoverage.of(ApiKeys.forId(apiId)) != RequestCoverage.IRRELEVANT) {
            ledger.consumers.onUnchecked(client, "request", ApiKeys.forId(apiId).name + " version " + version);
        }
    }

    /** With the classic protocol, Kafka Streams is recognizable by the name of its partition assignor. */
    private ResponseHandler onJoinGroup(Client client, JoinGroupRequestData request) {
        if (request.protocolType().equals("consumer")) {
            ledger.consumers.onMember(client, request.groupId(), request.memberId());
        }
        return request.protocols().find("stream") == null ? null : onStreamsGroup(client, request.groupId());
    }

    private ResponseHandler onHeartbeat(Client client, ConsumerGroupHeartbeatRequestData request) {
        ledger.consumers.onMember(client, request.groupId(), request.memberId());
        return null;
    }

    private ResponseHandler onStreamsGroup(Client client, String group) {
        ledger.consumers.onStreamsGroup(client, group);
        return null;
    }

    private ResponseHandler onShareGroup(Client client, String group) {
        ledger.consumers.onShareGroup(client, String.valueOf(group));
        return null;
    }

    private ResponseHandler onMetadata(MetadataRequestData request) {
        return response -> topics.onMetadata((MetadataResponseData) response, request.allowAutoTopicCreation());
    }

    /** Initializing a transactional ID aborts any transaction that an earlier producer left open under that ID. */
    private ResponseHandler onInitProducerId(InitProducerIdRequestData request) {
        if (request.transactionalId() == null) {
            return null;
        }

        return response -> {
            var assigned = (InitProducerIdResponseData) response;
            if (assigned.errorCode() != Errors.NONE.code()) {
                return;
            }
            ledger.transactions
                    .abortedBy(request.transactionalId(), assigned.producerId(), assigned.producerEpoch())
                    .forEach(transaction -> ledger.endTransaction(transaction, Transaction.State.ABORTED));
        };
    }

    private ResponseHandler onEndTxn(EndTxnRequestData request) {
        Transaction transaction = ledger.transactions.getOrStart(
                request.transactionalId(), request.producerId(), request.producerEpoch());
        if (request.committed()) {
            ledger.recordCommitRequest(transaction);
        }

        Transaction.State finalState = request.committed() ? Transaction.State.COMMITTED : Transaction.State.ABORTED;
        return response -> {
            if (((EndTxnResponseData) response).errorCode() == Errors.NONE.code()) {
                ledger.endTransaction(transaction, finalState);
            }
        };
    }
}
