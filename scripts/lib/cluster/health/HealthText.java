package scripts.lib.cluster.health;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the counts and node IDs in the output of the health command. */
final class HealthText {
    private HealthText() {}

    /** Returns a count followed by its noun, such as "1 topic" or "1,200 topics". */
    static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    static String reassignments(long partitionCount) {
        return count(partitionCount, "partition") + (partitionCount == 1 ? " is" : " are") + " being reassigned";
    }

    /** Returns a phrase such as "broker 2" or "brokers 2, 3". */
    static String nodes(String role, Collection<Integer> ids) {
        String list = ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return role + (ids.size() == 1 ? " " : "s ") + list;
    }

    /** Lists the unchecked parts, and names each reason once: "the quorum, the disks (reason); the topics (reason)". */
    static String list(List<Unchecked> unchecked) {
        Map<String, String> subjectsByReason = new LinkedHashMap<>();
        for (Unchecked part : unchecked) {
            subjectsByReason.merge(part.reason(), part.subject(), (first, second) -> first + ", " + second);
        }

        return subjectsByReason.entrySet().stream()
                .map(entry -> entry.getValue() + " (" + entry.getKey() + ")")
                .collect(Collectors.joining("; "));
    }

    /** Returns a list such as "1,2,3", or "none" if there are no IDs. */
    static String joinIds(Collection<Integer> ids) {
        return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
