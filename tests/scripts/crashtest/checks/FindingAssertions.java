package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import scripts.lib.core.events.EventFields;

/** Compares findings with a table's cell, in which "*" matches any text, and an ampersand separates the findings. */
final class FindingAssertions {
    private FindingAssertions() {}

    static void assertLastLine(String expected, Judgement judgement) {
        assertTexts(expected, List.of(judgement.lastLine()));
    }

    /** If any kinds are given, the findings of other kinds are ignored. */
    static void assertFindings(String expected, List<? extends Finding> findings, Class<?>... kinds) {
        assertTexts(
                expected,
                findings.stream()
                        .filter(finding -> kinds.length == 0 || List.of(kinds).contains(finding.getClass()))
                        .map(FindingAssertions::describe)
                        .toList());
    }

    /** An empty cell is null, and requires an empty list. */
    static void assertTexts(String expected, List<String> texts) {
        List<String> patterns = expected == null ? List.of() : List.of(expected.split(" & "));
        String message = "Expected " + patterns + ", but got " + texts;

        assertEquals(patterns.size(), texts.size(), message);
        for (int index = 0; index < texts.size(); index++) {
            assertTrue(
                    texts.get(index).matches(Pattern.quote(patterns.get(index)).replace("*", "\\E.*\\Q")), message);
        }
    }

    private static String describe(Finding finding) {
        if (finding instanceof Finding.Failure failure) {
            return "Failure " + new TreeSet<>(failure.periods()) + ": " + failure.sentence();
        } else if (finding instanceof Finding.RowNote note) {
            return "Row " + note.period() + ": " + note.text();
        } else if (finding instanceof Finding.Field field) {
            return field.name() + "=" + (field.value() instanceof EventFields fields ? fields.asMap() : field.value());
        } else if (finding instanceof Warning warning) {
            return warning.kind() + " " + warning.records() + ": "
                    + warning.explanation().summary();
        }
        return finding.toString();
    }
}
