package scripts.lib.cluster.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import scripts.Cluster;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Tests {@code cluster logs --explain} with a log on stdin. */
@Isolated("It replaces System.in.")
class NodeLogTest {
    private static final String FENCING_LINE = "[2026-12-20 10:00:02,123] INFO [QuorumController id=1] Fencing broker 2"
            + " because its session has timed out. (org.apache.kafka.controller.ReplicationControlManager)\r\n";

    private static TestCluster.Run explain(byte[] log) {
        InputStream originalStdin = System.in;
        System.setIn(new ByteArrayInputStream(log));
        try {
            return TestCluster.run(Cluster::run, "logs", "-", "--explain");
        } finally {
            System.setIn(originalStdin);
        }
    }

    @Test
    void readsPlainAndGzippedLogs() throws IOException {
        ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(gzipped)) {
            out.write(FENCING_LINE.getBytes(UTF_8));
        }

        for (byte[] log : new byte[][] {FENCING_LINE.getBytes(UTF_8), gzipped.toByteArray()}) {
            TestCluster.Run run = explain(log).exits(Cli.OK);
            assertEquals("10:00:02.123 Broker 2's session timed out.", run.out().strip());
        }
    }

    @Test
    void reportsInputWithoutRecognizedLines() {
        for (String text : new String[] {"GET /index.html 200\nGET /favicon.ico 404\n", ""}) {
            TestCluster.Run run = explain(text.getBytes(UTF_8)).exits(Cli.INCOMPLETE);

            assertTrue(run.err().contains("The log has no recognizable lines"), run.err());
            assertEquals("", run.out());
        }
    }

    @Test
    void reportsALogWithoutChanges() {
        TestCluster.Run run = explain("[KafkaRaftServer nodeId=1] Kafka Server started".getBytes(UTF_8));

        assertEquals(Cli.OK, run.code(), run.toString());
        assertTrue(
                run.out().contains("doesn't show any controller elections, fenced brokers, leader changes"), run.out());
    }
}
