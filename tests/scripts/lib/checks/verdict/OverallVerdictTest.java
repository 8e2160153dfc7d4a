package scripts.lib.checks.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.core.cli.TerminalWidth;

/** The last line of a command must agree with its exit code, whatever the order of its checks. */
class OverallVerdictTest {
    private final OverallVerdict overall = new OverallVerdict();

    @Test
    void aFailureOutranksLaterPassesAndDoubts() {
        overall.add(PlantedVerdicts.lost("orders", 2, 10));
        overall.add(PlantedVerdicts.lost("payments", 0, 10));
        overall.addDoubt("a fault never triggered");

        assertEquals("FAIL: orders lost 2 of 10 acknowledged records; 2 records were lost.", lastLine());
    }

    @Test
    void aPassNamesTheTrafficThatWasNotChecked() {
        overall.add(PlantedVerdicts.lost("orders", 0, 10));
        overall.add(PlantedVerdicts.lost("payments", 0, 10));
        overall.addUnchecked(List.of("Share group workers wasn't checked."));

        assertEquals(
                List.of(
                        "Share group workers wasn't checked.",
                        "PASS: all 2 checks passed; some traffic wasn't checked."),
                overall.lines());
    }

    @Test
    void aLongPassStillSaysThatSomeTrafficWasNotChecked() {
        overall.add(PlantedVerdicts.lost("t".repeat(120), 0, 10));
        overall.addUnchecked(List.of("Share group workers wasn't checked."));

        assertEquals(
                "PASS: all 10 acknowledged records are in ... (see above); some traffic wasn't checked.", lastLine());
    }

    @Test
    void passedChecksHideNeitherAFailedProgramNorAnUntestedFault() {
        overall.add(PlantedVerdicts.lost("orders", 0, 10));

        overall.setProgramFailure("the program exited with code 3");
        assertTrue(lastLine().startsWith("FAIL: the program exited with code 3, although all 10"), lastLine());

        overall.addDoubt("a fault never triggered");
        assertEquals("INCOMPLETE: a fault never triggered.", lastLine());
    }

    @Test
    void aLongResultIsPrintedAboveAShortLastLine() {
        String longDoubt = "the fault '" + "x".repeat(120) + "' never triggered";
        overall.addDoubt("a check couldn't be completed");
        overall.addDoubt(longDoubt);

        assertEquals(
                List.of(
                        "In detail: a check couldn't be completed; " + longDoubt + ".",
                        "INCOMPLETE: a check couldn't be completed."),
                overall.lines());
    }

    @Test
    void aLongFirstClauseIsCutShortInTheLastLine() {
        String doubt = "the fault '" + "very ".repeat(40) + "long' never triggered";
        overall.addDoubt(doubt);

        assertEquals("In detail: " + doubt + ".", overall.lines().get(0));
        assertTrue(lastLine().matches("INCOMPLETE: the fault '(very ){10,24}\\.\\.\\. \\(see above\\)\\."), lastLine());
    }

    private String lastLine() {
        return overall.lines().get(overall.lines().size() - 1);
    }

    @Test
    void aSingleVerdictEndsWithItsResultAndNotWithItsLimits() {
        StringWriter text = new StringWriter();
        Verdict<?> verdict = PlantedVerdicts.load("t", 2, 1000);

        verdict.longForm(TerminalWidth.NO_LIMIT).forEach(new PrintWriter(text, true)::println);
        overall.add(verdict);
        overall.print(new PrintWriter(text, true));

        List<String> lines = text.toString().lines().toList();
        assertEquals("FAIL: " + verdict.sentence() + ".", lines.get(lines.size() - 1));
        assertTrue(text.toString().contains(verdict.limits()), text.toString());
    }
}
