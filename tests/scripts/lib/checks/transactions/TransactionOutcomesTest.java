package scripts.lib.checks.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.log.PlantedPartition;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.core.util.Checksum;

/** Compares the transactions in a ledger with a log whose committed, aborted and open records are known. */
class TransactionOutcomesTest {
    private static final long PRODUCER = 7;

    @RegisterExtension
    final PlantedPartition cluster = new PlantedPartition();

    @TempDir
    Path directory;

    @BeforeEach
    void fillLog() {
        cluster.append("a");
        cluster.appendAborted("b");
        cluster.append("c");
    }

    private static String batch(String topic, Uuid topicId, long offset, String key) {
        long part = Checksum.of(UTF_8.encode(key));
        return "{'topic':'%s','topicId':'%s','partition':0,'offset':%s,'checksum':'%016x'}"
                .formatted(topic, topicId, offset, Checksum.combine(part, part));
    }

    private String batch(long offset, String key) {
        return batch("orders", cluster.topicId, offset, key);
    }

    private static String transaction(String result, String... batches) {
        return "{'transaction':'app','producerId':%s,'result':'%s','topics':['orders'],'batches':[%s]}"
                .formatted(PRODUCER, result, String.join(",", batches));
    }

    private Optional<TransactionVerdict> run(Predicate<String> isSelected, String... lines) throws Exception {
        Path ledger = Files.writeString(
                directory.resolve("ledger"), String.join("\n", lines).replace('\'', '"'));
        return TransactionCheck.run(ResultWriter.recordingIn(cluster.common), List.of(ledger.toFile()), isSelected);
    }

    /** Returns the result, followed by the kind and the offset of each anomaly. */
    private String check(String... lines) throws Exception {
        TransactionVerdict verdict = run(topic -> true, lines).orElseThrow();
        assertEquals(verdict.verdict(), cluster.events.remove(0).get("verdict"));
        return verdict.outcome().result()
                + verdict.outcome().findings().examples().stream()
                        .map(example -> " " + example.get("anomaly") + "@" + example.get("offset"))
                        .collect(Collectors.joining());
    }

    @Test
    void passesIfTheLogAgreesWithEachResult() throws Exception {
        assertEquals(
                "PASS",
                check(transaction("committed", batch(0, "a"), batch(2, "c")), transaction("aborted", batch(1, "b"))));
    }

    @ParameterizedTest
    @CsvSource({
        "committed, FAIL lostCommits@1 torn@0",
        "aborted, FAIL exposed@0 torn@0",
        "abandoned, FAIL exposed@0 torn@0",
        "unknown, FAIL torn@0"
    })
    void aPartlyVisibleTransactionFailsWhateverItsResultWas(String result, String expected) throws Exception {
        assertEquals(expected, check(transaction(result, batch(0, "a"), batch(1, "b"))));
    }

    @Test
    void anotherRecordAtTheSameOffsetIsNotPartOfTheTransaction() throws Exception {
        assertEquals("PASS", check(transaction("aborted", batch(0, "x")), transaction("committed", batch(1, "y"))));
    }

    @Test
    void comparesOnlyTheBatchesOfTheCurrentTopic() throws Exception {
        String deleted = transaction("aborted", batch("orders", Uuid.randomUuid(), 0, "a"));
        String elsewhere = transaction("aborted", batch("audit", Uuid.randomUuid(), 0, "a"));

        assertEquals("FAIL exposed@2", check(deleted, transaction("aborted", batch(2, "c")), elsewhere));
    }

    @Test
    void isIncompleteIfTheTopicWasRecreatedAfterTheRun() throws Exception {
        assertEquals("INCOMPLETE", check(transaction("committed", batch("orders", Uuid.randomUuid(), 0, "a"))));
    }

    @Test
    void isIncompleteIfALineIsMalformed() throws Exception {
        assertEquals("INCOMPLETE", check("{'transaction':'app','produ"));
    }

    @Test
    void givesNoVerdictIfTheSelectedTopicsHaveNoTransaction() throws Exception {
        assertEquals(Optional.empty(), run("audit"::equals, "{'client':1}", transaction("aborted", batch(0, "a"))));
    }

    @ParameterizedTest
    @CsvSource({"committed, INCOMPLETE", "aborted, INCOMPLETE", "abandoned, PASS", "unknown, PASS"})
    void requiresTheMarkerOnlyIfTheCoordinatorConfirmedTheEnd(String result, String expected) throws Exception {
        cluster.firstOpenOffset = 2;
        cluster.common.options.timeout = Duration.ZERO;

        assertEquals(expected, check(transaction(result, batch(2, "c"))));
    }

    @Test
    void anOpenBatchDoesNotCountAsAborted() throws Exception {
        cluster.firstOpenOffset = 2;

        assertEquals(
                "PASS",
                check(transaction("aborted", batch(1, "b")), transaction("unknown", batch(0, "a"), batch(2, "c"))));
    }

    /** The partition has an open transaction at offset 2, and the coordinator reports the given state and topic. */
    private String checkOpenTransaction(TransactionState state, String topic) throws Exception {
        cluster.firstOpenOffset = 2;
        cluster.admin.producers = List.of(producer(PRODUCER, 2), producer(PRODUCER + 1, 3));
        cluster.admin.transaction = new TransactionDescription(
                1, state, PRODUCER, 0, 60_000, OptionalLong.empty(), Set.of(new TopicPartition(topic, 0)));
        return check(transaction("unknown"));
    }

    private static ProducerState producer(long id, long firstOpenOffset) {
        return new ProducerState(id, 0, 0, 0, OptionalInt.empty(), OptionalLong.of(firstOpenOffset));
    }

    @ParameterizedTest
    @CsvSource({
        "ONGOING, orders, PASS",
        "PREPARE_COMMIT, audit, PASS",
        "ONGOING, audit, FAIL hanging@2",
        "COMPLETE_ABORT, orders, FAIL hanging@2"
    })
    void anOpenTransactionHangsIfNoMarkerWillArrive(TransactionState state, String topic, String expected)
            throws Exception {
        assertEquals(expected, checkOpenTransaction(state, topic));
    }

    @ParameterizedTest
    @CsvSource({"TRANSACTIONAL_ID_NOT_FOUND, FAIL hanging@2", "REQUEST_TIMED_OUT, INCOMPLETE"})
    void distinguishesAForgottenTransactionFromASilentCoordinator(Errors error, String expected) throws Exception {
        cluster.admin.failures.put("describeTransactions", error.exception());

        assertEquals(expected, checkOpenTransaction(TransactionState.ONGOING, "orders"));
    }

    @Test
    void aTransactionThatEndsDuringTheCheckDoesNotHang() throws Exception {
        cluster.admin.after.put("describeProducers", () -> cluster.admin.producers = List.of());

        assertEquals("PASS", checkOpenTransaction(TransactionState.COMPLETE_COMMIT, "orders"));
    }

    @Test
    void aCommittedTransactionWithoutAnyVisibleRecordFails() throws Exception {
        assertEquals("FAIL lostCommits@1", check(transaction("committed", batch(1, "b"))));
    }
}
