package scripts.lib.checks.verdict;

import java.util.Locale;

/** Formats counts for the sentences that a terminal shows. */
public final class Quantity {
    private Quantity() {}

    /** Returns a number with thousands separators. */
    public static String of(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    /** Returns a number and a regular noun, such as "1 record" or "5,425 records". */
    public static String of(long count, String noun) {
        return of(count) + " " + noun + (count == 1 ? "" : "s");
    }
}
