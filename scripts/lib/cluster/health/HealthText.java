package scripts.lib.cluster.health;

import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the counts and node IDs in the output of the health command. */
final class HealthText {
    private HealthText() {}

    /** Returns a count followed by its noun, such as "1 topic" or "1,200 topics". */
    static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** Returns a list such as "1,2,3", or "none" if there are no IDs. */
    static String joinIds(Collection<Integer> ids) {
        return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
