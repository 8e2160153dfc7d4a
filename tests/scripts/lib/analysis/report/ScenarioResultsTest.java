package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.PlantedRun;

/** The top of the report shows the scenario's own results, and the nodes that were down. */
class ScenarioResultsTest {
    private static final StatusLine CROSS =
            new StatusLine(Severity.FAIL, "The expectation 'epoch unchanged' wasn't met");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        disruptive-voter | pass       | The voter rejoined the quorum without forcing an election.
        late-abort       | pass       | The late abort had no effect on the next transaction.
        late-abort       | incomplete | The sentence of the verdict.
        classic          | pass       | Nothing was lost. All 5 acknowledged records are in the log.
        """)
    void aPassOfAKnownFailureNamesThatFailure(String scenario, String verdict, String sentence) throws IOException {
        PlantedRun run = new PlantedRun().experiment(scenario).delivery("pass", 5, 0);

        assertEquals(sentence, headline(run, verdict).sentence());
    }

    @Test
    void anUnmetExpectationGetsACross() throws IOException {
        Headline headline = headline(withUnmetExpectation(), "fail");

        assertEquals("The sentence of the verdict.", headline.sentence());
        assertEquals(CROSS, headline.statusLines().get(0));
        assertEquals(
                new StatusLine(Severity.PASS, "The expectation 'epoch changed' was met"),
                headline.statusLines().get(1));
    }

    @Test
    void theEventsAloneShowThatAnExpectationFailed() {
        Headline headline = headline(withUnmetExpectation().toLiveRun());

        assertEquals(Severity.FAIL, headline.severity());
        assertTrue(headline.statusLines().contains(CROSS), headline.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        15 | kill  | when nodes 2 and 3 were down
        15 | pause | when nodes 2 and 3 were down or unresponsive
        25 | kill  | when 1 node was down or unresponsive
        """)
    void aStallNamesEveryNodeThatFailedDuringIt(double at, String mode, String state) throws IOException {
        PlantedRun run = new PlantedRun().fault(10, 3, "kill").fault(at, 2, mode);
        run.writesWithStalls(30, 10, 9);

        assertEquals(state, run.toLiveRun().incidents().get(0).state());
    }

    @Test
    void aStallDuringANetworkPartitionAlsoNamesADeadNode() throws IOException {
        PlantedRun run = new PlantedRun().producer(1, "start", "p").links(10, "cut", null, "1->2");
        run.fault(14, 3, "kill").stall(0, 10, 20);

        assertEquals(
                "during a network partition, when node 3 was down",
                run.toLiveRun().incidents().get(0).state());
    }

    private static PlantedRun withUnmetExpectation() {
        return new PlantedRun()
                .experiment("disruptive-voter")
                .event(3, "lab", "expectation", "condition", "epoch changed", "met", true)
                .event(4, "lab", "expectation", "condition", "epoch unchanged", "met", false)
                .delivery("pass", 5, 0);
    }

    private Headline headline(PlantedRun run, String verdict) throws IOException {
        Files.writeString(
                directory.resolve("verdict.json"),
                "{\"verdict\":\"" + verdict + "\",\"sentence\":\"The sentence of the verdict.\"}");
        return headline(run.writeAndRead(directory));
    }

    private static Headline headline(ReportRun report) {
        return report.forPage(ReportTranslator.ENGLISH).summary().headline();
    }
}
