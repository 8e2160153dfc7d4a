package scripts;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

/** Compares what resilient-producer notes with what a witness notes of it, also while nodes die. */
@Order(71)
@Tag("records")
class WitnessAgreementTest {
    private static final String TOPIC = "agreed";
    private static final int RUNS = 50;
    /** In each tenth run, a leader is killed. */
    private static final int WITH_FAULT = 10;

    @TempDir
    Path folder;

    @Tag("soak")
    @Test
    void ofFiftyRunsEachRecordIsNotedAlike() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "3");
        int records = 0;
        for (int run = 0; run < RUNS; run++) {
            Path own = folder.resolve("own-" + run), seen = folder.resolve("seen-" + run);
            boolean hasFault = run % WITH_FAULT == WITH_FAULT - 1;
            produce(own, seen, hasFault);
            Set<String> told = acknowledged(own);
            assertEquals(told, acknowledged(seen), "run " + run);
            records += told.size();
            if (hasFault) {
                TestCluster.healthy();
            }
        }
        assertEquals(RUNS * 300, records);
    }

    private static void produce(Path own, Path seen, boolean hasFault) throws Exception {
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        Upstream cluster = new Upstream(Cli.Common.nodes(common.bootstrapServer), common.client());
        try (WitnessLedger ledger = new WitnessLedger(seen, common);
                WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), cluster, ledger)) {
            CompletableFuture<TestCluster.Run> killed = CompletableFuture.completedFuture(null);
            if (hasFault) {
                killed = CompletableFuture.supplyAsync(() -> TestCluster.killNode("leader:" + TOPIC + "-0"));
            }
            String[] args = {"--topic", TOPIC, "--count", "300", "--rate", hasFault ? "100" : "1000"};
            TestCluster.Run sent = TestCluster.run(
                    ResilientProducer::run,
                    TestCluster.with(args, "-b", "localhost:" + proxy.port(), "--ledger", own.toString()));
            assertEquals(0, sent.code(), sent.toString());
            killed.join();
        }
    }

    /** Returns partition and offset of each record that was acknowledged. */
    private static Set<String> acknowledged(Path ledger) throws IOException {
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
