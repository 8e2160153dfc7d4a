package compatibility;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides which values of an output are compared. Names and types are compared at every precision. */
enum Precision {
    /** Compares every value at its position. This suits output that depends only on files or on a cluster's state. */
    EXACT,

    /** Compares only enumerated values, in any order. This suits output that contains measurements. */
    WORDS;

    /** Matches values such as {@code at-min-isr}, {@code produce acks=1}, {@code PASS} and {@code TimeoutException}. */
    private static final Pattern ENUMERATED =
            Pattern.compile("[a-z]+([_=-][a-z]+)*( [a-z=-]+(=\\d)?)?|[A-Z_]+|([A-Z][a-z]+)+");

    private static final Pattern TIME_IN_BASE_36 = Pattern.compile("[a-z]{8}$");

    /** Longer text is a sentence, which may be reworded. */
    private static final int MAX_WORDS_OF_A_VALUE = 3;

    /** Returns the part of a string that is compared, if there is one. */
    Optional<String> comparablePart(String text) {
        if (this == WORDS) {
            return Optional.of(text)
                    .filter(ENUMERATED.asMatchPredicate())
                    .filter(word -> !containsTime(word, Instant.now()));
        }
        return Optional.of(text).filter(value -> value.split(" ").length <= MAX_WORDS_OF_A_VALUE);
    }

    /** The IDs of runs and some names of topics end with the time in base 36, which sometimes has no digit. */
    static boolean containsTime(String word, Instant now) {
        return TIME_IN_BASE_36
                .matcher(word)
                .results()
                .map(match -> Instant.ofEpochMilli(Long.parseLong(match.group(), Character.MAX_RADIX)))
                .anyMatch(time -> Duration.between(time, now).abs().toDays() == 0);
    }

    /** Returns the suffix that identifies an element of a list in a subject. */
    String position(int index) {
        return this == EXACT ? "[" + index + "]" : "[]";
    }
}
