package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.record.internal.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/** What is noted of fetches and commits that pass: ranges of offsets, and only what a consumer's commit went past. */
class FetchTrackerTest {
    private static final Client APP = new Client("app", "");
    private static final Client ADMIN = new Client("admin", "");
    private static final int SESSION = 7;

    @TempDir
    Path folder;

    private LedgerLines lines;
    private FetchTracker fetches;
    private CommitTracker commits;
    private final Transactions transactions = new Transactions();
    private WitnessedConsumers consumers;

    @BeforeEach
    void begin() throws IOException {
        lines = new LedgerLines(folder.resolve("ledger"));
        Topics topics = new Topics(new KnownCluster(name -> "id of " + name, false));
        consumers = new WitnessedConsumers("run", lines, topics);
        fetches = new FetchTracker(topics, consumers);
        commits = new CommitTracker(topics, consumers, transactions);
    }

    /** Returns the lines that have a field, by what it says. */
    private List<Object> noted(String field) throws IOException {
        consumers.end();
        lines.close();
        List<Object> noted = new ArrayList<>();
        for (String line : Files.readAllLines(folder.resolve("ledger"))) {
            Map<String, Object> fields = JSON.std.mapFrom(line);
            if (fields.containsKey(field)) {
                noted.add(fields.get(field));
            }
        }
        return noted;
    }

    private static FetchRequestData request(int session, int epoch, Long... offset) {
        var partitions = Stream.of(offset)
                .map(o -> new FetchRequestData.FetchPartition().setPartition(0).setFetchOffset(o))
                .toList();
        var topic = new FetchRequestData.FetchTopic().setTopic("t").setPartitions(partitions);
        return new FetchRequestData()
                .setSessionId(session)
                .setSessionEpoch(epoch)
                .setTopics(partitions.isEmpty() ? List.of() : List.of(topic));
    }

    private static FetchResponseData answer(int session, long first, int records) {
        SimpleRecord[] written = IntStream.range(0, records)
                .mapToObj(n -> new SimpleRecord(("" + n).getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
        var data = new FetchResponseData.PartitionData()
                .setPartitionIndex(0)
                .setRecords(MemoryRecords.withRecords(first, Compression.NONE, written));
        return new FetchResponseData()
                .setSessionId(session)
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopic("t")
                        .setTopicId(Uuid.ZERO_UUID)
                        .setPartitions(List.of(data))));
    }

    private void fetch(Client client, long offset, long first, int records) {
        fetches.begin(client, request(0, -1, offset)).answered(answer(0, first, records));
    }

    private void tellOffset(Client client, long offset) {
        var partition = new OffsetFetchResponseData.OffsetFetchResponsePartition().setCommittedOffset(offset);
        var topic = new OffsetFetchResponseData.OffsetFetchResponseTopic()
                .setName("t")
                .setPartitions(List.of(partition));
        commits.begin(client, new OffsetFetchRequestData().setGroupId("g"))
                .answered(new OffsetFetchResponseData().setTopics(List.of(topic)));
    }

