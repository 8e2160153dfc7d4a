package scripts.lib.checks.verdict;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;

/**
 * The form of a verdict that a terminal shows. It ends with the result, and omits every count that is zero.
 *
 * @param headline the sentence after the result, without a period
 * @param details one line for each finding, reason or piece of advice
 */
public record ShortVerdict(Result result, String headline, List<String> details) {
    private static final int MAX_LISTED = 5;

    public static <K extends Enum<K> & Findings.Kind> ShortVerdict of(Verdict<K> verdict) {
        List<String> details = new ArrayList<>();
        for (K kind : verdict.outcome().findings().counts().keySet()) {
            if (verdict.count(kind) > 0) {
                details.add(describeFinding(verdict, kind));
            }
        }

        details.addAll(abridge(verdict.incomplete().stream()
                .map(reason -> "Inconclusive: " + reason + ".")
                .toList()));
        details.addAll(verdict.remarks());
        details.addAll(verdict.limits().lines().toList());
        return new ShortVerdict(verdict.outcome().result(), verdict.headline(), details);
    }

    private static <K extends Enum<K> & Findings.Kind> String describeFinding(Verdict<K> verdict, K kind) {
        long count = verdict.count(kind);
        String exampleFormat = count == 1 ? " (%s)" : ", for example %s";
        String example = verdict.outcome()
                .findings()
                .firstExample(kind)
                .map(fields -> String.format(Locale.ROOT, exampleFormat, verdict.describeExample(fields)))
                .orElse("");

        return Quantity.of(count) + " " + kind.wordsAfter(count) + example + ".";
    }

    /** Returns the first lines of a list, and says how many were omitted. */
    public static List<String> abridge(List<String> lines) {
        if (lines.size() <= MAX_LISTED) {
            return lines;
        }

        List<String> shown = new ArrayList<>(lines.subList(0, MAX_LISTED));
        shown.add("... and " + Quantity.of(lines.size() - MAX_LISTED) + " more.");
        return shown;
    }

    /** Returns the text, wrapped at word boundaries. */
    public String text(int width) {
        List<String> lines = new ArrayList<>(details);
        lines.add(result + ": " + headline + ".");
        return lines.stream()
                .map(line -> TerminalWidth.wrap(Cli.printable(line), width))
                .collect(Collectors.joining("\n"));
    }
}
