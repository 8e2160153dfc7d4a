package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.story.Mechanism;
import scripts.crashtest.story.Story;

/** Failures with the same cause are one finding, and the most precise finding comes first. */
class ExplanationTest {
    private static List<Explanation> group(Finding.Cause... causes) {
        PlantedHistory planted = new PlantedHistory(Compare.IDS, "out").periods(1, "a", "b", "c", "d", "e");
        planted.add(new Evidence.LogExcerpt(2, List.of("Dropped c"), Optional.empty()));

        return Explanation.group(new History(planted.entries::forEach, List.of()), List.of(causes));
    }

    private static Finding.Cause story(int row, String text, Optional<Object> calls, Mechanism... mechanisms) {
        Story story = new Story(row, "Lost.", "row " + row, List.of(), new Story.Signature(Set.of(mechanisms), calls));
        return new Finding.Cause(row, text, Optional.of(story));
    }

    @Test
    void knownCallsComeBeforeAProvedMechanism() {
        List<Explanation> found = group(
                new Finding.Cause(0, "E"),
                story(1, "D", Optional.empty(), Mechanism.DIVERTED, Mechanism.TOMBSTONE),
                story(2, "C", Optional.empty(), Mechanism.WEAK_ACKS),
                story(3, "B", Optional.of("POST"), Mechanism.HALF_DONE, Mechanism.IGNORED_FAILURE),
                story(4, "A", Optional.of("INSERT"), Mechanism.EARLY_COMMIT));

        assertEquals(
                List.of("Fault 4: Lost. A", "Fault 3: Lost. B", "Lost. C", "Lost. D", "No fault: E"),
                found.stream().map(Explanation::summary).toList());
        assertEquals(
                List.of(true, false, true, false, false),
                found.stream().map(Explanation::isProved).toList());
        assertEquals(
                List.of("C"),
                found.stream()
                        .filter(finding -> finding.log().isPresent())
                        .map(Explanation::conclusion)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        EARLY_COMMIT | B | true
        UNSEEN | A | true
        UNSEEN | B | false
        """)
    void storiesWithAnUnknownCauseMustAlsoAgreeInTheirText(Mechanism mechanism, String text, boolean isShared) {
        Explanation first = group(
                        story(1, "A", Optional.empty(), mechanism), story(2, text, Optional.empty(), mechanism))
                .get(0);

        assertEquals(isShared ? Set.of("Fault 1", "Fault 2") : Set.of("Fault 1"), first.rows());
        assertEquals(isShared ? List.of("row 2") : List.of(), first.sameStory());
    }

    @Test
    void causesThatDifferOnlyInNumbersAreOneFinding() {
        List<Explanation> found = group(
                new Finding.Cause(1, "Evicted once."),
                new Finding.Cause(2, "Stalled."),
                new Finding.Cause(3, "Evicted 3 times."));

        assertEquals(
                List.of(Set.of("Fault 1", "Fault 3"), Set.of("Fault 2")),
                found.stream().map(Explanation::rows).toList());
    }
}
