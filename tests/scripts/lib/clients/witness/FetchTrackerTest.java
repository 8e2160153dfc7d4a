package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the delivered and committed offset ranges that fetches and commits produce in the ledger. */
class FetchTrackerTest {
    private static final Client APP = new Client("app", "");
    private static final Client ADMIN = new Client("admin", "");
    private static final int SESSION = 7;
    private static final int NO_GENERATION = -1;
    private static final long NO_OFFSET = -1;

    @TempDir
    Path directory;

    private LedgerLines lines;
    private boolean isLedgerClosed;
    private FetchTracker fetches;
    private CommitTracker commits;
    private final Transactions transactions = new Transactions();
    private final StubMetadataLookup lookup = new StubMetadataLookup(name -> "id of " + name, false);
    private WitnessedConsumers consumers;

    @BeforeEach
    void createTrackers() throws IOException {
        lines = new LedgerLines(directory.resolve("ledger"));
        Topics topics = new Topics(lookup);
        consumers = new WitnessedConsumers("run", lines, topics, () -> 0);
        fetches = new FetchTracker(topics, consumers);
        commits = new CommitTracker(topics, consumers, transactions, lookup);
    }

    /** Closes the ledger, and returns the value of the field from every line that contains it. */
    private List<Object> ledgerValues(String field) throws IOException {
        if (!isLedgerClosed) {
            consumers.finish();
            lines.close();
            isLedgerClosed = true;
        }

        List<Object> values = new ArrayList<>();
        for (String line : Files.readAllLines(directory.resolve("ledger"))) {
            Map<String, Object> fields = JSON.std.mapFrom(line);
            if (fields.containsKey(field)) {
                values.add(fields.get(field));
            }
        }
        return values;
    }

    static FetchRequestData fetchRequest(int session, int epoch, Long... offsets) {
        var partitions = Stream.of(offsets)
                .map(offset ->
                        new FetchRequestData.FetchPartition().setPartition(0).setFetchOffset(offset))
                .toList();
        var topic = new FetchRequestData.FetchTopic().setTopic("t").setPartitions(partitions);

        return new FetchRequestData()
                .setSessionId(session)
                .setSessionEpoch(epoch)
                .setTopics(partitions.isEmpty() ? List.of() : List.of(topic));
    }

    static FetchResponseData fetchResponse(int session, long baseOffset, int recordCount) {
        SimpleRecord[] records = IntStream.range(0, recordCount)
                .mapToObj(i -> new SimpleRecord(("" + i).getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
        var data = new FetchResponseData.PartitionData()
                .setPartitionIndex(0)
                .setRecords(MemoryRecords.withRecords(baseOffset, Compression.NONE, records));

        return new FetchResponseData()
                .setSessionId(session)
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopic("t")
                        .setTopicId(Uuid.ZERO_UUID)
                        .setPartitions(List.of(data))));
    }

    private void fetch(Client client, long offset, long baseOffset, int recordCount) {
        fetches.onFetch(client, fetchRequest(0, -1, offset)).onResponse(fetchResponse(0, baseOffset, recordCount));
    }

    private void setClusterOffset(long offset) {
        lookup.offsets = (group, partition) -> offset;
    }

    private void denyLookups() {
        lookup.offsets = (group, partition) -> {
            throw new IOException("GroupAuthorizationException");
        };
    }

    private void fetchCommittedOffset(Client client, long offset) {
        fetchCommittedOffset(client, offset, Errors.NONE);
    }

    private void fetchCommittedOffset(Client client, long offset, Errors error) {
        var partition = new OffsetFetchResponseData.OffsetFetchResponsePartition().setCommittedOffset(offset);
        var topic = new OffsetFetchResponseData.OffsetFetchResponseTopic()
                .setName("t")
                .setPartitions(List.of(partition));
        commits.onOffsetFetch(client, new OffsetFetchRequestData().setGroupId("g"))
                .onResponse(
                        new OffsetFetchResponseData().setErrorCode(error.code()).setTopics(List.of(topic)));
    }

