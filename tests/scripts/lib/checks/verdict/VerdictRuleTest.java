package scripts.lib.checks.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerdictRuleTest {
    @ParameterizedTest
    @CsvSource({
        "true, true, 15, FAIL, 13",
        "false, true, 15, INCOMPLETE, 14",
        "false, false, 7, FAIL, 7",
        "false, false, 0, PASS, 0"
    })
    void anAnomalyOutweighsADoubtWhichOutweighsAProgram(
            boolean hasAnomaly, boolean hasDoubt, int programCode, Result result, int exitCode) {
        VerdictRule rule = new VerdictRule()
                .otherwiseExitWith(programCode)
                .doubtIf(hasDoubt)
                .failIf(hasAnomaly);

        assertEquals(result, rule.result());
        assertEquals(exitCode, rule.exitCode());
    }
}
