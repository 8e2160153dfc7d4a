package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which limits a PASS admits, and that their advice names only missing options. */
class LimitsTest {
    private static String untested(String options, String script) {
        return RunScript.judge(options, script).all(Finding.Untested.class).toString();
    }

    /** Before the restart, the table has the rows c and d. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        '' | feed 1; sink e d; look | false
        '' | crash 4; feed 1; sink e d; look | false
        '' | crash 3; feed 1; sink e d; look | true
        '' | restart 3; feed 1; sink e d; look | true
        '' | crash 4; feed 2; sink e f; look | true
        '' | crash 4; look excused; feed 2; sink e f; look | true
        '' | crash 3; feed 1; sink e d; look; restart 5; look | true
        '' | restart 4; look; crash 2; look; crash 4; look | false
        '' | crash 0; look | false
        '' | crash 0; feed 1; sink e d; look | true
        http | crash 0; feed 1; sink e d; look | false
        """)
    void aRestartIsTestedOnlyByARowWithoutAPendingRecord(String options, String script, boolean isListed) {
        String limits = untested("sink two-keys " + options, "feed 4; sink c d; keyed; look / " + script);

        assertEquals(isListed, limits.matches(".*A restart that loses rows[^]]*Use --keys 12.*"), limits);
    }

    @Test
    void aRestartWithEnoughKeysIsNotAdvisedTheSameNumber() {
        String limits = untested(
                "sink twelve-keys", "feed 2; sink a b; keyed; look / crash 1; feed 1; sink b c; same-key c a; look");

        assertTrue(limits.contains("before it was checked. Use more keys."), limits);
    }

    @ParameterizedTest
    @CsvSource({"out, true, false", "out faultless, false, false", "out records, true, true"})
    void theMethodHasItsOwnLimits(String options, boolean lacksFirstStart, boolean hasReference) {
        String limits = untested(options, "feed 1; out a");

        assertEquals(lacksFirstStart, limits.contains("before the first output"), limits);
        assertEquals(hasReference, limits.contains("in the reference run too"), limits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | ' Use --output-command.'
        sink | ' Use --output.'
        out records | ' Use --output-command and --compare ids.'
        sink dlq | ''
        """)
    void aDualWriteOverHttpIsAdvisedOnlyTheMissingOptions(String options, String advice) {
        String limits = untested("http " + options, "feed 1");

        assertTrue(limits.contains("after a request without a response." + advice + ", origin"), limits);
    }
}
