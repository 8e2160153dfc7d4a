package scripts.crashtest.faults.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.faults.FaultScript.assertContains;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.faults.FaultScript;
import scripts.lib.checks.verdict.Result;

class WriteHoldCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        hold-until-commit 1000 5000 | |
        hold 5000 5000 | no commit during the hold |
        hold 35000 60000 | no commit during the hold | commits only every 60 s
        """)
    void aHoldWithoutACommitIsUntestedIfItIsShorterThanTheCommitInterval(String hold, String note, String untested) {
        Judgement run = FaultScript.judge("out", "feed 1; out a / feed 1; " + hold + "; out b");

        assertEquals(Result.PASS, run.result());
        assertContains(note, run.all(Finding.RowNote.class));
        assertContains(
                untested,
                run.all(Finding.Untested.class).stream()
                        .filter(gap -> gap.text().contains("writes are held"))
                        .toList());
    }
}
