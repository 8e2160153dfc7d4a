package scripts.lib.core.util;

import static java.util.stream.Collectors.*;

import java.util.*;

/** Builds the lists and counts that appear in messages. */
public final class Phrases {
    /** Returns a phrase such as "a, b, c and 7 more", which stays short however large the cluster is. */
    public static String firstOf(Collection<?> items, int limit) {
        String shown = items.stream().limit(limit).map(String::valueOf).collect(joining(", "));
        return items.size() > limit ? shown + " and " + (items.size() - limit) + " more" : shown;
    }

    public static String nodeList(List<Integer> ids) {
        return (ids.size() == 1 ? "node " : "nodes ") + commas(ids);
    }

    public static String commas(Collection<?> values) {
        return values.stream().map(String::valueOf).collect(joining(","));
    }

    /** Returns a phrase such as "1 record" or "2 records". */
    public static String countOf(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Fills in a format string, with the same digits in every locale. */
    public static String fill(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
