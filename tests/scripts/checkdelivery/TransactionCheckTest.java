package scripts.checkdelivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CheckDelivery;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.NodeClient;
import support.TestCluster;

/** Tests the check of transactions on the current Kafka version, which no longer tears them without help. */
@Tag("records")
class TransactionCheckTest {
    private static final String TOPIC = "atomic";
    private static final int TIMEOUT_MS = 30_000;

    @TempDir
    Path directory;

    private Path ledgerFile;
    private Cli.Common common;

    private interface Program {
        void run(KafkaProducer<String, String> producer) throws Exception;
    }

    @BeforeAll
    static void createTopic() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "2");
    }

    @BeforeEach
    void connect() {
        ledgerFile = directory.resolve("ledger.jsonl");
        common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
    }

    @Test
    void committedAndAbortedTransactionsPassUnlessTheLogDisagrees() throws Exception {
        witness("clean", producer -> {
            write(producer, "committed");
            producer.commitTransaction();
            write(producer, "aborted");
            producer.abortTransaction();
        });
        assertEquals(List.of(2, 1, 0, 0, 0, 0), check(Cli.OK));

        // The log can't be changed, so the ledger is made to claim that both batches were one transaction.
        List<String> lines = new ArrayList<>(Files.readAllLines(ledgerFile));
        List<String> transactions = lines.stream()
                .filter(line -> line.startsWith("{\"transaction\""))
                .toList();
        lines.removeAll(transactions);
        String abortedBatch = transactions.get(1).replaceFirst(".*\"batches\":\\[(.*)]}", "$1");
        String merged = transactions.get(0).replaceFirst("]}$", "," + abortedBatch + "]}");

        for (var claim : Map.of(
                        "committed",
                        List.of(1, 1, 1, 0, 1, 0),
                        "aborted",
                        List.of(1, 0, 0, 1, 1, 0),
                        "unknown",
                        List.of(1, 0, 0, 0, 1, 0))
                .entrySet()) {
            String line = merged.replace("\"committed\"", '"' + claim.getKey() + '"');
            Files.write(
                    ledgerFile, Stream.concat(lines.stream(), Stream.of(line)).toList());
            assertEquals(claim.getValue(), check(Cli.ANOMALY), claim.getKey());
        }
    }

    @Test
    void recordsOfATransactionThatTheClientNeverCommittedMustStayInvisible() throws Exception {
        witness("abandoned", producer -> {
            write(producer, "committed");
            producer.commitTransaction();
            write(producer, "half");
        });
        assertEquals(List.of(2, 1, 0, 0, 0, 0), check(Cli.OK), "an open transaction isn't a hanging one");

        commitBehindTheClientsBack("abandoned");

        assertEquals(List.of(2, 1, 0, 1, 0, 0), check(Cli.ANOMALY));
    }

    private void witness(String transactionalId, Program program) throws Exception {
        Upstream upstream = new Upstream(Endpoint.parse(common.options.bootstrapServer), common.client());
        try (WitnessLedger ledger = new WitnessLedger(ledgerFile, common, common)) {
            WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), upstream, ledger);
            Map<String, Object> settings = Map.of(
                    "bootstrap.servers",
                    "localhost:" + proxy.port(),
                    "transactional.id",
                    transactionalId,
                    "transaction.timeout.ms",
                    600_000);
            var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
            try {
                producer.initTransactions();
                program.run(producer);
            } finally {
                // With a timeout, the producer would abort its open transaction.
                producer.close(Duration.ZERO);
                proxy.awaitClients(TestCluster.PATIENCE);
                proxy.close();
            }
        }
    }

    private static void write(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, 0, "key", value)).get();
    }

    /** This has the same effect as an earlier commit request that arrives late. */
    private void commitBehindTheClientsBack(String transactionalId) throws Exception {
        try (Admin admin = TestCluster.admin()) {
            TransactionDescription open = admin.describeTransactions(List.of(transactionalId))
                    .description(transactionalId)
                    .get();
            Node coordinator = admin.describeCluster().nodes().get().stream()
                    .filter(node -> node.id() == open.coordinatorId())
                    .findFirst()
                    .orElseThrow();
            EndTxnRequestData commit = new EndTxnRequestData()
                    .setTransactionalId(transactionalId)
                    .setProducerId(open.producerId())
                    .setProducerEpoch((short) open.producerEpoch())
                    .setCommitted(true);
            try (NodeClient client = new NodeClient(common.clients(), coordinator)) {
                assertEquals(
                        Errors.NONE,
                        ((EndTxnResponse) client.send(new EndTxnRequest.Builder(commit, true), TIMEOUT_MS)).error());
            }

            TestCluster.await(
                    "the commit markers",
                    () -> admin.describeTransactions(List.of(transactionalId))
                                    .description(transactionalId)
                                    .get()
                                    .state()
                            == TransactionState.COMPLETE_COMMIT);
        }
    }

    private List<Object> check(int expectedExitCode) throws Exception {
        Map<String, Object> verdict = TestCluster.run(CheckDelivery::run, ledgerFile.toString(), "--json")
                .exits(expectedExitCode)
                .event("transaction-verdict");
        return Stream.of("transactions", "committed", "lostCommits", "exposed", "torn", "hanging")
                .map(verdict::get)
                .toList();
    }
}
