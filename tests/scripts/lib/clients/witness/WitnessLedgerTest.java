package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Witness;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

/** Tests how the ledger handles transactions and auto-created topics, and how an empty ledger is explained. */
class WitnessLedgerTest {
    private static final Client APP = new Client("app", "");
    private static final TopicIncarnation TOPIC = new TopicIncarnation("t", "id");

    @TempDir
    Path directory;

    private static Batch batch() {
        long[] checksums = {7};
        return new Batch(
                TOPIC, 0, (short) -1, new ProducerSequence(1, (short) 0, 0), checksums, checksums, new long[] {0});
    }

    /** A new producer epoch aborts the open transaction, unless a commit was requested and its response was lost. */
    @ParameterizedTest
    @CsvSource({"true, indeterminate", "false, failed"})
    void fencedTransactionIsIndeterminateOnlyIfCommitWasRequested(boolean isCommitRequested, String outcome)
            throws Exception {
        List<Map<String, Object>> events = new CopyOnWriteArrayList<>();
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), events::add, List.of());

        try (WitnessLedger ledger = new WitnessLedger(directory.resolve("ledger"), common, common)) {
            ledger.recordOutcome(ledger.recordSend(APP, batch(), "x"), Outcome.of(Errors.NONE.code(), 0));
            if (isCommitRequested) {
                ledger.recordCommitRequest(ledger.transactions.getOrStart("x", 1, (short) 0));
            }
            for (Transaction open : ledger.transactions.abortedBy("x", 1, (short) 1)) {
                ledger.endTransaction(open, Transaction.State.ABORTED);
            }
        }

        assertEquals(
                List.of(outcome),
                TestCluster.ofType(events, "send-error").stream()
                        .map(event -> event.get("outcome"))
                        .toList());
    }

    private static MetadataResponseData metadata(Errors error, Uuid id) {
        MetadataResponseData metadata = new MetadataResponseData();
        metadata.topics()
                .add(new MetadataResponseTopic()
                        .setName("t")
                        .setErrorCode(error.code())
                        .setTopicId(id));
        return metadata;
    }

    /** If the request or the brokers disallow auto-creation, another client must have created the topic. */
    @ParameterizedTest
    @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
    void detectsAutoCreatedTopic(boolean requestAllows, boolean brokersAllow, boolean expected) {
        Topics topics = new Topics(new StubMetadataLookup(name -> null, brokersAllow));

        topics.onMetadata(metadata(Errors.UNKNOWN_TOPIC_OR_PARTITION, Uuid.ZERO_UUID), requestAllows);
        assertFalse(topics.wasAutoCreated(topics.resolve("t", Uuid.ZERO_UUID)));

        topics.onMetadata(metadata(Errors.NONE, Uuid.ONE_UUID), requestAllows);
        assertEquals(expected, topics.wasAutoCreated(topics.resolve("t", Uuid.ONE_UUID)));
    }

    @Test
    void explainsEmptyLedgerForMissingOrIdleClient() throws Exception {
        try (var wire = new WireFixture()) {
            String noClientReason = wire.proxy.explainEmptyLedger();
            assertTrue(
                    noClientReason.contains("connect to localhost:" + wire.proxy.port()
                            + ". The program can get this address from $KAFKA_BOOTSTRAP"),
                    noClientReason);

            try (var client = wire.client("app")) {
                client.sendRequest(ApiKeys.METADATA);
                client.readResponse();
            }
            String idleClientReason = wire.proxy.explainEmptyLedger();
            assertTrue(
                    idleClientReason.startsWith("Clients connected (app), but they didn't send any records"),
                    idleClientReason);
        }
    }

    /** The broker closes the connection without an error, so the client can't tell its user the reason. */
    @Test
    void explainsEmptyLedgerForOutdatedClient() throws Exception {
        try (var wire = new WireFixture();
                var client = wire.client("old")) {
            ByteBuffer produce = ByteBuffer.allocate(10).putShort(ApiKeys.PRODUCE.id);
            produce.putShort((short) 2).putInt(1).putShort((short) -1);
            WireClient.sendFrame(client.socket, produce.flip());

            assertThrows(IOException.class, client::readResponse);
            String reason = wire.proxy.explainEmptyLedger();
            assertTrue(
                    reason.startsWith("A client is too old. It sent requests that Kafka 4 and the witness proxy no"
                            + " longer support: Produce version 2 (the minimum is 3)"),
                    reason);
        }
    }

    @Test
    void reportsUnwritableLedger() throws Exception {
        Path file = directory.resolve("missing/ledger");

        try (WireBroker broker = new WireBroker()) {
            broker.warmUp();
            String[] args = {"-b", "localhost:" + broker.port(), "--ledger", "" + file, "--", "true"};

            TestCluster.Run run = TestCluster.run(Witness::run, args);
            assertEquals(Cli.USAGE, run.code(), run.toString());
            assertEquals("Cannot write --ledger " + file + ": no such file. Choose another file.\n", run.err());
        }
    }

    /** The script deletes its empty ledger, but not a symbolic link or a device that --ledger names. */
    @Test
    void deletesEmptyLedgerIfProgramCannotStart() throws Exception {
        Path file = directory.resolve("ledger");
        Path link = Files.createSymbolicLink(directory.resolve("link"), Files.createFile(directory.resolve("target")));

        try (WireBroker broker = new WireBroker()) {
            broker.warmUp();
            for (Path ledger : List.of(file, link)) {
                String[] args = {"-b", "localhost:" + broker.port(), "--ledger", "" + ledger, "--", "no-such-program"};

                TestCluster.Run run = TestCluster.run(Witness::run, args);
                assertEquals(Cli.USAGE, run.code(), run.toString());
            }
        }

        assertFalse(Files.exists(file));
        assertTrue(Files.isSymbolicLink(link));
    }
}
