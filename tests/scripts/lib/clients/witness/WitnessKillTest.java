package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import support.TestCluster;

/** Kills a witness while a client works. */
@Timeout(60)
class WitnessKillTest {
    /** The next one takes the same command: its port is free, and what clients were promised before is kept. */
    @Test
    void itsClientIsDisconnectedAndTheNextOneWorks(@TempDir Path folder) throws Exception {
        int port = WitnessProcess.freePort();
        Path ledger = folder.resolve("ledger");
        try (WireBroker broker = new WireBroker()) {
            try (WitnessProcess witness = new WitnessProcess(broker, port, folder);
                    WireClient client = new WireClient("app", port)) {
                produce(client);
                TestCluster.await("the record", () -> Files.readString(ledger).contains("\"records\":"));
                witness.close();
                assertNull(client.heartbeat(), "the client has to know, to connect again");
            }
            try (WitnessProcess next = new WitnessProcess(broker, port, folder);
                    WireClient client = new WireClient("app", port)) {
                produce(client);
                assertTrue(next.text().contains("its witness was killed or still runs: kept as "), next.text());
            }
        }
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> kept = files.filter(file -> file.toString().contains("ledger.before-"))
                    .toList();
            assertEquals(1, kept.size());
            assertTrue(Files.readString(kept.get(0)).contains("\"records\":"));
        }
    }

    private static void produce(WireClient client) throws Exception {
        client.ask(ApiKeys.PRODUCE, WireClient.produce(-1, new SimpleRecord(new byte[1])));
        client.answer();
    }
}
