package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import java.net.*;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/** Sends a witness with a small heap whatever takes memory. It ends at once if that is not enough. */
@Tag("soak")
@Timeout(180)
class WitnessMemoryTest {
    private final WireBroker broker = new WireBroker();
    private WitnessProcess witness;
    private int port;

    WitnessMemoryTest() throws Exception {}

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        port = WitnessProcess.freePort();
        witness = new WitnessProcess(broker, port, folder, "-Xmx192m", "-XX:+ExitOnOutOfMemoryError");
    }

    /** Whatever the test has sent, the witness still works for others. */
    @AfterEach
    void others() throws Exception {
        try (WireClient client = new WireClient("other", port)) {
            client.ask(ApiKeys.HEARTBEAT);
            assertEquals("1 NONE", client.heartbeat());
        } finally {
            witness.close();
            broker.close();
        }
    }

    @Test
    void messagesOf90MB() throws Exception {
        try (WireClient client = new WireClient("large", port)) {
            for (int n = 0; n < 3; n++) {
                client.ask(ApiKeys.PRODUCE, WireClient.produce(-1, new SimpleRecord(new byte[90 << 20])));
                client.answer();
            }
        }
    }

    @Test
    void twoMillionRecordsThatAreNeverAcknowledged() throws Exception {
        try (WireClient client = new WireClient("unheard", port)) {
            for (int batch = 0; batch < 1_000; batch++) {
                int first = 2_000 * batch;
                client.ask(
                        ApiKeys.PRODUCE,
                        WireClient.produce(
                                0,
                                IntStream.range(first, first + 2_000)
                                        .mapToObj(n -> new SimpleRecord(("" + n).getBytes(StandardCharsets.UTF_8)))
                                        .toArray(SimpleRecord[]::new)));
            }
            client.ask(ApiKeys.HEARTBEAT);
            assertEquals("1001 NONE", client.heartbeat());
        }
    }

    /** It is held up, as it would be by a broker, instead of being given memory. */
    @Test
    void aClientThatNeverReadsItsAnswers() throws Exception {
        ByteBuffer request = ByteBuffer.allocate(14 * 4_096);
        while (request.hasRemaining()) {
            request.putInt(10)
                    .putShort(ApiKeys.API_VERSIONS.id)
                    .putShort((short) 0)
                    .putInt(1)
                    .putShort((short) -1);
        }
        try (SocketChannel client = SocketChannel.open(new InetSocketAddress("localhost", port))) {
            client.configureBlocking(false);
            long lastWritten = System.nanoTime();
            while (System.nanoTime() - lastWritten < 5_000_000_000L) {
                if (!request.hasRemaining()) {
                    request.clear();
                }
                if (client.write(request) > 0) {
                    lastWritten = System.nanoTime();
                } else {
                    Thread.sleep(10);
                }
            }
        }
    }
}
