package scripts.lib.analysis.outage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.core.events.Event;

/** Tests the outage analysis on large event streams, including its memory use. */
@Tag("slow")
class OutageScaleTest {
    private static final int RECORD_COUNT = 600_000;
    private static final int ACK_LATENCY_MS = 5;
    private static final int OUTAGE_MS = 3000;

    /** At this memory use per acknowledgement, five million acknowledgements need about half a gigabyte. */
    @Test
    void analyzes600000AcksWith64MbOfHeap() throws Exception {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OutageScaleTest.class.getName(),
                        String.valueOf(RECORD_COUNT))
                .redirectErrorStream(true)
                .start();

        String output = new String(child.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, child.waitFor(), output);
        assertEquals("2998.0 of 3 partitions, 0 unattributed\n", output);
    }

    /**
     * The analysis must examine only the stalls near each fault. It creates an object for each stall that it examines,
     * so the allocated memory measures its work regardless of the machine's speed. A run that is twenty times as long
     * then takes twenty times the work, and not four hundred times.
     */
    @Test
    void examinesOnlyTheStallsNearEachFault() {
        // The first analysis in a JVM also loads classes, which would make the short run look expensive.
        bytesAllocatedByAnalysis(1);

        long shortRunBytes = bytesAllocatedByAnalysis(50);
        long longRunBytes = bytesAllocatedByAnalysis(1000);

        assertTrue(
                longRunBytes < 30 * shortRunBytes,
                "50 faults allocated " + shortRunBytes + " bytes, but 1,000 faults allocated " + longRunBytes);
    }

    /** Analyzes a run with a fault every ten seconds, each of which stalls all partitions. */
    private static long bytesAllocatedByAnalysis(int faultCount) {
        int faultIntervalMs = 10_000;
        int faultMs = 2000;
        RunEvidence evidence = new RunEvidence();
        for (int sentMs = 0; sentMs < faultCount * faultIntervalMs; sentMs += 100) {
            int phaseMs = sentMs % faultIntervalMs;
            if (phaseMs == faultMs) {
                evidence.add("", killEvent(sentMs));
            }
            if (phaseMs == faultMs + 2 * OUTAGE_MS) {
                evidence.add("", event(sentMs, "restored", Map.of("node", 1)));
            }
            int waitMs = phaseMs < faultMs ? 0 : faultMs + OUTAGE_MS - phaseMs;
            evidence.add("", ackEvent(sentMs, sentMs + Math.max(ACK_LATENCY_MS, waitMs)));
        }

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytesBefore = threads.getCurrentThreadAllocatedBytes();
        OutageFindings findings = new OutageAnalysis(evidence).findings;
        long bytes = threads.getCurrentThreadAllocatedBytes() - bytesBefore;

        assertEquals(faultCount, findings.outages().size());
        assertEquals(3, findings.outages().getLast().partitions().size());
        return bytes;
    }

    /** Runs in the child JVM. It analyzes a run with one record per millisecond and one outage halfway through. */
    public static void main(String... args) {
        int recordCount = Integer.parseInt(args[0]);
        int faultMs = recordCount / 2;

        RunEvidence evidence = new RunEvidence();
        for (int sentMs = 0; sentMs < recordCount; sentMs++) {
            if (sentMs == faultMs) {
                evidence.add("", killEvent(sentMs));
            }
            int normalAckMs = sentMs + ACK_LATENCY_MS;
            int ackMs = sentMs < faultMs ? normalAckMs : Math.max(normalAckMs, faultMs + OUTAGE_MS);
            evidence.add("", ackEvent(sentMs, ackMs));
        }

        OutageFindings findings = new OutageAnalysis(evidence).findings;
        Outage outage = findings.outages().get(0);
        System.out.println(outage.worst().ms() + " of " + outage.partitions().size() + " partitions, "
                + findings.unattributed().size() + " unattributed");
    }

    private static Event killEvent(int timeMs) {
        return event(timeMs, "fault", Map.of("node", 1, "mode", "kill"));
    }

    private static Event ackEvent(int sentMs, int ackMs) {
        return event(ackMs, "ack", Map.of("topic", "t", "partition", sentMs % 3, "latencyUs", (ackMs - sentMs) * 1000));
    }

    private static Event event(int timeMs, String type, Map<String, Object> fields) {
        Map<String, Object> event = new HashMap<>(fields);
        event.putAll(Map.of("ts", OutageEvents.time(timeMs), "source", "test", "type", type));
        return new Event(event);
    }
}