    private ResponseHandler sendCommit(Client client, int generation, long offset) {
        var partition = new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(offset);
        return commits.onOffsetCommit(
                client,
                new OffsetCommitRequestData()
                        .setGroupId("g")
                        .setGenerationIdOrMemberEpoch(generation)
                        .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                .setName("t")
                                .setPartitions(List.of(partition)))));
    }

    private void commit(Client client, int generation, long offset, Errors error) {
        var result = new OffsetCommitResponseData.OffsetCommitResponsePartition().setErrorCode(error.code());
        sendCommit(client, generation, offset)
                .onResponse(new OffsetCommitResponseData()
                        .setTopics(List.of(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                                .setName("t")
                                .setPartitions(List.of(result)))));
    }

    private void commitInTransaction(long offset) {
        var partition = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition().setCommittedOffset(offset);
        var topic = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                .setName("t")
                .setPartitions(List.of(partition));
        var request = new TxnOffsetCommitRequestData()
                .setGroupId("g")
                .setTransactionalId("x")
                .setTopics(List.of(topic));

        var topicResult = new TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic()
                .setName("t")
                .setPartitions(List.of(new TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition()));
        var response = new TxnOffsetCommitResponseData().setTopics(List.of(topicResult));

        commits.onTxnOffsetCommit(APP, request).onResponse(response);
    }

    @Test
    void mergesConsecutiveFetchesIntoOneRange() throws IOException {
        fetch(APP, 0, 0, 10);
        fetch(APP, 10, 10, 5);

        assertEquals(List.of(List.of(0, 15)), ledgerValues("delivered"));
    }

    /**
     * A response can start before the fetch offset because it contains whole batches, or after it because of
     * compaction.
     */
    @Test
    void startsRangeAtFetchOffset() throws IOException {
        fetch(APP, 3, 0, 10);
        fetch(APP, 10, 20, 5);

        assertEquals(List.of(List.of(3, 25)), ledgerValues("delivered"));
    }

    @Test
    void usesSessionOffsetForIncrementalFetch() throws IOException {
        fetches.onFetch(APP, fetchRequest(0, 0, 5L)).onResponse(fetchResponse(SESSION, 0, 0));
        fetches.onFetch(APP, fetchRequest(SESSION, 1)).onResponse(fetchResponse(SESSION, 10, 5));
        fetches.onFetch(APP, fetchRequest(SESSION, 2, 15L)).onResponse(fetchResponse(SESSION, 15, 5));

        assertEquals(List.of(List.of(5, 20)), ledgerValues("delivered"));
    }

    @Test
    void keepsSeparateRangesForConsumersWithSameClientId() throws IOException {
        for (int i = 0; i < 10; i++) {
            fetch(APP, 10L * i, 10L * i, 10);
            fetch(APP, 500 + 10 * i, 500 + 10 * i, 10);
        }

        assertEquals(List.of(List.of(0, 100), List.of(500, 600)), ledgerValues("delivered"));
    }

    @Test
    void recordsStoredCommitsFromFetchedOffset() throws IOException {
        fetchCommittedOffset(APP, 100);
        fetch(APP, 100, 100, 10);
        commit(APP, 1, 110, Errors.NONE);
        commit(APP, 1, 120, Errors.NONE);
        commit(APP, 1, 130, Errors.ILLEGAL_GENERATION);

        assertEquals(List.of(List.of(100, 120)), ledgerValues("committed"));
    }

    @Test
    void startsAtFirstFetchIfGroupHasNoOffset() throws IOException {
        fetchCommittedOffset(APP, NO_OFFSET);
        fetch(APP, 50, 50, 10);
        fetchCommittedOffset(APP, NO_OFFSET);
        fetch(APP, 80, 80, 10);
        commit(APP, 2, 90, Errors.NONE);

        assertEquals(List.of(List.of(50, 90)), ledgerValues("committed"));
    }

    /** The fetch at offset 50 may come from another consumer that uses the same client ID without a group. */
    @Test
    void ignoresFirstFetchIfClientAlsoReadsWithoutGroup() throws IOException {
        fetch(APP, 0, 0, 10);
        fetchCommittedOffset(APP, NO_OFFSET);
        fetch(APP, 50, 50, 10);
        commit(APP, 1, 60, Errors.NONE);
        commit(APP, 1, 70, Errors.NONE);

        assertEquals(List.of(List.of(60, 70)), ledgerValues("committed"));
    }

    @Test
    void excludesRangesThatOtherClientsCommitted() throws IOException {
        fetchCommittedOffset(APP, 0);
        fetch(APP, 0, 0, 10);
        commit(APP, 1, 10, Errors.NONE);
        commit(ADMIN, NO_GENERATION, 500, Errors.NONE); // An operator resets the offset.
        commit(APP, 3, 510, Errors.NONE);
        fetchCommittedOffset(APP, 900); // A member that bypasses the proxy has committed.
        commit(APP, 5, 910, Errors.NONE);

        assertEquals(List.of(List.of(0, 10), List.of(500, 510), List.of(900, 910)), ledgerValues("committed"));
    }

    @Test
    void countsCommitWithoutResponseIfGroupResumesFromIt() throws IOException {
        fetchCommittedOffset(APP, 0);
        fetch(APP, 0, 0, 10);
        sendCommit(APP, 1, 50).onNoResponse();
        fetchCommittedOffset(APP, 50);
        sendCommit(APP, 1, 60).onNoResponse();
        fetchCommittedOffset(APP, 50);
        sendCommit(APP, 1, 70).onNoResponse();

        assertEquals(List.of(List.of(0, 50)), ledgerValues("committed"));
    }

    @Test
    void recordsCommitWithoutResponseAsIndeterminate() throws IOException {
        fetchCommittedOffset(APP, 0);
        fetch(APP, 0, 0, 10);
        commit(APP, 1, 10, Errors.NONE);
        sendCommit(APP, 1, 50).onNoResponse();

        assertEquals(List.of(List.of(10, 50)), ledgerValues("unanswered"));
    }

    /** Such a consumer has no generation. Its fetches distinguish it from an operator. */
    @Test
    void recordsCommitsWithManualAssignment() throws IOException {
        fetch(APP, 0, 0, 10);
        commit(APP, NO_GENERATION, 10, Errors.NONE);
        commit(APP, NO_GENERATION, 20, Errors.NONE);

        assertEquals(List.of(List.of(0, 20)), ledgerValues("committed"));
    }

    @Test
    void countsTransactionalOffsetsOnlyIfTransactionCommits() throws IOException {
        fetchCommittedOffset(APP, 0);
        for (boolean isCommitted : new boolean[] {true, false}) {
            commitInTransaction(isCommitted ? 10 : 20);
            Transaction transaction = transactions.getOrStart("x", 0, (short) 0);
            transactions.end(transaction, isCommitted ? Transaction.State.COMMITTED : Transaction.State.ABORTED);
            consumers.onTransactionEnd(transaction);
        }

        assertEquals(List.of(List.of(0, 10)), ledgerValues("committed"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, NO_GENERATION})
    void looksUpOffsetThatConsumerNeverFetched(int generation) throws IOException {
        setClusterOffset(100);
        fetch(APP, 200, 200, 20);
        commit(APP, generation, 220, Errors.NONE);

        assertEquals(List.of(List.of(100, 220)), ledgerValues("committed"));
    }

    @Test
    void looksUpOffsetBeforeTransactionalCommit() throws IOException {
        setClusterOffset(100);
        fetch(APP, 200, 200, 20);
        commitInTransaction(220);
        Transaction transaction = transactions.getOrStart("x", 0, (short) 0);
        transactions.end(transaction, Transaction.State.COMMITTED);
        consumers.onTransactionEnd(transaction);

        assertEquals(List.of(List.of(100, 220)), ledgerValues("committed"));
    }

    @Test
    void doesNotTreatFailedOffsetFetchAsNewGroup() throws IOException {
        setClusterOffset(100);
        fetchCommittedOffset(APP, NO_OFFSET, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        fetch(APP, 200, 200, 20);
        commit(APP, 1, 220, Errors.NONE);

        assertEquals(List.of(List.of(100, 220)), ledgerValues("committed"));
        assertEquals(List.of(), ledgerValues("began"));
    }

    @Test
    void startsAtFirstFetchIfLookupFindsNoOffset() throws IOException {
        fetchCommittedOffset(APP, NO_OFFSET, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        fetch(APP, 200, 200, 20);
        commit(APP, 1, 220, Errors.NONE);

        assertEquals(List.of(List.of(200, 220)), ledgerValues("committed"));
        assertEquals(List.of(200), ledgerValues("began"));
    }

    @Test
    void needsNoLookupForOrdinaryConsumerOrOperator() throws IOException {
        lookup.offsets = (group, partition) -> {
            throw new AssertionError("the lookup would delay the commit");
        };
        commit(ADMIN, NO_GENERATION, 100, Errors.UNKNOWN_MEMBER_ID);
        fetchCommittedOffset(APP, NO_OFFSET);
        fetch(APP, 200, 200, 20);
        commit(APP, 1, 210, Errors.NONE);
        commit(APP, 2, 220, Errors.NONE);

        assertEquals(List.of(List.of(200, 220)), ledgerValues("committed"));
    }

    /** The consumer stores its offsets outside Kafka, so it never fetches them. */
    @Test
    void looksUpOffsetAgainAfterMemberThatBypassesProxy() throws IOException {
        setClusterOffset(0);
        fetch(APP, 0, 0, 10);
        commit(APP, 1, 10, Errors.NONE);
        setClusterOffset(500);
        fetch(APP, 500, 500, 10);
        commit(APP, 3, 510, Errors.NONE);

        assertEquals(List.of(List.of(0, 10), List.of(500, 510)), ledgerValues("committed"));
    }

    @Test
    void recordsFailedLookup() throws IOException {
        denyLookups();
        fetch(APP, 200, 200, 30);
        commit(APP, 1, 220, Errors.NONE);
        commit(APP, 1, 230, Errors.NONE);

        assertEquals(List.of(List.of(0, 220)), ledgerValues("unanswered"));
        assertEquals(List.of("GroupAuthorizationException"), ledgerValues("lookupError"));
        assertEquals(List.of(List.of(220, 230)), ledgerValues("committed"));
    }

    /** The second lookup succeeds only if the first commit wasn't stored, because that commit overwrites the offset. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatsFailedLookupAfterIndeterminateCommit(boolean wasStored) throws IOException {
        denyLookups();
        fetch(APP, 200, 200, 30);
        commit(APP, 1, 220, Errors.COORDINATOR_NOT_AVAILABLE);
        setClusterOffset(wasStored ? 220 : 100);
        commit(APP, 1, 230, Errors.NONE);

        assertEquals(wasStored ? List.of(List.of(0, 220)) : List.of(), ledgerValues("unanswered"));
        assertEquals(List.of(List.of(wasStored ? 220 : 100, 230)), ledgerValues("committed"));
    }

    /** Without a rebalance, no other member can have moved the offset. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsPositionAfterFailedLookupUnlessGroupRebalanced(boolean hasRebalanced) throws IOException {
        denyLookups();
        fetchCommittedOffset(APP, 0);
        fetch(APP, 0, 0, 10);
        commit(APP, 1, 10, Errors.NONE);
        fetch(APP, 500, 500, 10);
        commit(APP, hasRebalanced ? 3 : 1, 510, Errors.NONE);

        assertEquals(hasRebalanced ? List.of(List.of(10, 510)) : List.of(), ledgerValues("unanswered"));
        assertEquals(List.of(List.of(0, hasRebalanced ? 10 : 510)), ledgerValues("committed"));
    }
}
