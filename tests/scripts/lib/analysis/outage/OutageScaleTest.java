package scripts.lib.analysis.outage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import org.junit.jupiter.api.*;
import scripts.lib.core.events.Event;
import support.CpuTime;

/** Finds an outage among 600,000 acknowledgements with 64 MB of heap: five million take half a gigabyte. */
@Order(13)
class OutageScaleTest {
    private static final int MESSAGES = 600_000;

    @Test
    void anAcknowledgementTakesSomeBytes() throws Exception {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OutageScaleTest.class.getName(),
                        "" + MESSAGES)
                .redirectErrorStream(true)
                .start();
        String out = new String(child.getInputStream().readAllBytes(), UTF_8);
        assertEquals("0 " + out, child.waitFor() + " 2998.0 of 3 partitions, 0 unattributed\n");
    }

    /** A day of failovers: each fault looks at the waits near it, and not at those of all others. */
    @Test
    void manyFaultsTakeAsLongAsTheyAreMany() {
        OutageStream stream = new OutageStream();
        for (int sent = 0; sent < 300_000; sent++) {
            if (sent % 1000 == 500) {
                stream.add(event(sent, "fault", Map.of("node", 1, "mode", "kill")));
            }
            if (sent % 1000 == 900) {
                stream.add(event(sent, "restored", Map.of("node", 1)));
            }
            stream.add(event(sent + 5, "ack", Map.of("topic", "t", "partition", sent % 3, "latencyUs", 5000)));
        }
        OutageFindings found = CpuTime.assertWithin(Duration.ofSeconds(15), () -> OutageAnalysis.of(stream));
        assertEquals(300, found.outages().size());
    }

    /** Sends a message each millisecond, which takes five; a node dies in the middle, for three seconds. */
    public static void main(String... args) {
        OutageStream stream = new OutageStream();
        int messages = Integer.parseInt(args[0]);
        int fault = messages / 2;
        for (int sent = 0; sent < messages; sent++) {
            if (sent == fault) {
                stream.add(event(sent, "fault", Map.of("node", 1, "mode", "kill")));
            }
            int at = sent < fault ? sent + 5 : Math.max(sent + 5, fault + 3000);
            stream.add(event(at, "ack", Map.of("topic", "t", "partition", sent % 3, "latencyUs", (at - sent) * 1000)));
        }
        OutageFindings found = OutageAnalysis.of(stream);
        Outage outage = found.outages().get(0);
        System.out.println(outage.worst().ms() + " of " + outage.partitions().size() + " partitions, "
                + found.unattributed().size() + " unattributed");
    }

    private static Event event(int ms, String type, Map<String, Object> fields) {
        Map<String, Object> event = new HashMap<>(fields);
        event.putAll(Map.of("ts", OutageEvents.time(ms), "source", "test", "type", type));
        return new Event(event);
    }
}
