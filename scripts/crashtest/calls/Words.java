package scripts.crashtest.calls;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the words that may name an operation in a request of any format. Numbers and IDs are left out. */
final class Words {
    private static final int MAX_READ_CHARACTERS = 8_192;

    private static final Pattern TOKEN = Pattern.compile("[\\w+/=-]+");
    private static final Pattern WORD = Pattern.compile("(?<![A-Za-z\\d])[A-Za-z]{2,}+(?!\\d)");

    /** Stored scripts are called by their SHA-1 hash. */
    private static final Pattern HASH = Pattern.compile("\\p{XDigit}{40}");

    /** A UUID or a signature can contain pieces that look like words. */
    private static final Pattern RANDOM = Pattern.compile("(?=\\D*+\\d).{32,}");

    private Words() {}

    static Set<String> in(String text) {
        Set<String> words = new HashSet<>();
        Matcher tokens = TOKEN.matcher(text).region(0, Math.min(text.length(), MAX_READ_CHARACTERS));
        while (tokens.find()) {
            String token = tokens.group();
            if (HASH.matcher(token).matches()) {
                words.add(token);
            } else if (!RANDOM.matcher(token).matches()) {
                WORD.matcher(token).results().forEach(word -> words.add(word.group()));
            }
        }
        return words;
    }
}
