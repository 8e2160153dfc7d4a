package scripts.lib.analysis.report;

import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import scripts.lib.checks.verdict.CheckResult;

/** Explains why checks are inconclusive. */
final class Caveats {
    private static final int MAX_SUBJECTS = 20;

    private Caveats() {}

    /** Returns the sentence and the distinct reasons, or nothing if no check is inconclusive. */
    static List<String> describe(String sentence, List<CheckResult> inconclusive) {
        if (inconclusive.isEmpty()) {
            return List.of();
        }

        String reasons = inconclusive.stream()
                .filter(result -> !result.incomplete().isEmpty())
                .map(Caveats::describeReasons)
                .distinct()
                .limit(MAX_SUBJECTS)
                .collect(Collectors.joining("; "));
        return reasons.isEmpty() ? List.of(sentence) : List.of(sentence, ReportTranslator.capitalize(reasons) + ".");
    }

    /** The checks give their reasons only in English, so the group and the topic are named in English too. */
    private static String describeReasons(CheckResult result) {
        StringJoiner subject = new StringJoiner(", ", "", ": ").setEmptyValue("");
        if (!result.subject().group().isEmpty()) {
            subject.add("group " + result.subject().group());
        }
        if (!result.subject().topic().isEmpty()) {
            subject.add("topic " + result.subject().topic());
        }
        return subject + String.join("; ", result.incomplete());
    }
}
