package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import support.Ports;
import support.TestCluster;

/** Tests what happens when the witness process is killed while a client is connected. */
@Timeout(60)
class WitnessKillTest {
    /** The same command works again, because the port is free and the unfinished ledger is renamed. */
    @Tag("slow")
    @Test
    void disconnectsClientAndKeepsLedgerAfterRestart(@TempDir Path directory) throws Exception {
        int port = Ports.reserve();
        Path ledger = directory.resolve("ledger");

        try (WireBroker broker = new WireBroker()) {
            try (WitnessProcess witness = new WitnessProcess(broker, port, directory);
                    WireClient client = new WireClient("app", port)) {
                produce(client);
                TestCluster.await("the record", () -> Files.readString(ledger).contains("\"records\":"));

                witness.close();
                assertNull(client.readHeartbeat(), "the client must see a disconnect, so that it reconnects");
            }

            try (WitnessProcess restarted = new WitnessProcess(broker, port, directory);
                    WireClient client = new WireClient("app", port)) {
                produce(client);
                assertTrue(
                        restarted.output().contains("is from an earlier run, so it was kept as "), restarted.output());
            }
        }

        try (Stream<Path> files = Files.list(directory)) {
            List<Path> backups = files.filter(file -> file.toString().contains("ledger.before-"))
                    .toList();
            assertEquals(1, backups.size());
            assertTrue(Files.readString(backups.get(0)).contains("\"records\":"));
        }
    }

    private static void produce(WireClient client) throws Exception {
        client.sendRequest(ApiKeys.PRODUCE, WireClient.produceRequest(-1, new SimpleRecord(new byte[1])));
        client.readResponse();
    }
}
