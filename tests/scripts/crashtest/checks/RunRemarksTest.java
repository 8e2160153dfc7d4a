package scripts.crashtest.checks;

import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.RunScript.history;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.History;

/** Each remark about a run appears only if the history has the evidence for it. */
class RunRemarksTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | feed 1 / feed 1 |
        out | feed 1 | Doubt*No fault in the scenario applies*
        out faultless | feed 1 |
        out | feed 1 / feed 1; missed no commit came | Doubt*'Fault 1' never fired, because no commit came.*
        out | feed 1 / feed 1; skipped X; skipped Y; skipped Y | Note*One fault was*X* & Note*2 faults were*Y*
        """)
    void faultsMustHaveFired(String options, String script, String expected) {
        assertFindings(expected, new FaultCheck().check(history(options, script)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 3; commit 1; overdue | Caveat*never committed 2 records*
        feed 3; rejected c; commit 1; overdue | Caveat*never committed 1 record.*
        feed 3; overdue; commit 3 |
        feed 3; overdue; commit 3; commit 1 |
        feed 3; commit 1 |
        feed 3; overdue / abort |
        """)
    void overdueCommitsAreCounted(String script, String expected) {
        assertFindings(expected, new CommitCheck().check(history("out", script)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 1; crashed |
        feed 1 / feed 1; unresponsive; unresponsive | Row 1: needed * & restarts=2 & Caveat*2 restarts* & Untested*
        feed 1 / feed 1; evicted; evicted | Row 1: evicted * & Cause*2 times*max.poll.interval.ms (5000)*
        """)
    void restartsAndEvictionsAreCounted(String script, String expected) {
        assertFindings(expected, new RestartCheck().check(history("out", script)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out faultless | feed 1 | Untested*Any fault*
        out | started 1; feed 1 | Untested*--instances 2*
        out | started 2; feed 1; acks -1 out; acks 1 audit |
        out | started 2; feed 1; acks 0 out | Untested*acks=all*
        out | started 2; feed 1; acks 1 out | Untested*acks=all*
        out | started 2; feed 1; out a / feed 1; acks -1 out; acks -1 dlq | Untested*the writes to dlq, which*
        out | started 2; feed 1; note A.; note A. | Note*A. This happened 2 times.*
        out | feed 1 / feed 1 kill; crashed 2 |
        out short-timeouts | feed 1 / feed 1; crashed 2 | Note*ended the sessions*
        out short-timeouts | feed 1 / feed 1 kill; started 2 | Note*The brokers had short timeouts*
        """)
    void gapsInTheCoverageAreListed(String options, String script, String expected) {
        assertFindings(expected, new CoverageCheck().check(history(options, script)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out dlq | feed 1; out a |
        out | feed 1 / feed 1; out a b |
        out audit | feed 1; out a | Untested*The writes to audit,*
        sink dlq | feed 1; sink a / feed 2; dlq b c / feed 0 | Row 1: 2 to dlq & Note*2 records to dlq*
        out dlq | feed 2; out a; dlq b / feed 1; dlq c |
        out dlq | feed 1; out a / feed 1; bad b; dlq b |
        out dlq | feed 1; dlq a | Doubt*leave it out* & Untested*
        out audit | feed 1; audit a | Doubt*list it last* & Untested*
        dlq retry | feed 1; retry a | Doubt*none to dlq*
        out retry | reads retry; feed 1; out a |
        out retry | reads retry; feed 1; retry a; out a | Note*a step on the way* & Untested*A lost record in retry*
        out retry | reads retry; feed 1; out a / feed 1; retry b | Row 1: 1 to retry & Note*a step on the way*
        out | reads out; feed 1; out a | Untested*The further work*
        out records | reads out; feed 1; out a |
        """)
    void unusualUseOfAnOutputIsReported(String options, String script, String expected) {
        assertFindings(
                expected,
                new DestinationCheck().check(history(options, script)),
                Finding.Doubt.class,
                Finding.Note.class,
                Finding.RowNote.class,
                Finding.Untested.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out http | feed 1; out a | requests={accepted=1, rejected=0, *} & Untested*
        sink http faultless | feed 3; rejected b; sink b | *accepted=2, rejected=1, *Stored=1, * & Note* & Caveat*
        out http faultless | feed 4; unanswered b; bad c | *accepted=2, *unanswered=1, * & Note*Either outcome*
        sink out http | feed 2; unanswered b; mirrored | requests=* & Note*both outputs or in neither*
        """)
    void requestsAreAccountedFor(String options, String script, String expected) {
        assertFindings(expected, new RequestCheck().check(history(options, script)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 1; sink a b | Guess*
        feed 2; sink a b c; out c |
        """)
    void aHalfWrittenRequestMayOnlyBeLateIfNoLaterOneHasArrived(String steps, String hint) {
        History history = history("sink out http", "feed 1; sink a; out a; mirrored / " + steps + "; unanswered b");
        List<Finding> findings = new RequestCheck().check(history);

        assertFindings(
                "Failure [1]: * & Cause*ID b is in the sink, but not in out.* & Row 1: 1 in one output only",
                findings,
                Finding.Failure.class,
                Finding.Cause.class,
                Finding.RowNote.class);
        assertFindings(hint, findings, Finding.Guess.class);
    }
}
