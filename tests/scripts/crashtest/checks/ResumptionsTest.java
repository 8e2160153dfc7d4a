package scripts.crashtest.checks;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plants a restart after the records a, b and c were fed. The step "restart" has the commit that took effect. */
class ResumptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sink a b c; commit 3; restart 3; resume c; sink a b c c | IGNORES_COMMITS 1: *before its committed offset.
        sink a b c; commit 3; restart 3; resume b | IGNORES_COMMITS 2: *
        sink a b c; commit 3; restart 2; resume c; sink a b c c |
        sink a b; commit 3; restart 3; resume c; sink a b c |
        sink a b c; resume c; sink a b c c |
        sink a b c; resume a |
        sink a b c; resume a; sink a a b b c c | NEVER_COMMITS_INPUT 3: *never committed in-0.
        sink a b c; commit-in old-0; resume a | NEVER_COMMITS_INPUT 3: *in-0. It committed only old.
        sink a b c; commit-in in-1; resume a | NEVER_COMMITS_INPUT 3: *only other partitions of in.
        """)
    void onlyHandledRecordsBeforeTheCommitGetAWarning(String script, String expected) {
        Judgement judgement = RunScript.judge("sink", "feed 1; sink a / feed 2 stop-app; " + script);

        var warnings = judgement.all(Warning.class).stream()
                .map(found -> found.kind() + " " + found.records() + ": " + found.brief());
        FindingAssertions.assertTexts(expected, warnings.toList());
    }
}
