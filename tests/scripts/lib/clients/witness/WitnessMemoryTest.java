package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import support.Ports;

/**
 * Sends memory-intensive traffic to a witness process with a small heap. The process exits if it runs out of memory.
 */
@Tag("slow")
@Timeout(180)
class WitnessMemoryTest {
    /** The client counts as blocked if it can't write for this long. */
    private static final long BLOCKED_NANOS = 5_000_000_000L;

    private final WireBroker broker = new WireBroker();
    private WitnessProcess witness;
    private int port;

    WitnessMemoryTest() throws Exception {}

    @BeforeEach
    void startWitness(@TempDir Path directory) throws Exception {
        port = Ports.reserve();
        witness = new WitnessProcess(broker, port, directory, "-Xmx192m", "-XX:+ExitOnOutOfMemoryError");
    }

    /** After each test, the proxy must still serve other clients. */
    @AfterEach
    void assertStillServesOtherClients() throws Exception {
        try (WireClient client = new WireClient("other", port)) {
            client.sendRequest(ApiKeys.HEARTBEAT);
            assertEquals("1 NONE", client.readHeartbeat());
        } finally {
            witness.close();
            broker.close();
        }
    }

    @Tag("soak") // The requests are very large.
    @Test
    void handlesRequestsOf90Megabytes() throws Exception {
        try (WireClient client = new WireClient("large", port)) {
            for (int i = 0; i < 3; i++) {
                client.sendRequest(
                        ApiKeys.PRODUCE, WireClient.produceRequest(-1, new SimpleRecord(new byte[90 << 20])));
                client.readResponse();
            }
        }
    }

    @Tag("soak") // The input has two million records.
    @Test
    void handlesTwoMillionUnacknowledgedRecords() throws Exception {
        try (WireClient client = new WireClient("unheard", port)) {
            for (int batch = 0; batch < 1_000; batch++) {
                int firstValue = 2_000 * batch;
                SimpleRecord[] records = IntStream.range(firstValue, firstValue + 2_000)
                        .mapToObj(i -> new SimpleRecord(("" + i).getBytes(StandardCharsets.UTF_8)))
                        .toArray(SimpleRecord[]::new);
                client.sendRequest(ApiKeys.PRODUCE, WireClient.produceRequest(0, records));
            }

            client.sendRequest(ApiKeys.HEARTBEAT);
            assertEquals("1001 NONE", client.readHeartbeat());
        }
    }

    /** The proxy must apply backpressure like a broker, instead of buffering an unlimited number of requests. */
    @Test
    void blocksClientThatNeverReadsResponses() throws Exception {
        // Each 14-byte frame is an ApiVersions request with version 0, correlation ID 1 and no client ID.
        ByteBuffer requests = ByteBuffer.allocate(14 * 4_096);
        while (requests.hasRemaining()) {
            requests.putInt(10)
                    .putShort(ApiKeys.API_VERSIONS.id)
                    .putShort((short) 0)
                    .putInt(1)
                    .putShort((short) -1);
        }

        try (SocketChannel client = SocketChannel.open(new InetSocketAddress("localhost", port))) {
            client.configureBlocking(false);
            long lastWriteNanos = System.nanoTime();
            while (System.nanoTime() - lastWriteNanos < BLOCKED_NANOS) {
                if (!requests.hasRemaining()) {
                    requests.clear();
                }
                if (client.write(requests) > 0) {
                    lastWriteNanos = System.nanoTime();
                } else {
                    Thread.sleep(10);
                }
            }
        }
    }
}
