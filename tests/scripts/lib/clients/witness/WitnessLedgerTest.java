package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Witness;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

/** Tests what is noted of transactions and topics, and what is said where there is nothing to note. */
class WitnessLedgerTest {
    private static final Client APP = new Client("app", "");
    private static final TopicIncarnation TOPIC = new TopicIncarnation("t", "id");

    @TempDir
    Path folder;

    private static Batch batch() {
        return new Batch(TOPIC, 0, (short) -1, new ProducerSequence(1, (short) 0, 0), new long[] {7}, new long[] {0});
    }

    /** A producer that begins anew has aborted what was open, unless the answer to its commit got lost. */
    @ParameterizedTest
    @CsvSource({"true, indeterminate", "false, failed"})
    void whatWasBeingCommittedMayBeThere(boolean isCommitting, String outcome) throws Exception {
        List<Map<String, Object>> events = new CopyOnWriteArrayList<>();
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), events::add, List.of());
        try (WitnessLedger ledger = new WitnessLedger(folder.resolve("ledger"), common)) {
            ledger.tell(ledger.send(APP, batch(), "x"), Outcome.of((short) 0, 0));
            if (isCommitting) {
                ledger.mayCommit(ledger.transactions.of("x", 1, (short) 0));
            }
            for (Transaction open : ledger.transactions.abortedBy("x", 1, (short) 1)) {
                ledger.end(open, false);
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

    /** Who asks may want it made, and the brokers may not make any: then somebody else did. */
    @ParameterizedTest
    @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
    void aTopicThatAQuestionHasMadeIsKnown(boolean makesTopics, boolean brokersDo, boolean isMade) {
        Topics topics = new Topics(new KnownCluster(name -> null, brokersDo));
        topics.learn(metadata(Errors.UNKNOWN_TOPIC_OR_PARTITION, Uuid.ZERO_UUID), makesTopics);
        assertFalse(topics.isMadeByAsking(topics.topic("t", Uuid.ZERO_UUID)));
        topics.learn(metadata(Errors.NONE, Uuid.ONE_UUID), makesTopics);
        assertEquals(isMade, topics.isMadeByAsking(topics.topic("t", Uuid.ONE_UUID)));
    }

    @Test
    void aClientThatSendsNothingIsToldWhatItDidInstead() throws Exception {
        try (var wire = new WireFixture()) {
            String nobody = wire.proxy.whyNothing();
            assertTrue(nobody.contains("$KAFKA_BOOTSTRAP, here localhost:" + wire.proxy.port()), nobody);
            try (var client = wire.client("app")) {
                client.ask(ApiKeys.METADATA);
                client.answer();
            }
            String idle = wire.proxy.whyNothing();
            assertTrue(idle.startsWith("Clients connected (app), but sent no record"), idle);
        }
    }

    /** Its broker says nothing and closes the connection, and the client tells its user no more. */
    @Test
    void aClientThatIsTooOldIsToldSo() throws Exception {
        try (var wire = new WireFixture();
                var client = wire.client("old")) {
            ByteBuffer produce = ByteBuffer.allocate(10).putShort(ApiKeys.PRODUCE.id);
            produce.putShort((short) 2).putInt(1).putShort((short) -1);
            WireClient.send(client.socket, produce.flip());
            assertThrows(IOException.class, client::answer);
            String old = wire.proxy.whyNothing();
            assertTrue(old.startsWith("A client is too old: it asks for Produce in version 2 (3 or newer)"), old);
        }
    }

    @Test
    void aLedgerThatCannotBeWrittenIsNamed() throws Exception {
        Path file = folder.resolve("missing/ledger");
        try (WireBroker broker = new WireBroker()) {
            broker.prepare();
            String[] args = {"-b", "localhost:" + broker.port(), "--ledger", "" + file, "--", "true"};
            TestCluster.Run run = TestCluster.run(Witness::run, args);
            assertEquals(2, run.code(), run.toString());
            assertEquals("Cannot write --ledger " + file + ": no such file; name another file.\n", run.err());
        }
    }

    /** What was there before and is no file, such as a device or a link, stays. */
    @Test
    void aWitnessThatCannotBeginLeavesNoFile() throws Exception {
        Path file = folder.resolve("ledger");
        Path link = Files.createSymbolicLink(folder.resolve("link"), Files.createFile(folder.resolve("target")));
        try (WireBroker broker = new WireBroker()) {
            broker.prepare();
            for (Path ledger : List.of(file, link)) {
                String[] args = {"-b", "localhost:" + broker.port(), "--ledger", "" + ledger, "--", "no-such-program"};
                TestCluster.Run run = TestCluster.run(Witness::run, args);
                assertEquals(2, run.code(), run.toString());
            }
        }
        assertFalse(Files.exists(file));
        assertTrue(Files.isSymbolicLink(link));
    }
}
