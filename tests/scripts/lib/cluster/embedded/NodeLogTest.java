package scripts.lib.cluster.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import scripts.Cluster;
import support.TestCluster;

/** Explains logs that come through a pipe. */
class NodeLogTest {
    private static final String FENCED = "[2026-12-20 10:00:02,123] INFO [QuorumController id=1] Fencing broker 2"
            + " because its session has timed out. (org.apache.kafka.controller.ReplicationControlManager)\r\n";

    private static TestCluster.Run explain(byte[] log) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(log));
        try {
            return TestCluster.run(Cluster::run, "logs", "-", "--explain");
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void aLogMayBePacked() throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(FENCED.getBytes(UTF_8));
        }
        for (byte[] log : new byte[][] {FENCED.getBytes(UTF_8), packed.toByteArray()}) {
            TestCluster.Run run = explain(log).exits(0);
            assertEquals(
                    "10:00:02.123 The session of broker 2 timed out.", run.out().strip());
        }
    }

    @Test
    void aTextWithoutAnythingKnownIsSaidToBeSo() {
        for (String text : new String[] {"GET /index.html 200\nGET /favicon.ico 404\n", ""}) {
            TestCluster.Run run = explain(text.getBytes(UTF_8)).exits(14);
            assertTrue(run.err().contains("Nothing recognized"), run.err());
            assertEquals("", run.out());
        }
    }

    @Test
    void aLogInWhichNothingChangedIsSaidToBeSo() {
        TestCluster.Run run = explain("[KafkaRaftServer nodeId=1] Kafka Server started".getBytes(UTF_8));
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.out().contains("no change of leaders"), run.out());
    }
}
