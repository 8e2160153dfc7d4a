package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.FindingAssertions.assertTexts;
import static scripts.crashtest.checks.RunScript.history;
import static scripts.crashtest.checks.RunScript.judge;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.History;
import scripts.crashtest.story.Story;

/** Covers applications whose commits stop at the last record instead of after it. */
class ShortCommitsTest {
    private static final String SHORT_COMMITS = "feed 3; deliver a b; commit 1; deliver c; commit 2; ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | out a b c | true
        out | out a b c; abort | true
        out | out a b | false
        out | out x y z | true
        out | out a y z | false
        out | out x y | false
        out | out x y / feed 0; out y | false
        sink | sink x y z | true
        out | out a b c / feed 0 stop-app; commit 3 | true
        """)
    void theOutputMustShowThatTheLastRecordWasHandled(String options, String steps, boolean isHandled) {
        History history = history(options + " records", SHORT_COMMITS + steps);

        assertEquals(isHandled, LastOffsetCheck.find(history, List.of()).isPresent());
        assertFindings(
                isHandled ? null : "Doubt*never committed the last record*", LastOffsetCheck.checkLastRecords(history));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        resume c; out c | 1
        resume c | 0
        resume b; out b c | 0
        """)
    void onlyARecordAtWhichAProcessResumedCountsAsRepeated(String steps, int records) {
        List<Warning> warnings =
                judge("out", SHORT_COMMITS + "out a b c / feed 0; " + steps).all(Warning.class);

        assertFindings("COMMITS_LAST_OFFSET " + records + ": ID c stayed uncommitted *", warnings);
        assertTexts(
                "*at offset 2 of in-0. & *offset 2, and not 3." + (records == 0 ? "" : " & A new process resumed *"),
                warnings.get(0).explanation().story().orElseThrow().lines().stream()
                        .map(Story.Line::text)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out a b / feed 1; deliver d; commit 4; out c d
        commit 3; out a b c / feed 1; deliver d; commit 3; out d
        """)
    void commitsThatAreNotAlwaysOneShortGetNoWarning(String steps) {
        assertFindings(null, judge("out", SHORT_COMMITS + steps).all(Warning.class));
    }

    @Test
    void aSingleShortCommitMayBeChance() {
        assertFindings(
                null,
                judge("out", "feed 3; deliver a b c; commit 1; commit 2; out a b c")
                        .all(Warning.class));
    }

    @Test
    void oneCorrectCommitBeforeTheFaultsRulesTheHabitOut() {
        History history = history(
                "out records", "feed 4; deliver a; commit 1; deliver b c; commit 2; deliver d; commit 3; out a b c");

        assertFindings(null, LastOffsetCheck.checkLastRecords(history));
    }
}
