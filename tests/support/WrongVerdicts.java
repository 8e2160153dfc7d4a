package support;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.opentest4j.AssertionFailedError;
import scripts.lib.core.cli.Cli;

/** Recognizes a failed test that may have got a wrong PASS or FAIL. A retry would hide such a bug if it is rare. */
final class WrongVerdicts {
    private static final Set<Object> VERDICT_CODES = Set.of(Cli.OK, Cli.ANOMALY, Cli.INCOMPLETE);
    private static final Pattern VERDICT = Pattern.compile("\\b(pass|fail)\\b", Pattern.CASE_INSENSITIVE);

    /** In a command's output, "pass" and "fail" are also ordinary words. */
    private static final Pattern PRINTED_VERDICT = Pattern.compile("\\b(PASS|FAIL|verdict\\W+(pass|fail))\\b");

    private WrongVerdicts() {}

    static boolean mayExplain(Throwable problem) {
        return (problem instanceof AssertionError && concernsVerdict(problem))
                || Stream.concat(Stream.ofNullable(problem.getCause()), Stream.of(problem.getSuppressed()))
                        .anyMatch(WrongVerdicts::mayExplain);
    }

    /** A plain condition doesn't say what it expected, so any verdict in its message counts. */
    private static boolean concernsVerdict(Throwable failure) {
        if (failure instanceof AssertionFailedError comparison
                && comparison.isExpectedDefined()
                && !(comparison.getExpected().getEphemeralValue() instanceof Boolean)) {
            return differInVerdict(
                    comparison.getExpected().getEphemeralValue(),
                    comparison.getActual().getEphemeralValue());
        }
        return PRINTED_VERDICT.matcher(String.valueOf(failure.getMessage())).find();
    }

    /** A busy machine can make a run INCOMPLETE, which isn't a wrong answer. */
    private static boolean differInVerdict(Object expected, Object actual) {
        if (expected instanceof Integer && actual instanceof Integer code) {
            return VERDICT_CODES.contains(expected) && (code == Cli.OK || code == Cli.ANOMALY);
        }
        return !verdictsIn(actual).isEmpty() && !verdictsIn(actual).equals(verdictsIn(expected));
    }

    private static List<String> verdictsIn(Object value) {
        return VERDICT.matcher(Objects.toString(value))
                .results()
                .map(word -> word.group().toLowerCase(Locale.ROOT))
                .toList();
    }
}
