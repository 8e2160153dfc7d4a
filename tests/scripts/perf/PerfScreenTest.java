package scripts.perf;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.PerfTest;
import support.Terminal;
import support.TestCluster;

/** Tests what perf shows on a terminal with 80 columns. */
@Tag("faults")
class PerfScreenTest {
    private static final String TOPIC = "perf-screen";

    @Test
    void summaryAndLatencyTableFit() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC);
        String[] args = {"--topic=" + TOPIC, "--num-records=100", "--throughput=-1", "--record-size=100"};

        try (Terminal terminal = Terminal.of(80, "NO_COLOR=", "", PerfTest.class, args)) {
            terminal.await("the exit code", TestCluster.PATIENCE, text -> text.contains("EXIT "));

            // If the terminal had to wrap the summary, its lines wouldn't end after a comma.
            String text = terminal.lines();
            assertTrue(
                    text.replace(",\n", ", ")
                            .lines()
                            .anyMatch(line -> line.matches("100 records sent, .* ms 99\\.9th\\.")),
                    text);
            assertTrue(text.lines().anyMatch(line -> line.matches("latency, ms +count +avg .* max")), text);
            assertTrue(text.lines().anyMatch(line -> line.startsWith("service ") && line.length() < 80), text);
        } finally {
            TestCluster.deleteTopics(List.of(TOPIC));
        }
    }
}
