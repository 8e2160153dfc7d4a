package scripts.lib.faults.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the word that a user most likely meant. */
public final class Typos {
    private static final int MAX_EDITS = 2;

    private Typos() {}

    /** Returns " Did you mean 'x'?", or an empty string. A command such as kill-node suggests its first word. */
    public static String suggest(String typed, Collection<String> words) {
        return closest(typed, words)
                .map(word -> " Did you mean '" + word + "'?")
                .orElse("");
    }

    public static Optional<String> closest(String typed, Collection<String> words) {
        String lowerCase = typed.toLowerCase(Locale.ROOT);
        int allowedEdits = Math.min(MAX_EDITS, lowerCase.length() / 2);
        return words.stream()
                .filter(word -> isWithin(allowedEdits, lowerCase, word) || lowerCase.startsWith(word + "-"))
                .min(Comparator.comparingInt(word -> distance(lowerCase, word)));
    }

    /** The lengths rule out most words at once, which matters if the user has passed a large wrong file. */
    private static boolean isWithin(int edits, String typed, String word) {
        return Math.abs(typed.length() - word.length()) <= edits && distance(typed, word) <= edits;
    }

    /** Returns the Levenshtein distance. */
    private static int distance(String first, String second) {
        int[] previous = IntStream.rangeClosed(0, second.length()).toArray();
        for (int i = 1; i <= first.length(); i++) {
            int[] current = new int[previous.length];
            current[0] = i;
            for (int j = 1; j <= second.length(); j++) {
                int replacing = previous[j - 1] + (first.charAt(i - 1) == second.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replacing, Math.min(previous[j], current[j - 1]) + 1);
            }
            previous = current;
        }
        return previous[second.length()];
    }
}
