package scripts.lib.cluster.health;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import scripts.lib.core.kafka.PartitionState;

/** Formats the counts and node IDs in the output of the health command. */
final class HealthText {
    private HealthText() {}

    /** Returns a count followed by its noun, such as "1 topic" or "1,200 topics". */
    static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** Returns a clause such as "1 partition has no leader". */
    static String partitionsIn(PartitionState state, int partitionCount) {
        String is = partitionCount == 1 ? " is " : " are ";
        String has = partitionCount == 1 ? " has " : " have ";
        String predicate = switch (state) {
            case NO_LEADER -> has + "no leader";
            case UNDER_MIN_ISR -> is + "under min ISR, so writes with acks=all fail";
            case ONE_COPY_LEFT -> has + "only one in-sync replica left";
            case AT_MIN_ISR -> is + "at min ISR";
            case UNDER_REPLICATED -> is + "under-replicated";
            case HEALTHY -> is + "healthy";
        };
        return count(partitionCount, "partition") + predicate;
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
