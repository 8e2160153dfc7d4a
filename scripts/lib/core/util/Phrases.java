package scripts.lib.core.util;

import static java.util.stream.Collectors.*;

import java.util.*;

/** Builds the parts of messages that must stay short, however large the cluster is. */
public final class Phrases {
    /** Returns a phrase such as "a, b, c and 7 more". */
    public static String firstOf(Collection<?> items, int limit) {
        String shown = items.stream().limit(limit).map(String::valueOf).collect(joining(", "));
        return items.size() > limit ? shown + " and " + (items.size() - limit) + " more" : shown;
    }
}
