package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.FindingAssertions.assertLastLine;
import static scripts.crashtest.checks.FindingAssertions.assertTexts;
import static scripts.crashtest.checks.RunScript.history;
import static scripts.crashtest.checks.RunScript.judge;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.History;

/** Covers the conclusions that a run draws before its end. */
class EarlyJudgementTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | feed 2; out a b | true | false
        out | feed 2; out a | true | true
        out ids | feed 2; out a | true | true
        out dlq | feed 1; dlq a | true | true
        out dlq | feed 1; dlq a | false | false
        """)
    void aRunThatCannotPassNeedsNoFaults(String options, String script, boolean isUniform, boolean isHopeless) {
        assertEquals(
                isHopeless, Judgement.isHopeless(history(options, script), Judgement.FamilyChecks.of(), isUniform));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | feed 2; out a b |
        out | feed 3; out a b=1 b=2 c | *in out *several output records*
        out audit | feed 1; out a; audit no-id | *because audit has no IDs*
        sink | feed 3; sink a c; insert b=1; insert b=2 | *in the sink *several output records*
        sink | feed 2; sink a; insert b=1; delete b=1; insert b=2 |
        sink out | feed 1; out a; insert a=1 / feed 0; delete a=1; insert a=2 | *in the sink or out *
        out audit | feed 1; out a / feed 0; audit a | *in out or audit *
        out audit | feed 1; out a / feed 1; out b; audit b |
        out | feed 2; rejected a; out a b |
        """)
    void anOutputThatCouldHideALossIsABlindSpot(String options, String script, String expected) {
        History history = history(options, script);

        assertFindings(null, IdCheck.check(history), Finding.Failure.class, Finding.Doubt.class);
        assertTexts(expected, Judgement.findBlindSpot(history).stream().toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | feed 2; resume a; out a=1 b / feed 0; resume b; out a=2 | INCOMPLETE: *several output records*
        out | feed 2; out a=1 a=2 b / feed 0; resume a; out a=3 a=4 b | INCOMPLETE: *several output records*
        out audit | feed 1; out a; audit a / feed 0; resume a; out a=2 | INCOMPLETE: *in out or audit *
        """)
    void aRestartDoesNotHideAFanOut(String options, String script, String expected) {
        assertLastLine(expected, judge(options, script));
    }

    @Test
    void onlyTheRowWithTheLossFails() {
        Judgement judgement = judge("out", "feed 1; out a / feed 1 / feed 1; out c");

        assertEquals(
                List.of(false, true, false),
                judgement.history.periods().stream().map(judgement::isFailing).toList());
    }

    @Test
    void aTrialOfTheOptionsClaimsNoFault() {
        assertLastLine("PASS: *No fault was injected.", judge("out faultless", "feed 1; out a"));
    }
}
