package scripts.lib.teaching.mystery;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The questions of a mystery, in the order in which the lab asks them. For a multiple-choice question,
 * the student enters the number of a choice, starting at 1.
 */
enum Question {
    WHAT,
    NODES,
    TIME,
    LOST,
    REMEDY;

    static final int TIME_TOLERANCE_SECONDS = 10;

    private static final Pattern TIME_OF_DAY = Pattern.compile("([01]?\\d|2[0-3]):([0-5]\\d):([0-5]\\d)");
    private static final Pattern NODE_ID = Pattern.compile("\\d{1,6}");

    /** Returns the message keys of the choices, or an empty list if the answer is free text. */
    List<String> choiceKeys() {
        return switch (this) {
            case WHAT -> keys("riddle.", MysteryFault.values());
            case LOST -> List.of("lost.yes", "lost.no");
            case REMEDY -> keys("remedy.", Remedy.values());
            case NODES, TIME -> List.of();
        };
    }

    private static List<String> keys(String prefix, Enum<?>[] choices) {
        return Stream.of(choices).map(choice -> prefix + choice).toList();
    }

    /** Returns true if the solution depends on whether records were lost. */
    boolean dependsOnChecks() {
        return this == LOST || this == REMEDY;
    }

    /** Returns the message key of the choice that a valid answer selects. */
    String choiceKey(String answer) {
        return choiceKeys().get(Integer.parseInt(answer) - 1);
    }

    /** Returns true if the answer has the expected format, whether or not it is right. */
    boolean isValid(String answer) {
        if (this == NODES) {
            return !parseNodeIds(answer).isEmpty();
        }
        if (this == TIME) {
            // "24:00:05" contains a time too. Earlier releases stored such answers, so grading still reads them.
            Matcher time = TIME_OF_DAY.matcher(answer);
            return time.find() && !isDigitAt(answer, time.start() - 1) && !isDigitAt(answer, time.end());
        }
        if (!answer.matches("\\d{1,2}")) {
            return false;
        }
        int choice = Integer.parseInt(answer);
        return choice >= 1 && choice <= choiceKeys().size();
    }

    /**
     * Grades a valid answer.
     *
     * @param lostRecords the number of acknowledged records that the checks didn't find
     */
    boolean isRight(String answer, MysteryFacts facts, long lostRecords) {
        return switch (this) {
            case NODES -> parseNodeIds(answer).equals(facts.affectedNodes());
            case TIME -> isNear(answer, LocalTime.ofInstant(facts.startTime(), ZoneOffset.UTC));
            case WHAT, LOST, REMEDY -> choiceKey(answer).equals(solutionKey(facts, lostRecords));
        };
    }

    /** Returns the message key of the right choice. */
    String solutionKey(MysteryFacts facts, long lostRecords) {
        return switch (this) {
            case WHAT -> "riddle." + facts.fault();
            case LOST -> lostRecords > 0 ? "lost.yes" : "lost.no";
            case REMEDY -> "remedy." + facts.remedy(lostRecords);
            default -> throw new IllegalStateException(this + " has no choices");
        };
    }

    /** Extracts the node IDs from answers such as "2", "kafka02", "1 and 3" or "1->3". */
    static Set<Integer> parseNodeIds(String answer) {
        return NODE_ID.matcher(answer)
                .results()
                .map(match -> Integer.valueOf(match.group()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static String formatNodeIds(Collection<Integer> nodeIds) {
        return nodeIds.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static boolean isDigitAt(String text, int index) {
        return index >= 0 && index < text.length() && Character.isDigit(text.charAt(index));
    }

    private static boolean isNear(String answer, LocalTime actual) {
        MatchResult time = TIME_OF_DAY.matcher(answer).results().findFirst().orElseThrow();
        LocalTime given = LocalTime.parse(time.group(), DateTimeFormatter.ofPattern("H:mm:ss", Locale.ROOT));

        long errorSeconds = Duration.between(actual, given).abs().toSeconds();
        long errorAcrossMidnightSeconds = Duration.ofDays(1).toSeconds() - errorSeconds;
        return Math.min(errorSeconds, errorAcrossMidnightSeconds) <= TIME_TOLERANCE_SECONDS;
    }

    /** Returns the suffix of the message keys for this question. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