    private ResponseHandler commit(Client client, int generation, long offset) {
        var partition = new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(offset);
        return commits.begin(
                client,
                new OffsetCommitRequestData()
                        .setGroupId("g")
                        .setGenerationIdOrMemberEpoch(generation)
                        .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                .setName("t")
                                .setPartitions(List.of(partition)))));
    }

    private void commit(Client client, int generation, long offset, int error) {
        var told = new OffsetCommitResponseData.OffsetCommitResponsePartition().setErrorCode((short) error);
        commit(client, generation, offset)
                .answered(new OffsetCommitResponseData()
                        .setTopics(List.of(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                                .setName("t")
                                .setPartitions(List.of(told)))));
    }

    @Test
    void whatIsFetchedInOneGoIsOneRange() throws IOException {
        fetch(APP, 0, 0, 10);
        fetch(APP, 10, 10, 5);
        assertEquals(List.of(List.of(0, 15)), noted("delivered"));
    }

    /** A broker sends whole batches, and compaction leaves gaps: neither makes the range begin elsewhere. */
    @Test
    void aRangeBeginsWhereItWasAskedFor() throws IOException {
        fetch(APP, 3, 0, 10);
        fetch(APP, 10, 20, 5);
        assertEquals(List.of(List.of(3, 25)), noted("delivered"));
    }

    @Test
    void aSessionRemembersWhatARequestDoesNotName() throws IOException {
        fetches.begin(APP, request(0, 0, 5L)).answered(answer(SESSION, 0, 0));
        fetches.begin(APP, request(SESSION, 1)).answered(answer(SESSION, 10, 5));
        fetches.begin(APP, request(SESSION, 2, 15L)).answered(answer(SESSION, 15, 5));
        assertEquals(List.of(List.of(5, 20)), noted("delivered"));
    }

    @Test
    void severalConsumersOfOneNameHaveARangeEach() throws IOException {
        for (int n = 0; n < 10; n++) {
            fetch(APP, 10L * n, 10L * n, 10);
            fetch(APP, 500 + 10 * n, 500 + 10 * n, 10);
        }
        assertEquals(List.of(List.of(0, 100), List.of(500, 600)), noted("delivered"));
    }

    @Test
    void aGroupIsJudgedFromWhereItBegins() throws IOException {
        tellOffset(APP, 100);
        fetch(APP, 100, 100, 10);
        commit(APP, 1, 110, 0);
        commit(APP, 1, 120, 0);
        commit(APP, 1, 130, 22);
        assertEquals(List.of(List.of(100, 120)), noted("committed"));
    }

    @Test
    void aGroupWithoutAnOffsetBeginsWhereItFirstAsks() throws IOException {
        tellOffset(APP, -1);
        fetch(APP, 50, 50, 10);
        tellOffset(APP, -1);
        fetch(APP, 80, 80, 10);
        commit(APP, 2, 90, 0);
        assertEquals(List.of(List.of(50, 90)), noted("committed"));
    }

    /** Where it is then may be where another consumer of that name has begun. */
    @Test
    void aNameThatAlsoReadsWithoutAGroupSaysNothingOfItsBeginning() throws IOException {
        fetch(APP, 0, 0, 10);
        tellOffset(APP, -1);
        fetch(APP, 50, 50, 10);
        commit(APP, 1, 60, 0);
        commit(APP, 1, 70, 0);
        assertEquals(List.of(List.of(60, 70)), noted("committed"));
    }

    @Test
    void whatOthersCommitIsNoFaultOfTheConsumers() throws IOException {
        tellOffset(APP, 0);
        fetch(APP, 0, 0, 10);
        commit(APP, 1, 10, 0);
        commit(ADMIN, -1, 500, 0); // by hand
        commit(APP, 3, 510, 0);
        tellOffset(APP, 900); // by a member that does not pass here
        commit(APP, 5, 910, 0);
        assertEquals(List.of(List.of(0, 10), List.of(500, 510), List.of(900, 910)), noted("committed"));
    }

    /** It was stored, as the group is told when it goes on there. */
    @Test
    void aCommitWhoseAnswerIsLostCountsIfTheGroupGoesOnThere() throws IOException {
        tellOffset(APP, 0);
        fetch(APP, 0, 0, 10);
        commit(APP, 1, 50).unanswered();
        tellOffset(APP, 50);
        commit(APP, 1, 60).unanswered();
        tellOffset(APP, 50);
        commit(APP, 1, 70).unanswered();
        assertEquals(List.of(List.of(0, 50)), noted("committed"));
    }

    @Test
    void aCommitWhoseAnswerIsLostStaysUncertain() throws IOException {
        tellOffset(APP, 0);
        fetch(APP, 0, 0, 10);
        commit(APP, 1, 10, 0);
        commit(APP, 1, 50).unanswered();
        assertEquals(List.of(List.of(10, 50)), noted("unanswered"));
    }

    /** It has no generation either, and differs from an operator in that it reads. */
    @Test
    void aConsumerThatChoosesItsPartitionsIsJudged() throws IOException {
        fetch(APP, 0, 0, 10);
        commit(APP, -1, 10, 0);
        commit(APP, -1, 20, 0);
        assertEquals(List.of(List.of(10, 20)), noted("committed"));
    }

    @Test
    void aCommitInATransactionCountsWhenThatIsCommitted() throws IOException {
        tellOffset(APP, 0);
        for (boolean isCommitted : new boolean[] {true, false}) {
            var partition = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
                    .setCommittedOffset(isCommitted ? 10 : 20);
            commits.begin(
                            APP,
                            new TxnOffsetCommitRequestData()
                                    .setGroupId("g")
                                    .setTransactionalId("x")
                                    .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                                            .setName("t")
                                            .setPartitions(List.of(partition)))))
                    .answered(new TxnOffsetCommitResponseData()
                            .setTopics(List.of(new TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic()
                                    .setName("t")
                                    .setPartitions(List.of(
                                            new TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition())))));
            Transaction transaction = transactions.of("x", 0, (short) 0);
            transactions.end(transaction, isCommitted);
            consumers.endTransaction(transaction);
        }
        assertEquals(List.of(List.of(0, 10)), noted("committed"));
    }
}
