package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Outages;
import support.TestCluster;

/** A load test on another cluster says nothing about a fault. */
class SeparateClustersTest {
    private static final String EVENTS = """
        {"ts":"2027-01-05T00:00:03Z","source":"kill-node","type":"fault","node":1,"mode":"kill","clusterId":"a"}
        {"ts":"2027-01-05T00:00:09Z","source":"perf","type":"perf-window","records":90,"recordsPerSec":10,\
        "mbPerSec":0,"avgMs":2,"maxMs":5,"ms":9000,"run":"r","recordsStalls":true,"clusterId":"%s"}
        """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"a, 0", "b, 2"})
    void outagesRefusesTheEventsOfTwoClusters(String loadedCluster, int expectedCode) throws Exception {
        Path file = Files.writeString(directory.resolve("events.jsonl"), EVENTS.formatted(loadedCluster));

        var run = TestCluster.run(Outages::run, file.toString()).exits(expectedCode);

        assertEquals(expectedCode != 0, run.err().contains("different clusters"), run.toString());
    }
}
