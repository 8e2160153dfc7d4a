package scripts.crashtest.faults.eachcall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.faults.FaultScript.assertContains;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.run.Families;
import scripts.crashtest.story.Story;

class TracedCellTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        crash | kill; end; call b INSERT; out b | once
        crash | call b INSERT; kill; end; out b | skipped got-through
        stop | call b INSERT; end; out b | skipped got-through
        rebalance | fail b INSERT; end; call b INSERT; out b | once
        rebalance | exit; end; call b INSERT; out b | skipped no-longer-failing
        rebalance | exit; fail b INSERT; end; call b INSERT; out b | once restarted
        rebalance | out b; commit 2; end | skipped no-longer-failing
        stop | sigterm; exit; end; call b INSERT; out b | skipped no-longer-failing
        stop | exit; sigterm; end; call b INSERT; out b | skipped no-longer-failing
        stop | out b; commit 2; sigterm; end | skipped no-longer-failing
        stop | commit 2; sigterm; end; call b INSERT; out b | once
        stop | commit 2; sigterm; end | lost
        error | call b INSERT; end; out b | once
        error | end no-error; exit; out b | skipped no-error
        pause | call b SEND 2; end; out b | once
        pause | end; out b | skipped no-takeover
        overtaken | end; out b | once
        overtaken | gave-up b; end; call b INSERT; out b | skipped gave-up
        overtaken | gave-up b; fail b INSERT; commit 3; kill; end | lost
        overtaken | gave-up b; commit 2; end one-at-a-time | lost
        pause | gave-up b; commit 2; end | lost
        """)
    void aCellHasAResultOnlyIfItsFaultHappenedAsNamed(String fault, String steps, String cell) {
        assertEquals(cell, PlantedTable.ofCell("ids", fault, steps).cells());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ids | exit; out b | once restarted
        dlq | write dlq b ACKNOWLEDGED; dlq b; out b | dead-letter dead-lettered
        dlq | write dlq b ACKNOWLEDGED; dlq b | dead-letter
        ids | write other b ACKNOWLEDGED; out b | once dead-lettered
        ids | reads retry; write retry b ACKNOWLEDGED; out b | once
        audit | write audit b ACKNOWLEDGED; audit b; out b | once
        ids | out b; deliver b; out b | duplicated
        ids | out b; hit c INSERT; kill; deliver b; out b | duplicated repeated-later
        ids | out b b; hit c INSERT; kill; deliver b; out b | duplicated
        """)
    void marksShowWhatElseHappened(String options, String steps, String cell) {
        assertEquals(
                cell, PlantedTable.ofCell(options, "error", "end; " + steps).cells());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ids | INSERT | INSERT | once written-twice
        sink | INSERT -SELECT -SEND | INSERT | once
        sink | INSERT -UPDATE | INSERT | once written-twice
        ids | SELECT | SELECT | once
        ids | SEND | SEND | once
        """)
    void aRepeatedWriteIsMarkedUnlessAnOutputChecksIt(String options, String calls, String call, String cell) {
        String steps = "table lost-response %s; hit b %s; cell b 1 lost-response; call b %2$s; out b";

        assertEquals(
                cell, PlantedTable.of(options, steps.formatted(calls, call)).cells());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        error | end; out b |
        error | end; commit 2 | ID b was lost by a temporary error at call 1 (db: INSERT).
        error | end no-error | ID b was lost in a cell without a result, at call 1 (db: INSERT). crash-test has no
        error | end; out b b | ID b was repeated by a temporary error at call 1
        error | end; out b; hit c INSERT; deliver b; out b | ID b was repeated after its own cell had ended.
        error | end; stall STUCK b; abort | before a stall, which followed a temporary error at call 1
        crash | commit 2; kill; end | lost by a crash before call 1
        crash | gave-up b; commit 2; kill; end | lost by a timeout at call 1
        crash | gave-up b; kill; end; commit 2 | lost by a crash before call 1
        crash | gave-up b; fail b INSERT; commit 2; kill; end | lost by a crash before call 1
        overtaken | commit 2; gave-up b; end; kill | lost by a timeout at call 1
        overtaken | gave-up b; exit; end | lost by a timeout at call 1
        """)
    void theHeadlineBlamesOnlyTheFaultThatDidTheHarm(String fault, String steps, String headline) {
        List<Story> stories = PlantedTable.ofCell("exactly-once", fault, steps).stories();

        assertContains(headline, stories.stream().map(Story::headline).toList());
    }

    @Test
    void aTimeoutCanAlsoBreakADualWrite() {
        PlantedTable run = PlantedTable.ofCell("dual", "overtaken", "gave-up b; out b; commit 2; end");

        assertEquals("partial", run.cells());
        assertEquals("a timeout at call 1", run.stories().get(0).occasion());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        crash | kill; end | crashed here
        crash | dump App.java:7; kill; end | crashed here, in App.java:7
        crash | dump; kill; end | crashed here, and no thread was waiting for it
        crash | gave-up b; dump App.java:7; kill; end | held here
        error | end no-error | done
        lost-response | end no-response | done
        overtaken | end one-at-a-time | held, and then done
        """)
    void theStorySaysWhatHappenedAtTheCall(String fault, String steps, String result) {
        Story story = PlantedTable.ofCell("ids", fault, steps).stories().get(0);

        assertEquals(new Story.Line("1", "db: INSERT", result), story.lines().get(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        commit 2; kill; end | committed
        out b; kill; end; deliver b; out b | fetched the record again
        """)
    void aLossAndADuplicateGetTheirOwnConclusions(String steps, String text) {
        List<Finding.Cause> causes =
                PlantedTable.ofCell("exactly-once", "crash", steps).all(Finding.Cause.class);

        assertContains(text, causes.stream().map(Finding.Cause::text).toList());
    }

    @ParameterizedTest
    @CsvSource({"out b b c c d, 1", "out d, 2"})
    void twoFaultsShareAFindingOnlyIfTheirCauseIsKnown(String output, int findings) {
        PlantedTable run = PlantedTable.of(
                "exactly-once",
                "table error,stop INSERT; hit b INSERT; cell b 1 error; call b INSERT; hit c INSERT; cell c 1 stop;"
                        + " call c INSERT; " + output);

        assertEquals(findings, Families.judge(run.history()).explanations().size());
    }
}
