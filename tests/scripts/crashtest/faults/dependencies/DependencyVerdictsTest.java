package scripts.crashtest.faults.dependencies;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.faults.FaultScript.assertContains;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.faults.FaultScript;
import scripts.lib.checks.verdict.Result;

class DependencyVerdictsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        uses db | PASS | All 2 input records
        uses db; connects api:1 | PASS | All 2 input records
        uses db; ignores api | INCOMPLETE | never connected to the proxy of the dependency api
        uses db; connects; connects db:1 | INCOMPLETE | connected directly to the dependency db at db:1
        """)
    void everyDependencyMustBeReachedOnlyThroughItsProxy(String steps, Result result, String reason) {
        Judgement run = FaultScript.judge("out", "feed 1; out a; " + steps + " / feed 1; out b");

        assertEquals(result, run.result());
        assertContains(reason, List.of(run.lastLine()));
    }

    @ParameterizedTest
    @CsvSource({"hung, PASS", "hung-too-long, FAIL"})
    void aHungCallIsInTheLastLineButFailsOnlyWithMaxStall(String step, Result result) {
        Judgement run = FaultScript.judge("out", "feed 1; out a / feed 1; " + step + "; out b");

        assertEquals(result, run.result());
        assertEquals(result == Result.FAIL, run.isFailing(run.history.periods().get(1)));
        assertContains("unfinished for 30 s after one call (db: INSERT)", List.of(run.lastLine()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | uses db / feed 1; outage db |
        out | uses db / feed 1; hit b INSERT |
        out | uses db / feed 1; call b INSERT | An outage of db. Add the step 'down db for 3s'.
        out | uses db; uses api / feed 1; outage db | An outage of api.
        out | uses coordinator / feed 1; kill-node coordinator | An outage of coordinator.
        out faultless | uses db |
        """)
    void aDependencyWithoutAFaultIsListedAsNotTested(String options, String steps, String text) {
        assertContains(text, ServerCoverage.listUntouchedServers(FaultScript.history(options, "feed 1; " + steps)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        uses db |
        uses db; connects db:1 |
        uses db; connects db:1 api:1 | --dependency NAME=api:1
        hides-connections | doesn't show which other servers
        """)
    void anUndeclaredServerGetsANote(String steps, String text) {
        assertContains(text, ServerCoverage.listUndeclaredServers(FaultScript.history("out", "feed 1; " + steps)));
    }
}
