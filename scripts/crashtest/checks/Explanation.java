package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.story.Mechanism;
import scripts.crashtest.story.Story;

/**
 * One finding: a cause, together with the later ones that show nothing else. No text is escaped.
 *
 * @param summary is complete without the story
 * @param conclusion follows the story, and may be empty
 * @param rows the titles of the rows that this finding explains
 * @param sameStory the other faults whose losses fit the story
 */
public record Explanation(
        String summary,
        Optional<Story> story,
        String conclusion,
        Set<String> rows,
        List<String> sameStory,
        Optional<Evidence.LogExcerpt> log) {

    public static Explanation of(String text) {
        return new Explanation(text, Optional.empty(), "", Set.of(), List.of(), Optional.empty());
    }

    /** Returns a finding that belongs to no failed row. */
    public static Explanation of(Story story, String conclusion) {
        return new Explanation(
                story.headline() + " " + conclusion,
                Optional.of(story),
                conclusion,
                Set.of(),
                List.of(),
                Optional.empty());
    }

    public boolean isProved() {
        return story.filter(told -> told.signature().isProved()).isPresent();
    }

    /** Returns the findings of a run, with the most precise one first. */
    static List<Explanation> group(History history, List<Finding.Cause> causes) {
        List<List<Finding.Cause>> groups = new ArrayList<>();
        causes.stream()
                .sorted(Comparator.comparing(Explanation::vagueness).thenComparing(Finding.Cause::period))
                .forEach(cause -> groups.stream()
                        .filter(group -> covers(group.get(0), cause))
                        .findFirst()
                        .ifPresentOrElse(group -> group.add(cause), () -> groups.add(new ArrayList<>(List.of(cause)))));
        return groups.stream().map(group -> of(history, group)).toList();
    }

    /** The calls of a single record say the most, and a story with one possible mechanism comes next. */
    private static int vagueness(Finding.Cause cause) {
        return cause.story()
                .map(Story::signature)
                .map(signature -> (signature.detail().isPresent() ? 0 : 2) + (signature.isProved() ? 0 : 1))
                .orElse(Integer.MAX_VALUE);
    }

    private static boolean covers(Finding.Cause lead, Finding.Cause other) {
        if (lead.story().isPresent() && other.story().isPresent()) {
            // Two rows without a known cause agree only if their traces show the same.
            Story.Signature signature = lead.story().get().signature();
            boolean isVague = signature.mechanisms().contains(Mechanism.UNSEEN);
            return signature.covers(other.story().get().signature())
                    && (!isVague || lead.text().equals(other.text()));
        }
        return withoutNumbers(lead.text()).equals(withoutNumbers(other.text()));
    }

    private static String withoutNumbers(String text) {
        return text.replaceAll("offsets? \\d+( to \\d+)?|\\d+( times)?|\\b(it|them|once)\\b", "");
    }

    private static Explanation of(History history, List<Finding.Cause> group) {
        Finding.Cause lead = group.get(0);
        Function<Finding.Cause, String> rowOf =
                cause -> history.periods().get(cause.period()).title();
        String row = rowOf.apply(lead) + ": ";
        String opening = lead.story()
                .map(story -> (story.signature().detail().isPresent() ? row : "") + story.headline() + " ")
                .orElse(row);
        List<String> occasions = group.stream()
                .flatMap(cause -> cause.story().stream())
                .map(Story::occasion)
                .distinct()
                .skip(1)
                .toList();
        return new Explanation(
                (opening + lead.text()).strip(),
                lead.story(),
                lead.text(),
                group.stream().map(rowOf).collect(Collectors.toSet()),
                occasions,
                history.all(Evidence.LogExcerpt.class).stream()
                        .filter(excerpt -> lead.story().map(Story::input).equals(Optional.of(excerpt.input())))
                        .findFirst());
    }
}
