package scripts.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.ResilientProducer;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.util.Daemons;
import support.TestCluster;

/** Tests that the witness proxy and resilient-producer record the same acknowledgements, even if nodes are killed. */
@Tag("records")
class WitnessAgreementTest {
    private static final String TOPIC = "agreed";
    private static final int RUNS = 50;
    private static final int RECORDS_PER_RUN = 300;
    private static final int RUNS_PER_LEADER_KILL = 10;

    @TempDir
    Path directory;

    @Tag("nightly")
    @Test
    void bothLedgersAgreeWithAndWithoutALeaderKill() throws Exception {
        compareLedgers(2, 2);
    }

    @Tag("soak") // Repeats the comparison 50 times.
    @Test
    void bothLedgersListTheSameAcknowledgedRecords() throws Exception {
        compareLedgers(RUNS, RUNS_PER_LEADER_KILL);
    }

    private void compareLedgers(int runs, int runsPerLeaderKill) throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "3", "--if-not-exists");

        int totalRecords = 0;
        for (int run = 0; run < runs; run++) {
            Path producerLedger = directory.resolve("own-" + run);
            Path witnessLedger = directory.resolve("seen-" + run);
            boolean killsLeader = run % runsPerLeaderKill == runsPerLeaderKill - 1;

            produce(producerLedger, witnessLedger, killsLeader);

            Set<String> expected = acknowledgedRecords(producerLedger);
            assertEquals(expected, acknowledgedRecords(witnessLedger), "run " + run);
            totalRecords += expected.size();
            if (killsLeader) {
                TestCluster.healthy();
            }
        }

        assertEquals(runs * RECORDS_PER_RUN, totalRecords);
    }

    private static void produce(Path producerLedger, Path witnessLedger, boolean killsLeader) throws Exception {
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        Upstream upstream = new Upstream(Endpoint.parse(common.options.bootstrapServer), common.client());

        try (WitnessLedger ledger = new WitnessLedger(witnessLedger, common, common);
                WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), upstream, ledger)) {
            CompletableFuture<TestCluster.Run> kill = CompletableFuture.completedFuture(null);
            if (killsLeader) {
                kill = CompletableFuture.supplyAsync(
                        () -> TestCluster.killNode("leader:" + TOPIC + "-0"), Daemons.NEW_THREAD);
            }

            String rate = killsLeader ? "100" : "1000";
            String[] args = {"--topic", TOPIC, "--count", "" + RECORDS_PER_RUN, "--rate", rate};
            TestCluster.Run producerRun = TestCluster.run(
                    ResilientProducer::run,
                    TestCluster.with(args, "-b", "localhost:" + proxy.port(), "--ledger", producerLedger.toString()));
            assertEquals(Cli.OK, producerRun.code(), producerRun.toString());
            kill.join();
        }
    }

    /** Returns each acknowledged record as {@code partition:offset}. */
    private static Set<String> acknowledgedRecords(Path ledger) throws IOException {
        Set<String> acknowledged = new TreeSet<>();
        for (String text : Files.readAllLines(ledger)) {
            Map<String, Object> line = JSON.std.mapFrom(text);
            if (!(line.get("offset") instanceof Number offset)) {
                continue;
            }

            int count = (int) line.getOrDefault("count", 1);
            for (int i = 0; i < count; i++) {
                acknowledged.add(line.get("partition") + ":" + (offset.longValue() + i));
            }
        }
        return acknowledged;
    }
}
