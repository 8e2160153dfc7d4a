package scripts.lib.experiments.matrix;

import java.util.*;
import java.util.regex.*;

/**
 * Works out how long a program waited, and whether its records are in order: from the times at which it said that they
 * are stored, and from the partitions in which they are.
 */
final class ProgramHistory {
    /**
     * When things happened to the cluster, in milliseconds since 1970.
     *
     * @param partition whose leader was broken
     * @param whole when it was undone, and every replica was in sync
     * @param end when the programs were asked to end
     */
    record Moments(int partition, long fault, long whole, long end) {}

    /**
     * What came of it.
     *
     * @param reordered how many records are behind one with a higher number; null: they have no numbers
     * @param silenceMs the longest time in which nothing was stored in one of the partitions
     * @param isBack whether records were stored again in each partition when the cluster was whole
     */
    record Result(Long reordered, long silenceMs, boolean isBack) {}

    /** Ids that differ in a number alone are taken to be numbered in the order of sending. */
    private static final Pattern NUMBERED = Pattern.compile("(.*?)(\\d{1,18})");

    private final Map<String, Integer> partitions = new HashMap<>();
    private final Map<Integer, Long> highest = new HashMap<>();
    private final Set<String> prefixes = new HashSet<>();
    private long behind;

    /** Takes the records of a partition in their order. A copy has no place of its own. */
    void record(int partition, String id) {
        if (partitions.putIfAbsent(id, partition) != null) {
            return;
        }
        Matcher numbered = NUMBERED.matcher(id);
        prefixes.add(numbered.matches() ? numbered.group(1) : id);
        if (!numbered.matches()) {
            return;
        }
        long number = Long.parseLong(numbered.group(2));
        if (number < highest.merge(partition, number, Math::max)) {
            behind++;
        }
    }

    /** @param said when each record was said to be stored */
    Result result(Map<String, Long> said, Moments moments) {
        Map<Integer, List<Long>> times = new TreeMap<>();
        // A record that is nowhere was most likely taken by the leader that was broken.
        said.forEach((id, at) -> times.computeIfAbsent(
                        partitions.getOrDefault(id, moments.partition), p -> new ArrayList<>())
                .add(at));
        long silence = times.isEmpty() ? moments.end - moments.fault : 0;
        boolean isBack = !times.isEmpty();
        for (List<Long> ofPartition : times.values()) {
            silence = Math.max(silence, longestGap(ofPartition, moments));
            isBack &= ofPartition.stream().anyMatch(at -> at > moments.whole && at <= moments.end);
        }
        return new Result(reordered(), silence, isBack);
    }

    private static long longestGap(List<Long> times, Moments moments) {
        long longest = 0;
        long last = moments.fault;
        for (long at : times) {
            if (at <= last || at > moments.end) {
                continue;
            }
            longest = Math.max(longest, at - last);
            last = at;
        }
        return Math.max(longest, moments.end - last);
    }

    /** Of numbers that were given at random, hardly one is higher than all before it. */
    private Long reordered() {
        boolean areInOrder = prefixes.size() == 1 && 2 * behind < partitions.size();
        return areInOrder ? behind : null;
    }
}
