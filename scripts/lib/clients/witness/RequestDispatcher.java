package scripts.lib.clients.witness;

import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/** Records the requests that affect the ledger, and chooses the handler for each response. */
record RequestDispatcher(
        ClientActivity activity, Topics topics, WitnessLedger ledger, FetchTracker fetches, CommitTracker commits) {
    RequestDispatcher(WitnessLedger ledger) {
        this(
                new ClientActivity(),
                ledger.topics,
                ledger,
                new FetchTracker(ledger.topics, ledger.consumers),
                new CommitTracker(ledger.topics, ledger.consumers, ledger.transactions, ledger.lookup));
    }

    /**
     * Returns the handler for the request's response, or null if the response doesn't affect the ledger. This
     * method may block while it looks up the offsets that a commit is about to overwrite.
     *
     * @param body the request body, which is either consumed completely or left untouched
     */
    ResponseHandler dispatch(Client client, ApiKeys api, short version, Readable body) {
        activity.onRequest(client, api);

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
            default -> null;
        };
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
