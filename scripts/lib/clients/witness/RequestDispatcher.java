package scripts.lib.clients.witness;

import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.protocol.Readable;

/** Knows which requests matter together with their answers, and where both are noted. */
record RequestDispatcher(
        ClientActivity visitors, Topics topics, WitnessLedger ledger, FetchTracker fetches, CommitTracker commits) {
    RequestDispatcher(WitnessLedger ledger) {
        this(
                new ClientActivity(),
                ledger.topics,
                ledger,
                new FetchTracker(ledger.topics, ledger.consumers),
                new CommitTracker(ledger.topics, ledger.consumers, ledger.transactions));
    }

    /** Returns the exchange that a request begins, or null. @param body is read to its end, or not at all */
    ResponseHandler begin(Client client, ApiKeys api, short version, Readable body) {
        visitors.asked(client, api);
        return switch (api) {
            case METADATA -> beginOf(new MetadataRequestData(body, version));
            case PRODUCE -> ProduceHandler.of(client, new ProduceRequestData(body, version), topics, ledger);
            case FETCH -> fetches.begin(client, new FetchRequestData(body, version));
            case OFFSET_FETCH -> commits.begin(client, new OffsetFetchRequestData(body, version));
            case OFFSET_COMMIT -> commits.begin(client, new OffsetCommitRequestData(body, version));
            case TXN_OFFSET_COMMIT -> commits.begin(client, new TxnOffsetCommitRequestData(body, version));
            case INIT_PRODUCER_ID -> beginOf(new InitProducerIdRequestData(body, version));
            case END_TXN -> endOf(new EndTxnRequestData(body, version));
            case DELETE_RECORDS ->
                new DeleteRecordsHandler(new DeleteRecordsRequestData(body, version), topics, ledger);
            default -> null;
        };
    }

    private ResponseHandler beginOf(MetadataRequestData question) {
        return answer -> topics.learn((MetadataResponseData) answer, question.allowAutoTopicCreation());
    }

    /** A producer that begins with a transactional id aborts what another with it has left open. */
    private ResponseHandler beginOf(InitProducerIdRequestData begin) {
        if (begin.transactionalId() == null) {
            return null;
        }
        return answer -> {
            var given = (InitProducerIdResponseData) answer;
            if (given.errorCode() != Errors.NONE.code()) {
                return;
            }
            ledger.transactions
                    .abortedBy(begin.transactionalId(), given.producerId(), given.producerEpoch())
                    .forEach(transaction -> ledger.end(transaction, false));
        };
    }

    private ResponseHandler endOf(EndTxnRequestData end) {
        Transaction transaction = ledger.transactions.of(end.transactionalId(), end.producerId(), end.producerEpoch());
        if (end.committed()) {
            ledger.mayCommit(transaction);
        }
        return answer -> {
            if (((EndTxnResponseData) answer).errorCode() == Errors.NONE.code()) {
                ledger.end(transaction, end.committed());
            }
        };
    }
}
